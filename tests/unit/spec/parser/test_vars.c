// SPDX-License-Identifier: GPL-2.0-only
/* `vars`, conditionals and --set: the result is compared with a file that has no variables. */
#include "errors.h"
#include "lib/cleanup.h"
#include "lib/text.h"

#define SET(...) ((const char *const[]){__VA_ARGS__, NULL})

static int parse(const char *text, const char *const *set, struct experiment **e, struct error *err)
{
	const struct experiment_mode mode = {.set = set};

	return experiment__parse_as("f.yaml", text, strlen(text), 1, NULL, &mode, e, err);
}

static void expect_same(const char *text, const char *const *set, const char *plain)
{
	_cleanup_(cleanup_experiment) struct experiment *a = NULL, *b = NULL, *replay = NULL;
	struct error err = {0};

	if (parse(text, set, &a, &err) || parse(plain, NULL, &b, &err) ||
	    parse(a->resolved, NULL, &replay, &err))
		fail_msg("%s", err.msg);
	assert_string_equal(a->resolved, b->resolved);
	assert_string_equal(a->resolved, replay->resolved);
}

static void expect_error(const char *text, const char *const *set, const char *expected)
{
	struct experiment *e = NULL;
	struct error err = {0};

	assert_int_equal(parse(text, set, &e, &err), -EINVAL);
	assert_string_equal(err.msg, expected);
}

static void test_merge_keys(void **state)
{
	(void)state;
	expect_same(
		HEAD
		"  duration: 2s\n"
		"  lab: {nodes: {a: &a {run: x}, b: &b {sh: true, <<: *a, run: y}, c: {<<: [*a, *b]}}}\n",
		NULL,
		HEAD
		"  duration: 2s\n"
		"  lab: {nodes: {a: {run: x}, b: {sh: true, run: y}, c: {run: x, sh: true}}}\n");
	expect_error(
		"a: {<<: 1}\n", NULL,
		"f.yaml:1:4: `<<` merges only mappings; expected e.g. `<<: *base` or `<<: [*a, *b]`");
	expect_error(
		HEAD "  duration: 2s\nx-base: {}\n", NULL,
		"f.yaml:6:1: unknown key `x-base`; put an anchor on its first use, as in `a: &base {...}` and `b: {<<: *base}`");
}

static void test_values(void **state)
{
	static const char text[] = HEAD
		"  vars: {time: 2s, sh: false, side: [a], port: 80, url: '${b.ip}:${port}'}\n"
		"  duration: ${time}\n"
		"  lab: {nodes: {a: {sh: '${sh}', run: 'x ${url} $${port} ${ip}'}, b: {}, c: {}}}\n"
		"  faults: [{at: 1ms, for: 1ms, partition: {isolate: '${side}'}}]\n";

	(void)state;
	expect_same(
		text, NULL,
		HEAD
		"  duration: 2s\n"
		"  lab: {nodes: {a: {sh: false, run: 'x ${b.ip}:80 $${port} ${ip}'}, b: {}, c: {}}}\n"
		"  faults: [{at: 1ms, for: 1ms, partition: {isolate: [a]}}]\n");
	expect_same(
		text, SET("time=1s", "time=3s", "sh=true", "side=[a, b]", "port=a: [=b"),
		HEAD
		"  duration: 3s\n"
		"  lab: {nodes: {a: {sh: true, run: 'x ${b.ip}:a: [=b $${port} ${ip}'}, b: {}, c: {}}}\n"
		"  faults: [{at: 1ms, for: 1ms, partition: {isolate: [a, b]}}]\n");
}

static void test_conditionals(void **state)
{
	static const char text[] =
		HEAD "  vars: {cure: false, flag: {if: cure, then: ' --safe'}}\n"
		     "  duration: {if: cure, then: 2s, else: 1s}\n"
		     "  lab: {nodes: {a: &a {run: 'x${flag}'}, b: {if: cure, then: *a}}}\n"
		     "  expect: [writes.lost == 0, {if: cure, else: writes.acked > 0}]\n";

	(void)state;
	expect_same(text, NULL,
		    HEAD "  duration: 1s\n"
			 "  lab: {nodes: {a: {run: 'x'}}}\n"
			 "  expect: [writes.lost == 0, writes.acked > 0]\n");
	expect_same(text, SET("cure=true"),
		    HEAD "  duration: 2s\n"
			 "  lab: {nodes: {a: {run: 'x --safe'}, b: {run: 'x --safe'}}}\n"
			 "  expect: [writes.lost == 0]\n");
}

static void test_wrong_settings(void **state)
{
	static const char text[] = HEAD "  vars: {time: 2s, cure: false, list: [a]}\n"
					"  duration: ${time}\n";

	(void)state;
	expect_error(text, SET("tme=1s"),
		     "f.yaml:5:9: --set: no variable `tme`; did you mean `time`?");
	expect_error(text, SET("x=1"),
		     "f.yaml:5:9: --set: no variable `x`; expected one of time, cure, list");
	expect_error(HEAD "  duration: 1s\n", SET("x=1"),
		     "f.yaml:5:3: --set: no variable `x`; expected its default in `spec.vars`");
	expect_error(text, SET("cure=yes"), "f.yaml:5:20: --set cure=yes: expected true or false");
	expect_error(text, SET("list="), "f.yaml:5:33: --set list: the file is empty");
	expect_error(
		text, SET("cure=true"),
		"f.yaml:5:20: --set cure has no effect; expected `${cure}` or `if: cure` in the file");
}

static void test_errors(void **state)
{
	static const struct error_case cases[] = {
		{HEAD "  vars: {t: soon}\n  duration: ${t}\n", "f.yaml:6:13: `soon`..."},
		{HEAD "  vars: {ip: 1}\n", "f.yaml:5:10: `${ip}` is built in; choose another name"},
		{HEAD "  vars: {a.b: 1}\n", "f.yaml:5:10: `a.b` is not a valid variable name..."},
		{HEAD "  vars: {l: [1]}\n  duration: ${l}s\n", "f.yaml:6:13: `${l}` is a list..."},
		{HEAD "  vars: {t: 1}\n  duration: {if: t, then: 1s}\n",
		 "f.yaml:6:18: `t` is `1`; expected true or false"},
		{HEAD
		 "  vars: {on: true}\n  duration: {if: on, then: 1s, else: {if: x, then: 2s}}\n",
		 "f.yaml:6:43: `x` is not the name of a variable; expected one of on"},
		{HEAD "  vars: {on: true}\n  duration: {if: on, then: 1s, els: 2s}\n",
		 "f.yaml:6:32: unknown key `els`..."},
	};

	(void)state;
	expect_errors(cases, ARRAY_SIZE(cases));
}

static void test_growth_is_bounded(void **state)
{
	static const char *const doublings[] = {"    v%d: '${v%d}${v%d}'\n",
						"    v%d: ['${v%d}', '${v%d}']\n"};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(doublings); k++) {
		_cleanup_(cleanup_text) struct text t = {0};

		text__add(&t, HEAD "  vars:\n    v0: x\n");
		for (int i = 1; i < 90; i++)
			text__add(&t, doublings[k], i, i - 1, i - 1);
		expect_errors(
			&(struct error_case){t.v,
					     k ? "f.yaml:15:5: nested deeper..."
					       : "f.yaml:28:5: the experiment is too large..."},
			1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_values),	     cmocka_unit_test(test_merge_keys),
		cmocka_unit_test(test_conditionals), cmocka_unit_test(test_wrong_settings),
		cmocka_unit_test(test_errors),	     cmocka_unit_test(test_growth_is_bounded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

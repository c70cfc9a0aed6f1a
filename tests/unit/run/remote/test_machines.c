// SPDX-License-Identifier: GPL-2.0-only
/* test_machines.c: the coordinator's parsing of user input and of the machines' reports. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/cleanup.h"
#include "lib/json.h"
#include "run/coordination.h"
#include "run/remote/clock_offset.h"
#include "run/remote/members.h"
#include "run/remote/overview.h"

#include <string.h>

#define HEAD "apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n  duration: 9s\n"
#define TWO "  endpoints: {a: {ssh: m1}, b: {ssh: m2}}\n"

static int parse(const char *spec, struct experiment **ret, struct error *err)
{
	_cleanup_free_ char *text = xasprintf(HEAD "%s", spec);

	return experiment__parse("f", text, strlen(text), 1, ret, err);
}

/* JSON with ' in place of ". */
static json_t *load(const char *text)
{
	_cleanup_free_ char *copy = xstrdup(text);
	json_t *j;

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	j = json_loads(copy, 0, NULL);
	assert_non_null(j);
	return j;
}

static void test_refusals(void **state)
{
	static const char *const cases[][2] = {
		{"  endpoints: {a: {ssh: -oProxyCommand=x}}\n", "is not a machine"},
		{"  endpoints: {a: {ssh: 'db; id'}}\n", "is not a machine"},
		{"  endpoints: {a: {ssh: 'db:22'}}\n", "ssh://USER@HOST:PORT"},
		{"  endpoints: {a: {ssh: db, cidr: 10.0.0.1}}\n", "the same on all machines"},
		{"  endpoints: {a: {ssh: db, not: {unit: x}}}\n", "`not` with a whole machine"},
		{TWO "  faults: [{name: k, at: 1s, for: 1s, to: a, kill: true}]\n", "include sshd"},
		{TWO "  faults: [{name: k, after: {packets: 1}, for: 1s, to: a, delay: 1ms}]\n",
		 "only some of the packets"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		struct error err = {0};

		if (!parse(cases[i][0], &e, &err) || !strstr(err.msg, cases[i][1]))
			fail_msg("%s: %s", cases[i][0], err.msg);
	}
}

/* The machine's clock is 5000 ahead. The second request takes 90 and its response 10. */
static void test_clock_error_covers_asymmetry_and_drift(void **state)
{
	struct clock_offset before = {0}, after = {0};

	(void)state;
	assert_true(clock_offset__add(&before, &(struct clock_sample){0, 900, 900, 5100, 5100}));
	assert_true(
		clock_offset__add(&before, &(struct clock_sample){1000, 1100, 1100, 6090, 6090}));
	assert_false(clock_offset__add(&before, &(struct clock_sample){0, 2, 2, INT64_MAX, 0}));
	assert_int_equal(before.monotonic_ns, 5040);
	assert_int_equal(before.error_ns, 50);
	assert_int_equal(clock_offset__error(&before, &after, 1100 + 1000000), 50 + 500);
	assert_true(clock_offset__add(&after, &(struct clock_sample){9000, 9020, 9020, 14350, 0}));
	assert_int_equal(clock_offset__error(&before, &after, 9020), 300 + 10);
}

#define INVENTORY(addresses, endpoint)                            \
	"{'addresses': [" addresses "], 'endpoints': {'" endpoint \
	"': [[{'netns': 1, 'own': true}]]}}"

static void test_shared_addresses_identify_no_machine(void **state)
{
	json_auto_t *distinct = load(
		"{'m1': " INVENTORY("'10.0.2.15', 7, 'x', '10.1.0.1'",
				    "a") ", 'm2': " INVENTORY("'10.0.2.15', '10.1.0.2'", "b") "}");
	json_auto_t *same = load("{'m1': " INVENTORY("'10.0.2.15'", "a") ", 'm2': " INVENTORY(
		"'10.0.2.15'", "b") "}");
	json_auto_t *members = NULL, *expected = load("['10.1.0.1']");
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	struct error err = {0};
	const json_t *a;

	(void)state;
	assert_int_equal(parse(TWO, &e, &err), 0);
	assert_int_equal(members__combine(e, same, &members, &err), -EINVAL);
	assert_int_equal(members__combine(e, distinct, &members, &err), 0);
	a = json_array_get(json_object_get(members, "endpoints"), 0);
	a = json_array_get(json_object_get(a, "pods"), 0);
	assert_string_equal(json__text(a, "place", ""), "a");
	assert_true(json_equal(json_object_get(a, "ips"), expected));

	/* None is left out silently. */
	for (int i = 0; i < 1023; i++)
		json_array_append_new(json_object_get(json_object_get(distinct, "m2"), "addresses"),
				      json_sprintf("10.2.%d.%d", i / 256, i % 256));
	assert_int_equal(members__combine(e, distinct, &members, &err), -E2BIG);
	assert_string_equal(err.msg, "m2 has 1025 addresses; expected at most 1024");
}

static void test_a_container_in_the_subnet_of_the_machines(void **state)
{
	static const char *const cases[][2] = {{"10.1.0.9", "['10.1.0.9']"},
					       /* SSH uses another network. */
					       {"10.2.0.9", "['10.2.0.9']"},
					       {"172.17.0.2", "['10.1.0.1', '172.17.0.2']"},
					       /* Both machines have 10.88.0.1. */
					       {"10.88.0.2", "['10.1.0.1']"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *text = xasprintf(
			"{'m1': {'addresses': ['10.1.0.1', '10.88.0.1'], 'endpoints': {'a': [[{'netns': 2, 'addresses': ['%s'], 'lengths': [120]}]]}}, 'm2': " INVENTORY(
				"'10.1.0.2', '10.88.0.1', '10.2.0.2'", "b") "}",
			cases[i][0]);
		json_auto_t *inventories = load(text), *expected = load(cases[i][1]),
			    *members = NULL;
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		struct error err = {0};
		const json_t *a;

		assert_int_equal(parse(TWO, &e, &err), 0);
		assert_int_equal(members__combine(e, inventories, &members, &err), 0);
		a = json_array_get(json_object_get(members, "endpoints"), 0);
		a = json_array_get(json_object_get(a, "pods"), 0);
		assert_true(json_equal(json_object_get(a, "ips"), expected));
		assert_null(json_object_get(a, "contested"));
	}
}

static void test_a_machine_reports_only_its_own_endpoints(void **state)
{
	json_auto_t *owners = load("{'a': 'm1', 'b': 'm2'}");
	json_auto_t *status = load(
		"{'nodes': [{'node': 'a', 'roles': [1]}, {'node': 'b', 'roles': [{'claim': true, 'epoch': 3}, {'claim': false, 'epoch': 4}]}], 'writes': 2, 'checks': {'c': true}}");
	json_auto_t *expected = load(
			    "{'roles': {'b': [{'claim': true, 'epoch': 3}, {'claim': false}]}}"),
		    *report = NULL;
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;

	(void)state;
	assert_int_equal(
		parse(TWO
		      "  observe: {roles: [{resource: r, system: etcd, endpoints: [a, b]}]}\n"
		      "  faults: [{name: f, at: 1s, for: 1s, partition: {isolate: {role: leader}}}]\n",
		      &e, &(struct error){0}),
		0);
	report = overview__report(e, status, owners, "m2");
	assert_true(json_equal(report, expected));
}

static void test_a_view_has_the_reports_of_the_others(void **state)
{
	json_auto_t *reports = load(
		"{'m1': {'roles': {'a': [1]}, 'writes': 2, 'last_acked': {'w': {'value': 9, 't_ns': 1}}}, 'm2': {'roles': 7, 'writes': -5, 'last_acked': {'w': {'value': 3, 't_ns': 2}}}, 'm3': {'roles': {'c': [3]}, 'writes': 40}}");
	json_auto_t *expected = load(
		"{'roles': {'a': [1]}, 'writes': 2, 'lead_ns': 5, 'last_acked': {'w': [{'value': 9, 't_ns': 1}, {'value': 3, 't_ns': 2}]}}");
	json_auto_t *view = coordination__view(reports, "m3", &(struct decider){"m3", 5});

	(void)state;
	assert_true(json_equal(view, expected));
}

static void test_other_nodes_see_only_what_the_decider_has_decided(void **state)
{
	json_auto_t *reports = load(
		"{'m1': {'roles': {'a': [1]}, 'writes': 2, 'decisions': {'f': 1}}, 'm2': {'decisions': {'f': 2}}}");
	json_auto_t *expected = load("{'decisions': {'f': 1}, 'last_acked': {}}");
	json_auto_t *view = coordination__view(reports, "m3", &(struct decider){"m1", 5});
	json_auto_t *lost = coordination__view(reports, "m3", &(struct decider){"m4", 5});

	(void)state;
	assert_true(json_equal(view, expected));
	assert_null(json_object_get(lost, "decisions"));
}

static void test_a_check_needs_all_nodes_that_probe_it(void **state)
{
	json_auto_t *reports = load(
		"{'m1': {'checks': {'x': 'passed', 'y': 'passed', 'z': 'pending'}}, 'm2': {'checks': {'x': 'pending', 'z': 'failed'}}}");

	(void)state;
	assert_int_equal(coordination__step_result(reports, "x"), 0);
	assert_int_equal(coordination__step_result(reports, "y"), 1);
	assert_int_equal(coordination__step_result(reports, "z"), -1);
	assert_int_equal(coordination__step_result(reports, "without a probe"), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_refusals),
		cmocka_unit_test(test_a_view_has_the_reports_of_the_others),
		cmocka_unit_test(test_other_nodes_see_only_what_the_decider_has_decided),
		cmocka_unit_test(test_a_check_needs_all_nodes_that_probe_it),
		cmocka_unit_test(test_clock_error_covers_asymmetry_and_drift),
		cmocka_unit_test(test_shared_addresses_identify_no_machine),
		cmocka_unit_test(test_a_container_in_the_subnet_of_the_machines),
		cmocka_unit_test(test_a_machine_reports_only_its_own_endpoints),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

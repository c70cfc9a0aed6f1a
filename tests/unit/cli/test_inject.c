// SPDX-License-Identifier: GPL-2.0-only
/* Parsing the fault arguments of `chaos inject`, and the errors for invalid ones. */
#include "cli/inject/experiment.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "unit/like.h"

/* The flags without a value. */
static bool is_bare(const char *name)
{
	return !strcmp(name, "silent") || !strcmp(name, "icmp") || !strcmp(name, "l2");
}

/* @line must outlive @w. */
static int feed(struct fault_args *w, char *line, struct error *err)
{
	char *save;
	int r = 0;

	fault_args__init(w);
	for (char *word = strtok_r(line, " ", &save); word && !r; word = strtok_r(NULL, " ", &save))
		r = strncmp(word, "--", 2)
			    ? fault_args__parse_arg(w, word, err)
			    : fault_args__parse_flag(
				      w, word + 2,
				      is_bare(word + 2) ? NULL : strtok_r(NULL, " ", &save), err);
	return r ? r : fault_args__finish(w, err);
}

/* clang-format off */
static const struct {
	const char *line, *json;
} good[] = {
	{"partition", "{\"partition\":{}}"},
	{"loss 1%", "{\"loss\":{\"probability\":\"1%\"}}"},
	{"loss 0.1 25", "{\"loss\":{\"probability\":\"0.1%\",\"correlation\":\"25%\"}}"},
	{"loss 0..10% --correlation 5", "{\"loss\":{\"probability\":\"0%..10%\",\"correlation\":\"5%\"}}"},
	{"loss gemodel 1 20 70 0.1", "{\"loss\":{\"gemodel\":{\"p\":\"1%\",\"r\":\"20%\",\"h\":\"30.0000000000%\",\"k\":\"99.9000000000%\"}}}"},
	{"loss 1% 25%", "{\"loss\":{\"probability\":\"1%\",\"correlation\":\"25%\"}}"},
	{"loss random 1% 25%", "{\"loss\":{\"probability\":\"1%\",\"correlation\":\"25%\"}}"},
	{"loss 1% --burst 5", "{\"loss\":{\"probability\":\"1%\",\"burst\":\"5\"}}"},
	{"loss --every 10", "{\"loss\":{\"every\":\"10\"}}"},
	{"loss --first-n 3", "{\"loss\":{\"first\":\"3\"}}"},
	{"loss gemodel 1%", "{\"loss\":{\"gemodel\":{\"p\":\"1%\",\"r\":\"99.0000000000%\"}}}"},
	{"loss gemodel 1% 20%", "{\"loss\":{\"gemodel\":{\"p\":\"1%\",\"r\":\"20%\"}}}"},
	{"loss gemodel 1% 20% 70% 0.1%", "{\"loss\":{\"gemodel\":{\"p\":\"1%\",\"r\":\"20%\",\"h\":\"30.0000000000%\",\"k\":\"99.9000000000%\"}}}"},
	{"loss gemodel 1% 20% 100%..50%", "{\"loss\":{\"gemodel\":{\"p\":\"1%\",\"r\":\"20%\",\"h\":\"0.0000000000%..50.0000000000%\"}}}"},
	{"loss gemodel 1% 20% 700%", "{\"loss\":{\"gemodel\":{\"p\":\"1%\",\"r\":\"20%\",\"h\":\"700%\"}}}"},
	{"loss state 1%", "{\"loss\":{\"state\":{\"p13\":\"1%\",\"p31\":\"99.0000000000%\"}}}"},
	{"loss state 1% 2% 3% 4% 5%", "{\"loss\":{\"state\":{\"p13\":\"1%\",\"p31\":\"2%\",\"p32\":\"3%\",\"p23\":\"4%\",\"p14\":\"5%\"}}}"},
	{"loss state 1% delay 1s", "{\"loss\":{\"state\":{\"p13\":\"1%\",\"p31\":\"99.0000000000%\"}},\"delay\":{\"latency\":\"1s\"}}"},
	{"delay 100ms 20ms 25% distribution normal", "{\"delay\":{\"latency\":\"100ms\",\"jitter\":\"20ms\",\"correlation\":\"25%\",\"distribution\":\"normal\"}}"},
	{"delay 100ms --jitter 20ms --correlation 25% --distribution table --table f --order keep", "{\"delay\":{\"latency\":\"100ms\",\"jitter\":\"20ms\",\"correlation\":\"25%\",\"distribution\":\"table\",\"table\":\"f\",\"order\":\"keep\"}}"},
	{"reorder 25% 50% gap 5 --latency 10ms", "{\"reorder\":{\"probability\":\"25%\",\"correlation\":\"50%\",\"gap\":\"5\"},\"delay\":{\"latency\":\"10ms\"}}"},
	{"delay 10ms reorder 25% --gap 5", "{\"delay\":{\"latency\":\"10ms\"},\"reorder\":{\"probability\":\"25%\",\"gap\":\"5\"}}"},
	{"reorder 25% --latency 10ms --jitter 1ms", "{\"reorder\":{\"probability\":\"25%\"},\"delay\":{\"latency\":\"10ms\",\"jitter\":\"1ms\"}}"},
	{"duplicate 1% 5% corrupt 2% --silent", "{\"duplicate\":{\"probability\":\"1%\",\"correlation\":\"5%\"},\"corrupt\":{\"probability\":\"2%\",\"kind\":\"silent\"}}"},
	{"rate 10mbit --burst 16kb --queue 50ms", "{\"rate\":{\"bandwidth\":\"10mbit\",\"burst\":\"16kb\",\"queue\":\"50ms\"}}"},
	{"reset --ends sender ecn 10% mtu 1400 --icmp", "{\"reset\":{\"ends\":\"sender\"},\"ecn\":{\"probability\":\"10%\"},\"mtu\":{\"size\":\"1400\",\"icmp\":true}}"},
	{"reject 50% --with net", "{\"reject\":{\"probability\":\"50%\",\"with\":\"net\"}}"},
	/* A flag applies to the nearest preceding fault that has it, or else to the next one. */
	{"loss 1% --burst 5 rate 1mbit --burst 16kb", "{\"loss\":{\"probability\":\"1%\",\"burst\":\"5\"},\"rate\":{\"bandwidth\":\"1mbit\",\"burst\":\"16kb\"}}"},
	{"loss 1% rate 1mbit --correlation 25%", "{\"loss\":{\"probability\":\"1%\",\"correlation\":\"25%\"},\"rate\":{\"bandwidth\":\"1mbit\"}}"},
	{"delay 1s 1ms loss 1% --correlation 25%", "{\"delay\":{\"latency\":\"1s\",\"jitter\":\"1ms\"},\"loss\":{\"probability\":\"1%\",\"correlation\":\"25%\"}}"},
	{"--jitter 5ms --queue 1s loss 1% delay 10ms rate 1mbit", "{\"loss\":{\"probability\":\"1%\"},\"delay\":{\"jitter\":\"5ms\",\"latency\":\"10ms\"},\"rate\":{\"queue\":\"1s\",\"bandwidth\":\"1mbit\"}}"},
};

static const struct {
	const char *line, *error;
} bad[] = {
	{"", "missing fault; expected partition, <...>"},
	{"los 1%", "unknown fault `los`; did you mean `loss`?"},
	{"latency 1s", "unknown fault `latency`; use `delay 100ms 20ms`, <...>"},
	{"1%", "unknown fault `1%`; expected partition, <...>"},
	{"loss often", "unknown fault `often`; expected partition, <...>"},
	{"loss 1% dely 1s", "unknown fault `dely`; did you mean `delay`?"},
	{"loss 1% 2% 3%", "`3%` is one value too many; expected loss P [CORRELATION]"},
	{"loss state 1% 1% 1% 1% 1% 1%", "`1%` is one value too many; expected loss state P13 [P31 [P32 [P23 [P14]]]]"},
	{"partition 1%", "`1%` is one value too many; expected partition"},
	{"loss 1% loss 2%", "`loss` twice; expected it once"},
	{"delay 1s distribution", "`distribution` needs a value"},
	{"delay 1s distribution loss 1%", "`distribution` needs a value"},
	{"loss 1% distribution normal", "unknown fault `distribution`; expected partition, <...>"},
	{"loss 1% --jitter 5ms", "--jitter applies only to reorder or delay"},
	{"delay 1s --burst 5", "--burst applies only to loss or rate"},
	{"delay 1s 1ms --jitter 2ms", "--jitter: the jitter of `delay` is `1ms` already"},
	{"--jitter 2ms delay 1s 1ms", "delay: the jitter of `delay` is `2ms` already"},
	{"reorder 5% --latency 1ms delay 2ms", "delay: the latency of `delay` is `1ms` already"},
	{"loss \xff", "unknown fault `\xff`; expected partition, <...>"},
	{"loss 1\xff", "loss: `1\xff` is not UTF-8 text"},
};
/* clang-format on */

static void test_good(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		char *line = strdup(good[i].line), *json;
		struct fault_args w;
		struct error err = {0};

		if (feed(&w, line, &err))
			fail_msg("%s: %s", good[i].line, err.msg);
		json = json_dumps(w.types, JSON_COMPACT);
		if (strcmp(json, good[i].json))
			fail_msg("%s\nis:       %s\nexpected: %s", good[i].line, json,
				 good[i].json);
		free(json);
		free(line);
		fault_args__reset(&w);
	}
}

static void test_bad(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		char *line = strdup(bad[i].line);
		struct fault_args w;
		struct error err = {0};

		if (feed(&w, line, &err) != -EINVAL || !is_like(err.msg, bad[i].error))
			fail_msg("%s\nfound:    %s\nexpected: %s", bad[i].line, err.msg,
				 bad[i].error);
		free(line);
		fault_args__reset(&w);
	}
}

static void test_many_pending_flags(void **state)
{
	struct fault_args w;
	struct error err = {0};

	(void)state;
	fault_args__init(&w);
	for (int i = 0; i < INJECT_FLAGS_MAX; i++)
		assert_int_equal(fault_args__parse_flag(&w, "jitter", "1ms", &err), 0);
	assert_int_equal(fault_args__parse_flag(&w, "jitter", "1ms", &err), -EINVAL);
	fault_args__reset(&w);
}

/* An error's line number is translated into the command-line name of the value on that line. */
static void test_translate_errors(void **state)
{
	static const struct {
		const char *message, *expected;
	} cases[] = {
		{"inject:5:15: `x` is wrong", "--jitter: `x` is wrong"},
		{"inject:4:11: a delay needs", "delay: a delay needs"},
		{"inject:9:4: `y` is not a port", "--port: `y` is not a port"},
		{"inject:16:9: no namespace", "--from: no namespace"},
		{"inject:12:3: none of ours", "none of ours"},
		{"inject:1:1: the whole", "the whole"},
		{"inject:999:1: past the end", "past the end"},
		{"inject:0:1: no line", "no line"},
		{"inject: no position", "inject: no position"},
		{"other:4:15: words", "other:4:15: words"},
		{"inject:5:15: one\ninject:16:9: two\nthree", "--jitter: one\n--from: two\nthree"},
		{"", ""},
	};
	static const char doc[] = "{\"faults\": [{\"delay\": {\"jitter\": \"x\"}, \"match\": "
				  "{\"ports\": [\"y\"]}, \"at\": \"0s\"}], "
				  "\"from\": {\"netns\": \"z\"}}";
	json_t *j = json_loads(doc, 0, NULL);
	json_t *labels = json_pack("{s:s,s:s,s:s,s:s}", "delay/jitter", "--jitter", "delay",
				   "delay", "match/ports", "--port", "from", "--from");
	char *text = inject__serialize(j);

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct error err = {.code = -EINVAL};

		strcpy(err.msg, cases[i].message);
		inject__translate_errors(text, labels, &err);
		if (strcmp(err.msg, cases[i].expected))
			fail_msg("%s\nfound:    %s\nexpected: %s\n%s", cases[i].message, err.msg,
				 cases[i].expected, text);
		assert_int_equal(err.code, -EINVAL);
	}
	free(text);
	json_decref(j);
	json_decref(labels);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_good),
		cmocka_unit_test(test_bad),
		cmocka_unit_test(test_many_pending_flags),
		cmocka_unit_test(test_translate_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

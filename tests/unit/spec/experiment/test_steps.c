// SPDX-License-Identifier: GPL-2.0-only
/* The start and end times of steps, given the results so far. */
#include "spec/experiment/experiment.h"
#include "lib/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define S NS_PER_S
#define HEAD                                                                                \
	"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n  duration: 100s\n"    \
	"  endpoints: {a: {pods: {labels: {x: a}}}}\n"                                      \
	"  observe: {probes: [{name: ready, endpoints: a, http: 'http://b/', step: ready, " \
	"successes: 1}]}\n"                                                                 \
	"  faults: [{name: cut, after: {step: cut}, for: 10s, partition: {isolate: a}}]\n"  \
	"  steps:\n"

/* A serial Workflow: a check, a task whose children depend on its result, and a partition. */
static const char text[] =
	HEAD "    - {name: all, run: serial, for: 90s}\n"
	     "    - {name: ready, in: all, run: check, for: 30s, must_pass: true}\n"
	     "    - {name: verify, in: all, run: task, template: verify}\n"
	     "    - {name: good, in: verify, run: wait, for: 5s, when: exitCode == 0}\n"
	     "    - {name: bad, in: verify, run: parallel}\n"
	     "    - {name: bad-1, in: bad, run: wait, for: 2s}\n"
	     "    - {name: bad-2, in: bad, run: wait, for: 3s}\n"
	     "    - {name: cut, in: all, run: wait, for: 10s}\n";
enum { ALL, READY, VERIFY, GOOD, BAD, BAD_1, BAD_2, CUT, N };

static struct experiment *parse(const char *s, struct error *err)
{
	const struct experiment_mode cluster = {
		.scope = EXPERIMENT_CLUSTER, .paths = true, .ns = "shop"};
	struct experiment *e = NULL;

	experiment__parse_as("f", s, strlen(s), 1, NULL, &cluster, &e, err);
	return e;
}

/* The times of the steps at run time @now, with these results. */
static const struct step_time *times(const char *results_json, int64_t now)
{
	static struct step_time t[N];
	struct error err = {0};
	struct experiment *e = parse(text, &err);
	json_t *results = json_loads(results_json, 0, NULL);

	if (!e)
		fail_msg("%s", err.msg);
	assert_int_equal(e->n_steps, N);
	steps__times(e->steps, e->n_steps, results, now, t);
	json_decref(results);
	experiment__free(e);
	return t;
}

#define PASSED "\"ready\": {\"atMs\": 4000, \"passed\": true}"

static void test_waits(void **state)
{
	const struct step_time *t = times("{}", 2 * S);

	(void)state;
	assert_int_equal(t[READY].start_ns, 0);
	assert_int_equal(t[READY].deadline_ns, 30 * S);
	assert_true(t[VERIFY].start_ns == STEP_TIME_UNKNOWN &&
		    t[CUT].start_ns == STEP_TIME_UNKNOWN);
	/* The check had to pass, so nothing follows it, even after its timeout. */
	t = times("{}", 40 * S);
	assert_true(t[VERIFY].start_ns == STEP_TIME_UNKNOWN);
	t = times("{\"ready\": {\"atMs\": 4000, \"passed\": false}}", 5 * S);
	assert_true(t[VERIFY].start_ns == STEP_TIME_UNKNOWN);
}

static void test_continues(void **state)
{
	const struct step_time *t = times("{" PASSED "}", 5 * S);

	(void)state;
	assert_int_equal(t[VERIFY].start_ns, 4 * S);
	assert_true(t[CUT].start_ns == STEP_TIME_UNKNOWN);

	t = times("{" PASSED ", \"verify\": {\"atMs\": 9000, \"next\": [\"bad\"]}}", 9 * S);
	assert_true(t[GOOD].skipped && !t[BAD].skipped);
	assert_int_equal(t[BAD_2].start_ns, 9 * S);
	assert_int_equal(t[BAD_2].end_ns, 12 * S);
	assert_int_equal(t[VERIFY].end_ns, 12 * S);
	assert_int_equal(t[CUT].start_ns, 12 * S);
	assert_int_equal(t[ALL].end_ns, 22 * S);

	/* If no branch runs, or the result comes too late, the next step follows. */
	t = times("{" PASSED ", \"verify\": {\"atMs\": 9000, \"next\": []}}", 9 * S);
	assert_int_equal(t[CUT].start_ns, 9 * S);
	t = times("{" PASSED ", \"verify\": {\"atMs\": 88000, \"next\": [\"good\"]}}", 88 * S);
	assert_int_equal(t[GOOD].end_ns, 90 * S);
	assert_int_equal(t[ALL].end_ns, 90 * S);
	assert_int_equal(t[CUT].deadline_ns - t[CUT].start_ns, 0);
}

static void test_latest(void **state)
{
	const struct step_time *t = times("{}", STEP_TIME_UNKNOWN);

	(void)state;
	assert_int_equal(t[VERIFY].start_ns, 30 * S);
	assert_int_equal(t[ALL].end_ns, 90 * S);
}

/* Results are untrusted: anyone who may update the status controls them. */
static void test_hostile(void **state)
{
	const struct step_time *t = times(
		"{\"ready\": {\"atMs\": 9223372036854775807, \"passed\": true}, \"verify\": [1]}",
		5 * S);

	(void)state;
	assert_int_equal(t[READY].end_ns, 30 * S);
	t = times("{\"ready\": {\"atMs\": -9223372036854775807, \"passed\": true}}", 5 * S);
	assert_int_equal(t[READY].end_ns, 0);
}

static void test_bad(void **state)
{
	static const char *const cases[][2] = {
		{HEAD "    - {name: cut, run: wait, for: 1s}\n    - {name: x, run: wait}\n",
		 "spec.steps[1]: `x` has no parent; expected `in` with the name of an enclosing serial, parallel or task step"},
		{HEAD "    - {name: a, run: serial}\n    - {name: a, in: a, run: wait}\n",
		 "spec.steps[1]: a second step `a`"},
		{HEAD "    - {name: ready, run: wait, for: 1s}\n",
		 "spec.faults[0]: `after` can never trigger: expected a step of `steps`"},
		{HEAD "    - {name: a, run: serial, when: exit == 1}\n",
		 "spec.steps[0].when: `exit == 1`: expected exitCode, stdout, a number or a quoted string at `exit == 1`"},
		{HEAD "    - {name: a, run: task}\n",
		 "spec.steps[0]: `a` is a task, which requires a Workflow in a cluster"},
	};
	int failed = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct error err = {0};
		struct experiment *e = parse(cases[i][0], &err);

		if (!e && !strcmp(err.msg, cases[i][1]))
			continue;
		print_error("case %zu: %s\nexpected: %s\n", i, err.msg, cases[i][1]);
		experiment__free(e);
		failed++;
	}
	assert_int_equal(failed, 0);
}

static void test_deadline_opens_no_gate(void **state)
{
	const struct experiment_step v[] = {
		{.kind = STEP_SERIAL, .size = 4},
		{.kind = STEP_SERIAL, .size = 2, .for_ns = 10 * S},
		{.kind = STEP_CHECK, .size = 1, .must_pass = true},
		{.kind = STEP_WAIT, .size = 1, .for_ns = S},
	};
	struct step_time t[4];

	(void)state;
	steps__times(v, 4, NULL, 11 * S, t);
	assert_true(t[3].start_ns == STEP_TIME_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_waits),
		cmocka_unit_test(test_continues),
		cmocka_unit_test(test_latest),
		cmocka_unit_test(test_hostile),
		cmocka_unit_test(test_bad),

		cmocka_unit_test(test_deadline_opens_no_gate),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_vary.c: the values of `--vary`, and the search for the boundary on simulated systems. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/vary/summary.h"
#include "lib/algo/rng.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"

#include <math.h>
#include <string.h>

static void test_values(void **state)
{
	static const struct {
		const char *range, *first, *last;
		size_t n;
	} cases[] = {
		{"x=10..50", "10 11 12 ", " 49 50 ", 41},
		{"x=1..3", "1 2 3 ", "1 2 3 ", 3},
		{"x=1..100", "1 2 3 4 5 6 7 8 9 10 11 12 14 ", " 90 100 ", 30},
		{"x=0.0..1.0", "0 0.02 0.04 ", " 0.98 1 ", 51},
		{"x=1ms..1s", "1ms 1.1ms 1.2ms ", " 800ms 900ms 1s ", 61},
		{"x=1s..20s", "1s 1.1s ", " 16s 18s 20s ", 27},
		{"x=30s..2m", "30s 32s ", " 118s 120s ", 46},
		{"x=0..10%", "0% 0.2% ", " 9.8% 10% ", 51},
		{"x=1.23s..2.01s", "1.23s 1.24s 1.26s ", " 2s 2.01s ", 41},
		{"x=500kbit..10mbit", "500kbit 560kbit ", " 9mbit 10mbit ", 27},
		{"x=1kb..1mb", "1024b 1100b ", " 1000000b 1048576b ", 62},
		{"x=1..1000000000000", "1 2 ", " 900000000000 1000000000000 ", 230},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(cleanup_text) struct text all = {0};
		struct error err = {0};
		struct axis a;

		if (axis__parse(cases[i].range, &a, &err))
			fail_msg("%s: %s", cases[i].range, err.msg);
		for (size_t k = 0; k < a.n; k++)
			text__add(&all, "%s ", a.v[k].text);
		if (a.n != cases[i].n || strstr(all.v, cases[i].first) != all.v ||
		    strcmp(all.v + all.n - strlen(cases[i].last), cases[i].last) != 0)
			fail_msg("%s: %zu values: %s", cases[i].range, a.n, all.v);
	}
}

static void test_invalid_ranges(void **state)
{
	static const char *const cases[] = {
		"x",	   "=1..2",    "x=1",	 "x=..",      "x=2..1", "x=1..1",     "x=-1..1",
		"x=1..2s", "x=1%..2s", "x=a..b", "x=1..2..3", "1..2=x", "x=1ns..100h"};
	struct axis a;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (axis__parse(cases[i], &a, NULL) != -EINVAL)
			fail_msg("%s was accepted", cases[i]);
}

/* ---- simulated systems ---- */

enum { TRIALS_MAX = 300 };

typedef enum trial_verdict system_fn(double x, double y);

static struct axis axes[AXES_MAX];
static struct boundary_trial trials[TRIALS_MAX];
static struct rng rng;
static double limit_x;
static double down_above = INFINITY; /* the system never recovers above this value of x */

static enum trial_verdict fails_if(bool condition)
{
	return condition ? RESULT_FAIL : RESULT_PASS;
}

static void finish(struct vary_summary *c, system_fn *system, size_t i)
{
	const struct grid_point p = trials[i].point;
	struct trial_result result = {
		system(axes[0].v[p.at[0]].number, c->n_axes > 1 ? axes[1].v[p.at[1]].number : 0),
		"why"};
	json_auto_t *summary = json_pack("{s:{s:f}}", "requests", "error_rate", 0.001 * (double)i);
	json_t *line;

	if (isfinite(down_above))
		json_object_set_new(summary, "recovery",
				    axes[0].v[p.at[0]].number > down_above
					    ? json_pack("{s:s}", "time_s", "never")
					    : json_pack("{s:f}", "time_s", 2.0));
	line = vary_summary__trial(c, i, p, &result, summary, 0);
	assert_true(vary_summary__read_trial(c, line, &trials[i]));
	json_array_append_new(c->trials, line);
}

/* Search with @jobs trials at a time, and return the result. @y may be NULL. */
static json_t *search(system_fn *system, const char *x, const char *y, size_t jobs, size_t limit)
{
	json_auto_t *done = json_array();
	struct vary_summary c = {"simulated", axes, y ? 2 : 1, {.v = trials}, done};
	struct boundary_search *b = &c.boundary;
	struct grid_point p;

	assert_int_equal(axis__parse(x, &axes[0], NULL), 0);
	assert_int_equal(y ? axis__parse(y, &axes[1], NULL) : 0, 0);
	b->size[0] = axes[0].n;
	b->size[1] = y ? axes[1].n : 1;
	for (size_t ended = 0;; ended++) {
		while (b->n < ended + jobs && b->n < limit && boundary__next(b, &p))
			trials[b->n++] = (struct boundary_trial){p};
		if (ended == b->n)
			return vary_summary__json(&c);
		finish(&c, system, ended);
	}
}

static size_t count(const json_t *result, const char *key)
{
	return json_array_size(json_object_get(result, key));
}

/* Return the value on @axis at one @end, "from" or "to", of threshold @i. */
static double threshold_at(const json_t *result, size_t i, const char *end, size_t axis)
{
	const json_t *threshold = json_array_get(json_object_get(result, "thresholds"), i);
	const json_t *point = json_array_get(json_object_get(result, "points"),
					     (size_t)json__integer(threshold, end, -1));

	assert_non_null(point);
	return axes[axis]
		.v[json_integer_value(json_array_get(json_object_get(point, "at"), axis))]
		.number;
}

static bool result_contains(const json_t *result, const char *text)
{
	_cleanup_free_ char *all = json_dumps(json_object_get(result, "findings"), 0);

	return strstr(all, text);
}

static bool is_complete(const json_t *result)
{
	return json_is_true(json_object_get(result, "complete"));
}

static enum trial_verdict threshold(double x, double y)
{
	(void)y;
	return fails_if(x > limit_x);
}

static void test_threshold(void **state)
{
	(void)state;
	for (size_t jobs = 1; jobs <= 8; jobs *= 2)
		for (int last = 10; last < 50; last++) {
			json_auto_t *result = NULL;

			limit_x = last;
			result = search(threshold, "rate=10..50", NULL, jobs, TRIALS_MAX);
			assert_true(is_complete(result));
			assert_int_equal(count(result, "thresholds"), 1);
			assert_true(threshold_at(result, 0, "from", 0) == limit_x);
			assert_true(threshold_at(result, 0, "to", 0) == limit_x + 1);
			assert_in_range(count(result, "trials"), 9, 17 + 2 * (jobs - 1));
			assert_true(result_contains(result, "which passes in 3 of 3 runs, and "));
			assert_true(result_contains(result, "which breaks in 3 of 3 runs: why."));
		}
}

static void test_budget(void **state)
{
	json_auto_t *result = NULL;

	(void)state;
	limit_x = 33;
	result = search(threshold, "rate=10..50", NULL, 1, 6);
	assert_false(is_complete(result));
	assert_true(result_contains(
		result, "between rate=30, which passes in 1 of 1 run, and 35, which breaks"));
}

static void test_limit_of_recovery(void **state)
{
	json_auto_t *later = NULL, *same = NULL;

	(void)state;
	limit_x = 22;
	down_above = 43;
	later = search(threshold, "rate=10..50", NULL, 1, TRIALS_MAX);
	down_above = limit_x;
	same = search(threshold, "rate=10..50", NULL, 1, TRIALS_MAX);
	down_above = INFINITY;
	assert_int_equal(count(later, "thresholds"), 2);
	assert_true(result_contains(
		later,
		"The recovery threshold is between rate=43, which recovers in 3 of 3 runs, and 44, which stays down in 3 of 3 runs."));
	assert_int_equal(count(same, "thresholds"), 1);
	assert_true(result_contains(
		same, "23, which breaks in 3 of 3 runs: why. It stays down in 3 of 3 runs."));
}

static void test_no_threshold(void **state)
{
	json_auto_t *result = NULL;

	(void)state;
	limit_x = 100;
	result = search(threshold, "rate=10..50", NULL, 1, TRIALS_MAX);
	assert_true(is_complete(result));
	assert_true(result_contains(
		result, "No failure threshold was found: of 9 points tried, 9 passed and 0 broke"));
}

/* Only a fault that ends during the election causes a violation. */
static enum trial_verdict window(double x, double y)
{
	(void)y;
	return fails_if(x > 22 && x < 28);
}

static void test_not_monotonic(void **state)
{
	json_auto_t *result = search(window, "x=10..50", NULL, 1, TRIALS_MAX);

	(void)state;
	assert_true(result_contains(result, "not monotonic in x: it has 2 thresholds"));
	assert_true(result_contains(result, "and 28, which passes in 3 of 3 runs. At 27: why."));
	assert_true(threshold_at(result, 0, "to", 0) == 23 &&
		    threshold_at(result, 1, "from", 0) == 27);
}

static enum trial_verdict unknown_above(double x, double y)
{
	(void)y;
	return x <= 25 ? RESULT_PASS : x <= limit_x ? RESULT_UNKNOWN : RESULT_FAIL;
}

static void test_unknown_is_no_failure(void **state)
{
	json_auto_t *none = NULL, *between = NULL;

	(void)state;
	limit_x = 50;
	none = search(unknown_above, "x=10..50", NULL, 1, TRIALS_MAX);
	assert_int_equal(count(none, "thresholds"), 0);
	assert_true(result_contains(none, " and 0 broke") &&
		    result_contains(none, "nor a failure. At x=26: why."));
	limit_x = 36;
	between = search(unknown_above, "x=10..50", NULL, 1, TRIALS_MAX);
	assert_int_equal(count(between, "thresholds"), 1);
	assert_true(threshold_at(between, 0, "from", 0) == 25 &&
		    threshold_at(between, 0, "to", 0) == 37);
}

static enum trial_verdict overloaded(double x, double y)
{
	(void)x;
	(void)y;
	return RESULT_INVALID;
}

static void test_invalid_runs(void **state)
{
	json_auto_t *result = search(overloaded, "x=1..2", NULL, 1, TRIALS_MAX);

	(void)state;
	assert_int_equal(count(result, "trials"), 6);
	assert_int_equal(count(result, "metrics"), 0);
	assert_true(result_contains(result, "2 points are inconclusive"));
}

static enum trial_verdict fails_once(double x, double y)
{
	(void)y;
	return fails_if(x == 30 && !limit_x++);
}

static void test_outlier(void **state)
{
	json_auto_t *result = NULL;

	(void)state;
	limit_x = 0;
	result = search(fails_once, "x=10..50", NULL, 1, TRIALS_MAX);
	assert_int_equal(count(result, "thresholds"), 0);
	assert_int_equal(count(result, "trials"), 10);
	assert_true(
		result_contains(result, "The runs disagree at x=30, which breaks in 1 of 2 runs"));
}

/* Only the first run at 20 fails, and all from 36 on. */
static enum trial_verdict fails_early_once(double x, double y)
{
	(void)y;
	return fails_if(x > 35 || (x == 20 && !limit_x++));
}

static void test_mixed_value_below_the_threshold(void **state)
{
	json_auto_t *result = NULL;

	(void)state;
	limit_x = 0;
	result = search(fails_early_once, "x=10..50", NULL, 1, TRIALS_MAX);
	assert_int_equal(count(result, "thresholds"), 1);
	assert_true(threshold_at(result, 0, "from", 0) == 19);
	assert_true(threshold_at(result, 0, "to", 0) == 36);
}

/* The probability of a failure rises from 0 at 27 to 1 at 34. */
static enum trial_verdict noisy(double x, double y)
{
	(void)y;
	return fails_if(x - 27 > (double)rng__below(&rng, 7));
}

static void test_noise(void **state)
{
	enum { SEEDS = 100 };
	size_t covered = 0;

	(void)state;
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		json_auto_t *result = NULL;
		double from, to;

		rng = rng__fork(seed, 1);
		result = search(noisy, "x=10..50", NULL, 1 + seed % 4, TRIALS_MAX);
		assert_true(is_complete(result));
		assert_in_range(count(result, "trials"), 9, 40);
		from = threshold_at(result, 0, "from", 0);
		to = threshold_at(result, count(result, "thresholds") - 1, "to", 0);
		assert_true(from >= 27 && to <= 34);
		covered += from < 30.5 && to > 30.5;
	}
	/* Three runs on each side usually enclose the value at which half of the runs fail. */
	assert_in_range(covered, SEEDS * 3 / 4, SEEDS);
}

/* The backlog of the outage exceeds what the spare capacity can drain. */
static enum trial_verdict storm(double rate, double outage)
{
	return fails_if(rate > 25 && rate * outage > 4 * (50 - rate));
}

static void test_two_variables(void **state)
{
	(void)state;
	for (size_t jobs = 1; jobs <= 4; jobs += 3) {
		json_auto_t *result =
			search(storm, "rate=10..50", "outage=1s..20s", jobs, TRIALS_MAX);
		size_t n = count(result, "trials"), near = 0;

		assert_true(is_complete(result));
		assert_in_range(n, 20, 70);
		assert_true(result_contains(
			result,
			"With rate=30, the failure threshold is between outage=2.5s, which passes in 2 of 2 runs, and 2.8s"));
		assert_true(result_contains(
			result,
			"With outage=20s, the failure threshold is between rate=25, which passes in 2 of 2 runs, and 26"));
		/* Most trials are within a tenth of each axis from the other verdict. */
		for (size_t i = 0; i < n; i++) {
			const double x = axes[0].v[trials[i].point.at[0]].number,
				     y = axes[1].v[trials[i].point.at[1]].number;

			near += storm(x - 4, y / 1.35) != storm(x + 4, y * 1.35);
		}
		assert_true(near > n / 2);
	}
}

static void test_uniform_grid(void **state)
{
	json_auto_t *result = NULL;

	(void)state;
	limit_x = 100;
	result = search(threshold, "x=10..50", "y=1..2", 1, TRIALS_MAX);
	assert_int_equal(count(result, "trials"), 6);
}

static void test_metrics(void **state)
{
	json_auto_t *summary = json_loads(
		"{\"requests\": {\"error_rate\": 0.125}, \"recovery\": {\"time_s\": \"never\"},"
		"\"latency\": {\"intended_ms\": {\"p50\": null, \"p99\": 1000}},"
		"\"bounds\": {\"latency.intended_ms.p99\": \"at least\"}}",
		0, NULL);
	json_auto_t *trial = NULL;
	const struct vary_summary c = {.axes = axes, .n_axes = 1};
	const json_t *all;

	(void)state;
	assert_int_equal(axis__parse("x=1..2", &axes[0], NULL), 0);
	trial = vary_summary__trial(&c, 1, (struct grid_point){0},
				    &(struct trial_result){RESULT_FAIL}, summary, 0);
	all = json_object_get(trial, "metrics");
	assert_int_equal(json_object_size(all), 3);
	assert_string_equal(json__text(json_object_get(all, "requests.error_rate"), "text", ""),
			    "12.5 %");
	assert_string_equal(json__text(json_object_get(all, "recovery.time_s"), "value", ""),
			    "never");
	assert_string_equal(
		json__text(json_object_get(all, "latency.intended_ms.p99"), "bound", ""),
		"at least");
	json_decref(trial);
	json_object_set_new(summary, "status", json_string("aborted"));
	trial = vary_summary__trial(&c, 1, (struct grid_point){0},
				    &(struct trial_result){RESULT_UNKNOWN}, summary, 0);
	assert_int_equal(json_object_size(json_object_get(trial, "metrics")), 0);
}

/* A blip has healed, and a cut follows it. */
static enum trial_verdict after_a_blip(double blip_end_s, double cut_end_s, double error_rate)
{
	json_auto_t *summary = json_pack(
		"{s:{s:f,s:n},s:[{s:s,s:f,s:f},{s:s,s:f,s:f}],s:[{s:[s],s:f}]}", "recovery",
		"time_s", 0.0, "goodput_after_per_s", "faults", "name", "blip", "armed_at_s", 1.0,
		"cleared_at_s", blip_end_s, "name", "cut", "armed_at_s", 7.0, "cleared_at_s",
		cut_end_s, "phases", "faults", "cut", "error_rate", error_rate);
	struct trial_result r = {.verdict = RESULT_PASS};

	trial_result__require_recovery(&r, summary);
	return r.verdict;
}

static void test_last_fault_must_heal(void **state)
{
	(void)state;
	assert_int_equal(after_a_blip(1.5, 17, 1), RESULT_UNKNOWN);
	assert_int_equal(after_a_blip(1.5, 17, 0), RESULT_PASS);
	/* The first fault is only the background. */
	assert_int_equal(after_a_blip(17, 10, 1), RESULT_PASS);
}

static void test_unequal_times(void **state)
{
	struct vary_summary c = {.name = "x", .axes = axes, .n_axes = 1, .trials = json_array()};

	(void)state;
	assert_int_equal(axis__parse("x=1..2", &axes[0], NULL), 0);
	c.boundary = (struct boundary_search){.size = {2, 1}};
	/* Only the last run stays down with less time than the others. Each waits 9.9 s for requests. */
	for (size_t i = 0; i < 3; i++) {
		json_auto_t *summary =
			json_pack("{s:f,s:[{s:f},{s:f}],s:{s:o}}", "duration_s", 27.9, "faults",
				  "cleared_at_s", i < 2 ? 3.0 : 11.0, "cleared_at_s", 18.0,
				  "recovery", "time_s", i ? json_string("never") : json_real(9));
		json_auto_t *result = NULL;
		_cleanup_free_ char *all = NULL;

		json_array_append_new(c.trials,
				      vary_summary__trial(&c, i, (struct grid_point){0},
							  &(struct trial_result){RESULT_FAIL},
							  summary, 18 * NS_PER_S));
		result = vary_summary__json(&c);
		all = json_dumps(json_object_get(result, "findings"), 0);
		assert_int_equal(
			!!strstr(
				all,
				"as little as 7.0 s after their last fault, and others up to 15.0 s"),
			i == 2);
	}
	json_decref(c.trials);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_values),
		cmocka_unit_test(test_invalid_ranges),
		cmocka_unit_test(test_threshold),
		cmocka_unit_test(test_budget),
		cmocka_unit_test(test_no_threshold),
		cmocka_unit_test(test_not_monotonic),
		cmocka_unit_test(test_unknown_is_no_failure),
		cmocka_unit_test(test_invalid_runs),
		cmocka_unit_test(test_outlier),
		cmocka_unit_test(test_mixed_value_below_the_threshold),
		cmocka_unit_test(test_noise),
		cmocka_unit_test(test_two_variables),
		cmocka_unit_test(test_limit_of_recovery),
		cmocka_unit_test(test_uniform_grid),
		cmocka_unit_test(test_metrics),
		cmocka_unit_test(test_unequal_times),
		cmocka_unit_test(test_last_fault_must_heal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

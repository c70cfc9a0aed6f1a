// SPDX-License-Identifier: GPL-2.0-only
/* test_compare.c: what is reported as a regression, and the false positive rate. */
#include "unit/judge/analysis/events.h"

#include "judge/judge.h"
#include "record/reader/history.h"
#include "judge/verdict/compare.h"
#include "lib/algo/rng.h"

#include <math.h>

static void assert_p_value(double expected, const double *a, size_t n, const double *b, size_t m)
{
	double p = compare__rank_test(a, n, b, m);

	if (fabs(p - expected) > 1e-12)
		fail_msg("p is %.6f, expected %.6f", p, expected);
}

static void rank_test(void **state)
{
	(void)state;
	/* one group entirely below the other: 2 of all the splits */
	assert_p_value(2.0 / 70, (double[]){1, 2, 3, 4}, 4, (double[]){5, 6, 7, 8}, 4);
	assert_p_value(2.0 / 70, (double[]){5, 6, 7, 8}, 4, (double[]){1, 2, 3, 4}, 4);
	assert_p_value(2.0 / 20, (double[]){1, 2, 3}, 3, (double[]){4, 5, 6}, 3);
	assert_p_value(1, (double[]){1, 1, 1, 1}, 4, (double[]){1, 1, 1, 1}, 4);
	assert_p_value(1, (double[]){1, 4}, 2, (double[]){2, 3}, 2);
	/* U = 1 of 4 and 4: (1 + 1) * 2 of 70 (Mann and Whitney's table: 0.029 one-sided) */
	assert_p_value(4.0 / 70, (double[]){1, 2, 3, 5}, 4, (double[]){4, 6, 7, 8}, 4);
	/* ties: the ranks are 1.5 1.5 | 3.5 3.5; of the 6 ways one is as low, one as high */
	assert_p_value(2.0 / 6, (double[]){1, 1}, 2, (double[]){2, 2}, 2);
}

/* ---- whole runs ---- */

/* Writes every 10 ms that each take @ms; @lost of them are missing from the final read. */
static struct history *a_run(int ms, int lost)
{
	char all[40];
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (int i = 0; i < 900; i++)
		ev__add(&e, "n1", i, i * 33, i * 33 + ms + i % 7, "ok");
	ev__phase(&e, 30000, "final");
	snprintf(all, sizeof(all), "[%d,899]", lost);
	ev__final(&e, "n1", 1, 30100, true, all);
	ev__final(&e, "n2", 1, 30100, true, all);
	ev__end(&e, 31000, "complete", 0);
	return ev__history(&e);
}

struct compared_runs {
	struct history *h[COMPARE_RUNS_MAX];
	json_t *s[COMPARE_RUNS_MAX];
	size_t n;
};

static void add(struct compared_runs *r, int ms, int lost)
{
	r->h[r->n] = a_run(ms, lost);
	r->s[r->n] = judge__summary(r->h[r->n]);
	r->n++;
}

static void cleanup_runs(struct compared_runs *r)
{
	for (size_t i = 0; i < r->n; i++) {
		history__free(r->h[i]);
		json_decref(r->s[i]);
	}
}

static json_t *compare(const struct compared_runs *a, const struct compared_runs *b)
{
	struct compare_side x = {(const struct history *const *)a->h, (const json_t *const *)a->s,
				 a->n},
			    y = {(const struct history *const *)b->h, (const json_t *const *)b->s,
				 b->n};
	json_t *c = compare__runs(&x, &y);

	assert_non_null(c);
	return c;
}

static const json_t *metric_of(const json_t *c, const char *path)
{
	const json_t *x;
	size_t i;

	json_array_foreach(at(c, "numbers"), i, x)
		if (!strcmp(json_string_value(json_object_get(x, "path")), path))
			return x;
	fail_msg("no %s", path);
	return NULL;
}

static void assert_outcome(const json_t *c, const char *path, const char *call, const char *reason)
{
	const json_t *x = metric_of(c, path);
	const char *why = json_string_value(json_object_get(x, "reason"));

	if (strcmp(json_string_value(json_object_get(x, "call")), call) != 0 ||
	    (reason && (!why || !strstr(why, reason)))) {
		_cleanup_free_ char *s = json_dumps(x, 0);

		fail_msg("%s: %s", path, s);
	}
}

static void one_run_each(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0}, slow = {0};
	_cleanup_json_ json_t *same = NULL, *worse = NULL, *reversed = NULL;

	(void)state;
	add(&a, 5, 0);
	add(&b, 5, 40);
	add(&slow, 25, 0);
	same = compare(&a, &b);
	assert_outcome(same, "latency.intended_ms.p99", "equal", NULL);
	assert_outcome(same, "writes.lost", "unknown",
		       "one run on each side gives no estimate of the noise");
	/* the lost writes are in the baseline, and do not count as goodput */
	assert_outcome(same, "recovery.goodput_baseline_per_s", "regression", NULL);
	/* and no replica ever has them */
	assert_outcome(same, "availability.replicas_equal_s", "regression", NULL);
	/* the third is the default on writes.lost */
	assert_number(same, "regressions", 3);
	worse = compare(&a, &slow);
	assert_outcome(worse, "latency.intended_ms.p50", "regression", NULL);
	assert_outcome(worse, "latency.service_ms.p99", "regression", NULL);
	assert_outcome(worse, "writes.acked", "equal", NULL);
	assert_number(worse, "regressions", 1);
	reversed = compare(&slow, &a);
	assert_outcome(reversed, "latency.intended_ms.p50", "improvement", NULL);
}

/* A fault of 3 s in a run of 30 s, in which requests take @ms instead of 2 ms. */
static void add_short_fault(struct compared_runs *r, int ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 13000, 5);
	for (int i = 0; i < 290; i++)
		ev__add(&e, "n1", i, i * 100 + 1, i * 100 + (i >= 100 && i < 130 ? ms : 2) + i % 7,
			"ok");
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary_with_phases(r->h[r->n]);
	json_object_set_new(r->s[r->n++], "verdict", json_string("pass"));
}

static void rise_in_one_phase(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0}, slow = {0};
	_cleanup_json_ json_t *same = NULL, *worse = NULL;

	(void)state;
	add_short_fault(&a, 30);
	add_short_fault(&b, 35);
	add_short_fault(&slow, 80);
	same = compare(&a, &b);
	assert_outcome(same, "latency.intended_ms.p50 in fault cut", "noise", NULL);
	worse = compare(&a, &slow);
	assert_outcome(worse, "latency.intended_ms.p50", "equal", NULL);
	assert_outcome(worse, "latency.intended_ms.p50 in baseline", "equal", NULL);
	assert_outcome(worse, "latency.intended_ms.p50 in fault cut", "regression", NULL);
	assert_number(worse, "regressions", 1);
}

/* Of 100 requests per second, the first @n in a fault of 1 s fail, and all after 20 s. */
static void add_failing_second(struct compared_runs *r, int n)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 11000, 5);
	for (int ms = 1; ms < 30000; ms += 10)
		ev__add(&e, "n1", ms, ms, ms + 2,
			(ms > 10000 && ms < 10000 + 10 * n) || ms > 20000 ? "fail" : "ok");
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary_with_phases(r->h[r->n]);
	r->n++;
}

static void errors_in_one_phase(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	add_failing_second(&a, 75);
	add_failing_second(&b, 100);
	c = compare(&a, &b);
	assert_outcome(c, "requests.error_rate", "noise", NULL);
	assert_outcome(c, "requests.error_rate in fault cut", "regression", NULL);
	/* Two runs are too few for the rank test, but show no less than one. */
	add_failing_second(&a, 0);
	add_failing_second(&b, 99);
	json_decref(c);
	c = compare(&a, &b);
	assert_outcome(c, "requests.error_rate in fault cut", "regression", NULL);
}

/* A write is due every @ms. If @nth is set, each @nth one fails. */
static void add_load(struct compared_runs *r, int ms, int nth)
{
	struct ev_record e;
	char all[40];

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 11000, 5);
	for (int i = 1; i * ms < 30000; i++)
		ev__add(&e, "n1", i, i * ms, i * ms + 2, nth && i % nth == 0 ? "unknown" : "ok");
	ev__phase(&e, 30000, "final");
	snprintf(all, sizeof(all), "[1,%d]", 29999 / ms);
	ev__final(&e, "n1", 1, 30100, true, all);
	ev__final(&e, "n2", 1, 30100, true, all);
	ev__end(&e, 31000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary(r->h[r->n]);
	r->n++;
}

static void fewer_writes_are_no_regression(void **state)
{
	(void)state;
	for (int fails = 0; fails < 2; fails++) {
		_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
		_cleanup_json_ json_t *c = NULL;

		for (int i = 0; i < 4; i++) {
			add_load(&a, 40, 0);
			add_load(&b, fails ? 40 : 50, fails ? 5 : 0);
		}
		c = compare(&a, &b);
		assert_outcome(c, "recovery.goodput_baseline_per_s",
			       fails ? "regression" : "changed", NULL);
	}
}

/* Of 20 requests per second, one is in flight when a fault begins. It may fail. */
static void add_request_in_flight(struct compared_runs *r, bool fails)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 15000, 5);
	for (int ms = 45; ms < 30000; ms += 50)
		ev__add(&e, "n1", ms, ms, ms + 10, fails && ms == 9995 ? "fail" : "ok");
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary_with_phases(r->h[r->n]);
	r->n++;
}

static void one_failure_in_flight_is_noise(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	add_request_in_flight(&a, false);
	add_request_in_flight(&b, true);
	c = compare(&a, &b);
	assert_outcome(c, "requests.error_rate in fault cut", "noise", NULL);
}

/* A fault from 10 s to 11 s. Of 100 requests per second, @n in a row fail from 20 s on. */
static void add_late_outage(struct compared_runs *r, int n)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 11000, 5);
	for (int ms = 1; ms < 30000; ms += 10)
		ev__add(&e, "n1", ms, ms, ms + 2,
			ms > 20000 && ms < 20000 + 10 * n ? "fail" : "ok");
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary_with_phases(r->h[r->n]);
	r->n++;
}

static void one_outage_is_not_noise(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs none = {0}, few = {0}, outage = {0};
	_cleanup_json_ json_t *small = NULL, *large = NULL;

	(void)state;
	add_late_outage(&none, 0);
	add_late_outage(&few, 2);
	add_late_outage(&outage, 370);
	small = compare(&none, &few);
	assert_outcome(small, "requests.error_rate in recovery", "noise", NULL);
	large = compare(&none, &outage);
	assert_outcome(large, "requests.error_rate in recovery", "unknown", "a few seconds");
	assert_non_null(
		strstr(json_string_value(json_array_get(json_object_get(large, "warnings"), 0)),
		       "requests.error_rate rose from 0 % to 12.3 %"));
}

/* Two faults of 5 s. All requests fail at once in the first @failing of them; others take @ms. */
static void add_service(struct compared_runs *r, int ms, int failing)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 2000);
	ev__cleared(&e, "cut", 7000, 5);
	ev__armed(&e, "cut", 20000);
	ev__cleared(&e, "cut", 25000, 5);
	for (int i = 0; i < 290; i++) {
		const bool fails =
			(failing > 0 && i >= 20 && i < 70) || (failing > 1 && i >= 200 && i < 250);

		ev__add(&e, "n1", i, i * 100, i * 100 + (fails ? 1 : ms), fails ? "fail" : "ok");
	}
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary(r->h[r->n]);
	/* Without final reads, the verdict would be unknown. */
	json_object_set_new(r->s[r->n++], "verdict", json_string("pass"));
}

static void errors_and_small_changes(void **state)
{
	static const struct {
		int ms[2], failing[2];
		const char *errors, *latency, *verdict;
	} cases[] = {
		{{20, 20}, {0, 1}, "regression", "equal", "fail"},
		{{20, 20}, {1, 2}, "regression", "equal", "fail"},
		{{700, 704}, {1, 1}, "equal", "noise", "pass"},
		{{14, 19}, {0, 0}, "equal", "noise", "pass"},
		{{90, 20}, {0, 2}, "regression", "unknown", "fail"},
		{{20, 90}, {2, 0}, "improvement", "unknown", "pass"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
		_cleanup_json_ json_t *c = NULL;

		add_service(&a, cases[i].ms[0], cases[i].failing[0]);
		add_service(&b, cases[i].ms[1], cases[i].failing[1]);
		c = compare(&a, &b);
		assert_outcome(c, "requests.error_rate", cases[i].errors, NULL);
		assert_outcome(c, "latency.intended_ms.p90", cases[i].latency, NULL);
		if (cases[i].ms[0] != cases[i].ms[1])
			assert_outcome(c, "latency.intended_ms.p99", "unknown",
				       "no estimate of the noise");
		assert_string_at(c, "verdict", cases[i].verdict);
	}
}

#define ONE_CLIENT \
	"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"clients\":1,\"mode\":\"closed\"}"
#define ONE_COMMAND \
	"{\"name\":\"web\",\"system\":\"command\",\"check\":\"none\",\"nodes\":[\"n1\"],\"command\":true}"

/* One client in a closed loop. From 10 to 20 s its requests take @fail_ms, and fail by @cause if that is set. */
static void add_closed_loop(struct compared_runs *r, bool is_command, int fail_ms,
			    const char *cause)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = "",
				    .workloads = is_command ? ONE_COMMAND : ONE_CLIENT});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (long long ms = 0, return_ms; ms < 30000; ms = return_ms) {
		const bool fails = ms >= 10000 && ms < 20000;

		return_ms = ms + (fails ? fail_ms : 50);
		ev__line(&e,
			 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
			 "\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"%3$s%4$s\"}",
			 return_ms * 1000000, ms * 1000000,
			 fails && cause ? "fail\",\"cause\":\"" : "ok",
			 fails && cause ? cause : "");
	}
	if (is_command)
		ev__line(
			&e,
			"{\"t_ns\":30000000000,\"type\":\"command\",\"workload\":\"web\",\"status\":0,"
			"\"interrupted\":false,\"from_ns\":0,\"to_ns\":30000000000}");
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary_with_phases(r->h[r->n]);
	r->n++;
}

static void failing_fast_is_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs hangs = {0}, fails_fast = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	add_closed_loop(&hangs, false, 2000, "timeout");
	add_closed_loop(&fails_fast, false, 50, "error_response");
	c = compare(&hangs, &fails_fast);
	assert_outcome(c, "requests.error_rate", "unknown", "closed loop");
	assert_true(json_is_true(at(metric_of(c, "requests.error_rate"), "fraction")));
	assert_string_at(metric_of(c, "latency.intended_ms.max"), "before_bound", "at least");
}

static void a_command_may_be_a_closed_loop(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs hangs = {0}, fails_fast = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	add_closed_loop(&hangs, true, 2000, "timeout");
	add_closed_loop(&fails_fast, true, 50, "error_response");
	c = compare(&hangs, &fails_fast);
	assert_outcome(c, "requests.error_rate", "unknown", "closed loop");
}

/* 20 requests a second. From 10 to 20 s they fail at once, or wait for the heal for at most 4 s. */
static void add_open_loop(struct compared_runs *r, bool hangs)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.resources = "",
			.workloads =
				"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"]}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (long long ms = 0; ms < 29900; ms += 50) {
		const bool hit = ms >= 10000 && ms < 20000, fails = hit && (!hangs || ms < 16000);
		const long long return_ms = !hit || !hangs ? ms + 10 : fails ? ms + 4000 : 20200;

		ev__line(&e,
			 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
			 "\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"%3$s%4$s\"}",
			 return_ms * 1000000, ms * 1000000, fails ? "fail\",\"cause\":\"" : "ok",
			 !fails	 ? ""
			 : hangs ? "timeout"
				 : "error_response");
	}
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary(r->h[r->n]);
	r->n++;
}

static void failing_fast_is_no_regression_in_an_open_loop(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs hangs = {0}, fails_fast = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	for (int i = 0; i < 4; i++) {
		add_open_loop(&hangs, true);
		add_open_loop(&fails_fast, false);
	}
	c = compare(&hangs, &fails_fast);
	assert_outcome(c, "requests.error_rate", "unknown", "wait for the end of the fault");
}

/* A closed loop with responses after @ms. One request may time out, and every @nth may fail. */
static void add_thinking_loop(struct compared_runs *r, int ms, bool timeout, int nth)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.faults = "",
			.resources = "",
			.workloads =
				"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"clients\":1,\"mode\":\"closed\"}"});
	for (long long i = 0, at = 0, return_ms; at < 30000; i++, at = return_ms + 100) {
		const bool hangs = timeout && i == 50;

		return_ms = at + (hangs ? 300 : ms);
		ev__line(&e,
			 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
			 "\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"%3$s\"}",
			 return_ms * 1000000, at * 1000000,
			 hangs		       ? "fail\",\"cause\":\"timeout"
			 : nth && i % nth == 0 ? "fail\",\"cause\":\"error_response"
					       : "ok");
	}
	ev__end(&e, 30000, "complete", 0);
	r->h[r->n] = ev__history(&e);
	r->s[r->n] = judge__summary(r->h[r->n]);
	r->n++;
}

static void one_timeout_hides_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs good = {0}, slow = {0}, failing = {0};
	_cleanup_json_ json_t *c = NULL, *d = NULL;

	(void)state;
	add_thinking_loop(&good, 5, true, 0);
	add_thinking_loop(&slow, 90, false, 0);
	add_thinking_loop(&failing, 5, false, 3);
	c = compare(&good, &slow);
	assert_outcome(c, "latency.intended_ms.p50", "regression", NULL);
	d = compare(&good, &failing);
	assert_outcome(d, "requests.error_rate", "regression", NULL);
}

static void a_worse_run_hides_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	static const int ms[] = {100, 400, 110, 120};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(ms); i++) {
		_cleanup_json_ json_t *c = NULL;

		add(&a, 5, 0);
		add(&b, ms[i], 0);
		c = compare(&a, &b);
		assert_outcome(c, "latency.intended_ms.p50", "regression", NULL);
	}
}

static void several_runs(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0}, few = {0};
	_cleanup_json_ json_t *c = NULL, *d = NULL;

	(void)state;
	for (int i = 0; i < 4; i++) {
		add(&a, 5 + i % 2, i);
		add(&b, 5 + i % 2, 40 + i);
	}
	for (int i = 0; i < 3; i++)
		add(&few, 25, 40 + i);
	c = compare(&a, &b);
	assert_outcome(c, "writes.lost", "regression", NULL);
	assert_outcome(c, "latency.intended_ms.p50", "noise", NULL);
	assert_outcome(c, "writes.acked", "equal", NULL);
	assert_outcome(c, "recovery.time_s", "equal", NULL);
	d = compare(&few, &few);
	assert_outcome(d, "writes.lost", "unknown", "3 and 3 runs are too few: p is at least 0.1");
}

/* Compares four runs with the summary @a to four with @b. */
static json_t *compare_times(const char *a, const char *b)
{
	_cleanup_(cleanup_runs) struct compared_runs x = {0}, y = {0};

	for (size_t i = 0; i < 4; i++) {
		add(&x, 5, 0);
		add(&y, 5, 0);
		json_decref(x.s[i]);
		json_decref(y.s[i]);
		x.s[i] = json_loads(a, 0, NULL);
		y.s[i] = json_loads(b, 0, NULL);
	}
	return compare(&x, &y);
}

#define TIME(verdict, value, more) \
	"{\"verdict\":\"" verdict "\",\"recovery\":{\"time_s\":" value "}" more "}"
#define AT_LEAST ",\"bounds\":{\"recovery.time_s\":\"at least\"}"
#define RANGE(ends) ",\"ranges\":{\"recovery.time_s\":[" ends "]}"

static void bounds_never_and_unknown_runs(void **state)
{
	static const struct {
		const char *before, *after, *call, *verdict;
	} cases[] = {
		{TIME("pass", "1", ""), TIME("pass", "5", AT_LEAST), "regression", "fail"},
		{TIME("pass", "9", ""), TIME("pass", "5", AT_LEAST), "unknown", "pass"},
		{TIME("pass", "2", ""), TIME("pass", "5", RANGE("1,5")), "unknown", "pass"},
		{TIME("pass", "2", ""), TIME("pass", "5", RANGE("4.9,5")), "regression", "fail"},
		{TIME("pass", "2", RANGE("2,6")), TIME("pass", "5", ""), "unknown", "pass"},
		{TIME("pass", "1", RANGE("1,2")), TIME("pass", "5", ""), "regression", "fail"},
		{TIME("fail", "9", ""), TIME("fail", "\"never\"", ""), "regression", "fail"},
		{TIME("fail", "\"never\"", ""), TIME("pass", "9", ""), "improvement", "pass"},
		{TIME("pass", "9", ""), TIME("unknown", "0", ""), "unknown", "unknown"},
		{TIME("pass", "9", ""), TIME("fail", "9", ""), "equal", "fail"},
		{TIME("pass", "9", ""), TIME("pass", "9.05", ""), "noise", "pass"},
		{TIME("fail", "1", ""), TIME("pass", "5", ""), "regression", "pass"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *c = compare_times(cases[i].before, cases[i].after);

		assert_outcome(c, "recovery.time_s", cases[i].call, NULL);
		assert_string_at(c, "verdict", cases[i].verdict);
	}
}

#define RULES(a, b)                                                                          \
	TIME("fail", "1",                                                                    \
	     ",\"defaults\":[{\"expr\":\"invariants[a.1].verdict == pass\",\"verdict\":\"" a \
	     "\"}],\"expectations\":[{\"expr\":\"writes.lost<1\",\"verdict\":\"" b "\"}]")

static void changed_expectations(void **state)
{
	_cleanup_json_ json_t *c = compare_times(RULES("fail", "pass"), RULES("pass", "fail"));

	(void)state;
	assert_string_equal(json_string_value(json_array_get(at(c, "improved"), 0)),
			    "invariants[a.1]");
	assert_string_equal(json_string_value(json_array_get(at(c, "regressed"), 0)), "writes");
	assert_string_at(c, "verdict", "fail");
}

/* ---- false positives ---- */

static json_t *summary_of(double x)
{
	return json_pack("{s:s,s:{s:f}}", "verdict", "pass", "recovery", "time_s", x);
}

/* Counts the false positives in 2000 comparisons of runs that differ only by chance. */
static void false_positives_are_rare(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs run = {0};
	struct rng rng = {.state = 7};
	int false_positives = 0;

	(void)state;
	add(&run, 5, 0);
	for (int k = 0; k < 2000; k++) {
		const struct history *h[4] = {run.h[0], run.h[0], run.h[0], run.h[0]};
		json_t *s[8], *c;

		for (int i = 0; i < 8; i++) {
			/* a sum of twelve uniform numbers is near enough to normal */
			double x = 0;

			for (int j = 0; j < 12; j++)
				x += (double)rng__below(&rng, 1000000) / 1e6;
			s[i] = summary_of(x);
		}
		c = compare__runs(&(struct compare_side){h, (const json_t *const *)s, 4},
				  &(struct compare_side){h, (const json_t *const *)(s + 4), 4});
		false_positives += strcmp(json_string_value(json_object_get(
						  metric_of(c, "recovery.time_s"), "call")),
					  "noise") != 0;
		json_decref(c);
		for (int i = 0; i < 8; i++)
			json_decref(s[i]);
	}
	print_message("%d false positives in 2000\n", false_positives);
	/* about 1 %; the rank test alone would report 2.9 % */
	assert_true(false_positives <= 32);
}

static void a_wide_spread_hides_no_loss(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	_cleanup_json_ json_t *single = NULL, *groups = NULL;

	(void)state;
	for (int i = 0; i < 4; i++) {
		add(&a, 5, !i);
		add(&b, 5, 120 >> i);
		single = single ?: compare(&a, &b);
	}
	groups = compare(&a, &b);
	assert_string_not_equal(json_string_value(at(single, "verdict")), "pass");
	assert_int_not_equal(json_array_size(at(single, "warnings")), 0);
	assert_outcome(groups, "writes.lost", "regression", NULL);
}

/* One request that waits for the heal is too few to move a percentile, unlike many that take 200 ms. */
static void a_fallback_is_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs hangs = {0}, falls_back = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	add_closed_loop(&hangs, false, 10000, NULL);
	add_closed_loop(&falls_back, false, 200, NULL);
	c = compare(&hangs, &falls_back);
	assert_outcome(c, "latency.intended_ms.p95", "unknown", "far fewer requests");
}

static void a_loss_in_one_run_is_a_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	for (int i = 0; i < 2; i++) {
		add(&a, 10, 0);
		add(&b, 10, 5 * i);
	}
	c = compare(&a, &b);
	assert_string_at(c, "regressed.0", "writes");
}

static void a_default_that_was_not_listed_can_regress(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	add(&a, 10, 0);
	add(&b, 10, 5);
	json_array_clear(json_object_get(a.s[0], "defaults"));
	c = compare(&a, &b);
	assert_string_at(c, "regressed.0", "writes");
}

#define WEB(name, more) \
	"{\"name\":\"" name "\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"]" more "}"

static void request(struct ev_record *e, const char *workload, long long ms, int took_ms,
		    bool fails)
{
	ev__line(e,
		 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"%4$s\",\"client\":0,"
		 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
		 "\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"%3$s\"}",
		 (ms + took_ms) * 1000000, ms * 1000000,
		 fails ? "fail\",\"cause\":\"error_response" : "ok", workload);
}

static void add_record(struct compared_runs *r, struct ev_record *e, const char *fault)
{
	ev__armed(e, fault, 10000);
	ev__cleared(e, fault, 20000, 5);
	ev__end(e, 30000, "complete", 0);
	r->h[r->n] = ev__history(e);
	r->s[r->n] = judge__summary_with_phases(r->h[r->n]);
	r->n++;
}

/* The fault hits another leader afterwards. Workload a gets slower in it, and b no longer fails. */
static void a_phase_is_compared_by_its_own_requests(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs a = {0}, b = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	for (int after = 0; after < 2; after++) {
		struct ev_record e;

		ev__run(&e, (struct ev_run){
				    .faults = CUT_AS("cut-n1", "cut") "," CUT_AS("cut-n2", "cut"),
				    .resources = "",
				    .workloads = WEB("a", "") "," WEB("b", "")});
		for (int ms = 1; ms < 29900; ms += 100) {
			const bool hit = ms > 10000 && ms < 20000;

			request(&e, "b", ms, 5, hit && !after);
			request(&e, "a", ms, hit && after ? 90 : 10, false);
		}
		add_record(after ? &b : &a, &e, after ? "cut-n2" : "cut-n1");
	}
	c = compare(&a, &b);
	assert_outcome(c, "latency.intended_ms.p50 in fault cut: a", "regression", NULL);
}

static void another_mix_is_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs slow = {0}, fast = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	for (int after = 0; after < 2; after++) {
		const int took_ms = after ? 20 : 100;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.resources = "",
				.workloads = WEB("a", ",\"clients\":1,\"mode\":\"closed\"") "," WEB(
					"b", "")});
		for (int ms = 0; ms < 30000; ms += took_ms)
			request(&e, "a", ms, took_ms, false);
		for (int ms = 0; ms < 30000; ms += 50)
			request(&e, "b", ms, 1, false);
		add_record(after ? &fast : &slow, &e, "cut");
	}
	c = compare(&slow, &fast);
	assert_outcome(c, "latency.intended_ms.p50 in baseline", "unknown", "the mix");
	assert_number(c, "regressions", 0);
}

/* Half of the requests of a closed loop fail during the fault. */
static void a_faster_service_is_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs slow = {0}, fast = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	for (int run = 0; run < 8; run++) {
		const int took_ms = run % 2 ? 50 : 100;
		struct ev_record e;

		ev__run(&e, (struct ev_run){
				    .resources = "",
				    .workloads = WEB("a", ",\"clients\":1,\"mode\":\"closed\"")});
		for (int ms = 0; ms < 30000; ms += took_ms)
			request(&e, "a", ms, took_ms, ms > 10000 && ms < 20000 && ms / took_ms % 2);
		add_record(run % 2 ? &fast : &slow, &e, "cut");
	}
	c = compare(&slow, &fast);
	assert_outcome(c, "requests.failed", "changed", NULL);
	assert_outcome(c, "herd.metrics[attempts@a].fault_per_s", "changed", NULL);
	assert_number(c, "regressions", 0);
}

static void later_settling_of_bytes_is_no_regression(void **state)
{
	_cleanup_(cleanup_runs) struct compared_runs before = {0}, after = {0};
	_cleanup_json_ json_t *c = NULL;

	(void)state;
	for (int run = 0; run < 8; run++) {
		struct compared_runs *r = run % 2 ? &after : &before;
		const double s = run % 2 ? 5 : 1;

		add(r, 1, 0);
		json_object_set_new(json_object_get(r->s[r->n - 1], "herd"), "metrics",
				    json_pack("[{s:s,s:s,s:f},{s:s,s:s,s:f}]", "metric", "bytes",
					      "service", "n1:80", "settled_s", s, "metric", "syn",
					      "service", "n1:80", "settled_s", s));
	}
	c = compare(&before, &after);
	assert_outcome(c, "herd.metrics[bytes@n1:80].settled_s", "changed", NULL);
	assert_outcome(c, "herd.metrics[syn@n1:80].settled_s", "regression", NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(rank_test),
		cmocka_unit_test(another_mix_is_no_regression),
		cmocka_unit_test(a_phase_is_compared_by_its_own_requests),
		cmocka_unit_test(a_faster_service_is_no_regression),
		cmocka_unit_test(one_run_each),
		cmocka_unit_test(rise_in_one_phase),
		cmocka_unit_test(errors_in_one_phase),
		cmocka_unit_test(fewer_writes_are_no_regression),
		cmocka_unit_test(one_failure_in_flight_is_noise),
		cmocka_unit_test(one_outage_is_not_noise),
		cmocka_unit_test(errors_and_small_changes),
		cmocka_unit_test(failing_fast_is_no_regression),
		cmocka_unit_test(a_command_may_be_a_closed_loop),
		cmocka_unit_test(failing_fast_is_no_regression_in_an_open_loop),
		cmocka_unit_test(one_timeout_hides_no_regression),
		cmocka_unit_test(a_worse_run_hides_no_regression),
		cmocka_unit_test(several_runs),
		cmocka_unit_test(changed_expectations),
		cmocka_unit_test(later_settling_of_bytes_is_no_regression),
		cmocka_unit_test(bounds_never_and_unknown_runs),
		cmocka_unit_test(false_positives_are_rare),
		cmocka_unit_test(a_wide_spread_hides_no_loss),
		cmocka_unit_test(a_fallback_is_no_regression),
		cmocka_unit_test(a_loss_in_one_run_is_a_regression),
		cmocka_unit_test(a_default_that_was_not_listed_can_regress),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

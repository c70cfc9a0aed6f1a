// SPDX-License-Identifier: GPL-2.0-only
/* test_window.c: expectations on a part of the run, and that every number has a metric. */
#include "unit/judge/analysis/events.h"

#include "judge/judge.h"
#include "judge/verdict/verdict.h"
#include "record/reader/history.h"
#include "judge/verdict/expect.h"

#include <errno.h>

/*
 * Connection attempts at n1:@port: 20/s, 100/s for a tenth of a second in the cut, 400/s after it.
 */
static void traffic(struct ev_record *e, int port)
{
	fprintf(e->f,
		"{\"t_ns\":30000000000,\"type\":\"bins\",\"client\":\"n2\",\"server\":\"n1\","
		"\"proto\":"
		"\"tcp\",\"port\":%d,\"start_ns\":0,\"bin_ns\":100000000,\"n\":300,\"syn\":[2",
		port);
	for (int i = 1; i < 300; i++)
		fprintf(e->f, ",%d", i == 150 ? 10 : i == 210 ? 40 : 2);
	fprintf(e->f, "]}\n");
}

/*
 * The cut is from 10 s to 20 s; value 3, acknowledged in it, is lost; both lead from 12 s to 22 s.
 */
static struct history *a_run(const char *expect)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.expect = expect});
	traffic(&e, 80);
	ev__roles(&e, "n1", 0, 22000, 1, 1);
	ev__roles(&e, "n1", 22000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 12000, 0, 1);
	ev__roles(&e, "n2", 12000, 30000, 1, 2);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__add(&e, "n1", 1, 5000, 5010, "ok");
	ev__add(&e, "n1", 2, 9000, 9010, "ok");
	ev__add(&e, "n1", 3, 12000, 12050, "ok");
	ev__add(&e, "n2", 4, 13000, 14000, "ok");
	ev__add(&e, "n2", 5, 15000, 16000, "fail");
	/* scheduled during the fault, acknowledged after it */
	ev__add(&e, "n2", 6, 19000, 21000, "ok");
	ev__read(&e, "n2", 2, 22000, 22010, "ok", false);
	ev__add(&e, "n1", 7, 24000, 24020, "ok");
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1", 1, 30100, true, "[1,2],[4,4],[6,7]");
	ev__final(&e, "n2", 1, 30100, true, "[1,2],[4,4],[6,7]");
	ev__line(&e, "{\"t_ns\":30200000000,\"type\":\"vrrp_sender\",\"resource\":\"db\",\"node\":"
		     "\"n1\","
		     "\"event\":\"stopped\",\"vrid\":51,\"family\":4,\"source\":\"10.0.0.1\","
		     "\"mac\":\"m\","
		     "\"priority\":100,\"interval_ns\":1000000000,\"from_ns\":0,"
		     "\"to_ns\":30200000000,\"adverts\":30}");
	ev__line(&e, "{\"t_ns\":30200000000,\"type\":\"garp\",\"resource\":\"db\",\"node\":\"n1\","
		     "\"address\":\"192.0.2.1\",\"mac\":\"m\",\"was\":null}");
	ev__end(&e, 31000, "complete", 0);
	return ev__history(&e);
}

static void a_matrix_has_the_window_of_its_cells(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = CUT_OF("wan-n1-n2", "") "," CUT_OF("wan-other", ""),
				    .expect = "\"writes.acked in fault wan == 1\""});
	ev__armed(&e, "wan-other", 2000);
	ev__cleared(&e, "wan-other", 8000, 5);
	ev__armed(&e, "wan-n1-n2", 10000);
	ev__cleared(&e, "wan-n1-n2", 20000, 5);
	ev__add(&e, "n1", 1, 5000, 5010, "ok");
	ev__add(&e, "n1", 2, 12000, 12010, "ok");
	s = ev__complete(&e, 30000);
	assert_string_at(s, "expectations.0.verdict", "pass");
}

/* Writes fail from 5 s before the end of the run. */
static void a_gap_at_the_end_is_a_bound_in_the_last_phase(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = "\"availability.gap in recovery <= 8s\","
					      "\"availability.gap in recovery <= 3s\","
					      "\"availability.gap in fault <= 1s\""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (int ms = 0; ms < 30000; ms += 100)
		ev__add(&e, "n1", ms, ms, ms + 10, ms < 25000 ? "ok" : "fail");
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "fail");
	assert_string_at(s, "expectations.2.verdict", "pass");
}

static void each_phase_has_its_own_metrics(void **state)
{
	static const char *const holds[] = {
		"writes.acked == 6",
		"writes.acked in baseline == 2",
		"writes.acked in fault == 2",
		"writes.acked in recovery == 2",
		"writes.acked in fault cut == 2",
		"writes.attempted in fault == 4",
		"writes.failed in fault == 1",
		"writes.lost in fault == 1",
		"writes.lost in recovery == 0",
		"writes.lost_by_side[n1] in fault == 1",
		"writes.lost_window[0] in fault == 12050ms",
		"reads.ok in recovery == 1",
		"reads.stale in recovery == 1",
		/* the age of the write that the read missed; the lost one is older, but does not count */
		"reads.max_staleness in recovery >= 12990ms",
		/*
		 * a request belongs to the phase in which it was due, even if it ends after the
		 * heal
		 */
		"latency.intended.max in fault == 2s",
		"latency.intended.max in recovery <= 20ms",
		"latency.service.p50 in baseline == 10ms",
		/* a gap is clipped to the phase, and idle time counts only next to a failure */
		"availability.sides[n1].longest_gap in fault == 50ms",
		"availability.gap in fault <= 6s",
		"availability.sides[n2,n3].longest_gap in recovery == 1s",
		"availability.gap in baseline == 10ms",
		/* the tolerance allows for the sampling interval at both ends */
		"split_brain.must_overlap in fault >= 7900ms",
		"split_brain.must_overlap in fault <= 8s",
		"split_brain.must_overlap in recovery >= 1900ms",
		"split_brain.must_overlap in recovery <= 2s",
		"split_brain.must_overlap in baseline == 0s",
		"split_brain.level in baseline == L0",
		"split_brain.level in fault == L1", /* write 3 began before the overlap */
		"herd.metrics[syn].peak in fault == 100/s",
		"herd.metrics[syn].peak in recovery == 400/s",
		"herd.metrics[syn].pbr in fault == 5",
		"herd.metrics[syn].pbr in recovery == 20",
		"herd.metrics[syn].baseline == 20/s",
		"herd.metrics[syn@n1:80].recovery_pbr == 20",
		"traffic.services[n1:80].syn == 646",
	};
	_cleanup_(cleanup_history) struct history *h = a_run("");
	_cleanup_json_ json_t *s = judge__summary(h);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(holds); i++) {
		struct error err = {0};
		int r = verdict__evaluate(h, s, holds[i], &err);

		if (r != 1)
			fail_msg("%s: %d %s", holds[i], r, err.msg);
	}
}

static void assert_reason(const struct history *h, const char *text, const char *why)
{
	_cleanup_json_ json_t *s = judge__summary(h);
	struct error err = {0};

	if (verdict__evaluate(h, s, text, &err) != -ENODATA || !strstr(err.msg, why))
		fail_msg("%s: %s", text, err.msg);
}

/* The heal is at 6 s, and all writes still fail at 16 s. */
static void a_guard_takes_never_for_not_yet(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *s = NULL;
	struct error err = {0};
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = ""});
	ev__armed(&e, "cut", 4000);
	ev__cleared(&e, "cut", 6000, 5);
	for (int ms = 100; ms < 16000; ms += 100)
		ev__add(&e, "n1", ms, ms, ms + 5, ms < 4000 ? "ok" : "fail");
	ev__end(&e, 16000, "aborted", 0);
	h = ev__history(&e);
	s = judge__summary(h);
	assert_int_equal(verdict__evaluate(h, s, "recovery.time == never", &err), 1);
	assert_int_equal(verdict__evaluate(h, s, "recovery.time > 9s", &err), 1);
	assert_int_equal(verdict__evaluate(h, s, "recovery.time > 11s", &err), -ENODATA);
}

/* The first requests go to a standby. Refusals that go on are errors. */
static void a_guard_waits_for_the_primary(void **state)
{
	(void)state;
	for (int n = 2; n <= 20; n += 18) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		_cleanup_json_ json_t *s = NULL;
		struct error err = {0};
		struct ev_record e;

		ev__run(&e, (struct ev_run){.expect = ""});
		for (int k = 1; k <= n; k++)
			ev__add(&e, "n2", k, 100 * k, 100 * k + 5, "fail");
		ev__end(&e, 100 * n + 50, "aborted", 0);
		h = ev__history(&e);
		s = judge__summary(h);
		assert_int_equal(verdict__evaluate(h, s, "requests.failed > 1", &err),
				 n == 2 ? -ENODATA : 1);
	}
}

/* The wait ends, although there are no further requests that could end it. */
static void a_guard_does_not_wait_for_the_primary_forever(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	_cleanup_json_ json_t *s = NULL;
	struct error err = {0};
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = ""});
	ev__add(&e, "n2", 1, 100, 105, "fail");
	ev__add(&e, "n2", 2, 200, 205, "fail");
	ev__read(&e, "n2", 1, 6000, 6005, "ok", false);
	ev__end(&e, 6050, "aborted", 0);
	h = ev__history(&e);
	s = judge__summary(h);
	assert_int_equal(verdict__evaluate(h, s, "requests.failed > 1", &err), 1);
}

static void a_missing_phase_is_unknown(void **state)
{
	_cleanup_(cleanup_history) struct history *h = NULL, *whole = a_run("");
	_cleanup_json_ json_t *s = judge__summary(whole);
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = ""});
	ev__add(&e, "n1", 1, 5000, 5010, "ok");
	ev__armed(&e, "cut", 10000);
	ev__end(&e, 31000, "complete", 0);
	h = ev__history(&e);
	assert_reason(h, "writes.acked in recovery > 0", "a fault was never cleared");
	/* a property of the whole run, not of one herd metric */
	assert_reason(whole, "herd.metastable == false",
		      json_string_value(json_object_get(at(s, "unknown"), "herd.metastable")));
	assert_reason(h, "latency.intended.p99 in fault < 1s", "not measured");
	assert_reason(h, "writes.acked in fault x > 0", "there is no fault `x`");
}

static void verdicts_of_phases(void **state)
{
	_cleanup_(cleanup_history) struct history *h =
		a_run("\"writes.lost in fault == 0\",\"writes.acked in recovery >= 2\","
		      "\"writes.lost in baseline == 0\",\"availability.gap in recovery < 1s\"");
	_cleanup_json_ json_t *s = judge__summary(h);

	(void)state;
	assert_string_at(s, "expectations.0.verdict", "fail");
	assert_number(s, "expectations.0.value", 1);
	assert_string_at(s, "expectations.1.verdict", "pass");
	assert_string_at(s, "expectations.2.verdict", "pass");
	assert_string_at(s, "expectations.3.verdict", "fail");
	assert_number(s, "expectations.3.value", 1);
}

/* ---- before the run ---- */

static void assert_check(const char *text, int col, const char *what)
{
	static const char *const faults[] = {"cut", "slow"}, *const resources[] = {"db"},
				 *const workloads[] = {"set", "lock"};
	const struct expect_names names = {faults, resources, workloads, 2, 1, 2};
	struct error err = {0};
	int at = -1, r = expect__check(text, &names, &at, &err);

	if (!what && r)
		fail_msg("%s: %s", text, err.msg);
	if (what && (r != -EINVAL || at != col || !strstr(err.msg, what)))
		fail_msg("%s: %d: %s", text, at, err.msg);
}

static void bad_phases_and_names(void **state)
{
	(void)state;
	assert_check("writes.acked in fault cut >= 1", 0, NULL);
	assert_check("writes.acked in  fault  cut>= 1", 0, NULL);
	assert_check("checks[lock-tokens].violations == 0", 0, NULL);
	assert_check("faults[0].hits.dropped > 0", 0, NULL);
	assert_check("faults[cut].edges[n1>n2].dropped > 0", 0, NULL);
	assert_check("faults[cut].edges[n1>n2].matched_bytes > 64kb", 0, NULL);
	assert_check("writes.acked in fautl >= 1", 17, "did you mean `fault`?");
	assert_check("writes.acked in the end >= 1", 17, "expected baseline, fault, fault NAME or");
	assert_check("writes.acked in >= 1", 17, "unknown phase");
	assert_check("writes.acked in recovery cut >= 1", 26, "expected an operator");
	assert_check("writes.acked in fault ctu >= 1", 23, "no fault `ctu`; did you mean `cut`?");
	assert_check("writes.acked within fault >= 1", 14, "or `in` and a phase");
	assert_check("checks[set].violations in fault == 0", 27, "a check needs the whole history");
	assert_check("faults[cut].hits.dropped in fault > 0", 29, "counted over the whole run");
	assert_check("recovery.time in recovery < 1s", 18, "it compares");
	assert_check("herd.metrics[syn].pbr in baseline < 2", 26, "against the baseline");
	assert_check("recorder.events in fault > 1", 20, "about the whole run");
	assert_check("faults[slo].hits.dropped > 0", 8, "did you mean `slow`?");
	assert_check("checks[sett].violations == 0", 8, "did you mean `set`?");
	assert_check("split_brain.resources[bd].must_overlap < 1s", 23, "no resource `bd`");
	assert_check("faults[cut].edges[n1>n2].matched_bytes > 64", 0, NULL);
	assert_check("faults[cut].edges[n1>n2].matched_bytes > 64 parsecs", 42, "expected a size");
}

static const char *unit_of(const json_t *summary, size_t i)
{
	const json_t *x = json_array_get(json_object_get(summary, "expectations"), i);

	assert_non_null(x);
	return json_string_value(json_object_get(x, "unit"));
}

static void a_value_has_the_unit_of_its_path(void **state)
{
	_cleanup_(cleanup_history) struct history *h =
		a_run("\"latency.intended.max in fault <= 3s\",\"availability.gap <= 1m\","
		      "\"herd.metrics[syn].peak < 1000/s\",\"writes.acked >= 1\"");
	_cleanup_json_ json_t *s = judge__summary(h);

	(void)state;
	assert_string_equal(unit_of(s, 0), "ms");
	assert_string_equal(unit_of(s, 1), "s");
	assert_string_equal(unit_of(s, 2), "per_s");
	assert_null(unit_of(s, 3));
}

/* ---- every number ---- */

static bool is_one_of(const char *name, const char *const *words, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(name, words[i]))
			return true;
	return false;
}

static void assert_has_metric(const char *path)
{
	/* one of these values fits any type */
	static const char *const values[] = {"0", "true", "L0", "x"};
	struct error err = {0};

	for (size_t i = 0; i < ARRAY_SIZE(values); i++) {
		_cleanup_(cleanup_expect) struct expect *e = NULL;
		_cleanup_free_ char *text = NULL;

		assert_true(asprintf(&text, "%s == %s", path, values[i]) > 0);
		if (expect__parse(text, &e, &err) == 0)
			return;
	}
	fail_msg("%s is in summary.json, but no expectation can refer to it: %s\n"
		 "Give it a row in metrics.c, or an entry in `no_number` here",
		 path, err.msg);
}

static void walk(const char *path, const json_t *v)
{
	/* strings, names, and lists of them */
	static const char *const no_number[] = {
		"verdict",	   "name",     "run_id",  "kernel",   "findings",
		"finding_details", "bounds",   "ranges",  "witness",  "expectations",
		"verdict_reasons", "defaults", "exits",	  "words",    "parts",
		"resource",	   "metric",   "side",	  "from",     "to",
		"overlaps_s", /* in sum: must_overlap_s */
		"router",	   "address",  "senders", "proto",    "node",
		"reason",	   "evidence", "service", "endpoint",
	};
	const char *key;
	json_t *x;
	size_t i;

	if (json_is_array(v)) {
		json_array_foreach(v, i, x) {
			_cleanup_free_ char *sub = NULL;

			assert_true(asprintf(&sub, "%s[%zu]", path, i) > 0);
			walk(sub, x);
		}
		return;
	}
	if (!json_is_object(v)) {
		assert_has_metric(path);
		return;
	}
	json_object_foreach((json_t *)v, key, x) {
		_cleanup_free_ char *sub = NULL;
		bool dynamic_keys =
			strlen(path) > 9 && (!strcmp(path + strlen(path) - 7, "by_side") ||
					     !strcmp(path + strlen(path) - 9, "by_status"));

		if (is_one_of(key, no_number, ARRAY_SIZE(no_number)) &&
		    !(!strcmp(key, "verdict") && *path))
			continue;
		if (!strcmp(key, "unknown") && !*path)
			continue;
		if (!strcmp(key, "cluster") && json_is_null(x))
			continue; /* a run on one host; the other test has a cluster */
		assert_true(asprintf(&sub,
				     dynamic_keys ? "%s[%s]"
				     : *path	  ? "%s.%s"
						  : "%s%s",
				     path, key) > 0);
		walk(sub, x);
	}
}

static void every_number_has_a_metric(void **state)
{
	_cleanup_(cleanup_history) struct history *h = a_run("");
	_cleanup_json_ json_t *s = judge__summary(h);

	(void)state;
	walk("", s);
}

static void every_number_of_a_cluster_too(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__open(&e);
	ev__line(&e, "{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"name\":\"x\",\"duration_ns\":1,"
		     "\"traffic_bin_ns\":100,\"nodes\":[],\"cluster\":{\"nodes\":[{\"node\":\"a\","
		     "\"clock_offset_ns\":3,\"clock_epsilon_ns\":2000000,\"segments\":[]},"
		     "{\"node\":\"b\",\"clock_epsilon_ns\":4000000}]}}");
	s = ev__summary(&e);
	assert_number(s, "cluster.clock_epsilon_ms", 4.000001);
	walk("cluster", at(s, "cluster"));
}

/*
 * Fault `one` is active from 5 to 7 s, and `two` from then to 9 s. Requests take 400 ms, and fail
 * after 1 s if they are due between @from_ms and @to_ms.
 */
static json_t *two_in_a_row(int64_t from_ms, int64_t to_ms)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.faults = CUT_OF("one", "") "," CUT_OF("two", ""),
			.expect =
				"\"requests.error_rate in fault one < 1%\",\"requests.error_rate in fault two < 1%\""});
	ev__armed(&e, "one", 5000);
	ev__cleared(&e, "one", 7000, 5);
	ev__armed(&e, "two", 7001);
	ev__cleared(&e, "two", 9000, 5);
	for (int64_t t = 25; t < 12000; t += 50) {
		const bool fails = t >= from_ms && t < to_ms;

		ev__add(&e, "n1", t, t, t + (fails ? 1000 : 400), fails ? "fail" : "ok");
	}
	return ev__complete(&e, 13000);
}

/* Requests take 800 ms under fault `one`, and 5 ms otherwise. */
static void a_fault_keeps_its_slow_requests(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = CUT_OF("one", "") "," CUT_OF("two", ""),
				    .expect = "\"latency.intended.p95 in fault two < 100ms\""});
	ev__armed(&e, "one", 5000);
	ev__cleared(&e, "one", 7000, 5);
	ev__armed(&e, "two", 7001);
	ev__cleared(&e, "two", 9000, 5);
	for (int64_t t = 25; t < 12000; t += 50)
		ev__add(&e, "n1", t, t, t + (t > 5000 && t < 7000 ? 800 : 5), "ok");
	s = ev__complete(&e, 13000);
	assert_string_at(s, "expectations.0.found", "5 ms");
}

static void a_fault_is_not_blamed_for_its_neighbour(void **state)
{
	_cleanup_json_ json_t *second = two_in_a_row(6600, 9000);
	_cleanup_json_ json_t *first = two_in_a_row(4600, 7000);

	(void)state;
	assert_string_at(second, "expectations.0.found", "0 %");
	assert_string_at(second, "expectations.1.found", "100 %");
	assert_string_at(first, "expectations.0.found", "100 %");
	assert_string_at(first, "expectations.1.found", "0 %");
}

static void an_abort_fails_no_lower_limit(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = "\"requests.sent >= 200\", \"requests.sent <= 20\""});
	for (int ms = 100; ms < 5000; ms += 100)
		ev__add(&e, "n1", ms, ms, ms + 5, "ok");
	ev__armed(&e, "cut", 4000);
	ev__cleared(&e, "cut", 5000, 5);
	ev__end(&e, 5000, "aborted", 0);
	s = ev__summary(&e);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "fail");
}

static void a_limit_needs_requests_during_a_fault(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.expect =
				"\"requests.error_rate <= 1%\", \"requests.error_rate in recovery <= 1%\""});
	ev__armed(&e, "cut", 4000);
	ev__cleared(&e, "cut", 6000, 5);
	for (int ms = 7000; ms < 30000; ms += 100)
		ev__add(&e, "n1", ms, ms, ms + 5, "ok");
	s = ev__complete(&e, 30000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "pass");
}

static void staleness_needs_writes_during_a_fault(void **state)
{
	(void)state;
	for (int write_ms = 3000; write_ms <= 5000; write_ms += 2000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.expect = "\"reads.stale == 0\""});
		ev__armed(&e, "cut", 4000);
		ev__cleared(&e, "cut", 6000, 5);
		ev__add(&e, "n1", 1, write_ms, write_ms + 5, "ok");
		ev__read(&e, "n1", 1, 5500, 5505, "ok", true);
		s = ev__complete(&e, 30000);
		assert_string_at(s, "expectations.0.verdict", write_ms < 4000 ? "unknown" : "pass");
	}
}

/* In the fault, all that has ended has failed: each request, or only a few while the others are in flight. */
static void a_guard_allows_for_requests_in_flight(void **state)
{
	(void)state;
	for (int every_ms = 20; every_ms <= 2000; every_ms *= 10) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		_cleanup_json_ json_t *s = NULL;
		struct error err = {0};
		struct ev_record e;

		ev__run(&e, (struct ev_run){.expect = ""});
		ev__armed(&e, "cut", 4000);
		for (int ms = 0; ms < 4900; ms += ms < 4000 ? 20 : every_ms)
			ev__add(&e, "n1", ms, ms, ms + 5, ms < 4000 ? "ok" : "fail");
		ev__role(&e, "n1", 4900, 1, 1);
		h = ev__history(&e);
		s = judge__summary(h);
		assert_int_equal(
			verdict__evaluate(h, s, "requests.error_rate in fault > 50%", &err),
			every_ms == 20 ? 1 : -ENODATA);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_fault_keeps_its_slow_requests),
		cmocka_unit_test(a_fault_is_not_blamed_for_its_neighbour),
		cmocka_unit_test(a_gap_at_the_end_is_a_bound_in_the_last_phase),
		cmocka_unit_test(each_phase_has_its_own_metrics),
		cmocka_unit_test(a_matrix_has_the_window_of_its_cells),
		cmocka_unit_test(a_guard_takes_never_for_not_yet),
		cmocka_unit_test(a_guard_waits_for_the_primary),
		cmocka_unit_test(a_guard_does_not_wait_for_the_primary_forever),
		cmocka_unit_test(a_missing_phase_is_unknown),
		cmocka_unit_test(verdicts_of_phases),
		cmocka_unit_test(bad_phases_and_names),
		cmocka_unit_test(a_value_has_the_unit_of_its_path),
		cmocka_unit_test(every_number_has_a_metric),
		cmocka_unit_test(every_number_of_a_cluster_too),
		cmocka_unit_test(an_abort_fails_no_lower_limit),
		cmocka_unit_test(a_limit_needs_requests_during_a_fault),
		cmocka_unit_test(staleness_needs_writes_during_a_fault),
		cmocka_unit_test(a_guard_allows_for_requests_in_flight),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

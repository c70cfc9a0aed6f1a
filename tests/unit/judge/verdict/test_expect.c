// SPDX-License-Identifier: GPL-2.0-only
/* test_expect.c: the language of expectations, and every reason for a pass to be unknown. */
#include "unit/judge/analysis/events.h"

#include "judge/verdict/expect.h"
#include "judge/verdict/verdict.h"

#include <errno.h>

/* ---- syntax ---- */

static void accepts(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (expect__parse(text, &e, &err) != 0)
		fail_msg("%s: %s", text, err.msg);
}

static void refuses(const char *text, const char *what)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	if (expect__parse(text, &e, &err) != -EINVAL || !strstr(err.msg, what))
		fail_msg("%s: %d %s\nexpected %s", text, err.code, err.msg, what);
}

static void syntax(void **state)
{
	(void)state;
	accepts("writes.lost == 0");
	accepts("  writes.lost\t==0  ");
	accepts("writes.lost<=1e3");
	accepts("split_brain.level <= L1");
	accepts("split_brain.level != l5");
	accepts("split_brain.resources[my db].must_overlap < 1s");
	accepts("split_brain.resources[0].same_epoch == false");
	accepts("split_brain.must_overlap <= 200ms");
	accepts("recovery.time <= 5s");
	accepts("recovery.time_s <= 5");
	accepts("recovery.time_s <= 5s");
	accepts("recovery.time <= 0");
	accepts("recovery.goodput_after >= 90/s");
	accepts("recovery.goodput_after >= 90");
	accepts("recovery.goodput_after > 0");
	accepts("latency.intended.p99 < 20ms");
	accepts("latency.intended_ms.p99 < 20");
	accepts("writes.lost_by_side[n2,n3] == 0");
	accepts("writes.lost_window[1] <= 40s");
	accepts("writes.diverged == false");
	accepts("availability.sides[n1].longest_gap < 2s");
	accepts("herd.metrics[syn].pbr < 3");
	accepts("herd.pbr < 150%");
	accepts("herd.kind != retry storm");
	accepts("faults[cut].hits.dropped > 0");
	accepts("availability.old_claim_end_after_heal >= -1s");
	accepts("duration >= 10s");
	accepts("status == complete");
	accepts("recorder.lost_events == 0");
}

static void errors_say_where_and_what(void **state)
{
	char longest[1300];

	(void)state;
	refuses("", "column 1: expected `PATH OP VALUE`");
	refuses("   == 3", "column 4: expected `PATH OP VALUE`");
	refuses("writes.lost", "column 12: expected one of <= < >= > == !=");
	refuses("writes.lost = 0", "did you mean `==`?");
	refuses("writes.lost =< 0", "column 13");
	refuses("writes.lost ==", "column 15: expected a value after `==`");
	refuses("writes.lsot == 0",
		"column 1: unknown path `writes.lsot`; did you mean `writes.lost`?");
	refuses("  recovery.tiem < 1s",
		"column 3: unknown path `recovery.tiem`; did you mean `recovery.time_s`?");
	refuses("availability.sides[n1].gap < 1s", "unknown path");
	refuses("recovery < 1s",
		"`recovery` is not a single metric; expected one of `recovery.time`");
	refuses("frobnicate > 1", "expected one of writes, reads, split_brain");
	refuses("verdict == pass", "unknown path");
	refuses("writes[0].lost == 0", "unknown path");
	refuses("writes..lost == 0", "column 8: expected a name");
	refuses(".writes == 0", "column 1: expected a name");
	refuses("faults[ == 0", "expected a name and `]`");
	refuses("faults[].armed_at == 0", "expected a name and `]`");
	refuses("faults[a]b == 0", "column 10: expected `.` after `]`");
	refuses("a.b.c.d.e.f.g == 0", "more than 6 steps");
	refuses("writes.lost == some",
		"column 16: `some` is not a valid value for `writes.lost`; expected a number");
	refuses("writes.lost == 0x10", "expected a number");
	refuses("writes.lost == inf", "expected a number");
	refuses("writes.lost == 1e999", "expected a number");
	refuses("writes.lost == 3s", "expected a number");
	refuses("writes.lost == 5%", "expected a number");
	refuses("recovery.time <= 5", "expected a duration, such as 1.5s");
	refuses("recovery.time <= 5 parsecs", "expected a duration");
	refuses("recovery.time_s <= 5/s", "expected a duration");
	refuses("latency.intended.p99 < 20", "expected a duration");
	refuses("recovery.goodput_after >= 90s", "expected a rate");
	refuses("split_brain.level <= 1", "expected a level, L0 to L5");
	refuses("split_brain.level <= L6", "expected a level");
	refuses("split_brain.level <= L12", "expected a level");
	refuses("writes.diverged == no", "expected true or false");
	refuses("writes.diverged < true",
		"column 17: `writes.diverged` has no order; expected == or !=");
	refuses("status > complete", "has no order");
	memset(longest, 'a', sizeof(longest));
	longest[sizeof(longest) - 1] = '\0';
	refuses(longest, "longer than 1000 bytes");
	longest[999] = '\0';
	refuses(longest, "column 1000: expected one of");
	refuses("writes.\x80\xff\x01 == 1", "unknown path");
}

/* ---- evaluation ---- */

static bool holds(const json_t *summary, const char *text)
{
	_cleanup_(cleanup_expect) struct expect *x = NULL;
	struct error err = {0};
	int met;

	if (expect__parse(text, &x, &err) != 0)
		fail_msg("%s: %s", text, err.msg);
	met = expect__test(x, expect__value(x, summary, NULL, &err));
	if (met < 0)
		fail_msg("%s: %s", text, err.msg);
	return met;
}

static void finds_nothing(const json_t *summary, const char *text, const char *why)
{
	_cleanup_(cleanup_expect) struct expect *x = NULL;
	struct error err = {0};

	assert_int_equal(expect__parse(text, &x, &err), 0);
	assert_int_equal(expect__value(x, summary, NULL, &err).kind, VALUE_UNKNOWN);
	if (!strstr(err.msg, why))
		fail_msg("%s: %s", text, err.msg);
}

static void values(void **state)
{
	_cleanup_json_ json_t *s = json_loads(
		"{\"split_brain\":{\"level\":\"L3\",\"resources\":["
		"{\"resource\":\"redis\",\"system\":\"redis\",\"must_overlap_s\":22.4,\"same_"
		"epoch\":null},"
		"{\"resource\":\"sentinel\",\"system\":\"sentinel\",\"must_overlap_s\":null}]},"
		"\"writes\":{\"lost\":7,\"diverged\":false,\"lost_window_s\":[10.1,35.2],"
		"\"lost_by_side\":{\"n1\":7,\"n2,n3\":0}},"
		"\"recovery\":{\"time_s\":1.5,\"goodput_after_per_s\":30.0},"
		"\"latency\":{\"intended_ms\":{\"p99\":12.5}},"
		"\"availability\":{\"sides\":[{\"side\":\"n1\",\"longest_gap_s\":1.0},"
		"{\"side\":\"n2,n3\",\"longest_gap_s\":2.5}]},"
		"\"faults\":[],\"status\":\"complete\","
		"\"herd\":{\"metastable\":false,"
		"\"metrics\":[{\"metric\":\"syn\",\"pbr\":2.5,\"metastable\":true}]}}",
		0, NULL);

	(void)state;
	assert_non_null(s);
	assert_true(holds(s, "split_brain.level == L3"));
	assert_true(holds(s, "split_brain.level <= L3"));
	assert_false(holds(s, "split_brain.level < L3"));
	assert_true(holds(s, "split_brain.level > L2"));
	assert_true(holds(s, "split_brain.level != L2"));
	/* the sentinel is not a candidate */
	assert_true(holds(s, "split_brain.resources.must_overlap > 22s"));
	assert_true(holds(s, "split_brain.must_overlap < 22.5s"));
	assert_true(holds(s, "split_brain.resources[redis].must_overlap_s == 22.4"));
	assert_true(holds(s, "split_brain.resources[0].must_overlap_s >= 22400ms"));
	assert_true(holds(s, "writes.lost == 7"));
	assert_false(holds(s, "writes.lost != 7"));
	assert_true(holds(s, "writes.diverged == false"));
	assert_true(holds(s, "writes.diverged != true"));
	assert_true(holds(s, "writes.lost_window[0] < 11s"));
	assert_true(holds(s, "writes.lost_window[1] > 0.5m"));
	assert_true(holds(s, "writes.lost_by_side[n2,n3] == 0"));
	assert_true(holds(s, "recovery.time == 1.5s"));
	assert_true(holds(s, "recovery.time <= 1500ms"));
	assert_false(holds(s, "recovery.time < 1500ms"));
	assert_true(holds(s, "recovery.goodput_after >= 1800/m"));
	assert_true(holds(s, "latency.intended.p99 < 0.0126s"));
	assert_true(holds(s, "latency.intended.p99 > 12ms"));
	assert_true(holds(s, "availability.sides[n2,n3].longest_gap == 2.5s"));
	assert_true(holds(s, "availability.sides[1].longest_gap == 2.5s"));
	assert_true(holds(s, "herd.pbr <= 250%"));
	assert_true(holds(s, "herd.metastable == false"));
	assert_true(holds(s, "herd.metrics[syn].metastable == true"));
	assert_true(holds(s, "status == complete"));
	assert_true(holds(s, "status != failed"));

	finds_nothing(s, "split_brain.resources.same_epoch == false", "not measured");
	finds_nothing(s, "split_brain.resources[x].must_overlap < 1s", "no resource `x`");
	finds_nothing(s, "split_brain.resources[7].must_overlap < 1s", "no resource `7`");
	finds_nothing(s, "availability.sides.longest_gap < 1s",
		      "there are 2 of sides: specify one, as in sides[side]");
	finds_nothing(s, "writes.lost_by_side[x] == 0", "no side `x`");
	finds_nothing(s, "writes.lost_by_side == 0", "there are 2 of lost_by_side");
	finds_nothing(s, "writes.lost_window[2] < 1s", "[0] to [1]");
	finds_nothing(s, "writes.lost_window < 1s", "[0] to [1]");
	finds_nothing(s, "faults.armed_at < 1s", "there are no faults");
	finds_nothing(s, "reads.stale == 0", "not measured");
}

static void undecidable_expectations(void **state)
{
	static const char *const one[] = {"x"}, *const set[] = {"set"}, *const none[] = {"none"},
				 *const lock[] = {"lock"}, *const apple[] = {"apple"};
	static const struct {
		const char *text, *why;
		struct expect_names names;
#define APPLE                                                                           \
	{                                                                               \
		.workloads = one, .n_workloads = 1, .checks = none, .requested = apple, \
		.n_requested = 1, .endpoints = apple, .n_endpoints = 1                  \
	}
	} cases[] = {
		{"writes.lost == 0", "no workloads", {.resources = one, .n_resources = 1}},
		{"split_brain.level <= L1", "no roles", {.workloads = one, .n_workloads = 1}},
		{"availability.gap in recovery <= 2s",
		 "there is no fault",
		 {.workloads = one, .n_workloads = 1}},
		{"writes.lost == 0", NULL, {.workloads = one, .n_workloads = 1}},
		{"writes.lost == 0", NULL, {.workloads = one, .n_workloads = 1, .checks = set}},
		{"writes.lost == 0",
		 "no workload has `check: set`",
		 {.workloads = one, .n_workloads = 1, .checks = lock}},
		{"writes.failed == 0",
		 "no workload has a `check:`",
		 {.workloads = one, .n_workloads = 1, .checks = none}},
		{"recovery.time <= 2s", "no fault", {.workloads = one, .n_workloads = 1}},
		{"availability.leaderless <= 2s", "no roles", {.workloads = one, .n_workloads = 1}},
		{"writes.failed >= 0", "it is always true", {.workloads = one, .n_workloads = 1}},
		{"writes.failed >= 1", NULL, {.workloads = one, .n_workloads = 1}},
		{"requests.failed_ratio > 100%",
		 "never be true",
		 {.workloads = one, .n_workloads = 1}},
		{"split_brain.level <= L5",
		 "it is always true",
		 {.resources = one, .n_resources = 1}},
		/* undefined names */
		{"requests.endpoints[aple].failed == 0", "did you mean `apple`?", APPLE},
		{"requests.endpoints[pear].failed == 0", "expected `apple`", APPLE},
		{"requests.endpoints[apple/one].failed == 0", NULL, APPLE},
		{"requests.failed_by_status[5xx] == 0", "from 100 to 599", APPLE},
		{"requests.failed_by_status[600] == 0", "from 100 to 599", APPLE},
		{"availability.sides[apple,pear].longest_gap <= 2s", "no endpoint `pear`", APPLE},
		{"checks[x].violations == 0", "has no check", APPLE},
		{"checks[x-tokens].check == token",
		 NULL,
		 {.workloads = one, .n_workloads = 1, .checks = lock}},
		{"herd.metrics[attempt].pbr <= 2", "did you mean `attempts`?", APPLE},
		{"herd.kind != stampede", "expected `none`, `cache stampede`", APPLE},
		{"status == completed", "did you mean `complete`?", APPLE},
		{"availability.outage < 0s", "it can never be true", APPLE},
		{"servers.crashed == 0",
		 "there is no lab",
		 {.workloads = one, .n_workloads = 1, .no_servers = true}},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct error err = {0};
		int col = 0, r = expect__check(cases[i].text, &cases[i].names, &col, &err);

		assert_int_equal(r, cases[i].why ? -EINVAL : 0);
		if (cases[i].why && !strstr(err.msg, cases[i].why))
			fail_msg("%s", err.msg);
	}
}

/* ---- verdicts ---- */

/*
 * The defects of an otherwise good run: two nodes, a partition that hits packets, and writes and
 * reads that succeed.
 */
struct run_defects {
	const char *expect; /* one expectation, or NULL */
	const char *status;
	int lost_events, dropped;
	bool twice;    /* the fault is recorded as two, of which the second hits nothing */
	bool left_out; /* skipped because of a task's result */
	bool not_armed, no_final, no_acks, no_reads, no_roles, unresponsive, gap, no_clients;
};

static json_t *run_with(const struct run_defects *f)
{
	char expect[200] = "";
	struct ev_record e;

	if (f->expect)
		snprintf(expect, sizeof(expect), "\"%s\"", f->expect);
	ev__run(&e, (struct ev_run){.expect = expect,
				    .workloads = f->no_clients ? "" : NULL,
				    .faults = f->twice ? CUT_AS("cut", "c") "," CUT_AS("cut-2", "c")
						       : NULL});
	if (f->twice) {
		ev__armed(&e, "cut-2", 10000);
		ev__cleared(&e, "cut-2", 20000, 0);
	}
	if (f->left_out)
		ev__line(&e, "{\"type\":\"left_out\",\"t_ns\":%d" MS_JSON ",\"fault\":\"cut\"}",
			 9000);
	if (!f->not_armed) {
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, f->dropped);
	}
	if (!f->no_roles) {
		/* often enough for a probe gap of 150 ms */
		for (int64_t t = 0; t < 30000; t += 120) {
			ev__role(&e, "n1", t, f->unresponsive ? -1 : 1, 1);
			if (!f->gap || t <= 12000 || t >= 15960)
				ev__role(&e, "n2", t, f->unresponsive ? -1 : 0, 1);
		}
	}
	if (!f->no_clients) {
		ev__add(&e, "n1", 1, 15000, 15010, f->no_acks ? "fail" : "ok");
		ev__read(&e, "n2", 1, 15100, 15110, f->no_reads ? "fail" : "ok", !f->no_acks);
	}
	ev__phase(&e, 30000, "final");
	if (!f->no_final && !f->no_clients) {
		ev__final(&e, "n1", 1, 30100, true, f->no_acks ? "" : "[1,1]");
		ev__final(&e, "n2", 1, 30100, true, f->no_acks ? "" : "[1,1]");
	}
	if (f->status)
		ev__end(&e, 31000, f->status, f->lost_events);
	return ev__summary(&e);
}

static void verdict(struct run_defects f, const char *expected, const char *reason)
{
	_cleanup_json_ json_t *s = run_with(&f);
	const json_t *x = json_array_get(json_object_get(s, "expectations"), 0);
	const char *why = json_string_value(json_object_get(x, "reason"));
	_cleanup_free_ char *reasons = json_dumps(json_object_get(s, "verdict_reasons"), 0);

	if (strcmp(json_string_value(at(s, "verdict")), expected) != 0)
		fail_msg("%s: %s %s, expected %s", f.expect ? f.expect : "no expectation",
			 json_string_value(at(s, "verdict")), reasons, expected);
	if (f.expect)
		assert_string_at(x, "verdict", expected);
	if (f.expect && reason && (!why || !strstr(why, reason)))
		fail_msg("%s: %s", f.expect, why ? why : "no reason");
	if (reason && !strstr(reasons, reason))
		fail_msg("%s", reasons);
	if (!reason)
		assert_null(why);
	/* the findings say why it is inconclusive */
	if (!strcmp(expected, "unknown")) {
		_cleanup_free_ char *findings = json_dumps(json_object_get(s, "findings"), 0);

		/* A run that ended early has a finding of its own. */
		if (!f.status || strcmp(f.status, "complete") != 0)
			reason = "The run ";
		if (!strstr(findings, reason))
			fail_msg("no finding says `%s`: %s", reason, findings);
	}
}

#define GOOD .status = "complete", .dropped = 5

static void a_good_run_passes(void **state)
{
	static const char *const good[] = {
		"writes.lost == 0",
		"writes.acked >= 1",
		"split_brain.level == L0",
		"reads.stale == 0",
		"split_brain.must_overlap <= 0s",
		"faults[cut].hits.dropped > 0",
		"writes.diverged == false",
		"recorder.lost_events == 0",
		"status == complete",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(good); i++)
		verdict((struct run_defects){GOOD, .expect = good[i]}, "pass", NULL);
	verdict((struct run_defects){GOOD}, "pass", NULL);
	verdict((struct run_defects){GOOD, .no_clients = true}, "pass", NULL);
}

static void vacuous_passes_are_unknown(void **state)
{
	(void)state;
	/* an operation type that never succeeded */
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .no_acks = true},
		"unknown", "no write succeeded (of 1): full");
	verdict((struct run_defects){GOOD, .expect = "reads.stale == 0", .no_reads = true},
		"unknown", "no read succeeded (of 1)");
	verdict((struct run_defects){GOOD, .expect = "split_brain.level == L0", .no_reads = true},
		"unknown", "no read succeeded (of 1)");
	/* a fault that hit no packet */
	verdict((struct run_defects){.status = "complete", .expect = "writes.lost == 0"}, "unknown",
		"fault `cut` hit no packet");
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .not_armed = true},
		"unknown", "fault `cut` was never armed");
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .not_armed = true,
				     .left_out = true},
		"pass", NULL);
	/* one of the two leaders was already isolated */
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .twice = true}, "pass",
		NULL);
	verdict((struct run_defects){.status = "complete",
				     .expect = "writes.lost == 0",
				     .twice = true},
		"unknown", "fault `cut-2` hit no packet");
	/* a sampling gap that may hide a violation */
	verdict((struct run_defects){GOOD, .expect = "split_brain.level == L0", .gap = true},
		"unknown", "db on n2 was not sampled for 4.0 s from +12.0 s");
	verdict((struct run_defects){GOOD, .expect = "split_brain.must_overlap <= 1s", .gap = true},
		"unknown", "not sampled");
	/* no final read */
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .no_final = true},
		"unknown", "there was no final read");
	verdict((struct run_defects){GOOD, .expect = "writes.unexpected == 0", .no_final = true},
		"unknown", "there was no final read");
	/* lost events */
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .lost_events = 3},
		"unknown", "events were lost by the recorder: 3");
	/* a run that did not complete, or of which the end is missing */
	verdict((struct run_defects){.dropped = 5,
				     .status = "interrupted",
				     .expect = "writes.lost == 0"},
		"unknown", "the run did not complete: it was interrupted");
	verdict((struct run_defects){.dropped = 5,
				     .status = "failed",
				     .expect = "writes.lost == 0"},
		"unknown", "it failed");
	verdict((struct run_defects){.dropped = 5, .expect = "writes.lost == 0"}, "unknown",
		"it crashed");
	/* nothing measured */
	verdict((struct run_defects){GOOD, .expect = "split_brain.level == L0", .no_roles = true},
		"unknown", "no role probe returned a valid result");
	verdict((struct run_defects){GOOD, .expect = "herd.metastable == false"}, "unknown",
		"too few requests succeeded");
	verdict((struct run_defects){GOOD, .expect = "writes.lost == 0", .no_clients = true},
		"unknown", "there was no workload");
	verdict((struct run_defects){GOOD, .expect = "no such thing"}, "unknown", "column");
}

/* Any one of the first three proves a hit. A packet that was only matched is none. */
static void any_evidence_proves_a_hit(void **state)
{
	static const char *const proofs[] = {
		"\"event\":\"first_hit\"",
		"\"event\":\"cleared\",\"hits\":{\"dropped\":1}",
		"\"event\":\"cleared\",\"edges\":[{\"from\":\"n1\",\"to\":\"other\",\"matched\":1,"
		"\"dropped\":1}]",
		"\"event\":\"cleared\",\"edges\":[{\"from\":\"n1\",\"to\":\"other\",\"matched\":1}]",
		"\"event\":\"cleared\",\"hits\":{\"dropped\":0},\"edges\":[]",
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(proofs); i++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		ev__run(&e, (struct ev_run){.workloads = "", .resources = ""});
		ev__armed(&e, "cut", 10000);
		ev__line(&e,
			 "{\"t_ns\":20000000000,\"type\":\"fault\",\"fault\":\"cut\","
			 "\"occurrence\":0,%s}",
			 proofs[i]);
		s = ev__complete(&e, 30000);
		assert_string_at(s, "verdict", i < 3 ? "pass" : "unknown");
	}
}

/* Checks the verdict of the expectation itself, and that of the run. */
static void verdicts(struct run_defects f, const char *own, const char *run)
{
	_cleanup_json_ json_t *s = run_with(&f);

	assert_string_at(s, "expectations.0.verdict", own);
	assert_string_at(s, "verdict", run);
}

/* The expectation is decided, but a default or a fault still lacks its evidence. */
static void a_gap_elsewhere_makes_only_the_run_unknown(void **state)
{
	(void)state;
	/* whatever n2 claimed in the gap, the level is at most L1, and this replaces the default */
	verdicts((struct run_defects){GOOD, .expect = "split_brain.level <= L1", .gap = true},
		 "pass", "pass");
	verdicts(
		(struct run_defects){GOOD, .expect = "split_brain.must_overlap <= 5s", .gap = true},
		"pass", "unknown");
	verdicts((struct run_defects){GOOD, .expect = "writes.lost == 0", .gap = true}, "pass",
		 "unknown");
	verdicts((struct run_defects){GOOD, .expect = "writes.lost == 0", .unresponsive = true},
		 "pass", "unknown");
	verdicts((struct run_defects){GOOD, .expect = "split_brain.level == L0", .no_final = true},
		 "pass", "unknown");
	/* a fault's counters are known even if they are 0 */
	verdicts((struct run_defects){.status = "complete", .expect = "faults.hits.dropped == 0"},
		 "pass", "unknown");
}

static void a_fail_stays_a_fail(void **state)
{
	(void)state;
	verdict((struct run_defects){.expect = "writes.acked == 0",
				     .dropped = 5,
				     .no_final = true,
				     .lost_events = 4},
		"fail", NULL);
	/* But the rest of a run that was cut short could have raised a count. */
	verdict((struct run_defects){.status = "failed", .expect = "writes.acked >= 2"}, "unknown",
		"did not complete");
	verdict((struct run_defects){GOOD, .expect = "writes.acked >= 2"}, "fail", NULL);
	verdict((struct run_defects){.status = "failed", .expect = "status == complete"}, "fail",
		NULL);
	verdict((struct run_defects){GOOD, .expect = "split_brain.level != L0", .gap = true},
		"fail", NULL);
}

static void a_weak_fault_explains_missing_damage(void **state)
{
	static const char *const violations[] = {"writes.lost > 0",
						 "writes.lost != 0",
						 "writes.lost >= 1",
						 "writes.acked == 0",
						 "split_brain.level == L3",
						 "writes.diverged == true",
						 "checks[set].verdict == fail",
						 "faults.hits.dropped > 0"};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(violations); i++)
		verdict((struct run_defects){.status = "complete", .expect = violations[i]},
			"unknown", "fault `cut` hit no packet");
}

static void too_little_observed_without_expectations(void **state)
{
	(void)state;
	verdict((struct run_defects){.status = "complete"}, "unknown", "hit no packet");
	verdict((struct run_defects){GOOD, .no_final = true}, "unknown", "no final read");
	verdict((struct run_defects){GOOD, .no_acks = true}, "unknown", "no write succeeded");
	verdict((struct run_defects){GOOD, .lost_events = 1}, "unknown", "lost by the recorder: 1");
	verdict((struct run_defects){GOOD, .gap = true}, "unknown", "not sampled");
	verdict((struct run_defects){GOOD, .no_roles = true}, "unknown", "no valid role sample");
	verdict((struct run_defects){GOOD, .unresponsive = true}, "unknown",
		"no valid role sample: timed out");
	verdict((struct run_defects){.dropped = 5}, "unknown", "crashed");
}

static void the_worst_verdict_wins(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL, *t = NULL;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.expect =
				"\"writes.lost == 0\",\"writes.acked == 0\",\"writes.acked == 1\"",
			.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__add(&e, "n1", 1, 5000, 5010, "ok");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "fail");
	assert_string_at(s, "expectations.2.verdict", "pass");
	assert_null_at(s, "expectations.0.value");
	assert_number(s, "expectations.1.value", 1);
	assert_string_at(s, "verdict", "fail");
	assert_int_equal(summary__verdict(s), VERDICT_FAIL);

	ev__run(&e, (struct ev_run){.expect = "\"writes.lost == 0\",\"writes.acked == 1\"",
				    .resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__add(&e, "n1", 1, 5000, 5010, "ok");
	t = ev__complete(&e, 31000);
	assert_int_equal(summary__verdict(t), VERDICT_UNKNOWN);
	assert_string_equal(verdict__name(VERDICT_UNKNOWN), "unknown");
	assert_int_equal(summary__verdict(NULL), VERDICT_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(syntax),
		cmocka_unit_test(errors_say_where_and_what),
		cmocka_unit_test(values),
		cmocka_unit_test(undecidable_expectations),
		cmocka_unit_test(a_good_run_passes),
		cmocka_unit_test(vacuous_passes_are_unknown),
		cmocka_unit_test(any_evidence_proves_a_hit),
		cmocka_unit_test(a_gap_elsewhere_makes_only_the_run_unknown),
		cmocka_unit_test(a_weak_fault_explains_missing_damage),
		cmocka_unit_test(a_fail_stays_a_fail),
		cmocka_unit_test(too_little_observed_without_expectations),
		cmocka_unit_test(the_worst_verdict_wins),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

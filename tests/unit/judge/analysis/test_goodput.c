// SPDX-License-Identifier: GPL-2.0-only
/* test_goodput.c: when goodput recovers, whether it stays recovered, and latency percentiles. */
#include "unit/judge/analysis/events.h"

#include "judge/verdict/phases.h"

#include <sys/param.h>

/* @per_s acknowledged writes from @from_ms to @to_ms, evenly. */
static int64_t acks(struct ev_record *e, const char *node, int64_t value, int64_t from_ms,
		    int64_t to_ms, int per_s)
{
	for (int64_t t = from_ms; t < to_ms; t += 1000 / per_s)
		ev__add(e, node, value++, t, t, "ok");
	return value;
}

/* The same with writes that fail. */
static int64_t fails(struct ev_record *e, int64_t value, int64_t from_ms, int64_t to_ms, int per_s)
{
	for (int64_t t = from_ms; t < to_ms; t += 1000 / per_s)
		ev__add(e, "n2", value++, t, t, "fail");
	return value;
}

/* A guard judges the record while it grows. Here it ends at 21 s, 1 s after the heal. */
static void a_guard_waits_for_the_last_fifth(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__cut(&e);
	fails(&e, acks(&e, "n2", 0, 0, 10000, 20), 10000, 21000, 20);
	s = ev__summary(&e);
	assert_null_at(s, "recovery.goodput_after_per_s");
}

/* The client thinks for 3 s between writes, or each of its writes takes that long. */
static void a_guard_takes_no_think_time_for_a_gap(void **state)
{
	(void)state;
	for (int latency_ms = 10; latency_ms <= 2990; latency_ms += 2980) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.workloads =
					"{\"name\":\"set\",\"system\":\"redis\",\"check\":\"set\","
					"\"nodes\":[\"n2\"],\"clients\":1,\"mode\":\"closed\"}"});
		for (int i = 0; i < 3; i++)
			ev__add(&e, "n2", i, 3000 * i, 3000 * i + latency_ms, "ok");
		s = ev__summary(&e);
		assert_true(json_is_number(at(s, "availability.gap_s")));
		assert_int_equal(json_number_value(at(s, "availability.gap_s")) > 1,
				 latency_ms > 1000);
	}
}

/*
 * Ten clients get 12.5 writes per second, and give up one that has waited for 3 s. A write takes 1 s,
 * or in the second round 1.5 s after the fault.
 */
static void too_few_clients_prove_no_lasting_outage(void **state)
{
	(void)state;
	for (int later_ms = 1000; later_ms <= 1500; later_ms += 500) {
		_cleanup_json_ json_t *s = NULL;
		int64_t free_ms[10] = {0};
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = ""});
		ev__armed(&e, "cut", 4000);
		ev__cleared(&e, "cut", 6000, 5);
		for (long long due = 0, n = 0; due < 30000; due += 80) {
			const long long sent = MAX(due, free_ms[n % 10]);
			const bool dropped = sent > due + 3000;
			const long long end =
				dropped ? due + 3000 : sent + (sent < 6000 ? 1000 : later_ms);
			char invoke[32] = "null";

			if (!dropped) {
				snprintf(invoke, sizeof(invoke), "%lld", sent * NS_PER_MS);
				free_ms[n++ % 10] = end;
			}
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n2\",\"op\":\"add\",\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%s,\"outcome\":%s}",
				end * NS_PER_MS, due, due * NS_PER_MS, invoke,
				dropped ? "\"fail\",\"cause\":\"not_sent\"" : "\"ok\"");
		}
		s = ev__until(&e, 35000, "final");
		assert_int_equal(ev__has_finding(s, "the clients were too few"), later_ms == 1000);
	}
}

/*
 * These times are from a server whose responses take 3 or 600 ms at random. In the second round, the slow ones
 * after the heal take 1.6 s, which is no latency tail.
 */
static void a_small_baseline_may_miss_a_tail(void **state)
{
	static const long long due_ms[] = {
		270,	360,	1120,  1250,  1770,  2530,   3190,   3700,   3750,  4730,  5340,
		6060,	6470,	7380,  -7790, -8620, -10310, -10450, -10890, 10990, 11400, -11620,
		-11700, -11750, 11840, 12600, 14550, 14820,  15310,  15390}; /* negative: slow */

	(void)state;
	for (int slow_ms = 600; slow_ms <= 1600; slow_ms += 1000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .expect = "\"recovery.time <= 3s\""});
		ev__armed(&e, "cut", 4000);
		ev__cleared(&e, "cut", 7000, 5);
		for (size_t i = 0; i < 2 * ARRAY_SIZE(due_ms); i++) {
			const bool recorded = i < ARRAY_SIZE(due_ms);
			const long long due =
				recorded ? llabs(due_ms[i])
					 : 16000 + 460 * (long long)(i - ARRAY_SIZE(due_ms));

			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":%zu,\"node\":\"n2\",\"op\":\"add\",\"value\":%zu,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"outcome\":\"%s\"}",
				(due + (recorded && due_ms[i] < 0 ? slow_ms : 3)) * NS_PER_MS,
				i % 10, i, due * NS_PER_MS, due * NS_PER_MS,
				due > 4000 && due < 7000 ? "fail" : "ok");
		}
		s = ev__until(&e, 30000, "final");
		assert_int_equal(ev__has_finding(s, "only a bound is known for `recovery.time_s`"),
				 slow_ms == 600);
	}
}

/* The only client waits for its program from 11 s until 23 s, 3 s after the heal. Its timeout is 1 s. */
static void a_restart_of_the_client_proves_no_outage(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__cut(&e);
	acks(&e, "n2", 0, 0, 10000, 20);
	for (long long due = 10000; due < 23000; due += 50) {
		const bool taken = due % 1000 == 0;
		char invoke[32] = "null";

		if (taken)
			snprintf(invoke, sizeof(invoke), "%lld", due * NS_PER_MS);
		if (taken && due > 10000)
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"stall\",\"workload\":\"set\",\"from_ns\":%s,\"restart\":true}",
				(due + 1000) * NS_PER_MS, invoke);
		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n2\",\"op\":\"add\",\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%s,\"outcome\":\"fail\",\"cause\":\"%s\"}",
			(due + 1000) * NS_PER_MS, due, due * NS_PER_MS, invoke,
			due == 10000 ? "timeout"
			: taken	     ? "stalled"
				     : "not_sent");
	}
	acks(&e, "n2", 30000, 23000, 40000, 20);
	s = ev__until(&e, 40000, "final");
	assert_string_equal(bound_of(s, "recovery.time_s"), "at most");
	assert_string_equal(bound_of(s, "availability.outage_s"), "at most");
}

/* One client of a closed loop, whose responses take @ms[0] for 4 s, @ms[1], and @ms[2] from @from_ms. */
static bool closed_loop_recovers(const int ms[3], int from_ms)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e, (struct ev_run){
			    .resources = "",
			    .workloads = "{\"name\":\"set\",\"system\":\"redis\",\"check\":\"set\","
					 "\"nodes\":[\"n2\"],\"clients\":1,\"mode\":\"closed\"}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	for (int t = 0, took; t < 30000; t += took) {
		took = ms[(t >= 4000) + (t >= from_ms)];
		ev__add(&e, "n2", t, t, t + took, "ok");
	}
	s = ev__until(&e, 30000, "final");
	assert_number(s, "recovery.goodput_baseline_per_s", 1000.0 / ms[1]);
	return json_is_number(at(s, "recovery.time_s"));
}

static void the_start_of_a_closed_loop_is_no_baseline(void **state)
{
	(void)state;
	assert_false(closed_loop_recovers((const int[]){100, 20, 30}, 12000));
	assert_true(closed_loop_recovers((const int[]){100, 20, 20}, 12000));
	assert_true(closed_loop_recovers((const int[]){5, 20, 20}, 12000));
}

/* The service holds all requests for its first 6 s, and again until 4 s after the heal at 12 s. */
static void a_cold_start_is_no_usual_response_time(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	for (int t = 0; t < 30000; t += 50)
		ev__add(&e, "n2", t, t,
			t < 6000		  ? 6000
			: t >= 10000 && t < 16000 ? 16000
						  : t + 1,
			"ok");
	s = ev__until(&e, 30000, "final");
	assert_in_range(1000 * json_number_value(at(s, "recovery.time_s")), 3800, 4200);
}

/* The heal is at 12 s, and a recovery is final after 10 s. */
static void a_relapse_counts_from_its_start(void **state)
{
	(void)state;
	assert_false(closed_loop_recovers((const int[]){100, 20, 30}, 20000));
	assert_true(closed_loop_recovers((const int[]){100, 20, 30}, 23000));
}

/* From 4 s on, n1 refuses writes. No fault is active. */
static void a_handover_needs_no_fault(void **state)
{
	(void)state;
	for (int alongside = 0; alongside < 2; alongside++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .resources = ""});
		for (int t = 0; t < 30000; t += 100) {
			ev__add(&e, "n2", t, t, t + 1, t >= 4000 || alongside ? "ok" : "fail");
			ev__add(&e, "n1", t + 1, t + 50, t + 51, t < 4000 ? "ok" : "fail");
		}
		s = ev__until(&e, 30000, "final");
		/* A server that has accepted writes alongside another is no replica. */
		assert_int_equal(json_number_value(at(s, "requests.error_rate")) > 0.3, alongside);
	}
}

/* n2 is a follower that fails every write, without a definite result. */
static void a_follower_may_be_broken(void **state)
{
	(void)state;
	for (int known = 0; known < 2; known++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .resources = THREE_ROLES});
		for (int t = 0; t < 30000; t += 100) {
			ev__add(&e, "n1", t, t, t + 1, "ok");
			ev__line(
				&e,
				"{\"t_ns\":%d000000,\"type\":\"op\",\"workload\":\"set\",\"client\":1,\"node\":\"n2\","
				"\"op\":\"add\",\"value\":%d,\"intended_ns\":%d000000,\"invoke_ns\":%d000000,"
				"\"return_ns\":%d000000,\"outcome\":\"unknown\",\"error\":\"NullPointerException\"}",
				t + 11, t + 1, t + 10, t + 10, t + 11);
			/* Only n3 shows how a follower refuses a write. */
			if (known)
				ev__add(&e, "n3", t + 2, t + 20, t + 21, "fail");
		}
		s = ev__until(&e, 30000, "final");
		assert_int_equal(json_number_value(at(s, "requests.error_rate")) > 0.3, known);
	}
}

static void names_the_fault_that_ended_the_service(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = CUT_OF("down", "") "," CUT_OF("reset", "")});
	ev__armed(&e, "down", 5000);
	ev__cleared(&e, "down", 7000, 5);
	ev__armed(&e, "reset", 18000);
	ev__cleared(&e, "reset", 20000, 5);
	v = acks(&e, "n2", 0, 0, 5000, 40);
	v = fails(&e, v, 5000, 7000, 40);
	v = acks(&e, "n2", v, 7000, 18000, 40);
	fails(&e, v, 18000, 30000, 40);
	s = ev__until(&e, 30000, "final");
	assert_true(
		ev__has_finding(s, "after the heal (no request has succeeded since fault reset)"));
}

/* One response in 15 takes 2.5 s. The others are held for @held_ms after the heal at 10 s. */
static json_t *with_latency_tail(int held_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 8000);
	ev__cleared(&e, "cut", 10000, 5);
	for (int i = 0, ms = 0; ms < 25000; i++, ms += 50) {
		const int from = ms >= 10000 && ms < 10000 + held_ms ? 10000 + held_ms : ms;

		ev__add(&e, "n2", i, ms, i % 15 ? from + 2 : ms + 2500,
			ms >= 8000 && ms < 10000 ? "fail" : "ok");
	}
	return ev__until(&e, 28000, "final");
}

static void a_latency_tail_hides_no_outage(void **state)
{
	_cleanup_json_ json_t *held = with_latency_tail(2400), *healthy = with_latency_tail(0);

	(void)state;
	/* The first two of the held responses pass for a part of the tail. */
	assert_number(held, "recovery.time_s", 2.3);
	assert_number(healthy, "recovery.time_s", 0);
}

static void the_drain_is_no_recovery(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__cut(&e);
	v = acks(&e, "n2", 0, 0, 10000, 20);
	v = fails(&e, v, 10000, 20000, 20);
	/* It serves two thirds of the load, and catches up only when the clients stop at 30 s. */
	for (int i = 0; i < 200; i++)
		ev__add(&e, "n2", v++, 20000 + 50 * i, 20000 + 75 * i, "ok");
	s = ev__until(&e, 35000, "final");
	assert_string_at(s, "recovery.time_s", "never");
}

static void the_wait_for_another_workload_is_no_outage(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){0});
	ev__armed(&e, "cut", 25000);
	ev__cleared(&e, "cut", 27000, 5);
	fails(&e, acks(&e, "n2", 0, 0, 25000, 20), 25000, 30000, 20);
	s = ev__until(&e, 40000, "final");
	assert_true(json_number_value(at(s, "recovery.time_s")) <= 3);
	assert_number(s, "availability.outage_s", 3);
}

static void timeouts_after_the_load_do_not_extend_an_outage(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__run(&e, (struct ev_run){0});
	ev__armed(&e, "cut", 18000);
	ev__cleared(&e, "cut", 22000, 5);
	v = acks(&e, "n2", 0, 0, 18000, 20);
	/* The load ends at 30 s, and the service may be back at any time after that. */
	for (int ms = 18000; ms < 30000; ms += 50)
		ev__add(&e, "n2", v++, ms, ms + 10000, "fail");
	s = ev__until(&e, 40000, "final");
	assert_number(s, "availability.outage_s", 8);
	assert_number(s, "availability.gap_s", 12.05);
	assert_string_at(s, "recovery.time_s", "never");
}

/* The load ends at 30 s. When its last request ends must not decide whether there was a heal. */
static void a_heal_shortly_before_the_end_counts(void **state)
{
	(void)state;
	for (int end_ms = 30100; end_ms < 32000; end_ms += 1000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){0});
		ev__armed(&e, "cut", 25000);
		ev__cleared(&e, "cut", 29400, 5);
		fails(&e, acks(&e, "n2", 0, 0, 25000, 20), 25000, 30000, 20);
		s = ev__until(&e, end_ms, "final");
		assert_string_equal(
			json_string_value(json_object_get(at(s, "bounds"), "recovery.time_s"))
				?: "",
			"at least");
	}
}

static void every_heal_has_a_tail(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = CUT_OF("long", "") "," CUT_OF("short", "")});
	ev__armed(&e, "long", 3000);
	ev__cleared(&e, "long", 6000, 5);
	ev__armed(&e, "short", 15000);
	ev__cleared(&e, "short", 16000, 5);
	v = acks(&e, "n2", 0, 0, 3000, 20);
	v = fails(&e, v, 3000, 10000, 20);
	acks(&e, "n2", v, 10000, 30000, 20);
	s = ev__until(&e, 30000, "final");
	assert_number(s, "availability.first_ack_everywhere_s", 4);
}

static void one_slow_request_among_few_is_no_outage(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){0});
	ev__armed(&e, "cut", 8000);
	ev__cleared(&e, "cut", 10000, 5);
	for (int i = 0; i < 4; i++)
		ev__add(&e, "n2", i, 2000 * i, 2000 * i + 5, "ok");
	ev__add(&e, "n2", 4, 10070, 10080, "ok");
	ev__add(&e, "n2", 5, 10270, 11100, "ok");
	for (int i = 0; i < 6; i++)
		ev__add(&e, "n2", 6 + i, 11470 + 3300 * i, 11475 + 3300 * i, "ok");
	s = ev__until(&e, 30000, "final");
	assert_string_not_equal(
		json_string_value(json_object_get(at(s, "bounds"), "recovery.time_s")) ?: "",
		"at least");
	assert_number(s, "recovery.time_s", 1.1);
}

static void rare_requests_give_only_a_bound(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = "\"recovery.time <= 2s\""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 11900, 5);
	for (int i = 0; i < 10; i++)
		ev__add(&e, "n2", i, 3000 * i, 3000 * i + 5, i == 4 ? "fail" : "ok");
	s = ev__until(&e, 30000, "final");
	assert_number(s, "recovery.time_s", 3.1);
	assert_string_at(s, "expectations.0.verdict", "unknown");
}

static void a_longer_partition_hides_no_heal(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = CUT_OF("long", "") "," CUT_OF("short", "")});
	ev__armed(&e, "long", 2000);
	ev__armed(&e, "short", 6000);
	ev__cleared(&e, "short", 7000, 5);
	ev__cleared(&e, "long", 20000, 5);
	v = acks(&e, "n2", 0, 0, 6000, 20);
	v = fails(&e, v, 6000, 13000, 20);
	acks(&e, "n2", v, 13000, 30000, 20);
	s = ev__until(&e, 30000, "final");
	assert_number(s, "recovery.time_s", 6);
}

/* The server responds at once or at its next tick, and in no second before the fault as late as after. */
static void a_short_baseline_is_only_a_sample(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 3000);
	ev__cleared(&e, "cut", 6000, 5);
	for (int i = 0, ms = 0; ms < 15000; i++, ms += 200) {
		const bool waits = ms < 3000 ? ms > 1200 && ms < 2000 : ms / 1000 % 3 < 2;

		ev__add(&e, "n2", i, ms, waits ? ms / 1000 * 1000 + 1000 : ms + 2, "ok");
	}
	s = ev__until(&e, 15000, "final");
	assert_number(s, "recovery.time_s", 0);
}

/* There is a request every 2.5 s. The third after the heal takes 300 ms. */
static void one_slow_response_of_few_is_no_relapse(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10100);
	ev__cleared(&e, "cut", 11000, 5);
	for (int i = 0, ms = 0; ms < 22000; i++, ms += 2500)
		ev__add(&e, "n2", i, ms, ms + (ms == 17500 ? 300 : 2), "ok");
	s = ev__until(&e, 22000, "final");
	assert_true(json_number_value(at(s, "recovery.time_s")) <= 1.5);
}

/* The service is back 6 s after the first heal, but a second fault begins after 2 s. */
static void the_next_fault_makes_recovery_a_lower_bound(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__run(&e,
		(struct ev_run){.faults = CUT_OF("down", "") "," CUT_OF("reset", ""),
				.resources = "",
				.expect = "\"recovery.time <= 3s\",\"recovery.time != never\""});
	ev__armed(&e, "down", 5000);
	ev__cleared(&e, "down", 7000, 5);
	ev__armed(&e, "reset", 9000);
	ev__cleared(&e, "reset", 12000, 5);
	v = acks(&e, "n2", 0, 0, 5000, 40);
	v = fails(&e, v, 5000, 13000, 40);
	acks(&e, "n2", v, 13000, 30000, 40);
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1", 1, 30100, true, "[0,199],[520,1199]");
	ev__final(&e, "n2", 1, 30100, true, "[0,199],[520,1199]");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "expectations.0.found", "at least 2 s");
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "pass");
}

/* The writes from the first heal, at 7 s, until @until_ms are lost. A second fault begins at 18 s. */
static json_t *loses_until(int until_ms)
{
	struct ev_record e;
	char kept[32];

	ev__run(&e, (struct ev_run){.faults = CUT_OF("down", "") "," CUT_OF("reset", ""),
				    .resources = "",
				    .expect = "\"recovery.time <= 2s\""});
	ev__armed(&e, "down", 5000);
	ev__cleared(&e, "down", 7000, 5);
	ev__armed(&e, "reset", 18000);
	ev__cleared(&e, "reset", 20000, 5);
	acks(&e, "n2", 0, 0, 30000, 20);
	ev__phase(&e, 30000, "final");
	snprintf(kept, sizeof(kept), "[0,139],[%d,599]", until_ms / 50);
	ev__final(&e, "n1", 1, 30100, true, kept);
	ev__final(&e, "n2", 1, 30100, true, kept);
	return ev__complete(&e, 31000);
}

static void a_later_fault_excuses_only_the_last_writes(void **state)
{
	_cleanup_json_ json_t *some = loses_until(12000), *all = loses_until(18000);

	(void)state;
	assert_number(some, "recovery.time_s", 5);
	assert_string_at(all, "expectations.0.verdict", "unknown");
}

/* The run ends 9 s after the heal, and the service has failed again just before. */
static void the_last_requests_give_no_error_rate(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int64_t v;

	(void)state;
	ev__run(&e, (struct ev_run){0});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 21000, 5);
	v = acks(&e, "n2", 0, 0, 10000, 100);
	v = acks(&e, "n2", v, 21000, 29300, 100);
	fails(&e, v, 29300, 30040, 100);
	s = ev__complete(&e, 30040);
	assert_number(s, "requests.failed_excess", 0);
	assert_string_at(s, "verdict", "unknown");
}

static void recovery(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL, *t = NULL, *u = NULL, *w = NULL;
	int64_t v;

	(void)state;
	ev__cut(&e);
	v = acks(&e, "n2", 0, 0, 10000, 40);
	v = fails(&e, v, 10000, 21500, 40);
	v = acks(&e, "n2", v, 21500, 22500, 40); /* it does not last */
	v = fails(&e, v, 22500, 23500, 40);
	acks(&e, "n2", v, 23500, 30000, 40);
	s = ev__until(&e, 30000, "final");
	assert_number(s, "recovery.goodput_baseline_per_s", 40);
	assert_number(s, "recovery.time_s", 3.5);
	assert_number(s, "recovery.goodput_after_per_s", 40);
	assert_true(ev__has_finding(
		s, "Goodput returned to its baseline of 40 writes/s 3.5 s after the heal."));

	/* it recovered, and dropped again */
	ev__cut(&e);
	v = acks(&e, "n2", 0, 0, 10000, 40);
	v = acks(&e, "n2", v, 20000, 26000, 40);
	fails(&e, v, 26000, 30000, 40);
	w = ev__until(&e, 30000, "final");
	assert_string_at(w, "recovery.time_s", "never");
	assert_number(w, "recovery.goodput_after_per_s", 0);
	assert_true(ev__has_finding(w, "Goodput had no lasting recovery"));

	/* the fault is not to blame */
	ev__cut(&e);
	fails(&e, 0, 0, 30000, 40);
	json_decref(w);
	w = ev__until(&e, 30000, "final");
	assert_true(ev__has_finding(w, "the workload has never had a success"));

	/* lost writes are not goodput */
	ev__cut(&e);
	v = acks(&e, "n2", 0, 0, 10000, 40);
	acks(&e, "n1", v, 20000, 30000, 40);
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1", 1, 30000, true, "[0,399]");
	ev__final(&e, "n2", 1, 30000, true, "[0,399]");
	t = ev__summary(&e);
	assert_number(t, "writes.lost", 400);
	assert_string_at(t, "recovery.time_s", "never");
	assert_number(t, "recovery.goodput_after_per_s", 0);
	assert_true(ev__has_finding(
		t, "Goodput did not recover in the 10.0 s after the heal: 0/s at the "
		   "end, 40/s before the fault."));

	/* a low rate is enough */
	ev__cut(&e);
	v = acks(&e, "n2", 0, 0, 10000, 1);
	v = fails(&e, v, 10000, 23000, 1);
	acks(&e, "n2", v, 23000, 30000, 1);
	u = ev__until(&e, 30000, "final");
	assert_number(u, "recovery.time_s", 3);
}

/* The service is back at the heal, and then holds the writes of @from_ms to @to_ms until @to_ms. */
static json_t *paused(int64_t from_ms, int64_t to_ms)
{
	struct ev_record e;
	int64_t v;

	ev__cut(&e);
	ev__add(&e, "n2", 0, 0, 1, "ok"); /* the usual response time */
	v = acks(&e, "n2", 1, 25, 10000, 40);
	v = fails(&e, v, 10000, 20000, 40);
	v = acks(&e, "n2", v, 20000, from_ms, 40);
	for (int64_t t = from_ms; t < to_ms; t += 25)
		ev__add(&e, "n2", v++, t, to_ms, "ok");
	acks(&e, "n2", v, to_ms, 24000, 40);
	return ev__until(&e, 24000, "final");
}

static void a_pause_is_no_relapse(void **state)
{
	_cleanup_json_ json_t *brief = paused(22500, 23300), *last = paused(23400, 24000);
	_cleanup_json_ json_t *early = paused(20000, 20800), *outage = paused(21000, 22500);

	(void)state;
	assert_number(brief, "recovery.time_s", 0);
	assert_number(last, "recovery.time_s", 0);
	assert_number(early, "recovery.time_s", 0.7);
	assert_number(outage, "recovery.time_s", 2.4);
}

static void latencies_are_order_statistics(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__cut(&e);
	/* 1 .. 1000 ms, shuffled; scheduled 5 ms before they were sent */
	for (int i = 0; i < 1000; i++) {
		int64_t ms = i * 7 % 1000 + 1, t = 2000 + i;

		ev__line(&e,
			 "{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":0,"
			 "\"node\":\"n1\","
			 "\"op\":\"add\",\"value\":%d,\"intended_ns\":%lld,\"invoke_ns\":%lld,"
			 "\"return_ns\":%lld,"
			 "\"outcome\":\"ok\"}",
			 (long long)(t + ms) * 1000000, i, (long long)(t - 5) * 1000000,
			 (long long)t * 1000000, (long long)(t + ms) * 1000000);
	}
	s = ev__summary(&e);
	assert_number(s, "latency.service_ms.p50", 500);
	assert_number(s, "latency.service_ms.p90", 900);
	assert_number(s, "latency.service_ms.p99", 990);
	assert_number(s, "latency.service_ms.p999", 999);
	assert_number(s, "latency.service_ms.max", 1000);
	assert_number(s, "latency.intended_ms.p50", 505);
	assert_number(s, "latency.intended_ms.max", 1005);
}

/* An action at the start leaves no baseline. After the second one, writes stall for 6 s. */
static void an_early_action_does_not_hide_a_stall(void **state)
{
#define ACTION(name, ms)                                                                    \
	"{\"name\":\"" name "\",\"parts\":[\"command\"],\"windows\":[[" ms ",22000" MS_JSON \
	"]],\"edges\":[],\"sides\":[],\"processes_of\":[\"n1\"]}"
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults = ACTION("load", "0") "," ACTION("block", "6000" MS_JSON),
			.resources = "",
			.workloads =
				"{\"name\":\"set\",\"system\":\"redis\",\"check\":\"set\",\"nodes\":[\"n1\"],\"rate_per_s\":10,\"timeout_ns\":8000" MS_JSON
				"}"});
	ev__armed(&e, "load", 0);
	ev__cleared(&e, "load", 50, 1);
	ev__armed(&e, "block", 6000);
	ev__cleared(&e, "block", 6050, 1);
	for (int64_t ms = 0; ms < 22000; ms += 100)
		ev__add(&e, "n1", ms, ms, ms > 6000 && ms < 12000 ? 12000 : ms + 1, "ok");
	s = ev__complete(&e, 22000);
	assert_true(json_number_value(at(s, "recovery.time_s")) > 5);
}

/*
 * One request in 20 fails at once, and the others take 3 s. All that are due during the fault fail. Those
 * in flight at its start fail too, or succeed late.
 */
static void a_phase_has_the_error_rate_of_its_own_requests(void **state)
{
	(void)state;
	for (int killed = 0; killed < 2; killed++) {
		_cleanup_finished_ struct finished_record m = {0};
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.resources = "",
				.expect =
					"\"requests.error_rate in fault < 60%\", \"requests.error_rate in baseline < 6%\""});
		ev__armed(&e, "cut", 6000);
		ev__cleared(&e, "cut", 9000, 5);
		for (int ms = 10; ms < 9000; ms += 20)
			if (ms % 400 == 10 || ms > 6000)
				ev__add(&e, "n1", ms, ms, ms, "fail");
			else
				ev__add(&e, "n1", ms, ms, ms + (ms > 3000 ? 6000 : 3000),
					killed && ms > 3000 ? "unknown" : "ok");
		ev__end(&e, 13000, "complete", 0);
		ev__analyze(&e, &m);
		s = judge__summary(m.h);
		json_object_set_new(s, "phases", phases__json(&m.a));
		assert_number(s, "expectations.0.value", 1);
		assert_number(s, "phases.1.error_rate", 1);
		assert_number(s, "expectations.1.value", 0.05);
		assert_number(s, "phases.0.error_rate", 0.05);
		assert_number(s, "requests.baseline_error_rate", 0.05);
		assert_float_equal(json_number_value(at(s, "requests.failed_excess")), 0.05, 0.002);
	}
}

/* Two responses in five take 3 s, and one of those is an error, with or without the fault. */
static void slow_failures_stay_in_their_phase(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "",
				    .expect = "\"requests.error_rate in fault < 25%\""});
	ev__armed(&e, "cut", 5000);
	ev__cleared(&e, "cut", 9000, 5);
	for (int ms = 10; ms < 9000; ms += 20)
		ev__add(&e, "n1", ms, ms, ms + (ms % 100 < 40 ? 3000 : 5),
			ms % 100 == 10 ? "unknown" : "ok");
	s = ev__complete(&e, 13000);
	/* One error was due just before the fault, and counts for it. */
	assert_number(s, "expectations.0.value", 41.0 / 201);
	assert_number(s, "requests.baseline_error_rate", 49.0 / 249);
}

static void a_read_that_hangs_in_a_closed_loop_is_a_gap(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){
			    .resources = "",
			    .workloads = "{\"name\":\"set\",\"system\":\"redis\",\"check\":\"set\","
					 "\"nodes\":[\"n2\"],\"clients\":1,\"mode\":\"closed\"}"});
	ev__armed(&e, "cut", 3000);
	ev__cleared(&e, "cut", 5000, 5);
	ev__read(&e, "n2", 0, 3000, 9000, "ok", true);
	acks(&e, "n2", acks(&e, "n2", 0, 0, 3000, 20), 9000, 12000, 20);
	s = ev__complete(&e, 12000);
	assert_number(s, "availability.gap_s", 6.05);
	assert_number(s, "availability.outage_s", 4);
}

/* No write is sent for 6 s. All reads in that time fail, or only the first and the last. */
static void a_gap_among_reads_needs_all_of_them_to_fail(void **state)
{
	(void)state;
	for (int all = 0; all < 2; all++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__cut(&e);
		for (int ms = 12000; ms < 18000; ms += 500)
			ev__read(&e, "n2", 0, ms, ms + 300,
				 all || ms % 5500 == 1000 ? "fail" : "ok", true);
		acks(&e, "n2", acks(&e, "n2", 0, 0, 12000, 20), 18000, 22000, 20);
		s = ev__complete(&e, 22000);
		assert_number(s, "availability.gap_s", all ? 6.05 : 0.85);
	}
}

/* Some responses are an error after 2 s, unless the cut has come in between. */
static void a_cut_explains_the_timeouts_of_slow_errors(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "",
				    .expect = "\"requests.timed_out in baseline == 0\""});
	ev__armed(&e, "cut", 6000);
	ev__cleared(&e, "cut", 12000, 5);
	acks(&e, "n1", 10000, 0, 6000, 50);
	for (int ms = 100; ms < 6000; ms += 200)
		ev__line(
			&e,
			"{\"t_ns\":%2$d" MS_JSON
			",\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"op\":\"add\","
			"\"value\":%1$d,\"intended_ns\":%1$d" MS_JSON ",\"invoke_ns\":%1$d" MS_JSON
			",\"return_ns\":%2$d" MS_JSON
			",\"outcome\":\"unknown\",\"cause\":\"%3$s\"}",
			ms, ms + (ms < 4000 ? 2000 : 5000),
			ms < 4000 ? "error_response" : "timeout");
	s = ev__complete(&e, 13000);
	assert_number(s, "expectations.0.value", 0);
	assert_number(s, "requests.baseline_error_rate", 29.0 / 329);
}

/* The clients cannot run from before the cut until after it, so it has tested nothing. */
static void a_stall_may_cover_the_fault(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__cut(&e);
	acks(&e, "n2", 0, 0, 9000, 20);
	ev__line(
		&e,
		"{\"t_ns\":21000000000,\"type\":\"stall\",\"workload\":\"set\",\"from_ns\":9000000000}");
	for (long long due = 9000; due < 21000; due += 50)
		ev__line(
			&e,
			"{\"t_ns\":21000000000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n2\",\"op\":\"add\",\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":null,\"outcome\":\"fail\",\"cause\":\"stalled\"}",
			due, due * NS_PER_MS);
	acks(&e, "n2", 30000, 21000, 40000, 20);
	s = ev__until(&e, 40000, "final");
	assert_true(ev__has_finding(s, "could not run during fault"));
	assert_true(json_number_value(at(s, "latency.intended_ms.p99")) < 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stall_may_cover_the_fault),
		cmocka_unit_test(an_early_action_does_not_hide_a_stall),
		cmocka_unit_test(recovery),
		cmocka_unit_test(the_last_requests_give_no_error_rate),
		cmocka_unit_test(a_later_fault_excuses_only_the_last_writes),
		cmocka_unit_test(names_the_fault_that_ended_the_service),
		cmocka_unit_test(a_latency_tail_hides_no_outage),
		cmocka_unit_test(one_slow_response_of_few_is_no_relapse),
		cmocka_unit_test(a_short_baseline_is_only_a_sample),
		cmocka_unit_test(the_next_fault_makes_recovery_a_lower_bound),
		cmocka_unit_test(the_drain_is_no_recovery),
		cmocka_unit_test(the_wait_for_another_workload_is_no_outage),
		cmocka_unit_test(timeouts_after_the_load_do_not_extend_an_outage),
		cmocka_unit_test(a_heal_shortly_before_the_end_counts),
		cmocka_unit_test(every_heal_has_a_tail),
		cmocka_unit_test(one_slow_request_among_few_is_no_outage),
		cmocka_unit_test(rare_requests_give_only_a_bound),
		cmocka_unit_test(a_longer_partition_hides_no_heal),
		cmocka_unit_test(the_start_of_a_closed_loop_is_no_baseline),
		cmocka_unit_test(a_cold_start_is_no_usual_response_time),
		cmocka_unit_test(a_handover_needs_no_fault),
		cmocka_unit_test(a_follower_may_be_broken),
		cmocka_unit_test(a_relapse_counts_from_its_start),
		cmocka_unit_test(a_pause_is_no_relapse),
		cmocka_unit_test(a_guard_waits_for_the_last_fifth),
		cmocka_unit_test(a_guard_takes_no_think_time_for_a_gap),
		cmocka_unit_test(latencies_are_order_statistics),
		cmocka_unit_test(a_phase_has_the_error_rate_of_its_own_requests),
		cmocka_unit_test(too_few_clients_prove_no_lasting_outage),
		cmocka_unit_test(a_small_baseline_may_miss_a_tail),
		cmocka_unit_test(a_restart_of_the_client_proves_no_outage),
		cmocka_unit_test(slow_failures_stay_in_their_phase),
		cmocka_unit_test(a_read_that_hangs_in_a_closed_loop_is_a_gap),
		cmocka_unit_test(a_gap_among_reads_needs_all_of_them_to_fail),
		cmocka_unit_test(a_cut_explains_the_timeouts_of_slow_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

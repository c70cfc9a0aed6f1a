// SPDX-License-Identifier: GPL-2.0-only
/* test_herd.c: the kind of herd with its evidence, from events.jsonl to summary.json. */
#include "lib/assert_close.h"
#include "judge/analysis/format.h"
#include "unit/judge/analysis/herd.h"

/* Bins of 100 ms: 1 SYN each, 2 during the partition, and 60 in the third after the heal. */
static int flood_syn(int i)
{
	return i < 100 ? 1 : i < 200 ? 2 : i == 202 ? 60 : 1;
}

static void metrics_of_a_service(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;
	const json_t *m;

	(void)state;
	start_with_partition(&e, NULL);
	/* from two clients, one of which is unidentified */
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, flood_syn});
	bins(&e, (struct herd_series){"other", "n2", 80, 100, 300, flood_syn});
	s = ev__until(&e, 30000, "end");
	m = metric(s, "syn", "service", "n2:80");
	assert_number(m, "baseline_per_s", 20);
	assert_number(m, "baseline_fano", 0);
	assert_number(m, "peak_per_s", 1200);
	assert_number(m, "pbr", 60);
	assert_number(m, "fault_per_s", 40);
	assert_number(m, "amplification", 2);
	assert_number(m, "fault_peak_per_s", 40);
	assert_number(m, "recovery_peak_per_s", 1200);
	/* (99 * 2 + 120) / 10 s */
	assert_number(m, "recovery_per_s", 31.8);
	/* 50 bins: 49 of 2 and one of 120: mean 4.36 */
	assert_number(m, "fano", ((49 * 4 + 14400) / 50.0 - 4.36 * 4.36) / 4.36);
	assert_null_at(m, "synchrony_period_s");
	assert_number(s, "herd.windows.baseline_s.0", 2);
	assert_number(s, "herd.windows.fault_s.1", 20);
	assert_number(s, "herd.windows.heal_s.1", 25);
	assert_string_at(s, "herd.kind", "reconnect flood");
	assert_true(any_contains(at(s, "herd.evidence"), "words",
				 "n2:80 peaked at 1,200/s, 60.0 times"));
	assert_true(any_contains(at(s, "findings"), NULL, "Reconnect flood"));
	assert_number(s, "traffic.services.0.syn", 2.0 * (100 + 200 + 99 + 60));
	assert_string_at(s, "traffic.services.0.service", "n2:80");
}

static int steady(int i)
{
	return i % 2;
}

static int close_all(int i)
{
	return i == 150 ? 100 : 0;
}

static int reopen(int i)
{
	return i == 152 ? 100 : i % 2;
}

/* Without a fault: connections that close at once reconnect at once. */
static void a_mass_close(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, reopen, reopen, close_all});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "reconnect flood");
	assert_true(any_contains(at(s, "herd.evidence"), "words",
				 "100 connections closed at once at +15.0 s"));
}

static int calls_per_bin;

static int refused(int i)
{
	return i >= 150 && i < 165 ? 24 : 0;
}

static int calls(int i)
{
	return refused(i) ? 0 : calls_per_bin;
}

static int refilled(int i)
{
	return i == 164 ? 24 : 0;
}

/* A pool whose server is down tries one connection for each of its usual calls. */
static void the_usual_calls_are_no_flood(void **state)
{
	(void)state;
	for (calls_per_bin = 1; calls_per_bin <= 24; calls_per_bin += 23) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, refused, refilled,
					      close_all, .data = calls, .responses = calls});
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "words", "closed at once"),
				 calls_per_bin == 1);
		assert_int_equal(json_is_null(at(s, "herd.kind")), calls_per_bin > 1);
	}
}

/* The summary names the flood, but that does not rule out a retry storm. */
static void one_kind_hides_no_other(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.workloads = HTTP,
			.expect =
				"\"herd.kind != retry storm\", \"herd.kind == reconnect flood\""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	bins(&e, (struct herd_series){"n3", "n2", 81, 100, 300, reopen, reopen, close_all});
	for (int i = 0; i < 300; i++)
		for (int n = 0; n < (i >= 100 && i < 200 ? 3 : 1); n++)
			request(&e, i, n, 100 * i, 100 * i + 20 * n, 100 * i + 20 * n + 5,
				i >= 100 && i < 200 ? "fail" : "ok", "");
	s = ev__complete(&e, 30000);
	assert_string_at(s, "herd.kind", "reconnect flood");
	assert_string_at(s, "expectations.0.verdict", "fail");
	assert_string_at(s, "expectations.1.verdict", "pass");
}

static int requested_twice(int i)
{
	return i == 150 || i == 180 ? 100 : i % 2;
}

static int first_bytes_twice(int i)
{
	return i == 152 || i == 182 ? 100 : 0;
}

/* These connections close together because they opened together, for one response each. */
static void short_connections_are_not_a_mass_close(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = HTTP});
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, requested_twice, requested_twice,
				      first_bytes_twice, NULL});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
}

static void steady_traffic_is_not_a_herd(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, steady, steady, steady});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
	assert_int_equal(json_array_size(at(s, "herd.evidence")), 0);
	assert_null_at(s, "herd.metastable");
}

/* ---- the other kinds ---- */

static void listen(struct ev_record *e, int64_t ms, int queue, int overflows)
{
	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"listen\",\"node\":\"n2\",\"port\":80,\"queue\":%d,"
		 "\"backlog\":128,\"overflows\":%d,\"drops\":%d}",
		 (long long)ms * 1000000, queue, overflows, overflows);
}

static int surge(int i)
{
	return i == 204 ? 200 : i % 2;
}

static void a_connection_storm(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, surge, .first_bytes = surge});
	listen(&e, 100, 3, 0);
	listen(&e, 20500, 129, 40);
	listen(&e, 21000, 0, 40);
	ev__line(&e, "{\"t_ns\":21000000000,\"type\":\"drops\",\"node\":\"n2\",\"from_ns\":0,"
		     "\"reasons\":{\"TCP_OVERWINDOW\":2}}");
	ev__line(&e, "{\"t_ns\":22000000000,\"type\":\"drops\",\"node\":\"n2\",\"from_ns\":0,"
		     "\"reasons\":{\"NOT_SPECIFIED\":1,\"TCP_OVERWINDOW\":3}}");
	ev__line(&e, "{\"t_ns\":22000000000,\"type\":\"resets\",\"node\":\"n2\",\"from_ns\":0,"
		     "\"reasons\":{\"NO_SOCKET\":4}}");
	ev__line(&e, "{\"t_ns\":23000000000,\"type\":\"resets\",\"node\":\"n1\",\"from_ns\":0,"
		     "\"reasons\":{\"NO_SOCKET\":1}}");
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "connection storm");
	assert_true(
		any_contains(at(s, "herd.evidence"), "words",
			     "n2:80 was full: 129 connections waited at +20.5 s with a backlog of "
			     "128, and 40 overflowed"));
	assert_number(s, "traffic.services.0.accept_queue_max", 129);
	assert_number(s, "traffic.services.0.overflows", 40);
	assert_int_equal(json_array_size(at(s, "traffic.drops")), 2);
	assert_string_at(s, "traffic.drops.1.reason", "TCP_OVERWINDOW");
	assert_number(s, "traffic.drops.1.packets", 5);
	assert_int_equal(json_array_size(at(s, "traffic.resets")), 2);
	assert_string_at(s, "traffic.resets.1.node", "n2");
	assert_string_at(s, "traffic.resets.1.reason", "NO_SOCKET");
	assert_number(s, "traffic.resets.1.packets", 4);
}

static void the_queue_of_a_paused_server_is_not_a_connection_storm(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e,
		(struct ev_run){"{\"name\":\"p\",\"parts\":[\"pause\"],\"processes_of\":[\"n2\"],"
				"\"windows\":[[10000" MS_JSON ",20600" MS_JSON "]]}",
				"", ""});
	ev__armed(&e, "p", 10000);
	ev__cleared(&e, "p", 20600, 0);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, surge, .first_bytes = steady});
	listen(&e, 100, 3, 0);
	listen(&e, 20500, 129, 40);
	s = ev__until(&e, 30000, "end");
	assert_false(any_contains(at(s, "herd.evidence"), "kind", "connection storm"));
	assert_true(any_contains(at(s, "findings"), NULL, "the accept queue of n2:80 was full"));
}

/* Requests time out during the pause of n2, or in the last round wait for its end. The burst comes from n3, which may be their gateway. */
static void the_backlog_of_a_gateway_is_no_flood(void **state)
{
	(void)state;
	for (int round = 0; round < 3; round++) {
		const bool is_gateway = round > 0;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				"{\"name\":\"p\",\"parts\":[\"pause\"],\"processes_of\":[\"n2\"],"
				"\"windows\":[[10000" MS_JSON ",15000" MS_JSON "]]}",
				"", HTTP});
		ev__armed(&e, "p", 10000);
		ev__cleared(&e, "p", 15000, 0);
		for (int ms = 10000; ms < 14000; ms += 50)
			if (round == 2)
				request(&e, ms, 0, ms, ms, 16500, "ok", "");
			else
				request(&e, ms, 0, ms, ms, ms + 1000, "unknown",
					",\"cause\":\"timeout\"");
		bins(&e,
		     (struct herd_series){"n1", is_gateway ? "n3" : "n2", 8080, 100, 300, steady});
		bins(&e, (struct herd_series){"n3", "n2", 80, 100, 300, reopen, reopen, close_all});
		s = ev__until(&e, 30000, "end");
		assert_string_equal(json_string_value(at(s, "herd.kind")) ?: "unknown",
				    is_gateway ? "unknown" : "reconnect flood");
	}
}

/* During the fault, one message is tried twice a second. */
static int relay(int i)
{
	return i < 100 || i >= 207 ? 2 : i < 200 ? i % 5 == 0 : 30;
}

static int relayed(int i)
{
	return i < 100 || i >= 200 ? relay(i) : 0;
}

/* It sends for half of the fault, until it has noticed the failure. */
static int slow_relay(int i)
{
	return i >= 100 && i < 150 ? 2 : relay(i);
}

/* Its messages come from the requests of the workload, so one client may have queued all of them. */
static void work_that_a_server_has_queued_is_no_flood(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	request(&e, 0, 0, 100, 100, 101, "ok", "");
	bins(&e, (struct herd_series){"n1", "n2", 8080, 100, 300, steady});
	bins(&e,
	     (struct herd_series){"n2", "n3", 80, 100, 300, slow_relay, .first_bytes = relayed});
	s = ev__until(&e, 30000, "end");
	assert_null_at(s, "herd.kind");
}

static void the_backlog_of_a_relay_is_no_flood(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, relay, .first_bytes = relayed});
	s = ev__until(&e, 30000, "end");
	assert_null_at(s, "herd.kind");
}

static int until_the_fault(int i)
{
	return i < 100 && i % 2;
}

/* The queue of a server that hangs fills at any rate, and also when its clients reconnect. */
static void a_full_queue_is_not_a_connection_storm(void **state)
{
	(void)state;
	for (int hangs = 0; hangs < 2; hangs++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, hangs ? surge : steady,
					      .first_bytes = hangs ? until_the_fault : steady});
		listen(&e, 20500, 129, 40);
		s = ev__until(&e, 30000, "end");
		assert_false(any_contains(at(s, "herd.evidence"), "kind", "connection storm"));
		assert_true(any_contains(at(s, "findings"), NULL,
					 "the accept queue of n2:80 was full"));
	}
}

static int every_3_s(int i)
{
	return i % 30 == 25 ? 40 : 0;
}

static void a_periodic_job_is_no_herd(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, every_3_s});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
	assert_false(any_contains(at(s, "findings"), NULL, "synchronized"));
}

static int builds_up(int i)
{
	return i < 100 ? 0 : i < 190 ? 5 : 40;
}

static void a_rate_that_the_fault_has_reached_is_no_flood(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, builds_up});
	s = ev__until(&e, 30000, "end");
	assert_false(any_contains(at(s, "herd.evidence"), "kind", "reconnect flood"));
}

/* The burst of flood_syn() is first attempts that had to wait for a client. */
static void the_backlog_of_a_workload_is_no_flood(void **state)
{
	static const char by_url[] =
		"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"routes\":true}";

	(void)state;
	/* The packets of clients on this machine have no endpoint. */
	for (int local = 0; local < 2; local++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, local ? by_url : NULL);
		bins(&e,
		     (struct herd_series){local ? "other" : "n1", "n2", 80, 100, 300, flood_syn});
		for (int i = 0; i < 60; i++)
			request(&e, i, 0, 19400 + 10 * i, 20200 + i, 20205 + i, "ok",
				",\"conn\":true");
		s = ev__until(&e, 30000, "end");
		assert_false(any_contains(at(s, "herd.evidence"), "kind", "reconnect flood"));
	}
}

/* A proxy opens a connection for each request that it gets on a persistent one. */
static void a_connection_per_request_is_no_flood(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, flood_syn});
	for (int bin = 0, id = 0; bin < 300; bin++)
		for (int k = 0, ms = 100 * bin; k < flood_syn(bin); k++, ms++)
			request(&e, id++, 0, ms, ms, ms + 1, "ok", "");
	s = ev__until(&e, 30000, "end");
	assert_false(any_contains(at(s, "herd.evidence"), "kind", "reconnect flood"));
}

static void the_reads_of_a_replica_are_no_flood(void **state)
{
	(void)state;
	for (int reads = 1; reads < 100; reads += 59) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, CLIENTS);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, flood_syn});
		ev__add(&e, "n1", 1, 100, 101, "ok");
		ev__line(
			&e,
			"{\"t_ns\":20250000000,\"type\":\"replica\",\"workload\":\"set\",\"node\":\"n1\","
			"\"has_until_ns\":20200000000,\"reads\":%d}",
			reads);
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "herd.evidence"), "kind", "reconnect flood"),
				 reads == 1);
	}
}

/*
 * One operation every 100 ms. During the partition each needs three attempts, the third after the
 * heal. With @forever, the service never recovers, and every operation is attempted three times.
 */
static void retried(struct ev_record *e, bool forever, const char *cause)
{
	for (int i = 0; i < 300; i++) {
		int64_t t = 100 * (int64_t)i;

		if (t < 10000 || (t >= 20000 && !forever)) {
			request(e, i, 0, t, t, t + 5, "ok", "");
			continue;
		}
		for (int n = 0; n < 3; n++)
			request(e, i, n, t, t + 30 * n, t + 30 * n + 20, "unknown", cause);
	}
	/* the run waits for the last responses, and offers no load meanwhile */
	ev__phase(e, 31500, "end");
}

static int more_in_the_fault(int i)
{
	return i >= 100 && i < 200 ? 3 : i % 2;
}

/* A command may retry without reporting it. */
static void the_attempts_of_a_command_are_a_lower_bound(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;
	const json_t *bound;

	(void)state;
	start_with_partition(&e, "{\"name\":\"web\",\"system\":\"command\",\"check\":\"none\","
				 "\"nodes\":[\"n1\"],\"command\":true}");
	retried(&e, false, "");
	s = ev__summary(&e);
	bound = json_object_get(at(s, "bounds"), "herd.metrics[attempts@web].attempts_per_request");
	assert_string_equal(json_string_value(bound) ?: "exact", "at least");
}

static void a_retry_storm(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;
	const json_t *m;

	(void)state;
	start_with_partition(&e, NULL);
	retried(&e, false, "");
	s = ev__summary(&e);
	assert_string_at(s, "herd.kind", "retry storm");
	m = metric(s, "attempts", "workload", "web");
	assert_number(m, "attempts_per_request", 3);
	assert_number(m, "amplification", 3);
	assert_number(m, "offered_fault_per_s", 10);
	assert_number(m, "goodput_baseline_per_s", 10);
	assert_number(m, "goodput_fault_per_s", 0);
	assert_true(json_is_false(at(m, "metastable")));
	assert_true(json_is_false(at(s, "herd.metastable")));
	assert_number(m, "recovery_s", 0);
	assert_true(any_contains(at(s, "findings"), NULL, "sent 3.0 attempts per operation"));
}

static int one_per_attempt(int i)
{
	return i >= 100 && i < 200 ? 1 + (i % 8 == 0) : i % 5 == 0;
}

/* A retry budget of 10 % is not a storm, and reconnecting after a timeout is not a retry. */
static void a_few_retries_are_not_a_storm(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, one_per_attempt});
	for (int i = 0; i < 290; i++) {
		int64_t t = 100 * (int64_t)i;
		bool cut = t >= 10000 && t < 20000;

		request(&e, i, 0, t, t, t + 20, cut ? "unknown" : "ok", "");
		if (cut && i % 8 == 0)
			request(&e, i, 1, t, t + 30, t + 50, "unknown", "");
	}
	s = ev__until(&e, 30000, "end");
	assert_number(metric(s, "attempts", "workload", "web"), "attempts_per_request", 1.12);
	assert_number(metric(s, "syn", "service", "n2:80"), "amplification", 5.6);
	assert_string_at(s, "herd.kind", "none");
}

/* Without a workload, the same connections are retries, because they exceed the requests before. */
static void an_intermediary_retries(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n2", "n3", 80, 100, 300, more_in_the_fault});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "retry storm");
	assert_true(
		any_contains(at(s, "herd.evidence"), "words", "n3:80 got 30 new connections/s"));
}

#define TWO_FAULTS \
	"{\"name\":\"cut\",\"parts\":[\"partition\"]},{\"name\":\"lag\",\"parts\":[\"delay\"]}"

static int short_storm(int i)
{
	return i >= 100 && i < 120 ? 6 : 2;
}

static int short_flood(int i)
{
	return i == 121 ? 150 : i % 2;
}

static int storm_served(int i)
{
	return i >= 100 && i < 120 ? 0 : short_storm(i);
}

static int flood_served(int i)
{
	return i >= 100 && i < 120 ? 0 : short_flood(i);
}

static int ramp_up(int i)
{
	return i < 200 ? 2 : 40;
}

static int ramp_up_served(int i)
{
	return i >= 100 && i < 200 ? 0 : ramp_up(i);
}

static void a_load_that_stays_is_no_flood(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, "");
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, ramp_up,
				      .first_bytes = ramp_up_served});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
	assert_true(any_contains(at(s, "findings"), NULL, "peaked at 400/s"));
}

/* One client waits for its connection throughout the partition, and then catches up. */
static int backlog(int i)
{
	return i == 100 ? 1 : i > 100 && i < 201 ? 0 : i == 201 ? 200 : 2;
}

static int backlog_served(int i)
{
	return i == 100 ? 0 : backlog(i) + (i == 201);
}

static void the_backlog_of_one_client_is_no_flood(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, "");
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, backlog, .closed = backlog_served,
				      .first_bytes = backlog_served});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "none");
	assert_true(any_contains(at(s, "findings"), NULL,
				 "after the heal connections to n2:80 peaked"));
}

static int doubling(int i)
{
	return i >= 100 && i < 200 ? 6 : 3;
}

static int doubling_served(int i)
{
	return i >= 100 && i < 200 ? 0 : 3;
}

static int response_ms;

static int doubling_us(int i)
{
	return doubling_served(i) * response_ms * 1000;
}

/* A closed loop gives up a connection sooner than a slow service would have responded. */
static void a_short_connect_timeout_is_no_retry(void **state)
{
	(void)state;
	for (response_ms = 30; response_ms <= 300; response_ms *= 10) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, "");
		bins(&e,
		     (struct herd_series){"n1", "n2", 80, 100, 300, doubling,
					  .first_us = doubling_us, .first_bytes = doubling_served});
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "findings"), NULL, "Retry storm"),
				 response_ms == 30);
	}
}

/* The clients are not chaos's own. A partition lasts from 10 to 12 s. */
static void a_harmless_fault_changes_no_kind(void **state)
{
	static const struct {
		int64_t from_ms, to_ms;
	} lags[] = {{0, 29000},	    {500, 1000},    {6000, 9000},   {8000, 11000}, {10500, 11500},
		    {11000, 13000}, {12050, 14000}, {17000, 19000}, {26000, 28000}};

	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(lags); i++) {
		const bool flood = i % 2;
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		ev__run(&e, (struct ev_run){.faults = TWO_FAULTS, .workloads = HTTP});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 12000, 5);
		ev__armed(&e, "lag", lags[i / 2].from_ms);
		ev__cleared(&e, "lag", lags[i / 2].to_ms, 5);
		bins(&e, (struct herd_series){"n2", "n3", 80, 100, 300,
					      flood ? short_flood : short_storm,
					      .first_bytes = flood ? flood_served : storm_served});
		s = ev__until(&e, 30000, "end");
		assert_string_at(s, "herd.kind", flood ? "reconnect flood" : "retry storm");
		assert_int_equal(json_array_size(at(s, "herd.evidence")), 1);
	}
}

static int in_the_fault(int i)
{
	return i >= 100 && i < 200 ? 3 : 0;
}

static int three(int i)
{
	(void)i;
	return 3;
}

static int starting(int i)
{
	return i < 50 ? 2 : in_the_fault(i);
}

static void more_connections_need_not_be_retries(void **state)
{
	static const struct {
		struct herd_series series;
		const char *kind;
	} cases[] = {
		/* Each request that failed on a persistent connection opens a new one. */
		{{"n2", "n3", 80, 100, 300, in_the_fault, .data = three, .responses = three},
		 "none"},
		/* The baseline has only the connections of clients that start. */
		{{"n2", "n3", 80, 100, 300, starting}},
		/* All of them were served. */
		{{"n2", "n3", 80, 100, 300, more_in_the_fault, .first_bytes = more_in_the_fault}},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start_with_partition(&e, NULL);
		bins(&e, cases[i].series);
		s = ev__until(&e, 30000, "end");
		if (cases[i].kind)
			assert_string_at(s, "herd.kind", cases[i].kind);
		else
			assert_null_at(s, "herd.kind");
		assert_true(any_contains(at(s, "findings"), NULL, "got 30 new connections/s") ==
			    !cases[i].kind);
	}
}

static int tripled(int i)
{
	return i < 100 ? 1 : 3;
}

static int doubled(int i)
{
	return i < 100 ? 1 : 2;
}

static int stopped(int i)
{
	return i < 100;
}

/* From the heal on, each request takes longer than the timeout. */
static int slowed(int i)
{
	return i >= 200 && i < 212 ? 0 : doubled(i);
}

/* The same from shortly before the heal. */
static int slowed_earlier(int i)
{
	return slowed(i + 7 * (i >= 100));
}

/* The same, but a health check still gets its response at once. */
static int slowed_and_probed(int i)
{
	return slowed(i) + (i == 206);
}

static int too_late(int i)
{
	return i < 100 ? 0 : 2;
}

static int queueing_us(int i)
{
	return i < 100 ? 5000 : 6000000;
}

/*
 * The clients never succeed again and send three times as many attempts. Only a server that works
 * at a capacity between the two loads is overloaded by them.
 */
static void a_metastable_failure(void **state)
{
	static const struct {
		int (*responses)(int i);
		const char *cause; /* of the failures of a workload; NULL: there is only traffic */
		int metastable;
	} cases[] = {
		{doubled, ",\"cause\":\"timeout\"", 1},
		{stopped, ",\"cause\":\"timeout\"", -1}, /* it hangs */
		{tripled, ",\"cause\":\"timeout\"", -1}, /* it is slow */
		{slowed, ",\"cause\":\"timeout\"", -1},	 /* and has too few workers */
		{slowed, NULL, -1},
		{slowed_earlier, ",\"cause\":\"timeout\"", -1},
		{slowed_and_probed, ",\"cause\":\"timeout\"", -1},
		{tripled, ",\"cause\":\"error_response\"", 0},
		{doubled, NULL, 1},
		{stopped, NULL, -1},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;
		_cleanup_json_ json_t *expected = json_maybe(cases[i].metastable);

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, tripled,
					      .first_us = queueing_us, .bytes = tripled,
					      .data = tripled, .responses = cases[i].responses,
					      .rst = cases[i].responses == doubled ||
								     cases[i].responses == slowed
							     ? too_late
							     : NULL,
					      .first_bytes = cases[i].responses});
		if (cases[i].cause)
			retried(&e, true, cases[i].cause);
		s = cases[i].cause ? ev__summary(&e) : ev__until(&e, 30000, "end");
		assert_true(json_equal(at(s, "herd.metastable"), expected));
		assert_string_at(s, "herd.kind", "retry storm");
		assert_true(any_contains(at(s, "findings"), NULL, "Metastable") ==
			    (cases[i].metastable == 1));
		assert_true(
			any_contains(
				at(s, "findings"), NULL,
				"3.0 times as many as before the fault. n2:80 responded to 20/s") ==
			(cases[i].metastable == 1));
	}
}

/* A queue would hold up all attempts, but here over a fifth succeed at once. */
static void slow_requests_are_no_metastable_failure(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, tripled, .first_us = queueing_us,
				      .bytes = tripled, .data = tripled, .responses = doubled,
				      .first_bytes = doubled});
	for (int i = 0; i < 300; i++) {
		const int64_t t = 100 * (int64_t)i;

		for (int64_t n = 0; n < (t < 10000 ? 1 : 3); n++) {
			const bool ok = t < 10000 || (t >= 20000 && n == 2 && i % 8 < 5);

			request(&e, i, (int)n, t, t + 30 * n, t + 30 * n + 20,
				ok ? "ok" : "unknown", ok ? "" : ",\"cause\":\"timeout\"");
		}
	}
	ev__phase(&e, 31500, "end");
	s = ev__summary(&e);
	assert_null_at(s, "herd.metastable");
}

static int prompt_us(int i)
{
	(void)i;
	return 200;
}

/* The clients wait for a lock that was never released, and poll a store that responds at once. */
static void an_idle_service_is_no_bottleneck(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, tripled, .first_us = prompt_us,
				      .bytes = tripled, .data = tripled, .responses = doubled,
				      .first_bytes = doubled});
	retried(&e, true, ",\"cause\":\"timeout\"");
	s = ev__summary(&e);
	assert_null_at(s, "herd.metastable");
}

static int after_heal(int i)
{
	return i < 200 ? 0 : 2;
}

/* All responses go to a batch job that has started at the heal. */
static void the_load_of_other_clients_is_no_metastable_failure(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, tripled, .first_us = queueing_us,
				      .bytes = tripled, .data = tripled, .responses = stopped,
				      .first_bytes = stopped});
	bins(&e, (struct herd_series){"n3", "n2", 80, 100, 300, after_heal, .first_us = queueing_us,
				      .bytes = after_heal, .data = after_heal,
				      .responses = after_heal, .first_bytes = after_heal});
	retried(&e, true, ",\"cause\":\"timeout\"");
	s = ev__summary(&e);
	assert_null_at(s, "herd.metastable");
	assert_non_null(
		strstr(json_string_value(json_object_get(at(s, "unknown"), "herd.metastable")),
		       "other clients"));
}

/* The few attempts that get a response before their timeout show that the responses are errors. */
static void errors_are_no_capacity(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, tripled, .first_us = queueing_us,
				      .bytes = tripled, .data = tripled, .responses = doubled,
				      .rst = too_late, .first_bytes = doubled});
	request(&e, 300, 0, 20000, 20000, 20200, "fail",
		",\"cause\":\"error_response\",\"status\":500");
	retried(&e, true, ",\"cause\":\"timeout\"");
	s = ev__summary(&e);
	assert_null_at(s, "herd.metastable");
}

/* It is not a metastable failure if the load disappears because the clients gave up. */
static void vanished_load_is_not_metastable(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	for (int i = 0; i < 100; i++)
		request(&e, i, 0, 100 * (int64_t)i, 100 * (int64_t)i, 100 * (int64_t)i + 5, "ok",
			"");
	s = ev__until(&e, 30000, "end");
	assert_true(json_is_false(at(s, "herd.metastable")));
}

/* A fault that recurs every 2 s causes bursts every 2 s, which is not a retry period. */
static int after_each(int i)
{
	return i >= 100 && i % 20 < 3 ? 30 : 1;
}

static void a_repeating_fault_is_not_a_retry_period(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.workloads = HTTP});
	for (int i = 0; i < 10; i++)
		for (int end = 0; end < 2; end++)
			ev__line(&e,
				 "{\"t_ns\":%lld,\"type\":\"fault\",\"fault\":\"cut\","
				 "\"occurrence\":%d,"
				 "\"event\":\"%s\"}",
				 (10000 + 2000LL * i + 300 * end) * 1000000, i,
				 end ? "cleared" : "armed");
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, after_each});
	s = ev__until(&e, 30000, "end");
	assert_null_at(metric(s, "syn", "service", "n2:80"), "synchrony_period_s");
}

static int each_400_ms(int i)
{
	return i % 8 ? 0 : i >= 200 ? 12 : 1;
}

static int response_in_380_ms(int i)
{
	return each_400_ms(i) * 380000;
}

static int response_in_3_ms(int i)
{
	return each_400_ms(i) * 3000;
}

/* With a concurrency limit of twelve, each response triggers the next request, without a delay. */
static void batches_are_not_a_retry_period(void **state)
{
	(void)state;
	for (int fast = 0; fast < 2; fast++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 50, 600, each_400_ms, NULL, NULL,
					      fast ? response_in_3_ms : response_in_380_ms});
		s = ev__until(&e, 30000, "end");
		assert_close(json_number_value(at(metric(s, "syn", "service", "n2:80"),
						  "synchrony_period_s")),
			     0.4, 0.01);
		assert_true(
			any_contains(at(s, "findings"), NULL, "synchronized bursts every 0.40 s"));
		assert_false(any_contains(at(s, "findings"), NULL, "clients retry"));
		assert_true(any_contains(at(s, "findings"), NULL, "about the response time") ==
			    !fast);
	}
}

static int reopen_late(int i)
{
	return i == 270 ? 100 : i % 2;
}

/* Only connections that had closed show that the burst consists of reconnects. */
static void a_late_burst_is_never_no_herd(void **state)
{
	(void)state;
	for (int closed = 0; closed < 2; closed++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, reopen_late, reopen_late,
					      closed ? close_all : NULL});
		s = ev__until(&e, 30000, "end");
		assert_string_equal(json_string_value(at(s, "herd.kind")) ?: "unknown",
				    closed ? "reconnect flood" : "unknown");
	}
}

static void a_flood_may_go_to_the_standby(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, steady, steady, close_all});
	bins(&e, (struct herd_series){"n1", "n3", 80, 100, 300, reopen, reopen});
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "reconnect flood");
}

static int small_storm(int i)
{
	return (i >= 100 && i < 200) == (i % 5 != 0);
}

/* Each server gets 8 connections/s instead of 2. */
static void a_storm_may_be_spread_over_a_pool(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_partition(&e, "");
	bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, small_storm});
	bins(&e, (struct herd_series){"n1", "n3", 80, 100, 300, small_storm});
	s = ev__until(&e, 30000, "end");
	assert_non_null(strstr(
		json_string_value(json_object_get(at(s, "unknown"), "herd.kind")) ?: "", "pool"));
}

/* The workload sends ten times as often when it fails fast. */
static void fail_fast(struct ev_record *e)
{
	for (int i = 0, ms = 0; ms < 30000; i++) {
		const bool fails = ms >= 10000 && ms < 20000;

		request(e, i, 0, ms, ms, ms + 1, fails ? "fail" : "ok", "");
		ms += fails ? 200 : 2000;
	}
}

static void a_closed_loop_does_not_speed_up_other_clients(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n3", "n2", 80, 100, 300, more_in_the_fault});
	fail_fast(&e);
	s = ev__until(&e, 30000, "end");
	assert_string_at(s, "herd.kind", "retry storm");
}

static int burst_after_heal(int i)
{
	return i == 202 ? 60 : 1;
}

/* In the traffic, each request has its response. Only the workload knows that those were errors. */
static void a_flood_may_follow_error_responses(void **state)
{
	(void)state;
	for (int errors = 0; errors < 2; errors++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, NULL);
		bins(&e, (struct herd_series){"n3", "n2", 80, 100, 300, burst_after_heal,
					      .first_bytes = burst_after_heal});
		for (int i = 0, ms = 0; ms < 30000; i++, ms += 200)
			request(&e, i, 0, ms, ms, ms + 1,
				errors && ms >= 10000 && ms < 20000 ? "fail" : "ok", "");
		s = ev__until(&e, 30000, "end");
		if (errors)
			assert_null_at(s, "herd.kind");
		else
			assert_string_at(s, "herd.kind", "none");
	}
}

static int fails_in_fault(int i)
{
	return i < 100 || i >= 200;
}

static int one_per_bin(int i)
{
	return i >= 0;
}

/* The connections of n1 fail. The burst is that of n3, whose own connections fail only in the second round. */
static void a_burst_of_another_client_is_no_flood(void **state)
{
	(void)state;
	for (int failed = 0; failed < 2; failed++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, "");
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, tripled,
					      .first_bytes = fails_in_fault});
		bins(&e,
		     (struct herd_series){"n3", "n2", 80, 100, 300, burst_after_heal,
					  .first_bytes = failed ? fails_in_fault : one_per_bin});
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "findings"), NULL, "Reconnect flood"), failed);
	}
}

static int new_leader(int i)
{
	return i >= 100 && i < 200 ? 2 : 0;
}

static int three_outside_the_fault(int i)
{
	return new_leader(i) ? 0 : 3;
}

/* The old leader n1 goes on at its usual rate. So does the new one, which is served in the first round. */
static void a_new_leader_is_no_retry_storm(void **state)
{
	(void)state;
	for (int served = 1; served >= 0; served--) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, "");
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, three,
					      .first_bytes = three_outside_the_fault});
		bins(&e, (struct herd_series){"n3", "n2", 80, 100, 300, new_leader,
					      .first_bytes = served ? new_leader : NULL});
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "findings"), NULL, "Retry storm"), !served);
	}
}

static int six_in_the_fault(int i)
{
	return new_leader(i) ? 6 : 3;
}

/* Each call uses IPv6, and also IPv4 during the fault. In the second round, all use IPv6. */
static void a_fallback_to_ipv4_is_no_retry(void **state)
{
	(void)state;
	for (int dual = 1; dual >= 0; dual--) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with_partition(&e, "");
		bins(&e, (struct herd_series){"n1", "n2", 80, 100, 300, six_in_the_fault,
					      .first_bytes = three_outside_the_fault,
					      .syn_ipv6 = dual ? three : six_in_the_fault});
		s = ev__until(&e, 30000, "end");
		assert_int_equal(any_contains(at(s, "findings"), NULL, "Retry storm"), !dual);
	}
}

/* n3 takes its jobs from a queue on the server of the workload. */
static void a_closed_loop_speeds_up_the_worker_of_its_queue(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start_with_partition(&e, NULL);
	bins(&e, (struct herd_series){"n3", "n2", 80, 100, 300, more_in_the_fault});
	bins(&e,
	     (struct herd_series){"n3", "n2", 5672, 100, 300, .data = three, .responses = three});
	fail_fast(&e);
	s = ev__until(&e, 30000, "end");
	assert_false(ev__has_finding(s, "Retry storm"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(metrics_of_a_service),
		cmocka_unit_test(a_mass_close),
		cmocka_unit_test(the_usual_calls_are_no_flood),
		cmocka_unit_test(one_kind_hides_no_other),
		cmocka_unit_test(the_backlog_of_a_gateway_is_no_flood),
		cmocka_unit_test(work_that_a_server_has_queued_is_no_flood),
		cmocka_unit_test(the_backlog_of_a_relay_is_no_flood),
		cmocka_unit_test(short_connections_are_not_a_mass_close),
		cmocka_unit_test(steady_traffic_is_not_a_herd),
		cmocka_unit_test(a_connection_storm),
		cmocka_unit_test(the_queue_of_a_paused_server_is_not_a_connection_storm),
		cmocka_unit_test(a_full_queue_is_not_a_connection_storm),
		cmocka_unit_test(a_periodic_job_is_no_herd),
		cmocka_unit_test(a_rate_that_the_fault_has_reached_is_no_flood),
		cmocka_unit_test(the_backlog_of_a_workload_is_no_flood),
		cmocka_unit_test(a_retry_storm),
		cmocka_unit_test(the_attempts_of_a_command_are_a_lower_bound),
		cmocka_unit_test(more_connections_need_not_be_retries),
		cmocka_unit_test(a_few_retries_are_not_a_storm),
		cmocka_unit_test(an_intermediary_retries),
		cmocka_unit_test(a_closed_loop_does_not_speed_up_other_clients),
		cmocka_unit_test(a_closed_loop_speeds_up_the_worker_of_its_queue),
		cmocka_unit_test(a_harmless_fault_changes_no_kind),
		cmocka_unit_test(a_load_that_stays_is_no_flood),
		cmocka_unit_test(a_flood_may_follow_error_responses),
		cmocka_unit_test(a_new_leader_is_no_retry_storm),
		cmocka_unit_test(a_fallback_to_ipv4_is_no_retry),
		cmocka_unit_test(a_burst_of_another_client_is_no_flood),
		cmocka_unit_test(the_backlog_of_one_client_is_no_flood),
		cmocka_unit_test(a_short_connect_timeout_is_no_retry),
		cmocka_unit_test(a_connection_per_request_is_no_flood),
		cmocka_unit_test(the_reads_of_a_replica_are_no_flood),
		cmocka_unit_test(a_metastable_failure),
		cmocka_unit_test(slow_requests_are_no_metastable_failure),
		cmocka_unit_test(an_idle_service_is_no_bottleneck),
		cmocka_unit_test(the_load_of_other_clients_is_no_metastable_failure),
		cmocka_unit_test(errors_are_no_capacity),
		cmocka_unit_test(vanished_load_is_not_metastable),
		cmocka_unit_test(a_repeating_fault_is_not_a_retry_period),
		cmocka_unit_test(batches_are_not_a_retry_period),
		cmocka_unit_test(a_late_burst_is_never_no_herd),
		cmocka_unit_test(a_flood_may_go_to_the_standby),
		cmocka_unit_test(a_storm_may_be_spread_over_a_pool),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

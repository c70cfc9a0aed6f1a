// SPDX-License-Identifier: GPL-2.0-only
/* test_roles.c: what the role of a server proves about the requests that it served or refused. */
#include "events.h"

#include "judge/verdict/expect.h"
#include "lib/json.h"

#define WORKLOAD_OF(system) \
	"{\"name\":\"set\",\"system\":\"" system "\",\"check\":\"set\",\"nodes\":[\"n1\",\"n2\"]}"

static void refuse_at(struct ev_record *e, const char *node, const char *op, int ms,
		      const char *cause)
{
	ev__line(
		e,
		"{\"t_ns\":%d000001,\"type\":\"op\",\"workload\":\"set\",\"client\":1,\"node\":\"%s\","
		"\"op\":\"%s\",\"value\":%d,\"intended_ns\":%d000000,\"invoke_ns\":%d000000,"
		"\"return_ns\":%d000001,\"outcome\":\"fail\",\"cause\":\"%s\",\"error\":\"no\"}",
		ms, node, op, ms, ms, ms, ms, cause);
}

static void refuse(struct ev_record *e, const char *op, int ms, const char *cause)
{
	refuse_at(e, "n2", op, ms, cause);
}

/* n1 accepts 40 writes, and n2 refuses as many. */
static void only_a_replica_may_refuse(void **state)
{
	enum { NO_ROLES = -1, FOLLOWER, LEADER };
	static const struct {
		const char *workloads, *cause;
		int role;
		bool refuses_reads;
		int declined;
	} cases[] = {
		{WORKLOAD_OF("redis"), "read_only", NO_ROLES, false, 40},
		{WORKLOAD_OF("redis"), "error_response", FOLLOWER, false, 0},
		{WORKLOAD_OF("own"), "error_response", NO_ROLES, false, 40},
		{WORKLOAD_OF("own"), "error_response", NO_ROLES, true, 0},
		{WORKLOAD_OF("own"), "error_response", FOLLOWER, true, 80},
		{WORKLOAD_OF("own"), "error_response", LEADER, false, 0},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__open(&e);
		ev__line(&e,
			 "{\"t_ns\":0,\"type\":\"run\",\"version\":2,\"name\":\"test\","
			 "\"duration_ns\":5000000000,\"traffic_bin_ns\":100000000,"
			 "\"nodes\":[\"n1\",\"n2\"],\"resources\":[%s],\"workloads\":[%s]}",
			 cases[i].role == NO_ROLES ? "" : ROLES, cases[i].workloads);
		if (cases[i].role != NO_ROLES)
			ev__roles(&e, "n2", 0, 5000, cases[i].role, -1);
		for (int k = 1; k <= 40; k++) {
			ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
			refuse(&e, "add", 100 * k + 10, cases[i].cause);
			if (cases[i].refuses_reads)
				refuse(&e, "read", 100 * k + 20, cases[i].cause);
		}
		s = ev__complete(&e, 5000);
		assert_number(s, "requests.declined", cases[i].declined);
		assert_number(s, "requests.failed",
			      (cases[i].refuses_reads ? 80 : 40) - cases[i].declined);
		assert_int_equal(ev__has_finding(s, "Replicas refused"), cases[i].declined > 0);
	}
}

/* Without a check there are no reads, so only a role tells a standby from a broken server. */
static void a_standby_may_refuse_plain_requests(void **state)
{
	enum { NO_ROLES = -1, FOLLOWER, LEADER };

	(void)state;
	for (int role = NO_ROLES; role <= LEADER; role++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__open(&e);
		ev__line(&e,
			 "{\"t_ns\":0,\"type\":\"run\",\"version\":2,\"name\":\"test\","
			 "\"duration_ns\":5000000000,\"traffic_bin_ns\":100000000,"
			 "\"nodes\":[\"n1\",\"n2\"],\"resources\":[%s],\"workloads\":[{"
			 "\"name\":\"set\",\"system\":\"own\",\"check\":\"none\",\"writes\":true,"
			 "\"nodes\":[\"n1\",\"n2\"],\"clients\":2}]}",
			 role == NO_ROLES ? "" : ROLES);
		if (role != NO_ROLES)
			ev__roles(&e, "n2", 0, 5000, role, -1);
		for (int ms = 100; ms <= 4000; ms += 100) {
			ev__line(
				&e,
				"{\"t_ns\":%d000001,\"type\":\"op\",\"workload\":\"set\",\"client\":0,"
				"\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%d000000,"
				"\"invoke_ns\":%d000000,\"return_ns\":%d000001,\"outcome\":\"ok\"}",
				ms, ms, ms, ms);
			refuse(&e, "request", ms + 10, "error_response");
		}
		s = ev__complete(&e, 5000);
		assert_number(s, "requests.declined", role == FOLLOWER ? 40 : 0);
	}
}

/* The clients at the follower n2 never learn a value to compare with, so they send only reads. */
static void a_follower_may_refuse_the_reads_of_a_cas(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			"", ROLES,
			"{\"name\":\"set\",\"system\":\"own\",\"check\":\"cas\",\"nodes\":[\"n1\",\"n2\"]}"});
	ev__roles(&e, "n2", 0, 5000, 0, -1);
	for (int k = 1; k <= 40; k++) {
		ev__line(
			&e,
			"{\"t_ns\":%1$d01000000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"op\":\"write\",\"value\":%1$d,"
			"\"intended_ns\":%1$d00000000,\"invoke_ns\":%1$d00000000,\"return_ns\":%1$d01000000,\"outcome\":\"ok\"}",
			k);
		refuse(&e, "read", 100 * k + 20, "error_response");
	}
	/* An error that `fail` does not match is no refusal. */
	ev__line(
		&e,
		"{\"t_ns\":4051000000,\"type\":\"op\",\"workload\":\"set\",\"client\":1,\"node\":\"n2\",\"op\":\"read\","
		"\"intended_ns\":4050000000,\"invoke_ns\":4050000000,\"return_ns\":4051000000,\"outcome\":\"unknown\",\"cause\":\"error_response\",\"error\":\"500\"}");
	s = ev__complete(&e, 5000);
	assert_number(s, "requests.failed", 1);
	assert_number(s, "requests.declined", 40);
}

static void an_indeterminate_write_is_no_refusal(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){"", "", WORKLOAD_OF("own")});
	for (int k = 1; k <= 40; k++) {
		ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
		ev__line(
			&e,
			"{\"t_ns\":%d01000000,\"type\":\"op\",\"workload\":\"set\",\"client\":1,"
			"\"node\":\"n2\",\"op\":\"add\",\"value\":%d,\"intended_ns\":%d00000000,"
			"\"invoke_ns\":%d00000000,\"return_ns\":%d01000000,\"outcome\":\"unknown\","
			"\"cause\":\"error_response\",\"error\":\"HTTP 500: disk full\"}",
			k, 100 + k, k, k, k);
	}
	s = ev__complete(&e, 30000);
	assert_number(s, "requests.failed", 40);
}

/* n2 is a follower whose samples end at the fault, and which then refuses reads as well as writes. */
static void a_follower_that_served_reads_may_not_refuse_them(void **state)
{
	(void)state;
	for (int sampled = 0; sampled < 2; sampled++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__open(&e);
		ev__line(&e, "{\"t_ns\":0,\"type\":\"run\",\"version\":2,\"name\":\"test\","
			     "\"duration_ns\":30000000000,\"traffic_bin_ns\":100000000,"
			     "\"nodes\":[\"n1\",\"n2\",\"n3\"],\"faults\":[" CUT "],"
			     "\"resources\":[" ROLES "],\"workloads\":[" WORKLOAD_OF("own") "]}");
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 1);
		ev__roles(&e, "n2", 0, 30000, 0, -1);
		if (sampled)
			ev__line(&e,
				 "{\"t_ns\":5000000000,\"type\":\"replica\",\"workload\":\"set\","
				 "\"node\":\"n2\",\"has_until_ns\":4900000000}");
		for (int k = 1; k < 300; k++) {
			ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
			refuse(&e, "add", 100 * k + 10, "error_response");
			if (k >= 250)
				refuse(&e, "read", 100 * k + 20, "error_response");
		}
		s = ev__complete(&e, 30000);
		assert_number(s, "requests.failed", sampled ? 50 : 0);
	}
}

/* n2 takes over from n1, which then refuses everything. That is an error if n2 served reads as a follower. */
static void an_old_leader_reads_like_its_follower(void **state)
{
	(void)state;
	for (int reads = 0; reads < 2; reads++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.workloads = WORKLOAD_OF("own")});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 1);
		ev__roles(&e, "n1", 0, 10000, 1, 1);
		ev__roles(&e, "n1", 10000, 30000, 0, 2);
		ev__roles(&e, "n2", 0, 10000, 0, 1);
		ev__roles(&e, "n2", 10000, 30000, 1, 2);
		for (int k = 1; k < 300; k++) {
			const char *leader = k < 100 ? "n1" : "n2",
				   *follower = k < 100 ? "n2" : "n1";

			ev__add(&e, leader, k, 100 * k, 100 * k + 1, "ok");
			refuse_at(&e, follower, "add", 100 * k + 10, "error_response");
			if (reads && k < 100)
				ev__read(&e, follower, 1, 100 * k + 20, 100 * k + 21, "ok", true);
			else
				refuse_at(&e, follower, "read", 100 * k + 20, "error_response");
		}
		s = ev__complete(&e, 30000);
		assert_int_equal(json_integer_value(at(s, "requests.failed")) >= 200, reads);
	}
}

/* A program of n2 exits at 1 s, and the final read of n2 fails. It is still a replica if that was no crash, or it has served requests since. */
static void another_program_may_exit(void **state)
{
	(void)state;
	for (int variant = 0; variant < 4; variant++) {
		const bool serves = variant == 1, crashed = variant < 2, shut_down = variant == 3;
		const char *action =
			"{\"name\":\"stop\",\"parts\":[\"command\"],\"windows\":[[900" MS_JSON
			",950" MS_JSON "]],\"edges\":[]}";
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = shut_down ? action : "",
					    .resources = "",
					    .workloads = WORKLOAD_OF("own")});
		ev__add(&e, "n1", 0, 100, 101, "ok");
		if (shut_down) {
			ev__armed(&e, "stop", 900);
			ev__cleared(&e, "stop", 950, 1);
		}
		ev__line(
			&e,
			"{\"t_ns\":1000000000,\"type\":\"server_exit\",\"node\":\"n2\",\"status\":%d}",
			crashed);
		ev__add(&e, serves ? "n2" : "n1", 1, 2000, 2001, "ok");
		ev__phase(&e, 3000, "final");
		ev__final(&e, "n1", 1, 3100, true, "[0,1]");
		ev__final(&e, "n2", 1, 3100, false, "");
		ev__end(&e, 3200, "complete", 0);
		s = ev__summary(&e);
		assert_int_equal(ev__has_finding(s, "a replica did not respond"),
				 serves || !(crashed || shut_down));
	}
}

/* n2 lacks the last write of n1, which is dead. It may have it in its log, unless it has gone on without it. */
static void a_loss_needs_a_server_that_has_taken_over(void **state)
{
	(void)state;
	for (int took_over = 0; took_over < 2; took_over++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "",
					    .resources = "",
					    .workloads = WORKLOAD_OF("own")});
		ev__add(&e, "n1", 1, 100, 101, "ok");
		ev__add(&e, "n1", 2, 900, 901, "ok");
		ev__line(
			&e,
			"{\"t_ns\":1000000000,\"type\":\"server_exit\",\"node\":\"n1\",\"status\":1}");
		ev__add(&e, "n2", 0, 2000, 2001, took_over ? "ok" : "unknown");
		ev__phase(&e, 3000, "final");
		ev__final(&e, "n1", 1, 3100, false, "");
		ev__final(&e, "n2", 1, 3100, true, "[0,1]");
		ev__end(&e, 3200, "complete", 0);
		s = ev__summary(&e);
		assert_string_equal(json__text(at(s, "bounds"), "writes.lost", "exact"),
				    took_over ? "exact" : "at most");
	}
}

static json_t *reject_final_read(struct ev_record *e, const char *values_of_n1)
{
	ev__phase(e, 30000, "final");
	ev__final(e, "n1", 1, 30100, true, values_of_n1);
	ev__line(
		e,
		"{\"t_ns\":30100000000,\"type\":\"final\",\"workload\":\"set\",\"node\":\"n2\","
		"\"ok\":false,\"values\":null,\"error\":\"no\",\"attempt\":1,\"no_replica\":true}");
	return ev__complete(e, 30200);
}

/* The digits are the nodes that serve successive writes and reads. n2 rejects its final read. */
static void a_rejecting_node_is_a_replica_if_followers_read(void **state)
{
	static const struct {
		const char *name, *writes, *reads;
		bool is_replica;
	} cases[] = {
		{"two elections", "1112211111", "1112211111", false},
		{"a slow node", "1111211111112111111121111111111111",
		 "1111211111112111111121111111111111", true},
		{"forwarded writes", "12121212121212121212", "11111111111111111111", false},
		{"too few reads to tell", "121212121212", "111111111111", true},
		{"side by side", "121212121212", "121212121212", true},
		{"it never served", "111111111111", "131313131313", true},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const int n = (int)strlen(cases[i].writes);
		_cleanup_free_ char *values = xasprintf("[0,%d]", n - 1);
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "",
					    .resources = "",
					    .workloads = WORKLOAD_OF("own")});
		for (int k = 0; k < n; k++) {
			ev__add(&e, (char[]){'n', cases[i].writes[k], 0}, k, 100 * k, 100 * k + 1,
				"ok");
			ev__read(&e, (char[]){'n', cases[i].reads[k], 0}, k, 100 * k + 20,
				 100 * k + 21, "ok", true);
		}
		ev__read(&e, "n1", 0, 29000, 29001, "ok", true);
		s = reject_final_read(&e, values);
		if (ev__has_finding(s, "a replica did not respond") != cases[i].is_replica)
			fail_msg("%s", cases[i].name);
	}
}

/* n1 lacks the write that n2 has acknowledged during the cut. Only a baseline shows that n2 is no second writer. */
static void without_a_baseline_a_rejecting_writer_may_have_the_data(void **state)
{
	(void)state;
	for (int has_baseline = 0; has_baseline < 2; has_baseline++) {
		const int first_ms = has_baseline ? 1000 : 11000;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = WORKLOAD_OF("own")});
		for (int k = 0; k < 10; k++)
			ev__add(&e, "n1", k, first_ms + 100 * k, first_ms + 100 * k + 1, "ok");
		ev__armed(&e, "cut", 10000);
		ev__add(&e, "n2", 10, 15000, 15001, "ok");
		ev__cleared(&e, "cut", 20000, 1);
		s = reject_final_read(&e, "[0,9]");
		assert_string_at(s, "verdict", has_baseline ? "fail" : "unknown");
	}
}

/* n2 refuses writes from 10 s on, serves reads until its lease ends at 12 s, and then refuses both. */
static void reads_under_a_lease_are_not_those_of_a_follower(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__open(&e);
	ev__line(&e, "{\"t_ns\":0,\"type\":\"run\",\"version\":2,\"name\":\"test\","
		     "\"duration_ns\":30000000000,\"traffic_bin_ns\":100000000,"
		     "\"nodes\":[\"n1\",\"n2\",\"n3\"],\"faults\":[" CUT "],"
		     "\"resources\":[" ROLES "],\"workloads\":[" WORKLOAD_OF("own") "]}");
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 1);
	ev__roles(&e, "n1", 0, 12000, 0, 1);
	ev__roles(&e, "n1", 12000, 30000, 1, 2);
	ev__roles(&e, "n2", 0, 12000, 1, 1);
	ev__roles(&e, "n2", 12000, 30000, 0, 2);
	for (int k = 1; k < 300; k++) {
		if (k < 100 || k >= 120)
			ev__add(&e, k < 100 ? "n2" : "n1", k, 100 * k, 100 * k + 1, "ok");
		if (k >= 100)
			refuse(&e, "add", 100 * k + 10, "error_response");
		if (k < 120)
			ev__read(&e, "n2", 1, 100 * k + 20, 100 * k + 21, "ok", true);
		else
			refuse(&e, "read", 100 * k + 20, "error_response");
	}
	s = ev__complete(&e, 30000);
	assert_in_range(json_integer_value(at(s, "requests.failed")), 19, 22);
}

/* n1 leads until the cut, and is not sampled from then until 25 s. n2 leads from 18 s on. */
static void times_that_end_in_a_sampling_gap_are_bounds(void **state)
{
	static const char *const upper[] = {
		"availability.t_stepdown_s",
		"availability.old_claim_end_after_heal_s",
		"availability.heal_tail_s",
		"split_brain.resources[db].failovers[0].t_stepdown_s",
		"split_brain.resources[db].failovers[0].old_claim_end_after_heal_s",
	};
	_cleanup_json_ json_t *s = NULL;
	const json_t *bounds;
	struct ev_record e;

	(void)state;
	ev__cut(&e);
	ev__roles(&e, "n1", 0, 10100, 1, 1);
	ev__roles(&e, "n1", 25000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 18000, 0, 1);
	ev__roles(&e, "n2", 18000, 30000, 1, 2);
	for (int k = 1; k < 300; k++) {
		ev__add(&e, "n1", 2 * k, 100 * k, 100 * k + 1, "ok");
		ev__add(&e, "n2", 2 * k + 1, 100 * k + 2, 100 * k + 3, "ok");
	}
	s = ev__complete(&e, 30000);
	bounds = json_object_get(s, "bounds");
	for (size_t i = 0; i < ARRAY_SIZE(upper); i++)
		if (strcmp(json__text(bounds, upper[i], ""), "at most") != 0)
			fail_msg("%s is no upper bound", upper[i]);
	assert_string_equal(
		json__text(bounds, "split_brain.resources[db].leaderless_in_fault_s", ""),
		"at least");
	assert_null(json_object_get(bounds, "availability.t_elect_s"));
}

/* n2 is not sampled from 10.2 s until it leads at 11 s, which is a tolerated gap. */
static void an_election_in_a_short_gap_is_a_bound(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__cut(&e);
	ev__roles(&e, "n1", 0, 10100, 1, 1);
	ev__roles(&e, "n1", 10100, 30000, 0, 1);
	ev__roles(&e, "n2", 0, 10200, 0, 1);
	ev__roles(&e, "n2", 11000, 30000, 1, 2);
	s = ev__complete(&e, 30000);
	assert_string_equal(json__text(json_object_get(s, "bounds"), "availability.t_elect_s", ""),
			    "at most");
}

/* The set has converged at once, but the registers of n1 and n2 differ at the end. */
static void one_workload_does_not_converge_for_another(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.resources = "",
			.workloads = CLIENTS
			",{\"name\":\"r\",\"system\":\"etcd\",\"check\":\"register\",\"nodes\":[\"n1\",\"n2\"]}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 1);
	ev__add(&e, "n1", 0, 100, 101, "ok");
	ev__phase(&e, 30000, "final");
	for (int node = 1; node <= 2; node++) {
		ev__final(&e, node == 1 ? "n1" : "n2", 1, 30100, true, "[0,0]");
		ev__line(
			&e,
			"{\"t_ns\":30100000000,\"type\":\"final\",\"workload\":\"r\",\"node\":\"n%1$d\","
			"\"ok\":true,\"values\":[[%1$d,%1$d]],\"attempt\":1}",
			node);
	}
	ev__end(&e, 30200, "complete", 0);
	s = ev__summary(&e);
	assert_string_at(s, "availability.replicas_equal_s", "never");
}

/* n2 seems to have caught up 0.5 s after the heal at 20 s, but its samples skip writes. */
static void few_reads_do_not_show_convergence(void **state)
{
	(void)state;
	for (int reads = 2; reads <= 12; reads += 10) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = CLIENTS});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 1);
		for (int k = 1; k < 300; k++) {
			const bool lags = k > 100 && k < 205;

			ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
			for (int node = 1; node <= 3; node++)
				ev__line(
					&e,
					"{\"t_ns\":%d50000000,\"type\":\"replica\",\"workload\":\"set\","
					"\"node\":\"n%d\",\"has_until_ns\":%d00000000,\"reads\":20,\"audited\":%d,\"skipped\":%d,"
					"\"lacks_from_ns\":%s,\"lacked_ns\":%d40000000}",
					k, node, lags && node == 2 ? 100 : k, reads,
					node == 2 && k == 206 ? 90 : 0,
					lags && node == 2 ? "10101000000" : "null", k);
		}
		s = ev__complete(&e, 30000);
		assert_string_equal(json__text(json_object_get(s, "bounds"),
					       "availability.replicas_equal_s", "exact"),
				    reads == 2 ? "at least" : "exact");
	}
}

/* Both accept writes until a fault at 10 s. From then on n2 refuses them. */
static json_t *stops_accepting(const char *workload, const char *cause, int n1_from, int n1_to)
{
	struct ev_record e;

	ev__open(&e);
	ev__line(
		&e,
		"{\"t_ns\":0,\"type\":\"run\",\"version\":2,\"name\":\"test\","
		"\"duration_ns\":30000000000,\"traffic_bin_ns\":100000000,"
		"\"nodes\":[\"n1\",\"n2\",\"n3\"],\"faults\":[" CUT "],\"workloads\":[%s],"
		"\"expect\":[\"requests.failed in baseline == 0\",\"requests.failed in fault == 0\","
		"\"requests.failed in recovery == 0\"]}",
		workload);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 1);
	for (int k = 1; k < 300; k++) {
		if (k >= n1_from && k < n1_to)
			ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
		if (k < 100)
			ev__add(&e, "n2", 1000 + k, 100 * k + 10, 100 * k + 11, "ok");
		else
			refuse(&e, "add", 100 * k + 10, cause);
	}
	return ev__complete(&e, 30000);
}

static void one_of_several_writers_is_no_replica(void **state)
{
	_cleanup_json_ json_t *both = stops_accepting(WORKLOAD_OF("own"), "error_response", 0, 300);
	_cleanup_json_ json_t *failover =
		stops_accepting(WORKLOAD_OF("own"), "error_response", 100, 300);

	(void)state;
	assert_number(both, "requests.failed", 200);
	assert_number(failover, "requests.failed", 0);
}

/* n2 is a replica from the cut at 10 s on, and its clients can reach n1 again at 20 s. */
static void the_gap_of_a_demoted_primary_ends_at_the_heal(void **state)
{
	_cleanup_json_ json_t *s = stops_accepting(WORKLOAD_OF("redis"), "read_only", 100, 300);

	(void)state;
	assert_float_equal(json_number_value(at(s, "availability.gap_s")), 10.1, 0.1);
}

/* The first request at the primary after the last refusal of the baseline is in the fault. */
static void a_refusal_does_not_carry_the_fault_into_the_baseline(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = WORKLOAD_OF("redis")});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 1);
	for (int k = 1; k < 60; k++) {
		ev__add(&e, "n1", k, 500 * k, 500 * k + 1, k >= 20 && k < 40 ? "unknown" : "ok");
		refuse(&e, "add", 500 * k + 10, "read_only");
	}
	s = ev__complete(&e, 30000);
	assert_number(s, "requests.baseline_error_rate", 0);
}

static void a_refusal_follows_the_outcome_at_a_slow_primary(void **state)
{
	(void)state;
	for (int times_out = 0; times_out < 2; times_out++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){"", "", WORKLOAD_OF("redis")});
		for (int k = 1; k < 300; k++) {
			const bool waits = k >= 100 && k < 140;

			ev__add(&e, "n1", k, 100 * k, waits ? 14000 : 100 * k + 1,
				waits && times_out ? "unknown" : "ok");
			refuse(&e, "add", 100 * k + 10, "read_only");
		}
		s = ev__complete(&e, 30000);
		assert_number(s, "requests.failed", 80 * times_out);
	}
}

/* n2 is the primary until it is cut off from n3. Without @places, that may be a network with n1 in it. */
static double gap_of_former_primary(const char *places)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			"{\"name\":\"cut\",\"parts\":[\"partition\"],"
			"\"windows\":[[10000" MS_JSON ",20000" MS_JSON "]],"
			"\"edges\":[[\"n2\",\"n3\"],[\"n3\",\"n2\"]],\"sides\":[[\"n2\"],[\"n3\"]]}",
			"", WORKLOAD_OF("redis"), .more = places});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 1);
	for (int k = 1; k < 300; k++) {
		ev__add(&e, k < 100 ? "n2" : "n1", k, 100 * k, 100 * k + 1, "ok");
		if (k >= 100)
			refuse(&e, "add", 100 * k + 10, "read_only");
	}
	s = ev__complete(&e, 30000);
	return json_number_value(at(s, "availability.gap_s"));
}

static void a_replica_that_reaches_the_primary_has_no_gap(void **state)
{
	(void)state;
	assert_true(
		gap_of_former_primary(
			",\"places\":[{\"place\":\"n3\",\"endpoint\":\"n3\",\"here\":true,\"ip\":\"10.0.0.3\"}]") <
		1);
	assert_true(gap_of_former_primary(NULL) > 10);
}

/* n1 is the primary until the fault at 10 s. From then on, nobody is. */
static void a_primary_that_refuses_excuses_nobody(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = WORKLOAD_OF("redis")});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 1);
	for (int k = 1; k < 300; k++) {
		if (k < 100)
			ev__add(&e, "n1", k, 100 * k, 100 * k + 1, "ok");
		else
			refuse_at(&e, "n1", "add", 100 * k, "read_only");
		refuse(&e, "add", 100 * k + 10, "read_only");
	}
	s = ev__complete(&e, 30000);
	assert_number(s, "requests.failed", 400);
}

/* n1 takes 40 ms for a write and fails every fourth. n2 refuses twice as many at once. */
static void replicas_dilute_neither_errors_nor_latency(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){"", "", WORKLOAD_OF("redis")});
	for (int k = 1; k <= 200; k++) {
		if (k > 1) {
			refuse(&e, "add", 100 * k, "read_only");
			refuse(&e, "add", 100 * k + 10, "read_only");
		}
		ev__add(&e, "n1", k, 100 * k + 20, 100 * k + 60, k % 4 ? "ok" : "unknown");
	}
	s = ev__complete(&e, 30000);
	assert_number(s, "requests.failed", 50);
	assert_float_equal(json_number_value(at(s, "requests.error_rate")), 0.25, 0.001);
	assert_float_equal(json_number_value(at(s, "requests.baseline_error_rate")), 0.25, 0.001);
	assert_number(s, "latency.intended_ms.p50", 40);
}

/* The primary n1 is healthy. n3 was one before, and its failures follow the refusals of n2. */
static void a_dead_node_is_not_where_requests_are_redirected(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){"", "", WORKLOAD_OF("redis")});
	for (int k = 1; k <= 200; k++) {
		ev__add(&e, k > 50 ? "n1" : "n3", k, 100 * k, 100 * k + 1, "ok");
		refuse(&e, "add", 100 * k + 10, "read_only");
		refuse_at(&e, k > 50 ? "n3" : "n1", "add", 100 * k + 20,
			  k > 50 ? "connection" : "read_only");
	}
	s = ev__complete(&e, 30000);
	assert_number(s, "requests.error_rate", 0.25);
}

/* The last write of n1 is just before the heal, and excuses the refusals of the next 2 s. */
static void phases_classify_requests_as_the_run_does(void **state)
{
	_cleanup_json_ json_t *s = stops_accepting(WORKLOAD_OF("redis"), "read_only", 100, 200);

	(void)state;
	assert_number(s, "expectations.1.value", 0);
	assert_true(json_number_value(at(s, "requests.failed")) > 50);
	assert_number(s, "expectations.2.value", json_number_value(at(s, "requests.failed")));
}

static void a_follower_forwards_to_the_leader_of_its_epoch(void **state)
{
	static const char *const levels[] = {[1] = "L1", [2] = "L3", [3] = "L1"};

	(void)state;
	for (int epoch = 1; epoch <= 3; epoch++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .resources = THREE_ROLES});
		ev__roles(&e, "n1", 0, 5000, 1, 1);
		ev__roles(&e, "n2", 0, 5000, 1, 2);
		ev__roles(&e, "n3", 0, 5000, 0, epoch);
		ev__add(&e, "n1", 1, 1000, 1010, "ok");
		ev__add(&e, "n3", 2, 2000, 2050, "ok");
		s = ev__complete(&e, 5000);
		assert_string_at(s, "split_brain.level", levels[epoch]);
		assert_number(s, "split_brain.resources.0.unattributed_writes", epoch == 3);
	}
}

#define FAULT_ON(name, part, node)                       \
	"{\"name\":\"" name "\",\"parts\":[\"" part      \
	"\"],\"windows\":[[0,9000000000]],\"edges\":[]," \
	"\"sides\":[],\"processes_of\":[\"" node "\"]}"
#define ACTION_ON(node) FAULT_ON(node, "command", node)

/* The action on n1 ends before n1 steps down, and n2 is promoted within a sample, or later. */
static void an_election_counts_from_the_action_that_stopped_the_leader(void **state)
{
	(void)state;
	for (int64_t elected_ms = 8020; elected_ms <= 8520; elected_ms += 500) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = ACTION_ON("n1") "," ACTION_ON("n2"),
					    .workloads = ""});
		ev__armed(&e, "n1", 1000);
		ev__cleared(&e, "n1", 1005, 0);
		ev__armed(&e, "n2", 8005);
		ev__cleared(&e, "n2", 8010, 0);
		ev__roles(&e, "n1", 0, 1100, 1, 1);
		ev__roles(&e, "n1", 1100, 10000, 0, 1);
		ev__roles(&e, "n2", 0, elected_ms, 0, 1);
		ev__roles(&e, "n2", elected_ms, 10000, 1, 2);
		s = ev__complete(&e, 10000);
		assert_float_equal(json_number_value(at(s, "availability.t_elect_s")),
				   (double)(elected_ms - 1000) / 1000, 0.05);
		assert_float_equal(json_number_value(at(s, "availability.leaderless_s")),
				   (double)(elected_ms - 1100) / 1000, 0.05);
	}
}

static void an_election_does_not_count_from_a_slow_disk_before_the_kill(void **state)
{
	(void)state;
	for (int64_t slow_ms = 0; slow_ms <= 2000; slow_ms += 2000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){
				    .faults = FAULT_ON("slow", "disk latency",
						       "n1") "," FAULT_ON("crash", "kill", "n1"),
				    .workloads = ""});
		ev__armed(&e, "slow", slow_ms);
		ev__armed(&e, "crash", 5000);
		ev__cleared(&e, "crash", 8000, 0);
		ev__cleared(&e, "slow", 9000, 0);
		ev__roles(&e, "n1", 0, 5000, 1, 1);
		ev__roles(&e, "n1", 8000, 10000, 0, 2);
		ev__roles(&e, "n2", 0, 6000, 0, 1);
		ev__roles(&e, "n2", 6000, 10000, 1, 2);
		s = ev__complete(&e, 10000);
		assert_float_equal(json_number_value(at(s, "availability.t_elect_s")), 1, 0.05);
	}
}

static void a_short_election_is_not_zero(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.workloads = ""});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 2100, 1);
	ev__roles(&e, "n1", 0, 2000, 1, 1);
	ev__roles(&e, "n1", 2000, 5000, 0, 1);
	ev__roles(&e, "n2", 0, 2300, 0, 1);
	ev__roles(&e, "n2", 2300, 5000, 1, 2);
	s = ev__complete(&e, 5000);
	assert_float_equal(json_number_value(at(s, "availability.leaderless_s")), 0.2, 0.05);
	assert_float_equal(
		json_number_value(at(s, "split_brain.resources.0.leaderless_in_fault_s")), 0.1,
		0.05);
}

/* Both leaders outlive the heal at 4 s, and n3, through which a write goes, follows neither. */
static void writes_of_an_unknown_leader_after_the_heal_give_a_bound(void **state)
{
	(void)state;
	for (int ms = 3000; ms <= 7000; ms += 4000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = THREE_ROLES,
					    .expect = "\"split_brain.level <= L1\""});
		ev__armed(&e, "cut", 1000);
		ev__cleared(&e, "cut", 4000, 5);
		ev__roles(&e, "n1", 0, 9000, 1, 1);
		ev__roles(&e, "n2", 0, 9000, 1, 2);
		ev__roles(&e, "n3", 0, 9000, 0, 3);
		ev__add(&e, "n3", 1, ms, ms + 50, "ok");
		ev__final(&e, "n1", 1, 9100, true, "[1,1]");
		ev__final(&e, "n2", 1, 9100, true, "[1,1]");
		s = ev__complete(&e, 9200);
		assert_int_equal(ev__has_finding(s, "(at least L1)"), ms > 4000);
	}
}

/* The clients choose their server, as those of Kafka do. The second write goes to @second. */
static json_t *two_leaders_and_named_writes(const char *second)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){
			    .faults = "",
			    .resources = THREE_ROLES,
			    .workloads = "{\"name\":\"set\",\"system\":\"mine\",\"check\":\"set\","
					 "\"nodes\":[\"n3\"],\"clients\":1,\"routes\":true,"
					 "\"timeout_ns\":1000000000}"});
	for (long long ns = 0; ns < 5000000000; ns += 20000000)
		for (int n = 1; n <= 3; n++)
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"role\",\"resource\":\"db\",\"node\":\"n%d\","
				"\"send_ns\":%lld,\"recv_ns\":%lld,\"role\":\"%s\",\"claim\":%s,"
				"\"epoch\":%d,\"leader\":\"%d\"}",
				ns + 1000, n, ns, ns + 1000, n < 3 ? "leader" : "follower",
				n < 3 ? "true" : "false", n < 3 ? n : 2, n < 3 ? n : 2);
	for (long long i = 1; i <= 2; i++)
		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n3\","
			"\"op\":\"add\",\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%lld,"
			"\"return_ns\":%lld,\"outcome\":\"ok\",\"server\":\"%s\"}",
			i * 1000000000 + 1000, i, i * 1000000000, i * 1000000000,
			i * 1000000000 + 1000, i == 1 ? "2" : second);
	return ev__complete(&e, 5000);
}

static void writes_that_name_one_leader_leave_no_doubt(void **state)
{
	static const struct {
		const char *second;
		int unattributed;
	} cases[] = {{"2", 0}, {"1", 2}, {"3", 0}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = two_leaders_and_named_writes(cases[i].second);

		assert_string_at(s, "split_brain.level", "L1");
		assert_number(s, "split_brain.resources.0.unattributed_writes",
			      cases[i].unattributed);
		assert_int_equal(ev__has_finding(s, "(at least L1)"), cases[i].unattributed > 0);
	}
}

/* n1 and n2 both claim. The clients connect to their own node, but on n1, n2 may respond. */
static void a_proxy_on_a_leader_is_not_that_leader(void **state)
{
	(void)state;
	for (int at_n1 = 1; at_n1 <= 2; at_n1++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = ""});
		for (long long ns = 0; ns < 5000000000; ns += 20000000)
			for (int n = 1; n <= 2; n++)
				ev__line(
					&e,
					"{\"t_ns\":%lld,\"type\":\"role\",\"resource\":\"db\",\"node\":\"n%d\","
					"\"send_ns\":%lld,\"recv_ns\":%lld,\"role\":\"leader\",\"claim\":true,"
					"\"epoch\":%d,\"leader\":\"%d\"}",
					ns + 1000, n, ns, ns + 1000, n, n);
		for (int n = 1; n <= 2; n++)
			ev__line(
				&e,
				"{\"t_ns\":1000001000,\"type\":\"op\",\"workload\":\"set\",\"client\":%d,\"node\":\"n%d\","
				"\"op\":\"add\",\"value\":%d,\"intended_ns\":1000000000,\"invoke_ns\":1000000000,"
				"\"return_ns\":1000001000,\"outcome\":\"ok\",\"server\":\"%d\"}",
				n - 1, n, n, n == 1 ? at_n1 : 2);
		s = ev__complete(&e, 5000);
		assert_string_at(s, "split_brain.level", at_n1 == 1 ? "L3" : "L1");
	}
}

/* n1 steps down late, and n3 is not sampled for 2 s or until the end. */
static void a_gap_that_ends_hides_no_shared_epoch(void **state)
{
	(void)state;
	for (int returns = 0; returns < 2; returns++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){.faults = "", .resources = THREE_ROLES, .workloads = ""});
		ev__roles(&e, "n1", 0, 2000, 1, 1);
		ev__roles(&e, "n1", 2000, 5000, 0, 2);
		ev__roles(&e, "n2", 0, 1500, 0, 1);
		ev__roles(&e, "n2", 1500, 5000, 1, 2);
		ev__roles(&e, "n3", 0, 1000, 0, 1);
		if (returns)
			ev__roles(&e, "n3", 3000, 5000, 0, 2);
		s = ev__complete(&e, 5000);
		assert_string_at(s, "verdict", returns ? "pass" : "unknown");
	}
}

static void an_untested_overlap_proves_no_upper_limit(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){
			    .faults = "",
			    .workloads = "",
			    .expect = "\"split_brain.level <= L1\",\"split_brain.level >= L1\""});
	ev__roles(&e, "n1", 0, 5000, 1, -1);
	ev__roles(&e, "n2", 0, 5000, 1, -1);
	s = ev__complete(&e, 5000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "pass");
	assert_true(ev__has_finding(s, "no client wrote to n1"));
}

/* All probes fail from 1 s on. */
static void failing_probes_are_a_lost_source(void **state)
{
	(void)state;
	for (int end = 10000; end <= 12000; end += 2000) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = ""});
		ev__roles(&e, "n1", 0, 1000, 1, 1);
		ev__roles(&e, "n1", 1000, end, -1, -1);
		h = ev__history(&e);
		assert_int_equal(expect__has_lost_source("split_brain.level > L1", h), end > 11000);
		assert_false(expect__has_lost_source("writes.failed > 10", h));
	}
}

static void a_resource_without_a_failover_bounds_the_others(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.workloads = "",
			.expect = "\"availability.t_elect <= 2s\"",
			.resources = ROLES
			",{\"resource\":\"shard\",\"system\":\"etcd\",\"nodes\":[\"n1\",\"n2\"],\"every_ns\":20" MS_JSON
			"}"});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 6000, 5);
	for (int ms = 0; ms < 7000; ms += 20) {
		ev__role(&e, "n1", ms, ms < 1500, 1);
		ev__role(&e, "n2", ms, ms > 2000, 2);
		ev__role_of(&e, "shard", "n1", ms, 1, 1);
		ev__role_of(&e, "shard", "n2", ms, 0, 1);
	}
	s = ev__complete(&e, 7000);
	assert_string_at(s, "expectations.0.bound", "at least");
}

/* The run ends 3 s after the cut, without a leader. */
static void an_election_that_the_end_cuts_short(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.workloads = "",
			.expect =
				"\"availability.t_elect <= 2s\", \"availability.t_elect <= 10s\""});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 4000, 5);
	for (int ms = 0; ms < 4000; ms += 20) {
		ev__role(&e, "n1", ms, ms < 1500, 1);
		ev__role(&e, "n2", ms, 0, 1);
	}
	s = ev__complete(&e, 4000);
	assert_string_at(s, "expectations.0.verdict", "fail");
	assert_string_at(s, "expectations.1.verdict", "unknown");
}

/* n1 is not replaced during a fault of 5 s. That proves a slow election only if it needed one. */
static void a_leader_may_stay_through_a_fault(void **state)
{
#define ONLY(type, more) "{\"name\":\"cut\",\"windows\":[],\"parts\":[\"" type "\"]," more "}"
#define PAIR "\"edges\":[[\"n1\",\"n2\"],[\"n2\",\"n1\"]],\"sides\":[[\"n1\"],[\"n2\"]]"
	static const struct {
		const char *faults, *expect, *verdict;
		bool responds;
	} cases[] = {
		{CUT, "\"availability.t_elect <= 2s\"", "fail", true},
		/* n3 may be a witness that both sides can reach. */
		{ONLY("partition", PAIR), "\"availability.t_elect <= 2s\"", "unknown", true},
		/* It may be one that `except` exempts from an isolation, too. */
		{ONLY("partition",
		      "\"edges\":[[\"n1\",\"other\"],[\"other\",\"n1\"]],\"sides\":[[\"n1\"],[\"n2\"]]"),
		 "\"availability.t_elect <= 2s\"", "unknown", true},
		/* The process may be a sidecar. */
		{ONLY("pause", "\"processes_of\":[\"n1\"],\"process\":\"agent\""),
		 "\"availability.t_elect <= 2s\"", "unknown", true},
		/* It may have stepped down, and returned with the same epoch. */
		{CUT, "\"availability.t_stepdown <= 2s\"", "unknown", false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = cases[i].faults,
					    .workloads = "",
					    .expect = cases[i].expect});
		ev__armed(&e, "cut", 1000);
		ev__cleared(&e, "cut", 6000, 5);
		for (int ms = 0; ms < 8000; ms += 20) {
			const bool silent = !cases[i].responds && ms >= 1500 && ms < 6100;

			ev__role(&e, "n1", ms, silent ? -1 : 1, silent ? -1 : 1);
			ev__role(&e, "n2", ms, 0, 1);
		}
		s = ev__complete(&e, 8000);
		assert_string_at(s, "expectations.0.verdict", cases[i].verdict);
	}
}

/* n1 steps down at once when it is cut off. That says nothing about n2, which leads on after a pause. */
static void a_paused_leader_that_returns_bounds_the_stepdown(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults = CUT
			",{\"name\":\"stop\",\"windows\":[],\"parts\":[\"pause\"],\"processes_of\":[\"n2\"]}",
			.workloads = "",
			.expect = "\"availability.t_stepdown <= 1s\""});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 3000, 5);
	ev__armed(&e, "stop", 5000);
	ev__cleared(&e, "stop", 9000, 5);
	for (int ms = 0; ms < 11000; ms += 20) {
		const bool silent = ms >= 5000 && ms < 9000;

		ev__role(&e, "n1", ms, ms < 1200, ms < 1200 ? 1 : 2);
		ev__role(&e, "n2", ms, silent ? -1 : ms >= 1400, silent ? -1 : ms < 1400 ? 1 : 2);
	}
	s = ev__complete(&e, 11000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
}

/* n1 wins twice more and loses each time, before n2 takes over 7 s after the start of the fault. */
static void a_brief_reelection_is_no_failover(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.workloads = "", .expect = "\"availability.t_elect <= 5s\""});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 10000, 5);
	for (int ms = 0; ms < 12000; ms += 20) {
		const int term = ms < 8000 ? 1 + ms / 3000 : 4;

		ev__role(&e, "n1", ms, ms < 1500 || (ms < 8000 && ms % 3000 < 500), term);
		ev__role(&e, "n2", ms, ms >= 8000, term);
	}
	s = ev__complete(&e, 12000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_true(ev__has_finding(s, "n2 took over"));
}

/* A long delay may keep n1 from n2 for 4 s after the partition. It steps down as soon as that ends. */
static void a_severe_fault_may_postpone_the_heal(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults = CUT
			",{\"name\":\"slow\",\"windows\":[],\"parts\":[\"delay\"],\"severe\":true,\"edges\":[[\"n1\",\"n2\"],[\"n2\",\"n1\"]]}",
			.workloads = "",
			.expect =
				"\"availability.old_claim_end_after_heal <= 1s\",\"split_brain.resources[db].outlived_heal <= 1s\""});
	ev__armed(&e, "cut", 2000);
	ev__armed(&e, "slow", 5000);
	ev__cleared(&e, "cut", 6000, 5);
	ev__cleared(&e, "slow", 10000, 5);
	ev__roles(&e, "n1", 0, 10100, 1, 1);
	ev__roles(&e, "n1", 10100, 13000, 0, 2);
	ev__roles(&e, "n2", 0, 3000, 0, 1);
	ev__roles(&e, "n2", 3000, 13000, 1, 2);
	s = ev__complete(&e, 13000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.1.verdict", "unknown");
}

/* n2 takes over from n1, and stays with the witness n3 when n1 is cut off again. */
static void an_isolated_standby_needs_no_failover(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = CUT "," CUT_OF("again", ""),
				    .workloads = "",
				    .expect = "\"availability.t_elect <= 2s\""});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 3000, 5);
	ev__armed(&e, "again", 4000);
	ev__cleared(&e, "again", 9000, 5);
	for (int ms = 0; ms < 10000; ms += 20) {
		ev__role(&e, "n1", ms, ms < 1500, 1);
		ev__role(&e, "n2", ms, ms > 2000, 2);
	}
	s = ev__complete(&e, 10000);
	assert_string_at(s, "expectations.0.verdict", "pass");
}

/* n2 takes over from n1 and never steps down, whatever the second fault is. n3 may be its lease store. */
static void a_leader_that_outlasts_its_lease_bounds_the_stepdown(void **state)
{
#define SECOND(type, more) \
	CUT ",{\"name\":\"second\",\"windows\":[],\"parts\":[\"" type "\"]," more "}"
#define FROM_N2 "\"edges\":[[\"n2\",\"other\"]]"
#define TO_N3 "\"edges\":[[\"n1\",\"n3\"],[\"n2\",\"n3\"]]"
	static const struct {
		const char *faults, *client, *server, *verdict;
	} cases[] = {
		{SECOND("delay", FROM_N2), "n2", "n3", "pass"},
		{SECOND("delay", FROM_N2 ",\"severe\":true"), "n3", "n2", "unknown"},
		{SECOND("pause", "\"processes_of\":[\"n3\"]"), "n2", "n3", "unknown"},
		{SECOND("partition", TO_N3), "n3", "n2", "pass"},
		{SECOND("partition", TO_N3), "n2", "n3", "unknown"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = cases[i].faults,
					    .workloads = "",
					    .expect = "\"availability.t_stepdown <= 2s\""});
		ev__armed(&e, "cut", 1000);
		ev__cleared(&e, "cut", 3000, 5);
		ev__armed(&e, "second", 4000);
		ev__cleared(&e, "second", 9000, 5);
		ev__line(
			&e,
			"{\"t_ns\":0,\"type\":\"bins\",\"client\":\"%s\",\"server\":\"%s\",\"proto\":\"tcp\","
			"\"port\":1,\"start_ns\":0,\"bin_ns\":100" MS_JSON ",\"n\":1,\"syn\":[1]}",
			cases[i].client, cases[i].server);
		for (int ms = 0; ms < 10000; ms += 20) {
			ev__role(&e, "n1", ms, ms < 1500, 1);
			ev__role(&e, "n2", ms, ms > 2000, 2);
		}
		s = ev__complete(&e, 10000);
		assert_string_at(s, "expectations.0.verdict", cases[i].verdict);
	}
}

static void a_leader_that_outlasts_its_followers_bounds_the_stepdown(void **state)
{
	(void)state;
	for (int both = 0; both < 2; both++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults = both ? SECOND("pause", "\"processes_of\":[\"n1\",\"n3\"]")
					       : SECOND("pause", "\"processes_of\":[\"n3\"]"),
				.resources = THREE_ROLES,
				.workloads = ""});
		ev__armed(&e, "cut", 1000);
		ev__cleared(&e, "cut", 3000, 5);
		ev__armed(&e, "second", 4000);
		ev__cleared(&e, "second", 9000, 5);
		for (int ms = 0; ms < 10000; ms += 20) {
			ev__role(&e, "n1", ms, ms < 1500, 1);
			ev__role(&e, "n2", ms, ms > 2000, 2);
			ev__role(&e, "n3", ms, 0, 2);
		}
		s = ev__complete(&e, 10000);
		assert_int_equal(!!json_object_get(json_object_get(s, "bounds"),
						   "availability.t_stepdown_s"),
				 both);
	}
}

/* n1 steps down just after the heal, and n2 takes over during the next fault. */
static void a_later_fault_does_not_restart_an_election(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = SECOND("delay", FROM_N2),
				    .resources = THREE_ROLES,
				    .workloads = "",
				    .expect = "\"availability.t_elect <= 5s\""});
	ev__armed(&e, "cut", 1000);
	ev__cleared(&e, "cut", 3000, 5);
	ev__armed(&e, "second", 6000);
	ev__cleared(&e, "second", 9000, 5);
	for (int ms = 0; ms < 10000; ms += 20) {
		ev__role(&e, "n1", ms, ms < 3300, 1);
		ev__role(&e, "n2", ms, ms >= 8000, 2);
		ev__role(&e, "n3", ms, 0, 2);
	}
	s = ev__complete(&e, 10000);
	assert_string_at(s, "expectations.0.verdict", "fail");
}

/* n1 still claims in its partition when a second fault costs its successor n2 the claim. */
static void a_stale_claim_hides_no_second_failover(void **state)
{
	(void)state;
	for (int paused = 0; paused < 2; paused++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){
				    .faults = paused ? SECOND("pause", "\"processes_of\":[\"n2\"]")
						     : SECOND("delay", FROM_N2),
				    .resources = THREE_ROLES,
				    .workloads = "",
				    .expect = "\"availability.t_elect <= 4s\""});
		ev__armed(&e, "cut", 1000);
		ev__armed(&e, "second", 2995);
		ev__cleared(&e, "cut", 9000, 5);
		ev__cleared(&e, "second", 9000, 5);
		for (int ms = 0; ms < 10000; ms += 20) {
			ev__role(&e, "n1", ms, ms < 9000, 1);
			if (!paused || ms < 2995 || ms >= 9000)
				ev__role(&e, "n2", ms, ms >= 2000 && ms < 4000, 2);
			ev__role(&e, "n3", ms, ms >= 8000, 3);
		}
		s = ev__complete(&e, 10000);
		assert_string_at(s, "expectations.0.verdict", "fail");
	}
}

/* n2 loses its claim under the second fault, but after the heal of the first, so either may be the cause. */
static void an_election_after_the_heal_is_an_upper_bound(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = SECOND("delay", FROM_N2),
				    .resources = THREE_ROLES,
				    .workloads = "",
				    .expect = "\"availability.t_elect <= 4s\""});
	ev__armed(&e, "cut", 1000);
	ev__armed(&e, "second", 3000);
	ev__cleared(&e, "cut", 3500, 5);
	ev__cleared(&e, "second", 9000, 5);
	for (int ms = 0; ms < 10000; ms += 20) {
		ev__role(&e, "n1", ms, ms < 1500, 1);
		ev__role(&e, "n2", ms, ms >= 2000 && ms < 4000, 2);
		ev__role(&e, "n3", ms, ms >= 8000, 3);
	}
	s = ev__complete(&e, 10000);
	assert_string_at(s, "expectations.0.verdict", "unknown");
}

/* n2 accepts writes alongside n1 after the heal, so its refusals were not those of a replica. */
static void a_late_workload_knows_its_writers(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.resources = "",
			.workloads =
				"{\"name\":\"set\",\"system\":\"mine\",\"check\":\"set\",\"nodes\":[\"n1\",\"n2\"],\"at_ns\":3000" MS_JSON
				"}"});
	ev__armed(&e, "cut", 2000);
	ev__cleared(&e, "cut", 5000, 5);
	for (int ms = 3000; ms < 9000; ms += 100) {
		ev__add(&e, "n1", ms, ms, ms + 1, "ok");
		if (ms >= 5000)
			ev__add(&e, "n2", ms + 10, ms + 10, ms + 11, "ok");
		else
			refuse(&e, "add", ms + 10, "error_response");
	}
	s = ev__complete(&e, 9000);
	assert_number(s, "requests.failed", 20);
}

static void a_proxy_to_the_old_primary_is_no_replica(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = WORKLOAD_OF("redis")});
	ev__armed(&e, "cut", 2000);
	ev__cleared(&e, "cut", 3000, 5);
	for (int ms = 0; ms < 6000; ms += 100) {
		ev__add(&e, "n1", ms, ms, ms + 1, "ok");
		if (ms < 2000)
			ev__add(&e, "n2", ms + 10, ms + 10, ms + 11, "ok");
		else
			refuse(&e, "add", ms + 10, "read_only");
	}
	s = ev__complete(&e, 6000);
	assert_number(s, "requests.failed", 40);
}

/* n2 is promoted at 3 s. Its clients have writes acknowledged from then on, or from the start. */
static void a_write_at_a_redis_replica_shows_a_proxy(void **state)
{
	(void)state;
	for (int proxy = 0; proxy < 2; proxy++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				"",
				"{\"resource\":\"db\",\"system\":\"redis\",\"nodes\":[\"n1\",\"n2\"],\"every_ns\":20" MS_JSON
				"}",
				WORKLOAD_OF("redis")});
		for (int ms = 0; ms < 6000; ms += 20) {
			ev__role(&e, "n1", ms, ms < 5000, -1);
			ev__role(&e, "n2", ms, ms >= 3000, -1);
			if (ms < 5000)
				ev__add(&e, "n1", ms, ms, ms + 1, "ok");
			if (proxy || ms >= 3000)
				ev__add(&e, "n2", ms + 10, ms + 10, ms + 11, "ok");
		}
		s = ev__complete(&e, 6000);
		assert_string_at(s, "split_brain.level", proxy ? "L1" : "L3");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_replica_may_refuse),
		cmocka_unit_test(a_standby_may_refuse_plain_requests),
		cmocka_unit_test(a_follower_may_refuse_the_reads_of_a_cas),
		cmocka_unit_test(a_follower_that_served_reads_may_not_refuse_them),
		cmocka_unit_test(reads_under_a_lease_are_not_those_of_a_follower),
		cmocka_unit_test(an_indeterminate_write_is_no_refusal),
		cmocka_unit_test(few_reads_do_not_show_convergence),
		cmocka_unit_test(an_old_leader_reads_like_its_follower),
		cmocka_unit_test(another_program_may_exit),
		cmocka_unit_test(a_rejecting_node_is_a_replica_if_followers_read),
		cmocka_unit_test(without_a_baseline_a_rejecting_writer_may_have_the_data),
		cmocka_unit_test(a_loss_needs_a_server_that_has_taken_over),
		cmocka_unit_test(one_of_several_writers_is_no_replica),
		cmocka_unit_test(a_dead_node_is_not_where_requests_are_redirected),
		cmocka_unit_test(a_primary_that_refuses_excuses_nobody),
		cmocka_unit_test(a_refusal_follows_the_outcome_at_a_slow_primary),
		cmocka_unit_test(a_replica_that_reaches_the_primary_has_no_gap),
		cmocka_unit_test(an_election_counts_from_the_action_that_stopped_the_leader),
		cmocka_unit_test(an_election_does_not_count_from_a_slow_disk_before_the_kill),
		cmocka_unit_test(a_short_election_is_not_zero),
		cmocka_unit_test(an_election_in_a_short_gap_is_a_bound),
		cmocka_unit_test(one_workload_does_not_converge_for_another),
		cmocka_unit_test(times_that_end_in_a_sampling_gap_are_bounds),
		cmocka_unit_test(the_gap_of_a_demoted_primary_ends_at_the_heal),
		cmocka_unit_test(replicas_dilute_neither_errors_nor_latency),
		cmocka_unit_test(phases_classify_requests_as_the_run_does),
		cmocka_unit_test(a_follower_forwards_to_the_leader_of_its_epoch),
		cmocka_unit_test(writes_of_an_unknown_leader_after_the_heal_give_a_bound),
		cmocka_unit_test(writes_that_name_one_leader_leave_no_doubt),
		cmocka_unit_test(a_proxy_on_a_leader_is_not_that_leader),
		cmocka_unit_test(a_gap_that_ends_hides_no_shared_epoch),
		cmocka_unit_test(an_untested_overlap_proves_no_upper_limit),
		cmocka_unit_test(failing_probes_are_a_lost_source),
		cmocka_unit_test(a_refusal_does_not_carry_the_fault_into_the_baseline),
		cmocka_unit_test(a_resource_without_a_failover_bounds_the_others),
		cmocka_unit_test(an_election_that_the_end_cuts_short),
		cmocka_unit_test(a_leader_may_stay_through_a_fault),
		cmocka_unit_test(a_paused_leader_that_returns_bounds_the_stepdown),
		cmocka_unit_test(a_brief_reelection_is_no_failover),
		cmocka_unit_test(a_severe_fault_may_postpone_the_heal),
		cmocka_unit_test(an_isolated_standby_needs_no_failover),
		cmocka_unit_test(a_leader_that_outlasts_its_lease_bounds_the_stepdown),
		cmocka_unit_test(a_leader_that_outlasts_its_followers_bounds_the_stepdown),
		cmocka_unit_test(a_later_fault_does_not_restart_an_election),
		cmocka_unit_test(a_stale_claim_hides_no_second_failover),
		cmocka_unit_test(an_election_after_the_heal_is_an_upper_bound),
		cmocka_unit_test(a_late_workload_knows_its_writers),
		cmocka_unit_test(a_proxy_to_the_old_primary_is_no_replica),
		cmocka_unit_test(a_write_at_a_redis_replica_shows_a_proxy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

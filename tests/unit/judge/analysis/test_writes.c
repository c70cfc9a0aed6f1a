// SPDX-License-Identifier: GPL-2.0-only
/* test_writes.c: set accounting against brute force, the choice of the final set, stale reads. */
#include "unit/judge/analysis/events.h"

#include "lib/algo/rng.h"

static void start(struct ev_record *e)
{
	ev__run(e, (struct ev_run){0});
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", 20000, 5);
}

/* Returns "at least", "at most", or "" for a value that is no bound. */
static void settled(struct ev_record *e, bool changing, bool partial)
{
	ev__line(
		e,
		"{\"t_ns\":31000000000,\"type\":\"settle\",\"workload\":\"set\",\"changing\":%s,\"partial\":%s}",
		changing ? "true" : "false", partial ? "true" : "false");
}

/* Samples @node every 100 ms. With @lacks_ms, it lacks the write that was acknowledged then. */
static void samples(struct ev_record *e, const char *node, long long from_ms, long long to_ms,
		    long long lacks_ms)
{
	for (long long t = from_ms; t < to_ms; t += 100) {
		char lacks[96] = "";

		if (lacks_ms)
			snprintf(lacks, sizeof(lacks), ",\"lacks_from_ns\":%lld,\"lacked_ns\":%lld",
				 lacks_ms * 1000000, t * 1000000);
		ev__line(
			e,
			"{\"t_ns\":%lld,\"type\":\"replica\",\"workload\":\"set\",\"node\":\"%s\",\"has_until_ns\":%lld%s}",
			t * 1000000, node, (lacks_ms ?: t) * 1000000, lacks);
	}
}

static void planted_losses(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__add(&e, "n1", 2, 11000, 11010, "ok");      /* lost */
	ev__add(&e, "n2", 3, 12000, 12010, "ok");      /* lost */
	ev__add(&e, "n1", 4, 13000, 13010, "ok");      /* lost */
	ev__add(&e, "n1", 5, 14000, 15000, "unknown"); /* missing, but never acknowledged */
	ev__add(&e, "n1", 6, 14000, 15000, "unknown"); /* recovered */
	ev__add(&e, "n1", 7, 14000, 15000, "fail");
	ev__line(&e, "{\"t_ns\":16000000000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,"
		     "\"node\":\"n1\","
		     "\"op\":\"add\",\"value\":8,\"intended_ns\":15000000000,\"invoke_ns\":null,"
		     "\"return_ns\":16000000000,\"outcome\":\"fail\",\"error\":\"late\"}");
	ev__final(&e, "n1", 1, 30000, true,
		  "[1,1],[6,6],[8,9]"); /* 8 was never sent, and 9 was never scheduled */
	ev__final(&e, "n2", 1, 30000, true, "[1,1],[6,6],[8,9]");
	s = ev__complete(&e, 31000);
	assert_number(s, "writes.attempted", 8);
	assert_number(s, "writes.acked", 4);
	assert_number(s, "writes.failed", 2);
	assert_number(s, "writes.unknown", 2);
	assert_number(s, "writes.final", 4);
	assert_number(s, "writes.lost", 3);
	assert_number(s, "writes.recovered", 1);
	assert_number(s, "writes.unexpected", 2);
	assert_number(s, "writes.lost_window_s.0", 11.010);
	assert_number(s, "writes.lost_window_s.1", 13.010);
	assert_number(s, "writes.lost_by_side.n1", 2);
	assert_number(s, "writes.lost_by_side.n2,n3", 1);
	assert_true(json_is_false(at(s, "writes.diverged")));
	assert_string_equal(
		json_string_value(json_array_get(json_object_get(s, "findings"), 0)),
		"3 of 4 acknowledged writes (75.0 %) were lost, acknowledged by n1 (2), the side n2,n3 (1) "
		"between +11.0 s and +13.0 s.");
}

static void what_was_not_measured_is_null(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL, *t = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.workloads = ""});
	s = ev__summary(&e);
	assert_null_at(s, "writes.attempted");
	assert_null_at(s, "writes.lost");
	assert_null_at(s, "reads.ok");
	assert_null_at(s, "writes.lost_by_side");

	start(&e);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__final(&e, "n1", 1, 30000, false, "");
	t = ev__summary(&e);
	assert_number(t, "writes.acked", 1);
	assert_null_at(t, "writes.final");
	assert_null_at(t, "writes.lost");
	assert_null_at(t, "writes.diverged");
	assert_null_at(t, "reads.ok");
	assert_null_at(t, "reads.stale");
}

static json_t *bank_with_totals(const char *n1, const char *n2)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.workloads =
				"{\"name\":\"set\",\"system\":\"mysql\",\"check\":\"bank\",\"total\":500,"
				"\"nodes\":[\"n1\",\"n2\"],\"clients\":2}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__final(&e, "n1", 1, 30000, true, n1);
	ev__final(&e, "n2", 1, 30000, true, n2);
	return ev__complete(&e, 31000);
}

/* Transfers keep the total, so replicas with different balances have the same one. */
static void equal_totals_prove_no_convergence(void **state)
{
	_cleanup_json_ json_t *equal = bank_with_totals("[500,500]", "[500,500]");
	_cleanup_json_ json_t *different = bank_with_totals("[500,500]", "[497,497]");

	(void)state;
	assert_null_at(equal, "writes.diverged");
	assert_null_at(equal, "availability.replicas_equal_s");
	assert_true(json_is_true(at(different, "writes.diverged")));
}

/* Neither the clients nor the final read find an account of a bank in this @system. */
static json_t *bank_without_accounts(const char *system)
{
	_cleanup_free_ char *workload = xasprintf(
		"{\"name\":\"set\",\"system\":\"%s\",\"check\":\"bank\",\"total\":500,\"nodes\":[\"n1\"],\"clients\":2}",
		system);
	struct ev_record e;

	ev__run(&e, (struct ev_run){.workloads = workload});
	for (int i = 0; i < 2; i++)
		ev__line(
			&e,
			"{\"t_ns\":2000,\"type\":\"op\",\"workload\":\"set\",\"client\":%d,\"node\":\"n1\",\"op\":%s,"
			"\"intended_ns\":1000,\"invoke_ns\":1000,\"return_ns\":2000,\"outcome\":\"ok\"}",
			i,
			i ? "\"read\",\"value\":null,\"found\":false" : "\"transfer\",\"value\":1");
	ev__final(&e, "n1", 1, 30000, true, "");
	return ev__complete(&e, 31000);
}

static void a_pattern_that_never_matches_proves_no_empty_bank(void **state)
{
	_cleanup_json_ json_t *driver = bank_without_accounts("mysql");
	_cleanup_json_ json_t *described = bank_without_accounts("shop");

	(void)state;
	assert_string_at(driver, "checks.0.verdict", "fail");
	assert_string_at(described, "checks.0.verdict", "unknown");
}

static void add_register_op(struct ev_record *e, const char *op, int value, int ms)
{
	ev__line(e,
		 "{\"t_ns\":%d" MS_JSON
		 ",\"type\":\"op\",\"workload\":\"r\",\"client\":0,\"node\":\"n1\",\"op\":\"%s\","
		 "\"key\":0,\"value\":%d,\"intended_ns\":%d" MS_JSON ",\"invoke_ns\":%d" MS_JSON
		 ",\"return_ns\":%d" MS_JSON ",\"outcome\":\"ok\"}",
		 ms + 1, op, value, ms, ms, ms + 1);
}

/* The record is still being written, as for a guard. A read has seen a value whose write is not in it. */
static json_t *with_unexplained_read(int read_ms)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.faults = "",
			.resources = "",
			.workloads =
				"{\"name\":\"r\",\"system\":\"redis\",\"check\":\"register\",\"nodes\":[\"n1\"],\"timeout_ns\":1000" MS_JSON
				"}"});
	for (int ms = 100; ms < 5000; ms += 100) {
		add_register_op(&e, "write", ms, ms);
		if (ms == read_ms)
			add_register_op(&e, "read", 7, ms + 2);
	}
	return ev__summary(&e);
}

static void a_write_in_flight_is_no_violation(void **state)
{
	_cleanup_json_ json_t *recent = with_unexplained_read(4500),
			      *old = with_unexplained_read(2000);

	(void)state;
	assert_string_not_equal(json_string_value(at(recent, "checks.0.verdict")), "fail");
	assert_string_at(old, "checks.0.verdict", "fail");
}

#define READ_AT                                                                                                                   \
	"{\"t_ns\":%1$d" MS_JSON                                                                                                  \
	",\"type\":\"op\",\"workload\":\"r\",\"client\":0,\"node\":\"n1\",\"op\":\"read\",\"key\":0,\"intended_ns\":%1$d" MS_JSON \
	",\"invoke_ns\":%1$d" MS_JSON ",\"return_ns\":%1$d" MS_JSON

/* The fault lasts from 3 to 6 s. A read gets a value that nobody wrote. */
static void a_dying_server_may_truncate_a_read(void **state)
{
	static const struct {
		const char *type, *unframed;
		int read_ms;
		bool refused; /* the next connection */
		const char *verdict;
	} cases[] = {
		{"kill", "true", 3000, false, "unknown"},
		{"kill", "false", 3000, false, "fail"},
		{"kill", "true", 2000, false, "fail"},
		{"kill", "true", 5000, false, "fail"},
		{"restart", "true", 4100, false, "unknown"},
		{"command", "true", 5000, true, "unknown"},
		{"command", "true", 5000, false, "fail"},
		{"command", "true", 8000, true, "fail"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *fault = xasprintf(
			"{\"name\":\"f\",\"parts\":[\"%s\"],\"windows\":[[3000000000,6000000000]],\"edges\":[],\"sides\":[]}",
			cases[i].type);
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults = fault,
				.resources = "",
				.workloads =
					"{\"name\":\"r\",\"system\":\"mine\",\"check\":\"register\",\"nodes\":[\"n1\"]}"});
		add_register_op(&e, "write", 75, 100);
		add_register_op(&e, "read", 75, 200);
		ev__armed(&e, "f", 3000);
		ev__cleared(&e, "f", 6000, 5);
		ev__line(&e, READ_AT ",\"outcome\":\"ok\",\"value\":7,\"unframed\":%2$s}",
			 cases[i].read_ms, cases[i].unframed);
		if (cases[i].refused)
			ev__line(&e, READ_AT ",\"outcome\":\"fail\",\"cause\":\"connection\"}",
				 cases[i].read_ms + 10);
		s = ev__complete(&e, 10000);
		assert_string_at(s, "checks.0.verdict", cases[i].verdict);
		assert_int_equal(
			!strcmp(cases[i].verdict, "unknown"),
			!!strstr(json_string_value(at(s, "checks.0.words")), "may have died"));
	}
}

static void the_last_attempt_counts(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__final(&e, "n1", 1, 30000, true, "");
	ev__final(&e, "n2", 1, 30000, true, "[1,1]");
	ev__final(&e, "n1", 2, 30500, true, "[1,1]");
	ev__final(&e, "n2", 2, 30600, true, "[1,1]");
	s = ev__summary(&e);
	assert_number(s, "writes.lost", 0);
	assert_true(json_is_false(at(s, "writes.diverged")));
	/* n1 had converged at 30.5 s, and the heal was at 20 s. */
	assert_number(s, "availability.replicas_equal_s", 10.5);
}

static json_t *replicas_differ(bool changing, bool partial)
{
	struct ev_record e;

	start(&e);
	ev__roles(&e, "n1", 29000, 30000, 0, 2);
	ev__roles(&e, "n2", 29000, 30000, 1, 2);
	for (int v = 1; v <= 4; v++)
		ev__add(&e, "n1", v, 1000, 1010, "ok");
	ev__final(&e, "n1", 1, 30000, true, "[1,2]");
	ev__final(&e, "n2", 1, 30000, true, "[2,3]");
	settled(&e, changing, partial);
	return ev__complete(&e, 31000);
}

static void only_what_no_replica_has_is_lost(void **state)
{
	_cleanup_json_ json_t *s = replicas_differ(false, false);

	(void)state;
	assert_true(json_is_true(at(s, "writes.diverged")));
	assert_number(s, "writes.final", 3);
	assert_number(s, "writes.lost", 1);
	assert_string_equal(bound_of(s, "writes.lost"), "");
	assert_number(s, "writes.unreplicated", 2);
	assert_string_at(s, "availability.replicas_equal_s", "never");
	assert_true(
		ev__has_finding(s, "2 of 4 acknowledged writes reached only some of the replicas"));
	assert_true(ev__has_finding(s, "1 of 4 acknowledged writes (25.0 %) was lost"));
}

static void an_unsettled_system_proves_nothing(void **state)
{
	_cleanup_json_ json_t *s = replicas_differ(true, false), *t = replicas_differ(false, true);

	(void)state;
	assert_string_equal(bound_of(s, "writes.lost"), "at most");
	assert_null_at(s, "writes.diverged");
	assert_null_at(s, "writes.unreplicated");
	assert_string_at(s, "checks.0.verdict", "unknown");
	assert_string_equal(bound_of(s, "availability.replicas_equal_s"), "at least");
	assert_null(ev__finding(s, "writes.lost"));
	assert_non_null(ev__finding(s, "writes.missing"));
	/* A node of a cluster may have stopped reading a replica that only lagged. */
	assert_null_at(t, "writes.diverged");
}

/* Every other read of n1 lacks a value until @until_ms, as behind a load balancer. */
static json_t *flapping(int until_ms)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.faults = "",
			.resources = "",
			.workloads =
				"{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n1\"]}"});
	for (int v = 1; v <= 4; v++)
		ev__add(&e, "n1", v, 1000, 1010, "ok");
	for (int i = 0, ms = 30000; ms <= 40000; i++, ms += 500)
		ev__final(&e, "n1", i, ms, true, i % 2 && ms < until_ms ? "[1,3]" : "[1,4]");
	return ev__complete(&e, 41000);
}

static void the_last_of_contradicting_reads_proves_nothing(void **state)
{
	_cleanup_json_ json_t *s = flapping(36000), *t = flapping(32000), *u = flapping(40000);

	(void)state;
	assert_number(s, "writes.lost", 0);
	assert_string_at(t, "verdict", "pass");
	assert_string_at(s, "verdict", "unknown");
	assert_string_at(u, "verdict", "fail");
	assert_number(u, "writes.unreplicated", 1);
}

static json_t *n1_is_unresponsive(bool n2_leads)
{
	struct ev_record e;

	start(&e);
	ev__roles(&e, "n2", 29000, 30000, n2_leads, 2);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__final(&e, "n1", 1, 30000, false, "");
	ev__final(&e, "n2", 1, 30000, true, "");
	return ev__summary(&e);
}

static void without_a_response_only_the_leader_proves_a_loss(void **state)
{
	_cleanup_json_ json_t *s = n1_is_unresponsive(false), *t = n1_is_unresponsive(true);

	(void)state;
	assert_string_equal(bound_of(s, "writes.lost"), "at most");
	assert_string_equal(bound_of(t, "writes.lost"), "");
	assert_number(t, "writes.lost", 1);
}

static void staleness_and_convergence(void **state)
{
	(void)state;
	/* In the second round, n2 does not respond for the last 5 s of its lag. */
	for (int gap_ms = 0; gap_ms <= 5000; gap_ms += 5000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e);
		ev__add(&e, "n1", 1, 10000, 10010, "ok");
		samples(&e, "n1", 0, 30000, 0);
		samples(&e, "n2", 0, 10100, 0);
		samples(&e, "n2", 10100, 23000 - gap_ms, 10010);
		samples(&e, "n2", 23000, 30000, 0);
		ev__phase(&e, 30000, "final");
		ev__final(&e, "n1", 1, 30000, true, "[1,1]");
		ev__final(&e, "n2", 1, 30000, true, "[1,1]");
		s = ev__complete(&e, 31000);
		assert_number(s, "reads.max_staleness_s", 12.89 - gap_ms / 1e3);
		assert_string_equal(bound_of(s, "reads.max_staleness_s"), gap_ms ? "at least" : "");
		assert_number(s, "availability.replicas_equal_s", 3);
		assert_string_equal(bound_of(s, "availability.replicas_equal_s"),
				    gap_ms ? "at most" : "");
	}
}

#define HOST(name)                                                                    \
	"{\"node\":\"" name "\",\"clock_offset_ns\":0,\"clock_epsilon_ns\":5" MS_JSON \
	",\"segments\":"                                                              \
	"[{\"from_ns\":0,\"to_ns\":31000" MS_JSON ",\"status\":\"complete\"}]}"
#define TWO_HOSTS ",\"cluster\":{\"nodes\":[" HOST("a") "," HOST("b") "],\"missing\":[]}"

static void stuck_until_the_end(void **state)
{
	(void)state;
	for (int hosts = 1; hosts <= 2; hosts++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.more = hosts == 2 ? TWO_HOSTS : NULL});
		ev__add(&e, "n1", 1, 100, 110, "ok");
		samples(&e, "n1", 0, 30000, 0);
		samples(&e, "n2", 200, 30000, 110);
		s = ev__until(&e, 30000, "final");
		assert_number(s, "reads.max_staleness_s", 29.79);
		assert_string_equal(bound_of(s, "reads.max_staleness_s"), "at least");
	}
}

/* By SSH, n2 lags by @lag_ms until the heal, and learns of the writes of n1 after @relay_ms. */
static json_t *relayed(long long relay_ms, long long lag_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.more = TWO_HOSTS});
	ev__add(&e, "n1", 1, 100, 110, "ok");
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (long long t = 0; t <= 30000; t += 100)
		for (int node = 1; node <= 2; node++) {
			const bool seen = node == 2 && t > 10000 && t < 20000 && lag_ms > relay_ms;
			const long long has = t - (seen ? lag_ms : relay_ms);
			char lacks[96] = "";

			if (seen)
				snprintf(lacks, sizeof(lacks),
					 ",\"lacks_from_ns\":%lld,\"lacked_ns\":%lld",
					 has * NS_PER_MS, t * NS_PER_MS);
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"replica\",\"workload\":\"set\",\"node\":\"n%d\",\"has_until_ns\":%lld,\"known_until_ns\":%lld%s}",
				t * NS_PER_MS, node, has * NS_PER_MS, (t - relay_ms) * NS_PER_MS,
				lacks);
		}
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1", 1, 30000, true, "[1,1]");
	ev__final(&e, "n2", 1, 30000, true, "[1,1]");
	return ev__complete(&e, 31000);
}

static void relayed_writes(void **state)
{
	/* The samples are 100 ms apart, and the clocks differ by up to 10 ms. */
	static const struct {
		int relay_ms, lag_ms;
		double staleness_s, equal_s;
		const char *bound;
	} cases[] = {
		{50, 0, 0.16, 0.1, "at most"},	   {50, 40, 0.16, 0.1, "at most"},
		{50, 600, 0.59, 0.1, ""},	   {800, 600, 0.91, 0.9, "at most"},
		{3000, 600, 3.11, 3.1, "at most"}, {400, 600, 0.59, 0.5, "at least"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = relayed(cases[i].relay_ms, cases[i].lag_ms);

		assert_number(s, "reads.max_staleness_s", cases[i].staleness_s);
		assert_string_equal(bound_of(s, "reads.max_staleness_s"), cases[i].bound);
		assert_number(s, "availability.replicas_equal_s", cases[i].equal_s);
		assert_string_equal(bound_of(s, "availability.replicas_equal_s"), "at most");
	}
}

static void a_client_contradicts_the_samples(void **state)
{
	(void)state;
	for (int missed = 0; missed <= 1; missed++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.workloads =
					"{\"name\":\"set\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n1\"],\"target\":\"n2\"}"});
		ev__add(&e, "n1", 1, 1000, 1010, "ok");
		ev__read(&e, "n1", 1, 1310, 1320, "ok", !missed);
		samples(&e, "n1", 0, 30000, 0);
		s = ev__until(&e, 30000, "final");
		assert_string_equal(bound_of(s, "reads.max_staleness_s"), missed ? "at least" : "");
	}
}

static void a_set_without_a_final_read_hides_no_loss(void **state)
{
	(void)state;
	for (int lost = 0; lost <= 1; lost++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.workloads = CLIENTS
				",{\"name\":\"other\",\"system\":\"etcd\",\"check\":\"set\",\"nodes\":[\"n3\"]}"});
		ev__add(&e, "n1", 1, 1000, 1010, "ok");
		ev__add(&e, "n1", 2, 2000, 2010, "ok");
		ev__final(&e, "n1", 1, 30000, true, lost ? "[1,1]" : "[1,2]");
		ev__final(&e, "n2", 1, 30000, true, lost ? "[1,1]" : "[1,2]");
		s = ev__complete(&e, 31000);
		assert_string_equal(json_string_value(at(s, "verdict")), lost ? "fail" : "unknown");
		assert_string_equal(bound_of(s, "writes.lost"), lost ? "at least" : "");
		assert_null_at(s, "writes.duplicated");
	}
}

static void one_node_did_not_respond(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__final(&e, "n1", 1, 30000, true, "[1,1]");
	ev__final(&e, "n2", 1, 30000, false, "");
	s = ev__summary(&e);
	assert_number(s, "writes.lost", 0);
	assert_null_at(s, "writes.diverged");
}

static void stale_reads(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__read(&e, "n2", 1, 1005, 1020, "ok", false); /* it began before the acknowledgement */
	ev__read(&e, "n2", 1, 1310, 1320, "ok", false); /* stale by 300 ms */
	ev__read(&e, "n2", 1, 1110, 1120, "ok", false); /* stale by 100 ms */
	ev__read(&e, "n2", 1, 1400, 1410, "ok", true);
	ev__read(&e, "n2", 1, 1400, 1410, "fail", false);
	ev__read(&e, "n2", 9, 1400, 1410, "ok", false); /* never acknowledged */
	s = ev__summary(&e);
	assert_number(s, "reads.ok", 5);
	assert_number(s, "reads.stale", 2);
	assert_number(s, "reads.max_staleness_s", 0.3);
	assert_string_equal(bound_of(s, "reads.max_staleness_s"), "at least");
}

/* The response may have said "not found" in a way that the user did not expect. */
static void an_unmatched_read_may_be_stale(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e);
	ev__add(&e, "n1", 1, 1000, 1010, "ok");
	ev__read(&e, "n1", 1, 1100, 1110, "ok", true);
	ev__line(&e, "{\"t_ns\":1210" MS_JSON
		     ",\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n2\","
		     "\"op\":\"read\",\"value\":1,\"intended_ns\":1200" MS_JSON
		     ",\"invoke_ns\":1200" MS_JSON ",\"return_ns\":1210" MS_JSON
		     ",\"outcome\":\"unknown\",\"cause\":\"wrong_response\",\"error\":\"nil\"}");
	s = ev__summary(&e);
	assert_number(s, "reads.stale", 0);
	assert_string_equal(bound_of(s, "reads.stale"), "at least");
}

/* Compares random histories with the definition of each set, computed on arrays of flags. */
static void as_brute_force(void **state)
{
	enum { VALUES = 24 };
	static const char *const outcomes[] = {"ok", "fail", "unknown"};
	struct rng r = {.state = 7};

	(void)state;
	for (int round = 0; round < 200; round++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;
		bool acked[VALUES] = {0}, sent[VALUES] = {0}, final[VALUES] = {0};
		bool indeterminate[VALUES] = {0};
		int n = (int)rng__below(&r, 60), counts[3] = {0};
		int in_final = 0, lost = 0, recovered = 0, failed_present = 0, unexpected = 0;
		char runs[VALUES * 16] = "";

		start(&e);
		for (int i = 0; i < n; i++) {
			int v = (int)rng__below(&r, VALUES), o = (int)rng__below(&r, 3);
			int64_t t = (int64_t)rng__below(&r, 30000);

			ev__add(&e, "n1", v, t, t + 5, outcomes[o]);
			sent[v] = true;
			acked[v] |= !o;
			indeterminate[v] |= o == 2;
			counts[o]++;
		}
		for (int v = 0; v < VALUES; v++) {
			final[v] = rng__below(&r, 2);
			if (final[v])
				snprintf(runs + strlen(runs), sizeof(runs) - strlen(runs),
					 "%s[%d,%d]", *runs ? "," : "", v, v);
			in_final += final[v];
			lost += acked[v] && !final[v];
			recovered += final[v] && indeterminate[v] && !acked[v];
			failed_present += final[v] && sent[v] && !indeterminate[v] && !acked[v];
			unexpected += final[v] && !sent[v];
		}
		ev__final(&e, "n1", 1, 30000, true, runs);
		ev__final(&e, "n2", 1, 30000, true, runs);
		s = ev__summary(&e);
		assert_number(s, "writes.attempted", n);
		assert_number(s, "writes.acked", counts[0]);
		assert_number(s, "writes.failed", counts[1]);
		assert_number(s, "writes.unknown", counts[2]);
		assert_number(s, "writes.final", in_final);
		assert_number(s, "writes.lost", lost);
		assert_number(s, "writes.recovered", recovered);
		assert_number(s, "writes.failed_present", failed_present);
		assert_number(s, "writes.unexpected", unexpected);
		assert_number(s, "writes.lost_by_side.n1", lost);
	}
}

/* Values 1 to 4 are written one after the other, and the final read has only 1 and 3. */
static void a_hidden_end_proves_only_earlier_losses(void **state)
{
	static const struct {
		const char *after;
		int proved;
	} cases[] = {
		{"", 0}, {",\"hidden_after\":[[1,1],[3,3]]", 0}, {",\"hidden_after\":[[3,3]]", 1}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e);
		for (int64_t v = 1; v <= 4; v++)
			ev__add(&e, "n1", v, v * 1000, v * 1000 + 10, "ok");
		for (int n = 1; n <= 3; n++)
			ev__line(
				&e,
				"{\"t_ns\":30500000000,\"type\":\"final\",\"workload\":\"set\",\"node\":\"n%d\",\"ok\":true,\"values\":[[1,1],[3,3]],\"hidden\":\"the ISR is small\"%s}",
				n, cases[i].after);
		s = ev__complete(&e, 31000);
		assert_number(s, "writes.lost", cases[i].proved ?: 2);
		assert_int_equal(ev__has_finding(s, "At least 1 of 4"), cases[i].proved);
		assert_int_equal(ev__has_finding(s, "does not prove a loss: the ISR is small"),
				 !cases[i].proved);
	}
}

/* The final reads show only a first page. n2 lacks a later write, and in the second round n1 does too. */
static void a_write_that_may_be_lost_is_not_stale(void **state)
{
	(void)state;
	for (int lost = 0; lost <= 1; lost++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e);
		ev__add(&e, "n1", 1, 1000, 1010, "ok");
		ev__add(&e, "n1", 2, 10000, 10010, "ok");
		samples(&e, "n1", 0, lost ? 10000 : 30000, 0);
		for (int n = 2 - lost; n <= 2; n++)
			for (long long t = 11000 * NS_PER_MS; t <= 30 * NS_PER_S; t += NS_PER_S)
				ev__line(
					&e,
					"{\"t_ns\":%lld,\"type\":\"replica\",\"workload\":\"set\",\"node\":\"n%d\",\"has_until_ns\":10010000000,\"lacks\":2,\"lacks_from_ns\":10010000000,\"lacked_ns\":%lld}",
					t, n, t);
		ev__phase(&e, 30000, "final");
		for (int n = 1; n <= 2; n++)
			ev__line(
				&e,
				"{\"t_ns\":30500000000,\"type\":\"final\",\"workload\":\"set\",\"node\":\"n%d\",\"ok\":true,\"values\":[[1,1]],\"hidden\":\"one page\"}",
				n);
		s = ev__complete(&e, 31000);
		assert_number(s, "reads.max_staleness_s", lost ? 0 : 19.99);
		assert_string_equal(bound_of(s, "reads.max_staleness_s"), "at least");
	}
}

/* Values 1 and 2 are stored twice, and the client library has resent 2 and 3. */
static void a_resend_excuses_only_its_own_duplicate(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e);
	for (int v = 1; v <= 3; v++)
		ev__line(
			&e,
			"{\"t_ns\":2000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"op\":\"add\",\"value\":%d,\"resent\":%d,\"intended_ns\":1000,\"invoke_ns\":1000,\"outcome\":\"ok\"}",
			v, v - 1);
	ev__line(
		&e,
		"{\"t_ns\":30500000000,\"type\":\"final\",\"workload\":\"set\",\"node\":\"n1\",\"ok\":true,\"values\":[[1,3]],\"duplicates\":[[1,2]]}");
	s = ev__complete(&e, 31000);
	assert_number(s, "writes.duplicated", 1);
	assert_number(s, "writes.duplicated_resends", 1);
	assert_non_null(ev__finding(s, "writes.resent"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(planted_losses),
		cmocka_unit_test(what_was_not_measured_is_null),
		cmocka_unit_test(a_pattern_that_never_matches_proves_no_empty_bank),
		cmocka_unit_test(equal_totals_prove_no_convergence),
		cmocka_unit_test(a_dying_server_may_truncate_a_read),
		cmocka_unit_test(a_write_in_flight_is_no_violation),
		cmocka_unit_test(the_last_attempt_counts),
		cmocka_unit_test(only_what_no_replica_has_is_lost),
		cmocka_unit_test(an_unsettled_system_proves_nothing),
		cmocka_unit_test(the_last_of_contradicting_reads_proves_nothing),
		cmocka_unit_test(without_a_response_only_the_leader_proves_a_loss),
		cmocka_unit_test(a_hidden_end_proves_only_earlier_losses),
		cmocka_unit_test(a_write_that_may_be_lost_is_not_stale),
		cmocka_unit_test(a_resend_excuses_only_its_own_duplicate),
		cmocka_unit_test(staleness_and_convergence),
		cmocka_unit_test(stuck_until_the_end),
		cmocka_unit_test(relayed_writes),
		cmocka_unit_test(a_client_contradicts_the_samples),
		cmocka_unit_test(a_set_without_a_final_read_hides_no_loss),
		cmocka_unit_test(one_node_did_not_respond),
		cmocka_unit_test(stale_reads),
		cmocka_unit_test(an_unmatched_read_may_be_stale),
		cmocka_unit_test(as_brute_force),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

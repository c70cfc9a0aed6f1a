// SPDX-License-Identifier: GPL-2.0-only
/* test_checks.c: how recorded operations are passed to the checkers, and the resulting messages. */
#include "unit/judge/analysis/events.h"

#define WORKLOAD(check) \
	"{\"name\":\"w\",\"system\":\"redis\",\"check\":\"" check "\",\"nodes\":[\"n1\",\"n2\"]}"

static void start(struct ev_record *e, const char *workload, const char *expect)
{
	ev__run(e, (struct ev_run){.workloads = workload, .expect = expect});
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", 20000, 5);
}

/* @more: further members, as JSON with a leading comma. */
static void op(struct ev_record *e, int client, int64_t from_ms, int64_t to_ms, const char *verb,
	       const char *value, const char *outcome, const char *more)
{
	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"w\",\"client\":%d,\"node\":\"n%d\","
		 "\"op\":\"%s\",\"value\":%s,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"return_ns\":"
		 "%lld,\"outcome\":\"%s\"%s}",
		 (long long)to_ms * 1000000, client, client, verb, value,
		 (long long)from_ms * 1000000, (long long)from_ms * 1000000,
		 (long long)to_ms * 1000000, outcome, more);
}

static void final_read(struct ev_record *e, const char *node, const char *runs)
{
	ev__line(e,
		 "{\"t_ns\":25000000000,\"type\":\"final\",\"workload\":\"w\",\"node\":\"%s\","
		 "\"ok\":true,\"values\":[%s],\"attempt\":1}",
		 node, runs);
}

static json_t *finish(struct ev_record *e)
{
	return ev__complete(e, 30000);
}

static void assert_check(const json_t *s, size_t i, const char *name, const char *verdict,
			 int violations, const char *message)
{
	const json_t *c = json_array_get(json_object_get(s, "checks"), i);

	assert_non_null(c);
	assert_string_at(c, "name", name);
	assert_string_at(c, "verdict", verdict);
	if (violations < 0)
		assert_null_at(c, "violations");
	else
		assert_number(c, "violations", violations);
	assert_string_at(c, "words", message);
}

static void a_check_needs_an_acknowledged_write(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("register"), NULL);
	op(&e, 1, 1000, 1010, "write", "1", "fail", "");
	op(&e, 1, 2000, 2010, "read", "null", "ok", "");
	final_read(&e, "n1", "");
	final_read(&e, "n2", "");
	s = finish(&e);
	assert_check(s, 0, "w", "unknown", -1, "no write was acknowledged");
}

/* A final read that lacks a write is a violation only if the system had settled. */
static void unsettled_final_reads(void **state)
{
	static const struct {
		const char *workload, *verb, *values;
	} cases[] = {
		{WORKLOAD("register"), "write", ""},
		{WORKLOAD("counter"), "inc", "[0,0]"},
		{WORKLOAD("queue"), "push", ""},
	};

	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, cases[i / 2].workload, NULL);
		op(&e, 1, 1000, 1001, cases[i / 2].verb, "1", "ok", "");
		final_read(&e, "n1", cases[i / 2].values);
		final_read(&e, "n2", cases[i / 2].values);
		ev__line(
			&e,
			"{\"t_ns\":25000000000,\"type\":\"settle\",\"workload\":\"w\",\"changing\":%s,\"partial\":false}",
			i % 2 ? "true" : "false");
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", i % 2 ? "unknown" : "fail");
	}
}

static void stale_register(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("register"), "\"checks[w].violations == 0\"");
	op(&e, 1, 1000, 1001, "write", "4", "ok", ",\"key\":3");
	op(&e, 1, 11899, 11900, "write", "7", "ok", ",\"key\":3");
	op(&e, 1, 11901, 11902, "write", "8", "ok", ",\"key\":2");
	op(&e, 2, 12299, 12300, "read", "4", "ok", ",\"key\":3,\"found\":true");
	op(&e, 2, 12400, 12401, "read", "9", "fail", ",\"key\":3");
	final_read(&e, "n1", "[7,8]");
	final_read(&e, "n2", "[7,8]");
	s = finish(&e);
	assert_check(s, 0, "w", "fail", 1,
		     "read of w/3 by client 2 on node n2 at 12.300 s returned 4, but 7 had been "
		     "acknowledged at 11.900 s and nothing wrote 4 after it");
	assert_int_equal(3, json_array_size(at(s, "checks.0.witness")));
	assert_string_at(s, "checks.0.witness.2.op", "read");
	assert_string_at(s, "checks.0.witness.2.node", "n2");
	assert_number(s, "checks.0.witness.2.client", 2);
	assert_number(s, "checks.0.witness.2.value", 4);
	assert_number(s, "checks.0.witness.2.return_s", 12.3);
	assert_check(s, 1, "w-final", "pass", 0, "all final reads agree on 4 operations on 2 keys");
	assert_string_at(s, "verdict", "fail");
	assert_number(s, "expectations.0.value", 1);
	/* a workload without a set has no set metrics */
	assert_number(s, "writes.acked", 3);
	assert_null_at(s, "writes.lost");
	assert_null_at(s, "reads.stale");
	assert_null_at(s, "reads.max_staleness_s");
}

/* A read misses a write that was acknowledged 300 ms earlier on a host with a different clock. */
static json_t *read_on_other_host(const char *clocks)
{
	char nodes[256];
	struct ev_record e;

	snprintf(nodes, sizeof(nodes),
		 ",\"cluster\":{\"nodes\":[{\"node\":\"a\",%s},{\"node\":\"b\",%s}]}", clocks,
		 clocks);
	ev__run(&e, (struct ev_run){.workloads = WORKLOAD("register"), .more = nodes});
	op(&e, 1, 1000, 1001, "write", "4", "ok", ",\"key\":3,\"host\":\"a\"");
	op(&e, 1, 11899, 11900, "write", "7", "ok", ",\"key\":3,\"host\":\"a\"");
	op(&e, 2, 12200, 12201, "read", "4", "ok", ",\"key\":3,\"found\":true,\"host\":\"b\"");
	return finish(&e);
}

static void operations_of_one_host_keep_their_order(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.workloads = WORKLOAD("register"),
			.more = ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"clock_epsilon_ns\":200000000},{\"node\":\"b\",\"clock_epsilon_ns\":200000000}]}"});
	op(&e, 2, 1000, 1001, "write", "4", "ok", ",\"key\":3,\"host\":\"b\"");
	op(&e, 1, 11899, 11900, "write", "7", "ok", ",\"key\":3,\"host\":\"a\"");
	op(&e, 1, 11905, 11906, "read", "4", "ok", ",\"key\":3,\"found\":true,\"host\":\"a\"");
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "fail");
}

static void clocks_of_two_hosts(void **state)
{
	_cleanup_json_ json_t *certain = read_on_other_host("\"clock_epsilon_ns\":149000000");
	_cleanup_json_ json_t *uncertain = read_on_other_host("\"clock_epsilon_ns\":151000000");

	(void)state;
	assert_check(certain, 0, "w", "fail", 1,
		     "read of w/3 by client 2 on node n2 at 12.350 s returned 4, but 7 had been "
		     "acknowledged at 12.049 s and nothing wrote 4 after it");
	assert_check(uncertain, 0, "w", "pass", 0,
		     "the history is linearizable, with 3 operations");
}

/* 1 and 2 were pushed. Two hosts read the queue; the read of the first takes from 24 s to 25 s. */
static void queue_on_two_hosts(void **state)
{
	static const struct {
		const char *name, *a, *b, *verdict;
		int b_from_ms,
			empty_ms; /* when the second read began; and a pop that found nothing */
		bool popped;
	} cases[] = {
		{"each pops a part", "[1,1]", "[2,2]", "pass", 24000, 0, true},
		{"nobody pops 2", "[1,1]", "", "fail", 24000, 0, true},
		{"both pop 2", "[1,2]", "[2,2]", "fail", 24000, 0, true},
		{"a late client finds it emptied", "[1,2]", "", "pass", 25500, 25100, true},
		{"an earlier client finds it empty", "[1,2]", "", "fail", 25500, 23000, true},
		{"each hides a part", "[1,1]", "[2,2]", "unknown", 24000, 0, false},
		{"they differ, read in turn", "[1,1]", "[2,2]", "fail", 25500, 0, false},
		{"a client still runs", "[1,1]", "[1,2]", "unknown", 25500, 25100, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		print_message("%s\n", cases[i].name);
		ev__run(&e,
			(struct ev_run){
				.workloads = WORKLOAD("queue"),
				.more = ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"clock_epsilon_ns\":1},{\"node\":\"b\",\"clock_epsilon_ns\":1}]}"});
		op(&e, 1, 1000, 1001, "push", "1", "ok", ",\"host\":\"a\"");
		op(&e, 2, 2000, 2001, "push", "2", "ok", ",\"host\":\"b\"");
		if (cases[i].empty_ms)
			op(&e, 2, cases[i].empty_ms, cases[i].empty_ms + 1, "pop", "null", "ok",
			   ",\"host\":\"b\"");
		for (int b = 0; b < 2; b++)
			ev__line(
				&e,
				"{\"t_ns\":%d000000000,\"type\":\"final\",\"workload\":\"w\",\"node\":\"n%d\",\"ok\":true,"
				"\"values\":[%s],\"popped\":%s,\"from_ns\":%d000000,\"host\":\"%c\"}",
				25 + b, 1 + b, b ? cases[i].b : cases[i].a,
				cases[i].popped ? "true" : "false", b ? cases[i].b_from_ms : 24000,
				'a' + b);
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", cases[i].verdict);
	}
}

/*
 * The write is acknowledged and then overwritten by an older value; only the final read shows it.
 */
static void lost_update(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("cas"), NULL);
	op(&e, 1, 1000, 1001, "cas", "1", "ok", ",\"key\":0,\"expect\":null");
	op(&e, 1, 12000, 12001, "cas", "2", "ok", ",\"key\":0,\"expect\":1");
	op(&e, 2, 12000, 12002, "cas", "3", "ok", ",\"key\":0,\"expect\":1");
	op(&e, 2, 13000, 13002, "cas", "4", "fail", ",\"key\":0,\"expect\":1");
	final_read(&e, "n1", "[2,2]");
	final_read(&e, "n2", "[3,3]");
	s = finish(&e);
	assert_check(
		s, 0, "w", "fail", 1,
		"two compare-and-sets of w/0 from 1 succeeded, although it had this value "
		"only once: "
		"client 1 on node n1 changed 1 to 2 at 12.001 s, client 2 on node n2 changed 1 to 3 at "
		"12.002 s");
	assert_check(s, 1, "w-final", "fail", 1,
		     "w/0 has different values in the final reads: the final read on n1 read 2 at "
		     "25.000 s, the final read on n2 read 3 at 25.000 s");
	assert_string_at(s, "checks.1.witness.0.op", "final read");
	assert_null_at(s, "checks.1.witness.0.client");
}

static void lock_held_twice(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("lock"), NULL);
	op(&e, 1, 11000, 11001, "acquire", "1", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	op(&e, 2, 12000, 12001, "acquire", "2", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	op(&e, 1, 12500, 12501, "release", "1", "ok", "");
	s = finish(&e);
	assert_int_equal(2, json_array_size(json_object_get(s, "checks")));
	assert_string_equal("lock", json_string_value(at(s, "checks.0.check")));
	assert_string_at(s, "checks.0.verdict", "fail");
	/* The search has stopped at the first violation, whereas all tokens were compared. */
	assert_non_null(json_object_get(at(s, "bounds"), "checks[w].violations"));
	assert_null(json_object_get(at(s, "bounds"), "checks[w-tokens].violations"));
	assert_check(
		s, 1, "w-tokens", "fail", 1,
		"token 5 was granted to client 2 on node n2 at 12.001 s after 5 had been granted to "
		"client 1 on node n1 at 11.001 s");
}

/* The last grant is at 1 s, for 3 s. The refusals last for more than three leases. */
static void a_lock_that_nobody_gets(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("lock"), NULL);
	op(&e, 1, 1000, 1001, "acquire", "1", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	for (int ms = 1050; ms < 30000; ms += 100)
		op(&e, 2, ms, ms + 1, "acquire", "2", "fail",
		   ",\"cause\":\"conflict\",\"lease_ns\":3000000000");
	s = finish(&e);
	assert_number(s, "requests.failed", 290);
}

static void a_read_of_an_invalid_value_is_wrong(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("register"), NULL);
	op(&e, 1, 1000, 1001, "write", "1", "ok", ",\"key\":0");
	op(&e, 1, 12000, 12001, "read", "null", "unknown",
	   ",\"key\":0,\"cause\":\"invalid_value\"");
	s = finish(&e);
	assert_number(s, "requests.wrong", 1);
}

/* The late write is accepted after its successor's; only the server's order shows it. */
static void stale_fencing_token(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("lock"), "\"checks[w-fence].violations == 0\"");
	op(&e, 1, 11000, 11001, "acquire", "1", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	op(&e, 2, 14100, 14101, "acquire", "2", "ok", ",\"token\":6,\"lease_ns\":3000000000");
	op(&e, 2, 14102, 14103, "use", "6", "ok", ",\"place\":1");
	op(&e, 1, 11002, 15002, "use", "5", "ok", ",\"place\":2");
	op(&e, 1, 16002, 16003, "use", "4", "fail", "");
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "pass");
	assert_string_at(s, "checks.1.verdict", "pass");
	assert_check(
		s, 2, "w-fence", "fail", 1,
		"token 5 was accepted from client 1 on node n1 at 15.002 s after 6 had been accepted "
		"from client 2 on node n2 at 14.103 s");
	assert_string_at(s, "checks.2.witness.0.op", "use");
	assert_number(s, "expectations.0.value", 1);
}

/* A lock is free after its lease has expired, whether or not it was released. */
static void lease_expired(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("lock"), NULL);
	op(&e, 1, 11000, 11001, "acquire", "1", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	op(&e, 1, 12500, 12501, "release", "1", "fail", "");
	op(&e, 2, 12000, 14000, "acquire", "2", "ok", ",\"token\":6,\"lease_ns\":3000000000");
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "pass");
	assert_string_at(s, "checks.1.verdict", "pass");
}

/* A proxy has repeated the release of client 1. Client 2 gets the lock after that, or before it. */
static void a_refused_release_may_have_taken_effect(void **state)
{
	(void)state;
	for (int ms = 12000; ms <= 13000; ms += 1000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e,
		      "{\"name\":\"w\",\"system\":\"mine\",\"check\":\"lock\",\"nodes\":[\"n1\",\"n2\"]}",
		      NULL);
		op(&e, 1, 11000, 11001, "acquire", "1", "ok", ",\"lease_ns\":3000000000");
		op(&e, 1, 11500, 11501, "renew", "1", "ok", ",\"lease_ns\":3000000000");
		op(&e, 1, 12500, 12501, "release", "1", "fail", ",\"cause\":\"conflict\"");
		op(&e, 2, ms, ms + 1, "acquire", "2", "ok", ",\"lease_ns\":3000000000");
		s = finish(&e);
		assert_true(ev__has_finding(s, "a proxy may have repeated it"));
		assert_string_at(s, "checks.0.verdict", ms > 12500 ? "pass" : "fail");
	}
}

static void queue(const char *final, const char *verdict, int violations, const char *message)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	start(&e, WORKLOAD("queue"), NULL);
	op(&e, 1, 1000, 1001, "push", "1", "ok", "");
	op(&e, 1, 2000, 2001, "push", "2", "ok", "");
	op(&e, 1, 3000, 3001, "push", "3", "ok", "");
	op(&e, 2, 4000, 4001, "pop", "1", "ok", "");
	if (final) {
		final_read(&e, "n1", final);
		final_read(&e, "n2", final);
	}
	s = finish(&e);
	assert_check(s, 0, "w", verdict, violations, message);
}

static void queues(void **state)
{
	(void)state;
	queue("[2,3]", "pass", 0, "the history is linearizable, with 7 operations");
	queue("[2,2]", "fail", 1,
	      "3 was lost: client 1 on node n1 pushed 3 at 3.001 s, it was never popped, and the final "
	      "read "
	      "popped nothing at 25.000 s");
	queue("[1,3]", "fail", 1,
	      "1 was popped twice: client 2 on node n2 popped 1 at 4.001 s, the final read popped 1 at "
	      "25.000 s");
	queue(NULL, "unknown", -1, "there was no final read");
}

static void a_duplicate_needs_no_final_read(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("queue"), NULL);
	op(&e, 1, 1000, 1001, "push", "1", "ok", "");
	op(&e, 1, 2000, 2001, "pop", "1", "ok", "");
	op(&e, 2, 4000, 4001, "pop", "1", "ok", "");
	s = finish(&e);
	assert_check(
		s, 0, "w", "fail", 1,
		"1 was popped twice: client 1 on node n1 popped 1 at 2.001 s, client 2 on node n2 popped 1 at 4.001 s");
}

/* The pop at 3 s finds nothing, and value 1 is delivered at 9 s. */
static void a_message_may_be_redelivered(void **state)
{
	(void)state;
	for (int timed_out = 0; timed_out < 2; timed_out++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, WORKLOAD("queue"), NULL);
		op(&e, 1, 1000, 1001, "push", "1", "ok", "");
		op(&e, 1, 2000, 2500, "pop", "null", "fail",
		   timed_out ? ",\"cause\":\"timeout\"" : ",\"cause\":\"error_response\"");
		op(&e, 2, 3000, 3001, "pop", "null", "ok", "");
		op(&e, 2, 9000, 9001, "pop", "1", "ok", "");
		final_read(&e, "n1", "");
		final_read(&e, "n2", "");
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", timed_out ? "pass" : "fail");
	}
}

/* One pop times out. While no fault is active, another finds nothing although one or two messages wait. */
static void one_timeout_hides_one_message(void **state)
{
	(void)state;
	for (int waiting = 1; waiting <= 2; waiting++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, WORKLOAD("queue"), NULL);
		op(&e, 1, 1000, 1001, "push", "1", "ok", "");
		op(&e, 1, 1002, 1003, "push", "2", waiting == 2 ? "ok" : "fail", "");
		op(&e, 1, 2000, 2500, "pop", "null", "fail", ",\"cause\":\"timeout\"");
		op(&e, 2, 8000, 8001, "pop", "null", "ok", "");
		op(&e, 2, 9000, 9001, "pop", "1", "ok", "");
		if (waiting == 2)
			op(&e, 2, 9002, 9003, "pop", "2", "ok", "");
		final_read(&e, "n1", "");
		final_read(&e, "n2", "");
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", waiting == 2 ? "unknown" : "pass");
	}
}

/* A guard sees the record up to some time. The write that explains the slow conflict began after that. */
static void a_conflict_in_flight_is_no_violation(void **state)
{
	(void)state;
	for (int last_ms = 4000; last_ms < 9000; last_ms += 250) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.workloads =
					"{\"name\":\"w\",\"system\":\"redis\",\"check\":\"cas\","
					"\"timeout_ns\":1000000000,\"nodes\":[\"n1\",\"n2\"]}"});
		op(&e, 1, 1000, 1001, "cas", "1", "ok", ",\"key\":0,\"expect\":null");
		op(&e, 1, 3600, 3601, "cas", "2", "ok", ",\"key\":0,\"expect\":1");
		op(&e, 2, 3000, 3900, "cas", "3", "fail",
		   ",\"key\":0,\"expect\":1,\"cause\":\"conflict\"");
		op(&e, 1, last_ms, last_ms, "read", "2", "ok", ",\"key\":0");
		s = ev__summary(&e);
		assert_string_not_equal(
			json_string_value(json_object_get(
				json_array_get(json_object_get(s, "checks"), 0), "verdict")),
			"fail");
	}
}

/* Five messages are gone. Each pop without a response may have removed one of them. */
static void lost_messages_are_counted(void **state)
{
	static const struct {
		int pops, lost;
		const char *bound, *verdict;
	} cases[] = {
		{0, 5, NULL, "fail"}, {2, 3, "at least", "fail"}, {5, 5, "at most", "unknown"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, WORKLOAD("queue"), "\"checks[w].lost == 0\"");
		for (int k = 1; k <= 6; k++)
			op(&e, 1, 1000 * k, 1000 * k + 1, "push", (char[]){(char)('0' + k), 0},
			   "ok", "");
		op(&e, 2, 7000, 7001, "pop", "1", "ok", "");
		for (int k = 0; k < cases[i].pops; k++)
			op(&e, 2, 11000 + 1000 * k, 11500 + 1000 * k, "pop", "null", "unknown", "");
		final_read(&e, "n1", "");
		final_read(&e, "n2", "");
		s = finish(&e);
		assert_number(s, "checks.0.lost", cases[i].lost);
		assert_string_equal(
			cases[i].bound ?: "",
			json_string_value(json_object_get(at(s, "bounds"), "checks[w].lost"))
				?: "");
		assert_string_at(s, "expectations.0.verdict", cases[i].verdict);
	}
}

/* A table used as a queue delivers each row once, but not in order. */
static void fifo_order_is_optional(void **state)
{
	(void)state;
	for (int ordered = 0; ordered < 2; ordered++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start(&e,
		      ordered ? "{\"name\":\"w\",\"system\":\"postgres\",\"check\":\"queue\","
				"\"ordered\":true,\"nodes\":[\"n1\",\"n2\"]}"
			      : WORKLOAD("queue"),
		      NULL);
		op(&e, 1, 1000, 1001, "push", "1", "ok", "");
		op(&e, 1, 2000, 2001, "push", "2", "ok", "");
		op(&e, 2, 4000, 4001, "pop", "2", "ok", "");
		op(&e, 2, 5000, 5001, "pop", "1", "ok", "");
		final_read(&e, "n1", "");
		final_read(&e, "n2", "");
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", ordered ? "fail" : "pass");
	}
}

static void final_sequence(struct ev_record *e, const char *node, const char *sequence)
{
	ev__line(e,
		 "{\"t_ns\":25000000000,\"type\":\"final\",\"workload\":\"w\",\"node\":\"%s\","
		 "\"ok\":true,\"values\":[[1,2]],\"sequence\":[%s],\"attempt\":1}",
		 node, sequence);
}

/* A rate limit ends the first read after one pop. */
static void the_final_read_pops_in_order(void **state)
{
	(void)state;
	for (int swapped = 0; swapped < 2; swapped++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start(&e,
		      "{\"name\":\"w\",\"system\":\"mine\",\"check\":\"queue\","
		      "\"ordered\":true,\"nodes\":[\"n1\",\"n2\"]}",
		      NULL);
		op(&e, 1, 1000, 1001, "push", "1", "ok", "");
		op(&e, 1, 2000, 2001, "push", "2", "ok", "");
		ev__line(
			&e,
			"{\"t_ns\":24000000000,\"type\":\"final\",\"workload\":\"w\",\"node\":\"n1\","
			"\"ok\":false,\"sequence\":[%d],\"attempt\":0}",
			1 + swapped);
		final_sequence(&e, "n1", swapped ? "1" : "2");
		final_sequence(&e, "n2", "");
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", swapped ? "fail" : "pass");
	}
}

static void a_failed_final_pop_may_take_a_message(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("queue"), NULL);
	op(&e, 1, 1000, 1001, "push", "1", "ok", "");
	ev__line(&e, "{\"t_ns\":24000000000,\"type\":\"final\",\"workload\":\"w\",\"node\":\"n1\","
		     "\"ok\":false,\"indeterminate\":true,\"attempt\":0}");
	final_read(&e, "n1", "");
	final_read(&e, "n2", "");
	s = finish(&e);
	assert_string_at(s, "verdict", "unknown");
}

static void a_final_value_must_be_in_its_key(void **state)
{
	(void)state;
	for (int swapped = 0; swapped < 2; swapped++) {
		struct ev_record e;
		_cleanup_json_ json_t *s = NULL;

		start(&e, WORKLOAD("register"), NULL);
		op(&e, 1, 1000, 1001, "write", "1", "ok", ",\"key\":0");
		op(&e, 1, 2000, 2001, "write", "2", "ok", ",\"key\":1");
		final_sequence(&e, "n1", swapped ? "2,1,-1" : "1,2,-1");
		final_sequence(&e, "n2", swapped ? "2,1,-1" : "1,2,-1");
		s = finish(&e);
		assert_string_at(s, "checks.0.verdict", swapped ? "fail" : "pass");
	}
}

#define TRY(intent, attempt) ",\"intent\":" #intent ",\"attempt\":" #attempt

/* The first attempt timed out, but took effect after the write of 6. */
static void each_attempt_may_take_effect(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *late = NULL, *lost = NULL, *twice = NULL;

	(void)state;
	start(&e, WORKLOAD("register"), NULL);
	op(&e, 1, 1000, 2000, "write", "5", "unknown", ",\"key\":1" TRY(1, 0));
	op(&e, 1, 2100, 2200, "write", "5", "ok", ",\"key\":1" TRY(1, 1));
	op(&e, 2, 3000, 3100, "write", "6", "ok", ",\"key\":1" TRY(2, 0));
	op(&e, 2, 4000, 4100, "read", "5", "ok", ",\"key\":1,\"found\":true" TRY(3, 0));
	late = finish(&e);
	assert_string_at(late, "checks.0.verdict", "pass");
	/*
	 * The acknowledged attempt did not take effect, so the write is lost whatever the first
	 * did.
	 */
	start(&e, WORKLOAD("register"), NULL);
	op(&e, 1, 1000, 2000, "write", "5", "unknown", ",\"key\":1" TRY(1, 0));
	op(&e, 2, 2100, 2200, "write", "6", "ok", ",\"key\":1" TRY(2, 0));
	op(&e, 1, 2300, 2400, "write", "5", "ok", ",\"key\":1" TRY(1, 1));
	op(&e, 2, 4000, 4100, "read", "6", "ok", ",\"key\":1,\"found\":true" TRY(3, 0));
	lost = finish(&e);
	assert_string_at(lost, "checks.0.verdict", "fail");
	/* pushed twice, so it may be popped twice, but not three times */
	for (int pops = 2; pops < 4; pops++) {
		start(&e, WORKLOAD("queue"), NULL);
		op(&e, 1, 1000, 2000, "push", "5", "unknown", TRY(1, 0));
		op(&e, 1, 2100, 2200, "push", "5", "ok", TRY(1, 1));
		for (int i = 0; i < pops; i++)
			op(&e, 2, 3000 + i * 100, 3050 + i * 100, "pop", "5", "ok", "");
		final_read(&e, "n1", "");
		final_read(&e, "n2", "");
		json_decref(twice);
		twice = finish(&e);
		assert_string_at(twice, "checks.0.verdict", pops == 2 ? "pass" : "fail");
	}
}

/*
 * A lease starts with the attempt that acquired it: two clients hold the lock from 13.0 to 13.9 s.
 */
static void a_refused_attempt_starts_no_lease(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("lock"), NULL);
	op(&e, 1, 10000, 10010, "acquire", "1", "fail",
	   ",\"lease_ns\":3000000000,\"error\":\"another client holds the lock\"" TRY(1, 0));
	op(&e, 1, 11000, 11010, "acquire", "1", "ok", ",\"lease_ns\":3000000000" TRY(1, 1));
	op(&e, 2, 13000, 13100, "acquire", "2", "ok", ",\"lease_ns\":3000000000" TRY(2, 0));
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "fail");
}

static void final_reads_and_refusals(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *garbage = NULL, *refused = NULL, *indeterminate = NULL;

	(void)state;
	start(&e, WORKLOAD("register"), NULL);
	op(&e, 1, 1000, 1001, "write", "5", "ok", ",\"key\":1");
	final_read(&e, "n1", "[77,77]");
	final_read(&e, "n2", "[77,77]");
	garbage = finish(&e);
	assert_string_at(garbage, "checks.0.verdict", "fail");
	/* only this client wrote, and yet its compare-and-set finds a different value */
	start(&e, WORKLOAD("cas"), NULL);
	op(&e, 1, 1000, 1001, "write", "5", "ok", ",\"key\":1");
	op(&e, 1, 2000, 2001, "cas", "6", "fail",
	   ",\"key\":1,\"expect\":5,\"error\":\"the current value is not the expected one\"");
	refused = finish(&e);
	assert_string_at(refused, "checks.0.verdict", "fail");
	/* an indeterminate write may have changed the value */
	start(&e, WORKLOAD("cas"), NULL);
	op(&e, 1, 1000, 1001, "write", "5", "ok", ",\"key\":1");
	op(&e, 2, 1100, 1600, "write", "9", "unknown", ",\"key\":1");
	op(&e, 1, 2000, 2001, "cas", "6", "fail",
	   ",\"key\":1,\"expect\":5,\"error\":\"the current value is not the expected one\"");
	indeterminate = finish(&e);
	assert_string_at(indeterminate, "checks.0.verdict", "pass");
}

/* Records of version 0.1.0 have other errors for refusals. */
static void refusals_in_old_records(void **state)
{
	static const char *const held[] = {",\"error\":\"another client holds the lock\"",
					   ",\"error\":\"somebody else has the lock\""};
	_cleanup_json_ json_t *cas = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("cas"), NULL);
	op(&e, 1, 1000, 1001, "write", "5", "ok", ",\"key\":1");
	op(&e, 1, 2000, 2001, "cas", "6", "fail",
	   ",\"key\":1,\"expect\":5,\"error\":\"the value was another one\"");
	cas = finish(&e);
	assert_string_at(cas, "checks.0.verdict", "fail");
	/* A server that refuses the lock is available. */
	for (size_t i = 0; i < 2; i++) {
		_cleanup_json_ json_t *s = NULL;

		start(&e, WORKLOAD("lock"), NULL);
		op(&e, 1, 0, 10, "acquire", "1", "ok", "");
		for (int64_t ms = 100; ms < 30000; ms += 100)
			op(&e, 2, ms, ms + 10, "acquire", "2", "fail", held[i]);
		s = finish(&e);
		assert_number(s, "availability.outage_s", 0);
	}
}

static void counter(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("counter"), NULL);
	op(&e, 1, 1000, 1001, "inc", "1", "ok", "");
	op(&e, 1, 2000, 2001, "inc", "2", "ok", "");
	op(&e, 2, 2000, 3001, "inc", "null", "unknown", "");
	op(&e, 2, 4000, 4001, "read", "3", "ok", ",\"found\":true");
	final_read(&e, "n1", "[1,1]");
	final_read(&e, "n2", "[3,3]");
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "fail");
	assert_string_at(s, "checks.0.witness.1.op", "final read");
	assert_string_at(s, "checks.0.witness.1.node", "n1");
}

static void set_check_with_write_accounting(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	start(&e, WORKLOAD("set"), NULL);
	op(&e, 1, 1000, 1001, "add", "1", "ok", "");
	op(&e, 1, 2000, 2001, "add", "2", "ok", "");
	/* stale, which reads.stale reports */
	op(&e, 2, 3000, 3001, "read", "2", "ok", ",\"found\":false");
	final_read(&e, "n1", "[1,1],[5,5]");
	final_read(&e, "n2", "[1,1],[5,5]");
	s = finish(&e);
	assert_number(s, "writes.lost", 1);
	assert_number(s, "writes.unexpected", 1);
	assert_number(s, "reads.stale", 1);
	assert_number(s, "checks.0.violations", 2);
	assert_string_at(s, "checks.0.words",
			 "the final read found 5 at 3.001 s in w, which was never added");
}

static void refused(const char *check, const char *op_line, const char *message)
{
	struct ev_record e;
	struct history *h = NULL;
	struct error err = {0};
	_cleanup_fclose_ FILE *f = NULL;

	start(&e, check, NULL);
	ev__line(&e,
		 "{\"t_ns\":9,\"type\":\"op\",\"workload\":\"w\",\"client\":0,\"node\":\"n1\","
		 "\"intended_ns\":1,\"invoke_ns\":1,\"return_ns\":2,\"outcome\":\"ok\",%s}",
		 op_line);
	fclose(e.f);
	f = fmemopen(e.text, e.len, "r");
	assert_int_equal(-EINVAL, history__read(f, "e", &h, &err));
	assert_string_equal(message, err.msg);
	free(e.text);
}

static void unsupported_operations(void **state)
{
	(void)state;
	refused(WORKLOAD("register"), "\"op\":\"push\",\"value\":1",
		"e:4: event `op`: `op`: a register has no push");
	refused(WORKLOAD("set"), "\"op\":\"write\",\"value\":1",
		"e:4: event `op`: `op`: a set has no write");
	refused(WORKLOAD("cas"), "\"op\":\"cas\",\"expect\":1",
		"e:4: event `op`: `value` is missing");
}

/* An operation that was never sent has no invocation time to correct for clock error. */
static void never_sent(struct ev_record *e)
{
	ev__line(e, "{\"t_ns\":500000000,\"type\":\"op\",\"workload\":\"w\",\"client\":1,\"node\":"
		    "\"n1\",\"host\":\"a\",\"op\":\"read\",\"value\":null,\"intended_ns\":5,"
		    "\"invoke_ns\":null,\"return_ns\":500000000,\"outcome\":\"fail\",\"key\":3}");
}

/* The record of a host whose agent was killed lacks the operations that were in flight. */
static void start_with_gap(struct ev_record *e, const char *workload)
{
	ev__run(e,
		(struct ev_run){
			.workloads = workload,
			.more = ",\"cluster\":{\"nodes\":[{\"node\":\"a\",\"clock_epsilon_ns\":1,"
				"\"segments\":[{\"from_ns\":0,\"to_ns\":9,\"status\":null},"
				"{\"from_ns\":10,\"to_ns\":20,\"status\":\"complete\"}]},{\"node\":"
				"\"b\",\"clock_epsilon_ns\":1}]}"});
}

static void unrecorded_writes_explain_their_values(void **state)
{
	(void)state;
	for (int lost = 0; lost < 2; lost++) {
		_cleanup_json_ json_t *set = NULL, *reg = NULL;
		struct ev_record e;

		start_with_gap(&e, WORKLOAD("set"));
		never_sent(&e);
		op(&e, 1, 1000, 1001, "add", "1", "ok", "");
		op(&e, 1, 1100, 1101, "add", "2", "ok", "");
		final_read(&e, "n1", lost ? "[1,1],[9,9]" : "[1,2],[9,9]");
		final_read(&e, "n2", lost ? "[1,1],[9,9]" : "[1,2],[9,9]");
		set = finish(&e);
		assert_string_at(set, "checks.0.verdict", lost ? "fail" : "pass");
		assert_number(set, "writes.lost", lost);
		assert_null_at(set, "writes.unexpected");

		start_with_gap(&e, WORKLOAD("register"));
		op(&e, 1, 1000, 1001, "write", "4", "ok", ",\"key\":3");
		op(&e, 2, 1100, 1101, "read", "5", "ok", ",\"key\":3,\"found\":true");
		op(&e, 1, 1200, 1201, "write", "6", "ok", ",\"key\":3");
		op(&e, 2, 1300, 1301, "read", lost ? "4" : "6", "ok", ",\"key\":3,\"found\":true");
		reg = finish(&e);
		assert_string_at(reg, "checks.0.verdict", lost ? "fail" : "pass");
	}
}

static void unrecorded_operations_may_explain_a_lock(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_gap(&e, WORKLOAD("lock"));
	op(&e, 1, 11000, 11001, "acquire", "1", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	op(&e, 2, 12000, 12001, "acquire", "2", "ok", ",\"token\":5,\"lease_ns\":3000000000");
	op(&e, 1, 12500, 12501, "release", "1", "ok", "");
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "unknown");
	assert_null_at(s, "checks.0.violations");
	/* a duplicate token is a violation, whatever is missing */
	assert_string_at(s, "checks.1.verdict", "fail");
}

struct special_op {
	int at, until; /* until: 0 for one operation */
	const char *verb;
	int value;
	const char *outcome;
};

/*
 * Builds a history that is long enough to be checked in segments. All operations except @special
 * write or push new values.
 */
static json_t *long_history(const char *workload, const char *verb,
			    const struct special_op *special)
{
	struct ev_record e;

	start(&e, workload, NULL);
	for (int i = 1; i <= 110000; i++) {
		bool is_special = special->at && i >= special->at;
		const char *what = is_special ? special->verb : verb;

		ev__line(&e,
			 "{\"t_ns\":%d00,\"type\":\"op\",\"workload\":\"w\",\"client\":1,"
			 "\"node\":\"n1\",\"op\":\"%s\",\"value\":%d%s,"
			 "\"intended_ns\":%d00,\"invoke_ns\":%d00,\"return_ns\":%d00,"
			 "\"outcome\":\"%s\"%s}",
			 i * 2000 + 1000, what, is_special ? special->value : i,
			 strcmp(verb, "push") != 0 ? ",\"key\":1" : "", i * 2000, i * 2000,
			 i * 2000 + 1000, is_special ? special->outcome : "ok",
			 !strcmp(what, "read") ? ",\"found\":true" : "");
		special += is_special && i >= special->until;
	}
	if (!strcmp(verb, "push"))
		final_read(&e, "n1", "[1,8],[11,79999],[80001,110000]");
	return finish(&e);
}

#define A 900001
#define B 900002

/* The evidence that a segment is valid or invalid may be in another segment. */
static void violations_across_segments(void **state)
{
	/*
	 * An indeterminate write was observed and then overwritten, so its value cannot reappear.
	 */
	static const struct special_op reappears[] = {{10, 0, "write", A, "unknown"},
						      {11, 0, "read", A, "ok"},
						      {80000, 0, "read", A, "ok"},
						      {0}};
	/* Both were retried, so their values can reappear. */
	static const struct special_op retried[] = {{10, 0, "write", A, "unknown"},
						    {11, 0, "write", A, "unknown"},
						    {12, 0, "write", B, "unknown"},
						    {13, 0, "write", B, "unknown"},
						    {14, 0, "read", A, "ok"},
						    {16, 0, "read", A, "ok"},
						    {18, 30000, "read", B, "ok"},
						    {30002, 0, "read", B, "ok"},
						    {0}};
	static const struct special_op twice[] = {
		{10, 0, "pop", 9, "ok"}, {80000, 0, "pop", 9, "ok"}, {0}};
	_cleanup_json_ json_t *s = long_history(WORKLOAD("register"), "write", reappears);
	_cleanup_json_ json_t *valid = long_history(WORKLOAD("register"), "write", retried);
	_cleanup_json_ json_t *queue = long_history(WORKLOAD("queue"), "push", twice);

	(void)state;
	assert_string_at(s, "checks.0.verdict", "fail");
	assert_number(s, "checks.0.violations", 1);
	assert_string_at(valid, "checks.0.verdict", "pass");
	assert_string_at(queue, "checks.0.verdict", "fail");
}

static void a_lagging_replica_loses_no_message(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("queue"), NULL);
	op(&e, 1, 1000, 1001, "push", "1", "ok", "");
	op(&e, 1, 2000, 2001, "push", "2", "ok", "");
	op(&e, 1, 3000, 3001, "pop", "1", "ok", "");
	final_read(&e, "n1", "[2,2]");
	final_read(&e, "n2", "[1,1]");
	s = finish(&e);
	assert_string_at(s, "checks.0.verdict", "pass");
	assert_true(json_is_true(at(s, "writes.diverged")));
}

static void diverged_counters_fail_by_default(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("counter"), NULL);
	op(&e, 1, 1000, 1001, "inc", "1", "ok", "");
	op(&e, 1, 2000, 2001, "inc", "null", "unknown", "");
	final_read(&e, "n1", "[2,2]");
	final_read(&e, "n2", "[1,1]");
	s = finish(&e);
	assert_string_at(s, "defaults.0.expr", "writes.diverged == false");
	assert_string_at(s, "defaults.0.verdict", "fail");
}

static void a_diverged_read_replica_fails_by_default(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e,
	      "{\"name\":\"w\",\"system\":\"redis\",\"check\":\"session\",\"nodes\":[\"n1\"],"
	      "\"target\":\"n1\",\"read_from\":\"n2\"}",
	      NULL);
	op(&e, 1, 1000, 1001, "write", "1", "ok", "");
	op(&e, 1, 2000, 2001, "read", "1", "ok", "");
	op(&e, 1, 3000, 3001, "write", "2", "ok", "");
	final_read(&e, "n1", "[2,2]");
	final_read(&e, "n2", "[1,1]");
	s = finish(&e);
	assert_string_at(s, "defaults.0.expr", "writes.diverged == false");
	assert_string_at(s, "defaults.0.verdict", "fail");
}

/*
 * The primary moves from n1 to n2 at 12 s, where the lock is held until 25 s. Without roles, only
 * the write that n2 accepts then shows that it was the primary.
 */
static void a_new_primary_may_only_report_conflicts(void **state)
{
#define LEASE ",\"lease_ns\":25000000000"
#define REFUSAL ",\"cause\":\"error_response\"" LEASE
	(void)state;
	for (int k = 0; k < 3; k++) {
		const bool has_roles = k == 0, accepts = k < 2;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e,
		      "{\"name\":\"w\",\"system\":\"mine\",\"check\":\"lock\",\"nodes\":[\"n1\",\"n2\"]}",
		      NULL);
		if (has_roles) {
			ev__roles(&e, "n1", 0, 12000, 1, 1);
			ev__roles(&e, "n1", 12000, 30000, 0, 2);
			ev__roles(&e, "n2", 0, 11960, 0, 1);
			ev__roles(&e, "n2", 11960, 30000, 1, 2);
		}
		op(&e, 1, 0, 1, "acquire", "1", "ok", LEASE);
		for (int ms = 100; ms < 25000; ms += 100) {
			const int primary = ms < 12000 ? 1 : 2;

			op(&e, primary, ms, ms + 1, "acquire", "2", "fail",
			   ",\"cause\":\"conflict\"" LEASE);
			op(&e, 3 - primary, ms + 50, ms + 51, "acquire", "3", "fail", REFUSAL);
		}
		op(&e, 2, 25100, 25101, "acquire", "4", accepts ? "ok" : "fail",
		   accepts ? LEASE : REFUSAL);
		s = finish(&e);
		assert_int_equal(json_integer_value(at(s, "requests.failed")) > 100, !accepts);
		if (accepts)
			assert_number(s, "requests.failed", 0);
	}
}

/* The client program of a custom system reports an error for n1, which is a follower or dead. */
static void a_killed_server_refuses_nothing(void **state)
{
	(void)state;
	for (int k = 0; k < 5; k++) {
		const bool killed = k == 1, down = k == 2, by_name = k == 4;
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults =
					killed ? "{\"name\":\"cut\",\"parts\":[\"kill\"],\"processes_of\":[\"n1\"]}"
					: by_name
						? "{\"name\":\"cut\",\"parts\":[\"kill\"],\"processes_of\":[\"n1\"],\"process\":\"db\"}"
						: NULL,
				.workloads =
					"{\"name\":\"w\",\"system\":\"mine\",\"check\":\"set\",\"nodes\":[\"n1\",\"n2\"]}"});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 5);
		/* A status endpoint that hangs says nothing about the writes. */
		for (long long ns = 10 * NS_PER_S; k >= 2 && ns < 21 * NS_PER_S;
		     ns += 20 * NS_PER_MS)
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"role\",\"resource\":\"db\",\"node\":\"n1\",\"send_ns\":%lld,\"recv_ns\":%lld,"
				"\"role\":\"error\",\"claim\":false,\"epoch\":null,\"leader\":null,\"cause\":\"%s\"}",
				ns, ns, ns,
				down	  ? "connection"
				: by_name ? "error_response"
					  : "timeout");
		for (int ms = 10100; ms < 20000; ms += 100) {
			op(&e, 2, ms, ms + 1, "add", "1", "ok", "");
			op(&e, 1, ms + 50, ms + 51, "add", "2", "unknown",
			   ",\"cause\":\"error_response\"");
		}
		s = finish(&e);
		assert_number(s, "requests.failed", killed || down || by_name ? 99 : 0);
	}
}

/* All requests fail until 3.1 s after the heal, but the next read is only due 0.9 s later. */
static void rare_reads_recover_with_the_writes(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("set"), "\"recovery.time <= 3.5s\",\"recovery.time <= 4.1s\"");
	for (int ms = 0; ms < 30000; ms += 50) {
		const bool down = ms >= 10000 && ms < 23100;

		op(&e, 1, ms, ms + 1, ms % 1000 ? "add" : "read", "1", down ? "fail" : "ok",
		   down	       ? ",\"cause\":\"connection\""
		   : ms % 1000 ? ""
			       : ",\"found\":true");
	}
	s = finish(&e);
	assert_in_range(json_number_value(at(s, "recovery.time_s")) * 1000, 3050, 3200);
	assert_string_at(s, "expectations.0.verdict", "unknown");
	assert_string_at(s, "expectations.0.found", "3.1 to 4 s");
	assert_string_at(s, "expectations.1.verdict", "pass");
}

/* Nobody gets the lock from the fault on. Its lease may not have expired when the run ends. */
static void a_lease_that_may_still_run_proves_no_recovery(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, WORKLOAD("lock"), NULL);
	for (int ms = 0; ms < 30000; ms += 100) {
		op(&e, 1, ms, ms + 1, "acquire", "1", ms < 10000 ? "ok" : "fail",
		   ms < 10000 ? LEASE : ",\"cause\":\"conflict\"" LEASE);
		if (ms < 9900)
			op(&e, 1, ms + 10, ms + 11, "release", "1", "ok", "");
	}
	s = finish(&e);
	assert_string_at(s, "verdict", "unknown");
	assert_non_null(
		strstr(json_string_value(at(s, "verdict_reasons.3")), "a lock was still refused"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stale_register),
		cmocka_unit_test(clocks_of_two_hosts),
		cmocka_unit_test(operations_of_one_host_keep_their_order),
		cmocka_unit_test(queue_on_two_hosts),
		cmocka_unit_test(a_lock_that_nobody_gets),
		cmocka_unit_test(rare_reads_recover_with_the_writes),
		cmocka_unit_test(a_killed_server_refuses_nothing),
		cmocka_unit_test(a_new_primary_may_only_report_conflicts),
		cmocka_unit_test(a_read_of_an_invalid_value_is_wrong),
		cmocka_unit_test(lost_update),
		cmocka_unit_test(a_check_needs_an_acknowledged_write),
		cmocka_unit_test(unrecorded_writes_explain_their_values),
		cmocka_unit_test(unrecorded_operations_may_explain_a_lock),
		cmocka_unit_test(lock_held_twice),
		cmocka_unit_test(stale_fencing_token),
		cmocka_unit_test(lease_expired),
		cmocka_unit_test(a_refused_release_may_have_taken_effect),
		cmocka_unit_test(queues),
		cmocka_unit_test(a_duplicate_needs_no_final_read),
		cmocka_unit_test(a_message_may_be_redelivered),
		cmocka_unit_test(one_timeout_hides_one_message),
		cmocka_unit_test(a_conflict_in_flight_is_no_violation),
		cmocka_unit_test(lost_messages_are_counted),
		cmocka_unit_test(fifo_order_is_optional),
		cmocka_unit_test(a_failed_final_pop_may_take_a_message),
		cmocka_unit_test(the_final_read_pops_in_order),
		cmocka_unit_test(a_final_value_must_be_in_its_key),
		cmocka_unit_test(each_attempt_may_take_effect),
		cmocka_unit_test(a_refused_attempt_starts_no_lease),
		cmocka_unit_test(final_reads_and_refusals),
		cmocka_unit_test(unsettled_final_reads),
		cmocka_unit_test(refusals_in_old_records),
		cmocka_unit_test(counter),
		cmocka_unit_test(set_check_with_write_accounting),
		cmocka_unit_test(unsupported_operations),
		cmocka_unit_test(violations_across_segments),
		cmocka_unit_test(a_lagging_replica_loses_no_message),
		cmocka_unit_test(diverged_counters_fail_by_default),
		cmocka_unit_test(a_diverged_read_replica_fails_by_default),
		cmocka_unit_test(a_lease_that_may_still_run_proves_no_recovery),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

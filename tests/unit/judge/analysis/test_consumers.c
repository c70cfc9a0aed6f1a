// SPDX-License-Identifier: GPL-2.0-only
/* test_consumers.c: what the consumers of a log have received, and the verdict on it. */
#include "herd.h"

#define GROUP "\"group\":true,\"ordered\":true"
#define MESSAGES 59

/* Message N is sent at N s and acknowledged 10 ms later. The fault lasts from 10 to 20 s. */
static void start_with(struct ev_record *e, const char *plan, const char *expect,
		       const char *faults)
{
	_cleanup_free_ char *more = xasprintf(
		",\"allow\":[\"recovery\"],\"consumers\":[{\"name\":\"c\",\"workload\":\"set\",\"nodes\":[\"n2\"],%s}]",
		plan);

	ev__run(e,
		(struct ev_run){
			.faults = faults,
			.resources = "",
			.workloads =
				"{\"name\":\"set\",\"system\":\"kafka\",\"check\":\"log\",\"nodes\":[\"n1\"]}",
			.expect = expect,
			.more = more});
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", 20000, 5);
	for (int64_t i = 1; i <= MESSAGES; i++)
		ev__add(e, "n1", i, 1000 * i, 1000 * i + 10, "ok");
}

static void start(struct ev_record *e, const char *plan, const char *expect)
{
	start_with(e, plan, expect, NULL);
}

static void event(struct ev_record *e, int client, int64_t ms, const char *name, const char *more)
{
	ev__line(
		e,
		"{\"t_ns\":%lld,\"type\":\"consumer\",\"consumers\":\"c\",\"client\":%d,\"node\":\"n2\",\"event\":\"%s\"%s}",
		(long long)ms * 1000000, client, name, more);
}

/* Each of these messages is received 20 ms after it was sent, but not before @from_ms. */
static void receive(struct ev_record *e, int client, int64_t first, int64_t last, int64_t from_ms)
{
	for (int64_t i = first; i <= last; i++) {
		char more[64];

		snprintf(more, sizeof(more), ",\"offset\":%d,\"value\":%d", (int)i, (int)i);
		event(e, client, 1000 * i + 20 > from_ms ? 1000 * i + 20 : from_ms, "received",
		      more);
	}
}

static json_t *stop(struct ev_record *e, const char *final, bool drained)
{
	ev__phase(e, 60000, "final");
	ev__final(e, "n1", 1, 60100, true, final);
	event(e, 0, 61000, "stopped", drained ? ",\"drained\":true" : "");
	return ev__complete(e, 62000);
}

static json_t *finish(struct ev_record *e, const char *final, bool drained)
{
	event(e, 0, 0, "started", "");
	return stop(e, final, drained);
}

static const char *bound(const json_t *s, const char *path)
{
	return json_string_value(json_object_get(at(s, "bounds"), path)) ?: "";
}

/* As in NATS, messages that were in flight at a fault come again after a timeout. */
static void check_redelivery(const char *plan)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	start(&e, plan, NULL);
	event(&e, 0, 0, "started", "");
	receive(&e, 0, 1, 9, 0);
	receive(&e, 0, 12, MESSAGES, 20010);
	ev__phase(&e, 60000, "final");
	ev__final(&e, "n1", 1, 60100, true, "[1,59]");
	receive(&e, 0, 10, 11, 80000);
	event(&e, 0, 81000, "stopped", ",\"drained\":true");
	s = ev__complete(&e, 82000);
	assert_number(s, "consumers.0.stall_s", 10);
	assert_number(s, "consumers.0.outage_s", 0.01);
	assert_number(s, "consumers.0.delay_ms.max", 70000);
}

static void a_redelivery_is_no_stall(void **state)
{
	(void)state;
	check_redelivery("\"group\":true");
	check_redelivery(GROUP);
}

static void a_stall_is_no_service(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, GROUP,
	      "\"consumers[c].stall in fault < 10s\",\"consumers.lag in baseline == 1\"");
	receive(&e, 0, 1, 9, 0);
	receive(&e, 0, 10, MESSAGES, 59010);
	s = finish(&e, "[1,59]", false);
	assert_number(s, "consumers.0.stall_s", 49);
	assert_number(s, "availability.gap_s", 49);
	assert_number(s, "consumers.0.outage_s", 39.01);
	assert_number(s, "consumers.0.lag", 49);
	assert_number(s, "consumers.0.delay_ms.max", 49010);
	assert_number(s, "expectations.0.value", 9.99);
	assert_string_at(s, "expectations.1.verdict", "pass");
	assert_string_at(s, "verdict", "fail");
	assert_true(ev__has_finding(s, "Consumer group c stalled for 49.0 s from +10.0 s"));
}

static void a_stall_names_the_consumer_that_had_the_partition(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, GROUP, NULL);
	receive(&e, 0, 1, 9, 0);
	ev__line(
		&e,
		"{\"t_ns\":15000000000,\"type\":\"consumer\",\"consumers\":\"c\",\"client\":1,\"node\":\"n3\",\"event\":\"received\",\"offset\":10,\"value\":10}");
	receive(&e, 0, 11, MESSAGES, 15010);
	s = finish(&e, "[1,59]", false);
	assert_true(ev__has_finding(
		s, "for the consumer on n2, until another consumer on n3 took over"));
}

static void start_with_two_partitions(struct ev_record *e)
{
	start(e, GROUP, NULL);
	ev__line(
		e,
		"{\"t_ns\":0,\"type\":\"setting\",\"workload\":\"set\",\"node\":\"n1\",\"name\":\"partitions\",\"value\":\"2\",\"source\":\"server\"}");
}

static void messages_of_a_silent_partition_are_pending(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_two_partitions(&e);
	for (int i = 2; i <= MESSAGES; i += 2)
		receive(&e, 0, i, i, 0);
	s = finish(&e, "[1,59]", false);
	assert_string_at(s, "checks.0.verdict", "unknown");
	assert_true(ev__has_finding(s, "had yet to receive 30 messages"));
	assert_false(ev__has_finding(s, "skipped"));
}

static void a_silent_partition_hides_no_gap_in_another(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_with_two_partitions(&e);
	ev__line(
		&e,
		"{\"t_ns\":30510000000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"op\":\"add\",\"value\":60,"
		"\"intended_ns\":30500000000,\"invoke_ns\":30500000000,\"return_ns\":30510000000,\"outcome\":\"ok\",\"partition\":0}");
	receive(&e, 0, 1, MESSAGES, 0);
	s = finish(&e, "[1,60]", false);
	assert_string_at(s, "checks.0.verdict", "fail");
	assert_number(s, "consumers.0.missed", 1);
}

static void a_consumer_at_the_end_has_skipped_the_last_message(void **state)
{
	static const struct {
		int partition, missed;
		const char *bound, *verdict;
	} cases[] = {{1, 1, "", "fail"}, {0, 1, "at most", "unknown"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;
		char more[32];

		start_with_two_partitions(&e);
		ev__line(
			&e,
			"{\"t_ns\":55510000000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"op\":\"add\",\"value\":60,"
			"\"intended_ns\":55500000000,\"invoke_ns\":55500000000,\"return_ns\":55510000000,\"outcome\":\"ok\",\"partition\":1}");
		receive(&e, 0, 1, MESSAGES, 0);
		snprintf(more, sizeof(more), ",\"partition\":%d", cases[i].partition);
		event(&e, 0, 60900, "at_end", more);
		s = finish(&e, "[1,60]", false);
		assert_number(s, "consumers.0.missed", cases[i].missed);
		assert_string_equal(bound(s, "consumers[c].missed"), cases[i].bound);
		assert_string_at(s, "checks.0.verdict", cases[i].verdict);
		assert_int_equal(!ev__finding(s, "consumers.stalled"), cases[i].partition);
	}
}

static void waiting_for_the_producer_is_no_stall(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, GROUP, NULL);
	receive(&e, 0, 1, MESSAGES, 0);
	s = finish(&e, "[1,59]", false);
	assert_number(s, "consumers.0.stall_s", 0.01);
	assert_string_at(s, "checks.0.verdict", "pass");
	assert_string_at(s, "verdict", "pass");
}

/* The consumers stall with the partition, from 10 s on. */
static void another_fault_does_not_hide_an_outage(void **state)
{
	static const struct {
		const char *type;
		int64_t from_ms, to_ms, resumed_ms;
		double outage_s;
		const char *bound, *verdict;
		const char *node; /* the peer of n3, if that is not the server */
	} cases[] = {
		{"delay", 0, 58000, 59010, 39.01, "at most", "unknown"},
		{"delay", 0, 58000, 26000, 6, "at most", "pass"},
		{"delay", 0, 30000, 59010, 29.01, "at least", "fail"},
		{"delay", 23000, 58000, 59010, 39.01, "at most", "unknown"},
		{"delay", 15000, 58000, 59010, 39.01, "at most", "unknown"},
		{"partition", 3000, 58000, 59010, 39.01, "at most", "unknown"},
		{"partition", 9500, 58000, 59010, 1.01, "", "pass"},
		{"command", 24000, 24020, 33000, 13, "at most", "unknown"},
		{"partition", 27000, 40000, 41000, 7, "at least", "unknown"},
		{"partition", 22000, 40000, 41000, 2, "", "pass"},
		{"partition", 22000, 40000, 41000, 21, "at most", "unknown", "other"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *faults = xasprintf(
			CUT
			",{\"name\":\"other\",\"parts\":[\"%s\"],\"windows\":[[%d000000,%d000000]],\"edges\":[[\"%s\",\"n3\"]]}",
			cases[i].type, (int)cases[i].from_ms + 1, (int)cases[i].to_ms,
			cases[i].node ?: "n1");
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_with(&e, GROUP, NULL, faults);
		ev__armed(&e, "other", cases[i].from_ms);
		ev__cleared(&e, "other", cases[i].to_ms, 5);
		receive(&e, 0, 1, 9, 0);
		receive(&e, 0, 10, MESSAGES, cases[i].resumed_ms);
		s = finish(&e, "[1,59]", false);
		assert_number(s, "consumers.0.outage_s", cases[i].outage_s);
		assert_string_equal(bound(s, "consumers[c].outage_s"), cases[i].bound);
		assert_string_at(s, "verdict", cases[i].verdict);
	}
}

static void the_start_up_is_no_stall(void **state)
{
	static const struct {
		int64_t started_ms, first_ms;
		double stall_s, outage_s;
		const char *verdict;
	} cases[] = {
		{0, 9000, 0.01, 0.01, "pass"},
		{0, 14000, 4, 0.01, "pass"},	/* The fault ends the start-up. */
		{15000, 32000, 17, 12, "fail"}, /* There is none during a fault. */
		{21000, 35000, 0.01, 0.01, "pass"},
		{21000, 56000, 5, 5, "pass"}, /* It lasts at most 30 s. */
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, GROUP, NULL);
		event(&e, 0, cases[i].started_ms, "started", "");
		receive(&e, 0, 1, MESSAGES, cases[i].first_ms);
		s = stop(&e, "[1,59]", false);
		assert_number(s, "consumers.0.stall_s", cases[i].stall_s);
		assert_number(s, "consumers.0.outage_s", cases[i].outage_s);
		assert_string_at(s, "verdict", cases[i].verdict);
	}
}

/* The response of the server to a member that left early proves nothing about later messages. */
static void a_member_that_left_has_not_drained_the_log(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, "\"group\":true", NULL);
	event(&e, 1, 0, "started", "");
	event(&e, 1, 5500, "stopped", ",\"drained\":true");
	receive(&e, 0, 1, MESSAGES - 1, 0);
	s = finish(&e, "[1,59]", false);
	assert_string_equal(bound(s, "consumers[c].missed"), "at most");
	assert_string_at(s, "verdict", "unknown");
}

static void a_single_replica_is_pointed_out(void **state)
{
	static const struct {
		const char *name, *value, *source;
		bool warns;
	} cases[] = {
		{"num_replicas", "1", "server", true}, {"replicas", "1", "server", true},
		{"replicas", "3", "server", false},    {"replicas", "1", "file", false},
		{"partitions", "1", "server", false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, GROUP, NULL);
		ev__line(
			&e,
			"{\"t_ns\":0,\"type\":\"setting\",\"workload\":\"set\",\"node\":\"n1\",\"name\":\"%s\",\"value\":\"%s\",\"source\":\"%s\"}",
			cases[i].name, cases[i].value, cases[i].source);
		receive(&e, 0, 1, MESSAGES, 0);
		s = finish(&e, "[1,59]", false);
		assert_int_equal(!!ev__finding(s, "run.single_replica"), cases[i].warns);
		assert_string_at(s, "verdict", "pass");
	}
}

static void a_skipped_message_fails_the_run(void **state)
{
	static const struct {
		const char *name, *plan, *final;
		bool drained;
		int missed;
		const char *bound, *verdict;
	} cases[] = {
		{"passed", GROUP, "[1,59]", false, 2, "", "fail"},
		{"lost by the log", GROUP, "[1,9],[12,59]", false, 0, "", "fail"},
		{"no order is required", "\"sequential\":true", "[1,59]", false, 2, "", "fail"},
		{"only required", GROUP ",\"sequential\":false", "[1,59]", false, 2, "at most",
		 "unknown"},
		{"may be redelivered", "\"group\":true", "[1,59]", false, 2, "at most", "unknown"},
		{"nothing to redeliver", "\"group\":true", "[1,59]", true, 2, "", "fail"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		print_message("%s\n", cases[i].name);
		start(&e, cases[i].plan, NULL);
		receive(&e, 0, 1, 9, 0);
		receive(&e, 0, 12, MESSAGES, 0);
		s = finish(&e, cases[i].final, cases[i].drained);
		assert_number(s, "consumers.0.missed", cases[i].missed);
		assert_string_equal(bound(s, "consumers[c].missed"), cases[i].bound);
		assert_string_at(s, "checks.0.verdict", cases[i].verdict);
		assert_string_at(s, "verdict", cases[i].verdict);
	}
}

/* As in Kafka 3, when the ISR stays below its minimum. The two that were overtaken may be lost. */
static void hidden_messages_wait(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, GROUP, NULL);
	event(&e, 0, 0, "started", "");
	receive(&e, 0, 1, 9, 0);
	receive(&e, 0, 12, 30, 0);
	ev__phase(&e, 60000, "final");
	ev__line(
		&e,
		"{\"t_ns\":60100000000,\"type\":\"final\",\"workload\":\"set\",\"node\":\"n1\",\"ok\":true,\"values\":[[1,9],[12,30]],\"hidden\":\"the ISR is small\"}");
	event(&e, 0, 61010, "stopped", "");
	s = ev__complete(&e, 62000);
	assert_number(s, "consumers.0.stall_s", 30);
	assert_number(s, "consumers.0.lag", MESSAGES - 30);
	assert_string_equal(bound(s, "consumers[c].missed"), "at most");
	assert_string_at(s, "verdict", "fail");
}

static void duplicates_after_a_rebalance_are_reported(void **state)
{
	(void)state;
	for (int rebalanced = 0; rebalanced < 2; rebalanced++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, GROUP, NULL);
		event(&e, 0, 100, "assigned", "");
		receive(&e, 0, 1, 9, 0);
		if (rebalanced)
			event(&e, 0, 15000, "assigned", "");
		receive(&e, 0, 7, MESSAGES, 15000);
		s = finish(&e, "[1,59]", false);
		assert_number(s, "consumers.0.duplicates", 3);
		assert_number(s, "consumers.0.rebalances", rebalanced);
		assert_number(s, "consumers.0.reordered", !rebalanced);
		assert_non_null(ev__finding(s, "consumers.duplicates"));
		assert_string_at(s, "verdict", rebalanced ? "pass" : "fail");
	}
}

static void duplicates_after_a_reset_are_in_order(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, GROUP, NULL);
	receive(&e, 0, 1, 9, 0);
	event(&e, 0, 15000, "reset", "");
	receive(&e, 0, 1, MESSAGES, 15000);
	s = finish(&e, "[1,59]", false);
	assert_number(s, "consumers.0.duplicates", 9);
	assert_number(s, "consumers.0.rebalances", 0);
	assert_string_at(s, "verdict", "pass");
}

/* Message 60 is acknowledged before message 59 is sent, and arrives after it. */
static void a_retried_message_may_come_late(void **state)
{
	(void)state;
	for (int retried = 0; retried < 2; retried++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, GROUP, NULL);
		if (retried)
			attempt(&e, "set", "add", 7, 0, "60", 58100, 58100, 58200, "unknown", "");
		attempt(&e, "set", "add", 7, retried, "60", 58100, 58300, 58400, "ok", "");
		receive(&e, 0, 1, MESSAGES, 0);
		event(&e, 0, 59500, "received", ",\"offset\":60,\"value\":60");
		s = finish(&e, "[1,60]", true);
		assert_number(s, "consumers.0.reordered", !retried);
	}
}

/* What one member of a group has received counts for the other, but not outside of a group. */
static void each_subscription_needs_all_messages(void **state)
{
	(void)state;
	for (int group = 0; group < 2; group++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, group ? GROUP : "\"ordered\":true", NULL);
		event(&e, 1, 0, "started", "");
		receive(&e, 0, 1, 50, 0);
		receive(&e, 1, 51, MESSAGES, 0);
		s = finish(&e, "[1,59]", false);
		assert_number(s, "consumers.0.missed", group ? 0 : 50);
		assert_string_equal(bound(s, "consumers[c].missed"), group ? "" : "at least");
		assert_string_equal(bound(s, "consumers[c].stall_s"), group ? "" : "at least");
	}
}

/* A write that takes effect after the final reads have begun may be missing from them. */
static void a_consumed_message_must_stay(void **state)
{
	(void)state;
	for (int late = 0; late < 2; late++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start(&e, GROUP, NULL);
		ev__add(&e, "n1", 60, 59500, 59900, "unknown");
		receive(&e, 0, 1, MESSAGES, 0);
		event(&e, 0, late ? 60500 : 59950, "received", ",\"offset\":60,\"value\":60");
		s = finish(&e, "[1,59]", false);
		assert_number(s, "writes.vanished", !late);
	}
}

/* Each clock has an error of 40 ms, and the producer is on host a. */
static void clock_errors_are_no_delay(void **state)
{
	static const struct {
		const char *host, *bound;
		int delay_ms, reported_ms;
	} cases[] = {{"a", "", 20, 20}, {"b", "at most", 20, 100}, {"b", "", 900, 900}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		_cleanup_free_ char *received =
			xasprintf(",\"offset\":1,\"value\":1,\"host\":\"%s\"", cases[i].host);
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.faults = "",
				.resources = "",
				.workloads =
					"{\"name\":\"set\",\"system\":\"kafka\",\"check\":\"log\",\"nodes\":[\"n1\"]}",
				.more = ",\"consumers\":[{\"name\":\"c\",\"workload\":\"set\",\"nodes\":[\"n2\"]}],"
					"\"cluster\":{\"nodes\":[{\"node\":\"a\",\"clock_epsilon_ns\":40000000},"
					"{\"node\":\"b\",\"clock_epsilon_ns\":40000000}]}"});
		ev__line(
			&e,
			"{\"t_ns\":1010000000,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"host\":\"a\",\"op\":\"add\",\"value\":1,\"intended_ns\":1000000000,\"invoke_ns\":1000000000,\"return_ns\":1010000000,\"outcome\":\"ok\"}");
		event(&e, 0, 1000 + cases[i].delay_ms, "received", received);
		s = finish(&e, "[1,1]", true);
		assert_number(s, "consumers.0.delay_ms.p50", cases[i].reported_ms);
		assert_string_equal(bound(s, "consumers[c].delay_ms.p50"), cases[i].bound);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stall_is_no_service),
		cmocka_unit_test(a_redelivery_is_no_stall),
		cmocka_unit_test(a_stall_names_the_consumer_that_had_the_partition),
		cmocka_unit_test(messages_of_a_silent_partition_are_pending),
		cmocka_unit_test(a_silent_partition_hides_no_gap_in_another),
		cmocka_unit_test(a_consumer_at_the_end_has_skipped_the_last_message),
		cmocka_unit_test(waiting_for_the_producer_is_no_stall),
		cmocka_unit_test(another_fault_does_not_hide_an_outage),
		cmocka_unit_test(the_start_up_is_no_stall),
		cmocka_unit_test(a_member_that_left_has_not_drained_the_log),
		cmocka_unit_test(a_single_replica_is_pointed_out),
		cmocka_unit_test(a_skipped_message_fails_the_run),
		cmocka_unit_test(hidden_messages_wait),
		cmocka_unit_test(duplicates_after_a_rebalance_are_reported),
		cmocka_unit_test(duplicates_after_a_reset_are_in_order),
		cmocka_unit_test(a_retried_message_may_come_late),
		cmocka_unit_test(each_subscription_needs_all_messages),
		cmocka_unit_test(a_consumed_message_must_stay),
		cmocka_unit_test(clock_errors_are_no_delay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_defaults_service.c: outages, slowdowns and errors in runs without expectations. */
#include "unit/judge/verdict/defaults.h"

/* Writes at n1 every 100 ms, which fail during [@from_ms, @to_ms). */
static json_t *outage_expecting(const char *expect, const char *faults, int64_t from_ms,
				int64_t to_ms)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){
			.faults = faults, .resources = "", .workloads = AT_N1, .expect = expect});
	if (!faults) {
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 19000, 5);
	}
	for (int i = 0; i < 300; i++)
		ev__add(&e, "n1", i, i * 100, i * 100 + 5,
			i * 100 >= from_ms && i * 100 < to_ms ? "fail" : "ok");
	ev__phase(&e, 30000, "final");
	for (int i = 1; i < 4; i++) {
		char node[] = "n1", runs[100];

		node[1] = (char)('0' + i);
		snprintf(runs, sizeof(runs), "[0,%lld]%s[%lld,299]", (long long)from_ms / 100 - 1,
			 ",", (long long)to_ms / 100);
		ev__final(&e, node, 1, 30100, true, to_ms < 30000 ? runs : "[0,99]");
	}
	return ev__complete(&e, 31000);
}

static json_t *outage(const char *faults, int64_t from_ms, int64_t to_ms)
{
	return outage_expecting(NULL, faults, from_ms, to_ms);
}

static void a_fast_recovery_accepts_no_outage(void **state)
{
	_cleanup_json_ json_t *s = outage_expecting("\"recovery.time <= 2s\"", NULL, 23000, 29900);
	_cleanup_json_ json_t *slow =
		outage_expecting("\"recovery.time <= 15s\"", NULL, 10000, 30000);

	(void)state;
	assert_string_at(s, "expectations.0.verdict", "fail"); /* the recovery did not last */
	assert_default(s, "availability.outage <= 10s", "pass");
	assert_default(s, "availability.missing_at_end <= 50%", "fail");
	assert_string_at(s, "verdict", "fail");
	assert_non_null(find_default(slow, "availability.outage <= 10s"));
}

/* From the start of the fault on, each write is a conflict, for 8 s or for 12 s. */
static void conflicts_without_a_winner(void **state)
{
	(void)state;
	for (int n = 80; n <= 120; n += 40) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = AT_N1});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 22000, 5);
		for (long long i = 0, ns = 0; i < 300; i++, ns += 100000000)
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":0,\"node\":\"n1\",\"op\":\"add\",\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"return_ns\":%lld,\"outcome\":%s}",
				ns, i, ns, ns, ns,
				i >= 100 && i < 100 + n
					? "\"fail\",\"cause\":\"conflict\",\"error\":\"409\""
					: "\"ok\"");
		s = ev__complete(&e, 30000);
		assert_number(s, "requests.failed", n == 120 ? 120 : 0);
		assert_number(s, "availability.gap_s", n == 120 ? 12.1 : 0.1);
	}
}

/* For 12 s, each write at n1 is a conflict, while those at n2 succeed. n1 is cut off for that time, or for half of it. */
static void a_winner_behind_a_partition_excuses_no_conflict(void **state)
{
	(void)state;
	for (int heal_ms = 16000; heal_ms <= 22000; heal_ms += 6000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = ""});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", heal_ms, 5);
		for (long long i = 0, ns = 0; i < 300; i++, ns += 100000000)
			ev__line(
				&e,
				"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":%lld,\"node\":\"n%lld\",\"op\":\"add\",\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"return_ns\":%lld,\"outcome\":%s}",
				ns + 1000, i % 2, 1 + i % 2, i, ns, ns, ns + 1000,
				i % 2 == 0 && i >= 100 && i < 220
					? "\"fail\",\"cause\":\"conflict\""
					: "\"ok\"");
		s = ev__complete(&e, 30000);
		assert_number(s, "requests.failed", heal_ms == 22000 ? 60 : 0);
	}
}

/* The primary n1 is down from 10 s to 28 s. Meanwhile, the replica n2 still compares values. */
static void assert_conflicts_at_a_replica(const char *workload, int failed)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = "", .workloads = workload});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (long long i = 0, ns = 0; i < 400; i++, ns += 100000000) {
		const char *at_primary =
			i < 100 || i >= 280 ? "\"ok\"" : "\"fail\",\"cause\":\"connection\"";
		const char *at_replica = i % 4 == 1 ? "\"fail\",\"cause\":\"read_only\""
						    : "\"fail\",\"cause\":\"conflict\"";

		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"set\",\"client\":%lld,\"node\":\"n%lld\",\"op\":\"cas\",\"key\":0,\"expect\":0,\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"return_ns\":%lld,\"outcome\":%s}",
			ns, i % 2, 1 + i % 2, i, ns, ns, ns, i % 2 ? at_replica : at_primary);
	}
	s = ev__complete(&e, 40000);
	assert_number(s, "availability.outage_s", 8);
	assert_number(s, "requests.failed", failed);
}

static void conflicts_at_a_replica_end_no_outage(void **state)
{
	(void)state;
	assert_conflicts_at_a_replica(
		"{\"name\":\"set\",\"system\":\"redis\",\"check\":\"cas\",\"nodes\":[\"n1\",\"n2\"]}",
		180);
	/* The last refusal lies between a failure and a success of the primary. */
	assert_conflicts_at_a_replica(
		"{\"name\":\"set\",\"system\":\"mine\",\"not_leader\":true,\"check\":\"cas\",\"nodes\":[\"n1\",\"n2\"]}",
		179);
}

/* n2 takes over at 10 s, and the lock stays held. The follower n3 refuses every request. */
static void conflicts_at_a_new_leader_are_service(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.resources = "",
			.workloads =
				"{\"name\":\"w\",\"system\":\"mine\",\"not_leader\":true,\"check\":\"lock\",\"nodes\":[\"n1\",\"n2\",\"n3\"]}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (long long i = 0, ns = 0; i < 300; i++, ns += 100000000)
		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"w\",\"client\":%lld,\"node\":\"n%lld\",\"op\":\"acquire\",\"key\":0,\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"return_ns\":%lld,\"outcome\":%s}",
			ns, i % 3, 1 + i % 3, i, ns, ns, ns,
			!i		      ? "\"ok\""
			: i % 3 == (i >= 100) ? "\"fail\",\"cause\":\"conflict\""
					      : "\"fail\",\"cause\":\"read_only\"");
	s = ev__complete(&e, 30000);
	assert_number(s, "requests.failed", 0);
}

/* The only server has conflicts between its errors, and never refuses as a follower. */
static void conflicts_between_errors_are_service(void **state)
{
	static const char *const outcomes[] = {"\"ok\"", "\"fail\",\"cause\":\"error_response\"",
					       "\"fail\",\"cause\":\"conflict\"",
					       "\"fail\",\"cause\":\"error_response\""};
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.resources = "",
			.workloads =
				"{\"name\":\"w\",\"system\":\"mine\",\"not_leader\":true,\"check\":\"cas\",\"nodes\":[\"n1\"]}"});
	for (long long i = 0, ns = 0; i < 100; i++, ns += 100000000)
		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"w\",\"client\":0,\"node\":\"n1\",\"op\":\"cas\",\"key\":0,\"expect\":0,\"value\":%lld,\"intended_ns\":%lld,\"invoke_ns\":%lld,\"return_ns\":%lld,\"outcome\":%s}",
			ns, i, ns, ns, ns, outcomes[i % 4]);
	s = ev__complete(&e, 10000);
	assert_number(s, "requests.failed", 50);
}

static void an_outage_without_a_fault(void **state)
{
	_cleanup_json_ json_t *s = outage("", 12000, 24600);

	(void)state;
	assert_number(s, "availability.outage_s", 12.7);
	assert_default(s, "availability.outage <= 10s", "fail");
	assert_string_at(s, "verdict", "fail");
	assert_true(ev__has_finding(s, "Workload set had an outage of 12.7 s from +11.9 s"));
}

/* A fault of 0.5 s begins every 4 s, and requests fail for @failing_ms from each start. */
static void assert_pulses(int failing_ms, int status, const char *verdict)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = "", .workloads = WEB});
	for (int i = 0; i < 12; i++)
		ev__line(&e,
			 "{\"t_ns\":%lld,\"type\":\"fault\",\"fault\":\"cut\",\"occurrence\":%d,"
			 "\"event\":\"%s\",\"hits\":{\"dropped\":5}}",
			 (4000LL * (1 + i / 2) + 500 * (i % 2)) * NS_PER_MS, i / 2,
			 i % 2 ? "cleared" : "armed");
	for (int ms = 0; ms < 40000; ms += 100)
		request(&e, "n1", ms,
			ms >= 4000 && ms < 25000 && ms % 4000 < failing_ms ? status : 200);
	s = ev__complete(&e, 40000);
	assert_default(s, "requests.failed_excess <= 1%", verdict);
}

static void short_faults_do_not_explain_all_failures(void **state)
{
	(void)state;
	assert_pulses(2500, 500, "pass");
	assert_pulses(4000, 500, "unknown");
	assert_pulses(4000, 0, "unknown");
}

/* One of three clients hangs just after the heal, and gets its @outcome long after the run. */
static void assert_hang(const char *outcome)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;
	int n = 0;

	ev__run(&e,
		(struct ev_run){
			.resources = "",
			.workloads =
				"{\"name\":\"set\",\"system\":\"redis\",\"check\":\"set\",\"nodes\":[\"n1\"],\"clients\":3,\"mode\":\"closed\"}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	for (int ms = 0; ms < 30000; ms += 50)
		for (int client = 0; client < (ms < 12200 ? 3 : 2); client++)
			ev__add(&e, "n1", n++, ms, ms + 50, "ok");
	ev__add(&e, "n1", n, 12200, 72000, outcome);
	s = ev__complete(&e, 72000);
	assert_default(s, "recovery.time != never", "fail");
}

static void a_client_that_hangs_is_no_recovery(void **state)
{
	(void)state;
	assert_hang("unknown");
	assert_hang("ok");
}

/* The service is down from the first fault until the second one, which revives it. */
static void the_next_fault_cuts_an_outage_short(void **state)
{
	static const struct {
		int pause_ms, up_ms; /* both count from the heal */
		const char *verdict;
	} cases[] = {
		{3000, 3000, "pass"},
		{10000, 7000, "pass"},
		{10000, 10000, "unknown"},
		{13000, 13000, "fail"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = CUT "," CUT_OF("next", ""),
					    .resources = "",
					    .workloads = WEB});
		ev__armed(&e, "cut", 3000);
		ev__cleared(&e, "cut", 5000, 5);
		ev__armed(&e, "next", 5000 + cases[i].pause_ms);
		ev__cleared(&e, "next", 6000 + cases[i].pause_ms, 5);
		for (int ms = 0; ms < 30000; ms += 100)
			request(&e, "n1", ms, ms >= 3000 && ms < 5000 + cases[i].up_ms ? 503 : 200);
		s = ev__complete(&e, 30000);
		assert_default(s, "availability.outage <= 10s", cases[i].verdict);
		assert_string_at(s, "verdict", cases[i].verdict);
	}
}

static void latency_replaces_no_default(void **state)
{
	_cleanup_json_ json_t *in =
		outage_expecting("\"latency.service.p99 in fault <= 5s\"", NULL, 23000, 23100);
	_cleanup_json_ json_t *all =
		outage_expecting("\"latency.service.p99 <= 5s\"", NULL, 23000, 23100);

	(void)state;
	assert_default(in, "availability.slow <= 10s", "pass");
	assert_default(all, "availability.slow <= 10s", "pass");
}

/*
 * Ten responses per second, each after 5 ms, but after @ms for @seconds from second 5 on. A fault
 * starts at the same time and lasts @fault seconds.
 */
static json_t *slower(int seconds, int ms, int fault)
{
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){.faults = fault ? NULL : "", .resources = "", .workloads = AT_N1});
	if (fault) {
		ev__armed(&e, "cut", 5000);
		ev__cleared(&e, "cut", 5000 + 1000 * fault, 5);
	}
	for (int i = 0; i < 300; i++)
		ev__add(&e, "n1", i, i * 100, i * 100 + (i >= 50 && i < 50 + 10 * seconds ? ms : 5),
			"ok");
	ev__phase(&e, 30000, "final");
	for (int i = 1; i < 4; i++)
		ev__final(&e, (const char *[]){"n1", "n2", "n3"}[i - 1], 1, 30500, true, "[0,299]");
	return ev__complete(&e, 31000);
}

static void responses_that_become_slow(void **state)
{
	static const struct {
		int seconds, ms, fault;
		const char *verdict;
		bool reported;
	} cases[] = {
		{12, 400, 0, "fail", true},
		{8, 400, 0, "pass", false},
		{12, 90, 0, "pass", false}, /* as on a busy host */
		{12, 400, 12, "pass", false},
		{25, 400, 20, "unknown", false}, /* the run ends before it would count */
		{13, 400, 1, "pass", false},	 /* the first 5 s after the fault are its effect */
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = slower(cases[i].seconds, cases[i].ms, cases[i].fault);

		assert_default(s, "availability.slow <= 10s", cases[i].verdict);
		assert_int_equal(
			cases[i].reported,
			ev__has_finding(
				s, "The median service time of set was 0.40 s instead of 5 ms"));
	}
}

/* @clients wait 3 s for each response from second 5 to 25; with @fault they get none until 20. */
static json_t *stuck(int clients, bool fault)
{
	struct ev_record e;
	int n = 0;

	ev__run(&e,
		(struct ev_run){.faults = fault ? NULL : "", .resources = "", .workloads = AT_N1});
	if (fault) {
		ev__armed(&e, "cut", 6100);
		ev__cleared(&e, "cut", 13000, 5);
	}
	for (int ms = 0; ms < 30000; n++) {
		bool slow = fault ? (ms >= 5000 && ms < 5500) || (ms >= 20000 && ms < 22000)
				  : ms >= 5000 && ms < 25000;

		ev__add(&e, "n1", n, ms, ms + (!slow ? 5 : fault ? 400 : 3000), "ok");
		ms += slow && !fault ? 3000 / clients : 10;
		ms = fault && ms >= 5500 && ms < 20000 ? 20000 : ms;
	}
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 31000);
}

/* Clients that wait longer get fewer responses, which must not hide the slowdown. */
static void few_responses_that_are_slow(void **state)
{
	_cleanup_json_ json_t *four = stuck(4, false), *one = stuck(1, false);
	_cleanup_json_ json_t *cut = stuck(4, true);

	(void)state;
	assert_default(four, "availability.slow <= 10s", "fail");
	/* A single client has one slowdown too, and no repeated outages. */
	assert_default(one, "availability.slow <= 10s", "fail");
	assert_default(one, "availability.interrupted <= 10%", "pass");
	/* the slowdowns before and after a fault are separate */
	assert_default(cut, "availability.slow <= 10s", "pass");
}

static const char one_closed_client[] =
	"{\"name\":\"set\",\"system\":\"redis\",\"check\":\"set\",\"nodes\":[\"n1\"],\"clients\":1,\"mode\":\"closed\"}";

/* The only client waits 3 s for one response in 100. */
static void a_latency_tail_is_no_outage(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = one_closed_client});
	for (int n = 0, ms = 0; ms < 27000; n++) {
		const int took = n % 100 == 50 ? 3000 : 5;

		ev__add(&e, "n1", n, ms, ms + took, "ok");
		ms += took + 5;
	}
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_default(s, "availability.interrupted <= 10%", "pass");
}

static void think_time_is_no_gap(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = one_closed_client});
	for (int n = 0; n < 7; n++)
		ev__add(&e, "n1", n, 4000 * n, 4000 * n + 50, "ok");
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_number(s, "availability.gap_s", 0.05);
}

/* Nine of ten operations are fast reads. From second 5 on, for 12 s, each write takes 2 s. */
static void slow_writes_among_fast_reads(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int i = 0; i < 3000; i++) {
		int ms = 10 * i;

		if (i % 10)
			ev__read(&e, "n1", i / 10 * 10, ms, ms + 1, "ok", true);
		else
			ev__add(&e, "n1", i, ms, ms + (ms >= 5000 && ms < 17000 ? 2000 : 5), "ok");
	}
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_default(s, "availability.slow <= 10s", "fail");
}

/* One operation in 20 is a write, so one every 1.2 s; the time between two is not an outage. */
static void few_writes_among_reads(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int i = 0; i < 500; i++)
		if (i % 20)
			ev__read(&e, "n1", i / 20 * 20, 60 * i, 60 * i + 1, "ok", true);
		else
			ev__add(&e, "n1", i, 60 * i, 60 * i + 5, "ok");
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_default(s, "availability.interrupted <= 10%", "pass");
}

/* Requests that were never sent carry no information about the server. */
static void clients_that_are_late(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int i = 0; i < 300; i++)
		if (i < 100 || (i >= 250 && i < 260))
			ev__add(&e, "n1", i, i * 100, i * 100 + 5, "ok");
		else
			ev__line(&e,
				 "{\"t_ns\":%d" MS_JSON ",\"type\":\"op\",\"workload\":\"set\","
				 "\"client\":0,\"node\":\"n1\",\"op\":\"add\",\"value\":%d,"
				 "\"intended_ns\":%d" MS_JSON
				 ",\"invoke_ns\":null,\"return_ns\":%d" MS_JSON
				 ",\"outcome\":\"fail\",\"error\":\"not sent\"}",
				 i * 100 + 5, i, i * 100, i * 100 + 5);
	ev__phase(&e, 30000, "final");
	for (int i = 1; i < 4; i++)
		ev__final(&e, (char[]){'n', (char)('0' + i), 0}, 1, 30100, true,
			  "[0,99],[250,259]");
	s = ev__complete(&e, 31000);
	assert_default(s, "availability.outage <= 10s", "pass");
	assert_default(s, "availability.missing_at_end <= 50%", "pass");
	assert_string_at(s, "verdict", "unknown");
	assert_true(ev__has_finding(s, "190 of 300 requests failed (63.3 %): 190 were not sent."));
}

/* A write of workload @name at n1 that is due at @ms, and fails with @cause unless that is NULL. */
static void write_of(struct ev_record *e, const char *name, int ms, const char *cause)
{
	ev__line(e,
		 "{\"t_ns\":%d" MS_JSON ",\"type\":\"op\",\"workload\":\"%s\",\"client\":0,"
		 "\"node\":\"n1\",\"op\":\"add\",\"value\":%d,\"intended_ns\":%d" MS_JSON
		 ",\"invoke_ns\":%d" MS_JSON ",\"return_ns\":%d" MS_JSON ",\"outcome\":\"%s%s\"}",
		 ms + 5, name, ms, ms, ms, ms + 5, cause ? "fail\",\"cause\":\"" : "ok",
		 cause ?: "");
}

/* Workload `set` fails with @cause from 10 s to 22 s, while `other` is served every @other_ms. */
static json_t *one_of_two_fails(const char *cause, int other_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = "",
				    .resources = "",
				    .workloads = AT_N1
				    ",{\"name\":\"other\",\"system\":\"etcd\",\"check\":\"set\","
				    "\"nodes\":[\"n1\"],\"clients\":1,\"rate_per_s\":1}"});
	for (int ms = 100; ms < 30000; ms += 100) {
		write_of(&e, "set", ms, ms > 10000 && ms < 22000 ? cause : NULL);
		if (ms % other_ms == 100)
			write_of(&e, "other", ms, NULL);
	}
	return ev__complete(&e, 30000);
}

static void one_workload_hides_no_gap_of_another(void **state)
{
	_cleanup_json_ json_t *s = one_of_two_fails("timeout", 1000);
	_cleanup_json_ json_t *low_rate = one_of_two_fails(NULL, 9000);

	(void)state;
	assert_number(s, "availability.sides.0.longest_gap_s", 12);
	assert_default(s, "availability.outage <= 10s", "fail");
	assert_number(low_rate, "availability.gap_s", 0.1);
}

/*
 * In a run of 30 s, `set` writes once a second and fails in [@from_ms, @to_ms), while `other` is
 * served ten times a second.
 */
static json_t *low_rate_fails(int from_ms, int to_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = "",
				    .resources = "",
				    .workloads = AT_N1
				    ",{\"name\":\"other\",\"system\":\"etcd\",\"check\":\"set\","
				    "\"nodes\":[\"n1\"],\"clients\":1,\"rate_per_s\":10}"});
	for (int ms = 100; ms < 30000; ms += 100) {
		write_of(&e, "other", ms, NULL);
		if (ms % 1000 == 500)
			write_of(&e, "set", ms, ms >= from_ms && ms < to_ms ? "timeout" : NULL);
	}
	return ev__complete(&e, 30000);
}

static void few_requests_that_fail(void **state)
{
	_cleanup_json_ json_t *seven = low_rate_fails(10000, 17000);
	_cleanup_json_ json_t *two = low_rate_fails(10000, 12000);
	_cleanup_json_ json_t *one = low_rate_fails(27000, 28000);
	_cleanup_json_ json_t *down = low_rate_fails(24000, 30000);

	(void)state;
	assert_number(seven, "availability.outage_s", 6.005);
	assert_number(seven, "availability.missing_at_end", 0);
	assert_number(two, "availability.outage_s", 3);
	assert_non_null(json_object_get(at(two, "bounds"), "availability.outage_s"));
	assert_number(one, "availability.outage_s", 0);
	assert_null(find_default(one, "availability.missing_at_end <= 50%"));
	assert_number(down, "availability.missing_at_end", 1);
}

/* One write per second, with a fault from 4 to 6 s. From then on, a write takes @ms or fails. */
static json_t *after_a_small_baseline(int ms, const char *outcome, int end_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = "", .workloads = AT_N1});
	ev__armed(&e, "cut", 4000);
	ev__cleared(&e, "cut", 6000, 5);
	for (int at = 100; at + ms < end_ms; at += 1000)
		ev__add(&e, "n1", at, at, at + (at < 6000 ? 5 : ms), at < 6000 ? "ok" : outcome);
	ev__phase(&e, end_ms, "final");
	return ev__complete(&e, end_ms);
}

static void a_small_baseline_hides_nothing(void **state)
{
	_cleanup_json_ json_t *slow = after_a_small_baseline(2000, "ok", 30000);
	_cleanup_json_ json_t *busy = after_a_small_baseline(400, "ok", 30000);
	_cleanup_json_ json_t *fails = after_a_small_baseline(5, "fail", 10000);
	_cleanup_json_ json_t *healthy = after_a_small_baseline(5, "ok", 10000);

	(void)state;
	assert_default(slow, "availability.slow <= 10s", "fail");
	assert_default(busy, "availability.slow <= 10s", "fail");
	assert_default(fails, "requests.failed_excess <= 1%", "unknown");
	assert_default(healthy, "requests.failed_excess <= 1%", "pass");
}

static void a_server_that_was_not_awaited_may_start_late(void **state)
{
	static const struct {
		bool awaited;
		int first_ok_ms, failing_ms;
		const char *verdict;
		int fault_ms;
	} cases[] = {{false, 800, 0, "pass"},	 {false, 2000, 0, "unknown"},
		     {true, 800, 0, "fail"},	 {false, 6000, 0, "fail"},
		     {false, 500, 1000, "fail"}, {false, 4000, 0, "fail", 3000}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *workload = xasprintf(
			"{\"name\":\"web\",\"system\":\"own\",\"check\":\"none\",\"nodes\":[\"n1\"]%s}",
			cases[i].awaited ? "" : ",\"warm_up_ns\":5000" MS_JSON);
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = workload});
		ev__armed(&e, "cut", cases[i].fault_ms ?: 10000);
		ev__cleared(&e, "cut", 12000, 5);
		for (int ms = 0; ms < 30000; ms += 100)
			request(&e, "n1", ms,
				ms < cases[i].first_ok_ms ||
						(ms > 1000 && ms < 1000 + cases[i].failing_ms)
					? 500
					: 200);
		s = ev__complete(&e, 30000);
		assert_default(s, "requests.failed_excess <= 1%", cases[i].verdict);
	}
}

static void stalled_clients_prove_no_outage(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int ms = 100; ms < 30000; ms += 100)
		write_of(&e, "set", ms,
			 ms <= 10000 || ms >= 22000 ? NULL
			 : ms < 11000		    ? "timeout"
						    : "stalled");
	s = ev__complete(&e, 30000);
	assert_default(s, "availability.outage <= 10s", "unknown");
	assert_null(ev__finding(s, "availability.outage"));
}

static void an_outage_and_its_fault(void **state)
{
	_cleanup_json_ json_t *with = outage(NULL, 10000, 21000);
	_cleanup_json_ json_t *after = outage(NULL, 10000, 30000);

	(void)state;
	assert_default(with, "availability.outage <= 10s", "pass");
	assert_string_at(with, "verdict", "pass");
	assert_number(with, "availability.outage_s", 2.005);
	/* it never recovered */
	assert_number(after, "availability.outage_s", 11);
	assert_string_at(after, "verdict", "fail");
}

/* An outage that is short only because the run ended. */
static void an_outage_until_the_end(void **state)
{
	_cleanup_json_ json_t *s = outage("", 23000, 30000);
	_cleanup_json_ json_t *after = outage(NULL, 10000, 25000);
	_cleanup_json_ json_t *later = outage(NULL, 21000, 27000);

	(void)state;
	assert_default(s, "availability.outage <= 10s", "unknown");
	assert_default(s, "availability.missing_at_end <= 50%", "fail");
	assert_string_at(s, "verdict", "fail");
	assert_true(ev__has_finding(
		s,
		"No request of set succeeded that was due at the end of the run (+25.0 s to +29.0 s)"));
	assert_default(after, "availability.missing_at_end <= 50%", "pass");
	/* the longest gap counts even if it is unrelated to the fault */
	assert_number(later, "availability.gap_s", 6.1);
	assert_string_at(after, "verdict", "pass");
}

/* There is an outage of 1.5 s every 5 s, @times times. */
static json_t *crashing(int times)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int i = 0; i < 300; i++)
		ev__add(&e, "n1", i, i * 100, i * 100 + 5,
			i % 50 >= 20 && i % 50 < 35 && i / 50 < times ? "fail" : "ok");
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 31000);
}

static void a_server_that_keeps_crashing(void **state)
{
	_cleanup_json_ json_t *s = crashing(6), *once = crashing(1);

	(void)state;
	assert_default(s, "availability.interrupted <= 10%", "fail");
	assert_true(ev__has_finding(s, "Workload set had repeated outages"));
	assert_default(once, "availability.interrupted <= 10%", "pass");
}

/* n1 leads until 8 s and from @again_ms on. n3 is not sampled for @gap_ms from 15 s on. */
static json_t *leaderless(int64_t again_ms, int64_t gap_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = "", .workloads = ""});
	ev__roles(&e, "n1", 0, 8000, 1, 1);
	ev__roles(&e, "n1", 8000, again_ms, 0, 1);
	ev__roles(&e, "n1", again_ms, 30000, 1, 2);
	ev__roles(&e, "n2", 0, 30000, 0, 1);
	ev__roles(&e, "n3", 0, 15000, 0, 1);
	ev__roles(&e, "n3", 15000 + gap_ms, 30000, 0, 2);
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 31000);
}

static void a_sampling_gap_is_no_leader(void **state)
{
	_cleanup_json_ json_t *tolerated = leaderless(22000, 200), *s = leaderless(22000, 3000);

	(void)state;
	assert_default(tolerated, "availability.leaderless <= 10s", "fail");
	assert_true(ev__has_finding(tolerated, "There was no leader of db for 14.0 s"));
	assert_default(s, "availability.leaderless <= 10s", "unknown");
	assert_true(ev__has_finding(s, "There was no leader of db for at least 7.0 s"));
}

static void nobody_leads_without_a_fault(void **state)
{
	_cleanup_json_ json_t *s = leaderless(30000, 0), *brief = leaderless(12000, 0);

	(void)state;
	assert_default(s, "availability.leaderless <= 10s", "fail");
	assert_true(ev__has_finding(
		s, "There was no leader of db for at least 22.0 s from +8.0 s until the end"));
	assert_default(brief, "availability.leaderless <= 10s", "pass");
	assert_true(ev__has_finding(brief, "There was no leader of db for 4.0 s from +8.0 s"));
}

/* The leader is paused from second 8 on, and no node takes over. */
static void a_paused_leader_does_not_count(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .workloads = ""});
	ev__roles(&e, "n1", 0, 8000, 1, 5);
	for (int ms = 8000; ms < 30000; ms += 100)
		ev__line(&e,
			 "{\"t_ns\":%d" MS_JSON ",\"type\":\"role\",\"resource\":\"db\","
			 "\"node\":\"n1\",\"send_ns\":%d" MS_JSON ",\"recv_ns\":%d" MS_JSON
			 ",\"role\":\"error\",\"claim\":false,\"epoch\":null,\"leader\":null,"
			 "\"error\":\"no response within the timeout\"}",
			 ms + 90, ms, ms + 90);
	ev__roles(&e, "n2", 0, 30000, 0, 5);
	s = ev__complete(&e, 30000);
	assert_default(s, "availability.leaderless <= 10s", "fail");
	assert_true(ev__has_finding(
		s, "The leader n1 stopped responding, and no other node was seen as leader of db"));
	assert_string_at(s, "verdict", "fail");
}

static void grpc_statuses_have_their_names(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = WEB});
	for (long long ns = 0; ns < 3000000000; ns += 1000000000)
		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			"\"node\":\"n1\",\"op\":\"request\",\"value\":null,\"intended_ns\":%lld,"
			"\"invoke_ns\":%lld,\"return_ns\":%lld,\"outcome\":\"fail\",\"status\":501,"
			"\"cause\":\"error_response\",\"error\":\"gRPC status UNIMPLEMENTED: %lld\"}",
			ns + 1000, ns, ns, ns + 1000, ns);
	request(&e, "n1", 4000, 501);
	ev__line(&e, "{\"t_ns\":5000001000,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
		     "\"node\":\"n1\",\"op\":\"request\",\"value\":null,\"intended_ns\":5000000000,"
		     "\"invoke_ns\":5000000000,\"return_ns\":5000001000,\"outcome\":\"fail\","
		     "\"status\":200,\"cause\":\"wrong_response\"}");
	ev__phase(&e, 31000, "final");
	s = ev__complete(&e, 32000);
	assert_number(s, "requests.failed_by_status.501", 4);
	assert_true(ev__has_finding(s, "the most common error was: gRPC status UNIMPLEMENTED."));
	assert_true(ev__has_finding(
		s, ": 3 with gRPC status UNIMPLEMENTED, 1 with status 501, 1 with a wrong body."));
}

static void half_of_all_responses_are_errors(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = WEB});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (int i = 0; i < 300; i++)
		request(&e, i % 3 ? "n1" : "n2", i * 100, i % 2 ? 200 : 500);
	ev__phase(&e, 31000, "final");
	s = ev__complete(&e, 32000);
	assert_string_at(s, "verdict", "fail");
	assert_number(s, "requests.sent", 300);
	assert_number(s, "requests.failed", 150);
	assert_number(s, "requests.failed_ratio", 0.5);
	assert_number(s, "requests.failed_by_status.500", 150);
	assert_number(s, "requests.endpoints.0.sent", 200);
	assert_default(s, "requests.failed_excess <= 1%", "fail");
	assert_true(ev__has_finding(s, "150 of 300 requests failed (50.0 %): 150 with status 500"));
	assert_true(ev__has_finding(s, "went without a successful response"));
}

/*
 * One client in a closed loop, whose responses take the @before and @after times in turn, which end
 * with 0. The request in flight at the cut from 10 to 15 s is served after it. Returns the recovery time.
 */
static double closed_loop(const int *before, const int *after, int end_ms, const char *verdict)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e, (struct ev_run){.resources = "",
				    .workloads = "{\"name\":\"web\",\"system\":\"http\",\"check\":"
						 "\"none\",\"nodes\":[\"n1\"],\"clients\":1,"
						 "\"mode\":\"closed\"}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 15000, 5);
	for (long long ms = 0, i = 0, return_ms; ms < end_ms; ms = return_ms, i++) {
		const int *took = ms < 15000 ? before : after;

		i = took[i] ? i : 0;
		return_ms = ms < 15000 && ms + took[i] > 10000 ? 15000 + took[i] : ms + took[i];
		ev__line(&e,
			 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
			 "\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"ok\"}",
			 return_ms * 1000000, ms * 1000000);
	}
	ev__phase(&e, end_ms, "final");
	s = ev__complete(&e, 60000);
	assert_string_at(s, "verdict", verdict);
	return json_number_value(json_object_get(json_object_get(s, "recovery"), "time_s"));
}

static void a_slow_closed_loop_recovers(void **state)
{
	const int even[] = {2010, 2010, 0}, uneven[] = {1000, 3100, 0};

	(void)state;
	closed_loop(even, even, 21000, "pass");
	closed_loop(even, even, 30000, "pass");
	closed_loop(uneven, uneven, 30000, "pass");
	closed_loop(even, (const int[]){4000, 4000, 0}, 30000, "fail");
	closed_loop(uneven, (const int[]){1500, 6000, 0}, 30000, "unknown");
	/* A difference that chance explains is no evidence of a late recovery. */
	assert_true(closed_loop((const int[]){20, 20, 20, 20, 600, 0},
				(const int[]){20, 20, 20, 20, 900, 0}, 19000, "unknown") < 1);
}

/*
 * The request in flight at the cut has taken @waited_ms by then, and those of the baseline 100 ms.
 */
static void a_slow_request_of_a_closed_loop_meets_the_fault(void **state)
{
	(void)state;
	for (int waited_ms = 900; waited_ms < 9000; waited_ms += 6000) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){
				    .resources = "",
				    .workloads = "{\"name\":\"web\",\"system\":\"http\",\"check\":"
						 "\"none\",\"nodes\":[\"n1\"],\"clients\":1,"
						 "\"mode\":\"closed\"}"});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 15000, 5);
		for (long long ms = 0, return_ms; ms < 30000; ms = return_ms) {
			const bool hit = ms == 10000 - waited_ms;

			return_ms = hit ? 15000 : ms + (ms == 20000 ? 600 : 100);
			ev__line(
				&e,
				"{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
				"\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
				"\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"%3$s\"}",
				return_ms * 1000000, ms * 1000000, hit ? "unknown" : "ok");
		}
		ev__phase(&e, 30000, "final");
		s = ev__complete(&e, 60000);
		assert_default(s, "requests.failed_excess <= 1%",
			       waited_ms < 1000 ? "pass" : "fail");
	}
}

/* A first fault ends before the first response. After the cut, each takes five times as long. */
static void a_fault_at_the_start_leaves_a_closed_loop_its_baseline(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.faults = CUT_OF("early", "") "," CUT,
			.resources = "",
			.workloads =
				"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"clients\":1,\"mode\":\"closed\"}"});
	ev__armed(&e, "early", 0);
	ev__cleared(&e, "early", 50, 5);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 15000, 5);
	for (long long ms = 0, return_ms; ms < 30000; ms = return_ms) {
		return_ms = ms < 10000 ? ms + 100 : ms < 15000 ? 15000 : ms + 500;
		ev__line(&e,
			 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%2$lld,"
			 "\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,\"outcome\":\"ok\"}",
			 return_ms * 1000000, ms * 1000000);
	}
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 60000);
	assert_string_at(s, "recovery.time_s", "never");
}

static void rare_writes_are_no_gap(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "",
				    .resources = "",
				    .workloads = AT_N1,
				    .expect = "\"availability.gap <= 1s\""});
	for (int ms = 0; ms < 30000; ms += 200)
		if (ms % 10000)
			ev__read(&e, "n1", 0, ms, ms + 5, "ok", true);
		else
			ev__add(&e, "n1", ms / 10000, ms, ms + 5, "ok");
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "expectations.0.verdict", "pass");
}

static void requests_in(int during, int after, const char *verdict)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e,
		(struct ev_run){.resources = "",
				.workloads = WEB,
				.expect = "\"requests.failed in baseline == 1\","
					  "\"requests.failed_by_status[503] in baseline == 0\""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (int i = 0; i < 300; i++)
		request(&e, "n1", i * 100,
			i == 7	  ? 500
			: i < 100 ? 200
			: i < 200 ? during
			: i % 5	  ? 200
				  : after);
	ev__phase(&e, 31000, "final");
	s = ev__complete(&e, 32000);
	assert_string_at(s, "expectations.0.verdict", "pass");
	assert_string_at(s, "expectations.1.verdict", "pass");
	assert_string_at(s, "verdict", verdict);
}

static void requests_against_their_baseline(void **state)
{
	(void)state;
	requests_in(0, 200, "pass");   /* the partition explains the missing responses */
	requests_in(503, 200, "pass"); /* failing fast is no worse */
	requests_in(0, 500, "fail");
}

/* After the heal, one transfer in one, in four or in a thousand succeeds, and the others conflict. */
static void rows_that_stay_locked(void **state)
{
	static const struct {
		int one_in;
		const char *verdict;
		int unlocked_ms; /* 0: never */
	} cases[] = {{1, "pass"}, {4, "unknown"}, {1000, "fail"}, {4, "pass", 27000}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.resources = "",
				.workloads =
					"{\"name\":\"w\",\"system\":\"app\",\"check\":\"bank\",\"nodes\":[\"n1\"]}"});
		ev__armed(&e, "cut", 21000);
		ev__cleared(&e, "cut", 23000, 5);
		for (int ms = 50; ms < 30000; ms += 50)
			ev__line(
				&e,
				"{\"t_ns\":%1$d" MS_JSON
				",\"type\":\"op\",\"workload\":\"w\",\"client\":0,\"node\":\"n1\",\"op\":\"transfer\",\"value\":1,"
				"\"intended_ns\":%2$d" MS_JSON ",\"invoke_ns\":%2$d" MS_JSON
				",\"return_ns\":%1$d" MS_JSON ",\"outcome\":%3$s}",
				ms + 5, ms,
				ms > 23000 && ms < (cases[i].unlocked_ms ?: 30000) &&
						ms / 50 % cases[i].one_in
					? "\"fail\",\"cause\":\"conflict\""
					: "\"ok\"");
		s = ev__complete(&e, 30000);
		assert_default(s, "recovery.time != never", cases[i].verdict);
		if (cases[i].unlocked_ms)
			assert_number(s, "recovery.time_s", 3.96);
	}
}

/* The fault destroys every other write, and afterwards as many fail. */
static void a_lost_shard_does_not_lower_the_baseline(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = AT_N1});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	for (int i = 0; i < 600; i++)
		ev__add(&e, "n1", i / 2 + i % 2 * 1000, i * 50, i * 50 + 5,
			i >= 200 && i % 2 ? "fail" : "ok");
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1", 1, 30100, true, "[0,299]");
	s = ev__complete(&e, 31000);
	assert_default(s, "recovery.time != never", "fail");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_fast_recovery_accepts_no_outage),
		cmocka_unit_test(a_slow_closed_loop_recovers),
		cmocka_unit_test(rare_writes_are_no_gap),
		cmocka_unit_test(a_fault_at_the_start_leaves_a_closed_loop_its_baseline),
		cmocka_unit_test(a_slow_request_of_a_closed_loop_meets_the_fault),
		cmocka_unit_test(conflicts_without_a_winner),
		cmocka_unit_test(conflicts_at_a_replica_end_no_outage),
		cmocka_unit_test(conflicts_at_a_new_leader_are_service),
		cmocka_unit_test(conflicts_between_errors_are_service),
		cmocka_unit_test(a_winner_behind_a_partition_excuses_no_conflict),
		cmocka_unit_test(an_outage_without_a_fault),
		cmocka_unit_test(short_faults_do_not_explain_all_failures),
		cmocka_unit_test(a_client_that_hangs_is_no_recovery),
		cmocka_unit_test(the_next_fault_cuts_an_outage_short),
		cmocka_unit_test(responses_that_become_slow),
		cmocka_unit_test(latency_replaces_no_default),
		cmocka_unit_test(few_responses_that_are_slow),
		cmocka_unit_test(a_latency_tail_is_no_outage),
		cmocka_unit_test(think_time_is_no_gap),
		cmocka_unit_test(slow_writes_among_fast_reads),
		cmocka_unit_test(few_writes_among_reads),
		cmocka_unit_test(clients_that_are_late),
		cmocka_unit_test(one_workload_hides_no_gap_of_another),
		cmocka_unit_test(few_requests_that_fail),
		cmocka_unit_test(a_small_baseline_hides_nothing),
		cmocka_unit_test(a_server_that_was_not_awaited_may_start_late),
		cmocka_unit_test(stalled_clients_prove_no_outage),
		cmocka_unit_test(an_outage_and_its_fault),
		cmocka_unit_test(an_outage_until_the_end),
		cmocka_unit_test(a_server_that_keeps_crashing),
		cmocka_unit_test(nobody_leads_without_a_fault),
		cmocka_unit_test(a_sampling_gap_is_no_leader),
		cmocka_unit_test(a_paused_leader_does_not_count),
		cmocka_unit_test(grpc_statuses_have_their_names),
		cmocka_unit_test(half_of_all_responses_are_errors),
		cmocka_unit_test(requests_against_their_baseline),
		cmocka_unit_test(rows_that_stay_locked),
		cmocka_unit_test(a_lost_shard_does_not_lower_the_baseline),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

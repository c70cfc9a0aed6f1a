// SPDX-License-Identifier: GPL-2.0-only
/* test_defaults.c: runs without expectations that violate a default, and runs that do not. */
#include "unit/judge/verdict/defaults.h"
#include "judge/verdict/defaults.h"
#include "judge/verdict/expect.h"

/* ---- writes, roles ---- */

/* Two leaders both accept writes for 9 s, and all writes of n1 are lost. */
static json_t *split_and_lost(const char *expect, const char *more)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.expect = expect, .more = more});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n1", 0, 19000, 1, 1);
	ev__roles(&e, "n1", 19000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 11000, 0, 1);
	ev__roles(&e, "n2", 11000, 30000, 1, 2);
	for (int i = 0; i < 60; i++)
		ev__add(&e, i % 2 ? "n1" : "n2", i, i * 500, i * 500 + 5, "ok");
	ev__phase(&e, 30000, "final");
	ev__final(&e, "n1", 1, 30100, true, "[0,22],[24,24],[26,26],[28,59]");
	ev__final(&e, "n2", 1, 30100, true, "[0,22],[24,24],[26,26],[28,59]");
	return ev__complete(&e, 31000);
}

static void defaults_fail_a_run_without_expectations(void **state)
{
	_cleanup_json_ json_t *s = split_and_lost(NULL, NULL);

	(void)state;
	assert_string_at(s, "verdict", "fail");
	assert_default(s, "writes.lost == 0", "fail");
	assert_default(s, "split_brain.level <= L2", "fail");
	assert_default(s, "writes.unexpected == 0", "pass");
	assert_non_null(strstr(json_string_value(at(s, "verdict_reasons.0")), "writes.lost == 0"));
}

static void allowed_defaults_do_not_fail(void **state)
{
	_cleanup_json_ json_t *one = split_and_lost(NULL, ",\"allow\":[\"split_brain\"]");
	_cleanup_json_ json_t *both =
		split_and_lost(NULL, ",\"allow\":[\"split_brain\",\"writes.lost\"]");

	(void)state;
	assert_string_at(one, "verdict", "fail");
	assert_default(one, "split_brain.level <= L2", "allowed");
	assert_string_at(both, "verdict", "pass");
}

static void an_expectation_replaces_its_default(void **state)
{
	_cleanup_json_ json_t *one = split_and_lost("\"writes.lost <= 5\"", NULL);
	_cleanup_json_ json_t *both =
		split_and_lost("\"writes.lost <= 5\",\"split_brain.level <= L4\"", NULL);

	(void)state;
	/* it says nothing of the two leaders */
	assert_string_at(one, "expectations.0.verdict", "pass");
	assert_string_at(one, "verdict", "fail");
	assert_null(find_default(one, "writes.lost == 0"));
	assert_string_at(both, "verdict", "pass");
}

static void a_violated_check(void **state)
{
	struct ev_record e;
	_cleanup_json_ json_t *s = NULL;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "",
				    .resources = "",
				    .workloads = "{\"name\":\"r\",\"system\":\"etcd\",\"check\":"
						 "\"register\",\"nodes\":[\"n1\"]}"});
	for (int i = 1; i <= 2; i++)
		ev__line(&e,
			 "{\"t_ns\":%d,\"type\":\"op\",\"workload\":\"r\",\"client\":0,\"node\":"
			 "\"n1\","
			 "\"op\":\"write\",\"value\":%d,\"intended_ns\":%d,\"invoke_ns\":%d,"
			 "\"return_ns\":%d,\"outcome\":\"ok\"}",
			 i * 100 + 10, i, i * 100, i * 100, i * 100 + 10);
	ev__line(&e,
		 "{\"t_ns\":400,\"type\":\"op\",\"workload\":\"r\",\"client\":1,\"node\":\"n1\","
		 "\"op\":\"read\",\"value\":1,\"intended_ns\":300,\"invoke_ns\":300,"
		 "\"return_ns\":400,\"outcome\":\"ok\"}");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "verdict", "fail");
	assert_default(s, "checks[r].violations == 0", "fail");
}

/* ---- servers ---- */

static void a_server_that_exits(void **state)
{
	static const struct {
		const char *how, *verdict;
	} cases[] = {
		{"\"signal\":\"SIGSEGV\"", "fail"},
		{"\"status\":1", "fail"},
		{"\"status\":0", "pass"}, /* it has finished its work */
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		bool fails = !strcmp(cases[i].verdict, "fail");
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = ""});
		ev__line(&e,
			 "{\"t_ns\":-5,\"type\":\"node\",\"node\":\"n1\",\"event\":\"started\"}");
		ev__line(&e,
			 "{\"t_ns\":12300000000,\"type\":\"server_exit\",\"node\":\"n2\","
			 "\"command\":\"redis-server\",\"last\":\"bye\\nout of memory\",%s}",
			 cases[i].how);
		s = ev__complete(&e, 31000);
		assert_string_at(s, "verdict", cases[i].verdict);
		assert_int_equal(
			ev__has_finding(s, "redis-server exited unexpectedly on n2 at +12.3 s: "),
			fails);
		assert_int_equal(ev__has_finding(s, "; its last output was: out of memory"), fails);
	}
}

/* It exited with status 0 while its clients were still running. */
static void a_server_that_exits_under_load(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int i = 0; i < 300; i++)
		ev__add(&e, "n1", i, i * 100, i * 100 + 5, i < 230 ? "ok" : "fail");
	ev__line(&e, "{\"t_ns\":23000000000,\"type\":\"server_exit\",\"node\":\"n1\","
		     "\"command\":\"redis-server\",\"last\":\"bye\",\"status\":0}");
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "verdict", "fail");
	assert_true(ev__has_finding(
		s, "redis-server exited unexpectedly on n1 at +23.0 s: exit status 0"));
}

/* An action runs on n1 from 10 to 11 s. */
static void a_restart_by_an_action_is_no_crash(void **state)
{
	static const struct {
		const char *how;
		int at_s, crashed;
	} cases[] = {
		{"\"signal\":\"SIGTERM\"", 9, 1},
		{"\"signal\":\"SIGTERM\"", 10, 0},
		{"\"signal\":\"SIGKILL\"", 10, 0},
		{"\"signal\":\"SIGSEGV\"", 10, 1},
		/* A shutdown takes time, but not without limit, and SIGKILL allows none. */
		{"\"signal\":\"SIGTERM\"", 20, 0},
		{"\"status\":143", 20, 0},
		{"\"status\":1", 20, 1},
		{"\"signal\":\"SIGKILL\"", 20, 1},
		{"\"signal\":\"SIGTERM\"", 110, 1},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = AT_N1});
		ev__line(
			&e,
			"{\"t_ns\":11000000000,\"type\":\"action\",\"fault\":\"cut\",\"node\":\"n1\",\"command\":\"restart\",\"from_ns\":10000000000,\"to_ns\":11000000000}");
		ev__line(
			&e,
			"{\"t_ns\":%d500000000,\"type\":\"server_exit\",\"node\":\"n1\",\"command\":\"redis-server\",%s}",
			cases[i].at_s, cases[i].how);
		s = ev__complete(&e, 120000);
		assert_number(s, "servers.crashed", cases[i].crashed);
	}
}

/* The same without a status: it may have been a normal exit. */
static void an_unknown_status_is_no_crash(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = AT_N1});
	for (int i = 0; i < 300; i++)
		ev__add(&e, "n1", i, i * 100, i * 100 + 5, i < 230 ? "ok" : "fail");
	ev__line(&e, "{\"t_ns\":23000000000,\"type\":\"server_exit\",\"node\":\"n1\","
		     "\"command\":\"python3\"}");
	ev__phase(&e, 30000, "final");
	s = ev__complete(&e, 31000);
	assert_false(ev__has_finding(s, "unexpectedly"));
	assert_true(ev__has_finding(
		s, "python3 exited on n1 at +23.0 s, and its exit status could not"));
}

/* Older records have no "server_exit": whether a server crashed is then unknown, never a pass. */
static void a_server_that_exits_in_an_old_record(void **state)
{
	static const struct {
		const char *status, *verdict;
	} cases[] = {
		{"killed by Segmentation fault", "unknown"},
		{"exit status 1", "unknown"},
		{"exit status 0", "pass"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = ""});
		ev__line(&e,
			 "{\"t_ns\":12300000000,\"type\":\"node\",\"node\":\"n2\","
			 "\"event\":\"exited\",\"command\":\"redis-server\",\"status\":\"%s\"}",
			 cases[i].status);
		s = ev__complete(&e, 31000);
		assert_string_at(s, "defaults.0.verdict", cases[i].verdict);
	}
}

/* ---- faults, cuts ---- */

static void why_a_fault_hit_nothing(void **state)
{
	static const char *const bins[] = {
		"\"client\":\"n1\",\"server\":\"n2\",\"proto\":\"tcp\",\"port\":6379",
		"\"client\":\"n2\",\"server\":\"n3\",\"proto\":\"tcp\",\"port\":6379",
	};
	static const char *const why[] = {
		"for example to port 6379: does the fault match another port or protocol?",
		"its endpoints exchanged no packets in that time"};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bins); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = ""});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 0);
		ev__line(&e,
			 "{\"t_ns\":12000000000,\"type\":\"bins\",%s,\"start_ns\":11000000000,"
			 "\"bin_ns\":100000000,\"n\":2,\"packets\":[3,4]}",
			 bins[i]);
		s = ev__complete(&e, 31000);
		assert_string_at(s, "verdict", "unknown");
		assert_true(ev__has_finding(s, why[i]));
	}
}

static void a_fault_without_pods_has_not_taken_place(void **state)
{
	(void)state;
	for (int had_pods = 0; had_pods <= 1; had_pods++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = "", .workloads = ""});
		ev__armed(&e, "cut", 10000);
		ev__line(&e,
			 "{\"t_ns\":20000000000,\"type\":\"fault\",\"fault\":\"cut\","
			 "\"occurrence\":0,\"event\":\"cleared\",\"had_pods\":%d}",
			 had_pods);
		s = ev__complete(&e, 31000);
		assert_int_equal(json_array_size(json_object_get(s, "faults_not_applied")),
				 !had_pods);
		assert_true(ev__has_finding(s, had_pods ? "hit no packet" : "had no pod"));
	}
}

static void a_fault_whose_match_or_server_is_the_reason(void **state)
{
	static const char *const cases[][2] = {
		{"\"type\":\"bins\",\"client\":\"n1\",\"server\":\"n2\",\"proto\":\"tcp\",\"port\":443,"
		 "\"start_ns\":11000000000,\"bin_ns\":100000000,\"n\":2,\"packets\":[3,4]",
		 "none met its `match` (tcp TLS to b.test)"},
		{"\"type\":\"server_exit\",\"node\":\"n2\",\"command\":\"db\","
		 "\"status\":1",
		 "hit no packet: the server of n2 had exited at +12"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		_cleanup_free_ char *text = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){.faults = CUT_OF("cut", "\"match\":\"tcp TLS to b.test\","),
					.resources = "",
					.workloads = ""});
		ev__armed(&e, "cut", 10000);
		ev__line(&e, "{\"t_ns\":12000000000,%s}", cases[i][0]);
		ev__cleared(&e, "cut", 20000, 0);
		s = ev__complete(&e, 31000);
		text = json_dumps(s, 0);
		assert_non_null(strstr(text, cases[i][1]));
	}
}

static void a_fault_that_affected_no_packet(void **state)
{
	static const char *const cases[][2] = {
		{"loss", "unknown"}, {"mtu", "unknown"}, {"rate", "pass"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *fault = xasprintf(
			"{\"name\":\"f\",\"parts\":[\"%s\"],\"windows\":[],\"edges\":[],\"sides\":[]}",
			cases[i][0]);
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = fault, .resources = "", .workloads = ""});
		ev__armed(&e, "f", 10000);
		ev__line(
			&e,
			"{\"t_ns\":20000000000,\"type\":\"fault\",\"fault\":\"f\",\"occurrence\":0,"
			"\"event\":\"cleared\",\"hits\":{\"dropped\":0},\"edges\":[{\"from\":\"n1\","
			"\"to\":\"n2\",\"matched\":12,\"matched_bytes\":900,\"dropped\":0}]}");
		s = ev__complete(&e, 31000);
		assert_string_at(s, "verdict", cases[i][1]);
		assert_true(ev__has_finding(s, "matched 12 packets but affected none"));
	}
}

static void one_type_of_a_fault_affects_no_packet(void **state)
{
	(void)state;
	for (int dropped = 0; dropped < 2; dropped++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){.faults = "{\"name\":\"f\",\"parts\":[\"loss\",\"delay\"],"
						  "\"windows\":[],\"edges\":[],\"sides\":[]}",
					.resources = "",
					.workloads = ""});
		ev__armed(&e, "f", 10000);
		ev__line(
			&e,
			"{\"t_ns\":20000000000,\"type\":\"fault\",\"fault\":\"f\",\"occurrence\":0,"
			"\"event\":\"cleared\",\"hits\":{\"dropped\":%d,\"delayed\":9},\"edges\":[{"
			"\"from\":\"n1\",\"to\":\"n2\",\"matched\":12,\"matched_bytes\":900,\"dropped\":%d}]}",
			dropped, dropped);
		s = ev__complete(&e, 31000);
		assert_string_at(s, "verdict", "pass");
		assert_int_equal(ev__has_finding(s, "The `loss` of fault f affected no packet"),
				 !dropped);
		assert_false(ev__has_finding(s, "The `delay` of"));
	}
}

/* n1 and n2 are cut off from each other; n3 reaches both. */
static void a_partial_cut_has_no_minority(void **state)
{
	static const char *const beside_n2[] = {"", ",\"n3\""};

	(void)state;
	for (int isolated = 0; isolated < 2; isolated++) {
		_cleanup_json_ json_t *s = NULL;
		char faults[400];
		struct ev_record e;

		snprintf(faults, sizeof(faults),
			 "{\"name\":\"cut\",\"parts\":[\"partition\"],\"windows\":[],\"edges\":"
			 "[[\"n1\",\"n2\"]],\"sides\":[[\"n1\"],[\"n2\"%s]]}",
			 beside_n2[isolated]);
		ev__run(&e, (struct ev_run){.resources = THREE_ROLES, .faults = faults});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 5);
		for (int i = 0; i < 30; i++)
			ev__add(&e, "n1", i, i * 1000, i * 1000 + 5, "ok");
		s = ev__complete(&e, 31000);
		assert_int_equal(ev__has_finding(s, "n1, a minority, acknowledged 10 writes"),
				 isolated);
		assert_int_equal(
			ev__has_finding(
				s, "n1 and n2 could not reach each other during the partition, but "
				   "other servers connected them"),
			!isolated);
	}
}

/* Only n1, n2 and n3 have clients, and there is no role probe to say what n4 and n5 are. */
static void nodes_without_clients_may_be_servers(void **state)
{
	static const char *const beside_n1[] = {"", ",\"n4\",\"n5\""};

	(void)state;
	for (int others = 0; others < 2; others++) {
		_cleanup_free_ char *fault = xasprintf(
			"{\"name\":\"cut\",\"parts\":[\"partition\"],\"windows\":[],\"edges\":"
			"[[\"n1\",\"n2\"]],\"sides\":[[\"n1\"%s],[\"n2\",\"n3\"]]}",
			beside_n1[others]);
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e,
			(struct ev_run){
				.more_nodes = beside_n1[1],
				.resources = "",
				.faults = fault,
				.workloads =
					"{\"name\":\"set\",\"system\":\"kv\",\"check\":\"set\",\"nodes\":[\"n1\",\"n2\",\"n3\"]}"});
		ev__armed(&e, "cut", 10000);
		ev__cleared(&e, "cut", 20000, 5);
		for (int i = 0; i < 30; i++)
			ev__add(&e, "n1", i, i * 1000, i * 1000 + 5, "ok");
		s = ev__complete(&e, 31000);
		assert_int_equal(ev__has_finding(s, "n1, a minority"), !others);
	}
}

#define ISOLATE_N1(name, more)                                                       \
	"{\"name\":\"" name "\",\"parts\":[\"partition\"],\"windows\":[],\"edges\":" \
	"[[\"n1\",\"n2\"]],\"sides\":[[\"n1\"],[\"n2\",\"n3\"]]" more "}"

/* n1 acknowledges writes while one port is cut and, if @both, later while everything is. */
static void a_cut_port_may_leave_the_quorum(void **state)
{
	static const char faults[] = ISOLATE_N1(
		"port", ",\"filtered\":true,\"match\":\"port 1\"") "," ISOLATE_N1("all", "");

	(void)state;
	for (int both = 0; both < 2; both++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.resources = THREE_ROLES, .faults = faults});
		ev__armed(&e, "port", 5000);
		ev__cleared(&e, "port", 10000, 5);
		ev__armed(&e, "all", 15000);
		ev__cleared(&e, "all", 20000, 5);
		for (int i = 0; i < (both ? 30 : 12); i++)
			ev__add(&e, "n1", i, i * 1000, i * 1000 + 5, "ok");
		s = ev__complete(&e, 31000);
		assert_int_equal(ev__has_finding(s, "n1, a minority, acknowledged"), both);
		assert_int_equal(ev__has_finding(s, "it may have kept its quorum"), !both);
	}
}

/* No other node took over: n2 was re-elected in a new term. */
static void a_reelected_leader_is_not_a_failover(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.workloads = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n1", 0, 30000, 0, 1);
	ev__roles(&e, "n2", 0, 12000, 1, 1);
	ev__roles(&e, "n2", 12000, 26800, 0, 1);
	ev__roles(&e, "n2", 26800, 30000, 1, 2);
	s = ev__complete(&e, 30000);
	assert_false(ev__has_finding(s, "took over"));
	assert_true(ev__has_finding(
		s, "n2 became leader of db again 16.8 s after the partition began"));
}

/* Just after the cut, n1 reports a new timeline. It steps down only at 14 s. */
static void a_new_epoch_is_no_stepdown(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.workloads = ""});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	ev__roles(&e, "n1", 0, 10100, 1, 1);
	ev__roles(&e, "n1", 10100, 14000, 1, 2);
	ev__roles(&e, "n1", 14000, 30000, 0, 2);
	ev__roles(&e, "n2", 0, 16000, 0, 2);
	ev__roles(&e, "n2", 16000, 30000, 1, 3);
	s = ev__complete(&e, 30000);
	assert_number(s, "availability.t_stepdown_s", 4.001);
	assert_number(s, "availability.t_elect_s", 6.001);
	assert_true(ev__has_finding(s, "n2 took over"));
}

/* A guard ended the run 2 s into its fault. */
static void an_abort_leaves_no_goodput_after(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = ""});
	ev__armed(&e, "cut", 10000);
	for (int i = 0; i < 1100; i++)
		ev__add(&e, "n1", i, i * 10 + (i > 1000 ? (i - 1000) * 10 : 0),
			i * 10 + (i > 1000 ? (i - 1000) * 10 : 0) + 5, "ok");
	ev__cleared(&e, "cut", 12000, 5);
	ev__end(&e, 12010, "aborted", 0);
	s = ev__summary(&e);
	assert_number(s, "recovery.goodput_baseline_per_s", 100);
	assert_null_at(s, "recovery.goodput_after_per_s");
}

static void nothing_was_observed(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = ""});
	s = ev__complete(&e, 31000);
	assert_string_at(s, "verdict", "pass");
	assert_int_equal(json_array_size(at(s, "defaults")), 0);
	assert_true(ev__has_finding(s, "Nothing was judged"));
}

static void silent_before_the_start(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = ""});
	ev__line(&e,
		 "{\"t_ns\":-5,\"type\":\"note\",\"level\":\"warning\",\"text\":\"n1 is silent\"}");
	ev__line(&e,
		 "{\"t_ns\":5,\"type\":\"note\",\"level\":\"warning\",\"text\":\"n2 is silent\"}");
	s = ev__complete(&e, 31000);
	assert_true(ev__has_finding(s, "Before the start: n1 is silent."));
	assert_false(ev__has_finding(s, "n2 is silent"));
}

static void names_that_may_be_allowed(void **state)
{
	static const char *const workloads[] = {"queue"};
	const struct expect_names names = {.workloads = workloads, .n_workloads = 1};
	static const char *const good[] = {
		"split_brain",	       "split_brain.level", "writes.lost", "writes",
		"requests.failed",     "requests",	    "checks",	   "checks[queue]",
		"checks[queue-final]", "servers",	    "availability"};
	static const char *const bad[] = {"",	  "split",  "writes.los", "checks[other]",
					  "herd", "checks["};
	struct error err = {0};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(good); i++)
		if (allow__check(good[i], &names, &err))
			fail_msg("%s: %s", good[i], err.msg);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(allow__check(bad[i], &names, &err), -EINVAL);
	allow__check("writes.los", &names, &err);
	assert_non_null(strstr(err.msg, "did you mean `writes.lost`?"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(defaults_fail_a_run_without_expectations),
		cmocka_unit_test(allowed_defaults_do_not_fail),
		cmocka_unit_test(an_expectation_replaces_its_default),
		cmocka_unit_test(a_violated_check),
		cmocka_unit_test(a_server_that_exits),
		cmocka_unit_test(a_server_that_exits_under_load),
		cmocka_unit_test(a_restart_by_an_action_is_no_crash),
		cmocka_unit_test(an_unknown_status_is_no_crash),
		cmocka_unit_test(a_server_that_exits_in_an_old_record),
		cmocka_unit_test(why_a_fault_hit_nothing),
		cmocka_unit_test(a_fault_without_pods_has_not_taken_place),
		cmocka_unit_test(a_fault_whose_match_or_server_is_the_reason),
		cmocka_unit_test(a_fault_that_affected_no_packet),
		cmocka_unit_test(one_type_of_a_fault_affects_no_packet),
		cmocka_unit_test(a_partial_cut_has_no_minority),
		cmocka_unit_test(nodes_without_clients_may_be_servers),
		cmocka_unit_test(a_cut_port_may_leave_the_quorum),
		cmocka_unit_test(a_reelected_leader_is_not_a_failover),
		cmocka_unit_test(a_new_epoch_is_no_stepdown),
		cmocka_unit_test(an_abort_leaves_no_goodput_after),
		cmocka_unit_test(nothing_was_observed),
		cmocka_unit_test(silent_before_the_start),
		cmocka_unit_test(names_that_may_be_allowed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_verdict.c: what replaces a default, what a pass needs, and how values are printed. */
#include "unit/judge/verdict/defaults.h"
#include "judge/verdict/expect.h"
#include "judge/verdict/paths.h"
#include "lib/memory.h"

#include <math.h>

/* After a short cut, every third request gets status 500 if the service is @broken. */
static json_t *web_run(const char *expect, bool broken, int dropped, const char *line)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.expect = expect, .resources = "", .workloads = WEB});
	ev__armed(&e, "cut", 3000);
	ev__cleared(&e, "cut", 3500, dropped);
	for (int i = 0; i < 300; i++)
		request(&e, "n1", i * 100, broken && i > 40 && i % 3 == 0 ? 500 : 200);
	if (line)
		ev__line(&e, "%s", line);
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 30000);
}

static void only_the_same_value_replaces_a_default(void **state)
{
	static const char *const others[] = {
		"\"requests.sent > 10\"",	   "\"requests.failed in baseline == 0\"",
		"\"availability.outage <= 1m\"",   "\"requests.failed_ratio <= 90%\"",
		"\"latency.intended.p95 <= 10s\"", "\"requests.endpoints[n1].failed <= 1000\""};
	_cleanup_json_ json_t *same = web_run("\"requests.failed_excess <= 90%\"", true, 5, NULL);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
		_cleanup_json_ json_t *s = web_run(others[i], true, 5, NULL);

		assert_string_at(s, "expectations.0.verdict", "pass");
		assert_default(s, "requests.failed_excess <= 1%", "fail");
		assert_string_at(s, "verdict", "fail");
	}
	assert_null(find_default(same, "requests.failed_excess <= 1%"));
}

static void an_impaired_fault_never_passes(void **state)
{
	static const char lapse[] =
		"{\"t_ns\":3400000000,\"type\":\"impairment\",\"kind\":\"lease_lapsed\",\"fault\":\"cut\","
		"\"from_ns\":3100000000,\"to_ns\":3400000000,\"text\":\"fault `cut` lapsed\"}";
	const char *expect = "\"requests.failed == 0\"";
	_cleanup_json_ json_t *good = web_run(expect, false, 5, NULL);
	_cleanup_json_ json_t *unhit = web_run(expect, false, 0, NULL);
	_cleanup_json_ json_t *lapsed = web_run(expect, false, 5, lapse);
	_cleanup_json_ json_t *violated = web_run(expect, true, 5, lapse);

	(void)state;
	assert_string_at(good, "verdict", "pass");
	assert_string_at(unhit, "verdict", "unknown");
	assert_string_at(lapsed, "verdict", "unknown");
	assert_string_at(lapsed, "verdict_reasons.0", "fault `cut` lapsed");
	assert_string_at(violated, "expectations.0.verdict", "fail");
}

static void a_wrong_response_fails_the_run(void **state)
{
	_cleanup_json_ json_t *s = web_run(
		NULL, false, 5,
		"{\"t_ns\":3210000000,\"type\":\"op\",\"workload\":\"web\",\"client\":0,\"node\":\"n1\","
		"\"op\":\"request\",\"intended_ns\":3200000000,\"invoke_ns\":3200000000,"
		"\"return_ns\":3210000000,\"outcome\":\"fail\",\"status\":200,\"cause\":\"wrong_response\"}");

	(void)state;
	assert_default(s, "requests.failed_excess <= 1%", "pass");
	assert_default(s, "requests.wrong == 0", "fail");
}

/* A fault of @type is on @edges from 3 to 6 s. The request at @ms gets a wrong body after 200 ms. */
static void check_wrong_body(const char *type, const char *edges, long long ms, const char *verdict)
{
	_cleanup_free_ char *fault = xasprintf(
		"{\"name\":\"f\",\"parts\":[\"%s\"],\"windows\":[[3000000000,6000000000]],"
		"\"edges\":[%s],\"sides\":[]}",
		type, edges);
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = fault, .resources = "", .workloads = WEB});
	ev__armed(&e, "f", 3000);
	ev__cleared(&e, "f", 6000, 5);
	for (int i = 0; i < 100; i++)
		request(&e, "n1", i * 100, 200);
	ev__line(
		&e,
		"{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,\"node\":\"n1\","
		"\"op\":\"request\",\"intended_ns\":%2$lld,\"invoke_ns\":%2$lld,\"return_ns\":%1$lld,"
		"\"outcome\":\"fail\",\"status\":200,\"cause\":\"wrong_response\"}",
		(ms + 200) * 1000000, ms * 1000000);
	s = ev__complete(&e, 10000);
	assert_default(s, "requests.wrong == 0", verdict);
}

static void a_fault_may_have_changed_the_body(void **state)
{
	(void)state;
	check_wrong_body("corrupt", "[\"n2\",\"other\"]", 4000, "unknown");
	check_wrong_body("corrupt", "[\"other\",\"n2\"]", 4000, "unknown");
	check_wrong_body("corrupt", "[\"n2\",\"other\"]", 7000, "fail");
	check_wrong_body("corrupt", "[\"n2\",\"n3\"]", 4000, "fail");
	check_wrong_body("delay", "[\"n2\",\"other\"]", 4000, "fail");
	check_wrong_body("kill", "", 2900, "unknown");
	check_wrong_body("kill", "", 2000, "fail");
	check_wrong_body("kill", "", 5000, "fail");
}

static void a_workload_that_ends_while_failing(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	_cleanup_free_ char *reasons = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){
			    .resources = "",
			    .workloads = "{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\","
					 "\"nodes\":[\"n1\"],\"for_ns\":6000000000}"});
	ev__armed(&e, "cut", 3000);
	ev__cleared(&e, "cut", 6000, 5);
	for (int i = 0; i < 60; i++)
		request(&e, "n1", i * 100, i < 30 ? 200 : 500);
	s = ev__complete(&e, 16000);
	reasons = json_dumps(at(s, "verdict_reasons"), 0);
	assert_string_at(s, "verdict", "unknown");
	assert_non_null(strstr(reasons, "ended while its requests were failing"));
}

static void a_default_needs_its_evidence(void **state)
{
	_cleanup_json_ json_t *s = NULL, *web = web_run(NULL, false, 5, NULL);
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){.expect = "\"writes.acked >= 1\"", .faults = "", .resources = ""});
	ev__add(&e, "n1", 1, 5000, 5010, "ok");
	s = ev__complete(&e, 31000);
	assert_string_at(s, "expectations.0.verdict", "pass");
	assert_default(s, "writes.lost == 0", "unknown");
	assert_string_at(s, "verdict", "unknown");
	assert_string_at(s, "verdict_reasons.0", "writes.lost == 0: there was no final read");
	assert_null(find_default(web, "writes.lost == 0"));
}

static void each_workload_needs_a_success(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	_cleanup_free_ char *reasons = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "",
				    .resources = "",
				    .workloads = WEB ",{\"name\":\"r\",\"system\":\"etcd\","
						     "\"check\":\"register\",\"nodes\":[\"n1\"]}"});
	for (int i = 0; i < 300; i++)
		request(&e, "n1", i * 100, 200);
	s = ev__complete(&e, 30000);
	reasons = json_dumps(at(s, "verdict_reasons"), 0);
	assert_string_at(s, "checks.0.verdict", "unknown");
	assert_string_at(s, "verdict", "unknown");
	assert_non_null(strstr(reasons, "no operation of workload `r` was attempted"));
}

#define PROBE(name)         \
	"{\"name\":\"" name \
	"\",\"nodes\":[],\"failures\":3,\"successes\":0,\"until_ns\":30000000000}"

/* The expectation on one probe says nothing about the other. */
static void a_failed_probe_fails_the_run(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.expect = "\"probes[a].verdict == fail\"",
				    .faults = "",
				    .resources = "",
				    .workloads = "",
				    .more = ",\"probes\":[" PROBE("a") "," PROBE("b") "]"});
	for (int i = 0; i < 6; i++)
		ev__line(&e,
			 "{\"t_ns\":%d000000000,\"type\":\"probe\",\"probe\":\"%c\",\"good\":false,"
			 "\"cause\":\"wrong_response\",\"error\":\"exit status 1\"}",
			 i + 1, "ab"[i % 2]);
	s = ev__complete(&e, 30000);
	assert_string_at(s, "expectations.0.verdict", "pass");
	assert_null(find_default(s, "probes[a].verdict == pass"));
	assert_default(s, "probes[b].verdict == pass", "fail");
	assert_string_at(s, "verdict", "fail");
}

static void no_response_proves_no_violation(void **state)
{
	/*
	 * One result a second from 1 s: `+` is a success, `t` a timeout, `w` a wrong response, `u`
	 * the status 503, `c` a command that exited with status 7.
	 */
	static const struct {
		const char *results;
		bool cut; /* from 2 s to 8 s */
		const char *verdict;
	} cases[] = {
		{"tttt", false, "unknown"},	     {"+ttt+", false, "fail"},
		{"++tttt+", true, "unknown"},	     {"++wtwtw+", true, "fail"},
		{"++ttttttttttttttt", true, "fail"}, {"++tt+", true, "pass"},
		{"++uuuu+", true, "unknown"},	     {"uuu+", false, "fail"},
		{"++uuuuuuuuuuuuuuu", true, "fail"}, {"++uu", false, "unknown"},
		{"++cccc+", true, "unknown"},	     {"+ccc+", false, "fail"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		ev__run(&e, (struct ev_run){.faults = cases[i].cut ? NULL : "",
					    .resources = "",
					    .workloads = "",
					    .more = ",\"probes\":[" PROBE("a") "]"});
		if (cases[i].cut) {
			ev__armed(&e, "cut", 2000);
			ev__cleared(&e, "cut", 8000, 5);
		}
		for (const char *c = cases[i].results; *c; c++)
			ev__line(
				&e,
				"{\"t_ns\":%d000000000,\"type\":\"probe\",\"probe\":\"a\",\"good\":%s}",
				(int)(c - cases[i].results) + 1,
				*c == '+' ? "true"
				: *c == 'u'
					? "false,\"cause\":\"error_response\",\"status\":503,\"error\":\"e\""
				: *c == 'c' ? "false,\"cause\":\"other\",\"error\":\"e\""
				: *c == 't' ? "false,\"cause\":\"timeout\",\"error\":\"e\""
					    : "false,\"cause\":\"wrong_response\",\"error\":\"e\"");
		s = ev__complete(&e, 30000);
		assert_default(s, "probes[a].verdict == pass", cases[i].verdict);
		assert_string_at(s, "verdict", cases[i].verdict);
	}
}

/* Returns 1, 0 or -1 as expect__test() does. If @found is not NULL, the value must print so. */
static int judge(const char *text, enum value_kind kind, double number, const char *found)
{
	const struct metric_value v = {kind, number};
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	_cleanup_free_ char *printed = NULL;
	struct error err = {0};

	if (expect__parse(text, &e, &err))
		fail_msg("%s: %s", text, err.msg);
	printed = expect__format(e, v);
	if (found)
		assert_string_equal(printed, found);
	return expect__test(e, v);
}

static void a_bound_decides_one_side(void **state)
{
	(void)state;
	assert_int_equal(judge("latency.intended.p99 <= 500ms", VALUE_AT_LEAST, 1000, NULL), 0);
	assert_int_equal(judge("latency.intended.p99 <= 2s", VALUE_AT_LEAST, 1000, NULL), -1);
	assert_int_equal(judge("latency.intended.p99 >= 1s", VALUE_AT_LEAST, 1000, NULL), 1);
	assert_int_equal(judge("latency.intended.p99 == 1s", VALUE_AT_LEAST, 1000, NULL), -1);
	assert_int_equal(judge("recovery.time <= 2s", VALUE_AT_MOST, 1, NULL), 1);
	assert_int_equal(judge("recovery.time <= 2s", VALUE_AT_MOST, 3, NULL), -1);
	assert_int_equal(judge("recovery.time <= 1h", VALUE_NEVER, INFINITY, "never"), 0);
	assert_int_equal(judge("recovery.time >= 0s", VALUE_NEVER, INFINITY, NULL), 0);
	assert_int_equal(judge("recovery.time == never", VALUE_NEVER, INFINITY, NULL), 1);
	assert_int_equal(judge("recovery.time != never", VALUE_EXACT, 3, NULL), 1);
	assert_int_equal(judge("recovery.time != never", VALUE_AT_LEAST, 3, NULL), -1);
}

static void values_print_in_the_expected_unit(void **state)
{
	(void)state;
	judge("requests.error_rate <= 1%", VALUE_EXACT, 0.17777, "17.8 %");
	judge("requests.error_rate <= 0.01", VALUE_EXACT, 0.17777, "0.178");
	judge("requests.error_rate <= 1%", VALUE_EXACT, 0.0100004, "1.00004 %");
	judge("latency.intended.p75 <= 500ms", VALUE_AT_LEAST, 1000.2, "at least 1,000 ms");
	judge("latency.intended.p99.9 <= 1s", VALUE_EXACT, 1000.2, "1.0002 s");
	judge("recovery.time <= 1m", VALUE_EXACT, 90, "1.5 m");
	judge("recovery.goodput_after >= 600/m", VALUE_EXACT, 20, "1,200/m");
	judge("writes.lost == 0", VALUE_EXACT, 1208, "1,208");
	judge("traffic.services.bytes < 1kb", VALUE_EXACT, 2048, "2 kb");
	assert_int_equal(judge("requests.error_rate == 7%", VALUE_EXACT, 7.0 / 100, "7 %"), 1);
}

/* The rows must agree with the syntax of their paths, and each default must be an expectation. */
static void the_table_is_consistent(void **state)
{
	(void)state;
	for (const struct metric *m = metric_table; m < metric_table + metric_table_size; m++) {
		struct metric_step steps[METRIC_STEPS_MAX];
		size_t n = metric__steps(m, steps), lists = 0, indexes = 0;
		const char *suffix = "";

		for (const struct metric_list *l = m->list; l; l = l->in)
			lists++;
		for (size_t i = 0; i < n; i++) {
			indexes += steps[i].mark != 0;
			if (*metric__unit_suffix(steps[i].name))
				suffix = metric__unit_suffix(steps[i].name) + 1;
		}
		if (lists != indexes || (*suffix && strcmp(suffix, metric_unit__name(m->unit))))
			fail_msg("%s: its lists or its unit do not match its path", m->path);
		if (m->help[strlen(m->help) - 1] != '.')
			fail_msg("%s: its definition is not a sentence", m->path);
		if (m->by_default && !m->good && m->worse == WORSE_NEITHER)
			fail_msg("%s has a default, but no direction that is worse", m->path);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_same_value_replaces_a_default),
		cmocka_unit_test(an_impaired_fault_never_passes),
		cmocka_unit_test(a_wrong_response_fails_the_run),
		cmocka_unit_test(a_fault_may_have_changed_the_body),
		cmocka_unit_test(a_workload_that_ends_while_failing),
		cmocka_unit_test(a_default_needs_its_evidence),
		cmocka_unit_test(each_workload_needs_a_success),
		cmocka_unit_test(a_failed_probe_fails_the_run),
		cmocka_unit_test(no_response_proves_no_violation),
		cmocka_unit_test(a_bound_decides_one_side),
		cmocka_unit_test(values_print_in_the_expected_unit),
		cmocka_unit_test(the_table_is_consistent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* A command or an invariant passes only with evidence. The fault is from 10 to 20 s of 30 s. */
#include "judge/verdict/expect.h"
#include "unit/judge/verdict/defaults.h"

#define COMMAND(more)                                                                     \
	"{\"name\":\"web\",\"system\":\"command\",\"check\":\"none\",\"nodes\":[\"n1\"]," \
	"\"command\":true" more "}"
#define JUNIT ",\"junit\":true"

static void start_expecting(struct ev_record *e, const char *workloads, const char *expect,
			    const char *more, int heal_ms)
{
	ev__open(e);
	ev__line(e,
		 "{\"t_ns\":0,\"type\":\"run\",\"version\":2,\"name\":\"test\",\"seed\":42,"
		 "\"kernel\":\"6.18\",\"duration_ns\":30000000000,\"traffic_bin_ns\":100000000,"
		 "\"nodes\":[\"n1\",\"n2\",\"n3\"],\"faults\":[" CUT "],\"resources\":[],"
		 "\"workloads\":[%s],\"expect\":[%s]%s}",
		 workloads, expect, more);
	ev__armed(e, "cut", 10000);
	ev__cleared(e, "cut", heal_ms, 5);
}

static void start(struct ev_record *e, const char *workloads, const char *more, int heal_ms)
{
	start_expecting(e, workloads, "", more, heal_ms);
}

static void operation(struct ev_record *e, int64_t ms, int64_t took_ms, const char *error)
{
	ev__line(
		e,
		"{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,\"node\":\"n1\","
		"\"op\":\"request\",\"intended_ns\":%2$lld,\"invoke_ns\":%2$lld,"
		"\"return_ns\":%1$lld,\"outcome\":\"%3$s%4$s\"}",
		(long long)(ms + took_ms) * 1000000, (long long)ms * 1000000,
		error ? "fail\",\"cause\":\"error_response\",\"error\":\"" : "ok", error ?: "");
}

static void operations(struct ev_record *e, int from_ms, int to_ms, int every_ms, const char *error)
{
	for (int ms = from_ms; ms < to_ms; ms += every_ms)
		operation(e, ms, 5, error);
}

/* The command reported from @from_ms, or nothing if that is negative, and exited at @to_ms. */
static json_t *finish(struct ev_record *e, int from_ms, int to_ms, int status, const char *more)
{
	char times[80] = "";

	if (from_ms >= 0)
		snprintf(times, sizeof(times), ",\"from_ns\":%lld,\"to_ns\":%lld",
			 from_ms * 1000000LL, to_ms * 1000000LL);
	ev__line(e,
		 "{\"t_ns\":%lld,\"type\":\"command\",\"workload\":\"web\",\"status\":%d,"
		 "\"interrupted\":false%s%s}",
		 to_ms * 1000000LL, status, times, more);
	ev__phase(e, 30000, "final");
	return ev__complete(e, 60000);
}

/* Takes ownership of @summary. */
#define assert_verdict(summary, verdict, finding) check_verdict(__LINE__, summary, verdict, finding)
static void check_verdict(int line, json_t *summary, const char *verdict, const char *finding)
{
	_cleanup_json_ json_t *s = summary;
	_cleanup_free_ char *findings = json_dumps(at(s, "findings"), 0);
	const char *found = json_string_value(at(s, "verdict"));

	if (strcmp(found, verdict) != 0 || !strstr(findings, finding))
		fail_msg("line %d: %s, %s", line, found, findings);
}

static json_t *healthy(const char *workload, int heal_ms, int from_ms, int to_ms, const char *more)
{
	struct ev_record e;

	start(&e, workload, "", heal_ms);
	if (from_ms >= 0)
		operations(&e, from_ms, to_ms - 5, 100, NULL);
	return finish(&e, from_ms, to_ms, 0, more);
}

static void a_command_that_misses_the_faults(void **state)
{
	(void)state;
	assert_verdict(
		healthy(COMMAND(""), 30000, 31000, 35000, ""), "unknown",
		"from +31.0 s to +35.0 s, when no fault was active; set a longer `duration`");
	assert_verdict(healthy(COMMAND(""), 20000, 1000, 9000, JUNIT), "unknown",
		       "that this is intended");
	assert_verdict(healthy(COMMAND(""), 20000, -1, 9000, ""), "unknown", "ran from +0.0 s");
	assert_verdict(healthy(COMMAND(""), 20000, -1, 12000, ""), "pass", "");
	assert_verdict(healthy(COMMAND(""), 20000, 1000, 12000, JUNIT), "pass", "are estimates");
	assert_verdict(healthy(COMMAND(""), 30000, 1000, 35000, ""), "pass",
		       "ran without them until +35.0 s");
	assert_verdict(healthy(COMMAND(",\"at_ns\":19990000000"), 20000, 21000, 25000, ""), "pass",
		       "");
	assert_verdict(healthy(COMMAND(",\"for_ns\":10000000000"), 20000, 1000, 9000, ""), "pass",
		       "");
}

/* One of its tests fails during the fault, yet it exits with status 0. */
static json_t *hides_a_failure(const char *expect)
{
	struct ev_record e;

	start_expecting(&e, COMMAND(""), expect, "", 20000);
	operations(&e, 0, 12000, 100, NULL);
	operations(&e, 12000, 12100, 100, "a test has failed");
	operations(&e, 12100, 28000, 100, NULL);
	return finish(&e, 0, 28000, 0, JUNIT);
}

static void results_that_cannot_be_parsed(void **state)
{
	(void)state;
	assert_verdict(hides_a_failure(""), "unknown", "although 1 test failed");
	assert_verdict(hides_a_failure("\"requests.sent > 10\""), "unknown",
		       "although 1 test failed");
	assert_verdict(hides_a_failure("\"requests.failed <= 1\""), "pass", "");
	assert_verdict(healthy(COMMAND(""), 20000, 0, 28000, ",\"malformed\":7"), "unknown",
		       "7 result lines that could not be parsed");
}

/* It sends 20 requests per second, and after the heal one every @every_ms. */
static json_t *slows_down(int every_ms, const char *run, const char *more)
{
	struct ev_record e;

	start(&e, COMMAND(""), run, 20000);
	operations(&e, 0, 20000, 50, NULL);
	operations(&e, 20000, 28000, every_ms, NULL);
	return finish(&e, 0, 28000, 0, more);
}

static void a_command_whose_requests_hang(void **state)
{
	struct ev_record e;

	(void)state;
	assert_verdict(slows_down(250, "", ""), "unknown", "its requests may hang");
	assert_verdict(slows_down(75, "", ""), "unknown", "its requests may hang");
	assert_verdict(slows_down(9000, "", ""), "unknown", "its requests may hang");
	assert_verdict(slows_down(55, "", ""), "pass",
		       "The service kept up with its load immediately");
	assert_verdict(slows_down(250, ",\"allow\":[\"recovery.time\"]", ""), "pass", "");
	assert_verdict(slows_down(250, "", JUNIT), "pass", "");

	/* Only a failure explains why it is silent during the fault. */
	for (int failed = 0; failed < 2; failed++) {
		start(&e, COMMAND(""), "", 20000);
		operations(&e, 0, 10000, 50, NULL);
		operation(&e, 10050, 5, failed ? "refused" : NULL);
		operations(&e, 20000, 29000, 50, NULL);
		assert_verdict(finish(&e, 0, 29000, 0, ""), failed ? "pass" : "unknown",
			       failed ? "" : "they may have hung");
	}

	/* It exits well after the heal, but its last request failed before that. */
	start(&e, COMMAND(""), "", 20000);
	operations(&e, 0, 10000, 50, NULL);
	operations(&e, 10050, 18000, 1000, "refused");
	assert_verdict(finish(&e, 0, 21500, 0, ""), "unknown",
		       "ended while its requests were failing");

	/* A burst at the start, and a ramp at the end, are no hang. */
	start(&e, COMMAND(""), "", 20000);
	operations(&e, 0, 1000, 2, NULL);
	operations(&e, 1000, 23000, 50, NULL);
	operations(&e, 23000, 29000, 500, NULL);
	assert_verdict(finish(&e, 0, 29000, 0, ""), "pass", "");

	/* It is no ramp if all clients were still running. */
	start(&e, COMMAND(""), "", 20000);
	operations(&e, 0, 23000, 50, NULL);
	operations(&e, 23000, 29000, 500, NULL);
	assert_verdict(finish(&e, 0, 29000, 0, ",\"full_load\":true"), "unknown",
		       "its requests may hang");

	/* Nor is it if the responses have become slow. */
	start(&e, COMMAND(""), "", 20000);
	operations(&e, 0, 23000, 50, NULL);
	for (int ms = 23000; ms < 28500; ms += 350)
		operation(&e, ms, 350, NULL);
	assert_verdict(finish(&e, 0, 29000, 0, ""), "unknown", "its requests may hang");
}

/* It sends nothing in its last 12 s. With all of its clients still running, they may hang. */
static void a_command_that_ends_idle(void **state)
{
	(void)state;
	for (int full_load = 0; full_load < 2; full_load++) {
		struct ev_record e;

		start(&e, COMMAND(""), ",\"allow\":[\"recovery.time\"]", 11000);
		operations(&e, 0, 17000, 100, NULL);
		assert_verdict(finish(&e, 0, 29000, 0, full_load ? ",\"full_load\":true" : ""),
			       full_load ? "unknown" : "pass", "");
	}
}

/* Its only client waits from 24 s on, and gives up after the end of the run. */
static void a_command_whose_requests_time_out(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 15000);
	operations(&e, 0, 24000, 50, NULL);
	operation(&e, 24000, 8000, "timed out");
	assert_verdict(finish(&e, 0, 32000, 0, ""), "fail", "recover");

	/* Two timeouts before the fault have held back the requests of 6 s. */
	start(&e, COMMAND(""), "", 15000);
	operations(&e, 0, 1000, 50, NULL);
	operation(&e, 1000, 3000, "timed out");
	operation(&e, 4000, 3000, "timed out");
	operations(&e, 7000, 30000, 50, NULL);
	assert_verdict(finish(&e, 0, 30000, 0, ""), "fail", "before the first fault");
}

static void a_command_that_ends_while_failing(void **state)
{
	(void)state;
	for (int heal_ms = 20000; heal_ms <= 30000; heal_ms += 10000) {
		struct ev_record e;

		start(&e, COMMAND(""), "", heal_ms);
		operations(&e, 0, 10000, 100, NULL);
		operations(&e, 10000, 18000, 100, "status 500");
		/* A fault that lasts to the end leaves no recovery to judge. */
		assert_verdict(finish(&e, 0, 18000, 0, ""), heal_ms < 30000 ? "unknown" : "pass",
			       heal_ms < 30000 ? "let its command run for longer" : "");
	}
}

static void a_green_suite_may_end_with_slow_tests(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 20000);
	operations(&e, 0, 20000, 100, NULL);
	operation(&e, 20000, 3000, NULL);
	assert_verdict(finish(&e, 0, 23000, 0, JUNIT), "pass", "");

	start(&e, COMMAND(""), "", 11000);
	operations(&e, 0, 11000, 100, NULL);
	for (int ms = 11000; ms < 29000; ms += 300)
		operation(&e, ms, 300, NULL);
	assert_verdict(finish(&e, 0, 29000, 0, JUNIT), "pass", "");
}

static void json_lines_may_be_slow_tests(void **state)
{
	(void)state;
	for (int tests = 0; tests < 2; tests++) {
		struct ev_record e;

		start(&e, COMMAND(""), "", 11000);
		operations(&e, 0, 15000, 100, NULL);
		operation(&e, 15000, 12000, NULL);
		operations(&e, 27000, 29000, 100, NULL);
		assert_verdict(finish(&e, 0, 29000, 0, tests ? ",\"tests\":true" : ""),
			       tests ? "pass" : "fail", tests ? "" : "with the key `test`");
	}
}

/* The suite reports from @first_ms to @last_ms, and exits with status 0 when it is interrupted at 29 s. */
static json_t *interrupted_suite(int first_ms, int last_ms, const char *more)
{
	struct ev_record e;

	start(&e, COMMAND(""), "", 20000);
	operations(&e, first_ms, last_ms, 100, NULL);
	ev__line(&e,
		 "{\"t_ns\":29000000000,\"type\":\"command\",\"workload\":\"web\",\"status\":0,"
		 "\"interrupted\":true,\"tests\":true,\"from_ns\":%lld,\"to_ns\":%lld%s}",
		 first_ms * 1000000LL, last_ms * 1000000LL, more);
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 30100);
}

static void a_suite_that_hangs_until_it_is_interrupted(void **state)
{
	(void)state;
	assert_verdict(interrupted_suite(0, 9000, ""), "unknown", "a test may hang");
	assert_verdict(interrupted_suite(0, 12000, ""), "unknown", "a test may hang");
	assert_verdict(interrupted_suite(0, 27000, ""), "pass", "");
	/* The tests of JUnit XML are placed so that they end when it is written. */
	assert_verdict(interrupted_suite(15000, 28900, JUNIT), "unknown", "a test may hang");
	assert_verdict(interrupted_suite(2000, 28900, JUNIT), "pass", "");
}

static void a_command_may_declare_a_response_wrong(void **state)
{
	(void)state;
	for (int junit = 0; junit < 2; junit++) {
		struct ev_record e;

		start(&e, COMMAND(""), "", 20000);
		operations(&e, 0, 29000, 100, NULL);
		ev__line(&e,
			 "{\"t_ns\":15001000000,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":15000000000,"
			 "\"invoke_ns\":15000000000,\"return_ns\":15001000000,\"outcome\":\"fail\","
			 "\"cause\":\"wrong_response\",\"error\":\"stale\"}");
		assert_verdict(
			finish(&e, 0, 29000, 0, junit ? JUNIT : ""), junit ? "unknown" : "fail",
			junit ? "1 with an unexpected result" : "1 response had wrong content");
	}
}

/* Each response takes 11 s, so none arrives for that long after a heal. */
static void a_slow_service_has_no_outage_after_the_heal(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 15000);
	for (int ms = 0; ms < 18000; ms += 100)
		operation(&e, ms, 11000, ms > 3500 && ms < 15000 ? "status 500" : NULL);
	s = finish(&e, 0, 29000, 0, "");
	assert_true(json_is_number(at(s, "availability.outage_s")));
	assert_true(json_number_value(at(s, "availability.outage_s")) < 1);
}

/* The fault holds all requests, which succeed when it ends. */
static void requests_that_are_pending_at_the_end(void **state)
{
	static const char *const metrics[] = {"error_rate", "error_rate in fault",
					      "endpoints[n1].error_rate"};

	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(metrics); i++) {
		const int heal_ms = i % 2 ? 30000 : 20000;
		struct ev_record e;
		char expect[128];

		snprintf(expect, sizeof(expect), "\"requests.%s < 1%%\"", metrics[i / 2]);
		start_expecting(&e, WEB, expect, "", heal_ms);
		operations(&e, 0, 10000, 100, NULL);
		for (int ms = 10000; ms < heal_ms; ms += 100)
			operation(&e, ms, heal_ms + 1 - ms, NULL);
		operations(&e, heal_ms, 30000, 100, NULL);
		ev__phase(&e, 30010, "final");
		assert_verdict(ev__complete(&e, 30100), i % 2 ? "unknown" : "pass",
			       i % 2 ? "held requests until the run ended" : "");
	}
}

/* Requests fail for 2 s after the heal. The client may have been restarting for all that time. */
static void the_restart_of_a_client_is_no_slow_recovery(void **state)
{
	(void)state;
	for (int restarts = 0; restarts < 2; restarts++) {
		struct ev_record e;

		start_expecting(&e, WEB, "\"recovery.time <= 500ms\"", "", 20000);
		operations(&e, 0, 10000, 100, NULL);
		operations(&e, 10000, 22000, 100, "status 500");
		if (restarts)
			ev__line(&e,
				 "{\"t_ns\":22000000000,\"type\":\"stall\",\"workload\":\"web\","
				 "\"from_ns\":19900000000,\"restart\":true}");
		operations(&e, 22000, 30000, 100, NULL);
		ev__phase(&e, 30010, "final");
		assert_verdict(ev__complete(&e, 30100), restarts ? "unknown" : "fail",
			       "Goodput returned");
	}
}

static void failures_are_listed_by_cause(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 11000);
	operations(&e, 0, 16000, 100, NULL);
	operations(&e, 20000, 21000, 100, "busy");
	operations(&e, 21000, 24000, 100, "full");
	for (int i = 0; i < 50; i++)
		ev__line(&e,
			 "{\"t_ns\":%1$lld,\"type\":\"op\",\"workload\":\"web\",\"client\":0,"
			 "\"node\":\"n1\",\"op\":\"request\",\"intended_ns\":%1$lld,"
			 "\"invoke_ns\":%1$lld,\"return_ns\":%1$lld,\"outcome\":\"fail\","
			 "\"cause\":\"connection\",\"error\":\"refused\"}",
			 (24000LL + i) * 1000000);
	ev__line(&e, "{\"t_ns\":3000000000,\"type\":\"drops\",\"node\":\"n1\","
		     "\"from_ns\":2000000000,\"reasons\":{\"NETFILTER_DROP\":100}}");
	ev__line(&e, "{\"t_ns\":23000000000,\"type\":\"drops\",\"node\":\"n2\","
		     "\"from_ns\":22000000000,\"reasons\":{\"NETFILTER_DROP\":7,\"NO_SOCKET\":1}}");
	_cleanup_json_ json_t *s = finish(&e, 0, 24100, 0, "");

	assert_true(
		ev__has_finding(s, "90 of 250 requests failed (36.0 %): 50 with a connection error "
				   "(refused), 40 with an error response (most often: full)."));
	assert_true(ev__has_finding(s, "around that time, firewall rules on n2 dropped 7 packets"));
}

static void results_without_a_status_show_outages(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), ",\"allow\":[\"recovery.time\"]", 11000);
	operations(&e, 0, 11000, 50, NULL);
	for (int ms = 11000; ms < 29000; ms += 3000) {
		operations(&e, ms, ms + 1000, 50, NULL);
		operation(&e, ms + 1000, 1990, NULL);
	}
	assert_verdict(finish(&e, 0, 29000, 0, ""), "fail", "repeated outages");
}

static void failed_tests_are_named(void **state)
{
	static const char *const errors[] = {"a: slow", "b: wrong", "c: lost", "d: gone"};
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 20000);
	for (int i = 0; i < 4; i++)
		operation(&e, 11000 + i * 100, 5, errors[i]);
	operations(&e, 12000, 28000, 100, NULL);
	assert_verdict(finish(&e, 11000, 28000, 1, JUNIT), "fail",
		       "with status 1. Failed tests: a: slow; b: wrong; c: lost; and more.");
}

/* The estimated times put three failures before the fault. */
static json_t *fails_early(const char *expect, const char *more)
{
	struct ev_record e;

	start_expecting(&e, COMMAND(""), expect, ",\"allow\":[\"commands\"]", 20000);
	operations(&e, 1000, 4000, 500, NULL);
	operations(&e, 4000, 5500, 500, "timed out");
	operations(&e, 5500, 28000, 500, NULL);
	return finish(&e, 1000, 28000, 1, more);
}

/* During the fault, every other request fails, and the others get a status. */
static void a_redirection_or_a_rerun_may_hide_a_gap(void **state)
{
	static const struct {
		int status;
		const char *more, *verdict;
	} cases[] = {{200, "", "pass"}, {302, "", "unknown"}, {200, JUNIT, "unknown"}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_json_ json_t *s = NULL;
		struct ev_record e;

		start_expecting(&e, COMMAND(""),
				"\"availability.gap < 2s\", \"requests.failed < 200\"", "", 20000);
		for (int ms = 0; ms < 29000; ms += 100) {
			ev__line(
				&e,
				"{\"t_ns\":%1$d" MS_JSON
				",\"type\":\"op\",\"workload\":\"web\",\"client\":0,\"node\":\"n1\",\"op\":\"request\","
				"\"intended_ns\":%1$d" MS_JSON ",\"invoke_ns\":%1$d" MS_JSON
				",\"return_ns\":%1$d" MS_JSON
				",\"outcome\":\"ok\",\"status\":%2$d}",
				ms + 1, cases[i].status);
			operation(&e, ms + 2, 5, ms >= 10000 && ms < 20000 ? "502" : NULL);
		}
		s = finish(&e, 0, 29000, 0, cases[i].more);
		assert_string_at(s, "expectations.0.verdict", cases[i].verdict);
	}
}

static json_t *fails_to_the_end(const char *more)
{
	struct ev_record e;

	start_expecting(&e, COMMAND(""), "\"recovery.time < 3s\"", "", 20000);
	operations(&e, 0, 10000, 500, NULL);
	operations(&e, 10000, 29000, 500, "timeout");
	return finish(&e, 0, 29000, 1, more);
}

static void junit_has_no_phases(void **state)
{
	_cleanup_json_ json_t *timed = fails_to_the_end(""), *estimated = fails_to_the_end(JUNIT);

	(void)state;
	assert_string_at(timed, "expectations.0.verdict", "fail");
	assert_string_at(estimated, "expectations.0.verdict", "unknown");
	assert_verdict(fails_early("", ""), "fail", "before the first fault");
	assert_verdict(fails_early("", JUNIT), "pass", "are not judged");
	assert_verdict(fails_early("\"requests.failed in baseline == 0\"", JUNIT), "unknown",
		       "in which phase");
}

/* Each character of @results is an evaluation, 500 ms after the one before: true, or false. */
static json_t *settles(const char *results)
{
	struct ev_record e;

	start(&e, "",
	      ",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,"
	      "\"purpose\":\"end\",\"until_ns\":30000000000}]",
	      20000);
	ev__phase(&e, 30000, "final");
	for (long long i = 0, ns = 30100000000; results[i]; i++, ns += 500000000)
		ev__line(&e,
			 "{\"t_ns\":%lld,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\","
			 "\"send_ns\":%lld,\"good\":%s}",
			 ns + 1000, ns,
			 results[i] == 't'
				 ? "true"
				 : "false,\"cause\":\"wrong_response\",\"error\":\"found 1\"");
	return ev__complete(&e, 60000);
}

static void an_invariant_that_alternates(void **state)
{
	(void)state;
	assert_verdict(settles("ttfttfttftt"), "unknown", "alternated between true and false");
	assert_verdict(settles("ttfttfttf"), "fail", "violated at the end");
	assert_verdict(settles("ffffffft"), "pass", "");
	assert_verdict(settles("tftfttttttt"), "pass", "");
}

/* The invariant is true at 12 s, and from then on each evaluation has the given cause. */
static bool is_lost_source(const char *guard, const char *cause, int until_ms)
{
	_cleanup_(cleanup_history) struct history *h = NULL;
	struct ev_record e;

	start(&e, WEB,
	      ",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,"
	      "\"purpose\":\"always\",\"until_ns\":30000000000}]",
	      20000);
	ev__line(&e, "{\"t_ns\":12000000000,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\","
		     "\"send_ns\":11999000000,\"good\":true}");
	for (long long ms = 12500; ms <= until_ms; ms += 500)
		ev__line(&e,
			 "{\"t_ns\":%lld,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\","
			 "\"send_ns\":%lld,\"good\":false,\"error\":\"x\",\"cause\":\"%s\"}",
			 ms * 1000000, (ms - 1) * 1000000, cause);
	h = ev__history(&e);
	return expect__has_lost_source(guard, h);
}

static void an_invariant_without_results_is_a_lost_source(void **state)
{
	const char *guard = "invariants[p].violations > 5";

	(void)state;
	assert_false(is_lost_source(guard, "connection", 21000));
	assert_true(is_lost_source(guard, "connection", 23000));
	assert_false(is_lost_source(guard, "wrong_response", 23000));
	assert_false(is_lost_source("invariants[other].violations > 5", "connection", 23000));
}

static void a_command_without_results_is_a_lost_source(void **state)
{
	(void)state;
	for (int results = 0; results < 2; results++) {
		_cleanup_(cleanup_history) struct history *h = NULL;
		struct ev_record e;

		start(&e, COMMAND(""), "", 15000);
		operations(&e, 0, results, 1, NULL);
		h = ev__history(&e);
		assert_int_equal(expect__has_lost_source("requests.failed > 10", h), !results);
	}
}

/* An invariant is always true, except that it gets @status at @at_ms. */
static json_t *fails_once(int at_ms, int status)
{
	struct ev_record e;

	start(&e, "",
	      ",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,"
	      "\"purpose\":\"always\",\"until_ns\":30000000000}]",
	      20000);
	for (long long ms = 500; ms <= 30500; ms += 500)
		ev__line(&e,
			 "{\"t_ns\":%lld,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\","
			 "\"send_ns\":%lld,\"status\":%d,\"good\":%s}",
			 ms * 1000000 + 1000, ms * 1000000, ms == at_ms ? status : 200,
			 ms == at_ms ? "false,\"cause\":\"wrong_response\",\"error\":\"x\""
				     : "true");
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 31000);
}

static void status_500_in_a_fault_proves_no_violation(void **state)
{
	(void)state;
	assert_verdict(fails_once(15000, 500), "unknown", "a violation or an outage");
	assert_verdict(fails_once(15000, 409), "fail", "violated");
	assert_verdict(fails_once(25000, 500), "fail", "violated");
}

static void a_dead_command_is_a_lost_source(void **state)
{
	(void)state;
	for (int status = 0; status < 2; status++)
		for (int now_ms = 21000; now_ms <= 23000; now_ms += 2000) {
			_cleanup_(cleanup_history) struct history *h = NULL;
			struct ev_record e;

			start(&e, COMMAND(""), "", now_ms);
			ev__line(
				&e,
				"{\"t_ns\":12000000000,\"type\":\"command\",\"workload\":\"web\",\"status\":%d,\"interrupted\":false}",
				status);
			h = ev__history(&e);
			assert_int_equal(expect__has_lost_source("requests.failed > 10", h),
					 status && now_ms > 22000);
		}
}

/* Under load, every second evaluation is false from the heal until @until_ms. */
static json_t *relapses(int until_ms)
{
	struct ev_record e;

	start(&e, WEB,
	      ",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,"
	      "\"purpose\":\"within\",\"within_ns\":2000000000,\"until_ns\":30000000000}]",
	      20000);
	for (int ms = 0; ms < 30000; ms += 100)
		request(&e, "n1", ms, 200);
	for (long long ms = 20100; ms <= 30100; ms += 500)
		ev__line(&e,
			 "{\"t_ns\":%lld,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\","
			 "\"send_ns\":%lld,\"good\":%s}",
			 ms * 1000000 + 1000, ms * 1000000,
			 ms % 1000 == 100 || ms > until_ms
				 ? "true"
				 : "false,\"cause\":\"wrong_response\",\"error\":\"found 1\"");
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 31000);
}

static void within_must_settle_too(void **state)
{
	(void)state;
	assert_verdict(relapses(25000), "pass", "turned false again under load");
	assert_verdict(relapses(30000), "unknown", "alternated between true and false");
}

#define DELAY                                                                    \
	"{\"name\":\"wan\",\"parts\":[\"delay\"],\"windows\":[[0,30000000000]]," \
	"\"edges\":[[\"n1\",\"n2\"]],\"sides\":[]}"

/*
 * The cut is from 10 to 12 s, and another fault from @from_ms to @to_ms. Every @nth request fails under
 * the latter, and all fail from the cut until @recovered_ms.
 */
static json_t *in_background(int from_ms, int to_ms, int nth, int recovered_ms, const char *expect)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = CUT "," DELAY,
				    .resources = "",
				    .workloads = WEB,
				    .expect = expect});
	ev__armed(&e, "wan", from_ms);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	ev__cleared(&e, "wan", to_ms, 5);
	for (int i = 0, ms = 0; ms < 30000; i++, ms += 50)
		request(&e, "n1", ms,
			(ms >= 10000 && ms < recovered_ms) ||
					(nth && i % nth == 0 && ms >= from_ms && ms < to_ms)
				? 500
				: 200);
	ev__phase(&e, 30000, "final");
	return ev__complete(&e, 30000);
}

static void a_background_fault_may_explain_an_outage(void **state)
{
	const char *limit = "\"recovery.time <= 3s\"";

	(void)state;
	assert_verdict(in_background(2000, 20000, 0, 17000, limit), "fail", "5.0 s after the heal");
	assert_verdict(in_background(2000, 20000, 0, 20200, limit), "pass", "");
	assert_verdict(in_background(2000, 20000, 0, 22000, limit), "unknown", "end both together");
	assert_verdict(in_background(2000, 20000, 0, 30000, NULL), "fail", "did not recover");
	assert_verdict(in_background(0, 30000, 12, 12000, limit), "pass", "");
	for (int from_ms = 9000; from_ms <= 11000; from_ms += 1000) {
		assert_verdict(in_background(from_ms, 30000, 0, 30000, NULL), "unknown",
			       "end that fault");
		assert_verdict(in_background(from_ms, 30000, 0, 12000, NULL), "pass", "");
	}
}

/* The responses that the fault held back arrive after the planned duration. */
static void a_fault_until_the_end_has_no_recovery(void **state)
{
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = WEB});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 30000, 5);
	operations(&e, 0, 10000, 50, NULL);
	for (int ms = 10000; ms < 30000; ms += 50)
		operation(&e, ms, 3000, ms < 29900 ? "HTTP 504" : NULL);
	operation(&e, 30010, 3000, "HTTP 504");
	ev__phase(&e, 33100, "final");
	assert_verdict(ev__complete(&e, 33200), "pass", "");
}

/* A harmless fault heals. Another one lasts from 20 s until the end, and its requests get @error. */
static json_t *unhealed(const char *error, const char *expect)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = CUT "," CUT_OF("dead", ""),
				    .resources = "",
				    .workloads = WEB,
				    .expect = expect});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	ev__armed(&e, "dead", 20000);
	ev__cleared(&e, "dead", 30000, 5);
	operations(&e, 0, 20000, 50, NULL);
	operations(&e, 20000, 30000, 50, error);
	ev__phase(&e, 30100, "final");
	return ev__complete(&e, 30200);
}

static void an_earlier_heal_does_not_show_the_last_recovery(void **state)
{
	const char *limit = "\"recovery.time <= 2s\"";

	(void)state;
	assert_verdict(unhealed("HTTP 503", limit), "unknown", "still failing under fault dead");
	assert_verdict(unhealed("HTTP 503", NULL), "pass", "was not measured");
	assert_verdict(unhealed(NULL, limit), "pass", "");
}

/* Requests fail from the first fault until @until_ms. The second lasts from @next_ms to the end. */
static json_t *adjacent_faults(int next_ms, int until_ms)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = CUT "," CUT_OF("next", ""),
				    .resources = "",
				    .workloads = WEB});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	ev__armed(&e, "next", next_ms);
	ev__cleared(&e, "next", 30000, 5);
	operations(&e, 0, 10000, 50, NULL);
	operations(&e, 10000, until_ms, 50, "HTTP 500");
	operations(&e, until_ms, 30000, 50, NULL);
	ev__phase(&e, 30100, "final");
	return ev__complete(&e, 30200);
}

/* A fault lasts from 5 s to the end, and another from 10 to 12 s. Of 3 requests, @before and then @after fail. */
static json_t *inner_fault(int before, int after)
{
	struct ev_record e;

	ev__run(&e, (struct ev_run){.faults = CUT "," CUT_OF("dead", ""),
				    .resources = "",
				    .workloads = WEB});
	ev__armed(&e, "dead", 5000);
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 12000, 5);
	ev__cleared(&e, "dead", 30000, 5);
	for (int ms = 0; ms < 30000; ms += 50)
		operation(&e, ms, 5,
			  ms >= 5000 && ms / 50 % 3 < (ms < 12000 ? before : after) ? "HTTP 500"
										    : NULL);
	ev__phase(&e, 30100, "final");
	return ev__complete(&e, 30200);
}

static void a_lasting_fault_explains_what_it_caused_alone(void **state)
{
	(void)state;
	assert_verdict(inner_fault(1, 1), "pass", "");
	assert_verdict(inner_fault(3, 1), "pass", "");
	assert_verdict(inner_fault(1, 2), "unknown", "another fault was still active");
	assert_verdict(inner_fault(3, 3), "unknown", "another fault was still active");
}

static void a_fault_after_the_heal_does_not_hide_an_outage(void **state)
{
	(void)state;
	assert_verdict(adjacent_faults(12000, 30000), "unknown", "another fault was still active");
	assert_verdict(adjacent_faults(12500, 30000), "unknown", "another fault was still active");
	assert_verdict(adjacent_faults(12000, 12000), "pass", "");
}

static void no_goodput_follows_a_fault_until_the_end(void **state)
{
	(void)state;
	assert_verdict(unhealed(NULL, "\"recovery.goodput_after >= 9\""), "unknown", "heal");
}

/* Each response takes 1.9 s, so the requests that fail in a fault leave a gap after its heal. */
static void the_goodput_of_a_slow_service_lags(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.resources = "", .workloads = WEB});
	for (int ms = 4000; ms < 25000; ms += 5000) {
		ev__armed(&e, "cut", ms);
		ev__cleared(&e, "cut", ms + 1000, 5);
	}
	for (int ms = 0; ms < 30000; ms += 100)
		operation(&e, ms, 1900, ms < 25000 && ms % 5000 >= 4000 ? "HTTP 503" : NULL);
	ev__phase(&e, 31900, "final");
	s = ev__complete(&e, 32000);
	assert_number(s, "recovery.goodput_baseline_per_s", 10);
	assert_number(s, "availability.interrupted", 0);
}

static void failures_after_the_end_keep_their_times(void **state)
{
	struct ev_record e;

	(void)state;
	ev__run(&e, (struct ev_run){.faults = "", .resources = "", .workloads = COMMAND(JUNIT)});
	operations(&e, 40000, 41000, 50, "refused");
	assert_verdict(finish(&e, 40000, 41000, 0, ""), "fail", "between +40.0 s and +41.0 s");
}

#define OPEN_LOOP \
	"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"clients\":1,\"rate_per_s\":20}"

static json_t *complete(struct ev_record *e)
{
	ev__phase(e, 30000, "final");
	return ev__complete(e, 30000);
}

static void one_slow_response_excuses_nothing(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, OPEN_LOOP, "", 20000);
	operations(&e, 50, 3000, 50, NULL);
	operation(&e, 0, 3000, NULL);
	operations(&e, 3000, 7200, 50, NULL);
	operations(&e, 7200, 9800, 50, "status 500");
	operations(&e, 9800, 30000, 50, NULL);
	assert_verdict(complete(&e), "fail", "before the first fault");

	start_expecting(&e, OPEN_LOOP, "\"recovery.time <= 1s\"", "", 20000);
	operations(&e, 50, 3000, 50, NULL);
	operation(&e, 0, 3000, NULL);
	operations(&e, 3000, 20000, 50, NULL);
	for (int ms = 20000; ms < 23000; ms += 50)
		operation(&e, ms, 23000 - ms, NULL);
	operations(&e, 23000, 30000, 50, NULL);
	assert_verdict(complete(&e), "fail", "2.9 s after the heal");
}

static void a_stall_at_the_end_is_no_relapse(void **state)
{
	(void)state;
	for (int stalled = 0; stalled < 2; stalled++) {
		struct ev_record e;

		start_expecting(&e, OPEN_LOOP, "\"recovery.time <= 5s\"", "", 20000);
		operations(&e, 0, 28000, 100, NULL);
		if (stalled)
			ev__line(
				&e,
				"{\"t_ns\":30000000000,\"type\":\"stall\",\"workload\":\"web\",\"from_ns\":28000000000}");
		for (int ms = 28000; ms < 30000; ms += 100)
			operation(&e, ms, 30005 - ms, NULL);
		ev__phase(&e, 30010, "final");
		assert_verdict(ev__complete(&e, 31000), stalled ? "pass" : "fail", "");
	}
}

static void a_stall_of_the_clients_is_no_outage(void **state)
{
	static const char *const expect[] = {"\"latency.intended.p99 <= 200ms\"",
					     "\"availability.outage <= 1s\""};

	(void)state;
	for (int i = 0; i < 4; i++) {
		const bool stalled = i / 2;
		struct ev_record e;

		start_expecting(&e, OPEN_LOOP, expect[i % 2], "", 20000);
		operations(&e, 0, 3000, 50, NULL);
		if (stalled)
			ev__line(
				&e,
				"{\"t_ns\":5000000000,\"type\":\"stall\",\"workload\":\"web\",\"from_ns\":3000000000}");
		for (int ms = 3000; ms < 5000; ms += 50)
			operation(&e, ms, 5005 - ms, NULL);
		operations(&e, 5000, 30000, 50, NULL);
		assert_verdict(complete(&e),
			       !stalled ? "fail"
			       : i % 2	? "pass"
					: "unknown",
			       stalled ? "could not run for 2.0 s" : "");
	}
}

static void the_outage_of_a_command_outlasts_the_run(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 29000);
	operations(&e, 0, 10000, 100, NULL);
	operations(&e, 10000, 45000, 100, "status 500");
	s = finish(&e, 0, 45000, 0, "");
	assert_number(s, "availability.outage_s", 16);
	assert_true(json_number_value(at(s, "availability.gap_s")) >= 35);
}

static void the_recovery_of_a_command_outlasts_the_run(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_expecting(&e, COMMAND(""),
			"\"requests.error_rate in recovery <= 1%\",\"recovery.time <= 2s\"", "",
			28000);
	operations(&e, 0, 30500, 100, NULL);
	operations(&e, 30500, 33000, 100, "status 500");
	operations(&e, 33000, 35000, 100, NULL);
	s = finish(&e, 0, 35000, 0, "");
	assert_string_at(s, "expectations.0.verdict", "fail");
	assert_string_at(s, "expectations.1.verdict", "unknown");
}

static void a_probe_is_in_the_phase_in_which_it_was_sent(void **state)
{
	_cleanup_json_ json_t *s = NULL;
	struct ev_record e;

	(void)state;
	start_expecting(
		&e, "", "\"probes[p].failed in recovery == 0\",\"probes[p].failed in fault == 2\"",
		",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,\"until_ns\":30000000000}]",
		20000);
	for (long long ms = 500; ms < 29000; ms += 1000)
		ev__line(
			&e,
			"{\"t_ns\":%lld,\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\",\"send_ns\":%lld,%s}",
			(ms + 900) * 1000000, ms * 1000000,
			ms == 9500 || ms == 19500
				? "\"good\":false,\"cause\":\"timeout\",\"error\":\"timed out\""
				: "\"good\":true");
	s = complete(&e);
	assert_string_at(s, "expectations.0.verdict", "pass");
	assert_string_at(s, "expectations.1.verdict", "pass");
}

/* Under load, the invariant is false for a moment, in which the run is aborted. */
static void an_abort_makes_no_evaluation_final(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, WEB,
	      ",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,"
	      "\"purpose\":\"within\",\"within_ns\":3000000000,\"until_ns\":30000000000}]",
	      20000);
	for (int ms = 20500; ms <= 26000; ms += 500)
		ev__line(
			&e,
			"{\"t_ns\":%d" MS_JSON
			",\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\",\"send_ns\":%d" MS_JSON
			",\"good\":%s}",
			ms + 1, ms,
			ms < 26000 ? "true"
				   : "false,\"cause\":\"wrong_response\",\"error\":\"found 1\"");
	ev__end(&e, 26100, "aborted", 0);
	assert_verdict(ev__summary(&e), "unknown", "after the system had settled");
}

/* Of @clients with five requests a second each, @hung wait from the fault until 4 s after its heal. */
static json_t *closed_loop(int hung, int clients)
{
	struct ev_record e;

	start_expecting(&e, COMMAND(""), "\"recovery.time <= 1s\"", "", 20000);
	for (int client = 0; client < clients; client++) {
		if (client < hung) {
			operations(&e, 40 * client, 10000, 200, NULL);
			operation(&e, 10000, 14000, NULL);
		}
		operations(&e, (client < hung ? 24000 : 0) + 40 * client, 30000, 200, NULL);
	}
	return finish(&e, 0, 30000, 0, "");
}

/* Four clients think for 100 ms. From 21 to 26 s, their responses take 250 ms. */
static json_t *slow_closed_loop(void)
{
	struct ev_record e;

	start_expecting(&e, COMMAND(""), "\"recovery.time <= 3s\"", "", 20000);
	for (int client = 0; client < 4; client++)
		for (int ms = client, took; ms < 29900; ms += took + 100) {
			took = ms >= 21000 && ms < 26000 ? 250 : 5;
			operation(&e, ms, took, NULL);
		}
	return finish(&e, 0, 30000, 0, "");
}

/* The command sends a fifth of its requests for a while, in which the host adds 7 ms to each. */
static void a_lower_load_is_no_slow_recovery(void **state)
{
	struct ev_record e;

	(void)state;
	start_expecting(&e, COMMAND(""), "\"recovery.time <= 1s\"", "", 20000);
	for (int ms = 0; ms < 30000; ms += ms >= 20000 && ms < 25000 ? 100 : 20)
		operation(&e, ms, ms >= 20000 && ms < 25000 ? 8 : 1, NULL);
	assert_verdict(finish(&e, 0, 30000, 0, ""), "pass", "immediately after the heal");
}

/* From some time after the heal on, some of seven clients wait for their timeout again and again. */
static void hung_clients_at_the_end_are_no_recovery(void **state)
{
	(void)state;
	for (int hung = 1; hung <= 3; hung += 2) {
		struct ev_record e;

		start(&e, COMMAND(""), "", 12000);
		for (int client = 0; client < 7; client++) {
			operations(&e, 5 * client, client < hung ? 20000 : 30000, 40, NULL);
			for (int ms = 20000; client < hung && ms < 30000; ms += 5000)
				operation(&e, ms, 5000, "timeout");
		}
		assert_verdict(finish(&e, 0, 30100, 0, ""), "unknown", "far fewer successes");
	}
}

/* It times out during the fault, together with the requests that the fault has hit. */
static void a_timeout_before_a_fault_counts_once(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 20000);
	operations(&e, 0, 10000, 50, NULL);
	operation(&e, 8020, 5000, "timeout");
	for (int ms = 10000; ms < 15000; ms += 500)
		operation(&e, ms, 5000, "timeout");
	operations(&e, 20000, 30000, 50, NULL);
	assert_verdict(finish(&e, 0, 30000, 0, ""), "pass", "11 of 411 requests failed");
}

/* One request of an open loop times out long after the others have ended. */
static void a_last_timeout_holds_nothing_back(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, COMMAND(""), "", 12000);
	operations(&e, 0, 20000, 100, NULL);
	operation(&e, 19050, 10000, "timeout");
	assert_verdict(finish(&e, 0, 29100, 0, ""), "pass", "1 of 201 requests failed");
}

static void late_responses_delay_the_recovery(void **state)
{
	(void)state;
	assert_verdict(closed_loop(5, 5), "fail", "below its baseline until 4.0 s after the heal");
	assert_verdict(closed_loop(4, 5), "fail", "below its baseline until 4.0 s after the heal");
	assert_verdict(slow_closed_loop(), "fail", "below its baseline until 6.");
	assert_verdict(closed_loop(2, 5), "unknown", "below its baseline until at most 4.0 s");
	assert_verdict(closed_loop(1, 4), "unknown", "below its baseline until at most 4.0 s");
	assert_verdict(closed_loop(1, 6), "pass", "immediately after the heal");
}

/* The invariant is false 0.1 s after the heal, and true when it is next evaluated, 1 s later. */
static void a_rare_evaluation_gives_a_range(void **state)
{
	struct ev_record e;

	(void)state;
	start_expecting(
		&e, WEB, "\"invariants[p].time <= 500ms\"",
		",\"probes\":[{\"name\":\"p\",\"nodes\":[\"n1\"],\"failures\":3,\"successes\":0,"
		"\"purpose\":\"within\",\"within_ns\":2000000000,\"until_ns\":30000000000}]",
		20000);
	for (int ms = 0; ms < 30000; ms += 100)
		request(&e, "n1", ms, 200);
	for (long long ms = 20100; ms <= 30100; ms += 1000)
		ev__line(&e,
			 "{\"t_ns\":%1$lld" MS_JSON
			 ",\"type\":\"probe\",\"probe\":\"p\",\"node\":\"n1\","
			 "\"send_ns\":%1$lld" MS_JSON ",\"good\":%2$s}",
			 ms,
			 ms > 20100 ? "true"
				    : "false,\"cause\":\"wrong_response\",\"error\":\"found 1\"");
	ev__phase(&e, 30000, "final");
	assert_verdict(ev__complete(&e, 31000), "unknown", "is 100 to 1,100 ms");
}

/* n1 is last seen as the leader at 21 s, and n2 first at 23 s. Both are followers at 22 s. */
static void rare_role_samples_give_a_range(void **state)
{
	struct ev_record e;

	(void)state;
	ev__run(&e,
		(struct ev_run){
			.workloads = "",
			.expect = "\"availability.leaderless <= 1s\"",
			.resources =
				"{\"resource\":\"db\",\"system\":\"etcd\",\"nodes\":[\"n1\",\"n2\"],\"every_ns\":1000" MS_JSON
				"}"});
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 5);
	for (int ms = 0; ms <= 30000; ms += 1000) {
		ev__role(&e, "n1", ms, ms <= 21000, -1);
		ev__role(&e, "n2", ms + 10, ms >= 23000, -1);
	}
	ev__phase(&e, 30000, "final");
	assert_verdict(ev__complete(&e, 31000), "unknown", "to 2.01 s");
}

static void a_client_that_must_stay_banned(void **state)
{
	(void)state;
	for (int wanted = 0; wanted < 2; wanted++) {
		_cleanup_free_ char *workload = xasprintf(
			"{\"name\":\"web\",\"system\":\"http\",\"check\":\"none\",\"nodes\":[\"n1\"],\"wants_rejections\":%s}",
			wanted ? "true" : "false");
		struct ev_record e;

		start(&e, workload, "", 20000);
		for (int ms = 1; ms < 30000; ms += 100)
			ev__line(
				&e,
				"{\"t_ns\":%1$d" MS_JSON
				",\"type\":\"op\",\"workload\":\"web\",\"client\":0,\"node\":\"n1\",\"op\":\"request\","
				"\"intended_ns\":%2$d" MS_JSON ",\"invoke_ns\":%2$d" MS_JSON
				",\"return_ns\":%1$d" MS_JSON ",\"outcome\":\"ok\",\"status\":429}",
				ms + 5, ms);
		ev__phase(&e, 30000, "final");
		assert_verdict(ev__complete(&e, 31000), wanted ? "pass" : "unknown",
			       wanted ? "" : "no request succeeded");
	}
}

/* The service is back between two requests, 4.5 and 5 s after the heal. */
static void a_guard_ignores_the_resolution(void **state)
{
	struct ev_record e;

	(void)state;
	start(&e, WEB, ",\"guards\":[\"recovery.time > 4.8s\"]", 15000);
	for (int ms = 0; ms < 30000; ms += 500)
		request(&e, "n1", ms, ms >= 10000 && ms < 20000 ? 500 : 200);
	ev__phase(&e, 30000, "final");
	assert_verdict(ev__complete(&e, 31000), "unknown", "became true too late");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_command_that_misses_the_faults),
		cmocka_unit_test(late_responses_delay_the_recovery),
		cmocka_unit_test(hung_clients_at_the_end_are_no_recovery),
		cmocka_unit_test(a_timeout_before_a_fault_counts_once),
		cmocka_unit_test(a_lower_load_is_no_slow_recovery),
		cmocka_unit_test(a_last_timeout_holds_nothing_back),
		cmocka_unit_test(results_that_cannot_be_parsed),
		cmocka_unit_test(a_command_whose_requests_hang),
		cmocka_unit_test(a_command_that_ends_idle),
		cmocka_unit_test(a_command_whose_requests_time_out),
		cmocka_unit_test(a_command_that_ends_while_failing),
		cmocka_unit_test(a_green_suite_may_end_with_slow_tests),
		cmocka_unit_test(json_lines_may_be_slow_tests),
		cmocka_unit_test(a_suite_that_hangs_until_it_is_interrupted),
		cmocka_unit_test(a_command_may_declare_a_response_wrong),
		cmocka_unit_test(a_slow_service_has_no_outage_after_the_heal),
		cmocka_unit_test(requests_that_are_pending_at_the_end),
		cmocka_unit_test(the_restart_of_a_client_is_no_slow_recovery),
		cmocka_unit_test(failures_are_listed_by_cause),
		cmocka_unit_test(results_without_a_status_show_outages),
		cmocka_unit_test(failed_tests_are_named),
		cmocka_unit_test(junit_has_no_phases),
		cmocka_unit_test(a_redirection_or_a_rerun_may_hide_a_gap),
		cmocka_unit_test(an_invariant_that_alternates),
		cmocka_unit_test(an_invariant_without_results_is_a_lost_source),
		cmocka_unit_test(a_command_without_results_is_a_lost_source),
		cmocka_unit_test(status_500_in_a_fault_proves_no_violation),
		cmocka_unit_test(a_dead_command_is_a_lost_source),
		cmocka_unit_test(within_must_settle_too),
		cmocka_unit_test(a_background_fault_may_explain_an_outage),
		cmocka_unit_test(a_fault_until_the_end_has_no_recovery),
		cmocka_unit_test(an_earlier_heal_does_not_show_the_last_recovery),
		cmocka_unit_test(a_lasting_fault_explains_what_it_caused_alone),
		cmocka_unit_test(a_fault_after_the_heal_does_not_hide_an_outage),
		cmocka_unit_test(no_goodput_follows_a_fault_until_the_end),
		cmocka_unit_test(the_goodput_of_a_slow_service_lags),
		cmocka_unit_test(failures_after_the_end_keep_their_times),
		cmocka_unit_test(one_slow_response_excuses_nothing),
		cmocka_unit_test(a_stall_at_the_end_is_no_relapse),
		cmocka_unit_test(a_stall_of_the_clients_is_no_outage),
		cmocka_unit_test(the_outage_of_a_command_outlasts_the_run),
		cmocka_unit_test(the_recovery_of_a_command_outlasts_the_run),
		cmocka_unit_test(a_probe_is_in_the_phase_in_which_it_was_sent),
		cmocka_unit_test(an_abort_makes_no_evaluation_final),
		cmocka_unit_test(a_rare_evaluation_gives_a_range),
		cmocka_unit_test(rare_role_samples_give_a_range),
		cmocka_unit_test(a_client_that_must_stay_banned),
		cmocka_unit_test(a_guard_ignores_the_resolution),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* The results of commands: JSON lines, the output of k6, and JUnit XML. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "observe/workload/junit.h"
#include "observe/workload/results.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define NOW_NS (100 * NS_PER_S)

struct collected {
	struct result v[8];
	size_t n;
};

static void collect(const struct result *x, void *arg)
{
	struct collected *c = arg;

	assert_true(c->n < ARRAY_SIZE(c->v));
	c->v[c->n++] = *x;
}

/* The copy has no terminator, so that the sanitizer sees a read beyond the line. */
static bool parse_prefix(struct result_parser *p, const char *line, size_t n)
{
	_cleanup_free_ char *copy = malloc(n);

	assert_non_null(copy);
	memcpy(copy, line, n);
	return results__parse_line(p, copy, n, NOW_NS);
}

static bool parse(struct result_parser *p, const char *line)
{
	return parse_prefix(p, line, strlen(line));
}

static void start_in_whole_seconds(void **state)
{
	static const char whole[] = "{\"ok\": false, \"duration\": 0, \"start\": 7}";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	assert_true(results__parse_line(&p, whole, strlen(whole), 7800 * NS_PER_MS));
	assert_true(results__parse_line(&p, whole, strlen(whole), 20 * NS_PER_S));
	assert_true(parse(&p, "{\"ok\": false, \"duration\": 0, \"start\": 6.5}"));
	assert_true(results__parse_line(&p, whole, strlen(whole), 20 * NS_PER_S));
	assert_int_equal(c.v[0].end_ns, 7800 * NS_PER_MS);
	assert_int_equal(c.v[1].end_ns, 8 * NS_PER_S);
	assert_int_equal(c.v[2].end_ns, 6500 * NS_PER_MS);
	assert_int_equal(c.v[3].end_ns, 7 * NS_PER_S);
}

static void json_lines(void **state)
{
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	assert_true(parse(&p, "{\"ok\": true, \"duration\": 0.25, \"status\": 200}\n"));
	assert_true(
		parse(&p, " {\"ok\":false,\"duration\":2,\"start\":7,\"cause\":\"timeout\"}\r\n"));
	assert_true(parse(&p, "{\"ok\": false, \"duration\": 0, \"error\": \"bad\\u0000byte\"}"));
	assert_true(parse(&p, "{\"ok\": false, \"duration\": 1e30, \"id\": 18446744073709551616}"));
	assert_int_equal(c.n, 4);
	assert_int_equal(p.sink.malformed, 0);
	assert_int_equal(c.v[0].cause, CAUSE_NONE);
	assert_int_equal(c.v[0].status, 200);
	assert_int_equal(c.v[0].end_ns, NOW_NS);
	assert_int_equal(c.v[0].duration_ns, 250 * NS_PER_MS);
	assert_int_equal(c.v[1].cause, CAUSE_TIMEOUT);
	assert_int_equal(c.v[1].end_ns, 10 * NS_PER_S);
	assert_int_equal(c.v[2].cause, CAUSE_ERROR_RESPONSE);
	assert_string_equal(c.v[2].error, "bad");
	assert_false(c.v[2].is_test);
	assert_true(parse(&p, "{\"test\": \"login\", \"ok\": false, \"duration\": 9}"));
	assert_true(c.v[4].is_test);
	assert_string_equal(c.v[4].error, "login: failed");
	assert_false(
		parse(&p, "{\"ok\": true, \"duration\": 1, \"start\": \"2026-01-01T00:00:00Z\"}"));
	assert_false(parse(&p, "{\"ok\": false, \"duration\": 1, \"cause\": \"wrong\"}"));
	p.needs_start = true;
	p.has_results = false;
	assert_false(parse(&p, "{\"ok\": true, \"duration\": 1}"));
	assert_true(p.has_results);
	assert_int_equal(p.sink.malformed, 3);
}

static void malformed_lines_are_counted(void **state)
{
	static const struct {
		const char *line;
		int malformed;
	} cases[] = {
		{"{\"ok\": false, \"duration\": null}", 1},
		{"{\"ok\": false, \"error\": \"refused\"}", 1},
		{"{\"ok\" : 2, \"duration\": 1}", 1},
		{"{\"ok\": false, \"duration\": NaN}", 1},
		{"{\"ok\": false, \"duration\": 1, \"error\": \"\xff\"}", 1},
		{"..{\"ok\": false, \"duration\": 1}", 1},
		{"{\"ok\": true, \"duration\": 1}{\"ok\": false, \"duration\": 1}", 1},
		{"{\"metric\":\"http_req_duration\",\"type\":\"Po", 1},
		{"{\"duration\": 1, \"status\": 503}", 1},
		{"{\"duration\": 1, \"start\": 7, \"status\": 503, \"user\": 3}", 1},
		{"{\"duration\": 1, \"error\": \"refused\", \"url\": \"/\"}", 1},
		{"{\"duration\": 1, \"start\": 7, \"event\": \"finished\"}", 0},
		{"{\"level\": \"info\", \"duration\": 1}", 0},
		{"{\"level\": \"info\", \"status\": \"ok\"}", 0},
		{"{\"metric\": \"cpu\", \"value\": 1}", 0},
		{"{\"response\": {\"ok\": true}}", 0},
		{"all is \"ok\"", 0},
		{"\n", 0},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct collected c = {0};
		struct result_parser p = {.sink = {collect, &c}};

		if (parse(&p, cases[i].line) || p.sink.malformed != cases[i].malformed ||
		    p.has_results)
			fail_msg("%s", cases[i].line);
		assert_int_equal(c.n, 0);
	}
}

#define POINT(metric, value, tags)                                          \
	"{\"metric\":\"" metric "\",\"type\":\"Point\",\"data\":{\"time\":" \
	"\"1970-01-01T05:30:10.5+05:30\",\"value\":" #value ",\"tags\":{" tags "}}}\n"

static void k6(void **state)
{
	static const char *const lines[] = {
		"{\"type\":\"Metric\",\"data\":{},\"metric\":\"http_reqs\"}\n",
		POINT("http_req_duration", 250,
		      "\"status\":\"404\",\"expected_response\":\"true\""),
		POINT("http_req_blocked", 500, ""),
		POINT("http_req_duration", 1000, "\"status\":\"0\",\"error_code\":\"1050\""),
		POINT("grpc_req_duration", 1, "\"status\":\"14\""),
		POINT("dropped_iterations", 1, ""),
		POINT("dropped_iterations", 1, ""),
		POINT("dropped_iterations", 4884, ""),
	};
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(lines); i++)
		assert_true(parse(&p, lines[i]));
	assert_int_equal(c.n, 5);
	assert_int_equal(c.v[0].cause, CAUSE_NONE);
	assert_int_equal(c.v[0].end_ns, 10500 * NS_PER_MS);
	assert_int_equal(c.v[0].duration_ns, 750 * NS_PER_MS);
	assert_int_equal(c.v[1].cause, CAUSE_TIMEOUT);
	assert_int_equal(c.v[2].cause, CAUSE_ERROR_RESPONSE);
	assert_int_equal(c.v[4].cause, CAUSE_NOT_SENT);
	for (size_t n = 1; n < strlen(lines[1]) - 1; n++)
		assert_false(parse_prefix(&p, lines[1], n));
}

/* Returns what k6 has shown if it ends now, with this line in its @log. */
static struct k6_run totals(struct result_parser *p, const char *log, bool interrupted)
{
	struct k6_run run = {.interrupted = interrupted};

	k6_run__parse_log(&run, &p->sink, log, strlen(log), NOW_NS);
	k6_run__note_protocols(&run, &p->k6);
	k6_run__add(&run, &p->sink, &p->k6);
	k6_run__finish(&run, &p->sink);
	return run;
}

static void k6_logs_a_failed_grpc_connection(void **state)
{
	static const char log[] =
		"time=\"…\" level=error msg=\"GoError: context deadline exceeded\\n\\tat default\" source=stacktrace\n";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	assert_true(parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"0\"")));
	totals(&p, log, false);
	assert_int_equal(c.n, 2);
	assert_string_equal(c.v[1].error, "context deadline exceeded");
	/* With HTTP, the request that made the script throw has a sample of its own. */
	assert_true(parse(&p, POINT("http_req_duration", 1, "\"status\":\"0\"")));
	totals(&p, log, false);
	assert_int_equal(c.n, 2);
}

static void k6_logs_an_exception_of_an_async_function(void **state)
{
	static const char log[] =
		"msg=\"Uncaught (in promise) GoError: desc = \\\"i/o timeout\\\"\\n\\tat default\"\n";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};
	struct k6_run run = {.has_grpc = true};

	(void)state;
	k6_run__parse_log(&run, &p.sink, log, strlen(log), NOW_NS);
	k6_run__finish(&run, &p.sink);
	assert_int_equal(run.exceptions, 1);
	assert_int_equal(c.n, 1);
	assert_int_equal(c.v[0].cause, CAUSE_TIMEOUT);
	assert_string_equal(c.v[0].error, "desc = \"i/o timeout\"");
}

static void k6_logs_json_after_a_login(void **state)
{
	static const char log[] =
		"{\"level\":\"error\",\"msg\":\"GoError: context deadline exceeded\\n\\tat default\"}\n";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	parse(&p, POINT("http_req_duration", 1, "\"status\":\"200\",\"group\":\"::setup\""));
	parse(&p, POINT("http_req_duration", 1, "\"status\":\"200\",\"group\":\"::setup::login\""));
	parse(&p, POINT("http_req_duration", 1, "\"status\":\"200\",\"group\":\"::teardown\""));
	parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"0\""));
	totals(&p, log, false);
	assert_false(p.k6.has_http);
	assert_int_equal(c.n, 5);
	assert_string_equal(c.v[4].error, "context deadline exceeded");
}

static void k6_says_whether_it_ramped_down(void **state)
{
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	assert_false(totals(&p, "", false).full_load);
	assert_true(parse(&p, POINT("vus", 10, "")));
	assert_true(parse(&p, POINT("vus", 4, "")));
	assert_true(totals(&p, "", false).full_load);
	assert_true(parse(&p, POINT("vus", 2, "")));
	assert_false(totals(&p, "", false).full_load);
	assert_int_equal(totals(&p, "", false).unfinished, 2);
	assert_true(parse(&p, POINT("iterations", 1, "")));
	assert_true(parse(&p, POINT("vus", 2, "")));
	assert_int_equal(totals(&p, "", false).unfinished, 0);
}

static void k6_without_times_or_tags(void **state)
{
	static const char *const lines[] = {
		POINT("http_req_duration", 2000, "\"status\":\"0\",\"error_code\":\"1050\""),
		POINT("http_req_duration", 0, "\"status\":\"0\",\"error_code\":\"1050\""),
		POINT("http_req_duration", 1, ""),
		POINT("http_req_blocked", 1, ""),
		POINT("http_req_failed", 0, ""),
		POINT("http_req_duration", 1, ""),
		POINT("http_req_failed", 1, ""),
		POINT("http_req_duration", 1, ""),
		POINT("iterations", 1, ""),
		POINT("http_req_duration", 2000, "\"status\":\"0\""),
	};
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(lines); i++)
		assert_true(parse(&p, lines[i]));
	assert_int_equal(c.n, 4);
	assert_int_equal(c.v[1].duration_ns, 2 * NS_PER_S);
	assert_int_equal(c.v[2].cause, CAUSE_NONE);
	assert_int_equal(c.v[3].cause, CAUSE_OTHER);
	/* One has no outcome, and two failures may have been timeouts. */
	assert_int_equal(p.sink.malformed, 3);
	assert_true(parse(&p, POINT("grpc_req_duration", 1, "")));
	assert_int_equal(p.sink.malformed, 4);
}

static void k6_reflection_is_no_request(void **state)
{
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"12\""));
	assert_int_equal(p.sink.malformed, 1);
	parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"12\",\"method\":\"Get\""));
	parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"12\",\"service\":\"shop\""));
	parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"0\""));
	assert_int_equal(p.sink.malformed, 0);
	assert_int_equal(c.n, 1);
}

static void k6_has_one_iteration_left(void **state)
{
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	parse(&p, POINT("vus", 2, ""));
	for (int i = 0; i < 2; i++) {
		parse(&p, POINT("iterations", 1, ""));
		parse(&p, POINT("dropped_iterations", 1, ""));
	}
	assert_int_equal(c.n, 0);
	/* A closed loop has one for each virtual user at most. */
	parse(&p, POINT("dropped_iterations", 1, ""));
	assert_int_equal(c.n, 3);
}

static void k6_drops_its_last_arrival(void **state)
{
	static const char log[] =
		"level=warning msg=\"Insufficient VUs, reached 2 active VUs\" executor=constant-arrival-rate scenario=b\n";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	parse(&p, POINT("dropped_iterations", 1, "\"scenario\":\"a\""));
	parse(&p, POINT("dropped_iterations", 1, "\"scenario\":\"b\""));
	assert_int_equal(c.n, 0);
	totals(&p, log, false);
	assert_int_equal(c.n, 1);
}

static void ignore(const struct result *x, void *arg)
{
	(void)x;
	(void)arg;
}

static void iterate(struct result_parser *p, int calls)
{
	for (int i = 0; i < calls; i++)
		parse(p, POINT("grpc_req_duration", 1, "\"status\":\"0\",\"scenario\":\"a\""));
	parse(p, POINT("http_req_duration", 1, "\"status\":\"200\",\"scenario\":\"a\""));
	parse(p, POINT("iterations", 1, "\"scenario\":\"a\""));
	parse(p, POINT("http_req_duration", 1, "\"status\":\"200\",\"scenario\":\"b\""));
	parse(p, POINT("iterations", 1, "\"scenario\":\"b\""));
}

static void k6_lacks_a_call_beside_other_requests(void **state)
{
	struct result_parser p = {.sink = {ignore}};

	(void)state;
	for (int i = 0; i < 5; i++)
		iterate(&p, 2);
	assert_int_equal(totals(&p, "", false).lacking_calls, 0);
	/* This call belongs to an iteration that was interrupted. */
	parse(&p, POINT("grpc_req_duration", 1, "\"status\":\"0\",\"scenario\":\"a\""));
	assert_int_equal(totals(&p, "", true).lacking_calls, 0);
	iterate(&p, 0);
	assert_int_equal(totals(&p, "", false).lacking_calls, 1);
	for (int i = 0; i < 10; i++)
		parse(&p, POINT("checks", 1, ""));
	assert_true(totals(&p, "", false).lacks_checks);
	assert_false(totals(&p, "", true).lacks_checks);
}

static void k6_checks_are_counted_by_name(void **state)
{
	struct result_parser p = {0};

	(void)state;
	for (int i = 0; i < 2; i++) {
		parse(&p, POINT("checks", 0, "\"check\":\"status\""));
		parse(&p, POINT("checks", 0, "\"check\":\"body\""));
		parse(&p, POINT("checks", 1, "\"check\":\"body\""));
	}
	assert_int_equal(p.k6.failed_checks, 2);
}

static const char report[] =
	"\xef\xbb\xbf<?xml version=\"1.0\"?><testsuite><!-- <testcase/> -->"
	"<testcase classname='c' name='quick' time='1,25'/>"
	"<testcase name=\"skipped\" time=\"0\"><skipped/></testcase>"
	"<testcase name=\"disabled\" status=\"notrun\" time=\"0\"/>"
	"<testcase name=\"quotes\" time=\"1\"><system-out><![CDATA[<failure/>]]></system-out></testcase>"
	"<testcase name=\"a &lt; b\" time=\"2\"><failure message=\"first&#10;second\"/></testcase>"
	"</testsuite>";

static void junit(void **state)
{
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	assert_true(junit__is_xml(report));
	assert_false(junit__is_xml("{}"));
	junit__parse(&p.sink, report, 0, NOW_NS);
	assert_int_equal(c.n, 3);
	assert_int_equal(c.v[0].end_ns, 97 * NS_PER_S);
	assert_int_equal(c.v[0].duration_ns, 1250 * NS_PER_MS);
	assert_int_equal(c.v[1].cause, CAUSE_NONE);
	assert_int_equal(c.v[2].end_ns, NOW_NS);
	assert_int_equal(c.v[2].cause, CAUSE_OTHER);
	assert_string_equal(c.v[2].error, "a < b: first");
}

static void junit_messages_outside_of_the_attribute(void **state)
{
	static const char xml[] =
		"<testsuite><testcase name='a'><failure>\n 1 &#x3E; &#x27;2&#x27;\n at x</failure></testcase>"
		"<testcase name='b'><error type='a>b' message=''><![CDATA[&lt; <]]></error></testcase>"
		"<testcase name='c'><failure type='Timeout'/>text</testcase>"
		"<testcase name='d'><failure></failure></testcase>"
		"<testcase name='e'><skipped/><error>in teardown</error></testcase></testsuite>";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	junit__parse(&p.sink, xml, 0, NOW_NS);
	assert_string_equal(c.v[0].error, "a: 1 > '2'");
	assert_string_equal(c.v[1].error, "b: &lt; <");
	assert_string_equal(c.v[2].error, "c: Timeout");
	assert_string_equal(c.v[3].error, "d: failed");
	assert_string_equal(c.v[4].error, "e: in teardown");
	for (size_t n = 0; n < sizeof(xml); n++) {
		_cleanup_free_ char *part = strndup(xml, n);

		c.n = 0;
		junit__parse(&p.sink, part, 0, NOW_NS);
	}
}

static void an_error_of_a_suite_is_a_failure(void **state)
{
	static const char xml[] =
		"<testsuites><testsuite name='s'><testcase name='a'></testcase><error message='teardown'/></testsuite>"
		"<testsuite name='t'><failure>setup</failure></testsuite></testsuites>";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	junit__parse(&p.sink, xml, 0, NOW_NS);
	assert_int_equal(c.n, 3);
	assert_int_equal(c.v[0].cause, CAUSE_NONE);
	assert_string_equal(c.v[1].error, "s: teardown");
	assert_string_equal(c.v[2].error, "t: setup");
	junit__parse(&p.sink, "<testsuite errors='1'><testcase name='a'/></testsuite>", 0, NOW_NS);
	assert_int_equal(c.n, 5);
	assert_string_equal(c.v[4].error, "a suite has errors=\"1\"");
	junit__parse(
		&p.sink,
		"<testsuite errors='1'><testcase name='a'><flakyError/></testcase></testsuite>", 0,
		NOW_NS);
	assert_int_equal(c.n, 6);
}

static void truncated_junit(void **state)
{
	(void)state;
	for (size_t n = 0; n < sizeof(report); n++) {
		_cleanup_free_ char *xml = strndup(report, n);
		struct collected c = {0};
		struct result_parser p = {.sink = {collect, &c}};

		junit__parse(&p.sink, xml, NOW_NS - NS_PER_S, NOW_NS);
		assert_int_equal(p.sink.malformed, n < strlen(report));
		for (size_t i = 0; i < c.n; i++)
			assert_in_range(c.v[i].end_ns, NOW_NS - NS_PER_S, NOW_NS);
	}
}

static void ok_may_be_0_or_1(void **state)
{
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	assert_true(parse(&p, "{\"ok\": 1, \"duration\": 1}"));
	assert_true(parse(&p, "{\"ok\": 0, \"duration\": 1}"));
	assert_int_equal(c.v[0].cause, CAUSE_NONE);
	assert_int_equal(c.v[1].cause, CAUSE_ERROR_RESPONSE);
}

static void only_a_todo_test_may_fail(void **state)
{
	static const char xml[] =
		"<testsuite><testcase name='a'><skipped type='todo'/><failure/></testcase>"
		"<testcase name='b'><skipped type='pytest.skip'/><failure/></testcase></testsuite>";
	struct collected c = {0};
	struct result_parser p = {.sink = {collect, &c}};

	(void)state;
	junit__parse(&p.sink, xml, 0, NOW_NS);
	assert_int_equal(c.n, 1);
	assert_string_equal(c.v[0].error, "b: failed");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(json_lines),
		cmocka_unit_test(start_in_whole_seconds),
		cmocka_unit_test(malformed_lines_are_counted),
		cmocka_unit_test(ok_may_be_0_or_1),
		cmocka_unit_test(k6),
		cmocka_unit_test(k6_logs_json_after_a_login),
		cmocka_unit_test(k6_logs_a_failed_grpc_connection),
		cmocka_unit_test(k6_says_whether_it_ramped_down),
		cmocka_unit_test(k6_without_times_or_tags),
		cmocka_unit_test(k6_reflection_is_no_request),
		cmocka_unit_test(k6_logs_an_exception_of_an_async_function),
		cmocka_unit_test(k6_has_one_iteration_left),
		cmocka_unit_test(k6_drops_its_last_arrival),
		cmocka_unit_test(k6_lacks_a_call_beside_other_requests),
		cmocka_unit_test(k6_checks_are_counted_by_name),
		cmocka_unit_test(junit),
		cmocka_unit_test(junit_messages_outside_of_the_attribute),
		cmocka_unit_test(an_error_of_a_suite_is_a_failure),
		cmocka_unit_test(only_a_todo_test_may_fail),
		cmocka_unit_test(truncated_junit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

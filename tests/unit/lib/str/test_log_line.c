// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/log_line.h"
#include "lib/cleanup.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static void test_template(void **state)
{
	static const struct {
		const char *a, *b;
		bool same;
	} cases[] = {
		{"1:X 26 Dec 03:29:01.5 +sdown master 10.99.0.1",
		 "7:X 1 Jan 00:00:00.0 +sdown master 10.9.0.2", true},
		{"request 3f2a9c1e-beef-4a1b done in 3ms",
		 "request 00aa11bb-12cd-4000 done in 1200ms", true},
		{"+sdown master", "+odown master", false},
		{"\"GET / HTTP/1.1\" 200 5", "\"GET / HTTP/1.1\" 503 5", false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if ((log_line__template(cases[i].a) == log_line__template(cases[i].b)) !=
		    cases[i].same)
			fail_msg("%s", cases[i].a);
}

static void test_is_error(void **state)
{
	(void)state;
	assert_true(log_line__is_error("[ERROR] disk"));
	assert_true(log_line__is_error("java.net.ConnectException: refused"));
	assert_true(log_line__is_error("{\"error\":\"timeout\"}"));
	assert_false(log_line__is_error("{\"error\": null, \"failed\":0} err=<nil> error=\"\""));
	assert_false(log_line__is_error("+failover-end"));
	assert_false(log_line__is_error("\"GET / HTTP/1.1\" 200 500"));
}

static void test_redact(void **state)
{
	static const char *const cases[][2] = {
		{"DB_PASSWORD=abc user=x", "DB_PASSWORD=*** user=x"},
		{"{\"api_key\": \"a b\", \"n\": 1}", "{\"api_key\": \"***\", \"n\": 1}"},
		{"GET /?token=abc&x=1", "GET /?token=***&x=1"},
		{"Authorization: Basic abc", "Authorization: *********"},
		{"sent Bearer abc.def to", "sent Bearer ******* to"},
		{"redis://u:p@ss@host:1/0", "redis://u:****@host:1/0"},
		{"http://host:80/a@b password", "http://host:80/a@b password"},
	};
	char line[100];

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(line, sizeof(line), "%s", cases[i][0]);
		log_line__redact(line);
		assert_string_equal(line, cases[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_template),
		cmocka_unit_test(test_is_error),
		cmocka_unit_test(test_redact),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

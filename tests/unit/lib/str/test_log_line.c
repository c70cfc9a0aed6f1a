// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/log_line.h"
#include "lib/cleanup.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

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
	assert_true(log_line__is_error("panic: nil map"));
	assert_true(log_line__is_error("[ALERT] backend has no server available!"));
	assert_true(log_line__is_error("E1226 07:00:00.1 1 a.go:1] no route"));
	assert_true(log_line__is_error("{\"level\":50,\"msg\":\"no route\"}"));
	assert_false(log_line__is_error("I1226 07:00:00.1 sent an alert {\"level\":30}"));
	assert_false(log_line__is_error("failed: 0 passed: 3 err=nil done"));
	assert_false(log_line__is_error("+failover-end"));
	assert_false(log_line__is_error("\"GET / HTTP/1.1\" 200 500"));
	assert_true(log_line__is_error("\"GET /a HTTP/1.1\" 502 5"));
	assert_true(log_line__is_error("fe be/<NOSRV> 0/-1/-1/-1/+3 503 217 - - SC-- \"GET /\""));
	assert_false(log_line__is_error("fe be/n1 0/0/1/2/503 200 503 - - ---- 1/1/0/0/0 0/0"));
	assert_true(log_line__is_error("{\"status\": 500}"));
	assert_true(log_line__is_error("path=/ status_code=504"));
	assert_true(log_line__is_error("POST /orders 500 2.1 ms"));
	assert_false(log_line__is_error("GET /orders/500 200 512.3 ms, bytes=503 status=5000"));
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
		{"dsn=u:p@ss@tcp(db:3306)/x a:b@c", "dsn=u:****@tcp(db:3306)/x a:b@c"},
		{"[('Cookie', 'a b'), ('token', 'c')]", "[('Cookie', '***'), ('token', 'c')]"},
		{"http://host:80/a@b password", "http://host:80/a@b password"},
		{"{\"Authorization\":[\"Basic a\"],\"n\":1}",
		 "{\"Authorization\":***********,\"n\":1}"},
		{"map[Authorization:[Basic a] N:[1]]", "map[Authorization:********* N:[1]]"},
		{"Authorization: Digest a=\"b\", c=\"d\"", "Authorization: *******************"},
		{"\"Cookie: a=b; c=d\" 200", "\"Cookie: ********\" 200"},
		{"{\"password\"=>\"abc\"}", "{\"password\"=>\"***\"}"},
		{"[password] => abc", "[password] => ***"},
		{"password=\"a\\\"b\" n=1", "password=\"****\" n=1"},
		{"password=\"a\\\\\" n=1", "password=\"***\" n=1"},
		{"{\\\"token\\\":\\\"a\\\\\\\" b\\\",1}", "{\\\"token\\\":\\\"*******\\\",1}"},
		{"password='a''b' n=1", "password='***** n=1"},
		{"token: Some(\"a b\"), n: 1", "token: ***********, n: 1"},
		{"token=b'a b' n=1", "token=****** n=1"},
		{"msg=\"token=abc\" n=1", "msg=\"token=***\" n=1"},
		{"password=\"cut off", "password=\"*******"},
		{"password=\"\" token=", "password=\"\" token="},
		{"run --db-password abc --token --n 1", "run --db-password *** --token --n 1"},
		{"<password>abc</password> n", "<password>***</password> n"},
		{"<w:Password T=\"x\">a</w:Password> n", "<w:Password T=\"x\">*</w:Password> n"},
		{"<token><![CDATA[a<b]]></token>", "<token><![CDATA[***]]></token>"},
		{"{\"SecretAccessKey\":\"a\"}", "{\"SecretAccessKey\":\"*\"}"},
		{"password\t= a", "password\t= *"},
		{"the token has expired", "the token has expired"},
	};
	char line[100];

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		snprintf(line, sizeof(line), "%s", cases[i][0]);
		log_line__redact(line);
		assert_string_equal(line, cases[i][1]);
	}
}

/* Nothing is timed: with a quadratic algorithm, these lines would exceed the timeout of the test. */
static void test_hostile_lines(void **state)
{
	static const char *const parts[] = {"\\", "-token", "token=[", "token='", "<a:token "};
	enum { SIZE = 1 << 20 };
	_cleanup_free_ char *line = malloc(SIZE + 1);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
		const size_t n = strlen(parts[i]);

		for (size_t k = 0; k < SIZE; k++)
			line[k] = parts[i][k % n];
		line[SIZE] = '\0';
		if (i == 0)
			memcpy(line, "token=", strlen("token="));
		log_line__redact(line);
		assert_int_equal(strlen(line), SIZE);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_template),
		cmocka_unit_test(test_is_error),
		cmocka_unit_test(test_redact),
		cmocka_unit_test(test_hostile_lines),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/pattern.h"
#include "lib/cleanup.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

static void test_find(void **state)
{
	static const struct {
		const char *pattern, *text;
		size_t at, from, to, group, group_end;
	} cases[] = {
		{"term: ([0-9]+)", "x\nterm: 12 y", 0, 2, 10, 8, 10},
		{"^b(c)?$", "a\nb\n", 0, 2, 3, SIZE_MAX, SIZE_MAX},
		{"(a+)", "aabaaa", 2, 3, 6, 3, 6},
		{"b", "\377\303b", 0, 2, 3, SIZE_MAX, SIZE_MAX}, /* invalid UTF-8 */
		{"^gr([üu])n$", "ö\ngrün", 0, 3, 8, 5, 7},
		{"(.)$", "a€", 0, 1, 4, 1, 4},
		{"\\x61(.)", "a€", 0, 0, 2, 1, 2}, /* bytes */
		{"^a", "aa", 1, SIZE_MAX, 0, 0, 0},
		{"^(.)\\s", "a\nb\nc\n", 2, 2, 4, 2, 3},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct pattern_span m[2] = {{SIZE_MAX, 0}};
		struct pattern *p = NULL;
		struct error err = {0};

		assert_int_equal(pattern__compile(cases[i].pattern, &p, &err), 0);
		pattern__find(p, cases[i].text, strlen(cases[i].text), cases[i].at, m);
		assert_int_equal(m[0].from, cases[i].from);
		assert_int_equal(m[0].to, cases[i].to);
		assert_int_equal(m[1].from, cases[i].group);
		assert_int_equal(m[1].to, cases[i].group_end);
		pattern__free(p);
	}
}

static void test_refused(void **state)
{
	struct pattern *p = NULL;
	struct error err = {0};

	(void)state;
	assert_int_equal(pattern__compile("(a)\\1", &p, &err), -EINVAL);
	assert_string_equal(err.msg, "has a back-reference, which is not supported");
}

/* POSIX would read these as other patterns than their authors mean. */
static void test_perl_escapes(void **state)
{
	static const char *const refused[] = {"[\\d.]+", "[^\\n]",   "[[:alpha:]\\w]", "[a\\-z]",
					      "[^\\]]",	 "\\Aok\\z", "\\p{L}"};
	static const char *const accepted[] = {"[\\]",	    "[^\"\\\\]n", "[^[]\\d", "[]a]\\w+",
					       "\\[\\d\\]", "[a\\-]",	  "[\\.]"};
	struct pattern *p = NULL;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++)
		if (!pattern__compile(refused[i], &p, &(struct error){0}))
			fail_msg("%s is accepted", refused[i]);
	for (size_t i = 0; i < ARRAY_SIZE(accepted); i++) {
		if (pattern__compile(accepted[i], &p, &(struct error){0}))
			fail_msg("%s is refused", accepted[i]);
		pattern__free(p);
	}
}

/*
 * Patterns that keep a backtracking engine busy for hours are rejected, or finish in bounded CPU
 * time.
 */
static void test_hostile(void **state)
{
	static const char *const patterns[] = {
		"(a*)*b",
		"(a|aa)*(a|aa)*b",
		"(a*)(a*)(a*)(a*)\\1\\2\\3b",
		"(a?){200}b",
		"a{1000}{1000}",
		"((a{9}){9}){9}{99}",
		"((a{,255}){,255}){,255}",
		"(a{~3}){2}b",
		"(a{1i+1d<3}){2}b",
		"a\\\\)",
	};
	static char text[65536];

	(void)state;
	memset(text, 'a', sizeof(text));
	for (size_t i = 0; i < ARRAY_SIZE(patterns); i++) {
		struct pattern *p = NULL;
		struct error err = {0};
		clock_t start = clock();

		if (!pattern__compile(patterns[i], &p, &err))
			assert_true(pattern__find(p, text, sizeof(text), 0, NULL) <= 0);
		pattern__free(p);
		/* The limit is 0.17 s; sanitizers make each step slower. */
		if (clock() - start > 3 * CLOCKS_PER_SEC)
			fail_msg("%s took %.1f s", patterns[i],
				 (double)(clock() - start) / CLOCKS_PER_SEC);
	}
}

static void test_timeout_is_no_mismatch(void **state)
{
	static char text[65536];
	struct pattern *p = NULL;
	struct error err = {0};

	(void)state;
	memset(text, 'a', sizeof(text));
	text[sizeof(text) - 1] = 'b';
	assert_int_equal(pattern__compile("(a?){200}b", &p, &err), 0);
	assert_int_equal(pattern__find(p, text, sizeof(text), 0, NULL), -ETIME);
	pattern__free(p);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_find), cmocka_unit_test(test_refused),
		cmocka_unit_test(test_perl_escapes), cmocka_unit_test(test_hostile),
		cmocka_unit_test(test_timeout_is_no_mismatch)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

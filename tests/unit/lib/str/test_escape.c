// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/escape.h"
#include "lib/cleanup.h"
#include "lib/str/secret.h"

#include <setjmp.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <stdarg.h>
#include <cmocka.h>

static const struct {
	const char *name, *in, *out;
	bool colours;
} cases[] = {
	{"letters of all scripts", "a\tb\n日本 é\n", "a\tb\n日本 é\n"},
	{"setting the terminal title", "\033]0;x\a", "\\u001b]0;x\\u0007"},
	{"a control character of two bytes", "\302\23331m", "\\u009b31m"},
	{"a bidi override", "\342\200\256x", "\\u202ex"},
	{"a bidi isolate", "\342\201\246x", "\\u2066x"},
	{"no UTF-8", "a\377b\342x", "a\\ufffdb\\ufffdx"},
	{"own colours on a terminal", "\033[1;31mx\033[0m", "\033[1;31mx\033[0m", true},
	{"colours elsewhere", "\033[31mx", "\\u001b[31mx"},
	{"no other sequence", "\033[31;8mx\033[2J", "\\u001b[31;8mx\\u001b[2J", true},
	{"a GitHub workflow command", "a::b::\n  ::error::x", "a::b::\n  ::\\u0065rror::x"},
	{"one after Unicode spaces", "\302\240\343\200\200::error::x",
	 "\302\240\343\200\200::\\u0065rror::x"},
	{"an older one", "x ##[group]y [z]", "x ##\\u005bgroup]y [z]"},
	{"one to Azure", "##vso[task]", "##vso\\u005btask]"},
	{"a carriage return", "a\rb", "a\\u000db"},
};

/* In one piece, and byte by byte. */
static void test_escape(void **state)
{
	(void)state;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(cases); i++) {
		size_t k = i / 2, n = strlen(cases[k].in), step = i % 2 ? 1 : n;
		struct escape e = {.colours = cases[k].colours};
		_cleanup_(cleanup_text) struct text out = {0};

		for (size_t at = 0; at < n; at += step)
			escape__add(&e, cases[k].in + at, step, &out);
		if (strcmp(out.v, cases[k].out))
			fail_msg("%s: %s", cases[k].name, out.v);
	}
}

static void test_secret(void **state)
{
	char text[] = "no hidden, abc, hiddenhidden, hidden here";
	struct error err = {0};
	char *value = NULL;

	(void)state;
	setenv("TEST_SECRET", "hidden\n", 1);
	assert_int_equal(secret__read("env:TEST_SECRET", &value, &err), 0);
	assert_string_equal(value, "hidden");
	free(value);
	secret__register("abc");
	secret__register("hidden here");
	secret__register("****"); /* it contains its own replacement */
	secret__redact(text, strlen(text));
	assert_string_equal(text, "no ******, abc, ************, ***********");
	assert_int_equal(secret__partial_suffix("not hid", 7), 3);
	assert_int_equal(secret__partial_suffix("hidden he", 9), 9);
	assert_int_equal(secret__partial_suffix("hidden\n", 7), 0);
	assert_int_equal(secret__read("env:TEST_NO_SECRET", &value, &err), -ENOENT);
	assert_int_equal(secret__read("file:/nonexistent", &value, &err), -ENOENT);
}

static void test_part_of_a_header(void **state)
{
	char text[] = "Token 9944b09199c6 or 9944b09199c6, sessionid s:8s7d6f5g4h, lang en, k3y5";

	(void)state;
	secret__register("Token 9944b09199c6");
	secret__register("sessionid=s%3A8s7d6f5g4h; lang=en");
	secret__register("k3y5 ");
	secret__redact(text, strlen(text));
	assert_string_equal(
		text, "****************** or*************, sessionid ************, lang en, ****");
}

static void test_piece_in_a_diff(void **state)
{
	char text[] = "- q7Vt3LmZ8pW\n+ 3LmZ8pWx2\n";
	char escaped[] = "<7Zr&amp;Xk2L/9 2L%2F9Pw4%22n8V w4\\\"n8Vb+Hs>";

	(void)state;
	secret__register("pk_9Kq7Vt3LmZ8pWx2Rc5");
	secret__redact(text, strlen(text));
	assert_string_equal(text, "- ***********\n+ 3LmZ8pWx2\n");
	secret__register("u7Zr&Xk2L/9Pw4\"n8Vb+Hs6");
	secret__redact(escaped, strlen(escaped));
	assert_string_equal(escaped, "<************** *************** ***********>");
}

static void test_abbreviated_secret(void **state)
{
	char text[] = "assert 'tok_Zq81xW...7Lp0Rr4e' == 'tok...4e', token... ...";

	(void)state;
	secret__register("tok_Zq81xWm3Kd95Hh7Lp0Rr4e");
	secret__redact(text, strlen(text));
	assert_string_equal(text, "assert '**********...********' == 'tok...4e', token... ...");
}

/* What is between the brackets must be overwritten. */
static void test_encoded_secret(void **state)
{
	static const char *const forms[] = {
		"[p\"w\\/ &é😀z]",
		"\"[p\\\"w\\\\/ &é😀z]\"",
		"[p\\\"w\\\\\\/ \\u0026\\u00e9\\uD83D\\uDE00z]",
		"[p\\\\\\\"w\\\\\\\\/ &\\\\u00e9\\\\ud83d\\\\ude00z]",
		"[p\\x22w\\x5C/ &\\xC3\\xA9\\xF0\\x9F\\x98\\x80z]",
		"?a=[p%22w%5c/+%26%c3%a9%F0%9F%98%80z]&b",
		"[p%2522w%255C%252F%2520%2526é😀z]",
		"[p&quot;w\\&#x2F; &amp;&#233;😀z]",
		"[50%25off] [50%2525off] [50%off]",
		/* u:open>>>sesame, us:open>>>sesame, use:open>>>sesame */
		"dTp[vcGVuPj4+c2VzYW1l]",
		"dTp[vcGVuPj4-c2VzYW1l] dTp[vcGVuPj4%2Bc2VzYW1l]",
		"dXM6[b3Blbj4+PnNlc2FtZ]Q==",
		"dXNlOm[9wZW4+Pj5zZXNhbW]U=",
		"the header had the password [swordfish]",
		"as Latin-1: [cafÃ©-token] [caf\\u00c3\\u00a9-token]",
		"p\"w/ &z 50%of \\\\\\ %2 &# \\u",
	};
	char cut[] = "at p%22w%5C%2";

	(void)state;
	secret__register("p\"w\\/ &é😀z");
	secret__register("50%25off");
	secret__register("café-token");
	secret__register("open>>>sesame");
	secret__register("Basic dTpzd29yZGZpc2g=");
	for (size_t i = 0; i < ARRAY_SIZE(forms); i++) {
		_cleanup_(cleanup_text) struct text in = {0}, out = {0};
		bool hidden = false;

		for (const char *c = forms[i]; *c; c++) {
			if (*c == '[' || *c == ']') {
				hidden = *c == '[';
				continue;
			}
			text__put(&in, c, 1);
			text__put(&out, hidden ? "*" : c, 1);
		}
		secret__redact(in.v, in.n);
		assert_string_equal(in.v, out.v);
	}
	secret__redact_truncated(cut, strlen(cut));
	assert_string_equal(cut, "at **********");
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_escape),
					   cmocka_unit_test(test_secret),
					   cmocka_unit_test(test_part_of_a_header),
					   cmocka_unit_test(test_piece_in_a_diff),
					   cmocka_unit_test(test_abbreviated_secret),
					   cmocka_unit_test(test_encoded_secret)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "lib/str/argv.h"
#include "lib/cleanup.h"
#include "lib/algo/rng.h"

/* The arguments of @line, each followed by '|', or NULL if it cannot be split. */
static const char *joined(const char *line)
{
	static char buf[1024];
	_cleanup_free_ char **args = NULL;
	int n = argv__split(line, &args), i;
	char *to = buf;

	if (n < 0) {
		assert_int_equal(n, -EINVAL);
		assert_null(args);
		return NULL;
	}
	*to = '\0';
	for (i = 0; args[i]; i++)
		to = stpcpy(stpcpy(to, args[i]), "|");
	assert_int_equal(i, n);
	return buf;
}

static void test_blanks(void **state)
{
	(void)state;
	assert_string_equal(joined(""), "");
	assert_string_equal(joined(" \t\r\n "), "");
	assert_string_equal(joined("a"), "a|");
	assert_string_equal(joined("  redis-server   /x/y.conf --port\n6379 "),
			    "redis-server|/x/y.conf|--port|6379|");
}

static void test_quotes(void **state)
{
	(void)state;
	assert_string_equal(joined("a 'b c' d"), "a|b c|d|");
	assert_string_equal(joined("a \"b  c\" d"), "a|b  c|d|");
	assert_string_equal(joined("x'y z'w\"q r\"s"), "xy zwq rs|");
	assert_string_equal(joined("'' \"\" ''"), "|||");
	assert_string_equal(joined("'\"' \"'\""), "\"|'|");
}

static void test_backslashes(void **state)
{
	(void)state;
	assert_string_equal(joined("a\\ b \\'c \\\\"), "a b|'c|\\|");
	assert_string_equal(joined("'a\\b'"), "a\\b|");
	assert_string_equal(joined("\"a\\\"b\\\\c\\$d\\`e\\nf\""), "a\"b\\c$d`e\\nf|");
}

static void test_no_expansion(void **state)
{
	(void)state;
	assert_string_equal(joined("$HOME ${dir}/* ~ `id` $(id) a;b&c|d>e # f"),
			    "$HOME|${dir}/*|~|`id`|$(id)|a;b&c|d>e|#|f|");
}

static void test_unfinished(void **state)
{
	(void)state;
	assert_null(joined("a 'b"));
	assert_null(joined("a \"b"));
	assert_null(joined("a \\"));
	assert_null(joined("\"a\\\""));
	assert_null(joined("'"));
}

static void test_operators(void **state)
{
	static const char *const cases[][2] = {
		{"a | b", "|"},
		{"a && b", "&&"},
		{"a 'x' || b", "||"},
		{"a ; b", ";"},
		{"a 'x'; b", "'x';"},
		{"a > f", ">"},
		{"a <f", "<f"},
		{"a 2>&1", "2>&1"},
		{"a &", "&"},
		{"a x\nb y\n", "b"},
		{"\na\n--x\n  y \\\nz 'p\nq'\n"},
		{"sh -c 'a | b; c'"},
		{"a '|' \">\" \\;"},
		{"a http://h/?x&y 12"},
		{"a 'b;' c\\;"},
		{"a '|"},
		{""},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		_cleanup_free_ char *word = argv__find_operator(cases[i][0]);

		assert_string_equal(word ?: "", cases[i][1] ?: "");
	}
}

static void test_expansions(void **state)
{
	static const char *const cases[][2] = {
		{"curl -H \"Authorization: Bearer $TOKEN\" web", "$TOKEN"},
		{"test $(cat n) = 0", "$(cat"},
		{"cat $HOME/n", "$HOME"},
		{"awk '{ print $NF }' log", NULL},
		{"echo \\$HOME \"\\$HOME\"", NULL},
		{"sh -c \"echo $HOME\"", NULL},
		{"redis-cli -a pa$SS xread streams s $", NULL},
		{"mongosh --eval \"db.n.find({n: {$gt: 1}})\"", NULL},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *word = argv__find_expansion(cases[i][0]);

		assert_string_equal(word ?: "", cases[i][1] ?: "");
	}
}

/* Any input either splits or fails. The sanitizers check the writes. */
static void test_any_text(void **state)
{
	static const char letters[] = "ab \t'\"\\$";
	struct rng rng = {.state = 1};

	(void)state;
	for (int i = 0; i < 20000; i++) {
		_cleanup_free_ char **args = NULL;
		size_t len = rng__below(&rng, 24), in = 0;
		/* Allocate the exact length, so that ASan detects an overread. */
		_cleanup_free_ char *line = malloc(len + 1);
		int n;

		for (size_t k = 0; k < len; k++)
			line[k] = letters[rng__below(&rng, sizeof(letters) - 1)];
		line[len] = '\0';
		n = argv__split(line, &args);
		assert_true(n >= 0 || n == -EINVAL);
		for (int k = 0; k < n; k++)
			in += strlen(args[k]);
		assert_true(in <= len);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_blanks),	    cmocka_unit_test(test_quotes),
		cmocka_unit_test(test_backslashes), cmocka_unit_test(test_no_expansion),
		cmocka_unit_test(test_unfinished),  cmocka_unit_test(test_any_text),
		cmocka_unit_test(test_expansions),  cmocka_unit_test(test_operators),
	};

	return cmocka_run_group_tests_name("argv", tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* Conditions of a Task: their values, and the errors for invalid ones. */
#include "spec/experiment/condition.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

static const struct task_result facts = {3, "all is well\nready: 7"};

/* clang-format off */
static const struct {
	const char *text;
	bool holds;
	const char *error; /* NULL: it is valid */
} cases[] = {
	{"exitCode == 3", true, NULL},
	{"exitCode != 3", false, NULL},
	{"exitCode<=3&&exitCode>=3", true, NULL},
	{"exitCode < 3 || exitCode > 3", false, NULL},
	{"exitCode == -1 or exitCode == 3.0", true, NULL},
	{"not (exitCode == 0) and !(exitCode == 1)", true, NULL},
	{"stdout contains \"well\"", true, NULL},
	{"stdout startsWith 'all' && stdout endsWith '7'", true, NULL},
	{"stdout endsWith 'a much longer text than the output of the task'", false, NULL},
	{"stdout matches 'ready: [0-9]+$'", true, NULL},
	{"stdout matches '^ready|well$|well.ready'", false, NULL},
	{"stdout matches '^(x|all) |y'", true, NULL},
	{"stdout matches '(?i)READY: \\\\d'", true, NULL},
	{"'a\\tb' == 'a\tb' && '\\\\n' endsWith 'n'", true, NULL},
	{"stdout matches '\\d'", false, "unknown escape at `\\d'`; expected e.g. \\n, \\t, or \\\\ for a backslash"},
	{"stdout == 'all is well\\nready: 7'", true, NULL},
	{"stdout == \"\"", false, NULL},
	{"true", true, NULL},
	{"exitCode == 0 && exitCode == 3 || true", true, NULL},
	{"", false, "expected exitCode, stdout, a number or a quoted string at `the end`"},
	{"exitCode ==", false, "expected exitCode, stdout, a number or a quoted string at `the end`"},
	{"exitCode", false, "a number is not a condition; expected `exitCode == 0`"},
	{"exitcode == 0", false, "expected exitCode, stdout, a number or a quoted string at `exitcode == 0`"},
	{"exitCode == '0'", false, "`==` between a number and a string"},
	{"exitCode contains 0", false, "`contains` between a number and a number"},
	{"(exitCode == 0", false, "expected `)` at `the end`"},
	{"exitCode == 0 exitCode", false, "expected `&&`, `||` or the end at `exitCode`"},
	{"stdout == 'open", false, "expected a closing quote at `'open`"},
	{"stdout && true", false, "a string is not a condition; expected `exitCode == 0`"},
	{"infinity > 0", false, "expected exitCode, stdout, a number or a quoted string at `infinity > 0`"},
};
/* clang-format on */

static void test_cases(void **state)
{
	int failed = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct error err = {0};
		bool holds = false;
		int r = condition__eval(cases[i].text, &facts, &holds, &err);

		if (holds == cases[i].holds && r == (cases[i].error ? -EINVAL : 0) &&
		    !strcmp(err.msg, cases[i].error ? cases[i].error : ""))
			continue;
		print_error("%s: %d, %d, %s\n", cases[i].text, r, holds, err.msg);
		failed++;
	}
	assert_int_equal(failed, 0);
}

/* Deeply nested parentheses must not overflow the stack. */
static void test_deep(void **state)
{
	char text[10001];
	struct error err = {0};
	bool holds;

	(void)state;
	memset(text, '(', sizeof(text) - 1);
	text[sizeof(text) - 1] = '\0';
	assert_int_equal(condition__eval(text, &facts, &holds, &err), -EINVAL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cases),
		cmocka_unit_test(test_deep),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

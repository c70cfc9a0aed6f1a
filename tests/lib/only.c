/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Linked into every cmocka program: TEST=NAME runs only the tests with that name, which may contain
 * the wildcards * and ?.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

__attribute__((constructor)) static void select_tests(void)
{
	const char *name = getenv("TEST");

	if (name)
		cmocka_set_test_filter(name);
}

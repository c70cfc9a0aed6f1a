/* SPDX-License-Identifier: GPL-2.0-only */
/* unit.h: includes cmocka, after the headers that it requires. */
#ifndef TESTS_UNIT_H
#define TESTS_UNIT_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/* Most tests do not use their state. */
#pragma GCC diagnostic ignored "-Wunused-parameter"

/* Defines a main() that runs these tests. */
#define UNIT_TESTS(...)                                           \
	int main(void)                                            \
	{                                                         \
		const struct CMUnitTest tests[] = {__VA_ARGS__};  \
                                                                  \
		return cmocka_run_group_tests(tests, NULL, NULL); \
	}

#endif

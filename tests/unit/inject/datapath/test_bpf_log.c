// SPDX-License-Identifier: GPL-2.0-only
/* test_bpf_log.c: libbpf's log output becomes part of error messages. */
#include "unit/unit.h"

#include "inject/datapath/bpf_log.h"

#include <bpf/libbpf.h>
#include <string.h>

/* Logs through the print callback, as libbpf does. */
static void print(enum libbpf_print_level level, const char *fmt, ...)
{
	libbpf_print_fn_t callback = libbpf_set_print(NULL);
	va_list args;

	va_start(args, fmt);
	callback(level, fmt, args);
	va_end(args);
	libbpf_set_print(callback);
}

static void begin_clears_the_log(void **state)
{
	for (int i = 0; i < 3; i++) {
		bpf_log__begin();
		assert_string_equal(bpf_log__tail(), "");
		print(LIBBPF_WARN, "why %d\n", i);
		print(LIBBPF_DEBUG, "details\n");
		print(LIBBPF_INFO, "and more\n\n");
		assert_memory_equal(bpf_log__tail(), "why ", 4);
		assert_int_equal(bpf_log__tail()[4], '0' + i);
		assert_string_equal(bpf_log__tail() + 5, "\nand more");
	}
}

static void a_long_message_keeps_its_tail(void **state)
{
	char text[10000];

	memset(text, 'x', sizeof(text) - 1);
	text[sizeof(text) - 1] = '\0';
	bpf_log__begin();
	print(LIBBPF_WARN, "%s: R1 is no pointer\n", text);
	assert_non_null(strstr(bpf_log__tail(), "xxx: R1 is no pointer"));
	assert_true(strlen(bpf_log__tail()) < 600);
}

UNIT_TESTS(cmocka_unit_test(begin_clears_the_log), cmocka_unit_test(a_long_message_keeps_its_tail))

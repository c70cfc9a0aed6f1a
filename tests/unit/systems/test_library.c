// SPDX-License-Identifier: GPL-2.0-only
#include "systems/library.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include <cmocka.h>

static void test_package_of_distribution(void **state)
{
	static const struct {
		const char *os_release, *package;
	} cases[] = {
		{"NAME=\"Debian GNU/Linux\"\nID=debian\n", "libmariadb3"},
		{"ID=linuxmint\nID_LIKE=\"ubuntu debian\"", "libmariadb3"},
		{"ID=\"rocky\"\nID_LIKE=\"rhel centos fedora\"\n", "mariadb-connector-c"},
		{"VARIANT_ID=debian\nID='arch'\n", "mariadb-libs"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
		assert_string_equal(library__package(LIBRARY_MARIADB, cases[i].os_release),
				    cases[i].package);
}

static void test_no_package(void **state)
{
	(void)state;
	assert_null(library__package(LIBRARY_PQ, ""));
	assert_null(library__package(LIBRARY_PQ, "ID\nID=nixos\nNAME=debian\n"));
	assert_null(library__package(LIBRARY_ZOOKEEPER, "ID=fedora\n"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_package_of_distribution),
		cmocka_unit_test(test_no_package),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

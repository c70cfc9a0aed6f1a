// SPDX-License-Identifier: GPL-2.0-only
/* test_hosts.c: resolving names that every /etc/hosts has, and literal addresses. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "inject/selection/exempt.h"
#include "inject/selection/hosts.h"

#include <stdlib.h>
#include <string.h>

static void a_literal_address_resolves_to_itself(void **state)
{
	static const char *const names[] = {"192.0.2.7", "2001:db8::7"};
	struct hosts *h = hosts__open(names, 2, HOSTS_KEEP);
	struct error err = {0};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct chaos_addr *v = NULL;
		char buf[64];
		size_t n = 0;

		assert_int_equal(hosts__get(h, i, &v, &n, &err), 0);
		assert_int_equal(n, 1);
		assert_string_equal(addr__format(v, buf, sizeof(buf)), names[i]);
		free(v);
	}
	hosts__close(h);
}

static void localhost_resolves(void **state)
{
	static const char *const names[] = {"localhost"};
	struct hosts *h = hosts__open(names, 1, HOSTS_KEEP);
	struct error err = {0};
	struct chaos_addr *v = NULL;
	bool found = false;
	size_t n = 0;

	(void)state;
	assert_int_equal(hosts__get(h, 0, &v, &n, &err), 0);
	for (size_t i = 0; i < n; i++) {
		char buf[64];

		addr__format(&v[i], buf, sizeof(buf));
		found |= !strcmp(buf, "127.0.0.1") || !strcmp(buf, "::1");
	}
	assert_true(found);
	free(v);
	hosts__close(h);
}

static void the_first_lookup_is_reported_once(void **state)
{
	static const char *const names[] = {"192.0.2.7"};
	struct hosts *h = hosts__open(names, 1, HOSTS_KEEP);

	(void)state;
	assert_true(hosts__have_changed(h));
	assert_false(hosts__have_changed(h));
	hosts__close(h);
	hosts__close(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_literal_address_resolves_to_itself),
		cmocka_unit_test(localhost_resolves),
		cmocka_unit_test(the_first_lookup_is_reported_once),
	};

	return cmocka_run_group_tests_name("hosts", tests, NULL, NULL);
}

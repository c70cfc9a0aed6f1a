// SPDX-License-Identifier: GPL-2.0-only
/* The timeout of an HTTP request also applies to name resolution. */
#include "lib/clock.h"
#include "systems/transport/http.h"

#include <errno.h>
#include <netdb.h>
#include <stdatomic.h>
#include <unistd.h>

#include "unit/unit.h"

static atomic_bool gave_up;

/* This replaces the C library's function for libcurl, like a name server that does not respond. */
int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
		struct addrinfo **ret)
{
	(void)name, (void)service, (void)hints, (void)ret;
	sleep(60);
	gave_up = true;
	return EAI_AGAIN;
}

static void a_request_does_not_wait_for_the_resolver(void **state)
{
	struct http h;

	http__init(&h, 100);
	assert_int_equal(
		http__request(&h, "http://web.invalid/", NULL, clock__now() + 200 * NS_PER_MS),
		-ETIMEDOUT);
	http__reset(&h);
	assert_false(gave_up);
}

UNIT_TESTS(cmocka_unit_test(a_request_does_not_wait_for_the_resolver))

// SPDX-License-Identifier: GPL-2.0-only
/* Estimating a server's clock from timestamps with whole seconds. */
#include "k8s/client/skew.h"
#include "lib/clock.h"

#include "unit/unit.h"

#define T0 (1000 * NS_PER_S) /* our monotonic clock */

/* A response from a server that is @ahead_ns ahead of our monotonic clock, dated mid-round-trip. */
static void request(struct skew *s, int64_t at_ns, int64_t rtt_ns, int64_t ahead_ns)
{
	skew__add(s, at_ns, at_ns + rtt_ns, (at_ns + rtt_ns / 2 + ahead_ns) / NS_PER_S);
}

static void test_one_response(void **state)
{
	int64_t lo = 7, hi = 8, ahead = 5000 * NS_PER_S + 300 * NS_PER_MS;
	struct skew s = {0};

	assert_false(skew__get(&s, T0, &lo, &hi));
	assert_int_equal(lo, 7);
	request(&s, T0, 10 * NS_PER_MS, ahead);
	assert_true(skew__get(&s, T0 + 10 * NS_PER_MS, &lo, &hi));
	assert_int_equal(hi - lo, NS_PER_S + 10 * NS_PER_MS);
	assert_true(lo <= -ahead && -ahead <= hi);
}

static void test_many_responses(void **state)
{
	int64_t lo, hi, ahead = -3 * NS_PER_S + 123456789;
	struct skew s = {0};

	/*
	 * Samples every 1.037 s cover all phases of a second, so only the round-trip time remains.
	 */
	for (int i = 0; i < 200; i++) {
		int64_t at = T0 + i * 1037 * NS_PER_MS;

		request(&s, at, 4 * NS_PER_MS, ahead);
		assert_true(skew__get(&s, at + 4 * NS_PER_MS, &lo, &hi));
		assert_true(lo <= -ahead && -ahead <= hi);
	}
	/*
	 * 4 ms, plus one phase step (at most 37 ms), plus the drift over the 28 s that cover all
	 * phases.
	 */
	assert_true(hi - lo < 50 * NS_PER_MS);
	assert_true(skew__get(&s, s.at_ns + 1000 * NS_PER_S, &lo, &hi));
	assert_int_equal(hi - lo, s.hi_ns - s.lo_ns + 2 * 100 * NS_PER_MS);
}

static void test_steps(void **state)
{
	struct skew s = {0}, before;
	int64_t lo, hi;

	request(&s, T0, NS_PER_MS, 0);
	/* The server's clock is set forward by an hour. */
	request(&s, T0 + NS_PER_S, NS_PER_MS, 3600 * NS_PER_S);
	assert_true(skew__get(&s, T0 + NS_PER_S, &lo, &hi));
	assert_true(lo <= -3600 * NS_PER_S && -3600 * NS_PER_S <= hi);
	assert_true(hi - lo <= NS_PER_S + NS_PER_MS);
	/* Impossible samples are ignored. */
	before = s;
	skew__add(&s, T0 + 10, T0, 5);
	skew__add(&s, T0, T0 + 10, -5);
	skew__add(&s, T0, T0 + 10, INT64_MAX);
	assert_memory_equal(&before, &s, sizeof(s));
}

UNIT_TESTS(cmocka_unit_test(test_one_response), cmocka_unit_test(test_many_responses),
	   cmocka_unit_test(test_steps))

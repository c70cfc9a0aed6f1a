// SPDX-License-Identifier: GPL-2.0-only
/* test_capacity.c: the number of jobs follows the idle time and the memory of the host. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/runner/capacity.h"
#include "lib/clock.h"

static struct capacity c;
static struct host_usage now;

static int setup(void **state)
{
	(void)state;
	now = (struct host_usage){.idle = 900000, .total = 1000000, .available = 1000};
	capacity__init(&c, 4, 6, &now);
	return 0;
}

/* Returns the jobs after @seconds in which the CPUs were idle for @percent. */
static size_t after(unsigned int seconds, unsigned int percent, bool saturated)
{
	now.t_ns += seconds * NS_PER_S;
	now.idle += (uint64_t)seconds * percent;
	now.total += (uint64_t)seconds * 100;
	capacity__update(&c, &now, saturated);
	return c.jobs;
}

static void jobs_follow_the_idle_time(void **state)
{
	(void)state;
	assert_int_equal(after(20, 0, true), 4);
	assert_int_equal(after(20, 50, true), 5);
	assert_int_equal(after(20, 20, true), 5);
	assert_int_equal(after(20, 90, true), 6);
	assert_int_equal(after(20, 90, true), 6);
	assert_int_equal(after(20, 5, false), 5);
}

static void a_short_interval_decides_nothing(void **state)
{
	(void)state;
	assert_int_equal(after(5, 100, true), 4);
	assert_int_equal(after(15, 0, true), 4);
}

static void unused_jobs_prove_no_capacity(void **state)
{
	(void)state;
	assert_int_equal(after(20, 90, false), 4);
}

static void half_of_the_memory_stays_available(void **state)
{
	(void)state;
	now.available = 600;
	assert_int_equal(after(20, 90, true), 5);
	now.available = 400;
	assert_int_equal(after(20, 90, true), 4);
	assert_int_equal(after(20, 90, true), 4);
}

static void the_usage_of_this_host_is_known(void **state)
{
	const struct host_usage u = host_usage__read();

	(void)state;
	assert_in_range(u.idle, 1, u.total - 1);
	assert_true(u.available > 1 << 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(jobs_follow_the_idle_time, setup),
		cmocka_unit_test_setup(a_short_interval_decides_nothing, setup),
		cmocka_unit_test_setup(unused_jobs_prove_no_capacity, setup),
		cmocka_unit_test_setup(half_of_the_memory_stays_available, setup),
		cmocka_unit_test(the_usage_of_this_host_is_known),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_start.c: runs with a scheduled start. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/clock.h"
#include "run/run.h"

#define S NS_PER_S

static void a_run_is_over_after_its_duration(void **state)
{
	struct experiment e = {.duration_ns = 60 * S};
	struct run_options opts = {.start_realtime_ns = clock__realtime() - 61 * S};
	int64_t since = 0;

	(void)state;
	assert_true(run__is_over(&e, &opts, &since));
	assert_in_range(since, S, 60 * S);
	opts.start_realtime_ns = clock__realtime() - 30 * S;
	assert_false(run__is_over(&e, &opts, &since));
	opts.start_realtime_ns = clock__realtime() + 30 * S;
	assert_false(run__is_over(&e, &opts, &since));
	/* A run without a scheduled start, or without an end, is never over. */
	opts.start_realtime_ns = 0;
	assert_false(run__is_over(&e, &opts, &since));
	opts.start_realtime_ns = 1;
	e.until_stopped = true;
	assert_false(run__is_over(&e, &opts, &since));
}

static void realtime_converts_to_monotonic(void **state)
{
	int64_t before = clock__now(), real = clock__realtime(), after = clock__now();

	(void)state;
	/* The conversion is accurate to well within a second. */
	assert_in_range(clock__from_realtime(real), before - S, after + S);
	assert_int_equal(
		(clock__from_realtime(real + 7 * S) - clock__from_realtime(real) + S / 2) / S, 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_run_is_over_after_its_duration),
		cmocka_unit_test(realtime_converts_to_monotonic),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_timeline.c: which windows are programmed, also for a run that is joined late, and leases. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "inject/datapath/dataplane.h"
#include "inject/faults/timeline.h"
#include "lib/clock.h"

#include <string.h>

#define S NS_PER_S

/* One fault, and a fake data plane that has only the window slots. */
struct timeline_fixture {
	struct experiment e;
	struct fault fault;
	struct dp_fault in_plan;
	struct plan plan;
	struct windows windows;
	struct chaos_windows kernel;
	struct dataplane *dp;
	struct inject_context ctx;
	struct timeline *timeline;
	size_t lapses; /* warnings that the lease has expired */
};

static void count_lapses(void *arg, int64_t t_ns, const char *line)
{
	(void)t_ns;
	*(size_t *)arg += strstr(line, "lease") != NULL;
}

static struct timeline_fixture *fixture__new(int64_t period, int64_t on, size_t n)
{
	struct timeline_fixture *o = calloc(1, sizeof(*o));

	assert_non_null(o);
	o->fault.name = (char *)(uintptr_t) "cut";
	o->e = (struct experiment){.faults = &o->fault, .n_faults = 1, .duration_ns = 1000 * S};
	o->windows.v = calloc(n + 1, sizeof(*o->windows.v));
	for (; o->windows.n < n; o->windows.n++)
		o->windows.v[o->windows.n] =
			(struct window){(int64_t)o->windows.n * period + S,
					(int64_t)o->windows.n * period + S + on};
	o->plan.windows = &o->windows;
	o->plan.dp = (struct dp_plan){.faults = &o->in_plan, .n_faults = 1};
	o->dp = dataplane__open_dry(&o->plan.dp, &o->kernel);
	o->ctx = (struct inject_context){.e = &o->e, .plan = &o->plan, .dp = o->dp};
	o->ctx.journal = journal__new(count_lapses, &o->lapses);
	o->timeline = timeline__new(&o->ctx, LEASE_S * S);
	return o;
}

static void fixture__free(struct timeline_fixture *o)
{
	timeline__free(o->timeline);
	journal__free(o->ctx.journal);
	dataplane__close(o->dp);
	free(o->windows.v);
	free(o);
}

static void assert_slot(const struct timeline_fixture *o, size_t k)
{
	const struct chaos_window *w = &o->kernel.slot[k % CHAOS_WINDOWS];

	assert_int_equal(w->start_ns, o->windows.v[k].start_ns);
	assert_int_equal(w->end_ns, o->windows.v[k].end_ns);
}

static void first_window_that_has_not_ended(void **state)
{
	struct window v[] = {{1, 3}, {5, 7}, {9, 11}};
	struct windows w = {v, 3}, none = {v, 0};

	(void)state;
	assert_int_equal(timeline__first(&none, 5), 0);
	assert_int_equal(timeline__first(&w, -5), 0);
	assert_int_equal(timeline__first(&w, 0), 0);
	assert_int_equal(timeline__first(&w, 2), 0);
	/* Windows are half-open, so one has ended at its end time. */
	assert_int_equal(timeline__first(&w, 3), 1);
	assert_int_equal(timeline__first(&w, 4), 1);
	assert_int_equal(timeline__first(&w, 10), 2);
	assert_int_equal(timeline__first(&w, 11), 3);
	assert_int_equal(timeline__first(&w, 100), 3);
}

static void no_window_is_skipped_from_the_start(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	timeline__prime(o->timeline, journal__joined(o->ctx.journal));
	assert_slot(o, 0);
	assert_slot(o, 1);
	assert_int_equal(timeline__faults(o->timeline)->first, 0);
	/* A slow start does not skip a window either. */
	timeline__tick(o->timeline, 4 * S);
	assert_int_equal(timeline__faults(o->timeline)->next, 1);
	assert_int_equal(timeline__faults(o->timeline)->cleared_ns, 3 * S);
	assert_slot(o, 1);
	assert_slot(o, 2);
	fixture__free(o);
}

static void joining_inside_a_window_keeps_its_bounds(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	journal__set_joined(o->ctx.journal, 22 * S); /* inside the third window, from 21 to 23 */
	timeline__prime(o->timeline, journal__joined(o->ctx.journal));
	assert_slot(o, 2);
	assert_slot(o, 3);
	assert_int_equal(timeline__faults(o->timeline)->first, 2);
	timeline__tick(o->timeline, 22 * S);
	assert_true(timeline__faults(o->timeline)->active);
	assert_int_equal(timeline__faults(o->timeline)->next, 2);
	assert_int_equal(timeline__next(o->timeline, 23 * S - 1), 23 * S);
	timeline__tick(o->timeline, 23 * S);
	assert_false(timeline__faults(o->timeline)->active);
	assert_int_equal(timeline__faults(o->timeline)->cleared_ns, 23 * S);
	assert_int_equal(timeline__next(o->timeline, 23 * S), 31 * S);
	assert_slot(o, 3);
	assert_slot(o, 4);
	fixture__free(o);
}

static void joining_between_windows(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	journal__set_joined(o->ctx.journal, 13 * S); /* exactly at the end of the second window */
	timeline__prime(o->timeline, journal__joined(o->ctx.journal));
	assert_slot(o, 2);
	assert_slot(o, 3);
	timeline__tick(o->timeline, 13 * S);
	assert_false(timeline__faults(o->timeline)->active);
	assert_int_equal(timeline__next(o->timeline, 13 * S), 21 * S);
	fixture__free(o);
}

static void joining_in_the_last_window(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	journal__set_joined(o->ctx.journal, 42 * S);
	timeline__prime(o->timeline, journal__joined(o->ctx.journal));
	assert_slot(o, 4);
	assert_int_equal(o->kernel.slot[1].end_ns, 0);
	timeline__tick(o->timeline, 42 * S);
	timeline__tick(o->timeline, 43 * S);
	assert_int_equal(timeline__faults(o->timeline)->next, 5);
	fixture__free(o);
}

static void joining_after_all_windows(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	journal__set_joined(o->ctx.journal, 43 * S);
	timeline__prime(o->timeline, journal__joined(o->ctx.journal));
	assert_int_equal(o->kernel.slot[0].end_ns, 0);
	assert_int_equal(o->kernel.slot[1].end_ns, 0);
	assert_int_equal(timeline__faults(o->timeline)->next, 5);
	assert_int_equal(timeline__next(o->timeline, 43 * S), INT64_MAX);
	fixture__free(o);
}

/* The kernel cannot represent times before run time 0, so a lease that ends there is empty. */
static void leases(void **state)
{
	struct timeline_fixture *o = fixture__new(1000 * S, 999 * S, 1);
	const struct chaos_window *w = &o->kernel.slot[0];

	(void)state;
	o->e.until_stopped = true;
	timeline__prime(o->timeline, -20 * S);
	assert_int_equal(w->start_ns, S);
	assert_int_equal(w->end_ns, 0);
	timeline__renew(o->timeline, -3 * S);
	assert_int_equal(w->end_ns, (LEASE_S - 3) * S);
	timeline__renew(o->timeline, 2 * S);
	assert_int_equal(w->end_ns, (2 + LEASE_S) * S);
	timeline__renew(o->timeline, 2 * S + S / 2); /* not due */
	assert_int_equal(w->end_ns, (2 + LEASE_S) * S);
	timeline__renew(o->timeline, 998 * S); /* capped by the end of the window */
	assert_int_equal(w->end_ns, 1000 * S);
	journal__set_joined(o->ctx.journal, 500 * S);
	timeline__prime(o->timeline, 500 * S);
	assert_int_equal(w->start_ns, S);
	assert_int_equal(w->end_ns, (500 + LEASE_S) * S);
	fixture__free(o);
}

/*
 * Faults that outlive the process are leased even if they have an end, both in the active window
 * and in the next.
 */
static void filters_are_leased(void **state)
{
	struct timeline_fixture *o =
		fixture__new(10 * S, 8 * S, 3); /* 1 to 9, 11 to 19, 21 to 29 */
	const struct chaos_window *w = o->kernel.slot;

	(void)state;
	o->plan.dp.mode = DP_ATTACH_CLSACT;
	timeline__prime(o->timeline, 0);
	assert_int_equal(w[0].end_ns, LEASE_S * S);
	assert_true(w[1].end_ns < w[1].start_ns);
	timeline__tick(o->timeline, 2 * S);
	assert_int_equal(w[0].end_ns, (2 + LEASE_S) * S);
	timeline__tick(o->timeline, 6 * S);
	assert_slot(o, 0);
	assert_int_equal(w[1].end_ns, 11 * S); /* an empty window */
	timeline__tick(o->timeline, 9 * S);
	assert_int_equal(w[1].start_ns, 11 * S);
	assert_int_equal(w[1].end_ns, (9 + LEASE_S) * S);
	assert_int_equal(w[0].start_ns, 21 * S);
	assert_true(w[0].end_ns < w[0].start_ns);
	timeline__tick(o->timeline, 14 * S);
	assert_slot(o, 1);
	/* The lease has expired only for a window that should have continued. */
	timeline__tick(o->timeline, 22 * S);
	assert_int_equal(o->lapses, 0);
	timeline__tick(o->timeline, 28 * S);
	assert_int_equal(o->lapses, 1);
	timeline__tick(o->timeline, 40 * S);
	assert_int_equal(o->lapses, 1);
	fixture__free(o);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(first_window_that_has_not_ended),
		cmocka_unit_test(no_window_is_skipped_from_the_start),
		cmocka_unit_test(joining_inside_a_window_keeps_its_bounds),
		cmocka_unit_test(joining_between_windows),
		cmocka_unit_test(joining_in_the_last_window),
		cmocka_unit_test(joining_after_all_windows),
		cmocka_unit_test(leases),
		cmocka_unit_test(filters_are_leased),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

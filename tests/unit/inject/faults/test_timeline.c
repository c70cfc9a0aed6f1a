// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_timeline.c: which windows are programmed, also for a run that is joined late; leases; and
 * what is recorded when the controller stalls.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "inject/datapath/dataplane.h"
#include "inject/faults/timeline.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"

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
	int64_t now;
	size_t lapses; /* warnings that the lease has expired */
	struct text log;
};

static void on_log(void *arg, int64_t t_ns, const char *line, bool is_count)
{
	struct timeline_fixture *o = arg;

	assert_int_equal(is_count, strstr(line, ": cleared, ") != NULL);
	o->lapses += strstr(line, "lease") != NULL;
	if (strstr(line, "armed") || strstr(line, "cleared"))
		text__add(&o->log, "%c%g ", strstr(line, "armed") ? '+' : '-', (double)t_ns / S);
}

static void prime(struct timeline_fixture *o, int64_t now)
{
	o->now = now;
	timeline__prime(o->timeline, now);
}

static void tick(struct timeline_fixture *o, int64_t now)
{
	o->now = now;
	timeline__tick(o->timeline, now);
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
	o->ctx.journal = journal__new(on_log, o);
	o->timeline = timeline__new(&o->ctx, LEASE_S * S);
	timeline__set_clock(o->timeline, &o->now);
	return o;
}

static void fixture__free(struct timeline_fixture *o)
{
	timeline__free(o->timeline);
	journal__free(o->ctx.journal);
	dataplane__close(o->dp);
	cleanup_text(&o->log);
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
	prime(o, journal__joined(o->ctx.journal));
	assert_slot(o, 0);
	assert_slot(o, 1);
	assert_int_equal(timeline__faults(o->timeline)->first, 0);
	/* A slow start does not skip a window either. */
	tick(o, 4 * S);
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
	prime(o, journal__joined(o->ctx.journal));
	assert_slot(o, 2);
	assert_slot(o, 3);
	assert_int_equal(timeline__faults(o->timeline)->first, 2);
	tick(o, 22 * S);
	assert_true(timeline__faults(o->timeline)->active);
	assert_int_equal(timeline__faults(o->timeline)->next, 2);
	assert_int_equal(timeline__next(o->timeline, 23 * S - 1), 23 * S);
	tick(o, 23 * S);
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
	prime(o, journal__joined(o->ctx.journal));
	assert_slot(o, 2);
	assert_slot(o, 3);
	tick(o, 13 * S);
	assert_false(timeline__faults(o->timeline)->active);
	assert_int_equal(timeline__next(o->timeline, 13 * S), 21 * S);
	fixture__free(o);
}

static void joining_in_the_last_window(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	journal__set_joined(o->ctx.journal, 42 * S);
	prime(o, journal__joined(o->ctx.journal));
	assert_slot(o, 4);
	assert_int_equal(o->kernel.slot[1].end_ns, 0);
	tick(o, 42 * S);
	tick(o, 43 * S);
	assert_int_equal(timeline__faults(o->timeline)->next, 5);
	fixture__free(o);
}

static void joining_after_all_windows(void **state)
{
	struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 5);

	(void)state;
	journal__set_joined(o->ctx.journal, 43 * S);
	prime(o, journal__joined(o->ctx.journal));
	assert_int_equal(o->kernel.slot[0].end_ns, 0);
	assert_int_equal(o->kernel.slot[1].end_ns, 0);
	assert_int_equal(timeline__faults(o->timeline)->next, 5);
	assert_int_equal(timeline__next(o->timeline, 43 * S), INT64_MAX);
	fixture__free(o);
}

static void joining_before_the_start_of_a_step_is_known(void **state)
{
	/* The fault lasts 2 s from 1 s after the step. One that is over must not be repeated. */
	static const struct {
		int64_t start_ns;
		bool active;
	} cases[] = {{24 * S, true}, {10 * S, false}};
	char name[] = "cut";

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct timeline_fixture *o = fixture__new(10 * S, 2 * S, 1);
		struct step_time time = {.start_ns = STEP_TIME_UNKNOWN, .deadline_ns = 99 * S};
		struct experiment_step step = {.name = name};

		o->fault.after = (struct after){
			.set = true, .step = name, .after_start_ns = -1, .after_end_ns = -1};
		o->e.steps = &step;
		o->e.n_steps = 1;
		o->ctx.step_times = &time;
		journal__set_joined(o->ctx.journal, 22 * S);
		prime(o, 22 * S);
		time.start_ns = cases[i].start_ns;
		tick(o, 23 * S);
		tick(o, 25 * S);
		assert_int_equal(timeline__faults(o->timeline)->active, cases[i].active);
		assert_int_equal(timeline__faults(o->timeline)->first, !cases[i].active);
		fixture__free(o);
	}
}

/* The kernel cannot represent times before run time 0, so a lease that ends there is empty. */
static void leases(void **state)
{
	struct timeline_fixture *o = fixture__new(1000 * S, 999 * S, 1);
	const struct chaos_window *w = &o->kernel.slot[0];

	(void)state;
	o->e.until_stopped = true;
	prime(o, -20 * S);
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
	prime(o, 500 * S);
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
	prime(o, 0);
	assert_int_equal(w[0].end_ns, LEASE_S * S);
	assert_true(w[1].end_ns < w[1].start_ns);
	tick(o, 2 * S);
	assert_int_equal(w[0].end_ns, (2 + LEASE_S) * S);
	tick(o, 6 * S);
	assert_slot(o, 0);
	assert_int_equal(w[1].end_ns, 11 * S); /* an empty window */
	tick(o, 9 * S);
	assert_int_equal(w[1].start_ns, 11 * S);
	assert_int_equal(w[1].end_ns, (9 + LEASE_S) * S);
	assert_int_equal(w[0].start_ns, 21 * S);
	assert_true(w[0].end_ns < w[0].start_ns);
	tick(o, 14 * S);
	assert_slot(o, 1);
	/* The lease has expired only for a window that should have been active. */
	tick(o, 21 * S);
	assert_int_equal(o->lapses, 0);
	tick(o, 28 * S);
	assert_int_equal(o->lapses, 1);
	tick(o, 40 * S);
	assert_int_equal(o->lapses, 1);
	fixture__free(o);
}

/* The recorded windows are "+armed -cleared ...", in seconds. @impairment may be NULL. */
static void assert_recorded(struct timeline_fixture *o, const char *windows, const char *impairment)
{
	assert_string_equal(o->log.v ?: "", windows);
	assert_string_equal(journal__impairment(o->ctx.journal) ?: "", impairment ?: "");
	fixture__free(o);
}

/* Pulses of 1 s at 1, 3, 5, 7, 9 and 11 s. The controller stalls after its tick at 1.5 s. */
static struct timeline_fixture *stalled(bool in_kernel, enum dp_attach_mode mode)
{
	struct timeline_fixture *o = fixture__new(2 * S, S, 6);

	o->fault.every_ns = 2 * S;
	o->in_plan.has_pulses = in_kernel;
	o->plan.dp.mode = mode;
	prime(o, 0);
	tick(o, 3 * S / 2);
	return o;
}

static void pulses_need_no_controller(void **state)
{
	struct timeline_fixture *o = stalled(true, DP_ATTACH_TCX);
	const struct chaos_windows expected = {{{S, 12 * S}}, 2 * S, S};

	(void)state;
	assert_memory_equal(&o->kernel, &expected, sizeof(expected));
	tick(o, 20 * S);
	assert_recorded(o, "+1 -2 +3 -4 +5 -6 +7 -8 +9 -10 +11 -12 ", NULL);
}

static void pulses_end_with_the_lease(void **state)
{
	struct timeline_fixture *o = stalled(true, DP_ATTACH_CLSACT);

	(void)state;
	assert_int_equal(o->kernel.slot[0].end_ns, 13 * S / 2);
	tick(o, 19 * S / 2);
	assert_int_equal(o->kernel.slot[0].end_ns, 12 * S);
	tick(o, 12 * S);
	assert_recorded(
		o, "+1 -2 +3 -4 +5 -6 +9.5 -10 +11 -12 ",
		"cut: the fault was off from 7.0 s to 9.5 s: chaos was stalled, and the lease ended");
}

static void windows_that_never_reached_the_kernel(void **state)
{
	struct timeline_fixture *o = stalled(false, DP_ATTACH_TCX);

	(void)state;
	tick(o, 19 * S / 2);
	tick(o, 12 * S);
	assert_recorded(o, "+1 -2 +3 -4 +9.5 -10 +11 -12 ",
			"cut: the fault was off from 5.0 s to 9.5 s: chaos was stalled");
}

static void slight_lateness_is_recorded_but_tolerated(void **state)
{
	struct timeline_fixture *o = stalled(false, DP_ATTACH_TCX);

	(void)state;
	tick(o, 5 * S + S / 4);
	assert_recorded(o, "+1 -2 +3 -4 +5.25 ", NULL);
}

static void a_lapse_splits_a_window(void **state)
{
	struct timeline_fixture *o = fixture__new(100 * S, 20 * S, 1);

	(void)state;
	/* A stopped controller cannot enforce its guards, so these faults have a lease. */
	o->e.n_guards = 1;
	prime(o, 0);
	tick(o, 2 * S);
	tick(o, 18 * S);
	tick(o, 21 * S);
	assert_recorded(
		o, "+1 -7 +18 -21 ",
		"cut: the fault was off from 7.0 s to 18.0 s: chaos was stalled, and the lease ended");
}

static void a_stall_until_after_the_end(void **state)
{
	struct timeline_fixture *o = stalled(true, DP_ATTACH_CLSACT);

	(void)state;
	o->now = 30 * S;
	timeline__finish(o->timeline, 30 * S, 15 * S);
	assert_recorded(
		o, "+1 -2 +3 -4 +5 -6 ",
		"cut: the fault was off from 7.0 s to 12.0 s: chaos was stalled, and the lease ended");
}

static int has_role(void *arg, const struct only_if *condition)
{
	(void)condition;
	return *(bool *)arg;
}

static bool lost_role(void *arg, const struct only_if *condition)
{
	(void)condition;
	return !*(bool *)arg;
}

/* One of several nodes, with a fault from 1 to 5 s on a role. Without @leads it cannot decide. */
static struct timeline_fixture *node__new(bool follow, bool *leads)
{
	struct timeline_fixture *o = fixture__new(10 * S, 4 * S, 1);
	json_auto_t *view = leads ? json_pack("{s:I}", "lead_ns", (json_int_t)(S / 2)) : NULL;

	o->fault.only_if = (struct only_if){o->fault.name, o->fault.name, ONLY_LEADER, follow};
	o->ctx.coordinated = true;
	if (leads)
		o->ctx.hooks = (struct injector_hooks){
			.has_role = has_role, .lost_role = lost_role, .arg = leads};
	timeline__free(o->timeline);
	o->timeline = timeline__new(&o->ctx, LEASE_S * S);
	timeline__set_clock(o->timeline, &o->now);
	timeline__set_view(o->timeline, view);
	prime(o, 0);
	return o;
}

/* Ticks both every quarter of a second, so that a decision arrives one tick later. */
static void run_nodes(struct timeline_fixture *decider, struct timeline_fixture *other,
		      int64_t until)
{
	while (decider->now < until) {
		json_auto_t *view =
			json_pack("{s:o}", "decisions", timeline__decisions(decider->timeline));

		timeline__set_view(other->timeline, view);
		tick(decider, decider->now + S / 4);
		tick(other, decider->now);
	}
}

static void a_role_that_moves_after_the_decision_changes_nothing(void **state)
{
	bool leads = true;
	struct timeline_fixture *decider = node__new(false, &leads),
				*other = node__new(false, NULL);

	(void)state;
	assert_int_equal(timeline__next(decider->timeline, 0), S / 2);
	run_nodes(decider, other, 3 * S / 4);
	assert_int_equal(timeline__next(other->timeline, other->now), S);
	leads = false;
	run_nodes(decider, other, 6 * S);
	assert_recorded(decider, "+1 -5 ", NULL);
	assert_recorded(other, "+1 -5 ", NULL);
}

static void all_nodes_follow_a_role_at_once(void **state)
{
	bool leads = true;
	struct timeline_fixture *decider = node__new(true, &leads), *other = node__new(true, NULL);

	(void)state;
	run_nodes(decider, other, 2 * S);
	leads = false;
	run_nodes(decider, other, 3 * S);
	leads = true;
	run_nodes(decider, other, 6 * S);
	assert_recorded(decider, "+1 -2.5 +3.5 -5 ", NULL);
	assert_recorded(other, "+1 -2.5 +3.5 -5 ", NULL);
}

static void a_fault_ends_without_its_decider(void **state)
{
	bool leads = true;
	struct timeline_fixture *decider = node__new(false, &leads),
				*other = node__new(false, NULL);

	(void)state;
	run_nodes(decider, other, 2 * S);
	fixture__free(decider);
	timeline__set_view(other->timeline, NULL);
	tick(other, 2 * S);
	assert_int_equal(other->kernel.slot[0].end_ns, 2 * S);
	assert_recorded(
		other, "+1 -2 ",
		"the faults with a role or a trigger are off from 2.0 s on: the node that decides them is gone");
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
		cmocka_unit_test(pulses_need_no_controller),
		cmocka_unit_test(joining_before_the_start_of_a_step_is_known),
		cmocka_unit_test(pulses_end_with_the_lease),
		cmocka_unit_test(windows_that_never_reached_the_kernel),
		cmocka_unit_test(slight_lateness_is_recorded_but_tolerated),
		cmocka_unit_test(a_lapse_splits_a_window),
		cmocka_unit_test(a_stall_until_after_the_end),
		cmocka_unit_test(a_role_that_moves_after_the_decision_changes_nothing),
		cmocka_unit_test(all_nodes_follow_a_role_at_once),
		cmocka_unit_test(a_fault_ends_without_its_decider),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

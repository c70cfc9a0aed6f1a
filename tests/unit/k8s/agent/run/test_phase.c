// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_phase.c: the transition table of a run: its usual paths, and invariants of all transitions.
 */
#include "k8s/agent/run/phase.h"

#include "lib/cleanup.h"
#include "unit/unit.h"

/* The phase of a new run after @n events, none of which may be ignored. */
static enum agent_run_phase after(const enum agent_run_event *events, size_t n)
{
	enum agent_run_phase phase = AGENT_RUN_PENDING;

	for (size_t i = 0; i < n; i++)
		assert_true(agent_run_phase__advance(&phase, events[i]));
	return phase;
}

#define EVENTS(...) ((const enum agent_run_event[]){__VA_ARGS__})
#define AFTER(...) after(EVENTS(__VA_ARGS__), ARRAY_SIZE(EVENTS(__VA_ARGS__)))

static void a_run_completes_with_or_without_a_child(void **state)
{
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_CHILD_START,
			       AGENT_RUN_ON_CHILD_EXIT, AGENT_RUN_ON_FINISH),
			 AGENT_RUN_DONE);
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_FINISH), AGENT_RUN_DONE);
}

static void a_paused_run_starts_another_child(void **state)
{
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_CHILD_START,
			       AGENT_RUN_ON_CHILD_STOP, AGENT_RUN_ON_CHILD_EXIT,
			       AGENT_RUN_ON_CHILD_START),
			 AGENT_RUN_RUNNING);
}

static void a_run_that_was_held_back_is_retried(void **state)
{
	assert_int_equal(AFTER(AGENT_RUN_ON_QUEUE, AGENT_RUN_ON_RETRY, AGENT_RUN_ON_REFUSE,
			       AGENT_RUN_ON_RETRY, AGENT_RUN_ON_FORBID, AGENT_RUN_ON_RETRY,
			       AGENT_RUN_ON_SELECT),
			 AGENT_RUN_IDLE);
	assert_int_equal(AFTER(AGENT_RUN_ON_QUEUE, AGENT_RUN_ON_SELECT), AGENT_RUN_IDLE);
}

static void a_failure_is_reported_whenever_it_occurs(void **state)
{
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_FAIL, AGENT_RUN_ON_FINISH),
			 AGENT_RUN_FAILED);
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_CHILD_START, AGENT_RUN_ON_FAIL,
			       AGENT_RUN_ON_CHILD_EXIT, AGENT_RUN_ON_FINISH),
			 AGENT_RUN_FAILED);
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_CHILD_START,
			       AGENT_RUN_ON_CHILD_STOP, AGENT_RUN_ON_FAIL, AGENT_RUN_ON_CHILD_EXIT,
			       AGENT_RUN_ON_FINISH),
			 AGENT_RUN_FAILED);
	assert_int_equal(AFTER(AGENT_RUN_ON_SELECT, AGENT_RUN_ON_FINISH, AGENT_RUN_ON_FAIL),
			 AGENT_RUN_FAILED);
}

static bool has_child(enum agent_run_phase phase)
{
	return phase == AGENT_RUN_RUNNING || phase == AGENT_RUN_STOPPING ||
	       phase == AGENT_RUN_FAILING;
}

static void check_transition(enum agent_run_phase from, enum agent_run_event event)
{
	enum agent_run_phase to = from;
	const bool moved = agent_run_phase__advance(&to, event);

	assert_int_equal(moved, to != from);
	if (from == AGENT_RUN_DELETED || event == AGENT_RUN_ON_DELETE) {
		assert_int_equal(to, AGENT_RUN_DELETED);
		return;
	}
	/* A child starts only in IDLE, and no phase loses track of it before it has exited. */
	if (event == AGENT_RUN_ON_CHILD_START)
		assert_int_equal(moved, from == AGENT_RUN_IDLE);
	else if (event == AGENT_RUN_ON_CHILD_EXIT)
		assert_false(has_child(to));
	else
		assert_int_equal(has_child(to), has_child(from));
	if (event == AGENT_RUN_ON_FAIL && agent_run_phase__is_selected(from))
		assert_true(agent_run_phase__has_failed(to));
	/* Only a refusal of the spec overrides a failure or the end. */
	if (to != AGENT_RUN_REFUSED) {
		assert_true(agent_run_phase__has_failed(to) >= agent_run_phase__has_failed(from));
		assert_true(agent_run_phase__is_over(to) >= agent_run_phase__is_over(from));
	}
}

static void all_transitions_keep_the_invariants(void **state)
{
	for (int phase = AGENT_RUN_PENDING; phase < AGENT_RUN_PHASES; phase++)
		for (int event = 0; event < AGENT_RUN_EVENTS; event++)
			check_transition(phase, event);
}

static void reach(enum agent_run_phase from, bool *reached)
{
	reached[from] = true;
	for (int event = 0; event < AGENT_RUN_EVENTS; event++) {
		enum agent_run_phase to = from;

		agent_run_phase__advance(&to, event);
		if (!reached[to])
			reach(to, reached);
	}
}

static void every_phase_is_reachable(void **state)
{
	bool reached[AGENT_RUN_PHASES] = {0};

	reach(AGENT_RUN_PENDING, reached);
	for (int phase = AGENT_RUN_PENDING; phase < AGENT_RUN_PHASES; phase++)
		assert_true(reached[phase]);
}

UNIT_TESTS(cmocka_unit_test(a_run_completes_with_or_without_a_child),
	   cmocka_unit_test(a_paused_run_starts_another_child),
	   cmocka_unit_test(a_run_that_was_held_back_is_retried),
	   cmocka_unit_test(a_failure_is_reported_whenever_it_occurs),
	   cmocka_unit_test(all_transitions_keep_the_invariants),
	   cmocka_unit_test(every_phase_is_reachable))

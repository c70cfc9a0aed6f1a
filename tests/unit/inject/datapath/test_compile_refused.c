// SPDX-License-Identifier: GPL-2.0-only
/* test_compile_refused.c: contradictory plans and their error messages. */
#include "world.h"

static void refused(struct compile_world *w, const char *message)
{
	assert_int_equal(world__compile(w), -EINVAL);
	if (!strstr(w->err.msg, message))
		fail_msg("expected `%s` in: %s", message, w->err.msg);
}

static void too_many_rules(void **state)
{
	struct compile_world *w = world__three(state);

	for (int i = 0; i < CHAOS_RULES_PER_PAIR + 1; i++)
		world__edge(world__fault(w, "loss", CHAOS_BIT_LOSS), world__side(0),
			    world__side(1));
	refused(w, "more than 15 rules at the same time for packets from `a` to `b`");
}

/* Any number of consecutive faults fits, because only the next ones are installed. */
static void only_rules_at_the_same_time_count(void **state)
{
	enum { FAULTS = 100 };
	struct window window_of[FAULTS];
	struct windows windows[FAULTS];
	struct compile_world *w = world__three(state);
	const struct compiled_pair *pair = NULL;

	for (int i = 0; i < FAULTS; i++) {
		struct dp_fault *f = world__fault(w, "loss", CHAOS_BIT_LOSS);

		/* Each begins when the fifteenth before it ends. */
		window_of[i] = (struct window){i, i + CHAOS_RULES_PER_PAIR};
		windows[i] = (struct windows){&window_of[i], 1};
		f->windows = &windows[i];
		world__edge(f, world__side(0), world__side(1));
	}
	for (int n_ended = 0; n_ended <= FAULTS; n_ended += 10) {
		assert_int_equal(world__compile(w), 0);
		for (size_t i = 0; i < w->out.n_pairs; i++)
			pair = &w->out.pairs[i];
		assert_int_equal(w->out.n_pairs, 1);
		assert_int_equal(pair->pair.n_rules, FAULTS - n_ended < CHAOS_RULES_PER_PAIR
							     ? FAULTS - n_ended
							     : CHAOS_RULES_PER_PAIR);
		for (uint32_t i = 0; i < pair->pair.n_rules; i++)
			assert_int_equal(w->out.rules[pair->pair.rule[i]].fault,
					 (uint32_t)n_ended + i);
		assert_true(w->out.has_deferred_rules);
		for (int i = n_ended; i < n_ended + 10 && i < FAULTS; i++)
			w->plan.faults[i].next_window = 1;
	}
	/* One more at any time is too many. */
	for (int i = 0; i < FAULTS; i++)
		w->plan.faults[i].next_window = 0;
	window_of[70].end_ns++;
	refused(w, "more than 15 rules at the same time for packets from `a` to `b`");
}

static void excluded_members(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	size_t excluded = 2;

	world__edge(f, world__side(0), world__any());
	world__edge(f, world__any(), world__side(0));
	f->excluded = &excluded;
	f->n_excluded = 1;
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
	assert_int_equal(world__hits_at(w, 2, IN, "10.0.0.1", "10.0.0.3"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "10.0.0.3", "10.0.0.1"), 0);
	assert_int_equal(world__hits_at(w, 0, IN, "192.0.2.1", "10.0.0.1"), 1);
	f->n_excluded = 0;
	f->excluded = NULL;
}

static void an_address_on_both_sides_of_a_cut(void **state)
{
	struct compile_world *w = world__three(state);
	size_t other = world__cidr(w, "others", "10.0.0.3");
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__edge(f, world__side(2), world__side(other));
	refused(w, "fault `cut`: 10.0.0.3 is in both `c` and `others`");
	/* Loss between them is unusual, but unambiguous. */
	f->rule.types = CHAOS_BIT_LOSS;
	assert_int_equal(world__compile(w), 0);
}

static void a_prefix_around_the_other_side_of_a_cut(void **state)
{
	struct compile_world *w = world__three(state);
	size_t wide = world__cidr(w, "wide", "10.0.0.0/24");
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__edge(f, world__side(0), world__side(wide));
	assert_int_equal(world__compile(w), 0);
	assert_int_equal(world__hits_at(w, 1, IN, "10.0.0.1", "10.0.0.2"), 1);
}

static void no_local_member(void **state)
{
	struct compile_world *w = world__three(state);
	size_t x = world__cidr(w, "x", "192.0.2.1"), y = world__cidr(w, "y", "192.0.2.2");
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);

	world__edge(f, world__side(x), world__side(y));
	refused(w, "neither `x` nor `y` is on this host");
	/* An address of a local namespace is local, whichever member names it. */
	w->plan.members[y].prefixes[0] = world__parse_prefix("10.0.0.2");
	assert_int_equal(world__compile(w), 0);
	w->plan.members[y].prefixes[0] = world__parse_prefix("10.0.0.0/30");
	assert_int_equal(world__compile(w), 0);
}

static void invalid_sides(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "cut", CHAOS_BIT_PARTITION);
	struct dp_edge *e = world__edge(f, world__side(0), world__side(1));

	world__side_port(&e->to, 80, 79);
	refused(w, "ends before it starts");
	e->to.ports[0] = (struct chaos_port_range){80, 80};
	f->rule.match.n_dport = 1;
	f->rule.match.dport[0] = (struct chaos_port_range){443, 443};
	refused(w, "none in common");
	f->rule.match.n_dport = 0;
	for (uint16_t i = 0; i < CHAOS_PORTS_PER_MATCH; i++)
		world__side_port(&e->to, (uint16_t)(100 + 2 * i), (uint16_t)(100 + 2 * i));
	refused(w, "more than 8 port ranges");
	e->to.n_ports = 0;
	e->to.members[0] = 99;
	refused(w, "no member 99");
	e->to.n_members = 0;
	refused(w, "has no members");
}

static void too_many_ports_on_one_pair(void **state)
{
	struct compile_world *w = world__three(state);
	struct dp_fault *f = world__fault(w, "loss", CHAOS_BIT_LOSS);

	for (uint16_t i = 0; i < 70; i++) {
		struct dp_side from = world__side(0), to = world__side(1);

		world__side_port(&from, (uint16_t)(10 * i + 1), (uint16_t)(10 * i + 15));
		world__side_port(&to, (uint16_t)(20 * i + 1), (uint16_t)(20 * i + 25));
		world__edge(f, from, to);
	}
	refused(w, "too many different ports");
}

UNIT_TESTS(WORLD_TEST(too_many_rules), WORLD_TEST(only_rules_at_the_same_time_count),
	   WORLD_TEST(excluded_members), WORLD_TEST(an_address_on_both_sides_of_a_cut),
	   WORLD_TEST(a_prefix_around_the_other_side_of_a_cut), WORLD_TEST(no_local_member),
	   WORLD_TEST(invalid_sides), WORLD_TEST(too_many_ports_on_one_pair))

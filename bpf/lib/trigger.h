/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* trigger.h: faults that start after the Nth matching packet (struct chaos_trigger). */
#ifndef TRIGGER_H
#define TRIGGER_H

#include "rule.h"

/*
 * Counts the packet in scratch[0], and starts the fault if the count is reached. The fault does not
 * apply to any segment of this packet. Returns the fault number + 1. @last is the result for the
 * previous rule, so that a packet counts once even if the fault has several rules.
 */
__global_func int trigger__count(__u32 rule_id, __u32 last, __u64 run_ns)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct chaos_rule_state_key key = {};
	const struct chaos_trigger *t;
	struct scratch *p = scratch__get(0);
	volatile struct chaos_window *window;
	struct chaos_windows *w;
	struct rule_state *s;
	bool starts;
	__u32 fault;

	if (!rule || !p)
		return 0;
	t = &rule->trigger;
	fault = rule->fault;
	if (!t->packets || fault + 1 == last || run_ns < t->from_ns || run_ns >= t->until_ns ||
	    !match__packet(rule_id, run_ns, MATCH_TRIGGER))
		return fault + 1;
	key.rule = CHAOS_STATE_TRIGGER | fault;
	s = rule_state__lookup(&key);
	w = bpf_map_lookup_elem(&windows, &fault);
	if (!s || !w)
		return fault + 1;
	window = &w->slot[0];
	bpf_spin_lock(&s->lock);
	starts = s->ordinal < t->packets && s->ordinal + p->meta.segs >= t->packets;
	s->ordinal += p->meta.segs;
	/* The + 1 excludes this packet from the window. */
	if (starts)
		window->start_ns = run_ns + 1 + t->wait_ns;
	bpf_spin_unlock(&s->lock);
	/* The lock is the barrier that window__active() needs. */
	if (starts)
		window->end_ns = run_ns + 1 + t->wait_ns + t->for_ns;
	return fault + 1;
}

static __always_inline void triggers__count(const struct chaos_pair *pair, __u64 run_ns)
{
	__u32 i, last = 0;

	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		last = trigger__count(pair->rule[i], last, run_ns);
	}
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* rule_apply.h: applies a rule, at a hook (rule_hook.h) or on the delay line (rule_delay_line.h). */
#ifndef RULE_APPLY_H
#define RULE_APPLY_H

#include "../faults/all.h"
#include "capture.h"
#include "stream_offset.h"
#include "rule.h"

static __always_inline struct rule_state *rule_state__get(const struct fault_ctx *f)
{
	struct chaos_rule_state_key key = {.rule = f->rule_id,
					   .src_endpoint = f->meta->src.endpoint,
					   .dst_endpoint = f->rule->rate.per_sender
								   ? CHAOS_ENDPOINT_OTHER
								   : f->meta->dst.endpoint};
	struct rule_state *state = rule_state__lookup(&key);

	if (!state)
		stats__count(offsetof(struct chaos_stats, map_full));
	return state;
}

/* Returns whether rule @i of the pair was applied to the original of this duplicate. */
static __always_inline bool original__applied(__u32 i)
{
	struct scratch *original = scratch__get(0);

	return original && (original->out.applied & 1U << (i & 15));
}

/*
 * Evaluates match.nth and match.first, which depend on the edge's earlier packets in this window.
 * Returns true if the rule applies, with the packet's number in f->ordinal. A duplicate is not
 * counted and gets the result of its original, @applied.
 */
static __always_inline bool rule_state__advance(struct fault_ctx *f, __u64 window_ns, bool applied)
{
	const struct chaos_match *m = &f->rule->match;
	__u32 nth = m->nth, first = m->first;
	struct rule_state *s = f->state;
	bool applies;

	bpf_spin_lock(&s->lock);
	if (s->window_ns != window_ns) {
		s->window_ns = window_ns;
		s->matched = 0;
		s->lost = 0;
		s->delayed = 0;
		s->free_ns = 0;
	}
	s->matched += !f->is_duplicate;
	applies = !(nth > 1 && s->matched % nth);
	if (first && (nth > 1 ? s->matched / nth : s->matched) > first)
		applies = false;
	if (f->is_duplicate)
		applies = applied;
	f->ordinal = s->ordinal;
	s->ordinal += applies;
	bpf_spin_unlock(&s->lock);
	return applies;
}

/* Returns whether the rule is stateless and so needs no entry in rule_states[]. */
static __always_inline bool rule__is_stateless(const struct chaos_rule *rule)
{
	return rule->types == CHAOS_BIT_LOSS &&
	       !(rule->match.nth | rule->match.first | loss__is_stateful(&rule->loss));
}

/* Prepares the random numbers and the ramp of a rule that applies to the packet. */
static __always_inline void rule__init_draws(struct fault_ctx *f, __u64 run_ns, __u64 window)
{
	f->draws = rng__at(f->rule->seed, f->meta->src.endpoint, f->meta->dst.endpoint,
			   f->meta->offset + (f->is_duplicate ? OFFSET_COPY : 0));
	f->ramp = ramp__progress(f->rule->ramp_step_ns, run_ns - (window - 1));
}

/*
 * Apply rule @i of the pair to the packet in scratch[is_duplicate], which it matches. Returns an enum
 * rule_result. @types: a constant, the only fault types that can occur here.
 */
static __always_inline int rule__apply(__u32 rule_id, __u32 i, __u64 now_ns, __u64 t0_ns,
				       __u32 is_duplicate, const __u32 types)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	struct fault_ctx f = {
		.now_ns = now_ns, .rule_id = rule_id, .is_duplicate = is_duplicate & 1};
	__u64 window;
	bool drop;

	f.rule = bpf_map_lookup_elem(&rules, &rule_id);
	if (!p || !f.rule)
		return RULE_NONE;
	f.pkt = &p->pkt;
	f.meta = &p->meta;
	f.out = &p->out;
	window = fault__window(f.rule->fault, now_ns - t0_ns);
	if (!window)
		return RULE_NONE;
	f.counts = edge__or_overflow(f.rule->fault, f.meta);
	if (!f.counts)
		return RULE_NONE;
	if (rule__is_stateless(f.rule)) {
		if (f.is_duplicate && !original__applied(i))
			return RULE_NONE;
		rule__init_draws(&f, now_ns - t0_ns, window);
		drop = loss__decide_stateless(&f);
	} else {
		f.state = rule_state__get(&f);
		if (!f.state || !rule_state__advance(&f, window, original__applied(i)))
			return RULE_NONE;
		rule__init_draws(&f, now_ns - t0_ns, window);
		drop = faults__decide(&f, types);
	}
	p->out.applied |= 1U << (i & 15);
	if (f.rule->types & CHAOS_QUEUEING_FAULTS)
		p->out.queued = 1;
	if (!f.is_duplicate) {
		f.counts->matched += f.meta->segs;
		f.counts->matched_bytes += f.meta->bytes;
	}
	if (drop)
		f.counts->dropped += f.meta->segs;
	if (drop || f.hit) {
		edge__hit(f.counts, now_ns);
		p->meta.faults |= capture__fault(f.rule->fault);
	}
	return drop ? RULE_DROP : RULE_APPLIED;
}

#endif

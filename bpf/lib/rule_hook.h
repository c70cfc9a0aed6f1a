/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * rule_hook.h: evaluates rules at a hook. All faults that do not queue packets are decided here.
 * Most faults need individual segments, however, so a GSO packet that they may hit is deferred to
 * the delay line, which segments it and applies the rules.
 */
#ifndef RULE_HOOK_H
#define RULE_HOOK_H

#include "in_transit.h"
#include "request.h"
#include "segments.h"
#include "stream_offset.h"
#include "rule_apply.h"
#include "trigger.h"

/*
 * The faults that rule__apply_at_hook() applies. It also applies a partition, but only one that
 * follows a rule with such a fault.
 */
#define HOOK_FAULTS (~(CHAOS_BIT_PARTITION | CHAOS_QUEUEING_FAULTS | CHAOS_BIT_DNS))

/* Context for rule__at_hook(). */
enum rule_flags {
	RULE_F_CHECK_EXEMPT = 1 << 0, /* the packet may be exempt */
	RULE_F_TUNNELS = 1 << 1,      /* see rules__at_hook() */
	RULE_F_PROCESSED = 1 << 2,    /* see rules__at_hook() */
};

/*
 * Evaluates one rule, and applies it if it is a partition. Returns an enum rule_result. Evaluation
 * continues with the next rule only after RULE_NONE or RULE_APPLIED.
 */
__global_func int rule__at_hook(__u32 rule_id, __u32 i, __u64 now_ns, __u64 run_ns, __u32 flags)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0);
	struct chaos_edge_counts *counts;
	bool gso;

	if (!p || !rule)
		return RULE_NONE;
	gso = p->meta.segs > 1;
	/* To keep the order, redirect behind packets in transit even if length or flags differ. */
	if (!match__packet(rule_id, run_ns, p->behind ? MATCH_ANY_SEGMENT : gso ? MATCH_GSO : 0))
		return RULE_NONE;
	/* DNS faults also apply to exempt resolvers. The delay line parses the query. */
	if (rule->match.flags & CHAOS_MATCH_DNS)
		return flags & RULE_F_PROCESSED ? RULE_NONE : RULE_DEFER;
	if ((flags & RULE_F_CHECK_EXEMPT) && packet__exempt(&p->pkt))
		return p->pkt.flags & PACKET_DNS ? RULE_NONE : RULE_EXEMPT;
	if (rule->types != CHAOS_BIT_PARTITION || p->out.pending) {
		if (flags & RULE_F_PROCESSED)
			return RULE_NONE;
		if ((flags & RULE_F_TUNNELS) || (rule->types & CHAOS_QUEUEING_FAULTS) ||
		    (gso ? !segments__predictable(rule) : p->behind))
			return RULE_DEFER;
		p->out.pending |= 1U << (i & 15);
		return RULE_APPLIED;
	}
	p->meta.faults |= capture__fault(rule->fault);
	counts = edge__or_overflow(rule->fault, &p->meta);
	if (counts) {
		counts->matched += p->meta.segs;
		counts->matched_bytes += p->meta.bytes;
		counts->dropped += p->meta.segs;
		edge__hit(counts, now_ns);
	}
	return RULE_DROP;
}

__global_func int rule__apply_at_hook(__u32 rule_id, __u32 i, __u64 now_ns, __u64 t0_ns)
{
	if (!run__has_faults(HOOK_FAULTS))
		return RULE_NONE;
	return rule__apply(rule_id, i, now_ns, t0_ns, 0, HOOK_FAULTS | CHAOS_BIT_PARTITION);
}

/* Returns whether a rule in out.pending may hit a segment of the GSO packet. */
static __always_inline bool rules__hit_segment(const struct __sk_buff *skb, const struct scratch *p,
					       const struct chaos_pair *pair, __u64 run_ns)
{
	__u32 i;

	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		if ((p->out.pending & 1U << i) &&
		    segments__hit(pair->rule[i], skb->gso_size, run_ns))
			return true;
	}
	return false;
}

/*
 * Applies the rules in out.pending. Returns RULE_DROP, RULE_APPLIED or RULE_DEFER. A GSO packet
 * that is not deferred gets the draws of its first segment, which miss, so the rules only count it.
 */
static __always_inline int rules__apply_pending(const struct __sk_buff *skb, struct scratch *p,
						const struct chaos_pair *pair, __u64 now_ns,
						__u64 t0_ns)
{
	__u32 i;

	if (run__has_faults(CHAOS_SEGMENTS_FAULTS) && p->meta.segs > 1) {
		p->is_predicted = 1;
		if (rules__hit_segment(skb, p, pair, now_ns - t0_ns))
			return RULE_DEFER;
	}
	if (run__has_faults(HOOK_FAULTS))
		packet__set_offset();
	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		if ((p->out.pending & 1U << i) &&
		    rule__apply_at_hook(pair->rule[i], i, now_ns, t0_ns) == RULE_DROP)
			return RULE_DROP;
	}
	return RULE_APPLIED;
}

/*
 * Applies the rules of the pair. With RULE_NONE, RULE_APPLIED and RULE_DROP the verdict is final,
 * and scratch[0].out contains the actions that remain for the delay line. With RULE_DEFER, the
 * delay line evaluates the rules.
 *
 * RULE_F_TUNNELS means that a packet may pass several devices of the namespace. Faults are applied
 * at only one of them, by way of the delay line. RULE_F_PROCESSED means that this has already
 * happened, so only partitions still apply.
 */
static __always_inline int rules__at_hook(struct __sk_buff *skb, struct scratch *p,
					  struct chaos_pair *pair, __u64 t0_ns, __u32 flags)
{
	__u64 now_ns;
	int result;
	__u32 i;

	if (!pair)
		return RULE_NONE;
	now_ns = bpf_ktime_get_ns();
	if (!run__has_started(now_ns, t0_ns))
		return RULE_NONE;
	if (constants.have_content & CHAOS_MATCH_REQUEST)
		request__update(skb, pair, now_ns - t0_ns);
	if (constants.have_triggers)
		triggers__count(pair, now_ns - t0_ns);
	if (run__has_faults(~CHAOS_BIT_PARTITION))
		in_transit__find(now_ns, run__has_faults(CHAOS_SEGMENTS_FAULTS));
	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		result = rule__at_hook(pair->rule[i], i, now_ns, now_ns - t0_ns, flags);
		if (result == RULE_EXEMPT) {
			stats__count(offsetof(struct chaos_stats, exempted));
			return RULE_NONE;
		}
		if (result >= RULE_DROP)
			return result;
	}
	return p->out.pending ? rules__apply_pending(skb, p, pair, now_ns, t0_ns) : RULE_NONE;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* rule_delay_line.h: rules on the delay line, where all faults can be applied. */
#ifndef RULE_DELAY_LINE_H
#define RULE_DELAY_LINE_H

#include "content.h"
#include "rule_apply.h"

__global_func int rule__on_delay_line(__u32 rule_id, __u32 i, __u64 now_ns, __u64 t0_ns,
				      __u32 is_duplicate)
{
	return rule__apply(rule_id, i, now_ns, t0_ns, is_duplicate, ~0U);
}

/* Returns true if the packet is to be dropped. */
static __always_inline bool rules__on_delay_line(const struct packet_meta *meta, __u64 now_ns,
						 __u64 t0_ns, __u32 is_duplicate)
{
	struct chaos_pair *pair = pair__of(meta);
	__u32 i;

	if (!pair || !run__has_started(now_ns, t0_ns))
		return false;
	for (i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		if (i >= pair->n_rules)
			break;
		/*
		 * These checks are outside rule__on_delay_line() because three nested frames exceed the
		 * stack limit.
		 */
		if ((constants.have_content & CHAOS_MATCH_DNS) &&
		    !content__matches(pair->rule[i], is_duplicate))
			continue;
		if (match__packet(pair->rule[i], now_ns - t0_ns, is_duplicate ? MATCH_COPY : 0) &&
		    rule__on_delay_line(pair->rule[i], i, now_ns, t0_ns, is_duplicate) == RULE_DROP)
			return true;
	}
	return false;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* rule.h: rule handling shared by the hooks (rule_hook.h) and the delay line (rule_delay_line.h). */
#ifndef RULE_H
#define RULE_H

#include "count.h"
#include "exempt.h"
#include "match.h"
#include "window.h"

enum rule_result {
	RULE_NONE,    /* the rule does not apply to the packet */
	RULE_APPLIED, /* it was applied, and the packet continues */
	RULE_DROP,    /* it was applied, and the packet is dropped */
	RULE_EXEMPT,  /* no rule may be applied to this packet */
	RULE_DEFER,   /* it can only be applied on the delay line */
};

static __always_inline struct chaos_pair *pair__of(const struct packet_meta *meta)
{
	struct chaos_pair_key key = {
		.src_group = meta->src.group_id,
		.dst_group = meta->dst.group_id,
		.direction = meta->direction,
		.scope = meta->scope,
	};

	return bpf_map_lookup_elem(&pairs, &key);
}

static __always_inline struct rule_state *rule_state__lookup(const struct chaos_rule_state_key *key)
{
	struct rule_state *state = bpf_map_lookup_elem(&rule_states, key), zero = {};

	if (state)
		return state;
	/* This fails harmlessly if another CPU has just added the entry. */
	bpf_map_update_elem(&rule_states, key, &zero, BPF_NOEXIST);
	return bpf_map_lookup_elem(&rule_states, key);
}

#endif

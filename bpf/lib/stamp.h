/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* stamp.h: the sending process, as a packet carries it between hooks (CHAOS_SENDER in chaos_abi.h). */
#ifndef STAMP_H
#define STAMP_H

#include "maps.h"

static __always_inline bool tag__is_processed(__u32 tag)
{
	return (tag & CHAOS_DELAY_LINE_RETURNING) == CHAOS_DELAY_LINE_PROCESSED;
}

/*
 * Returns the stamp that a hook on this host, possibly of another run, has set: a tgid or 0, plus
 * CHAOS_SENDER_ORPHANED.
 */
static __always_inline __u32 stamp__get(const struct __sk_buff *skb)
{
	__u32 tag = skb->tc_index, hash = skb->hash;

	if (tag != CHAOS_SENDER && !(tag__is_processed(tag) && (tag & CHAOS_DELAY_LINE_STAMPED)))
		return 0;
	return hash &
	       (CHAOS_SENDER_ORPHANED | (hash & CHAOS_SENDER_NO_TGID ? 0 : CHAOS_SENDER_TGID));
}

static __always_inline void stamp__set(struct __sk_buff *skb, __u32 stamp)
{
	__u32 hash = bpf_get_hash_recalc(skb), tag = skb->tc_index;

	hash &= ~(CHAOS_SENDER_ORPHANED | CHAOS_SENDER_NO_TGID);
	/* An fq qdisc on the device tells packets without a socket apart by the low bits. */
	if (stamp & CHAOS_SENDER_TGID)
		hash &= ~CHAOS_SENDER_TGID;
	else
		hash |= CHAOS_SENDER_NO_TGID;
	bpf_set_hash(skb, hash | stamp);
	skb->tc_index = tag__is_processed(tag) ? tag | CHAOS_DELAY_LINE_STAMPED : CHAOS_SENDER;
}

#endif

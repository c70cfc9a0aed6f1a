/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* meta.h: fills in the identities of a packet's sender and receiver (struct packet_meta). */
#ifndef META_H
#define META_H

#include "identity.h"

/* Returns whether all that the namespace of @hook sends on its device has the identity of the hook. */
static __always_inline bool hook__has_one_identity(const struct chaos_hook *hook)
{
	return hook->flags & (CHAOS_HOOK_FIXED | CHAOS_HOOK_SENDER);
}

/* Look up the sender's address of the packet in scratch[0], or the receiver's if @receiver is 1. */
__global_func int meta__lookup_addr(__u32 receiver)
{
	struct scratch *p = scratch__get(0);

	if (p && receiver)
		p->meta.dst = ident__lookup(&p->pkt.dst);
	else if (p)
		p->meta.src = ident__lookup(&p->pkt.src);
	return 0;
}

/*
 * Identifies the sender and receiver of the packet in @p, which is scratch[0]. The endpoints still
 * include CHAOS_ENDPOINT_LOCAL, which meta__finalize() removes.
 */
static __always_inline void meta__identify(const struct chaos_hook *hook, bool loopback,
					   struct scratch *p)
{
	const struct packet *pkt = &p->pkt;
	struct packet_meta *meta = &p->meta;
	/* Whether the hook implies the identity of each side, so that it needs no lookup. */
	bool src = hook->flags & CHAOS_HOOK_FIXED, dst = src;

	if (!loopback && meta->direction == CHAOS_INGRESS) {
		src = false;
		dst |= (hook->flags & CHAOS_HOOK_MULTICAST) && (pkt->flags & PACKET_MULTICAST);
	} else if (!loopback) {
		/* The source address may be too new to be in the maps yet. */
		src |= meta->sent;
		dst = false;
	}
	if (!src)
		meta__lookup_addr(0);
	if (!dst)
		meta__lookup_addr(1);
	/* On the loopback device both ends are in this namespace, whatever addresses they use. */
	if (src || (loopback && meta->src.group_id == CHAOS_GROUP_OTHER))
		meta->src = hook->ident;
	if (dst || (loopback && meta->dst.group_id == CHAOS_GROUP_OTHER))
		meta->dst = hook->ident;
}

static __always_inline void meta__finalize(const struct chaos_hook *hook, struct packet_meta *meta)
{
	meta->scope = hook->flags & CHAOS_HOOK_SCOPE ? 1 + hook->netns : 0;
	meta->src_local = meta->src.endpoint & CHAOS_ENDPOINT_LOCAL;
	meta->dst_local = meta->dst.endpoint & CHAOS_ENDPOINT_LOCAL;
	meta->src.endpoint &= ~CHAOS_ENDPOINT_LOCAL;
	meta->dst.endpoint &= ~CHAOS_ENDPOINT_LOCAL;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * verdict_cache.h: passes a packet's verdict from the hook to the delay line. This is needed only
 * for packets that a fault modifies or replies to.
 */
#ifndef VERDICT_CACHE_H
#define VERDICT_CACHE_H

#include "capture.h"
#include "count.h"
#include "maps.h"

enum {
	/* Each CPU uses the slots of its shard round-robin. Every eighth CPU shares a shard. */
	VERDICT_SHARDS = 8,
	VERDICT_SHARD_SLOTS = CHAOS_VERDICT_SLOTS / VERDICT_SHARDS,
};

static __always_inline struct cached_verdict *verdict_cache__slot(__u32 id)
{
	__u32 key =
		(id & (VERDICT_SHARDS - 1)) * VERDICT_SHARD_SLOTS + (id >> 8) % VERDICT_SHARD_SLOTS;

	return bpf_map_lookup_elem(&verdict_cache, &key);
}

/* Returns whether the verdict includes an action that only the delay line can perform. */
static __always_inline bool verdict__needs_delay_line(const struct scratch *p, bool drop)
{
	return p->out.types & (drop ? CHAOS_EMITTING_FAULTS : ~0U);
}

static __always_inline void verdict_cache__store(struct __sk_buff *skb, struct scratch *p,
						 bool drop)
{
	__u32 id = p->n_verdicts++ << 8 | (bpf_get_smp_processor_id() & 0xff);
	struct cached_verdict *d = verdict_cache__slot(id);

	if (d) {
		d->drop = drop;
		d->meta = p->meta;
		d->out = p->out;
		d->id = id;
	}
	bpf_set_hash(skb, id);
}

/*
 * Loads the hook's verdict and returns true if the packet is to be dropped. If another packet has
 * overwritten the slot, the packet passes and is counted in stats[].
 */
static __always_inline bool verdict_cache__load(struct __sk_buff *skb, struct scratch *p)
{
	__u32 id = skb->hash;
	struct cached_verdict *d = verdict_cache__slot(id);

	if (d && d->id == id) {
		p->meta = d->meta;
		p->out = d->out;
		return d->drop;
	}
	stats__count(offsetof(struct chaos_stats, redirect_failed));
	return false;
}

#endif

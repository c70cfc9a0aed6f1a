/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * in_transit.h: counts the packets that are in transit through the delay line, other than those in its queue.
 * They wait in the backlog of their CPU at each device, where a packet that stays at the hook would
 * overtake them, and TCP would infer a loss. The count also shows how busy the delay line is.
 */
#ifndef IN_TRANSIT_H
#define IN_TRANSIT_H

#include "count.h"

/*
 * The kernel may drop a packet on the way, or steer it to another CPU. The count is therefore
 * discarded if it has not changed for this long. On a busy host a backlog waits for ksoftirqd,
 * which takes several time slices.
 */
enum { IN_TRANSIT_EXPIRY_NS = 50000000 };
/* A longer time without a change is such a wait, and no work of the delay line. */
enum { IN_TRANSIT_BUSY_NS = 1000000 };

/* @p is scratch[0]. */
static __always_inline bool in_transit__any(const struct scratch *p, __u64 now_ns)
{
	return p->in_transit > 0 && now_ns - p->in_transit_ns < IN_TRANSIT_EXPIRY_NS;
}

/* Adds @segs wire packets to the count of this CPU. It is negative for packets that leave. */
__global_func int in_transit__add(__s32 segs)
{
	struct chaos_stats *totals = stats__get();
	struct scratch *p = scratch__get(0);
	__u64 now_ns = bpf_ktime_get_ns();

	if (!p || !totals)
		return 0;
	if (in_transit__any(p, now_ns)) {
		if (now_ns - p->in_transit_ns < IN_TRANSIT_BUSY_NS)
			totals->delay_line_busy_ns += now_ns - p->in_transit_ns;
		segs += p->in_transit;
	}
	p->in_transit = segs;
	p->in_transit_ns = now_ns;
	return 0;
}

/* The wire packets of @skb on its way back to the hook, where it is not parsed. */
static __always_inline __s32 in_transit__segs(const struct __sk_buff *skb)
{
	return skb->gso_segs ?: 1;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * crossing.h: counts the packets that are crossing the delay line, other than those in its queue.
 * They wait in the backlog of their CPU at each device, where a packet that stays at the hook would
 * overtake them, and TCP would infer a loss. The count also shows how busy the delay line is.
 */
#ifndef CROSSING_H
#define CROSSING_H

#include "count.h"

/*
 * The kernel may drop a packet on the way, or steer it to another CPU. The count is therefore
 * discarded if it has not changed for this long.
 */
enum { CROSSING_EXPIRY_NS = 1000000 };

/* @p is scratch[0]. */
static __always_inline bool crossing__any(const struct scratch *p, __u64 now_ns)
{
	return p->crossing > 0 && now_ns - p->crossing_ns < CROSSING_EXPIRY_NS;
}

/* Adds @segs wire packets to the count of this CPU. It is negative for packets that leave. */
__global_func int crossing__add(__s32 segs)
{
	struct chaos_stats *totals = stats__get();
	struct scratch *p = scratch__get(0);
	__u64 now_ns = bpf_ktime_get_ns();

	if (!p || !totals)
		return 0;
	if (crossing__any(p, now_ns)) {
		totals->delay_line_busy_ns += now_ns - p->crossing_ns;
		segs += p->crossing;
	}
	p->crossing = segs;
	p->crossing_ns = now_ns;
	return 0;
}

/* The wire packets of @skb on its way back to the hook, where it is not parsed. */
static __always_inline __s32 crossing__segs(const struct __sk_buff *skb)
{
	return skb->gso_segs ?: 1;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* record_dropped.h: packets that our faults drop, counted in their series. */
#ifndef RECORD_DROPPED_H
#define RECORD_DROPPED_H

#include "record_series.h"
#include "window.h"

/* Count the packet in scratch[is_duplicate] as dropped. */
__global_func int record__dropped(__u32 is_duplicate, __u64 t0_ns)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	__u64 now_ns = bpf_ktime_get_ns();
	struct chaos_series series;
	struct chaos_bin *bin;

	if (!p || !constants.traffic_bin_ns || !p->pkt.version || !run__has_started(now_ns, t0_ns))
		return 0;
	series__of(&p->pkt, &p->meta, &series);
	/* The hook that counted the packet may have known other owners than this one. */
	bin = bin__get(series__get(&series), now_ns - t0_ns);
	if (bin)
		record__add(bin->dropped, p->meta.segs);
	return 0;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* count.h: the per-CPU counters, which user space sums. */
#ifndef COUNT_H
#define COUNT_H

#include "maps.h"
#include "packet.h"

static __always_inline struct chaos_stats *stats__get(void)
{
	__u32 key = 0;

	return bpf_map_lookup_elem(&stats, &key);
}

/* Add 1 to the member of struct chaos_stats at @offset. */
static __always_inline void stats__count(const __u32 offset)
{
	struct chaos_stats *totals = stats__get();

	if (totals)
		++*(__u64 *)((void *)totals + offset);
}

/* Returns the counters of a fault on an edge, creating them if needed. NULL if the map is full. */
static __always_inline struct chaos_edge_counts *edge__get(__u32 fault, __u32 src_endpoint,
							   __u32 dst_endpoint)
{
	struct chaos_edge_key key = {
		.fault = fault,
		.src_endpoint = src_endpoint,
		.dst_endpoint = dst_endpoint,
	};
	struct chaos_edge_counts *counts, zero = {};

	counts = bpf_map_lookup_elem(&edges, &key);
	if (counts)
		return counts;
	/* This fails harmlessly if another CPU has just added the entry. */
	bpf_map_update_elem(&edges, &key, &zero, BPF_NOEXIST);
	return bpf_map_lookup_elem(&edges, &key);
}

/* Like edge__get(), but counts a full map in stats[]. */
static __always_inline struct chaos_edge_counts *edge__or_overflow(__u32 fault,
								   const struct packet_meta *meta)
{
	struct chaos_edge_counts *counts = edge__get(fault, meta->src.endpoint, meta->dst.endpoint);

	if (!counts)
		stats__count(offsetof(struct chaos_stats, map_full));
	return counts;
}

static __always_inline void edge__hit(struct chaos_edge_counts *counts, __u64 now_ns)
{
	if (!counts->first_hit_ns)
		counts->first_hit_ns = now_ns;
	counts->last_hit_ns = now_ns;
}

/* Returns the traffic counters of the hook's endpoint, or NULL if it counts no traffic. */
static __always_inline struct chaos_traffic *traffic__get(const struct chaos_hook *hook,
							  bool loopback)
{
	__u32 endpoint = hook->ident.endpoint;

	if (!(hook->flags & CHAOS_HOOK_TRAFFIC) || loopback)
		return NULL;
	return bpf_map_lookup_elem(&traffic, &endpoint);
}

static __always_inline void traffic__count(struct chaos_traffic *t, const struct packet *pkt,
					   const struct packet_meta *meta)
{
	bool syn = (pkt->tcp_flags & (TCP_FLAG_SYN | TCP_FLAG_ACK)) == TCP_FLAG_SYN;
	bool rst = pkt->tcp_flags & TCP_FLAG_RST;

	if (meta->direction == CHAOS_INGRESS) {
		t->rx_packets += meta->segs;
		t->rx_bytes += meta->bytes;
		t->rx_syn += syn;
		t->rx_rst += rst;
	} else {
		t->tx_packets += meta->segs;
		t->tx_bytes += meta->bytes;
		t->tx_syn += syn;
		t->tx_rst += rst;
	}
}

#endif

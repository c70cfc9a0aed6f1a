/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* record_series.h: finds the series and the bin of a packet. */
#ifndef RECORD_SERIES_H
#define RECORD_SERIES_H

#include "maps.h"
#include "packet.h"

/* An atomic add whose result is discarded, because Linux 5.10 has no BPF_FETCH. */
#define record__add(field, n) ((void)__sync_fetch_and_add(&(field), (n)))

static __always_inline struct chaos_services *services__get(void)
{
	__u32 key = 0;

	return bpf_map_lookup_elem(&services, &key);
}

/* Returns whether the packet goes to the server. Both directions of a connection agree on this. */
static __always_inline bool ports__to_server(__u8 proto, __u16 sport, __u16 dport)
{
	struct chaos_services *s = proto == IPPROTO_TCP ? services__get() : NULL;
	__u32 from = sport, to = dport;
	__u8 from_is_service = 0, to_is_service = 0;

	/* The 5.10 verifier does not bound the result of a byte swap. */
	barrier_var(from);
	barrier_var(to);
	if (s) {
		from_is_service = s->tcp[from & (CHAOS_PORTS_ALL - 1)];
		to_is_service = s->tcp[to & (CHAOS_PORTS_ALL - 1)];
	}
	return from_is_service != to_is_service ? to_is_service : to <= from;
}

/* Returns whether the packet goes to the server. Without ports, the sender is the client. */
static __always_inline bool series__of(const struct packet *pkt, const struct packet_meta *meta,
				       struct chaos_series *ret)
{
	const struct chaos_series none = {};
	bool ports = pkt->flags & PACKET_PORTS;
	bool to_server = !ports || ports__to_server(pkt->proto, pkt->sport, pkt->dport);

	*ret = none;
	ret->client = to_server ? meta->src.endpoint : meta->dst.endpoint;
	ret->server = to_server ? meta->dst.endpoint : meta->src.endpoint;
	ret->port = ports ? (to_server ? pkt->dport : pkt->sport) : 0;
	ret->proto = pkt->proto;
	return to_server;
}

/*
 * Returns the ID of the series, falling back to the aggregate of its endpoints and then to
 * CHAOS_SERIES_OVERFLOW.
 */
static __always_inline __u32 series__find(struct chaos_series *s)
{
	__u32 *id = bpf_map_lookup_elem(&series_ids, s);

	if (!id) {
		s->proto = 0;
		s->port = 0;
		id = bpf_map_lookup_elem(&series_ids, s);
	}
	return id ? *id : CHAOS_SERIES_OVERFLOW;
}

static __always_inline struct chaos_bin *bin__get(__u32 series, __u64 run_ns)
{
	struct chaos_bins *b = bpf_map_lookup_elem(&bins, &series);

	return b ? &b->bin[run_ns / constants.traffic_bin_ns % CHAOS_BINS] : NULL;
}

#endif

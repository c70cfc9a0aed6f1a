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

/* The endpoint under which to record a socket of @owner that has the identity @ident. */
static __always_inline __u32 owner__endpoint(__u32 owner, struct chaos_ident ident)
{
	return owner & CHAOS_OWNER_PASSIVE ? owner & ~CHAOS_OWNER_PASSIVE : ident.endpoint;
}

/* Returns whether the packet goes to the server. Without ports, the sender is the client. */
static __always_inline bool series__of(const struct packet *pkt, const struct packet_meta *meta,
				       struct chaos_series *ret)
{
	const struct chaos_series none = {};
	bool ports = pkt->flags & PACKET_PORTS;
	bool to_server = !ports || ports__to_server(pkt->proto, pkt->sport, pkt->dport);
	__u32 src = owner__endpoint(meta->src_owner, meta->src);
	__u32 dst = meta->receiver ?: owner__endpoint(meta->dst_owner, meta->dst);

	*ret = none;
	ret->client = to_server ? src : dst;
	ret->server = to_server ? dst : src;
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

static __always_inline struct chaos_recording *recording__get(void)
{
	__u32 key = 0;

	return bpf_map_lookup_elem(&recording, &key);
}

/* Allocates a series number. Returns 0 if none is left. */
static __always_inline __u32 series__alloc(struct chaos_recording *rec, bool is_aggregate)
{
	__u32 key = 0, id = 0, limit = is_aggregate ? rec->max : rec->max - rec->reserve;
	struct series_lock *l = bpf_map_lookup_elem(&series_lock, &key);

	if (!l)
		return 0;
	bpf_spin_lock(&l->lock);
	if (rec->n_series < limit)
		id = rec->n_series++;
	bpf_spin_unlock(&l->lock);
	return id;
}

static __always_inline __u32 series__create(struct chaos_recording *rec,
					    const struct chaos_series *s)
{
	__u32 id = series__alloc(rec, !s->port && !s->proto), *found;

	if (!id)
		return 0;
	if (s->proto == IPPROTO_TCP)
		rec->server_filter[s->server % CHAOS_SERVER_FILTER] = 1;
	bpf_map_update_elem(&series_keys, &id, s, BPF_ANY);
	/* This fails if another CPU won the race. Its series is used then, and ours stays empty. */
	bpf_map_update_elem(&series_ids, s, &id, BPF_NOEXIST);
	found = bpf_map_lookup_elem(&series_ids, s);
	return found ? *found : 0;
}

static __always_inline __u32 series__get(struct chaos_series *s)
{
	__u32 *found = bpf_map_lookup_elem(&series_ids, s), id;
	struct chaos_recording *rec;

	if (found)
		return *found;
	rec = recording__get();
	if (!rec)
		return CHAOS_SERIES_OVERFLOW;
	id = series__create(rec, s);
	if (id)
		return id;
	record__add(rec->overflows, 1);
	s->port = 0;
	s->proto = 0;
	found = bpf_map_lookup_elem(&series_ids, s);
	return found ? *found : series__create(rec, s);
}

static __always_inline struct chaos_bin *bin__get(__u32 series, __u64 run_ns)
{
	struct chaos_bins *b = bpf_map_lookup_elem(&bins, &series);

	return b ? &b->bin[run_ns / constants.traffic_bin_ns % CHAOS_BINS] : NULL;
}

#endif

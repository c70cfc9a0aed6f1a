/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * record_reads.h: counts how many equal reads a client has in flight, which is what a cache stampede
 * is. A read is a packet that starts with an HTTP GET, or with a SELECT for PostgreSQL or MySQL, in
 * cleartext. Only hashes of it are kept, and they stay in the kernel.
 *
 * The packets do not show whether a header selects the object. So there are two counts, between which
 * the true one lies: reads whose bytes and server are identical, and GETs with the same request line
 * and port. A read is in flight until its response has passed all faults, or until either side closes
 * the connection, or the client sends something else.
 */
#ifndef RECORD_READS_H
#define RECORD_READS_H

#include "connection.h"
#include "content.h"
#include "record_series.h"

enum read_kind { READ_NONE, READ_GET, READ_SELECT };

enum {
	/* This excludes the SELECT 1 with which pools test their connections. */
	READ_LEN_MIN = 18,
	READ_CHUNK_LEN = sizeof(((struct scratch *)0)->chunk),
	READ_CHUNKS_MAX = 8, /* longer reads are never identical */
	/* The type and the length of a PostgreSQL message, or MySQL's header and command. */
	SQL_HEADER_LEN = 5,
	MYSQL_COM_QUERY = 3,
};

static __always_inline bool text__is_select(const __u8 *s)
{
	return (s[0] | 0x20) == 's' && (s[1] | 0x20) == 'e' && (s[2] | 0x20) == 'l' &&
	       (s[3] | 0x20) == 'e' && (s[4] | 0x20) == 'c' && (s[5] | 0x20) == 't';
}

/* Returns the enum read_kind of the packet in scratch[0]. */
__global_func int read__kind(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);
	__u8 s[READ_LEN_MIN] = {}, next = 0;

	if (!p || packet__payload_len(&p->pkt) < sizeof(s) ||
	    headers__load(skb, p->pkt.base, p->pkt.payload, s, sizeof(s)))
		return READ_NONE;
	if (s[0] == 'G' && s[1] == 'E' && s[2] == 'T' && s[3] == ' ')
		return READ_GET;
	/* MySQL 8 puts two bytes of query attributes before the statement. */
	if (!s[3] && s[4] == MYSQL_COM_QUERY &&
	    (text__is_select(s + SQL_HEADER_LEN) || text__is_select(s + SQL_HEADER_LEN + 2)))
		return READ_SELECT;
	if (s[0] == 'Q' && !s[1] && text__is_select(s + SQL_HEADER_LEN))
		return READ_SELECT;
	if (s[0] != 'P' || s[1] || !text__is_select(s + SQL_HEADER_LEN + 1))
		return READ_NONE;
	/* A Parse message has no parameters. They are in the packet only if a Bind follows. */
	headers__load(skb, p->pkt.base, p->pkt.payload + 1 + (s[3] << 8 | s[4]), &next, 1);
	return next == 'B' ? READ_SELECT : READ_NONE;
}

/*
 * Mixes the chunk at payload offset @at into read_hash of scratch[0]; with @is_line, only up to the
 * end of the line. Returns 0 if it cannot be read.
 */
__global_func int read__hash_chunk(struct __sk_buff *skb, __u32 at, __u32 is_line)
{
	struct scratch *p = scratch__get(0);
	__u64 hash;
	__u32 i;

	if (!p || !content__copy(skb, &p->pkt, at, (__u8 *)p->chunk, READ_CHUNK_LEN))
		return 0;
	hash = p->read_hash;
	for (i = 0; is_line && i < READ_CHUNK_LEN && ((__u8 *)p->chunk)[i] >= ' '; i++)
		hash = (hash ^ ((__u8 *)p->chunk)[i]) * RNG_STEP;
	for (i = 0; !is_line && i < READ_CHUNK_LEN / sizeof(*p->chunk); i++)
		hash = rng__mix(hash ^ p->chunk[i]);
	p->read_hash = rng__mix(hash);
	return 1;
}

/* Hashes the whole payload. Returns false if that is not possible. */
static __always_inline bool read__hash_payload(struct __sk_buff *skb, struct scratch *p)
{
	__u32 i, len = packet__payload_len(&p->pkt);

	p->read_hash = connection__one_way(&p->pkt.src, 0, &p->pkt.dst, p->pkt.dport, len);
	for (i = 0; i < READ_CHUNKS_MAX && i * READ_CHUNK_LEN < len; i++)
		if (!read__hash_chunk(skb, i * READ_CHUNK_LEN, 0))
			return false;
	return i * READ_CHUNK_LEN >= len;
}

/* Adds @n to the reads in flight with the hash of @slot. Returns their number, or 0 without a slot. */
static __always_inline __u32 read__count(__u32 slot, __s64 n)
{
	__s64 *count = bpf_map_lookup_elem(&read_counts, &slot);

	if (!count)
		return 0;
	record__add(*count, n);
	n = *(volatile __s64 *)count;
	return n > 0 ? (__u32)n : 0;
}

static __always_inline void read__end(__u64 key, struct pending_read r)
{
	/* The response and a FIN may be on two CPUs, of which only one deletes the entry. */
	if (bpf_map_delete_elem(&pending_reads, &key))
		return;
	read__count(r.identical, -1);
	read__count(r.same_url, -1);
}

/* Starts the read in scratch[0] of the connection @key, and counts it in the bin of @series at @run_ns. */
__global_func int read__start(struct __sk_buff *skb, __u64 key, __u32 is_get, __u32 series,
			      __u64 run_ns)
{
	struct pending_read r = {0, CHAOS_READ_SLOTS, CHAOS_READ_SLOTS};
	struct chaos_bin *bin = bin__get(series, run_ns);
	struct scratch *p = scratch__get(0);
	__u32 n;

	if (!p || !bin)
		return 0;
	r.seq = p->pkt.seq;
	if (read__hash_payload(skb, p))
		r.identical = p->read_hash % CHAOS_READ_SLOTS;
	p->read_hash = connection__end(&p->pkt.src, p->pkt.dport);
	if (is_get && read__hash_chunk(skb, 0, 1))
		r.same_url = p->read_hash % CHAOS_READ_SLOTS;
	if (bpf_map_update_elem(&pending_reads, &key, &r, BPF_NOEXIST))
		return 0;
	/* Another CPU may overwrite a maximum with one that was true a moment earlier. */
	n = read__count(r.identical, 1);
	if (n > bin->identical_max)
		bin->identical_max = n;
	n = read__count(r.same_url, 1);
	if (n > bin->same_url_max)
		bin->same_url_max = n;
	if (n)
		record__add(bin->gets, 1);
	return 0;
}

static __always_inline bool packet__may_end_read(const struct packet *pkt)
{
	return (pkt->flags & PACKET_TCP_FLAGS) &&
	       ((pkt->tcp_flags & (TCP_FLAG_SYN | TCP_FLAG_FIN | TCP_FLAG_RST)) ||
		packet__payload_len(pkt));
}

/* Handles the packet in scratch[0], which a client sends in @series, unless that is 0. */
__global_func int reads__sent(struct __sk_buff *skb, __u32 series, __u64 t0_ns)
{
	struct chaos_recording *rec = recording__get();
	struct scratch *p = scratch__get(0);
	const struct pending_read *r;
	__u32 kind;
	__u64 key;

	if (!series || !rec || !p || !packet__may_end_read(&p->pkt))
		return 0;
	kind = read__kind(skb);
	if (!kind && !rec->has_reads)
		return 0;
	if (!rec->has_reads)
		rec->has_reads = 1;
	key = connection__one_way(&p->pkt.src, p->pkt.sport, &p->pkt.dst, p->pkt.dport, 0);
	r = bpf_map_lookup_elem(&pending_reads, &key);
	/* A retransmission may include the FIN of a client that has given up. */
	if (p->pkt.tcp_flags & TCP_FLAG_FIN)
		kind = READ_NONE;
	else if (r && r->seq == p->pkt.seq && packet__payload_len(&p->pkt))
		return 0;
	if (r)
		read__end(key, *r);
	return kind ? read__start(skb, key, kind == READ_GET, series, bpf_ktime_get_ns() - t0_ns)
		    : 0;
}

/* Handles a packet that an ingress hook passes. Unless it @is_parsed, it overwrites scratch[0]. */
__global_func int reads__received(struct __sk_buff *skb, __u32 is_parsed)
{
	const struct chaos_recording *rec = recording__get();
	struct scratch *p = scratch__get(0);
	const struct pending_read *r;
	__u64 key;

	if (!rec || !p || !rec->has_reads)
		return 0;
	if (!is_parsed) {
		scratch__clear(p);
		packet__parse(skb, 0);
	}
	if (!packet__may_end_read(&p->pkt) || (p->pkt.tcp_flags & TCP_FLAG_SYN))
		return 0;
	key = connection__one_way(&p->pkt.dst, p->pkt.dport, &p->pkt.src, p->pkt.sport, 0);
	r = bpf_map_lookup_elem(&pending_reads, &key);
	if (r)
		read__end(key, *r);
	return 0;
}

#endif

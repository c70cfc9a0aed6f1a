/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * record_reads.h: counts how many equal reads a client has in flight, which is what a cache
 * stampede is. A read is a packet that starts with an HTTP GET, or with a SELECT FROM for
 * PostgreSQL or MySQL, in cleartext. Only hashes of it are kept, and they stay in the kernel.
 *
 * The packets do not show whether a header or the query string selects the object. So there are two
 * counts, between which the true one lies: reads whose bytes and server are identical, and GETs
 * with the same path, to any server. A read is in flight until its response has passed all faults, the
 * client sends something else, or either side closes the connection. traffic.bpf.c sees a close
 * without a packet.
 *
 * The end of a response is not known, only that each of its packets came before that. So at each
 * packet after the first, all GETs of that path since this one count as in flight.
 */
#ifndef RECORD_READS_H
#define RECORD_READS_H

#include "content.h"
#include "pending_read.h"

enum read_kind { READ_NONE, READ_GET, READ_SELECT };

enum {
	READ_LEN_MIN = 16,
	READ_CHUNK_LEN = sizeof(((struct scratch *)0)->read.text),
	READ_CHUNKS_MAX = 8, /* longer reads are never identical */
	/* The type and the length of a PostgreSQL message, or MySQL's header and command. */
	SQL_HEADER_LEN = 5,
	MYSQL_COM_QUERY = 3,
	/* Four bytes of a statement in lower case, the first in the highest bits. */
	SQL_FROM = 'f' << 24 | 'r' << 16 | 'o' << 8 | 'm',
	SQL_FOR = ' ' << 24 | 'f' << 16 | 'o' << 8 | 'r',
	SQL_FROM_PG = 'm' << 24 | ' ' << 16 | 'p' << 8 | 'g',
	SQL_INFORMATION_SCHEMA = 'n' << 24 | ('_' | 0x20) << 16 | 's' << 8 | 'c',
};

/* The bits in which a tab or a line break differs from the space of SQL_FOR, with 0x20 set. */
#define SQL_ANY_SPACE (0x0fU << 24)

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

/* Copies the chunk at payload offset @at to read of scratch[0], and hashes it. Returns 0 on failure. */
__global_func int read__hash_chunk(struct __sk_buff *skb, __u32 at)
{
	struct scratch *p = scratch__get(0);
	__u32 i;

	if (!p || !content__copy(skb, &p->pkt, at, p->read.text, READ_CHUNK_LEN))
		return 0;
	for (i = 0; i < READ_CHUNK_LEN / sizeof(*p->read.words); i++)
		p->read.hash = rng__mix(p->read.hash ^ p->read.words[i]);
	return 1;
}

/* Returns a hash of the client. Endpoints may share an address, and one may have several. */
static __always_inline __u64 read__sender(const struct scratch *p)
{
	return connection__end(&p->pkt.src, 0) +
	       rng__mix(owner__endpoint(p->meta.src_owner, p->meta.src));
}

/* Returns the slot for the path of the GET in the chunk of scratch[0]. */
__global_func int read__url_slot(void)
{
	struct scratch *p = scratch__get(0);
	__u64 hash;
	__u32 i;

	if (!p)
		return CHAOS_READ_SLOTS;
	hash = read__sender(p);
	for (i = sizeof("GET");
	     i < READ_CHUNK_LEN && p->read.text[i] > ' ' && p->read.text[i] != '?'; i++)
		hash = (hash ^ p->read.text[i]) * RNG_STEP;
	return (int)(rng__mix(hash) % CHAOS_READ_SLOTS);
}

/* Returns a number whose highest bit says whether @x is 0. A branch would multiply the verifier's work. */
static __always_inline __u64 sign_if_zero(__u32 x)
{
	__u64 wide = x;

	barrier_var(wide);
	return wide - 1;
}

/* Searches the chunk in scratch[0] for the keywords that read__find_slots() needs. */
__global_func int read__find_keywords(void)
{
	struct scratch *p = scratch__get(0);
	__u64 from = 0, excluded = 0;
	__u32 i, last;

	if (!p)
		return 0;
	last = p->read.last;
	for (i = 0; i < READ_CHUNK_LEN; i++) {
		last = last << 8 | p->read.text[i] | 0x20;
		from |= sign_if_zero(last ^ SQL_FROM);
		excluded |= sign_if_zero((last ^ SQL_FOR) & ~SQL_ANY_SPACE) |
			    sign_if_zero(last ^ SQL_FROM_PG) |
			    sign_if_zero(last ^ SQL_INFORMATION_SCHEMA);
	}
	p->read.last = last;
	p->read.has_from |= from >> 63;
	p->read.is_excluded |= excluded >> 63;
	return 0;
}

/*
 * Sets the slots of @r for the read in @p. A SELECT without FROM calls a function, such as one that
 * takes a lock or sets a variable, and one with FOR takes locks. Drivers query the catalog on
 * each new connection. None of these fetches an object.
 */
static __always_inline void read__find_slots(struct __sk_buff *skb, struct scratch *p, bool is_get,
					     struct pending_read *r)
{
	__u32 i, len = packet__payload_len(&p->pkt);

	p->read.hash =
		read__sender(p) + connection__end(&p->pkt.dst, p->pkt.dport) * RNG_STEP + len;
	p->read.last = 0;
	p->read.has_from = p->read.is_excluded = 0;
	for (i = 0; i < READ_CHUNKS_MAX && i * READ_CHUNK_LEN < len; i++) {
		if (!read__hash_chunk(skb, i * READ_CHUNK_LEN))
			return;
		if (!is_get)
			read__find_keywords();
		else if (!i)
			r->same_url = read__url_slot();
	}
	if (i * READ_CHUNK_LEN >= len && (is_get || (p->read.has_from && !p->read.is_excluded)))
		r->identical = p->read.hash % CHAOS_READ_SLOTS;
}

/* Another CPU may overwrite a maximum with one that was true a moment earlier. */
static __always_inline void record__max(__u32 *max, __u32 n)
{
	if (n > *max)
		*max = n;
}

/* Starts the read in scratch[0] of the connection @key, and counts it in the bin of @series at @run_ns. */
__global_func int read__start(struct __sk_buff *skb, __u64 key, __u32 is_get, __u32 series,
			      __u64 run_ns)
{
	struct pending_read r = {
		.series = series, .identical = CHAOS_READ_SLOTS, .same_url = CHAOS_READ_SLOTS};
	struct chaos_bin *bin = bin__get(series, run_ns);
	struct scratch *p = scratch__get(0);

	if (!p || !bin)
		return 0;
	r.seq = p->pkt.seq;
	read__find_slots(skb, p, is_get, &r);
	r.started_before = reads__started(r.same_url);
	if (bpf_map_update_elem(&pending_reads, &key, &r, BPF_NOEXIST))
		return 0;
	record__max(&bin->identical_max, read__count(r.identical, 1));
	record__max(&bin->same_url_max, read__count(r.same_url, 1));
	if (r.same_url != CHAOS_READ_SLOTS)
		record__add(bin->gets, 1);
	return 0;
}

/* In these states, a socket that the application has closed may still have data to send. */
static __always_inline bool state__is_closing(__u32 state)
{
	return state == STATE_FIN_WAIT1 || state == STATE_CLOSING || state == STATE_LAST_ACK;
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
	const struct bpf_sock *sk;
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
	/* The kernel retransmits the request of a client that has given up, with or without its FIN. */
	sk = skb->sk;
	if ((p->pkt.tcp_flags & TCP_FLAG_FIN) || (sk && state__is_closing(sk->state)))
		kind = READ_NONE;
	else if (r && r->seq == p->pkt.seq && packet__payload_len(&p->pkt))
		return 0;
	if (r)
		read__end(key, r);
	/* Unlike a lookup, a deletion takes a lock. */
	if (!(p->pkt.tcp_flags & TCP_FLAG_FIN) && bpf_map_lookup_elem(&ended_reads, &key))
		bpf_map_delete_elem(&ended_reads, &key);
	return kind ? read__start(skb, key, kind == READ_GET, series, bpf_ktime_get_ns() - t0_ns)
		    : 0;
}

/* Handles a packet that an ingress hook passes. Unless it @is_parsed, it overwrites scratch[0]. */
__global_func int reads__received(struct __sk_buff *skb, __u32 is_parsed, __u64 t0_ns)
{
	const struct chaos_recording *rec = recording__get();
	struct scratch *p = scratch__get(0);
	const struct pending_read *r;
	struct chaos_bin *bin;
	__u64 key;

	if (!t0_ns || !rec || !p || !rec->has_reads)
		return 0;
	if (!is_parsed) {
		scratch__clear(p);
		packet__parse(skb, 0);
	}
	if (!packet__may_end_read(&p->pkt) || (p->pkt.tcp_flags & TCP_FLAG_SYN))
		return 0;
	key = connection__one_way(&p->pkt.dst, p->pkt.dport, &p->pkt.src, p->pkt.sport, 0);
	r = bpf_map_lookup_elem(&pending_reads, &key);
	if (r) {
		read__end(key, r);
		return 0;
	}
	r = packet__payload_len(&p->pkt) ? bpf_map_lookup_elem(&ended_reads, &key) : NULL;
	bin = r ? bin__get(r->series, bpf_ktime_get_ns() - t0_ns) : NULL;
	if (r && bin)
		record__max(&bin->same_url_max, reads__started(r->same_url) - r->started_before);
	return 0;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * record.h: the hooks count traffic into series (struct chaos_bin) before faults are applied.
 *
 * Each counted packet costs one hash lookup and two array lookups. SYNs, SYN-ACKs and, for a minute
 * after any SYN, payload from a server need one more, to measure connect time and time to first
 * byte. If endpoints are processes, so does every TCP packet. Once a server has sent an HTTP or SQL
 * read, so does all payload. There is no cost if recording is off.
 */
#ifndef RECORD_H
#define RECORD_H

#include "record_series.h"
#include "window.h"

enum {
	/* How long after any SYN the hooks watch for a server's first byte. */
	FIRST_BYTE_MAX_S = 60,
	/* Maximum number of RTT samples per bin. */
	RTT_SAMPLES = 16,
	SRTT_SHIFT = 3, /* tcp_sock.srtt_us is scaled by 8 */
};

static __always_inline void conn__key(const struct packet *pkt, bool to_server,
				      struct chaos_conn_key *key)
{
	key->client = to_server ? pkt->src : pkt->dst;
	key->server = to_server ? pkt->dst : pkt->src;
	key->client_port = to_server ? pkt->sport : pkt->dport;
	key->server_port = to_server ? pkt->dport : pkt->sport;
}

/*
 * Returns the series of a TCP packet after the SYN, in a run with owners, and keeps it in conns[].
 * The tracepoints know only addresses, so they need that entry also for a connection that is older
 * than the run. An end whose socket this hook cannot see, because it is closed or in another
 * namespace, is taken from the earlier packets.
 */
static __always_inline __u32 conn__series(const struct packet *pkt, bool to_server,
					  struct chaos_series *s)
{
	struct chaos_conn *conn, new = {.flags = CHAOS_CONN_SYNACK | CHAOS_CONN_FIRST_BYTE};
	const struct chaos_series *earlier;
	struct chaos_conn_key key;
	__u32 id;

	conn__key(pkt, to_server, &key);
	conn = bpf_map_lookup_elem(&conns, &key);
	id = conn ? conn->series : CHAOS_SERIES_OVERFLOW;
	earlier = bpf_map_lookup_elem(&series_keys, &id);
	if (earlier) {
		s->client = s->client ?: earlier->client;
		s->server = s->server ?: earlier->server;
	}
	new.series = series__get(s);
	if (conn && conn->series != new.series)
		conn->series = new.series;
	else if (!conn && (s->client || s->server))
		bpf_map_update_elem(&conns, &key, &new, BPF_NOEXIST);
	return new.series;
}

static __always_inline void record__syn(const struct packet *pkt, struct chaos_bin *bin,
					__u32 series, __u64 now_ns)
{
	struct chaos_conn_key key;
	struct chaos_conn *seen, new = {.syn_ns = now_ns, .isn = pkt->seq, .series = series};
	struct chaos_recording *rec = recording__get();

	conn__key(pkt, true, &key);
	seen = bpf_map_lookup_elem(&conns, &key);
	if (seen && seen->isn == new.isn) {
		record__add(bin->syn_retransmits, 1);
		return;
	}
	bpf_map_update_elem(&conns, &key, &new, BPF_ANY);
	record__add(bin->syn, 1);
	if (pkt->version == 6)
		record__add(bin->syn_ipv6, 1);
	if (rec)
		*(volatile __u64 *)&rec->last_syn_ns = now_ns;
}

/* Records the connect time for a SYN-ACK, or the time to first byte for the first payload. */
static __always_inline void record__response(const struct packet *pkt, __u64 now_ns, __u64 run_ns)
{
	bool synack = pkt->tcp_flags & TCP_FLAG_SYN;
	__u32 what = synack ? CHAOS_CONN_SYNACK : CHAOS_CONN_FIRST_BYTE;
	struct chaos_conn_key key;
	struct chaos_conn *conn;
	struct chaos_bin *bin;
	__u64 us;

	conn__key(pkt, false, &key);
	conn = bpf_map_lookup_elem(&conns, &key);
	if (!conn || (conn->flags & what) || now_ns < conn->syn_ns)
		return;
	conn->flags |= what;
	bin = bin__get(conn->series, run_ns);
	if (!bin)
		return;
	us = (now_ns - conn->syn_ns) / 1000;
	if (synack) {
		record__add(bin->connect_us, us);
		record__add(bin->connect_n, 1);
	} else {
		record__add(bin->first_byte_us, us);
		record__add(bin->first_byte_n, 1);
	}
}

/* Samples the smoothed RTT of the sending socket. */
static __always_inline void record__rtt(struct __sk_buff *skb, struct chaos_bin *bin)
{
	struct bpf_sock *sk = skb->sk;
	struct bpf_tcp_sock *tp;

	if (!sk || bin->rtt_n >= RTT_SAMPLES)
		return;
	sk = bpf_sk_fullsock(sk);
	tp = sk ? bpf_tcp_sock(sk) : NULL;
	if (!tp || !tp->srtt_us)
		return;
	record__add(bin->rtt_us, tp->srtt_us >> SRTT_SHIFT);
	record__add(bin->rtt_n, 1);
}

static __always_inline bool packet__is_syn(const struct packet *pkt)
{
	return (pkt->flags & PACKET_TCP_FLAGS) &&
	       (pkt->tcp_flags & (TCP_FLAG_SYN | TCP_FLAG_ACK)) == TCP_FLAG_SYN;
}

/* Marks the destination port of a SYN as a service port. */
static __always_inline void service__add(__u16 port)
{
	struct chaos_services *s = services__get();

	if (s && !s->tcp[port])
		s->tcp[port] = 1;
}

static __always_inline void record__tcp(const struct packet *pkt, struct chaos_bin *bin,
					bool to_server)
{
	__u8 flags = pkt->tcp_flags;

	if (flags & TCP_FLAG_RST) {
		if (to_server)
			record__add(bin->rst, 1);
		else
			record__add(bin->reply_rst, 1);
	}
	if (flags & TCP_FLAG_FIN) {
		if (to_server)
			record__add(bin->fin, 1);
		else
			record__add(bin->reply_fin, 1);
	}
	if ((flags & TCP_FLAG_SYN) && (flags & TCP_FLAG_ACK))
		record__add(bin->synack, 1);
}

static __always_inline bool packet__has_payload(const struct packet *pkt)
{
	return !pkt->l3_len || pkt->l3 + pkt->l3_len > pkt->payload;
}

/* Returns whether this is the last hook before a client that may still await its first byte. */
static __always_inline bool packet__may_be_timed(const struct packet *pkt,
						 const struct packet_meta *meta, bool loopback,
						 __u64 now_ns)
{
	struct chaos_recording *rec;

	/* The client has a hook of its own. */
	if (meta->direction == CHAOS_EGRESS && (meta->dst_local || loopback))
		return false;
	if (pkt->tcp_flags & TCP_FLAG_SYN)
		return true;
	rec = recording__get();
	return rec &&
	       now_ns - *(volatile __u64 *)&rec->last_syn_ns < FIRST_BYTE_MAX_S * 1000000000ULL;
}

/* Returns whether this hook counts the packet. @ingress_ifindex is non-zero if it is forwarded. */
static __always_inline bool packet__counts_here(const struct packet_meta *meta, bool loopback,
						__u32 ingress_ifindex)
{
	return meta->direction == CHAOS_EGRESS ? !ingress_ifindex : !meta->src_local && !loopback;
}

/* Returns whether the packet is a SYN-ACK or has payload, so that a client may be awaiting it. */
static __always_inline bool packet__may_be_response(const struct packet *pkt)
{
	return (pkt->flags & PACKET_TCP_FLAGS) &&
	       ((pkt->tcp_flags & TCP_FLAG_SYN) || packet__has_payload(pkt));
}

static __always_inline bool may_serve(__u32 endpoint)
{
	const struct chaos_recording *rec = recording__get();

	return rec && rec->server_filter[endpoint % CHAOS_SERVER_FILTER];
}

/* Returns the same as record__packet(). */
static __always_inline __u32 record__counts(struct __sk_buff *skb, const struct packet *pkt,
					    const struct packet_meta *meta,
					    struct chaos_series *series, bool to_server,
					    __u64 now_ns, __u64 run_ns)
{
	bool in_conn = (pkt->flags & PACKET_TCP_FLAGS) && !packet__is_syn(pkt);
	__u32 id = constants.have_owners && in_conn ? conn__series(pkt, to_server, series)
						    : series__get(series);
	struct chaos_bin *bin = bin__get(id, run_ns);

	if (!bin)
		return 0;
	if (to_server) {
		record__add(bin->packets, meta->segs);
		record__add(bin->bytes, meta->bytes);
	} else {
		record__add(bin->reply_packets, meta->segs);
		record__add(bin->reply_bytes, meta->bytes);
	}
	if (!(pkt->flags & PACKET_TCP_FLAGS))
		return 0;
	record__tcp(pkt, bin, to_server);
	if (packet__has_payload(pkt)) {
		if (to_server)
			record__add(bin->data_packets, 1);
		else
			record__add(bin->reply_data_packets, 1);
	}
	if (packet__is_syn(pkt))
		record__syn(pkt, bin, id, now_ns);
	else if (meta->direction == CHAOS_EGRESS)
		record__rtt(skb, bin);
	return to_server && meta->direction == CHAOS_EGRESS && may_serve(series->client) ? id : 0;
}

/* Records the packet in scratch[0]. Returns its series if a server is sending it as a TCP client, otherwise 0. */
__global_func int record__packet(struct __sk_buff *skb, __u64 t0_ns)
{
	struct scratch *p = scratch__get(0);
	/*
	 * Without volatile, the compiler would emit a modified ctx pointer, which the verifier
	 * rejects.
	 */
	__u32 ingress_ifindex = *(volatile __u32 *)&skb->ingress_ifindex;
	bool loopback = *(volatile __u32 *)&skb->ifindex == LOOPBACK_IFINDEX;
	struct chaos_series series;
	bool to_server, counts_here;
	__u64 now_ns;
	__u32 id = 0;

	if (!p || !constants.traffic_bin_ns || !p->pkt.version)
		return 0;
	counts_here = packet__counts_here(&p->meta, loopback, ingress_ifindex);
	if (!counts_here && !packet__may_be_response(&p->pkt))
		return 0;
	now_ns = bpf_ktime_get_ns();
	if (!run__has_started(now_ns, t0_ns))
		return 0;
	if (packet__is_syn(&p->pkt))
		service__add(p->pkt.dport);
	to_server = series__of(&p->pkt, &p->meta, &series);
	if (counts_here)
		id = record__counts(skb, &p->pkt, &p->meta, &series, to_server, now_ns,
				    now_ns - t0_ns);
	if (!to_server && packet__may_be_response(&p->pkt) &&
	    packet__may_be_timed(&p->pkt, &p->meta, loopback, now_ns))
		record__response(&p->pkt, now_ns, now_ns - t0_ns);
	return (int)id;
}

#endif

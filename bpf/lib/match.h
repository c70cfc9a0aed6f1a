/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* match.h: checks whether a rule matches a packet. For nth and first, see rule_apply.h. */
#ifndef MATCH_H
#define MATCH_H

#include "connection.h"
#include "maps.h"
#include "packet.h"
#include "window.h"

/* Returns whether @port is in one of the ranges. It is branch-free to limit the verifier's work. */
static __always_inline bool ports__contain(const struct chaos_port_range *ranges, __u32 n,
					   __u32 port)
{
	__u32 i, outside, found = 0;

	/* The unrolled loop would need too much stack. */
#pragma clang loop unroll(disable)
	for (i = 0; i < CHAOS_PORTS_PER_MATCH; i++) {
		outside = (port - ranges[i].lo) | (ranges[i].hi - port);
		found |= ~outside & (i - n);
	}
	return found >> 31;
}

static __always_inline bool match__ports(const struct chaos_match *m, const struct packet *pkt)
{
	if (!(m->n_sport | m->n_dport | m->n_port))
		return true;
	/* A non-first fragment has ports, but they are unknown. */
	if (!(pkt->flags & PACKET_PORTS))
		return (m->flags & CHAOS_MATCH_PORTLESS) &&
		       !(pkt->flags & PACKET_NONFIRST_FRAGMENT);
	if (m->n_sport && !ports__contain(m->sport, m->n_sport, pkt->sport))
		return false;
	if (m->n_dport && !ports__contain(m->dport, m->n_dport, pkt->dport))
		return false;
	if (!m->n_port)
		return true;
	return (ports__contain(m->port, m->n_port, pkt->sport) ||
		ports__contain(m->port, m->n_port, pkt->dport)) !=
	       !!(m->flags & CHAOS_MATCH_NOT_PORT);
}

/*
 * Returns whether only the destination port looks like that of a client. By default, connect()
 * picks an even port from 32768 on, which sets it apart from servers such as gRPC's 50051 too.
 */
static __always_inline bool ports__from_server(__u32 sport, __u32 dport)
{
	return dport >= 32768 && (sport < 32768 || (sport & ~dport & 1));
}

/*
 * All fragments of a datagram must be in one part: a node reassembles them for connection tracking,
 * so a delay of some at the sender would add to that of the others at the receiver. Only the first
 * has ports, but the kernel sends the others right after it on the same CPU.
 */
static __always_inline bool match__part(const struct chaos_match *m, struct scratch *p)
{
	const struct packet *pkt = &p->pkt;
	bool response;

	if (m->part == CHAOS_PART_ALL)
		return true;
	if (m->part == CHAOS_PART_MULTICAST)
		return pkt->flags & PACKET_MULTICAST;
	/* A gratuitous ARP goes to the address of its sender, which has no rule for that. */
	if (m->part == CHAOS_PART_UNICAST)
		return !(pkt->flags & PACKET_MULTICAST) || !pkt->version;
	response = (pkt->flags & PACKET_PORTS) && ports__from_server(pkt->sport, pkt->dport);
	if (pkt->proto == IPPROTO_UDP) {
		__u8 *last = &p->was_response[(bpf_ntohl(pkt->src.w[3]) * 31 +
					       bpf_ntohl(pkt->dst.w[3])) &
					      0xff];

		if (pkt->flags & PACKET_NONFIRST_FRAGMENT)
			response = *last;
		*last = response;
	}
	return m->part == (response ? CHAOS_PART_RESPONSES : CHAOS_PART_OTHERS);
}

static __always_inline __u64 packet__connection(const struct packet *pkt, __u64 seed)
{
	return connection__hash(&pkt->src, pkt->sport, &pkt->dst, pkt->dport, seed);
}

/* Returns a uniform number (2^32 = 1) that is the same for all packets of a connection. */
static __always_inline __u64 connection__draw(const struct packet *pkt, __u64 seed)
{
	return packet__connection(pkt, seed) >> 32;
}

/* Returns whether the connection is in the sampled fraction, or in the established map. */
static __always_inline bool match__connection(const struct chaos_match *m, const struct packet *pkt)
{
	__u64 key;

	if (!m->ratio && !(m->flags & CHAOS_MATCH_ESTABLISHED))
		return true;
	if (!(pkt->flags & PACKET_PORTS))
		return false;
	if (!(m->flags & CHAOS_MATCH_ESTABLISHED))
		return connection__draw(pkt, m->conn_seed) < m->ratio;
	key = packet__connection(pkt, m->conn_seed);
	return bpf_map_lookup_elem(&established, &key);
}

/*
 * Returns whether the connection has sent more than m->after bytes, including this packet. It uses
 * sequence numbers so that retransmissions do not count twice. They wrap after 4 GiB, so it
 * accumulates the distance from the previous packet.
 */
static __always_inline bool match__after(const struct chaos_match *m, const struct packet *pkt)
{
	struct stream *s, new = {.start = pkt->seq};
	__u64 key, bytes;

	if (!m->after)
		return true;
	if (!(pkt->flags & PACKET_TCP_FLAGS))
		return false;
	key = connection__one_way(&pkt->src, pkt->sport, &pkt->dst, pkt->dport, m->conn_seed);
	s = bpf_map_lookup_elem(&streams, &key);
	if (!s || (pkt->tcp_flags & TCP_FLAG_SYN)) {
		new.start += !!(pkt->tcp_flags & TCP_FLAG_SYN);
		new.bytes = packet__payload_len(pkt);
		bpf_map_update_elem(&streams, &key, &new, BPF_ANY);
		return new.bytes > m->after;
	}
	bytes = s->bytes;
	bytes += (__s32)(pkt->seq + packet__payload_len(pkt) - s->start - (__u32)bytes);
	if ((__s64)bytes > (__s64)s->bytes)
		s->bytes = bytes;
	return (__s64)bytes > (__s64)m->after;
}

/* Returns whether the connection's current request matched, as recorded by request.h. */
static __always_inline bool match__request(const struct chaos_match *m, const struct packet *pkt)
{
	__u32 *found;
	__u64 key;

	if (!(m->flags & CHAOS_MATCH_REQUEST))
		return true;
	if (m->observe_only || !(pkt->flags & PACKET_TCP_FLAGS))
		return false;
	key = packet__connection(pkt, m->conn_seed);
	found = bpf_map_lookup_elem(&requests, &key);
	return found && *found == HTTP_MATCH;
}

/*
 * A delay of HTTP messages spares ACKs and 100 Continue, which would hold back the message in the
 * other direction. A FIN or RST must stay behind the data.
 */
static __always_inline bool match__message(const struct chaos_rule *rule, const struct packet *pkt)
{
	if (!(rule->match.flags & CHAOS_MATCH_REQUEST) || rule->types != CHAOS_BIT_DELAY ||
	    rule->http.server_name || rule->match.tcp_mask || !pkt->l3_len)
		return true;
	return packet__payload_len(pkt) ? !(pkt->flags & PACKET_CONTINUE)
					: pkt->tcp_flags & (TCP_FLAG_FIN | TCP_FLAG_RST);
}

static __always_inline bool match__length(const struct chaos_match *m, const struct packet *pkt)
{
	if (!(m->flags & CHAOS_MATCH_LENGTH))
		return true;
	return pkt->l3_len && pkt->l3_len >= m->length_lo && pkt->l3_len <= m->length_hi;
}

enum match_mode {
	MATCH_COPY = 1 << 0, /* the packet is in scratch[1] */
	/*
	 * The packet may be an unsegmented GSO packet. Its length is meaningless, and some of its
	 * TCP flags do not apply to all segments. The delay line checks these later.
	 */
	MATCH_GSO = 1 << 1,
	MATCH_TRIGGER = 1 << 2, /* use the match of the rule's trigger */
	/* Ignore the length and those flags, which differ between the segments of a stream. */
	MATCH_ANY_SEGMENT = 1 << 3,
};

/*
 * Returns whether the rule's fault is active and the rule matches the packet in scratch[]. @mode is
 * an enum match_mode. With MATCH_TRIGGER, the fault need not be active.
 */
__global_func int match__packet(__u32 rule_id, __u64 run_ns, __u32 mode)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(mode & MATCH_COPY);
	const struct chaos_match *m;
	const struct packet *pkt;
	bool gso = mode & (MATCH_GSO | MATCH_ANY_SEGMENT);
	__u8 tcp_mask;

	if (!rule || !p || !((mode & MATCH_TRIGGER) || fault__window(rule->fault, run_ns)))
		return false;
	m = mode & MATCH_TRIGGER ? &rule->trigger.match : &rule->match;
	pkt = &p->pkt;
	/* No segment has a flag that its GSO packet lacks. */
	tcp_mask = mode & MATCH_ANY_SEGMENT ? 0xff : gso ? pkt->tcp_flags : 0;
	tcp_mask = m->tcp_mask & ~(tcp_mask & CHAOS_TCP_UNREPLICATED);
	if ((pkt->flags & PACKET_NEIGHBOUR) && !(m->flags & CHAOS_MATCH_NEIGHBOUR))
		return false;
	if (m->proto && m->proto != pkt->proto)
		return false;
	if (m->tcp_mask &&
	    (!(pkt->flags & PACKET_TCP_FLAGS) || ((pkt->tcp_flags ^ m->tcp_flags) & tcp_mask)))
		return false;
	if ((m->flags & CHAOS_MATCH_DSCP) && (!pkt->version || pkt->dscp != m->dscp))
		return false;
	if ((constants.have_content & CHAOS_MATCH_REQUEST) && !(mode & MATCH_TRIGGER) &&
	    !match__message(rule, pkt))
		return false;
	if (!gso && !match__length(m, pkt))
		return false;
	if ((m->flags & CHAOS_MATCH_DNS) && !(pkt->flags & PACKET_DNS))
		return false;
	return match__part(m, p) && match__ports(m, pkt) && match__connection(m, pkt) &&
	       match__request(m, pkt) && match__after(m, pkt);
}

#endif

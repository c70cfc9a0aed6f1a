/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* exempt.h: flows that no fault may affect, such as the user's SSH session and our own probes. */
#ifndef EXEMPT_H
#define EXEMPT_H

#include "maps.h"
#include "packet.h"
#include "parse.h"

/* Returns whether any flow of this address is exempt. */
static __always_inline bool exempt__has_any_flow(const struct chaos_addr *addr)
{
	struct chaos_exempt_key key = {.addr = *addr, .proto = CHAOS_EXEMPT_MARKER};

	return bpf_map_lookup_elem(&exempt, &key);
}

/*
 * Returns whether the source or destination is exempt: on all ports, on its own, or towards that of
 * its peer. Neighbour discovery has no ports. All lookups share one key: with one for each, the
 * hook exceeded the stack limit on Linux 5.10.
 */
static __always_inline bool exempt__has_end(const struct packet *pkt, bool source)
{
	struct chaos_exempt_key key = {.addr = source ? pkt->src : pkt->dst,
				       .proto = pkt->flags & PACKET_NEIGHBOUR ? 0 : pkt->proto};

	if (bpf_map_lookup_elem(&exempt, &key))
		return true;
	if (!(pkt->flags & PACKET_PORTS))
		return false;
	key.port = source ? pkt->sport : pkt->dport;
	if (bpf_map_lookup_elem(&exempt, &key))
		return true;
	key.peer_port = source ? pkt->dport : pkt->sport;
	return bpf_map_lookup_elem(&exempt, &key);
}

static __always_inline bool packet__exempt(const struct packet *pkt)
{
	return (pkt->flags & PACKET_QUOTES_EXEMPT) || exempt__has_end(pkt, true) ||
	       exempt__has_end(pkt, false);
}

static __always_inline bool packet__is_icmp_error(const struct packet *pkt)
{
	return pkt->proto == (pkt->version == 4 ? IPPROTO_ICMP : NEXTHDR_ICMPV6) &&
	       !(pkt->flags & (PACKET_QUERY | PACKET_NONFIRST_FRAGMENT));
}

/*
 * Exempts the ICMP error in scratch[0] if it quotes a packet of an exempt flow. It may come from any
 * router, and without path MTU discovery the flow would stall at its first full-size packet.
 */
__global_func int exempt__check_quote(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);
	struct packet quoted = {};
	struct ports ports;

	if (!p)
		return 0;
	quoted.base = p->pkt.base;
	quoted.l3 = p->pkt.payload;
	if (p->pkt.version == 4 ? packet__parse_ipv4(skb, &quoted)
				: packet__parse_ipv6(skb, &quoted))
		return 0;
	if (!(quoted.flags & PACKET_NONFIRST_FRAGMENT) &&
	    !headers__load(skb, quoted.base, quoted.l4, &ports, sizeof(ports))) {
		quoted.sport = bpf_ntohs(ports.source);
		quoted.dport = bpf_ntohs(ports.dest);
		quoted.flags |= PACKET_PORTS;
	}
	/* The entries with protocol 0 are for neighbour discovery only. */
	if ((quoted.proto == IPPROTO_TCP || quoted.proto == IPPROTO_UDP) && packet__exempt(&quoted))
		p->pkt.flags |= PACKET_QUOTES_EXEMPT;
	return 0;
}

#endif

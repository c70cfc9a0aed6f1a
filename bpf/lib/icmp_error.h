/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* icmp_error.h: rewrites a packet into an ICMP error that quotes it. */
#ifndef ICMP_ERROR_H
#define ICMP_ERROR_H

#include "reply.h"

enum {
	ICMP4_UNREACHABLE = 3,
	ICMP4_FRAG_NEEDED = 4, /* code */
	ICMP6_UNREACHABLE = 1,
	ICMP6_TOO_BIG = 2,
};

struct icmp_error {
	__u8 type;
	__u8 code;
	__u16 check;
	__be32 info; /* IPv4: next-hop MTU in its low half; IPv6: MTU */
};

/*
 * RFC 1122 3.2.2 and RFC 4443 2.4 forbid errors about an ICMP error, a non-first fragment, or a
 * multicast packet. Frames with in-band VLAN tags or MPLS labels are excluded too, because
 * bpf_skb_adjust_room() would insert the new headers at the wrong offset.
 */
static __always_inline bool icmp_error__allowed(const struct packet *pkt)
{
	if (!pkt->version || !packet__plain(pkt) ||
	    (pkt->flags & (PACKET_MULTICAST | PACKET_NEIGHBOUR)))
		return false;
	return pkt->flags & (PACKET_PORTS | PACKET_QUERY);
}

/* Turn the packet into the ICMP error @e to its sender. */
static __always_inline int icmp_error__build(struct __sk_buff *skb, struct scratch *p,
					     struct icmp_error *e)
{
	const struct packet *pkt = &p->pkt;
	__u32 link = packet__link_len(pkt), ip_len = reply__ip_len(pkt), quoted = QUOTE_MAX;
	__u8 proto = pkt->version == 4 ? IPPROTO_ICMP : PROTO_ICMPV6;
	__s64 sum = 0;

	if (pkt->l3_len < quoted)
		quoted = pkt->l3_len;
	if (bpf_skb_change_tail(skb, link + quoted, 0))
		return -1;
	/* bpf_csum_diff() needs whole 32-bit words. Zero padding does not change the sum. */
	__builtin_memset(p->quote, 0, sizeof(p->quote));
	/* The 5.10 verifier derives the bounds only from two separate comparisons. */
	if (quoted < IPV4_HEADER_LEN)
		return -1;
	barrier_var(quoted);
	if (quoted > QUOTE_MAX || bpf_skb_load_bytes(skb, link, p->quote, quoted))
		return -1;
	if (pkt->version == 6)
		sum = checksum__pseudo(pkt, true, sizeof(*e) + quoted, proto);
	sum = bpf_csum_diff(NULL, 0, (__be32 *)e, sizeof(*e), sum);
	sum = bpf_csum_diff(NULL, 0, (__be32 *)p->quote, QUOTE_MAX, sum);
	e->check = checksum__fold(sum);
	if (bpf_skb_adjust_room(skb, ip_len + sizeof(*e), BPF_ADJ_ROOM_MAC, 0))
		return -1;
	if (reply__write_ip(skb, pkt, link, true, proto, sizeof(*e) + quoted))
		return -1;
	if (bpf_skb_store_bytes(skb, link + ip_len, e, sizeof(*e), BPF_F_RECOMPUTE_CSUM))
		return -1;
	bpf_csum_level(skb, BPF_CSUM_LEVEL_RESET);
	return reply__swap_macs(skb);
}

#endif

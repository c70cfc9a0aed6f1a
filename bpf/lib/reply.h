/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * reply.h: rewrites a packet in place into a reply: a TCP reset (faults/reset.h) or an ICMP error
 * (icmp_error.h). This needs a non-GSO packet with a complete checksum, as on the delay line.
 * BPF_F_RECOMPUTE_CSUM keeps skb->csum valid for CHECKSUM_COMPLETE.
 */
#ifndef REPLY_H
#define REPLY_H

#include "checksum.h"
#include "verdict.h"

enum {
	REPLY_TTL = 64,
	IPV4_HEADER_LEN = 20,
	IPV6_HEADER_LEN = 40,
	IPV4_DF = 0x4000,
};

static __always_inline int reply__swap_macs(struct __sk_buff *skb)
{
	__u8 macs[2 * 6], swapped[2 * 6];

	if (bpf_skb_load_bytes(skb, 0, macs, sizeof(macs)))
		return -1;
	__builtin_memcpy(swapped, macs + 6, 6);
	__builtin_memcpy(swapped + 6, macs, 6);
	return bpf_skb_store_bytes(skb, 0, swapped, sizeof(swapped), 0) ? -1 : 0;
}

/* Write an IP header without options. @len: number of bytes after the header. */
static __always_inline int reply__write_ip(struct __sk_buff *skb, const struct packet *pkt,
					   __u32 off, bool to_sender, __u8 proto, __u32 len)
{
	const struct chaos_addr *src = to_sender ? &pkt->dst : &pkt->src;
	const struct chaos_addr *dst = to_sender ? &pkt->src : &pkt->dst;

	if (pkt->version == 4) {
		struct iphdr ip = {.version = 4,
				   .ihl = 5,
				   .ttl = REPLY_TTL,
				   .protocol = proto,
				   .frag_off = bpf_htons(IPV4_DF),
				   .tot_len = bpf_htons(IPV4_HEADER_LEN + len)};

		ip.saddr = src->w[3];
		ip.daddr = dst->w[3];
		ip.check = checksum__fold(bpf_csum_diff(NULL, 0, (__be32 *)&ip, sizeof(ip), 0));
		return bpf_skb_store_bytes(skb, off, &ip, sizeof(ip), BPF_F_RECOMPUTE_CSUM);
	} else {
		struct ipv6hdr ip = {.version = 6,
				     .hop_limit = REPLY_TTL,
				     .nexthdr = proto,
				     .payload_len = bpf_htons(len)};

		__builtin_memcpy(&ip.saddr, src, sizeof(*src));
		__builtin_memcpy(&ip.daddr, dst, sizeof(*dst));
		return bpf_skb_store_bytes(skb, off, &ip, sizeof(ip), BPF_F_RECOMPUTE_CSUM);
	}
}

static __always_inline __u32 reply__ip_len(const struct packet *pkt)
{
	return pkt->version == 4 ? IPV4_HEADER_LEN : IPV6_HEADER_LEN;
}

/* Sends the reply to the packet's sender, through the same hook in the opposite direction. */
static __always_inline int reply__send(struct __sk_buff *skb, __u32 tag)
{
	skb->tc_index = (tag ^ 1) | CHAOS_DELAY_LINE_REPLY;
	return TC_VERDICT_PASS;
}

#endif

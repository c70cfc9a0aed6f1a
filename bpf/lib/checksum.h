/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* checksum.h: incremental checksum updates (RFC 1624) and checksums of new packets (RFC 1071). */
#ifndef CHECKSUM_H
#define CHECKSUM_H

#include "packet.h"
#include "uapi.h"

enum {
	TCP_CHECK_OFFSET = 16,
	UDP_CHECK_OFFSET = 6,
	ICMP_CHECK_OFFSET = 2,
	IPV4_CHECK_OFFSET = 10,
};

/*
 * Updates the checksum of the header at @l4 for the byte at @at changing from @from to @to. Returns
 * false if the packet has no checksum.
 */
static __always_inline bool checksum__update_l4(struct __sk_buff *skb, const struct packet *pkt,
						__u32 l4, __u32 at, __u8 from, __u8 to)
{
	/* The checksum is over 16-bit words in network byte order. */
	__u32 shift = (at - l4) & 1 ? 8 : 0;
	__u32 offset, flags = 2;
	__be16 check;

	if (pkt->proto == IPPROTO_TCP) {
		offset = TCP_CHECK_OFFSET;
	} else if (pkt->proto == IPPROTO_ICMP || pkt->proto == PROTO_ICMPV6) {
		offset = ICMP_CHECK_OFFSET;
	} else if (pkt->proto == IPPROTO_UDP || pkt->proto == IPPROTO_UDPLITE) {
		offset = UDP_CHECK_OFFSET;
		flags |= BPF_F_MARK_MANGLED_0;
		/* A UDP checksum of 0 means that the sender computed none. */
		if (bpf_skb_load_bytes(skb, l4 + offset, &check, sizeof(check)) || !check)
			return false;
	} else {
		return false;
	}
	return !bpf_l4_csum_replace(skb, l4 + offset, (__u32)from << shift, (__u32)to << shift,
				    flags);
}

static __always_inline __u16 checksum__fold(__u64 sum)
{
	sum = (sum & 0xffffffff) + (sum >> 32);
	sum = (sum & 0xffff) + (sum >> 16);
	sum = (sum & 0xffff) + (sum >> 16);
	sum = (sum & 0xffff) + (sum >> 16);
	return ~sum;
}

/* The pseudo header of transport checksums: RFC 9293 3.1, RFC 8200 8.1. */
struct pseudo_header {
	struct chaos_addr src;
	struct chaos_addr dst;
	__be32 len;
	__be32 proto;
};

/* Returns the pseudo-header sum for a reply that carries @len bytes of @proto. */
static __always_inline __s64 checksum__pseudo(const struct packet *pkt, bool to_sender, __u32 len,
					      __u8 proto)
{
	struct pseudo_header p = {.len = bpf_htonl(len), .proto = bpf_htonl(proto)};

	p.src = to_sender ? pkt->dst : pkt->src;
	p.dst = to_sender ? pkt->src : pkt->dst;
	/* An IPv4 address is stored as ::ffff:a.b.c.d, and the ffff is not part of the sum. */
	if (pkt->version == 4) {
		p.src.w[2] = 0;
		p.dst.w[2] = 0;
	}
	return bpf_csum_diff(NULL, 0, (__be32 *)&p, sizeof(p), 0);
}

#endif

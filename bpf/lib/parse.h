/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * parse.h: parses an skb into struct packet. Parsing starts at the network header, so Ethernet and
 * L3 devices (tun, WireGuard) are handled alike. No fault is applied to a packet that cannot be
 * parsed.
 */
#ifndef PARSE_H
#define PARSE_H

#include "maps.h"
#include "packet.h"

enum {
	ETHERTYPE_IPV4 = 0x0800,
	ETHERTYPE_ARP = 0x0806,
	ETHERTYPE_IPV6 = 0x86dd,
	ETHERTYPE_8021Q = 0x8100,
	ETHERTYPE_8021AD = 0x88a8,
	ETHERTYPE_MPLS = 0x8847,
	ETHERTYPE_MPLS_MULTICAST = 0x8848,
};

enum {
	VLAN_TAGS_MAX = 2,
	VLAN_VID_MASK = 0x0fff,
	MPLS_LABELS_MAX = 6,
	/* Extension headers before the transport header. RFC 8200 names six kinds, each once. */
	IPV6_EXT_MAX = 8,
	/* The longest link-layer header: Ethernet with two VLAN tags, rounded up. */
	LINK_HEADER_MAX = 32,
	IPV4_FRAG_OFFSET = 0x1fff,
	IPV6_FRAG_OFFSET = 0xfff8,
	PKT_TYPE_BROADCAST = 1, /* skb->pkt_type: PACKET_BROADCAST */
	PKT_TYPE_OTHERHOST = 3, /* PACKET_OTHERHOST */
	PKT_TYPE_LOOPBACK = 5,
	/* IPv6 next header values, which have no names in the BTF. */
	NEXTHDR_HOP = 0,
	NEXTHDR_ROUTING = 43,
	NEXTHDR_FRAGMENT = 44,
	NEXTHDR_AUTH = 51,
	NEXTHDR_ICMPV6 = 58,
	NEXTHDR_DEST = 60,
	ICMP_HEADER_LEN = 8,
	ND_FIRST = 133,	 /* router solicitation */
	ND_LAST = 137,	 /* redirect */
	MLD_FIRST = 130, /* multicast listener query, report, done */
	MLD_LAST = 132,
	MLD2_REPORT = 143,
};

/* The common start of all transport headers with ports, and the TCP header up to its flags. */
struct ports {
	__be16 source;
	__be16 dest;
};

struct tcp_start {
	struct ports ports;
	/* split, because a __be32 would pad the 14-byte struct */
	__be16 seq[2];
	__be16 ack_seq[2];
	__u8 data_offset; /* high nibble, in 32-bit words */
	__u8 flags;
};
_Static_assert(sizeof(struct tcp_start) == 14, "wire format");

static __always_inline __u32 tcp__seq(const struct tcp_start *tcp)
{
	return (__u32)bpf_ntohs(tcp->seq[0]) << 16 | bpf_ntohs(tcp->seq[1]);
}

struct vlan_tag {
	__be16 tci;
	__be16 proto;
};

struct arp_ipv4 {
	struct arphdr head;
	__u8 sender_mac[6];
	__u8 sender[4];
	__u8 target_mac[6];
	__u8 target[4];
};
_Static_assert(sizeof(struct arp_ipv4) == 28, "wire format");

/*
 * bpf_skb_load_bytes_relative() reads only the linear part, and some drivers leave everything but
 * the link-layer header in frags.
 */
__global_func int headers__pull(struct __sk_buff *skb, __u32 end)
{
	__u32 linear = end + LINK_HEADER_MAX;

	return bpf_skb_pull_data(skb, linear < skb->len ? linear : skb->len);
}

static __always_inline int headers__load(struct __sk_buff *skb, __u32 base, __u32 off, void *to,
					 __u32 len)
{
	if (!bpf_skb_load_bytes_relative(skb, off, to, len, base))
		return 0;
	if (headers__pull(skb, off + len))
		return -1;
	return bpf_skb_load_bytes_relative(skb, off, to, len, base) ? -1 : 0;
}

static __always_inline bool ethertype__is_vlan(__be16 proto)
{
	return proto == bpf_htons(ETHERTYPE_8021Q) || proto == bpf_htons(ETHERTYPE_8021AD);
}

/*
 * Parses in-band VLAN tags. The network header points at or after the tags, depending on who built
 * the skb, so all offsets are relative to the MAC header.
 */
static __always_inline int packet__parse_tags(struct __sk_buff *skb, struct packet *pkt,
					      __be16 *proto)
{
	struct vlan_tag tag;
	struct ethhdr eth;
	__u32 i;

	pkt->base = BPF_HDR_START_MAC;
	pkt->l3 = sizeof(eth);
	if (headers__load(skb, BPF_HDR_START_MAC, 0, &eth, sizeof(eth)))
		return -1;
	*proto = eth.h_proto;
	for (i = 0; i < VLAN_TAGS_MAX && ethertype__is_vlan(*proto); i++) {
		if (headers__load(skb, BPF_HDR_START_MAC, pkt->l3, &tag, sizeof(tag)))
			return -1;
		if (tag.tci & bpf_htons(VLAN_VID_MASK))
			pkt->flags |= PACKET_TAGGED;
		*proto = tag.proto;
		pkt->l3 += sizeof(tag);
	}
	return 0;
}

/* The last label is followed by IP, or by something whose first nibble is not 4 or 6 (RFC 4928). */
static __always_inline int packet__parse_mpls(struct __sk_buff *skb, struct packet *pkt,
					      __be16 *proto)
{
	struct {
		__u8 value[4];
		__u8 version; /* if it is the last label */
	} label = {};
	__u32 i;

	for (i = 0; i < MPLS_LABELS_MAX && !(label.value[2] & 1); i++) {
		if (headers__load(skb, pkt->base, pkt->l3, &label, sizeof(label)))
			return -1;
		pkt->l3 += sizeof(label.value);
	}
	if (!(label.value[2] & 1))
		return -1;
	*proto = bpf_htons(label.version >> 4 == 6 ? ETHERTYPE_IPV6 : ETHERTYPE_IPV4);
	return 0;
}

static __always_inline int packet__parse_arp(struct __sk_buff *skb, struct packet *pkt)
{
	struct arp_ipv4 arp;
	__be32 sender, target;

	if (headers__load(skb, pkt->base, pkt->l3, &arp, sizeof(arp)))
		return -1;
	if (arp.head.ar_pro != bpf_htons(ETHERTYPE_IPV4) || arp.head.ar_hln != 6 ||
	    arp.head.ar_pln != 4)
		return -1;
	__builtin_memcpy(&sender, arp.sender, sizeof(sender));
	__builtin_memcpy(&target, arp.target, sizeof(target));
	addr__from_ipv4(&pkt->src, sender);
	addr__from_ipv4(&pkt->dst, target);
	pkt->flags |= PACKET_NEIGHBOUR;
	/* A gratuitous ARP, such as that of a new VRRP master, has its sender as the target. */
	if (sender == target)
		pkt->flags |= PACKET_MULTICAST;
	return 0;
}

static __always_inline void packet__parse_icmp(struct __sk_buff *skb, struct packet *pkt)
{
	__u8 type;

	if (headers__load(skb, pkt->base, pkt->l4, &type, sizeof(type)))
		return;
	pkt->payload += ICMP_HEADER_LEN;
	if (pkt->version == 4) {
		/* The others are errors: RFC 1122 3.2.2. */
		if (type < 3 || (type > 5 && type != 11 && type != 12))
			pkt->flags |= PACKET_QUERY;
		return;
	}
	if ((type >= ND_FIRST && type <= ND_LAST) || (type >= MLD_FIRST && type <= MLD_LAST) ||
	    type == MLD2_REPORT)
		pkt->flags |= PACKET_NEIGHBOUR;
	/* RFC 4443: errors have the high bit clear. */
	if (type & 0x80)
		pkt->flags |= PACKET_QUERY;
}

/*
 * Parses the transport header of the packet in scratch[is_duplicate]. If it is truncated, its fields stay
 * unknown; most rules need only the addresses.
 */
__global_func int packet__parse_transport(struct __sk_buff *skb, __u32 is_duplicate)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	struct tcp_start tcp = {};
	struct packet *pkt;

	if (!p)
		return 0;
	pkt = &p->pkt;
	switch (pkt->proto) {
	case IPPROTO_TCP:
		if (headers__load(skb, pkt->base, pkt->l4, &tcp, sizeof(tcp)))
			return 0;
		pkt->tcp_flags = tcp.flags;
		pkt->seq = tcp__seq(&tcp);
		pkt->flags |= PACKET_PORTS | PACKET_TCP_FLAGS;
		pkt->payload += (tcp.data_offset >> 4) * 4;
		break;
	case IPPROTO_UDP:
	case IPPROTO_UDPLITE:
	case IPPROTO_SCTP:
	case IPPROTO_DCCP:
		if (headers__load(skb, pkt->base, pkt->l4, &tcp.ports, sizeof(tcp.ports)))
			return 0;
		pkt->flags |= PACKET_PORTS;
		pkt->payload += sizeof(struct udphdr);
		break;
	case IPPROTO_ICMP:
	case NEXTHDR_ICMPV6:
		if (pkt->proto == (pkt->version == 4 ? IPPROTO_ICMP : NEXTHDR_ICMPV6))
			packet__parse_icmp(skb, pkt);
		return 0;
	case IPPROTO_IGMP:
		pkt->flags |= PACKET_NEIGHBOUR;
		return 0;
	default:
		return 0;
	}
	pkt->sport = bpf_ntohs(tcp.ports.source);
	pkt->dport = bpf_ntohs(tcp.ports.dest);
	return 0;
}

static __always_inline void packet__set_ipv4(struct __sk_buff *skb, struct packet *pkt,
					     const struct iphdr *ip)
{
	addr__from_ipv4(&pkt->src, ip->saddr);
	addr__from_ipv4(&pkt->dst, ip->daddr);
	pkt->proto = ip->protocol;
	pkt->version = 4;
	pkt->dscp = ip->tos >> 2;
	pkt->ecn = ip->tos & 3;
	pkt->l3_len = bpf_ntohs(ip->tot_len);
	if ((ip->daddr & bpf_htonl(0xf0000000)) == bpf_htonl(0xe0000000) ||
	    ip->daddr == bpf_htonl(0xffffffff) || skb->pkt_type == PKT_TYPE_BROADCAST)
		pkt->flags |= PACKET_MULTICAST;
}

/* Sets l4 to the end of the IP header. */
static __always_inline int packet__parse_ipv4(struct __sk_buff *skb, struct packet *pkt)
{
	struct iphdr ip;

	if (headers__load(skb, pkt->base, pkt->l3, &ip, sizeof(ip)))
		return -1;
	if (ip.version != 4 || ip.ihl < 5)
		return -1;
	packet__set_ipv4(skb, pkt, &ip);
	pkt->l4 = pkt->l3 + ip.ihl * 4;
	if (ip.frag_off & bpf_htons(IPV4_FRAG_OFFSET))
		pkt->flags |= PACKET_NONFIRST_FRAGMENT;
	return 0;
}

static __always_inline void packet__set_ipv6(struct packet *pkt, const struct ipv6hdr *ip)
{
	__builtin_memcpy(&pkt->src, &ip->saddr, sizeof(pkt->src));
	__builtin_memcpy(&pkt->dst, &ip->daddr, sizeof(pkt->dst));
	pkt->version = 6;
	/* The traffic class: low half of the first byte, high half of the second. */
	pkt->dscp = (ip->priority << 2) | (ip->flow_lbl[0] >> 6);
	pkt->ecn = (ip->flow_lbl[0] >> 4) & 3;
	if (ip->payload_len)
		pkt->l3_len = sizeof(*ip) + bpf_ntohs(ip->payload_len);
	if (ip->daddr.in6_u.u6_addr8[0] == 0xff)
		pkt->flags |= PACKET_MULTICAST;
}

/* Skips the extension header at pkt->l4. Returns 0 if parsing cannot continue past it. */
static __always_inline int packet__skip_extension(struct __sk_buff *skb, struct packet *pkt)
{
	struct frag_hdr ext; /* the longest prefix that we need of any extension header */
	__u8 kind = pkt->proto;

	if (kind != NEXTHDR_HOP && kind != NEXTHDR_ROUTING && kind != NEXTHDR_FRAGMENT &&
	    kind != NEXTHDR_AUTH && kind != NEXTHDR_DEST)
		return 0;
	if (headers__load(skb, pkt->base, pkt->l4, &ext, sizeof(ext)))
		return 0;
	pkt->proto = ext.nexthdr;
	if (kind == NEXTHDR_FRAGMENT) {
		pkt->l4 += sizeof(ext);
		if (!(ext.frag_off & bpf_htons(IPV6_FRAG_OFFSET)))
			return 1;
		pkt->flags |= PACKET_NONFIRST_FRAGMENT;
		return 0;
	}
	/*
	 * The second byte is the length: in 4-byte units minus 2 for AH, otherwise in 8-byte units
	 * minus 1. All of these headers have at least 8 bytes.
	 */
	pkt->l4 += kind == NEXTHDR_AUTH ? (ext.reserved + 2) * 4 : (ext.reserved + 1) * 8;
	return 1;
}

/* Sets l4 to the end of the IPv6 header and its extension headers. */
static __always_inline int packet__parse_ipv6(struct __sk_buff *skb, struct packet *pkt)
{
	struct ipv6hdr ip;
	__u32 i;

	if (headers__load(skb, pkt->base, pkt->l3, &ip, sizeof(ip)))
		return -1;
	if (ip.version != 6)
		return -1;
	packet__set_ipv6(pkt, &ip);
	pkt->l4 = pkt->l3 + sizeof(ip);
	pkt->proto = ip.nexthdr;
	for (i = 0; i < IPV6_EXT_MAX; i++)
		if (!packet__skip_extension(skb, pkt))
			break;
	return 0;
}

/* Read the TCP or UDP header at the constant offset @off of skb->data. */
static __always_inline bool packet__fast_transport(struct __sk_buff *skb, struct packet *pkt,
						   __u8 proto, __u32 off, __u32 ip_len)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	struct tcp_start *tcp = data + off;

	if (data + off + sizeof(struct udphdr) > end)
		return false;
	if (proto == IPPROTO_TCP) {
		if (data + off + sizeof(*tcp) > end)
			return false;
		pkt->tcp_flags = tcp->flags;
		pkt->seq = tcp__seq(tcp);
		pkt->flags |= PACKET_PORTS | PACKET_TCP_FLAGS;
		pkt->payload = ip_len + (tcp->data_offset >> 4) * 4;
	} else if (proto == IPPROTO_UDP) {
		pkt->flags |= PACKET_PORTS;
		pkt->payload = ip_len + sizeof(struct udphdr);
	} else {
		return false;
	}
	pkt->l4 = ip_len;
	pkt->sport = bpf_ntohs(tcp->ports.source);
	pkt->dport = bpf_ntohs(tcp->ports.dest);
	return true;
}

/*
 * Returns the IP header of a packet over plain Ethernet, which is the common case, or NULL. It uses
 * direct packet access, because helper calls would dominate the cost.
 *
 * skb->data points to the link-layer header if the device has one, but no field indicates whether
 * it does. So the EtherType must match, and the data must not itself be an IP packet of the right
 * length.
 */
static __always_inline struct iphdr *frame__ipv4(struct __sk_buff *skb)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	struct iphdr *bare = data, *ip = data + sizeof(struct ethhdr);
	struct ethhdr *eth = data;

	if (skb->protocol != bpf_htons(ETHERTYPE_IPV4) || (void *)(ip + 1) > end ||
	    eth->h_proto != bpf_htons(ETHERTYPE_IPV4) || ip->version != 4 ||
	    (bare->version == 4 && bpf_ntohs(bare->tot_len) == skb->len))
		return NULL;
	return ip;
}

static __always_inline struct ipv6hdr *frame__ipv6(struct __sk_buff *skb)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	struct ipv6hdr *bare = data, *ip = data + sizeof(struct ethhdr);
	struct ethhdr *eth = data;

	if (skb->protocol != bpf_htons(ETHERTYPE_IPV6) || (void *)(ip + 1) > end ||
	    eth->h_proto != bpf_htons(ETHERTYPE_IPV6) || ip->version != 6 ||
	    (bare->version == 6 && sizeof(*bare) + bpf_ntohs(bare->payload_len) == skb->len))
		return NULL;
	return ip;
}

/*
 * Parses TCP or UDP in a plain frame: IPv4 without options or a fragment offset, or IPv6 without
 * extension headers. For other packets, returns false and leaves @pkt unchanged.
 */
static __always_inline bool packet__parse_fast(struct __sk_buff *skb, struct packet *pkt)
{
	const __u32 link = sizeof(struct ethhdr);
	struct iphdr *ip = frame__ipv4(skb);
	struct ipv6hdr *ip6;

	if (ip) {
		if (ip->ihl != 5 || (ip->frag_off & bpf_htons(IPV4_FRAG_OFFSET)) ||
		    !packet__fast_transport(skb, pkt, ip->protocol, link + sizeof(*ip),
					    sizeof(*ip)))
			return false;
		packet__set_ipv4(skb, pkt, ip);
		return true;
	}
	ip6 = frame__ipv6(skb);
	if (!ip6 ||
	    !packet__fast_transport(skb, pkt, ip6->nexthdr, link + sizeof(*ip6), sizeof(*ip6)))
		return false;
	packet__set_ipv6(pkt, ip6);
	pkt->proto = ip6->nexthdr;
	return true;
}

/* Parses the packets that packet__parse_fast() does not handle into scratch[is_duplicate]. */
__global_func int packet__parse_slow(struct __sk_buff *skb, __u32 is_duplicate)
{
	struct scratch *p = scratch__get(is_duplicate & 1);
	__be16 proto = skb->protocol;
	struct packet *pkt;

	if (!p)
		return -1;
	pkt = &p->pkt;
	if (ethertype__is_vlan(proto) && packet__parse_tags(skb, pkt, &proto))
		return -1;
	if ((proto == bpf_htons(ETHERTYPE_MPLS) || proto == bpf_htons(ETHERTYPE_MPLS_MULTICAST)) &&
	    packet__parse_mpls(skb, pkt, &proto))
		return -1;
	if (proto == bpf_htons(ETHERTYPE_ARP))
		return packet__parse_arp(skb, pkt);
	if (proto == bpf_htons(ETHERTYPE_IPV4)) {
		if (packet__parse_ipv4(skb, pkt))
			return -1;
	} else if (proto != bpf_htons(ETHERTYPE_IPV6) || packet__parse_ipv6(skb, pkt)) {
		return -1;
	}
	pkt->payload = pkt->l4;
	return pkt->flags & PACKET_NONFIRST_FRAGMENT ? 0
						     : packet__parse_transport(skb, is_duplicate);
}

/*
 * Parses the packet into scratch[is_duplicate], whose pkt must be zeroed. Returns 0, or -1 if it cannot be
 * parsed. PACKET_TAGGED is valid in both cases.
 */
__global_func int packet__parse(struct __sk_buff *skb, __u32 is_duplicate)
{
	struct scratch *p = scratch__get(is_duplicate & 1);

	if (!p)
		return -1;
	p->pkt.base = BPF_HDR_START_NET;
	/* VLAN 0 means a priority without a VLAN. The device itself receives such frames. */
	if (skb->vlan_present && (skb->vlan_tci & VLAN_VID_MASK))
		p->pkt.flags |= PACKET_TAGGED;
	return packet__parse_fast(skb, &p->pkt) ? 0 : packet__parse_slow(skb, is_duplicate);
}

/*
 * Returns the number of segments on the wire. A GSO packet that a virtual machine writes to its TAP
 * device has no gso_segs.
 */
static __always_inline __u32 packet__segs(const struct __sk_buff *skb, const struct packet *pkt)
{
	__u32 segs = skb->gso_segs, size = skb->gso_size, end = pkt->l3 + pkt->l3_len;

	if (segs)
		return segs;
	return size && end > pkt->payload ? (end - pkt->payload + size - 1) / size : 1;
}

/*
 * The number of bytes on the wire: each GSO segment has its own headers. The link header is the
 * part of skb->len that is not the IP packet. The inner headers of a tunnel are not parsed. They are
 * what exceeds the payload of full segments, so they are missed only if the last segment is short.
 */
static __always_inline __u64 packet__wire_bytes(struct __sk_buff *skb, const struct packet *pkt,
						__u32 segs)
{
	const __u64 payload_max = (__u64)segs * skb->gso_size;
	__u32 headers = pkt->payload;

	if (segs < 2)
		return skb->len;
	if (pkt->base == BPF_HDR_START_NET) {
		__u32 link = skb->len - pkt->l3_len;

		headers += pkt->l3_len && link <= LINK_HEADER_MAX ? link : sizeof(struct ethhdr);
	}
	if (payload_max && skb->len > payload_max + headers)
		headers = skb->len - payload_max;
	return skb->len + (__u64)(segs - 1) * headers;
}

#endif

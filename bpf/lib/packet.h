/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* packet.h: a packet as the programs see it after parsing. */
#ifndef PACKET_H
#define PACKET_H

#include <bpf/bpf_endian.h>

/*
 * The verifier checks a global function once, for all arguments. It would check a static one again
 * on each path to it. Linux 5.10 allows no pointers as arguments, except the context: the packet
 * is in scratch[].
 */
#define __checked_once __noinline

/* In the maps, IPv4 addresses are ::ffff:a.b.c.d. */
static __always_inline void addr__from_ipv4(struct chaos_addr *addr, __be32 ipv4)
{
	addr->w[0] = 0;
	addr->w[1] = 0;
	addr->w[2] = bpf_htonl(0xffff);
	addr->w[3] = ipv4;
}

enum {
	LOOPBACK_IFINDEX = 1, /* the first device of every namespace */
};

enum packet_flags {
	PACKET_PORTS = 1 << 0,	   /* sport and dport are known */
	PACKET_TCP_FLAGS = 1 << 1, /* tcp_flags is known */
	PACKET_NEIGHBOUR = 1 << 2, /* ARP, IPv6 neighbour discovery, reports of multicast groups */
	PACKET_MULTICAST = 1 << 3, /* sent to more than one receiver */
	PACKET_TAGGED = 1 << 4,	   /* belongs to a VLAN */
	PACKET_QUERY = 1 << 5,	   /* ICMP or ICMPv6, and no error message */
	PACKET_LATER = 1 << 6,	   /* a fragment that is not the first */
	PACKET_DNS = 1 << 7,	   /* a DNS query; known only if rules ask for it (content.h) */
	PACKET_REQUEST = 1 << 8,   /* begins a TCP connection or an HTTP request (http.h) */
};

enum {
	TCP_FLAG_FIN = 0x01,
	TCP_FLAG_SYN = 0x02,
	TCP_FLAG_RST = 0x04,
	TCP_FLAG_ACK = 0x10,
};

struct packet {
	struct chaos_addr src;
	struct chaos_addr dst;
	__u16 sport; /* host byte order, as ports everywhere here */
	__u16 dport;
	__u8 proto; /* IPPROTO_*; 0 for ARP */
	__u8 tcp_flags;
	__u16 flags;  /* enum packet_flags */
	__u32 base;   /* BPF_HDR_START_*: what offsets count from */
	__u32 l3;     /* offset of the IP header */
	__u32 l3_len; /* length of the IP packet as its header has it; 0: the header does not say */
	__u32 l4;     /* offset after the IP header and its extensions */
	__u32 payload; /* offset after the transport header */
	__u8 version;  /* of IP; 0: not IP */
	__u8 dscp;
	__u8 ecn; /* 0: not capable, 3: congestion experienced (RFC 3168) */
	__u8 pad;
	/* type of the DNS query: A, AAAA ...; only on the delay line, with PACKET_DNS */
	__u16 dns_type;
	__u16 pad2;
	__u32 seq; /* TCP's sequence number, if tcp_flags is known */
};

/* One packet on its way through the stages. */
struct flow {
	struct chaos_ident src;
	struct chaos_ident dst;
	__u32 direction; /* enum chaos_direction of the hook */
	__u32 segs;	 /* number of packets on the wire */
	__u32 src_owner; /* of the sockets, as far as they are known; CHAOS_OWNER_NONE */
	__u32 dst_owner;
	__u64 bytes;	/* their bytes, link header included */
	__u32 src_here; /* its address is in a namespace with hooks */
	__u32 dst_here;
	__u64 faults; /* that did something to it: chaos_captured.faults */
	__u32 scope;  /* of its rules: chaos_pair_key.scope */
	__u32 sent;   /* 1: sent by a socket of a namespace with CHAOS_HOOK_SENDER */
	__u64 place;  /* in the flow: what random draws depend on (place.h) */
};

/* What the faults have decided. It is done after all rules have been applied. */
struct outcome {
	__u64 due_ns; /* when the packet leaves the delay line */
	__u16 types;  /* CHAOS_BIT_* of the faults that change the packet, or answer it */
	/* 1: a fault that holds packets was applied, so the packet must use the queue */
	__u16 queued;
	__u16 here;  /* bit i: the hook has to apply rule i of the pair */
	__u16 taken; /* bit i: rule i was applied */
	/* For the second function of each (spec/faults/fault.h), if its bit is in types. */
	__u64 value[CHAOS_FAULT_TYPES];
};

/* Add this to an offset in struct packet to get the offset in the frame. */
static __always_inline __u32 packet__link_len(const struct packet *pkt)
{
	return pkt->base == BPF_HDR_START_NET ? sizeof(struct ethhdr) : 0;
}

/* Is there nothing between the link header and the IP header? */
static __always_inline bool packet__plain(const struct packet *pkt)
{
	return pkt->base == BPF_HDR_START_NET && !pkt->l3;
}

/* Bytes after the transport header; 0 also if the IP header does not say. */
static __always_inline __u32 packet__payload_len(const struct packet *pkt)
{
	__u32 end = pkt->l3 + pkt->l3_len;

	return pkt->l3_len && end > pkt->payload ? end - pkt->payload : 0;
}

enum {
	/* What an ICMP error quotes of the packet. RFC 792 asks for 8 bytes of payload. */
	QUOTE_MAX = 128,
	/* An answer to a DNS query: the most that bpf_csum_diff() takes. */
	REPLY_MAX = 512,
	REPLY_SPARE = 288, /* after it, for the verifier: the longest part that is copied at once */
};

/*
 * Working memory for the packet that this CPU handles. It is in a map and not on the stack, so that
 * the verifier keeps no knowledge of the values: otherwise it would follow the code after the
 * parser once for each path through the parser. Programs on one CPU do not interrupt each other, as
 * bottom halves are off. But the program for a duplicate runs inside that for its original, so
 * there are two of these.
 */
struct scratch {
	struct packet pkt;
	struct flow flow;
	struct outcome out;
	__u8 quote[QUOTE_MAX];
	/* What rules with CHAOS_MATCH_DNS look at (content.h). */
	__u8 text[CHAOS_PATTERN_MAX];
	__u32 text_len;
	__u32 text_label;
	__u8 reply[REPLY_MAX + REPLY_SPARE]; /* faults/dns.h */
	__u32 n_decided; /* packets with a decision that this CPU sent to the delay line */
	__u32 pad;
	/* When a hook on this CPU last sent a packet that others must not overtake. */
	__u64 line_ns;
};

/* Prepare for a new packet. */
static __always_inline void scratch__clear(struct scratch *p)
{
	__builtin_memset(p, 0, offsetof(struct scratch, out.value));
}

/* What a hook has decided, for the delay line to do. skb->hash is its id. */
struct decided {
	__u32 id;
	__u32 drop; /* 1: only a copy or an answer goes on */
	struct flow flow;
	struct outcome out;
};

#endif

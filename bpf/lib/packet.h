/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* packet.h: the parsed packet and the per-packet working state. */
#ifndef PACKET_H
#define PACKET_H

#include <bpf/bpf_endian.h>

/*
 * The verifier checks a global function once, whereas it checks a static one again on each path
 * that calls it. Linux 5.10 allows no pointer arguments except the context, so the packet is passed
 * in scratch[].
 */
#define __global_func __noinline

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
	PACKET_PORTS = 1 << 0,		   /* sport and dport are known */
	PACKET_TCP_FLAGS = 1 << 1,	   /* tcp_flags is known */
	PACKET_NEIGHBOUR = 1 << 2,	   /* ARP, IPv6 neighbour discovery, IGMP, MLD */
	PACKET_MULTICAST = 1 << 3,	   /* sent to more than one receiver */
	PACKET_TAGGED = 1 << 4,		   /* belongs to a VLAN */
	PACKET_QUERY = 1 << 5,		   /* an ICMP or ICMPv6 message that is not an error */
	PACKET_NONFIRST_FRAGMENT = 1 << 6, /* a fragment that is not the first */
	PACKET_DNS = 1 << 7,		/* a DNS query; set only if a rule needs it (content.h) */
	PACKET_REQUEST = 1 << 8,	/* may change its connection's request (request.h) */
	PACKET_TLS = 1 << 9,		/* starts with a TLS record; set like PACKET_REQUEST */
	PACKET_HTTP2 = 1 << 10,		/* starts with cleartext HTTP/2; likewise */
	PACKET_QUOTES_EXEMPT = 1 << 11, /* an ICMP error about an exempt flow (exempt.h) */
	PACKET_CONTINUE = 1 << 12, /* starts with HTTP's 100 Continue; set like PACKET_REQUEST */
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
	__u16 sport; /* host byte order, like all ports here */
	__u16 dport;
	__u8 proto; /* IPPROTO_*; 0 for ARP */
	__u8 tcp_flags;
	__u16 flags;   /* enum packet_flags */
	__u32 base;    /* BPF_HDR_START_*: the base of the offsets */
	__u32 l3;      /* offset of the IP header */
	__u32 l3_len;  /* length of the IP packet according to its header; 0: not given */
	__u32 l4;      /* offset after the IP header and its extensions */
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

/* What the programs derive about a packet beyond its headers. */
struct packet_meta {
	struct chaos_ident src;
	struct chaos_ident dst;
	__u32 direction; /* enum chaos_direction of the hook */
	__u32 segs;	 /* number of segments on the wire */
	__u32 src_owner; /* socket owners; CHAOS_OWNER_NONE if unknown */
	__u32 dst_owner;
	__u64 bytes;	 /* total size of the segments, including link-layer headers */
	__u32 src_local; /* the address is in a namespace with hooks */
	__u32 dst_local;
	__u64 faults; /* faults that affected it, as in chaos_captured.faults */
	__u32 scope;  /* chaos_pair_key.scope of its rules */
	__u32 sent;   /* 1: locally generated in a namespace with CHAOS_HOOK_SENDER */
	__u64 offset; /* stream offset, which seeds the random numbers (stream_offset.h) */
	/* At the egress of lo, only for the record: the endpoint of the receiving socket, or 0. */
	__u32 receiver;
};

/* The actions that the faults have requested. They are performed after all rules have run. */
struct fault_actions {
	__u64 due_ns; /* when the packet leaves the delay line */
	__u16 types;  /* CHAOS_BIT_* of the faults that modify the packet or reply to it */
	/* 1: a queueing fault was applied, so the packet must go through the queue. */
	__u16 queued;
	__u16 pending; /* bit i: the hook still has to apply rule i of the pair */
	__u16 applied; /* bit i: rule i was applied */
	/*
	 * The argument for each fault's NAME__change() or reply (faults/all.h), if its bit is in
	 * types.
	 */
	__u64 value[CHAOS_FAULT_TYPES];
};

/* Add this to an offset in struct packet to get the offset in the frame. */
static __always_inline __u32 packet__link_len(const struct packet *pkt)
{
	return pkt->base == BPF_HDR_START_NET ? sizeof(struct ethhdr) : 0;
}

/* Returns whether the IP header directly follows the link-layer header. */
static __always_inline bool packet__plain(const struct packet *pkt)
{
	return pkt->base == BPF_HDR_START_NET && !pkt->l3;
}

/* Returns the number of bytes after the transport header, or 0 if the IP header has no length. */
static __always_inline __u32 packet__payload_len(const struct packet *pkt)
{
	__u32 end = pkt->l3 + pkt->l3_len;

	return pkt->l3_len && end > pkt->payload ? end - pkt->payload : 0;
}

enum {
	/* Bytes of the packet that an ICMP error quotes. RFC 792 requires 8 bytes of payload. */
	QUOTE_MAX = 128,
	/* Maximum size of a DNS response, which is the limit of bpf_csum_diff(). */
	REPLY_MAX = 512,
	REPLY_SPARE = 288, /* slack for the verifier: the largest single copy */
};

/* Key of senders: a flow at one hook (sender.h). */
struct sender_key {
	struct chaos_conn_key flow;
	__u32 hook;
};

/*
 * Working memory for the packet that this CPU is processing. It is in a map rather than on the
 * stack so that the verifier does not track its values; otherwise it would verify the code after
 * the parser once for each path through the parser. Programs on one CPU do not preempt each other,
 * because bottom halves are disabled. However, the program for a duplicate runs nested in that for
 * its original, so there are two slots.
 */
struct scratch {
	struct packet pkt;
	struct packet_meta meta;
	__u32 behind; /* 1 + the CPU whose packets in transit it must not overtake (in_transit.h), or 0 */
	__u32 is_predicted; /* 1: the hook has drawn for its segments (segments.h) */
	struct fault_actions out;
	__u8 quote[QUOTE_MAX];
	/* The text that DNS, HTTP and TLS rules match against (content.h, request.h). */
	__u8 text[CHAOS_PATTERN_MAX];
	__u32 text_len;
	/* Parser state: the end of a DNS label, the start of a path, or header bytes matched. */
	__u32 text_pos;
	__u8 reply[REPLY_MAX + REPLY_SPARE]; /* faults/dns.h */
	struct chaos_conn_key nat_key;	     /* a map key of owner.h, kept off the stack */
	struct sender_key sender_key;	     /* likewise of sender.h */
	__u32 n_verdicts; /* verdicts that this CPU has passed to the delay line */
	/* By a hash of the addresses: whether the last UDP packet with ports was a response (match.h). */
	__u8 was_response[256];
	/* The chunk of a read that is being hashed, and the results so far (record_reads.h). */
	struct {
		union {
			__u8 text[256];
			__u64 words[32];
		};
		__u64 hash;
		__u32 last; /* its last four bytes */
		__u8 has_from, is_excluded;
	} read;
};

/* Prepare for a new packet. */
static __always_inline void scratch__clear(struct scratch *p)
{
	__builtin_memset(p, 0, offsetof(struct scratch, out.value));
}

/* A hook's verdict, which the delay line carries out. skb->hash contains its id. */
struct cached_verdict {
	__u32 id;
	__u32 drop; /* 1: only a duplicate or a reply is sent */
	struct packet_meta meta;
	struct fault_actions out;
};

#endif

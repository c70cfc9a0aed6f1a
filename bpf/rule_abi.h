/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * rule_abi.h: the definition of a rule: which packets it matches, and the parameters of each fault
 * type. It is part of chaos_abi.h, which includes it.
 */
#ifndef CHAOS_RULE_ABI_H
#define CHAOS_RULE_ABI_H

enum { CHAOS_PORTS_PER_MATCH = 8 }; /* port ranges in each list of a match */

struct chaos_port_range {
	__u16 lo;
	__u16 hi; /* inclusive, host byte order */
};

enum chaos_match_flags {
	/*
	 * Also match ARP, IPv6 neighbour discovery and multicast membership reports (IGMP, MLD),
	 * which the kernel generates itself. Without this flag, no fault affects them.
	 */
	CHAOS_MATCH_NEIGHBOUR = 1 << 0,
	CHAOS_MATCH_DSCP = 1 << 1,     /* only packets with this dscp */
	CHAOS_MATCH_LENGTH = 1 << 2,   /* only IP packets of length_lo ... length_hi bytes */
	CHAOS_MATCH_NOT_PORT = 1 << 3, /* neither port may be in port[] */
	CHAOS_MATCH_PORTLESS =
		1 << 4, /* also packets without ports, even if port lists are given */
	CHAOS_MATCH_ESTABLISHED = 1 << 5, /* only connections in the established map */
	CHAOS_MATCH_DNS = 1 << 6,	  /* only DNS queries whose name matches chaos_rule.text */
	/* Only packets from a request that matches chaos_rule.http up to the next request. */
	CHAOS_MATCH_REQUEST = 1 << 7,
};

/*
 * The packets of a pair that a rule gets if two hooks share them. Only the ports decide what is a
 * response (match.h). That may be wrong, but both hooks come to the same result.
 */
enum chaos_match_part {
	CHAOS_PART_ALL,
	CHAOS_PART_RESPONSES,
	CHAOS_PART_OTHERS,
	CHAOS_PART_MULTICAST, /* at the receiver, if the sender has all other packets */
	CHAOS_PART_UNICAST,   /* at the receiver, if the sender has the multicast packets */
};

/* FIN, PSH and CWR. GSO sets these flags only on the first or the last segment. */
#define CHAOS_TCP_UNREPLICATED 0x89

/*
 * Selects which of a pair's packets a rule applies to. An empty port list matches all packets. A
 * non-empty one does not match packets without ports, such as non-first fragments and ICMP.
 *
 * @ratio is the fraction of connections that the rule applies to (2^32 = 1; 0: all). They are
 * selected by a hash of the addresses, the ports and @conn_seed, which is the same for all packets
 * in both directions.
 */
struct chaos_match {
	__u8 proto;	/* IPPROTO_*, 0 = any */
	__u8 flags;	/* enum chaos_match_flags */
	__u8 tcp_mask;	/* TCP flags to compare; 0 = any, otherwise only TCP matches */
	__u8 tcp_flags; /* their values */
	__u8 n_sport;
	__u8 n_dport;
	__u8 n_port; /* either the source or the destination port is in port[] */
	__u8 dscp;
	struct chaos_port_range sport[CHAOS_PORTS_PER_MATCH];
	struct chaos_port_range dport[CHAOS_PORTS_PER_MATCH];
	struct chaos_port_range port[CHAOS_PORTS_PER_MATCH];
	__u16 length_lo; /* inclusive, IP header included */
	__u16 length_hi;
	/*
	 * Only every nth packet matches, and of those only the first @first (0: no limit). Both
	 * counts are per edge, restart in each window, and include only packets that match all
	 * other conditions.
	 */
	__u32 nth;
	__u32 first;
	__u32 ratio;
	__u32 conn_seed;
	/* 1: matches no packet, and only parses requests for the reverse direction's rule. */
	__u16 observe_only;
	__u16 part; /* enum chaos_match_part */
	/* Only packets after the connection has sent this many bytes in their direction; 0: all. */
	__u64 after;
};
_Static_assert(sizeof(struct chaos_match) == 136, "ABI");

/* A parameter that ramps linearly between two values over the rule's ramp time. */
struct chaos_param {
	__u64 from;
	__u64 to;
};

/*
 * An event that happens with probability p (2^32 = always). correlation (2^32 = 1) is between the
 * outcomes for two successive packets of an edge.
 */
struct chaos_probability {
	struct chaos_param p;
	__u64 correlation;
};
_Static_assert(sizeof(struct chaos_probability) == 24, "ABI");

enum { CHAOS_LOSS_STATES = 4 };

/*
 * If n_states is 0, only the probability applies. Otherwise loss follows a Markov model: each
 * packet causes one transition and is then lost with the probability of the new state.
 * transition[s] contains cumulative probabilities: from state s, a 32-bit random number selects the
 * first state j for which it is below transition[s][j], or else the last state.
 */
struct chaos_loss {
	struct chaos_probability probability;
	__u32 n_states;
	__u32 every; /* every nth packet of the edge is lost; 0: unused */
	__u32 first; /* this many packets are lost at the start of each window; 0: not used */
	__u32 pad;
	struct chaos_param transition[CHAOS_LOSS_STATES][CHAOS_LOSS_STATES - 1];
	struct chaos_param lost[CHAOS_LOSS_STATES];
};
_Static_assert(sizeof(struct chaos_loss) == 296, "ABI");

/*
 * Offsets of the distributions that are stored consecutively in tables[]. User-supplied tables
 * start at CHAOS_TABLES_USER. Values are as in netem's .dist files: signed, in units of 1/8192 of
 * the jitter. PHI is the normal CDF (2^32 = 1) from -4 to 4 standard deviations.
 */
enum {
	CHAOS_TABLE_LEN = 4096,
	CHAOS_TABLE_NORMAL = 0,
	CHAOS_TABLE_PHI = CHAOS_TABLE_LEN,
	CHAOS_TABLE_PARETO = 2 * CHAOS_TABLE_LEN,
	CHAOS_TABLE_PARETONORMAL = 3 * CHAOS_TABLE_LEN,
	CHAOS_TABLES_USER = 4 * CHAOS_TABLE_LEN,
	CHAOS_TABLE_UNIT = 8192,
};

struct chaos_delay {
	struct chaos_param latency_ns;
	struct chaos_param jitter_ns; /* uniform: half the width; else the standard deviation */
	__u32 table;		      /* first entry in tables[] */
	__u32 table_len;	      /* 0: uniform */
	__u32 correlation;	      /* of the jitter (Gaussian copula), 2^16 = 1 */
	__u32 innovation;	      /* sqrt(1 - correlation^2), 2^16 = 1 */
	__u32 in_order;		      /* 1: jitter does not reorder packets */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_delay) == 56, "ABI");

/* Reordered packets skip the delay of the same rule. */
struct chaos_reorder {
	struct chaos_probability probability;
	__u32 gap; /* at most every gap-th packet overtakes */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_reorder) == 32, "ABI");

struct chaos_rate {
	struct chaos_param bytes_per_s; /* at least 1 */
	__u64 burst_bytes;		/* bytes that pass at once after an idle period */
	__u64 queue_bytes;		/* length of the queue; 0: queue_ns limits it */
	__u64 queue_ns;			/* maximum queueing delay; 0: no limit */
	__u64 per_sender;		/* 1: the edges of a sender share the state of the rule */
};
_Static_assert(sizeof(struct chaos_rate) == 48, "ABI");

enum chaos_reset_to {
	CHAOS_RESET_SENDER = 1 << 0,
	CHAOS_RESET_RECEIVER = 1 << 1,
};

struct chaos_reset {
	struct chaos_probability probability;
	__u32 to;	     /* enum chaos_reset_to */
	__u32 by_connection; /* 1: drawn once per connection, like chaos_match.ratio */
};
_Static_assert(sizeof(struct chaos_reset) == 32, "ABI");

struct chaos_reject {
	struct chaos_probability probability;
	__u8 icmp4_code; /* of ICMP type 3, destination unreachable */
	__u8 icmp6_code; /* of ICMPv6 type 1 */
	__u8 pad[6];
};
_Static_assert(sizeof(struct chaos_reject) == 32, "ABI");

struct chaos_mtu {
	struct chaos_param bytes; /* longer IP packets are dropped */
	__u32 icmp;		  /* 1: with an ICMP error to the sender */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_mtu) == 24, "ABI");

struct chaos_corrupt {
	struct chaos_probability probability;
	__u32 silent; /* 1: only the payload changes, and the checksum is corrected */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_corrupt) == 32, "ABI");

enum { CHAOS_PATTERN_MAX = 256 }; /* a power of two: it is used as a mask */

/* A pattern with at most one `*`. */
struct chaos_pattern {
	__u8 text[CHAOS_PATTERN_MAX]; /* the prefix before the `*`, followed by the suffix */
	__u16 prefix_len;
	__u16 suffix_len;
	__u32 exact; /* 1: there is no `*` */
};
_Static_assert(sizeof(struct chaos_pattern) == 264, "ABI");

enum { CHAOS_HEADER_MAX = 128 }; /* a power of two: it is used as a mask */

/*
 * Which requests a rule applies to. chaos_rule.text is "METHOD PATH", unless a flag says otherwise.
 */
struct chaos_http {
	/* "\nname:value" in lower case. If the value must end there, "\r" follows. */
	__u8 header[CHAOS_HEADER_MAX];
	__u32 n_header;	   /* 0: any */
	__u32 n_name;	   /* length including the colon; spaces after it are ignored */
	__u16 any_method;  /* 1: text is the path alone */
	__u16 server_name; /* 1: the request is a TLS ClientHello, and text is its server name */
	__u32 ratio;	   /* fraction of the requests, 2^32 = 1; 0: all */
};
_Static_assert(sizeof(struct chaos_http) == 144, "ABI");

enum chaos_dns_answer {
	CHAOS_DNS_NONE, /* the query is passed on */
	CHAOS_DNS_TIMEOUT,
	CHAOS_DNS_CODE, /* an error response with this code */
	CHAOS_DNS_ADDR, /* addr for one family, and no address for the other */
};

struct chaos_dns {
	struct chaos_addr addr;
	__u32 answer; /* enum chaos_dns_answer */
	__u32 code;   /* RFC 1035 4.1.1: RCODE */
};
_Static_assert(sizeof(struct chaos_dns) == 24, "ABI");

/*
 * The fault starts after @packets matching packets. The hook itself writes the start into
 * windows[], so the fault applies from the next packet on. User space extends the window when it
 * notices the start.
 */
struct chaos_trigger {
	struct chaos_match match;
	__u64 from_ns;	/* run time from which packets count */
	__u64 until_ns; /* run time before which the last packet must arrive */
	__u64 wait_ns;	/* from the last packet to the start of the fault */
	__u64 for_ns;
	__u32 packets; /* 0: the rule has no trigger */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_trigger) == 176, "ABI");

/*
 * One fault, restricted to some ports. Each fault type has its parameters in the member of that
 * name.
 */
struct chaos_rule {
	/* Number of the fault in the experiment: index of windows[], part of the key of edges. */
	__u32 fault;
	__u32 types; /* CHAOS_BIT_* of its faults */
	__u64 seed;  /* for its random numbers (lib/rng.h) */
	struct chaos_match match;
	struct chaos_pattern text;
	struct chaos_http http;
	struct chaos_trigger trigger;
	__u64 ramp_step_ns; /* 1/65536 of the ramp's time; 0: no ramp */
	struct chaos_probability duplicate;
	struct chaos_reset reset;
	struct chaos_reject reject;
	struct chaos_mtu mtu;
	struct chaos_loss loss;
	struct chaos_corrupt corrupt;
	struct chaos_probability ecn;
	struct chaos_param ttl;
	struct chaos_rate rate;
	struct chaos_reorder reorder;
	struct chaos_delay delay;
	struct chaos_dns dns;
};
_Static_assert(sizeof(struct chaos_rule) % 8 == 0, "ABI");

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * record_abi.h: the traffic statistics that the programs record for user space: series, connection
 * attempts, and the kernel's drop and reset reasons. Include chaos_abi.h before this file.
 */
#ifndef CHAOS_RECORD_ABI_H
#define CHAOS_RECORD_ABI_H

/*
 * Traffic series: for each client, server, protocol and service port, traffic is summed in time
 * bins. A packet is counted once: at egress if its sender has a hook of this run, otherwise at
 * ingress. The server is the side whose port belongs to a service, meaning that a socket listens on
 * it or a SYN was sent to it. If that is ambiguous, the server is the side with the lower port.
 *
 * Each series has a ring of bins, indexed by run time / traffic_bin_ns % CHAOS_BINS. The programs
 * only add. Once a bin's interval is over, user space drains it with an atomic exchange, so no
 * count is lost. If user space falls behind by a whole ring, counts end up in a later bin, and user
 * space can detect that this may have happened.
 *
 * Memory is bounded: 17 KiB for each of at most 1,024 series, 64 KiB for ports, about 4 MiB for
 * connection attempts, and about 2 MiB for reads in flight.
 */
enum {
	CHAOS_BINS = 128,
	CHAOS_SERIES_OVERFLOW = 0, /* collects the traffic for which no series is left */
	CHAOS_CONNS_MAX = 32768,   /* connection attempts that are tracked */
	CHAOS_PORTS_ALL = 1 << 16,
	/* Counters of reads in flight, by their hash. There are many more than reads, so few collide. */
	CHAOS_READ_SLOTS = 1 << 16,
};

struct chaos_series {
	__u32 client; /* endpoints */
	__u32 server;
	__u16 port; /* of the server; 0: none, or the aggregate of series that did not fit */
	__u8 proto; /* IPPROTO_*; 0: that aggregate */
	/* User space mmaps an array of these, and array elements are multiples of 8 bytes. */
	__u8 pad[5];
};
_Static_assert(sizeof(struct chaos_series) == 16, "ABI");

/* One bin of a series. The reply_ fields count the direction from server to client. */
struct chaos_bin {
	__u64 bytes; /* including link-layer headers */
	__u64 reply_bytes;
	__u64 connect_us; /* first SYN to first SYN-ACK */
	__u64 first_byte_us;
	__u64 rtt_us;
	__u32 packets; /* GSO packets count as their segments */
	__u32 reply_packets;
	__u32 syn;	       /* new connection attempts */
	__u32 syn_retransmits; /* recognised by their sequence number */
	__u32 synack;
	__u32 rst;
	__u32 reply_rst;
	__u32 fin;
	__u32 reply_fin;
	__u32 retransmits;
	__u32 reply_retransmits;
	__u32 opened;
	__u32 closed;
	__u32 dropped; /* by our faults, in both directions */
	__u32 connect_n;
	__u32 first_byte_n;
	__u32 rtt_n;
	__u32 data_packets; /* TCP packets with payload; a GSO packet counts once */
	__u32 reply_data_packets;
	__u32 syn_ipv6; /* the part of @syn */
	/* These are from record_reads.h. */
	__u32 gets;
	__u32 same_url_max;
	__u32 identical_max;
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_bin) == 136, "ABI");

struct chaos_bins {
	struct chaos_bin bin[CHAOS_BINS];
};

/* The kernel gives a namespace the lowest free inode number, so few of them collide. */
enum { CHAOS_NETNS_FILTER = 2048 };
enum { CHAOS_SERVER_FILTER = 1024 };

/* recording[0], mmapped by user space. */
struct chaos_recording {
	__u32 n_series; /* series in use; the first is CHAOS_SERIES_OVERFLOW */
	/* Series reserved for the aggregates of endpoint pairs (port and proto 0). */
	__u32 reserve;
	__u32 max; /* capacity, in series */
	/* Packets and connections that were counted in an aggregate because no series was left. */
	__u32 overflows;
	__u64 last_syn_ns; /* CLOCK_MONOTONIC of the last SYN of any connection */
	__u64 has_reads;   /* 1 once a client has sent a read */
	/*
	 * A Bloom filter of netns_endpoints: the entry of each key modulo CHAOS_NETNS_FILTER is 1.
	 */
	__u8 netns_filter[CHAOS_NETNS_FILTER];
	/* Likewise of the endpoints that are the server of a series. Only those can be caches. */
	__u8 server_filter[CHAOS_SERVER_FILTER];
};
_Static_assert(sizeof(struct chaos_recording) == 32 + CHAOS_NETNS_FILTER + CHAOS_SERVER_FILTER,
	       "ABI");

/* services[0], mmapped by user space: 1 for each port of a service. */
struct chaos_services {
	__u8 tcp[CHAOS_PORTS_ALL];
};

/* Key of conns, an LRU hash: a connection attempt or, with owners, any connection. */
struct chaos_conn_key {
	struct chaos_addr client;
	struct chaos_addr server;
	__u16 client_port;
	__u16 server_port;
};
_Static_assert(sizeof(struct chaos_conn_key) == 36, "ABI");

enum chaos_conn_flags {
	CHAOS_CONN_SYNACK = 1 << 0,	/* a SYN-ACK was seen */
	CHAOS_CONN_FIRST_BYTE = 1 << 1, /* the server has sent payload */
};

struct chaos_conn {
	__u64 syn_ns; /* CLOCK_MONOTONIC of the first SYN */
	__u32 isn;    /* its sequence number */
	__u32 series;
	__u32 flags; /* enum chaos_conn_flags */
	__u32 pad;
};
_Static_assert(sizeof(struct chaos_conn) == 24, "ABI");

/* Value of netns_endpoints, keyed by the inode number of a network namespace with hooks. */
struct chaos_netns {
	/* The endpoint of the whole namespace; CHAOS_ENDPOINT_OTHER: it depends on the address. */
	__u32 endpoint;
	/* The endpoint under which the kernel's drops and resets are reported. */
	__u32 report_endpoint;
};
_Static_assert(sizeof(struct chaos_netns) == 8, "ABI");

/* Key of drops (packets that the kernel dropped) and of resets (RSTs that its TCP sent). */
struct chaos_reason_key {
	__u32 endpoint; /* chaos_netns.report_endpoint */
	__u32 reason;	/* enum skb_drop_reason, enum sk_rst_reason of this kernel */
};
_Static_assert(sizeof(struct chaos_reason_key) == 8, "ABI");

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fault.h: one fault of an experiment, as it was written. Durations are in ns, points in time in ns
 * of run time. Each fault type has one file in this directory. The list of types is in
 * bpf/chaos_faults.h.
 */
#ifndef CHAOS_FAULT_H
#define CHAOS_FAULT_H

#include "inject/datapath/chaos_abi_user.h"
#include "lib/error.h"
#include "spec/options/ports.h"
#include "spec/options/ramp.h"
#include "spec/options/yaml.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* --- options of the fault types --------------------------------------------------------------- */

/*
 * p is the probability for each wire packet, in [0,1]. correlation, in [0,1), is how much the
 * result for a packet depends on that for the packet before it on the same edge. It does not change
 * p.
 */
struct probability {
	struct ramp p;
	double correlation;
};

/* A set of endpoints: given by name, or chosen at random with the seed of the experiment. */
struct endpoint_set {
	char **names;
	size_t n;
};

enum partition_kind {
	PARTITION_ISOLATE, /* group[0] from everyone else, named or not */
	PARTITION_HALVES,  /* group[0] from group[1] */
	PARTITION_GROUPS,  /* every group from every other */
	PARTITION_BRIDGE,  /* group[0] sees all; group[1] and group[2] do not see each other */
	PARTITION_MAJORITIES_RING, /* each endpoint sees a majority, no two the same one */
	PARTITION_SIMPLEX, /* packets from group[0] to group[1] are dropped, the way back is open */
};

struct partition {
	enum partition_kind kind;
	struct endpoint_set *groups;
	size_t n_groups;
	bool l2; /* ARP and neighbour discovery too, as with a cable that is pulled out */
};

enum loss_model {
	LOSS_RANDOM, /* probability */
	LOSS_BURST,  /* probability.p of all packets, in bursts of `burst` packets on average */
	/*
	 * Gilbert-Elliott: p and r are the probabilities to go from the good state to the bad one,
	 * and back. h and k are the shares of packets that are delivered in the bad and in the good
	 * state.
	 */
	LOSS_GEMODEL,
	LOSS_STATE, /* four states: p13 p31 p32 p23 p14 (Salsano et al.; netem's `loss state`) */
	LOSS_EVERY, /* each packet whose number on the edge is a multiple of `every` */
	LOSS_FIRST, /* the first `first` packets of an edge in each occurrence */
};

struct loss {
	enum loss_model model;
	struct probability probability;
	struct ramp burst; /* packets, above 1 */
	struct ramp p, r, h, k;
	struct ramp p13, p31, p32, p23, p14;
	uint32_t every, first;
};

enum distribution {
	DISTRIBUTION_UNIFORM, /* latency - jitter ... latency + jitter */
	DISTRIBUTION_NORMAL,  /* jitter is the standard deviation, also of the following */
	DISTRIBUTION_PARETO,
	DISTRIBUTION_PARETONORMAL,
	DISTRIBUTION_TABLE, /* table_file, in netem's .dist format */
};

struct delay {
	struct ramp latency_ns, jitter_ns;
	double correlation; /* [0,1): of a packet's jitter with that of the packet before it */
	enum distribution distribution;
	char *table_file;		       /* as written; relative to the experiment file */
	enum { ORDER_FREE, ORDER_KEEP } order; /* KEEP: a packet waits for those before it */
};

/* Only with a delay, which the chosen packets do not get. gap N: at most every Nth is chosen. */
struct reorder {
	struct probability probability;
	uint32_t gap; /* 0 and 1: any */
};

struct corrupt {
	struct probability probability;
	/*
	 * SILENT: a bit of the payload changes, and the checksum fits: the application gets it.
	 * DETECTED: the checksum is wrong.
	 */
	enum { CORRUPT_DETECTED, CORRUPT_SILENT } kind;
};

struct rate_limit {
	struct ramp bytes_per_s;
	uint64_t burst_bytes; /* may pass at once after a pause */
	uint64_t queue_bytes; /* 0: use queue_ns */
	int64_t queue_ns;     /* size of the queue, as the time that the rate needs for it */
};

enum reset_ends { RESET_BOTH, RESET_SENDER, RESET_RECEIVER };

struct reset {
	struct probability probability;
	enum { PER_CONNECTION, PER_PACKET } per; /* what the probability applies to */
	enum reset_ends ends; /* who gets the RST; the packet itself is dropped */
};

enum reject_kind { REJECT_PORT, REJECT_HOST, REJECT_NET, REJECT_PROHIBITED };

struct reject {
	struct probability probability;
	enum reject_kind kind; /* ICMP or ICMPv6 destination unreachable, code */
};

struct mtu {
	struct ramp bytes; /* IP packets longer than this are dropped */
	bool icmp; /* "fragmentation needed" or "packet too big" goes back; else a black hole */
};

struct duplicate {
	struct probability probability;
};

struct ecn {
	struct probability probability; /* ECN-capable packets are marked CE */
};

/*
 * Faults of processes, not of packets: the BPF programs do not know these types. Their numbers
 * follow those of CHAOS_FAULTS. X(NAME, key)
 */
#define PROCESS_FAULTS(X) \
	X(PAUSE, pause) X(KILL, kill) X(RESTART, restart) X(CLOCK, clock) X(DISK, disk)

enum process_fault_type {
	LAST_PACKET_FAULT = CHAOS_FAULT_TYPES - 1,
#define X(NAME, key) FAULT_##NAME,
	PROCESS_FAULTS(X) FAULT_TYPES,
#undef X
};

struct process_fault {
	char *name;	  /* only processes with this name; NULL: all */
	char *container;  /* only those of this container of a pod; NULL: all */
	bool delete_pods; /* in a cluster: the API server deletes the pods, nothing is killed */
	int64_t grace_ns; /* with delete_pods: how long they may take to end */
};

/* The wall clock of a lab node is ahead or behind, and runs faster or slower. */
struct clock_fault {
	int64_t ahead_ns, behind_ns;
	double fast, slow; /* [0,1) */
};

/* --- a fault ---------------------------------------------------------------------------------- */

enum tcp_flag_bits {
	TCP_FIN = 0x01,
	TCP_SYN = 0x02,
	TCP_RST = 0x04,
	TCP_PSH = 0x08,
	TCP_ACK = 0x10,
	TCP_URG = 0x20,
};

/* Requests in cleartext HTTP/1.1; what is empty matches all. */
struct http_match {
	bool set;
	char method[17];
	char path[201];	  /* at most one `*` */
	char header[121]; /* "Name" or "Name: value"; a `*` only at the end */
	double share;	  /* share of these requests; 0 = all */
};

/* Which packets of its edges a fault acts on. */
struct match {
	uint8_t proto;		     /* IPPROTO_*, 0 = any */
	uint8_t tcp_mask, tcp_flags; /* mask 0 = any */
	struct port_list ports;	     /* either side */
	struct port_list not_ports;  /* neither side */
	struct port_list sports, dports;
	/* The IP packet, header included; 0..65535 = any. */
	uint32_t length_lo, length_hi;
	int dscp; /* 0..63, -1 = any */
	enum match_state {
		MATCH_ANY,
		MATCH_NEW,
		MATCH_ESTABLISHED
	} state;	    /* TCP: with SYN alone, without SYN */
	double connections; /* share of the connections; 0 = all */
	uint64_t after;	    /* only what a TCP connection sends after so many bytes; 0 = all */
	bool existing;	    /* only connections that are open when the fault begins */
	uint32_t nth;	/* of the packets of an edge that match all above, each nth; 0, 1 = all */
	uint32_t first; /* of these, only the first so many of an occurrence; 0 = all */
	struct http_match http; /* only packets of such a request and its answer */
};

enum direction { DIRECTION_TO, DIRECTION_FROM, DIRECTION_BOTH };

struct flap {
	struct flap_time {
		int64_t lo_ns, hi_ns; /* 0: there is no flap */
	} down, up;
};

struct fault {
	char *name;	    /* unique; "fault-1" ... when not given */
	unsigned int types; /* bits of enum chaos_fault_type and process_fault_type */

	int64_t at_ns;
	int64_t for_ns;	    /* of one occurrence; -1 = to the end of the run */
	int64_t every_ns;   /* 0 = once */
	unsigned int times; /* occurrences; 0 with every = as often as fits */
	/* instead of every_ns: on and off in turn, for random times in the ranges */
	struct flap flap;

	struct endpoint_set from, to; /* empty = everyone; not with a partition */
	struct endpoint_set except;   /* packets from or to these are not touched */
	enum direction direction;
	struct match match;

	struct only_if {
		char *resource, *endpoint; /* NULL: always */
		enum { ONLY_LEADER, ONLY_HOLDER, ONLY_FOLLOWER } role;
		bool follow; /* the fault follows the role during an occurrence */
	} only_if;	     /* this endpoint must have this role when an occurrence begins */

	struct after {
		bool set;
		/* One of these events: */
		char *leader_change; /* resource */
		unsigned int writes;
		unsigned int packets; /* packets that match, on the fault's edges */
		struct match match;
		char *step;  /* of `steps` */
		char *fault; /* as fault__has_name() */
		int64_t after_start_ns, after_end_ns,
			wait_ns;   /* how long after it; -1: not given */
		int64_t within_ns; /* time from at_ns in which the event must come; 0: any time */
	} after;		   /* the fault begins after this event */

	int64_t ramp_ns; /* in this time each struct ramp goes from `from` to `to`; 0 = no ramp */

	/* Options; only those of the types in `types` are set. */
	struct partition partition;
	struct loss loss;
	struct delay delay;
	struct reorder reorder;
	struct duplicate duplicate;
	struct corrupt corrupt;
	struct rate_limit rate;
	struct reset reset;
	struct reject reject;
	struct mtu mtu;
	struct ecn ecn;
	struct process_fault process;
	struct clock_fault clock;
	enum { DISK_FULL, DISK_ERRORS } disk;
	void *own[FAULT_TYPES]; /* options of types that only their own file reads */

	struct pos pos;
	struct pos type_pos[FAULT_TYPES];
};

void fault__reset(struct fault *f); /* free what it owns and zero it */

/*
 * True if @name is the name of @f in the experiment file. A fault for a role becomes several
 * faults, which are called NAME-ENDPOINT.
 */
bool fault__has_name(const struct fault *f, const char *name);

/* The keys of the types: those of enum chaos_fault_type, then of enum process_fault_type. */
extern const char *const fault_keys[FAULT_TYPES];
extern const unsigned int fault_needs[CHAOS_FAULT_TYPES]; /* enum chaos_fault_needs */

/* All keys as "partition, duplicate, ... or delay"; writes @buf and returns it. */
const char *fault__list(char *buf, size_t size);
enum { FAULT_LIST_SIZE = 256 };

/* True if @f is a fault of processes. `to` then selects the processes. */
static inline bool fault__is_process(const struct fault *f)
{
	return f->types >> CHAOS_FAULT_TYPES;
}

/* The keys of its types, as ["loss", "delay"]. */
json_t *fault__types_json(const struct fault *f);

/* True if @m matches every packet. */
bool match__is_any(const struct match *m);

/* True if the fault is from one endpoint to itself: between its members. */
static inline bool fault__is_intra_endpoint(const struct fault *f)
{
	return f->from.n == 1 && f->to.n == 1 && f->from.names[0] && f->to.names[0] &&
	       !strcmp(f->from.names[0], f->to.names[0]);
}

/*
 * What @f does, in words on one line: "loss 1%, delay 100ms +-20ms normal; only tcp port 6379".
 * Writes @buf, cut at @size, and returns it.
 */
const char *fault__describe(const struct fault *f, char *buf, size_t size);

/*
 * Fill the kernel's rule for @f: all members of @ret except .fault. @file is the path of the
 * experiment file. If @f has a file with a distribution, it is relative to @file and is read here.
 * Then *@ret_table has delay.table_len values, which the caller frees. -EINVAL: the message begins
 * with file:line:column.
 */
int fault__compile(const struct fault *f, uint64_t seed, const char *file, struct chaos_rule *ret,
		   int16_t **ret_table, struct error *err);

/*
 * Writes the event after which @f begins to @buf: "another leader of redis", "the end of cut and
 * 2s". NULL: @f does not wait for an event.
 */
const char *fault__event(const struct fault *f, char *buf, size_t size);

/* The path of @table, which the experiment @file names. The caller frees it. */
char *fault__table_path(const char *file, const char *table);

#endif

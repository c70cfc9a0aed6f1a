/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fault.h: one parsed fault of an experiment. Durations are in ns, and timestamps in ns since the
 * start of the run. Each fault type has one file in this directory. The list of types is in
 * bpf/chaos_faults.h.
 */
#ifndef CHAOS_FAULT_H
#define CHAOS_FAULT_H

#include "lib/abi.h"
#include "lib/error.h"
#include "spec/options/ports.h"
#include "spec/options/ramp.h"
#include "spec/options/yaml.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* --- options of the fault types --------------------------------------------------------------- */

/*
 * p is the probability per wire packet, in [0,1]. correlation, in [0,1), is the dependence of a
 * packet's outcome on that of the previous packet on the same edge. It does not change p.
 */
struct probability {
	struct ramp p;
	double correlation;
};

/* A set of endpoints, given by name or sampled with the seed of the experiment. */
struct endpoint_set {
	char **names;
	size_t n;
	bool random; /* it was sampled */
};

enum partition_kind {
	PARTITION_ISOLATE,	   /* group[0] from everyone else, named or not */
	PARTITION_HALVES,	   /* group[0] from group[1] */
	PARTITION_GROUPS,	   /* every group from every other */
	PARTITION_BRIDGE,	   /* group[0] reaches all; group[1] and group[2] are cut off */
	PARTITION_MAJORITIES_RING, /* each endpoint reaches a different majority */
	PARTITION_SIMPLEX,	   /* drops from group[0] to group[1], but not the reverse */
};

struct partition {
	enum partition_kind kind;
	struct endpoint_set *groups;
	size_t n_groups;
	bool l2; /* also drops ARP and NDP, like an unplugged cable */
};

enum loss_model {
	LOSS_RANDOM, /* probability */
	LOSS_BURST,  /* probability.p of all packets, in bursts of `burst` packets on average */
	/*
	 * Gilbert-Elliott: p and r are the transition probabilities from the good state to the bad
	 * one and back. h and k are the delivery probabilities in the bad and in the good state.
	 */
	LOSS_GEMODEL,
	LOSS_STATE, /* four states: p13 p31 p32 p23 p14 (Salsano et al.; netem's `loss state`) */
	LOSS_EVERY, /* every `every`th packet of an edge */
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

/* Returns the expected fraction of packets that @l drops, at the worse end of a ramp; 0 for LOSS_FIRST. */
double loss__max_rate(const struct loss *l);

enum distribution {
	DISTRIBUTION_UNIFORM, /* latency - jitter ... latency + jitter */
	DISTRIBUTION_NORMAL,  /* jitter is the standard deviation, here and below */
	DISTRIBUTION_PARETO,
	DISTRIBUTION_PARETONORMAL,
	DISTRIBUTION_TABLE, /* table_file, in netem's .dist format */
};

struct delay {
	struct ramp latency_ns, jitter_ns;
	double correlation; /* [0,1): between the jitter of consecutive packets */
	enum distribution distribution;
	char *table_file;		       /* as written; relative to the experiment file */
	enum { ORDER_FREE, ORDER_KEEP } order; /* KEEP: jitter does not reorder packets */
};

/* The selected packets skip the fault's delay. With gap N, at most every Nth is selected. */
struct reorder {
	struct probability probability;
	uint32_t gap; /* 0 and 1: any */
};

struct corrupt {
	struct probability probability;
	/*
	 * SILENT: a payload bit is flipped and the checksum is fixed, so the application receives
	 * the data. DETECTED: the checksum is left invalid.
	 */
	enum { CORRUPT_DETECTED, CORRUPT_SILENT } kind;
};

struct rate_limit {
	struct ramp bytes_per_s;
	uint64_t burst_bytes; /* size of the token bucket */
	uint64_t queue_bytes; /* 0: use queue_ns */
	int64_t queue_ns;     /* queue limit, as the maximum queueing delay */
	enum { RATE_PER_PAIR, RATE_PER_SENDER } per;
};

enum reset_ends { RESET_BOTH, RESET_SENDER, RESET_RECEIVER };

struct reset {
	struct probability probability;
	enum { PER_CONNECTION, PER_PACKET } per; /* what the probability applies to */
	enum reset_ends ends; /* who receives the RST; the packet itself is dropped */
};

enum reject_kind { REJECT_PORT, REJECT_HOST, REJECT_NET, REJECT_PROHIBITED };

struct reject {
	struct probability probability;
	enum reject_kind kind; /* code of the ICMP or ICMPv6 destination unreachable */
};

struct mtu {
	struct ramp bytes; /* IP packets longer than this are dropped */
	bool icmp; /* send "fragmentation needed" or "packet too big"; otherwise a black hole */
};

struct duplicate {
	struct probability probability;
};

struct ecn {
	struct probability probability; /* ECN-capable packets are marked CE */
};

/*
 * Process faults, as X(NAME, key). The BPF programs do not know these types. Their numbers follow
 * those of CHAOS_FAULTS.
 */
#define PROCESS_FAULTS(X) \
	X(PAUSE, pause)   \
	X(KILL, kill) X(RESTART, restart) X(CLOCK, clock) X(DISK, disk) X(COMMAND, command)

enum process_fault_type {
	LAST_PACKET_FAULT = CHAOS_FAULT_TYPES - 1,
#define X(NAME, key) FAULT_##NAME,
	PROCESS_FAULTS(X) FAULT_TYPES,
#undef X
};

struct process_fault {
	char *name;	  /* only processes with this name; NULL: all */
	char *container;  /* only those of this container of a pod; NULL: all */
	bool delete_pods; /* in a cluster: delete the pods through the API instead */
	int64_t grace_ns; /* with delete_pods: the termination grace period */
};

/* The offset and drift of a lab node's wall clock. */
struct clock_fault {
	int64_t ahead_ns, behind_ns;
	double fast, slow; /* [0,1) */
};

struct disk_fault {
	enum { DISK_FULL, DISK_ERRORS, DISK_SLOW } state;
	int64_t latency_ns; /* of DISK_SLOW */
};

/* An operator's action. */
struct command_fault {
	char *line; /* a template; NULL in other faults */
	bool sh;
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

/* Matches cleartext HTTP/1.1 requests. An empty field matches everything. */
struct http_match {
	bool set;
	char method[17];
	char path[201];	  /* at most one `*` */
	char header[121]; /* "Name" or "Name: value"; a `*` only at the end */
	double ratio;	  /* fraction of these requests; 0 = all */
};

/* The packets on its edges that a fault applies to. */
struct match {
	uint8_t proto;		     /* IPPROTO_*, 0 = any */
	uint8_t tcp_mask, tcp_flags; /* mask 0 = any */
	struct port_list ports;	     /* either side */
	struct port_list not_ports;  /* neither side */
	struct port_list sports, dports;
	/* Length of the IP packet, including the header; 0..65535 = any. */
	uint32_t length_lo, length_hi;
	int dscp; /* 0..63, -1 = any */
	enum match_state {
		MATCH_ANY,
		MATCH_NEW,
		MATCH_ESTABLISHED
	} state;		/* TCP: NEW is SYN without ACK, ESTABLISHED is no SYN */
	double connections;	/* fraction of the connections; 0 = all */
	uint64_t after;		/* only after this many bytes of a TCP connection; 0 = all */
	bool existing;		/* only connections that are open when the fault starts */
	uint32_t nth;		/* every nth packet of an edge that matches the above; 0, 1 = all */
	uint32_t first;		/* of these, only the first N per occurrence; 0 = all */
	struct http_match http; /* only packets of such a request and its response */
	char sni[254];		/* only TLS connections to this name, in lower case; "" = all */
};

enum direction { DIRECTION_TO, DIRECTION_FROM, DIRECTION_BOTH };

struct flap {
	struct flap_time {
		int64_t lo_ns, hi_ns; /* 0: no flapping */
	} down, up;
};

struct fault {
	char *name;	    /* unique; "fault-1" ... when not given */
	unsigned int types; /* bits of enum chaos_fault_type and process_fault_type */

	int64_t at_ns;
	int64_t for_ns;	    /* duration of one occurrence; -1 = until the end of the run */
	int64_t every_ns;   /* 0 = once */
	unsigned int times; /* number of occurrences; 0 with every_ns = unlimited */
	/*
	 * A repeating fault with random sets is expanded into NAME-SAMPLE for each distinct sample.
	 * These are the occurrences that drew this sample, from 0 and in order; none: all.
	 */
	unsigned int *occurrences;
	size_t n_occurrences;
	char *unsampled_name; /* without -SAMPLE; NULL if there is none */
	/* Instead of every_ns: alternates between active and inactive for random durations. */
	struct flap flap;

	struct endpoint_set from, to; /* empty = any; unused for a partition */
	struct endpoint_set except;   /* packets from or to these are exempt */
	enum direction direction;
	bool internal; /* "any" includes the members of the other side */
	struct match match;

	struct only_if {
		char *resource, *endpoint; /* NULL: always */
		/* ONLY_ROLELESS, not in files: it responds, and has no role while others follow. */
		enum { ONLY_LEADER, ONLY_HOLDER, ONLY_FOLLOWER, ONLY_ROLELESS } role;
		bool follow;  /* the fault follows the role during an occurrence */
		bool or_last; /* while there is no leader, the last one counts */
	} only_if;	      /* the endpoint must have this role when an occurrence starts */

	struct after {
		bool set;
		/* One of these events: */
		char *leader_change; /* resource */
		unsigned int writes;
		unsigned int packets; /* matching packets on the fault's edges */
		struct match match;
		char *step;  /* a name in `steps` */
		char *fault; /* matched by fault__has_name() */
		int64_t after_start_ns, after_end_ns,
			wait_ns;   /* delay after the event; -1: not given */
		int64_t within_ns; /* timeout for the event, from at_ns; 0: none */
	} after;		   /* the event that triggers the fault */

	int64_t ramp_ns; /* duration of all ramps; 0 = no ramp */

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
	struct disk_fault disk;
	struct command_fault command;
	void *private_options[FAULT_TYPES]; /* of types with fault_type.size */

	struct pos pos;
	struct pos type_pos[FAULT_TYPES];
};

void fault__reset(struct fault *f); /* frees the members and zeroes the struct */

/*
 * True if @name is the name of @f in the experiment file. A fault that targets a role is expanded
 * to several faults named NAME-ENDPOINT.
 */
bool fault__has_name(const struct fault *f, const char *name);
/*
 * A fault on a role is expanded into NAME-ENDPOINT for each endpoint, and one on a random follower
 * into NAME-follower-of-LEADER. Either may be followed by -SAMPLE. Returns the length of NAME.
 */
#define FOLLOWER_OF "follower-of-"
size_t fault__base_name_length(const struct fault *f);

/* In the name of the second fault of an HTTPChaos. */
#define FAULT_OUTGOING "-outgoing"

/* The keys of the types: those of enum chaos_fault_type, then of enum process_fault_type. */
extern const char *const fault_keys[FAULT_TYPES];
extern const unsigned int fault_needs[CHAOS_FAULT_TYPES]; /* enum chaos_fault_needs */

/* The closest alternatives to an HTTP error response, for error messages. */
#define FAULT_NO_RESPONSES \
	"`reset` (the request fails at once) or `delay` (it times out) with an `http` match: chaos acts on packets and does not rewrite responses, so only a proxy or the server can send a 503"

/* Writes all keys as "partition, duplicate, ... or delay" to @buf and returns @buf. */
const char *fault__list(char *buf, size_t size);
enum { FAULT_LIST_SIZE = 256 };

/* True if @f is a process fault. `to` then selects the processes. */
static inline bool fault__is_process(const struct fault *f)
{
	return f->types >> CHAOS_FAULT_TYPES;
}

static inline bool fault__is_kill(const struct fault *f)
{
	return f->types >> FAULT_KILL & 1;
}

/* True if @f is a kill for which the experiment gives no end, so that nothing is restarted. */
static inline bool fault__is_permanent_kill(const struct fault *f)
{
	return fault__is_kill(f) && f->for_ns < 0 && !f->flap.down.hi_ns && !f->after.step;
}

/* True if @f fails or delays fsync() and similar calls. */
static inline bool fault__affects_syncs(const struct fault *f)
{
	return f->types >> FAULT_DISK & 1 && f->disk.state != DISK_FULL;
}

/* The keys of the fault's types, e.g. ["loss", "delay"]. */
json_t *fault__types_json(const struct fault *f);

/* True if @m matches every packet. */
bool match__is_any(const struct match *m);

/* True if the fault is from an endpoint to itself, which means between its members. */
static inline bool fault__is_intra_endpoint(const struct fault *f)
{
	return f->from.n == 1 && f->to.n == 1 && f->from.names[0] && f->to.names[0] &&
	       !strcmp(f->from.names[0], f->to.names[0]);
}

/*
 * Describes @f in one line: "loss 1%, delay 100ms +-20ms normal; only tcp port 6379". Returns @buf,
 * truncated to @size.
 */
const char *fault__describe(const struct fault *f, char *buf, size_t size);

/*
 * Compiles @f to the kernel's rule, setting all members of @ret except .fault. @file is the path of
 * the experiment file. A distribution table is read here, relative to @file; *@ret_table then has
 * delay.table_len values, which the caller frees. Returns -EINVAL with a message that starts with
 * file:line:column.
 */
int fault__compile(const struct fault *f, uint64_t seed, const char *file, struct chaos_rule *ret,
		   int16_t **ret_table, struct error *err);

/*
 * Describes the event that triggers @f in @buf: "a leader change of redis", "the end of cut and
 * 2s". Returns @buf, or NULL if @f has no trigger.
 */
const char *fault__describe_trigger(const struct fault *f, char *buf, size_t size);

/* Resolves @table relative to the experiment @file. The caller frees the result. */
char *fault__table_path(const char *file, const char *table);
/*
 * The path of the copy of @table in a run directory, which never leads out of it. Returns NULL for
 * an absolute path, which is not copied. The caller frees the result.
 */
char *fault__table_copy_path(const char *table);

#endif

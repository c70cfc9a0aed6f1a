/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * history.h: a recorded run in plain arrays: the validated contents of events.jsonl
 * (record/events.h). Nothing is computed except the order: each array is sorted as its comment
 * says. The "run" event declares all names that appear.
 *
 * Nodes, resources, workloads and faults are indexes into the arrays of struct history. Times are
 * in ns of run time, within +-HISTORY_T_MAX, so that differences never overflow. The history owns
 * all strings.
 */
#ifndef CHAOS_RECORD_HISTORY_H
#define CHAOS_RECORD_HISTORY_H

#include "lib/error.h"

#include "lib/algo/hash.h"
#include "lib/algo/hist.h"
#include "lib/hits.h"
#include "lib/window.h"
#include "record/impairment.h"
#include "systems/cause.h"
#include "systems/consumer.h"
#include "systems/purpose.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define HISTORY_NONE INT64_MIN		    /* a number that was not measured */
#define HISTORY_NEVER INT64_MAX		    /* the time until something that did not happen */
#define HISTORY_T_MAX 1000000000000000000LL /* 31 years */
#define HISTORY_N_MAX 1000000000000000LL    /* for counters, and for the absolute value of values */
#define HISTORY_KEY_MAX 1000000		    /* the highest key of a workload */
#define HISTORY_KEY_NONE (-1)		    /* an attempt without a key */
#define HISTORY_BINS_MAX 1000000	    /* bins per event */
#define HISTORY_WINDOWS_MAX 1000000	/* per fault: enough for millisecond flapping over hours */
#define HISTORY_BIN_MAX 1000000000000LL /* maximum count per bin, so that sums cannot overflow */
#define HISTORY_OTHER (-1)		/* the end of an edge that is not a node: any other peer */

struct history_names {
	const char **v;
	size_t n;
};

struct history_nodes {
	int *v; /* indexes of nodes */
	size_t n;
};

struct history_edge {
	int from, to; /* node or HISTORY_OTHER */
};

/* A cluster node that took part in the run. A single-host run has no hosts. */
struct history_host {
	const char *name;
	const char *kernel, *mechanism; /* or NULL */
	/* its clock minus the reference is offset +- epsilon; HISTORY_NONE: unknown */
	int64_t offset_ns, epsilon_ns;
	bool corrected; /* its timestamps do not contain the offset */
	/*
	 * bound on the error of its timestamps, relative to the midpoint of all clocks; 0: unknown
	 */
	int64_t error_ns;
	struct history_segment {
		int64_t from_ns, to_ns;
		const char *status; /* NULL: the record has no end event */
		bool took_over;	    /* the faults stayed active since the previous segment */
	} * segments;
	size_t n_segments;
};
#define HISTORY_NO_HOST (-1)

/* A host that took part, but whose record is missing. */
struct history_missing {
	const char *node, *reason;
};

/*
 * One network namespace of an endpoint, such as a pod. It has its own node index, unless it is the
 * endpoint's only instance.
 */
struct history_instance {
	int node, endpoint;
};

/* An address that a node had at some time. */
struct history_address {
	int node;
	const char *ip;
};

/* An instance appeared or disappeared on a host. Sorted by (node, t_ns). */
struct history_presence {
	int64_t t_ns;
	int node, host;
	bool joined;
};

/* One execution of the command of a fault. */
struct history_action {
	int node, host; /* host may be HISTORY_NO_HOST */
	struct window ran;
	const char *command;
	const char *error;  /* NULL: it succeeded */
	const char *output; /* its last lines, or NULL */
};

struct history_fault {
	const char *name;
	const char *mechanism;	    /* may be NULL */
	struct history_names types; /* "partition", "loss" ... */
	bool partition;		    /* or a loss or a reject of 100 %, which has no sides */
	bool command;		    /* an operator's action, which runs in @processes_of */
	bool slow_disk, pause, clock;
	bool kill;		/* or a restart */
	bool permanent;		/* a kill after which nothing is restarted, so its end is no heal */
	bool severe;		/* a delay or a loss that may look like a partition */
	bool mild;		/* a service normally works under it, as under a short delay */
	bool filtered;		/* it affects only the packets that its `match` selects */
	struct windows windows; /* as planned */
	struct history_edge *edges;
	size_t n_edges;
	struct history_nodes *sides; /* of a partition */
	size_t n_sides;
	struct history_nodes processes_of; /* nodes whose processes the fault affects */
	const char
		*process; /* the only processes or container of theirs that it affects, or NULL */
	const char *waits_for;	/* description of the event that triggers it, or NULL */
	const char *match;	/* description of the packets that it affects, or NULL */
	const char *written_as; /* the fault in the experiment file that it is part of, or NULL */
	struct windows actual;	/* as recorded; the last one may end with the record */
	struct windows certain; /* the parts of @actual in which all hosts had it armed */
	struct windows vacant;	/* as planned, but no endpoint was known to have the role */
	bool uncleared;		/* the last window was never cleared */
	bool skipped;		/* a task's result caused its step to be skipped */
	struct history_action *actions; /* in file order */
	size_t n_actions;
};

/* Returns whether @f may put a server out of service. A slow disk is a delay, and does not. */
static inline bool history_fault__is_outage(const struct history_fault *f)
{
	return f->partition || (f->processes_of.n && !f->slow_disk);
}

/* Returns whether @f acts on the packets from the node @from to the node @to. */
static inline bool history_fault__has_edge(const struct history_fault *f, int from, int to)
{
	for (const struct history_edge *e = f->edges; e < f->edges + f->n_edges; e++)
		if ((e->from == from || e->from == HISTORY_OTHER) &&
		    (e->to == to || e->to == HISTORY_OTHER))
			return true;
	return false;
}

struct history_resource {
	const char *name, *system;
	struct history_nodes nodes;
	struct history_nodes by_address; /* those of @nodes whose probes cross the network */
	int64_t every_ns;		 /* > 0 */
	int64_t partition;		 /* of a topic, or HISTORY_NONE */
	bool metadata; /* its leader acknowledges no operations, as Kafka's controller */
};

struct history_workload {
	const char *name, *system, *check;
	struct history_nodes nodes;
	struct history_names unrelated; /* the resources of its system that it does not use */
	bool is_set;	       /* the check is `set`, or `log`, whose producers add to a set */
	bool routes;	       /* a client may send to another server than its own or its target */
	bool names_servers;    /* an operation has a `server` */
	int via;	       /* with @routes: the node that all requests name, or -1 */
	bool writes;	       /* its HTTP requests have a method that may change the state */
	bool opaque;	       /* nothing shows whether its requests change the state */
	const char *method;    /* of those requests, or NULL */
	const char *path;      /* in their URL, or NULL */
	bool wants_rejections; /* it expects only statuses of errors */
	bool names_refusals;   /* its custom system has the pattern `not_leader` */
	bool ordered;	       /* a queue that must be FIFO */
	bool closed;  /* closed loop: a client waits for the response, then for its think time */
	bool poisson; /* open loop with random arrivals */
	int64_t clients, timeout_ns, think_ns; /* HISTORY_NONE if not recorded */
	int64_t warm_up_ns;	  /* if the run has not awaited its servers, or HISTORY_NONE */
	int64_t total;		  /* of the accounts of a bank, or HISTORY_NONE */
	double rate_per_s, reads; /* -1 if not recorded */
	const char *retry;	  /* the policy: "none", "immediate" ... or NULL */
	/* the endpoint that all clients send to; HISTORY_OTHER: each client uses its own */
	int target;
	bool has_read_replica; /* its reads go to another server than its writes */
	bool changing;	       /* replicas were still changing when the final reads ended */
	bool partial; /* a host stopped reading early, without knowing the other replicas */
	/* When it generates load; the end may be HISTORY_T_MAX. Of a command: as it reported. */
	struct window active;
	struct history_command {
		bool exists;	    /* the workload is a program of the user */
		bool reports;	    /* it was told to write its results to a file */
		bool interrupted;   /* by chaos, because it timed out */
		int64_t status;	    /* 128 + N for signal N; HISTORY_NONE: it has not exited */
		const char *signal; /* or NULL */
		const char *last;   /* the last line of its output, or NULL */
		bool tests;	  /* its operations are test cases, which have no usual duration */
		bool junit;	  /* they are from JUnit XML, so their times are estimates */
		bool full_load;	  /* it is known not to have ramped down at its end */
		bool too_long;	  /* an operation was older than the command */
		bool buffered;	  /* its lines were read long after their operations */
		bool overwritten; /* some of its results may not have been read */
		bool unreported;  /* k6 may have left out gRPC calls */
		int64_t exceptions;	 /* of a script of k6 */
		int64_t malformed;	 /* lines of its results that could not be parsed */
		int64_t unfinished;	 /* iterations that k6 gave up at its end */
		int64_t exit_ns;	 /* if it has exited */
		struct window scheduled; /* by `at` and `for`, if it has exited */
	} command;
};

/* A setting with which the clients of a workload ran at one node. In file order. */
struct history_setting {
	int workload, node;
	const char *name, *value;
	const char *source; /* "file", "server" or "driver" */
};

/* A health probe: a request that is repeated to check whether a service works. */
struct history_probe {
	const char *name;
	struct history_nodes nodes; /* where it runs; empty: on the host that runs chaos */
	int64_t failures;	    /* failure threshold: consecutive failures */
	int64_t successes;	    /* success threshold; 0: it passes unless it has failed */
	int64_t until_ns;	    /* when it stops */
	int64_t every_ns;	    /* 0: not recorded */
	enum probe_purpose purpose;
	int64_t within_ns; /* of PURPOSE_WITHIN */
};

/* Sorted by (probe, node, t_ns). */
struct history_probe_result {
	int64_t t_ns, send_ns;
	int64_t age_ns;	   /* of the data at @send_ns, or 0 */
	int probe, node;   /* node: HISTORY_OTHER for the host that runs chaos */
	enum cause cause;  /* CAUSE_NONE: success */
	int status;	   /* of HTTP; 0: none */
	const char *error; /* human-readable; NULL: success */
	bool abandoned;	   /* the probe was stopped before this request had timed out */
	bool has_later;	   /* in a phase: the run has a later result at this node */
	bool after_gap;	   /* in a phase: the previous result was outside of it */
};

enum role { ROLE_NONE, ROLE_FOLLOWER, ROLE_CANDIDATE, ROLE_LEADER, ROLE_ERROR };
extern const char *const history_role_names[ROLE_ERROR + 1];
const char *role__name(enum role r);

/* Sorted by (resource, node, send_ns). */
struct history_role {
	int resource, node, host; /* host may be HISTORY_NO_HOST */
	int64_t send_ns, recv_ns; /* send <= recv */
	int64_t epoch;		  /* or HISTORY_NONE */
	enum role role;
	enum cause cause;   /* of ROLE_ERROR, else CAUSE_NONE */
	bool claim;	    /* never with ROLE_ERROR */
	bool unmatched;	    /* no pattern of a custom system has matched the response */
	uint16_t status;    /* of that response, if it is HTTP; or 0 */
	int in_sync;	    /* replicas, including the leader; 0: none, or not known */
	const char *leader; /* the leader that this node reports, or NULL */
	const char *error;  /* or NULL */
};

/*
 * OP_ADD covers all operations that modify state; the verb has the details. OP_REQUEST is an HTTP
 * request with an unknown effect. It counts towards availability, never as a write.
 */
enum op_kind { OP_ADD, OP_READ, OP_REQUEST };
enum op_verb {
	VERB_ADD,  /* to a set */
	VERB_READ, /* of a set: a membership test; of other objects: their value */
	VERB_WRITE,
	VERB_CAS,
	VERB_INC,
	VERB_PUSH,
	VERB_POP,
	VERB_ACQUIRE,
	VERB_RELEASE,
	VERB_USE,      /* write to the resource that a lock protects: the value is the token */
	VERB_RENEW,    /* the lease of a lock: the value is that of its acquire */
	VERB_TRANSFER, /* between accounts: the value is the amount */
	VERB_REQUEST,
	VERB_COUNT
};
enum op_outcome { OP_OK, OP_FAIL, OP_UNKNOWN };

/*
 * One operation (a logical request) with all its attempts, or a single attempt; see attempts.h.
 * invoke_ns is when the first attempt was sent, return_ns when the last one completed.
 */
struct history_op {
	int64_t scheduled_ns;
	int64_t invoke_ns; /* HISTORY_NONE: never sent */
	int64_t return_ns; /* >= invoke_ns */
	/* duration of the attempt that gave the result; HISTORY_NONE: never sent */
	int64_t attempt_ns;
	/* HISTORY_NONE: a read before anything was acknowledged, or no value */
	int64_t value;
	/*
	 * CAS: the expected value; ACQUIRE: the token; USE: its sequence number; READ of a bank: the total; else HISTORY_NONE
	 */
	int64_t aux;
	int64_t lease_ns;   /* VERB_ACQUIRE and VERB_RENEW, or HISTORY_NONE */
	int64_t request_id; /* unique in its workload; HISTORY_NONE: only one attempt */
	const char *error;  /* or NULL */
	const char
		*server; /* that responded, by the name in history_role.leader; NULL: not known */
	int workload, client, node;
	int host;      /* or HISTORY_NO_HOST */
	int key;       /* from 0, or HISTORY_KEY_NONE */
	int attempts;  /* number of attempts that were sent */
	int attempt;   /* of an attempt: its number within the operation, from 0 */
	int status;    /* HTTP status, or 0 */
	int partition; /* of a topic, if @has_partition */
	enum op_kind kind;
	enum op_verb verb;
	enum op_outcome outcome;
	enum cause cause; /* CAUSE_NONE if and only if OP_OK */
	bool found;	  /* of a successful read: the value was present */
	bool unframed;	  /* a truncated response would have looked complete */
	bool has_partition;
	bool new_conn; /* of an attempt: it opened a new connection */
	bool resent;   /* the client library has retried it internally */
	bool merged;   /* an operation merged from several attempts, which are stored too */
};

/* Returns the time from the first attempt of @o to the end of its last, or HISTORY_NONE. */
static inline int64_t history_op__service_time(const struct history_op *o)
{
	return o->invoke_ns == HISTORY_NONE ? HISTORY_NONE : o->return_ns - o->invoke_ns;
}

/*
 * Returns whether @o is an OP_ADD whose success changes the data. A renewal may only reset a timer
 * in the leader's memory, as in etcd and Consul.
 */
static inline bool history_op__changes_data(const struct history_op *o)
{
	return o->kind == OP_ADD && o->verb != VERB_RENEW;
}

/* Packed storage for operations; see history_ops.c. */
struct history_ops {
	struct packed_op *v;
	struct history_op *templates;
	struct hash_index index; /* of @templates */
	size_t n, n_templates;
	size_t capacity; /* of @v */
	const char *dir; /* directory for the spill file; NULL: stay in memory */
	int fd;
	bool mapped; /* @v is mapped from the spill file */
};

/* An inclusive range of values. The ranges of a final read are sorted and disjoint. */
struct history_range {
	int64_t first, last;
};

/* A final read. In file order. */
struct history_final {
	int64_t t_ns;
	int workload, node;
	bool ok;
	struct history_range *ranges;
	size_t n_ranges;
	bool shares_ranges; /* an earlier read had the same values, and owns @ranges */
	struct history_range *duplicates; /* the values that it has more than once */
	size_t n_duplicates;
	int64_t *
		sequence; /* of registers: by key, -1 for none; of a queue: what it popped, in order */
	size_t n_sequence;
	bool has_invalid;   /* it has elements that are no values */
	const char *hidden; /* why the server may have more values than it showed, or NULL */
	struct history_range *hidden_after; /* each hidden value was stored after one of these */
	size_t n_hidden_after;
	int64_t checksum;   /* of the balances of a bank, or HISTORY_NONE */
	bool no_replica;    /* it failed because the node is gone, or rejects reads */
	bool indeterminate; /* it failed with a pop that may have removed a value */
	bool popped;	    /* @ranges is only the part of a queue that @host has popped */
	int host;
	int64_t from_ns; /* when it began, if other hosts may have used its queue; or HISTORY_NONE */
	int64_t attempt; /* the last attempt of each node counts */
	const char *error;
};

/* The consumers of a log. They do not count as a workload here, because they have no operations. */
struct history_consumers {
	const char *name;
	int workload;	 /* the producers */
	bool group;	 /* they share the messages; otherwise each must receive all */
	bool ordered;	 /* they must receive each partition in order */
	bool sequential; /* a message that they have passed is not delivered later */
};

enum consumer_event {
	CONSUMER_STARTED,
	CONSUMER_ASSIGNED,
	CONSUMER_RECEIVED,
	CONSUMER_FAILED,
	CONSUMER_STOPPED,
	CONSUMER_RESET,
	CONSUMER_AT_END,
};

/* Sorted by time. */
struct history_consumer_event {
	int64_t t_ns;
	int64_t offset, value; /* of CONSUMER_RECEIVED */
	const char *error;     /* of CONSUMER_FAILED */
	int consumers, node;
	int host; /* whose clock the time is from, or HISTORY_NO_HOST */
	uint16_t partition;
	uint8_t client;
	bool drained; /* of CONSUMER_STOPPED */
	enum consumer_event kind;
};

/* How far a replica lagged behind the acknowledged writes to a set. In file order. */
struct history_replica_sample {
	bool uneven;  /* an old write was found, and was missing again, as with several servers */
	bool skipped; /* it was assumed to have some writes that were not read */
	int audited;  /* the writes that were read in case they arrive out of order */
	int64_t t_ns;
	int workload, node;
	int64_t has_until_ns; /* it had all writes that were acknowledged before this */
	/* it knew the writes of all hosts until then; HISTORY_NONE: only those of its own */
	int64_t known_until_ns;
	/* at lacked_ns it lacked one that was acknowledged at lacks_from_ns; or HISTORY_NONE */
	int64_t lacks_from_ns, lacked_ns;
	int64_t lacks;				/* the value of that write, or HISTORY_NONE */
	int64_t also_lacks, also_lacks_from_ns; /* likewise for a later write */
	int64_t found; /* a value that it had, whose write got no response; or HISTORY_NONE */
	int64_t reads; /* since the previous sample, or HISTORY_NONE */
};

/* A time in which clients of a workload could not run. */
struct history_stall {
	int workload;
	struct window during;
};

enum traffic_count {
	TRAFFIC_RX_PACKETS,
	TRAFFIC_RX_BYTES,
	TRAFFIC_TX_PACKETS,
	TRAFFIC_TX_BYTES,
	TRAFFIC_RX_SYN,
	TRAFFIC_TX_SYN,
	TRAFFIC_RX_RST,
	TRAFFIC_TX_RST,
	TRAFFIC_DROPPED,
	TRAFFIC_COUNT
};
extern const char *const history_traffic_names[TRAFFIC_COUNT];

/* Sorted by (node, t_ns). */
struct history_traffic {
	int node;
	int64_t t_ns, bin_ns; /* the bin (t_ns - bin_ns, t_ns] */
	int64_t counts[TRAFFIC_COUNT];
};

/* The counters between a client and a service, with their names in events.jsonl. */
#define HISTORY_BINS(X)                            \
	X(PACKETS, "packets")                      \
	X(BYTES, "bytes")                          \
	X(REPLY_PACKETS, "back_packets")           \
	X(REPLY_BYTES, "back_bytes")               \
	X(SYN, "syn")                              \
	X(SYN_RETRANSMITS, "syn_again")            \
	X(SYNACK, "synack")                        \
	X(RST, "rst")                              \
	X(REPLY_RST, "back_rst")                   \
	X(FIN, "fin")                              \
	X(REPLY_FIN, "back_fin")                   \
	X(RETRANSMITS, "retransmits")              \
	X(REPLY_RETRANSMITS, "back_retransmits")   \
	X(OPENED, "opened")                        \
	X(CLOSED, "closed")                        \
	X(DROPPED, "dropped")                      \
	X(CONNECT_US, "connect_us")                \
	X(CONNECT_N, "connect_n")                  \
	X(FIRST_BYTE_US, "first_byte_us")          \
	X(FIRST_BYTE_N, "first_byte_n")            \
	X(RTT_US, "rtt_us")                        \
	X(RTT_N, "rtt_n")                          \
	X(DATA_PACKETS, "data_packets")            \
	X(REPLY_DATA_PACKETS, "back_data_packets") \
	X(SYN_IPV6, "syn_ipv6")                    \
	X(GETS, "gets")                            \
	X(SAME_URL_MAX, "same_url_max")            \
	X(IDENTICAL_MAX, "identical_max")

enum bins_count {
#define X(count, name) BINS_##count,
	HISTORY_BINS(X) BINS_COUNT
#undef X
};
extern const char *const history_bins_names[BINS_COUNT];

/* Traffic between a client and a service. Sorted by (server, port, proto, start_ns). */
struct history_bins {
	int client, server; /* nodes or HISTORY_OTHER */
	int proto, port;    /* IP protocol: 6 is TCP; port 0: no port */
	int64_t start_ns, bin_ns;
	size_t n;
	int64_t *counts[BINS_COUNT]; /* n counts each; NULL: all 0 */
};

/* The accept queue of a listening socket. Sorted by (node, port, t_ns). */
struct history_listen {
	int64_t t_ns, queue, backlog; /* backlog: HISTORY_NONE if not recorded */
	int64_t overflows, drops;     /* of this queue since the start, or HISTORY_NONE */
	int node, port;
};

/* Packets that the kernel itself dropped, or RSTs that it sent, for one reason. In file order. */
struct history_reason_count {
	int64_t t_ns, from_ns;
	int node; /* or HISTORY_OTHER: unknown */
	const char *reason;
	int64_t packets;
};

struct history_edge_hits {
	struct history_edge edge;
	int64_t matched, matched_bytes, dropped;
	int64_t tls, http2; /* packets that an HTTP match could not read, or HISTORY_NONE */
	int64_t first_hit_ns, last_hit_ns; /* or HISTORY_NONE */
};

enum fault_event { FAULT_ARMED, FAULT_FIRST_HIT, FAULT_CLEARED };

/* Sorted by time. */
struct history_fault_event {
	int64_t t_ns;
	int fault;
	int64_t occurrence;
	enum fault_event event;
	/* FAULT_CLEARED: totals since the start of the run; HISTORY_NONE: not applicable */
	int64_t hits[HITS], syncs, had_pods;
	int64_t last_armed_ns, first_cleared_ns; /* HISTORY_NONE: all hosts did so at once */
	struct history_edge_hits *edges;
	size_t n_edges;
};

/* Sorted by time. */
struct history_gap {
	int resource, node;
	int64_t from_ns, to_ns; /* from <= to */
};

/* One node saw VRRP advertisements from one sender. In file order. */
struct history_sender {
	int resource, node;
	const char *source; /* "SOURCE (MAC)" */
	int64_t vrid, family, interval_ns;
	int64_t from_ns, to_ns; /* from <= to */
	bool stopped;		/* false: a later event with the same from_ns may have its end */
};

/* An address was announced with a different MAC than before. In file order. */
struct history_garp {
	int resource, node;
	int64_t t_ns;
	const char *address, *mac;
	const char *previous_mac; /* NULL for the first announcement */
};

struct history_phase {
	int64_t t_ns;
	const char *phase;
};

struct history_node_event {
	int64_t t_ns;
	int node, host; /* host is set only for "server_exit", and may be HISTORY_NO_HOST */
	const char *event, *command, *status; /* command and status may be NULL */
	const char *output_tail;	      /* last lines of its output, or NULL */
	/* "server_exit": the fault that terminated it; NULL: it exited by itself */
	const char *fault;
	bool status_unknown; /* also if @may_be_client: its status says nothing about a server */
	bool may_be_client;
};

/* A line of a log. Sorted by time. */
struct history_log {
	int64_t t_ns;
	const char *source;
	const char *text; /* NULL: the event only counts omitted lines */
	int node, omitted;
};

struct history_note {
	int64_t t_ns;
	const char *level, *text; /* "info", "warning", "error"; a guard that fired is an error */
};

#define HISTORY_NO_FAULT (-1)

/* chaos did not do what the experiment says. Sorted by from_ns. */
struct history_impairment {
	enum impairment_kind kind;
	int fault;		/* HISTORY_NO_FAULT: it concerns all faults, or none */
	int64_t from_ns, to_ns; /* from <= to */
	int64_t packets;	/* or HISTORY_NONE */
	const char *text;	/* for the user; it names the fault */
};

struct history_end {
	bool present; /* false: the run crashed or is still running */
	int64_t t_ns;
	/* "complete", "interrupted", "failed", "aborted"; "crashed" if not present */
	const char *status;
	const char *reason; /* or NULL */
	bool restored;
	int64_t events, lost_events, probe_gaps; /* HISTORY_NONE if not recorded */
	int64_t late_bins, unnamed_flows;	 /* HISTORY_NONE if not recorded */
	/* longest scheduling delay of a probe; HISTORY_NONE if not recorded */
	int64_t sched_delay_ns;
};

struct history {
	/* the "run" event */
	unsigned int version; /* of the format */
	json_t *seed;	      /* integer as recorded, or null */
	/* NULL if not recorded */
	const char *name, *description, *cure, *run_id, *kernel, *tool, *mechanism;
	int64_t duration_ns;	    /* planned */
	int64_t start_realtime_ns;  /* or HISTORY_NONE */
	int64_t start_monotonic_ns; /* or HISTORY_NONE */
	int64_t traffic_bin_ns;	    /* > 0 */
	/* endpoints, followed by the instances that have their own names */
	struct history_names nodes;
	/* for each node: its endpoint (or itself), and whether it has instances */
	int *endpoint_of;
	bool *has_instances;
	struct history_instance *instances;
	size_t n_instances;
	struct history_presence *presence;
	size_t n_presence;
	struct history_address *addresses;
	size_t n_addresses;
	struct history_host *hosts; /* of a cluster */
	size_t n_hosts;
	struct history_missing *missing;
	size_t n_missing;
	struct history_fault *faults;
	size_t n_faults;
	struct history_resource *resources;
	size_t n_resources;
	struct history_probe *probes;
	size_t n_probes;
	struct history_workload *workloads;
	size_t n_workloads;
	struct history_names expect, allow, guards, exempt;
	bool monitors_servers; /* outside of a lab */
	bool no_server_exits;  /* the record is from a version without "server_exit" */

	struct history_role *roles;
	size_t n_roles;
	struct history_probe_result *probe_results;
	size_t n_probe_results;
	/*
	 * Operations 0 to n_ops - 1 are sorted by return_ns. The attempts of retried operations
	 * follow them. n_attempts counts both.
	 */
	struct history_ops ops;
	size_t n_ops, n_attempts;
	const uint32_t *ops_in, *attempts_in; /* indexes of the selected operations; NULL: all */
	struct history_names keys; /* string keys; their numbers start after HISTORY_KEY_MAX */
	struct history_setting *settings;
	size_t n_settings;
	struct history_final *finals;
	size_t n_finals;
	struct history_stall *stalls;
	size_t n_stalls;
	struct history_stall *restarts; /* a client waited for its `session` program */
	size_t n_restarts;
	struct history_replica_sample *replica_samples;
	size_t n_replica_samples;
	int64_t last_sampling_reads; /* those that failed after the last sample of each replica */
	struct history_consumers *consumers;
	size_t n_consumers;
	struct history_consumer_event *consumer_events;
	size_t n_consumer_events;
	struct history_bins *bins;
	size_t n_bins;
	struct history_listen *listens;
	size_t n_listens;
	struct history_reason_count *drops;
	size_t n_drops;
	struct history_reason_count *resets;
	size_t n_resets;
	struct history_traffic *traffic;
	size_t n_traffic;
	struct history_fault_event *fault_events;
	size_t n_fault_events;
	struct history_gap *gaps;
	size_t n_gaps;
	struct history_sender *senders;
	size_t n_senders;
	struct history_garp *garps;
	size_t n_garps;
	/* send delay of the load generator, over all workloads; NULL: not recorded */
	struct hist *lateness;
	/* sorted by time */
	struct history_phase *phases;
	size_t n_phases;
	struct history_node_event *node_events;
	size_t n_node_events;
	struct history_log *logs;
	size_t n_logs;
	struct history_note *notes;
	size_t n_notes;
	struct history_impairment *impairments;
	size_t n_impairments;

	struct history_end end;
	int64_t last_ns; /* the latest t_ns of all: where the record ends */
	size_t n_events; /* number of lines */

	json_t *strings; /* string pool: owns every string above, as the keys of an object */
};

/*
 * Read DIR/events.jsonl. A truncated last line is ignored, with a note. Any other line that is not
 * a valid event gives -EINVAL with file:line. -ENOENT: the message names the missing file. Needs
 * about 50 bytes of memory for each operation.
 */
int history__load(const char *dir, struct history **ret, struct error *err);
void history__free(struct history *h);
static inline void cleanup_history(struct history **h)
{
	history__free(*h);
}

/*
 * Reads DIR/events.jsonl while it is written, so that little is left to read at the end of a long
 * run. An error is kept until history_reader__finish(), which reads the rest and returns what
 * history__load() would. No other function but history_reader__free() may follow.
 */
struct history_reader;
int history_reader__open(const char *dir, struct history_reader **ret, struct error *err);
void history_reader__more(struct history_reader *r, size_t lines); /* at most @lines */
int history_reader__finish(struct history_reader *r, struct history **ret, struct error *err);
/*
 * Call this first in a forked process (lib/os/job.h), which has a copy of @r: its
 * history_reader__finish() then returns the history so far, and the parent's reader is not
 * disturbed.
 */
int history_reader__forked(struct history_reader *r, struct error *err);
void history_reader__free(struct history_reader *r);
static inline void cleanup_history_reader(struct history_reader **r)
{
	history_reader__free(*r);
}

/* Like history__load(), but reads @f to its end. Messages call it @name. */
int history__read(FILE *f, const char *name, struct history **ret, struct error *err);

/* Store an operation. */
void history__add(struct history *h, const struct history_op *op);
int history_op__compare(const void *a, const void *b); /* for qsort() */
/* Sort all operations. This is fast only if they are nearly sorted. */
void history_ops__sort(struct history_ops *o);
/* Merge two sorted ranges: the operations before @first, and those from @first on. */
void history_ops__merge(struct history_ops *o, size_t first);
void history_ops__move(struct history_ops *o, size_t from, size_t to);
/* After fork(): copy the spill file, if there is one, because the parent still writes to it. */
void history_ops__unshare(struct history_ops *o);
void history_ops__free(struct history_ops *o);

/* Return the clock error bound of @host (history_host.error_ns), or 0 if it is the only host. */
int64_t history__clock_error(const struct history *h, int host);

/* True if the record of a host is missing, or has a segment without an end event. */
bool history__is_incomplete(const struct history *h);
/* Returns whether the clients had stopped when the record ended. If not, it lacks their operations in flight. */
bool history__clients_stopped(const struct history *h);

/* The name of a node, "other" for HISTORY_OTHER. */
const char *history__node(const struct history *h, int node);

/* The last "cleared" event of fault @f, which has the totals of the run; or NULL. */
const struct history_fault_event *history__totals(const struct history *h, size_t f);

/*
 * ---- reading operations ----
 *
 * The analysis makes many passes over millions of operations and needs only a few members in each.
 * The accessors are inline, so that the compiler unpacks only those.
 */

struct packed_op {
	uint32_t return_ns, duration_ns, wait_ns, value, request_id, aux; /* low halves */
	uint32_t template; /* index in history_ops.templates */
	uint16_t client, key;
};
static_assert(sizeof(struct packed_op) == 32, "packed_op");

#define HISTORY_CHUNK (1U << 18) /* operations that a pass keeps mapped */

/* Drop the pages of the spill file from memory. They remain in the file. */
void history_ops__unmap(const struct history_ops *o);

/*
 * Returns operation @i of the selection @in, or of all if that is NULL. A pass over the spill file, in
 * either direction, unmaps it whenever it reaches another chunk.
 */
static __always_inline struct packed_op *history_ops__at(const struct history_ops *o,
							 const uint32_t *in, size_t i)
{
	const size_t at = in ? in[i] : i;

	if (o->mapped && i && at / HISTORY_CHUNK != (in ? in[i - 1] : i - 1) / HISTORY_CHUNK)
		history_ops__unmap(o);
	return &o->v[at];
}

/* Subtract two times, which may be HISTORY_NONE. An overflow wraps. */
static inline int64_t history__minus(int64_t a, int64_t b)
{
	return (int64_t)((uint64_t)a - (uint64_t)b);
}

static __always_inline struct history_op history__unpack(const struct history_ops *o,
							 const struct packed_op *p)
{
	struct history_op op = o->templates[p->template];
	int64_t duration = op.invoke_ns | p->duration_ns;

	op.return_ns |= p->return_ns;
	op.invoke_ns = history__minus(op.return_ns, duration);
	op.scheduled_ns = history__minus(op.invoke_ns, op.scheduled_ns | p->wait_ns);
	if (op.attempt_ns != HISTORY_NONE)
		op.attempt_ns = (int64_t)((uint64_t)op.attempt_ns + (uint64_t)duration);
	op.value |= p->value;
	op.request_id |= p->request_id;
	op.aux |= p->aux;
	op.client |= p->client;
	op.key |= p->key;
	return op;
}

/* Operation @i, 0 to n_ops - 1. */
static __always_inline struct history_op history__op(const struct history *h, size_t i)
{
	return history__unpack(&h->ops, history_ops__at(&h->ops, h->ops_in, i));
}

/*
 * Read attempt @i, 0 to n_attempts - 1. Returns false if there is no attempt at @i, or it was never
 * sent. An attempt without a response may take effect after its client gave up, and concurrently
 * with a later attempt.
 */
static __always_inline bool history__attempt(const struct history *h, size_t i,
					     struct history_op *ret)
{
	*ret = history__unpack(&h->ops, history_ops__at(&h->ops, h->attempts_in, i));
	return !ret->merged && ret->invoke_ns != HISTORY_NONE;
}

static inline bool history_fault__has_processes_of(const struct history *h,
						   const struct history_fault *f, int node)
{
	for (size_t i = 0; i < f->processes_of.n; i++)
		if (f->processes_of.v[i] == node || f->processes_of.v[i] == h->endpoint_of[node])
			return true;
	return false;
}

#endif

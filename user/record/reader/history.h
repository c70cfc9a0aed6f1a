/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * history.h: a recorded run in plain arrays: the checked contents of events.jsonl
 * (record/recorder.h). Nothing is computed except the order: each array is sorted as its comment
 * says. The "run" event declares all names that appear.
 *
 * Nodes, resources, workloads and faults are indexes into the arrays of struct history. Times are
 * in ns of run time, within +-HISTORY_T_MAX, so that differences never overflow. The history owns
 * all strings.
 */
#ifndef CHAOS_RECORD_HISTORY_H
#define CHAOS_RECORD_HISTORY_H

#include "lib/error.h"

#include "lib/hash.h"
#include "lib/hist.h"
#include "lib/hits.h"
#include "lib/window.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#define HISTORY_NONE INT64_MIN		    /* a number that was not measured */
#define HISTORY_T_MAX 1000000000000000000LL /* 31 years */
#define HISTORY_N_MAX 1000000000000000LL    /* for counters, and for the absolute value of values */
#define HISTORY_KEY_MAX 1000000		    /* the highest key of a workload */
#define HISTORY_KEY_NONE (-1)		    /* an attempt without a key */
#define HISTORY_BINS_MAX 1000000	    /* bins of one event */
#define HISTORY_BIN_MAX 1000000000000LL	    /* highest count in a bin: sums cannot overflow */
#define HISTORY_OTHER (-1)		    /* end of an edge that is no node: anyone else */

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

/* A machine of a cluster that took part. A run on one machine has no hosts. */
struct history_host {
	const char *name;
	const char *kernel, *mechanism; /* or NULL */
	/* its clock minus the reference: offset +- epsilon; HISTORY_NONE: not known */
	int64_t offset_ns, epsilon_ns;
	/* maximum error of its times by a clock in the middle of all hosts' clocks; 0: not known */
	int64_t error_ns;
	struct history_segment {
		int64_t from_ns, to_ns;
		const char *status; /* NULL: the record has no end event */
		bool took_over;	    /* the faults stayed on since the segment before */
	} * segments;
	size_t n_segments;
};
#define HISTORY_NO_HOST (-1)

/* A machine that took part, but whose record is missing. */
struct history_missing {
	const char *node, *reason;
};

/* A part of an endpoint, as a pod. It has its own node, unless the endpoint has no other part. */
struct history_instance {
	int node, endpoint;
};

/* A place appeared or disappeared at a host. Sorted by (node, t_ns). */
struct history_presence {
	int64_t t_ns;
	int node, host;
	bool joined;
};

struct history_fault {
	const char *name;
	const char *mechanism;	    /* may be NULL */
	struct history_names types; /* "partition", "loss" ... */
	bool partition;
	struct windows windows; /* as planned */
	struct history_edge *edges;
	size_t n_edges;
	struct history_nodes *sides; /* of a partition */
	size_t n_sides;
	struct history_nodes processes_of; /* nodes whose processes the fault affects */
	const char *waits_for;	/* the event after which it begins, in words; NULL: none */
	const char *written_as; /* the fault of the file that it is part of; NULL: none */
	struct windows actual;	/* as recorded; the last one may end with the record */
	bool uncleared;		/* the last window was never cleared */
	bool skipped;		/* its step did not run, because of the result of a task */
};

struct history_resource {
	const char *name, *system;
	struct history_nodes nodes;
	int64_t every_ns; /* > 0 */
};

struct history_workload {
	const char *name, *system, *check;
	struct history_nodes nodes;
	bool is_set;  /* the check is `set` */
	bool ordered; /* a queue that must keep the order */
	bool closed;  /* mode closed: a client waits for the answer and its think time */
	int64_t clients, timeout_ns; /* HISTORY_NONE if not recorded */
	double rate_per_s, reads;    /* -1 if not recorded */
	const char *retry;	     /* the policy: "none", "immediate" ... or NULL */
	/* the endpoint whose server all clients ask; HISTORY_OTHER: each asks its own */
	int target;
};

/* A request that is repeated to see whether a service works. */
struct history_probe {
	const char *name;
	struct history_nodes nodes; /* where it is asked; none: on the machine that runs chaos */
	int64_t failures;	    /* it fails after this many bad answers in a row */
	int64_t successes; /* it passes after this many good answers; 0: if it has not failed */
	int64_t until_ns;  /* it is asked until then */
};

/* Sorted by (probe, node, t_ns). */
struct history_probe_result {
	int64_t t_ns;
	int probe, node;   /* node: or HISTORY_OTHER: the machine that runs chaos */
	const char *error; /* NULL: it was good */
};

enum role { ROLE_NONE, ROLE_FOLLOWER, ROLE_CANDIDATE, ROLE_LEADER, ROLE_ERROR };
const char *role__name(enum role r);

/* Sorted by (resource, node, send_ns). */
struct history_role {
	int resource, node, host; /* host: or HISTORY_NO_HOST */
	int64_t send_ns, recv_ns; /* send <= recv */
	int64_t epoch;		  /* or HISTORY_NONE */
	enum role role;
	bool claim;	    /* never with ROLE_ERROR */
	const char *leader; /* node that it names as the leader, or NULL */
	const char *error;  /* or NULL */
};

/*
 * OP_ADD: all operations that change something; the verb says what. OP_REQUEST: an HTTP request,
 * whose effect is not known. It counts as an answer, never as a write.
 */
enum op_kind { OP_ADD, OP_READ, OP_REQUEST };
enum op_verb {
	VERB_ADD,  /* to a set */
	VERB_READ, /* sets: is the value there? other objects: read the value */
	VERB_WRITE,
	VERB_CAS,
	VERB_INC,
	VERB_PUSH,
	VERB_POP,
	VERB_ACQUIRE,
	VERB_RELEASE,
	VERB_USE, /* write to the resource that a lock protects: the value is the token */
	VERB_REQUEST,
	VERB_COUNT
};
enum op_outcome { OP_OK, OP_FAIL, OP_UNKNOWN };

/*
 * One operation with all its attempts (history_intents.c), or one attempt. invoke_ns is when the
 * first attempt was sent, return_ns when the last one ended.
 */
struct history_op {
	int64_t intended_ns;
	int64_t invoke_ns; /* HISTORY_NONE: never sent */
	int64_t return_ns; /* >= invoke_ns */
	/* of the attempt that gave the result, from when it was sent; HISTORY_NONE: never sent */
	int64_t service_ns;
	/* HISTORY_NONE: a read before anything was acknowledged, or no value */
	int64_t value;
	/* CAS: the expected value; ACQUIRE: the token; USE: its place among all; or HISTORY_NONE */
	int64_t aux;
	int64_t lease_ns;   /* VERB_ACQUIRE, or HISTORY_NONE */
	int64_t request_id; /* unique in its workload; HISTORY_NONE: one attempt only */
	const char *error;  /* or NULL */
	int workload, client, node;
	int host;     /* or HISTORY_NO_HOST */
	int key;      /* from 0, or HISTORY_KEY_NONE */
	int attempts; /* number of attempts that were sent */
	int attempt;  /* an attempt: 0: the first one of its intent */
	int status;   /* HTTP status, or 0 */
	enum op_kind kind;
	enum op_verb verb;
	enum op_outcome outcome;
	bool found;    /* a read that is OP_OK: the value was there */
	bool new_conn; /* an attempt: a new connection was made for it */
	bool merged;   /* one operation made of several attempts, which are stored too */
};

/* history_ops.c */
struct history_ops {
	struct packed_op *v;
	struct history_op *forms;
	struct hash_index index; /* of @forms */
	size_t n, n_forms;
	size_t room;	 /* operations that fit into @v */
	const char *dir; /* directory for the file of many operations; NULL: no file */
	int fd;
	bool mapped; /* @v is in the file */
};

/* Inclusive runs of values, sorted and disjoint. */
struct history_range {
	int64_t first, last;
};

/* In the order of the file. */
struct history_final {
	int64_t t_ns;
	int workload, node;
	bool ok;
	struct history_range *ranges;
	size_t n_ranges;
	int64_t attempt; /* the last attempt of each node counts */
	const char *error;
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

/* What is counted between a client and a service, and its name in the record. */
#define HISTORY_BINS(X)                         \
	X(PACKETS, "packets")                   \
	X(BYTES, "bytes")                       \
	X(BACK_PACKETS, "back_packets")         \
	X(BACK_BYTES, "back_bytes")             \
	X(SYN, "syn")                           \
	X(SYN_AGAIN, "syn_again")               \
	X(SYNACK, "synack")                     \
	X(RST, "rst")                           \
	X(BACK_RST, "back_rst")                 \
	X(FIN, "fin")                           \
	X(BACK_FIN, "back_fin")                 \
	X(RETRANSMITS, "retransmits")           \
	X(BACK_RETRANSMITS, "back_retransmits") \
	X(OPENED, "opened")                     \
	X(CLOSED, "closed")                     \
	X(DROPPED, "dropped")                   \
	X(CONNECT_US, "connect_us")             \
	X(CONNECT_N, "connect_n")               \
	X(FIRST_BYTE_US, "first_byte_us")       \
	X(FIRST_BYTE_N, "first_byte_n")         \
	X(RTT_US, "rtt_us")                     \
	X(RTT_N, "rtt_n")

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

/* The queue of a listening socket. Sorted by (node, port, t_ns). */
struct history_listen {
	int64_t t_ns, queue, backlog; /* backlog: HISTORY_NONE if not recorded */
	int64_t overflows, drops;     /* of the node's namespace since the start, or NONE */
	int node, port;
};

/* Packets that the kernel dropped by itself, or RSTs that it sent. In the order of the file. */
struct history_reason_count {
	int64_t t_ns, from_ns;
	int node; /* or HISTORY_OTHER: not known */
	const char *reason;
	int64_t packets;
};

struct history_edge_hits {
	struct history_edge edge;
	int64_t matched, matched_bytes, dropped;
	int64_t first_hit_ns, last_hit_ns; /* or HISTORY_NONE */
};

enum fault_event { FAULT_ARMED, FAULT_FIRST_HIT, FAULT_CLEARED };

/* In the order of time. */
struct history_fault_event {
	int64_t t_ns;
	int fault;
	int64_t occurrence;
	enum fault_event event;
	/* FAULT_CLEARED: totals since the start of the run; HISTORY_NONE: not of this fault */
	int64_t hits[HITS];
	struct history_edge_hits *edges;
	size_t n_edges;
};

/* In the order of time. */
struct history_gap {
	int resource, node;
	int64_t from_ns, to_ns; /* from <= to */
};

/* One node saw VRRP advertisements of one sender. In the order of the file. */
struct history_sender {
	int resource, node;
	const char *source; /* "SOURCE (MAC)" */
	int64_t vrid, family, interval_ns;
	int64_t from_ns, to_ns; /* from <= to */
	bool stopped;		/* false: a later event with the same from_ns may have its end */
};

/* An address was announced with another MAC than before. In the order of the file. */
struct history_garp {
	int resource, node;
	int64_t t_ns;
	const char *address, *mac;
	const char *previous_mac; /* or NULL: the first time */
};

struct history_phase {
	int64_t t_ns;
	const char *phase;
};

struct history_node_event {
	int64_t t_ns;
	int node;
	const char *event, *command, *status; /* command, status: or NULL */
	const char *output_tail;	      /* last lines of its output, or NULL */
	const char *fault; /* "server_exit": the fault that ended it; NULL: it ended by itself */
};

struct history_note {
	int64_t t_ns;
	const char *level, *text; /* "info", "warning", "error"; a guard that fired is an error */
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
	int64_t held_up_ns; /* longest delay of a probe; HISTORY_NONE if not recorded */
};

struct history {
	/* the "run" event */
	json_t *seed; /* integer as recorded, or null */
	const char *name, *description, *run_id, *kernel, *tool, *mechanism; /* NULL if not said */
	int64_t duration_ns;						     /* planned */
	int64_t start_realtime_ns;					     /* or HISTORY_NONE */
	int64_t start_monotonic_ns;					     /* or HISTORY_NONE */
	int64_t traffic_bin_ns;						     /* > 0 */
	/* endpoints, followed by the places that have their own names */
	struct history_names nodes;
	/* for each node: its endpoint (or itself), and whether it has places */
	int *endpoint_of;
	bool *has_instances;
	struct history_instance *instances;
	size_t n_instances;
	struct history_presence *presence;
	size_t n_presence;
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
	struct history_names expect, allow, exempt;
	bool no_server_exits; /* the record is from a version without "server_exit" */

	struct history_role *roles;
	size_t n_roles;
	struct history_probe_result *probe_results;
	size_t n_probe_results;
	/*
	 * Operations 0 to n_ops - 1, sorted by return_ns; then come the attempts of those that
	 * have several. n_attempts: all of these together.
	 */
	struct history_ops ops;
	size_t n_ops, n_attempts;
	const uint32_t *ops_in, *attempts_in; /* indexes of the operations that count; NULL: all */
	struct history_names keys; /* keys that are words; their numbers follow HISTORY_KEY_MAX */
	struct history_final *finals;
	size_t n_finals;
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
	struct hist *lateness; /* delay before sending, over all workloads; NULL: not recorded */
	/* in the order of time */
	struct history_phase *phases;
	size_t n_phases;
	struct history_node_event *node_events;
	size_t n_node_events;
	struct history_note *notes;
	size_t n_notes;

	struct history_end end;
	int64_t last_ns; /* the latest t_ns of all: where the record ends */
	size_t n_events; /* lines */

	json_t *strings; /* owner of every string above: the keys of an object */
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
 * Call this first in a forked process (lib/job.h), which has a copy of @r: its
 * history_reader__finish() then returns the history until now, and the parent's reader is not
 * disturbed.
 */
int history_reader__forked(struct history_reader *r, struct error *err);
void history_reader__free(struct history_reader *r);
static inline void cleanup_history_reader(struct history_reader **r)
{
	history_reader__free(*r);
}

/* The same as history__load(), but from @f, which messages call @name. Reads to the end of @f. */
int history__read(FILE *f, const char *name, struct history **ret, struct error *err);

/* Store an operation. */
void history__add(struct history *h, const struct history_op *op);
int history_op__compare(const void *a, const void *b); /* for qsort() */
/* Sort all operations. They must be nearly sorted: else it is slow. */
void history_ops__sort(struct history_ops *o);
/* Merge two sorted parts: the operations before @first, and those from @first on. */
void history_ops__merge(struct history_ops *o, size_t first);
void history_ops__move(struct history_ops *o, size_t from, size_t to);
/*
 * After fork(): copy the operations if they are in a file, because the parent still writes to it.
 */
void history_ops__unshare(struct history_ops *o);
void history_ops__free(struct history_ops *o);

/* The largest possible clock difference between @host and another host. 0 if there is no other. */
int64_t history__clock_error(const struct history *h, int host);

/* True if the record of a machine is missing, or has a part without an end event. */
bool history__is_incomplete(const struct history *h);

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
	uint32_t back, took, waited, value, intent, more;
	uint32_t form;
	uint16_t client, key;
};
_Static_assert(sizeof(struct packed_op) == 32, "packed_op");

#define HISTORY_CHUNK (1U << 18) /* operations that are unmapped at a time */

/* Unmap the chunk before operation @i. */
void history_ops__unmap_before(const struct history_ops *o, size_t i);

/* Call this before each use of operation @i, in order. A new chunk unmaps the one before it. */
static inline void history_ops__advance(const struct history_ops *o, size_t i)
{
	if (o->mapped && i >= HISTORY_CHUNK && i % HISTORY_CHUNK == 0)
		history_ops__unmap_before(o, i);
}

/* Subtract two times, which may be HISTORY_NONE. An overflow wraps. */
static inline int64_t history__minus(int64_t a, int64_t b)
{
	return (int64_t)((uint64_t)a - (uint64_t)b);
}

static inline struct history_op history__unpack(const struct history_ops *o,
						const struct packed_op *p)
{
	struct history_op op = o->forms[p->form];
	int64_t took = op.invoke_ns | p->took;

	op.return_ns |= p->back;
	op.invoke_ns = history__minus(op.return_ns, took);
	op.intended_ns = history__minus(op.invoke_ns, op.intended_ns | p->waited);
	if (op.service_ns != HISTORY_NONE)
		op.service_ns = (int64_t)((uint64_t)op.service_ns + (uint64_t)took);
	op.value |= p->value;
	op.request_id |= p->intent;
	op.aux |= p->more;
	op.client |= p->client;
	op.key |= p->key;
	return op;
}

/* Operation @i, 0 to n_ops - 1. */
static inline struct history_op history__op(const struct history *h, size_t i)
{
	size_t at = h->ops_in ? h->ops_in[i] : i;

	history_ops__advance(&h->ops, at);
	return history__unpack(&h->ops, &h->ops.v[at]);
}

/*
 * Read attempt @i, 0 to n_attempts - 1. False: there is no attempt at @i, or it was never sent. An
 * attempt without an answer may take effect after its client gave up, and at the same time as a
 * later attempt.
 */
static inline bool history__attempt(const struct history *h, size_t i, struct history_op *ret)
{
	size_t at = h->attempts_in ? h->attempts_in[i] : i;

	history_ops__advance(&h->ops, at);
	*ret = history__unpack(&h->ops, &h->ops.v[at]);
	return !ret->merged && ret->invoke_ns != HISTORY_NONE;
}

#endif

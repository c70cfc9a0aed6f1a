/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * flows.h: who talks to whom, how fast, and under which fault. It compares two snapshots of the
 * sockets' counters to get rates, and adds what running experiments publish about their faults. No
 * I/O, no clock.
 *
 * If both ends of a connection are on this machine, it has two sockets but is counted once, from
 * its caller's side. A connection that was opened and closed between two snapshots is only seen if
 * one end is still in TIME_WAIT; then it is counted, without its bytes.
 */
#ifndef CHAOS_FLOWS_H
#define CHAOS_FLOWS_H

#include "inject/datapath/chaos_abi_user.h"
#include "inject/discover/discover.h"
#include "lib/hits.h"

#include <jansson.h>

/* ---- scope.c: what runs publish -------------------------------------------------------------- */

/* Only this many active faults are marked on flows. */
enum { FLOW_MAX_ACTIVE = 64 };

struct scope_side {
	bool any;	   /* everybody who is not on the other side */
	uint64_t *members; /* one bit for each member of the run */
	struct chaos_port_range *ports;
	size_t n_ports;
};

struct scope_edge {
	struct scope_side from, to;
};

struct scope_fault {
	char *name;
	char *does; /* description for people */
	uint8_t proto;
	struct chaos_port_range *sports, *dports,
		*ports; /* source, destination, and either of the two */
	size_t n_sports, n_dports, n_ports;
	bool not_ports; /* neither of the two may be in ports */
	struct scope_edge *edges;
	size_t n_edges;
	struct scope_side except; /* neither end may be one of its members */

	bool active;
	int64_t until_ns; /* CLOCK_MONOTONIC; the fault ends by itself at this time */
	int64_t hits[HITS];
	double per_s[HITS]; /* below 0: not known yet */
};

struct scope_member {
	char *name;
	uint64_t *netns; /* inodes; sorted */
	size_t n_netns;
	uint64_t *processes; /* pids whose sockets belong to the member; sorted */
	size_t n_processes;
	char *device; /* only this device of the namespace; or NULL */
	struct chaos_prefix *prefixes;
	size_t n_prefixes;
};

struct scope_exempt {
	struct chaos_addr addr;
	uint16_t port; /* 0: any */
	uint8_t proto;
};

struct scope_cache;

struct scope_run {
	char *id;
	char *phase;
	double t_s;
	bool alive;
	bool known;    /* scope.json was read: the lists below are filled */
	bool seen;     /* the run still existed in this round */
	int64_t at_ns; /* time of the newest counts, CLOCK_MONOTONIC; 0: none yet */
	struct scope_member *members;
	size_t n_members;
	struct scope_fault *faults;
	size_t n_faults;
	struct scope_exempt *exempts;
	size_t n_exempts;
	struct scope_cache *cache;
};

struct scopes {
	struct scope_run *runs;
	size_t n_runs;
};

/*
 * Update all runs: call scopes__begin(), then scopes__run() for each run that exists, then
 * scopes__end(), which forgets the others.
 */
void scopes__begin(struct scopes *s);
/* The run @id; a new one is added. */
struct scope_run *scopes__run(struct scopes *s, const char *id);
void scopes__end(struct scopes *s);
void scopes__reset(struct scopes *s);

/* Read scope.json and live.json of the run. Wrong values are skipped. Returns 0 or -EINVAL. */
int scope_run__parse_scope(struct scope_run *r, const json_t *scope);
void scope_run__parse_live(struct scope_run *r, const json_t *live);

/* Is @f on at @now_ns (CLOCK_MONOTONIC)? */
bool scope_fault__active(const struct scope_fault *f, int64_t now_ns);

/* One end of a flow. */
struct flow_end {
	const struct discover_netns *netns; /* NULL: not on this machine */
	struct chaos_addr addr;
	uint16_t port;
	pid_t pid; /* process that has the socket; 0: not known */
};

/*
 * Does @f of @r apply to packets from @from to @to? The members that an end belongs to are cached
 * until the next round, because the addresses of namespaces may change.
 */
bool scope_fault__matches(struct scope_run *r, const struct scope_fault *f, uint8_t proto,
			  const struct flow_end *from, const struct flow_end *to);

/*
 * Why does @f of @r apply to no packet? Returns {fact, advice, instead: [{address, port, beside}]},
 * or NULL if no reason is known. `instead` is what the fault must choose in addition, because an
 * address or a port is translated; without an address, it is only the port. `beside` is the member
 * that this address stands for. @s must have sockets and translations. @over: the fault was on, so
 * that a missing connection is a reason too.
 */
json_t *scope_fault__explain_idle(struct scope_run *r, const struct scope_fault *f,
				  const struct snapshot *s, bool over);

/* Call @fn once for each TCP connection of @s that @f of @r applies to. */
typedef void flow_connection_fn(const struct discover_netns *n, size_t socket, void *arg);
void scope_fault__connections(struct scope_run *r, const struct scope_fault *f,
			      const struct snapshot *s, flow_connection_fn *fn, void *arg);

/* The name that a run gives to the namespace with inode @netns; NULL: none does. */
const char *scopes__name(const struct scopes *s, uint64_t netns);

/* ---- past.c: the difference between two snapshots ---- */

/* Counts between two snapshots. In a table they are rates per second. */
struct flow_counters {
	double bytes[2]; /* from the caller, to the caller; for TCP, acknowledged bytes */
	double segs[2];
	double retrans; /* by the ends that are on this machine */
	double opened;	/* connections */
	double drops;	/* datagrams dropped because the receiver's queue was full */
};

struct flow_baseline;

/* Keep the counters of @s, which must have traffic, for a comparison with the next snapshot. */
struct flow_baseline *flow_baseline__of(const struct snapshot *s);
void flow_baseline__free(struct flow_baseline *p);

struct flow_delta {
	bool known; /* there is an earlier snapshot, and the kernel counts this socket */
	bool fresh; /* the earlier snapshot does not have this socket */
	uint64_t bytes_sent, bytes_received;
	uint32_t segs_out, segs_in, retrans, drops;
};

/* The difference since @p (NULL: not known). A counter that went backwards counts as unchanged. */
struct flow_delta flow_baseline__delta(const struct flow_baseline *p,
				       const struct discover_traffic *t);

/* ---- table.c --------------------------------------------------------------------------------- */

enum { FLOW_FORWARD, FLOW_REVERSE }; /* directions: of the caller's packets, of the answers */

struct flow_peer {
	const char *name;	/* place/comm, or an address */
	uint32_t process;	/* index in the snapshot of the first one; or DISCOVER_NONE */
	uint32_t netns;		/* index in the snapshot, or DISCOVER_NONE */
	struct chaos_addr addr; /* of the first connection */
};

/* All connections from one party to one port of another. */
struct flow_row {
	struct flow_peer from, to;
	uint8_t proto; /* enum discover_proto */
	uint16_t port;
	/*
	 * Established connections, and those that wait for an answer. If both are 0, all have
	 * ended, and @done.opened has their number.
	 */
	uint32_t connections, connecting;
	bool counted;		   /* @done is known */
	struct flow_counters done; /* per second */
	uint32_t rtt_us;	   /* the longest; 0: not known */
	uint64_t queued;	   /* bytes waiting at either end to be sent or read */
	uint64_t faults[2];	   /* a bit for each of flow_table.active; by direction */
};

struct flow_active {
	struct scope_run *run;
	const struct scope_fault *fault;
};

struct flow_device {
	const char *netns; /* name of the place; "" for this machine's own */
	const struct link_info *link;
	bool known;
	double rx_bytes, tx_bytes, rx_packets, tx_packets, drops; /* per second */
};

struct flow_table {
	struct flow_row *rows;
	size_t n_rows;
	struct flow_device *devices; /* without loopback; most traffic first */
	size_t n_devices;
	struct flow_active active[FLOW_MAX_ACTIVE];
	size_t n_active;
	/* There was an earlier snapshot: rates are known, but bytes only if `counted`. */
	bool rated;
	size_t n_sockets, n_connections; /* all sockets; connections in rows */
	size_t n_folded; /* connections in the last row, because there were too many rows */
	struct arena *arena;
};

/* Show only rows with an end in @m, which is the match of @t. */
struct flow_filter {
	const struct selector_query *t;
	const struct discover_match *m;
};

/*
 * Make the table of @s. @past is the earlier snapshot, @seconds old; it may be NULL. @filter may be
 * NULL. @now_ns (CLOCK_MONOTONIC) tells which faults are on. @ret borrows from @s and @scopes.
 */
void flow_table__build(const struct snapshot *s, const struct flow_baseline *past, double seconds,
		       struct scopes *scopes, int64_t now_ns, const struct flow_filter *filter,
		       struct flow_table *ret);
void flow_table__reset(struct flow_table *t);

enum flow_order {
	FLOW_BY_FAULT, /* those under a fault first, then by rate */
	FLOW_BY_RATE,
	FLOW_BY_SEGMENTS,
	FLOW_BY_RETRANS,
	FLOW_BY_RTT,
	FLOW_BY_CONNECTIONS,
	FLOW_BY_NEW,
	FLOW_BY_NAME,
	FLOW_N_ORDERS,
};
extern const char *const flow_orders[FLOW_N_ORDERS + 1]; /* NULL at the end */

/* Equal rows are sorted by name, so that they keep their places. */
void flow_table__sort(struct flow_table *t, enum flow_order order, bool reverse);

#endif

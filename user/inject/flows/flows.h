/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * flows.h: the traffic between peers, its rates, and the faults that apply to it. It compares two
 * snapshots of the sockets' counters, and adds what running experiments publish about their faults.
 * It does no I/O and reads no clock.
 *
 * If both ends of a connection are on this host, it has two sockets but is counted once, from the
 * client's side. A connection that was opened and closed between two snapshots is only seen if one
 * end is still in TIME_WAIT, and is then counted without its bytes.
 */
#ifndef CHAOS_FLOWS_H
#define CHAOS_FLOWS_H

#include "inject/flows/baseline.h"
#include "inject/flows/scope.h"

/*
 * Explains why @f of @r matches no packet. Returns {fact, advice, instead: [{address, port,
 * beside}]}, or NULL if no reason is known. `instead` is what the fault must also select because of
 * NAT; without an address, it is only the port. `beside` is the member that this address stands
 * for. @s must have sockets and NAT entries. Set @after_run if the fault has already been active;
 * the lack of a connection is then reported too. The result has `inconclusive` if it does not show
 * that the selectors or ports are wrong.
 */
json_t *scope_fault__explain_no_match(struct scope_run *r, const struct scope_fault *f,
				      const struct snapshot *s, bool after_run);

/*
 * Call @fn once for each TCP connection of @s that @f of @r applies to, with a socket of it that
 * belongs to a selected namespace or process.
 */
typedef void flow_connection_fn(const struct discover_netns *n, size_t socket, void *arg);
void scope_fault__connections(struct scope_run *r, const struct scope_fault *f,
			      const struct snapshot *s, flow_connection_fn *fn, void *arg);

/* Only this many active faults are marked on flows. */
enum { FLOW_MAX_ACTIVE = 64 };

/* Counts between two snapshots. In a table they are rates per second. */
struct flow_counters {
	double bytes[2]; /* from the client, to the client; for TCP, acknowledged bytes */
	double segs[2];
	double retrans; /* by the ends that are on this host */
	double opened;	/* connections */
	double drops;	/* datagrams dropped because the receiver's queue was full */
};

enum { FLOW_FORWARD, FLOW_REVERSE }; /* client to server, and server to client */

struct flow_peer {
	const char *name;	/* pod, container or netns and comm, or an address */
	uint32_t process;	/* index in the snapshot of the first one; or DISCOVER_NONE */
	uint32_t netns;		/* index in the snapshot, or DISCOVER_NONE */
	struct chaos_addr addr; /* of the first connection */
};

/* All connections from one peer to one port of another. */
struct flow_row {
	struct flow_peer from, to;
	uint8_t proto; /* enum discover_proto */
	uint16_t port;
	/*
	 * Established connections, and those in SYN_SENT. If both are 0, all are closed, and
	 * @counters.opened has their number.
	 */
	uint32_t connections, connecting;
	bool has_counters;	       /* @counters is known */
	struct flow_counters counters; /* per second */
	uint32_t rtt_us;	       /* the longest; 0: not known */
	uint64_t queued;	       /* bytes waiting at either end to be sent or read */
	uint64_t faults[2];	       /* a bit for each of flow_table.active; by direction */
};

struct flow_active {
	struct scope_run *run;
	const struct scope_fault *fault;
};

struct flow_device {
	const char *netns; /* its name, or "" for the host's */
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
	/* There was an earlier snapshot: rates are known, but bytes only if has_counters. */
	bool has_rates;
	size_t n_sockets, n_connections; /* all sockets; connections in rows */
	size_t n_in_overflow_row; /* connections in the last row, which collects the overflow */
	struct arena *arena;
};

/* Show only rows with an end in @m, which is the match of @t. */
struct flow_filter {
	const struct selector_query *t;
	const struct discover_match *m;
};

/*
 * Build the table of @s. @baseline (may be NULL) is from the earlier snapshot, @seconds old.
 * @filter may be NULL. @now_ns (CLOCK_MONOTONIC) determines which faults are active. @ret borrows
 * from @s and @scopes.
 */
void flow_table__build(const struct snapshot *s, const struct flow_baseline *baseline,
		       double seconds, struct scopes *scopes, int64_t now_ns,
		       const struct flow_filter *filter, struct flow_table *ret);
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

/* Equal rows are sorted by name, so that their order is stable. */
void flow_table__sort(struct flow_table *t, enum flow_order order, bool reverse);

#endif

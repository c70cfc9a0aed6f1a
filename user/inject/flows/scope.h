/* SPDX-License-Identifier: GPL-2.0-only */
/* scope.h: what running experiments publish about their faults, and which flows these apply to. */
#ifndef CHAOS_FLOWS_SCOPE_H
#define CHAOS_FLOWS_SCOPE_H

#include "lib/abi.h"
#include "inject/discover/discover.h"
#include "lib/hits.h"

#include <jansson.h>

struct scope_side {
	bool any;	   /* everything that is not on the other side */
	uint64_t *members; /* one bit for each member of the run */
	struct chaos_port_range *ports;
	size_t n_ports;
};

struct scope_edge {
	struct scope_side from, to;
};

struct scope_fault {
	char *name;
	char *description; /* human-readable */
	uint8_t proto;
	struct chaos_port_range *sports, *dports,
		*ports; /* source, destination, and either of the two */
	size_t n_sports, n_dports, n_ports;
	bool not_ports; /* neither of the two may be in ports */
	struct scope_edge *edges;
	size_t n_edges;
	struct scope_side except;   /* neither end may be one of its members */
	struct scope_side isolated; /* no side with @any includes its members */

	bool active;
	int64_t until_ns; /* CLOCK_MONOTONIC; the fault ends by itself at this time */
	int64_t hits[HITS];
	double per_s[HITS]; /* negative if not yet known */
};

struct scope_member {
	char *name;
	uint64_t *netns; /* inodes; sorted */
	size_t n_netns;
	uint64_t *processes; /* pids whose sockets belong to the member; sorted */
	size_t n_processes;
	char *device;	    /* only this device of the namespace; or NULL */
	bool whole_machine; /* see scope_run__add_containers() */
	struct chaos_prefix *prefixes;
	size_t n_prefixes;
};

struct scope_exempt {
	struct chaos_addr addr;
	uint16_t port, peer_port; /* 0: any */
	uint8_t proto;		  /* 0: only neighbour discovery */
};

struct scope_cache;

struct scope_run {
	char *id;
	char *phase;
	double t_s;
	bool alive;
	bool known;    /* scope.json was read: the lists below are filled */
	bool seen;     /* the run still existed in the current update */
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
 * To update all runs, call scopes__begin(), then scopes__run() for each run that exists, and then
 * scopes__end(), which removes the others.
 */
void scopes__begin(struct scopes *s);
/* Returns the run @id, adding it if it is new. */
struct scope_run *scopes__run(struct scopes *s, const char *id);
void scopes__end(struct scopes *s);
void scopes__reset(struct scopes *s);

/* Parse the run's scope.json and live.json, skipping invalid values. Returns 0 or -EINVAL. */
int scope_run__parse_scope(struct scope_run *r, const json_t *scope);
void scope_run__parse_live(struct scope_run *r, const json_t *live);

/*
 * Adds to each member that is a whole machine the namespaces of @s behind its container bridges,
 * unless they are members themselves. Call it before the first match.
 */
void scope_run__add_containers(struct scope_run *r, const struct snapshot *s);

/* Is @f active at @now_ns (CLOCK_MONOTONIC)? */
bool scope_fault__active(const struct scope_fault *f, int64_t now_ns);

/* One end of a flow. */
struct flow_end {
	const struct discover_netns *netns; /* NULL if it is not on this host */
	struct chaos_addr addr;
	uint16_t port;
	pid_t pid; /* process that has the socket; 0: not known */
};

/*
 * Returns whether @f of @r applies to packets from @from to @to. The members that an end belongs to
 * are cached only until scopes__begin(), because the addresses of namespaces may change.
 */
bool scope_fault__matches(struct scope_run *r, const struct scope_fault *f, uint8_t proto,
			  const struct flow_end *from, const struct flow_end *to);

/* Returns the name that a run gives to the namespace with inode @netns, or NULL. */
const char *scopes__name(const struct scopes *s, uint64_t netns);

/* Returns the name of the first member that @e belongs to, or NULL. */
const char *scope_run__member(const struct scope_run *r, const struct flow_end *e);
bool scope_member__has_netns(const struct scope_member *m, uint64_t inode);

#endif

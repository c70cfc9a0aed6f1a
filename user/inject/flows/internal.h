/* SPDX-License-Identifier: GPL-2.0-only */
/* internal.h: shared by the files of this room only. */
#ifndef CHAOS_FLOWS_INTERNAL_H
#define CHAOS_FLOWS_INTERNAL_H

#include "inject/flows/flows.h"

#include "inject/discover/arena.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/algo/intern.h"

/* ---- meets.c ---- */

void scope_cache__free(struct scope_cache *c);
/* The first member that @e belongs to; NULL: none. */
const char *scope_run__member(const struct scope_run *r, const struct flow_end *e);
/* The first entry of @scan with the address @addr; NULL: none. */
const struct addr_info *scan__address(const struct netns_scan *scan, const struct chaos_addr *addr);
/* Is @number in @v? @v is sorted. */
bool numbers__have(const uint64_t *v, size_t n, uint64_t number);

/* Length of a set of members, in 64-bit words. */
static inline size_t scope_run__words(const struct scope_run *r)
{
	return r->n_members / 64 + 1;
}

/* ---- peers.c: finds the other end of a socket ---- */

/* A socket of the snapshot. */
struct flow_socket {
	uint32_t netns, socket; /* indices in the snapshot; DISCOVER_NONE: no socket */
};

struct peers;

struct peers *peers__of(const struct snapshot *s);
void peers__free(struct peers *p);
/* The first process that has the socket open, or DISCOVER_NONE. */
uint32_t peers__owner(const struct peers *p, struct flow_socket k);
/* The other end of the same connection. */
struct flow_socket peers__mirror(const struct peers *p, struct flow_socket k);
/* The namespace that has @addr, as @from sees it. DISCOVER_NONE: none has it, or several do. */
uint32_t peers__netns(const struct peers *p, uint32_t from, const struct chaos_addr *addr);
/* The socket that listens on @addr and @port in the namespace @netns. */
struct flow_socket peers__listener(const struct peers *p, uint32_t netns, uint8_t proto,
				   const struct chaos_addr *addr, uint16_t port);

/* ---- names.c ---- */

/* Names of processes and namespaces. Each is made once, in the arena of the table. */
struct names {
	const struct snapshot *s;
	const struct scopes *scopes;
	struct arena *arena;
	const char **process, **netns;
};

void names__init(struct names *n, const struct snapshot *s, const struct scopes *scopes,
		 struct arena *arena);
void names__reset(struct names *n);
/* "" is this machine's own namespace. */
const char *names__netns(struct names *n, uint32_t netns);
const char *names__process(struct names *n, uint32_t i);

/* ---- devices.c ---- */

void flow_table__devices(struct flow_table *t, const struct snapshot *s,
			 const struct flow_baseline *past, double seconds, struct names *names,
			 const bool *netns);

/* Counters of the device in the earlier snapshot; NULL: it did not exist. */
const struct link_stats *flow_baseline__link(const struct flow_baseline *p,
					     const struct discover_netns *n,
					     const struct link_info *l);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* connectivity.h: which servers could reach each other when, and which one served an operation. */
#ifndef CHAOS_ANALYSIS_CONNECTIVITY_H
#define CHAOS_ANALYSIS_CONNECTIVITY_H

#include "record/reader/history.h"
#include "lib/window.h"

#include <stddef.h>

/* The connected components of some servers while one set of partitions is active. */
struct components {
	/* By node: the first server of the only component that it can reach, or -1. */
	int *of;
	size_t *size;  /* by that first server: the number of servers */
	int apart[2];  /* two servers that cannot reach each other directly, or -1 */
	bool *bridged; /* by node: it reaches a relay that is not confined to one component */
	bool filtered; /* a partition cuts only the packets that its `match` selects */
	char *active;  /* by fault: '1' or '0' */
};

struct connectivity {
	const struct history *h;
	bool *is_server; /* by node */
	bool *is_relay; /* by node: it is no server, but accepts requests and sends some to a server */
	size_t n_servers;
	struct windows periods; /* in each of them, the same partitions are active */
	size_t *of_period;	/* an index into @v */
	struct components *v;
	size_t n;
};

/* @ret must be zeroed. It stays empty if there are too many nodes. */
void connectivity__compute(const struct history *h, const struct history_nodes *servers,
			   struct connectivity *ret);
void connectivity__free(struct connectivity *c);

/*
 * Returns the component that must have served @o, because partitions cut off all others from its
 * invocation to its completion, or -1. @ret has the components of that time.
 */
int connectivity__component(const struct connectivity *c, const struct history_op *o,
			    const struct components **ret);

/* Returns whether a server @node cannot forward a request out of its component of @g. */
static inline bool components__confine(const struct components *g, int node)
{
	return !g->filtered && !g->bridged[node];
}

/* Returns whether @f names the node @a, and may have cut it off from @b. */
bool connectivity__cuts_off(const struct history *h, const struct history_fault *f, int a, int b);
/* Returns whether a partition may have cut the direct path between the nodes @a and @b in some part of @w. */
bool connectivity__separated(const struct history *h, int a, int b, struct window w);

/*
 * Returns the end of the faults that keep @a from @b at @t_ns, or follow without a break; or @t_ns if there are
 * none. A pause, a kill and a full partition do that @certainly, and any severe fault between them may.
 */
int64_t connectivity__restored(const struct history *h, int a, int b, int64_t t_ns, bool certainly);

/*
 * Returns the node whose server a client of workload @w at @node sends to, or -1 if the client
 * chooses the server by itself. That server may be a proxy, or may forward to a leader.
 */
int workload__server(const struct history *h, size_t w, int node);
/* Returns that server if it is the client's own or its target, and otherwise the client's @node. */
int workload__location(const struct history *h, size_t w, int node);

#endif

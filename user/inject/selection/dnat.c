// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/dnat.h"
#include "inject/discover/discover.h"
#include "inject/selection/prefix.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

enum {
	SCAN_INTERVAL_MS = 1000,
	/* Conntrack tables can be large, so wait this multiple of the duration of the last scan. */
	SCAN_COST_FACTOR = 50,
};

static struct chaos_addr *list_servers(const struct snapshot *s, size_t *ret_n)
{
	struct chaos_addr *v = NULL;

	*ret_n = 0;
	for (size_t i = 0; i < s->n_netns; i++)
		for (size_t k = 0; k < s->netns[i].n_nat; k++)
			*ARRAY_ADD(v, *ret_n) =
				addr__from(s->netns[i].nat[k].family, s->netns[i].nat[k].server);
	*ret_n = addrs__sort(v, *ret_n);
	return v;
}

/* Addresses do not matter if every fault is between all endpoints and everyone else. */
static bool depends_on_addresses(const struct dp_plan *dp)
{
	for (size_t i = 0; i < dp->n_faults; i++)
		for (size_t k = 0; k < dp->faults[i].n_edges; k++) {
			const struct dp_edge *e = &dp->faults[i].edges[k];
			const struct dp_side *side = e->from.any ? &e->to : &e->from;

			if ((!e->from.any && !e->to.any) || side->n_members < dp->n_members)
				return true;
		}
	return false;
}

bool dnat__scan(struct dp_plan *dp, int64_t *next_ns)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	const int64_t start = clock__now();
	struct chaos_addr *v;
	struct error err;
	bool changed;
	size_t n;

	if (start < *next_ns || !depends_on_addresses(dp) || !snapshot__has_conntrack())
		return false;
	/*
	 * selection__snapshot() would not do: the namespace that translates may contain no process
	 * of a pod.
	 */
	if (snapshot__take_netns("", &s, &err))
		return false;
	snapshot__load_nat(&s);
	v = list_servers(&s, &n);
	*next_ns = start + SCAN_COST_FACTOR * (clock__now() - start);
	if (*next_ns < start + SCAN_INTERVAL_MS * NS_PER_MS)
		*next_ns = start + SCAN_INTERVAL_MS * NS_PER_MS;
	changed = n != dp->n_dnat_addrs || (n && memcmp(v, dp->dnat_addrs, n * sizeof(*v)));
	free(dp->dnat_addrs);
	dp->dnat_addrs = v;
	dp->n_dnat_addrs = n;
	return changed;
}

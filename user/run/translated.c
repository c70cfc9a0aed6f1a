// SPDX-License-Identifier: GPL-2.0-only
/*
 * translated.c: finds servers that clients reach by another address, which this machine translates
 * (dp_plan.dnat_addrs). It reads the connections that the kernel tracks. Without this, a fault
 * would act only on packets from the clients.
 */
#include "run/internal.h"

#include "lib/addr.h"
#include "lib/array.h"
#include "inject/selection/prefix.h"

#include <string.h>

enum {
	LOOK_MS = 1000,
	/* The kernel's tables may be long: wait this many times the duration of the last look. */
	LOOK_COSTS = 50,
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

/* Not if each fault is between all endpoints and everybody else, whatever their addresses. */
static bool matters(const struct dp_plan *dp)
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

bool translated__look(struct run *run)
{
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	struct dp_plan *dp = &run->plan->dp;
	const int64_t began = clock__now();
	struct chaos_addr *v;
	struct error err;
	bool changed;
	size_t n;

	if (began < run->next_look_ns || !matters(dp) || !snapshot__nat_is_on())
		return false;
	/* Not selection__snapshot(): the namespace that translates may have no process of a pod. */
	if (snapshot__take("", &s, &err))
		return false;
	snapshot__load_nat(&s);
	v = list_servers(&s, &n);
	run->next_look_ns = began + LOOK_COSTS * (clock__now() - began);
	if (run->next_look_ns < began + LOOK_MS * NS_PER_MS)
		run->next_look_ns = began + LOOK_MS * NS_PER_MS;
	changed = n != dp->n_dnat_addrs || (n && memcmp(v, dp->dnat_addrs, n * sizeof(*v)));
	free(dp->dnat_addrs);
	dp->dnat_addrs = v;
	dp->n_dnat_addrs = n;
	return changed;
}

void translated__tick(struct run *run)
{
	if (translated__look(run))
		run__resync(run, true);
}

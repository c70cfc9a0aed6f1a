// SPDX-License-Identifier: GPL-2.0-only
#include "record/reader/proxies.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <string.h>

/* What is known about the server on one node. */
struct probed_node {
	bool is_probed;
	const char *name; /* under which it has led or responded, or NULL */
};

static bool is_resource_of(const struct history_workload *w, const struct history_resource *r)
{
	for (size_t i = 0; i < w->unrelated.n; i++)
		if (!strcmp(w->unrelated.v[i], r->name))
			return false;
	return !strcmp(w->system, r->system);
}

/* Returns whether @name can be that of the server on @node, which then gets it. */
static bool adopt_name(struct probed_node *nodes, size_t n, int node, const char *name)
{
	if (nodes[node].name)
		return !strcmp(nodes[node].name, name);
	for (size_t i = 0; i < n; i++)
		if (nodes[i].name && !strcmp(nodes[i].name, name))
			return false;
	nodes[node].name = name;
	return true;
}

static bool uses_proxy(const struct history *h, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];
	_cleanup_free_ struct probed_node *nodes = xcalloc(h->nodes.n + 1, sizeof(*nodes));

	for (const struct history_role *s = h->roles; s < h->roles + h->n_roles; s++) {
		if (!is_resource_of(w, &h->resources[s->resource]))
			continue;
		nodes[s->node].is_probed = true;
		if (s->claim && s->leader)
			nodes[s->node].name = s->leader;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const int node = w->target >= 0 ? w->target : o.node;

		if (o.workload == (int)workload && o.server && nodes[node].is_probed &&
		    !adopt_name(nodes, h->nodes.n, node, o.server))
			return true;
	}
	return false;
}

void proxies__find(struct history *h)
{
	for (size_t i = 0; i < h->n_workloads && h->n_roles; i++) {
		if (!h->workloads[i].names_servers || h->workloads[i].routes || !uses_proxy(h, i))
			continue;
		h->workloads[i].routes = true;
		h->workloads[i].via = -1;
	}
}

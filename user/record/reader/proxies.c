// SPDX-License-Identifier: GPL-2.0-only
#include "record/reader/proxies.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <string.h>

/* The client and the role probe may be on different hosts. */
#define CLOCK_MARGIN_NS NS_PER_S

/* What is known about the server on one node. */
struct probed_node {
	bool is_probed;
	const char *name; /* under which it has led or responded, or NULL */
	bool may_have_led;
	struct window follower; /* from its first sample until it may have led */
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

static void add_sample(struct probed_node *x, const struct history_role *s)
{
	if (!x->is_probed)
		x->follower = (struct window){s->recv_ns, s->recv_ns};
	x->is_probed = true;
	x->may_have_led |= s->claim || s->role == ROLE_ERROR;
	if (!x->may_have_led)
		x->follower.end_ns = s->send_ns;
	if (s->claim && s->leader)
		x->name = s->leader;
}

/* A response of Redis does not name its server, but a replica never passes a write on. */
static bool never_forwards(const struct history_workload *w)
{
	return !strcmp(w->system, "redis");
}

static bool is_acked_by_follower(const struct probed_node *x, const struct history_op *o)
{
	return o->kind == OP_ADD && o->outcome == OP_OK && history_op__changes_data(o) &&
	       o->invoke_ns > x->follower.start_ns &&
	       o->return_ns < x->follower.end_ns - CLOCK_MARGIN_NS;
}

static bool uses_proxy(const struct history *h, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];
	_cleanup_free_ struct probed_node *nodes = xcalloc(h->nodes.n + 1, sizeof(*nodes));

	for (const struct history_role *s = h->roles; s < h->roles + h->n_roles; s++) {
		if (!is_resource_of(w, &h->resources[s->resource]))
			continue;
		add_sample(&nodes[s->node], s);
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const int node = w->target >= 0 ? w->target : o.node;

		if (o.workload != (int)workload || !nodes[node].is_probed)
			continue;
		if (o.server ? !adopt_name(nodes, h->nodes.n, node, o.server)
			     : is_acked_by_follower(&nodes[node], &o) && never_forwards(w))
			return true;
	}
	return false;
}

void proxies__find(struct history *h)
{
	for (size_t i = 0; i < h->n_workloads && h->n_roles; i++) {
		struct history_workload *w = &h->workloads[i];

		if (!(w->names_servers || never_forwards(w)) || w->routes || !uses_proxy(h, i))
			continue;
		w->routes = true;
		w->via = -1;
	}
}

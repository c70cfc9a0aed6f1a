// SPDX-License-Identifier: GPL-2.0-only
/*
 * minority.c: a minority is a connected component with less than half of the servers. The servers
 * of a workload are the nodes of its resource or, without a role probe, those that its clients send
 * to. A write counts if one minority must have served it (connectivity.h).
 */
#include "judge/analysis/leadership/minority.h"
#include "judge/analysis/connectivity.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <stdlib.h>
#include <string.h>

static size_t count_among(const struct history_nodes *side, const struct history_nodes *servers)
{
	size_t n = 0;

	for (size_t i = 0; i < side->n; i++)
		for (size_t k = 0; k < servers->n; k++)
			n += side->v[i] == servers->v[k];
	return n;
}

/* Returns whether the minorities would be others if all nodes that a partition names were servers. */
static bool others_may_decide(const struct history *h, const struct history_nodes *servers)
{
	for (const struct history_fault *f = h->faults; f && f < h->faults + h->n_faults; f++) {
		size_t all = servers->n;

		for (size_t s = 0; s < f->n_sides; s++)
			all += f->sides[s].n - count_among(&f->sides[s], servers);
		for (size_t s = 0; s < f->n_sides; s++) {
			const size_t n = count_among(&f->sides[s], servers);

			if (n && (2 * n < servers->n) != (2 * f->sides[s].n < all))
				return true;
		}
	}
	return false;
}

/* Returns NULL if the servers are not known. */
static const struct history_nodes *servers_of(const struct history *h, const struct claims *claims,
					      size_t w)
{
	const struct history_workload *x = &h->workloads[w];
	const struct history_nodes *found = NULL;

	for (size_t r = 0; r < h->n_resources; r++) {
		const struct history_nodes *nodes = &h->resources[r].nodes;

		if (!claims[r].leads || !resource__serves(h, w, r) || claims[r].independent[w])
			continue;
		if (found && (found->n != nodes->n ||
			      memcmp(found->v, nodes->v, nodes->n * sizeof(*nodes->v)) != 0))
			return NULL;
		found = nodes;
	}
	return found || x->routes || x->target >= 0 || others_may_decide(h, &x->nodes) ? found
										       : &x->nodes;
}

/* Returns the index of @component in @m, to which it is added if necessary. */
static size_t find_minority(const struct connectivity *c, const struct components *g, int component,
			    struct minorities *m)
{
	_cleanup_(cleanup_text) struct text t = {0};

	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (c->is_server[i] && g->of[i] == component)
			text__add(&t, "%s%s", t.n ? "," : "", c->h->nodes.v[i]);
	for (size_t i = 0; i < m->n; i++)
		if (!strcmp(m->v[i].nodes, t.v))
			return i;
	ARRAY_ADD(m->v, m->n)->nodes = xstrdup(t.v);
	return m->n - 1;
}

static void count_writes(const struct connectivity *c, size_t w, struct minorities *m)
{
	const struct history *h = c->h;
	/* By set of partitions and by component: 1 + its index in @m. */
	_cleanup_free_ size_t *known = xcalloc(c->n * h->nodes.n + 1, sizeof(*known));

	for (size_t i = 0; i < h->n_ops && c->n; i++) {
		const struct history_op o = history__op(h, i);
		const struct components *g;
		size_t *at;
		int component;

		if (o.workload != (int)w || !history_op__changes_data(&o))
			continue;
		component = connectivity__component(c, &o, &g);
		if (component < 0 || 2 * g->size[component] >= c->n_servers)
			continue;
		at = &known[(size_t)(g - c->v) * h->nodes.n + (size_t)component];
		if (!*at)
			*at = 1 + find_minority(c, g, component, m);
		m->v[*at - 1].acked += o.outcome == OP_OK;
		m->v[*at - 1].fully_cut |= o.outcome == OP_OK && !g->filtered;
	}
}

static void find_bridged(const struct connectivity *c, struct minorities *m)
{
	for (const struct components *g = c->v; g && g < c->v + c->n && m->bridged[0] < 0; g++)
		if (g->apart[0] >= 0 && g->size[g->of[g->apart[0]]] == c->n_servers)
			memcpy(m->bridged, g->apart, sizeof(m->bridged));
}

void minorities__compute(const struct history *h, const struct claims *claims,
			 struct minorities *ret)
{
	ret->bridged[0] = ret->bridged[1] = -1;
	for (size_t w = 0; w < h->n_workloads; w++) {
		_cleanup_(connectivity__free) struct connectivity c = {0};
		const struct history_nodes *servers = servers_of(h, claims, w);

		if (!servers || !strcmp(h->workloads[w].check, "none"))
			continue;
		connectivity__compute(h, servers, &c);
		count_writes(&c, w, ret);
		find_bridged(&c, ret);
	}
}

void minorities__free(struct minorities *m)
{
	for (size_t i = 0; i < m->n; i++)
		free(m->v[i].nodes);
	free(m->v);
}

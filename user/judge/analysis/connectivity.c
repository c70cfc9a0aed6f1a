// SPDX-License-Identifier: GPL-2.0-only
/*
 * connectivity.c: the record says where a client ran, but rarely which server responded. Two things
 * are known nevertheless: the server that the client sends to, unless its driver follows
 * redirections; and that no response crosses a partition.
 *
 * Only servers connect components. A client that reaches both sides does not join them. Nor does
 * a relay, such as a load balancer, but a request may cross the partition through it.
 */
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/timing.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

/* The work for each set of partitions is quadratic in the number of nodes. */
#define NODES_MAX 1000
#define SETS_MAX 256

int workload__server(const struct history *h, size_t w, int node)
{
	const struct history_workload *x = &h->workloads[w];

	if (x->routes)
		return x->via;
	return x->target >= 0 ? x->target : node;
}

int workload__location(const struct history *h, size_t w, int node)
{
	return h->workloads[w].routes ? node : workload__server(h, w, node);
}

/* ---- the components under one set of partitions ---- */

/* In a majorities ring each node is a side of its own, and yet reaches its neighbours. */
static bool has_real_sides(const struct history_fault *f)
{
	for (size_t s = 0; s < f->n_sides; s++)
		if (f->sides[s].n > 1)
			return true;
	return f->n_sides && (f->n_sides == 2 || !f->n_edges);
}

/* Marks in the matrix @apart (n * n) the nodes that partition @f separates. */
static void mark_separated(const struct history_fault *f, size_t n, bool *apart)
{
	bool by_sides = has_real_sides(f);

	for (size_t s = 0; by_sides && s < f->n_sides; s++)
		for (size_t i = 0; i < f->sides[s].n; i++)
			for (size_t o = 0; o < f->n_sides; o++)
				for (size_t k = 0; k < f->sides[o].n && o != s; k++)
					apart[(size_t)f->sides[s].v[i] * n +
					      (size_t)f->sides[o].v[k]] = true;
	for (size_t k = 0; !by_sides && k < f->n_edges; k++) {
		const struct history_edge *e = &f->edges[k];
		const int node = e->from >= 0 ? e->from : e->to;
		const int peer = e->from >= 0 ? e->to : e->from;

		/* HISTORY_OTHER stands for all peers. */
		for (size_t i = 0; node >= 0 && i < n; i++)
			if (peer >= 0 ? (int)i == peer : (int)i != node)
				apart[(size_t)node * n + i] = apart[i * n + (size_t)node] = true;
	}
}

static bool is_node(const struct history *h, int end, int node)
{
	return end == node || end == h->endpoint_of[node];
}

static const char *address_of(const struct history *h, int node)
{
	for (size_t i = 0; i < h->n_addresses; i++)
		if (h->addresses[i].node == node)
			return h->addresses[i].ip;
	return NULL;
}

/*
 * Returns whether @end, of an edge or in a side, may include @node. One without an address of its
 * own may be a whole network.
 */
static bool may_include(const struct history *h, int end, int node)
{
	const char *ip = address_of(h, end);

	return !ip || is_node(h, end, node) || !strcmp(ip, address_of(h, node) ?: "");
}

static size_t find_side(const struct history *h, const struct history_fault *f, int node,
			size_t except, typeof(is_node) *has)
{
	for (size_t s = 0; s < f->n_sides; s++)
		for (size_t i = 0; i < f->sides[s].n && s != except; i++)
			if (has(h, f->sides[s].v[i], node))
				return s;
	return SIZE_MAX;
}

bool connectivity__cuts_off(const struct history *h, const struct history_fault *f, int a, int b)
{
	if (has_real_sides(f)) {
		const size_t own = find_side(h, f, a, SIZE_MAX, is_node);

		return own != SIZE_MAX && own != find_side(h, f, b, SIZE_MAX, is_node) &&
		       find_side(h, f, b, own, may_include) != SIZE_MAX;
	}
	for (const struct history_edge *e = f->edges; e && e < f->edges + f->n_edges; e++)
		if ((is_node(h, e->from, a) && may_include(h, e->to, b)) ||
		    (is_node(h, e->to, a) && may_include(h, e->from, b)))
			return true;
	return false;
}

bool connectivity__separated(const struct history *h, int a, int b, struct window w)
{
	for (const struct history_fault *f = h->faults; f && f < h->faults + h->n_faults; f++)
		if (f->partition && windows__overlap(&f->actual, w) &&
		    (connectivity__cuts_off(h, f, a, b) || connectivity__cuts_off(h, f, b, a)))
			return true;
	return false;
}

static bool keeps_apart(const struct history *h, const struct history_fault *f, int a, int b,
			bool certainly)
{
	if (f->pause || f->kill)
		return !(certainly && f->process) && (history_fault__has_processes_of(h, f, a) ||
						      history_fault__has_processes_of(h, f, b));
	if (certainly)
		return f->partition && !f->filtered && connectivity__cuts_off(h, f, a, b) &&
		       connectivity__cuts_off(h, f, b, a);
	return (f->partition || f->severe) &&
	       (connectivity__cuts_off(h, f, a, b) || connectivity__cuts_off(h, f, b, a));
}

int64_t connectivity__restored(const struct history *h, int a, int b, int64_t t_ns, bool certainly)
{
	int64_t before_ns;

	do {
		before_ns = t_ns;
		for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
			const size_t k = windows__after(&f->actual, t_ns);

			if (k < f->actual.n && f->actual.v[k].start_ns - SIMULTANEOUS_NS <= t_ns &&
			    keeps_apart(h, f, a, b, certainly))
				t_ns = f->actual.v[k].end_ns;
		}
	} while (t_ns > before_ns);
	return t_ns;
}

/* A pod is partitioned together with its endpoint. */
static bool are_apart(const struct history *h, const bool *apart, size_t a, size_t b)
{
	size_t n = h->nodes.n;

	return apart[a * n + b] || apart[(size_t)h->endpoint_of[a] * n + (size_t)h->endpoint_of[b]];
}

static void merge_components(struct components *g, size_t n, size_t a, size_t b)
{
	int from = g->of[a] > g->of[b] ? g->of[a] : g->of[b];
	int to = g->of[a] > g->of[b] ? g->of[b] : g->of[a];

	for (size_t i = 0; i < n && from != to; i++)
		if (g->of[i] == from)
			g->of[i] = to;
}

static void connect_servers(const struct connectivity *c, const bool *apart, struct components *g)
{
	size_t n = c->h->nodes.n;

	for (size_t i = 0; i < n; i++)
		g->of[i] = c->is_server[i] ? (int)i : -1;
	for (size_t i = 0; i < n; i++)
		for (size_t k = i + 1; k < n && c->is_server[i]; k++) {
			if (!c->is_server[k])
				continue;
			if (!are_apart(c->h, apart, i, k)) {
				merge_components(g, n, i, k);
			} else if (g->apart[0] < 0) {
				g->apart[0] = (int)i;
				g->apart[1] = (int)k;
			}
		}
}

static int only_reachable(const struct connectivity *c, const bool *apart,
			  const struct components *g, size_t node)
{
	int found = -1;

	for (size_t k = 0; k < c->h->nodes.n; k++) {
		if (!c->is_server[k] || are_apart(c->h, apart, node, k))
			continue;
		if (found >= 0 && found != g->of[k])
			return -1;
		found = g->of[k];
	}
	return found;
}

static bool reaches_server(const struct connectivity *c, const bool *apart, size_t node)
{
	for (size_t k = 0; k < c->h->nodes.n; k++)
		if (c->is_server[k] && !are_apart(c->h, apart, node, k))
			return true;
	return false;
}

static struct components find_components(const struct connectivity *c, const char *active)
{
	const struct history *h = c->h;
	size_t n = h->nodes.n;
	_cleanup_free_ bool *apart = xcalloc(n * n + 1, sizeof(*apart));
	struct components g = {.of = xcalloc(n + 1, sizeof(*g.of)),
			       .size = xcalloc(n + 1, sizeof(*g.size)),
			       .bridged = xcalloc(n + 1, sizeof(*g.bridged)),
			       .apart = {-1, -1},
			       .active = xstrdup(active)};

	for (size_t f = 0; f < h->n_faults; f++)
		if (active[f] == '1') {
			mark_separated(&h->faults[f], n, apart);
			g.filtered |= h->faults[f].filtered;
		}
	connect_servers(c, apart, &g);
	for (size_t i = 0; i < n; i++)
		if (c->is_server[i])
			g.size[g.of[i]]++;
		else
			g.of[i] = only_reachable(c, apart, &g, i);
	for (size_t i = 0; i < n; i++)
		if (c->is_relay[i] && g.of[i] < 0 && reaches_server(c, apart, i))
			for (size_t k = 0; k < n; k++)
				g.bridged[k] |= !are_apart(h, apart, i, k);
	return g;
}

/* ---- the periods ---- */

struct partition_change {
	int64_t t_ns;
	bool starts;
	size_t fault;
};

ORDER_BY(by_time, struct partition_change, t_ns, starts, fault);

static void add_period(struct connectivity *c, struct window w, const char *active)
{
	size_t i = 0;

	while (i < c->n && strcmp(c->v[i].active, active) != 0)
		i++;
	if (i == SETS_MAX)
		return;
	if (i == c->n)
		*ARRAY_ADD(c->v, c->n) = find_components(c, active);
	c->of_period[c->periods.n] = i;
	*ARRAY_ADD(c->periods.v, c->periods.n) = w;
}

static void find_periods(struct connectivity *c)
{
	const struct history *h = c->h;
	_cleanup_free_ char *active = xcalloc(h->n_faults + 1, 1);
	_cleanup_free_ struct partition_change *v = NULL;
	size_t n = 0;

	memset(active, '0', h->n_faults);
	for (size_t f = 0; f < h->n_faults; f++)
		for (size_t k = 0; k < h->faults[f].actual.n && h->faults[f].partition; k++) {
			struct window w = h->faults[f].actual.v[k];

			if (!window__exists(w))
				continue;
			*ARRAY_ADD(v, n) = (struct partition_change){w.start_ns, true, f};
			*ARRAY_ADD(v, n) = (struct partition_change){w.end_ns, false, f};
		}
	if (!n)
		return;
	qsort(v, n, sizeof(*v), by_time);
	c->of_period = xcalloc(n, sizeof(*c->of_period));
	for (size_t i = 0; i + 1 < n; i++) {
		active[v[i].fault] = v[i].starts ? '1' : '0';
		if (v[i].t_ns < v[i + 1].t_ns && strchr(active, '1'))
			add_period(c, (struct window){v[i].t_ns, v[i + 1].t_ns}, active);
	}
}

static void find_relays(struct connectivity *c)
{
	const struct history *h = c->h;
	_cleanup_free_ bool *accepts = xcalloc(h->nodes.n + 1, sizeof(*accepts));

	c->is_relay = xcalloc(h->nodes.n + 1, sizeof(*c->is_relay));
	for (size_t i = 0; i < h->n_bins; i++)
		if (h->bins[i].server >= 0 && h->bins[i].server != h->bins[i].client)
			accepts[h->bins[i].server] = true;
	for (size_t i = 0; i < h->n_bins; i++) {
		const int client = h->bins[i].client, server = h->bins[i].server;

		if (client >= 0 && server >= 0 && c->is_server[server] && !c->is_server[client])
			c->is_relay[client] = accepts[client];
	}
}

void connectivity__compute(const struct history *h, const struct history_nodes *servers,
			   struct connectivity *ret)
{
	ret->h = h;
	ret->is_server = xcalloc(h->nodes.n + 1, sizeof(*ret->is_server));
	/* An endpoint with pods is represented by its pods. */
	for (size_t i = 0; i < h->nodes.n && h->nodes.n <= NODES_MAX; i++) {
		for (size_t k = 0; k < servers->n && !h->has_instances[i]; k++)
			ret->is_server[i] |=
				servers->v[k] == (int)i || servers->v[k] == h->endpoint_of[i];
		ret->n_servers += ret->is_server[i];
	}
	if (!ret->n_servers)
		return;
	find_relays(ret);
	find_periods(ret);
}

void connectivity__free(struct connectivity *c)
{
	for (size_t i = 0; i < c->n; i++) {
		free(c->v[i].of);
		free(c->v[i].size);
		free(c->v[i].bridged);
		free(c->v[i].active);
	}
	free(c->v);
	free(c->of_period);
	free(c->periods.v);
	free(c->is_server);
	free(c->is_relay);
}

/* Returns the index of the window of @ws that contains all of @w, or -1. */
static ssize_t find_enclosing(const struct windows *ws, struct window w)
{
	const size_t k = windows__after(ws, w.start_ns);

	if (k == ws->n || ws->v[k].start_ns > w.start_ns || ws->v[k].end_ns < w.end_ns)
		return -1;
	return (ssize_t)k;
}

int connectivity__component(const struct connectivity *c, const struct history_op *o,
			    const struct components **ret)
{
	/* The client and the partition may have been timed by different hosts. */
	int64_t error = 2 * history__clock_error(c->h, o->host);
	int server = workload__server(c->h, (size_t)o->workload, o->node);
	const struct components *g;
	struct window during;
	ssize_t k;

	if (o->invoke_ns == HISTORY_NONE)
		return -1;
	during = (struct window){o->invoke_ns - error, o->return_ns + error};
	k = find_enclosing(&c->periods, during);
	if (k < 0)
		return -1;
	g = *ret = &c->v[c->of_period[k]];
	/* The host that applies a partition may have been the last to arm it, or the first to clear it. */
	for (size_t f = 0; f < c->h->n_faults; f++)
		if (g->active[f] == '1' && find_enclosing(&c->h->faults[f].certain, during) < 0)
			return -1;
	/* A partition of the servers' own ports does not stop a proxy or a client. */
	if (g->filtered && (server < 0 || !c->is_server[server]))
		return -1;
	if (server < 0 && g->bridged[o->node])
		return -1;
	return g->of[server >= 0 ? server : o->node];
}

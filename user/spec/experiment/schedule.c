// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/schedule.h"
#include "spec/experiment/experiment.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/algo/rng.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* RNG stream i samples the random sets of fault i. Its flapping uses a separate stream. */
#define STREAM_FLAP (1ULL << 32)

static int add_window(struct windows *w, int64_t start, int64_t end)
{
	if (w->n == SCHEDULE_WINDOWS_MAX)
		return -E2BIG;
	*ARRAY_ADD(w->v, w->n) = (struct window){start, end};
	return 0;
}

static int64_t min(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t draw(struct rng *rng, const struct flap_time *t)
{
	return t->lo_ns + (int64_t)rng__below(rng, (uint64_t)(t->hi_ns - t->lo_ns) + 1);
}

static int flap_windows(const struct experiment *e, size_t fault, int64_t end, struct windows *w)
{
	const struct fault *f = &e->faults[fault];
	struct rng rng = rng__fork(e->seed, STREAM_FLAP + fault);
	int64_t t = f->at_ns;

	while (t < end && (!f->times || w->n < f->times)) {
		int64_t down = draw(&rng, &f->flap.down);
		int r = add_window(w, t, min(t + down, end));

		if (r)
			return r;
		t += down + draw(&rng, &f->flap.up);
	}
	return 0;
}

static int fixed_windows(const struct fault *f, int64_t end, struct windows *w)
{
	unsigned int times = f->every_ns ? f->times : 1;

	if (f->n_occurrences)
		times = (unsigned int)f->n_occurrences;
	while (!times || w->n < times) {
		const int64_t k = f->n_occurrences ? f->occurrences[w->n] : (int64_t)w->n;
		const int64_t t = f->at_ns + k * f->every_ns;
		int r;

		if (t >= end)
			break;
		r = add_window(w, t, f->for_ns < 0 ? end : min(t + f->for_ns, end));
		if (r)
			return r;
	}
	return 0;
}

int schedule__windows(const struct experiment *e, size_t fault, struct windows *ret)
{
	const struct fault *f = &e->faults[fault];
	struct windows w = {0};
	int64_t end = e->duration_ns;
	int r;

	if (f->flap.down.hi_ns)
		r = flap_windows(e, fault, f->for_ns < 0 ? end : min(f->at_ns + f->for_ns, end),
				 &w);
	else
		r = fixed_windows(f, end, &w);
	if (r) {
		free(w.v);
		return r;
	}
	*ret = w;
	return 0;
}

#define EDGES_MAX 1000000

/* --- edges ------------------------------------------------------------------------------------ */

/* One edge beyond the limit is stored to detect the overflow. */
static bool is_full(const struct edges *edges)
{
	return edges->n > EDGES_MAX;
}

static void push(struct edges *edges, size_t from, size_t to)
{
	if (!is_full(edges))
		*ARRAY_ADD(edges->v, edges->n) = (struct edge){from, to};
}

/* With @both, also adds the reverse edge. */
static void add(struct edges *edges, size_t from, size_t to, bool both)
{
	if (from == to)
		return;
	push(edges, from, to);
	if (both)
		push(edges, to, from);
}

/* A set as indices into e->endpoints. */
struct endpoint_indices {
	size_t *v;
	size_t n;
};

static void cleanup_indices(struct endpoint_indices *s)
{
	free(s->v);
}

static struct endpoint_indices get_indices(const struct experiment *e,
					   const struct endpoint_set *set)
{
	struct endpoint_indices s = {xcalloc(set->n + 1, sizeof(*s.v)), set->n};

	for (size_t i = 0; i < set->n; i++)
		s.v[i] = (size_t)(experiment__endpoint(e, set->names[i]) - e->endpoints);
	return s;
}

/* Adds an edge for every pair of the two sets. An empty set is EDGE_ANY. */
static void add_product(const struct experiment *e, const struct endpoint_set *from,
			const struct endpoint_set *to, bool both, struct edges *edges)
{
	_cleanup_(cleanup_indices) struct endpoint_indices a = get_indices(e, from),
							   b = get_indices(e, to);

	for (size_t i = 0; i < (a.n ?: 1) && !is_full(edges); i++)
		for (size_t j = 0; j < (b.n ?: 1); j++)
			add(edges, a.n ? a.v[i] : EDGE_ANY, b.n ? b.v[j] : EDGE_ANY, both);
}

/* --- topologies ------------------------------------------------------------------------------- */

static void groups_edges(const struct experiment *e, const struct partition *p, struct edges *edges)
{
	for (size_t i = 0; i < p->n_groups; i++)
		for (size_t j = i + 1; j < p->n_groups && !is_full(edges); j++)
			add_product(e, &p->groups[i], &p->groups[j], true, edges);
}

/*
 * True if nodes @i and @j (@i < @j) of a ring of @n nodes can reach each other. As in Jepsen's
 * majorities-ring (jepsen.nemesis), each node sees a majority, but no two nodes see the same one.
 *
 * For a majority, a node needs h = floor(n / 2) other nodes. It sees the floor(h / 2) nearest nodes
 * on each side. If h is odd, it also sees one node on the opposite side of the ring. If n is odd
 * too, not every node can see exactly h others, because h * n is odd: then one node sees one more.
 */
static bool ring_connects(size_t i, size_t j, size_t n)
{
	size_t h = n / 2, distance = j - i;

	if ((distance < n - distance ? distance : n - distance) <= h / 2)
		return true;
	if (h % 2 == 0)
		return false;
	return (i < h && distance == h) || (n % 2 && j == n - 1 && i == h - 1);
}

static void ring_edges(const struct experiment *e, const struct partition *p, struct edges *edges)
{
	_cleanup_(cleanup_indices) struct endpoint_indices ring = get_indices(e, &p->groups[0]);

	for (size_t i = 0; i < ring.n; i++)
		for (size_t j = i + 1; j < ring.n; j++)
			if (!ring_connects(i, j, ring.n))
				add(edges, ring.v[i], ring.v[j], true);
}

static void partition_edges(const struct experiment *e, const struct partition *p,
			    struct edges *edges)
{
	static const struct endpoint_set any;

	switch (p->kind) {
	case PARTITION_ISOLATE:
		edges->together = true;
		add_product(e, &p->groups[0], &any, true, edges);
		break;
	case PARTITION_HALVES:
	case PARTITION_GROUPS:
		groups_edges(e, p, edges);
		break;
	case PARTITION_BRIDGE:
		add_product(e, &p->groups[1], &p->groups[2], true, edges);
		break;
	case PARTITION_MAJORITIES_RING:
		ring_edges(e, p, edges);
		break;
	case PARTITION_SIMPLEX:
		add_product(e, &p->groups[0], &p->groups[1], false, edges);
		break;
	}
}

/*
 * Adds an edge from each endpoint to itself, because a container's DNS resolver can be in its own
 * network namespace, for example at 127.0.0.11.
 */
static void resolver_edges(const struct experiment *e, const struct fault *f, struct edges *edges)
{
	_cleanup_(cleanup_indices) struct endpoint_indices own = get_indices(e, &f->from);

	for (size_t i = 0; !f->to.n && i < own.n; i++)
		push(edges, own.v[i], own.v[i]);
}

static void set_edges(const struct experiment *e, const struct fault *f, struct edges *edges)
{
	/* An existing connection can be reset on a packet in either direction. */
	const bool resets_existing = f->match.existing && f->types == CHAOS_BIT_RESET;
	const enum direction direction = resets_existing ? DIRECTION_BOTH : f->direction;

	if (fault__is_intra_endpoint(f)) {
		const struct endpoint *among = experiment__endpoint(e, f->to.names[0]);

		push(edges, (size_t)(among - e->endpoints), (size_t)(among - e->endpoints));
	} else if (direction == DIRECTION_FROM) {
		add_product(e, &f->to, &f->from, false, edges);
	} else {
		add_product(e, &f->from, &f->to, direction == DIRECTION_BOTH, edges);
	}
}

ORDER_BY(by_index, struct edge, from, to);

int schedule__edges(const struct experiment *e, size_t fault, struct edges *ret)
{
	const struct fault *f = &e->faults[fault];
	struct edges edges = {0};
	size_t n = 0;

	if (f->types & CHAOS_BIT_PARTITION)
		partition_edges(e, &f->partition, &edges);
	else if (!fault__is_process(f))
		set_edges(e, f, &edges);
	if (f->types & CHAOS_BIT_DNS)
		resolver_edges(e, f, &edges);
	if (is_full(&edges)) {
		free(edges.v);
		return -E2BIG;
	}
	if (edges.n)
		qsort(edges.v, edges.n, sizeof(*edges.v), by_index);
	/* Remove duplicates: with both directions, [a, b] to [b, a] gives each pair twice. */
	for (size_t i = 0; i < edges.n; i++) {
		if (!n || by_index(&edges.v[n - 1], &edges.v[i]))
			edges.v[n++] = edges.v[i];
	}
	edges.n = n;
	*ret = edges;
	return 0;
}

/* --- sides ------------------------------------------------------------------------------------ */

/* True if @outer is the same lab node as @s, or the whole machine on which its processes run. */
static bool contains(const struct selector *outer, const struct selector *s)
{
	if (s->kind == SELECTOR_NODE)
		return outer->kind == SELECTOR_NODE && !strcmp(outer->value, s->value);
	return outer->whole_machine && !outer->proto && !outer->ports.n && s->ssh &&
	       !strcmp(outer->ssh, s->ssh) &&
	       (s->whole_machine || s->kind == SELECTOR_PROCESS || s->kind == SELECTOR_UNIT ||
		s->kind == SELECTOR_CGROUP);
}

/* The side of @s, which is that of the first endpoint with a side that contains it. */
static int side_of(const struct experiment *e, const int *side, const struct selector *s)
{
	for (size_t i = 0; i < e->n_endpoints; i++) {
		const struct endpoint *ep = &e->endpoints[i];

		for (size_t j = 0; side[i] >= 0 && j < ep->n_selectors; j++) {
			if (contains(&ep->selectors[j], s))
				return side[i];
		}
	}
	return -1;
}

/*
 * An endpoint inherits the side of its selectors: `old: {netns: n1}` and n1 are the same node. It
 * has no side if its selectors are on different sides.
 */
static void propagate_sides(const struct experiment *e, const int *named, int *side)
{
	for (size_t i = 0; i < e->n_endpoints; i++) {
		const struct endpoint *ep = &e->endpoints[i];
		int common = -1;

		side[i] = named[i];
		if (side[i] >= 0)
			continue;
		for (size_t j = 0; j < ep->n_selectors; j++) {
			const int selector_side = side_of(e, named, &ep->selectors[j]);

			common = !j || selector_side == common ? selector_side : -1;
			if (common < 0)
				break;
		}
		side[i] = common;
	}
}

static void assign_sides(const struct experiment *e, const struct endpoint_set *set, int first,
			 int step, int *side)
{
	for (size_t i = 0; i < set->n; i++)
		side[experiment__endpoint(e, set->names[i]) - e->endpoints] = first + (int)i * step;
}

int schedule__sides(const struct experiment *e, size_t fault, int *ret_side)
{
	const struct fault *f = &e->faults[fault];
	const struct partition *p = &f->partition;
	_cleanup_free_ int *named = xcalloc(e->n_endpoints + 1, sizeof(*named));
	int n = 0;

	for (size_t i = 0; i < e->n_endpoints; i++)
		ret_side[i] = named[i] = -1;
	if (!(f->types & CHAOS_BIT_PARTITION))
		return 0;
	switch (p->kind) {
	case PARTITION_MAJORITIES_RING:
		/* Each node has a different majority. */
		assign_sides(e, &p->groups[0], 0, 1, named);
		n = (int)p->groups[0].n;
		break;
	case PARTITION_BRIDGE:
		assign_sides(e, &p->groups[1], 0, 0, named);
		assign_sides(e, &p->groups[2], 1, 0, named);
		n = 2;
		break;
	default:
		for (; (size_t)n < p->n_groups; n++)
			assign_sides(e, &p->groups[n], n, 0, named);
	}
	propagate_sides(e, named, ret_side);
	if (p->kind == PARTITION_ISOLATE) {
		for (size_t i = 0; i < e->n_endpoints; i++)
			ret_side[i] = ret_side[i] < 0 ? 1 : ret_side[i];
		n = 2;
	}
	/* An exempt endpoint still reaches every side. */
	assign_sides(e, &f->except, -1, 0, ret_side);
	return n;
}

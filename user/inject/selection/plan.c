// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/plan.h"

#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "inject/selection/exempt.h"

#include <string.h>

#define at(p, s) (p)->e->file, (s)->pos.line, (s)->pos.col

bool names__contain(char *const *v, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(v[i], name))
			return true;
	return false;
}

static const char *edge_name(const struct experiment *e, size_t i)
{
	return i == EDGE_ANY ? "other" : e->endpoints[i].name;
}

json_t *plan__edges(const struct plan *p, size_t fault)
{
	const struct edges *edges = &p->edges[fault];
	json_t *a = json_array();

	for (size_t i = 0; i < edges->n; i++)
		json_array_append_new(a, json_pack("[s,s]", edge_name(p->e, edges->v[i].from),
						   edge_name(p->e, edges->v[i].to)));
	return a;
}

void plan__free(struct plan *p)
{
	if (!p)
		return;
	selection__close(p->selection);
	free(p->node_exempts.v);
	dp_plan__reset(&p->dp);
	for (size_t i = 0; i < p->e->n_faults; i++) {
		free(p->windows[i].v);
		free(p->edges[i].v);
	}
	free(p->windows);
	free(p->edges);
	free(p);
}

/* Do @a and @b have the same protocol and ports? */
static bool same_ports(const struct selector *a, const struct selector *b)
{
	return a->proto == b->proto && a->ports.n == b->ports.n &&
	       (!a->ports.n || !memcmp(a->ports.v, b->ports.v, a->ports.n * sizeof(*a->ports.v)));
}

static struct chaos_port_range *dup_ports(const struct port_list *ports)
{
	struct chaos_port_range *v = xcalloc(ports->n ? ports->n : 1, sizeof(*v));

	for (size_t i = 0; i < ports->n; i++)
		v[i] = (struct chaos_port_range){ports->v[i].lo, ports->v[i].hi};
	return v;
}

/* One end of an edge: several endpoints together, or none for everybody else. */
struct end {
	const size_t *v;
	size_t n;
};

/* The selectors of some endpoints, in order. */
static const struct selection_member **chosen_of(const struct plan *p, struct end of, size_t *ret_n)
{
	const struct selection_member *all = p->selection->v, **v = NULL;

	*ret_n = 0;
	for (size_t i = 0; i < of.n; i++) {
		size_t k = LOWER_BOUND(p->selection->n, at, all[at].endpoint < of.v[i]);

		for (; k < p->selection->n && all[k].endpoint == of.v[i]; k++)
			*ARRAY_ADD(v, *ret_n) = &all[k];
	}
	return v;
}

/* The first selector of group @nth; a group has equal ports and protocol. NULL: none. */
static const struct selector *port_group(const struct selection_member **v, size_t n, size_t nth)
{
	size_t group = 0;

	for (size_t i = 0; i < n; i++) {
		bool first = true;

		for (size_t j = 0; j < i && first; j++)
			first = !same_ports(v[i]->selector, v[j]->selector);
		if (first && group++ == nth)
			return v[i]->selector;
	}
	return NULL;
}

/*
 * Side number @nth of endpoints taken together (none: everybody else). Ports belong to a
 * selector, not to the endpoint, so there is one side for each group of selectors with equal ports.
 * False: there are fewer groups. @ret_proto: the protocol of all its packets, 0 = any.
 */
static bool make_side(const struct plan *p, struct end of, size_t nth, struct dp_side *ret,
		      uint8_t *ret_proto)
{
	_cleanup_free_ const struct selection_member **v = NULL;
	const struct selector *like;
	size_t n;

	*ret_proto = 0;
	ret->any = !of.n;
	if (ret->any)
		return !nth;
	v = chosen_of(p, of, &n);
	like = port_group(v, n, nth);
	if (!like)
		return false;
	*ret_proto = like->proto;
	ret->ports = dup_ports(&like->ports);
	ret->n_ports = like->ports.n;
	for (size_t i = 0; i < n; i++)
		if (same_ports(v[i]->selector, like))
			*ARRAY_ADD(ret->members, ret->n_members) = v[i]->member;
	return true;
}

static void free_edge(struct dp_edge *e)
{
	free(e->from.members);
	free(e->from.ports);
	free(e->to.members);
	free(e->to.ports);
}

/* The fault's `match` and both sides may each name a protocol. -EPROTO: they differ. */
static int agree_on_proto(const struct plan *p, struct dp_fault *f, uint8_t from, uint8_t to)
{
	uint8_t own = p->e->faults[f - p->dp.faults].match.proto, of_edge = from ? from : to;

	if (from && to && from != to)
		return -EPROTO;
	if (own)
		return of_edge && of_edge != own ? -EPROTO : 0;
	if (f->n_edges && of_edge != f->rule.match.proto)
		return -EPROTO;
	f->rule.match.proto = of_edge;
	return 0;
}

/* Is @from a part of a pod, as a container? Only the sender's node knows its packets. */
static bool is_known_here(const struct plan *p, struct end from)
{
	for (size_t i = 0; i < from.n && p->selection->members; i++) {
		const struct endpoint *ep = &p->e->endpoints[from.v[i]];

		for (size_t k = 0; k < ep->n_selectors; k++)
			if (ep->selectors[k].query &&
			    selector_query__is_partial(ep->selectors[k].query))
				return true;
	}
	return false;
}

/* Add an edge for each pair of port groups of its two ends. */
static int add_edge(const struct plan *p, struct dp_fault *f, struct end from, struct end to)
{
	uint8_t from_proto, to_proto;

	for (size_t i = 0;; i++)
		for (size_t j = 0;; j++) {
			struct dp_edge e = {.at_sender = is_known_here(p, from)};
			bool has_from = make_side(p, from, i, &e.from, &from_proto);
			bool has_to = has_from && make_side(p, to, j, &e.to, &to_proto);
			int r = has_to ? agree_on_proto(p, f, from_proto, to_proto) : 0;

			if (has_to && !r) {
				*ARRAY_ADD(f->edges, f->n_edges) = e;
				continue;
			}
			free_edge(&e);
			if (!has_from || r)
				return r;
			break;
		}
}

/* Isolated together, they reach each other: the other side is everybody outside all of them. */
static int add_together(const struct plan *p, struct dp_fault *f, const struct edges *edges)
{
	_cleanup_free_ size_t *named = xcalloc(edges->n + 1, sizeof(*named));
	struct end set = {.v = named}, any = {0};

	for (size_t i = 0; i < edges->n; i++)
		if (edges->v[i].to == EDGE_ANY)
			named[set.n++] = edges->v[i].from;
	return add_edge(p, f, set, any) ?: add_edge(p, f, any, set);
}

static int add_edges(const struct plan *p, struct dp_fault *f, const struct edges *edges)
{
	int r = 0;

	if (edges->together)
		return add_together(p, f, edges);
	for (size_t i = 0; !r && i < edges->n; i++) {
		const struct edge *e = &edges->v[i];

		r = add_edge(p, f, (struct end){&e->from, e->from != EDGE_ANY},
			     (struct end){&e->to, e->to != EDGE_ANY});
	}
	return r;
}

/* The members of the endpoints that the fault spares. */
static void add_spared(const struct plan *p, const struct fault *f, struct dp_fault *df)
{
	for (size_t i = 0; i < p->selection->n; i++)
		if (names__contain(f->except.names, f->except.n,
				   p->e->endpoints[p->selection->v[i].endpoint].name))
			*ARRAY_ADD(df->excluded, df->n_excluded) = p->selection->v[i].member;
}

static int make_fault(struct plan *p, size_t i, struct error *err)
{
	const struct fault *f = &p->e->faults[i];
	struct dp_fault *df = &p->dp.faults[i];
	/* Each fault has its own random sequence, independent of the other faults. */
	uint64_t seed = p->e->seed + (i + 1) * 0x9e3779b97f4a7c15ULL;
	int r;

	df->name = xstrdup(f->name);
	r = fault__compile(f, seed, p->e->file, &df->rule, &df->table, err);
	if (r)
		return r;
	df->side = dp_rule__side(&df->rule);
	r = schedule__windows(p->e, i, &p->windows[i]);
	df->windows = &p->windows[i];
	r = r ?: schedule__edges(p->e, i, &p->edges[i]) ?: add_edges(p, df, &p->edges[i]);
	add_spared(p, f, df);
	if (r == -EPROTO)
		return err__set(
			err, -EINVAL,
			"%s:%d:%d: fault `%s`: its match and the selectors of its endpoints name different protocols; expected one, or a fault for each",
			at(p, f), f->name);
	if (r)
		return err__set(err, r, "%s:%d:%d: fault `%s`: %s", at(p, f), f->name,
				r == -E2BIG ? "more than 100,000 occurrences" : strerror(-r));
	return 0;
}

int plan__build(const struct experiment *e, const struct lab *lab, const char *members,
		struct plan **ret, struct error *err)
{
	_cleanup_(cleanup_plan) struct plan *p = xcalloc(1, sizeof(*p));
	int r;

	p->e = e;
	p->windows = xcalloc(e->n_faults + 1, sizeof(*p->windows));
	p->edges = xcalloc(e->n_faults + 1, sizeof(*p->edges));
	p->dp.faults = xcalloc(e->n_faults + 1, sizeof(*p->dp.faults));
	p->dp.n_faults = e->n_faults;
	p->dp.capture_snaplen = e->capture.on ? e->capture.snaplen : 0;

	r = selection__open(e, lab, &(struct selection_options){.members = members}, &p->dp,
			    &p->selection, err);
	for (size_t i = 0; !r && i < e->n_faults; i++)
		r = make_fault(p, i, err);
	if (r)
		return r;
	exempt__find(&p->dp, p->selection->host_is_target);
	if (p->selection->members)
		exempt__node(&p->node_exempts, &p->dp, NULL, p->selection->members);
	*ret = TAKE_PTR(p);
	return 0;
}

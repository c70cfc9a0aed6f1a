// SPDX-License-Identifier: GPL-2.0-only
/*
 * parse_conflict.c: finds faults that never apply, because another fault drops all packets on the
 * same edges during the whole time. Only certain conflicts are reported. Very large experiments are
 * not checked, so that a malicious file cannot cost much time.
 */
#include "spec/experiment/parse.h"
#include "spec/experiment/schedule.h"
#include "spec/faults/fault_type.h"

#include <string.h>

enum { CONFLICT_FAULTS_MAX = 64, CONFLICT_ENDPOINTS_MAX = 64, CONFLICT_EDGES_MAX = 64 };

/* Random choices depend on the seed, so a conflict between them is not the author's mistake. */
static bool draws(const struct yaml_node *n)
{
	if (yaml__get(n, "random"))
		return true;
	for (size_t i = 0; n->kind != YAML_SCALAR && i < n->n; i++) {
		if (draws(n->items[i]))
			return true;
	}
	return false;
}

static bool is_once(const struct fault *f)
{
	return !f->every_ns && !f->flap.down.hi_ns && !f->after.set && !f->only_if.resource;
}

static bool drops_all(const struct fault *f)
{
	bool all = false;

	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++)
		if (f->types >> i & 1 && fault_types[i]->drops_all)
			all |= fault_types[i]->drops_all(f);
	return all && match__is_any(&f->match);
}

static int64_t end_of(const struct experiment *e, const struct fault *f)
{
	return f->for_ns < 0 ? e->duration_ns : f->at_ns + f->for_ns;
}

/* EDGE_ANY is everybody except the other side. */
static bool covers(const struct edge *outer, const struct edge *inner)
{
	return (outer->from == inner->from || outer->from == EDGE_ANY) &&
	       (outer->to == inner->to || outer->to == EDGE_ANY);
}

static bool is_within(const struct edges *inner, const struct edges *outer)
{
	/* Endpoints that are isolated together reach each other; a single one gives two edges. */
	if (!inner->n || inner->n > CONFLICT_EDGES_MAX || outer->n > CONFLICT_EDGES_MAX ||
	    (outer->together && outer->n > 2))
		return false;
	for (size_t i = 0; i < inner->n; i++) {
		size_t j = 0;

		while (j < outer->n && !covers(&outer->v[j], &inner->v[i]))
			j++;
		if (j == outer->n)
			return false;
	}
	return true;
}

static void check_pair(struct reader *r, size_t inner, size_t outer)
{
	const struct experiment *e = r->e;
	const struct fault *in = &e->faults[inner], *out = &e->faults[outer];
	struct edges in_edges = {0}, out_edges = {0};

	if (in->at_ns < out->at_ns || end_of(e, in) > end_of(e, out))
		return;
	if (!schedule__edges(e, inner, &in_edges) && !schedule__edges(e, outer, &out_edges) &&
	    is_within(&in_edges, &out_edges))
		reader__error(
			r, in->pos,
			"`%s` meets no packet: `%s` on line %d takes all of them on the same edges, all that time",
			in->name, out->name, out->pos.line);
	free(in_edges.v);
	free(out_edges.v);
}

void parse_check_conflicts(struct reader *r, const struct yaml_node *faults)
{
	const struct experiment *e = r->e;

	if (e->n_faults > CONFLICT_FAULTS_MAX || e->n_endpoints > CONFLICT_ENDPOINTS_MAX)
		return;
	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *out = &e->faults[i];

		if (!is_once(out) || !drops_all(out) || draws(reader__item(faults, i)))
			continue;
		for (size_t j = 0; j < e->n_faults; j++) {
			const struct fault *in = &e->faults[j];

			if (j != i && is_once(in) && !drops_all(in) && in->types &&
			    !(in->types & CHAOS_BIT_PARTITION) && !draws(reader__item(faults, j)))
				check_pair(r, j, i);
		}
	}
}

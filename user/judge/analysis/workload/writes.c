// SPDX-License-Identifier: GPL-2.0-only
/*
 * writes.c: classifies writes as Jepsen's set checker does, and finds stale reads.
 *
 *   lost        acknowledged - final                   violates durability
 *   recovered   (final and attempted) - acknowledged   took effect without an acknowledgement
 *   unexpected  final - attempted                      never written
 *
 * A write that failed or has an unknown outcome is never lost. Each value counts once, even if it
 * was written several times.
 *
 * The final set is based on the last final read of each node, if that succeeded. If these reads
 * agree, they are the final set. Otherwise it is the set of the sole leader at the end of the
 * record or, without one, the intersection of all of them.
 *
 * For workloads that do not use a set, operations are only counted here; checks.c checks them.
 *
 * A read is stale if it misses a value whose write was acknowledged before the read was invoked.
 * The staleness is the time between the two.
 */
#include "judge/analysis/workload/writes.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/algo/stable_sort.h"

#include <stdlib.h>
#include <string.h>

/* ---- the final set ---- */

struct range_set {
	const struct history_range *v; /* sorted, disjoint, not adjacent */
	size_t n;
	struct history_range *own; /* set if it was allocated here */
};

static void cleanup_set(struct range_set *s)
{
	free(s->own);
}

bool finals__agree(const struct history_final *a, const struct history_final *b)
{
	return a->ok && b->ok && a->n_ranges == b->n_ranges &&
	       !memcmp(a->ranges, b->ranges, a->n_ranges * sizeof(*a->ranges));
}

const struct history_range *ranges__find(const struct history_range *v, size_t n, int64_t value)
{
	size_t at = LOWER_BOUND(n, i, v[i].last < value);

	return at < n && v[at].first <= value ? &v[at] : NULL;
}

/* Replaces @s by its intersection with @f. */
static void intersect(struct range_set *s, const struct history_final *f)
{
	struct history_range *out = xcalloc(s->n + f->n_ranges + 1, sizeof(*out));
	size_t n = 0, i = 0, j = 0;

	while (i < s->n && j < f->n_ranges) {
		int64_t first =
			s->v[i].first > f->ranges[j].first ? s->v[i].first : f->ranges[j].first;
		int64_t last = s->v[i].last < f->ranges[j].last ? s->v[i].last : f->ranges[j].last;

		if (first <= last)
			out[n++] = (struct history_range){first, last};
		if (s->v[i].last < f->ranges[j].last)
			i++;
		else
			j++;
	}
	free(s->own);
	s->v = s->own = out;
	s->n = n;
}

const struct history_final **writes__last_finals(const struct history *h, size_t workload)
{
	const struct history_final **last = xcalloc(h->nodes.n + 1, sizeof(*last));

	for (size_t i = 0; i < h->n_finals; i++) {
		const struct history_final *f = &h->finals[i];

		if (f->workload == (int)workload &&
		    (!last[f->node] || f->attempt >= last[f->node]->attempt))
			last[f->node] = f;
	}
	return last;
}

/* Returns the last final read of the sole leader at the end of the record, or NULL. */
static const struct history_final *leader_final(const struct history *h, size_t workload,
						const struct claims *claims,
						const struct history_final *const *last)
{
	const struct history_final *found = NULL;

	for (size_t r = 0; r < h->n_resources; r++) {
		if (!resource__serves(h, workload, r))
			continue;
		for (size_t i = 0; i < claims[r].n; i++) {
			const struct claim *c = &claims[r].v[i];

			if (c->end != CLAIM_RECORD || !last[c->node] || !last[c->node]->ok)
				continue;
			if (found && found != last[c->node])
				return NULL;
			found = last[c->node];
		}
	}
	return found;
}

static void final_set(const struct history *h, size_t workload, const struct claims *claims,
		      struct workload_writes *ret, struct range_set *set)
{
	_cleanup_free_ const struct history_final **last = writes__last_finals(h, workload);
	const struct history_final *any = NULL, *selected;
	bool all = true, agree = true;

	for (size_t i = 0; i < h->workloads[workload].nodes.n; i++) {
		const struct history_final *f = last[h->workloads[workload].nodes.v[i]];

		all &= f && f->ok;
	}
	for (size_t i = 0; i < h->nodes.n; i++) {
		if (!last[i] || !last[i]->ok)
			continue;
		any = any ?: last[i];
		agree &= finals__agree(any, last[i]);
	}
	ret->has_final = any != NULL;
	ret->diverged = !any || (agree && !all) ? -1 : !agree;
	if (!any)
		return;
	selected = agree ? any : leader_final(h, workload, claims, last);
	ret->common = !selected;
	set->v = (selected ? selected : any)->ranges;
	set->n = (selected ? selected : any)->n_ranges;
	for (size_t i = 0; !selected && i < h->nodes.n; i++)
		if (last[i] && last[i]->ok)
			intersect(set, last[i]);
}

bool writes__final(const struct history *h, size_t w, const struct claims *claims,
		   struct history_range **ret, size_t *ret_n)
{
	_cleanup_(cleanup_set) struct range_set set = {0};
	struct workload_writes x = {0};

	final_set(h, w, claims, &x, &set);
	*ret = xcalloc(set.n + 1, sizeof(**ret));
	if (set.n)
		memcpy(*ret, set.v, set.n * sizeof(**ret));
	*ret_n = set.n;
	return x.has_final;
}

/* ---- accounting ---- */

/*
 * A sparse bitmap of the values written to a set. Clients write consecutive numbers, so one chunk
 * covers 64 adjacent values.
 */
struct bitmap_chunk {
	int64_t base; /* the first value, divided by 64 */
	uint64_t sent, acked;
};

struct value_bitmap {
	struct bitmap_chunk *v; /* sorted */
	size_t n;
};

static void cleanup_value_bitmap(struct value_bitmap *w)
{
	free(w->v);
}

ORDER_BY(by_base, struct bitmap_chunk, base);

/* Searches the last few chunks for @base, because concurrent clients interleave their writes. */
static struct bitmap_chunk *recent_chunk(struct value_bitmap *bitmap, int64_t base)
{
	for (size_t i = bitmap->n; i > 0 && bitmap->n - i < 4; i--)
		if (bitmap->v[i - 1].base == base)
			return &bitmap->v[i - 1];
	return NULL;
}

static void collect_writes(const struct history *h, int workload, struct value_bitmap *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int64_t base = (int64_t)((uint64_t)(o.value + HISTORY_N_MAX) / 64);
		uint64_t bit = 1ULL << (uint64_t)(o.value + HISTORY_N_MAX) % 64;
		struct bitmap_chunk *w;

		if (o.workload != workload || o.kind != OP_ADD || o.invoke_ns == HISTORY_NONE)
			continue;
		w = recent_chunk(ret, base);
		w = w ? w : ARRAY_ADD(ret->v, ret->n);
		w->base = base;
		w->sent |= bit;
		w->acked |= o.outcome == OP_OK ? bit : 0;
	}
	stable_sort(ret->v, ret->n, sizeof(*ret->v), by_base);
	for (size_t i = 0; i < ret->n; i++) {
		struct bitmap_chunk *last = n ? &ret->v[n - 1] : NULL, x = ret->v[i];

		if (!last || last->base != x.base) {
			ret->v[n++] = x;
			continue;
		}
		last->sent |= x.sent;
		last->acked |= x.acked;
	}
	ret->n = n;
}

static void account(const struct value_bitmap *bitmap, const struct range_set *set,
		    struct workload_writes *ret)
{
	int64_t attempted = 0;

	for (size_t i = 0; i < set->n; i++)
		ret->final += set->v[i].last - set->v[i].first + 1;
	for (size_t i = 0; i < bitmap->n; i++)
		for (int k = 0; k < 64; k++) {
			const struct bitmap_chunk *x = &bitmap->v[i];
			bool present, acked = x->acked >> k & 1;

			if (!(x->sent >> k & 1))
				continue;
			present = ranges__find(set->v, set->n, x->base * 64 + k - HISTORY_N_MAX);
			attempted += present;
			ret->lost += !present && acked;
			ret->recovered += present && !acked;
		}
	ret->unexpected = ret->final - attempted;
}

/* A value that was lost or that a read missed, and when it was first acknowledged. */
struct value_ack {
	int64_t value, acked_ns; /* HISTORY_NONE if it never was */
};

struct value_acks {
	struct value_ack *v; /* sorted */
	size_t n;
};

static void cleanup_value_acks(struct value_acks *vs)
{
	free(vs->v);
}

ORDER_BY(by_value, struct value_ack, value);

static struct value_ack *find_ack(const struct value_acks *vs, int64_t value)
{
	size_t at = LOWER_BOUND(vs->n, i, vs->v[i].value < value);

	return at < vs->n && vs->v[at].value == value ? &vs->v[at] : NULL;
}

/* @set is NULL if the final set is unknown. */
static bool is_lost(const struct history_op *o, const struct range_set *set)
{
	return set && o->kind == OP_ADD && o->outcome == OP_OK &&
	       !ranges__find(set->v, set->n, o->value);
}

static bool is_missed(const struct history_op *o)
{
	return o->kind == OP_READ && o->outcome == OP_OK && !o->found && o->value != HISTORY_NONE;
}

static void find_acks(const struct history *h, int workload, const struct range_set *set,
		      struct value_acks *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && (is_lost(&o, set) || is_missed(&o)))
			*ARRAY_ADD(ret->v, ret->n) = (struct value_ack){o.value, HISTORY_NONE};
	}
	stable_sort(ret->v, ret->n, sizeof(*ret->v), by_value);
	for (size_t i = 0; i < ret->n; i++)
		if (!i || ret->v[i].value != ret->v[n - 1].value)
			ret->v[n++] = ret->v[i];
	ret->n = n;
	for (size_t i = 0; n && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct value_ack *x =
			o.workload == workload && o.kind == OP_ADD && o.outcome == OP_OK
				? find_ack(ret, o.value)
				: NULL;

		/* Operations are sorted by completion time. */
		if (x && x->acked_ns == HISTORY_NONE)
			x->acked_ns = o.return_ns;
	}
}

static void count_ops(const struct history *h, struct writes *w)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op op = history__op(h, i), *o = &op;
		bool ok = o->outcome == OP_OK, is_set = h->workloads[o->workload].is_set;

		if (o->kind == OP_ADD) {
			w->attempted++;
			w->acked += ok;
			w->failed += o->outcome == OP_FAIL;
			w->unknown += o->outcome == OP_UNKNOWN;
			w->set_acked += ok && is_set;
		} else if (o->kind == OP_REQUEST) {
			w->requests++;
			w->requests_ok += ok;
		} else {
			w->reads++;
			w->reads_ok += ok;
			w->reads_set += ok && is_set;
		}
	}
}

static void mark_stale(size_t i, const struct history_op *o, const struct value_ack *x,
		       struct writes *w)
{
	int64_t by;

	if (x->acked_ns == HISTORY_NONE || x->acked_ns > o->invoke_ns)
		return;
	w->op_stale[i] = true;
	w->reads_stale++;
	by = w->staleness_ns[i] = o->invoke_ns - x->acked_ns;
	w->max_staleness_ns = by > w->max_staleness_ns ? by : w->max_staleness_ns;
}

/* The first acknowledgement of a value determines the time and the side. */
static void mark_lost(const struct timing *t, size_t i, const struct history_op *o,
		      const struct value_ack *x, struct writes *w)
{
	w->op_lost[i] = true;
	if (o->return_ns != x->acked_ns)
		return;
	w->lost.start_ns = o->return_ns < w->lost.start_ns ? o->return_ns : w->lost.start_ns;
	w->lost.end_ns = o->return_ns > w->lost.end_ns ? o->return_ns : w->lost.end_ns;
	w->lost_by_side[t->side_of[o->node]]++;
}

static void one_workload(const struct history *h, const struct timing *t,
			 const struct claims *claims, size_t i, struct writes *w)
{
	_cleanup_(cleanup_value_acks) struct value_acks vs = {0};
	_cleanup_(cleanup_value_bitmap) struct value_bitmap all = {0};
	_cleanup_(cleanup_set) struct range_set set = {0};
	const struct range_set *known;

	final_set(h, i, claims, &w->workloads[i], &set);
	if (!h->workloads[i].is_set)
		return; /* see checks.c */
	w->n_sets++;
	w->has_final &= w->workloads[i].has_final;
	known = w->workloads[i].has_final ? &set : NULL;
	if (known) {
		collect_writes(h, (int)i, &all);
		account(&all, known, &w->workloads[i]);
	}
	find_acks(h, (int)i, known, &vs);
	for (size_t k = 0; vs.n && k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);

		if (o.workload != (int)i)
			continue;
		if (is_missed(&o))
			mark_stale(k, &o, find_ack(&vs, o.value), w);
		if (is_lost(&o, known))
			mark_lost(t, k, &o, find_ack(&vs, o.value), w);
	}
}

/*
 * Adds @x to the totals. They have diverged if any workload has; otherwise that is unknown if it is
 * unknown for any workload.
 */
static void add_up(const struct workload_writes *x, struct workload_writes *all)
{
	all->final += x->final;
	all->lost += x->lost;
	all->recovered += x->recovered;
	all->unexpected += x->unexpected;
	all->common |= x->common && x->lost;
	if (x->diverged == 1 || (x->diverged < 0 && all->diverged == 0))
		all->diverged = x->diverged;
}

void writes__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		     struct writes *ret)
{
	ret->workloads = xcalloc(h->n_workloads + 1, sizeof(*ret->workloads));
	ret->lost_by_side = xcalloc(t->n_sides + 1, sizeof(*ret->lost_by_side));
	ret->op_lost = xcalloc(h->n_ops + 1, sizeof(*ret->op_lost));
	ret->op_stale = xcalloc(h->n_ops + 1, sizeof(*ret->op_stale));
	ret->staleness_ns = xcalloc(h->n_ops + 1, sizeof(*ret->staleness_ns));
	ret->lost = (struct window){INT64_MAX, INT64_MIN};
	ret->max_staleness_ns = HISTORY_NONE;
	ret->has_final = true;
	count_ops(h, ret);
	ret->all.diverged = h->n_workloads ? 0 : -1;
	for (size_t i = 0; i < h->n_workloads; i++) {
		one_workload(h, t, claims, i, ret);
		add_up(&ret->workloads[i], &ret->all);
	}
	if (ret->reads_set && !ret->reads_stale)
		ret->max_staleness_ns = 0;
	ret->has_final &= ret->n_sets > 0;
}

void writes__free(struct writes *w)
{
	free(w->workloads);
	free(w->lost_by_side);
	free(w->op_lost);
	free(w->op_stale);
	free(w->staleness_ns);
}

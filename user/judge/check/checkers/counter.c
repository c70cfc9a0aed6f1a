// SPDX-License-Identifier: GPL-2.0-only
/*
 * counter.c: checks a counter that begins at 0, and to which 1 is added. All adds are equal. So let
 * t(k) be the time at which the counter becomes k. A read of v in [s, f] is possible iff t(v) <= f
 * and t(v+1) >= s; an add that returned v iff t(v) is in [s, f]. This gives a window [low, high]
 * for each t(k), and both ends grow with k.
 *
 * The history is linearizable iff the numbers k = 1, 2 ... can be given to different adds, without
 * a gap. The interval of an add must overlap the window of its k. Each acknowledged add must have a
 * k, and the highest value that was seen must be reached. The numbers that an add can have are a
 * range, so this is convex bipartite matching: it is optimal to take the add whose range ends first
 * (Glover 1967). Then t(1) <= t(2) <= ... also holds, if necessary after exchanging two adds,
 * because the windows are in order.
 *
 * For other amounts than 1, search.c is used.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/heap.h"
#include "lib/memory.h"

#include <stdlib.h>

static bool is_add(const struct check_op *o)
{
	return o->kind == CHECK_ADD;
}

static bool is_acked_add(const struct check_op *o)
{
	return o->kind == CHECK_ADD && o->complete_ns != T_INF;
}

/* Does the operation tell the value of the counter? */
static bool is_seen(const struct check_op *o)
{
	return o->kind == CHECK_READ || (is_acked_add(o) && o->value != CHECK_NIL);
}

static int64_t seen_value(const struct check_op *o)
{
	return o->value == CHECK_NIL ? 0 : o->value;
}

/* ---- does it fit? ---- */

struct instants {
	int64_t low, high;
};

struct range {
	size_t first, last; /* of k */
	size_t op;
};

struct matching {
	const struct check_op *ops;
	struct instants *windows; /* of k = 1 ... n_adds, at [k] */
	struct range *ranges;	  /* by first */
	struct heap open;	  /* the ranges that k is in, by their last */
	size_t n_adds, highest;
};

static void cleanup_matching(struct matching *m)
{
	free(m->windows);
	free(m->ranges);
	heap__reset(&m->open);
}

/* False: a value was seen that is impossible, or that came after a higher one. */
static bool find_windows(struct matching *m, size_t n)
{
	struct instants *w = m->windows;

	for (size_t k = 0; k <= m->n_adds + 1; k++)
		w[k] = (struct instants){INT64_MIN, T_INF};
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &m->ops[i];
		int64_t v = seen_value(o);
		size_t low;

		if (!is_seen(o))
			continue;
		if (v < (o->kind == CHECK_ADD) || v > (int64_t)m->n_adds)
			return false;
		low = (size_t)v + (o->kind == CHECK_READ);
		if (o->complete_ns < w[v].high)
			w[v].high = o->complete_ns;
		if (o->invoke_ns > w[low].low)
			w[low].low = o->invoke_ns;
		m->highest = (size_t)v > m->highest ? (size_t)v : m->highest;
	}
	for (size_t k = 1; k <= m->n_adds + 1; k++)
		w[k].low = w[k].low > w[k - 1].low ? w[k].low : w[k - 1].low;
	for (size_t k = m->n_adds + 1; k-- > 0;)
		w[k].high = w[k].high < w[k + 1].high ? w[k].high : w[k + 1].high;
	for (size_t k = 1; k <= m->highest; k++)
		if (w[k].low > w[k].high)
			return false;
	return true;
}

/* The first k in 1 ... n_adds whose window ends at @t or later; n_adds + 1 if none does. */
static size_t first_k(const struct matching *m, int64_t t)
{
	return 1 + LOWER_BOUND(m->n_adds, i, m->windows[i + 1].high < t);
}

/* The last k in 1 ... n_adds whose window begins at @t or earlier; 0 if none does. */
static size_t last_k(const struct matching *m, int64_t t)
{
	return LOWER_BOUND(m->n_adds, i, m->windows[i + 1].low <= t);
}

ORDER_BY(by_first, struct range, first);

/* False: an acknowledged add can have no k at all. */
static bool find_ranges(struct matching *m, size_t n)
{
	size_t n_ranges = 0;

	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &m->ops[i];
		struct range r = {.op = i};

		if (!is_add(o))
			continue;
		r.first = first_k(m, o->invoke_ns);
		r.last = last_k(m, o->complete_ns);
		if (is_seen(o)) {
			size_t v = (size_t)o->value;

			r.first = r.first > v ? r.first : v;
			r.last = r.last < v ? r.last : v;
		}
		if (r.first > r.last && o->complete_ns != T_INF)
			return false;
		m->ranges[n_ranges++] = r;
	}
	qsort(m->ranges, n_ranges, sizeof(*m->ranges), by_first);
	return true;
}

static bool match(struct matching *m)
{
	size_t next = 0;

	for (size_t k = 1; k <= m->n_adds; k++) {
		for (; next < m->n_adds && m->ranges[next].first <= k; next++)
			heap__set(&m->open, next, (int64_t)m->ranges[next].last);
		if (!m->open.n) {
			/* above the highest value seen, a later add can take this k */
			if (k <= m->highest)
				return false;
			continue;
		}
		if (m->ranges[heap__pop(&m->open, INT64_MAX)].last < k)
			return false;
	}
	return !m->open.n;
}

static bool fits(const struct check_op *ops, size_t n)
{
	_cleanup_(cleanup_matching) struct matching m = {.ops = ops};

	for (size_t i = 0; i < n; i++)
		m.n_adds += is_add(&ops[i]);
	m.windows = xcalloc(m.n_adds + 2, sizeof(*m.windows));
	m.ranges = xcalloc(m.n_adds + 1, sizeof(*m.ranges));
	heap__init(&m.open, m.n_adds);
	return find_windows(&m, n) && find_ranges(&m, n) && match(&m);
}

/* ---- frequent violations, which a few operations can show ---- */

struct orders {
	size_t *in, *out; /* operations that tell the value, by invocation and by completion */
	size_t *adds_in, *adds; /* adds by invocation; acknowledged ones by completion */
	size_t n, n_adds_in, n_adds;
};

static void cleanup_orders(struct orders *o)
{
	free(o->in);
	free(o->out);
	free(o->adds_in);
	free(o->adds);
}

/* Find values that came after a higher one: the counter never decreases. */
static void backwards(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	size_t done = 0, highest = NO_OP;

	for (size_t i = 0; i < d->n; i++) {
		const struct check_op *o = &ops[d->in[i]];
		int64_t least = seen_value(o) - (o->kind == CHECK_ADD);

		for (; done < d->n && op__before(&ops[d->out[done]], o); done++)
			if (highest == NO_OP ||
			    seen_value(&ops[d->out[done]]) > seen_value(&ops[highest]))
				highest = d->out[done];
		if (highest != NO_OP && least < seen_value(&ops[highest]))
			key_result__add_pair(ret, ops, highest, d->in[i]);
	}
}

/* Find values that are lower than the number of adds that were acknowledged before. */
static void too_low(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	_cleanup_free_ size_t *core = xcalloc(d->n_adds + 1, sizeof(*core));
	size_t before = 0;

	for (size_t i = 0; i < d->n; i++) {
		const struct check_op *o = &ops[d->in[i]];
		int64_t most = seen_value(o) - (o->kind == CHECK_ADD);

		for (; before < d->n_adds && op__before(&ops[d->adds[before]], o); before++)
			core[before] = d->adds[before];
		if (most >= (int64_t)before)
			continue;
		core[before] = d->in[i];
		/* @most + 1 adds are enough to show it; for a negative value, the read alone */
		if (most < 0)
			key_result__add(ret, o->complete_ns, &core[before], 1);
		else
			key_result__add(ret, o->complete_ns, core + before - (size_t)most - 1,
					(size_t)most + 2);
	}
}

/* Find values that are higher than the number of adds that had been invoked by then. */
static void too_high(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	_cleanup_free_ size_t *core = xcalloc(d->n_adds_in + 1, sizeof(*core));
	size_t begun = 0;

	for (size_t i = 0; i < d->n; i++) {
		const struct check_op *o = &ops[d->out[i]];
		size_t n = 0;

		while (begun < d->n_adds_in && !op__before(o, &ops[d->adds_in[begun]]))
			begun++;
		if (seen_value(o) <= (int64_t)begun)
			continue;
		if (key_result__count_later(ret, o->complete_ns))
			continue;
		core[n++] = d->out[i];
		for (size_t k = begun; k < d->n_adds_in; k++)
			core[n++] = d->adds_in[k];
		key_result__add(ret, o->complete_ns, core, n);
	}
}

/* Find adds that returned the same total. */
static void same_answer(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	_cleanup_free_ size_t *order = xcalloc(d->n + 1, sizeof(*order));
	size_t n = 0;

	for (size_t i = 0; i < d->n; i++)
		if (is_add(&ops[d->in[i]]))
			order[n++] = d->in[i];
	qsort_r(order, n, sizeof(*order), ops__by_value, (void *)ops);
	for (size_t i = 1; i < n; i++)
		if (ops[order[i - 1]].value == ops[order[i]].value)
			key_result__add_pair(ret, ops, order[i - 1], order[i]);
}

static void explain(const struct check_op *ops, size_t n, struct key_result *ret)
{
	_cleanup_(cleanup_orders) struct orders d = {0};

	d.in = ops__sorted(ops, n, is_seen, ops__by_invoke, &d.n);
	d.out = ops__sorted(ops, n, is_seen, ops__by_complete, &d.n);
	d.adds_in = ops__sorted(ops, n, is_add, ops__by_invoke, &d.n_adds_in);
	d.adds = ops__sorted(ops, n, is_acked_add, ops__by_complete, &d.n_adds);
	backwards(ops, &d, ret);
	same_answer(ops, &d, ret);
	too_low(ops, &d, ret);
	too_high(ops, &d, ret);
	if (!ret->count)
		key_result__add_all(ret, T_INF, n);
}

void counter__check(const struct check_op *ops, size_t n, const struct check_limits *l,
		    struct key_result *ret)
{
	for (size_t i = 0; i < n; i++)
		if (is_add(&ops[i]) && ops[i].arg != 1)
			return search__check(CHECKER_COUNTER, ops, n, l, ret);
	if (!fits(ops, n))
		explain(ops, n, ret);
}

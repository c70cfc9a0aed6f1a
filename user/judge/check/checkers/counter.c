// SPDX-License-Identifier: GPL-2.0-only
/*
 * counter.c: checks a counter that starts at 0 and is incremented by 1. All adds are
 * interchangeable, so let t(k) be the time at which the counter becomes k. A read of v in [s, f] is
 * possible iff t(v) <= f and t(v+1) >= s; an add that returned v iff t(v) is in [s, f]. This gives
 * a window [low, high] for each t(k), and both bounds grow with k.
 *
 * The history is linearizable iff the numbers k = 1, 2 ... can be assigned to distinct adds without
 * a gap. The interval of an add must overlap the window of its k. Each acknowledged add must have a
 * k, and the highest observed value must be reached. The numbers that an add can have form a range,
 * so this is convex bipartite matching, for which it is optimal to choose the add whose range ends
 * first (Glover 1967). Because the windows are ordered, t(1) <= t(2) <= ... then follows, if
 * necessary after swapping two adds.
 *
 * For increments other than 1, search.c is used.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/algo/heap.h"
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

/* Returns whether @o observed the value of the counter. */
static bool observes_value(const struct check_op *o)
{
	return o->kind == CHECK_READ || (is_acked_add(o) && o->value != CHECK_NIL);
}

static int64_t observed_value(const struct check_op *o)
{
	return o->value == CHECK_NIL ? 0 : o->value;
}

/* ---- the matching ---- */

struct time_bounds {
	int64_t low, high;
};

struct k_range {
	size_t first, last; /* of k */
	size_t op;
};

struct matching {
	const struct check_op *ops;
	struct time_bounds *windows; /* of k = 1 ... n_adds, at [k] */
	struct k_range *ranges;	     /* sorted by first */
	struct heap open;	     /* the ranges that contain k, keyed by their last */
	size_t n_adds, highest;
};

static void cleanup_matching(struct matching *m)
{
	free(m->windows);
	free(m->ranges);
	heap__reset(&m->open);
}

/* Returns false if an observed value is impossible, or came after a higher one. */
static bool find_windows(struct matching *m, size_t n)
{
	struct time_bounds *w = m->windows;

	for (size_t k = 0; k <= m->n_adds + 1; k++)
		w[k] = (struct time_bounds){INT64_MIN, T_INF};
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &m->ops[i];
		int64_t v = observed_value(o);
		size_t low;

		if (!observes_value(o))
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

/* Returns the first k in 1 ... n_adds whose window ends at or after @t, or n_adds + 1. */
static size_t first_k(const struct matching *m, int64_t t)
{
	return 1 + LOWER_BOUND(m->n_adds, i, m->windows[i + 1].high < t);
}

/* Returns the last k in 1 ... n_adds whose window starts at or before @t, or 0. */
static size_t last_k(const struct matching *m, int64_t t)
{
	return LOWER_BOUND(m->n_adds, i, m->windows[i + 1].low <= t);
}

ORDER_BY(by_first, struct k_range, first);

/* Returns false if no k is possible for some acknowledged add. */
static bool find_ranges(struct matching *m, size_t n)
{
	size_t n_ranges = 0;

	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &m->ops[i];
		struct k_range r = {.op = i};

		if (!is_add(o))
			continue;
		r.first = first_k(m, o->invoke_ns);
		r.last = last_k(m, o->complete_ns);
		if (observes_value(o)) {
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
			/* Above the highest observed value, a later add can have this k. */
			if (k <= m->highest)
				return false;
			continue;
		}
		if (m->ranges[heap__pop(&m->open, INT64_MAX)].last < k)
			return false;
	}
	return !m->open.n;
}

static bool is_linearizable(const struct check_op *ops, size_t n)
{
	_cleanup_(cleanup_matching) struct matching m = {.ops = ops};

	for (size_t i = 0; i < n; i++)
		m.n_adds += is_add(&ops[i]);
	m.windows = xcalloc(m.n_adds + 2, sizeof(*m.windows));
	m.ranges = xcalloc(m.n_adds + 1, sizeof(*m.ranges));
	heap__init(&m.open, m.n_adds);
	return find_windows(&m, n) && find_ranges(&m, n) && match(&m);
}

/* ---- common violations, which have a small witness ---- */

struct orders {
	size_t *in, *out; /* operations that observed the value, by invocation and by completion */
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

/* Finds values that came after a higher one; the counter never decreases. */
static void backwards(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	size_t done = 0, highest = NO_OP;

	for (size_t i = 0; i < d->n; i++) {
		const struct check_op *o = &ops[d->in[i]];
		int64_t least = observed_value(o) - (o->kind == CHECK_ADD);

		for (; done < d->n && op__before(&ops[d->out[done]], o); done++)
			if (highest == NO_OP ||
			    observed_value(&ops[d->out[done]]) > observed_value(&ops[highest]))
				highest = d->out[done];
		if (highest != NO_OP && least < observed_value(&ops[highest]))
			key_result__add_pair(ret, ops, highest, d->in[i]);
	}
}

/* Finds values that are lower than the number of adds that were acknowledged before. */
static void too_low(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	_cleanup_free_ size_t *core = xcalloc(d->n_adds + 1, sizeof(*core));
	size_t before = 0;

	for (size_t i = 0; i < d->n; i++) {
		const struct check_op *o = &ops[d->in[i]];
		int64_t most = observed_value(o) - (o->kind == CHECK_ADD);

		for (; before < d->n_adds && op__before(&ops[d->adds[before]], o); before++)
			core[before] = d->adds[before];
		if (most >= (int64_t)before)
			continue;
		core[before] = d->in[i];
		/*
		 * @most + 1 adds are a sufficient witness; for a negative value, the read alone is.
		 */
		if (most < 0)
			key_result__add(ret, o->complete_ns, &core[before], 1);
		else
			key_result__add(ret, o->complete_ns, core + before - (size_t)most - 1,
					(size_t)most + 2);
	}
}

/* Finds values that are higher than the number of adds that had been invoked by then. */
static void too_high(const struct check_op *ops, const struct orders *d, struct key_result *ret)
{
	_cleanup_free_ size_t *core = xcalloc(d->n_adds_in + 1, sizeof(*core));
	size_t invoked = 0;

	for (size_t i = 0; i < d->n; i++) {
		const struct check_op *o = &ops[d->out[i]];
		size_t n = 0;

		while (invoked < d->n_adds_in && !op__before(o, &ops[d->adds_in[invoked]]))
			invoked++;
		if (observed_value(o) <= (int64_t)invoked)
			continue;
		if (key_result__count_later(ret, o->complete_ns))
			continue;
		core[n++] = d->out[i];
		for (size_t k = invoked; k < d->n_adds_in; k++)
			core[n++] = d->adds_in[k];
		key_result__add(ret, o->complete_ns, core, n);
	}
}

/* Finds adds that returned the same total. */
static void duplicate_totals(const struct check_op *ops, const struct orders *d,
			     struct key_result *ret)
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

static void find_violations(const struct check_op *ops, size_t n, struct key_result *ret)
{
	_cleanup_(cleanup_orders) struct orders d = {0};

	d.in = ops__sorted(ops, n, observes_value, ops__by_invoke, &d.n);
	d.out = ops__sorted(ops, n, observes_value, ops__by_complete, &d.n);
	d.adds_in = ops__sorted(ops, n, is_add, ops__by_invoke, &d.n_adds_in);
	d.adds = ops__sorted(ops, n, is_acked_add, ops__by_complete, &d.n_adds);
	backwards(ops, &d, ret);
	duplicate_totals(ops, &d, ret);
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
	if (!is_linearizable(ops, n))
		find_violations(ops, n, ret);
}

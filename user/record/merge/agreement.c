// SPDX-License-Identifier: GPL-2.0-only
#include "record/merge/agreement.h"
#include "lib/array.h"
#include "lib/compare.h"
#include "record/impairment.h"

#include <stdlib.h>

struct agreement_change {
	size_t occurrence, node;
	int64_t t_ns;
	int delta; /* 1: armed, -1: cleared */
};

void agreement__add(struct agreement *a, size_t node, size_t occurrence, int64_t t_ns, bool active)
{
	*ARRAY_ADD(a->v, a->n) = (struct agreement_change){occurrence, node, t_ns, active ? 1 : -1};
	a->sorted = false;
}

/* A window of length 0 must begin before it ends. */
static int by_time(const void *a, const void *b)
{
	const struct agreement_change *x = a, *y = b;

	return COMPARE_1(occurrence) ?: COMPARE_1(t_ns) ?: y->delta - x->delta;
}

/* Examines the changes from @first to @last, between which the fault is active on some node. */
static bool find_in_window(const struct agreement_change *first,
			   const struct agreement_change *last, size_t node, struct window present,
			   struct window *ret)
{
	const int64_t tolerance = impairment__tolerance(last->t_ns - first->t_ns);
	int64_t off_ns = first->t_ns;
	int active = 0;

	for (const struct agreement_change *c = first; c <= last; c++) {
		const struct window off = {CLAMP(off_ns, present.start_ns, present.end_ns),
					   CLAMP(c->t_ns, present.start_ns, present.end_ns)};

		if (!active && off.end_ns - off.start_ns > tolerance &&
		    (c->node == node || c == last)) {
			*ret = off;
			return true;
		}
		if (c->node != node)
			continue;
		active += c->delta;
		off_ns = c->t_ns;
	}
	return false;
}

/* Examines the @n changes of one occurrence. */
static bool find_in_occurrence(const struct agreement_change *v, size_t n, size_t node,
			       struct window present, struct window *ret)
{
	const struct window all = {v[0].t_ns, v[n - 1].t_ns};
	bool armed = false;
	int active = 0;

	for (size_t i = 0, first = 0; i < n; i++) {
		armed |= v[i].node == node;
		active += v[i].delta;
		if (active)
			continue;
		if (find_in_window(&v[first], &v[i], node, present, ret))
			return true;
		first = i + 1;
	}
	if (armed || all.start_ns < present.start_ns || all.end_ns > present.end_ns)
		return false;
	*ret = all;
	return true;
}

bool agreement__find_missed(struct agreement *a, size_t node, struct window present,
			    struct window *ret)
{
	if (a->n && !a->sorted)
		qsort(a->v, a->n, sizeof(*a->v), by_time);
	a->sorted = true;
	for (size_t i = 0, end; i < a->n; i = end) {
		for (end = i; end < a->n && a->v[end].occurrence == a->v[i].occurrence;)
			end++;
		if (find_in_occurrence(&a->v[i], end - i, node, present, ret))
			return true;
	}
	return false;
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * availability.c: measures write availability and failover around the cut and the heal.
 *
 *   longest gap     for each side, the longest time in which no write or request of its clients was
 *                   served, during a fault or not. It is measured from the first success, or from
 *                   the cut if that is earlier, to the end of the run
 *   heal tail       the longer of two times after the heal: until the possible end of the claim
 *                   that existed at the cut, and until the first acknowledgement on the slowest
 *                   side. Sides whose writes only a replica refuses are left out. If the requests
 *                   of a side fail until the end, it is "never", or a lower bound (recovery.h)
 */
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/recovery.h"
#include "judge/analysis/workload/writes.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/array.h"

#include <stdlib.h>
#include <string.h>

static int64_t max_ns(int64_t a, int64_t b)
{
	return a > b ? a : b; /* HISTORY_NONE is the lowest value */
}

/*
 * Returns for each node until when its clients were recorded. Nothing is known about them
 * afterwards, so that time is no gap. The caller frees the result.
 */
static int64_t *recorded_until(const struct history *h)
{
	int64_t *until = xcalloc(h->nodes.n + 1, sizeof(*until));
	const bool incomplete = history__is_incomplete(h);

	for (size_t i = 0; h->n_hosts && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		until[o.node] = max_ns(until[o.node], timing__host_end(h, o.host));
	}
	/* The operations of a node that has none may be in the part that is missing. */
	for (size_t i = 0; i < h->nodes.n; i++)
		if (!until[i] && !incomplete)
			until[i] = INT64_MAX;
	return until;
}

/* ---- gaps ---- */

/* Returns when a workload has clients on @side. The caller frees the result. */
static struct windows load_of_side(const struct history *h, const struct timing *t,
				   const int64_t *until, size_t side)
{
	struct windows w = {0};

	for (size_t k = 0; k < h->n_workloads; k++) {
		const struct history_nodes *nodes = &h->workloads[k].nodes;
		struct window active = {0};

		for (size_t i = 0; i < nodes->n; i++)
			if ((size_t)t->side_of[nodes->v[i]] == side)
				active.end_ns = max_ns(active.end_ns, until[nodes->v[i]]);
		active = window__intersect(active, timing__scheduled(h, t, k));
		if (window__length(active) > 0)
			*ARRAY_ADD(w.v, w.n) = active;
	}
	windows__merge(&w);
	return w;
}

/* Returns the longest part of @gap in which there was @load. */
static int64_t longest_part(const struct windows *load, struct window gap)
{
	int64_t longest = 0;

	for (size_t i = 0; i < load->n; i++)
		longest = max_ns(longest, window__length(window__intersect(load->v[i], gap)));
	return longest;
}

/* Computes the longest gap of each side in @w. Gaps count from the first success, or from @from. */
static void longest_gaps(const struct history *h, const struct timing *t, struct window w,
			 int64_t from, int64_t *ret)
{
	_cleanup_free_ int64_t *last = xcalloc(t->n_sides + 1, sizeof(*last));
	_cleanup_free_ struct windows *load = xcalloc(t->n_sides + 1, sizeof(*load));
	_cleanup_free_ int64_t *until = recorded_until(h);

	for (size_t s = 0; s < t->n_sides; s++) {
		load[s] = load_of_side(h, t, until, s);
		ret[s] = HISTORY_NONE;
		last[s] = from;
	}
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int s = t->side_of[o.node];

		if (o.kind == OP_READ || !request__is_served(&o) || o.return_ns < w.start_ns ||
		    o.return_ns > w.end_ns)
			continue;
		if (last[s] != HISTORY_NONE && o.return_ns >= last[s])
			ret[s] =
				max_ns(ret[s], longest_part(&load[s],
							    (struct window){last[s], o.return_ns}));
		last[s] = o.return_ns;
	}
	for (size_t s = 0; s < t->n_sides; s++) {
		if (last[s] != HISTORY_NONE && w.end_ns > last[s])
			ret[s] = max_ns(ret[s],
					longest_part(&load[s], (struct window){last[s], w.end_ns}));
		if (!longest_part(&load[s], w))
			ret[s] = HISTORY_NONE;
		free(load[s].v);
	}
}

void availability__gaps(const struct history *h, const struct timing *t, const struct window *w,
			int64_t *ret)
{
	longest_gaps(h, t, *w, w->start_ns, ret);
}

/* ---- after the heal ---- */

static void first_acks(const struct history *h, const struct timing *t, const struct outcomes *x,
		       struct availability *a)
{
	_cleanup_free_ int64_t *tails = xcalloc(t->n_sides + 1, sizeof(*tails));
	_cleanup_free_ bool *served = xcalloc(t->n_sides + 1, sizeof(*served));
	_cleanup_free_ bool *failing = xcalloc(t->n_sides + 1, sizeof(*failing));

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int s = t->side_of[o.node];
		const struct window active =
			window__intersect(timing__scheduled(h, t, (size_t)o.workload),
					  (struct window){0, timing__host_end(h, o.host)});

		/* A workload that starts later cannot tell when the service was back. */
		if (o.kind == OP_READ || o.return_ns < t->heal_ns || served[s] ||
		    active.start_ns > t->heal_ns)
			continue;
		tails[s] = max_ns(tails[s], active.end_ns - t->heal_ns);
		served[s] = x->result[i] == REQUEST_SERVED;
		failing[s] = x->result[i] >= REQUEST_FAILED;
		if (served[s])
			a->first_ack_everywhere_ns =
				max_ns(a->first_ack_everywhere_ns, o.return_ns - t->heal_ns);
	}
	for (size_t s = 0; s < t->n_sides; s++) {
		const int64_t tail = tails[s];

		if (!failing[s] || !tail)
			continue;
		a->still_failing = tail < RECOVERY_NEVER_NS;
		a->first_ack_everywhere_ns =
			max_ns(a->first_ack_everywhere_ns, a->still_failing ? tail : HISTORY_NEVER);
	}
}

static void after_heal(const struct history *h, const struct timing *t, const struct outcomes *x,
		       struct availability *a)
{
	first_acks(h, t, x, a);
	if (a->old_end_after_heal_ns > 0)
		a->heal_tail_ns = a->old_end_after_heal_ns;
	a->heal_tail_ns = max_ns(a->heal_tail_ns, a->first_ack_everywhere_ns);
	/* The old claim was observed to end before the heal. */
	if (a->heal_tail_ns == HISTORY_NONE && a->old_end_after_heal_ns != HISTORY_NONE)
		a->heal_tail_ns = 0;
}

void availability__compute(const struct history *h, const struct timing *t,
			   const struct failovers *failovers, const struct outcomes *x,
			   struct availability *ret)
{
	size_t n = h->n_resources;

	ret->stepdown_ns = ret->elect_ns = ret->old_end_after_heal_ns = ret->heal_tail_ns =
		ret->first_ack_everywhere_ns = HISTORY_NONE;
	ret->side_gap = xcalloc(t->n_sides + 1, sizeof(*ret->side_gap));
	for (size_t i = 0; i < n; i++) {
		const struct failovers *s = &failovers[i];

		ret->stepdown_ns = max_ns(ret->stepdown_ns, s->stepdown_ns);
		ret->elect_ns = max_ns(ret->elect_ns, s->elect_ns);
		ret->old_end_after_heal_ns = max_ns(ret->old_end_after_heal_ns, s->old_end_ns);
	}
	longest_gaps(h, t, (struct window){0, t->end_ns}, t->cut_ns, ret->side_gap);
	if (t->heal_ns != HISTORY_NONE)
		after_heal(h, t, x, ret);
}

void availability__free(struct availability *a)
{
	free(a->side_gap);
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * availability.c: measures write availability and failover around the cut and the heal.
 *
 *   longest gap     for each side, the longest time in which no write or request of one of its
 *                   workloads was served, during a fault or not. It is measured from the first
 *                   success, the first failed request or the cut, whichever is earliest, to the
 *                   end of the run
 *   heal tail       the longer of two times after the worst heal: until the possible end of the claim
 *                   that existed at the cut, and until the first acknowledgement on the slowest
 *                   side. A side that only has replicas counts until they refuse writes instead of
 *                   failing. If the requests of a side fail until the end, it is "never", or a
 *                   lower bound (recovery.h)
 */
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/recovery.h"
#include "judge/analysis/workload/writes.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/array.h"

#include <stdlib.h>
#include <string.h>

static int64_t max_ns(int64_t a, int64_t b)
{
	return a > b ? a : b; /* HISTORY_NONE is the lowest value */
}

/* True if a workload has fewer clients than nodes, of which @node is one. */
static bool may_lack_clients(const struct history *h, int node)
{
	for (size_t k = 0; k < h->n_workloads; k++) {
		const struct history_workload *w = &h->workloads[k];

		if (w->clients <= 0 || (size_t)w->clients >= w->nodes.n)
			continue;
		for (size_t i = 0; i < w->nodes.n; i++)
			if (w->nodes.v[i] == node)
				return true;
	}
	return false;
}

/*
 * Returns for each node until when its clients were recorded. Nothing is known about them
 * afterwards, so that time is not a gap. The caller frees the result.
 */
static int64_t *recorded_until(const struct history *h)
{
	int64_t *until = xcalloc(h->nodes.n + 1, sizeof(*until));
	const bool incomplete = history__is_incomplete(h);

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		until[o.node] = max_ns(until[o.node], timing__host_end(h, o.host));
	}
	/* The operations of a node that has none may be in the part that is missing. */
	for (size_t i = 0; i < h->nodes.n; i++)
		if (!until[i] && !incomplete && !may_lack_clients(h, (int)i))
			until[i] = INT64_MAX;
	return until;
}

/* ---- gaps ---- */

/* Returns when @workload, or any, has clients on @side. The caller frees the result. */
static struct windows load_of_side(const struct history *h, const struct timing *t,
				   const int64_t *until, size_t side, int workload)
{
	struct windows w = {0};

	for (size_t k = 0; k < h->n_workloads; k++) {
		const struct history_nodes *nodes = &h->workloads[k].nodes;
		struct window active = {0};

		if (workload != ALL_WORKLOADS && k != (size_t)workload)
			continue;
		for (size_t i = 0; i < nodes->n; i++)
			if ((size_t)t->side_of[nodes->v[i]] == side)
				active.end_ns = max_ns(active.end_ns, until[nodes->v[i]]);
		active = window__intersect(active, h->workloads[k].active);
		active = window__intersect(active,
					   (struct window){0, timing__observed_end(h, t, k)});
		if (window__length(active) > 0)
			*ARRAY_ADD(w.v, w.n) = active;
	}
	windows__merge(&w);
	return w;
}

static int64_t load_end(const struct history *h, const struct timing *t, int workload)
{
	int64_t end_ns = 0;

	for (size_t k = 0; k < h->n_workloads; k++)
		if (workload == ALL_WORKLOADS || k == (size_t)workload)
			end_ns = max_ns(end_ns, timing__load_end(h, t, k));
	return end_ns;
}

/* Returns the longest part of @gap in which there was @load. */
static int64_t longest_part(const struct windows *load, struct window gap)
{
	int64_t longest = 0;

	for (size_t i = 0; i < load->n; i++)
		longest = max_ns(longest, window__length(window__intersect(load->v[i], gap)));
	return longest;
}

/* A gap includes the wait for the next request to be due, unless that is longer than this. */
#define IDLE_MAX_NS (250 * NS_PER_MS)
/* At this rate, clients that are idle for so long have stalled. */
#define STEADY_PER_S 20
/* The requests that waited in a gap are assumed to end within this time after it. */
#define WAIT_MAX_NS (10 * NS_PER_S)

/*
 * Returns for each operation when the first write or request on its side was due that ended after
 * it. That is HISTORY_NONE if the record may lack some, as it does those of a command that hang.
 * The caller frees the result.
 */
static int64_t *next_due(const struct history *h, const struct timing *t)
{
	int64_t *due = xcalloc(h->n_ops + 1, sizeof(*due));
	_cleanup_free_ int64_t *first = xcalloc(t->n_sides + 1, sizeof(*first));
	bool complete = !history__is_incomplete(h);
	bool may_idle = false;

	for (size_t k = 0; k < h->n_workloads; k++) {
		const struct history_workload *w = &h->workloads[k];

		complete &= !w->command.exists;
		may_idle |= w->closed || (w->rate_per_s > 0 && w->rate_per_s < STEADY_PER_S);
	}
	for (size_t s = 0; s < t->n_sides; s++)
		first[s] = complete && may_idle ? HISTORY_T_MAX : HISTORY_NONE;
	for (size_t i = h->n_ops; i--;) {
		const struct history_op o = history__op(h, i);
		int64_t *of_side = &first[t->side_of[o.node]];

		due[i] = *of_side;
		if (o.kind != OP_READ && o.scheduled_ns < *of_side)
			*of_side = o.scheduled_ns;
	}
	return due;
}

/* The successes of one workload on one side, or of all that side's workloads. */
struct success_series {
	struct windows load;
	int64_t load_end_ns, last_ns, longest_ns;
	int64_t due_ns; /* next_due() of the success at @last_ns, or HISTORY_NONE */
	bool failed;	/* a request has failed since @last_ns */
	bool served, declined;
	/* A recent gap that has not counted, but in which a request may have waited. */
	struct window uncounted;
};

/*
 * Accounts for the gap that ends at @to, with a request that took @waited_ns. A single workload may
 * just have a low rate, so its gap counts only if a request failed or waited for most of it.
 */
static void end_gap(struct success_series *x, bool single, int64_t to, int64_t waited_ns)
{
	struct window gap = {x->last_ns, to};

	if (x->due_ns != HISTORY_NONE && x->last_ns != HISTORY_NONE &&
	    x->due_ns - x->last_ns > IDLE_MAX_NS)
		gap.start_ns = x->due_ns < to ? x->due_ns : to;
	gap.end_ns = timing__gap_end(gap, x->load_end_ns, NS_PER_S);
	if (x->last_ns != HISTORY_NONE && to >= x->last_ns &&
	    (!single || x->failed || waited_ns > (to - x->last_ns) / 2))
		x->longest_ns = max_ns(x->longest_ns, longest_part(&x->load, gap));
	else if (x->last_ns != HISTORY_NONE &&
		 (window__length(gap) > window__length(x->uncounted) ||
		  to - x->uncounted.end_ns > WAIT_MAX_NS))
		x->uncounted = gap;
	x->last_ns = to;
	x->failed = false;
}

/* The request that has waited longest need not be the first to end. */
static void count_if_waited(struct success_series *x, const struct history_op *o)
{
	if (o->invoke_ns != HISTORY_NONE && o->return_ns >= x->uncounted.end_ns &&
	    x->uncounted.end_ns - o->invoke_ns > window__length(x->uncounted) / 2 &&
	    window__length(x->uncounted) > IDLE_MAX_NS)
		x->longest_ns = max_ns(x->longest_ns, longest_part(&x->load, x->uncounted));
}

static void add_success(struct success_series *all, int64_t at_ns, int64_t next_due_ns)
{
	end_gap(all, false, at_ns, 0);
	all->due_ns = next_due_ns;
}

static void add_failure(struct success_series *x, int64_t due_ns)
{
	x->failed = true;
	if (!x->served && (x->last_ns == HISTORY_NONE || due_ns < x->last_ns))
		x->last_ns = due_ns;
}

/*
 * Computes the longest gap of each side in @w, and unless @ret_workload is NULL, whose gap it is. Gaps
 * count from the first success or failure, or from @from.
 */
static void longest_gaps(const struct history *h, const struct timing *t,
			 const struct outcomes *outcomes, struct window w, int64_t from,
			 int64_t *ret, int *ret_workload)
{
	/* Each side has one series for all its workloads, followed by one for each of them. */
	const size_t n = h->n_workloads + 1;
	_cleanup_free_ struct success_series *v = xcalloc(t->n_sides * n + 1, sizeof(*v));
	_cleanup_free_ int64_t *until = recorded_until(h);
	_cleanup_free_ int64_t *due = next_due(h, t);

	for (size_t i = 0; i < t->n_sides * n; i++)
		v[i] = (struct success_series){
			.load = load_of_side(h, t, until, i / n, (int)(i % n) + ALL_WORKLOADS),
			.load_end_ns = load_end(h, t, (int)(i % n) + ALL_WORKLOADS),
			.last_ns = from,
			.due_ns = HISTORY_NONE,
			.longest_ns = HISTORY_NONE};
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct success_series *all = &v[(size_t)t->side_of[o.node] * n];
		struct success_series *own = &all[o.workload + 1];
		const enum request_result result = outcomes->result[i];

		if (o.return_ns < w.start_ns)
			continue;
		if (all->due_ns == HISTORY_NONE && due[i] != HISTORY_NONE)
			all->due_ns = o.kind != OP_READ && o.scheduled_ns < due[i] ? o.scheduled_ns
										   : due[i];
		/* While reads are served and no write fails, writes may just be rare. */
		if (o.kind == OP_READ && result == REQUEST_SUCCEEDED && !all->failed &&
		    all->last_ns != HISTORY_NONE && o.return_ns >= all->last_ns &&
		    o.return_ns <= w.end_ns)
			add_success(all, o.return_ns, due[i]);
		if (o.kind == OP_READ)
			continue;
		count_if_waited(own, &o);
		all->failed |= result != REQUEST_SUCCEEDED;
		own->failed |= result == REQUEST_SUCCEEDED && o.return_ns > w.end_ns &&
			       own->last_ns != HISTORY_NONE &&
			       o.invoke_ns - own->last_ns < w.end_ns - o.invoke_ns;
		if (result == REQUEST_FAILED)
			add_failure(own, max_ns(o.scheduled_ns, w.start_ns));
		own->declined |= result == REQUEST_REPLICA_REFUSED;
		own->served |= result == REQUEST_SUCCEEDED;
		all->declined |= own->declined;
		all->served |= own->served;
		if (result != REQUEST_SUCCEEDED || o.return_ns > w.end_ns)
			continue;
		add_success(all, o.return_ns, due[i]);
		end_gap(own, true, o.return_ns, o.return_ns - o.invoke_ns);
	}
	for (size_t i = 0; i < t->n_sides * n; i++) {
		struct success_series *x = &v[i];
		const bool single = i % n;

		if (!single)
			ret[i / n] = HISTORY_NONE;
		if (w.end_ns > x->last_ns)
			end_gap(x, single, w.end_ns, 0);
		/* A workload that only uses replicas has no write that could succeed. */
		if (longest_part(&x->load, w) && (x->served || !x->declined) &&
		    x->longest_ns > ret[i / n]) {
			if (ret_workload)
				ret_workload[i / n] = (int)(i % n) + ALL_WORKLOADS;
			ret[i / n] = x->longest_ns;
		}
		free(x->load.v);
	}
}

void availability__gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
			const struct window *w, int64_t *ret)
{
	longest_gaps(h, t, x, *w, w->start_ns, ret, NULL);
}

/* ---- after the heal ---- */

/* What one side saw after one heal. */
struct side_tail {
	int64_t observed_ns; /* for how long it had load */
	int64_t refused_ns;  /* when it began to refuse writes as a replica does, after failures */
	int64_t last_ns;     /* when its last operation ended */
	bool served, failing;
};

/*
 * Follows the operations from *@at on through @w, which is from a heal to the next cut. Returns for
 * how long a side that was still failing at the end had been, or 0.
 */
static int64_t first_acks_in(const struct history *h, const struct timing *t,
			     const struct outcomes *x, struct window w, size_t *at,
			     struct availability *a)
{
	_cleanup_free_ struct side_tail *sides = xcalloc(t->n_sides + 1, sizeof(*sides));
	int64_t failing_ns = 0;

	for (; *at < h->n_ops; ++*at) {
		const struct history_op o = history__op(h, *at);
		const enum request_result result = x->result[*at];
		struct side_tail *s = &sides[t->side_of[o.node]];
		struct window active = timing__scheduled(h, t, (size_t)o.workload);

		if (o.return_ns >= w.end_ns)
			break;
		/* A workload that starts later cannot tell when the service was back. */
		if (o.kind == OP_READ || o.return_ns < w.start_ns || s->served ||
		    active.start_ns > w.start_ns)
			continue;
		active = window__intersect(active, (struct window){0, timing__host_end(h, o.host)});
		active = window__intersect(
			active, (struct window){0, timing__observed_end(h, t, (size_t)o.workload)});
		s->observed_ns =
			max_ns(s->observed_ns, window__length(window__intersect(active, w)));
		s->served = result == REQUEST_SUCCEEDED;
		if (s->failing && result == REQUEST_REPLICA_REFUSED)
			s->refused_ns = o.return_ns - w.start_ns;
		s->failing = result >= REQUEST_FAILED;
		if (s->served && o.return_ns - w.start_ns > a->first_ack_all_ns) {
			a->first_ack_all_ns = o.return_ns - w.start_ns;
			a->first_ack_at_most =
				o.scheduled_ns - max_ns(s->last_ns, w.start_ns) > RECOVERY_IDLE_NS;
		}
		s->last_ns = o.return_ns;
	}
	for (const struct side_tail *s = sides; s < sides + t->n_sides; s++)
		if (s->failing)
			failing_ns = max_ns(failing_ns, s->observed_ns);
		else if (!s->served && s->refused_ns)
			a->first_ack_all_ns = max_ns(a->first_ack_all_ns, s->refused_ns);
	return failing_ns;
}

/* A side that fails until the next cut gives a lower bound, unless the cuts are so close that they act as one. */
static void first_acks(const struct history *h, const struct timing *t, const struct outcomes *x,
		       struct availability *a)
{
	int64_t bound_ns = 0, failing_ns;
	size_t at = 0;

	for (size_t k = 0; k + 1 < t->cut.n; k++) {
		const struct window w = {t->cut.v[k].end_ns, t->cut.v[k + 1].start_ns};

		bound_ns = max_ns(bound_ns, first_acks_in(h, t, x, w, &at, a));
	}
	failing_ns = first_acks_in(h, t, x, (struct window){t->heal_ns, INT64_MAX}, &at, a);
	if (failing_ns >= RECOVERY_NEVER_NS) {
		a->first_ack_all_ns = HISTORY_NEVER;
		return;
	}
	if (bound_ns >= NS_PER_S)
		failing_ns = max_ns(failing_ns, bound_ns);
	a->still_failing = failing_ns > 0;
	if (a->still_failing)
		a->first_ack_all_ns = max_ns(a->first_ack_all_ns, failing_ns);
}

static void after_heal(const struct history *h, const struct timing *t, const struct outcomes *x,
		       struct availability *a)
{
	first_acks(h, t, x, a);
	if (a->old_end_after_heal_ns > 0)
		a->heal_tail_ns = a->old_end_after_heal_ns;
	a->heal_tail_ns = max_ns(a->heal_tail_ns, a->first_ack_all_ns);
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
		ret->first_ack_all_ns = HISTORY_NONE;
	ret->side_gap = xcalloc(t->n_sides + 1, sizeof(*ret->side_gap));
	ret->side_workload = xcalloc(t->n_sides + 1, sizeof(*ret->side_workload));
	for (size_t i = 0; i < n; i++) {
		const struct failovers *s = &failovers[i];

		ret->stepdown_ns = max_ns(ret->stepdown_ns, s->stepdown_ns);
		ret->elect_ns = max_ns(ret->elect_ns, s->elect_ns);
		ret->old_end_after_heal_ns = max_ns(ret->old_end_after_heal_ns, s->old_end_ns);
		ret->stepdown_at_least |= s->stepdown_at_least;
		ret->elect_at_least |= s->elect_at_least;
		ret->stepdown_at_most |= s->stepdown_at_most;
		ret->elect_at_most |= s->elect_at_most;
	}
	ret->stepdown_at_least &= ret->stepdown_ns != HISTORY_NEVER;
	ret->elect_at_least &= ret->elect_ns != HISTORY_NEVER;
	longest_gaps(h, t, x, (struct window){0, max_ns(t->end_ns, load_end(h, t, ALL_WORKLOADS))},
		     t->cut_ns, ret->side_gap, ret->side_workload);
	if (t->heal_ns != HISTORY_NONE)
		after_heal(h, t, x, ret);
}

void availability__free(struct availability *a)
{
	free(a->side_gap);
	free(a->side_workload);
}

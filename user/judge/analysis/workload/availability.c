// SPDX-License-Identifier: GPL-2.0-only
/*
 * availability.c: measures write availability and failover around the cut and the heal.
 *
 *   longest gap     for each side, the longest time in which no write or request of one of its
 *                   workloads was served, during a fault or not. It is measured from when
 *                   the first request was due that no replica refused, or from the cut if that is
 *                   earlier. Idle time counts only after a failure, and until the last demand
 *                   (demand.h). A gap also ends when the side refuses a write as a replica of
 *                   another side, unless a partition keeps its clients from going there, or its
 *                   reads fail
 *   heal tail       the longer of two times after the worst heal: until the possible end of the
 *                   claim that existed at the cut, and until the first acknowledgement of the
 *                   slowest workload on the slowest side. The wait for a workload that starts
 *                   after the heal does not count. A side that only has replicas counts until
 *                   they refuse writes instead of failing. If the requests of a side fail until
 *                   the end, it is "never", or a lower bound (recovery.h)
 */
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/permanent_kill.h"
#include "judge/analysis/recovery/recovery.h"
#include "judge/analysis/workload/writes.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <sys/param.h>

static int64_t max_ns(int64_t a, int64_t b)
{
	return a > b ? a : b; /* HISTORY_NONE is the lowest value */
}

/* ---- gaps ---- */

/* The successes of one workload on one side, or of all that side's workloads. */
struct success_series {
	const struct demand *demand;
	int64_t last_ns;  /* the start of the current gap, or HISTORY_NONE before the first */
	int64_t until_ns; /* later successes may be missing from the record */
	bool served;
	bool read_failed; /* the last one, where reads count */
	/* The first and the last refusal since then and since any other failure, or 0. */
	int64_t refused_ns[2];
	struct gap longest;
};

void gap__add(struct gap *longest, struct gap x)
{
	if (time__raise(&longest->time, x.time))
		longest->workload = x.workload;
	longest->open |= x.open;
}

/*
 * Returns for how long the service may have been down in @w, in which nothing succeeded and the clients saw
 * @u. That is from the start of a fault, even if no request was due then, or from the last success if
 * requests failed without one.
 */
static int64_t longest_possible(const struct demand *d, struct window w, const struct unserved *u)
{
	int64_t from_ns = INT64_MAX;

	if (d->loads.n > 1 || !d->busy.n)
		return 0;
	w = demand__observed(
		d, window__intersect(w, (struct window){d->busy.v[0].start_ns, w.end_ns}));
	for (const struct history_fault *f = d->h->faults; f < d->h->faults + d->h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, w.start_ns);

		if (k < f->actual.n)
			from_ns = MIN(from_ns, max_ns(f->actual.v[k].start_ns, w.start_ns));
	}
	if (u->failures && from_ns > u->span.start_ns)
		from_ns = w.start_ns;
	return from_ns < w.end_ns ? w.end_ns - from_ns : 0;
}

static void end_gap(struct success_series *x, int64_t to_ns)
{
	const struct window w = {x->last_ns, to_ns < x->until_ns ? to_ns : x->until_ns};
	struct gap gap = {.workload = x->longest.workload};
	struct window silent;
	struct unserved u;
	int64_t ns;

	x->last_ns = to_ns;
	if (w.start_ns == HISTORY_NONE || window__length(w) <= time__low(x->longest.time))
		return;
	u = demand__unserved(x->demand, w);
	silent = window__intersect(x->demand->silent, w);
	ns = window__length(u.span) + window__length(silent);
	if (!ns)
		return;
	gap.time = time__between(window__length(u.certain), ns);
	gap.time.over_ns = max_ns(longest_possible(x->demand, w, &u) - ns, 0);
	gap__add(&x->longest, gap);
}

/* Returns whether the requests of @x had been failing for a second or more when the last one was due. */
static bool ends_in_gap(const struct success_series *x)
{
	struct unserved u;

	if (x->last_ns == HISTORY_NONE || !history__clients_stopped(x->demand->h))
		return false;
	u = demand__unserved(x->demand,
			     (struct window){x->last_ns, MIN(x->until_ns, HISTORY_T_MAX)});
	return u.failures && window__length(u.certain) >= NS_PER_S;
}

static void find_start(struct success_series *x, const struct history_op *o,
		       enum request_result result, struct window w)
{
	const int64_t due_ns = max_ns(o->scheduled_ns, w.start_ns);

	if ((result == REQUEST_FAILED || result == REQUEST_SUCCEEDED) &&
	    (x->last_ns == HISTORY_NONE || due_ns < x->last_ns))
		x->last_ns = due_ns;
}

/* Refusals end a gap unless another read fails after them, so this waits until that is known. */
static void end_gap_by_refusals(struct success_series *x)
{
	if (!x->refused_ns[0])
		return;
	end_gap(x, x->refused_ns[0]);
	x->last_ns = x->refused_ns[1];
	x->refused_ns[0] = 0;
}

static void add_result(struct success_series *x, const struct history_op *o,
		       enum request_result result, struct window w)
{
	(void)w;
	x->served |= result == REQUEST_SUCCEEDED;
	if (request__has_failed(result))
		x->refused_ns[0] = 0;
	if (result == REQUEST_REPLICA_REFUSED && x->last_ns != HISTORY_NONE &&
	    o->return_ns > x->last_ns) {
		x->refused_ns[0] = x->refused_ns[0] ?: o->return_ns;
		x->refused_ns[1] = o->return_ns;
	}
	if (o->kind == OP_READ)
		x->read_failed = request__has_failed(result);
	if (!x->read_failed || result == REQUEST_SUCCEEDED)
		end_gap_by_refusals(x);
	if (result == REQUEST_SUCCEEDED)
		end_gap(x, o->return_ns);
}

/* A position in the operations, so that all windows of a phase need only one pass. */
struct op_cursor {
	size_t at;
	int *writer; /* by workload: the node of its last successful write, plus 1 */
};

/*
 * Calls @visit for each operation that ends in @w, with its two series in @v (see add_gaps()). A replica's
 * refusal is left out unless its clients could have gone to a running primary on another side.
 */
static void visit_results(const struct history *h, const struct timing *t, const struct outcomes *x,
			  const struct demands *d, struct window w, struct success_series *v,
			  typeof(add_result) *visit, struct op_cursor *c)
{
	for (; c->at < h->n_ops; c->at++) {
		const size_t i = c->at;
		const struct history_op o = history__op(h, i);
		struct success_series *all = &v[(size_t)t->side_of[o.node] * (h->n_workloads + 1)];
		const int primary = c->writer[o.workload] - 1;

		if (o.return_ns > w.end_ns)
			break;
		if (o.kind != OP_READ && x->result[i] == REQUEST_SUCCEEDED)
			c->writer[o.workload] = o.node + 1;
		if (o.return_ns < w.start_ns || !demands__side_has(d, &o))
			continue;
		if (x->result[i] == REQUEST_REPLICA_REFUSED &&
		    (primary < 0 || t->side_of[primary] == t->side_of[o.node] ||
		     connectivity__separated(h, o.node, primary,
					     (struct window){o.scheduled_ns, o.return_ns}) ||
		     connectivity__restored(h, o.node, primary, o.return_ns, true) > o.return_ns))
			continue;
		visit(all, &o, x->result[i], w);
		visit(&all[o.workload + 1], &o, x->result[i], w);
	}
}

/* Adds the gaps in @w to those of each side. They count from the first request, or from @from_ns. */
static void add_gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
		     const struct demands *d, struct window w, int64_t from_ns, struct op_cursor *c,
		     struct gap *sides)
{
	/* Each side has one series for all its workloads, followed by one for each of them. */
	const size_t n = h->n_workloads + 1;
	_cleanup_free_ struct success_series *v = xcalloc(t->n_sides * n + 1, sizeof(*v));

	for (size_t i = 0; i < t->n_sides * n; i++) {
		const int workload = (int)(i % n) + ALL_WORKLOADS;

		v[i] = (struct success_series){demands__of_side(d, i / n, workload), from_ns,
					       .longest = {TIME_NONE, workload}};
		/* The primary of the replicas that refuse writes may be on a missing host. */
		v[i].until_ns = v[i].demand->declined ? timing__all_recorded(h, t) : INT64_MAX;
	}
	if (from_ns != w.start_ns) {
		_cleanup_free_ int *writer = xcalloc(n, sizeof(*writer));

		visit_results(h, t, x, d, w, v, find_start, &(struct op_cursor){0, writer});
	}
	visit_results(h, t, x, d, w, v, add_result, c);
	for (size_t i = 0; i < t->n_sides * n; i++) {
		v[i].longest.open = w.end_ns >= t->end_ns && ends_in_gap(&v[i]);
		end_gap(&v[i], w.end_ns);
		if (v[i].served)
			time__raise(&v[i].longest.time, time__exact(0));
		/* Clients that only use replicas have no write that could succeed. */
		if (v[i].demand->served || !v[i].demand->declined)
			gap__add(&sides[i / n], v[i].longest);
	}
}

static void find_gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
		      const struct demands *d, const struct windows *in, struct gap *ret)
{
	_cleanup_free_ int *writer = xcalloc(h->n_workloads + 1, sizeof(*writer));
	struct op_cursor c = {0, writer};

	for (size_t i = 0; i < t->n_sides; i++)
		ret[i] = (struct gap){TIME_NONE, ALL_WORKLOADS};
	if (!in)
		add_gaps(h, t, x, d, (struct window){0, HISTORY_T_MAX}, t->cut_ns, &c, ret);
	for (size_t k = 0; in && k < in->n; k++)
		add_gaps(h, t, x, d, in->v[k], in->v[k].start_ns, &c, ret);
}

/* Writes may be rare, or wait behind reads that hang. So a time in which nothing at all succeeded counts too. */
static void find_side_gaps(const struct history *h, const struct timing *t,
			   const struct outcomes *x, const struct demands *d,
			   const struct windows *in, struct gap *ret)
{
	_cleanup_free_ struct gap *total = xcalloc(t->n_sides + 1, sizeof(*total));

	find_gaps(h, t, x, d, in, ret);
	if (!d->with_reads)
		return;
	find_gaps(h, t, x, d->with_reads, in, total);
	for (size_t i = 0; i < t->n_sides; i++) {
		const struct demand *writes = demands__of_side(d, i, total[i].workload);

		if (writes->served || !writes->declined)
			gap__add(&ret[i], total[i]);
	}
}

static bool has_fault_without_sides(const struct history *h)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (f->actual.n && !(f->partition && f->n_sides))
			return true;
	return false;
}

/* Without a partition each node is a side, so adding one must not hide the gap that another fault causes. */
void availability__gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
			const struct demands *d, const struct windows *in, struct availability *ret)
{
	_cleanup_free_ struct gap *gaps = xcalloc(h->nodes.n + 1, sizeof(*gaps));
	_cleanup_free_ int *own_side = xcalloc(h->nodes.n + 1, sizeof(*own_side));
	_cleanup_(demands__free) struct demands by_node = {0};
	struct timing nodes = *t;

	find_side_gaps(h, t, x, d, in, ret->side_gap);
	ret->node_gap = (struct gap){TIME_NONE, ALL_WORKLOADS};
	if (t->n_sides == h->nodes.n || !has_fault_without_sides(h))
		return;
	for (size_t i = 0; i < h->nodes.n; i++)
		own_side[i] = (int)i;
	nodes.side_of = own_side;
	nodes.n_sides = h->nodes.n;
	demands__compute(h, &nodes, x, &by_node);
	find_side_gaps(h, &nodes, x, &by_node, in, gaps);
	for (size_t i = 0; i < h->nodes.n; i++) {
		if (gaps[i].time.ns > ret->node_gap.time.ns)
			ret->gap_node = (int)i;
		gap__add(&ret->node_gap, gaps[i]);
	}
}

/* ---- after the heal ---- */

/* What one side, or one of its workloads, saw after one heal. */
struct side_tail {
	int64_t back_ns;   /* its first success, or when it began to refuse writes after failures */
	int64_t killed_ns; /* the latest permanent_kill__time() of its requests; 0 without any */
	bool served, failing, refusing;
	bool was_replica; /* it refused a write before any failed */
};

/* Accounts for a side that had no success in @w, which is from a heal to the next cut or the end. */
static void add_unfinished(const struct demand *d, struct window w, bool last,
			   struct bounded_time *longest)
{
	const struct unserved u = demand__unserved(d, w);

	/* Cuts that are this close act as one. */
	if (!window__exists(u.span) || (!last && window__length(w) < NS_PER_S))
		return;
	time__raise(longest, last && window__length(u.certain) >= RECOVERY_NEVER_NS
				     ? TIME_NEVER
				     : time__at_least(demand__unserved_since(d, w)));
}

static void side_tail__add(struct side_tail *s, const struct history *h, const struct history_op *o,
			   enum request_result result, int64_t next_fault_ns)
{
	/* What happens to a replica that was back when the next fault began is no effect of this heal. */
	if (s->served || (s->refusing && o->return_ns >= next_fault_ns))
		return;
	s->killed_ns = MAX(s->killed_ns, permanent_kill__time(h, (size_t)o->workload, o->node));
	s->served = result == REQUEST_SUCCEEDED;
	s->refusing = result == REQUEST_REPLICA_REFUSED;
	if (s->served || (s->failing && s->refusing))
		s->back_ns = o->return_ns;
	s->was_replica |= s->refusing && !s->back_ns;
	s->failing = request__has_failed(result);
}

/*
 * Returns the part of @tail that no other fault explains: from the end of the last one, since even a delay
 * may exceed a timeout, until one began that is not mild and still active at its end.
 */
static struct window after_outages(const struct history *h, struct window tail)
{
	struct window own = tail;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t n = windows__after(&f->actual, tail.end_ns);

		if (f->command)
			continue;
		if (n)
			own.start_ns = max_ns(own.start_ns, f->actual.v[n - 1].end_ns);
		if (n < f->actual.n && !f->mild)
			own.end_ns = MIN(own.end_ns, f->actual.v[n].start_ns);
	}
	own.end_ns = max_ns(own.end_ns, own.start_ns);
	return own;
}

/* Returns when the first fault began after @t_ns, or INT64_MAX. */
static int64_t next_fault(const struct history *h, int64_t t_ns)
{
	int64_t next_ns = INT64_MAX;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = LOWER_BOUND(f->actual.n, i, f->actual.v[i].start_ns <= t_ns);

		if (k < f->actual.n)
			next_ns = MIN(next_ns, f->actual.v[k].start_ns);
	}
	return next_ns;
}

/* Returns what each series of add_gaps() saw in @w. The caller frees it. */
static struct side_tail *follow_tails(const struct history *h, const struct timing *t,
				      const struct outcomes *x, const struct demands *demands,
				      struct window w)
{
	const size_t n = h->n_workloads + 1;
	const int64_t next_fault_ns = next_fault(h, w.start_ns);
	struct side_tail *v = xcalloc(t->n_sides * n + 1, sizeof(*v));

	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		struct side_tail *all = &v[(size_t)t->side_of[o.node] * n];

		if (o.return_ns >= w.end_ns)
			break;
		if (!demands__side_has(demands, &o))
			continue;
		side_tail__add(all, h, &o, x->result[i], next_fault_ns);
		side_tail__add(&all[o.workload + 1], h, &o, x->result[i], next_fault_ns);
	}
	return v;
}

static void add_tails(const struct history *h, const struct timing *t, const struct outcomes *x,
		      const struct demands *demands, struct window w, struct bounded_time *longest)
{
	const size_t n = h->n_workloads + 1;
	_cleanup_free_ struct side_tail *v = follow_tails(h, t, x, demands, w);

	for (size_t i = 0; i < t->n_sides * n; i++) {
		const int workload = (int)(i % n) + ALL_WORKLOADS;
		const struct demand *d = demands__of_side(demands, i / n, workload);
		const struct window tail = {w.start_ns, v[i].back_ns};
		int64_t min_ns;

		if (!v[i].served && !v[i].refusing) {
			const struct window alive = {w.start_ns,
						     MIN(w.end_ns, v[i].killed_ns ?: INT64_MAX)};

			add_unfinished(d, alive, alive.end_ns == HISTORY_T_MAX, longest);
		} else if (tail.end_ns) {
			const struct window own = after_outages(h, tail);
			const bool starts_later =
				workload != ALL_WORKLOADS &&
				h->workloads[workload].active.start_ns > w.start_ns;

			min_ns = window__length(own) - demand__last_idle(d, own);
			time__raise(longest,
				    time__between(min_ns,
						  starts_later ? min_ns : window__length(tail)));
		}
	}
}

/* @w is one of timing.overlapped_heals. */
static void add_overlapped_heal(const struct history *h, const struct timing *t,
				const struct outcomes *x, const struct demands *demands,
				struct window w, struct bounded_time *longest)
{
	const size_t n = h->n_workloads + 1;
	_cleanup_free_ struct side_tail *v = follow_tails(h, t, x, demands, w);

	w.end_ns = MIN(w.end_ns, t->end_ns);
	for (size_t i = 0; i < t->n_sides * n; i++) {
		const struct demand *d =
			demands__of_side(demands, i / n, (int)(i % n) + ALL_WORKLOADS);
		const struct window tail = {w.start_ns, v[i].back_ns};

		/* No later heal can show when a side came back that fails until the end. */
		if (!v[i].served && !v[i].refusing &&
		    w.end_ns + NS_PER_S > timing__last_due(h, t) &&
		    window__length(demand__unserved(d, w).certain) >= NS_PER_S)
			time__raise(longest, time__at_least(0));
		/* An idle side has not waited. */
		if (!v[i].was_replica && window__length(tail) > IDLE_NS &&
		    demand__last_idle(d, tail) < window__length(tail) / 2)
			time__raise(longest, time__between(0, window__length(tail)));
	}
}

static void add_heals(const struct history *h, const struct timing *t, const struct outcomes *x,
		      const struct demands *d, const struct windows *faults,
		      struct bounded_time *longest)
{
	for (size_t k = 0; k < faults->n; k++) {
		const int64_t next_ns =
			k + 1 < faults->n ? faults->v[k + 1].start_ns : HISTORY_T_MAX;

		add_tails(h, t, x, d, (struct window){faults->v[k].end_ns, next_ns}, longest);
	}
}

static void after_heal(const struct history *h, const struct timing *t, const struct outcomes *x,
		       const struct demands *d, struct availability *a)
{
	add_heals(h, t, x, d, &t->cut, &a->first_ack);
	/* A background fault does not hide the end of another. */
	if (!t->partitioned && t->n_inner_heals)
		add_heals(h, t, x, d, &t->foreground, &a->first_ack);
	for (size_t k = 0; k < t->overlapped_heals.n; k++)
		add_overlapped_heal(h, t, x, d, t->overlapped_heals.v[k], &a->first_ack);
	a->heal_tail = time__max(a->first_ack, a->old_end);
	/* The old claim may have been seen to end before the heal. */
	if (a->heal_tail.ns != HISTORY_NONE)
		time__raise(&a->heal_tail, time__exact(0));
}

/* A resource without any failover has no time, but may have waited for longer than the others took. */
static void add_pending(struct bounded_time *longest, int64_t pending_ns)
{
	if (longest->ns >= 0 && pending_ns > longest->ns)
		time__raise(longest, time__at_least(0));
}

void availability__compute(const struct history *h, const struct timing *t,
			   const struct failovers *failovers, const struct outcomes *x,
			   const struct demands *d, struct availability *ret)
{
	ret->stepdown = ret->elect = ret->old_end = ret->first_ack = ret->heal_tail = TIME_NONE;
	ret->side_gap = xcalloc(t->n_sides + 1, sizeof(*ret->side_gap));
	for (const struct failovers *s = failovers; s < failovers + h->n_resources; s++) {
		time__raise(&ret->stepdown, s->stepdown);
		time__raise(&ret->elect, s->elect);
		time__raise(&ret->old_end, s->old_end);
	}
	for (const struct failovers *s = failovers; s < failovers + h->n_resources; s++) {
		add_pending(&ret->stepdown, s->stepdown_pending_ns);
		add_pending(&ret->elect, s->elect_pending_ns);
	}
	availability__gaps(h, t, x, d, NULL, ret);
	if (t->heal_ns != HISTORY_NONE)
		after_heal(h, t, x, d, ret);
}

void availability__free(struct availability *a)
{
	free(a->side_gap);
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * replication.c: staleness and convergence.
 *
 *   staleness    of a replica at time t: t minus the time at which the oldest write that it still
 *                lacks was acknowledged. The metric is the maximum over all replicas, until the
 *                clients stop; a lower bound if that replica was stuck then. A lost
 *                write does not count, since no replica is ahead in it
 *   convergence  from a heal until every replica has all writes that were acknowledged before it.
 *                The metric is the maximum over all heals, and "never" if the replicas have diverged
 *
 * The evidence for a set is the samples of each replica (observe/workload/replica.c), the stale
 * reads of the clients, and the final reads. It gives a lower and an upper bound. If they are within
 * RESOLUTION_NS, the value is exact; otherwise, as while a replica does not respond, it is a bound.
 * The samples of a cluster node cover only the writes of its own clients, so they give no upper
 * bound. Nor do those of a replica that lacks a lost write, since they show few of the later ones.
 * Nor do those of a target at which a client misses a write that they have found: it is several
 * servers, and they may reach only one. Only the final reads bound the convergence of a slow replica that allowed
 * only a few reads of the writes that it had to catch up on, and its staleness has no upper bound.
 * By SSH, a sample learns of the writes of other machines with a delay, and cannot see a shorter lag.
 * So a value is exact only if it exceeds this delay, and the delay is at most SILENCE_NS.
 * For other objects, only the final reads show when the replicas converged.
 */
#include "judge/analysis/workload/replication.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/stable_sort.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <string.h>
#include <sys/param.h>

#define RESOLUTION_NS NS_PER_S
/* A replica that responds is sampled more often than this. */
#define SILENCE_NS (250 * NS_PER_MS)
/* With this many reads of random writes, a sixteenth of them escapes once in 60 times. */
#define AUDIT_READS_MIN 64

/* What one read or sample shows of a replica. */
struct observation {
	int node;
	enum { SEEN_BY_SAMPLE, SEEN_BY_CLIENT, SEEN_BY_FINAL_READ } source;
	/* At t_ns, the replica had every write before has_until_ns, its high-water mark, or HISTORY_NONE. */
	int64_t t_ns, has_until_ns;
	/*
	 * At lacked_ns, the oldest write that it lacked had been acknowledged at lacks_from_ns. That
	 * is HISTORY_NEVER if it lacked none.
	 */
	int64_t lacked_ns, lacks_from_ns;
	int64_t stale_from_ns; /* like lacks_from_ns, but for the writes that are not lost */
	int64_t relay_ns; /* the writes of other machines in this long before t_ns were unknown */
	int audited;	  /* like the next two, from struct history_replica_sample */
	bool uneven, skipped;
};

struct observations {
	struct observation *v; /* sorted by node and time */
	size_t n;
};

static void cleanup_observations(struct observations *o)
{
	free(o->v);
}

ORDER_BY(by_node_and_time, struct observation, node, t_ns);

/* The true value lies between @lower and @upper. */
struct estimate {
	bool measured;
	bool growing; /* of staleness: it was still rising at the replica at @lower when the samples ended */
	int64_t lower, best, upper;
	int64_t relay_ns;    /* the longest of the samples; a shorter lag may have gone unnoticed */
	int64_t by_final_ns; /* the highest convergence time that only a final read has shown */
};

static void raise_to(int64_t *x, int64_t y)
{
	*x = y > *x ? y : *x;
}

/* ---- the evidence ---- */

/* What the replicas had at the end. */
struct retained {
	const struct finals *finals;
	int64_t until_ns; /* the highest has_until_ns of their last samples */
};

static struct retained find_retained(const struct history *h, const struct writes *w, int workload)
{
	struct retained x = {&w->workloads[workload].finals, HISTORY_NONE};
	_cleanup_free_ bool *seen = xcalloc(h->nodes.n + 1, sizeof(*seen));

	for (size_t i = h->n_replica_samples; i-- > 0;) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->workload != workload || seen[s->node])
			continue;
		seen[s->node] = true;
		raise_to(&x.until_ns, s->has_until_ns);
	}
	return x;
}

/*
 * Returns whether the write of @value, acknowledged at @acked_ns, does not count as staleness. If the
 * final reads leave its loss open, only the samples can show that it was not lost. They date an
 * acknowledgement slightly later than its client does.
 */
static bool is_lost(const struct retained *x, int64_t value, int64_t acked_ns)
{
	if (value == HISTORY_NONE || !x->finals->responded ||
	    range_set__has(&x->finals->any, value))
		return false;
	return finals__prove_loss(x->finals) || acked_ns + SILENCE_NS >= x->until_ns;
}

struct ack {
	int64_t value, t_ns;
};

/* Returns the acknowledged writes that any final read lacks, in the order of time. */
static struct ack *missing_acks(const struct history *h, int workload, size_t *ret_n)
{
	_cleanup_(range_set__free) struct range_set always = {0};
	const struct history_final *previous = NULL;
	struct ack *v = NULL;

	*ret_n = 0;
	for (size_t i = 0; i < h->n_finals; i++) {
		const struct history_final *f = &h->finals[i];

		if (f->workload != workload || !f->ok || (previous && finals__agree(previous, f)))
			continue;
		if (previous)
			range_set__intersect(&always, f->ranges, f->n_ranges);
		else
			range_set__add_final(&always, f);
		previous = f;
	}
	for (size_t i = 0; previous && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && o.kind == OP_ADD && o.outcome == OP_OK &&
		    !range_set__has(&always, o.value))
			*ARRAY_ADD(v, *ret_n) = (struct ack){o.value, o.return_ns};
	}
	return v;
}

/* Returns when the oldest of @v that @f lacks was acknowledged. With @x, it must not be lost. */
static int64_t oldest_missing(const struct history_final *f, const struct ack *v, size_t n,
			      const struct retained *x)
{
	for (size_t i = 0; i < n; i++)
		if (!ranges__find(f->ranges, f->n_ranges, v[i].value) &&
		    !(x && is_lost(x, v[i].value, v[i].t_ns)))
			return v[i].t_ns;
	return HISTORY_NEVER;
}

static void add_final_reads(const struct history *h, int workload, const struct retained *x,
			    struct observations *ret)
{
	size_t n;
	_cleanup_free_ struct ack *missing = missing_acks(h, workload, &n);

	for (size_t i = 0; i < h->n_finals; i++) {
		const struct history_final *f = &h->finals[i];
		int64_t oldest;

		/* A read that may hide values does not show what its server lacks. */
		if (f->workload != workload || !f->ok || f->hidden)
			continue;
		oldest = oldest_missing(f, missing, n, NULL);
		*ARRAY_ADD(ret->v, ret->n) = (struct observation){f->node,
								  SEEN_BY_FINAL_READ,
								  f->t_ns,
								  oldest,
								  f->t_ns,
								  oldest,
								  oldest_missing(f, missing, n, x)};
	}
}

/* Returns the most by which the clocks of two hosts differ. */
static int64_t clock_skew(const struct history *h)
{
	int64_t error = 0;

	for (size_t i = 0; i < h->n_hosts; i++)
		raise_to(&error, history__clock_error(h, (int)i));
	return 2 * error;
}

static struct observation observe_sample(const struct history *h, const struct retained *x,
					 const struct history_replica_sample *s)
{
	const bool lacks = s->lacks_from_ns != HISTORY_NONE && s->lacked_ns != HISTORY_NONE;
	const bool covers_all = h->n_hosts <= 1 || s->known_until_ns != HISTORY_NONE;
	const bool relayed = s->known_until_ns != HISTORY_NONE && s->known_until_ns < s->t_ns;
	/* The times of relayed writes are those of another clock. */
	const int64_t skew = relayed ? clock_skew(h) : 0;
	const int64_t from_ns = lacks ? s->lacks_from_ns + skew : HISTORY_NEVER;
	const bool lacks_later = lacks && s->also_lacks_from_ns != HISTORY_NONE &&
				 !is_lost(x, s->also_lacks, s->also_lacks_from_ns);
	const int64_t later_ns = lacks_later ? s->also_lacks_from_ns + skew : HISTORY_NEVER;

	return (struct observation){
		.node = s->node,
		.source = SEEN_BY_SAMPLE,
		.audited = s->audited,
		.uneven = s->uneven,
		.skipped = s->skipped,
		.t_ns = s->t_ns,
		.has_until_ns = covers_all ? s->has_until_ns - skew : HISTORY_NONE,
		.lacked_ns = lacks ? s->lacked_ns : s->t_ns,
		.lacks_from_ns = from_ns,
		.stale_from_ns =
			lacks && !is_lost(x, s->lacks, s->lacks_from_ns) ? from_ns : later_ns,
		.relay_ns = relayed ? s->t_ns - s->known_until_ns + skew : 0,
	};
}

static void collect(const struct history *h, const struct writes *w, int workload,
		    struct observations *ret)
{
	const struct retained x = find_retained(h, w, workload);

	for (size_t i = 0; i < h->n_replica_samples; i++) {
		const struct history_replica_sample *s = &h->replica_samples[i];

		if (s->workload == workload)
			*ARRAY_ADD(ret->v, ret->n) = observe_sample(h, &x, s);
	}
	for (size_t i = 0; w->reads_stale && i < h->n_ops; i++) {
		struct history_op o;
		int64_t acked_ns;

		if (!w->op_stale[i])
			continue;
		o = history__op(h, i);
		acked_ns = o.invoke_ns - w->staleness_ns[i];
		if (o.workload == workload)
			*ARRAY_ADD(ret->v, ret->n) = (struct observation){
				.node = o.node,
				.source = SEEN_BY_CLIENT,
				.t_ns = o.invoke_ns,
				.has_until_ns = HISTORY_NONE,
				.lacked_ns = o.invoke_ns,
				.lacks_from_ns = acked_ns,
				.stale_from_ns =
					is_lost(&x, o.value, acked_ns) ? HISTORY_NEVER : acked_ns,
			};
	}
	add_final_reads(h, workload, &x, ret);
	stable_sort(ret->v, ret->n, sizeof(*ret->v), by_node_and_time);
}

/* ---- staleness ---- */

/* Returns the last time in [@from, @to] in @w, or HISTORY_NONE. */
static int64_t last_within(const struct windows *w, int64_t from, int64_t to)
{
	size_t i = windows__after(w, to);

	if (i < w->n && w->v[i].start_ns < to)
		return to;
	return i && w->v[i - 1].end_ns >= from ? w->v[i - 1].end_ns : HISTORY_NONE;
}

/* Raises @x to the staleness in @w of a replica that lacks a write of @acked during [@from, @to]. */
static void raise_within(int64_t *x, const struct windows *w, int64_t from, int64_t to,
			 int64_t acked)
{
	int64_t at = last_within(w, from, to);

	if (at != HISTORY_NONE && at > acked)
		raise_to(x, at - acked);
}

/* @v has the @n observations of one replica. No write is older than @first_ns. */
static void replica_staleness(const struct observation *v, size_t n, int64_t first_ns,
			      const struct windows *w, struct estimate *e)
{
	int64_t since = first_ns, has = first_ns;

	for (const struct observation *o = v; o < v + n; o++) {
		/* It lacked the write since the last sample, unless that had it: a restart may empty a replica. */
		const bool forgot = o->source != SEEN_BY_FINAL_READ && o->stale_from_ns < has;

		raise_within(&e->lower, w, forgot ? o->lacked_ns : MIN(since, o->lacked_ns),
			     o->lacked_ns, o->stale_from_ns);
		if (o->has_until_ns == HISTORY_NONE)
			continue;
		raise_within(&e->upper, w, since, o->t_ns, has);
		raise_within(&e->upper, w, forgot ? MIN(since + SILENCE_NS, o->t_ns) : since,
			     o->t_ns, o->has_until_ns);
		if (last_within(w, since, o->t_ns) != HISTORY_NONE)
			raise_to(&e->relay_ns, o->relay_ns);
		since = o->t_ns;
		has = o->has_until_ns > first_ns ? o->has_until_ns : first_ns;
	}
	raise_within(&e->upper, w, since, HISTORY_T_MAX, has);
}

/* ---- convergence ---- */

/* The ends of the cuts, and of the times in which any fault was active. */
struct heals {
	int64_t *v; /* sorted */
	size_t n;
};

static void cleanup_heals(struct heals *x)
{
	free(x->v);
}

static int by_time(const void *a, const void *b)
{
	return CMP(*(const int64_t *)a, *(const int64_t *)b);
}

static void find_heals(const struct timing *t, struct heals *ret)
{
	for (size_t i = 0; i + (t->heal_ns == HISTORY_NONE) < t->cut.n; i++)
		*ARRAY_ADD(ret->v, ret->n) = t->cut.v[i].end_ns;
	for (size_t i = 0; i + (t->last_clear_ns == HISTORY_NONE) < t->faults.n; i++)
		*ARRAY_ADD(ret->v, ret->n) = t->faults.v[i].end_ns;
	for (size_t i = 0; i < t->n_inner_heals; i++)
		if (!t->inner_heals[i].outage)
			*ARRAY_ADD(ret->v, ret->n) = t->inner_heals[i].after.start_ns;
	stable_sort(ret->v, ret->n, sizeof(*ret->v), by_time);
}

/*
 * A replica was last seen to lag at @lagged (or HISTORY_NONE), and had converged at @converged (or
 * HISTORY_NEVER, if it was not seen to).
 */
static void add_convergence(struct estimate *e, int64_t heal, int64_t lagged, int64_t converged)
{
	int64_t upper = converged == HISTORY_NEVER ? converged : converged - heal;

	e->measured = true;
	raise_to(&e->upper, upper);
	if (lagged > heal) {
		raise_to(&e->lower, lagged - heal);
		raise_to(&e->best, upper);
	}
}

/*
 * Returns from when on another fault may be why a replica converged only at @converged, or
 * HISTORY_NEVER. One that the replica has caught up under did not block it.
 */
static int64_t blocked_from(const struct history *h, int64_t heal, int64_t converged)
{
	int64_t from_ns = HISTORY_NEVER;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = windows__after(&f->actual, heal + SILENCE_NS);

		if (k < f->actual.n && f->actual.v[k].end_ns <= converged && !f->command)
			from_ns = MIN(from_ns, f->actual.v[k].start_ns);
	}
	return from_ns;
}

/*
 * Returns how many of the @n observations @v count for @heal. A later restart or action may empty a replica
 * that had converged, which counts for the end of that fault.
 */
static size_t before_next_restart(const struct history *h, const struct observation *v, size_t n,
				  int64_t heal)
{
	int64_t next_ns = INT64_MAX;
	size_t m;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++) {
		const size_t k = LOWER_BOUND(f->actual.n, i, f->actual.v[i].start_ns <= heal);

		if (k < f->actual.n && (f->command || f->processes_of.n))
			next_ns = MIN(next_ns, f->actual.v[k].start_ns);
	}
	m = LOWER_BOUND(n, i, v[i].t_ns < next_ns);
	for (size_t i = m; i-- && v[i].lacks_from_ns >= heal;)
		if (v[i].source == SEEN_BY_SAMPLE)
			return v[i].has_until_ns >= heal ? m : n;
	return n;
}

/* Returns whether the samples in @w skipped writes, and read too few to rule out a shard that lags. */
static bool is_undersampled(const struct observation *v, size_t n, struct window w)
{
	bool skipped = false;
	int reads = 0;

	for (size_t i = LOWER_BOUND(n, k, v[k].t_ns < w.start_ns);
	     i < n && v[i].t_ns <= w.end_ns && reads < AUDIT_READS_MIN; i++) {
		skipped |= v[i].skipped;
		reads += v[i].audited;
	}
	return skipped && reads < AUDIT_READS_MIN;
}

/*
 * @v has the @n observations of one replica. @settled: what it lacks at the end will not arrive. Returns false if
 * it has caught up on more writes than its samples could check.
 */
static bool replica_convergence(const struct history *h, const struct observation *v, size_t n,
				const struct heals *heals, bool settled, struct estimate *e)
{
	/* From each observation on: the oldest write that the replica lacks at any later time before @end. */
	_cleanup_free_ int64_t *oldest = xcalloc(n + 1, sizeof(*oldest));
	size_t after = 0, has = 0, end = SIZE_MAX;
	bool checked = true;

	for (size_t i = 0; i < n; i++)
		raise_to(&e->relay_ns, v[i].relay_ns);
	for (size_t k = 0; k < heals->n; k++) {
		const int64_t heal = heals->v[k];
		const size_t m = before_next_restart(h, v, n, heal);
		int64_t lagged, converged;
		size_t proof;

		if (m != end) {
			end = m;
			after = has = 0;
			oldest[end] = HISTORY_NEVER;
			for (size_t i = end; i-- > 0;)
				oldest[i] = MIN(v[i].lacks_from_ns, oldest[i + 1]);
		}
		while (oldest[after] < heal)
			after++;
		has = has > after ? has : after;
		while (has < n && v[has].has_until_ns < heal)
			has++;
		converged = has < n ? v[has].t_ns : HISTORY_NEVER;
		lagged = after ? MIN(v[after - 1].lacked_ns, blocked_from(h, heal, converged))
			       : HISTORY_NONE;
		proof = has;
		/* The audit follows the search by up to a second. */
		if (has < n && lagged > heal - SILENCE_NS &&
		    is_undersampled(v, n, (struct window){heal, converged + RESOLUTION_NS}))
			while (proof < n && (v[proof].source != SEEN_BY_FINAL_READ ||
					     v[proof].has_until_ns < heal))
				proof++;
		checked &= proof == has;
		add_convergence(e, heal, lagged, proof < n ? v[proof].t_ns : HISTORY_NEVER);
		if (proof < n && v[proof].source == SEEN_BY_FINAL_READ)
			raise_to(&e->by_final_ns, v[proof].t_ns - heal);
		if (n && after == n && v[n - 1].source == SEEN_BY_FINAL_READ && settled)
			e->lower = HISTORY_NEVER;
	}
	return checked;
}

/* Raises the upper bound by those of timing.overlapped_heals after which the replica was seen to lag and to converge. */
static void add_overlapped_heals(const struct observation *v, size_t n, const struct windows *heals,
				 struct estimate *e)
{
	for (const struct window *w = heals->v; w && w < heals->v + heals->n; w++) {
		bool lagged = false;
		size_t i = LOWER_BOUND(n, k, v[k].t_ns < w->start_ns);

		for (; i < n && v[i].has_until_ns < w->start_ns && v[i].t_ns < w->end_ns; i++)
			lagged |= v[i].lacks_from_ns < w->start_ns;
		if (lagged && i < n && v[i].t_ns < w->end_ns)
			add_convergence(e, w->start_ns, HISTORY_NONE, v[i].t_ns);
	}
}

/* For a workload without a set: a replica has converged when it has its final values. @heal is the first, since any may have taken longest. */
static void final_convergence(const struct history *h, int workload, const struct finals *x,
			      int64_t heal, struct estimate *e)
{
	int64_t converged = heal;
	_cleanup_free_ int64_t *since = xcalloc(h->nodes.n + 1, sizeof(*since));

	if (!x->responded || (x->only_total && !x->differ))
		return;
	for (size_t i = 0; i < h->n_finals; i++) {
		const struct history_final *f = &h->finals[i];

		if (f->workload != workload || !f->ok || !x->last[f->node])
			continue;
		since[f->node] = finals__agree(f, x->last[f->node]) ? since[f->node] ?: f->t_ns : 0;
	}
	for (size_t i = 0; i < h->nodes.n; i++)
		raise_to(&converged, since[i]);
	/* What it lacked until then may have been written after the heal, so this is only a bound. */
	add_convergence(e, heal, HISTORY_NONE, finals__diverged(x) ? HISTORY_NEVER : converged);
}

/* ---- the run ---- */

static int64_t first_ack(const struct history *h, int workload)
{
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.workload == workload && o.kind == OP_ADD && o.outcome == OP_OK)
			return o.return_ns;
	}
	return HISTORY_NONE;
}

/* Returns whether the last sample is the stalest, and has lacked the same write for a while. */
static bool ends_stuck(const struct observation *v, size_t n, int64_t staleness_ns)
{
	const struct observation *last = NULL;

	for (const struct observation *o = v + n; o-- > v;) {
		if (o->source != SEEN_BY_SAMPLE)
			continue;
		last = last ?: o;
		if (o->stale_from_ns == HISTORY_NEVER || o->stale_from_ns != last->stale_from_ns)
			return false;
		if (last->t_ns - o->t_ns >= RESOLUTION_NS)
			return llabs(last->lacked_ns - last->stale_from_ns - staleness_ns) <
			       RESOLUTION_NS;
	}
	return false;
}

static int64_t staleness_at(const struct observation *o)
{
	return o->stale_from_ns == HISTORY_NEVER ? 0 : o->lacked_ns - o->stale_from_ns;
}

/* Returns whether the last sample is the stalest, and clearly more so than any a second before. */
static bool ends_falling_behind(const struct observation *v, size_t n, int64_t staleness_ns)
{
	const struct observation *last = NULL;
	int64_t earlier_ns = HISTORY_NONE;

	for (const struct observation *o = v + n; o-- > v;) {
		if (o->source != SEEN_BY_SAMPLE)
			continue;
		last = last ?: o;
		if (last->t_ns - o->t_ns >= NS_PER_S)
			raise_to(&earlier_ns, staleness_at(o));
	}
	return earlier_ns != HISTORY_NONE && staleness_ns > RESOLUTION_NS &&
	       staleness_at(last) - earlier_ns > RESOLUTION_NS / 4 &&
	       llabs(staleness_at(last) - staleness_ns) < RESOLUTION_NS;
}

/* Returns the highest staleness that a final read has shown. */
static int64_t final_staleness(const struct observations *all)
{
	int64_t ns = 0;

	for (size_t i = 0; i < all->n; i++)
		if (all->v[i].source == SEEN_BY_FINAL_READ)
			raise_to(&ns, staleness_at(&all->v[i]));
	return ns;
}

/* Returns whether a read has missed a write in @w that an earlier sample had shown to be there. */
static bool contradicts_samples(const struct observation *v, size_t n, const struct windows *w,
				bool is_target)
{
	int64_t has_until_ns = HISTORY_NONE;

	for (const struct observation *o = v; o < v + n; o++) {
		const bool missed = o->uneven ? o->stale_from_ns != HISTORY_NEVER
					      : is_target && o->source == SEEN_BY_CLIENT &&
							o->stale_from_ns < has_until_ns;

		if (missed && last_within(w, o->t_ns, o->t_ns) != HISTORY_NONE)
			return true;
		if (o->source == SEEN_BY_SAMPLE)
			has_until_ns = o->has_until_ns;
	}
	return false;
}

struct estimates {
	struct heals heals;
	const struct windows *overlapped_heals, *windows;
	struct estimate staleness, convergence;
	int stalest;
	int64_t final_staleness_ns;
};

static void analyze_set(const struct history *h, const struct writes *w, int workload,
			struct estimates *e)
{
	_cleanup_(cleanup_observations) struct observations all = {0};
	const struct observation none = {0};
	const struct finals *x = &w->workloads[workload].finals;
	const int64_t first_ns = first_ack(h, workload);

	if (first_ns == HISTORY_NONE)
		return;
	collect(h, w, workload, &all);
	raise_to(&e->final_staleness_ns, final_staleness(&all));
	e->staleness.measured |= all.n || w->reads_set;
	for (size_t node = 0, i = 0, n; node < h->nodes.n; node++, i += n) {
		const int64_t before = e->staleness.lower;
		struct heals heals = e->heals;

		for (n = 0; i + n < all.n && all.v[i + n].node == (int)node;)
			n++;
		if (n || x->is_replica[node])
			replica_staleness(n ? all.v + i : &none, n, first_ns, e->windows,
					  &e->staleness);
		if (e->staleness.lower > before) {
			e->stalest = workload__location(h, (size_t)workload, (int)node);
			e->staleness.growing =
				n && (ends_stuck(all.v + i, n, e->staleness.lower) ||
				      ends_falling_behind(all.v + i, n, e->staleness.lower));
		}
		if (n && contradicts_samples(all.v + i, n, e->windows,
					     h->workloads[workload].target >= 0 ||
						     h->workloads[workload].nodes.n == 1))
			e->staleness.upper = HISTORY_T_MAX;
		if (!all.n || (!n && !x->is_replica[node]))
			continue;
		/* A server that is gone at the end still counts for the heals before its last sample. */
		if (!x->is_replica[node])
			heals.n = LOWER_BOUND(heals.n, k, heals.v[k] < all.v[i + n - 1].t_ns);
		if (!replica_convergence(h, all.v + i, n, &heals, x->last[node] && !x->unsettled,
					 &e->convergence))
			e->staleness.upper = HISTORY_T_MAX;
		add_overlapped_heals(all.v + i, n, e->overlapped_heals, &e->convergence);
	}
}

/* Returns whether the writes were relayed too late to see the lag, or to tell when it began. */
static bool is_relay_too_slow(const struct estimate *e)
{
	return e->relay_ns > e->lower || e->relay_ns > SILENCE_NS;
}

/* The low end is a time at which a replica was seen to lack a write. */
static struct bounded_time upper_bound_of(const struct estimate *e)
{
	return (struct bounded_time){e->upper, MAX(e->upper - e->lower, 0), .at_most = true,
				     .seen_low = !is_relay_too_slow(e)};
}

static struct bounded_time staleness_of(const struct estimate *e)
{
	if (!e->measured)
		return TIME_NONE;
	if (is_relay_too_slow(e)) {
		/* Of the two bounds, the lower one says more if a lag or a silent replica was seen. */
		if (e->growing || e->lower >= SILENCE_NS || e->lower > e->upper ||
		    e->upper - e->relay_ns > RESOLUTION_NS)
			return time__at_least(e->lower);
		return upper_bound_of(e);
	}
	/* A lower bound above the upper one shows that the writes did not arrive in order. */
	return (struct bounded_time){
		e->lower, .at_least = e->growing || llabs(e->upper - e->lower) > RESOLUTION_NS,
		.over_ns = e->lower || e->upper > SILENCE_NS ? MAX(e->upper - e->lower, 0) : 0};
}

static struct bounded_time convergence_of(const struct estimate *e)
{
	if (!e->measured)
		return TIME_NONE;
	if (e->lower == HISTORY_NEVER)
		return TIME_NEVER;
	if (e->upper == HISTORY_NEVER)
		return time__at_least(e->lower);
	/* The final reads are far apart, and the replica may have converged at any time between two. */
	if (e->upper - e->lower > RESOLUTION_NS || (e->best && e->best == e->by_final_ns))
		return upper_bound_of(e);
	/* A replica that was not seen to lag may have been silent after the heal, or lagged unseen. */
	if (e->upper - e->best > SILENCE_NS || is_relay_too_slow(e))
		return upper_bound_of(e);
	return (struct bounded_time){e->best, .under_ns = MAX(e->best - e->lower, 0),
				     .over_ns = MAX(e->upper - e->best, 0)};
}

/* Of several nodes, only the leader may have served the reads. */
static bool reads_one_server(const struct history_workload *w, const struct finals *f)
{
	return !w->routes && (w->target >= 0 || (f->responded && !finals__are_several(f)));
}

void replication__compute(const struct history *h, const struct timing *t, const struct writes *w,
			  const struct windows *windows, struct replication *ret)
{
	_cleanup_(cleanup_heals) struct heals heals = {0};
	struct window whole = {0, t->end_ns};
	struct estimates e = {.windows = windows ?: &(struct windows){&whole, 1}, .stalest = -1};

	find_heals(t, &heals);
	e.heals = heals;
	e.overlapped_heals = &t->overlapped_heals;
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct estimate before = e.convergence;

		if (h->workloads[i].is_set)
			analyze_set(h, w, (int)i, &e);
		else if (heals.n)
			final_convergence(h, (int)i, &w->workloads[i].finals, heals.v[0],
					  &e.convergence);
		if (heals.n && finals__diverged(&w->workloads[i].finals) > 0)
			e.convergence.lower = HISTORY_NEVER;
		/* One server may lack a write for good, but cannot show that others have it. */
		if (reads_one_server(&h->workloads[i], &w->workloads[i].finals) &&
		    e.convergence.lower != HISTORY_NEVER)
			e.convergence = before;
	}
	if (last_within(e.windows, t->end_ns - RESOLUTION_NS, t->end_ns) != HISTORY_NONE)
		e.staleness.growing |= e.final_staleness_ns > e.staleness.lower + RESOLUTION_NS;
	*ret = (struct replication){staleness_of(&e.staleness), convergence_of(&e.convergence),
				    e.stalest, h->last_sampling_reads};
	for (size_t i = 0; i < h->n_replica_samples; i++)
		ret->sampling_reads += CLAMP(h->replica_samples[i].reads, 0, INT32_MAX);
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * recovery.c: finds the recovery time of each series of requests (outcomes.h) after each heal, and
 * reports the longest. cusum.c measures one; closed_loop.c, open_loop.c and command_rate.c recheck it
 * with what the kind of workload allows.
 *
 * If the run ends first, the recovery time is "never", or a lower bound if that is too soon to tell.
 * If the next fault begins first, the time until then is a lower bound, provided that the service
 * recovers from a later heal. Otherwise, the intervals between the faults add up towards "never".
 * A time below 1 s is not used as a bound, because faults that close together act as one.
 *
 * A request that is shed or gets a conflict is served, but is no goodput. These are far noisier
 * than errors, so rejections.c compares them with the baseline separately.
 *
 * A workload that ends while its requests fail gives a lower bound too, unless another workload of
 * the same service shows the recovery afterwards. So does a command whose rate stays low.
 */
#include "judge/analysis/recovery/recovery.h"
#include "judge/analysis/connectivity.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/permanent_kill.h"
#include "judge/analysis/recovery/closed_loop.h"
#include "judge/analysis/recovery/command_rate.h"
#include "judge/analysis/recovery/cusum.h"
#include "judge/analysis/recovery/open_loop.h"
#include "judge/analysis/workload/stages.h"
#include "lib/algo/fisher.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

/* Without a planned end, a fault that ends later than this before the end has lasted until then. */
#define TAIL_MIN_NS NS_PER_S
/* A fault that ends later than this before the planned end has lasted until then. */
#define PLANNED_END_NS (100 * NS_PER_MS)
/* A service that comes back this soon after a fault has ended was down because of it. */
#define AT_ONCE_NS NS_PER_S

static int64_t effect_length(int64_t recovery_ns)
{
	if (recovery_ns == HISTORY_NEVER || recovery_ns < EFFECT_MIN_NS)
		return EFFECT_MIN_NS;
	return recovery_ns < EFFECT_MAX_NS ? recovery_ns : EFFECT_MAX_NS;
}

/* Failures at a constant rate pause for this many mean intervals once in e^5 times. */
#define CEASED_INTERVALS 5

/*
 * Returns for how long requests failed from the heal at the start of @w, if they were seen to cease
 * within EFFECT_MAX_NS; otherwise 0. A few such failures must not be judged worse than an outage of
 * the same length.
 */
static int64_t transient_failures(const struct goodput_bins *b, const struct goodput_series *s,
				  struct window w)
{
	const int64_t end_ns = MIN(w.end_ns, s->load_end_ns);
	int64_t n = 0, failing_ns = 0, ceased_ns = 0;

	for (int64_t at = w.start_ns; at < end_ns && failing_ns <= EFFECT_MAX_NS;
	     at += b->width_ns) {
		if (s->bins[at / b->width_ns].failed) {
			n++;
			failing_ns = at + b->width_ns - w.start_ns;
		} else if (n && at - w.start_ns - failing_ns >=
					MAX(DOWN_MIN_NS, CEASED_INTERVALS * failing_ns / n)) {
			ceased_ns = failing_ns;
		}
	}
	return ceased_ns;
}

static void record_recovery(struct recovery *r, size_t series, struct bounded_time x,
			    int64_t heal_ns, enum recovery_end end)
{
	time__raise(&r->by_workload[series / 2], x);
	if (!time__raise(&r->time, x))
		return;
	r->workload = (int)(series / 2);
	r->of_reads = series % 2;
	r->heal_ns = heal_ns;
	r->end = end;
}

bool recovery__stops_early(const struct history *h, const struct timing *t, size_t workload)
{
	return timing__active(h, t, workload).end_ns <= t->end_ns - TAIL_MIN_NS;
}

/* The timeline goes on after the planned duration, until the last request in flight has ended. */
static bool lasts_to_the_end(const struct history *h, const struct timing *t, struct window fault)
{
	if (h->duration_ns > 0 && t->end_ns >= h->duration_ns)
		return fault.end_ns > h->duration_ns - PLANNED_END_NS;
	return fault.end_ns > t->end_ns - TAIL_MIN_NS;
}

/* Returns the time from heal @k until the next fault or the end of the run. */
static struct window after_fault(const struct timing *t, size_t k)
{
	const int64_t next = k + 1 < t->faults.n ? t->faults.v[k + 1].start_ns : t->end_ns;

	return (struct window){t->faults.v[k].end_ns, next < t->end_ns ? next : t->end_ns};
}

/* Records the result @x of the heal before @seen. Returns the time to report if it recovers later. */
static struct bounded_time record_heal(struct goodput_series *s, struct window seen, bool last,
				       struct bounded_time x)
{
	const struct window w = demand__observed(s->demand, seen);
	struct bounded_time most;

	if (x.ns == HISTORY_NONE)
		return x;
	if (recovery__is_complete(x)) {
		s->down_ns = s->confirmed_down_ns = 0;
		s->unrecovered = time__exact(0);
		return x;
	}
	s->down_ns += w.end_ns - w.start_ns;
	if (w.end_ns - w.start_ns >= INTERVAL_MIN_NS &&
	    (x.ns >= window__length(w) || window__length(seen) - x.ns < DOWN_MIN_NS))
		s->confirmed_down_ns += w.end_ns - w.start_ns;
	time__raise(&s->unrecovered, x);
	if (s->confirmed_down_ns >= RECOVERY_NEVER_NS &&
	    w.end_ns - w.start_ns < s->confirmed_down_ns)
		s->unrecovered = TIME_NEVER;
	if (last)
		return x;
	x.ns = x.ns == HISTORY_NEVER ? window__length(w) : x.ns;
	/* The service may have been down for all of the idle time that follows. */
	most = demand__until_next(s->demand, w.start_ns, w.start_ns + x.ns);
	if (window__length(seen) < DOWN_MIN_NS)
		return time__exact(x.ns);
	return most.ns < DOWN_MIN_NS ? most : time__at_least(x.ns);
}

/* Returns whether @x rests only on responses that were slower than those of a censored baseline. */
static bool lacks_baseline(const struct goodput_bins *b, size_t i, struct window seen,
			   struct bounded_time x)
{
	const struct request_series *s = b->outcomes->series;

	if (recovery__is_complete(x))
		seen.end_ns = MIN(seen.end_ns, seen.start_ns + x.ns);
	seen.start_ns += window__length(seen) / 2;
	return x.ns != HISTORY_NONE && (s[i].censored || s[i ^ 1].censored) &&
	       !goodput_bins__has_failures(b, i, seen);
}

/* While the clients only wait to retransmit, the service may have been back at any time. */
static struct bounded_time review_backoff(const struct history *h, const struct goodput_bins *b,
					  size_t i, struct window seen, struct bounded_time x)
{
	seen.end_ns = MIN(seen.end_ns, b->v[i].load_end_ns);
	if (recovery__is_complete(x) && !x.at_least &&
	    demand__may_be_backoff(h, i / 2,
				   (struct window){seen.start_ns, seen.start_ns + x.ns}) &&
	    x.ns >= RECOVERY_NEVER_NS)
		return time__between(0, x.ns);
	if (x.ns == HISTORY_NEVER && demand__may_be_backoff(h, i / 2, seen))
		return time__open(window__length(seen));
	return x;
}

/*
 * A small baseline may have missed a latency tail. Returns until when series @i is proved to have been down in
 * @w: until its last request that failed or was an outlier, unless the slow responses since are too many for chance.
 */
static int64_t proved_down_until(const struct history *h, const struct goodput_bins *b, size_t i,
				 struct window w)
{
	const int64_t slow_ns =
		2 * (int64_t)b->outcomes->series[i].response_ns + IN_FLIGHT_MARGIN_NS;
	struct error_count before = {0}, after = {0};
	int64_t until_ns = w.start_ns;
	struct history_op o;

	for (size_t at = 0; before.n < SHORT_BASELINE && baseline__next(h, b->outcomes, i, &at, &o);
	     before.n++)
		before.failed += o.return_ns - o.scheduled_ns > slow_ns;
	if (!before.n || before.n >= SHORT_BASELINE || h->workloads[i / 2].command.exists)
		return w.end_ns;
	for (size_t k = LOWER_BOUND(h->n_ops, n, history__op(h, n).return_ns < w.start_ns);
	     k < h->n_ops; k++) {
		o = history__op(h, k);
		if (request__series(&o) != i || o.scheduled_ns >= w.end_ns)
			continue;
		if (b->outcomes->result[k] != REQUEST_SUCCEEDED || b->writes->op_lost[k] ||
		    request__is_rejected(&o) ||
		    o.return_ns - o.scheduled_ns > slow_ns + DOWN_MIN_NS) {
			until_ns = o.return_ns;
			after = (struct error_count){0};
			continue;
		}
		after.n++;
		after.failed += o.return_ns - o.scheduled_ns > slow_ns;
	}
	return after.failed && after.failed < after.n && w.end_ns - until_ns > DOWN_MIN_NS &&
			       fisher__test(after, before) >= P_VALUE_SLOWER
		       ? until_ns
		       : w.end_ns;
}

/* Lowers the low end of @x, the result of the heal before @seen, to what is proved. */
static struct bounded_time review_small_baseline(const struct history *h,
						 const struct goodput_bins *b, size_t i,
						 struct window seen, struct bounded_time x)
{
	const int64_t low_ns = x.ns == HISTORY_NEVER ? window__length(seen) : time__low(x);
	struct bounded_time wider;
	int64_t proved_ns;

	if (x.ns == HISTORY_NONE || low_ns <= DOWN_MIN_NS)
		return x;
	proved_ns =
		proved_down_until(h, b, i, (struct window){seen.start_ns, seen.start_ns + low_ns}) -
		seen.start_ns;
	if (proved_ns == low_ns)
		return x;
	if (!recovery__is_complete(x))
		return time__open(proved_ns);
	wider = x.at_least ? time__at_least(proved_ns) : time__between(proved_ns, x.ns);
	wider.over_ns = x.over_ns;
	return wider;
}

static void analyze_heal(const struct history *h, const struct timing *t,
			 const struct goodput_bins *b, size_t k, struct recovery *r)
{
	const bool last = k + 1 == t->faults.n || t->faults.v[k + 1].start_ns >= t->end_ns;
	const struct window w = after_fault(t, k);
	struct bounded_time longest = TIME_NONE;
	int64_t failing_ns = 0;

	for (size_t i = 0; i < b->n; i++) {
		struct goodput_series *s = &b->v[i];
		const struct window active = timing__active(h, t, i / 2);
		const struct window seen = window__intersect(w, active);
		const bool closed = h->workloads[i / 2].closed;
		const bool ends = last || seen.end_ns < w.end_ns;
		enum recovery_end end = RECOVERY_OBSERVED;
		struct bounded_time x, stall;

		/* Only a workload that runs at the heal, and for a while after it, sees the recovery. */
		if (active.start_ns > w.start_ns || !window__exists(active) ||
		    (seen.end_ns < w.end_ns && window__length(seen) < TAIL_MIN_NS))
			continue;
		if (!s->bins || w.start_ns < 0 || (last && lasts_to_the_end(h, t, t->faults.v[k])))
			continue;
		x = cusum__recovery(h, t, b, i, seen, ends);
		x = closed ? closed_loop__review(h, t, b, i, seen, ends, x)
			   : open_loop__review(h, b, i, seen, ends, x);
		x = review_backoff(h, b, i, seen, review_small_baseline(h, b, i, seen, x));
		stall = command_rate__stall(h, t, b, i, seen);
		r->stall_ns = MAX(r->stall_ns, stall.at_least ? time__low(stall) : stall.ns);
		if (stall.ns && recovery__is_complete(x))
			time__raise(&x, stall);
		/* The times of these tests are estimates, so any failure may have come late. */
		if (h->workloads[i / 2].command.junit && x.ns != HISTORY_NONE &&
		    goodput_bins__has_failures(b, i, (struct window){0, t->end_ns}))
			x = recovery__is_complete(x) ? time__between(0, window__length(seen))
						     : time__open(0);
		if (lacks_baseline(b, i, seen, x)) {
			r->censored |= !recovery__is_complete(x);
			x.under_ns = x.ns;
			x.at_most = time__is_coarse(0, x.ns);
			x = recovery__is_complete(x) ? x : time__open(0);
		}
		if (x.ns == HISTORY_NEVER && closed && closed_loop__follows_trend(h, b, i, seen)) {
			r->trend = true;
			x = time__open(0);
		}
		if (x.ns == HISTORY_NEVER && !closed && open_loop__lacks_clients(h, b, i, seen)) {
			r->lacks_clients = true;
			x = time__open(0);
		}
		failing_ns = MAX(failing_ns, transient_failures(b, s, seen));
		if (!ends && !recovery__is_complete(x))
			end = RECOVERY_NEXT_FAULT;
		x = record_heal(s, seen, ends, x);
		/* Whether this remains a bound is up to check_early_stop(). */
		if (x.open && recovery__stops_early(h, t, i / 2)) {
			x = time__exact(x.ns);
			end = RECOVERY_WORKLOAD_ENDED;
		}
		time__raise(&longest, x);
		record_recovery(r, i, x, w.start_ns, end);
	}
	/* A recovery that the end has cut short leaves no last few requests to give an error rate. */
	if (longest.open && longest.ns > window__length(w) - DOWN_MIN_NS)
		failing_ns = MAX(failing_ns, effect_length(window__length(w)));
	r->effect_end_ns[k] = w.start_ns + MAX(effect_length(time__low(longest)), failing_ns);
	if (k && r->effect_end_ns[k] < r->effect_end_ns[k - 1])
		r->effect_end_ns[k] = r->effect_end_ns[k - 1];
}

/* Returns whether series @i had failures in @w, and had not recovered from them at its end. */
static bool ends_failing(const struct history *h, const struct timing *t,
			 const struct goodput_bins *b, size_t i, struct window w)
{
	return goodput_bins__has_failures(b, i, w) &&
	       !recovery__is_complete(cusum__recovery(h, t, b, i, w, true));
}

static void record_masked(struct recovery *r, size_t series, int64_t heal_ns, bool to_end)
{
	record_recovery(r, series, time__open(0), heal_ns, RECOVERY_OBSERVED);
	r->masked_ns = heal_ns;
	r->masked_to_end |= to_end;
}

/*
 * Judges a service that worked under a background fault before the other faults. If it works under it
 * again, that is its recovery. If it comes back as soon as the background ends, that was the cause.
 * Otherwise either may be: a fault can take effect late, as when a cache expires.
 */
static void analyze_inner_heal(const struct history *h, const struct timing *t,
			       const struct goodput_bins *b, const struct inner_heal *heal,
			       struct recovery *r)
{
	for (size_t i = 0; i < b->n; i++) {
		const struct window active = timing__active(h, t, i / 2);
		const struct window before = window__intersect(heal->before, active);
		const struct window w =
			window__intersect(heal->after, (struct window){0, active.end_ns});
		const bool last = w.end_ns == t->end_ns;
		struct bounded_time x;

		if (!b->v[i].bins || window__length(w) < TAIL_MIN_NS)
			continue;
		/* Even if the background was never alone, a full recovery under it is one. */
		if (window__length(before) < HEALTHY_NS) {
			x = cusum__recovery(h, t, b, i, w, last);
			if (!heal->outage && active.start_ns < w.start_ns &&
			    recovery__is_complete(x) && w.start_ns + x.ns < heal->clear_ns)
				record_recovery(r, i,
						heal->mild ? x : time__between(0, time__high(x)),
						w.start_ns, RECOVERY_OBSERVED);
			else if (!heal->outage && w.end_ns == heal->after.end_ns &&
				 ends_failing(h, t, b, i, w))
				record_recovery(r, i, time__at_least(0), w.start_ns,
						RECOVERY_NEXT_FAULT);
			continue;
		}
		x = cusum__recovery(h, t, b, i, before, false);
		/* Goodput that the background has lowered also varies, so this is only an upper bound. */
		if (!recovery__is_complete(x) || time__low(x) > window__length(before) / 2) {
			x = cusum__recovery_under(h, t, b, i, before, w);
			if (!heal->outage && recovery__is_complete(x) &&
			    w.start_ns + x.ns < heal->clear_ns)
				record_recovery(r, i, time__between(0, x.ns), w.start_ns,
						RECOVERY_OBSERVED);
			continue;
		}
		/* A relapse after the end of the background belongs to that heal. */
		x = cusum__recovery_under(
			h, t, b, i, before,
			(struct window){w.start_ns, MIN(w.end_ns, heal->clear_ns)});
		if (!recovery__is_complete(x) ||
		    w.start_ns + x.ns + INTERVAL_MIN_NS > heal->clear_ns)
			x = cusum__recovery_under(h, t, b, i, before, w);
		/* The outage may be a late effect of a background that is not mild, and its end a failover. */
		if (recovery__is_complete(x) && w.start_ns + x.ns < heal->clear_ns)
			record_recovery(r, i, heal->mild ? x : time__between(0, time__high(x)),
					w.start_ns, RECOVERY_OBSERVED);
		if (x.ns == HISTORY_NONE ||
		    (recovery__is_complete(x) &&
		     w.start_ns + time__low(x) - AT_ONCE_NS < heal->clear_ns))
			continue;
		record_masked(r, i, w.start_ns, last && x.ns == HISTORY_NEVER);
	}
}

/* Returns whether series @i was served as usual in the second before @t_ns. */
static bool was_healthy(const struct goodput_bins *b, size_t i, int64_t t_ns)
{
	const struct window w = {MAX(t_ns - NS_PER_S, 0), t_ns};
	const struct goodput_sums x = goodput_bins__sum(b, &b->v[i], w);

	/* The clients of a closed loop may all have been waiting since the fault began. */
	return x.served && x.served + 0.5 > x.due && !goodput_bins__has_failures(b, i, w);
}

static bool is_served_from_start(const struct goodput_bins *b, size_t i, struct window w)
{
	w.end_ns = w.start_ns + window__length(w) / 2;
	return goodput_bins__sum(b, &b->v[i], w).served > 0;
}

/* @w is one of timing.overlapped_heals. */
static void check_overlapped_heal(const struct history *h, const struct timing *t,
				  const struct goodput_bins *b, struct window w, struct recovery *r)
{
	const bool is_followed =
		timing__next_onset(t, w.start_ns - SIMULTANEOUS_NS) < w.start_ns + IDLE_NS;

	for (size_t i = 0; i < b->n && window__length(w) >= DOWN_MIN_NS; i++) {
		const struct window active = timing__active(h, t, i / 2);
		/* The proof of a late recovery needs the time after the other faults too. */
		const struct window seen =
			window__intersect((struct window){w.start_ns, w.end_ns + FINAL_NS}, active);
		struct bounded_time x;
		struct window down;

		if (!b->v[i].bins || active.start_ns > w.start_ns ||
		    window__length(seen) < DOWN_MIN_NS)
			continue;
		/* An outage that begins with the next fault belongs to that. */
		if (is_followed && was_healthy(b, i, w.start_ns))
			continue;
		x = cusum__first_recovery(h, t, b, i, seen);
		if (!recovery__is_complete(x) || x.ns < IDLE_NS ||
		    time__low(x) + b->v[i].usual_ns > window__length(w))
			continue;
		/* A delay lowers the goodput of a closed loop for as long as it lasts, which is no outage. */
		down = (struct window){w.start_ns + SIMULTANEOUS_NS, w.start_ns + x.ns};
		if (is_served_from_start(b, i, down) && timing__is_mild(h, down) &&
		    !goodput_bins__has_failures(b, i, down) &&
		    !windows__overlap(&t->faults, (struct window){down.end_ns, down.end_ns + 1}))
			continue;
		record_recovery(r, i, time__between(0, time__high(x)), w.start_ns,
				RECOVERY_OBSERVED);
	}
}

/* ---- workloads that end before the run ---- */

/* Returns from when on the reads and the writes of @workload were served in @w, or HISTORY_NONE. */
static int64_t served_from(const struct history *h, const struct timing *t,
			   const struct goodput_bins *b, size_t workload, struct window w)
{
	struct bounded_time x = TIME_NONE;

	w = window__intersect(w, timing__active(h, t, workload));
	for (size_t i = 2 * workload; i < 2 * workload + 2; i++)
		if (b->v[i].bins && window__length(w) >= TAIL_MIN_NS)
			time__raise(&x, cusum__recovery(h, t, b, i, w, w.end_ns == t->end_ns));
	return recovery__is_complete(x) ? w.start_ns + x.ns : HISTORY_NONE;
}

/* Returns when another workload showed the recovery of @workload's service, from heal @k on. */
static int64_t recovery_seen_by_other(const struct history *h, const struct timing *t,
				      const struct goodput_bins *b, size_t workload, size_t k)
{
	const struct window later = {h->workloads[workload].active.end_ns, t->end_ns};
	int64_t first = HISTORY_NONE;

	for (; k < t->faults.n && first == HISTORY_NONE; k++)
		for (size_t i = 0; i < h->n_workloads; i++) {
			const struct window w = window__intersect(after_fault(t, k), later);
			int64_t at;

			if (!stages__same_service(&h->workloads[workload], &h->workloads[i]))
				continue;
			at = served_from(h, t, b, i, w);
			if (at != HISTORY_NONE && (first == HISTORY_NONE || at < first))
				first = at;
		}
	return first;
}

/* Decides what it means that series @i stopped early. Clears its @down_ns if it has recovered. */
static void check_early_stop(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct window active = timing__active(h, t, i / 2);
	struct goodput_series *s = &b->v[i];
	struct window fault, tail;
	int64_t recovered_ns;
	size_t k = 0;
	bool went_on;

	while (k + 1 < t->faults.n && t->faults.v[k + 1].start_ns < active.end_ns)
		k++;
	fault = t->faults.v[k];
	tail = window__intersect(active, (struct window){fault.start_ns, t->end_ns});
	if (s->unrecovered.ns == HISTORY_NEVER || lasts_to_the_end(h, t, fault))
		return;
	/* The workload did not end, but its record did, which is a reason of its own. */
	if (active.end_ns == timing__record_end(t, i / 2)) {
		if (s->down_ns || active.end_ns - fault.end_ns < TAIL_MIN_NS || k + 1 < t->faults.n)
			record_recovery(r, i, time__open(0), fault.end_ns, RECOVERY_OBSERVED);
		return;
	}
	/* analyze_heal() has judged a workload that went on for long enough after the heal, and sent requests. */
	went_on = active.end_ns - fault.end_ns >= TAIL_MIN_NS &&
		  goodput_bins__sum(b, s, (struct window){fault.end_ns, active.end_ns}).due > 0;
	if (s->down_ns < TAIL_MIN_NS && (went_on || !ends_failing(h, t, b, i, tail)))
		return;
	recovered_ns = recovery_seen_by_other(h, t, b, i / 2, k);
	if (recovered_ns == HISTORY_NONE) {
		r->unfinished = (int)(i / 2);
		r->low_rate = false;
		record_recovery(r, i, time__open(0), fault.end_ns, RECOVERY_OBSERVED);
		return;
	}
	s->down_ns = 0;
	if (went_on && recovered_ns < after_fault(t, k).end_ns)
		record_recovery(r, i, time__exact(recovered_ns - fault.end_ns), fault.end_ns,
				RECOVERY_WORKLOAD_ENDED);
}

/* A closed loop without a baseline succeeds however slow the service is, so it needs that of an earlier stage. */
static void check_later_stage(const struct history *h, const struct timing *t,
			      const struct goodput_bins *b, size_t workload, struct recovery *r)
{
	const struct window active = timing__active(h, t, workload);
	const int64_t end_ns = timing__load_end(h, t, workload);
	const double per_s = closed_loop__inherited_rate(h, t, b, workload);

	for (size_t k = 0; k < t->faults.n && per_s > 0; k++) {
		const int64_t heal_ns = t->faults.v[k].end_ns;
		const struct window w = window__intersect(after_fault(t, k),
							  (struct window){active.start_ns, end_ns});
		const int64_t until_ns = closed_loop__slow_until(b, workload, per_s, w);

		if (until_ns == HISTORY_NONE)
			continue;
		if (until_ns < w.end_ns) {
			record_recovery(r, 2 * workload, time__between(0, until_ns - heal_ns),
					heal_ns, RECOVERY_OBSERVED);
		} else if (w.end_ns < end_ns) {
			record_recovery(r, 2 * workload, time__at_least(0), heal_ns,
					RECOVERY_NEXT_FAULT);
		} else {
			r->degraded = "a closed loop that began later had a low goodput";
			record_recovery(r, 2 * workload, time__open(0), heal_ns, RECOVERY_OBSERVED);
		}
	}
}

/* Returns whether the success ratio of @after is below that of a recovery, beyond chance. */
static bool is_worse(struct goodput_sums before, struct goodput_sums after)
{
	const double p = fmin(1, (before.served + after.served) / (before.due + after.due));

	return RECOVERED * before.served / before.due - after.served / after.due >
	       SIGNIFICANT * sqrt(p * (1 - p) * (1 / before.due + 1 / after.due));
}

/*
 * Returns whether series @i is served at the end of @rest, which follows a heal, and no worse than
 * under the background faults alone. So it is if a server stays dead and an operator acts.
 */
static bool is_as_under_background(const struct history *h, const struct timing *t,
				   const struct goodput_bins *b, size_t i, struct window rest)
{
	const struct window late = {rest.end_ns - window__length(rest) / 2, rest.end_ns};
	const struct goodput_sums after = goodput_bins__sum(b, &b->v[i], late);

	for (size_t k = 0; k < t->n_inner_heals && after.due && after.served; k++) {
		const struct inner_heal *x = &t->inner_heals[k];
		struct window w = window__intersect(x->before, timing__active(h, t, i / 2));

		if (x->after.start_ns != rest.start_ns || window__length(w) < HEALTHY_NS ||
		    !goodput_bins__sum(b, &b->v[i], w).due)
			continue;
		/* That time may begin with a failover, so each later half of it counts too. */
		for (; window__length(w) >= HEALTHY_NS; w.start_ns += window__length(w) / 2) {
			const struct goodput_sums before = goodput_bins__sum(b, &b->v[i], w);

			if (before.due && is_worse(before, after))
				return false;
		}
		return true;
	}
	return false;
}

/* Returns the latest end of a fault up to @until_ns that is not the end of the run, or HISTORY_NONE. */
static int64_t last_heal(const struct history *h, const struct timing *t, int64_t until_ns)
{
	int64_t heal_ns = HISTORY_NONE;

	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		for (const struct window *w = f->actual.v; w && w < f->actual.v + f->actual.n; w++)
			if (window__exists(*w) && !lasts_to_the_end(h, t, *w) &&
			    w->end_ns <= until_ns)
				heal_ns = MAX(heal_ns, w->end_ns);
	return heal_ns;
}

/* Returns whether series @i was back in @w, which begins at a heal, at its baseline or at its goodput under the background. */
static bool has_recovered_in(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct window w)
{
	for (const struct inner_heal *x = t->inner_heals;
	     x && x < t->inner_heals + t->n_inner_heals; x++) {
		const struct window before =
			window__intersect(x->before, timing__active(h, t, i / 2));

		if (x->after.start_ns == w.start_ns && window__length(before) >= HEALTHY_NS &&
		    recovery__is_complete(cusum__recovery_under(h, t, b, i, before, w)))
			return true;
	}
	return recovery__is_complete(cusum__recovery(h, t, b, i, w, false));
}

/*
 * Returns whether the last window of @f explains that series @i has a low goodput at the end of the run. It
 * had recovered from all other faults before. Unless @f is among timing.onsets, goodput must also have fallen at once.
 */
static bool explains_end(const struct history *h, const struct timing *t,
			 const struct goodput_bins *b, size_t i, const struct history_fault *f,
			 int64_t heal_ns)
{
	const struct window w = f->actual.v[f->actual.n - 1];
	/* The requests that were in flight at its start may have failed because of it. */
	const struct window at_once = {w.start_ns - b->v[i].usual_ns,
				       MIN(w.start_ns + AT_ONCE_NS, t->end_ns)};
	struct goodput_sums x;

	if (!lasts_to_the_end(h, t, w) || w.start_ns < heal_ns ||
	    !has_recovered_in(h, t, b, i, (struct window){heal_ns, w.start_ns}))
		return false;
	if (t->is_onset[f - h->faults] || goodput_bins__has_failures(b, i, at_once))
		return true;
	x = goodput_bins__sum(b, &b->v[i], (struct window){w.start_ns, at_once.end_ns});
	/* That a delay slows a closed loop down explains no later failure. */
	return RECOVERED_CLOSED * x.due - x.served > LIMIT_REQUESTS &&
	       !goodput_bins__has_failures(b, i, (struct window){w.start_ns, t->end_ns});
}

/*
 * If series @i is failing under the faults that last until the end of the run, its recovery time is only
 * a lower bound. Unless one of them explains that, nothing shows that it has survived the earlier faults.
 */
static void check_final_faults(const struct history *h, const struct timing *t,
			       const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const int64_t heal_ns = last_heal(h, t, INT64_MAX);
	const struct window active = timing__active(h, t, i / 2);
	const struct window rest = window__intersect((struct window){heal_ns, t->end_ns}, active);
	const struct history_fault *cause = NULL;
	struct window tail = rest;

	if (heal_ns == HISTORY_NONE || r->time.ns == HISTORY_NEVER ||
	    !lasts_to_the_end(h, t, t->faults.v[t->faults.n - 1]))
		return;
	/* Brief faults may follow each other until the end, so that the last heal is too late to tell. */
	while (window__length(tail) < RECOVERY_NEVER_NS) {
		const int64_t earlier_ns = last_heal(h, t, tail.start_ns - 1);

		if (earlier_ns < active.start_ns || earlier_ns == HISTORY_NONE)
			break;
		tail.start_ns = earlier_ns;
	}
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults && !cause; f++)
		if (f->actual.n && explains_end(h, t, b, i, f, heal_ns))
			cause = f;
	r->hit_by_last_fault[i / 2] |= cause && !t->is_onset[cause - h->faults];
	if (window__length(tail) < DOWN_MIN_NS || !ends_failing(h, t, b, i, tail))
		return;
	if (cause && !r->time.open)
		r->unhealed = cause;
	if (cause)
		record_recovery(r, i, time__open(0), r->heal_ns, RECOVERY_OBSERVED);
	else if (!is_as_under_background(h, t, b, i, rest))
		record_masked(r, i, heal_ns, true);
}

/* Returns whether series @i is back at its baseline although the last fault never ends, which is as good as after a heal. */
static bool recovers_under_final_fault(const struct history *h, const struct timing *t,
				       const struct goodput_bins *b, size_t i)
{
	const struct history_workload *load = &h->workloads[i / 2];
	const struct window last = t->faults.v[t->faults.n - 1];
	const struct window w = {MAX(last.start_ns, last_heal(h, t, INT64_MAX)),
				 MIN(t->end_ns, b->v[i].load_end_ns)};

	/* The requests for a server that is gone are not in the bins, and it may be the one that was failing. */
	for (size_t k = 0; k < load->nodes.n; k++)
		if (permanent_kill__time(h, i / 2, load->nodes.v[k]) != INT64_MAX)
			return false;
	return lasts_to_the_end(h, t, last) && window__length(w) >= RECOVERY_NEVER_NS &&
	       recovery__is_complete(cusum__recovery(h, t, b, i, w, true));
}

/* ---- other reasons to doubt a recovery ---- */

static void check_permanent_kill(const struct history *h, const struct timing *t,
				 const struct outcomes *x, size_t series, struct recovery *r)
{
	if (r->time.ns == HISTORY_NEVER || !permanent_kill__ends_failing(h, t, x, series))
		return;
	r->failing_after_kill = (int)series;
	r->unhealed = NULL;
	record_recovery(r, series, time__open(0), r->heal_ns, RECOVERY_OBSERVED);
}

/*
 * A command reports only the requests that have ended, so all of them may succeed while most of its
 * clients hang. Its rate shows that, but a command may also lower its load on purpose, so the
 * recovery is only unknown. Tests differ too much in length to have a rate.
 */
static void check_command_rate(const struct history *h, const struct timing *t,
			       const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct window active = timing__active(h, t, i / 2);
	struct window after;
	size_t k = 0;

	while (k + 1 < t->faults.n && t->faults.v[k + 1].end_ns <= active.end_ns - RATE_WINDOW_NS)
		k++;
	after = window__intersect(active, after_fault(t, k));
	if (!command_rate__stays_low(h, t, b, i, after))
		return;
	r->unfinished = (int)(i / 2);
	r->low_rate = true;
	record_recovery(r, i, time__open(0), after.start_ns, RECOVERY_OBSERVED);
	/* The requests in flight at the heal can explain a shorter time, so it is no lower bound. */
	if (r->time.ns < DOWN_MIN_NS)
		r->time.ns = r->by_workload[i / 2].ns = 0;
}

static bool has_final_reads(const struct history_workload *w)
{
	const char *check = w->check ?: "none";

	return strcmp(check, "none") != 0 && strcmp(check, "session") != 0 &&
	       strcmp(check, "lock") != 0;
}

/*
 * Plain requests that all stop before the last heal say nothing about it, whatever earlier heals have
 * shown. With final reads, a command or a probe, the user has chosen other evidence.
 */
static void check_last_heal(const struct history *h, const struct timing *t, struct recovery *r)
{
	struct window last;
	size_t latest = 0;

	if (!t->faults.n || !h->n_workloads || h->n_probes || h->n_roles || r->unfinished >= 0 ||
	    r->time.ns == HISTORY_NEVER)
		return;
	last = t->faults.v[t->faults.n - 1];
	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct history_workload *w = &h->workloads[i];

		if (w->command.exists || has_final_reads(w) || w->active.end_ns > last.end_ns)
			return;
		latest = w->active.end_ns > h->workloads[latest].active.end_ns ? i : latest;
	}
	if (lasts_to_the_end(h, t, last))
		return;
	r->unfinished = (int)latest;
	r->before_heal = true;
	record_recovery(r, 2 * latest, time__open(0), last.end_ns, RECOVERY_OBSERVED);
}

/*
 * A closed loop can lose most of its goodput without a failure, after its recovery has become final.
 * That may be a late effect of the fault, or one of the load, so the recovery is only unknown.
 */
static void check_late_slowdown(const struct history *h, const struct timing *t,
				const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const int64_t end_ns = MIN(b->v[i].load_end_ns, t->end_ns);
	const int64_t heal_ns = t->faults.v[t->faults.n - 1].end_ns;

	if (!h->workloads[i / 2].closed || !recovery__is_complete(r->time) ||
	    end_ns - FINAL_NS < heal_ns || !closed_loop__ends_slow(h, b, i, end_ns))
		return;
	r->degraded = "a closed loop ended with slow responses and a low goodput";
	record_recovery(r, i, time__open(0), heal_ns, RECOVERY_OBSERVED);
}

/* A command may go on after the timeline, and then show that its recovery did not last. */
static void check_after_end(const struct history *h, const struct timing *t,
			    const struct outcomes *x, size_t i, struct recovery *r)
{
	const int64_t heal_ns = t->faults.v[t->faults.n - 1].end_ns;
	struct error_count before = {0}, late = {0};

	if (timing__reported_end(h, t, i / 2) == t->end_ns || !recovery__is_complete(r->time))
		return;
	for (size_t k = 0; k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);
		struct error_count *c = o.return_ns < t->first_fault_ns ? &before : &late;

		if (request__series(&o) != i || (c == &late && o.scheduled_ns < t->end_ns) ||
		    o.scheduled_ns > heal_ns + r->time.ns + EFFECT_MAX_NS)
			continue;
		c->n++;
		c->failed += x->result[k] == REQUEST_FAILED;
	}
	if (late.failed <= (1 - RECOVERED) * late.n || fisher__test(late, before) > 0.001)
		return;
	r->degraded = "the requests of a command failed after the `duration` of the run";
	record_recovery(r, i, time__open(0), heal_ns, RECOVERY_OBSERVED);
}

/* ---- requests that are rejected without an error ---- */

/* The service may be right to reject them, as when a quota is used up, so this is not "never". */
static void record_rejecting(struct recovery *r, const struct rejections *x, size_t series,
			     int64_t heal_ns, int64_t ns)
{
	r->degraded = x->shed	    ? "the service still shed many requests of a workload"
		      : x->lease_ns ? "a lock was still refused"
				    : "many writes of a workload still got a conflict";
	record_recovery(r, series, time__open(ns), heal_ns, RECOVERY_OBSERVED);
}

/* Servers let the lease of a client that a fault has cut off run for up to twice its time. */
static bool may_await_lease(const struct rejections *x, struct window since_heal)
{
	return window__length(since_heal) / 2 < x->lease_ns;
}

static void check_rejections_after(const struct timing *t, const struct goodput_bins *b, size_t i,
				   size_t k, struct recovery *r)
{
	const struct goodput_series *s = &b->v[i];
	const struct rejections *x = &s->rejections;
	const struct window w =
		window__intersect(after_fault(t, k), (struct window){0, s->load_end_ns});
	const struct window low = {w.start_ns, rejections__end(x, w, FINAL_NS)};
	const int64_t ns = window__length(low), certain_ns = x->rough ? 0 : ns;

	if (!ns && k + 1 == t->faults.n &&
	    rejections__may_be_unusual(
		    x, (struct window){w.start_ns, MIN(w.end_ns, w.start_ns + FINAL_NS)}) &&
	    !may_await_lease(x, w)) {
		r->may_reject = true;
		record_recovery(r, i, time__at_least(0), w.start_ns, RECOVERY_OBSERVED);
	}
	if (!ns)
		return;
	r->may_reject |= x->rough;
	if (rejections__have_ceased(x, low, w.end_ns))
		record_recovery(r, i,
				x->rough ? time__between(0, ns)
					 : demand__until_next(s->demand, w.start_ns, low.end_ns),
				w.start_ns, RECOVERY_OBSERVED);
	else if (k + 1 < t->faults.n)
		record_recovery(r, i, time__at_least(certain_ns), w.start_ns, RECOVERY_NEXT_FAULT);
	else
		record_rejecting(r, x, i, w.start_ns, certain_ns);
}

/* An expected status such as 429 is no error, nor is a conflict. But far more of them are no recovery. */
static void check_rejections(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct recovery *r)
{
	const struct rejections *x = &b->v[i].rejections;
	const int64_t end_ns = MIN(b->v[i].load_end_ns, t->end_ns);
	const struct window last = timing__last_healed(t, end_ns);
	const size_t n_healed = windows__after(&t->foreground, last.start_ns);
	int64_t heal_ns;

	if (r->time.ns == HISTORY_NEVER)
		return;
	for (size_t k = 0; k < t->faults.n; k++)
		check_rejections_after(t, b, i, k, r);
	if (!n_healed)
		return;
	heal_ns = t->foreground.v[n_healed - 1].end_ns;
	/* A baseline may be little better, but without any goodput nothing shows a recovery. */
	if (!r->degraded && !h->workloads[i / 2].wants_rejections &&
	    rejections__are_all_shed(x, (struct window){heal_ns, end_ns})) {
		record_rejecting(r, x, i, heal_ns, 0);
		r->degraded = "the service shed all requests of a workload";
	}
	/* This finds a late relapse, and what lasts under a background fault. */
	if (may_await_lease(x, (struct window){heal_ns, last.end_ns}))
		return;
	if (rejections__are_unusual(x, last) &&
	    !rejections__have_ceased(
		    x, (struct window){last.start_ns, rejections__end(x, last, FINAL_NS)},
		    last.end_ns) &&
	    rejections__are_unusual(
		    x, (struct window){MIN(last.start_ns, last.end_ns - 2 * x->lease_ns), end_ns}))
		record_rejecting(r, x, i, r->heal_ns, 0);
}

void recovery__compute(const struct history *h, const struct timing *t, const struct writes *w,
		       const struct outcomes *x, const struct demands *d, struct recovery *ret)
{
	_cleanup_(goodput_bins__free) struct goodput_bins b = {0};

	*ret = (struct recovery){.time = TIME_NONE,
				 .unfinished = -1,
				 .failing_after_kill = -1,
				 .masked_ns = HISTORY_NONE};
	ret->effect_end_ns = xcalloc(t->faults.n + 1, sizeof(*ret->effect_end_ns));
	ret->by_workload = xcalloc(h->n_workloads + 1, sizeof(*ret->by_workload));
	ret->hit_by_last_fault = xcalloc(h->n_workloads + 1, sizeof(*ret->hit_by_last_fault));
	for (size_t i = 0; i < h->n_workloads; i++)
		ret->by_workload[i] = ret->time;
	if (t->faults.n && t->end_ns > 0)
		goodput_bins__fill(h, t, w, x, d, &b);
	ret->omits_killed = b.omits_killed;
	for (size_t k = 0; k < t->faults.n; k++)
		analyze_heal(h, t, &b, k, ret);
	for (size_t k = 0; k < t->n_inner_heals; k++)
		analyze_inner_heal(h, t, &b, &t->inner_heals[k], ret);
	for (size_t k = 0; k < t->overlapped_heals.n; k++)
		check_overlapped_heal(h, t, &b, t->overlapped_heals.v[k], ret);
	for (size_t i = 0; i < b.n; i++) {
		if (b.v[i].bins && recovery__stops_early(h, t, i / 2))
			check_early_stop(h, t, &b, i, ret);
		if (b.v[i].bins && ret->unfinished < 0)
			check_command_rate(h, t, &b, i, ret);
		if (b.v[i].rejections.bins)
			check_rejections(h, t, &b, i, ret);
		if (b.v[i].down_ns && recovers_under_final_fault(h, t, &b, i))
			b.v[i].down_ns = 0;
		if (b.v[i].down_ns > ret->down_ns)
			ret->down_ns = b.v[i].down_ns;
		if (b.v[i].down_ns >= TAIL_MIN_NS)
			record_recovery(ret, i, b.v[i].unrecovered, HISTORY_NONE,
					RECOVERY_OBSERVED);
	}
	for (size_t i = 0; i < b.n; i++) {
		if (!b.v[i].bins)
			continue;
		ret->censored_baseline |= x->series[i].censored;
		check_final_faults(h, t, &b, i, ret);
		check_late_slowdown(h, t, &b, i, ret);
		check_after_end(h, t, x, i, ret);
	}
	for (size_t i = 0; i < b.n / 2; i++)
		check_later_stage(h, t, &b, i, ret);
	check_last_heal(h, t, ret);
	for (size_t i = 0; i < b.n && ret->failing_after_kill < 0; i++)
		check_permanent_kill(h, t, x, i, ret);
}

void recovery__allow_for(struct recovery *r, const struct recovery *other, size_t n_workloads)
{
	const int64_t heal_ns = other->heal_ns == HISTORY_NONE ? r->heal_ns : other->heal_ns;

	for (size_t w = 0; w < n_workloads && r->time.ns != HISTORY_NEVER && !other->unhealed;
	     w++) {
		const struct bounded_time x = other->by_workload[w];

		if (x.ns == HISTORY_NONE)
			continue;
		if (!recovery__is_complete(x))
			record_masked(r, 2 * w, heal_ns, true);
		else if (time__low(x) > MAX(time__high(r->time), 0) + IDLE_NS)
			record_recovery(r, 2 * w, time__between(0, time__high(x)), heal_ns,
					RECOVERY_OBSERVED);
	}
}

void recovery__free(struct recovery *r)
{
	free(r->by_workload);
	free(r->hit_by_last_fault);
	free(r->effect_end_ns);
}

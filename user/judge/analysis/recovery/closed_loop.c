// SPDX-License-Identifier: GPL-2.0-only
/*
 * closed_loop.c: a closed loop with slow responses has too few of them for the cumulative sum, so a
 * single slow one would count as an outage. This compares its response times with the baseline directly.
 */
#include "judge/analysis/recovery/closed_loop.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/workload/stages.h"
#include "lib/algo/binary_search.h"
#include "lib/compare.h"

#include <math.h>
#include <sys/param.h>

#define SPARSE_PER_S 100
/* With f degrees of freedom, Student's t needs about 1 + STUDENT / f times as many. */
#define STUDENT 3

/* Of the weights of requests (outcomes__weight()). */
struct weight_sums {
	double n, sum, squares;
};

static void weight_sums__add(struct weight_sums *s, double weight)
{
	s->n++;
	s->sum += weight;
	s->squares += weight * weight;
}

/* Returns the sum of the squared deviations from the mean, relative to the mean. */
static double relative_spread(const struct weight_sums *s)
{
	return s->n ? fmax(0, s->squares * s->n * s->n / (s->sum * s->sum) - s->n) : 0;
}

/* Returns whether @after is below the goodput of a recovery by more than chance explains. */
static bool is_slower(const struct weight_sums *before, const struct weight_sums *after)
{
	const double freedom = before->n + after->n - 2;
	double variance;

	if (!before->n || freedom < 1)
		return false;
	variance = (relative_spread(before) + relative_spread(after)) / freedom;
	return log(RECOVERED_CLOSED * after->sum / after->n) >
	       SIGNIFICANT * (1 + STUDENT / freedom) *
		       sqrt(variance / before->n + variance / after->n);
}

struct sparse_series {
	struct weight_sums before, after; /* the baseline; those due after the heal */
	struct weight_sums late;	  /* those of @after that were due in its second half */
	int64_t failed_ns;		  /* when the last failure of those ended, or the heal */
	int64_t in_flight_ns;		  /* the same for the requests in flight at the heal too */
	/* How long after the heal that was, beyond what the backoff of TCP explains. */
	int64_t overdue_ns;
	int64_t outlier_ns; /* when the last response of goodput_series__is_outlier() arrived, or the heal */
	bool stuck; /* a request has held its client for all of the last 5 s */
};

/* The next retransmission may come as long after the heal as the request has waited before it. */
static void add_in_flight(struct sparse_series *s, const struct history_op *o, bool served,
			  int64_t heal_ns)
{
	const int64_t ns = o->return_ns - heal_ns - (served ? heal_ns - o->scheduled_ns : 0);

	s->in_flight_ns = o->return_ns;
	s->overdue_ns = ns > s->overdue_ns ? ns : s->overdue_ns;
}

static struct sparse_series sum_up(const struct history *h, const struct goodput_bins *b,
				   size_t series, struct window w, bool last)
{
	struct sparse_series s = {
		.failed_ns = w.start_ns, .in_flight_ns = w.start_ns, .outlier_ns = w.start_ns};
	const int64_t stop_ns = CLAMP(b->v[series].load_end_ns, w.start_ns, w.end_ns);

	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const enum request_result result = b->outcomes->result[i];
		const bool served = result == REQUEST_SUCCEEDED &&
				    (!b->writes->op_lost[i] ||
				     o.return_ns <= b->outcomes->series[series].baseline_end_ns);

		if (request__series(&o) != series || result == REQUEST_REPLICA_REFUSED ||
		    result == REQUEST_STALLED || o.scheduled_ns >= w.end_ns ||
		    outcomes__is_cold(b->outcomes, &o))
			continue;
		/* The next fault has hit it. */
		if (!last && o.return_ns >= w.end_ns &&
		    o.scheduled_ns > w.end_ns - window__length(w) / 2)
			continue;
		if (served && o.return_ns <= b->outcomes->series[series].baseline_end_ns)
			weight_sums__add(&s.before, outcomes__weight(b->outcomes, &o));
		else if (served && o.scheduled_ns >= w.start_ns)
			weight_sums__add(&s.after, outcomes__weight(b->outcomes, &o));
		else if (o.return_ns > w.start_ns)
			add_in_flight(&s, &o, served, w.start_ns);
		if (served && o.scheduled_ns >= w.start_ns + window__length(w) / 2)
			weight_sums__add(&s.late, outcomes__weight(b->outcomes, &o));
		if (!served && o.scheduled_ns >= w.start_ns)
			s.failed_ns = o.return_ns;
		if (o.scheduled_ns >= w.start_ns &&
		    o.scheduled_ns < MAX(s.in_flight_ns, s.outlier_ns) + FINAL_NS &&
		    goodput_series__is_outlier(&b->v[series], &o))
			s.outlier_ns = o.return_ns;
		s.stuck |= last && o.scheduled_ns >= w.start_ns &&
			   o.scheduled_ns <= stop_ns - RECOVERY_NEVER_NS &&
			   o.return_ns >= stop_ns &&
			   (o.return_ns - o.scheduled_ns) / STUCK_FACTOR >
				   b->v[series].max_in_flight_ns;
	}
	return s;
}

/* Returns within what time from the start of @w goodput was last below half, which the mean of all of @w can hide. */
static int64_t low_goodput_bound(const struct history *h, const struct goodput_bins *b, size_t i,
				 struct window w)
{
	int64_t bound_ns = 0;

	for (int64_t ns = INTERVAL_MIN_NS;
	     ns < window__length(w) && (ns < FINAL_NS || ns == bound_ns); ns *= 2) {
		const struct sparse_series s =
			sum_up(h, b, i, (struct window){w.start_ns, w.start_ns + ns}, true);

		if (s.after.n > LIMIT_REQUESTS && s.after.sum > 2 * s.after.n)
			bound_ns = 2 * ns;
	}
	return MIN(bound_ns, window__length(w));
}

/*
 * Rechecks @x, which says that the service did not recover after a heal. If nothing failed
 * in the second half of @w, the service has recovered if it is as fast as before, and has not if it
 * is significantly slower. In between, there are too few requests to tell.
 */
static struct bounded_time review_sparse(const struct history *h, const struct timing *t,
					 const struct goodput_bins *b, size_t i, struct window w,
					 bool last, struct bounded_time x)
{
	const int64_t active_ns = window__length(timing__active(h, t, i / 2));
	struct sparse_series s;
	int64_t ns;

	if (b->v[i].all * NS_PER_S > SPARSE_PER_S * (double)active_ns)
		return x;
	s = sum_up(h, b, i, w, last);
	ns = s.in_flight_ns - w.start_ns;
	if (s.failed_ns - w.start_ns > window__length(w) / 2 ||
	    (ns > window__length(w) / 2 &&
	     s.in_flight_ns + DOWN_MIN_NS > MIN(w.end_ns, b->v[i].load_end_ns) &&
	     s.overdue_ns / SLOWEST_FACTOR > b->v[i].max_in_flight_ns))
		return x;
	/* A good start must not hide a relapse. */
	if (s.stuck || (s.late.n && is_slower(&s.before, &s.late)))
		return x;
	if (s.after.n && RECOVERED_CLOSED * s.after.sum <= s.after.n) {
		x = demand__until_next(b->v[i].demand, w.start_ns, s.in_flight_ns);
		time__raise(&x, time__between(0, MAX(s.outlier_ns - w.start_ns,
						     low_goodput_bound(h, b, i, w))));
		return x;
	}
	if (s.after.n ? is_slower(&s.before, &s.after) : x.ns != HISTORY_NEVER)
		return x;
	return time__open(ns < window__length(w) ? ns : window__length(w));
}

/* Returns whether the @usual response times vary enough to explain those of @x. */
static bool is_within_spread(const struct weight_sums *usual, const struct weight_sums *x)
{
	double noise;

	if (usual->n < 2 || !x->n)
		return false;
	noise = SIGNIFICANT *
		sqrt(relative_spread(usual) / (usual->n - 1) * (1 / usual->n + 1 / x->n));
	/* A short baseline lacks the tail, so it shows too little noise. */
	return log(x->sum / x->n) < noise + fmin(noise, -log(RECOVERED_CLOSED));
}

/*
 * Rechecks @x, the time that a closed loop took to recover from the heal at the start of @w. A few
 * responses from the tail of the usual distribution lower its goodput for a while. If they explain that
 * time, only the failures and the requests in flight at the heal are certain.
 */
static struct bounded_time review_spread(const struct history *h, const struct goodput_bins *b,
					 size_t i, struct window w, struct bounded_time x)
{
	struct sparse_series s;

	if (!recovery__is_complete(x) || x.at_least || x.ns < DOWN_MIN_NS)
		return x;
	w.end_ns = w.start_ns + x.ns;
	s = sum_up(h, b, i, w, true);
	if (s.outlier_ns > w.start_ns || !is_within_spread(&s.before, &s.after))
		return x;
	x.under_ns = MAX(x.under_ns, w.end_ns - s.in_flight_ns);
	x.at_most = time__is_coarse(time__low(x), x.ns);
	return x;
}

/*
 * Rechecks the recovery @x of a closed loop. With few clients, long think times let the deficit fall for a
 * while although all responses are still slow. So the range of @x extends until the cumulative sum
 * of their weights last rose, if they were significantly slower up to then, and in any case over
 * the slow responses that continue a slowdown without a break.
 */
static struct bounded_time review_slow_tail(const struct history *h, const struct goodput_bins *b,
					    size_t series, struct window w, struct bounded_time x)
{
	struct weight_sums after = {0}, slow = {0}, before;
	bool all_late = x.ns >= DOWN_MIN_NS;
	int64_t from_ns, until_ns;

	if (!recovery__is_complete(x) || x.at_least)
		return x;
	from_ns = until_ns = w.start_ns + x.ns;
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < from_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > MIN(w.end_ns, until_ns + FINAL_NS))
			break;
		if (request__series(&o) != series || o.scheduled_ns < from_ns ||
		    b->outcomes->result[i] != REQUEST_SUCCEEDED)
			continue;
		all_late &= outcomes__is_late(b->outcomes, &o) &&
			    RECOVERED_CLOSED * outcomes__weight(b->outcomes, &o) > 1;
		if (all_late)
			x.over_ns = MAX(x.over_ns, o.return_ns - from_ns);
		weight_sums__add(&after, outcomes__weight(b->outcomes, &o));
		if (RECOVERED_CLOSED * (after.sum - slow.sum) <= after.n - slow.n)
			continue;
		slow = after;
		until_ns = o.return_ns;
	}
	if (slow.n < LIMIT_REQUESTS || until_ns - from_ns < INTERVAL_MIN_NS)
		return x;
	before = sum_up(h, b, series, w, true).before;
	if (is_slower(&before, &slow))
		x.over_ns = MAX(x.over_ns, until_ns - from_ns);
	return x;
}

/* A closed loop slows down if the service accepts the requests that it used to reject at once. */
static struct bounded_time review_rejections(const struct goodput_bins *b, size_t i,
					     struct window seen, struct bounded_time x)
{
	const struct window w = window__intersect(seen, (struct window){0, b->v[i].load_end_ns});
	const int64_t ns = window__length(w) / TREND_PARTS;

	if (recovery__is_complete(x) || ns < DOWN_MIN_NS)
		return x;
	/* The burst of a full token bucket can hide a stall in one part, so the bound includes the first that is tested. */
	for (int64_t k = 1; k < TREND_PARTS; k++) {
		const struct window part = {w.start_ns + k * ns, w.start_ns + (k + 1) * ns};

		if (!rejections__have_become_goodput(&b->v[i].rejections, part) ||
		    goodput_bins__has_failures(b, i, part))
			return x;
	}
	return time__between(0, 2 * ns);
}

struct bounded_time closed_loop__review(const struct history *h, const struct timing *t,
					const struct goodput_bins *b, size_t i, struct window w,
					bool last, struct bounded_time x)
{
	x = review_spread(h, b, i, w, x);
	if ((last || window__length(w) >= INTERVAL_MIN_NS) && !recovery__is_complete(x))
		x = review_sparse(h, t, b, i, w, last, x);
	return review_slow_tail(h, b, i, w, review_rejections(b, i, w, x));
}

/*
 * Returns the weight of a request of the closed loop @series at @t_ns, by the least-squares line through
 * those of its baseline; or 0 unless they rose significantly.
 */
static double extrapolate_weight(const struct history *h, const struct goodput_bins *b,
				 size_t series, int64_t t_ns)
{
	const int64_t start_ns = b->outcomes->series[series].baseline_start_ns;
	double n = 0, x = 0, y = 0, xx = 0, xy = 0, yy = 0;
	struct history_op o;

	for (size_t at = 0; baseline__next(h, b->outcomes, series, &at, &o);) {
		const double ns = (double)(o.return_ns - start_ns),
			     weight = outcomes__weight(b->outcomes, &o);

		if (ns < 0)
			continue;
		n++;
		x += ns;
		y += weight;
		xx += ns * ns;
		xy += ns * weight;
		yy += weight * weight;
	}
	if (n < RATE_REQUESTS)
		return 0;
	xx -= x * x / n;
	xy -= x * y / n;
	yy -= y * y / n;
	/* This is the t-test of the slope. */
	if (xy <= 0 || xy * xy * (n - 2) < SIGNIFICANT * SIGNIFICANT * (xx * yy - xy * xy))
		return 0;
	return y / n + xy / xx * ((double)(t_ns - start_ns) - x / n);
}

bool closed_loop__follows_trend(const struct history *h, const struct goodput_bins *b, size_t i,
				struct window seen)
{
	const int64_t quarter_ns = window__length(seen) / 4;
	const struct window half = {seen.end_ns - 2 * quarter_ns, seen.end_ns};
	struct sparse_series x;
	double expected, rise, mean, noise;

	if (goodput_bins__has_failures(b, i, half))
		return false;
	x = sum_up(h, b, i, half, true);
	expected = extrapolate_weight(h, b, i, seen.end_ns - quarter_ns);
	rise = extrapolate_weight(h, b, i, seen.end_ns - quarter_ns / 2) - expected;
	if (x.stuck || !x.late.n)
		return false;
	mean = x.after.sum / x.after.n;
	noise = SIGNIFICANT * mean * sqrt(relative_spread(&x.after)) / x.after.n;
	/* Data grow more slowly as the service does, so a fifth of the rise suffices. */
	return RECOVERED_CLOSED * mean < expected &&
	       x.late.sum / x.late.n - mean + noise > rise / 5;
}

/* A busy host adds less than this to the mean response time. */
#define SLOWDOWN_MIN_NS (20 * NS_PER_MS)

bool closed_loop__ends_slow(const struct history *h, const struct goodput_bins *b, size_t i,
			    int64_t end_ns)
{
	const struct request_series *series = &b->outcomes->series[i];
	const struct window last = {end_ns - RECOVERY_NEVER_NS, end_ns};

	if (series->censored || b->v[i].rejections.bins ||
	    workload__mean_latency_ns(h, i / 2, last) < series->response_ns + SLOWDOWN_MIN_NS)
		return false;
	/* Each half must show it, so that one pause does not. */
	for (int64_t ns = last.start_ns; ns < end_ns; ns += RECOVERY_NEVER_NS / 2) {
		const struct sparse_series s =
			sum_up(h, b, i, (struct window){ns, ns + RECOVERY_NEVER_NS / 2}, true);

		if (!s.after.n || !is_slower(&s.before, &s.after))
			return false;
	}
	return true;
}

/* Returns the reads and the writes of @workload that were served in @w. */
static double count_served(const struct goodput_bins *b, size_t workload, struct window w)
{
	double n = 0;

	for (size_t i = 2 * workload; i < 2 * workload + 2; i++)
		n += b->v[i].bins ? goodput_bins__sum(b, &b->v[i], w).served : 0;
	return n;
}

double closed_loop__inherited_rate(const struct history *h, const struct timing *t,
				   const struct goodput_bins *b, size_t workload)
{
	const struct history_workload *own = &h->workloads[workload];
	struct window baseline;
	const int k = stages__baseline(h, t, workload, &baseline);
	double cycle_ns;

	if (k < 0 || !own->closed)
		return 0;
	cycle_ns = workload__mean_latency_ns(h, (size_t)k, baseline) +
		   fmax((double)own->think_ns, 0) + 1;
	return fmin(count_served(b, (size_t)k, baseline) / SECONDS(window__length(baseline)),
		    (double)own->clients * NS_PER_S / cycle_ns);
}

/* This is a cumulative sum of the missing successes, as in cusum.c, but its limit grows with their noise. */
int64_t closed_loop__slow_until(const struct goodput_bins *b, size_t workload, double per_s,
				struct window w)
{
	const int64_t n = window__length(w) / NS_PER_S;
	int64_t until_ns = HISTORY_NONE;
	double deficit = 0, highest = 0, needed = 0;

	for (int64_t k = 0; k < n; k++) {
		const struct window part = {w.start_ns + window__length(w) / n * k,
					    w.start_ns + window__length(w) / n * (k + 1)};
		const double more = RECOVERED_CLOSED * per_s * SECONDS(window__length(part));

		if (!deficit && part.start_ns - MAX(until_ns, w.start_ns) >= FINAL_NS)
			break;
		deficit = fmax(0, deficit + more - count_served(b, workload, part));
		needed = deficit ? needed + more : 0;
		if (deficit > highest && deficit > SIGNIFICANT * sqrt(needed))
			until_ns = part.end_ns;
		highest = deficit ? fmax(highest, deficit) : 0;
	}
	/* A few good seconds at the end may be chance. */
	return until_ns > w.end_ns - RECOVERY_NEVER_NS ? w.end_ns : until_ns;
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * open_loop.c: if an open loop stays slower than its baseline without a failure, the deficit of the
 * cumulative sum also follows the number of requests in flight. The trend of its response times decides then.
 */
#include "judge/analysis/recovery/open_loop.h"
#include "judge/analysis/intervals.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/fisher.h"

#include <math.h>
#include <sys/param.h>

/* The baseline has a response that is slower than all before it less often than this. */
#define LATE_RATIO 0.1

/*
 * Rechecks the recovery @x of an open loop. After a short baseline, is_late() admits SLOWEST_FACTOR times its
 * slowest response, which hides the end of a stall. So the range of @x extends over such responses to the
 * requests that were due next, unless they are few.
 */
static struct bounded_time review_late_responses(const struct history *h,
						 const struct goodput_bins *b, size_t series,
						 struct window w, struct bounded_time x)
{
	const struct goodput_series *s = &b->v[series];
	struct error_count late = {0};
	int64_t up_ns, until_ns = 0;

	if (!s->tail.short_baseline || !recovery__is_complete(x) || x.at_least)
		return x;
	up_ns = w.start_ns + x.ns;
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < up_ns); i < h->n_ops;
	     i++) {
		const struct history_op o = history__op(h, i);

		if (o.return_ns > MIN(w.end_ns, up_ns + (1 + SLOWEST_FACTOR) * s->usual_ns))
			break;
		if (request__series(&o) != series || b->outcomes->result[i] != REQUEST_SUCCEEDED ||
		    o.scheduled_ns < up_ns || o.scheduled_ns > up_ns + s->usual_ns)
			continue;
		late.n++;
		if (response__own_time(b->outcomes, &o) <= s->usual_ns)
			continue;
		late.failed++;
		until_ns = o.return_ns - s->fastest_ns;
	}
	if (late.failed > fmax(x.ns ? 0 : 1, LATE_RATIO * late.n))
		x.over_ns = MAX(x.over_ns, until_ns - up_ns);
	return x;
}

#define TREND_REQUESTS_MIN 5 /* in each part */

/* The requests that were due in one part of the time after a heal. */
struct trend_part {
	double n, due_ns, response_ns; /* the times are sums */
	int64_t slowest_ns;
	bool failed;
};

static bool is_served_throughout(const struct trend_part *p)
{
	return p->n >= TREND_REQUESTS_MIN && !p->failed;
}

/*
 * Returns the goodput from part @p to the next as a fraction of the load, or NAN if requests failed or
 * were too few. What is due within a time T is served within T plus the rise of the response time.
 */
static double served_fraction(const struct trend_part *p)
{
	double ns;

	if (!is_served_throughout(p) || !is_served_throughout(p + 1))
		return NAN;
	ns = p[1].due_ns / p[1].n - p->due_ns / p->n;
	return ns / fmax(1, ns + p[1].response_ns / p[1].n - p->response_ns / p->n);
}

/* Returns whether part @p and the next keep up with the load. Their means could hide a stall. */
static bool is_steady(const struct trend_part *p)
{
	return fabs(served_fraction(p) - 1) <= 1 - RECOVERED &&
	       (double)MAX(p[0].slowest_ns, p[1].slowest_ns) <=
		       fmin(p[0].response_ns / p[0].n, p[1].response_ns / p[1].n) +
			       PAUSE_S * NS_PER_S;
}

static void sum_up_trend(const struct history *h, const struct goodput_bins *b, size_t series,
			 struct window w, struct trend_part *ret)
{
	for (size_t i = LOWER_BOUND(h->n_ops, k, history__op(h, k).return_ns < w.start_ns);
	     i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const enum request_result result = b->outcomes->result[i];
		struct trend_part *p;

		if (request__series(&o) != series || result == REQUEST_REPLICA_REFUSED ||
		    o.scheduled_ns < w.start_ns || o.scheduled_ns >= w.end_ns)
			continue;
		p = &ret[(o.scheduled_ns - w.start_ns) / (window__length(w) / TREND_PARTS + 1)];
		p->n++;
		p->due_ns += (double)o.scheduled_ns;
		p->response_ns += (double)(o.return_ns - o.scheduled_ns);
		p->slowest_ns = MAX(p->slowest_ns, o.return_ns - o.scheduled_ns);
		p->failed |= result != REQUEST_SUCCEEDED || b->writes->op_lost[i];
	}
}

static bool fell_behind_before(const struct history *h, const struct goodput_bins *b, size_t i)
{
	const struct request_series *s = &b->outcomes->series[i];
	struct trend_part v[TREND_PARTS] = {0};

	/* The fault may have hit the requests of the later parts. */
	sum_up_trend(h, b, i, (struct window){s->baseline_start_ns, s->baseline_end_ns}, v);
	return served_fraction(v) < RECOVERED;
}

/*
 * Rechecks @x, the result of the last heal. A service whose response time keeps rising has not
 * recovered. One whose response time is high but steady keeps up with its load.
 */
static struct bounded_time review_trend(const struct history *h, const struct goodput_bins *b,
					size_t i, struct window seen, struct bounded_time x)
{
	const struct window w = window__intersect(seen, (struct window){0, b->v[i].load_end_ns});
	struct trend_part v[TREND_PARTS] = {0}, *p = &v[TREND_PARTS - 1];
	bool falls_behind = true;
	int64_t ns;

	if (h->workloads[i / 2].command.exists || window__length(w) < RECOVERY_NEVER_NS)
		return x;
	sum_up_trend(h, b, i, w, v);
	if (p->response_ns <= p->n * (double)b->v[i].usual_ns)
		return x;
	for (size_t k = 0; k + 1 < TREND_PARTS; k++)
		falls_behind &= served_fraction(&v[k]) < RECOVERED;
	/* A service that was overloaded before the fault has had a growing queue all along. */
	if (falls_behind && !fell_behind_before(h, b, i))
		return TIME_NEVER;
	for (ns = p->slowest_ns; p > v && is_steady(p - 1); p--)
		ns = MAX(ns, p[-1].slowest_ns);
	ns += window__length(w) / TREND_PARTS * (p - v);
	if (ns > window__length(w) / 2 || (recovery__is_complete(x) && x.ns <= ns))
		return x;
	return time__between(0, ns);
}

bool open_loop__lacks_clients(const struct history *h, const struct goodput_bins *b, size_t i,
			      struct window w)
{
	const struct request_series *s = &b->outcomes->series[i];
	double usual_ns = 0, n_usual = 0, ns = 0, n = 0, not_sent = 0, failed = 0;

	w.start_ns += window__length(w) / 2;
	for (size_t k = 0; k < h->n_ops; k++) {
		const struct history_op o = history__op(h, k);
		const enum request_result result = b->outcomes->result[k];

		if (request__series(&o) != i || result == REQUEST_REPLICA_REFUSED)
			continue;
		if (o.return_ns < s->baseline_end_ns && result == REQUEST_SUCCEEDED &&
		    !outcomes__is_cold(b->outcomes, &o)) {
			usual_ns += (double)(o.return_ns - o.invoke_ns);
			n_usual++;
		}
		if (o.return_ns < w.start_ns || o.scheduled_ns >= w.end_ns)
			continue;
		if (result == REQUEST_NO_FREE_CLIENT) {
			not_sent++;
		} else if (result != REQUEST_SUCCEEDED || b->writes->op_lost[k]) {
			failed++;
		} else {
			ns += (double)(o.return_ns - o.invoke_ns);
			n++;
		}
	}
	return not_sent && n && n_usual && n >= RECOVERED * (n + failed) &&
	       RECOVERED * ns / n <= usual_ns / n_usual + JITTER_NS;
}

struct bounded_time open_loop__review(const struct history *h, const struct goodput_bins *b,
				      size_t i, struct window w, bool last, struct bounded_time x)
{
	return review_late_responses(h, b, i, w, last ? review_trend(h, b, i, w, x) : x);
}

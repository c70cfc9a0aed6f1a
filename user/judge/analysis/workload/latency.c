// SPDX-License-Identifier: GPL-2.0-only
/*
 * latency.c: the response time ("intended" in summary.json) runs from when a request was due to its
 * last response, so it includes retries and the wait for a client, and avoids coordinated omission.
 * Every request that was due has one; if a replica refused it, that of a request to the primary
 * (outcomes.h). The service time covers only the attempt that gave the
 * result, so a request that was never sent has none.
 *
 * An error counts with its duration. A request that timed out or was never sent counts with its
 * duration as a lower bound, and a percentile is a lower bound if it could be higher for that
 * reason. It is an upper bound if it could be lower without the time in which the clients could not
 * run. Percentiles are exact up to a million requests, and within 0.4 % above that.
 */
#include "judge/analysis/workload/latency.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/timing.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/algo/binary_search.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <math.h>
#include <stdlib.h>

#define EXACT_MAX 1000000 /* sorting more would take too long */
#define STALL_EFFECT_MIN_NS (10 * NS_PER_MS)

ORDER_VALUES(by_int, int64_t);

static void durations__add(struct durations *d, int64_t ns, bool exact)
{
	ns = ns > 0 ? ns : 0;
	if (exact) {
		*ARRAY_ADD(d->v, d->n) = ns;
		return;
	}
	d->hist = d->hist ?: xcalloc(1, sizeof(*d->hist));
	hist__add(d->hist, ns);
	d->n++;
}

void latencies__add(struct latencies *d, int64_t ns, bool censored, size_t total)
{
	durations__add(censored ? &d->censored : &d->complete, ns, total <= EXACT_MAX);
}

static void durations__sort(struct durations *d)
{
	if (d->v)
		qsort(d->v, d->n, sizeof(*d->v), by_int);
}

void latencies__sort(struct latencies *d)
{
	durations__sort(&d->complete);
	durations__sort(&d->censored);
}

static void count_stall(struct latencies *d, int64_t ns)
{
	d->n_stalled += ns > 0;
	d->stall_ns = ns > d->stall_ns ? ns : d->stall_ns;
}

static void count_stalls(const struct history *h, struct latency *l)
{
	_cleanup_(cleanup_windows) struct windows stalls = {0};

	for (size_t i = 0; i < h->n_stalls; i++)
		*ARRAY_ADD(stalls.v, stalls.n) = h->stalls[i].during;
	windows__merge(&stalls);
	l->stall_ns = timing__longest_stall(h, -1, (struct window){0, HISTORY_T_MAX});
	for (size_t i = 0; stalls.n && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const size_t k = windows__after(&stalls, o.scheduled_ns);

		if (k == stalls.n)
			continue;
		count_stall(&l->response,
			    window__length(window__intersect(
				    stalls.v[k], (struct window){o.scheduled_ns, o.return_ns})));
		if (o.invoke_ns != HISTORY_NONE)
			count_stall(
				&l->service,
				window__length(window__intersect(
					stalls.v[k], (struct window){o.invoke_ns, o.return_ns})));
	}
}

/* Returns whether @h is the slice of a baseline, whose slow requests count towards the fault instead. */
static bool lacks_slowest(const struct history *h, const struct outcomes *x)
{
	bool censored = false;

	for (size_t i = 0; h->ops_in && i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		const struct request_series *s = &x->series[request__series(&o)];

		if (o.scheduled_ns >= s->baseline_end_ns)
			return false;
		censored |= s->censored && s->hit_age_ns && o.return_ns <= s->baseline_end_ns;
	}
	return censored;
}

void latency__compute(const struct history *h, const struct outcomes *x, struct latency *ret)
{
	_cleanup_free_ size_t *next = xcalloc(2 * h->n_workloads + 1, sizeof(*next));
	/* By request__kind(): how many refusals the next request at the primary stands for. */
	_cleanup_free_ int64_t *copies = xcalloc(2 * h->n_workloads + 1, sizeof(*copies));

	count_stalls(h, ret);
	ret->response.lacks_slowest = ret->service.lacks_slowest = lacks_slowest(h, x);
	for (size_t i = h->n_ops; i--;) {
		struct history_op o = history__op(h, i);
		const size_t k = outcomes__redirect(x, &o, i, next);
		const struct history_workload *w = &h->workloads[o.workload];
		int64_t *n = &copies[request__kind(&o)];
		bool censored;

		*n = x->at_primary[i] && k == i ? 0 : *n + (k != i);
		/* Each client of a closed loop would have waited there, and sent nothing else meanwhile. */
		if (k == SIZE_MAX || (k != i && w->closed && w->clients > 0 && *n >= w->clients))
			continue;
		if (k != i)
			o = history__op(h, k);
		censored = o.cause == CAUSE_TIMEOUT || o.cause == CAUSE_NOT_SENT ||
			   o.cause == CAUSE_STALLED;
		latencies__add(&ret->response, o.return_ns - o.scheduled_ns, censored, h->n_ops);
		if (o.invoke_ns != HISTORY_NONE)
			latencies__add(&ret->service, history_op__service_time(&o), censored,
				       h->n_ops);
	}
	if (h->lateness)
		ret->lateness.complete =
			(struct durations){.hist = h->lateness, .n = h->lateness->n};
	latencies__sort(&ret->response);
	latencies__sort(&ret->service);
}

static void durations__free(struct durations *d)
{
	free(d->v);
	free(d->hist);
}

void latencies__free(struct latencies *d)
{
	durations__free(&d->complete);
	durations__free(&d->censored);
}

void latency__free(struct latency *l)
{
	latencies__free(&l->response);
	latencies__free(&l->service);
}

/* Returns duration number @i in ascending order, or INT64_MAX if there are fewer. */
static int64_t durations__at(const struct durations *d, size_t i)
{
	if (i >= d->n)
		return INT64_MAX;
	if (d->v)
		return d->v[i];
	if (i + 1 == d->n)
		return d->hist->max;
	return hist__quantile(d->hist, ((double)i + 0.5) / (double)d->n);
}

/* Without the stalls, the duration @ns of @rank would be shorter by at most their length and number. */
static bool may_be_lower(const struct latencies *d, size_t rank, int64_t ns)
{
	if (d->stall_ns <= ns / 10)
		return false;
	return rank <= d->n_stalled || durations__at(&d->complete, rank - 1 - d->n_stalled) <
					       ns - ns / 10 - STALL_EFFECT_MIN_NS;
}

struct percentile latencies__quantile(const struct latencies *d, double q)
{
	const struct durations *a = &d->complete, *b = &d->censored;
	/* The margin keeps a product such as 0.07 * 100 from being rounded up to the next rank. */
	const size_t rank = (size_t)fmax(1, ceil(q * (double)(a->n + b->n) - 1e-7));
	size_t k;
	bool at_least, at_most;
	int64_t ns;

	if (!a->n && !b->n)
		return (struct percentile){HISTORY_NONE, false};
	/* Of the @rank shortest durations, k are censored. */
	k = LOWER_BOUND(rank, i, durations__at(b, i) < durations__at(a, rank - 1 - i));
	ns = k < rank ? durations__at(a, rank - 1 - k) : 0;
	if (k && durations__at(b, k - 1) > ns)
		ns = durations__at(b, k - 1);
	/* If the censored requests had taken forever, the result would be this; 1 % is no change. */
	at_least = d->lacks_slowest || durations__at(a, rank - 1) - ns > ns / 100;
	at_most = may_be_lower(d, rank, ns);
	/* The lower bound must not charge a stall of the clients to the service. */
	if (at_least && at_most)
		return (struct percentile){ns > d->stall_ns ? ns - d->stall_ns : 0,
					   .at_least = true};
	return (struct percentile){ns, at_least, at_most};
}

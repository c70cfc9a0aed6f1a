// SPDX-License-Identifier: GPL-2.0-only
/*
 * metastable.c: in a metastable failure (Bronson et al., HotOS 2021), the capacity of a service is
 * enough for the original load, but not for the load that its own overload causes. Goodput that
 * does not recover is not enough evidence: a server that hangs, is dead or returns errors looks the
 * same to its clients. So at the end of the run all of this must be measured:
 *
 *   - goodput has not recovered
 *   - there are 1.2 times as many attempts as before the fault
 *   - a service sends 1.1 times as many responses as before, so it works and has the capacity
 *   - it sends fewer responses than there are attempts, so its queue does not drain; a server that
 *     is merely slow responds to all of them
 *
 * There is no metastable failure if goodput recovered, if the load fell, or if requests fail
 * without waiting in a queue. Everything else is unknown.
 *
 * For clients other than chaos's own, only their traffic is known. Their attempts are new
 * connections, and a response does not count as goodput if its client has gone, which a reset from
 * the client's kernel shows.
 */
#include "judge/analysis/herd/metastable.h"
#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/intervals.h"
#include "lib/clock.h"

#include <math.h>

#define AMPLIFIED 1.2
#define FAST_NS (50 * NS_PER_MS) /* on top of twice the service time before the fault */

#define TOO_FEW "too few requests succeeded before the first fault"
#define TOO_SHORT "the run ended less than 5 s after the heal"
#define NOT_OVERLOADED \
	"the service did not recover, but it was not seen to work at its capacity: it may hang or be slow"

static void set_unknown(struct herd_metric *m, const char *reason)
{
	m->metastable = -1;
	m->metastable_unknown = reason;
}

/* Returns the rate in x->end below which @baseline has not returned; it may be negative. */
static double recovered_per_s(const struct herd *x, double baseline)
{
	double s = (double)window__length(x->end) / NS_PER_S;

	return fmin(0.9 * baseline, baseline - 2 * sqrt(fmax(0, baseline) / s));
}

/* Returns whether @responses, relative to the baseline, are a capacity below the @load. */
static bool is_capacity(double responses, double load)
{
	return load >= AMPLIFIED && responses >= 1.1 && responses <= 0.95 * load;
}

/* Returns whether nearly all attempts that failed at the end did so without waiting. */
static bool fails_fast(const struct history *h, const struct herd *x, int workload)
{
	double baseline_ns = 0, n = 0, failed = 0, slow = 0;
	struct history_op a;

	for (size_t i = 0; i < h->n_attempts; i++)
		if (history__attempt(h, i, &a) && a.workload == workload && a.outcome == OP_OK &&
		    a.return_ns < x->baseline.end_ns) {
			baseline_ns += (double)(a.return_ns - a.invoke_ns);
			n++;
		}
	baseline_ns /= fmax(1, n);
	for (size_t i = 0; i < h->n_attempts; i++)
		if (history__attempt(h, i, &a) && a.workload == workload && a.outcome != OP_OK &&
		    a.invoke_ns >= x->end.start_ns) {
			failed++;
			slow += a.cause == CAUSE_TIMEOUT ||
				(double)(a.return_ns - a.invoke_ns) > 2 * baseline_ns + FAST_NS;
		}
	return failed > 0 && 10 * slow < failed;
}

/* Sets the overload of workload @w if one of its services is at its capacity, and all work. */
static bool find_bottleneck(const struct history *h, const struct herd *x, struct herd_metric *w)
{
	struct herd_overload found = {0};

	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *s = &x->v[i];
		struct service_rates before, end;

		if (!s->has_requests || !herd_metric__reaches(h, w, s))
			continue;
		before = service__rates(h, s->bins, x->baseline);
		end = service__rates(h, s->bins, x->end);
		/* This excludes health checks and the like. */
		if (before.responses < 0.1 * w->goodput.baseline)
			continue;
		if (end.responses < 0.5 * before.responses)
			return false;
		if (is_capacity(end.responses / before.responses, w->load.end / w->load.baseline))
			found = (struct herd_overload){s->service, end.responses};
	}
	w->overload = found;
	return found.service;
}

static void check_workload(const struct history *h, const struct herd *x, struct herd_metric *m)
{
	double need = recovered_per_s(x, m->goodput.baseline);
	/* The mean at the end is low if the recovery came late. */
	bool just_recovered = !m->recovery_time.at_least &&
			      m->recovery_time.ns >= x->end.start_ns - x->recovery.start_ns &&
			      m->recovery_time.ns < window__length(x->recovery);

	m->metastable = 0;
	if (need <= 0 || m->load.baseline <= 0)
		return set_unknown(m, TOO_FEW);
	if (m->goodput.end >= need || just_recovered)
		return;
	if (window__length(x->recovery) < HERD_HEAL_NS)
		return set_unknown(m, TOO_SHORT);
	if (m->load.end < 0.9 * m->load.baseline || fails_fast(h, x, m->workload))
		return;
	if (find_bottleneck(h, x, m))
		m->metastable = 1;
	else
		set_unknown(m, NOT_OVERLOADED);
}

/* Leaves the result unknown without a reason if the service is too quiet to matter. */
static void check_service(const struct history *h, const struct herd *x, struct herd_metric *m)
{
	struct service_rates before = service__rates(h, m->bins, x->baseline);
	struct service_rates end = service__rates(h, m->bins, x->end);
	double attempts = end.of[BINS_SYN], responses = end.of[BINS_FIRST_BYTE_N];
	double need = recovered_per_s(x, before.responses);

	m->load = (struct herd_load){before.requests, -1, -1, end.requests};
	if (need <= 0)
		return;
	m->metastable = 0;
	if (attempts < AMPLIFIED * before.requests ||
	    (responses > 0.95 * attempts && !service__is_failing(&end, &before)))
		return;
	if (window__length(x->recovery) < HERD_HEAL_NS) {
		set_unknown(m, TOO_SHORT);
	} else if (responses - end.of[BINS_RST] < need && before.first_byte_ns != HISTORY_NONE &&
		   end.first_byte_ns > 2 * before.first_byte_ns &&
		   is_capacity(responses / before.requests, attempts / before.requests)) {
		m->metastable = 1;
		m->overload = (struct herd_overload){m->service, responses};
	} else {
		set_unknown(m, NOT_OVERLOADED);
	}
}

/* Returns whether a workload that uses the service of @m shows more than its traffic can. */
static bool is_decided(const struct history *h, const struct herd *x, const struct herd_metric *m)
{
	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *w = &x->v[i];

		if (herd_metric__reaches(h, w, m) &&
		    (w->metastable == 1 ||
		     (!w->metastable && w->goodput.end >= recovered_per_s(x, w->goodput.baseline))))
			return true;
	}
	return false;
}

void metastable__find(const struct history *h, struct herd *x)
{
	const char *unknown = NULL;

	x->metastable = -1;
	if (!window__exists(x->recovery)) {
		x->metastable_unknown = "no fault ended before the end of the run";
		for (size_t i = 0; i < x->n; i++)
			set_unknown(&x->v[i], x->metastable_unknown);
		return;
	}
	for (size_t i = 0; i < x->n; i++)
		if (x->v[i].reach)
			check_workload(h, x, &x->v[i]);
	for (size_t i = 0; i < x->n; i++) {
		struct herd_metric *m = &x->v[i];

		if (m->service && m->connects && !is_decided(h, x, m))
			check_service(h, x, m);
		x->metastable = m->metastable > x->metastable ? m->metastable : x->metastable;
		unknown = unknown ?: m->metastable_unknown;
	}
	if (x->metastable == 1 || (!x->metastable && !unknown))
		return;
	x->metastable = -1;
	x->metastable_unknown = unknown ?: TOO_FEW;
}

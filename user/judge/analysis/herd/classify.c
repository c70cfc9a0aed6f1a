// SPDX-License-Identifier: GPL-2.0-only
/*
 * classify.c: a kind of herd is named only with the evidence that distinguishes it from similar
 * kinds; stampede.c, connections.c and retries.c say which that is. All evidence is listed. The
 * kind is the first in enum herd_kind that has some, except that a metastable retry storm takes
 * precedence.
 */
#include "judge/analysis/herd/classify.h"
#include "judge/analysis/herd/connections.h"
#include "judge/analysis/herd/metastable.h"
#include "judge/analysis/herd/retries.h"
#include "judge/analysis/herd/stampede.h"
#include "lib/cleanup.h"
#include "lib/text.h"

#include <math.h>
#include <string.h>

const char *herd_kind__name(enum herd_kind k)
{
	static const char *const names[] = {
		[HERD_STAMPEDE] = "cache stampede",
		[HERD_FLOOD] = "reconnect flood",
		[HERD_CONNECTIONS] = "connection storm",
		[HERD_RETRIES] = "retry storm",
	};

	return k == HERD_NONE ? NULL : names[k];
}

/* ---- the cause of a period ---- */

static bool is_near(int64_t ns, int64_t period_ns, double tolerance)
{
	return ns != HISTORY_NONE &&
	       fabs((double)ns - (double)period_ns) <= tolerance * (double)period_ns;
}

/* Returns whether the workload @w has a metric with about this period. */
static bool has_period(const struct herd *x, const struct herd_metric *w, int64_t period_ns)
{
	for (size_t i = 0; i < x->n; i++)
		if (x->v[i].workload == w->workload &&
		    is_near(x->v[i].synchrony.period_ns, period_ns, 0.15))
			return true;
	return false;
}

static enum period_cause find_cause(const struct history *h, const struct herd *x,
				    const struct herd_metric *m)
{
	int64_t period = m->synchrony.period_ns;
	bool generated = false;

	if (is_near(m->baseline_period_ns, period, 0.15))
		return PERIOD_BASELINE;
	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *w = &x->v[i];
		const struct history_workload *spec;

		if (!w->reach || (w->workload != m->workload && !herd_metric__reaches(h, w, m)))
			continue;
		spec = &h->workloads[w->workload];
		/* The attempts of one request are not a burst of several clients. */
		if (w->offered.baseline > 0 &&
		    is_near((int64_t)(NS_PER_S / w->offered.baseline), period, 0.15))
			return PERIOD_GENERATOR;
		/* The mean of random intervals is not a period. */
		if (w->attempts_per_op >= 1.5 && is_near(w->retry_interval_ns, period, 0.15) &&
		    !(spec->retry && !strcmp(spec->retry, "full-jitter")))
			return PERIOD_RETRIES;
		generated |= w->attempts_per_op < 1.5 &&
			     (has_period(x, w, period) || is_near(spec->timeout_ns, period, 0.15));
	}
	if (generated)
		return PERIOD_GENERATOR;
	return is_near(m->first_byte_ns, period, 0.25) ? PERIOD_RESPONSES : PERIOD_UNKNOWN;
}

/*
 * Finds the metric with the clearest period; the others mostly count the same clients. A period is
 * harmless unless the load rises. The total of all nodes includes retransmitted SYNs, whose period
 * is the kernel's.
 */
static void find_periodic(const struct history *h, struct herd *x)
{
	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *m = &x->v[i];
		enum period_cause cause;

		if (m->synchrony.period_ns == HISTORY_NONE || m->pbr < 2 ||
		    !herd_metric__name(h, m))
			continue;
		cause = find_cause(h, x, m);
		if (cause == PERIOD_BASELINE || cause == PERIOD_GENERATOR)
			continue;
		if (!x->periodic || cause < x->period_cause ||
		    (cause == x->period_cause && m->synchrony.r > x->periodic->synchrony.r)) {
			x->periodic = m;
			x->period_cause = cause;
		}
	}
}

/* ---- the kind ---- */

static int rank(const struct herd *x, enum herd_kind k)
{
	if (k == HERD_NONE)
		return HERD_RETRIES + 1;
	return k == HERD_RETRIES && x->metastable == 1 ? -1 : (int)k;
}

/* Insertion sort: it is stable, and there are few elements. */
static void sort_evidence(struct herd *x)
{
	for (size_t i = 1; i < x->n_evidence; i++) {
		struct herd_evidence e = x->evidence[i];
		size_t k = i;

		for (; k > 0 && rank(x, x->evidence[k - 1].kind) > rank(x, e.kind); k--)
			x->evidence[k] = x->evidence[k - 1];
		x->evidence[k] = e;
	}
	if (x->n_evidence)
		x->kind = x->evidence[0].kind;
}

void herd__classify(const struct history *h, const struct timing *t, struct herd *x)
{
	bool recorded = false, exposed = !x->run.active.n;
	const char *doubt;

	metastable__find(h, x);
	doubt = stampede__find(h, t, x);
	connections__find(h, t, x);
	retries__find(h, t, x);
	/* A burst from a cache is more likely its fetches than retries. */
	x->kind_unknown = doubt ?: x->kind_unknown;
	sort_evidence(x);
	find_periodic(h, x);
	for (size_t i = 0; i < x->n; i++) {
		const struct herd_metric *m = &x->v[i];

		recorded |= herd_metric__name(h, m) != NULL;
		exposed |= herd_metric__name(h, m) && m->windows->active.n;
	}
	if (x->kind != HERD_NONE)
		x->other_kind_unknown = TAKE_PTR(x->kind_unknown);
	else if (!recorded)
		x->kind_unknown = "neither a workload nor traffic to a service was recorded";
	else if (!exposed)
		x->kind_unknown = "no workload ran during a fault, and no traffic was recorded";
}

int herd__has_kind(const struct herd *x, const char *name, const char **ret_why)
{
	enum herd_kind k = HERD_STAMPEDE;

	while (k <= HERD_RETRIES && strcmp(herd_kind__name(k), name) != 0)
		k++;
	if (k > HERD_RETRIES)
		return x->kind == HERD_NONE;
	if (herd__has_evidence(x, k))
		return 1;
	*ret_why = k == HERD_RETRIES && x->kind == HERD_STAMPEDE
			   ? "the fetches of a cache stampede may hide retries"
			   : x->other_kind_unknown;
	return *ret_why ? -1 : 0;
}

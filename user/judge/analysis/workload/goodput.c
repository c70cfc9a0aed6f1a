// SPDX-License-Identifier: GPL-2.0-only
/*
 * goodput.c: computes goodput before and after the faults.
 *
 * Goodput counts successful requests that were not shed, and acknowledged writes that were not lost
 * later. Its baseline is the mean before the first fault, from when a response can have arrived or a closed
 * loop has become steady. Each workload counts for the time in which it ran, without the wait for
 * its last responses. Of workloads that follow each other, only the last one counts.
 */
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/arrivals.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/stages.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/window.h"
#include "judge/analysis/intervals.h"

#include <math.h>

#define SLOW_RESPONSE_NS (100 * NS_PER_MS)

/* Yields the completion times of the writes and requests that count as goodput. */
static bool goodput_time(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.return_ns;
	return o.workload == m->workload && o.kind != OP_READ && request__is_accepted(&o) &&
	       !m->writes->op_lost[i];
}

static bool due_time(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.scheduled_ns;
	return o.workload == m->workload && o.kind != OP_READ;
}

/* Adds @per_s to @sum. Both are negative while they are unknown. */
static void add_rate(double per_s, double *sum)
{
	if (per_s >= 0)
		*sum = (*sum > 0 ? *sum : 0) + per_s;
}

static struct window last_fifth(struct window w)
{
	return (struct window){w.end_ns - window__length(w) / 5, w.end_ns};
}

int64_t goodput__min_response_time(const struct history *h, size_t workload)
{
	int64_t ns = INT64_MAX;

	for (size_t i = 0; i < h->n_ops && ns >= SLOW_RESPONSE_NS; i++) {
		const struct history_op o = history__op(h, i);

		if ((size_t)o.workload == workload && o.kind != OP_READ && o.outcome == OP_OK &&
		    o.return_ns - o.invoke_ns < ns)
			ns = o.return_ns - o.invoke_ns;
	}
	return ns >= SLOW_RESPONSE_NS && ns < INT64_MAX ? ns : 0;
}

/* Returns by how much the goodput of an open loop lags behind its load. */
static int64_t lag(const struct history *h, size_t workload)
{
	const struct history_workload *w = &h->workloads[workload];

	return w->closed || w->command.exists ? 0 : goodput__min_response_time(h, workload);
}

/* Returns the baseline @w without the time before slow responses arrived, if that clearly lowers its rate. */
static struct window without_start_up(const struct arrivals *a, const struct request_series *s,
				      struct window w)
{
	const struct window steady = {s->baseline_start_ns + s->usual_ns, w.end_ns};
	const double per_s = arrivals__per_s(a, w);
	double noise;

	if (s->usual_ns < NS_PER_S || window__length(steady) < window__length(w) / 3)
		return w;
	noise = 2 * sqrt(per_s / SECONDS(window__length(steady)));
	return arrivals__per_s(a, steady) > per_s + fmax(per_s / 10, noise) ? steady : w;
}

/*
 * Returns the goodput of @workload in its baseline @w, of which @served is the part in which responses
 * can have arrived. A service that warms up also serves its backlog there, which is no higher goodput.
 */
static double baseline_rate(const struct history *h, const struct outcomes *x, size_t workload,
			    const struct arrivals *good, struct window w, struct window served)
{
	const struct window steady = without_start_up(good, &x->series[2 * workload], served);
	const struct time_source source = {h->n_ops, due_time, h, NULL, (int)workload};
	_cleanup_(arrivals__free) struct arrivals due = {0};

	if (steady.start_ns == w.start_ns || h->workloads[workload].closed)
		return arrivals__per_s(good, steady);
	arrivals__collect(&source, &due);
	return fmin(arrivals__per_s(good, steady), arrivals__per_s(&due, w));
}

/* A command has no schedule, so its load ends with its demand, unless its requests may hang. */
static int64_t load_end(const struct history *h, const struct timing *t, const struct demands *d,
			size_t workload)
{
	const struct demand *demand = demands__of_series(d, 2 * workload);
	const struct window load = {0, timing__load_end(h, t, workload)};

	if (!h->workloads[workload].command.exists || window__exists(demand->silent))
		return load.end_ns;
	return demand__observed(demand, load).end_ns;
}

/* Returns whether another workload runs after @workload within @w. Their rates must not be added. */
static bool is_superseded(const struct history *h, const struct timing *t, const struct demands *d,
			  size_t workload, struct window w)
{
	const struct window own = window__intersect(timing__active(h, t, workload), w);

	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct window other = window__intersect(timing__active(h, t, i), w);

		if (d->writes[i] && other.start_ns > own.end_ns - HANDOVER_NS &&
		    other.end_ns > own.end_ns + HANDOVER_NS && window__length(other) > 0)
			return true;
	}
	return false;
}

/*
 * Adds the goodput of @workload in @w, which ends its load. The window may just miss a response, and one for
 * each client of a closed loop that has not had time for two requests of each.
 */
static void add_final_rate(const struct history_workload *workload, const struct arrivals *good,
			   struct window baseline, struct window w, struct goodput *g)
{
	const double length_s = SECONDS(window__length(w));
	const double usual = arrivals__per_s(good, baseline) * length_s;
	const double clients = workload->closed ? fmax((double)workload->clients, 1) : 1;

	add_rate(arrivals__per_s(good, w), &g->after_per_s);
	if (length_s > 0 && usual > 0)
		g->after_resolution += (usual < 2 * clients ? clients : 1) / length_s;
}

void goodput__compute(const struct history *h, const struct timing *t, const struct writes *w,
		      const struct outcomes *x, const struct demands *d, struct goodput *g)
{
	const int64_t cut = t->first_fault_ns == HISTORY_NONE ? t->end_ns : t->first_fault_ns;
	const int64_t heal = t->last_clear_ns;
	/* After an abort or the planned duration, only the requests that were in flight end. */
	const bool no_time_left = heal == HISTORY_NONE || heal > t->end_ns - IN_FLIGHT_MARGIN_NS ||
				  (h->duration_ns > 0 && heal >= h->duration_ns);
	const struct window after = {no_time_left ? t->end_ns : heal, t->end_ns};

	*g = (struct goodput){.baseline_per_s = -1, .after_per_s = -1};
	for (size_t i = 0; i < h->n_workloads && (w->attempted || w->requests); i++) {
		const struct time_source good = {h->n_ops, goodput_time, h, w, (int)i};
		const struct window active = timing__active(h, t, i);
		const struct window load = {active.start_ns, load_end(h, t, d, i) + lag(h, i)};
		const struct window served = window__intersect(active, load);
		const struct window baseline = {x->series[2 * i].baseline_start_ns, cut};
		const struct window before = {baseline.start_ns + lag(h, i), cut};
		_cleanup_(arrivals__free) struct arrivals a = {0};

		arrivals__collect(&good, &a);
		if (!is_superseded(h, t, d, i, (struct window){0, cut}))
			add_rate(baseline_rate(h, x, i, &a, window__intersect(served, baseline),
					       window__intersect(served, before)),
				 &g->baseline_per_s);
		/* For a guard, the run has no last fifth yet. */
		if (history__clients_stopped(h) && !is_superseded(h, t, d, i, after))
			add_final_rate(&h->workloads[i], &a, window__intersect(served, before),
				       last_fifth(window__intersect(served, after)), g);
		if (x->series[2 * i].censored)
			g->why_no_baseline = BASELINE_CENSORED;
	}
	if (g->why_no_baseline)
		g->baseline_per_s = -1;
}

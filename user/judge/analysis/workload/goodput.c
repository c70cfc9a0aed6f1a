// SPDX-License-Identifier: GPL-2.0-only
/*
 * goodput.c: computes goodput before and after the faults.
 *
 * Goodput counts successful requests, and acknowledged writes that were not lost later. Its
 * baseline is the mean before the first fault.
 */
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/arrivals.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/window.h"

/* Yields the completion times of the writes and requests that count as goodput. */
static bool goodput_time(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.return_ns;
	return o.kind != OP_READ && o.outcome == OP_OK && !m->writes->op_lost[i];
}

/* Returns the rate in the last fifth of the time from @start to @end. */
static double per_s_at_end(const struct arrivals *a, int64_t start, int64_t end)
{
	return arrivals__per_s(a, (struct window){end - (end - start) / 5, end});
}

void goodput__compute(const struct history *h, const struct timing *t, const struct writes *w,
		      struct goodput *g)
{
	struct time_source good = {.n = h->n_ops, .at = goodput_time, .h = h, .writes = w};
	_cleanup_(arrivals__free) struct arrivals a = {0};
	int64_t cut = t->first_fault_ns == HISTORY_NONE ? t->end_ns : t->first_fault_ns;
	int64_t heal = t->last_clear_ns;

	arrivals__collect(&good, &a);
	g->baseline_per_s = g->after_per_s = -1;
	if (!w->attempted && !w->requests)
		return;
	g->baseline_per_s = arrivals__per_s(&a, (struct window){0, cut});
	if (cut < t->end_ns && (heal == HISTORY_NONE || heal >= t->end_ns)) {
		/* The fault lasted until the end of the run, so use the end of the fault. */
		g->after_per_s = per_s_at_end(&a, cut, t->end_ns);
		return;
	}
	if (heal == HISTORY_NONE || heal >= t->end_ns)
		return;
	g->after_per_s = per_s_at_end(&a, heal, t->end_ns);
}

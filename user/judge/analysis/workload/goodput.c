// SPDX-License-Identifier: GPL-2.0-only
/*
 * goodput.c: computes goodput before and after the faults.
 *
 * Goodput counts successful requests, and acknowledged writes that were not lost later. Its
 * baseline is the mean before the first fault. The recovery time of a herd runs from when the last fault is
 * cleared to the first of 5 consecutive windows of 500 ms that each reach 0.9 of the baseline. If
 * the baseline's windows vary more than that, the threshold is the baseline minus two standard
 * deviations (at 30 writes/s, many windows of a healthy system are below 0.9). The recovery time is
 * unknown if the baseline is so low that a window could be empty by chance.
 */
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/arrivals.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <math.h>
#include <stdlib.h>

#define WINDOW_NS (500 * NS_PER_MS)
#define CONSECUTIVE_WINDOWS 5

/* Yields the completion times of the writes and requests that count as goodput. */
static bool goodput_time(const struct time_source *m, size_t i, int64_t *ret)
{
	const struct history_op o = history__op(m->h, i);

	*ret = o.return_ns;
	return o.kind != OP_READ && o.outcome == OP_OK && !m->writes->op_lost[i];
}

/* Returns the count at which a window has recovered; it is not positive if that is unknown. */
static double recovery_threshold(const struct arrivals *a, int64_t cut)
{
	int64_t windows = cut / WINDOW_NS;
	int64_t start = cut - windows * WINDOW_NS;
	double all = 0, squares = 0, mean, sd;

	if (windows < 1)
		return 0;
	for (size_t i = arrivals__from(a, start); i < a->n && a->v[i].t_ns < cut;) {
		int64_t k = (a->v[i].t_ns - start) / WINDOW_NS;
		struct window w = {start + k * WINDOW_NS, start + (k + 1) * WINDOW_NS};
		double x = (double)arrivals__count(a, w);

		all += x;
		squares += x * x;
		i = arrivals__from(a, w.end_ns);
	}
	mean = all / (double)windows;
	sd = sqrt(fmax(0, squares / (double)windows - mean * mean));
	return fmin(0.9 * mean, mean - 2 * sd);
}

static int64_t find_recovery(const struct arrivals *a, int64_t heal, int64_t end, double need)
{
	int64_t consecutive = 0, k = 0;

	while (heal + (k + 1) * WINDOW_NS <= end) {
		struct window w = {heal + k * WINDOW_NS, heal + (k + 1) * WINDOW_NS};
		size_t next = arrivals__from(a, w.end_ns);

		if ((double)arrivals__count(a, w) >= need) {
			k++;
			if (++consecutive == CONSECUTIVE_WINDOWS)
				return (k - consecutive) * WINDOW_NS;
			continue;
		}
		consecutive = 0;
		if (next == a->n)
			break;
		/* Skip the empty windows up to the next success. */
		k = (a->v[next].t_ns - heal) / WINDOW_NS;
	}
	return HISTORY_NONE;
}

int64_t goodput__recovery(const struct arrivals *a, const struct timing *t, bool *ret_known)
{
	int64_t heal = t->last_clear_ns;
	double need;

	*ret_known = false;
	if (heal == HISTORY_NONE || heal >= t->end_ns)
		return HISTORY_NONE;
	need = recovery_threshold(a, t->first_fault_ns);
	*ret_known = need > 0;
	return need > 0 ? find_recovery(a, heal, t->end_ns, need) : HISTORY_NONE;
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

/* SPDX-License-Identifier: GPL-2.0-only */
/* closed_loop.h: the recovery of a closed loop, from its response times. */
#ifndef CHAOS_ANALYSIS_RECOVERY_CLOSED_LOOP_H
#define CHAOS_ANALYSIS_RECOVERY_CLOSED_LOOP_H

#include "judge/analysis/recovery/bins.h"

/* Rechecks @x, which cusum__recovery() has returned for the same arguments. */
struct bounded_time closed_loop__review(const struct history *h, const struct timing *t,
					const struct goodput_bins *b, size_t i, struct window w,
					bool last, struct bounded_time x);
/*
 * A service may slow down as its data grow. Returns whether series @i did so in its baseline, still
 * does in the second half of @seen, and would have recovered if it were compared with that trend.
 */
bool closed_loop__follows_trend(const struct history *h, const struct goodput_bins *b, size_t i,
				struct window seen);
/* Returns whether series @i was significantly slower than its baseline in the 5 s before @end_ns. */
bool closed_loop__ends_slow(const struct history *h, const struct goodput_bins *b, size_t i,
			    int64_t end_ns);
/*
 * Returns the requests per second that the closed loop @workload would complete at the response times in the
 * baseline of an earlier stage (stages.h), but at most the goodput of that; or 0 if there is no such baseline.
 */
double closed_loop__inherited_rate(const struct history *h, const struct timing *t,
				   const struct goodput_bins *b, size_t workload);
/* Returns until when in @w the goodput of @workload was too low for a baseline of @per_s, or HISTORY_NONE. */
int64_t closed_loop__slow_until(const struct goodput_bins *b, size_t workload, double per_s,
				struct window w);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* goodput.h: goodput, recovery time and latency percentiles. */
#ifndef CHAOS_ANALYSIS_GOODPUT_H
#define CHAOS_ANALYSIS_GOODPUT_H

#include "judge/analysis/arrivals.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"

#include <stdbool.h>
#include <stdint.h>

/* Durations: all of them, sorted, or a histogram if there are too many. */
struct latencies {
	int64_t *v;
	size_t n;
	struct hist *hist;
};

struct goodput {
	double baseline_per_s, after_per_s; /* -1 if unknown */
	int64_t recovery_ns;
	struct latencies response, service, lateness;
};

void goodput__compute(const struct history *h, const struct timing *t, const struct writes *w,
		      struct goodput *ret);
void goodput__free(struct goodput *g);
/* Returns quantile @q, from 0 to 1, or HISTORY_NONE if there are no samples. */
int64_t latencies__quantile(const struct latencies *l, double q, bool *ret_at_least);
/*
 * Returns how long after the last fault was cleared the rate of @a was back at its baseline: the
 * start of the first 5 consecutive windows of 500 ms that each have enough events. Returns
 * HISTORY_NONE if it never recovered, or if that is unknown (see @ret_known).
 */
int64_t goodput__recovery(const struct arrivals *a, const struct timing *t, bool *ret_known);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* goodput.h: goodput before and after the faults. */
#ifndef CHAOS_ANALYSIS_GOODPUT_H
#define CHAOS_ANALYSIS_GOODPUT_H

#include "judge/analysis/arrivals.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"

#include <stdbool.h>
#include <stdint.h>

struct goodput {
	double baseline_per_s, after_per_s; /* -1 if unknown */
};

void goodput__compute(const struct history *h, const struct timing *t, const struct writes *w,
		      struct goodput *g);
/*
 * Returns how long after the last fault was cleared the rate of @a was back at its baseline: the
 * start of the first 5 consecutive windows of 500 ms that each have enough events. Returns
 * HISTORY_NONE if it never recovered, or if that is unknown (see @ret_known).
 */
int64_t goodput__recovery(const struct arrivals *a, const struct timing *t, bool *ret_known);

#endif

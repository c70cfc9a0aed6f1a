/* SPDX-License-Identifier: GPL-2.0-only */
/* goodput.h: goodput before and after the faults. */
#ifndef CHAOS_ANALYSIS_GOODPUT_H
#define CHAOS_ANALYSIS_GOODPUT_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/demand.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"

struct goodput {
	double baseline_per_s, after_per_s; /* -1 if unknown */
	double after_resolution; /* by how much the place of its window alone can change @after_per_s */
	const char *why_no_baseline; /* or NULL */
};

/* Returns the duration of the fastest successful write or request, or 0 if that is below 100 ms. */
int64_t goodput__min_response_time(const struct history *h, size_t workload);
void goodput__compute(const struct history *h, const struct timing *t, const struct writes *w,
		      const struct outcomes *x, const struct demands *d, struct goodput *g);

#endif

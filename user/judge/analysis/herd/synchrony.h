/* SPDX-License-Identifier: GPL-2.0-only */
/* synchrony.h: detects periodic bursts in a series of arrivals. */
#ifndef CHAOS_ANALYSIS_SYNCHRONY_H
#define CHAOS_ANALYSIS_SYNCHRONY_H

#include "judge/analysis/arrivals.h"
#include "lib/window.h"

#include <stdint.h>

/* A period is reported only if p is below SYNCHRONY_P and R is above SYNCHRONY_R. */
#define SYNCHRONY_P 0.001
#define SYNCHRONY_R 0.3

struct synchrony {
	int64_t period_ns; /* HISTORY_NONE if none was found */
	double r; /* Rayleigh's R of that period, or the highest of any period; -1 if unknown */
	double p; /* p-value, corrected for the number of periods that were tested */
};

/* Finds the period of the arrivals in @w. O(n log n). */
void synchrony__find(const struct arrivals *a, struct window w, struct synchrony *ret);

#endif

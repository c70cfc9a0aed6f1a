/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * overlaps.h: splits the run into intervals by the set of active faults, so that the effects of one
 * fault are not attributed to another.
 */
#ifndef CHAOS_ANALYSIS_OVERLAPS_H
#define CHAOS_ANALYSIS_OVERLAPS_H

#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

struct history;
struct history_fault;
struct history_op;

/* In a set of faults, bit i stands for element i of the array that was passed. */
struct fault_combination {
	uint32_t active;
	uint32_t
		ended; /* those that have ended since a fault last began, and may still have effects */
	struct windows times; /* in order */
};

struct fault_combinations {
	struct fault_combination *v; /* by their first time */
	size_t n;
	uint32_t overlapping; /* the faults that were active together with another */
};

/* The times in which no fault began or ended, and the results of the requests in each. */
struct fault_intervals {
	struct fault_interval *v;
	size_t n, n_series;
	struct interval_series *series; /* by interval and series of requests */
};

enum { COMBINATIONS_MAX = 16 };

/*
 * Finds the combinations of active faults, for those of the @n faults that overlap. @n is at most
 * 32. It gives up when it has found more than COMBINATIONS_MAX.
 */
void overlaps__compute(const struct history_fault *const *faults, size_t n,
		       struct fault_combinations *ret);
void overlaps__free(struct fault_combinations *c);

/* Finds none if @h has more than 32 faults. */
void fault_intervals__compute(const struct history *h, struct fault_intervals *ret);
/*
 * Does for a fault that begins during or just after another what outcomes__time() does for the
 * first. Returns the start of that fault if it caught @o in flight, and otherwise @t_ns.
 */
int64_t fault_intervals__time(const struct fault_intervals *c, const struct history_op *o,
			      int64_t t_ns);
void fault_intervals__free(struct fault_intervals *c);

#endif

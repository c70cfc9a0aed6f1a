/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * overlaps.h: divides the time of faults that overlap by which of them were active, so that what one
 * of them did does not appear under the name of another.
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

	/* For overlaps__time(). */
	struct fault_interval *intervals;
	size_t n_intervals, n_series;
	int64_t *
		slowest_ns; /* of the requests that were served within an interval, by interval and series */
};

enum { COMBINATIONS_MAX = 16 };

/*
 * Finds the combinations in which those of the @n faults were active that overlap. @n is at most 32.
 * It gives up when it has found more than COMBINATIONS_MAX.
 */
void overlaps__compute(const struct history *h, const struct history_fault *const *faults, size_t n,
		       struct fault_combinations *ret);
/*
 * Does for a fault that begins during another what outcomes__time() does for the first. Returns the
 * start of that fault if it caught @o in flight, and otherwise @t_ns.
 */
int64_t overlaps__time(const struct fault_combinations *c, const struct history_op *o,
		       int64_t t_ns);
void overlaps__free(struct fault_combinations *c);

#endif

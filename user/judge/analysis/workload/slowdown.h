/* SPDX-License-Identifier: GPL-2.0-only */
/* slowdown.h: the longest time in which responses were slow while no fault was active. */
#ifndef CHAOS_ANALYSIS_SLOWDOWN_H
#define CHAOS_ANALYSIS_SLOWDOWN_H

#include "judge/analysis/bounded_time.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"

#include <stdint.h>

struct slowdown {
	/*
	 * 0 if there was none, HISTORY_NONE if no workload has a baseline. It is a lower bound if the end
	 * of the run, a small baseline or a stall may hide a longer one.
	 */
	struct bounded_time time;
	bool at_end; /* a slowdown lasted until the end of the load */

	/* These are set if @time is positive. */
	size_t series; /* request__series() */
	int node;      /* of the clients that it affected; negative for all */
	int64_t from_ns;
	int64_t baseline_ns, median_ns; /* service times */
	bool median_at_least;		/* it includes timeouts */
};

void slowdown__compute(const struct history *h, const struct timing *t, struct slowdown *ret);
/* Returns whether a service time of @ns is ten times @baseline_ns, and at least 100 ms above it. */
bool slowdown__is_slow(int64_t ns, int64_t baseline_ns);

#endif

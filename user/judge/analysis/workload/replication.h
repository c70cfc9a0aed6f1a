/* SPDX-License-Identifier: GPL-2.0-only */
/* replication.h: how stale the replicas were, and when they converged after each heal. */
#ifndef CHAOS_ANALYSIS_REPLICATION_H
#define CHAOS_ANALYSIS_REPLICATION_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"

/* A time, or a bound of it. */
struct bounded_time {
	int64_t ns; /* may be HISTORY_NONE or HISTORY_NEVER */
	bool at_least, at_most;
	int64_t under_ns, over_ns; /* otherwise, it may be this much shorter or longer */
};

struct replication {
	struct bounded_time staleness, convergence;
	int stalest;		/* the node with the highest staleness, or -1 */
	int64_t sampling_reads; /* of the whole run */
};

/* Only the staleness during @windows counts; NULL stands for the whole run. */
void replication__compute(const struct history *h, const struct timing *t, const struct writes *w,
			  const struct windows *windows, struct replication *ret);

#endif

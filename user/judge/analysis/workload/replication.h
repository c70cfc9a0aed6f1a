/* SPDX-License-Identifier: GPL-2.0-only */
/* replication.h: how stale the replicas were, and when they converged after each heal. */
#ifndef CHAOS_ANALYSIS_REPLICATION_H
#define CHAOS_ANALYSIS_REPLICATION_H

#include "judge/analysis/bounded_time.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"

struct replication {
	struct bounded_time staleness, convergence;
	int stalest;		/* the node with the highest staleness, or -1 */
	int64_t sampling_reads; /* of the whole run */
};

/* Only the staleness during @windows counts; NULL stands for the whole run. */
void replication__compute(const struct history *h, const struct timing *t, const struct writes *w,
			  const struct windows *windows, struct replication *ret);

#endif

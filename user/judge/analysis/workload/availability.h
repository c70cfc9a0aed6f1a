/* SPDX-License-Identifier: GPL-2.0-only */
/* availability.h: write availability and failover times around the cut and the heal. */
#ifndef CHAOS_ANALYSIS_AVAILABILITY_H
#define CHAOS_ANALYSIS_AVAILABILITY_H

#include "judge/analysis/leadership/failover.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/demand.h"
#include "judge/analysis/workload/outcomes.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stdint.h>

struct gap {
	/* HISTORY_NONE for a side without demand. Its range is the idle time at its two ends. */
	struct bounded_time time;
	int workload; /* whose gap it is; ALL_WORKLOADS if none had a success in it */
	bool open;    /* requests were still failing at the end, so only its low end is known */
};

/* Makes @longest cover @x too. */
void gap__add(struct gap *longest, struct gap x);

struct availability {
	struct gap *side_gap; /* the longest, by side */
	/* The longest at a single node, if other faults than partitions can tell those of a side apart. */
	struct gap node_gap;
	int gap_node;
	struct bounded_time stepdown, elect, old_end, first_ack, heal_tail;
};

void availability__compute(const struct history *h, const struct timing *t,
			   const struct failovers *failovers, const struct outcomes *x,
			   const struct demands *d, struct availability *ret);
void availability__free(struct availability *a);
/* Computes the gaps in @ret within the windows @in, or if that is NULL, in the run. */
void availability__gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
			const struct demands *d, const struct windows *in,
			struct availability *ret);

#endif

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
	int64_t ns;	/* HISTORY_NONE for a side without demand */
	int64_t min_ns; /* without the idle time in which the service may have been up */
	int workload;	/* whose gap it is; ALL_WORKLOADS if none had a success in it */
	bool open;	/* requests were still failing at the end, so only @min_ns is known */
};

/* Makes @longest cover @x too. */
void gap__add(struct gap *longest, struct gap x);

struct availability {
	struct gap *side_gap; /* the longest, by side */
	int64_t stepdown_ns, elect_ns, old_end_after_heal_ns, first_ack_all_ns, heal_tail_ns;
	bool stepdown_at_least, elect_at_least, stepdown_at_most, elect_at_most, old_end_at_most;
	bool first_ack_at_most,
		heal_tail_at_most; /* they are upper bounds: no request was due for a while */
	/* The times may have been this much shorter. */
	int64_t stepdown_blind_ns, elect_blind_ns, old_end_blind_ns, first_ack_idle_ns,
		heal_tail_idle_ns;
	bool still_failing; /* first_ack_all_ns and heal_tail_ns are lower bounds */
};

void availability__compute(const struct history *h, const struct timing *t,
			   const struct failovers *failovers, const struct outcomes *x,
			   const struct demands *d, struct availability *ret);
void availability__free(struct availability *a);
/* Computes the longest gap of each side within the windows @in, or if that is NULL, in the run. */
void availability__gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
			const struct demands *d, const struct windows *in, struct gap *ret);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* availability.h: write availability and failover times around the cut and the heal. */
#ifndef CHAOS_ANALYSIS_AVAILABILITY_H
#define CHAOS_ANALYSIS_AVAILABILITY_H

#include "judge/analysis/leadership/failover.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/outcomes.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stdint.h>

struct availability {
	int64_t *side_gap;  /* longest gap by side; HISTORY_NONE for a side without clients */
	int *side_workload; /* whose gap that is; ALL_WORKLOADS if none had a success in it */
	int64_t stepdown_ns, elect_ns, old_end_after_heal_ns, first_ack_all_ns, heal_tail_ns;
	bool stepdown_at_least, elect_at_least, stepdown_at_most, elect_at_most;
	bool first_ack_at_most; /* they are upper bounds: no request was due for a while */
	bool still_failing;	/* first_ack_all_ns and heal_tail_ns are lower bounds */
};

void availability__compute(const struct history *h, const struct timing *t,
			   const struct failovers *failovers, const struct outcomes *x,
			   struct availability *ret);
void availability__free(struct availability *a);
/*
 * Computes for each side the longest time in @w without an acknowledgement, or HISTORY_NONE if the
 * side has no clients.
 */
void availability__gaps(const struct history *h, const struct timing *t, const struct outcomes *x,
			const struct window *w, int64_t *ret);

#endif

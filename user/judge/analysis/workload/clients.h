/* SPDX-License-Identifier: GPL-2.0-only */
/* clients.h: the outages that clients saw over the whole run. */
#ifndef CHAOS_ANALYSIS_CLIENTS_H
#define CHAOS_ANALYSIS_CLIENTS_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/demand.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/recovery/recovery.h"
#include "record/reader/history.h"

#include <stdint.h>

/* clients.c defines these numbers. Times are HISTORY_NONE and ratios are -1 if unknown. */
struct clients {
	int64_t outage_ns; /* longest time without a success while no fault was active */
	int64_t outage_from_ns;
	int64_t max_outage_from_ns;
	int64_t max_outage_ns; /* with idle time, the silence of a command, and a backoff (demand.h) */
	/* When a fault or the end first cut a long outage short, or 0. @outage_ns is then a lower bound. */
	int64_t outage_cut_ns;
	int outage_workload;
	double missing; /* fraction of the baseline's successes that is missing at the end */
	int missing_workload;
	struct window missing_in; /* when the requests were due that count for it */
	double interrupted;	  /* fraction of the time without a fault */
	int interrupted_workload;
	bool interrupted_under_fault; /* see final_faults.c; @interrupted is then a lower bound */
	bool stalled; /* clients could not run, so times without a success are upper bounds */
};

void clients__compute(const struct history *h, const struct timing *t,
		      const struct outcomes *outcomes, const struct demands *demands,
		      const struct recovery *recovery, struct clients *ret);
/* Returns the longest outage with its range. */
struct bounded_time clients__outage(const struct clients *c);

#endif

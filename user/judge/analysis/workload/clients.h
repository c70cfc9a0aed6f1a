/* SPDX-License-Identifier: GPL-2.0-only */
/* clients.h: outages, slowdowns and error rates that clients saw over the whole run. */
#ifndef CHAOS_ANALYSIS_CLIENTS_H
#define CHAOS_ANALYSIS_CLIENTS_H

#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"

#include <jansson.h>
#include <stdint.h>

enum { HTTP_STATUSES = 1000 };

/* clients.c defines these numbers. Times are HISTORY_NONE and ratios are -1 if unknown. */
struct clients {
	int64_t outage_ns; /* longest time without a success while no fault was active */
	int64_t outage_from_ns;
	int outage_workload;
	int64_t unsent_ns; /* longest time in which the clients lagged and sent nothing, or 0 */
	int64_t unsent_from_ns;
	int unsent_workload;
	int64_t leaderless_ns; /* longest time without a leader while no fault was active */
	double missing;	       /* fraction of the baseline's successes that is missing at the end */
	int missing_workload;
	double interrupted; /* fraction of the time without a fault */
	int interrupted_workload;
	int64_t requests, failed;	  /* attempts of the workloads that have no check */
	int64_t failed_by[HTTP_STATUSES]; /* by HTTP status; index 0 is "no response" */
	double excess;			  /* error rate above the baseline */
	int64_t slow_ns;		  /* longest slowdown while no fault was active */
	int64_t slow_from_ns, slowest_ns, baseline_ns;
	int slow_workload;
};

void clients__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		      struct clients *ret);
/* Returns the lists in the member "requests" of summary.json (new reference). */
json_t *requests__json(const struct history *h, const struct clients *s);

#endif

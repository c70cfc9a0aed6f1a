/* SPDX-License-Identifier: GPL-2.0-only */
/* consumers.h: what the consumers of a log have received, and when. */
#ifndef CHAOS_ANALYSIS_CONSUMERS_H
#define CHAOS_ANALYSIS_CONSUMERS_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/latency.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"

/* The result for one element of history.consumers; consumers.c defines the numbers. */
struct consumption {
	const struct history_consumers *plan;
	bool started; /* otherwise the numbers mean nothing */
	size_t n_partitions;
	int64_t received, missed, pending, unexpected, duplicates, reordered, rebalances, lag;
	int64_t stall_ns, outage_ns;
	bool stall_at_least, outage_at_least; /* it lasted until the consumers stopped */
	int64_t max_outage_ns; /* if only the faults that explain a stall count; 0: they are all */
	bool outage_unbounded; /* another fault began, or the consumers stopped, before its end */
	struct latencies delay, max_delay; /* as the clocks show it; with their errors added */

	/* These are for the findings. The pointers are into the history, and may be NULL. */
	int64_t stall_from_ns;
	/* The last delivery of the partition before the stall, and the one that ended it. */
	const struct history_consumer_event *stall_before, *stall_end;
	const struct history_consumer_event *first_reordered, *first_unexpected, *last_error;
	int64_t first_missed, first_missed_ns; /* its value, and when it was acknowledged */
};

/*
 * Returns an element for each of h->consumers. With @within, which may be NULL, the numbers cover
 * only these times, except for missed, pending and unexpected.
 */
struct consumption *consumers__compute(const struct history *h, const struct timing *t,
				       const struct writes *w, const struct windows *within);
void consumers__free(struct consumption *v, size_t n); /* accepts NULL */
/* Returns the quantile @q of the delay. It is an upper bound if clock errors exceed a tenth of it. */
struct percentile consumption__delay(const struct consumption *x, double q);

/*
 * The result of the check `log` in @checks (see checks.h) covers the stored messages. This adds
 * what their consumers have found.
 */
void consumers__amend_checks(const struct history *h, const struct consumption *v, json_t *checks);

#endif

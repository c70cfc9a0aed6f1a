/* SPDX-License-Identifier: GPL-2.0-only */
/* probes.h: the results of health probes. Role probes are analyzed in leadership/. */
#ifndef CHAOS_ANALYSIS_PROBES_H
#define CHAOS_ANALYSIS_PROBES_H

#include "record/reader/history.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

struct probe_totals {
	int64_t samples, failures;
	int64_t consecutive; /* the most consecutive failures at one node */
	int64_t due; /* the most requests that were due during such failures, if at least `failures` */
	struct window stall; /* probes__stall() */
	bool failed;
	bool conclusive;    /* it has failed, and not merely for lack of a response */
	bool pending;	    /* some node has neither passed nor failed */
	bool missed_faults; /* it has no result during a fault that it was to observe */
	bool missed_heal;   /* its interval is so long that no request followed the last heal */
	bool ends_failing;  /* the last result at some node is a failure */
	bool unavailable;   /* it got a status 5xx, 408 or 429, or no result, during a fault */
	const char *error;  /* of the last failure */
	int error_node;	    /* where that was */
	const char *no_response; /* the error of the last failure that was no response */
};

struct probe_location {
	char v[128];
};

/* Returns " on NODE" for a message about @p, or "" if it runs in only one instance. */
struct probe_location probes__location(const struct history *h, const struct history_probe *p,
				       int node);
/*
 * Returns a fault that began while @p ran, and during which it has none of its @n results @v, or NULL.
 * For a brief fault or an action, any later result will do.
 */
const struct history_fault *probes__missed_fault(const struct history *h,
						 const struct history_probe *p,
						 const struct history_probe_result *v, size_t n);
/*
 * Returns the first time in which @p skipped enough requests to miss a failure, or {0, 0}.
 * @v has its @n results at one node.
 */
struct window probes__stall(const struct history *h, const struct history_probe *p,
			    const struct history_probe_result *v, size_t n);
struct probe_totals probes__totals(const struct history *h, size_t probe);
/* Returns the member "probes" of summary.json (new reference). */
json_t *probes__json(const struct history *h);

#endif

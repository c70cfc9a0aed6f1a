/* SPDX-License-Identifier: GPL-2.0-only */
/* windowed.h: the summary of a part of the run, for expectations with `in PHASE`. */
#ifndef CHAOS_VERDICT_WINDOWED_H
#define CHAOS_VERDICT_WINDOWED_H

#include "judge/verdict/metrics.h"
#include "lib/error.h"

#include <jansson.h>

struct analysis;
struct expect;
struct windows;

/* Adds the times of the phase of @e to @ret. It fails as windowed__summary() does. */
int windowed__times(const struct analysis *a, const struct expect *e, struct windows *ret,
		    struct error *why);

/*
 * Returns the summaries in which the path of @e is looked up (new references): the normal one, and
 * the worst case, in which every node claims during its sampling gaps. Returns -ENOENT, with the
 * reason in @why, if the run has no such phase.
 */
int windowed__summary(const struct analysis *a, const struct expect *e, json_t **ret,
		      json_t **ret_worst, struct error *why);

/*
 * Requests that were in flight at the start of a fault may make its numbers worse, but never better.
 * Returns whether @due, the value of @m without them, must therefore replace @all.
 */
bool windowed__is_diluted(const struct metric *m, struct metric_value all, struct metric_value due);

/* Some of the requests of a run. */
struct request_filter {
	const struct windows *times;
	int workload;  /* or ALL_WORKLOADS */
	bool only_due; /* without those that were in flight at the start of @times */
};

/*
 * Calls @fn with an analysis of the requests that were due in @f->times. It has only their counts and
 * their latency, which is far cheaper than a summary. If many were already in flight at the start, it
 * calls @fn again without those; see windowed__is_diluted().
 */
void windowed__requests(const struct analysis *a, const struct request_filter *f,
			void (*fn)(const struct analysis *part, json_t *arg), json_t *arg);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* permanent_kill.h: what follows from a kill after which nothing is restarted. */
#ifndef CHAOS_ANALYSIS_PERMANENT_KILL_H
#define CHAOS_ANALYSIS_PERMANENT_KILL_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/outcomes.h"

/* Returns the last such kill, or NULL. */
const struct history_fault *permanent_kill__last(const struct history *h);
/* Returns when the first one began, or INT64_MAX. */
int64_t permanent_kill__first(const struct history *h);
/* Returns when such a kill ended all processes of the server that @workload uses at @node, or INT64_MAX. */
int64_t permanent_kill__time(const struct history *h, size_t workload, int node);
/*
 * Returns whether the remaining servers were still failing requests of @series (request__series()) at the
 * end of the run. Returns false if there was no such kill, or the clients have not stopped yet.
 */
bool permanent_kill__ends_failing(const struct history *h, const struct timing *t,
				  const struct outcomes *x, size_t series);

#endif

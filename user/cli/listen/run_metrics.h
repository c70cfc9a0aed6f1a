/* SPDX-License-Identifier: GPL-2.0-only */
/* run_metrics.h: /metrics of one run, from its status and from the operations in its record. */
#ifndef CHAOS_CLI_LISTEN_RUN_METRICS_H
#define CHAOS_CLI_LISTEN_RUN_METRICS_H

#include <jansson.h>

struct experiment;
struct metrics;
struct run_metrics;

/* Adds the series of a run of @e to @metrics, with @name as their label `run`. */
struct run_metrics *run_metrics__new(struct metrics *metrics, const struct experiment *e,
				     const char *name);
/* Removes the series again. */
void run_metrics__free(struct run_metrics *m);
/*
 * Call it after each metrics__start_round(). @status is that of the run (run/run.h), with the edges
 * of its faults. @dir is NULL until the run has a directory.
 */
void run_metrics__set_status(struct run_metrics *m, const char *dir, const json_t *status);
/* Counts a bounded part of what was added to the record. Returns true if there is more. */
bool run_metrics__read(struct run_metrics *m);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * analysis_worker.h: the process that reads the record, evaluates the guards and writes the report.
 * It reads the record while that is being written, so little is left to do at the end. The record
 * contains text from the servers, so the controller never parses it; this process has no privileges
 * (lib/os/job.h).
 */
#ifndef CHAOS_RUN_ANALYSIS_WORKER_H
#define CHAOS_RUN_ANALYSIS_WORKER_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

struct analysis_worker;

/* Does not start the process yet. @e and the run directory @dir are borrowed. */
struct analysis_worker *analysis_worker__new(const struct experiment *e, const char *dir,
					     bool no_report);
/* Accepts NULL. */
void analysis_worker__free(struct analysis_worker *a);

/*
 * For a run on several machines: the process calls @merge to write the record into the directory
 * whenever it needs one, instead of following a record that grows.
 */
void analysis_worker__set_merge(struct analysis_worker *a,
				int (*merge)(const char *dir, struct error *err));

/* Before the start: makes each evaluation call judge__is_steady() too. */
void analysis_worker__test_steady(struct analysis_worker *a);
/* Its result in the last complete evaluation. */
bool analysis_worker__is_steady(const struct analysis_worker *a);

/* Starts the process. The record must exist. */
int analysis_worker__start(struct analysis_worker *a);
/* Kills the process if it is running. */
void analysis_worker__stop(struct analysis_worker *a);
bool analysis_worker__is_running(const struct analysis_worker *a);

/*
 * Requests an evaluation of the guards. @counts is that of injector__active_counts(), because the
 * record has only the counts of faults that have ended. After an error the process must be stopped.
 */
int analysis_worker__evaluate(struct analysis_worker *a, const json_t *counts);
/*
 * Returns 0 while the evaluation is in progress, -ESRCH if a process has died, or -EBADMSG if the
 * record is unreadable. Returns 1 when it is complete, with the index of the first guard whose
 * condition is true (or -1) and the CPU time it took. Returns -ENODATA with the index of a guard whose
 * metric has lost its source, and -ETIME with that of one whose requests time out too soon.
 */
int analysis_worker__poll(struct analysis_worker *a, int *ret_guard, int64_t *ret_elapsed_ns);

/*
 * After the "end" event: waits until the report is written, and starts a process for that if there
 * is none. Returns {summary (optional), code, error}, or NULL if the process has died.
 */
json_t *analysis_worker__report(struct analysis_worker *a);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps.h: tracks the steps of an experiment, whose times depend on what happens. On a single host,
 * the run itself decides when a check has passed. In a cluster, the agents agree on one time for
 * all nodes and write it to the members file.
 */
#ifndef CHAOS_RUN_STEPS_H
#define CHAOS_RUN_STEPS_H

#include "observe/observer.h"

struct step_tracker;

struct step_tracker *step_tracker__new(const struct experiment *e, struct journal *journal);
/* Accepts NULL. */
void step_tracker__free(struct step_tracker *t);

/*
 * Updates the times of the steps, and starts the probes of those that have started. @members may be
 * NULL.
 */
void step_tracker__tick(struct step_tracker *t, const struct members_file *members,
			struct observer *observer, int64_t now);
/* The times of the steps as far as they are known. The array stays valid, and ticks update it. */
const struct step_time *step_tracker__times(const struct step_tracker *t);
/* The run time at which all steps end; without steps, the end of the experiment. */
int64_t step_tracker__end(const struct step_tracker *t);

/* Returns a new {"NAME": passed, or null while it is pending} of the checks with a probe here. */
json_t *step_checks__json(const struct experiment *e, const struct observer *observer);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * overview.h: combines what the machines report into what a run on one host would. The inputs are
 * objects with an untrusted value for each machine, by its name. The results are new references.
 * Pure.
 */
#ifndef CHAOS_RUN_REMOTE_OVERVIEW_H
#define CHAOS_RUN_REMOTE_OVERVIEW_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

/*
 * Returns the "phase", "faults", "nodes" and "workloads" of a status (run/run.h). @owners maps each
 * instance to its machine; what a machine says about the instances of others is ignored.
 */
json_t *overview__status(const struct experiment *e, const json_t *statuses, const json_t *owners);
/* The same for run_result.faults, from the "ended" messages. */
json_t *overview__results(const struct experiment *e, const json_t *endings);
/* As coordination__report(), but without what @machine says about the instances of others. */
json_t *overview__report(const struct experiment *e, const json_t *status, const json_t *owners,
			 const char *machine);
/* The argument of guards__set_counts(), from the result of overview__status(). */
json_t *overview__active_counts(const json_t *status);

#endif

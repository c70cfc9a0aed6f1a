/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coordinator.h: runs an experiment whose endpoints are on several machines, with SSH as the
 * transport of run/coordination.h. The records of the machines are merged. The coordinator
 * touches no network itself and needs no privileges; endpoints on its own machine get an agent like
 * any other. Nothing that a machine sends is trusted, and records are parsed only in a sandbox.
 */
#ifndef CHAOS_RUN_REMOTE_COORDINATOR_H
#define CHAOS_RUN_REMOTE_COORDINATOR_H

#include "run/run.h"

/*
 * As run__execute(). No fault begins unless all machines are ready, and if the run ends on one of
 * them or its connection is lost, it ends on all.
 */
int coordinator__run(const struct experiment *e, const struct run_options *opts,
		     struct run_result *ret, struct error *err);
/*
 * Validates @e on its machines without changing them. Returns an exit status. @ret has the result
 * of ssh_agent_options.describe for each machine, by its name.
 */
int coordinator__check(const struct experiment *e, json_t **ret, struct error *err);
/*
 * Runs `chaos ARGV...` as root on @machine. @ret is {exit, stdout, stderr}. The message of an error
 * names the machine.
 */
int coordinator__execute(const char *machine, const json_t *argv, json_t **ret, struct error *err);

#endif

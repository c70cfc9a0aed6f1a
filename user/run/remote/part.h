/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * part.h: the process that runs the part of one machine. It watches the coordinator's heartbeat
 * itself, and renews the lease of the faults only while that arrives. So they end even if the
 * agent, which passes the messages on, is stopped or hangs.
 */
#ifndef CHAOS_RUN_REMOTE_PART_H
#define CHAOS_RUN_REMOTE_PART_H

#include "run/run.h"

/* Runs @e, and exchanges the messages of agent.h over @fd. The last one is "ended". */
void part__run(const struct experiment *e, const struct run_options *opts, uint64_t run_number,
	       int fd);

/* Returns @text as JSON. If it is not valid UTF-8, the bytes beyond ASCII are replaced. */
json_t *part__string(const char *text);

#endif

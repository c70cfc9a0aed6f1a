/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * command.h: supervises the command of a workload, in a worker (lib/os/worker.h). It logs the output
 * without secrets, and records the operations that the command reports (results.h) and its exit.
 */
#ifndef CHAOS_WORKLOAD_COMMAND_H
#define CHAOS_WORKLOAD_COMMAND_H

#include "lib/os/worker.h"
#include "record/journal.h"
#include "spec/experiment/experiment.h"

struct command_shared {
	_Atomic int64_t grace_ns; /* from SIGINT to SIGKILL; the controller may change it */
	_Atomic uint64_t successes, failures;
	_Atomic int exec_errno; /* why the command could not be started, or 0 */
};

struct command_job {
	const struct workload *workload;
	const char *node;
	struct journal *journal;
	char **argv;
	const char *results; /* a file that is read while it grows, or NULL */
	char *files;	     /* a glob pattern for files that are read at the end, or NULL */
	int log_fd;
	/* It starts at @from_ns, and is interrupted at @until_ns (CLOCK_MONOTONIC) or by @halt. */
	int64_t from_ns, until_ns;
	const struct halt *halt;
	struct command_shared *shared;
};

/* The body of the worker. */
void command__run(void *job);

#endif

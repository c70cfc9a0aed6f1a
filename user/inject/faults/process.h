/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * process.h: faults that act on processes rather than packets: kill, stop, pause, clock and disk,
 * and the commands of an operator, which the observer runs.
 * The processes of a lab node are found by its network namespace, and the kernel kills them when
 * the controller exits. Other processes are paused with ptrace_stop.h.
 *
 * @fault is the index of a process fault in the experiment.
 */
#ifndef CHAOS_INJECT_PROCESS_H
#define CHAOS_INJECT_PROCESS_H

#include "inject/context.h"

struct process_faults;

struct process_faults *process_faults__new(const struct inject_context *ctx);
void process_faults__free(struct process_faults *pf);

/*
 * Applies the fault, which is planned for @during, in run time. Returns the number of affected processes or
 * pods.
 */
unsigned int process_faults__begin(struct process_faults *pf, size_t fault, struct window during);
/*
 * Extends an active pause to the containers that its pods have got since the last call. Returns the
 * number of their processes.
 */
unsigned int process_faults__follow_pods(struct process_faults *pf, size_t fault);
/* Reverts the fault, and restarts the commands of lab nodes that it terminated. */
void process_faults__end(struct process_faults *pf, size_t fault);

/*
 * Returns true if we can detect when @f affects a process. Other faults count as a hit when they
 * start.
 */
bool process_fault__detects_hits(const struct fault *f);
/* Returns true if such a fault has affected a process. */
bool process_faults__was_hit(struct process_faults *pf, size_t fault);
/*
 * The number of sync calls that a disk fault has failed or delayed in the occurrences that ended.
 */
uint64_t process_faults__syncs(const struct process_faults *pf, size_t fault);
/* Returns true if the active fault is a command that has exited, which ends its window early. */
bool process_faults__is_done(const struct process_faults *pf, size_t fault);

/*
 * The pods that the agent is to delete, as a borrowed [{namespace, name, uid, grace_s}], or NULL.
 */
json_t *process_faults__pods_to_delete(const struct process_faults *pf);
/* Returns true if @fault has failed to pause or kill a process outside the lab. */
bool process_faults__has_failed(const struct process_faults *pf, size_t fault);

#endif

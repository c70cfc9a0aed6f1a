/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * actions.h: runs the commands of `command` faults, an operator's actions. The timeline of the
 * faults decides when. In a lab, a command is a process of its node. Elsewhere it runs in a worker
 * (lib/os/worker.h) in the network namespace of an instance. Its result is an "action" event.
 *
 * A command that cannot be started, fails or has to be killed is an impairment: the experiment
 * relies on its effect, so the run must not pass without it.
 */
#ifndef CHAOS_OBSERVE_ACTIONS_H
#define CHAOS_OBSERVE_ACTIONS_H

#include "observe/instance.h"

struct actions;

/* The arguments are borrowed. @lab may be NULL. */
struct actions *actions__new(const struct experiment *e, const struct instances *instances,
			     struct lab *lab, struct journal *journal);
/* Kills the commands that are still running outside the lab, without recording them. */
void actions__free(struct actions *set);

/* Starts the command of @f in each instance of its endpoints. Returns how many were started. */
unsigned int actions__start(struct actions *set, const struct fault *f);
/* Returns true while a command of @f is running. */
bool actions__are_running(const struct actions *set, const struct fault *f);
/* Kills the commands of @f that are still running, and records the results of all. */
void actions__finish(struct actions *set, const struct fault *f);

#endif

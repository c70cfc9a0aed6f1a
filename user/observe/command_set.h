/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * command_set.h: the workloads that are the user's own programs. Each runs once, in the first
 * instance of its endpoint, with its output in workloads/NAME.log of the run directory.
 */
#ifndef CHAOS_OBSERVE_COMMAND_SET_H
#define CHAOS_OBSERVE_COMMAND_SET_H

#include "observe/instance.h"
#include "observe/observer.h"

struct command_set;

struct command_set *command_set__new(const struct observer_config *cfg,
				     const struct instances *instances);
/* Each command starts at its `at`. */
int command_set__start(struct command_set *cs, struct error *err);
/*
 * At the end of the run: gives each command its `timeout` to exit, and then interrupts it. Returns
 * false if there are no commands.
 */
bool command_set__finish(struct command_set *cs);
/* Interrupts the commands now, and waits for them. */
void command_set__stop(struct command_set *cs);
void command_set__free(struct command_set *cs);

/* Ends the run and returns true if the process that supervises a command has died. */
bool command_set__check_failed(struct command_set *cs);
/* The number of successful operations that the commands have reported so far. */
uint64_t command_set__successes(const struct command_set *cs);
/* The member `commands` of the status (run/run.h), as a new reference. */
json_t *command_set__status(const struct command_set *cs);

#endif

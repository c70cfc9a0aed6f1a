/* SPDX-License-Identifier: GPL-2.0-only */
/* commands.h: whether an experiment has commands of the user, apart from those of lab nodes. */
#ifndef CHAOS_EXPERIMENT_COMMANDS_H
#define CHAOS_EXPERIMENT_COMMANDS_H

#include "spec/experiment/experiment.h"

/*
 * Returns true if the run executes the user's programs. They may start at any time, even after the
 * last fault.
 */
bool experiment__runs_commands(const struct experiment *e);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * state_internal.h: shared by state.c (the directories of runs) and state_control.c (their
 * sockets).
 */
#ifndef CHAOS_STATE_INTERNAL_H
#define CHAOS_STATE_INTERNAL_H

#include "run/state.h"

#define STATE_CONTROL "control"

/* The socket of a run, opened with O_PATH; negative errno as in state.c. */
int state__open_control(const struct state_entry *e);
/* Listen on a new socket in the directory @run_fd. Returns its descriptor, or negative errno. */
int state__listen(int run_fd);

#endif

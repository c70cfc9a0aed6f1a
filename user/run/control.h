/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * control.h: serves `chaos status` and `chaos stop` on the control socket of a run. The event loop
 * normally does this itself. While the main thread is busy for a long time (starting a lab, doing
 * the final reads, writing the report), a control thread takes its place.
 */
#ifndef CHAOS_RUN_CONTROL_H
#define CHAOS_RUN_CONTROL_H

#include "record/journal.h"
#include "run/registry.h"

struct control;

/* @signal and @wake_fd are those of struct run_options. All arguments are borrowed. */
struct control *control__new(struct registration *registration, const struct journal *journal,
			     const _Atomic int *signal, int wake_fd);
/* Stops the thread first. Accepts NULL. */
void control__free(struct control *c);

/* Serves one request in the calling thread. @status is borrowed. */
void control__serve(struct control *c, const json_t *status);
/*
 * Starts the control thread, which replies with @status and takes ownership of it. A thread that is
 * running is stopped first.
 */
void control__start_thread(struct control *c, json_t *status);
/* Does nothing if no thread is running. Accepts NULL. */
void control__stop_thread(struct control *c);

/* Returns true once `chaos stop` has been received. Accepts NULL. */
bool control__stop_requested(const struct control *c);
/* A flag for long waits to poll. The control thread sets it on a signal or a stop request. */
const _Atomic int *control__cancel_flag(const struct control *c);

#endif

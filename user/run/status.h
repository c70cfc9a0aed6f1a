/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * status.h: the status of a run as one JSON object, whose members run.h lists. The terminal
 * receives it ten times a second, and `chaos status` on request. For readers that must not wait for
 * the run it is also written to two files: live.json in the registry, and the file of --live.
 */
#ifndef CHAOS_RUN_STATUS_H
#define CHAOS_RUN_STATUS_H

#include "observe/observer.h"
#include "run/registry.h"

struct run_status;

/* @path is the file of --live, or NULL. All arguments here are borrowed. */
int run_status__open(const struct experiment *e, struct journal *journal, const char *path,
		     struct run_status **ret, struct error *err);
/* Accepts NULL. */
void run_status__free(struct run_status *s);
/* From now on, live.json is written too. */
void run_status__set_registration(struct run_status *s, struct registration *registration);
/* Required, with the registration, before run_status__json() and run_status__tick(). */
void run_status__set_sources(struct run_status *s, struct injector *injector,
			     const struct observer *observer);
/* See run_options.watch. */
void run_status__set_watch(struct run_status *s, void (*watch)(void *arg, const json_t *status),
			   void *arg);

/* Returns a new reference to the status at run time @now. */
json_t *run_status__json(struct run_status *s, int64_t now);
/*
 * Writes the files once a second, and at once if a fault, a member, a warning or the phase has
 * changed.
 */
void run_status__tick(struct run_status *s, int64_t now);
/*
 * Returns a copy of the last status that was written, with @phase as its phase, for another thread.
 */
json_t *run_status__snapshot(const struct run_status *s, const char *phase);
/* Writes @phase and the journal's outcome and reason to the files. */
void run_status__end(struct run_status *s, const char *phase);

#endif

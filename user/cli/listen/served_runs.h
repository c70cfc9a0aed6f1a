/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * served_runs.h: the runs whose reports and metrics the server of `--listen` has: the one of
 * `chaos run` at /, or the trials of `chaos explore` at /1/, /2/ and so on, with their list at /.
 */
#ifndef CHAOS_CLI_LISTEN_SERVED_RUNS_H
#define CHAOS_CLI_LISTEN_SERVED_RUNS_H

#include <jansson.h>

struct experiment;
struct server_response;
struct served_runs;

/* It lasts as long as the process, and so must @e. */
struct served_runs *served_runs__new(const struct experiment *e, bool trials);
/* @message is the status of the run (run/run.h), or an event of a trial (explore/runner/pool.h). */
void served_runs__update(struct served_runs *all, json_t *message);
/*
 * Does a bounded part of the work that is ready. Returns the milliseconds until the next step is
 * due, and sets @ret_resume if a page that was HTTP_LATER is complete.
 */
int served_runs__step(struct served_runs *all, bool *ret_resume);
void served_runs__serve(struct served_runs *all, const char *path, struct server_response *ret);

#endif

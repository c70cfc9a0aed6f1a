/* SPDX-License-Identifier: GPL-2.0-only */
/* listen.h: `--listen`, which serves the report and the metrics of a run while it lasts. */
#ifndef CHAOS_CLI_LISTEN_H
#define CHAOS_CLI_LISTEN_H

#include "run/run.h"

#define LISTEN_HELP \
	"serve a live report, and /metrics for Prometheus; on loopback unless there is an ADDRESS"

/*
 * Like run__execute(), with a server on @address meanwhile, unless that is NULL. It is "PORT",
 * "ADDRESS:PORT" or "[ADDRESS]:PORT". If it cannot be used, the result is EXIT_USAGE and nothing is
 * changed.
 */
int listen__execute(const char *address, const struct experiment *e, const struct run_options *opts,
		    struct run_result *ret, struct error *err);

struct listener {
	pid_t pid;
	int fd; /* -1 until it is started */
};

/* Starts the server for one run of @e, or for the @trials of `chaos explore`. */
int listener__start(struct listener *l, const char *address, const struct experiment *e,
		    bool trials, struct error *err);
/* Passes @message to served_runs__update() in the server. It never blocks. */
void listener__send(void *listener, const json_t *message);
void cleanup_listener(const struct listener *l);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* run.h: runs the experiment of `chaos inject`, in the foreground or detached. */
#ifndef CHAOS_CLI_INJECT_RUN_H
#define CHAOS_CLI_INJECT_RUN_H

#include <jansson.h>

struct inject_command;

/* How a run of `chaos inject` is displayed, and how its exit status is determined. */
struct inject_run {
	const char *listen; /* the argument of --listen, or NULL */
	bool json;	    /* print the counters as JSON */
	bool allow_idle;    /* exit status 0 even if no packet was hit */
	bool endless;	    /* no duration: Ctrl-C is the normal way to stop */
	bool named;	    /* by --name, so it replaces the earlier run of that name */
	const char *text;   /* the experiment; with @labels, for inject__translate_errors() */
	struct inject_command *command; /* the fault lasts as long as it runs; or NULL */
	bool from_command;		/* the fault applies only to its packets */
	const json_t *labels;
	const json_t *no_match; /* result of cli__no_match_reasons() before the run; or NULL */
};

struct experiment;
struct run_options;

/* Returns the exit status. */
int inject__run(const struct experiment *e, struct run_options *opts, const struct inject_run *run);
/* Run in the background. Returns once the fault is active, and prints the name of the run. */
int inject__detach(const struct experiment *e, struct run_options *opts,
		   const struct inject_run *run);

#endif

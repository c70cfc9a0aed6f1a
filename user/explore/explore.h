/* SPDX-License-Identifier: GPL-2.0-only */
/* explore.h: `chaos explore`: the search for the fault that breaks a system, and --links. */
#ifndef CHAOS_CLI_EXPLORE_H
#define CHAOS_CLI_EXPLORE_H

#include "spec/experiment/experiment.h"
#include "explore/runner/cluster.h"

struct explore_options {
	const char *out; /* result directory; made if it is not there */
	int64_t for_ns;	 /* no new trial after this time */
	size_t trials;	 /* at most so many; 0: no limit */
	size_t jobs;	 /* at a time */
	uint64_t seed;
	unsigned int actions; /* what trials may do: bits of enum trial_action (explore/search/trial.h) */
	int64_t hold_ns;      /* links: how long each fault lasts */
	bool json;	      /* links: print the result as JSON */
	bool random;	      /* draw trials at random, to compare with the search */
	struct cluster_spec cluster; /* .image NULL: trials run on this machine */
	const volatile int *stop;    /* set by signal handlers: 0 = go on, else the signal */
	int wake_fd;		     /* readable when *stop was set */
};

/* Services that run already, for --links. */
struct explore_running {
	const char *selectors[32]; /* the services */
	size_t n_selectors;
	const char *url;  /* the address that users ask */
	const char *from; /* selector of the users' place; NULL: here */
};
#define EXPLORE_USER "user" /* the endpoint of that place */

int explore__running(const struct explore_running *x, uint64_t seed, struct experiment **ret,
		     struct error *err);

/* Make the pool that runs the trials, on this machine or in a cluster. */
int explore__pool(const struct explore_options *o, size_t jobs, struct pool **ret,
		  struct error *err);

/* explore_pod.c: copy chaos with its libraries to @dir; run the trial in @file. Exit statuses. */
int explore__install(const char *dir);
int explore__in_pod(const char *file, const struct explore_options *o);

/* Both return the exit status: 1 if something was found, 0 if nothing was. */
int explore__search(const struct experiment *e, const struct explore_options *o);
int explore__links(const struct experiment *e, const struct explore_options *o);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* trials.h: runs the trials of a search, several at a time, and prints their results. */
#ifndef CHAOS_CLI_EXPLORE_TRIALS_H
#define CHAOS_CLI_EXPLORE_TRIALS_H

#include "explore/explore.h"

#include "explore/runner/pool.h"
#include "explore/search/trial_log.h"

struct trials {
	const struct experiment *e;
	const struct explore_options *o;
	const struct search_ui *ui;
	struct servers servers;
	struct record record; /* trial 0 is the control run, without faults */
	struct pool *pool;
	uint64_t seed;
	int64_t start_ns;
	int64_t late_ns;   /* delay of all faults, if clients are not served from the start */
	const char *doing; /* for the status line */
	bool only_harm; /* ignore bad service: worse harm was found, or the machine is too busy */
};

/* All return 0 or a negative errno with a message; -EINTR: the user has stopped the search. */
int trials__open(struct trials *t, const struct experiment *e, const struct explore_options *o,
		 const struct search_ui *ui, struct error *err);
void trials__close(struct trials *t);

/* How long a run with @trial takes. This depends on what the runs so far have shown. */
int64_t trials__duration(const struct trials *t, const struct trial *trial);

/* "leader cut off for 10 s"; the caller frees it. */
char *trials__words(const struct trials *t, const struct trial *trial);
/* @trial with its faults delayed by late_ns, so that clients are served before them. */
struct trial trials__late(const struct trials *t, const struct trial *trial);
/* Write the experiment of @trial, which is trial number @id. The caller frees @ret. */
int trials__write(const struct trials *t, const struct trial *trial, size_t id, char **ret,
		  struct error *err);
/* Start @trial. There must be room in the pool. */
int trials__start(struct trials *t, const struct trial *trial, struct error *err);
/*
 * Wait until a trial has ended, and print it. A trial that was disturbed by the machine is run
 * again, at most three times in all. -ECHILD: no trial is running.
 */
int trials__wait(struct trials *t, size_t *ret_id, struct error *err);

/*
 * Is the machine calm enough to judge the service in a run of this length? To find out, run the
 * system three times without faults. If one run is not healthy, bad service does not count from now
 * on. 0 or a negative errno.
 */
int trials__check_calm(struct trials *t, int64_t duration_ns, struct error *err);

struct repeated {
	size_t ended;	      /* runs of this trial */
	size_t breaks, runs;  /* of the runs with a clear result: broken ones, and all */
	size_t broke, passed; /* ids of the last run that broke, and that passed; SIZE_MAX: none */
};
/* Has @x broken the system in a way that counts? */
bool trials__breaks(const struct trials *t, const struct tried *x);
void trials__count(const struct trials *t, const struct trial *trial, struct repeated *ret);
/* Run @trial until it has run @n times in all; with @majority, until the result is clear. */
int trials__repeat(struct trials *t, const struct trial *trial, size_t n, bool majority,
		   struct repeated *ret, struct error *err);

bool trials__is_over(const struct trials *t); /* the time of --for */

#endif

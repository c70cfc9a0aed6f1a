/* SPDX-License-Identifier: GPL-2.0-only */
/* trials.h: the state of a search. Runs its trials concurrently and logs their results. */
#ifndef CHAOS_EXPLORE_TRIALS_H
#define CHAOS_EXPLORE_TRIALS_H

#include "explore/explore.h"
#include "explore/runner/pool.h"
#include "explore/search/trial_log.h"

struct trials {
	const struct experiment *e;
	const struct explore_options *o;
	const struct search_ui *ui;
	struct trial_servers servers;
	struct trial_log log; /* trial 0 is the control run, without faults */
	struct pool *pool;
	uint64_t seed;
	int64_t start_ns;
	int64_t warmup_ns;    /* added to the start of all faults if clients are slow to start */
	const char *phase;    /* see struct search_progress */
	bool overloaded;      /* runs without faults have failed too */
	bool violation_found; /* the failure to shrink is one that no overload can cause */
};

/*
 * Functions that return int return 0 or a negative errno with a message. -EINTR means that the user
 * has interrupted the search.
 */
int trials__open(struct trials *t, const struct experiment *e, const struct explore_options *o,
		 const struct search_ui *ui, struct error *err);
void trials__close(struct trials *t);

/* Return the duration of a run with @trial, which depends on the election times measured so far. */
int64_t trials__duration(const struct trials *t, const struct trial *trial);

/* Return a description such as "leader isolated for 10s". The caller frees it. */
char *trials__describe(const struct trials *t, const struct trial *trial);
/* Return @trial with its faults postponed by warmup_ns, so that requests succeed before them. */
struct trial trials__postpone(const struct trials *t, const struct trial *trial);
/* Generate the YAML of @trial, which is trial number @id. The caller frees @ret. */
int trials__generate(const struct trials *t, const struct trial *trial, size_t id, char **ret,
		     struct error *err);
/* Start @trial. The pool must have a free slot. */
int trials__start(struct trials *t, const struct trial *trial, struct error *err);
/*
 * Wait until a trial ends, and report it. A trial that host load has invalidated is run again, up
 * to three runs in total. Returns -ECHILD if no trial is running.
 */
int trials__wait(struct trials *t, size_t *ret_id, struct error *err);

/*
 * Check that the host is idle enough to judge availability in a run of this duration: run the
 * system three times without faults. If any of these runs fails, availability failures are
 * inconclusive from then on.
 */
int trials__check_host(struct trials *t, int64_t duration_ns, struct error *err);

struct trial_tally {
	size_t ended;			 /* completed runs of this trial */
	size_t failures, runs;		 /* conclusive runs: the failed ones, and all */
	size_t last_failed, last_passed; /* trial ids; SIZE_MAX: none */
};
/*
 * Return whether the verdict of @x tells the search something. A run that failed only on availability
 * does not if the host is overloaded, or if the search is shrinking another kind of failure. Like an
 * unknown verdict, it then counts neither as a failure nor as a pass.
 */
bool trials__is_conclusive(const struct trials *t, const struct trial_entry *x);
bool trials__is_failure(const struct trials *t, const struct trial_entry *x);
void trials__count(const struct trials *t, const struct trial *trial, struct trial_tally *ret);
/* Run @trial until it has @n runs in total, or with @majority until a majority of @n agrees. */
int trials__repeat(struct trials *t, const struct trial *trial, size_t n, bool majority,
		   struct trial_tally *ret, struct error *err);

bool trials__out_of_time(const struct trials *t); /* the budget of --for */

#endif

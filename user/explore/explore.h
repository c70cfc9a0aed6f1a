/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * explore.h: `chaos explore` runs many variants of one experiment. search/ looks for the faults
 * that break a replicated system, and shrinks them. links/ injects faults into each link between
 * services. vary/ finds the values of variables at which the verdict changes. runner/ executes the
 * runs, as local processes or as pods.
 */
#ifndef CHAOS_EXPLORE_H
#define CHAOS_EXPLORE_H

#include <jansson.h>

#include "explore/runner/cluster.h"
#include "explore/search/result.h"
#include "explore/vary/axis.h"
#include "spec/experiment/experiment.h"

/* The endpoint that runs the clients if the services are already running, without a lab. */
#define EXPLORE_USER "user"

struct search_progress {
	const char *phase; /* "control", "searching" or "varying" */
	size_t trial;	   /* id of the latest trial */
	size_t running;
	int64_t elapsed_ns, budget_ns;
};

/* Progress callbacks; all are required. This module prints nothing itself. */
struct search_ui {
	/* The search in @dir continues after @n_trials earlier trials, and with their @seed. */
	void (*resumed)(const char *dir, size_t n_trials, uint64_t seed);
	/* Called at least once a second while the search waits for a trial. */
	void (*progress)(const struct search_progress *p);
	void (*trial_done)(size_t id, const struct trial_result *result, const char *faults);
	/* Trial @id had passed, and runs again because a later one went wrong on its servers. */
	void (*suspect)(size_t id);
	/* Availability is poor even without faults, so such failures are inconclusive from now on. */
	void (*overloaded)(void);
	/* The trials are over, and the runs without faults that check the findings begin. */
	void (*comparing)(void);
	/* The trial @faults in the corpus file @path needs a server or a role that is gone. */
	void (*skipped)(const char *path, const char *faults);
};

struct explore_options {
	const char *out;   /* result directory, created if necessary */
	int64_t for_ns;	   /* time budget: after it, trials start only to confirm a violation */
	size_t trials;	   /* maximum number of trials; 0: no limit */
	size_t jobs;	   /* concurrent runs */
	size_t extra_jobs; /* a search adds up to this many while the host has the capacity */
	uint64_t seed;
	unsigned int actions; /* allowed fault types: bit mask of enum trial_action */
	int64_t fault_ns;     /* links: duration of each fault */
	bool fresh;	      /* start new servers for each trial */
	bool first;	      /* stop at the first finding */
	bool random;	      /* draw trials at random, as a baseline for the guided search */
	struct cluster_spec cluster; /* .image NULL: trials run on this host */
	struct pool_watch watch;
	const _Atomic int *stop; /* set to the signal number by a signal handler */
	int wake_fd;		 /* becomes readable when *stop is set */
};

struct search_result {
	enum { SEARCH_NOTHING, SEARCH_FOUND, SEARCH_CONTROL_FAILED } outcome;
	size_t n_trials;	     /* completed trials with faults */
	size_t n_inconclusive;	     /* among them */
	struct trial_result control; /* of the run without faults, if it did not pass */
	char control_dir[64];	     /* its directory, relative to that of the search */
	/*
	 * The data of explore.html (search/coverage.h), or NULL. It also has `found`, and `unconfirmed`
	 * for violations that were seen only once: [{broke, others, file, faults, shrinking, may_be_late, reused, breaks,
	 * passes}]. The last two are {words, dir, n, runs}: some faults, and how many of their runs
	 * broke the system or passed. `shrinking` is true if a smaller fault may break it too, and `reused` if the failing run had the lab of an earlier trial.
	 */
	json_t *report;
};

void search_result__reset(struct search_result *r);

/*
 * Search for faults that make @e fail, and write the minimal files and explore.html. @e needs a lab
 * with servers. Returns 0, -EINTR if *o->stop was set, -EINVAL if a trial is not a valid experiment,
 * or another negative errno. Even then, @ret has the results so far.
 */
int explore__search(const struct experiment *e, const struct explore_options *o,
		    const struct search_ui *ui, struct search_result *ret, struct error *err);

/*
 * Progress callback, may be NULL: a run of @link has ended with @result, an element of its `faults`.
 * It was trial @number of @total, and is run again if @repeated.
 */
typedef void link_trial_fn(const json_t *link, const json_t *result, size_t number, size_t total,
			   bool repeated);

/*
 * Test each link of @e, which needs workloads, and write the report. The directory runs/ in o->out
 * must exist and be empty. Returns 0, -EINTR if *o->stop was set, or another negative errno.
 * @ret_summary (links/links.h) is also set if only writing the report failed, and with the results
 * so far if the trials were interrupted.
 */
int explore__links(const struct experiment *e, const struct explore_options *o,
		   link_trial_fn *trial_done, json_t **ret_summary, struct error *err);

struct vary_options {
	struct axis axes[AXES_MAX];
	size_t n_axes;
	/* Parse the experiment with @set, a NULL-terminated list of "NAME=VALUE" for its `vars`. */
	int (*load)(void *arg, const char *const *set, uint64_t default_seed,
		    struct experiment **ret, struct error *err);
	void *arg;
};

/* Check the ends of the ranges. Returns 0, or -EINVAL if one gives an invalid experiment. */
int vary_options__check(const struct vary_options *vary, struct error *err);

/*
 * Run @e, with its faults, at several values of its variables, and write vary.json and explore.html.
 * Returns 0, -EINTR if *o->stop was set, -EINVAL if a value gives an invalid experiment, or another
 * negative errno. @ret (vary/summary.h) is also set if the trials were interrupted, or if only writing
 * the files failed.
 */
int explore__vary(const struct experiment *e, const struct vary_options *vary,
		  const struct explore_options *o, const struct search_ui *ui, json_t **ret,
		  struct error *err);

/* Return whether a search of @e runs trials in the labs of earlier ones. */
bool explore__reuses_labs(const struct experiment *e, const struct explore_options *o);

/*
 * Create the result directory @out and its directory trials/, unless they exist. All runs go into
 * that one. Returns -EINVAL if it has files that no search has written.
 */
int explore__create_directories(const char *out, struct error *err);

/* Create the pool that runs the trials, on this host or in a cluster. */
int explore__pool(const struct explore_options *o, size_t jobs, struct pool **ret,
		  struct error *err);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* trials.h: the state of a search. Runs its trials concurrently and logs their results. */
#ifndef CHAOS_EXPLORE_TRIALS_H
#define CHAOS_EXPLORE_TRIALS_H

#include "explore/explore.h"
#include "explore/runner/capacity.h"
#include "explore/runner/pool.h"
#include "explore/search/trial_log.h"

struct trials {
	const struct experiment *e;
	const struct explore_options *o;
	const struct search_ui *ui;
	int64_t *command_end_ns; /* by workload: when its command ended in the control run, or 0 */
	struct trial_servers servers;
	struct trial_log log; /* trial 0 is the control run, without faults */
	struct pool *pool;
	struct capacity capacity;
	uint64_t seed;
	int64_t start_ns;
	int64_t warmup_ns;   /* of new trials; it grows if clients start late or slowly */
	int64_t min_tail_ns; /* every new trial lasts at least this long after its last fault */
	bool fresh;	     /* no further trial runs in the lab of an earlier one */
	unsigned int reuse_failures; /* the latest runs in such a lab, if inconclusive */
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
/* Return @trial as it is run: its faults are postponed by its warmup_ns. */
struct trial trials__postpone(const struct trials *t, const struct trial *trial);
/* Generate the YAML of @trial. The caller frees @ret. */
int trials__generate(const struct trials *t, const struct trial *trial, char **ret,
		     struct error *err);
/*
 * Start @trial. The pool must have a free slot. Its first run may get the lab of a run that has
 * passed; a repetition always gets a fresh one.
 */
int trials__start(struct trials *t, const struct trial *trial, enum trial_origin origin,
		  struct error *err);
/*
 * Wait until a trial ends, and report it. A trial that host load has invalidated is run again, up
 * to three runs in total. Returns -ECHILD if no trial is running.
 */
int trials__wait(struct trials *t, struct error *err);

/*
 * What trial @id has shown in a reused lab may be a late effect of the trial before it. So mark that
 * one for a repetition which is longer by the duration of @id.
 */
void trials__suspect_previous(struct trials *t, size_t id);
/* Return a trial that awaits this repetition, or whose own was interrupted after a violation; or 0. */
size_t trials__next_suspect(const struct trials *t);
/* Start it in a fresh lab; its result replaces the earlier one. The pool must have a free slot. */
int trials__repeat_suspect(struct trials *t, size_t id, struct error *err);

/*
 * True if trial @id of the search has violated more than availability, ended too soon to judge its
 * recovery, and no later trial has the same faults with more time.
 */
bool trials__lacks_recovery(const struct trials *t, size_t id);

/* Return the input of strategy.h and findings.h. It is valid until the next trial starts. */
struct strategy trials__strategy(const struct trials *t);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * strategy.h: selects the next trial from the earlier trials and their results. Pure: equal
 * arguments give equal trials.
 *
 * The order follows published failures of replicated systems. Nearly all of them need one isolated
 * or crashed node, often the leader, and at most three faults, of which a later one hits a state
 * that an earlier one has caused. Each class of trials gets one trial before any gets a second, and
 * no kind of trial is repeated. Fault durations depend on the system's election time, as measured in
 * earlier trials.
 */
#ifndef CHAOS_EXPLORE_STRATEGY_H
#define CHAOS_EXPLORE_STRATEGY_H

#include "explore/search/result.h"
#include "explore/search/trial.h"

enum trial_origin {
	ORIGIN_SEARCH,	  /* strategy__next() or strategy__draw() */
	ORIGIN_FOLLOW_UP, /* it repeats or shrinks a trial that failed, or checks the host */
	ORIGIN_CORPUS,
	ORIGIN_SHRINK, /* a follow-up that may reuse a lab and end early; see findings.c */
};

/* An attempt that went wrong, and that a later attempt at the same trial has not explained. */
struct superseded_run {
	char violation[512]; /* empty if there is none */
	unsigned int attempt;
	bool reused, availability_only;
	int64_t unrecovered_ns; /* if it only did not recover: the time that it had for that */
};

struct trial_entry {
	struct trial trial;
	struct trial_result result;
	unsigned int attempts; /* number of runs; more than 1 if host load invalidated some */
	enum trial_origin origin;
	bool reused;	 /* the last attempt ran in the lab of an earlier trial */
	size_t previous; /* the trial before its first attempt in that lab, or 0 */
	struct superseded_run superseded;
	/* It has passed, but something failed later in its lab. So it runs again, for longer. */
	enum { SUSPECT_NO, SUSPECT_PENDING, SUSPECT_REPEATED } suspect;
	bool started_later;		 /* its warm-up had to be extended */
	bool may_end_early, ended_early; /* because the system was steady again */
	int64_t duration_ns;		 /* that the last attempt was given */
	int64_t min_tail_ns;		 /* see struct trials */
	int64_t start_ns;		 /* of the last attempt, in CLOCK_MONOTONIC */
	int64_t wall_ns; /* how long that took, with the start of the servers; 0: not known */
};

struct strategy {
	const struct trial_servers *servers;
	unsigned int actions; /* bit mask of enum trial_action */
	uint64_t seed;
	/* The duration of the control run, as a time scale for the first trials. 0 means 10 s. */
	int64_t scale_ns;
	const struct trial_entry *v; /* in start order, including running ones */
	size_t n;
};

struct strategy_timing {
	int64_t elect_ns; /* median election time; 0: no election was seen */
	int64_t long_ns;  /* a fault of this duration shows all its effects */
	int64_t tail_ns;  /* time after the last fault until the system has converged */
};
void strategy__timing(const struct strategy *s, struct strategy_timing *ret);

/*
 * Returns each kind of single fault that applies to this system. The caller frees the array. Only
 * action, target, peer, their classes, direction and port are set.
 */
void strategy__kinds(const struct trial_servers *p, unsigned int actions, struct trial_fault **ret,
		     size_t *ret_n);

/* Returns a bit mask of the enum trial_class that strategy__next() can select. */
unsigned int strategy__classes(const struct trial_servers *p, unsigned int actions);

/* Selects the next trial. Returns false if no useful trial is left. */
bool strategy__next(const struct strategy *s, struct trial *ret);
/* Draws a random trial from the same faults, as a baseline for the guided search. */
bool strategy__draw(const struct strategy *s, struct trial *ret);

/* Trials with a lower cost come first: simple and likely failures. */
int strategy__cost(const struct trial *t, const struct trial_servers *p);

/* Round to a duration that people would write: 7s, 3.5s, 400ms. */
int64_t strategy__round(int64_t ns);

#endif

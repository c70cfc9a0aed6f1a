/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * strategy.h: chooses the next trial from all earlier trials and their results. Pure: equal
 * arguments give equal trials.
 *
 * The order follows published failures of replicated systems. Nearly all of them need one node that
 * is cut off or dead, often the leader, and at most three faults, of which a later one hits a state
 * that an earlier one has caused. Each kind of trial comes once before any is repeated. The lengths
 * of faults depend on the time that the system needs to elect a leader, as measured in earlier
 * trials.
 */
#ifndef CHAOS_STRATEGY_H
#define CHAOS_STRATEGY_H

#include "explore/search/result.h"
#include "explore/search/trial.h"

struct tried {
	struct trial trial;
	struct seen seen;
	unsigned int attempts; /* number of runs; more than 1 if a busy machine disturbed them */
};

struct strategy {
	const struct servers *servers;
	unsigned int actions; /* bits of enum trial_action */
	uint64_t seed;
	/* The length of a run without faults, as a scale for the first trials. 0: use 10 s. */
	int64_t scale_ns;
	const struct tried *v; /* in the order of their start, with those that still run */
	size_t n;
};

struct limits {
	int64_t elect_ns; /* median time until another node leads; 0: this never happened */
	int64_t long_ns;  /* a fault of this length shows all its effects */
	int64_t tail_ns;  /* this long after the last fault, the system is stable again */
};
void strategy__limits(const struct strategy *s, struct limits *ret);

/*
 * Returns each kind of single fault that this system can have. The caller frees the array. Only
 * action, who, peer, their classes and way are set.
 */
void strategy__kinds(const struct servers *p, unsigned int actions, struct trial_fault **ret,
		     size_t *ret_n);

/* Chooses the next trial. False: no useful trial is left. */
bool strategy__next(const struct strategy *s, struct trial *ret);
/* Draws a random trial from the same faults, to compare the search with it. */
bool strategy__draw(const struct strategy *s, struct trial *ret);

/* Trials with a lower cost come first: simple and likely failures. */
int strategy__cost(const struct trial *t, const struct servers *p);

/* Round to a time that people would write: 7s, 3.5s, 400ms. */
int64_t strategy__round(int64_t ns);

#endif

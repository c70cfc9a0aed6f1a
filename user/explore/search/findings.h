/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * findings.h: the violations that the trials of a search have shown, how far each has been confirmed
 * and shrunk, and which trial runs next. Pure: all of it follows from the results of the trials, so
 * a search that resumes needs no other state.
 *
 * A finding is a violated expectation together with a class of trials. Writes that are lost in a
 * complete and in a partial partition are two findings, because they may be two bugs.
 */
#ifndef CHAOS_EXPLORE_FINDINGS_H
#define CHAOS_EXPLORE_FINDINGS_H

#include "explore/search/strategy.h"

enum finding_stage {
	STAGE_CONFIRM, /* the trial is repeated, to see whether it fails in most runs */
	STAGE_SHRINK,
	STAGE_REPEAT, /* the minimal trial is repeated, to measure how often it fails */
	STAGE_DONE,
	STAGE_FLAKY, /* it does not fail in most runs, so it cannot be shrunk */
};

/* The runs of one trial, with respect to one violation. */
struct trial_tally {
	size_t running, ended;
	size_t runs;		 /* the conclusive ones among those that have ended */
	size_t failures, passes; /* any other conclusive run had only other violations */
	size_t full_runs, full_failures,
		full_passes;		 /* those on fresh servers that did not end early */
	size_t last_failed, last_passed; /* trial ids; SIZE_MAX: none */
};

struct search_finding {
	struct violation violation;
	enum finding_stage stage;
	struct trial trial; /* the smallest one that is known to show it */
	struct trial
		passes;	 /* the same with a shorter fault, which passes; .n == 0: none is known */
	size_t first_id; /* of the trial that showed it first */
	bool from_corpus;
	bool wants_run; /* @next should start now */
	struct trial next;
	enum trial_origin origin; /* of @next */
	bool needs_full_runs;	  /* a shortcut has hidden the violation */
};

struct search_findings {
	struct search_finding *v; /* in the order of the first trial that showed them */
	size_t n;
	/* Runs without faults have failed too, so failures of availability are inconclusive. */
	bool overloaded;
};

struct search_policy {
	size_t first_id; /* earlier trials ran before an interruption, maybe under another load */
	bool first_only; /* stop at the first finding */
	bool random;	 /* use strategy__draw() */
	bool out_of_trials; /* only follow up on what has been found */
	bool out_of_time;   /* only confirm new violations */
};

void findings__derive(const struct strategy *s, const struct search_policy *policy,
		      struct search_findings *ret);
void findings__reset(struct search_findings *f);

struct trial_tally findings__count(const struct strategy *s, const struct trial *trial,
				   const struct violation *v);

/* Count the reproducible findings before number @i that have the same violation. */
size_t findings__count_earlier(const struct search_findings *all, size_t i);

/* Return the result of the last run that has shown @f. */
const struct trial_result *findings__last_failure(const struct strategy *s,
						  const struct search_finding *f);

/*
 * Set the trial and the origin of @ret to what should start next. If both have work, the findings get
 * half of all trials and the search the other half. Returns false if nothing should start now.
 */
bool findings__next(const struct strategy *s, const struct search_policy *policy,
		    const struct search_findings *f, struct trial_entry *ret);

#endif

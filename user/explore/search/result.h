/* SPDX-License-Identifier: GPL-2.0-only */
/* result.h: the result of a trial, from the summary of its run. Pure. */
#ifndef CHAOS_SEEN_H
#define CHAOS_SEEN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum seen_verdict {
	SEEN_RUNNING, /* nothing yet */
	SEEN_HOLDS,
	SEEN_BREAKS,
	SEEN_UNKNOWN,	/* could not be measured, as when an event never came */
	SEEN_DISTURBED, /* by a busy machine: repeat the trial */
};
extern const char *const seen_words[]; /* by enum seen_verdict; NULL at the end */

struct seen {
	enum seen_verdict verdict;
	/*
	 * The first expectation that failed, and the value found. Lost or wrong data comes before
	 * bad service. If there is no clear result: the reason.
	 */
	char broke[200];
	/*
	 * Only the service was bad: answers were late or missing. A busy machine can cause that
	 * too, but it never makes a correct system lose a write.
	 */
	bool service;
	unsigned int level;   /* of the split brain, 0 ... 5 */
	unsigned int changes; /* how often another node became leader */
	int64_t elect_ns;     /* from the start of a fault to another leader; 0: there was none */
	int64_t gap_ns;	      /* longest time that a client was without an answer */
	int64_t tail_ns;      /* how long roles still changed after the last fault */
	bool unserved;	      /* no client was served before the first fault */
	bool unsettled;	      /* at the end there were two leaders, or none */
	uint64_t behaviour;   /* equal if the system behaved in the same way, apart from times */
};

/* @summary: NULL if the run has none. @status: its exit status. */
void seen__read(const json_t *summary, int status, struct seen *ret);

json_t *seen__to_json(const struct seen *s);
/* Missing values become 0. */
void seen__from_json(const json_t *j, struct seen *ret);

#endif

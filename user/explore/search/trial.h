/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trial.h: the faults of a trial, one to three. Each hits a server by its role or class, at a
 * certain time or after an event that the fault before it has caused. Pure.
 */
#ifndef CHAOS_TRIAL_H
#define CHAOS_TRIAL_H

#include "explore/search/servers.h"
#include "lib/text.h"

#include <jansson.h>
#include <stdint.h>

enum { TRIAL_FAULTS = 3 };

enum trial_action {
	TRIAL_CUT,
	TRIAL_PAUSE,
	TRIAL_KILL,
	TRIAL_RESTART,
	TRIAL_DELAY,
	TRIAL_LOSS,
	TRIAL_RESET,
	TRIAL_DISK, /* nothing can be saved */
	TRIAL_ACTIONS,
};
extern const char
	*const trial_action_words[TRIAL_ACTIONS + 1]; /* the words of --faults; NULL at the end */

enum who {
	WHO_NOBODY, /* as a peer: everyone else */
	WHO_LEADER,
	WHO_FOLLOWER,  /* one follower */
	WHO_FOLLOWERS, /* all followers */
	WHO_MINORITY,  /* with five or more servers: as many followers as are a minority */
	WHO_MAJORITY,  /* so many followers that only a minority is left with the leader */
	WHO_MEMBERS,   /* leader and followers; a cut divides them into two halves */
	WHO_NODE,      /* the first node of a class */
	WHO_OTHER,     /* as a peer: the second node of the same class */
	WHOS,
};

enum way { WAY_BOTH, WAY_OUT, WAY_IN, WAYS }; /* which packets of @who */

enum moment {
	MOMENT_START,  /* some time after the start of the run */
	MOMENT_LEADER, /* another node leads */
	MOMENT_BEGINS, /* after the beginning of the fault before it */
	MOMENT_ENDS,   /* after its end */
	MOMENTS,
};

/* Its length: enough for all effects, half the time to a new leader, or just above that time. */
enum span { SPAN_LONG, SPAN_SHORT, SPAN_EDGE, SPANS };

struct trial_fault {
	enum trial_action action;
	enum who who, peer;
	unsigned int class, peer_class; /* of WHO_NODE */
	enum way way;
	enum moment moment;
	enum span span;
	int64_t wait_ns; /* after the moment */
	int64_t for_ns;
};

struct trial {
	struct trial_fault v[TRIAL_FAULTS];
	size_t n;
	int64_t tail_ns; /* from the end of the last fault to the end of the run */
};

/* The length of the run. @elect_ns: longest time until another node leads. */
int64_t trial__duration(const struct trial *t, int64_t elect_ns);

/* Write the faults as the list for `faults:`, one fault in a line, each after @indent. */
void trial__write_faults(const struct trial *t, const struct servers *p, const char *indent,
			 struct text *out);
/* "leader cut off for 10 s; then the new leader killed for 2 s" */
void trial__describe(const struct trial *t, const struct servers *p, struct text *out);

/* Equal for trials with the same faults and spans, but perhaps other times. */
uint64_t trial__kind(const struct trial *t);
/* A hash that is equal only for trials with the same faults and times. */
uint64_t trial__hash(const struct trial *t);

json_t *trial__to_json(const struct trial *t);
/* Returns 0, or -EINVAL: @j is not a trial. */
int trial__from_json(const json_t *j, struct trial *ret);

#endif

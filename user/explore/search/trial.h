/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trial.h: the one to three faults of a trial. Each targets a server by its role or class, and
 * starts at a fixed time or after an event that the previous fault has caused. Pure functions.
 */
#ifndef CHAOS_EXPLORE_TRIAL_H
#define CHAOS_EXPLORE_TRIAL_H

#include "explore/search/servers.h"
#include "lib/text.h"

#include <jansson.h>
#include <stdint.h>

enum { TRIAL_FAULTS = 3 };

enum trial_action {
	TRIAL_PARTITION,
	TRIAL_PAUSE,
	TRIAL_KILL,
	TRIAL_RESTART,
	TRIAL_DELAY,
	TRIAL_LOSS,
	TRIAL_RESET,
	TRIAL_DISK, /* disk writes fail */
	TRIAL_SLOW_DISK,
	TRIAL_ACTIONS,
};
extern const char
	*const trial_action_names[TRIAL_ACTIONS + 1]; /* as in --faults; NULL-terminated */

enum victim {
	VICTIM_NONE, /* as a peer: all other nodes */
	VICTIM_LEADER,
	VICTIM_FOLLOWER,  /* one follower */
	VICTIM_FOLLOWERS, /* all followers */
	VICTIM_MINORITY,  /* with five or more servers: the largest minority, all followers */
	VICTIM_MAJORITY,  /* enough followers to leave the leader in a minority */
	VICTIM_MEMBERS,	  /* leader and followers; a partition splits them into halves */
	VICTIM_NODE,	  /* the first node of a class */
	VICTIM_OTHER,	  /* as a peer: the second node of the same class */
	VICTIMS,
};

enum trial_direction {
	TRIAL_DIR_BOTH,
	TRIAL_DIR_OUT,
	TRIAL_DIR_IN,
	TRIAL_DIRS
}; /* of the target's packets */

enum trial_trigger {
	TRIGGER_START,	     /* the start of the run */
	TRIGGER_LEADER,	     /* a leader change */
	TRIGGER_FAULT_START, /* the start of the previous fault */
	TRIGGER_FAULT_END,   /* the end of the previous fault */
	TRIGGERS,
};

/* A fault's duration: enough for all effects, half the election time, or just above it. */
enum trial_span { SPAN_LONG, SPAN_SHORT, SPAN_ELECTION, SPANS };

struct trial_fault {
	enum trial_action action;
	enum victim target, peer;
	unsigned int class, peer_class; /* for VICTIM_NODE */
	enum trial_direction direction;
	unsigned int port; /* a partition affects only this PORT_OF(); 0: all */
	enum trial_trigger trigger;
	enum trial_span span;
	int64_t wait_ns; /* after the trigger */
	int64_t for_ns;
};

struct trial {
	struct trial_fault v[TRIAL_FAULTS];
	size_t n;
	int64_t tail_ns; /* from the end of the last fault to the end of the run */
	uint64_t seed;	 /* of its runs, so that they draw the same followers; 0: not chosen yet */
	int64_t warmup_ns; /* added to the start of its faults; a bug may depend on that too */
};

/* Trials of different classes tend to expose different bugs. */
enum trial_class {
	CLASS_PARTITION,
	CLASS_PARTIAL,
	CLASS_ONE_WAY,
	CLASS_PORT,
	CLASS_FOLLOWER_THEN_LEADER,
	CLASS_SEQUENCE, /* any other trial with several faults */
	CLASS_ACTION,	/* plus the action, for each but TRIAL_PARTITION */
	CLASSES = CLASS_ACTION + TRIAL_ACTIONS,
};

/* @t must have a fault. */
enum trial_class trial__class(const struct trial *t);
const char *trial_class__name(enum trial_class c);
/* Returns whether @f and @kind differ only in their times and triggers. */
bool trial_fault__is_kind(const struct trial_fault *f, const struct trial_fault *kind);
/* Returns the class of the node that @f targets, or -1 for the members of the resource. */
int trial_fault__service(const struct trial_fault *f);
/* The same for its peer. */
int trial_fault__peer_service(const struct trial_fault *f);

/* Returns the actions of @t, as a bit mask. */
unsigned int trial__actions(const struct trial *t);
/* Returns whether the seed chooses some of the servers that @t affects. */
bool trial__draws_servers(const struct trial *t);

/* Extend the tail of @t, which is a reduction of @original, so that its run lasts as long. */
void trial__keep_duration(struct trial *t, const struct trial *original);
/* Return the duration of the run. @elect_ns is an upper bound for the election time. */
int64_t trial__duration(const struct trial *t, int64_t elect_ns);

/* Write the faults as the YAML list for `faults:`, one per line, each after @indent. */
void trial__write_faults(const struct trial *t, const struct trial_servers *p, const char *indent,
			 struct text *out);
/* "leader isolated for 10s; after the leader change, new leader killed for 2s" */
void trial__describe(const struct trial *t, const struct trial_servers *p, struct text *out);

/* A hash that is equal for trials with the same faults and spans, whatever their exact times. */
uint64_t trial__kind(const struct trial *t);
/* A hash that is equal only for trials with the same faults and times. */
uint64_t trial__hash(const struct trial *t);

json_t *trial__to_json(const struct trial *t);
/* Returns 0, or -EINVAL if @j is not a trial. */
int trial__from_json(const json_t *j, struct trial *ret);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * timeline.h: moves each fault through its windows. The kernel switches packet faults on and off by
 * its own clock; the timeline programs the active window and the next one, or all of them if they
 * are periodic, renews the lease, waits for the triggers of `after` and the roles of `only_if`, and
 * records what happened. All times are run time.
 *
 * Triggers and roles are first decided (decisions.h), and then applied. Of several nodes only one
 * decides, a lead time ahead, which the decisions need to reach the others (run/coordination.h).
 *
 * "armed" and "cleared" have the times at which a fault really started and ended. If the controller
 * was late, these differ from the plan, and beyond a tolerance that is an impairment.
 */
#ifndef CHAOS_INJECT_TIMELINE_H
#define CHAOS_INJECT_TIMELINE_H

#include "inject/context.h"
#include "inject/faults/decisions.h"

/* The decider has acted on an endpoint having a role or not; see the event `decision`. */
struct assumption {
	const char *resource, *endpoint, *role; /* NULL: there is none */
	bool follow, held;
	int64_t from_ns, to_ns, max_age_ns;
};

/* The progress of one fault. Only the timeline changes it. */
struct fault_state {
	const struct fault *f;
	size_t i; /* its index in the experiment and in the plan */
	struct windows *windows;
	size_t first; /* the first window that had not ended when this process joined */
	size_t next;  /* the window that is active or comes next */
	bool waiting; /* for its trigger, so its windows are not known yet */
	bool active;
	bool hit;			/* it has had an effect in this window */
	int64_t started_ns, cleared_ns; /* when it last started and ended, or -1 */
	size_t last_cleared;		/* the window of @cleared_ns */
	struct chaos_edge_counts total;
	uint64_t processes;    /* the total number that a process fault has affected */
	uint64_t first_hit_ns; /* of a process fault, in CLOCK_MONOTONIC; 0: none yet */
	bool failed;	       /* see process_faults__has_failed() */
	bool had_pods; /* in a cluster: at both ends of an edge, at some time while it was active */

	struct chaos_edge_counts before; /* @total at the start of this occurrence */
	int has_role;			 /* the last result of injector_hooks.has_role */
	bool had_leader;		 /* with only_if.or_last: the resource has had one */
	bool role_is_last;		 /* it has none now, so @has_role is from the last one */
	struct decisions decisions;
	struct assumption assumed; /* the latest one, until it is recorded */
	size_t undecided;   /* the first window in which the role of only_if may still change */
	bool skipped;	    /* this window was missed */
	const char *leader; /* the leader when it started to wait; NULL until one is known */
	int64_t other_ns;   /* when the fault that it waits for started or ended, or -1 */
	bool has_writes;
	uint64_t writes; /* successful writes before it started to wait; valid if @has_writes */
	bool warned_unreadable; /* that its HTTP match cannot parse TLS or HTTP/2 */
	struct established *established;
	int64_t programmed_ns[CHAOS_WINDOWS]; /* when the window of each slot reached the kernel */
	struct window lapse;		      /* the last time in which it had no lease */
};

struct timeline;

/* @lease_ns is how long faults last if the lease is not renewed. */
struct timeline *timeline__new(const struct inject_context *ctx, int64_t lease_ns);
void timeline__free(struct timeline *tl);

/* For tests: the timeline reads the current time from *@now instead of the clock. */
void timeline__set_clock(struct timeline *tl, const int64_t *now);

/* Programs the first windows. Call it immediately before the faults are armed. */
void timeline__prime(struct timeline *tl, int64_t now);
/* Renews the lease if that is due. */
void timeline__renew(struct timeline *tl, int64_t now);
/* Records what has started and ended up to @now, and programs the next windows. */
void timeline__tick(struct timeline *tl, int64_t now);
/* The time of the next change, or INT64_MAX. */
int64_t timeline__next(const struct timeline *tl, int64_t now);
/* All faults were disarmed at @now. Those that are still active then end at @end_ns. */
void timeline__finish(struct timeline *tl, int64_t now, int64_t end_ns);

/* As injector__set_view(). */
void timeline__set_view(struct timeline *tl, const json_t *view);
/* Returns a new {FAULT: decisions__json()} if this node decides for others, otherwise NULL. */
json_t *timeline__decisions(const struct timeline *tl);
/*
 * On each of several nodes: a new {FAULT: {next, cleared_ns}} of the actions, or NULL without any.
 */
json_t *timeline__actions(const struct timeline *tl);
/* A number that grows when these change. */
uint64_t timeline__n_decisions(const struct timeline *tl);

/* The state of each fault, terminated by a zeroed element. */
const struct fault_state *timeline__faults(const struct timeline *tl);
/* Updates fault_state.total of fault number @fault from the kernel. */
void timeline__read_counts(struct timeline *tl, size_t fault);
/* The end of the lease, or INT64_MAX if the faults need none. */
int64_t timeline__lease_end(const struct timeline *tl);
/* As process_faults__follow_pods(). */
void timeline__follow_pods(struct timeline *tl);
/* As process_faults__pods_to_delete(). */
json_t *timeline__pods_to_delete(const struct timeline *tl);

/* The index of the first window that has not ended at @now. */
size_t timeline__first(const struct windows *w, int64_t now);
/*
 * Describes the difference of two counts in @buf, as "12 packets were dropped, 3 packets were
 * delayed". Returns @buf.
 */
const char *timeline__changes(const struct chaos_edge_counts *before,
			      const struct chaos_edge_counts *now, char *buf, size_t size);
/* {"dropped": n, "delayed": n, ...} */
json_t *timeline__effects(const struct chaos_edge_counts *c);
/* {"hits": timeline__effects(), "edges": [...]} of the fault so far */
json_t *timeline__counts(const struct timeline *tl, const struct fault_state *fs);

#endif

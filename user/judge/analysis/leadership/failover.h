/* SPDX-License-Identifier: GPL-2.0-only */
/* failover.h: changes of the leader after faults, and the times without one. */
#ifndef CHAOS_ANALYSIS_FAILOVER_H
#define CHAOS_ANALYSIS_FAILOVER_H

#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The failover after the start of one fault. Times may be HISTORY_NONE or HISTORY_NEVER. */
struct failover {
	int64_t at_ns, heal_ns;	       /* when the fault began and ended */
	bool partition;		       /* the fault was a partition, and no other one followed */
	int old, elected;	       /* the leader at the start and the next leader, or -1 */
	bool old_throughout;	       /* @old claimed without a gap until the end of the run */
	int64_t stepdown_ns, elect_ns; /* measured from the start */
	int64_t old_end_ns, elected_end_ns; /* from the heal until their claims ended */
	/* The change was at some earlier time in a sampling gap, or between two distant samples. */
	bool stepdown_at_most, elect_at_most, old_end_at_most, elected_end_at_most;
	int64_t stepdown_blind_ns, elect_blind_ns; /* the change may have been this much earlier */
};

struct unresponsive_node {
	int node;
	int64_t from_ns, longest_ns;
};

/* The leaders of one resource. */
struct failovers {
	struct failover *v; /* only the faults after which a claim began or ended */
	size_t n;
	int64_t stepdown_ns, elect_ns, old_end_ns; /* the longest of them */
	/* The longest fault on the leader that had no step-down, and no election; or 0. */
	int64_t stepdown_pending_ns, elect_pending_ns;
	bool stepdown_at_least, elect_at_least;
	/* The samples are too far apart for more than that. */
	bool stepdown_at_most, elect_at_most, old_end_at_most;
	int64_t stepdown_blind_ns, elect_blind_ns, old_end_blind_ns; /* as in struct failover */
	/* The longest time without a leader during a fault, and at other times; and their starts. */
	int64_t leaderless_in_fault_ns, leaderless_ns;
	/* They are lower bounds: a long sampling gap or the end of the record cuts them short. */
	bool leaderless_in_fault_at_least, leaderless_at_least;
	bool leaderless_in_fault_at_most, leaderless_at_most;
	int64_t leaderless_in_fault_blind_ns,
		leaderless_blind_ns; /* they may be this much longer */
	int64_t leaderless_in_fault_from_ns, leaderless_from_ns;
	int64_t sampling_gap_ns; /* the longest in which a node may have been the leader */
	struct unresponsive_node *unresponsive; /* for longer than a tolerated sampling gap */
	size_t n_unresponsive;
};

/* @ret has one element for each resource. */
void failovers__compute(const struct history *h, const struct timing *t,
			const struct claims *claims, struct failovers **ret);
void failovers__free(struct failovers *f, size_t n);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* failover.h: changes of the leader after faults, and the times without one. */
#ifndef CHAOS_ANALYSIS_FAILOVER_H
#define CHAOS_ANALYSIS_FAILOVER_H

#include "judge/analysis/bounded_time.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

/* The failover after the start of one fault. */
struct failover {
	int64_t at_ns, heal_ns; /* when the fault began and ended */
	bool partition;		/* the fault was a partition, and no other one followed */
	int old, elected;	/* the leader at the start and the next leader, or -1 */
	bool old_throughout;	/* @old claimed without a gap until the end of the run */
	struct bounded_time stepdown, elect;	  /* measured from the start */
	struct bounded_time old_end, elected_end; /* from the heal until their claims ended */
};

struct unresponsive_node {
	int node;
	int64_t from_ns;
	struct bounded_time longest;
};

/* The leaders of one resource. */
struct failovers {
	struct failover *v; /* only the faults after which a claim began or ended */
	size_t n;
	struct bounded_time stepdown, elect, old_end; /* the longest of them */
	/* The longest fault on the leader that had no step-down, and no election; or 0. */
	int64_t stepdown_pending_ns, elect_pending_ns;
	/* The longest time without a leader during a fault, and at other times; and their starts. */
	struct bounded_time leaderless_in_fault, leaderless;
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

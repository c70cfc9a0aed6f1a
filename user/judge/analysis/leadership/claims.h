/* SPDX-License-Identifier: GPL-2.0-only */
/* claims.h: when each node claimed to be the leader, and when it was not sampled. */
#ifndef CHAOS_ANALYSIS_CLAIMS_H
#define CHAOS_ANALYSIS_CLAIMS_H

#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/clock.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

/* Why a claim ended. */
enum claim_end {
	CLAIM_OTHER_ROLE,   /* a sample reports another role */
	CLAIM_EPOCH,	    /* the next claim of the node has another epoch */
	CLAIM_GAP,	    /* a sampling gap, after which the node claims the same epoch */
	CLAIM_RECORD_ENDED, /* the record ends */
};

struct claim {
	int node;
	int host; /* whose clock the times are from, or HISTORY_NO_HOST */
	int64_t epoch;
	/*
	 * When the node certainly claimed. A claim from a single sample has start > end: the node
	 * claimed at some point between the two.
	 */
	struct window inner;
	struct window outer; /* when it may have claimed */
	int64_t skew_ns; /* by how much its clock may differ from that of another host's claim */
	enum claim_end end;
	bool renewed; /* it ends with CLAIM_EPOCH, but the node was seen to claim without a break */
};

/*
 * A sampling gap cannot hide anything that lasts longer than the gap. A gap up to this length is
 * only mentioned in the findings and does not make the verdict unknown: a node that claims the same
 * epoch before and after it counts as claiming throughout.
 */
#define GAP_TOLERATED_NS NS_PER_S
#define GAP_TOLERATED_SAMPLES 10 /* or this many sampling intervals, if that is longer */

/* A period without a valid sample, during which the node may have claimed anything. */
struct sampling_gap {
	int node;
	struct window w;
	bool unresponsive; /* it responded to no probe or client, so it did not act as a leader */
	int64_t over_ns; /* it may have been for that much longer, between the valid samples around @w */
};

/* The claims on one resource. */
struct claims {
	bool leads;	      /* its nodes can lead; false for Sentinel, which only monitors */
	bool sampled;	      /* there is at least one valid sample */
	int64_t gap_ns;	      /* a longer time without a valid sample is a sampling gap */
	int64_t every_ns;     /* between samples */
	int64_t tolerated_ns; /* a longer gap makes the verdict unknown */
	bool ends_early;      /* for claims__leaderless(): each claim is shorter by its skew */
	struct claim *v;      /* sorted by node, then time */
	size_t n;
	struct sampling_gap *gaps; /* sorted by node, then time */
	size_t n_gaps;
	bool *independent; /* by workload: its writes were seen to succeed without a leader */
};

/* @ret has one element for each resource. */
void claims__compute(const struct history *h, const struct timing *t, struct claims **ret);
void claims__free(struct claims *c, size_t n);
/* Returns the longest sampling gap in which a node may have been the leader, or NULL. */
const struct sampling_gap *claims__longest_gap(const struct claims *c);
/* Late samples may explain a shorter time without a leader, unless the leader has stepped down. */
#define LEADERLESS_NS (500 * NS_PER_MS)
/*
 * Finds the longest time in [@start, @end) without a claim, and without a sampling gap that is too
 * long to be tolerated. Returns false if there is none.
 */
bool claims__leaderless(const struct claims *c, int64_t start, int64_t end, struct window *ret);

/*
 * Returns whether @node reported the same claim and epoch of resource @r from before @o was sent
 * until after it had completed. @ret is one of these samples.
 */
bool roles__during(const struct history *h, size_t r, int node, const struct history_op *o,
		   struct history_role *ret);
/* Returns whether @node claimed @r before and after @o, and reported no other role in between. */
bool roles__claims_around(const struct history *h, size_t r, int node, const struct history_op *o);
/* Returns whether the last role that @node had reported by @t_ns was a claim of @r. */
bool roles__last_claimed(const struct history *h, size_t r, int node, int64_t t_ns);
/* Returns whether the probes of @node found it down just before and after the end of @o. */
bool roles__is_down_around(const struct history *h, size_t r, int node, const struct history_op *o);

/* Returns whether workload @w uses the servers of resource @r, as far as is known. */
bool resource__serves(const struct history *h, size_t w, size_t r);

#endif

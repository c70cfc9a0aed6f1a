/* SPDX-License-Identifier: GPL-2.0-only */
/* split_brain.h: overlapping claims, and the level of the split brain (L0 to L5). */
#ifndef CHAOS_ANALYSIS_SPLIT_BRAIN_H
#define CHAOS_ANALYSIS_SPLIT_BRAIN_H

#include "judge/analysis/bounded_time.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Why two leaders may both have carried out writes, although the level is below L3. */
enum split_doubt {
	DOUBT_NONE,
	DOUBT_REQUESTS,	   /* they accepted requests that may be writes */
	DOUBT_FORWARDED,   /* the old one may have forwarded those that it acknowledged */
	DOUBT_SLOW_WRITES, /* some that were sent in the overlap ended after it */
	DOUBT_LATE_WRITE,  /* the old one acknowledged a write after its successor had */
};

struct split_resource {
	int level; /* -1 if no role was sampled */
	/* Writes were lost, and it is not known which claimants acknowledged writes. */
	bool level_at_least;
	enum split_doubt doubt;
	bool older_acked;	 /* a claimant acknowledged a write although a later one existed */
	int64_t unattributed;	 /* writes that an unknown claimant acknowledged in an overlap */
	struct windows must;	 /* the certain overlaps */
	int64_t must_ns, may_ns; /* total length of the certain and of the possible overlaps */
	struct bounded_time outlived; /* longest overlap after a heal, if there was a heal */
	bool ongoing;	/* an overlap lasted until the record ended, so these are lower bounds */
	int same_epoch; /* two nodes were leader in the same epoch: 0, 1, or -1 without epochs */
	int64_t reused_epoch; /* in which two nodes were leader one after the other, or HISTORY_NONE */
	int reused_by[2];     /* those two nodes */
	int *nodes;	      /* the nodes of the certain overlaps */
	size_t n_nodes;
};

struct split {
	int level; /* -1 if no role was sampled */
	bool level_at_least;
	struct split_resource *v; /* by resource */
};

/* With @worst_case, a node counts as claiming during each sampling gap that is not tolerated. */
void split__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		    const struct writes *w, bool worst_case, struct split *ret);
/*
 * Only the set check shows which reads were stale and which writes were lost. So if another of
 * @checks, the member of summary.json, has failed, the levels L1 and L3 become lower bounds.
 */
void split__add_checks(const struct history *h, const json_t *checks, struct split *s);
void split__free(struct split *s, size_t n_resources);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* writes.h: operation counts, lost and unexpected values of sets, and stale reads. */
#ifndef CHAOS_ANALYSIS_WRITES_H
#define CHAOS_ANALYSIS_WRITES_H

#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct workload_writes {
	bool has_final;
	/* the replicas differ and there is no sole leader: @final is the intersection */
	bool common;
	int diverged; /* 0, 1, or -1 if a final read is missing */
	int64_t final, lost, recovered, unexpected;
};

struct writes {
	int64_t attempted, acked, failed, unknown; /* @attempted is the sum of the other three */
	int64_t set_acked;			   /* acknowledged adds to sets */
	struct workload_writes *workloads;
	struct workload_writes all; /* totals; .common considers only workloads with lost writes */
	size_t n_sets;		    /* number of workloads that use a set */
	bool has_final;		    /* each of them has a final read */
	struct window lost;	    /* from the first to the last acknowledgement of a lost write */
	int64_t *lost_by_side;	    /* by the side of the client that got the acknowledgement */
	int64_t reads, reads_ok, max_staleness_ns;
	int64_t reads_set, reads_stale; /* successful reads of sets, and the stale ones of them */
	int64_t requests, requests_ok;	/* HTTP requests */
	bool *op_lost, *op_stale;	/* by operation */
	int64_t *staleness_ns;		/* by operation, for stale reads */
};

void writes__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		     struct writes *ret);
void writes__free(struct writes *w);

/*
 * Returns the final contents of the set of workload @w in @ret, as sorted and disjoint ranges that
 * the caller frees. Returns false if there was no final read.
 */
bool writes__final(const struct history *h, size_t w, const struct claims *claims,
		   struct history_range **ret, size_t *ret_n);
/*
 * Returns the last final read of workload @w (or NULL) for each node. The caller frees the array.
 */
const struct history_final **writes__last_finals(const struct history *h, size_t w);
/* Returns the range in @v that contains @value, or NULL. */
const struct history_range *ranges__find(const struct history_range *v, size_t n, int64_t value);
/* Returns whether both reads succeeded and returned the same values. */
bool finals__agree(const struct history_final *a, const struct history_final *b);

#endif

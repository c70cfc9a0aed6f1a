/* SPDX-License-Identifier: GPL-2.0-only */
/* writes.h: operation counts, lost and unexpected values of sets, and stale reads. */
#ifndef CHAOS_ANALYSIS_WRITES_H
#define CHAOS_ANALYSIS_WRITES_H

#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/finals.h"
#include "judge/analysis/workload/messages.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

/* writes.c defines the numbers. */
struct workload_writes {
	struct finals finals;	  /* not in the totals */
	struct messages messages; /* of a queue; not in the totals */
	int diverged;		  /* 0, 1, or -1 if that is unknown */
	const char *why_unknown;  /* why @diverged is; only in the totals */
	int64_t final, lost, unreplicated, duplicated, vanished, recovered, failed_present,
		unexpected;
	int64_t duplicated_retries;   /* duplicated values whose write was sent more than once */
	int64_t duplicated_resends;   /* not in @duplicated; see history_op.resent */
	int64_t lost_proved;	      /* the part of @lost that is certain; not in the totals */
	const char *why_loss_unknown; /* of the rest, or NULL */
	bool lost_is_upper_bound, vanished_is_upper_bound;
	bool unresponsive; /* a replica did not respond: the other counts are lower bounds */
};

struct writes {
	int64_t attempted, acked, failed, unknown; /* @attempted is the sum of the other three */
	int64_t set_acked;			   /* acknowledged adds to sets */
	struct workload_writes *workloads;
	size_t n_workloads;
	/* Sets, queues and banks that were read through several nodes, and others whose nodes differ. */
	size_t n_replicated;
	struct workload_writes all; /* totals */
	bool lost_is_lower_bound,
		vanished_is_lower_bound; /* the totals leave out what is not proved */
	size_t n_sets;			 /* number of workloads that use a set */
	bool lacks_final;		 /* one of them has no final read */
	bool has_final;			 /* each has one, or the others prove a violation */
	struct window lost;	  /* from the first to the last acknowledgement of a lost write */
	int64_t *lost_by_side;	  /* by the side of workload__location() */
	int64_t *missing_by_side; /* the same, with those whose loss is not proved */
	int64_t reads, reads_ok;
	int64_t reads_set, reads_stale; /* successful reads of sets, and the stale ones of them */
	bool has_invalid;		/* a final read has elements that are no values */
	bool reads_unmatched; /* the response to one matched no pattern, so it may have been stale */
	int64_t requests, requests_ok; /* HTTP requests */
	bool *op_lost, *op_stale;      /* by operation; only if that is proved */
	int64_t *staleness_ns;	       /* by stale read: the age of the value that it missed */
};

void writes__compute(const struct history *h, const struct timing *t, const struct claims *claims,
		     struct writes *ret);
/* Returns the messages of the queue @name, or NULL if there is none, or it had no final read. */
const struct messages *writes__messages(const struct history *h, const struct writes *w,
					const char *name);
void writes__free(struct writes *w);

#endif

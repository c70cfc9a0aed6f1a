/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rejections.h: a request that is shed with an expected status, or that gets a conflict, is neither an
 * error nor goodput. This finds the times in which one series (outcomes.h) has more of them than usual.
 */
#ifndef CHAOS_ANALYSIS_REJECTIONS_H
#define CHAOS_ANALYSIS_REJECTIONS_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/outcomes.h"

/* The responses without an error in a time of @ns. */
struct response_counts {
	double n, accepted;
	int64_t ns;
};

struct rejections {
	struct rejection_bin *bins; /* NULL: the series has no rejections */
	int64_t n_bins, width_ns;
	bool shed;		      /* or else they are conflicts */
	bool closed;		      /* the workload is a closed loop */
	int64_t lease_ns;	      /* the longest of a lock, or 0 */
	struct response_counts usual; /* in the baseline */
	double needed;		      /* the share of the responses that a recovery must accept */
	double burst; /* the most requests by which any part of the baseline fell short of that */
	bool rough; /* @usual may be far off, as after a short baseline, so a shortfall proves nothing */
};

static inline bool request__is_rejected(const struct history_op *o)
{
	return request__is_shed(o) || o->cause == CAUSE_CONFLICT;
}

/* Counts the series of the rejected request @first in bins of @width_ns. The run must have a fault. */
void rejections__compute(const struct history *h, const struct timing *t, const struct outcomes *x,
			 const struct history_op *first, int64_t width_ns, struct rejections *ret);
void rejections__free(struct rejections *r);
/* Returns whether all requests in @w were shed, although some in the baseline were not. */
bool rejections__are_all_shed(const struct rejections *r, struct window w);
/* Returns whether rejections have cost more of the goodput in @w than the baseline explains. */
bool rejections__are_unusual(const struct rejections *r, struct window w);
/* The same at only two standard errors, which chance may reach. */
bool rejections__may_be_unusual(const struct rejections *r, struct window w);
/*
 * Returns when the last such time in @w ended, or the start of @w if there is none. What begins after
 * @final_ns without one does not count.
 */
int64_t rejections__end(const struct rejections *r, struct window w, int64_t final_ns);
/* Returns whether the time from the end of @low until @until_ns shows that its rejections have ended. */
bool rejections__have_ceased(const struct rejections *r, struct window low, int64_t until_ns);
/* Returns whether a closed loop has its usual goodput in @w, with a lower share of rejections. */
bool rejections__have_become_goodput(const struct rejections *r, struct window w);

#endif

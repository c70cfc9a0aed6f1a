/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * shrink.h: generates simpler variants of a failing trial, as property-based testing does. Pure
 * functions.
 */
#ifndef CHAOS_EXPLORE_SHRINK_H
#define CHAOS_EXPLORE_SHRINK_H

#include "explore/search/trial.h"

/*
 * Write candidate number @i for @t to @ret. The largest simplifications come first: fewer faults,
 * then fewer nodes, then both directions instead of one. Returns false if there is no such
 * candidate.
 */
bool shrink__candidate(const struct trial *t, const struct trial_servers *p, size_t i,
		       struct trial *ret);

/*
 * Bisect the duration: return one between the longest that passes (0: none is known) and the
 * shortest that fails. Returns 0 if they are so close that another trial would not help.
 */
int64_t shrink__bisect(int64_t passes_ns, int64_t fails_ns);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* refusals.h: whether a request that matched `not_leader` could have been served elsewhere. */
#ifndef CHAOS_ANALYSIS_REFUSALS_H
#define CHAOS_ANALYSIS_REFUSALS_H

#include "record/reader/history.h"

struct refusals;

/* @h must outlive the result. */
struct refusals *refusals__new(const struct history *h);
void refusals__free(struct refusals *r);

/* Returns whether @o is a conflict or an empty pop at a node that refused the requests around it. */
bool refusals__is_from_follower(const struct refusals *r, const struct history_op *o);
/* Returns whether the refusal @o is no failure, because a client would have gone to another node. */
bool refusals__is_declined(const struct refusals *r, const struct history_op *o);

#endif

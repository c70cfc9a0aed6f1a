/* SPDX-License-Identifier: GPL-2.0-only */
/* classify.h: decides from the herd metrics which kind of thundering herd occurred. */
#ifndef CHAOS_ANALYSIS_CLASSIFY_H
#define CHAOS_ANALYSIS_CLASSIFY_H

#include "judge/analysis/herd/evidence.h"
#include "judge/analysis/herd/herd.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"

/* Sets the kind of @x, its evidence, whether it is metastable, and its most periodic metric. */
void herd__classify(const struct history *h, const struct timing *t, struct herd *x);

/*
 * Returns 1 if there was a herd of the kind @name, if only besides that of @x; 0 if there was none; or -1 if
 * that is unknown, with the reason in *@ret_why. The kind of @x must be known.
 */
int herd__has_kind(const struct herd *x, const char *name, const char **ret_why);

const char *herd_kind__name(enum herd_kind k); /* NULL for HERD_NONE */

#endif

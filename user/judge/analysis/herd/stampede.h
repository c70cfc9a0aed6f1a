/* SPDX-License-Identifier: GPL-2.0-only */
/* stampede.h: detects a cache stampede. */
#ifndef CHAOS_ANALYSIS_STAMPEDE_H
#define CHAOS_ANALYSIS_STAMPEDE_H

#include "judge/analysis/herd/herd.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"

/*
 * Adds to @x the evidence, if any, that a cache had several fetches of one object in flight. Returns why
 * a server that may be a cache may have had one without that evidence, or NULL.
 */
const char *stampede__find(const struct history *h, const struct timing *t, struct herd *x);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* retries.h: detects retry storms. */
#ifndef CHAOS_ANALYSIS_RETRIES_H
#define CHAOS_ANALYSIS_RETRIES_H

#include "judge/analysis/herd/herd.h"
#include "record/reader/history.h"

/* Adds its evidence to @x, which must already have that of stampedes and metastable failures. */
void retries__find(const struct history *h, const struct timing *t, struct herd *x);

#endif

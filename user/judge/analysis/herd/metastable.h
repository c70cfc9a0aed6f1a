/* SPDX-License-Identifier: GPL-2.0-only */
/* metastable.h: decides whether the load keeps a service overloaded after the faults. */
#ifndef CHAOS_ANALYSIS_METASTABLE_H
#define CHAOS_ANALYSIS_METASTABLE_H

#include "judge/analysis/herd/herd.h"
#include "record/reader/history.h"

/* Sets metastable and metastable_unknown, in @x and in its metrics, and their overload. */
void metastable__find(const struct history *h, struct herd *x);

#endif

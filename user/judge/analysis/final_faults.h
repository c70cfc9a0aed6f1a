/* SPDX-License-Identifier: GPL-2.0-only */
/* final_faults.h: keeps a fault that lasts until the end of the run from hiding the damage of others. */
#ifndef CHAOS_ANALYSIS_FINAL_FAULTS_H
#define CHAOS_ANALYSIS_FINAL_FAULTS_H

#include "judge/analysis/analysis.h"

/* Widens the ranges in the finished analysis @a, or makes its results unknown. It proves no violation. */
void final_faults__allow_for(struct analysis *a);

#endif

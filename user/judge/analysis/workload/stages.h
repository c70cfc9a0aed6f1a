/* SPDX-License-Identifier: GPL-2.0-only */
/* stages.h: workloads that follow each other at the same service, as in a step of the load. */
#ifndef CHAOS_ANALYSIS_STAGES_H
#define CHAOS_ANALYSIS_STAGES_H

#include "judge/analysis/timing.h"
#include "lib/clock.h"
#include "record/reader/history.h"

/* Workloads whose times overlap by less than this follow each other. */
#define HANDOVER_NS (500 * NS_PER_MS)

/* Returns whether the requests of @b show the state of the service that @a uses. */
bool stages__same_service(const struct history_workload *a, const struct history_workload *b);
/* Returns the workload of the same service that ended last before @workload began, or -1. */
int stages__previous(const struct history *h, size_t workload);
/*
 * If @workload begins too late for a baseline, returns an earlier stage with the same requests that has
 * one, and that time in @ret. Otherwise returns -1.
 */
int stages__baseline(const struct history *h, const struct timing *t, size_t workload,
		     struct window *ret);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* episodes.h: the windows in which each fault is examined for a herd. */
#ifndef CHAOS_ANALYSIS_HERD_EPISODES_H
#define CHAOS_ANALYSIS_HERD_EPISODES_H

#include "judge/analysis/timing.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

/* A herd after the heal must appear within this time, and a recovery must last this long. */
#define HERD_HEAL_NS 5000000000LL
/* A shorter baseline is not representative. */
#define HERD_BASELINE_MIN_NS 1000000000LL

/* One window of a fault, or all windows of a fault that recurs. */
struct episode {
	const struct history_fault *fault;
	struct windows active;
	struct window baseline; /* for services; each workload has its own */
	/* The remaining members are empty if there are several windows. */
	struct window heal;
	/* If it lies within another fault: from the start of that one until its own start. */
	struct window lead;
	/* If it overlaps other faults and outlasts them: the parts without them. */
	struct windows alone;
};

struct episodes {
	struct episode *v; /* ordered by their start */
	size_t n;
};

/* Finds the episodes that begin before @end_ns. */
void episodes__find(const struct history *h, const struct timing *t, int64_t end_ns,
		    struct episodes *ret);
void episodes__free(struct episodes *e);

/* Returns the part of @w that begins with it, and in which the same faults are active. */
struct window episodes__stretch(const struct history *h, struct window w, bool *ret_faulty);
/* Returns @w without its start, in which clients connect or catch up. */
struct window episodes__steady_part(struct window w);
/* Returns the window after @fault in which a herd is attributed to its heal. */
struct window episodes__heal(struct window fault, int64_t end_ns);
/*
 * Returns the baseline within @before for a fault that begins at its end. It may be empty. With
 * @of_service no workload starts or ends in it, because a service gets the load of all of them.
 */
struct window episodes__baseline(const struct history *h, const struct timing *t,
				 struct window before, bool of_service);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* invariants.h: judges the results of the probes that are invariants. */
#ifndef CHAOS_ANALYSIS_INVARIANTS_H
#define CHAOS_ANALYSIS_INVARIANTS_H

#include "judge/analysis/bounded_time.h"
#include "judge/analysis/timing.h"
#include "record/reader/history.h"

struct invariant {
	const struct history_probe *probe;
	const char *verdict; /* "pass", "fail", or NULL for the reason @why */
	char *why;
	int64_t violations; /* HISTORY_NONE without a verdict */
	/*
	 * From a heal until it was true. It is a lower bound if the invariant was not true when the next
	 * fault began, or perhaps false on some servers.
	 */
	struct bounded_time time;
	int64_t false_ns;   /* the longest time from a heal for which it was seen to be false */
	int64_t relapse_ns; /* the longest between two true results around false ones under load */
	const struct history_probe_result *first_violation; /* or NULL */
};

struct invariants {
	struct invariant *v;
	size_t n;
};

void invariants__compute(const struct history *h, const struct timing *t, struct invariants *ret);
/* A pass in @x becomes unknown if it is none in @other, which was computed without a fault. */
void invariants__allow_for(struct invariants *x, const struct invariants *other);
void invariants__free(struct invariants *x);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* attempts.h: counts the attempts of a workload in any window, in constant time. */
#ifndef CHAOS_ANALYSIS_HERD_ATTEMPTS_H
#define CHAOS_ANALYSIS_HERD_ATTEMPTS_H

#include "record/reader/history.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>

struct attempt_sums;

struct attempts {
	struct window span;	   /* in which the workload runs */
	struct attempt_sums *sums; /* by bin, of all earlier bins */
	int64_t width_ns;
};

struct attempt_counts {
	double seconds;		      /* for which the workload ran */
	double sent, failed, retries; /* attempts that began in that time */
	double ops, their_attempts;   /* operations that were scheduled in it, and sent */
};

void attempts__index(const struct history *h, int workload, struct window span,
		     struct attempts *ret);
void attempts__free(struct attempts *a);
/* The windows are rounded to 10 ms, or to more in a run of over 1,000 s. */
struct attempt_counts attempts__count(const struct attempts *a, const struct windows *in);
/* Returns the attempts per second of @in, also if the workload ran in only a part of it. */
double attempts__per_s(const struct attempts *a, const struct windows *in);

#endif

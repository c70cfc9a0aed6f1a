/* SPDX-License-Identifier: GPL-2.0-only */
/* latency.h: the distributions of the response time and the service time, for any percentile. */
#ifndef CHAOS_ANALYSIS_LATENCY_H
#define CHAOS_ANALYSIS_LATENCY_H

#include "judge/analysis/workload/outcomes.h"
#include "record/reader/history.h"
#include "lib/algo/hist.h"

#include <stdint.h>

/* Durations: all of them, or a histogram if there are too many. */
struct durations {
	int64_t *v; /* sorted */
	struct hist *hist;
	size_t n;
};

/* A request without a response is censored: it would have taken longer than it was given. */
struct latencies {
	struct durations complete, censored;
	/* how many of them overlap a stall of their clients, and the longest such overlap */
	size_t n_stalled;
	int64_t stall_ns;
	bool lacks_slowest; /* they are of a censored baseline */
};

struct latency {
	struct latencies response, service;
	struct latencies lateness; /* of the load generator; it borrows the history's histogram */
	int64_t stall_ns;	   /* the longest stall of any clients */
};

struct percentile {
	int64_t ns; /* HISTORY_NONE if there are no samples */
	bool at_least;
	bool at_most; /* a stall of the clients may account for more than a tenth of it */
};

void latency__compute(const struct history *h, const struct outcomes *x, struct latency *ret);
void latency__free(struct latency *l);
/* Adds one of about @total durations, which must be the same in each call. Sort them at the end. */
void latencies__add(struct latencies *d, int64_t ns, bool censored, size_t total);
void latencies__sort(struct latencies *d);
void latencies__free(struct latencies *d);
/* Returns the quantile @q, from 0 to 1, by nearest rank. */
struct percentile latencies__quantile(const struct latencies *d, double q);

#endif

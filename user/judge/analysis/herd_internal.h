/* SPDX-License-Identifier: GPL-2.0-only */
/* herd_internal.h: internal to herd*.c: arrivals and their statistics. */
#ifndef CHAOS_ANALYSIS_HERD_INTERNAL_H
#define CHAOS_ANALYSIS_HERD_INTERNAL_H

#include "judge/analysis/internal.h"

/* Width of the bins for peaks and Fano factors. If the record has wider bins, those are used. */
#define HERD_BIN_NS 100000000LL

/*
 * A herd after the heal must appear within this time. A system that has recovered must stay so for
 * this time.
 */
#define HERD_HEAL_NS 5000000000LL

/* Name of the service of @b: "n1:6379", "n1:53/udp". The caller frees it. */
char *herd__service(const struct history *h, const struct history_bins *b);

static inline bool herd__has(struct window w)
{
	return w.end_ns > w.start_ns;
}

/* ---- herd.c ---- */

/* Add a metric without service or workload. The pointer is valid until the next call. */
struct herd_metric *herd__more(struct herd *x);
/* Compute all numbers that need only arrivals. @events: they may have a period: look for it. */
void herd__measure(const struct history *h, const struct timing *t, const struct herd *x,
		   const struct arrivals *a, bool events, struct herd_metric *m);

/* ---- herd_load.c ---- */

/* Add the metrics of workload @w. */
void herd__workload(const struct history *h, const struct timing *t, int w, struct herd *x);

/* ---- herd.c: counts of a window ---- */

/*
 * Mean rate, highest rate of a bin, and Fano factor, over the complete bins of @width_ns in @w. The
 * Fano factor is the variance of the bins' counts divided by their mean; Poisson arrivals have 1.
 * For n bins of Poisson arrivals its standard deviation is sqrt(2 / (n - 1)). O(log n + arrivals in
 * @w).
 */
struct herd_rate herd__rate(const struct arrivals *a, struct window w, int64_t width_ns);

/* ---- herd_synchrony.c ---- */

#define SYNCHRONY_P 0.001 /* a period needs a p below this ... */
#define SYNCHRONY_R 0.3	  /* ... and an R above this: weaker ones do not matter */

/* The period of the arrivals in @w. O(n log n). */
void synchrony__find(const struct arrivals *a, struct window w, struct synchrony *ret);

/* ---- herd_kind.c ---- */

/* Set kind, evidence and metastable. */
void herd__name(const struct history *h, const struct timing *t, struct herd *x);

/* ---- herd_stampede.c ---- */

/* Add evidence that a cache sent more than one fetch for the same key, if there is any. */
void herd__stampede(const struct history *h, const struct timing *t, const struct herd *x,
		    struct text *ret);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * hist.h: a histogram of durations in bounded memory, after HdrHistogram (Gil Tene). Each power of
 * two has 128 buckets of equal width, so the relative error is at most 1/256 = 0.4 %. Values are
 * nanoseconds. Those below 256 are exact, and 2^42 (73 min) and above count as 2^42 - 1. The
 * minimum and maximum are exact.
 */
#ifndef CHAOS_HIST_H
#define CHAOS_HIST_H

#include <stddef.h>
#include <stdint.h>

enum {
	HIST_SUB_BITS = 7, /* 2^7 buckets for each power of two */
	HIST_TOP_BITS = 42,
	HIST_BUCKETS = (HIST_TOP_BITS - HIST_SUB_BITS + 1) << HIST_SUB_BITS,
};

struct hist {
	uint64_t n;
	int64_t min, max; /* 0 if the histogram is empty */
	uint64_t counts[HIST_BUCKETS];
};

/* A zeroed struct is an empty one. Negative values count as 0. */
void hist__add(struct hist *h, int64_t value);
void hist__add_many(struct hist *h, int64_t value, uint64_t n);
/* Returns the middle of the bucket of quantile @q (0 to 1, nearest rank), or -1 if empty. */
int64_t hist__quantile(const struct hist *h, double q);
/* Returns the end of the bucket of the median of the values from @min on, or INT64_MAX if there are none. */
int64_t hist__median_from(const struct hist *h, int64_t min);
/* Bounds of bucket @i: lowest value, and its width. */
int64_t hist__bucket_low(size_t i);
int64_t hist__bucket_width(size_t i);

#endif

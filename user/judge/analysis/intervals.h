/* SPDX-License-Identifier: GPL-2.0-only */
/* intervals.h: operations on lists of time windows. All times are in ns of run time. */
#ifndef CHAOS_ANALYSIS_INTERVALS_H
#define CHAOS_ANALYSIS_INTERVALS_H

#include "lib/algo/binary_search.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

static inline void cleanup_windows(struct windows *w)
{
	free(w->v);
}

static inline int64_t window__length(struct window w)
{
	return w.end_ns - w.start_ns;
}

static inline bool window__exists(struct window w)
{
	return w.end_ns > w.start_ns;
}

/* If they do not overlap, the result has the length 0. */
static inline struct window window__intersect(struct window a, struct window b)
{
	const int64_t start = a.start_ns > b.start_ns ? a.start_ns : b.start_ns;
	const int64_t end = a.end_ns < b.end_ns ? a.end_ns : b.end_ns;

	return (struct window){start, end > start ? end : start};
}

/* Returns the index of the first window that ends after @t, or w->n if none does. */
static inline size_t windows__after(const struct windows *w, int64_t t)
{
	return LOWER_BOUND(w->n, i, w->v[i].end_ns <= t);
}

static inline bool windows__overlap(const struct windows *all, struct window w)
{
	const size_t i = windows__after(all, w.start_ns);

	return i < all->n && all->v[i].start_ns < w.end_ns;
}

/* Sorts the windows and merges those that overlap or touch. */
void windows__merge(struct windows *w);
int64_t windows__length(const struct windows *w); /* the total length */

struct span {
	int node;
	struct window w;
};

/*
 * Returns the windows in which spans of at least two different nodes overlap, merged and sorted.
 * Spans that only touch do not overlap. O(n log n). The caller frees the result.
 */
struct windows overlap__sweep(const struct span *spans, size_t n, size_t n_nodes);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* arrivals.h: a sorted series of event times, from which rates are computed. */
#ifndef CHAOS_ANALYSIS_ARRIVALS_H
#define CHAOS_ANALYSIS_ARRIVALS_H

#include "record/reader/history.h"
#include "lib/window.h"

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

struct arrival {
	int64_t t_ns, n;
};

struct arrivals {
	struct arrival *v; /* sorted by time */
	size_t n;
	int64_t bin_ns; /* @v are the midpoints of bins of this width; 0 for exact timestamps */
	bool partial;	/* a missing bin means no data; an idle period has bins with a count of 0 */
};

static inline void arrivals__free(struct arrivals *a)
{
	free(a->v);
}

struct writes;

/* A source of timestamps: at() returns that of element @i of @n, or false if it has none. */
struct time_source {
	size_t n;
	bool (*at)(const struct time_source *m, size_t i, int64_t *ret);
	const struct history *h;
	const struct writes *writes;
	int workload;
};

void arrivals__collect(const struct time_source *m, struct arrivals *ret);
void arrivals__sort(struct arrivals *a);
size_t arrivals__from(const struct arrivals *a, int64_t t); /* index of the first at or after @t */
int64_t arrivals__count(const struct arrivals *a, struct window w);
double arrivals__per_s(const struct arrivals *a, struct window w); /* -1 if @w is empty */

#endif

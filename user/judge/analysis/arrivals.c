// SPDX-License-Identifier: GPL-2.0-only
/*
 * arrivals.c: up to a million timestamps are stored exactly. Above that, they are counted in bins
 * of 10 ms, so that a run of any length needs only a few megabytes.
 */
#include "judge/analysis/arrivals.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/algo/stable_sort.h"

#define EXACT_MAX 1000000
#define BIN_NS (10 * NS_PER_MS)
#define BINS_MAX 20000000

ORDER_BY(by_time, struct arrival, t_ns);

void arrivals__sort(struct arrivals *a)
{
	stable_sort(a->v, a->n, sizeof(*a->v), by_time);
}

static void collect_exact(const struct time_source *m, size_t n, struct arrivals *ret)
{
	int64_t t;

	ret->v = xcalloc(n + 1, sizeof(*ret->v));
	for (size_t i = 0; i < m->n; i++)
		if (m->at(m, i, &t))
			ret->v[ret->n++] = (struct arrival){t, 1};
	arrivals__sort(ret);
}

static void collect_binned(const struct time_source *m, int64_t first, int64_t last,
			   struct arrivals *ret)
{
	int64_t t, width = BIN_NS;
	_cleanup_free_ uint32_t *counts = NULL;
	size_t bins, used = 0;

	while ((last - first) / width >= BINS_MAX)
		width *= 2;
	bins = (size_t)((last - first) / width) + 1;
	counts = xcalloc(bins, sizeof(*counts));
	for (size_t i = 0; i < m->n; i++)
		if (m->at(m, i, &t))
			used += !counts[(t - first) / width]++;
	ret->v = xcalloc(used + 1, sizeof(*ret->v));
	ret->bin_ns = width;
	for (size_t i = 0; i < bins; i++)
		if (counts[i])
			ret->v[ret->n++] =
				(struct arrival){first + (int64_t)i * width + width / 2, counts[i]};
}

void arrivals__collect(const struct time_source *m, struct arrivals *ret)
{
	int64_t first = INT64_MAX, last = INT64_MIN, t;
	size_t n = 0;

	for (size_t i = 0; i < m->n; i++)
		if (m->at(m, i, &t)) {
			first = t < first ? t : first;
			last = t > last ? t : last;
			n++;
		}
	*ret = (struct arrivals){0};
	/* Bins start at multiples of their width, as most windows do. */
	if (n > EXACT_MAX)
		collect_binned(m, first - (first % BIN_NS + BIN_NS) % BIN_NS, last, ret);
	else
		collect_exact(m, n, ret);
}

size_t arrivals__from(const struct arrivals *a, int64_t t)
{
	return LOWER_BOUND(a->n, i, a->v[i].t_ns < t);
}

int64_t arrivals__count(const struct arrivals *a, struct window w)
{
	int64_t n = 0;

	for (size_t i = arrivals__from(a, w.start_ns); i < a->n && a->v[i].t_ns < w.end_ns; i++)
		n += a->v[i].n;
	return n;
}

double arrivals__per_s(const struct arrivals *a, struct window w)
{
	if (w.end_ns <= w.start_ns)
		return -1;
	return (double)arrivals__count(a, w) * NS_PER_S / (double)(w.end_ns - w.start_ns);
}

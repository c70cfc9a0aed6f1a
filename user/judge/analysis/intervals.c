// SPDX-License-Identifier: GPL-2.0-only
/* intervals.c: overlaps of spans are found with a sweep line over their endpoints. */
#include "judge/analysis/intervals.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"
#include "lib/window.h"

#include <stdlib.h>

ORDER_BY(by_start, struct window, start_ns);

void windows__merge(struct windows *w)
{
	size_t n = 0;

	if (w->n)
		qsort(w->v, w->n, sizeof(*w->v), by_start);
	for (size_t i = 0; i < w->n; i++) {
		struct window *last = n ? &w->v[n - 1] : NULL, x = w->v[i];

		if (!last || x.start_ns > last->end_ns)
			w->v[n++] = x;
		else if (x.end_ns > last->end_ns)
			last->end_ns = x.end_ns;
	}
	w->n = n;
}

int64_t windows__length(const struct windows *w)
{
	int64_t sum = 0;

	for (size_t i = 0; i < w->n; i++)
		sum += window__length(w->v[i]);
	return sum;
}

struct boundary {
	int64_t t;
	int node, step; /* +1 at a start, -1 at an end */
};

/* At equal times, ends sort before starts. */
ORDER_BY(by_time, struct boundary, t, step, node);

struct windows overlap__sweep(const struct span *spans, size_t n, size_t n_nodes)
{
	_cleanup_free_ struct boundary *e = xcalloc(2 * n + 1, sizeof(*e));
	_cleanup_free_ size_t *depth = xcalloc(n_nodes + 1, sizeof(*depth));
	struct window *w = xcalloc(n + 1, sizeof(*w));
	size_t m = 0, k = 0, active = 0;

	for (size_t i = 0; i < n; i++) {
		if (window__length(spans[i].w) <= 0)
			continue;
		e[m++] = (struct boundary){spans[i].w.start_ns, spans[i].node, 1};
		e[m++] = (struct boundary){spans[i].w.end_ns, spans[i].node, -1};
	}
	qsort(e, m, sizeof(*e), by_time);
	for (size_t i = 0; i < m; i++) {
		size_t before = active;

		if (e[i].step > 0)
			active += !depth[e[i].node]++;
		else
			active -= !--depth[e[i].node];
		if (before < 2 && active >= 2) {
			if (k && w[k - 1].end_ns == e[i].t)
				k--; /* extend the previous window */
			else
				w[k].start_ns = e[i].t;
		} else if (before >= 2 && active < 2) {
			w[k].end_ns = e[i].t;
			k += w[k].end_ns > w[k].start_ns;
		}
	}
	return (struct windows){w, k};
}

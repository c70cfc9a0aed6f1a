// SPDX-License-Identifier: GPL-2.0-only
/* services.c: the services that the kernel counted traffic for, and sums of their counts. */
#include "judge/analysis/internal.h"

bool bins__same_service(const struct history_bins *a, const struct history_bins *b)
{
	return a->server == b->server && a->port == b->port && a->proto == b->proto;
}

double bins__sum(const struct history_bins *b, enum bins_count c)
{
	double sum = 0;

	for (size_t i = 0; b->counts[c] && i < b->n; i++)
		sum += (double)b->counts[c][i];
	return sum;
}

void bins__add(const struct history_bins *b, enum bins_count c, int64_t width_ns, int64_t *to,
	       size_t n)
{
	for (size_t i = 0; b->counts[c] && i < b->n; i++) {
		int64_t t = bins__middle(b, i);

		if (t >= 0 && (size_t)(t / width_ns) < n)
			to[t / width_ns] += b->counts[c][i];
	}
}

static int by_packets(const void *a, const void *b)
{
	const struct service *x = a, *y = b;

	return CMP(y->packets, x->packets) ?: CMP(x->first, y->first);
}

ORDER_BY(by_first, struct service, first);

size_t services__find(const struct history *h, enum bins_count too, size_t max,
		      struct service **ret)
{
	struct service *v = xcalloc(h->n_bins + 1, sizeof(*v));
	size_t n = 0;

	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];

		if (!i || !bins__same_service(b, b - 1))
			v[n++].first = i;
		v[n - 1].last = i + 1;
		v[n - 1].packets += bins__sum(b, BINS_PACKETS) + bins__sum(b, too);
	}
	qsort(v, n, sizeof(*v), by_packets);
	n = n < max ? n : max;
	qsort(v, n, sizeof(*v), by_first);
	*ret = v;
	return n;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "lib/algo/stable_sort.h"

#include "lib/algo/binary_search.h"

#include <stdlib.h>
#include <string.h>

#define MOVES_PER_ELEMENT 64 /* moves per element above which qsort_r() is faster */

void stable_sort_r(void *v, size_t n, size_t size,
		   int (*cmp)(const void *a, const void *b, void *arg), void *arg)
{
	size_t left = MOVES_PER_ELEMENT * n;
	char x[256], *p = v;

	for (size_t i = 1; i < n; i++) {
		size_t at;

		if (cmp(p + (i - 1) * size, p + i * size, arg) <= 0)
			continue;
		at = LOWER_BOUND(i, k, cmp(p + k * size, p + i * size, arg) <= 0);
		if (size > sizeof(x) || i - at > left) {
			qsort_r(v, n, size, cmp, arg);
			return;
		}
		left -= i - at;
		memcpy(x, p + i * size, size);
		memmove(p + (at + 1) * size, p + at * size, (i - at) * size);
		memcpy(p + at * size, x, size);
	}
}

struct comparator {
	int (*cmp)(const void *a, const void *b);
};

static int call_compare(const void *a, const void *b, void *arg)
{
	return ((const struct comparator *)arg)->cmp(a, b);
}

void stable_sort(void *v, size_t n, size_t size, int (*cmp)(const void *a, const void *b))
{
	stable_sort_r(v, n, size, call_compare, &(struct comparator){cmp});
}

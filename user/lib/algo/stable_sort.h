/* SPDX-License-Identifier: GPL-2.0-only */
/* stable_sort.h: sorts arrays that are nearly sorted, as records are that several clients write. */
#ifndef CHAOS_STABLE_SORT_H
#define CHAOS_STABLE_SORT_H

#include <stddef.h>

/*
 * Like qsort(), but equal elements keep their order. If few elements are out of place, and not by
 * much, this takes no memory and O(n).
 */
void stable_sort(void *v, size_t n, size_t size, int (*cmp)(const void *a, const void *b));
/* The same like qsort_r(). */
void stable_sort_r(void *v, size_t n, size_t size,
		   int (*cmp)(const void *a, const void *b, void *arg), void *arg);

#endif

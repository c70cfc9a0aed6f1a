/* SPDX-License-Identifier: GPL-2.0-only */
/* stable_sort.h: a stable sort for nearly sorted arrays, such as the records of several clients. */
#ifndef CHAOS_STABLE_SORT_H
#define CHAOS_STABLE_SORT_H

#include <stddef.h>

/*
 * Like qsort(), but equal elements keep their order. If only a few elements are out of order, and
 * not by much, this takes O(n) and no memory. Otherwise it uses glibc's qsort_r(), a merge sort.
 */
void stable_sort(void *v, size_t n, size_t size, int (*cmp)(const void *a, const void *b));
/* The same with an argument for @cmp, like qsort_r(). */
void stable_sort_r(void *v, size_t n, size_t size,
		   int (*cmp)(const void *a, const void *b, void *arg), void *arg);

#endif

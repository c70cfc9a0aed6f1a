/* SPDX-License-Identifier: GPL-2.0-only */
/* binary_search.h: a lower bound in a sorted array. */
#ifndef CHAOS_BINARY_SEARCH_H
#define CHAOS_BINARY_SEARCH_H

#include <stddef.h>

/*
 * Yields the first index below @n for which @before is false, or @n. @before is an expression of
 * the index @i, and must be true for a prefix of the array only. O(log n).
 */
#define LOWER_BOUND(n, i, before)                         \
	({                                                \
		size_t lo_ = 0, hi_ = (n);                \
                                                          \
		while (lo_ < hi_) {                       \
			size_t i = lo_ + (hi_ - lo_) / 2; \
                                                          \
			if (before)                       \
				lo_ = (i) + 1;            \
			else                              \
				hi_ = i;                  \
		}                                         \
		lo_;                                      \
	})

#endif

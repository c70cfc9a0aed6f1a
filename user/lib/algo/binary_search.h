/* SPDX-License-Identifier: GPL-2.0-only */
/* binary_search.h: where in a sorted array something begins. */
#ifndef CHAOS_BINARY_SEARCH_H
#define CHAOS_BINARY_SEARCH_H

#include <stddef.h>

/*
 * How many of @n sorted elements come before something. @before is an expression of the index @i:
 * true for those elements, false for all after them. O(log n).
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

/* SPDX-License-Identifier: GPL-2.0-only */
/* compare.h: comparisons for qsort() and bsearch(). */
#ifndef CHAOS_COMPARE_H
#define CHAOS_COMPARE_H

#define CMP(a, b) (((a) > (b)) - ((a) < (b)))

/* Evaluates its arguments more than once. */
#define CLAMP(n, min, max) ((n) < (min) ? (min) : (n) > (max) ? (max) : (n))

/* Compare *x and *y by up to seven members, the most important one first. */
#define COMPARE_1(m) CMP(x->m, y->m)
#define COMPARE_2(m, ...) (COMPARE_1(m) ?: COMPARE_1(__VA_ARGS__))
#define COMPARE_3(m, ...) (COMPARE_1(m) ?: COMPARE_2(__VA_ARGS__))
#define COMPARE_4(m, ...) (COMPARE_1(m) ?: COMPARE_3(__VA_ARGS__))
#define COMPARE_5(m, ...) (COMPARE_1(m) ?: COMPARE_4(__VA_ARGS__))
#define COMPARE_6(m, ...) (COMPARE_1(m) ?: COMPARE_5(__VA_ARGS__))
#define COMPARE_7(m, ...) (COMPARE_1(m) ?: COMPARE_6(__VA_ARGS__))
#define COMPARE_N(m1, m2, m3, m4, m5, m6, m7, name, ...) name

/*
 * Defines the function @name, which compares structs of @type: ORDER_BY(by_time, struct event,
 * t_ns, number)
 */
#define ORDER_BY(name, type, ...)                                                         \
	static int name(const void *a, const void *b)                                     \
	{                                                                                 \
		const type *x = a, *y = b;                                                \
                                                                                          \
		return COMPARE_N(__VA_ARGS__, COMPARE_7, COMPARE_6, COMPARE_5, COMPARE_4, \
				 COMPARE_3, COMPARE_2, COMPARE_1, )(__VA_ARGS__);         \
	}                                                                                 \
	static_assert(1, "takes the semicolon")

/* The same for numbers of @type. */
#define ORDER_VALUES(name, type)                      \
	static int name(const void *a, const void *b) \
	{                                             \
		const type *x = a, *y = b;            \
                                                      \
		return CMP(*x, *y);                   \
	}                                             \
	static_assert(1, "takes the semicolon")

#endif

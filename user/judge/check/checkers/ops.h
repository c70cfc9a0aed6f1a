/* SPDX-License-Identifier: GPL-2.0-only */
/* ops.h: normalizes and sorts the operations of a history. */
#ifndef CHAOS_CHECK_OPS_H
#define CHAOS_CHECK_OPS_H

#include "judge/check/check.h"
#include "lib/compare.h"

#include <stddef.h>

#define T_INF INT64_MAX		/* the completion time of an operation with an unknown outcome */
#define T_BEGIN (INT64_MIN + 1) /* earlier than any operation */
#define NO_OP SIZE_MAX		/* the index of no operation */

/* Returns whether @a completed before @b was invoked. */
static inline bool op__before(const struct check_op *a, const struct check_op *b)
{
	return a->complete_ns < b->invoke_ns;
}

static inline bool op__sets_value(const struct check_op *o)
{
	return o->kind == CHECK_WRITE || o->kind == CHECK_CAS;
}

/*
 * Copies @o to @ret; an operation with an unknown outcome completes at T_INF. Returns false for
 * operations that the checkers ignore: failed ones, and reads with an unknown outcome.
 */
bool op__normalize(const struct check_op *o, struct check_op *ret);

/*
 * Defines a qsort_r() comparator of operation indexes. It compares up to six members of struct
 * check_op, the most significant first, and then the indexes.
 */
#define ORDER_OPS(name, ...)                                                              \
	int name(const void *a, const void *b, void *ops)                                 \
	{                                                                                 \
		const struct check_op *x = (struct check_op *)ops + *(const size_t *)a;   \
		const struct check_op *y = (struct check_op *)ops + *(const size_t *)b;   \
                                                                                          \
		return COMPARE_N(__VA_ARGS__, COMPARE_7, COMPARE_6, COMPARE_5, COMPARE_4, \
				 COMPARE_3, COMPARE_2, COMPARE_1, )(__VA_ARGS__)          \
			       ?: CMP(x, y);                                              \
	}                                                                                 \
	static_assert(1, "takes the semicolon")

int ops__by_invoke(const void *a, const void *b, void *ops);
int ops__by_complete(const void *a, const void *b, void *ops);
int ops__by_value(const void *a, const void *b, void *ops); /* then by invocation */

/*
 * Returns the indexes of the operations that @wanted() accepts (of all if it is NULL), sorted by
 * @cmp. The caller frees them.
 */
size_t *ops__sorted(const struct check_op *ops, size_t n, bool (*wanted)(const struct check_op *o),
		    int (*cmp)(const void *a, const void *b, void *ops), size_t *ret_n);
/* Counts the operations in order[0..n), sorted by value, that have the value of the first one. */
size_t ops__same_value(const struct check_op *ops, const size_t *order, size_t n);

#endif

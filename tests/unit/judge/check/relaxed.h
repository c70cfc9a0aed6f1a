/* SPDX-License-Identifier: GPL-2.0-only */
/* relaxed.h: a history in which only some operations are known (relax.c), to test witnesses. */
#ifndef TESTS_JUDGE_CHECK_RELAXED_H
#define TESTS_JUDGE_CHECK_RELAXED_H

#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/ops.h"
#include "judge/check/relax.h"
#include "lib/cleanup.h"

/* Limit the times to the range that check__history() accepts. */
static inline struct check_op clamp_times(struct check_op o)
{
	if (o.invoke_ns < -CHECK_T_MAX)
		o.invoke_ns = -CHECK_T_MAX;
	if (o.complete_ns > CHECK_T_MAX)
		o.complete_ns = CHECK_T_MAX;
	return o;
}

/*
 * Builds the history in which only the operations with @keep[i] are constrained. All must have the
 * same key. @ret has capacity @n; returns the number used.
 */
static inline size_t check__relax(enum checker c, const struct check_op *ops, size_t n,
				  const bool *keep, struct check_op *ret)
{
	_cleanup_(relax__reset) struct relax x = {0};
	_cleanup_free_ size_t *kept = xcalloc(n + 1, sizeof(*kept));
	_cleanup_free_ struct check_op *normalized = xcalloc(n + 1, sizeof(*normalized));
	size_t n_kept = 0, n_normalized = 0, m;

	for (size_t i = 0; i < n; i++) {
		if (!op__normalize(&ops[i], &normalized[n_normalized]))
			continue;
		if (keep[i])
			kept[n_kept++] = n_normalized;
		n_normalized++;
	}
	relax__init(&x, c, normalized, n_normalized);
	m = relax__build(&x, kept, n_kept);
	for (size_t i = 0; i < m; i++)
		ret[i] = clamp_times(x.out[i]);
	return m;
}

#endif

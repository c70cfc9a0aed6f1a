// SPDX-License-Identifier: GPL-2.0-only
/*
 * lease.c: checks that a holder that renews its lease in time keeps it (Gray and Cheriton, "Leases",
 * 1989). The server cannot have started its timer before the request was sent. So no renewal or
 * release may be refused until the duration of the lease has passed since the last successful
 * request was sent.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/cleanup.h"

void lease__check(const struct check_op *ops, size_t n, struct key_result *ret)
{
	size_t m, granted = NO_OP;
	_cleanup_free_ size_t *order = ops__sorted(ops, n, NULL, ops__by_value, &m);

	for (size_t i = 0; i < m; i++) {
		const struct check_op *o = &ops[order[i]];

		if (o->complete_ns == T_INF)
			continue;
		if (o->kind == CHECK_ACQUIRE)
			granted = order[i];
		else if (granted != NO_OP && ops[granted].value == o->value &&
			 o->complete_ns - ops[granted].invoke_ns < ops[granted].arg)
			key_result__add_pair(ret, ops, granted, order[i]);
	}
}

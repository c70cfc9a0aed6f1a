// SPDX-License-Identifier: GPL-2.0-only
/* ops.c: normalizes and sorts operations. */
#include "judge/check/checkers/ops.h"
#include "judge/check/check.h"
#include "lib/memory.h"

#include <stdlib.h>

ORDER_OPS(ops__by_invoke, invoke_ns, complete_ns);
ORDER_OPS(ops__by_complete, complete_ns, invoke_ns);
ORDER_OPS(ops__by_value, value, invoke_ns, complete_ns);
size_t *ops__sorted(const struct check_op *ops, size_t n, bool (*wanted)(const struct check_op *o),
		    int (*cmp)(const void *a, const void *b, void *ops), size_t *ret_n)
{
	size_t *v = xcalloc(n + 1, sizeof(*v)), m = 0;

	for (size_t i = 0; i < n; i++)
		if (!wanted || wanted(&ops[i]))
			v[m++] = i;
	qsort_r(v, m, sizeof(*v), cmp, (void *)ops);
	*ret_n = m;
	return v;
}

size_t ops__same_value(const struct check_op *ops, const size_t *order, size_t n)
{
	size_t len = 1;

	while (len < n && ops[order[len]].value == ops[order[0]].value)
		len++;
	return len;
}

bool op__normalize(const struct check_op *o, struct check_op *ret)
{
	if (o->outcome == CHECK_FAIL)
		return false;
	if (o->outcome == CHECK_UNKNOWN &&
	    (o->kind == CHECK_READ || o->kind == CHECK_CONTAINS || o->kind == CHECK_CAS_MISMATCH))
		return false;
	*ret = *o;
	if (o->outcome == CHECK_UNKNOWN)
		ret->complete_ns = T_INF;
	return true;
}

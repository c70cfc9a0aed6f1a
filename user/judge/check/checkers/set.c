// SPDX-License-Identifier: GPL-2.0-only
/*
 * set.c: checks grow-only sets, one element at a time. An element appears at a single point in
 * time. That is no earlier than the invocations of its first add and of the last read that missed
 * it, and no later than the completion of its first add or of the first read that found it.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/cleanup.h"

struct set_element {
	size_t first;	     /* the add that was invoked first */
	size_t acked, found; /* the add and the read that completed first */
};

static struct set_element summarize(const struct check_op *ops, const size_t *order, size_t n)
{
	struct set_element e = {NO_OP, NO_OP, NO_OP};

	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];
		size_t *done = o->kind == CHECK_ADD ? &e.acked : &e.found;

		if (o->kind == CHECK_ADD &&
		    (e.first == NO_OP || o->invoke_ns < ops[e.first].invoke_ns))
			e.first = order[i];
		if (o->kind == CHECK_CONTAINS && !o->arg)
			continue;
		if (*done == NO_OP || o->complete_ns < ops[*done].complete_ns)
			*done = order[i];
	}
	return e;
}

static void check_read(const struct check_op *ops, const struct set_element *e, size_t read,
		       struct key_result *ret)
{
	const struct check_op *o = &ops[read];
	const size_t core[] = {read, e->first};

	if (o->arg && e->first == NO_OP)
		key_result__add(ret, o->complete_ns, core, 1);
	else if (o->arg && op__before(o, &ops[e->first]))
		key_result__add(ret, o->complete_ns, core, 2);
	else if (!o->arg && e->acked != NO_OP && op__before(&ops[e->acked], o))
		key_result__add_pair(ret, ops, read, e->acked);
	else if (!o->arg && e->found != NO_OP && op__before(&ops[e->found], o))
		key_result__add_pair(ret, ops, read, e->found);
}

void set__check(const struct check_op *ops, size_t n, struct key_result *ret)
{
	size_t len;
	_cleanup_free_ size_t *order = ops__sorted(ops, n, NULL, ops__by_value, &len);

	for (size_t i = 0; i < n; i += len) {
		struct set_element e;

		len = ops__same_value(ops, order + i, n - i);
		e = summarize(ops, order + i, len);
		for (size_t k = i; k < i + len; k++)
			if (ops[order[k]].kind == CHECK_CONTAINS)
				check_read(ops, &e, order[k], ret);
	}
}

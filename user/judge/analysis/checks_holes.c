// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks_holes.c: a record with holes.
 *
 * In a cluster, operations may be missing from the record: those of a machine without a record, and
 * those that were not yet written when a machine was killed. Missing operations can explain a free
 * lock, a count, or values that left a queue. Missing writes explain only the values that they
 * wrote. So reads of such values are left out, and the rest is checked as usual.
 */
#include "judge/analysis/checks_internal.h"

#include <stdlib.h>

int key_value__compare(const void *a, const void *b)
{
	const struct key_value *x = a, *y = b;

	return COMPARE_2(key, value);
}

void checks__leave_out_unwritten(struct checks *c)
{
	_cleanup_free_ struct key_value *v = xcalloc(c->h->n_ops + 1, sizeof(*v));
	size_t n = 0, m = 0;

	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op op = history__op(c->h, i), *o = &op;

		if (o->workload == (int)c->workload &&
		    (o->verb == VERB_WRITE || o->verb == VERB_ADD))
			v[n++] = (struct key_value){checks__timed(c->h, o).key, o->value};
	}
	qsort(v, n, sizeof(*v), key_value__compare);
	for (size_t i = 0; i < c->n; i++) {
		const struct check_op *o = &c->ops[i];
		struct key_value key = {o->key, o->value};
		bool finds = (o->kind == CHECK_READ && o->value != CHECK_NIL) ||
			     (o->kind == CHECK_CONTAINS && o->arg);

		if (finds && !bsearch(&key, v, n, sizeof(*v), key_value__compare))
			continue;
		c->ops[m] = *o;
		c->from[m++] = c->from[i];
	}
	c->n = c->n_from = m;
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * relax.c: makes a history in which only some operations are known. If the others were removed, a
 * correct history could become a violation: a read of 4 without the write of 4. So the others stay,
 * but they are free: each may take effect at any time, or never, and its answer does not count.
 * Every order that is valid for the whole history is also valid for the relaxed one. So if the
 * relaxed history is a violation, the operations that were kept prove that the whole history is
 * one.
 *
 * Only those free operations are needed that may explain the answer of a kept operation:
 *   register, cas  a write of each value that was read, or compared with; for a refused
 *                  compare-and-set, the writes of all other values
 *   lock           an acquire of each hold that was released, a release of each that was acquired
 *   counter        all adds
 *   queue, fifo    a push of each value popped, a pop of each value pushed; all pops with an
 *                  unknown outcome, because they may have taken any value
 *   set            an add of each element found
 *   others         nothing
 */
#include "judge/check/relax.h"
#include "judge/check/check.h"
#include "judge/check/checkers/ops.h"
#include "lib/bound.h"
#include "lib/memory.h"

#include <stdlib.h>

/* May an operation of kind @k explain @o, if it is about the value that @o needs? */
static bool explains(enum check_kind k, const struct check_op *o)
{
	switch ((enum check_kind)o->kind) {
	case CHECK_READ:
	case CHECK_CAS:
	case CHECK_CAS_MISMATCH:
		return k == CHECK_WRITE || k == CHECK_CAS;
	case CHECK_RELEASE:
		return k == CHECK_ACQUIRE;
	case CHECK_ACQUIRE:
		return k == CHECK_RELEASE || k == CHECK_EXPIRE;
	case CHECK_POP:
		return k == CHECK_PUSH;
	case CHECK_PUSH:
		return k == CHECK_POP;
	case CHECK_CONTAINS:
		return k == CHECK_ADD;
	case CHECK_WRITE:
	case CHECK_ADD:
	case CHECK_EXPIRE:
		break;
	}
	return false;
}

/* Make @o free. False: it cannot explain anything, so leave it out. */
static bool loosen(enum checker c, const struct check_op *o, struct check_op *ret)
{
	*ret = *o;
	ret->invoke_ns = T_BEGIN;
	ret->complete_ns = T_INF;
	ret->outcome = CHECK_UNKNOWN;
	switch ((enum check_kind)o->kind) {
	case CHECK_WRITE:
	case CHECK_CAS:
		ret->kind = CHECK_WRITE;
		return c == CHECKER_REGISTER || c == CHECKER_CAS;
	case CHECK_ADD:
		if (c == CHECKER_COUNTER)
			ret->value = CHECK_NIL;
		return true;
	case CHECK_POP:
		/* a pop that found nothing did nothing */
		return o->value != CHECK_NIL || o->complete_ns == T_INF;
	case CHECK_PUSH:
		return true;
	case CHECK_ACQUIRE:
		return c == CHECKER_LOCK;
	case CHECK_RELEASE:
	case CHECK_EXPIRE:
		ret->kind = CHECK_RELEASE;
		return true;
	case CHECK_READ:
	case CHECK_CONTAINS:
	case CHECK_CAS_MISMATCH:
		break;
	}
	return false;
}

/* Is @o always needed, whatever operations are kept? */
static bool acts_alone(enum checker c, const struct check_op *o)
{
	return (c == CHECKER_COUNTER && o->kind == CHECK_ADD) ||
	       (o->kind == CHECK_POP && o->value == CHECK_NIL && o->complete_ns == T_INF);
}

void relax__init(struct relax *x, enum checker c, const struct check_op *ops, size_t n)
{
	*x = (struct relax){.c = c, .ops = ops, .n = n};
	x->by_value = xcalloc(n + 1, sizeof(*x->by_value));
	x->out = xcalloc(n + 1, sizeof(*x->out));
	x->from = xcalloc(n + 1, sizeof(*x->from));
	x->added = xcalloc(n + 1, sizeof(*x->added));
	x->searched = xcalloc(n + 1, sizeof(*x->searched));
	x->searched_kinds = xcalloc(n + 1, sizeof(*x->searched_kinds));
	for (size_t i = 0; i < n; i++) {
		struct check_op o;

		if (loosen(c, &ops[i], &o))
			x->by_value[x->n_by_value++] = i;
	}
	qsort_r(x->by_value, x->n_by_value, sizeof(*x->by_value), ops__by_value, (void *)ops);
}

void relax__reset(struct relax *x)
{
	free(x->by_value);
	free(x->out);
	free(x->from);
	free(x->added);
	free(x->searched);
	free(x->searched_kinds);
	*x = (struct relax){0};
}

static size_t take(struct relax *x, size_t n, size_t i)
{
	if (x->added[i] == x->round)
		return n;
	x->added[i] = x->round;
	x->from[n] = i;
	return n + 1;
}

static size_t take_others(struct relax *x, size_t n, int64_t value)
{
	for (size_t k = 0; k < x->n_by_value; k++)
		if (x->ops[x->by_value[k]].value != value)
			n = take(x, n, x->by_value[k]);
	return n;
}

/*
 * Add the operations that may explain @o: those with the value that it needs. For each kind of
 * operation, each value is searched only once.
 */
static size_t take_for(struct relax *x, size_t n, const struct check_op *o)
{
	int64_t found = check_op__found(o);
	size_t at = LOWER_BOUND(x->n_by_value, i, x->ops[x->by_value[i]].value < found);

	if (o->kind == CHECK_CAS_MISMATCH)
		return take_others(x, n, o->arg);
	if (x->searched[at] != x->round) {
		x->searched[at] = x->round;
		x->searched_kinds[at] = 0;
	}
	if (x->searched_kinds[at] >> o->kind & 1)
		return n;
	for (size_t k = at; k < x->n_by_value; k++) {
		const struct check_op *y = &x->ops[x->by_value[k]];

		if (y->value != found)
			break;
		/* mark @at only if it has this value */
		x->searched_kinds[at] |= (uint16_t)(1u << o->kind);
		if (explains(y->kind, o))
			n = take(x, n, x->by_value[k]);
	}
	return n;
}

size_t relax__build(struct relax *x, const size_t *kept, size_t n_kept)
{
	bool alone = x->c == CHECKER_COUNTER || x->c == CHECKER_QUEUE || x->c == CHECKER_FIFO;
	size_t n = 0;

	x->round++;
	for (size_t i = 0; i < n_kept; i++)
		n = take(x, n, kept[i]);
	for (size_t i = 0; i < n_kept; i++)
		n = take_for(x, n, &x->ops[kept[i]]);
	for (size_t i = 0; alone && i < x->n; i++)
		if (acts_alone(x->c, &x->ops[i]))
			n = take(x, n, i);
	for (size_t i = 0; i < n; i++) {
		x->out[i] = x->ops[x->from[i]];
		if (i >= n_kept)
			loosen(x->c, &x->ops[x->from[i]], &x->out[i]);
	}
	return n;
}

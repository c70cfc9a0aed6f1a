// SPDX-License-Identifier: GPL-2.0-only
/*
 * register.c: checks a register in which every value is written once (Gibbons and Korach, "Testing
 * shared memories", 1997).
 *
 * A write and the reads of its value form a cluster. f is the earliest completion in it, and s the
 * latest invocation. If A.f < B.s, an operation of A completed before one of B was invoked, so all
 * of cluster A must precede B. A register is linearizable if every value was read only after its
 * write was invoked, and no two clusters must each precede the other. Longer cycles always contain
 * such a pair.
 *
 * The zone of a cluster is [f, s] (forward) if f < s, and [s, f] (backward) otherwise. Two clusters
 * must each precede the other if both zones are forward and overlap, or if a forward zone contains
 * a backward one. The initial value, NIL, counts as written at T_BEGIN.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <stdlib.h>

struct zone {
	int64_t f, s;
	size_t f_op, write; /* @write is NO_OP for the initial value */
	const size_t *ops;  /* all of the cluster, by invocation */
	size_t n;
};

struct zones {
	struct zone *v;
	size_t n;
};

static void cleanup_zones(struct zones *z)
{
	free(z->v);
}

static void extend_zone(struct zone *z, const struct check_op *ops, size_t i)
{
	if (ops[i].complete_ns < z->f || (z->f_op == NO_OP && z->f == T_INF)) {
		z->f = ops[i].complete_ns;
		z->f_op = i;
	}
	if (ops[i].invoke_ns > z->s)
		z->s = ops[i].invoke_ns;
}

/* Reports a read of a value that was never written, or was written later. */
static void check_read(const struct check_op *ops, const struct zone *z, size_t read,
		       struct key_result *ret)
{
	size_t core[] = {read, z->write};

	if (z->write == NO_OP)
		key_result__add(ret, ops[read].complete_ns, core, 1);
	else if (op__before(&ops[read], &ops[z->write]))
		key_result__add(ret, ops[read].complete_ns, core, 2);
}

/*
 * Builds the cluster of the operations order[0..n). Returns false if it can be ignored, because it
 * is only an indeterminate write that was never read.
 */
static bool cluster(const struct check_op *ops, const size_t *order, size_t n, struct zone *ret,
		    struct key_result *f)
{
	struct zone z = {.f = T_INF, .s = INT64_MIN, .f_op = NO_OP, .write = NO_OP};
	bool initial = ops[order[0]].value == CHECK_NIL, read = false;

	z.ops = order;
	z.n = n;
	if (initial)
		z.f = T_BEGIN;
	for (size_t i = 0; i < n; i++) {
		if (ops[order[i]].kind == CHECK_WRITE)
			z.write = order[i];
		else
			read = true;
		extend_zone(&z, ops, order[i]);
	}
	for (size_t i = 0; i < n && !initial; i++)
		if (ops[order[i]].kind == CHECK_READ)
			check_read(ops, &z, order[i], f);
	*ret = z;
	return read || (z.write != NO_OP && ops[z.write].complete_ns != T_INF);
}

static size_t add_op(size_t *core, size_t n, size_t op)
{
	for (size_t i = 0; i < n; i++)
		if (core[i] == op)
			return n;
	if (op != NO_OP)
		core[n++] = op;
	return n;
}

/* Returns the first operation of @z that was invoked after @t, which must exist. */
static size_t first_after(const struct check_op *ops, const struct zone *z, int64_t t)
{
	size_t at = LOWER_BOUND(z->n - 1, i, ops[z->ops[i]].invoke_ns <= t);

	return z->ops[at];
}

static void report_conflict(const struct check_op *ops, const struct zone *a, const struct zone *b,
			    struct key_result *ret)
{
	const size_t all[] = {a->write, a->f_op, first_after(ops, a, b->f),
			      b->write, b->f_op, first_after(ops, b, a->f)};
	int64_t at = INT64_MIN;
	size_t core[6], n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		n = add_op(core, n, all[i]);
	for (size_t i = 0; i < n; i++) {
		int64_t t = ops[core[i]].complete_ns;

		at = t != T_INF && t > at ? t : at;
	}
	key_result__add(ret, at, core, n);
	/* All stale reads of one value count as one. */
	ret->at_least |= first_after(ops, a, b->f) != a->ops[a->n - 1];
}

ORDER_BY(by_f, struct zone, f, s);

/* Returns the last forward zone whose f is below @t, or NULL. */
static const struct zone *last_below(const struct zones *forward, int64_t t)
{
	size_t at = LOWER_BOUND(forward->n, i, forward->v[i].f < t);

	return at ? &forward->v[at - 1] : NULL;
}

static void compare(const struct check_op *ops, struct zones *forward, const struct zones *backward,
		    struct key_result *ret)
{
	/* One stale read creates one wide zone that overlaps many others, so count it once. */
	const struct zone *widest = NULL, *counted = NULL;

	if (forward->n)
		qsort(forward->v, forward->n, sizeof(*forward->v), by_f);
	for (size_t i = 0; i < forward->n; i++) {
		const struct zone *z = &forward->v[i];

		if (widest && z->f < widest->s) {
			report_conflict(ops, widest, z, ret);
			ret->count -= widest == counted;
			counted = widest;
		}
		if (!widest || z->s > widest->s)
			widest = z;
	}
	/* If no forward zones overlap, only the last one that starts before @z can contain it. */
	for (size_t i = 0; i < backward->n; i++) {
		const struct zone *z = &backward->v[i], *in = last_below(forward, z->s);

		if (in && z->f < in->s) {
			report_conflict(ops, in, z, ret);
			ret->count -= in == counted;
			counted = in;
		}
	}
}

static bool written_twice(const struct check_op *ops, const size_t *order, size_t n)
{
	const struct check_op *last = NULL; /* the previous write */

	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (o->kind == CHECK_WRITE && last && last->value == o->value)
			return true;
		last = o->kind == CHECK_WRITE ? o : last;
	}
	return false;
}

void register__check(const struct check_op *ops, size_t n, const struct check_limits *l,
		     struct key_result *ret)
{
	_cleanup_(cleanup_zones) struct zones forward = {0}, backward = {0};
	size_t len;
	_cleanup_free_ size_t *order = ops__sorted(ops, n, NULL, ops__by_value, &len);

	if (written_twice(ops, order, n))
		return search__check(CHECKER_CAS, ops, n, l, ret);
	forward.v = xcalloc(n + 1, sizeof(*forward.v));
	backward.v = xcalloc(n + 1, sizeof(*backward.v));
	for (size_t i = 0; i < n; i += len) {
		struct zone z;

		len = ops__same_value(ops, order + i, n - i);
		if (!cluster(ops, order + i, len, &z, ret))
			continue;
		if (z.f < z.s)
			forward.v[forward.n++] = z;
		else
			backward.v[backward.n++] = z;
	}
	compare(ops, &forward, &backward, ret);
}

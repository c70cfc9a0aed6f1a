// SPDX-License-Identifier: GPL-2.0-only
/*
 * token.c: checks fencing tokens (Kleppmann 2016), and that final reads agree.
 *
 * Each token that a lock grants must be greater than all that it granted before. A resource may
 * accept a token several times, but never a lower token after a higher one, which would be a write
 * by an old holder after a write by a newer one. Such writes can be concurrent. Only the resource
 * then knows which it accepted first, so it must report the order.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/cleanup.h"

static bool completes(const struct check_op *o)
{
	return o->complete_ns != T_INF;
}

/* Finds duplicate tokens, regardless of their order in time. */
static void find_duplicates(const struct check_op *ops, size_t n, struct key_result *ret)
{
	size_t m;
	_cleanup_free_ size_t *order = ops__sorted(ops, n, completes, ops__by_value, &m);

	for (size_t i = 1; i < m; i++)
		if (ops[order[i]].value == ops[order[i - 1]].value)
			key_result__add_pair(ret, ops, order[i - 1], order[i]);
}

static ORDER_OPS(by_rank, arg, invoke_ns, complete_ns);

/* Finds tokens that are lower than an earlier one, in the order that the resource reported. */
static void find_out_of_order(const struct check_op *ops, size_t n, struct key_result *ret)
{
	size_t m, highest = 0;
	_cleanup_free_ size_t *order = ops__sorted(ops, n, completes, by_rank, &m);

	for (size_t i = 1; i < m; i++) {
		if (ops[order[i]].value < ops[order[highest]].value)
			key_result__add_pair(ret, ops, order[highest], order[i]);
		else
			highest = i;
	}
}

static bool has_ranks(const struct check_op *ops, size_t n)
{
	bool any = false;

	for (size_t i = 0; i < n; i++) {
		if (completes(&ops[i]) && ops[i].arg <= 0)
			return false;
		any |= completes(&ops[i]);
	}
	return any;
}

void token__check(bool strict, const struct check_op *ops, size_t n, struct key_result *ret)
{
	_cleanup_free_ size_t *in = NULL, *out = NULL;
	size_t m, done = 0, highest = NO_OP;

	if (!strict && has_ranks(ops, n))
		return find_out_of_order(ops, n, ret);
	in = ops__sorted(ops, n, completes, ops__by_invoke, &m);
	out = ops__sorted(ops, n, completes, ops__by_complete, &m);
	for (size_t i = 0; i < m; i++) {
		for (; done < m && op__before(&ops[out[done]], &ops[in[i]]); done++)
			if (highest == NO_OP || ops[out[done]].value > ops[highest].value)
				highest = out[done];
		if (highest != NO_OP && ops[in[i]].value < ops[highest].value)
			key_result__add_pair(ret, ops, highest, in[i]);
	}
	if (strict)
		find_duplicates(ops, n, ret);
}

void agree__check(const struct check_op *ops, size_t n, struct key_result *ret)
{
	size_t m;
	_cleanup_free_ size_t *order = ops__sorted(ops, n, NULL, ops__by_invoke, &m);

	for (size_t i = 1; i < n && !ret->count; i++)
		if (ops[order[i]].value != ops[order[0]].value)
			key_result__add_pair(ret, ops, order[0], order[i]);
}

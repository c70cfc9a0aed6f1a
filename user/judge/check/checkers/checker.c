// SPDX-License-Identifier: GPL-2.0-only
/* checker.c: the names of the checkers, the operations that each accepts, and the dispatch. */
#include "judge/check/checkers/checker.h"
#include "judge/check/check.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/cleanup.h"
#include "lib/error.h"
#include "lib/memory.h"

#include <errno.h>

const char *checker__name(enum checker c)
{
	static const char *const names[CHECKER_COUNT] = {
		[CHECKER_REGISTER] = "register", [CHECKER_CAS] = "cas",
		[CHECKER_LOCK] = "lock",	 [CHECKER_COUNTER] = "counter",
		[CHECKER_QUEUE] = "queue",	 [CHECKER_FIFO] = "fifo",
		[CHECKER_SET] = "set",		 [CHECKER_TOKEN] = "token",
		[CHECKER_FENCE] = "fence",	 [CHECKER_AGREE] = "agree",
		[CHECKER_SESSION] = "session",	 [CHECKER_BANK] = "bank",
		[CHECKER_LEASE] = "lease",
	};

	return names[c];
}

/* Among operations with the same value, the one that completed first sorts first. */
static ORDER_OPS(by_complete_value, value, complete_ns, invoke_ns);

/*
 * Copies @ops to @ret without retries: indeterminate operations that set a value that another
 * operation also sets. They need not have taken effect, so if the rest is linearizable, the whole
 * history is, and there are far fewer orders to try.
 */
static size_t without_retries(const struct check_op *ops, size_t n, struct check_op *ret)
{
	_cleanup_free_ size_t *order = NULL;
	_cleanup_free_ bool *gone = xcalloc(n + 1, sizeof(*gone));
	size_t m, len, left = 0;

	order = ops__sorted(ops, n, op__sets_value, by_complete_value, &m);
	for (size_t i = 0; i < m; i += len) {
		len = ops__same_value(ops, order + i, m - i);
		for (size_t k = i + 1; k < i + len; k++)
			gone[order[k]] = ops[order[k]].complete_ns == T_INF;
	}
	for (size_t i = 0; i < n; i++)
		if (!gone[i])
			ret[left++] = ops[i];
	return left;
}

/* Returns true if the history is linearizable without its retries, and false if that is unknown. */
static bool valid_without_retries(enum checker c, const struct check_op *ops, size_t n,
				  const struct check_limits *l, uint64_t *steps)
{
	_cleanup_free_ struct check_op *less = xcalloc(n + 1, sizeof(*less));
	_cleanup_(cleanup_key_result) struct key_result f = {0};
	size_t m = without_retries(ops, n, less);

	if (m == n)
		return false;
	if (c == CHECKER_REGISTER)
		register__check(less, m, l, &f);
	else
		search__check(c, less, m, l, &f);
	*steps += f.steps;
	return f.verdict == CHECK_PASS;
}

void checker__run(enum checker c, const struct check_op *ops, size_t n,
		  const struct check_limits *l, struct key_result *ret)
{
	if ((c == CHECKER_REGISTER || c == CHECKER_CAS) &&
	    valid_without_retries(c, ops, n, l, &ret->steps))
		return;
	switch (c) {
	case CHECKER_REGISTER:
		return register__check(ops, n, l, ret);
	case CHECKER_CAS:
	case CHECKER_LOCK:
		return search__check(c, ops, n, l, ret);
	case CHECKER_COUNTER:
		return counter__check(ops, n, l, ret);
	case CHECKER_QUEUE:
	case CHECKER_FIFO:
		return queue__check(c == CHECKER_FIFO, ops, n, ret);
	case CHECKER_SET:
		return set__check(ops, n, ret);
	case CHECKER_SESSION:
		return session__check(ops, n, ret);
	case CHECKER_BANK:
		return bank__check(ops, n, ret);
	case CHECKER_LEASE:
		return lease__check(ops, n, ret);
	case CHECKER_TOKEN:
	case CHECKER_FENCE:
		return token__check(c == CHECKER_TOKEN, ops, n, ret);
	case CHECKER_AGREE:
		return agree__check(ops, n, ret);
	case CHECKER_COUNT:
		break;
	}
}

/* ---- the operations that each checker accepts ---- */

#define KIND(k) (1u << CHECK_##k)

static const struct {
	unsigned int kinds;
	unsigned int may_be_nil; /* kinds whose value may be NIL */
} accepted[CHECKER_COUNT] = {
	[CHECKER_REGISTER] = {KIND(READ) | KIND(WRITE), KIND(READ)},
	[CHECKER_CAS] = {KIND(READ) | KIND(WRITE) | KIND(CAS) | KIND(CAS_MISMATCH),
			 KIND(READ) | KIND(CAS_MISMATCH)},
	[CHECKER_LOCK] = {KIND(ACQUIRE) | KIND(RELEASE) | KIND(EXPIRE), 0},
	[CHECKER_COUNTER] = {KIND(READ) | KIND(ADD), KIND(READ) | KIND(ADD)},
	[CHECKER_QUEUE] = {KIND(PUSH) | KIND(POP), KIND(POP)},
	[CHECKER_FIFO] = {KIND(PUSH) | KIND(POP), KIND(POP)},
	[CHECKER_SET] = {KIND(ADD) | KIND(CONTAINS), 0},
	[CHECKER_SESSION] = {KIND(READ) | KIND(WRITE), KIND(READ)},
	[CHECKER_BANK] = {KIND(READ), KIND(READ)},
	[CHECKER_LEASE] = {KIND(ACQUIRE) | KIND(EXPIRE), 0},
	[CHECKER_TOKEN] = {KIND(ACQUIRE), 0},
	[CHECKER_FENCE] = {KIND(WRITE), 0},
	[CHECKER_AGREE] = {KIND(READ), KIND(READ)},
};

int checker__validate(enum checker c, const struct check_op *o, size_t i, struct error *err)
{
	if (o->outcome > CHECK_UNKNOWN || !(accepted[c].kinds >> o->kind & 1))
		return err__set(err, -EINVAL, "operation %zu: a %s has no such operation", i,
				checker__name(c));
	if (o->value == CHECK_NIL && o->outcome != CHECK_FAIL &&
	    !(accepted[c].may_be_nil >> o->kind & 1))
		return err__set(err, -EINVAL, "operation %zu: it has no value", i);
	if (o->invoke_ns < -CHECK_T_MAX || o->complete_ns > CHECK_T_MAX)
		return err__set(err, -EINVAL, "operation %zu: its time is out of range", i);
	if (o->complete_ns < o->invoke_ns)
		return err__set(
			err, -EINVAL,
			"operation %zu: it completed before it was invoked; did a clock go backwards?",
			i);
	return 0;
}

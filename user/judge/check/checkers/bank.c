// SPDX-License-Identifier: GPL-2.0-only
/*
 * bank.c: checks that each read of all accounts has the same total. Transfers only move money, so
 * another total shows a lost update, half of a transfer, or a read that is not a snapshot (Berenson
 * et al., "A critique of ANSI SQL isolation levels", 1995: P4 and A5A). A stale snapshot is valid.
 * A read in which an account has no balance has the total CHECK_NIL.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"

void bank__check(const struct check_op *ops, size_t n, struct key_result *ret)
{
	for (size_t i = 0; i < n; i++)
		if (ops[i].value == CHECK_NIL || ops[i].value != ops[i].arg)
			key_result__add(ret, ops[i].complete_ns, &i, 1);
}

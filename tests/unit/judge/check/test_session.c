// SPDX-License-Identifier: GPL-2.0-only
/*
 * The checker of sessions: its messages, and a comparison with the definition on small random
 * histories. CHAOS_CHECK_HISTORIES is their number.
 */
#include "judge/check/check.h"
#include "lib/algo/rng.h"
#include "lib/cleanup.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define NIL CHECK_NIL
#define OP(k, p, v, o)                                                                \
	{                                                                             \
		.kind = CHECK_##k, .process = (p), .value = (v), .outcome = CHECK_##o \
	}
#define W(p, v) OP(WRITE, p, v, OK)
#define R(p, v) OP(READ, p, v, OK)
#define N_MAX 8

/* Checks @ops as if they ran one after the other, one each second. */
static struct check_result check(struct check_op *ops, size_t n)
{
	struct check_result res = {0};
	struct error err = {0};

	for (size_t i = 0; i < n; i++)
		ops[i].invoke_ns = ops[i].complete_ns = (int64_t)(i + 1) * 1000000000;
	assert_int_equal(0, check__history(CHECKER_SESSION, ops, n, NULL, NULL, &res, &err));
	return res;
}

static void test_cases(void **state)
{
	struct {
		const char *name;
		size_t n;
		struct check_op ops[N_MAX];
		int64_t violations;
		const char *message;
	} cases[] = {
		{"another client reads stale values",
		 5,
		 {W(0, 1), W(0, 2), R(1, NIL), R(1, 1), R(1, 2)}},
		{"clients are at different versions", 4, {W(0, 1), W(0, 2), R(1, 2), R(2, 1)}},
		{"an indeterminate write takes effect late",
		 4,
		 {OP(WRITE, 0, 1, UNKNOWN), W(0, 2), R(0, 2), R(0, 1)}},
		{"or not yet", 3, {W(0, 1), OP(WRITE, 0, 2, UNKNOWN), R(0, 1)}},
		{"the first attempt of a retried write takes effect late",
		 6,
		 {OP(WRITE, 0, 1, UNKNOWN), W(0, 1), R(0, 1), W(0, 2), R(0, 2), R(0, 1)}},
		{"a retried write is missing",
		 4,
		 {W(0, 1), OP(WRITE, 0, 2, UNKNOWN), W(0, 2), R(0, 1)},
		 1,
		 "read of key 0 by c0 at 4.000 s returned 1, but its own newer write of 2 had been acknowledged at 3.000 s (read your writes)"},
		{"its own write is missing",
		 4,
		 {W(0, 1), W(0, 2), R(0, 1), R(0, 1)},
		 2,
		 "read of key 0 by c0 at 3.000 s returned 1, but its own newer write of 2 had been acknowledged at 2.000 s (read your writes)"},
		{"a value disappears",
		 3,
		 {W(0, 1), R(1, 1), R(1, NIL)},
		 1,
		 "read of key 0 by c1 at 3.000 s returned nothing, but it had read the newer value 1 at 2.000 s (monotonic reads)"},
		{"an indeterminate write comes back",
		 5,
		 {OP(WRITE, 0, 1, UNKNOWN), W(0, 2), R(1, 1), R(1, 2), R(1, 1)},
		 1,
		 "read of key 0 by c1 at 5.000 s returned 1, but it had read the newer value 2 at 4.000 s (monotonic reads)"},
		{"a failed write is read",
		 2,
		 {OP(WRITE, 0, 1, FAIL), R(1, 1)},
		 1,
		 "read of key 0 by c1 at 2.000 s returned 1, which was never written to it, or whose write failed"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(check_result__free) struct check_result res =
			check(cases[i].ops, cases[i].n);

		if (res.violations != cases[i].violations ||
		    strcmp(res.message ?: "", cases[i].message ?: "") != 0)
			fail_msg("%s: %d violations: %s", cases[i].name, (int)res.violations,
				 res.message ?: "");
	}
}

static void test_value_written_twice(void **state)
{
	struct check_op ops[] = {W(0, 1), W(0, 2), W(0, 1), R(0, 1)};
	_cleanup_(check_result__free) struct check_result res = check(ops, ARRAY_SIZE(ops));

	(void)state;
	assert_int_equal(CHECK_INCONCLUSIVE, res.verdict);
}

/*
 * The definition, for histories in which operation I can only write the value I: the writes have an
 * order in which @process never goes back. @rank is the position of each write in it.
 */
static bool never_goes_back(const struct check_op *ops, size_t n, int process, const int *rank)
{
	int seen = -1;

	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[i];

		for (size_t k = i + 1; o->kind == CHECK_WRITE && o->outcome == CHECK_OK && k < n;
		     k++)
			if (ops[k].kind == CHECK_WRITE && ops[k].process == o->process &&
			    rank[k] < rank[i])
				return false;
		if (o->process != process || o->outcome != CHECK_OK)
			continue;
		if ((o->value == NIL ? -1 : rank[o->value]) < seen)
			return false;
		seen = o->value == NIL ? -1 : rank[o->value];
	}
	return true;
}

/* Tries all ranks that are not in the bit set @used for the writes from @i on. */
static bool has_order(const struct check_op *ops, size_t n, int process, int *rank, size_t i,
		      unsigned int used)
{
	int writes = 0;

	if (i == n)
		return never_goes_back(ops, n, process, rank);
	if (ops[i].kind != CHECK_WRITE)
		return has_order(ops, n, process, rank, i + 1, used);
	for (size_t k = 0; k < n; k++)
		writes += ops[k].kind == CHECK_WRITE;
	for (rank[i] = 0; rank[i] < writes; rank[i]++)
		if (!(used >> rank[i] & 1) &&
		    has_order(ops, n, process, rank, i + 1, used | 1u << rank[i]))
			return true;
	return false;
}

static void generate(struct rng *r, struct check_op *ops)
{
	int64_t values[N_MAX + 1] = {NIL};
	size_t n = 1;

	for (size_t i = 0; i < N_MAX; i++) {
		const int process = (int)rng__below(r, 2);

		if (n < 5 && rng__below(r, 2)) {
			ops[i] = (struct check_op)W(process, values[n++] = (int64_t)i);
			ops[i].outcome = rng__below(r, 3) ? CHECK_OK : CHECK_UNKNOWN;
		} else {
			ops[i] = (struct check_op)R(process, values[rng__below(r, n)]);
		}
	}
}

static void test_agrees_with_all_orders(void **state)
{
	const long n = strtol(getenv("CHAOS_CHECK_HISTORIES") ?: "10000", NULL, 10);
	struct rng r = rng__fork(1, 0);
	long valid = 0;

	(void)state;
	for (long i = 0; i < n; i++) {
		_cleanup_(check_result__free) struct check_result res = {0};
		struct check_op ops[N_MAX];
		int rank[N_MAX] = {0};
		bool holds;

		generate(&r, ops);
		res = check(ops, N_MAX);
		holds = has_order(ops, N_MAX, 0, rank, 0, 0) &&
			has_order(ops, N_MAX, 1, rank, 0, 0);
		valid += holds;
		if (res.verdict != (holds ? CHECK_PASS : CHECK_VIOLATION) ||
		    (!holds && (!res.minimal || !strstr(res.message, ", but it"))))
			fail_msg("history %ld: %s", i, res.message ?: "no violation was found");
	}
	assert_in_range(valid, n / 10, n - n / 10);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cases),
		cmocka_unit_test(test_value_written_twice),
		cmocka_unit_test(test_agrees_with_all_orders),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

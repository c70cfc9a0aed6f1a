// SPDX-License-Identifier: GPL-2.0-only
/* check.c: normalizes a history, splits it by key, and runs the checker on each key. */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "judge/check/describe.h"
#include "judge/check/shrink.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <stdlib.h>

const char *check_verdict__name(enum check_verdict v)
{
	static const char *const names[] = {[CHECK_PASS] = "pass",
					    [CHECK_VIOLATION] = "fail",
					    [CHECK_INCONCLUSIVE] = "unknown"};

	return names[v];
}

static ORDER_OPS(by_key, key);

struct key_history {
	struct check_op *ops;
	size_t *from; /* for each operation, its index in the history */
	size_t n;
};

struct first_violation {
	struct key_history key; /* of the violation that completed first */
	struct key_result result;
};

static void cleanup_key(struct key_history *k)
{
	free(k->ops);
	free(k->from);
}

static void cleanup_first_violation(struct first_violation *b)
{
	cleanup_key(&b->key);
	cleanup_key_result(&b->result);
}

static void extract_key(const struct check_op *ops, const size_t *order, size_t n,
			struct key_history *ret)
{
	int64_t indeterminate_ns = T_INF; /* when the first indeterminate write was invoked */

	ret->ops = xcalloc(n + 1, sizeof(*ret->ops));
	ret->from = xcalloc(n + 1, sizeof(*ret->from));
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (op__sets_value(o) && o->outcome == CHECK_UNKNOWN &&
		    o->invoke_ns < indeterminate_ns)
			indeterminate_ns = o->invoke_ns;
	}
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (o->kind == CHECK_CAS_MISMATCH && o->complete_ns >= indeterminate_ns)
			continue;
		if (op__normalize(o, &ret->ops[ret->n]))
			ret->from[ret->n++] = order[i];
	}
}

static void check_key(enum checker c, const struct check_op *ops, const size_t *order, size_t n,
		      const struct check_limits *l, struct first_violation *first,
		      struct check_result *ret)
{
	_cleanup_(cleanup_key) struct key_history key = {0};
	_cleanup_(cleanup_key_result) struct key_result f = {0};

	extract_key(ops, order, n, &key);
	checker__run(c, key.ops, key.n, l, &f);
	ret->keys++;
	ret->violations += f.count;
	ret->at_least |= f.at_least || f.verdict == CHECK_INCONCLUSIVE;
	ret->keys_invalid += f.count > 0;
	if (f.verdict == CHECK_INCONCLUSIVE) {
		if (!ret->keys_inconclusive++ || f.decided_ns < ret->decided_ns)
			ret->decided_ns = f.decided_ns;
		ret->reason = f.reason;
	}
	if (!f.core || (first->result.core && first->result.at_ns <= f.at_ns))
		return;
	cleanup_first_violation(first);
	first->key = key;
	first->result = f;
	key = (struct key_history){0};
	f = (struct key_result){0};
}

static void check_keys(enum checker c, const struct check_op *ops, size_t n,
		       const struct check_limits *l, struct first_violation *first,
		       struct check_result *ret)
{
	_cleanup_free_ size_t *order = xcalloc(n + 1, sizeof(*order));
	bool in_order = true;
	size_t len;

	for (size_t i = 0; i < n; i++) {
		order[i] = i;
		in_order &= !i || ops[i - 1].key <= ops[i].key;
	}
	if (!in_order)
		qsort_r(order, n, sizeof(*order), by_key, (void *)ops);
	for (size_t i = 0; i < n; i += len) {
		for (len = 1; i + len < n; len++)
			if (ops[order[i + len]].key != ops[order[i]].key)
				break;
		check_key(c, ops, order + i, len, l, first, ret);
	}
}

static void build_witness(enum checker c, const struct check_limits *l,
			  const struct check_names *names, struct first_violation *first,
			  struct check_result *ret)
{
	const struct key_history *key = &first->key;
	struct key_result *f = &first->result;

	shrink__core(c, key->ops, key->n, l, f, &ret->minimal);
	qsort_r(f->core, f->n_core, sizeof(*f->core), ops__by_invoke, key->ops);
	describe__violation(c, key->ops, key->n, f->core, f->n_core, names, ret);
	for (size_t i = 0; i < f->n_core; i++)
		f->core[i] = key->from[f->core[i]];
	ret->witness = TAKE_PTR(f->core);
	ret->n_witness = f->n_core;
}

int check__history(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *limits, const struct check_names *names,
		   struct check_result *ret, struct error *err)
{
	_cleanup_(cleanup_first_violation) struct first_violation first = {0};
	struct check_limits l = limits ? *limits : (struct check_limits){0};
	struct check_result out = {0};

	for (size_t i = 0; i < n; i++) {
		int r = checker__validate(c, &ops[i], i, err);

		if (r)
			return r;
	}
	check_keys(c, ops, n, &l, &first, &out);
	if (first.result.core)
		build_witness(c, &l, names, &first, &out);
	out.verdict = out.violations	      ? CHECK_VIOLATION
		      : out.keys_inconclusive ? CHECK_INCONCLUSIVE
					      : CHECK_PASS;
	*ret = out;
	return 0;
}

void check_result__free(struct check_result *r)
{
	free(r->witness);
	free(r->message);
}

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

struct one_key {
	struct check_op *ops;
	size_t *from; /* for each: its index in the history */
	size_t n;
};

struct best {
	struct one_key key; /* of the violation that completed first */
	struct key_result finding;
};

static void cleanup_key(struct one_key *k)
{
	free(k->ops);
	free(k->from);
}

static void cleanup_best(struct best *b)
{
	cleanup_key(&b->key);
	cleanup_key_result(&b->finding);
}

static void take_key(const struct check_op *ops, const size_t *order, size_t n, struct one_key *ret)
{
	int64_t unanswered = T_INF; /* when the first write without an answer was sent */

	ret->ops = xcalloc(n + 1, sizeof(*ret->ops));
	ret->from = xcalloc(n + 1, sizeof(*ret->from));
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (op__sets_value(o) && o->outcome == CHECK_UNKNOWN && o->invoke_ns < unanswered)
			unanswered = o->invoke_ns;
	}
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (o->kind == CHECK_CAS_MISMATCH && o->complete_ns >= unanswered)
			continue;
		if (op__normalize(o, &ret->ops[ret->n]))
			ret->from[ret->n++] = order[i];
	}
}

static void one_key(enum checker c, const struct check_op *ops, const size_t *order, size_t n,
		    const struct check_limits *l, struct best *best, struct check_result *ret)
{
	_cleanup_(cleanup_key) struct one_key key = {0};
	_cleanup_(cleanup_key_result) struct key_result f = {0};

	take_key(ops, order, n, &key);
	checker__run(c, key.ops, key.n, l, &f);
	ret->keys++;
	ret->violations += f.count;
	ret->keys_bad += f.count > 0;
	if (f.verdict == CHECK_INCONCLUSIVE) {
		if (!ret->keys_open++ || f.decided_ns < ret->decided_ns)
			ret->decided_ns = f.decided_ns;
		ret->reason = f.reason;
	}
	if (!f.core || (best->finding.core && best->finding.at_ns <= f.at_ns))
		return;
	cleanup_best(best);
	best->key = key;
	best->finding = f;
	key = (struct one_key){0};
	f = (struct key_result){0};
}

static void all_keys(enum checker c, const struct check_op *ops, size_t n,
		     const struct check_limits *l, struct best *best, struct check_result *ret)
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
		one_key(c, ops, order + i, len, l, best, ret);
	}
}

static void show(enum checker c, const struct check_limits *l, const struct check_names *names,
		 struct best *best, struct check_result *ret)
{
	const struct one_key *key = &best->key;
	struct key_result *f = &best->finding;

	shrink__core(c, key->ops, key->n, l, f, &ret->whole);
	qsort_r(f->core, f->n_core, sizeof(*f->core), ops__by_invoke, key->ops);
	ret->words = describe__violation(c, key->ops, key->n, f->core, f->n_core, names);
	for (size_t i = 0; i < f->n_core; i++)
		f->core[i] = key->from[f->core[i]];
	ret->witness = TAKE_PTR(f->core);
	ret->n_witness = f->n_core;
}

int check__history(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *limits, const struct check_names *names,
		   struct check_result *ret, struct error *err)
{
	_cleanup_(cleanup_best) struct best best = {0};
	struct check_limits l = limits ? *limits : (struct check_limits){0};
	struct check_result out = {0};

	for (size_t i = 0; i < n; i++) {
		int r = checker__validate(c, &ops[i], i, err);

		if (r)
			return r;
	}
	all_keys(c, ops, n, &l, &best, &out);
	if (best.finding.core)
		show(c, &l, names, &best, &out);
	out.verdict = out.violations  ? CHECK_VIOLATION
		      : out.keys_open ? CHECK_INCONCLUSIVE
				      : CHECK_PASS;
	*ret = out;
	return 0;
}

void check_result__free(struct check_result *r)
{
	free(r->witness);
	free(r->words);
}

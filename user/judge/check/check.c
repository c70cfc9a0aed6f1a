// SPDX-License-Identifier: GPL-2.0-only
/* check.c: normalizes a history, splits it by key, and runs the checker on each key. */
#include "judge/check/internal.h"
#include "lib/cleanup.h"

#include <errno.h>
#include <string.h>

const char *checker__name(enum checker c)
{
	static const char *const names[CHECKER_COUNT] = {
		[CHECKER_REGISTER] = "register", [CHECKER_CAS] = "cas",
		[CHECKER_LOCK] = "lock",	 [CHECKER_COUNTER] = "counter",
		[CHECKER_QUEUE] = "queue",	 [CHECKER_FIFO] = "fifo",
		[CHECKER_SET] = "set",		 [CHECKER_TOKEN] = "token",
		[CHECKER_FENCE] = "fence",	 [CHECKER_AGREE] = "agree",
	};

	return names[c];
}

const char *check_verdict__name(enum check_verdict v)
{
	static const char *const names[] = {
		[CHECK_PASS] = "pass", [CHECK_VIOLATION] = "fail", [CHECK_OPEN] = "unknown"};

	return names[v];
}

/* ---- shared by the checkers ---- */

ORDER_OPS(by_invoke, invoke_ns, complete_ns);
ORDER_OPS(by_complete, complete_ns, invoke_ns);
ORDER_OPS(by_value, value, invoke_ns, complete_ns);
/* Of the same value, the operation that was answered first comes first. */
static ORDER_OPS(by_complete_value, value, complete_ns, invoke_ns);

size_t *sorted(const struct check_op *ops, size_t n, bool (*wanted)(const struct check_op *o),
	       int (*cmp)(const void *a, const void *b, void *ops), size_t *ret_n)
{
	size_t *v = xcalloc(n + 1, sizeof(*v)), m = 0;

	for (size_t i = 0; i < n; i++)
		if (!wanted || wanted(&ops[i]))
			v[m++] = i;
	qsort_r(v, m, sizeof(*v), cmp, (void *)ops);
	*ret_n = m;
	return v;
}

size_t same_value(const struct check_op *ops, const size_t *order, size_t n)
{
	size_t len = 1;

	while (len < n && ops[order[len]].value == ops[order[0]].value)
		len++;
	return len;
}

bool finding__later(struct finding *f, int64_t at_ns)
{
	bool later = f->core && f->at_ns <= at_ns;

	f->count += later;
	return later;
}

void finding__add(struct finding *f, int64_t at_ns, const size_t *core, size_t n)
{
	size_t *copy;

	f->verdict = CHECK_VIOLATION;
	if (finding__later(f, at_ns))
		return;
	f->count++;
	copy = xcalloc(n + 1, sizeof(*copy));
	memcpy(copy, core, n * sizeof(*copy));
	free(f->core);
	f->core = copy;
	f->n_core = n;
	f->at_ns = at_ns;
}

void finding__add_pair(struct finding *f, const struct check_op *ops, size_t a, size_t b)
{
	const size_t core[] = {a, b};
	int64_t x = ops[a].complete_ns, y = ops[b].complete_ns;

	finding__add(f, x > y ? x : y, core, 2);
}

void finding__add_all(struct finding *f, int64_t at_ns, size_t n)
{
	_cleanup_free_ size_t *all = xcalloc(n + 1, sizeof(*all));

	for (size_t i = 0; i < n; i++)
		all[i] = i;
	finding__add(f, at_ns, all, n);
}

static bool sets_value(const struct check_op *o)
{
	return o->kind == CHECK_WRITE || o->kind == CHECK_CAS;
}

/*
 * Copy @ops to @ret without repeated operations: those that had no answer, and set a value that
 * another operation sets too. They need not have happened, so if the others have a valid order, all
 * have one. And there are far fewer orders to try.
 */
static size_t without_repeats(const struct check_op *ops, size_t n, struct check_op *ret)
{
	_cleanup_free_ size_t *order = NULL;
	_cleanup_free_ bool *gone = xcalloc(n + 1, sizeof(*gone));
	size_t m, len, left = 0;

	order = sorted(ops, n, sets_value, by_complete_value, &m);
	for (size_t i = 0; i < m; i += len) {
		len = same_value(ops, order + i, m - i);
		for (size_t k = i + 1; k < i + len; k++)
			gone[order[k]] = ops[order[k]].complete_ns == T_INF;
	}
	for (size_t i = 0; i < n; i++)
		if (!gone[i])
			ret[left++] = ops[i];
	return left;
}

/* Is there a valid order without the repeated operations? False: not known. */
static bool fits_without(enum checker c, const struct check_op *ops, size_t n,
			 const struct check_limits *l, uint64_t *steps)
{
	_cleanup_free_ struct check_op *less = xcalloc(n + 1, sizeof(*less));
	_cleanup_(cleanup_finding) struct finding f = {0};
	size_t m = without_repeats(ops, n, less);

	if (m == n)
		return false;
	if (c == CHECKER_REGISTER)
		zones__check(less, m, l, &f);
	else
		search__check(c, less, m, l, &f);
	*steps += f.steps;
	return f.verdict == CHECK_PASS;
}

void key__check(enum checker c, const struct check_op *ops, size_t n, const struct check_limits *l,
		struct finding *ret)
{
	if ((c == CHECKER_REGISTER || c == CHECKER_CAS) && fits_without(c, ops, n, l, &ret->steps))
		return;
	switch (c) {
	case CHECKER_REGISTER:
		return zones__check(ops, n, l, ret);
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
	case CHECKER_TOKEN:
	case CHECKER_FENCE:
		return token__check(c == CHECKER_TOKEN, ops, n, ret);
	case CHECKER_AGREE:
		return agree__check(ops, n, ret);
	case CHECKER_COUNT:
		break;
	}
}

/* ---- what may be checked at all ---- */

#define KIND(k) (1u << CHECK_##k)

static const struct {
	unsigned int kinds;
	unsigned int may_be_nil; /* kinds whose value may be NIL */
} taken[CHECKER_COUNT] = {
	[CHECKER_REGISTER] = {KIND(READ) | KIND(WRITE), KIND(READ)},
	[CHECKER_CAS] = {KIND(READ) | KIND(WRITE) | KIND(CAS) | KIND(OTHER),
			 KIND(READ) | KIND(OTHER)},
	[CHECKER_LOCK] = {KIND(ACQUIRE) | KIND(RELEASE) | KIND(EXPIRE), 0},
	[CHECKER_COUNTER] = {KIND(READ) | KIND(ADD), KIND(READ) | KIND(ADD)},
	[CHECKER_QUEUE] = {KIND(PUSH) | KIND(POP), KIND(POP)},
	[CHECKER_FIFO] = {KIND(PUSH) | KIND(POP), KIND(POP)},
	[CHECKER_SET] = {KIND(ADD) | KIND(CONTAINS), 0},
	[CHECKER_TOKEN] = {KIND(ACQUIRE), 0},
	[CHECKER_FENCE] = {KIND(WRITE), 0},
	[CHECKER_AGREE] = {KIND(READ), KIND(READ)},
};

static int check_op(enum checker c, const struct check_op *o, size_t i, struct error *err)
{
	if (o->outcome > CHECK_UNKNOWN || !(taken[c].kinds >> o->kind & 1))
		return err__set(err, -EINVAL, "operation %zu: a %s has no such operation", i,
				checker__name(c));
	if (o->value == CHECK_NIL && o->outcome != CHECK_FAIL &&
	    !(taken[c].may_be_nil >> o->kind & 1))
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

bool op__normal(const struct check_op *o, struct check_op *ret)
{
	if (o->outcome == CHECK_FAIL)
		return false;
	if (o->outcome == CHECK_UNKNOWN &&
	    (o->kind == CHECK_READ || o->kind == CHECK_CONTAINS || o->kind == CHECK_OTHER))
		return false;
	*ret = *o;
	if (o->outcome == CHECK_UNKNOWN)
		ret->complete_ns = T_INF;
	return true;
}

/* ---- keys ---- */

static ORDER_OPS(by_key, key);

struct one_key {
	struct check_op *ops;
	size_t *from; /* for each: its index in the history */
	size_t n;
};

struct best {
	struct one_key key; /* of the violation that completed first */
	struct finding finding;
};

static void cleanup_key(struct one_key *k)
{
	free(k->ops);
	free(k->from);
}

static void cleanup_best(struct best *b)
{
	cleanup_key(&b->key);
	cleanup_finding(&b->finding);
}

static void take_key(const struct check_op *ops, const size_t *order, size_t n, struct one_key *ret)
{
	int64_t unanswered = T_INF; /* when the first write without an answer was sent */

	ret->ops = xcalloc(n + 1, sizeof(*ret->ops));
	ret->from = xcalloc(n + 1, sizeof(*ret->from));
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (sets_value(o) && o->outcome == CHECK_UNKNOWN && o->invoke_ns < unanswered)
			unanswered = o->invoke_ns;
	}
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[order[i]];

		if (o->kind == CHECK_OTHER && o->complete_ns >= unanswered)
			continue;
		if (op__normal(o, &ret->ops[ret->n]))
			ret->from[ret->n++] = order[i];
	}
}

static void one_key(enum checker c, const struct check_op *ops, const size_t *order, size_t n,
		    const struct check_limits *l, struct best *best, struct check_result *ret)
{
	_cleanup_(cleanup_key) struct one_key key = {0};
	_cleanup_(cleanup_finding) struct finding f = {0};

	take_key(ops, order, n, &key);
	key__check(c, key.ops, key.n, l, &f);
	ret->keys++;
	ret->violations += f.count;
	ret->keys_bad += f.count > 0;
	if (f.verdict == CHECK_OPEN) {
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
	f = (struct finding){0};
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
	struct finding *f = &best->finding;

	shrink__core(c, key->ops, key->n, l, f, &ret->whole);
	qsort_r(f->core, f->n_core, sizeof(*f->core), by_invoke, key->ops);
	ret->words = words__make(c, key->ops, key->n, f->core, f->n_core, names);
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
		int r = check_op(c, &ops[i], i, err);

		if (r)
			return r;
	}
	all_keys(c, ops, n, &l, &best, &out);
	if (best.finding.core)
		show(c, &l, names, &best, &out);
	out.verdict = out.violations ? CHECK_VIOLATION : out.keys_open ? CHECK_OPEN : CHECK_PASS;
	*ret = out;
	return 0;
}

void check_result__free(struct check_result *r)
{
	free(r->witness);
	free(r->words);
}

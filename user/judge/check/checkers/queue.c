// SPDX-License-Identifier: GPL-2.0-only
/*
 * queue.c: checks queues. If each value was pushed only once, a history is linearizable iff none of
 * these happened (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs", 2013):
 *
 *   - a value was popped that was never pushed, or before it was pushed
 *   - a value was popped twice
 *   - a pop returned nothing, although throughout it some value had to be in the queue: its push
 *     had completed, and its pop was not yet invoked. This detects a lost value if the queue is
 *     drained at the end
 *   - in a fifo: a was pushed before b, but popped after b, or never
 *
 * An indeterminate pop may have removed any missing value. If some choice makes the history valid,
 * the checker assumes it.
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

struct queue_item {
	size_t push, pop; /* or NO_OP; @pop is an acknowledged one */
	/* certainly in the queue between these times; @out_ns may be T_INF */
	int64_t in_ns, out_ns;
	bool maybe_popped; /* an indeterminate pop may have removed it */
};

struct queue {
	const struct check_op *ops;
	struct queue_item *items;
	size_t n;
	size_t *wildcards; /* indeterminate pops of an unknown value, by invocation */
	size_t n_wildcards;
	size_t *core; /* scratch space for a witness */
	bool fifo;
	struct key_result *ret;
};

static void cleanup_queue(struct queue *q)
{
	free(q->items);
	free(q->wildcards);
	free(q->core);
}

static bool is_wildcard_pop(const struct check_op *o)
{
	return o->kind == CHECK_POP && o->complete_ns == T_INF && o->value == CHECK_NIL;
}

static bool is_empty_pop(const struct check_op *o)
{
	return o->kind == CHECK_POP && o->complete_ns != T_INF && o->value == CHECK_NIL;
}

static bool has_value(const struct check_op *o)
{
	return o->value != CHECK_NIL;
}

/* The push was acknowledged, but no pop is known. */
static bool is_missing(const struct queue_item *x)
{
	return x->pop == NO_OP && !x->maybe_popped && x->in_ns != T_INF;
}

/* ---- individual values ---- */

/*
 * Collects the operations of one value. A client that got no response may have retried the push, so
 * the value may be in the queue several times.
 */
static struct queue_item gather(const struct queue *q, const size_t *order, size_t n,
				bool *ret_twice)
{
	struct queue_item x = {.push = NO_OP, .pop = NO_OP, .in_ns = T_INF, .out_ns = T_INF};
	size_t pushes = 0, pops = 0;

	for (size_t i = 0; i < n; i++)
		pushes += q->ops[order[i]].kind == CHECK_PUSH;
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &q->ops[order[i]];

		if (o->kind == CHECK_PUSH) {
			*ret_twice |= x.push != NO_OP &&
				      (q->fifo || (x.in_ns != T_INF && o->complete_ns != T_INF));
			if (x.push == NO_OP)
				x.push = order[i];
			if (o->complete_ns < x.in_ns)
				x.in_ns = o->complete_ns;
		} else if (o->complete_ns == T_INF) {
			x.maybe_popped = true;
			x.out_ns = o->invoke_ns < x.out_ns ? o->invoke_ns : x.out_ns;
		} else if (x.pop == NO_OP || pops < pushes) {
			if (x.pop == NO_OP)
				x.pop = order[i];
			x.out_ns = o->invoke_ns < x.out_ns ? o->invoke_ns : x.out_ns;
			pops++;
		} else {
			key_result__add_pair(q->ret, q->ops, x.pop, order[i]);
		}
	}
	return x;
}

static void collect(struct queue *q, size_t n, bool *ret_twice)
{
	_cleanup_free_ size_t *order = NULL;
	size_t m, len;

	order = ops__sorted(q->ops, n, has_value, ops__by_value, &m);
	q->wildcards = ops__sorted(q->ops, n, is_wildcard_pop, ops__by_invoke, &q->n_wildcards);
	q->items = xcalloc(m + 1, sizeof(*q->items));
	/* An item that overtook several others is listed for each of them. */
	q->core = xcalloc(3 * n + 4, sizeof(*q->core));
	for (size_t i = 0; i < m; i += len) {
		struct queue_item x;

		len = ops__same_value(q->ops, order + i, m - i);
		x = gather(q, order + i, len, ret_twice);
		if (x.push == NO_OP && x.pop != NO_OP)
			key_result__add(q->ret, q->ops[x.pop].complete_ns, &x.pop, 1);
		if (x.push == NO_OP)
			continue;
		if (x.pop != NO_OP && op__before(&q->ops[x.pop], &q->ops[x.push])) {
			size_t core[] = {x.push, x.pop};

			key_result__add(q->ret, q->ops[x.pop].complete_ns, core, 2);
		}
		q->items[q->n++] = x;
	}
}

/* ---- pops that returned nothing ---- */

ORDER_BY(by_in, struct queue_item, in_ns, out_ns);

ORDER_VALUES(by_end, int64_t);

static size_t below(const int64_t *v, size_t n, int64_t t)
{
	return LOWER_BOUND(n, i, v[i] < t);
}

/* Reports @pop if more values are missing than indeterminate pops can have removed by then. */
static bool too_many_missing(struct queue *q, size_t pop, int64_t *missing, size_t n_missing,
			     int64_t *wildcards)
{
	size_t gone = below(missing, n_missing, q->ops[pop].invoke_ns), left = 0, n = 0;
	size_t most = below(wildcards, q->n_wildcards, q->ops[pop].complete_ns);

	while (most < q->n_wildcards && wildcards[most] == q->ops[pop].complete_ns)
		most++;
	if (gone <= most)
		return false;
	if (key_result__count_later(q->ret, q->ops[pop].complete_ns))
		return true;
	q->core[n++] = pop;
	for (size_t i = 0; i < q->n && left <= most; i++)
		if (is_missing(&q->items[i]) && q->items[i].in_ns < q->ops[pop].invoke_ns) {
			q->core[n++] = q->items[i].push;
			left++;
		}
	for (size_t i = most; i < q->n_wildcards; i++)
		q->core[n++] = q->wildcards[i];
	key_result__add(q->ret, q->ops[pop].complete_ns, q->core, n);
	return true;
}

/* An interval in which the queue was never empty: the merged intervals of overlapping items. */
struct busy_period {
	int64_t from_ns, to_ns;
	size_t first; /* index of the first item in it; items are sorted */
};

static const struct busy_period *busy_period_at(const struct busy_period *v, size_t n, int64_t t)
{
	size_t at = LOWER_BOUND(n, i, v[i].from_ns < t);

	return at ? &v[at - 1] : NULL;
}

/*
 * Reports @pop, which returned nothing, with a chain of values that covers its whole duration: each
 * was in the queue before the previous one was popped.
 */
static void never_empty(struct queue *q, size_t pop, size_t i)
{
	const struct check_op *o = &q->ops[pop];
	int64_t reach = o->invoke_ns;
	size_t n = 0;

	if (key_result__count_later(q->ret, o->complete_ns))
		return;
	q->core[n++] = pop;
	while (reach <= o->complete_ns) {
		const struct queue_item *best = NULL;

		for (; i < q->n && q->items[i].in_ns < reach; i++)
			if (!best || q->items[i].out_ns > best->out_ns)
				best = &q->items[i];
		if (!best || best->out_ns <= reach)
			break; /* unreachable: the caller has merged these intervals */
		q->core[n++] = best->push;
		if (best->pop != NO_OP)
			q->core[n++] = best->pop;
		reach = best->out_ns;
	}
	key_result__add(q->ret, o->complete_ns, q->core, n);
}

static size_t merge(const struct queue *q, struct busy_period *busy)
{
	size_t n = 0;

	for (size_t i = 0; i < q->n; i++) {
		const struct queue_item *x = &q->items[i];

		if (x->in_ns >= x->out_ns)
			continue;
		if (n && x->in_ns < busy[n - 1].to_ns) {
			if (x->out_ns > busy[n - 1].to_ns)
				busy[n - 1].to_ns = x->out_ns;
			continue;
		}
		busy[n++] = (struct busy_period){x->in_ns, x->out_ns, i};
	}
	return n;
}

struct empty_pops {
	size_t *pops;
	struct busy_period *busy;
	int64_t *missing, *wildcards;
	size_t n_pops, n_busy, n_missing;
};

static void cleanup_empty_pops(struct empty_pops *e)
{
	free(e->pops);
	free(e->busy);
	free(e->missing);
	free(e->wildcards);
}

static void find_empty(struct queue *q, size_t n)
{
	_cleanup_(cleanup_empty_pops) struct empty_pops e = {0};

	e.pops = ops__sorted(q->ops, n, is_empty_pop, ops__by_invoke, &e.n_pops);
	e.busy = xcalloc(q->n + 1, sizeof(*e.busy));
	e.missing = xcalloc(q->n + 1, sizeof(*e.missing));
	e.wildcards = xcalloc(q->n_wildcards + 1, sizeof(*e.wildcards));
	for (size_t i = 0; i < q->n_wildcards; i++)
		e.wildcards[i] = q->ops[q->wildcards[i]].invoke_ns;
	for (size_t i = 0; i < q->n; i++) {
		struct queue_item *x = &q->items[i];

		if (!is_missing(x))
			continue;
		e.missing[e.n_missing++] = x->in_ns;
		/* The first indeterminate pop may have removed any of them. */
		x->out_ns = q->n_wildcards ? e.wildcards[0] : T_INF;
	}
	qsort(e.missing, e.n_missing, sizeof(*e.missing), by_end);
	if (q->n)
		qsort(q->items, q->n, sizeof(*q->items), by_in);
	e.n_busy = merge(q, e.busy);
	for (size_t i = 0; i < e.n_pops; i++) {
		const struct check_op *o = &q->ops[e.pops[i]];
		const struct busy_period *s = busy_period_at(e.busy, e.n_busy, o->invoke_ns);

		if (too_many_missing(q, e.pops[i], e.missing, e.n_missing, e.wildcards))
			continue;
		if (s && s->to_ns > o->complete_ns)
			never_empty(q, e.pops[i], s->first);
	}
}

/* ---- order ---- */

static int by_push(const void *a, const void *b, void *ops)
{
	const struct queue_item *x = a, *y = b;
	const struct check_op *o = ops;

	return CMP(o[x->push].invoke_ns, o[y->push].invoke_ns);
}

struct overdue {
	int64_t by_ns; /* a later pop is out of order */
	const struct queue_item *item, *over;
};

ORDER_BY(by_due, struct overdue, by_ns);

static void overtaken(struct queue *q, const struct queue_item *a, const struct queue_item *b)
{
	size_t core[4] = {a->push, b->push, b->pop, a->pop};
	int64_t at = q->ops[b->pop].complete_ns;

	if (a->pop != NO_OP && q->ops[a->pop].complete_ns > at)
		at = q->ops[a->pop].complete_ns;
	key_result__add(q->ret, at, core, a->pop == NO_OP ? 3 : 4);
}

/* The first k overdue values need k indeterminate pops that were invoked by then. */
static void check_overdue(struct queue *q, struct overdue *v, size_t n)
{
	size_t used = 0;

	if (n)
		qsort(v, n, sizeof(*v), by_due);
	for (size_t i = 0; i < n; i++) {
		size_t len = 0;

		while (used < q->n_wildcards && used <= i &&
		       q->ops[q->wildcards[used]].invoke_ns <= v[i].by_ns)
			used++;
		if (used > i)
			continue;
		if (!q->n_wildcards) {
			overtaken(q, v[i].item, v[i].over);
			continue;
		}
		for (size_t k = 0; k <= i; k++) {
			q->core[len++] = v[k].item->push;
			q->core[len++] = v[k].over->push;
			q->core[len++] = v[k].over->pop;
		}
		for (size_t k = used; k < q->n_wildcards; k++)
			q->core[len++] = q->wildcards[k];
		key_result__add(q->ret, v[i].by_ns, q->core, len);
		return;
	}
}

/*
 * For each value x, finds the earliest completed pop among the values that were pushed after x. By
 * then, x must have been popped.
 */
static void find_order(struct queue *q)
{
	_cleanup_free_ const struct queue_item **first = xcalloc(q->n + 1, sizeof(*first));
	_cleanup_free_ struct overdue *due = xcalloc(q->n + 1, sizeof(*due));
	_cleanup_free_ int64_t *pushed = xcalloc(q->n + 1, sizeof(*pushed));
	size_t n_due = 0;

	if (q->n)
		qsort_r(q->items, q->n, sizeof(*q->items), by_push, (void *)q->ops);
	for (size_t i = q->n; i-- > 0;) {
		const struct queue_item *x = &q->items[i];

		pushed[i] = q->ops[x->push].invoke_ns;
		first[i] = first[i + 1];
		if (x->pop != NO_OP &&
		    (!first[i] || q->ops[x->pop].complete_ns < q->ops[first[i]->pop].complete_ns))
			first[i] = x;
	}
	for (size_t i = 0; i < q->n; i++) {
		const struct queue_item *x = &q->items[i], *over;
		size_t after;

		if (x->in_ns == T_INF || x->maybe_popped)
			continue;
		after = below(pushed, q->n, x->in_ns + 1);
		over = first[after];
		if (!over)
			continue;
		if (x->pop != NO_OP && op__before(&q->ops[over->pop], &q->ops[x->pop]))
			overtaken(q, x, over);
		if (x->pop == NO_OP)
			due[n_due++] = (struct overdue){q->ops[over->pop].complete_ns, x, over};
	}
	check_overdue(q, due, n_due);
}

void queue__check(bool fifo, const struct check_op *ops, size_t n, struct key_result *ret)
{
	_cleanup_(cleanup_queue) struct queue q = {.ops = ops, .ret = ret, .fifo = fifo};
	bool twice = false;

	collect(&q, n, &twice);
	if (twice) {
		ret->verdict = CHECK_INCONCLUSIVE;
		ret->reason =
			"a value was pushed twice, so its pops cannot be matched to its pushes";
		free(ret->core);
		ret->core = NULL;
		ret->n_core = 0;
		ret->count = 0;
		return;
	}
	find_empty(&q, n);
	if (fifo)
		find_order(&q);
}

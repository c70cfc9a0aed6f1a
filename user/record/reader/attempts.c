// SPDX-License-Identifier: GPL-2.0-only
#include "record/reader/attempts.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"

#include <limits.h>
#include <stdlib.h>

/* Groups the attempts of an operation, in completion order. */
ORDER_BY(by_request_and_time, struct history_op, workload, request_id, return_ns, invoke_ns,
	 outcome, value);

static int rank_of(enum op_outcome o)
{
	return o == OP_OK ? 2 : o == OP_UNKNOWN;
}

/* @v has the @n >= 1 attempts of one operation, in completion order. */
static struct history_op merge_attempts(const struct history_op *v, size_t n)
{
	const struct history_op *decisive = &v[0];
	struct history_op op;

	for (size_t i = 1; i < n; i++)
		if (rank_of(v[i].outcome) > rank_of(decisive->outcome) ||
		    (v[i].outcome == OP_FAIL && decisive->outcome == OP_FAIL))
			decisive = &v[i];
	op = *decisive;
	op.attempts = 0;
	for (size_t i = 0; i < n; i++) {
		if (v[i].scheduled_ns < op.scheduled_ns)
			op.scheduled_ns = v[i].scheduled_ns;
		if (v[i].invoke_ns != HISTORY_NONE &&
		    (op.invoke_ns == HISTORY_NONE || v[i].invoke_ns < op.invoke_ns))
			op.invoke_ns = v[i].invoke_ns;
		op.attempts += v[i].attempts;
		op.resent |= v[i].resent;
	}
	op.return_ns = v[n - 1].return_ns;
	return op;
}

/*
 * An attempt to acquire a lock got no response, and a later attempt got the lock. If the first one
 * got it too, that lease had expired by then and no client ever knew of it, so it counts as failed.
 */
static void fail_expired_acquires(struct history_op *v, size_t n)
{
	bool acquired = false;

	for (size_t i = 0; i < n; i++)
		acquired |= v[i].verb == VERB_ACQUIRE && v[i].outcome == OP_OK;
	for (size_t i = 0; i < n && acquired; i++)
		if (v[i].outcome == OP_UNKNOWN)
			v[i].outcome = OP_FAIL;
}

struct op_array {
	struct history_op *v;
	size_t n;
};

static void cleanup_op_array(struct op_array *t)
{
	free(t->v);
}

ORDER_BY(by_request, struct history_op, workload, request_id);

/*
 * Find the retried operations, which are those with an attempt number above 0. @ret gets one
 * attempt of each.
 */
static void find_retried(const struct history *h, struct op_array *ret)
{
	bool any = false;
	size_t n = 0;

	for (size_t i = 0; i < h->ops.n_templates; i++)
		any |= h->ops.templates[i].attempt > 0;
	for (size_t i = 0; any && i < h->ops.n; i++) {
		struct history_op op = history__op(h, i);

		if (op.attempt && op.request_id != HISTORY_NONE)
			*ARRAY_ADD(ret->v, ret->n) = op;
	}
	if (ret->n)
		qsort(ret->v, ret->n, sizeof(*ret->v), by_request);
	for (size_t i = 0; i < ret->n; i++)
		if (!i || by_request(&ret->v[n - 1], &ret->v[i]) != 0)
			ret->v[n++] = ret->v[i];
	ret->n = n;
}

/* Move all attempts of the operations @retried from the history to @ret. */
static void extract_attempts(struct history *h, const struct op_array *retried,
			     struct op_array *ret)
{
	size_t kept = 0;

	for (size_t i = 0; i < h->ops.n; i++) {
		struct history_op op = history__op(h, i);

		if (op.request_id != HISTORY_NONE &&
		    bsearch(&op, retried->v, retried->n, sizeof(op), by_request))
			*ARRAY_ADD(ret->v, ret->n) = op;
		else
			history_ops__move(&h->ops, i, kept++);
	}
	h->ops.n = kept;
}

/*
 * Add one operation per request id. @attempts is sorted by it; only merged attempts remain there.
 */
static void add_merged(struct history *h, struct op_array *attempts)
{
	_cleanup_(cleanup_op_array) struct op_array merged = {0};
	size_t first = h->ops.n, kept = 0;

	for (size_t i = 0, n; i < attempts->n; i += n) {
		struct history_op *v = &attempts->v[i], *x = ARRAY_ADD(merged.v, merged.n);

		for (n = 1; i + n < attempts->n && !by_request(v, &v[n]);)
			n++;
		*x = merge_attempts(v, n);
		x->merged = n > 1;
		fail_expired_acquires(v, n);
		for (size_t k = 0; x->merged && k < n; k++)
			attempts->v[kept++] = v[k];
	}
	attempts->n = kept;
	qsort(merged.v, merged.n, sizeof(*merged.v), history_op__compare);
	for (size_t i = 0; i < merged.n; i++)
		history__add(h, &merged.v[i]);
	history_ops__merge(&h->ops, first);
}

void attempts__merge(struct history *h)
{
	_cleanup_(cleanup_op_array) struct op_array retried = {0}, attempts = {0};

	find_retried(h, &retried);
	if (retried.n)
		extract_attempts(h, &retried, &attempts);
	history_ops__sort(&h->ops);
	if (attempts.n) {
		qsort(attempts.v, attempts.n, sizeof(*attempts.v), by_request_and_time);
		add_merged(h, &attempts);
	}
	h->n_ops = h->ops.n;
	for (size_t i = 0; i < attempts.n; i++)
		history__add(h, &attempts.v[i]);
	h->n_attempts = h->ops.n;
}

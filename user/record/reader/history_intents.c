// SPDX-License-Identifier: GPL-2.0-only
/*
 * history_intents.c: joins the attempts of each operation. A client that retries sends one intent
 * several times, and each attempt is an event. To count writes, we need the intents: a value that
 * was sent three times was meant to be written once, and if any attempt was acknowledged, the
 * client knows that the value is there. The attempts of an intent become one operation:
 *
 *   It is sent with the first attempt, returns with the last, and is due with the first.
 *   It is ok if any attempt is ok, else unknown if any is unknown, else fail.
 *   Client, node, value and the rest are those of the first attempt with this outcome; for a
 *   fail, those of the last attempt, whose error is the one that the client got.
 *
 * The attempts of such an operation are stored behind all operations.
 *
 * An operation without an intent (in records of earlier versions) had one attempt.
 */
#include "record/reader/history_reader.h"
#include "lib/compare.h"

#include <limits.h>
#include <stdlib.h>

/* The number of a key that is a word. Each word has its own number. */
static int key_number(struct line_reader *rd, const char *word)
{
	const json_t *known = json_object_get(rd->keys.index, word);
	struct history_names *keys = &rd->h->keys;

	if (known)
		return HISTORY_KEY_MAX + 1 + (int)json_integer_value(known);
	if (keys->n >= INT_MAX - HISTORY_KEY_MAX - 1)
		line__bad(rd, "`key`: too many different ones");
	line__declare(rd, &rd->keys, word);
	*ARRAY_ADD(keys->v, keys->n) = line__keep(rd, word);
	return HISTORY_KEY_MAX + (int)keys->n;
}

static int key_of(struct line_reader *rd, const json_t *o)
{
	struct member m = line__get(rd, o, "key");

	if (m.type == MEMBER_STRING)
		return key_number(rd, m.s);
	if (m.type == MEMBER_NONE)
		return HISTORY_KEY_NONE;
	if (m.type != MEMBER_INT)
		line__bad(rd, "`key`: expected an integer or a string");
	return line__small(rd, o, "key", HISTORY_KEY_MAX);
}

void intents__attempt(struct line_reader *rd, const json_t *o, struct history_op *x)
{
	x->request_id = line__int(rd, o, "intent", OPTIONAL, -HISTORY_N_MAX, HISTORY_N_MAX);
	x->attempt = line__small(rd, o, "attempt", INT_MAX);
	x->status = line__small(rd, o, "status", 999); /* STATUSES */
	x->new_conn = line__bool(rd, o, "conn", OPTIONAL);
	x->key = key_of(rd, o);
	x->attempts = x->invoke_ns != HISTORY_NONE;
	x->service_ns = x->attempts ? x->return_ns - x->invoke_ns : HISTORY_NONE;
}

/* ---- one operation of each intent ---- */

/* Attempts of an intent next to each other, in the order in which they ended. */
ORDER_BY(by_intent, struct history_op, workload, request_id, return_ns, invoke_ns, outcome, value);

static int rank_of(enum op_outcome o)
{
	return o == OP_OK ? 2 : o == OP_UNKNOWN;
}

/* @v: the n >= 1 attempts of one intent, in the order in which they ended. */
static struct history_op merged(const struct history_op *v, size_t n)
{
	const struct history_op *says = &v[0];
	struct history_op op;

	for (size_t i = 1; i < n; i++)
		if (rank_of(v[i].outcome) > rank_of(says->outcome) ||
		    (v[i].outcome == OP_FAIL && says->outcome == OP_FAIL))
			says = &v[i];
	op = *says;
	op.attempts = 0;
	for (size_t i = 0; i < n; i++) {
		if (v[i].intended_ns < op.intended_ns)
			op.intended_ns = v[i].intended_ns;
		if (v[i].invoke_ns != HISTORY_NONE &&
		    (op.invoke_ns == HISTORY_NONE || v[i].invoke_ns < op.invoke_ns))
			op.invoke_ns = v[i].invoke_ns;
		op.attempts += v[i].attempts;
	}
	op.return_ns = v[n - 1].return_ns;
	return op;
}

/*
 * An attempt to acquire a lock got no answer, and a later attempt got the lock. If the first one
 * got it too, that lease had ended by then, and no client ever knew of it.
 */
static void forget_holds(struct history_op *v, size_t n)
{
	bool given = false;

	for (size_t i = 0; i < n; i++)
		given |= v[i].verb == VERB_ACQUIRE && v[i].outcome == OP_OK;
	for (size_t i = 0; i < n && given; i++)
		if (v[i].outcome == OP_UNKNOWN)
			v[i].outcome = OP_FAIL;
}

struct tries {
	struct history_op *v;
	size_t n;
};

static void cleanup_tries(struct tries *t)
{
	free(t->v);
}

ORDER_BY(by_number, struct history_op, workload, request_id);

/*
 * Find the intents that have several attempts: @ret gets one attempt of each. Only such intents
 * have an attempt number above 0.
 */
static void find_retried(const struct history *h, struct tries *ret)
{
	bool any = false;
	size_t n = 0;

	for (size_t i = 0; i < h->ops.n_forms; i++)
		any |= h->ops.forms[i].attempt > 0;
	for (size_t i = 0; any && i < h->ops.n; i++) {
		struct history_op op = history__op(h, i);

		if (op.attempt && op.request_id != HISTORY_NONE)
			*ARRAY_ADD(ret->v, ret->n) = op;
	}
	if (ret->n)
		qsort(ret->v, ret->n, sizeof(*ret->v), by_number);
	for (size_t i = 0; i < ret->n; i++)
		if (!i || by_number(&ret->v[n - 1], &ret->v[i]) != 0)
			ret->v[n++] = ret->v[i];
	ret->n = n;
}

/* Move the attempts of the intents @retried from the history to @ret. */
static void take_out(struct history *h, const struct tries *retried, struct tries *ret)
{
	size_t left = 0;

	for (size_t i = 0; i < h->ops.n; i++) {
		struct history_op op = history__op(h, i);

		if (op.request_id != HISTORY_NONE &&
		    bsearch(&op, retried->v, retried->n, sizeof(op), by_number))
			*ARRAY_ADD(ret->v, ret->n) = op;
		else
			history_ops__move(&h->ops, i, left++);
	}
	h->ops.n = left;
}

/*
 * Add one operation for each intent. @tries is sorted by intent; only joined attempts stay in it.
 */
static void add_joined(struct history *h, struct tries *tries)
{
	_cleanup_(cleanup_tries) struct tries joined = {0};
	size_t first = h->ops.n, left = 0;

	for (size_t i = 0, n; i < tries->n; i += n) {
		struct history_op *v = &tries->v[i], *x = ARRAY_ADD(joined.v, joined.n);

		for (n = 1; i + n < tries->n && !by_number(v, &v[n]);)
			n++;
		*x = merged(v, n);
		x->merged = n > 1;
		forget_holds(v, n);
		for (size_t k = 0; x->merged && k < n; k++)
			tries->v[left++] = v[k];
	}
	tries->n = left;
	qsort(joined.v, joined.n, sizeof(*joined.v), history_op__compare);
	for (size_t i = 0; i < joined.n; i++)
		history__add(h, &joined.v[i]);
	history_ops__merge(&h->ops, first);
}

void intents__merge(struct history *h)
{
	_cleanup_(cleanup_tries) struct tries retried = {0}, tries = {0};

	find_retried(h, &retried);
	if (retried.n)
		take_out(h, &retried, &tries);
	history_ops__sort(&h->ops);
	if (tries.n) {
		qsort(tries.v, tries.n, sizeof(*tries.v), by_intent);
		add_joined(h, &tries);
	}
	h->n_ops = h->ops.n;
	for (size_t i = 0; i < tries.n; i++)
		history__add(h, &tries.v[i]);
	h->n_attempts = h->ops.n;
}

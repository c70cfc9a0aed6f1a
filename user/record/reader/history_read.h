/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * history_read.h: reads the operations that history_ops.c has packed. The analysis reads millions
 * of operations again and again, and needs only some members each time. So these functions are
 * inline. Included by history.h.
 */
#ifndef CHAOS_ANALYSIS_HISTORY_READ_H
#define CHAOS_ANALYSIS_HISTORY_READ_H

#include "record/reader/history.h"

struct packed_op {
	uint32_t back, took, waited, value, intent, more;
	uint32_t form;
	uint16_t client, key;
};
_Static_assert(sizeof(struct packed_op) == 32, "packed_op");

#define HISTORY_CHUNK (1U << 18) /* operations that are unmapped at a time */

/* Unmap the chunk before operation @i. */
void history_ops__read_until(const struct history_ops *o, size_t i);

/* Call this before each use of operation @i, in order. A new chunk unmaps the one before it. */
static inline void history_ops__went_on(const struct history_ops *o, size_t i)
{
	if (o->mapped && i >= HISTORY_CHUNK && i % HISTORY_CHUNK == 0)
		history_ops__read_until(o, i);
}

/* Subtract two times, which may be HISTORY_NONE. An overflow wraps. */
static inline int64_t history__minus(int64_t a, int64_t b)
{
	return (int64_t)((uint64_t)a - (uint64_t)b);
}

static inline struct history_op history__unpack(const struct history_ops *o,
						const struct packed_op *p)
{
	struct history_op op = o->forms[p->form];
	int64_t took = op.invoke_ns | p->took;

	op.return_ns |= p->back;
	op.invoke_ns = history__minus(op.return_ns, took);
	op.intended_ns = history__minus(op.invoke_ns, op.intended_ns | p->waited);
	if (op.service_ns != HISTORY_NONE)
		op.service_ns = (int64_t)((uint64_t)op.service_ns + (uint64_t)took);
	op.value |= p->value;
	op.intent |= p->intent;
	op.more |= p->more;
	op.client |= p->client;
	op.key |= p->key;
	return op;
}

/* Operation @i, 0 to n_ops - 1. */
static inline struct history_op history__op(const struct history *h, size_t i)
{
	size_t at = h->ops_in ? h->ops_in[i] : i;

	history_ops__went_on(&h->ops, at);
	return history__unpack(&h->ops, &h->ops.v[at]);
}

/*
 * Read attempt @i, 0 to n_attempts - 1. False: there is no attempt at @i, or it was never sent. An
 * attempt without an answer may take effect after its client gave up, and at the same time as a
 * later attempt.
 */
static inline bool history__attempt(const struct history *h, size_t i, struct history_op *ret)
{
	size_t at = h->attempts_in ? h->attempts_in[i] : i;

	history_ops__went_on(&h->ops, at);
	*ret = history__unpack(&h->ops, &h->ops.v[at]);
	return !ret->joined && ret->invoke_ns != HISTORY_NONE;
}

#endif

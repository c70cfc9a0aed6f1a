// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks_set.c: finds the values of a final set that a write explains. The elements of a set are
 * independent, so the checker does not need these values. They are nearly all values of a long run:
 * one bit for each is enough.
 */
#include "judge/analysis/internal.h"

void explained__free(struct explained *e)
{
	free(e->before);
	free(e->bits);
}

/* The position of @value in the final set; -1: it is not there, or beyond e->max. */
static int64_t position(const struct explained *e, int64_t value)
{
	const struct history_range *r = runs__find(e->runs, e->n, value);
	int64_t k = r ? e->before[r - e->runs] + value - r->first : -1;

	return k < e->max ? k : -1;
}

bool explained__has(const struct explained *e, int64_t value)
{
	int64_t k = position(e, value);

	return k >= 0 && e->bits[k / 8] >> k % 8 & 1;
}

bool explained__by(const struct history_op *o)
{
	return o->verb == VERB_ADD && o->invoke_ns != HISTORY_NONE && o->outcome != OP_FAIL &&
	       o->key == HISTORY_KEY_NONE;
}

void explained__make(const struct history *h, size_t w, const struct history_range *runs, size_t n,
		     struct explained *ret)
{
	*ret = (struct explained){.runs = runs, .n = n, .max = (int64_t)h->n_ops};
	ret->before = xcalloc(n + 1, sizeof(*ret->before));
	ret->bits = xcalloc(h->n_ops / 8 + 1, 1);
	for (size_t i = 0; i < n; i++)
		ret->before[i + 1] = ret->before[i] + runs[i].last - runs[i].first + 1;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int64_t k = o.workload == (int)w && explained__by(&o) ? position(ret, o.value) : -1;

		if (k >= 0)
			ret->bits[k / 8] |= (uint8_t)(1 << k % 8);
	}
}

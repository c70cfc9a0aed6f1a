// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks_part.c: a long history is checked piece by piece (judge/check/stream.h). If a piece is wrong,
 * this file finds its operations in the record, to name their clients.
 */
#include "judge/analysis/checks_internal.h"

#include <stdlib.h>

static int by_end(const void *a, const void *b, void *ops)
{
	const struct check_op *o = ops, *x = &o[*(const size_t *)a], *y = &o[*(const size_t *)b];

	return CMP(x->complete_ns, y->complete_ns);
}

static bool sets(const struct check_op *o)
{
	return o->kind != CHECK_READ && o->kind != CHECK_POP && o->kind != CHECK_RELEASE &&
	       o->kind != CHECK_OTHER;
}

/*
 * Find the values that operations of the piece read: @ret, sorted. @ret_set: for each, whether an
 * operation of the piece wrote it.
 */
static void find_values(const struct checks *c, struct key_value **ret, bool **ret_set,
			size_t *ret_n)
{
	_cleanup_free_ struct key_value *set = xcalloc(c->n + 1, sizeof(*set));
	struct key_value *found = xcalloc(c->n + 1, sizeof(*found));
	bool *is_set = xcalloc(c->n + 1, sizeof(*is_set));
	size_t n = 0, n_found = 0;

	*ret = found;
	*ret_set = is_set;
	for (size_t i = 0; i < c->n; i++) {
		const struct check_op *o = &c->ops[i];
		int64_t value = check_op__found(o);

		if (sets(o))
			set[n++] = (struct key_value){o->key, o->value};
		if ((!sets(o) || o->kind == CHECK_CAS) && value != CHECK_NIL)
			found[n_found++] = (struct key_value){o->key, value};
	}
	qsort(set, n, sizeof(*set), key_value__compare);
	qsort(found, n_found, sizeof(*found), key_value__compare);
	for (size_t i = 0; i < n_found; i++)
		is_set[i] = bsearch(&found[i], set, n, sizeof(*set), key_value__compare);
	*ret_n = n_found;
}

/* Is operation @x of the record in the piece? Then store its index @from. */
static bool is_in(struct checks *c, const size_t *order, size_t n, const struct check_op *x,
		  int from)
{
	size_t k = LOWER_BOUND(n, m, c->ops[order[m]].complete_ns < x->complete_ns);
	bool found = false;

	for (; k < n && c->ops[order[k]].complete_ns == x->complete_ns; k++)
		if (c->ops[order[k]].process == x->process &&
		    c->ops[order[k]].invoke_ns == x->invoke_ns) {
			c->from[order[k]] = from;
			found = true;
		}
	return found;
}

/*
 * A piece may look wrong although the whole history is right: an operation without an answer may
 * have been put into an earlier piece. So add each such operation that could explain a value of
 * this piece. If no operation of the piece wrote a value, this value is the error: add all
 * operations with this value, because they tell more about it.
 */
void checks__take_part(struct checks *c, const struct wrong_piece *w)
{
	_cleanup_free_ size_t *order = xcalloc(w->n, sizeof(*order));
	_cleanup_free_ struct key_value *values = NULL;
	_cleanup_free_ bool *is_set = NULL;
	struct history_op o;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++)
		checks__add(c, -1, w->ops[i]);
	c->offset = w->offset;
	c->decided_ns = w->decided_ns;
	c->part = true;
	for (size_t i = 0; i < w->n; i++)
		order[i] = i;
	qsort_r(order, w->n, sizeof(*order), by_end, c->ops);
	if (!w->offset)
		find_values(c, &values, &is_set, &n);
	for (size_t i = 0; i < c->n_tries; i++) {
		const struct key_value *at;
		struct check_op x;

		if (!checks__op(c, i, &o))
			continue;
		x = checks__timed(c->h, &o);
		if (is_in(c, order, w->n, &x, (int)i) || o.kind == OP_READ || !n)
			continue;
		at = bsearch(&(struct key_value){x.key, x.value}, values, n, sizeof(*values),
			     key_value__compare);
		if (!at || (is_set[at - values] && o.outcome != OP_UNKNOWN))
			continue;
		/* the value that it replaced is not in the piece */
		o.verb = o.verb == VERB_CAS && o.outcome != OP_FAIL ? VERB_WRITE : o.verb;
		checks__add_op(c, i, &o);
	}
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * stream.c: cuts the history of one key into pieces, and checks each piece.
 *
 * Registers: a cut is possible after an operation R that overlaps no other answered operation. The
 * value is then known: it is the value of R. The first piece ends with R, and the next piece begins
 * with a write of this value. If each piece is linearizable, the whole history is too: its order is
 * the orders of the pieces, one after another.
 *
 * A write without an answer may take effect in any later piece. It is put into the first piece in
 * which its value is seen. If its value is never seen, it need not have happened.
 *
 * Counters are cut in the same way. The next piece counts from the value of R. This value also
 * tells how many adds without an answer have taken effect.
 *
 * Locks are cut in the same way. After an acquire, the lock is held, and the next piece begins with
 * this acquire. After a release, it is free.
 *
 * Queues: a cut is possible when no answered operation is open. Values that are left in the queue
 * go into the next piece. If such a value is popped later, a pop of it is added at the end of this
 * piece: so a wrong order is found in the piece where it happened.
 */
#include "judge/check/stream.h"
#include "judge/check/checkers/ops.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/error.h"
#include "lib/memory.h"
#include "lib/order.h"

#include <stdlib.h>
#include <string.h>

#define VALUES (1U << 29) /* all values of a queue must be lower */

struct piece {
	struct check_op *ops;  /* answered */
	struct check_op *open; /* without an answer, and not seen yet */
	size_t n, n_open;
	size_t look_at;	 /* look for a cut when @n reaches this number */
	int64_t cut_ns;	 /* what completed until then is in earlier pieces */
	int64_t count;	 /* of a counter: its value at the beginning */
	int64_t open_ns; /* when the first write without an answer was sent */
};

struct check_stream {
	enum checker c;
	int64_t longest_ns;
	size_t piece;
	uint32_t *at;	 /* by key: its piece, from 1 */
	uint8_t *popped; /* of a queue: a bit for each value */
	struct piece *v;
	size_t n;
	bool failed;
	/* The piece that is wrong. */
	struct check_op *wrong;
	size_t n_wrong;
	int64_t offset;
};

static bool is_queue(const struct check_stream *s)
{
	return s->c == CHECKER_QUEUE || s->c == CHECKER_FIFO;
}

struct check_stream *check_stream__new(enum checker c, int64_t longest_ns, size_t piece)
{
	struct check_stream *s = xcalloc(1, sizeof(*s));

	*s = (struct check_stream){.c = c, .longest_ns = longest_ns, .piece = piece};
	/* the kernel allocates only the pages that are used */
	s->at = xcalloc(CHECK_KEYS, sizeof(*s->at));
	s->popped = is_queue(s) ? xcalloc(VALUES / 8, 1) : NULL;
	return s;
}

void check_stream__free(struct check_stream *s)
{
	if (!s)
		return;
	for (size_t i = 0; i < s->n; i++) {
		free(s->v[i].ops);
		free(s->v[i].open);
	}
	free(s->wrong);
	free(s->v);
	free(s->at);
	free(s->popped);
	free(s);
}

/* Does it change the object? */
static bool sets(const struct check_op *o)
{
	return o->kind != CHECK_READ && o->kind != CHECK_CAS_MISMATCH;
}

/* Is the value of the object known after it? */
static bool tells(const struct check_op *o)
{
	return o->kind != CHECK_CAS_MISMATCH && (o->kind != CHECK_ADD || o->value != CHECK_NIL);
}

ORDER_BY(by_begin, struct check_op, invoke_ns, complete_ns);

/*
 * Find the last possible cut of @p before @until. Returns the number of operations before it; 0:
 * there is none. The operations of @p are sorted.
 */
static size_t find_cut(const struct check_stream *s, const struct piece *p, int64_t until)
{
	int64_t before = INT64_MIN; /* when all earlier ones were complete */
	size_t found = 0;

	for (size_t i = 0; i < p->n && p->ops[i].complete_ns < until; i++) {
		const struct check_op *o = &p->ops[i];
		bool known = is_queue(s) || (tells(o) && before < o->invoke_ns);

		before = o->complete_ns > before ? o->complete_ns : before;
		if (known && (i + 1 == p->n || before < p->ops[i + 1].invoke_ns))
			found = i + 1;
	}
	return found;
}

ORDER_VALUES(by_number, int64_t);

/* The values that @ops set, sorted. */
static int64_t *values(const struct check_op *ops, size_t n, size_t *ret_n)
{
	int64_t *v = xcalloc(n + 1, sizeof(*v));

	*ret_n = 0;
	for (size_t i = 0; i < n; i++)
		if (sets(&ops[i]))
			v[(*ret_n)++] = ops[i].value;
	order__nearly(v, *ret_n, sizeof(*v), by_number);
	return v;
}

/* Does one of the @n sorted values equal @v? */
static bool has(const int64_t *sorted_values, size_t n, int64_t v)
{
	size_t at = LOWER_BOUND(n, k, sorted_values[k] < v);

	return at < n && sorted_values[at] == v;
}

/*
 * Add to @ops the open writes of values that another write in @ops sets too: the client sent them
 * again, and the first one may have been seen. False: there are none.
 */
static bool add_repeated(struct piece *p, struct check_op **ops, size_t *n)
{
	size_t n_known, left = 0, before = *n;
	_cleanup_free_ int64_t *known = values(*ops, *n, &n_known);

	for (size_t i = 0; i < p->n_open; i++) {
		if (has(known, n_known, p->open[i].value))
			*ARRAY_ADD(*ops, *n) = p->open[i];
		else
			p->open[left++] = p->open[i];
	}
	p->n_open = left;
	return *n > before;
}

/* Add to @ops the open writes whose values were read. The key has @n operations in @ops. */
static void add_seen(struct piece *p, struct check_op **ops, size_t *n)
{
	size_t n_known;
	_cleanup_free_ int64_t *known = values(*ops, *n, &n_known);

	/* also what a compare-and-set without an answer has seen */
	for (size_t i = 0; i < *n; i++) {
		const struct check_op *o = &(*ops)[i];
		int64_t v = check_op__found(o);
		size_t k = p->n_open;

		if (o->kind == CHECK_WRITE || o->kind == CHECK_CAS_MISMATCH || v == CHECK_NIL ||
		    has(known, n_known, v))
			continue;
		while (k && p->open[k - 1].value != v)
			k--;
		if (!k)
			continue; /* in the piece already, or never written */
		*ARRAY_ADD(*ops, *n) = p->open[k - 1];
		memmove(&p->open[k - 1], &p->open[k], (p->n_open - k) * sizeof(*p->open));
		p->n_open--;
	}
}

/* Check @ops, and keep a copy if they are wrong. @offset: was subtracted from the values. */
static bool passes(struct check_stream *s, const struct check_op *ops, size_t n, int64_t offset)
{
	struct check_result r = {0};
	struct error ignored = {0};
	bool done = check__history(s->c, ops, n, NULL, NULL, &r, &ignored) == 0;
	bool pass = done && r.verdict == CHECK_PASS;

	check_result__free(&r);
	free(s->wrong);
	s->wrong = NULL;
	s->n_wrong = 0;
	if (!done || r.verdict != CHECK_VIOLATION)
		return pass;
	s->wrong = xcalloc(n, sizeof(*ops));
	memcpy(s->wrong, ops, n * sizeof(*ops));
	s->n_wrong = n;
	s->offset = offset;
	return false;
}

/*
 * Copy the first @n operations of @p, and those without an answer that may have taken effect by
 * then. Leave room for @more. @ret_end: when the first @n had completed.
 */
static struct check_op *copy(const struct piece *p, size_t n, size_t more, size_t *ret_n,
			     int64_t *ret_end)
{
	struct check_op *ops = xcalloc(n + p->n_open + more, sizeof(*ops));
	int64_t end = INT64_MIN;
	size_t m = 0;

	for (; m < n; m++) {
		ops[m] = p->ops[m];
		end = ops[m].complete_ns > end ? ops[m].complete_ns : end;
	}
	for (size_t i = 0; i < p->n_open; i++)
		if (p->open[i].invoke_ns <= end)
			ops[m++] = p->open[i];
	*ret_n = m;
	*ret_end = end;
	return ops;
}

static void forget(struct piece *p, size_t n)
{
	memmove(p->ops, &p->ops[n], (p->n - n) * sizeof(*p->ops));
	p->n -= n;
}

static bool take_counts(struct check_stream *s, struct piece *p, size_t n)
{
	size_t n_ops, left = 0;
	int64_t end, unanswered = 0;
	_cleanup_free_ struct check_op *ops = copy(p, n, 0, &n_ops, &end);

	for (size_t i = 0; i < n; i++) {
		struct check_op *o = &ops[i];

		if (o->kind == CHECK_READ || o->value != CHECK_NIL)
			o->value = (o->value == CHECK_NIL ? 0 : o->value) - p->count;
		unanswered -= o->kind == CHECK_ADD;
	}
	if (!passes(s, ops, n_ops, p->count))
		return false;
	unanswered += ops[n - 1].value;
	p->count += ops[n - 1].value;
	for (size_t i = 0; i < p->n_open; i++)
		if (p->open[i].invoke_ns > end || unanswered-- <= 0)
			p->open[left++] = p->open[i];
	p->n_open = left;
	forget(p, n);
	return true;
}

/* Keep @o for the next piece. @at: the number of answered operations that were kept. */
static void leave(struct piece *p, const struct check_op *o, size_t *at)
{
	if (o->outcome == CHECK_OK)
		p->ops[(*at)++] = *o;
	else
		*ARRAY_ADD(p->open, p->n_open) = *o;
}

static bool take_queued(struct check_stream *s, struct piece *p, size_t n)
{
	size_t n_ops, n_all, left = 0, len;
	int64_t end;
	_cleanup_free_ struct check_op *ops = copy(p, n, n + p->n_open, &n_ops, &end);
	_cleanup_free_ size_t *order = ops__sorted(ops, n_ops, NULL, ops__by_value, &n_all);

	for (size_t i = 0; i < p->n_open; i++)
		if (p->open[i].invoke_ns > end)
			p->open[left++] = p->open[i];
	p->n_open = left;
	left = 0;
	n_all = n_ops;
	for (size_t i = 0; i < n_ops; i += len) {
		int64_t value = ops[order[i]].value;
		size_t pushes = 0, pops = 0;

		for (len = 0; i + len < n_ops && ops[order[i + len]].value == value; len++) {
			const struct check_op *o = &ops[order[i + len]];

			pushes += o->kind == CHECK_PUSH;
			pops += o->kind == CHECK_POP && o->outcome == CHECK_OK;
		}
		for (size_t k = i; k < i + len; k++) {
			struct check_op o = ops[order[k]];

			if (value == CHECK_NIL ? o.outcome == CHECK_OK : pops && pushes <= pops)
				continue;
			if (value != CHECK_NIL && pops) {
				/* pushed several times: it may still be in the queue */
				if (o.kind != CHECK_PUSH)
					continue;
				o.outcome = CHECK_UNKNOWN;
				pushes--;
			}
			leave(p, &o, &left);
			/* its value is not pushed yet: it did not happen in this piece */
			if (value != CHECK_NIL && !pops && !pushes)
				ops[order[k]].outcome = CHECK_FAIL;
		}
		if (value != CHECK_NIL && !pops && pushes && s->popped[value / 8] >> value % 8 & 1)
			ops[n_all++] = (struct check_op){.invoke_ns = end + 1,
							 .complete_ns = end + 1,
							 .value = value,
							 .key = ops[0].key,
							 .process = CHECK_AFTER,
							 .kind = CHECK_POP};
	}
	if (!passes(s, ops, n_all, 0))
		return false;
	memmove(&p->ops[left], &p->ops[n], (p->n - n) * sizeof(*p->ops));
	p->n -= n - left;
	return true;
}

/* Of the operations without an answer, the next piece needs only the end of the last hold. */
static bool take_holds(struct check_stream *s, struct piece *p, size_t n)
{
	size_t n_ops, left = 0;
	int64_t end;
	_cleanup_free_ struct check_op *ops = copy(p, n, 0, &n_ops, &end);
	bool held = p->ops[n - 1].kind == CHECK_ACQUIRE;

	if (!passes(s, ops, n_ops, 0))
		return false;
	for (size_t i = 0; i < p->n_open; i++)
		if (p->open[i].invoke_ns > end || (held && p->open[i].value == p->ops[n - 1].value))
			p->open[left++] = p->open[i];
	p->n_open = left;
	forget(p, n - held);
	return true;
}

/* Check the first @n operations of @p, and forget them. */
static bool take_piece(struct check_stream *s, struct piece *p, size_t n)
{
	struct check_op *ops = NULL, last = p->ops[n - 1];
	size_t n_ops = 0;
	bool ok;

	if (s->c == CHECKER_COUNTER)
		return take_counts(s, p, n);
	if (s->c == CHECKER_LOCK)
		return take_holds(s, p, n);
	if (is_queue(s))
		return take_queued(s, p, n);
	/* as take_key() in check.c, but the write without an answer may be in an earlier piece */
	for (size_t i = 0; i < n; i++)
		if (p->ops[i].kind != CHECK_CAS_MISMATCH || p->ops[i].complete_ns < p->open_ns)
			*ARRAY_ADD(ops, n_ops) = p->ops[i];
	add_seen(p, &ops, &n_ops);
	ok = passes(s, ops, n_ops, 0) ||
	     (add_repeated(p, &ops, &n_ops) && passes(s, ops, n_ops, 0));
	free(ops);
	/* the next piece begins with a write of the last value, unless the key did not exist */
	if (last.kind == CHECK_READ)
		last.process = CHECK_BEFORE;
	last.kind = CHECK_WRITE;
	p->ops[n - 1] = last;
	forget(p, n - (last.value != CHECK_NIL));
	return ok;
}

static struct piece *piece_of(struct check_stream *s, uint32_t key)
{
	if (!s->at[key]) {
		struct piece *p = ARRAY_ADD(s->v, s->n);

		p->look_at = s->piece;
		p->cut_ns = INT64_MIN;
		p->open_ns = INT64_MAX;
		s->at[key] = (uint32_t)s->n;
	}
	return &s->v[s->at[key] - 1];
}

void check_stream__prescan(struct check_stream *s, const struct check_op *op)
{
	/* An open pop may take any value that is left, so no piece can be judged alone. */
	s->failed |= s->c == CHECKER_FIFO && op->kind == CHECK_POP && op->outcome == CHECK_UNKNOWN;
	if (!is_queue(s) || op->value == CHECK_NIL)
		return;
	s->failed |= op->value < 0 || op->value >= VALUES;
	if (!s->failed && op->kind == CHECK_POP && op->outcome == CHECK_OK)
		s->popped[op->value / 8] |= (uint8_t)(1 << op->value % 8);
}

/* Can all pieces be right, but not the whole? So it is with adds of other amounts than 1. */
static bool spans(const struct check_stream *s, const struct check_op *op)
{
	return s->c == CHECKER_COUNTER && op->kind == CHECK_ADD && op->arg != 1;
}

void check_stream__add(struct check_stream *s, const struct check_op *op)
{
	struct piece *p = s->failed ? NULL : piece_of(s, op->key);
	size_t cut;

	if (!p || op->outcome == CHECK_FAIL || (op->outcome == CHECK_UNKNOWN && !sets(op))) {
		s->failed |= !p;
		return;
	}
	s->failed |= spans(s, op) || (op->outcome == CHECK_OK && op->invoke_ns <= p->cut_ns) ||
		     (op->outcome == CHECK_OK && op->complete_ns - op->invoke_ns > s->longest_ns);
	if (s->failed)
		return;
	if (op->outcome == CHECK_UNKNOWN) {
		*ARRAY_ADD(p->open, p->n_open) = *op;
		p->open_ns = op->invoke_ns < p->open_ns ? op->invoke_ns : p->open_ns;
	} else {
		*ARRAY_ADD(p->ops, p->n) = *op;
	}
	if (p->n < p->look_at)
		return;
	order__nearly(p->ops, p->n, sizeof(*p->ops), by_begin);
	/* operations that are added later may have begun before this one completed */
	cut = find_cut(s, p, op->complete_ns - s->longest_ns);
	for (size_t i = 0; cut > 1 && i < cut; i++)
		if (p->ops[i].complete_ns > p->cut_ns)
			p->cut_ns = p->ops[i].complete_ns;
	if (cut > 1)
		s->failed = !take_piece(s, p, cut);
	p->look_at = 2 * p->n > s->piece ? 2 * p->n : s->piece;
}

bool check_stream__passes(struct check_stream *s, size_t *ret_keys)
{
	for (size_t i = 0; i < s->n && !s->failed; i++)
		s->failed = s->v[i].n && !take_piece(s, &s->v[i], s->v[i].n);
	*ret_keys = s->n;
	return !s->failed;
}

struct check_segment check_stream__failure(const struct check_stream *s)
{
	struct check_segment w = {s->wrong, s->n_wrong, s->offset, INT64_MAX};

	for (size_t i = 0; i < s->n_wrong; i++)
		w.decided_ns =
			s->wrong[i].invoke_ns < w.decided_ns ? s->wrong[i].invoke_ns : w.decided_ns;
	for (size_t i = 0; i < s->n; i++)
		w.decided_ns = s->v[i].cut_ns < w.decided_ns ? s->v[i].cut_ns : w.decided_ns;
	return w;
}

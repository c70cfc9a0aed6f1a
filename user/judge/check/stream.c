// SPDX-License-Identifier: GPL-2.0-only
/*
 * stream.c: cuts the history of each key into segments, and checks each segment.
 *
 * For a register, a cut is possible after an operation R that is concurrent with no other completed
 * operation, because the register then holds R's value. The first segment ends with R, and the next
 * starts with a write of that value. If each segment is linearizable, so is the whole history: its
 * order is the concatenation of their orders.
 *
 * An indeterminate write may take effect in any later segment. It is assigned to the first segment
 * in which its value is observed. If its value is never observed, it need not have taken effect.
 *
 * Counters are cut in the same way. The next segment counts from R's value, which also shows how
 * many indeterminate adds have taken effect.
 *
 * Locks are cut in the same way. After an acquire the lock is held, and the next segment starts
 * with that acquire. After a release it is free.
 *
 * For a queue, a cut is possible when no completed operation is in progress. Values that remain in
 * the queue carry over to the next segment. If such a value is popped later, a pop of it is
 * appended to this segment, so that a wrong order is detected in the segment where it occurred.
 */
#include "judge/check/stream.h"
#include "judge/check/checkers/ops.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/error.h"
#include "lib/memory.h"
#include "lib/algo/stable_sort.h"

#include <stdlib.h>
#include <string.h>

#define QUEUE_VALUES_MAX (1U << 29) /* exclusive upper bound for the values of a queue */

struct key_segment {
	struct check_op *ops;		/* completed */
	struct check_op *indeterminate; /* indeterminate, and not yet observed */
	size_t n, n_indeterminate;
	size_t search_at;	  /* search for a cut when @n reaches this number */
	int64_t cut_ns;		  /* what completed up to this time is in earlier segments */
	int64_t count;		  /* for a counter: its value at the start */
	int64_t indeterminate_ns; /* when the first indeterminate write was invoked */
};

struct check_stream {
	enum checker c;
	int64_t longest_ns;
	size_t segment;
	uint32_t *at;	 /* by key: its segment, from 1 */
	uint8_t *popped; /* of a queue: a bit for each value */
	struct key_segment *v;
	size_t n;
	bool failed;
	/* The segment that failed. */
	struct check_op *invalid;
	size_t n_invalid;
	int64_t offset;
};

static bool is_queue(const struct check_stream *s)
{
	return s->c == CHECKER_QUEUE || s->c == CHECKER_FIFO;
}

struct check_stream *check_stream__new(enum checker c, int64_t longest_ns, size_t segment)
{
	struct check_stream *s = xcalloc(1, sizeof(*s));

	*s = (struct check_stream){.c = c, .longest_ns = longest_ns, .segment = segment};
	/* The kernel allocates only the pages that are used. */
	s->at = xcalloc(CHECK_KEYS, sizeof(*s->at));
	s->popped = is_queue(s) ? xcalloc(QUEUE_VALUES_MAX / 8, 1) : NULL;
	return s;
}

void check_stream__free(struct check_stream *s)
{
	if (!s)
		return;
	for (size_t i = 0; i < s->n; i++) {
		free(s->v[i].ops);
		free(s->v[i].indeterminate);
	}
	free(s->invalid);
	free(s->v);
	free(s->at);
	free(s->popped);
	free(s);
}

/* Returns whether @o changes the object. */
static bool sets(const struct check_op *o)
{
	return o->kind != CHECK_READ && o->kind != CHECK_CAS_MISMATCH;
}

/* Returns whether the value of the object is known after @o. */
static bool reveals_value(const struct check_op *o)
{
	return o->kind != CHECK_CAS_MISMATCH && (o->kind != CHECK_ADD || o->value != CHECK_NIL);
}

ORDER_BY(by_invoke, struct check_op, invoke_ns, complete_ns);

/*
 * Finds the last possible cut of @p before @until. Returns the number of operations before it, or 0
 * if there is none. The operations of @p must be sorted.
 */
static size_t find_cut(const struct check_stream *s, const struct key_segment *p, int64_t until)
{
	int64_t before = INT64_MIN; /* when all earlier operations had completed */
	size_t found = 0;

	for (size_t i = 0; i < p->n && p->ops[i].complete_ns < until; i++) {
		const struct check_op *o = &p->ops[i];
		bool known = is_queue(s) || (reveals_value(o) && before < o->invoke_ns);

		before = o->complete_ns > before ? o->complete_ns : before;
		if (known && (i + 1 == p->n || before < p->ops[i + 1].invoke_ns))
			found = i + 1;
	}
	return found;
}

ORDER_VALUES(by_number, int64_t);

/* Returns the values that @ops set, sorted. */
static int64_t *values(const struct check_op *ops, size_t n, size_t *ret_n)
{
	int64_t *v = xcalloc(n + 1, sizeof(*v));

	*ret_n = 0;
	for (size_t i = 0; i < n; i++)
		if (sets(&ops[i]))
			v[(*ret_n)++] = ops[i].value;
	stable_sort(v, *ret_n, sizeof(*v), by_number);
	return v;
}

static bool has(const int64_t *sorted_values, size_t n, int64_t v)
{
	size_t at = LOWER_BOUND(n, k, sorted_values[k] < v);

	return at < n && sorted_values[at] == v;
}

/*
 * Adds to @ops the indeterminate writes of values that another write in @ops also sets: the client
 * retried them, and the first attempt may have been observed. Returns false if there are none.
 */
static bool add_retried(struct key_segment *p, struct check_op **ops, size_t *n)
{
	size_t n_known, left = 0, before = *n;
	_cleanup_free_ int64_t *known = values(*ops, *n, &n_known);

	for (size_t i = 0; i < p->n_indeterminate; i++) {
		if (has(known, n_known, p->indeterminate[i].value))
			*ARRAY_ADD(*ops, *n) = p->indeterminate[i];
		else
			p->indeterminate[left++] = p->indeterminate[i];
	}
	p->n_indeterminate = left;
	return *n > before;
}

/* Adds to the @n operations in @ops the indeterminate writes whose values were read. */
static void add_observed(struct key_segment *p, struct check_op **ops, size_t *n)
{
	size_t n_known;
	_cleanup_free_ int64_t *known = values(*ops, *n, &n_known);

	/* This includes the values that the added compare-and-sets observed. */
	for (size_t i = 0; i < *n; i++) {
		const struct check_op *o = &(*ops)[i];
		int64_t v = check_op__found(o);
		size_t k = p->n_indeterminate;

		if (o->kind == CHECK_WRITE || o->kind == CHECK_CAS_MISMATCH || v == CHECK_NIL ||
		    has(known, n_known, v))
			continue;
		while (k && p->indeterminate[k - 1].value != v)
			k--;
		if (!k)
			continue; /* already in the segment, or never written */
		*ARRAY_ADD(*ops, *n) = p->indeterminate[k - 1];
		memmove(&p->indeterminate[k - 1], &p->indeterminate[k],
			(p->n_indeterminate - k) * sizeof(*p->indeterminate));
		p->n_indeterminate--;
	}
}

/* Checks @ops, and keeps a copy if they are invalid. @offset was subtracted from the values. */
static bool passes(struct check_stream *s, const struct check_op *ops, size_t n, int64_t offset)
{
	struct check_result r = {0};
	struct error ignored = {0};
	bool done = check__history(s->c, ops, n, NULL, NULL, &r, &ignored) == 0;
	bool pass = done && r.verdict == CHECK_PASS;

	check_result__free(&r);
	free(s->invalid);
	s->invalid = NULL;
	s->n_invalid = 0;
	if (!done || r.verdict != CHECK_VIOLATION)
		return pass;
	s->invalid = xcalloc(n, sizeof(*ops));
	memcpy(s->invalid, ops, n * sizeof(*ops));
	s->n_invalid = n;
	s->offset = offset;
	return false;
}

/*
 * Copies the first @n operations of @p, and the indeterminate ones that may have taken effect by
 * then, with capacity for @more. @ret_end is when the first @n had completed.
 */
static struct check_op *copy(const struct key_segment *p, size_t n, size_t more, size_t *ret_n,
			     int64_t *ret_end)
{
	struct check_op *ops = xcalloc(n + p->n_indeterminate + more, sizeof(*ops));
	int64_t end = INT64_MIN;
	size_t m = 0;

	for (; m < n; m++) {
		ops[m] = p->ops[m];
		end = ops[m].complete_ns > end ? ops[m].complete_ns : end;
	}
	for (size_t i = 0; i < p->n_indeterminate; i++)
		if (p->indeterminate[i].invoke_ns <= end)
			ops[m++] = p->indeterminate[i];
	*ret_n = m;
	*ret_end = end;
	return ops;
}

static void discard(struct key_segment *p, size_t n)
{
	memmove(p->ops, &p->ops[n], (p->n - n) * sizeof(*p->ops));
	p->n -= n;
}

static bool check_counter(struct check_stream *s, struct key_segment *p, size_t n)
{
	size_t n_ops, left = 0;
	int64_t end, applied = 0;
	_cleanup_free_ struct check_op *ops = copy(p, n, 0, &n_ops, &end);

	for (size_t i = 0; i < n; i++) {
		struct check_op *o = &ops[i];

		if (o->kind == CHECK_READ || o->value != CHECK_NIL)
			o->value = (o->value == CHECK_NIL ? 0 : o->value) - p->count;
		applied -= o->kind == CHECK_ADD;
	}
	if (!passes(s, ops, n_ops, p->count))
		return false;
	applied += ops[n - 1].value;
	p->count += ops[n - 1].value;
	for (size_t i = 0; i < p->n_indeterminate; i++)
		if (p->indeterminate[i].invoke_ns > end || applied-- <= 0)
			p->indeterminate[left++] = p->indeterminate[i];
	p->n_indeterminate = left;
	discard(p, n);
	return true;
}

/* Carries @o over to the next segment. @at counts the completed operations carried over. */
static void carry_over(struct key_segment *p, const struct check_op *o, size_t *at)
{
	if (o->outcome == CHECK_OK)
		p->ops[(*at)++] = *o;
	else
		*ARRAY_ADD(p->indeterminate, p->n_indeterminate) = *o;
}

static bool check_queue(struct check_stream *s, struct key_segment *p, size_t n)
{
	size_t n_ops, n_all, left = 0, len;
	int64_t end;
	_cleanup_free_ struct check_op *ops = copy(p, n, n + p->n_indeterminate, &n_ops, &end);
	_cleanup_free_ size_t *order = ops__sorted(ops, n_ops, NULL, ops__by_value, &n_all);

	for (size_t i = 0; i < p->n_indeterminate; i++)
		if (p->indeterminate[i].invoke_ns > end)
			p->indeterminate[left++] = p->indeterminate[i];
	p->n_indeterminate = left;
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
				/* It was pushed several times, so it may still be in the queue. */
				if (o.kind != CHECK_PUSH)
					continue;
				o.outcome = CHECK_UNKNOWN;
				pushes--;
			}
			carry_over(p, &o, &left);
			/* Its value has not been pushed yet, so it is not in this segment. */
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

/* Of the indeterminate operations, the next segment needs only those that release the holder. */
static bool check_lock(struct check_stream *s, struct key_segment *p, size_t n)
{
	size_t n_ops, left = 0;
	int64_t end;
	_cleanup_free_ struct check_op *ops = copy(p, n, 0, &n_ops, &end);
	bool held = p->ops[n - 1].kind == CHECK_ACQUIRE;

	if (!passes(s, ops, n_ops, 0))
		return false;
	for (size_t i = 0; i < p->n_indeterminate; i++)
		if (p->indeterminate[i].invoke_ns > end ||
		    (held && p->indeterminate[i].value == p->ops[n - 1].value))
			p->indeterminate[left++] = p->indeterminate[i];
	p->n_indeterminate = left;
	discard(p, n - held);
	return true;
}

/* Checks the first @n operations of @p, and discards them. */
static bool check_segment(struct check_stream *s, struct key_segment *p, size_t n)
{
	struct check_op *ops = NULL, last = p->ops[n - 1];
	size_t n_ops = 0;
	bool ok;

	if (s->c == CHECKER_COUNTER)
		return check_counter(s, p, n);
	if (s->c == CHECKER_LOCK)
		return check_lock(s, p, n);
	if (is_queue(s))
		return check_queue(s, p, n);
	/* As extract_key() in check.c, but the indeterminate write may be in an earlier segment. */
	for (size_t i = 0; i < n; i++)
		if (p->ops[i].kind != CHECK_CAS_MISMATCH ||
		    p->ops[i].complete_ns < p->indeterminate_ns)
			*ARRAY_ADD(ops, n_ops) = p->ops[i];
	add_observed(p, &ops, &n_ops);
	ok = passes(s, ops, n_ops, 0) || (add_retried(p, &ops, &n_ops) && passes(s, ops, n_ops, 0));
	free(ops);
	/* The next segment starts with a write of the last value, unless the key did not exist. */
	if (last.kind == CHECK_READ)
		last.process = CHECK_BEFORE;
	last.kind = CHECK_WRITE;
	p->ops[n - 1] = last;
	discard(p, n - (last.value != CHECK_NIL));
	return ok;
}

static struct key_segment *segment_of(struct check_stream *s, uint32_t key)
{
	if (!s->at[key]) {
		struct key_segment *p = ARRAY_ADD(s->v, s->n);

		p->search_at = s->segment;
		p->cut_ns = INT64_MIN;
		p->indeterminate_ns = INT64_MAX;
		s->at[key] = (uint32_t)s->n;
	}
	return &s->v[s->at[key] - 1];
}

void check_stream__prescan(struct check_stream *s, const struct check_op *op)
{
	/* An indeterminate pop may remove any remaining value, so no segment is independent. */
	s->failed |= s->c == CHECKER_FIFO && op->kind == CHECK_POP && op->outcome == CHECK_UNKNOWN;
	if (!is_queue(s) || op->value == CHECK_NIL)
		return;
	s->failed |= op->value < 0 || op->value >= QUEUE_VALUES_MAX;
	if (!s->failed && op->kind == CHECK_POP && op->outcome == CHECK_OK)
		s->popped[op->value / 8] |= (uint8_t)(1 << op->value % 8);
}

/* With increments other than 1, every segment can be valid although the whole history is not. */
static bool needs_whole_history(const struct check_stream *s, const struct check_op *op)
{
	return s->c == CHECKER_COUNTER && op->kind == CHECK_ADD && op->arg != 1;
}

void check_stream__add(struct check_stream *s, const struct check_op *op)
{
	struct key_segment *p = s->failed ? NULL : segment_of(s, op->key);
	size_t cut;

	if (!p || op->outcome == CHECK_FAIL || (op->outcome == CHECK_UNKNOWN && !sets(op))) {
		s->failed |= !p;
		return;
	}
	s->failed |= needs_whole_history(s, op) ||
		     (op->outcome == CHECK_OK && op->invoke_ns <= p->cut_ns) ||
		     (op->outcome == CHECK_OK && op->complete_ns - op->invoke_ns > s->longest_ns);
	if (s->failed)
		return;
	if (op->outcome == CHECK_UNKNOWN) {
		*ARRAY_ADD(p->indeterminate, p->n_indeterminate) = *op;
		p->indeterminate_ns =
			op->invoke_ns < p->indeterminate_ns ? op->invoke_ns : p->indeterminate_ns;
	} else {
		*ARRAY_ADD(p->ops, p->n) = *op;
	}
	if (p->n < p->search_at)
		return;
	stable_sort(p->ops, p->n, sizeof(*p->ops), by_invoke);
	/* Operations that are added later may have been invoked before this one completed. */
	cut = find_cut(s, p, op->complete_ns - s->longest_ns);
	for (size_t i = 0; cut > 1 && i < cut; i++)
		if (p->ops[i].complete_ns > p->cut_ns)
			p->cut_ns = p->ops[i].complete_ns;
	if (cut > 1)
		s->failed = !check_segment(s, p, cut);
	p->search_at = 2 * p->n > s->segment ? 2 * p->n : s->segment;
}

bool check_stream__passes(struct check_stream *s, size_t *n_keys)
{
	for (size_t i = 0; i < s->n && !s->failed; i++)
		s->failed = s->v[i].n && !check_segment(s, &s->v[i], s->v[i].n);
	*n_keys = s->n;
	return !s->failed;
}

struct check_segment check_stream__failure(const struct check_stream *s)
{
	struct check_segment w = {s->invalid, s->n_invalid, s->offset, INT64_MAX};

	for (size_t i = 0; i < s->n_invalid; i++)
		w.decided_ns = s->invalid[i].invoke_ns < w.decided_ns ? s->invalid[i].invoke_ns
								      : w.decided_ns;
	for (size_t i = 0; i < s->n; i++)
		w.decided_ns = s->v[i].cut_ns < w.decided_ns ? s->v[i].cut_ns : w.decided_ns;
	return w;
}

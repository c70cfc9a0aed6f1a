// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks.c: passes the recorded operations of each workload to the checkers (judge/check/check.h),
 * and writes the results into summary.json:
 *   name, check, verdict (pass|fail|unknown), violations, witness [], words
 * Each workload has one result with the name of its check. A lock also has one for its tokens
 * (NAME-tokens), and one for the tokens that the protected resource accepted (NAME-fence), if there
 * is a resource. A register or cas also has one for the final contents (NAME-final).
 *
 * A lease may end at any time after its length has passed since the acquire was sent. It cannot end
 * earlier, because the system cannot have started to count earlier.
 */
#include "judge/analysis/workload/checks.h"
#include "judge/analysis/format.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/writes.h"
#include "judge/check/check.h"
#include "judge/check/jepsen.h"
#include "judge/check/stream.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/error.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the keys of final values ---- */

/*
 * checks_stream.c: judge/check/stream.h forgets the writes of a long run. The check of registers
 * still needs to know which keys were written, and to which key each value of the final reads
 * belongs. This file stores it.
 */

/* The key that a value was written to. Every value is written only once. */
struct home {
	int64_t value;
	uint32_t key;
	size_t index; /* position of the key among those that were written */
};

struct final_homes {
	const struct history *h;
	const struct history_final **last; /* by node */
	struct home *v; /* one for each final value, and at least one for each key */
	size_t n, writes;
	uint8_t *keys; /* a bit for each key that was written */
};

static void final_homes__free(struct final_homes *x)
{
	free(x->last);
	free(x->v);
	free(x->keys);
}

static void final_homes__open(const struct history *h, size_t w, struct final_homes *ret)
{
	*ret = (struct final_homes){.h = h};
	ret->last = writes__last_finals(h, w);
	ret->keys = xcalloc(CHECK_KEYS / 8, 1);
}

static bool is_final(const struct final_homes *x, int64_t value)
{
	for (size_t i = 0; i < x->h->nodes.n; i++) {
		const struct history_final *f = x->last[i];

		if (f && runs__find(f->ranges, f->n_ranges, value))
			return true;
	}
	return false;
}

static void final_homes__add(struct final_homes *x, int64_t value, uint32_t key)
{
	bool known = x->keys[key / 8] >> key % 8 & 1;

	x->writes++;
	if (known && !is_final(x, value))
		return;
	x->keys[key / 8] |= (uint8_t)(1 << key % 8);
	*ARRAY_ADD(x->v, x->n) = (struct home){value, key, 0};
}

/* ---- the history of one workload ---- */

/* Process numbers below 0 are final reads: one for all nodes together, and one for node N. */
#define FINAL (-1)
#define FINAL_OF(node) (FINAL - 1 - (node))

struct checks {
	const struct history *h;
	size_t workload;
	size_t n_tries;
	int64_t after_ns; /* after the return of all operations */
	struct check_op *ops;
	int *from;	    /* for each operation: its index in the history, or -1 */
	size_t n, n_from;   /* their lengths, which are equal */
	size_t n_explained; /* operations that are known to be right, and are not in @ops */
	struct check_stream *stream; /* gets all operations; then @ops has only final reads */
	bool foresee; /* first pass: the stream only learns which operations will come */
	struct final_homes homes; /* of registers: the keys of the final values */
	int64_t offset;		  /* piece of a counter's history: the value at its start */
	int64_t decided_ns;	  /* piece: everything until then is right */
	bool part;		  /* @ops is only the piece of the history that seems wrong */
	bool all;		  /* also collect operations that are known to be right */
	bool holes;		  /* operations may be missing from the record */
	char process[96], key[96], value[24]; /* buffers for names */
};

/* A value of a key, and their order for bsearch(). */
struct key_value {
	uint32_t key;
	int64_t value;
};
static int key_value__compare(const void *a, const void *b)
{
	const struct key_value *x = a, *y = b;

	return COMPARE_2(key, value);
}

/* For workload @w. A set has one operation for each intent, however often a value was sent. */
static struct checks begin(const struct history *h, size_t w)
{
	return (struct checks){.h = h,
			       .workload = w,
			       .n_tries = h->workloads[w].is_set ? h->n_ops : h->n_attempts,
			       .holes = history__is_incomplete(h)};
}

/* Reads attempt @i. Returns false if it belongs to another workload. */
static bool checks__op(const struct checks *c, size_t i, struct history_op *ret)
{
	if (!c->h->workloads[c->workload].is_set)
		return history__attempt(c->h, i, ret) && ret->workload == (int)c->workload;
	*ret = history__op(c->h, i);
	return ret->workload == (int)c->workload;
}

static void cleanup_checks(struct checks *c)
{
	check_stream__free(c->stream);
	final_homes__free(&c->homes);
	free(c->ops);
	free(c->from);
}

/* @from is the index in the history, or -1. */
static void checks__add(struct checks *c, int from, struct check_op op)
{
	if (c->foresee) {
		check_stream__prescan(c->stream, &op);
		return;
	}
	if (c->stream)
		check_stream__add(c->stream, &op);
	if (c->stream && from >= 0) {
		c->n_explained++;
		if (op.kind != CHECK_READ && c->homes.keys)
			final_homes__add(&c->homes, op.value, op.key);
		return;
	}
	*ARRAY_ADD(c->ops, c->n) = op;
	*ARRAY_ADD(c->from, c->n_from) = from;
}

/* ---- operations ---- */

/*
 * In a cluster, an operation lasts from its earliest to its latest possible time by a clock in the
 * middle of all hosts' clocks. So the order of two operations is only certain if the clocks are
 * good enough. Messages give these times.
 */
static struct check_op checks__timed(const struct history *h, const struct history_op *o)
{
	static const enum check_outcome outcomes[] = {
		[OP_OK] = CHECK_OK, [OP_FAIL] = CHECK_FAIL, [OP_UNKNOWN] = CHECK_UNKNOWN};
	int64_t error = history__clock_error(h, o->host);

	return (struct check_op){
		.invoke_ns = o->invoke_ns == HISTORY_NONE ? HISTORY_NONE : o->invoke_ns - error,
		.complete_ns = o->return_ns + error,
		.value = o->value,
		.arg = o->aux,
		.process = o->client,
		.key = o->key == HISTORY_KEY_NONE ? 0 : (unsigned int)o->key,
		.outcome = outcomes[o->outcome],
	};
}

/* The error text that all systems use when a compare-and-set finds another value than expected. */
#define OTHER_VALUE "the value was another one"

static void checks__add_op(struct checks *c, size_t i, const struct history_op *o)
{
	static const enum check_kind kinds[VERB_COUNT] = {
		[VERB_ADD] = CHECK_ADD,		[VERB_READ] = CHECK_READ,
		[VERB_WRITE] = CHECK_WRITE,	[VERB_CAS] = CHECK_CAS,
		[VERB_INC] = CHECK_ADD,		[VERB_PUSH] = CHECK_PUSH,
		[VERB_POP] = CHECK_POP,		[VERB_ACQUIRE] = CHECK_ACQUIRE,
		[VERB_RELEASE] = CHECK_RELEASE,
	};
	struct check_op op = checks__timed(c->h, o);

	op.kind = kinds[o->verb];
	if (o->verb == VERB_INC)
		op.arg = 1;
	if (o->verb == VERB_CAS && o->outcome == OP_FAIL && o->error &&
	    !strcmp(o->error, OTHER_VALUE)) {
		op.kind = CHECK_CAS_MISMATCH;
		op.outcome = CHECK_OK;
		checks__add(c, (int)i, op);
		return;
	}
	/* Reads of a set ask for the value that was written last: see reads.stale. */
	if (o->invoke_ns == HISTORY_NONE || o->outcome == OP_FAIL || o->verb == VERB_USE ||
	    (o->verb == VERB_READ && c->h->workloads[c->workload].is_set))
		return;
	checks__add(c, (int)i, op);
	if (o->verb != VERB_ACQUIRE || o->outcome != OP_OK || o->lease_ns == HISTORY_NONE)
		return;
	op.kind = CHECK_EXPIRE;
	op.outcome = CHECK_UNKNOWN;
	op.invoke_ns += o->lease_ns;
	op.complete_ns = op.invoke_ns;
	if (op.invoke_ns <= CHECK_T_MAX)
		checks__add(c, (int)i, op);
}

static void set_after(struct checks *c)
{
	c->after_ns = -CHECK_T_MAX;
	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op o = history__op(c->h, i);
		int64_t after = o.return_ns + history__clock_error(c->h, o.host);

		if (o.workload == (int)c->workload && after > c->after_ns)
			c->after_ns = after;
	}
}

struct retried {
	int64_t return_ns;
	size_t i;
};

ORDER_BY(by_return, struct retried, return_ns, i);

/* Add the operations in the order of time: the history has retried attempts at its end. */
static void add_ops(struct checks *c)
{
	_cleanup_free_ struct retried *v = NULL;
	size_t n = 0, next = 0;
	struct history_op o, again;

	set_after(c);
	for (size_t i = c->h->n_ops; i < c->n_tries; i++)
		if (checks__op(c, i, &o))
			*ARRAY_ADD(v, n) = (struct retried){o.return_ns, i};
	if (n)
		qsort(v, n, sizeof(*v), by_return);
	for (size_t i = 0; i <= c->h->n_ops; i++) {
		bool last = i == c->h->n_ops, there = !last && checks__op(c, i, &o);

		for (; next < n && (last || (there && v[next].return_ns < o.return_ns)); next++)
			if (checks__op(c, v[next].i, &again))
				checks__add_op(c, v[next].i, &again);
		if (there)
			checks__add_op(c, i, &o);
	}
}

/* ---- final reads ---- */

/*
 * checks_final.c: final reads happen after all operations, and are added as operations. For a
 * register, cas or counter: the last final read of each node is a read of all keys. For a queue:
 * the remaining values are popped, then the queue is found empty. For a set: each value is found or
 * not. The writes tell to which key a value belongs. A value that nobody wrote is assigned to a key
 * for which the node has no other value.
 */

/* Returns a final operation at @node (-1 for all nodes), just after the last operation. */
static struct check_op checks__final_op(const struct checks *c, int node, enum check_kind kind,
					int64_t value)
{
	return (struct check_op){
		.invoke_ns = c->after_ns,
		.complete_ns = c->after_ns,
		.value = value,
		.process = FINAL_OF(node),
		.kind = kind,
		.outcome = CHECK_OK,
	};
}

/* Returns false if there is no final read. */
static bool checks__final_queue(struct checks *c, const struct claims *claims)
{
	_cleanup_free_ struct history_range *runs = NULL;
	struct check_op empty;
	size_t n = 0, k = 0;

	if (!writes__final(c->h, c->workload, claims, &runs, &n))
		return false;
	c->after_ns++;
	for (size_t i = 0; i < n; i++)
		for (int64_t v = runs[i].first; v <= runs[i].last && k < c->h->n_ops; v++, k++)
			checks__add(c, -1, checks__final_op(c, -1, CHECK_POP, v));
	empty = checks__final_op(c, -1, CHECK_POP, CHECK_NIL);
	empty.invoke_ns = empty.complete_ns = c->after_ns + 1;
	checks__add(c, -1, empty);
	return true;
}

ORDER_BY(by_home, struct home, value);

ORDER_BY(by_home_key, struct home, key);

struct homes {
	struct home *v; /* sorted by value */
	size_t writes;	/* number of writes */
	uint32_t *keys;
	int64_t *held; /* by index of the key: its value at the node */
	size_t n, n_keys;
};

static void cleanup_homes(struct homes *h)
{
	free(h->v);
	free(h->keys);
	free(h->held);
}

static void find_homes(const struct checks *c, struct homes *h)
{
	size_t max = c->n + c->homes.n + 1;

	h->v = xcalloc(max, sizeof(*h->v));
	h->keys = xcalloc(max, sizeof(*h->keys));
	h->held = xcalloc(max, sizeof(*h->held));
	for (size_t i = 0; i < c->homes.n; i++)
		h->v[h->n++] = c->homes.v[i];
	for (size_t i = 0; i < c->n; i++)
		if (c->ops[i].kind != CHECK_READ)
			h->v[h->n++] = (struct home){c->ops[i].value, c->ops[i].key, 0};
	h->writes = c->stream ? c->homes.writes : h->n;
	qsort(h->v, h->n, sizeof(*h->v), by_home_key);
	for (size_t i = 0; i < h->n; i++) {
		if (!i || h->v[i].key != h->v[i - 1].key)
			h->keys[h->n_keys++] = h->v[i].key;
		h->v[i].index = h->n_keys - 1;
	}
	qsort(h->v, h->n, sizeof(*h->v), by_home);
}

/* Assign @v to the first key without a value; if there is none, to the first key. */
static void take_in(struct homes *h, int64_t v)
{
	size_t k = 0;

	while (k + 1 < h->n_keys && h->held[k] != CHECK_NIL)
		k++;
	h->held[h->held[k] == CHECK_NIL ? k : 0] = v;
}

static void read_keys(struct checks *c, const struct history_final *f, struct homes *h)
{
	/* limit the number of values that nobody wrote, because the file may be hostile */
	size_t left = h->n_keys ? h->writes + 1 : 0;
	int64_t odd = CHECK_NIL;

	for (size_t k = 0; k < h->n_keys; k++)
		h->held[k] = CHECK_NIL;
	for (size_t i = 0; i < f->n_ranges && left; i++)
		for (int64_t v = f->ranges[i].first; v <= f->ranges[i].last && left; v++, left--) {
			struct home key = {.value = v};
			const struct home *at = bsearch(&key, h->v, h->n, sizeof(key), by_home);

			if (at)
				h->held[at->index] = v;
			else
				odd = v;
		}
	if (odd != CHECK_NIL)
		take_in(h, odd);
	for (size_t k = 0; k < h->n_keys; k++) {
		struct check_op op = checks__final_op(c, f->node, CHECK_READ, h->held[k]);

		op.key = h->keys[k];
		checks__add(c, -1, op);
	}
}

static void checks__final_keys(struct checks *c)
{
	_cleanup_free_ const struct history_final **last = writes__last_finals(c->h, c->workload);
	_cleanup_(cleanup_homes) struct homes homes = {0};

	find_homes(c, &homes);
	c->after_ns++;
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (last[i] && last[i]->ok)
			read_keys(c, last[i], &homes);
}

static void checks__final_count(struct checks *c)
{
	_cleanup_free_ const struct history_final **last = writes__last_finals(c->h, c->workload);

	c->after_ns++;
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (last[i] && last[i]->ok && last[i]->n_ranges == 1)
			checks__add(
				c, -1,
				checks__final_op(c, (int)i, CHECK_READ, last[i]->ranges[0].first));
}

/* ---- incomplete records ---- */

/*
 * checks_holes.c: a record with holes.
 *
 * In a cluster, operations may be missing from the record: those of a machine without a record, and
 * those that were not yet written when a machine was killed. Missing operations can explain a free
 * lock, a count, or values that left a queue. Missing writes explain only the values that they
 * wrote. So reads of such values are left out, and the rest is checked as usual.
 */

/* Removes the reads of values that no recorded operation wrote. */
static void checks__leave_out_unwritten(struct checks *c)
{
	_cleanup_free_ struct key_value *v = xcalloc(c->h->n_ops + 1, sizeof(*v));
	size_t n = 0, m = 0;

	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op op = history__op(c->h, i), *o = &op;

		if (o->workload == (int)c->workload &&
		    (o->verb == VERB_WRITE || o->verb == VERB_ADD))
			v[n++] = (struct key_value){checks__timed(c->h, o).key, o->value};
	}
	qsort(v, n, sizeof(*v), key_value__compare);
	for (size_t i = 0; i < c->n; i++) {
		const struct check_op *o = &c->ops[i];
		struct key_value key = {o->key, o->value};
		bool finds = (o->kind == CHECK_READ && o->value != CHECK_NIL) ||
			     (o->kind == CHECK_CONTAINS && o->arg);

		if (finds && !bsearch(&key, v, n, sizeof(*v), key_value__compare))
			continue;
		c->ops[m] = *o;
		c->from[m++] = c->from[i];
	}
	c->n = c->n_from = m;
}

/* ---- the failing segment of a long history ---- */

/*
 * checks_part.c: a long history is checked piece by piece (judge/check/stream.h). If a piece is
 * wrong, this file finds its operations in the record, to name their clients.
 */

static int by_end(const void *a, const void *b, void *ops)
{
	const struct check_op *o = ops, *x = &o[*(const size_t *)a], *y = &o[*(const size_t *)b];

	return CMP(x->complete_ns, y->complete_ns);
}

static bool sets(const struct check_op *o)
{
	return o->kind != CHECK_READ && o->kind != CHECK_POP && o->kind != CHECK_RELEASE &&
	       o->kind != CHECK_CAS_MISMATCH;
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
static void checks__take_part(struct checks *c, const struct check_segment *w)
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

/* ---- results in summary.json ---- */

static const char *process_name(const void *ctx, int32_t process)
{
	struct checks *c = (struct checks *)ctx;
	const char *node = NULL;

	if (process <= CHECK_AFTER)
		return process == CHECK_BEFORE ? "an earlier client" : "a later client";
	if (process < FINAL)
		snprintf(c->process, sizeof(c->process), "the final read on %s",
			 history__node(c->h, FINAL_OF(process)));
	else if (process == FINAL)
		return "the final read";
	for (size_t i = 0; process >= 0 && i < c->n && !node; i++)
		if (c->ops[i].process == process && c->from[i] >= 0)
			node = history__node(c->h, history__op(c->h, (size_t)c->from[i]).node);
	if (node)
		snprintf(c->process, sizeof(c->process), "client %d on %s", process, node);
	return c->process;
}

static const char *key_name(const void *ctx, uint32_t key)
{
	struct checks *c = (struct checks *)ctx;
	const struct history_workload *w = &c->h->workloads[c->workload];

	if (!strcmp(w->check, "register") || !strcmp(w->check, "cas"))
		snprintf(c->key, sizeof(c->key), "%s/%u", w->name, key);
	else
		snprintf(c->key, sizeof(c->key), "%s", w->name);
	return c->key;
}

static const char *value_name(const void *ctx, int64_t value)
{
	struct checks *c = (struct checks *)ctx;

	snprintf(c->value, sizeof(c->value), "%lld", (long long)(value + c->offset));
	return c->value;
}

static json_t *number(int64_t v)
{
	return v == CHECK_NIL ? json_null() : json_integer(v);
}

static json_t *witness_op(const struct checks *c, size_t i)
{
	static const char *const kinds[] = {
		[CHECK_READ] = "read",
		[CHECK_WRITE] = "write",
		[CHECK_CAS] = "cas",
		[CHECK_ADD] = "add",
		[CHECK_CONTAINS] = "read",
		[CHECK_PUSH] = "push",
		[CHECK_POP] = "pop",
		[CHECK_ACQUIRE] = "acquire",
		[CHECK_RELEASE] = "release",
		[CHECK_EXPIRE] = "lease ends",
		[CHECK_CAS_MISMATCH] = "refused cas",
	};
	const struct check_op *o = &c->ops[i];
	bool elsewhere = o->process <= CHECK_AFTER, final = c->from[i] < 0 && !elsewhere;
	const struct history_op from =
		c->from[i] >= 0 ? history__op(c->h, (size_t)c->from[i])
				: (struct history_op){.node = final ? FINAL_OF(o->process) : -1};
	json_t *j = json_object();

	json_object_set_new(j, "op",
			    json_string(final			? "final read"
					: from.verb == VERB_USE ? "use"
								: kinds[o->kind]));
	json_object_set_new(j, "client", c->from[i] < 0 ? json_null() : json_integer(o->process));
	json_object_set_new(
		j, "node", from.node < 0 ? json_null() : json_utf8(history__node(c->h, from.node)));
	json_object_set_new(j, "key", json_integer(o->key));
	json_object_set_new(j, "value",
			    number(o->value == CHECK_NIL ? CHECK_NIL : o->value + c->offset));
	if (o->kind == CHECK_CAS || o->kind == CHECK_CAS_MISMATCH)
		json_object_set_new(j, "expect", number(o->arg));
	json_object_set_new(j, "invoke_s", json_seconds(o->invoke_ns));
	json_object_set_new(j, "return_s",
			    o->outcome == CHECK_UNKNOWN ? json_null()
							: json_seconds(o->complete_ns));
	json_object_set_new(j, "outcome",
			    json_string(o->outcome == CHECK_UNKNOWN ? "unknown" : "ok"));
	return j;
}

#define WITNESS_MAX 50 /* operations that are listed */

/* Appends a result to @out. @res and @message may be NULL. */
static void checks__row(const struct checks *c, const char *suffix, const char *check,
			const char *verdict, const struct check_result *res, const char *words,
			json_t *out)
{
	const struct history_workload *w = &c->h->workloads[c->workload];
	json_t *witness = json_array(), *name = json_sprintf("%s%s", w->name, suffix);
	bool counted = res && strcmp(verdict, "unknown") != 0;

	for (size_t i = 0; res && i < res->n_witness && i < WITNESS_MAX; i++)
		json_array_append_new(witness, witness_op(c, res->witness[i]));
	json_array_append_new(out, json_pack("{s:o,s:s,s:s,s:o,s:o,s:o}", "name", name, "check",
					     check, "verdict", verdict, "violations",
					     counted ? json_integer(res->violations) : json_null(),
					     "witness", witness, "words", json_utf8(words)));
}

static struct check_names checks__names(const struct checks *c)
{
	return (struct check_names){process_name, key_name, c->offset ? value_name : NULL, c};
}

/* ---- sets ---- */

/*
 * checks_set.c: finds the values of a final set that a write explains. The elements of a set are
 * independent, so the checker does not need these values. They are nearly all values of a long run:
 * one bit for each is enough.
 */

/* The values of a final set that a write explains. */
struct explained {
	const struct history_range *runs; /* the final set */
	size_t n;
	int64_t *before; /* by run: the number of values in earlier runs */
	uint8_t *bits;	 /* by position in the final set */
	int64_t max;	 /* a final set has as many values as there are operations */
};

static void explained__free(struct explained *e)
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

static bool explained__has(const struct explained *e, int64_t value)
{
	int64_t k = position(e, value);

	return k >= 0 && e->bits[k / 8] >> k % 8 & 1;
}

/* Returns whether @o can account for its value being in the final set. */
static bool explained__by(const struct history_op *o)
{
	return o->verb == VERB_ADD && o->invoke_ns != HISTORY_NONE && o->outcome != OP_FAIL &&
	       o->key == HISTORY_KEY_NONE;
}

/* @runs is the final set of workload @w; it must outlive @ret. */
static void explained__make(const struct history *h, size_t w, const struct history_range *runs,
			    size_t n, struct explained *ret)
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

/* Add the operations of a set and its final values, except those that explain each other. */
static bool add_set(struct checks *c, const struct claims *claims)
{
	_cleanup_free_ struct history_range *runs = NULL;
	_cleanup_(explained__free) struct explained known = {0};
	size_t n = 0, k = 0, n_ops;
	struct history_op o;

	if (!writes__final(c->h, c->workload, claims, &runs, &n))
		return false;
	if (!c->all)
		explained__make(c->h, c->workload, runs, n, &known);
	set_after(c);
	for (size_t i = 0; i < c->n_tries; i++) {
		if (!checks__op(c, i, &o))
			continue;
		if (explained__by(&o) && explained__has(&known, o.value))
			c->n_explained++;
		else
			checks__add_op(c, i, &o);
	}
	n_ops = c->n;
	for (size_t i = 0; i < n; i++)
		for (int64_t v = runs[i].first; v <= runs[i].last && k < c->h->n_ops; v++, k++) {
			struct check_op op = checks__final_op(c, -1, CHECK_CONTAINS, v);

			op.arg = 1;
			if (explained__has(&known, v))
				c->n_explained++;
			else
				checks__add(c, -1, op);
		}
	for (size_t i = 0; i < n_ops; i++) {
		struct check_op op = checks__final_op(c, -1, CHECK_CONTAINS, c->ops[i].value);

		op.invoke_ns = op.complete_ns = c->after_ns + 1;
		if (!runs__find(runs, n, op.value))
			checks__add(c, -1, op);
	}
	return true;
}

/* Could missing operations be the reason why @checker failed? */
static bool may_explain(enum checker checker)
{
	return checker == CHECKER_CAS || checker == CHECKER_LOCK || checker == CHECKER_COUNTER ||
	       checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
}

/* ---- what is said ---- */

static void say_pass(const struct checks *c, enum checker checker, const struct check_result *res,
		     struct text *t)
{
	if (checker == CHECKER_AGREE)
		text__add(t, "all final reads agree on ");
	else if (checker == CHECKER_FENCE)
		text__add(t, "no token was accepted after a greater one, of ");
	else if (checker == CHECKER_TOKEN)
		text__add(t, "each token is greater than those given before, over ");
	else
		text__add(t, "there is an order that explains all answers, of ");
	text__add(t, "%s",
		  as_plural((int64_t)(c->n + c->n_explained), "operation", "operations").v);
	if (res->keys > 1)
		text__add(t, " on %zu keys", res->keys);
}

static void run(struct checks *c, enum checker checker, const char *suffix, const char *check,
		json_t *out)
{
	const struct check_names names = checks__names(c);
	struct check_result res = {0};
	struct error err = {0};
	struct text t = {0};
	bool doubtful;
	int r;

	if (c->holes && (checker == CHECKER_REGISTER || checker == CHECKER_SET))
		checks__leave_out_unwritten(c);
	r = check__history(checker, c->ops, c->n, NULL, &names, &res, &err);
	if (r) {
		checks__row(c, suffix, check, "unknown", NULL, err.msg, out);
		return;
	}
	if (c->part && res.verdict != CHECK_VIOLATION) {
		c->part = false; /* the other pieces may still be wrong */
		check_result__free(&res);
		return;
	}
	if (res.verdict == CHECK_PASS)
		say_pass(c, checker, &res, &t);
	if (res.verdict == CHECK_INCONCLUSIVE) {
		text__add(&t, "%s", res.reason);
		if (res.decided_ns > -CHECK_T_MAX)
			text__add(&t, "; all answers until %s can be explained",
				  as_time(res.decided_ns).v);
	}
	if (res.verdict == CHECK_VIOLATION && c->part) {
		text__add(&t, "%s; the check ended there", res.words);
		if (c->decided_ns > 0)
			text__add(&t, ": all answers until %s can be explained",
				  as_time(c->decided_ns).v);
	}
	doubtful = res.verdict == CHECK_VIOLATION && c->holes && may_explain(checker);
	if (doubtful)
		text__add(&t, "operations are missing from the record, which may explain this: %s",
			  res.words);
	checks__row(c, suffix, check, doubtful ? "unknown" : check_verdict__name(res.verdict), &res,
		    t.v ? t.v : res.words, out);
	free(t.v);
	check_result__free(&res);
}

/* ---- each check ---- */

/* Of a lock: the tokens that clients got, or those that the protected resource accepted. */
static void check_tokens(const struct history *h, size_t w, bool accepted, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);

	for (size_t i = 0; i < c.n_tries; i++) {
		struct check_op op;
		struct history_op o;

		if (!checks__op(&c, i, &o) || o.verb != (accepted ? VERB_USE : VERB_ACQUIRE) ||
		    o.outcome != OP_OK || (!accepted && o.aux == HISTORY_NONE))
			continue;
		op = checks__timed(h, &o);
		op.kind = accepted ? CHECK_WRITE : CHECK_ACQUIRE;
		if (accepted)
			op.arg = o.aux == HISTORY_NONE ? 0 : o.aux;
		else
			op.value = o.aux;
		checks__add(&c, (int)i, op);
	}
	if (c.n && accepted)
		run(&c, CHECKER_FENCE, "-fence", "fence", out);
	else if (c.n)
		run(&c, CHECKER_TOKEN, "-tokens", "token", out);
}

static void check_final(struct checks *all, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(all->h, all->workload);

	for (size_t i = 0; i < all->n; i++)
		if (all->from[i] < 0)
			checks__add(&c, -1, all->ops[i]);
	if (c.n)
		run(&c, CHECKER_AGREE, "-final", "agree", out);
}

/* @ret: the checker for a check, CHECKER_COUNT if there is none. */
static enum checker checker_of(const struct history_workload *w)
{
	if (!strcmp(w->check, "queue") && w->ordered)
		return CHECKER_FIFO;
	for (enum checker c = 0; c < CHECKER_COUNT; c++)
		if (!strcmp(w->check, checker__name(c)))
			return c;
	return CHECKER_COUNT; /* none, or of another version */
}

/* Collect the operations and the final reads. False: final reads are needed but missing. */
static bool collect(struct checks *c, enum checker checker, const struct claims *claims)
{
	if (checker == CHECKER_SET)
		return add_set(c, claims);
	add_ops(c);
	if (checker == CHECKER_REGISTER || checker == CHECKER_CAS)
		checks__final_keys(c);
	else if (checker == CHECKER_COUNTER)
		checks__final_count(c);
	else if (checker == CHECKER_QUEUE || checker == CHECKER_FIFO)
		return checks__final_queue(c, claims);
	return true;
}

/* The further results for the operations of @c: see the top of this file. */
static void check_more(struct checks *c, enum checker checker, json_t *out)
{
	if (checker == CHECKER_REGISTER || checker == CHECKER_CAS)
		check_final(c, out);
	if (checker == CHECKER_LOCK) {
		check_tokens(c->h, c->workload, false, out);
		check_tokens(c->h, c->workload, true, out);
	}
}

/* Shorter histories need little memory anyway. */
#define STREAM_MIN 100000
#define STREAM_PIECE 2000

/* The longest time between the start and the end of an operation. */
static int64_t longest(const struct checks *c)
{
	int64_t max = 0;

	for (size_t i = 0; i < c->n_tries; i++) {
		struct history_op o;

		if (checks__op(c, i, &o) && o.return_ns - o.invoke_ns > max)
			max = o.return_ns - o.invoke_ns;
	}
	return max;
}

/* With more operations, a check of the whole history would need more than 300 MB. */
#define WHOLE_MAX 1000000

/* Report the wrong piece. False: the whole history must be checked instead. */
static bool check_part(const struct checks *all, enum checker checker, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(all->h, all->workload);
	struct check_segment w = check_stream__failure(all->stream);
	const char *check = all->h->workloads[all->workload].check;

	if (w.n) {
		checks__take_part(&c, &w);
		run(&c, checker, "", check, out);
	}
	if (!c.part && all->h->n_ops > WHOLE_MAX)
		checks__row(
			all, "", check, "unknown", NULL,
			"it cannot be decided in pieces, and the history is too long to be checked as a whole",
			out);
	return c.part || all->h->n_ops > WHOLE_MAX;
}

/*
 * Check the registers, the counter, the queue or the lock of a long run piece by piece. False: the
 * whole history must be checked instead.
 */
static bool check_stream(const struct history *h, size_t w, enum checker checker,
			 const struct claims *claims, json_t *out)
{
	bool registers = checker == CHECKER_REGISTER || checker == CHECKER_CAS;
	bool queue = checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);
	struct check_result res = {.verdict = CHECK_PASS};
	_cleanup_(cleanup_text) struct text t = {0};

	if ((!registers && !queue && checker != CHECKER_COUNTER && checker != CHECKER_LOCK) ||
	    c.holes || h->n_hosts || h->n_ops < STREAM_MIN)
		return false;
	c.stream = check_stream__new(checker, longest(&c), STREAM_PIECE);
	if (registers)
		final_homes__open(h, w, &c.homes);
	c.foresee = queue;
	if (queue && !collect(&c, checker, claims))
		return false;
	c.foresee = false;
	collect(&c, checker, claims);
	if (check_stream__passes(c.stream, &res.keys)) {
		say_pass(&c, checker, &res, &t);
		checks__row(&c, "", h->workloads[w].check, "pass", &res, t.v, out);
	} else if (!check_part(&c, checker, out)) {
		return false;
	}
	check_more(&c, checker, out);
	return true;
}

static void check_workload(const struct history *h, size_t w, const struct claims *claims,
			   json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);
	enum checker checker = checker_of(&h->workloads[w]);
	const char *check = h->workloads[w].check;

	if (checker == CHECKER_COUNT || check_stream(h, w, checker, claims, out))
		return;
	if (!collect(&c, checker, claims)) {
		checks__row(&c, "", check, "unknown", NULL, "there was no final read", out);
		return;
	}
	run(&c, checker, "", check, out);
	check_more(&c, checker, out);
}

json_t *checks__json(const struct history *h, const struct claims *claims)
{
	json_t *out = json_array();

	for (size_t w = 0; w < h->n_workloads; w++)
		check_workload(h, w, claims, out);
	return out;
}

int checks__export(const struct history *h, size_t w, bool json, FILE *out)
{
	_cleanup_(cleanup_checks) struct checks c = begin(h, w);
	enum checker checker = checker_of(&h->workloads[w]);
	_cleanup_(timing__free) struct timing timing = {0};
	struct claims *claims;

	timing__compute(h, &timing);
	claims__compute(h, &timing, &claims);
	c.all = true;
	collect(&c, checker, claims);
	claims__free(claims, h->n_resources);
	return jepsen__write(checker, c.ops, c.n, json, out);
}

/* ---- export ---- */

int checks__find_workload(const struct history *h, const char *name, size_t *ret, struct error *err)
{
	_cleanup_(cleanup_text) struct text all = {0};
	size_t found = 0;

	for (size_t i = 0; i < h->n_workloads; i++) {
		const struct history_workload *w = &h->workloads[i];

		if (!strcmp(w->check, "none"))
			continue;
		text__add(&all, "%s%s", all.n ? ", " : "", w->name);
		if (name && strcmp(w->name, name) != 0)
			continue;
		found++;
		*ret = i;
	}
	if (found == 1)
		return 0;
	if (!all.n)
		return err__set(err, -EINVAL, "this run has no workload with a check");
	if (name)
		return err__set(err, -EINVAL, "no workload `%.60s` has a check; expected one of %s",
				name, all.v);
	return err__set(err, -EINVAL,
			"this run has several workloads; name one with --workload: %s", all.v);
}

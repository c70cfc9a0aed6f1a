// SPDX-License-Identifier: GPL-2.0-only
/*
 * checks.c: passes the recorded operations of each workload to the checkers (judge/check/check.h),
 * and writes the results to summary.json:
 *
 *   name, check, verdict (pass|fail|unknown), violations, stopped_early (if so), witness [], words,
 *   anomaly (the kind of the witness, if the checker names it)
 *
 * Each workload has one result under its own name. A lock also has one for its tokens (NAME-tokens)
 * and, if it protects a resource, one for the tokens that the resource accepted (NAME-fence), and
 * one for the renewals of its leases (NAME-renewals). A register or cas also has one for the final contents (NAME-final).
 *
 * A lease may expire at any time once its duration has passed since the acquire, or its last
 * successful renewal, was sent. It cannot expire earlier, because the system cannot have started its timer earlier.
 */
#include "judge/analysis/workload/checks.h"
#include "judge/analysis/format.h"
#include "judge/analysis/intervals.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/finals.h"
#include "judge/analysis/workload/requests.h"
#include "judge/check/check.h"
#include "judge/check/jepsen.h"
#include "judge/check/stream.h"
#include "record/reader/history.h"
#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/algo/hash.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "systems/system.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the keys of final values ---- */

/*
 * The streaming checker discards the writes of a long run. The final reads of registers still need
 * to know which keys were written and which key each final value belongs to, so that is stored
 * here.
 */

/* The key that a value was written to. Each value is written only once. */
struct value_key {
	int64_t value;
	uint32_t key;
	size_t index; /* position of the key among those that were written */
};

struct final_keys {
	const struct history *h;
	const struct history_final *const *last; /* by node */
	struct value_key *v; /* one for each final value, and at least one for each key */
	size_t n, writes;
	uint8_t *keys; /* a bit for each key that was written */
};

static void final_keys__free(struct final_keys *x)
{
	free(x->v);
	free(x->keys);
}

static void final_keys__init(const struct history *h, const struct finals *f,
			     struct final_keys *ret)
{
	*ret = (struct final_keys){.h = h, .last = f->last};
	ret->keys = xcalloc(CHECK_KEYS / 8, 1);
}

static bool is_final(const struct final_keys *x, int64_t value)
{
	for (size_t i = 0; i < x->h->nodes.n; i++) {
		const struct history_final *f = x->last[i];

		if (f && ranges__find(f->ranges, f->n_ranges, value))
			return true;
	}
	return false;
}

static void final_keys__add(struct final_keys *x, int64_t value, uint32_t key)
{
	bool known = x->keys[key / 8] >> key % 8 & 1;

	x->writes++;
	if (known && !is_final(x, value))
		return;
	x->keys[key / 8] |= (uint8_t)(1 << key % 8);
	*ARRAY_ADD(x->v, x->n) = (struct value_key){value, key, 0};
}

/* ---- the history of one workload ---- */

/* Negative process numbers are final reads: one for all nodes together, and one for each node. */
#define FINAL (-1)
#define FINAL_OF(node) (FINAL - 1 - (node))

/* The lease of the acquisition @value was renewed, and lasts at least until @until_ns. */
struct renewal {
	int64_t value, until_ns;
};

struct checks {
	const struct history *h;
	size_t workload;
	const struct finals *finals; /* NULL: the final reads are left out */
	size_t n_attempts;
	int64_t after_ns; /* later than the completion of all operations */
	int64_t read_ns;  /* from then on, a final read may have taken messages out of a queue */
	int64_t until_ns; /* recorded_until() */
	struct check_op *ops;
	int *from;	    /* for each operation: its index in the history, or -1 */
	size_t n, n_from;   /* their lengths, which are equal */
	size_t n_explained; /* operations that are known to be valid, and are not in @ops */
	struct check_stream *stream; /* receives all operations; @ops then has only final reads */
	bool prescan; /* first pass, in which the stream only learns which operations will come */
	struct final_keys key_map; /* for registers: the keys of the final values */
	struct renewal *renewals;  /* for a lock: sorted; see find_renewals() */
	size_t n_renewals;
	bool stuck;	    /* for a queue: see is_stuck() */
	int64_t offset;	    /* for a segment of a counter's history: the value at its start */
	int64_t decided_ns; /* for a segment: the history is valid up to this time */
	bool is_segment;    /* @ops is only the segment of the history that failed */
	bool only_present;  /* for a set: values that the final reads lack are left out */
	bool all;	    /* also collect the operations that are known to be valid */
	bool by_patterns; /* the system is described in the file, so no driver validates a response */
	bool incomplete;		      /* operations may be missing from the record */
	char process[96], key[96], value[24]; /* buffers for names */
};

/* A value of a key. */
struct key_value {
	uint32_t key;
	int64_t value;
};
static int key_value__compare(const void *a, const void *b)
{
	const struct key_value *x = a, *y = b;

	return COMPARE_2(key, value);
}

/* A worker writes its operations within this time of their end. */
#define RECORDED_WITHIN_NS (500 * NS_PER_MS)

/*
 * Returns until when all operations that began are in the record. A guard, or a report after a
 * crash, lacks those in flight, whose effects others may have seen already.
 */
static int64_t recorded_until(const struct history *h, size_t w)
{
	const int64_t timeout_ns = h->workloads[w].timeout_ns;

	if (history__clients_stopped(h) || h->n_hosts || timeout_ns == HISTORY_NONE)
		return INT64_MAX;
	return h->last_ns - timeout_ns - RECORDED_WITHIN_NS;
}

/* A set has one operation per logical request, however often its value was retried. */
static struct checks checks__init(const struct history *h, size_t w, const struct finals *finals)
{
	return (struct checks){.h = h,
			       .workload = w,
			       .finals = finals,
			       .read_ns = finals__earliest_read(h, w),
			       .until_ns = recorded_until(h, w),
			       .n_attempts = h->workloads[w].is_set ? h->n_ops : h->n_attempts,
			       .by_patterns = h->workloads[w].system &&
					      !system__find(h->workloads[w].system),
			       .incomplete = history__is_incomplete(h)};
}

/* Reads attempt @i as it stood at @until_ns. Returns false if it began later, or belongs to another workload. */
static bool read_op(const struct checks *c, size_t i, struct history_op *ret)
{
	if (c->h->workloads[c->workload].is_set)
		*ret = history__op(c->h, i);
	else if (!history__attempt(c->h, i, ret))
		return false;
	if (ret->return_ns > c->until_ns && ret->outcome == OP_OK)
		ret->outcome = OP_UNKNOWN;
	/* The write that has caused a conflict may have begun later too. */
	if (ret->return_ns > c->until_ns && ret->cause == CAUSE_CONFLICT)
		ret->cause = CAUSE_OTHER;
	/* A part of a response can match the patterns too, as with some of a bank's accounts. */
	if (ret->unframed && ret->verb == VERB_READ && ret->outcome == OP_OK &&
	    request__may_be_truncated(c->h, i, ret))
		ret->outcome = OP_UNKNOWN;
	return ret->workload == (int)c->workload && ret->invoke_ns <= c->until_ns;
}

static void cleanup_checks(struct checks *c)
{
	check_stream__free(c->stream);
	final_keys__free(&c->key_map);
	free(c->renewals);
	free(c->ops);
	free(c->from);
}

/* @from is the index in the history, or -1. */
static void append_op(struct checks *c, int from, struct check_op op)
{
	if (c->prescan) {
		check_stream__prescan(c->stream, &op);
		return;
	}
	if (c->stream)
		check_stream__add(c->stream, &op);
	if (c->stream && from >= 0) {
		c->n_explained++;
		if (op.kind != CHECK_READ && c->key_map.keys)
			final_keys__add(&c->key_map, op.value, op.key);
		return;
	}
	*ARRAY_ADD(c->ops, c->n) = op;
	*ARRAY_ADD(c->from, c->n_from) = from;
}

/* ---- operations ---- */

/*
 * In a cluster, an operation lasts from its earliest to its latest possible time on the reference
 * clock. Two operations are therefore ordered only if the clocks are accurate enough. Messages show
 * these times.
 */
static struct check_op to_check_op(const struct history *h, const struct history_op *o)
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

ORDER_BY(by_renewal, struct renewal, value, until_ns);

static void find_renewals(struct checks *c)
{
	struct renewal *last = NULL;
	struct history_op o;

	for (size_t i = 0; i < c->n_attempts; i++) {
		int64_t until_ns;

		if (!read_op(c, i, &o) || o.verb != VERB_RENEW || o.outcome != OP_OK ||
		    o.lease_ns == HISTORY_NONE)
			continue;
		until_ns = to_check_op(c->h, &o).invoke_ns + o.lease_ns;
		/* The renewals of a holder follow each other, so they need only one entry. */
		if (!last || last->value != o.value || last->until_ns > until_ns)
			last = ARRAY_ADD(c->renewals, c->n_renewals);
		*last = (struct renewal){o.value, until_ns};
	}
	if (c->n_renewals)
		qsort(c->renewals, c->n_renewals, sizeof(*c->renewals), by_renewal);
}

/* Returns when the lease of @acquire may expire at the earliest. */
static int64_t lease_end(const struct checks *c, const struct check_op *acquire, int64_t lease_ns)
{
	const size_t after = LOWER_BOUND(c->n_renewals, i, c->renewals[i].value <= acquire->value);

	if (after && c->renewals[after - 1].value == acquire->value)
		return c->renewals[after - 1].until_ns;
	return acquire->invoke_ns + lease_ns;
}

/* A proxy may have repeated the release, and only the repetition was refused. */
static bool may_have_released(const struct checks *c, const struct history_op *o)
{
	return o->verb == VERB_RELEASE && o->cause == CAUSE_CONFLICT &&
	       (o->resent || !system__find(c->h->workloads[c->workload].system));
}

static void add_op(struct checks *c, size_t i, const struct history_op *o)
{
	static const enum check_kind kinds[VERB_COUNT] = {
		[VERB_ADD] = CHECK_ADD,		[VERB_READ] = CHECK_READ,
		[VERB_WRITE] = CHECK_WRITE,	[VERB_CAS] = CHECK_CAS,
		[VERB_INC] = CHECK_ADD,		[VERB_PUSH] = CHECK_PUSH,
		[VERB_POP] = CHECK_POP,		[VERB_ACQUIRE] = CHECK_ACQUIRE,
		[VERB_RELEASE] = CHECK_RELEASE,
	};
	struct check_op op = to_check_op(c->h, o);

	op.kind = kinds[o->verb];
	if (o->verb == VERB_INC)
		op.arg = 1;
	if (o->verb == VERB_CAS && o->outcome == OP_FAIL && o->cause == CAUSE_CONFLICT) {
		op.kind = CHECK_CAS_MISMATCH;
		op.outcome = CHECK_OK;
		append_op(c, (int)i, op);
		return;
	}
	if (may_have_released(c, o)) {
		op.outcome = CHECK_UNKNOWN;
		append_op(c, (int)i, op);
		return;
	}
	/* The queue may have been empty because the final read of another host had begun. */
	if (o->verb == VERB_POP && op.outcome == CHECK_OK && op.value == CHECK_NIL &&
	    op.complete_ns >= c->read_ns)
		return;
	/* Reads of a set only look for the last value written; reads.stale covers them. */
	if (o->invoke_ns == HISTORY_NONE || o->outcome == OP_FAIL || o->verb == VERB_USE ||
	    o->verb == VERB_RENEW || (o->verb == VERB_READ && c->h->workloads[c->workload].is_set))
		return;
	append_op(c, (int)i, op);
	if (o->verb != VERB_ACQUIRE || o->outcome != OP_OK || o->lease_ns == HISTORY_NONE)
		return;
	op.kind = CHECK_EXPIRE;
	op.outcome = CHECK_UNKNOWN;
	op.invoke_ns = lease_end(c, &op, o->lease_ns);
	op.complete_ns = op.invoke_ns;
	if (op.invoke_ns <= CHECK_T_MAX)
		append_op(c, (int)i, op);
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

/* Adds the operations in order of time; the history stores retried attempts at its end. */
static void add_ops(struct checks *c)
{
	_cleanup_free_ struct retried *v = NULL;
	size_t n = 0, next = 0;
	struct history_op o, again;

	set_after(c);
	for (size_t i = c->h->n_ops; i < c->n_attempts; i++)
		if (read_op(c, i, &o))
			*ARRAY_ADD(v, n) = (struct retried){o.return_ns, i};
	if (n)
		qsort(v, n, sizeof(*v), by_return);
	for (size_t i = 0; i <= c->h->n_ops; i++) {
		bool last = i == c->h->n_ops, found = !last && read_op(c, i, &o);

		for (; next < n && (last || (found && v[next].return_ns < o.return_ns)); next++)
			if (read_op(c, v[next].i, &again))
				add_op(c, v[next].i, &again);
		if (found)
			add_op(c, i, &o);
	}
}

/* ---- final reads ---- */

/*
 * Final reads are added as operations that come after all others. For a register, cas or counter,
 * the last final read of each node is a read of all keys. For a queue, the remaining values are
 * popped and the queue is then found empty. For a set, each value is either found or not. In
 * older records, the writes determine which key a value belongs to; a value that was never written is
 * assigned to a key for which the node has no other value.
 */

/* Returns a final operation at @node (-1 for all nodes), just after the last operation. */
static struct check_op final_op(const struct checks *c, int node, enum check_kind kind,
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

/* A message gives the time of the final reads, and the workload may have ended long before them. */
static void advance_to_final_reads(struct checks *c)
{
	c->after_ns++;
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (c->finals->last[i] && c->finals->last[i]->t_ns > c->after_ns)
			c->after_ns = c->finals->last[i]->t_ns;
}

/* Pops the @n ranges @v, but no more values than there are operations. */
static void pop_all(struct checks *c, const struct history_range *v, size_t n)
{
	size_t k = 0;

	for (size_t i = 0; i < n; i++)
		for (int64_t x = v[i].first; x <= v[i].last && k < c->h->n_ops; x++, k++) {
			struct check_op op = final_op(c, -1, CHECK_POP, x);

			if (c->read_ns < op.invoke_ns)
				op.invoke_ns = c->read_ns;
			append_op(c, -1, op);
		}
}

/*
 * Pops the values one after the other, if the final reads have popped them and have the order of all.
 * The clocks of several hosts may not show that. Returns false otherwise.
 */
static bool pop_in_order(struct checks *c)
{
	const struct history *h = c->h;
	const struct history_final *const end = h->n_finals ? h->finals + h->n_finals : NULL;
	int64_t n = 0;

	for (const struct history_final *f = h->finals; f != end; f++)
		n += f->workload == (int)c->workload ? (int64_t)f->n_sequence : 0;
	if (!n || n != range_set__size(&c->finals->any) || c->finals->duplicates.n || h->n_hosts)
		return false;
	for (const struct history_final *f = h->finals; f != end; f++)
		for (size_t i = 0; f->workload == (int)c->workload && i < f->n_sequence; i++) {
			c->after_ns++;
			append_op(c, -1, final_op(c, -1, CHECK_POP, f->sequence[i]));
		}
	return true;
}

/* Returns the final read of the node that acknowledged the last write, or NULL. */
static const struct history_final *last_writer(const struct checks *c)
{
	for (size_t i = c->h->n_ops; i--;) {
		const struct history_op o = history__op(c->h, i);

		if (o.workload == (int)c->workload && o.verb == VERB_PUSH && o.outcome == OP_OK)
			return c->finals->last[o.node];
	}
	return NULL;
}

/* If the replicas differ, the queue is that of the primary, or else what all of them have. */
static void add_final_queue(struct checks *c)
{
	const struct finals *f = c->finals;
	const struct history_final *primary = f->leader;
	struct check_op empty;

	if (!primary && f->differ && !f->overlapped)
		primary = last_writer(c);
	advance_to_final_reads(c);
	for (size_t i = 0; i < c->h->n_finals; i++) {
		struct check_op pop = final_op(c, -1, CHECK_POP, CHECK_NIL);

		pop.outcome = CHECK_UNKNOWN;
		if (c->h->finals[i].workload == (int)c->workload && c->h->finals[i].indeterminate)
			append_op(c, -1, pop);
	}
	if (!pop_in_order(c))
		pop_all(c, primary ? primary->ranges : f->all.v,
			primary ? primary->n_ranges : f->all.n);
	pop_all(c, f->duplicates.v, f->duplicates.n);
	empty = final_op(c, -1, CHECK_POP, CHECK_NIL);
	empty.invoke_ns = empty.complete_ns = c->after_ns + 1;
	append_op(c, -1, empty);
}

ORDER_BY(by_value, struct value_key, value);

ORDER_BY(by_key, struct value_key, key);

struct key_index {
	struct value_key *v; /* sorted by value */
	size_t writes;	     /* number of writes */
	uint32_t *keys;
	int64_t *current; /* by key index: its value at the node */
	size_t n, n_keys;
};

static void cleanup_key_index(struct key_index *h)
{
	free(h->v);
	free(h->keys);
	free(h->current);
}

static void build_key_index(const struct checks *c, struct key_index *h)
{
	size_t max = c->n + c->key_map.n + 1;

	h->v = xcalloc(max, sizeof(*h->v));
	h->keys = xcalloc(max, sizeof(*h->keys));
	h->current = xcalloc(max, sizeof(*h->current));
	for (size_t i = 0; i < c->key_map.n; i++)
		h->v[h->n++] = c->key_map.v[i];
	for (size_t i = 0; i < c->n; i++)
		if (c->ops[i].kind != CHECK_READ)
			h->v[h->n++] = (struct value_key){c->ops[i].value, c->ops[i].key, 0};
	h->writes = c->stream ? c->key_map.writes : h->n;
	qsort(h->v, h->n, sizeof(*h->v), by_key);
	for (size_t i = 0; i < h->n; i++) {
		if (!i || h->v[i].key != h->v[i - 1].key)
			h->keys[h->n_keys++] = h->v[i].key;
		h->v[i].index = h->n_keys - 1;
	}
	qsort(h->v, h->n, sizeof(*h->v), by_value);
}

/* Assigns @v to the first key without a value or, if there is none, to the first key. */
static void assign_unwritten(struct key_index *h, int64_t v)
{
	size_t k = 0;

	while (k + 1 < h->n_keys && h->current[k] != CHECK_NIL)
		k++;
	h->current[h->current[k] == CHECK_NIL ? k : 0] = v;
}

static void read_keys(struct checks *c, const struct history_final *f, struct key_index *h)
{
	/* Bound the number of values that were never written, because the record may be hostile. */
	size_t left = h->n_keys ? h->writes + 1 : 0;
	int64_t unwritten = CHECK_NIL;

	for (size_t k = 0; k < h->n_keys; k++)
		h->current[k] = CHECK_NIL;
	for (size_t i = 0; i < f->n_ranges && left; i++)
		for (int64_t v = f->ranges[i].first; v <= f->ranges[i].last && left; v++, left--) {
			struct value_key key = {.value = v};
			const struct value_key *at =
				bsearch(&key, h->v, h->n, sizeof(key), by_value);

			if (at)
				h->current[at->index] = v;
			else
				unwritten = v;
		}
	if (unwritten != CHECK_NIL)
		assign_unwritten(h, unwritten);
	for (size_t k = 0; k < h->n_keys; k++) {
		struct check_op op = final_op(c, f->node, CHECK_READ, h->current[k]);

		op.key = h->keys[k];
		append_op(c, -1, op);
	}
}

/* A key that nobody wrote needs no read, unless it has a value. */
static void read_sequence(struct checks *c, const struct history_final *f,
			  const struct key_index *h)
{
	for (size_t key = 0, k = 0; key < f->n_sequence && key < CHECK_KEYS; key++) {
		const bool written = k < h->n_keys && h->keys[k] == key;
		struct check_op op = final_op(c, f->node, CHECK_READ,
					      f->sequence[key] < 0 ? CHECK_NIL : f->sequence[key]);

		op.key = (uint32_t)key;
		k += written;
		if (written || op.value != CHECK_NIL)
			append_op(c, -1, op);
	}
}

static void add_final_registers(struct checks *c)
{
	const struct history_final *const *last = c->finals->last;
	_cleanup_(cleanup_key_index) struct key_index key_map = {0};

	build_key_index(c, &key_map);
	advance_to_final_reads(c);
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (last[i] && last[i]->ok && last[i]->n_sequence)
			read_sequence(c, last[i], &key_map);
		else if (last[i] && last[i]->ok)
			read_keys(c, last[i], &key_map);
}

static void add_final_counter(struct checks *c)
{
	const struct history_final *const *last = c->finals->last;

	advance_to_final_reads(c);
	for (size_t i = 0; i < c->h->nodes.n; i++)
		if (last[i] && last[i]->ok && last[i]->n_ranges == 1)
			append_op(c, -1, final_op(c, (int)i, CHECK_READ, last[i]->ranges[0].first));
}

/* ---- banks ---- */

/* Only a read with another total than the bank's is a violation, so the others are just counted. */
static void add_total(struct checks *c, int from, struct check_op op)
{
	op.kind = CHECK_READ;
	op.arg = c->h->workloads[c->workload].total;
	if (op.value == op.arg)
		c->n_explained++;
	else
		append_op(c, from, op);
}

/* Returns how many operations with @verb there are, or -1 if one of them has succeeded. */
static int64_t count_if_all_failed(const struct checks *c, enum op_verb verb)
{
	struct history_op o;
	int64_t n = 0;

	for (size_t i = 0; i < c->n_attempts; i++) {
		if (!read_op(c, i, &o) || o.verb != verb)
			continue;
		if (o.outcome == OP_OK)
			return -1;
		n++;
	}
	return n;
}

/* Reads of the initial state alone are valid under any model. */
static bool all_writes_failed(const struct checks *c)
{
	struct history_op o;
	bool any = false;

	for (size_t i = 0; i < c->n_attempts; i++) {
		if (!read_op(c, i, &o) || o.kind == OP_READ)
			continue;
		if (o.outcome == OP_OK)
			return false;
		any = true;
	}
	return any;
}

ORDER_BY(by_start, struct window, start_ns, end_ns);

/*
 * Transfers that run one after the other keep the total at any isolation level. One that timed out
 * may never have reached the server.
 */
static bool transfers_overlap(const struct checks *c)
{
	_cleanup_free_ struct window *v = NULL;
	struct history_op o;
	size_t n = 0;

	for (size_t i = 0; i < c->n_attempts; i++)
		if (read_op(c, i, &o) && o.verb == VERB_TRANSFER &&
		    (o.outcome == OP_OK || o.cause == CAUSE_CONFLICT))
			*ARRAY_ADD(v, n) = (struct window){o.invoke_ns, o.return_ns};
	if (n)
		qsort(v, n, sizeof(*v), by_start);
	for (size_t i = 1; i < n; i++)
		if (v[i].start_ns < v[i - 1].end_ns)
			return true;
	return false;
}

/* Returns whether exactly one client has tried to get the lock. */
static bool has_single_contender(const struct checks *c)
{
	struct history_op o, first = {0};
	bool any = false;

	for (size_t i = 0; i < c->n_attempts; i++) {
		if (!read_op(c, i, &o) || o.verb != VERB_ACQUIRE || o.invoke_ns == HISTORY_NONE)
			continue;
		if (any && (o.client != first.client || o.node != first.node))
			return false;
		first = o;
		any = true;
	}
	return any;
}

/* The checkers never see such a read, because it has no value that they could take. */
static bool any_invalid_value(const struct checks *c)
{
	struct history_op o;

	for (size_t i = 0; i < c->n_attempts; i++)
		if (read_op(c, i, &o) && o.cause == CAUSE_INVALID_VALUE)
			return true;
	return false;
}

/* True if the clients tried to read the bank, but never found the accounts. */
static bool no_read_found_accounts(const struct checks *c)
{
	struct history_op o;
	bool any = false;

	for (size_t i = 0; i < c->n_attempts; i++) {
		if (!read_op(c, i, &o) || o.verb != VERB_READ)
			continue;
		if (o.outcome == OP_OK && o.aux != HISTORY_NONE)
			return false;
		any = true;
	}
	return any;
}

/* Clients behind a load balancer may reach a replica at which the accounts have yet to arrive. */
#define ACCOUNTS_LAG_NS NS_PER_S

/* Returns for each node from when on its reads must find the accounts, for the caller to free. */
static int64_t *accounts_due(const struct checks *c)
{
	int64_t *due = xcalloc(c->h->nodes.n + 1, sizeof(*due));
	struct history_op o;

	for (size_t i = 0; i < c->h->nodes.n; i++)
		due[i] = HISTORY_NEVER;
	for (size_t i = 0; i < c->n_attempts; i++)
		if (read_op(c, i, &o) && o.verb == VERB_READ && o.outcome == OP_OK &&
		    o.aux != HISTORY_NONE && o.return_ns + ACCOUNTS_LAG_NS < due[o.node])
			due[o.node] = o.return_ns + ACCOUNTS_LAG_NS;
	return due;
}

/*
 * A read that finds no account at all happened before the accounts were created, or went to a
 * replica that does not have them yet. But accounts that a node has read must not vanish, and at
 * the end they must exist if a transfer has succeeded, unless the pattern for them may be wrong.
 */
static void add_bank(struct checks *c)
{
	const bool must_exist = count_if_all_failed(c, VERB_TRANSFER) < 0 &&
				!(c->by_patterns && no_read_found_accounts(c));
	_cleanup_free_ int64_t *due = accounts_due(c);
	struct history_op o;

	set_after(c);
	for (size_t i = 0; i < c->n_attempts; i++) {
		if (!read_op(c, i, &o) || o.verb != VERB_READ || o.outcome != OP_OK ||
		    (o.aux == HISTORY_NONE && o.invoke_ns < due[o.node]))
			continue;
		o.value = o.aux == HISTORY_NONE ? 0 : o.aux;
		add_total(c, (int)i, to_check_op(c->h, &o));
	}
	for (size_t i = 0; c->finals && c->finals->responded && i < c->h->nodes.n; i++) {
		const struct history_final *f = c->finals->last[i];

		if (!f || !f->ok || (!f->n_ranges && !must_exist))
			continue;
		advance_to_final_reads(c);
		add_total(c, -1,
			  final_op(c, (int)i, CHECK_READ, f->n_ranges ? f->ranges[0].first : 0));
	}
}

/* ---- incomplete records ---- */

/*
 * In a cluster, operations may be missing from the record: those of a host without a record, and
 * those not yet written when a host was killed. Missing operations can explain a free lock, a
 * count, or values that left a queue. Missing writes explain only the values that they wrote, so
 * reads of such values are removed and the rest is checked as usual.
 */

/* Removes the reads of values that no recorded operation wrote. */
static void drop_unwritten_reads(struct checks *c)
{
	_cleanup_free_ struct key_value *v = xcalloc(c->h->n_ops + 1, sizeof(*v));
	size_t n = 0, m = 0;

	for (size_t i = 0; i < c->h->n_ops; i++) {
		const struct history_op op = history__op(c->h, i), *o = &op;

		if (o->workload == (int)c->workload &&
		    (o->verb == VERB_WRITE || o->verb == VERB_ADD))
			v[n++] = (struct key_value){to_check_op(c->h, o).key, o->value};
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

/* ---- redelivery ---- */

ORDER_BY(by_op_value, struct check_op, value);
ORDER_BY(by_completion, struct check_op, complete_ns);

/* A broker that recovers from a fault may find its queue empty for this long. */
#define REDELIVERY_NS (5 * NS_PER_S)

static bool is_unanswered_pop(const struct history_op *o)
{
	return o->verb == VERB_POP && o->invoke_ns != HISTORY_NONE &&
	       (o->outcome == OP_UNKNOWN || cause__is_no_response(o->cause));
}

/*
 * A broker hides a message that it has sent to a client until that acknowledges it, and otherwise
 * delivers it again. Returns the times in which a pop without a response may have hidden a value.
 */
static struct windows find_hidden(const struct checks *c)
{
	_cleanup_free_ struct check_op *pushes = NULL, *unknown = NULL;
	size_t n_pushes = 0, n_unknown = 0;
	struct windows hidden = {0};
	struct history_op op;

	for (const struct check_op *o = c->ops; o < c->ops + c->n; o++)
		if (o->kind == CHECK_PUSH)
			*ARRAY_ADD(pushes, n_pushes) = *o;
	/* A pop that has not acknowledged its message has certainly failed, and is not among @c->ops. */
	for (size_t i = 0; i < c->n_attempts; i++)
		if (read_op(c, i, &op) && is_unanswered_pop(&op))
			*ARRAY_ADD(unknown, n_unknown) = to_check_op(c->h, &op);
	if (!n_pushes || !n_unknown)
		return hidden;
	qsort(pushes, n_pushes, sizeof(*pushes), by_op_value);
	qsort(unknown, n_unknown, sizeof(*unknown), by_completion);
	for (const struct check_op *o = c->ops; o < c->ops + c->n; o++) {
		const struct check_op *push =
			o->kind == CHECK_POP ? bsearch(o, pushes, n_pushes, sizeof(*o), by_op_value)
					     : NULL;
		const size_t k =
			push ? LOWER_BOUND(n_unknown, i, unknown[i].complete_ns < push->invoke_ns)
			     : n_unknown;

		if (k < n_unknown && unknown[k].invoke_ns < o->invoke_ns)
			*ARRAY_ADD(hidden.v, hidden.n) =
				(struct window){unknown[k].invoke_ns, o->complete_ns};
	}
	windows__merge(&hidden);
	return hidden;
}

/* Returns whether operation @i is a pop of a client that found nothing while a value may have been hidden. */
static bool may_have_missed(const struct checks *c, size_t i, const struct windows *hidden)
{
	const struct check_op *o = &c->ops[i];

	return o->kind == CHECK_POP && o->outcome == CHECK_OK && o->value == CHECK_NIL &&
	       c->from[i] >= 0 &&
	       windows__overlap(hidden, (struct window){o->invoke_ns, o->complete_ns + 1});
}

static bool follows_fault(const struct history *h, int64_t t_ns)
{
	for (const struct history_fault *f = h->faults; f < h->faults + h->n_faults; f++)
		if (!f->mild &&
		    windows__overlap(&f->actual, (struct window){t_ns - REDELIVERY_NS, t_ns}))
			return true;
	return false;
}

/*
 * Returns whether, well after the faults, the last such pop missed more messages than there were pops
 * without a response. That is no proof, since a broker may prefetch, or hold back those behind a hidden one.
 */
static bool is_stuck(const struct checks *c, const struct windows *hidden)
{
	_cleanup_free_ struct check_op *pushes = NULL;
	const struct check_op *empty = NULL;
	size_t n_pushes = 0;
	int64_t missed = 0;
	struct history_op op;

	for (size_t i = 0; i < c->n; i++)
		if (may_have_missed(c, i, hidden) && !follows_fault(c->h, c->ops[i].invoke_ns) &&
		    (!empty || c->ops[i].invoke_ns > empty->invoke_ns))
			empty = &c->ops[i];
	for (const struct check_op *o = c->ops; empty && o < c->ops + c->n; o++)
		if (o->kind == CHECK_PUSH && o->outcome == CHECK_OK &&
		    o->complete_ns < empty->invoke_ns)
			*ARRAY_ADD(pushes, n_pushes) = *o;
	if (!n_pushes)
		return false;
	qsort(pushes, n_pushes, sizeof(*pushes), by_op_value);
	for (const struct check_op *o = c->ops; o < c->ops + c->n; o++)
		missed += o->kind == CHECK_POP && o->invoke_ns > empty->complete_ns &&
			  bsearch(o, pushes, n_pushes, sizeof(*o), by_op_value);
	for (size_t i = 0; i < c->n_attempts; i++)
		missed -= read_op(c, i, &op) && is_unanswered_pop(&op);
	return missed > 0;
}

static void drop_empty_pops(struct checks *c, const struct windows *hidden)
{
	size_t m = 0;

	for (size_t i = 0; i < c->n; i++) {
		if (may_have_missed(c, i, hidden))
			continue;
		c->ops[m] = c->ops[i];
		c->from[m++] = c->from[i];
	}
	c->n = c->n_from = m;
}

/* ---- the failing segment of a long history ---- */

/*
 * A long history is checked in segments (judge/check/stream.h). If a segment fails, its operations
 * are looked up in the record, in order to name their clients.
 */

static int by_end(const void *a, const void *b, void *ops)
{
	const struct check_op *o = ops, *x = &o[*(const size_t *)a], *y = &o[*(const size_t *)b];

	return CMP(x->complete_ns, y->complete_ns);
}

static bool sets_value(const struct check_op *o)
{
	return o->kind != CHECK_READ && o->kind != CHECK_POP && o->kind != CHECK_RELEASE &&
	       o->kind != CHECK_CAS_MISMATCH;
}

/*
 * Finds the values that the segment's operations read: @ret, sorted. @ret_set says for each whether
 * an operation of the segment wrote it.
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

		if (sets_value(o))
			set[n++] = (struct key_value){o->key, o->value};
		if ((!sets_value(o) || o->kind == CHECK_CAS) && value != CHECK_NIL)
			found[n_found++] = (struct key_value){o->key, value};
	}
	qsort(set, n, sizeof(*set), key_value__compare);
	qsort(found, n_found, sizeof(*found), key_value__compare);
	for (size_t i = 0; i < n_found; i++)
		is_set[i] = bsearch(&found[i], set, n, sizeof(*set), key_value__compare);
	*ret_n = n_found;
}

/* If operation @x of the record is in the segment, stores its index @from and returns true. */
static bool link_to_record(struct checks *c, const size_t *order, size_t n,
			   const struct check_op *x, int from)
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
 * A segment may fail although the whole history is valid, because an indeterminate operation may
 * have been assigned to an earlier segment. So this adds each such operation that could explain a
 * value of the segment. A value that no operation of the segment wrote is itself the violation, and
 * all operations with that value are added as context.
 */
static void add_segment(struct checks *c, const struct check_segment *w)
{
	_cleanup_free_ size_t *order = xcalloc(w->n, sizeof(*order));
	_cleanup_free_ struct key_value *values = NULL;
	_cleanup_free_ bool *is_set = NULL;
	struct history_op o;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++)
		append_op(c, -1, w->ops[i]);
	c->offset = w->offset;
	c->decided_ns = w->decided_ns;
	c->is_segment = true;
	for (size_t i = 0; i < w->n; i++)
		order[i] = i;
	qsort_r(order, w->n, sizeof(*order), by_end, c->ops);
	if (!w->offset)
		find_values(c, &values, &is_set, &n);
	for (size_t i = 0; i < c->n_attempts; i++) {
		const struct key_value *at;
		struct check_op x;

		if (!read_op(c, i, &o))
			continue;
		x = to_check_op(c->h, &o);
		if (link_to_record(c, order, w->n, &x, (int)i) || o.kind == OP_READ || !n)
			continue;
		at = bsearch(&(struct key_value){x.key, x.value}, values, n, sizeof(*values),
			     key_value__compare);
		if (!at || (is_set[at - values] && o.outcome != OP_UNKNOWN))
			continue;
		/* The value that it replaced is not in the segment. */
		o.verb = o.verb == VERB_CAS && o.outcome != OP_FAIL ? VERB_WRITE : o.verb;
		add_op(c, i, &o);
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
		snprintf(c->process, sizeof(c->process), "client %d on node %s", process, node);
	return c->process;
}

static const char *key_name(const void *ctx, uint32_t key)
{
	struct checks *c = (struct checks *)ctx;
	const struct history_workload *w = &c->h->workloads[c->workload];

	if (!strcmp(w->check, "register") || !strcmp(w->check, "cas") ||
	    !strcmp(w->check, "session"))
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

static json_t *value_json(int64_t v)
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
	const char *name = from.verb == VERB_USE ? "use" : kinds[o->kind];
	json_t *j = json_object();

	if (from.verb == VERB_RENEW)
		name = o->kind == CHECK_EXPIRE ? "refused renewal" : "renew";
	json_object_set_new(j, "op", json_string(final ? "final read" : name));
	json_object_set_new(j, "client", c->from[i] < 0 ? json_null() : json_integer(o->process));
	json_object_set_new(
		j, "node", from.node < 0 ? json_null() : json_utf8(history__node(c->h, from.node)));
	json_object_set_new(j, "key", json_integer(o->key));
	json_object_set_new(j, "value",
			    value_json(o->value == CHECK_NIL ? CHECK_NIL : o->value + c->offset));
	if (o->kind == CHECK_CAS || o->kind == CHECK_CAS_MISMATCH)
		json_object_set_new(j, "expect", value_json(o->arg));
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
static void add_result(const struct checks *c, const char *suffix, const char *check,
		       const char *verdict, const struct check_result *res, const char *message,
		       json_t *out)
{
	const struct history_workload *w = &c->h->workloads[c->workload];
	json_t *witness = json_array(), *name = json_sprintf("%s%s", w->name, suffix);
	bool counted = res && strcmp(verdict, "unknown") != 0;

	for (size_t i = 0; res && i < res->n_witness && i < WITNESS_MAX; i++)
		json_array_append_new(witness, witness_op(c, res->witness[i]));
	json_array_append_new(
		out,
		json_pack("{s:o,s:s,s:s,s:o,s:o*,s:o,s:o,s:s*}", "name", name, "check", check,
			  "verdict", verdict, "violations",
			  counted ? json_integer(res->violations) : json_null(), "stopped_early",
			  counted && res->violations && res->at_least ? json_true() : NULL,
			  "witness", witness, "words", json_utf8(message), "anomaly",
			  counted ? res->anomaly : NULL));
}

static struct check_names names_of(const struct checks *c)
{
	return (struct check_names){process_name, key_name, c->offset ? value_name : NULL, c};
}

/* ---- sets ---- */

/*
 * The elements of a set are independent, so the checker does not need the final values that a write
 * accounts for. These are nearly all values of a long run, and one bit for each is enough.
 */

/* The values of a final set that a write accounts for. */
struct explained {
	const struct history_range *ranges; /* the final set */
	size_t n;
	int64_t *before; /* by range: the number of values in earlier ranges */
	uint8_t *bits;	 /* by position in the final set */
	int64_t max;	 /* a valid final set has no more values than there are operations */
};

static void explained__free(struct explained *e)
{
	free(e->before);
	free(e->bits);
}

/* Returns the position of @value in the final set, or -1 if it is absent or beyond e->max. */
static int64_t position(const struct explained *e, int64_t value)
{
	const struct history_range *r = ranges__find(e->ranges, e->n, value);
	int64_t k = r ? e->before[r - e->ranges] + value - r->first : -1;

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

/* @ranges is the final set of workload @w; it must outlive @ret. */
static void explained__init(const struct history *h, size_t w, const struct history_range *ranges,
			    size_t n, struct explained *ret)
{
	*ret = (struct explained){.ranges = ranges, .n = n, .max = (int64_t)h->n_ops};
	ret->before = xcalloc(n + 1, sizeof(*ret->before));
	ret->bits = xcalloc(h->n_ops / 8 + 1, 1);
	for (size_t i = 0; i < n; i++)
		ret->before[i + 1] = ret->before[i] + ranges[i].last - ranges[i].first + 1;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct history_op o = history__op(h, i);
		int64_t k = o.workload == (int)w && explained__by(&o) ? position(ret, o.value) : -1;

		if (k >= 0)
			ret->bits[k / 8] |= (uint8_t)(1 << k % 8);
	}
}

/* A final read may claim any number of values that nobody wrote. At most this many are counted. */
#define INVENTED_MAX 10000

/* Adds the operations of a set and its final values, except those that account for each other. */
static void add_set(struct checks *c)
{
	const struct history_range *ranges = c->finals->any.v;
	_cleanup_(explained__free) struct explained known = {0};
	size_t n = c->finals->any.n, k = 0, n_ops;
	struct history_op o;

	if (!c->all)
		explained__init(c->h, c->workload, ranges, n, &known);
	set_after(c);
	for (size_t i = 0; i < c->n_attempts; i++) {
		if (!read_op(c, i, &o))
			continue;
		if (explained__by(&o) && explained__has(&known, o.value))
			c->n_explained++;
		else
			add_op(c, i, &o);
	}
	n_ops = c->n;
	for (size_t i = 0; i < n; i++)
		for (int64_t v = ranges[i].first;
		     v <= ranges[i].last && k < c->h->n_ops + INVENTED_MAX; v++, k++) {
			struct check_op op = final_op(c, -1, CHECK_CONTAINS, v);

			op.arg = 1;
			if (explained__has(&known, v))
				c->n_explained++;
			else
				append_op(c, -1, op);
		}
	for (size_t i = 0; i < n_ops; i++) {
		struct check_op op = final_op(c, -1, CHECK_CONTAINS, c->ops[i].value);

		op.invoke_ns = op.complete_ns = c->after_ns + 1;
		if (!ranges__find(ranges, n, op.value) && !c->only_present)
			append_op(c, -1, op);
	}
}

/* Returns whether missing operations could be the reason why @checker failed. */
static bool may_explain(enum checker checker)
{
	return checker == CHECKER_CAS || checker == CHECKER_LOCK || checker == CHECKER_COUNTER ||
	       checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
}

/* ---- running a checker ---- */

static void describe_pass(const struct checks *c, enum checker checker,
			  const struct check_result *res, struct text *t)
{
	if (checker == CHECKER_BANK)
		return text__add(t, "the total was %lld in %s",
				 (long long)c->h->workloads[c->workload].total,
				 as_plural((int64_t)c->n_explained, "read", "reads").v);
	if (checker == CHECKER_AGREE)
		text__add(t, "all final reads agree on ");
	else if (checker == CHECKER_SET)
		text__add(
			t,
			"each acknowledged value is in some final read, and none that was not added is in any, over ");
	else if (checker == CHECKER_SESSION)
		text__add(t, "no client read a value older than one that it had seen, over ");
	else if (checker == CHECKER_LEASE)
		text__add(t,
			  "no renewal or release was refused before the end of its lease, over ");
	else if (checker == CHECKER_FENCE)
		text__add(t, "no token was accepted after a greater one, over ");
	else if (checker == CHECKER_TOKEN)
		text__add(t, "each token is greater than all earlier ones, over ");
	else
		text__add(t, "the history is linearizable, with ");
	text__add(t, "%s",
		  as_plural((int64_t)(c->n + c->n_explained), "operation", "operations").v);
	if (res->keys > 1)
		text__add(t, " on %zu keys", res->keys);
}

/* Operations without a response fit every history, so they alone prove nothing. */
static bool any_completed(const struct checks *c)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->ops[i].outcome == CHECK_OK)
			return true;
	return c->n_explained || c->is_segment;
}

static void run_checker(struct checks *c, enum checker checker, const char *suffix,
			const char *check, json_t *out)
{
	const struct check_names names = names_of(c);
	struct check_result res = {0};
	struct error err = {0};
	struct text t = {0};
	bool inconclusive;
	int r;

	if (c->incomplete &&
	    (checker == CHECKER_REGISTER || checker == CHECKER_SET || checker == CHECKER_SESSION))
		drop_unwritten_reads(c);
	if (!c->n && !c->n_explained && !c->is_segment) {
		add_result(c, suffix, check, "unknown", NULL, "there was no operation to check",
			   out);
		return;
	}
	if (checker != CHECKER_SET && !any_completed(c)) {
		add_result(c, suffix, check, "unknown", NULL, "no operation succeeded", out);
		return;
	}
	r = check__history(checker, c->ops, c->n, NULL, &names, &res, &err);
	if (r) {
		add_result(c, suffix, check, "unknown", NULL, err.msg, out);
		return;
	}
	if (c->is_segment && res.verdict != CHECK_VIOLATION) {
		c->is_segment = false; /* other segments may still be invalid */
		check_result__free(&res);
		return;
	}
	if (res.verdict == CHECK_PASS)
		describe_pass(c, checker, &res, &t);
	if (res.verdict == CHECK_INCONCLUSIVE) {
		text__add(&t, "%s", res.reason);
		if (res.decided_ns > -CHECK_T_MAX)
			text__add(&t, "; the history is valid up to %s", as_time(res.decided_ns).v);
	}
	if (res.verdict == CHECK_VIOLATION && c->is_segment) {
		text__add(&t, "%s; the check stopped there", res.message);
		if (c->decided_ns > 0)
			text__add(&t, ": the history is valid up to %s", as_time(c->decided_ns).v);
	}
	inconclusive = res.verdict == CHECK_VIOLATION && c->incomplete && may_explain(checker);
	if (inconclusive)
		text__add(&t, "operations are missing from the record, which may explain this: %s",
			  res.message);
	add_result(c, suffix, check, inconclusive ? "unknown" : check_verdict__name(res.verdict),
		   &res, t.v ? t.v : res.message, out);
	free(t.v);
	check_result__free(&res);
}

/* ---- each check ---- */

/* Checks the tokens that a lock granted, or those that the protected resource accepted. */
static void check_tokens(const struct history *h, size_t w, bool accepted, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = checks__init(h, w, NULL);

	for (size_t i = 0; i < c.n_attempts; i++) {
		struct check_op op;
		struct history_op o;

		if (!read_op(&c, i, &o) || o.verb != (accepted ? VERB_USE : VERB_ACQUIRE) ||
		    o.outcome != OP_OK || (!accepted && o.aux == HISTORY_NONE))
			continue;
		op = to_check_op(h, &o);
		op.kind = accepted ? CHECK_WRITE : CHECK_ACQUIRE;
		if (accepted)
			op.arg = o.aux == HISTORY_NONE ? 0 : o.aux;
		else
			op.value = o.aux;
		append_op(&c, (int)i, op);
	}
	if (c.n && accepted)
		run_checker(&c, CHECKER_FENCE, "-fence", "fence", out);
	else if (c.n)
		run_checker(&c, CHECKER_TOKEN, "-tokens", "token", out);
}

/* Returns whether @o has shown that its client no longer held the lock. */
static bool finds_lock_lost(const struct history_op *o)
{
	return (o->verb == VERB_RENEW || o->verb == VERB_RELEASE) && o->cause == CAUSE_CONFLICT;
}

/* Checks each request that found its lock lost, against the last one before it that was granted. */
static void check_refusals(const struct history *h, size_t w, bool only_certain, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = checks__init(h, w, NULL);
	bool renews = false;

	for (size_t i = 0; i < c.n_attempts; i++) {
		const struct check_op *last = c.n ? &c.ops[c.n - 1] : NULL;
		struct check_op op;
		struct history_op o;

		if (!read_op(&c, i, &o) || o.invoke_ns == HISTORY_NONE ||
		    (o.outcome == OP_OK ? o.lease_ns == HISTORY_NONE : !finds_lock_lost(&o)) ||
		    (only_certain && may_have_released(&c, &o)))
			continue;
		renews |= o.verb == VERB_RENEW;
		op = to_check_op(h, &o);
		op.kind = o.outcome == OP_OK ? CHECK_ACQUIRE : CHECK_EXPIRE;
		op.outcome = CHECK_OK;
		op.arg = o.lease_ns;
		/* A renewal supersedes the one before it. */
		if (last && last->kind == CHECK_ACQUIRE && op.kind == CHECK_ACQUIRE &&
		    last->value == op.value && last->invoke_ns < op.invoke_ns) {
			c.n = --c.n_from;
			c.n_explained++;
		}
		append_op(&c, (int)i, op);
	}
	if (renews)
		run_checker(&c, CHECKER_LEASE, "-renewals", "lease", out);
	else if (count_if_all_failed(&c, VERB_RENEW) > 0)
		add_result(&c, "-renewals", "lease", "unknown", NULL, "no renewal succeeded", out);
}

static bool has_verdict(const json_t *result, const char *verdict)
{
	return !strcmp(json_string_value(json_object_get(result, "verdict")), verdict);
}

static bool any_failed(const json_t *results)
{
	for (size_t i = 0; i < json_array_size(results); i++)
		if (has_verdict(json_array_get(results, i), "fail"))
			return true;
	return false;
}

static void check_renewals(const struct history *h, size_t w, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = checks__init(h, w, NULL);
	json_auto_t *all = json_array(), *certain = json_array();

	check_refusals(h, w, false, all);
	if (any_failed(all))
		check_refusals(h, w, true, certain);
	if (any_failed(all) && !any_failed(certain))
		add_result(
			&c, "-renewals", "lease", "unknown", NULL,
			"a release was refused before its lease had ended, but a proxy may have repeated it; a server can accept the repetition",
			out);
	else
		json_array_extend(out, any_failed(all) ? certain : all);
}

static void check_final(struct checks *all, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = checks__init(all->h, all->workload, NULL);

	for (size_t i = 0; i < all->n; i++)
		if (all->from[i] < 0)
			append_op(&c, -1, all->ops[i]);
	if (c.n)
		run_checker(&c, CHECKER_AGREE, "-final", "agree", out);
}

/* Returns the checker for the workload's check, or CHECKER_COUNT if there is none. */
static enum checker checker_of(const struct history_workload *w)
{
	if (!strcmp(w->check, "queue") && w->ordered)
		return CHECKER_FIFO;
	if (!strcmp(w->check, "bank") && w->total == HISTORY_NONE)
		return CHECKER_COUNT;
	if (w->is_set)
		return CHECKER_SET; /* consumers.c adds the rest of a log */
	for (enum checker c = 0; c < CHECKER_COUNT; c++)
		if (!strcmp(w->check, checker__name(c)))
			return c;
	return CHECKER_COUNT; /* no check, or one from another version */
}

static void collect(struct checks *c, enum checker checker)
{
	if (checker == CHECKER_SET)
		return add_set(c);
	if (checker == CHECKER_BANK)
		return add_bank(c);
	if (checker == CHECKER_LOCK)
		find_renewals(c);
	add_ops(c);
	if (!c->finals || !c->finals->responded)
		return;
	if (checker == CHECKER_REGISTER || checker == CHECKER_CAS)
		add_final_registers(c);
	else if (checker == CHECKER_COUNTER)
		add_final_counter(c);
	else if (checker == CHECKER_QUEUE || checker == CHECKER_FIFO) {
		_cleanup_(cleanup_windows) struct windows hidden = {0};

		add_final_queue(c);
		hidden = find_hidden(c);
		c->stuck = is_stuck(c, &hidden);
		drop_empty_pops(c, &hidden);
	}
}

/* Adds the additional results of a workload; see the top of this file. */
static void check_additional(struct checks *c, enum checker checker, json_t *out)
{
	if (checker == CHECKER_REGISTER || checker == CHECKER_CAS)
		check_final(c, out);
	if (checker == CHECKER_LOCK) {
		check_tokens(c->h, c->workload, false, out);
		check_tokens(c->h, c->workload, true, out);
		check_renewals(c->h, c->workload, out);
	}
}

/* Shorter histories need little memory anyway. */
#define STREAM_MIN 100000
#define STREAM_SEGMENT 2000

/* Returns the longest duration of an operation. */
static int64_t longest_op(const struct checks *c)
{
	int64_t max = 0;

	for (size_t i = 0; i < c->n_attempts; i++) {
		struct history_op o;

		if (read_op(c, i, &o) && o.return_ns - o.invoke_ns > max)
			max = o.return_ns - o.invoke_ns;
	}
	return max;
}

/* With more operations, a check of the whole history would need more than 300 MB. */
#define WHOLE_MAX 1000000
static const char too_long[] =
	"the history cannot be split into segments, and is too long to be checked as a whole";

/* Reports the failed segment. Returns false if the whole history must be checked instead. */
static bool check_failed_segment(const struct checks *all, enum checker checker, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = checks__init(all->h, all->workload, NULL);
	struct check_segment w = check_stream__failure(all->stream);
	const char *check = all->h->workloads[all->workload].check;

	if (w.n) {
		if (checker == CHECKER_LOCK)
			find_renewals(&c);
		add_segment(&c, &w);
		run_checker(&c, checker, "", check, out);
	}
	if (!c.is_segment && all->h->n_ops > WHOLE_MAX)
		add_result(all, "", check, "unknown", NULL, too_long, out);
	return c.is_segment || all->h->n_ops > WHOLE_MAX;
}

/*
 * Checks the registers, counter, queue or lock of a long run in segments. Returns false if the
 * whole history must be checked instead.
 */
static bool check_stream(const struct history *h, size_t w, enum checker checker,
			 const struct finals *finals, json_t *out)
{
	bool registers = checker == CHECKER_REGISTER || checker == CHECKER_CAS;
	bool queue = checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
	_cleanup_(cleanup_checks) struct checks c = checks__init(h, w, finals);
	struct check_result res = {.verdict = CHECK_PASS};
	_cleanup_(cleanup_text) struct text t = {0};

	if ((!registers && !queue && checker != CHECKER_COUNTER && checker != CHECKER_LOCK) ||
	    c.incomplete || h->n_hosts || h->n_ops < STREAM_MIN)
		return false;
	c.stream = check_stream__new(checker, longest_op(&c), STREAM_SEGMENT);
	if (registers && finals)
		final_keys__init(h, finals, &c.key_map);
	c.prescan = queue;
	if (queue)
		collect(&c, checker);
	c.prescan = false;
	collect(&c, checker);
	if (check_stream__passes(c.stream, &res.keys)) {
		describe_pass(&c, checker, &res, &t);
		add_result(&c, "", h->workloads[w].check, "pass", &res, t.v, out);
	} else if (!check_failed_segment(&c, checker, out)) {
		return false;
	}
	check_additional(&c, checker, out);
	return true;
}

/*
 * Returns why a pass of the sessions of a workload would mean nothing, or why they cannot be
 * checked; or NULL. Only a read after its client has seen a value of that key can be a violation.
 */
static const char *why_session_unknown(const struct checks *c)
{
	_cleanup_(hash_index__reset) struct hash_index seen = {0};
	bool tested = false;
	struct history_op o;
	size_t n = 0;

	for (size_t i = 0; i < c->n_attempts; i++) {
		size_t at = 0;
		uint64_t id;
		bool known;

		if (!read_op(c, i, &o))
			continue;
		n++;
		if (tested || o.outcome != OP_OK)
			continue;
		id = hash__update(HASH_INIT, (int[]){o.client, o.key}, 2 * sizeof(int));
		known = hash_index__find(&seen, id, &at) != HASH_NONE;
		tested = known && o.verb == VERB_READ;
		if (!known && o.value != HISTORY_NONE)
			hash_index__add(&seen, id, 0);
	}
	if (n > WHOLE_MAX)
		return too_long;
	return tested ? NULL : "no client read a key after it had written or read a value of it";
}

/* Makes @result unknown if it is a pass. */
static void withdraw_pass(json_t *result, const char *why)
{
	if (!result || !has_verdict(result, "pass"))
		return;
	json_object_set_new(result, "verdict", json_string("unknown"));
	json_object_set_new(result, "violations", json_null());
	json_object_set_new(result, "words", json_string(why));
}

/* @settled: the final reads show all that the system will ever have. */
static void run_checks(const struct history *h, size_t w, const struct finals *finals, bool settled,
		       json_t *out)
{
	enum checker checker = checker_of(&h->workloads[w]);
	_cleanup_(cleanup_checks) struct checks c =
		checks__init(h, w, settled || checker == CHECKER_SET ? finals : NULL);

	if (check_stream(h, w, checker, c.finals, out))
		return;
	c.only_present = !settled;
	collect(&c, checker);
	run_checker(&c, checker, "", h->workloads[w].check, out);
	if (c.stuck)
		withdraw_pass(
			json_array_get(out, json_array_size(out) - 1),
			"long after the faults, a pop found nothing although more messages were waiting than pops had timed out; if the broker holds them until a redelivery, set a longer `duration`");
	check_additional(&c, checker, out);
}

static bool has_ops_on(const struct history *h, size_t w, size_t host)
{
	for (size_t i = 0; i < h->n_ops; i++)
		if (history__op(h, i).workload == (int)w && history__op(h, i).host == (int)host)
			return true;
	return false;
}

/*
 * Like run_checks(). The reference clock leaves even the operations of one host unordered if they are
 * closer than its error. So a history that passes is checked again on the clock of each host, as far
 * as that takes no longer than one check of the longest history.
 */
static void run_checks_on_each_clock(const struct history *h, size_t w, const struct finals *finals,
				     bool settled, json_t *out)
{
	_cleanup_free_ struct history_host *hosts = xcalloc(h->n_hosts + 1, sizeof(*hosts));
	struct history view = *h;
	size_t checked = 0;

	view.hosts = hosts;
	run_checks(h, w, finals, settled, out);
	for (size_t own = 0; own < h->n_hosts && !any_failed(out) && checked < WHOLE_MAX; own++) {
		json_auto_t *results = json_array();

		if (!h->hosts[own].error_ns || !has_ops_on(h, w, own))
			continue;
		for (size_t i = 0; i < h->n_hosts; i++) {
			hosts[i] = h->hosts[i];
			hosts[i].error_ns =
				i == own ? 0 : hosts[i].error_ns + h->hosts[own].error_ns;
		}
		checked += h->n_ops;
		run_checks(&view, w, finals, settled, results);
		if (any_failed(results)) {
			json_array_clear(out);
			json_array_extend(out, results);
		}
	}
}

/* Returns why a violation in the final reads would be no proof, or NULL. */
static const char *why_final_unknown(const struct finals *f, enum checker checker)
{
	if (f->overlapped)
		return "a node read the queue while another one used it, so the final read may lack messages";
	if (f->changing || (f->unsettled && checker != CHECKER_SET))
		return "the system had not settled when the final reads ended; `settle` sets how long to wait";
	if (checker == CHECKER_SET && !finals__prove_loss(f))
		return finals__why_loss_unknown(f);
	return NULL;
}

/* Returns whether the check would fail if the reads that may have been truncated were complete. */
static bool fails_if_complete(const struct checks *c, const struct finals *f, bool settled)
{
	json_auto_t *results = json_array();
	struct history view = *c->h;
	struct history_op o;
	bool any = false;

	for (size_t i = 0; c->by_patterns && !any && i < c->n_attempts; i++)
		any = read_op(c, i, &o) && o.unframed && o.outcome == OP_UNKNOWN;
	if (!any)
		return false;
	view.n_faults = 0;
	run_checks(&view, c->workload, f, settled, results);
	return any_failed(results);
}

/*
 * A message that was popped twice needs no final read, so a guard can act on it. Returns whether the
 * queue of workload @w has one, and then adds that result to @out.
 */
static bool add_duplicate_pops(const struct history *h, size_t w, json_t *out)
{
	_cleanup_(cleanup_checks) struct checks c = checks__init(h, w, NULL);
	json_auto_t *results = json_array();
	json_t *result;

	if (c.n_attempts > WHOLE_MAX)
		return false;
	collect(&c, CHECKER_QUEUE);
	drop_empty_pops(&c, &(struct windows){&(struct window){-HISTORY_T_MAX, HISTORY_T_MAX}, 1});
	run_checker(&c, CHECKER_QUEUE, "", h->workloads[w].check, results);
	result = json_array_get(results, 0);
	if (!any_failed(results) || strcmp(json__text(result, "anomaly", ""), "duplicate") != 0)
		return false;
	/* The final read may show more. */
	json_object_set_new(result, "stopped_early", json_true());
	json_array_append(out, result);
	return true;
}

static void check_workload(const struct history *h, size_t w, const struct claims *claims,
			   json_t *out)
{
	static const char no_final[] = "there was no final read";
	const enum checker checker = checker_of(&h->workloads[w]);
	const bool registers = checker == CHECKER_REGISTER || checker == CHECKER_CAS;
	const bool lists =
		checker == CHECKER_SET || checker == CHECKER_QUEUE || checker == CHECKER_FIFO;
	_cleanup_(finals__free) struct finals f = {0};
	const struct checks c = checks__init(h, w, NULL);
	json_auto_t *results = json_array();
	const char *why_unknown,
		*untested = checker == CHECKER_SESSION ? why_session_unknown(&c) : NULL;

	if (checker == CHECKER_COUNT)
		return;
	if (untested != too_long && any_invalid_value(&c))
		untested =
			"a read returned a value that no client can have written; it counts in `requests.wrong`";
	else if (checker == CHECKER_BANK && count_if_all_failed(&c, VERB_TRANSFER) >= 0)
		untested = "no transfer succeeded";
	else if (checker == CHECKER_BANK && no_read_found_accounts(&c))
		untested =
			c.by_patterns
				? "no read of the clients found any account; does `value` match the response?"
				: "no read of the clients found any account";
	else if (checker == CHECKER_BANK && !transfers_overlap(&c))
		untested =
			"no two transfers overlapped, so isolation was not tested; use `mode: closed` with several `clients` and a short `think`";
	else if (checker == CHECKER_LOCK && has_single_contender(&c))
		untested =
			"only one client tried to get the lock, so mutual exclusion was not tested; use several `clients`";
	else if (lists && checker != CHECKER_SET && count_if_all_failed(&c, VERB_POP) > 0)
		untested = "no pop succeeded";
	else if (!untested && all_writes_failed(&c))
		untested = "no write was acknowledged";
	if (untested == too_long)
		return add_result(&c, "", h->workloads[w].check, "unknown", NULL, too_long, out);
	finals__compute(h, w, claims, &f);
	if (lists && !f.responded && checker != CHECKER_SET && add_duplicate_pops(h, w, out))
		return;
	if (lists && !f.responded)
		return add_result(&c, "", h->workloads[w].check, "unknown", NULL, no_final, out);
	run_checks_on_each_clock(h, w, &f, true, results);
	why_unknown = any_failed(results) ? why_final_unknown(&f, checker) : NULL;
	if (!untested && !any_failed(results) &&
	    fails_if_complete(&c, &f, !why_final_unknown(&f, checker)))
		untested =
			"a read shows a violation, but a server may have died in the middle of that response, which has no length";
	if (why_unknown) {
		json_array_clear(results);
		run_checks_on_each_clock(h, w, &f, false, results);
	} else if (f.attempted && !f.responded) {
		why_unknown = no_final;
	}
	if (why_unknown) {
		withdraw_pass(json_array_get(results, 0), why_unknown);
		if (registers)
			add_result(&c, "-final", "agree", "unknown", NULL, why_unknown, results);
	} else if (f.unresponsive && f.attempted && !lists) {
		withdraw_pass(json_array_get(results, registers), f.no_response);
	}
	if (untested)
		withdraw_pass(json_array_get(results, 0), untested);
	json_array_extend(out, results);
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
	_cleanup_(finals__free) struct finals finals = {0};
	_cleanup_(cleanup_checks) struct checks c = checks__init(h, w, &finals);
	enum checker checker = checker_of(&h->workloads[w]);
	_cleanup_(timing__free) struct timing timing = {0};
	struct claims *claims;

	timing__compute(h, &timing);
	claims__compute(h, &timing, &claims);
	c.all = true;
	finals__compute(h, w, claims, &finals);
	collect(&c, checker);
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

// SPDX-License-Identifier: GPL-2.0-only
/*
 * describe.c: describes a violation from its witness. Common anomalies have a sentence of their
 * own; for all others, the operations are listed.
 */
#include "judge/check/describe.h"
#include "judge/check/checkers/ops.h"
#include "lib/clock.h"
#include "lib/text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

struct description {
	struct text *out;
	enum checker c;
	const struct check_op *ops; /* of the key */
	size_t n;
	const size_t *witness; /* by invocation */
	size_t n_witness;
	const struct check_names *names;
	const char **anomaly;
};

#define LISTED_MAX 8 /* further operations are only counted */

/* ---- formatting ---- */

static void put_client(const struct description *t, const struct check_op *o)
{
	if (t->names && t->names->process)
		text__add(t->out, "%s", t->names->process(t->names->ctx, o->process));
	else
		text__add(t->out, "c%d", o->process);
}

static void put_key(const struct description *t, const struct check_op *o)
{
	if (t->names && t->names->key)
		text__add(t->out, "%s", t->names->key(t->names->ctx, o->key));
	else
		text__add(t->out, "key %u", o->key);
}

static void put_value(const struct description *t, int64_t v)
{
	const char *name = t->names && t->names->value ? t->names->value(t->names->ctx, v) : NULL;

	if (name)
		text__add(t->out, "%s", name);
	else if (v == CHECK_NIL)
		text__add(t->out, "nothing");
	else
		text__add(t->out, "%" PRId64, v);
}

static void put_op(const struct description *t, const struct check_op *o);

/*
 * Appends to the sentence. For an operation, @fmt may have %c (its client), %k (its key), %t (its
 * time) and %o (all of it); for a number, %v (as a value), %d (as is) and %s (in seconds).
 */
static void put(const struct description *t, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	for (const char *mark; (mark = strchr(fmt, '%')); fmt = mark + 2) {
		const struct check_op *o =
			strchr("ckto", mark[1]) ? va_arg(ap, const void *) : NULL;
		int64_t n = o ? 0 : va_arg(ap, int64_t);

		text__put(t->out, fmt, (size_t)(mark - fmt));
		if (mark[1] == 'c')
			put_client(t, o);
		else if (mark[1] == 'k')
			put_key(t, o);
		else if (mark[1] == 'o')
			put_op(t, o);
		else if (mark[1] == 'v')
			put_value(t, n);
		else if (mark[1] == 'd')
			text__add(t->out, "%" PRId64, n);
		else if (mark[1] == 's')
			text__add(t->out, "%.3f s", (double)n / NS_PER_S);
		else
			put(t, "%s", o->complete_ns == T_INF ? o->invoke_ns : o->complete_ns);
	}
	va_end(ap);
	text__add(t->out, "%s", fmt);
}

static void put_op(const struct description *t, const struct check_op *o)
{
	static const char *const templates[] = {
		[CHECK_READ] = "%c read %v",
		[CHECK_WRITE] = "%c wrote %v",
		[CHECK_PUSH] = "%c pushed %v",
		[CHECK_POP] = "%c popped %v",
		[CHECK_ACQUIRE] = "%c acquired it (%d)",
		[CHECK_RELEASE] = "%c released it (%d)",
		[CHECK_EXPIRE] = "%c's lease (%d) expired",
	};

	if (o->kind == CHECK_CAS)
		put(t, "%c changed %v to %v", o, o->arg, o->value);
	else if (o->kind == CHECK_CAS_MISMATCH)
		put(t, "%c's compare-and-set found a value other than %v", o, o->arg);
	else if (o->kind == CHECK_ADD)
		put(t, "%c added %v", o, t->c == CHECKER_COUNTER ? o->arg : o->value);
	else if (o->kind == CHECK_CONTAINS)
		put(t, o->arg ? "%c found %v" : "%c did not find %v", o, o->value);
	else
		put(t, templates[o->kind], o, o->value);
	if (o->kind == CHECK_ADD && t->c == CHECKER_COUNTER && o->value != CHECK_NIL)
		put(t, " and got the total %d", o->value);
	put(t, o->complete_ns == T_INF ? " at %t (no response)" : " at %t", o);
}

static const struct check_op *nth(const struct description *t, size_t i)
{
	return &t->ops[t->witness[i]];
}

/* Returns the operation of @kind in the witness that completed last, or NULL. */
static const struct check_op *last_of(const struct description *t, enum check_kind kind)
{
	const struct check_op *last = NULL;

	for (size_t i = 0; i < t->n_witness; i++) {
		const struct check_op *o = nth(t, i);

		if (o->kind == kind && o->complete_ns != T_INF &&
		    (!last || o->complete_ns > last->complete_ns))
			last = o;
	}
	return last;
}

static bool sets(const struct check_op *o, int64_t v)
{
	return (o->kind == CHECK_WRITE || o->kind == CHECK_CAS || o->kind == CHECK_PUSH ||
		o->kind == CHECK_ADD) &&
	       o->value == v;
}

/* Returns the first operation that set the value @v, or NULL. */
static const struct check_op *first_write(const struct description *t, int64_t v)
{
	const struct check_op *first = NULL;

	for (size_t i = 0; i < t->n; i++)
		if (sets(&t->ops[i], v) && (!first || t->ops[i].invoke_ns < first->invoke_ns))
			first = &t->ops[i];
	return first;
}

static void read_returned(const struct description *t, const struct check_op *r)
{
	put(t, "read of %k by %c at %t returned %v", r, r, r, r->value);
}

/* ---- register, cas ---- */

/* Returns an acknowledged write, or else a read, that precedes @r and has a different value. */
static const struct check_op *known_before(const struct description *t, const struct check_op *r)
{
	const struct check_op *best = NULL;

	for (size_t i = 0; i < t->n_witness; i++) {
		const struct check_op *o = nth(t, i);

		if (o->value == r->value || !op__before(o, r))
			continue;
		if (!best || (best->kind == CHECK_READ && o->kind != CHECK_READ) ||
		    (best->kind == o->kind && o->complete_ns > best->complete_ns))
			best = o;
	}
	return best;
}

/* Returns whether all operations that set @v completed before @o was invoked. */
static bool all_before(const struct description *t, int64_t v, const struct check_op *o)
{
	for (size_t i = 0; i < t->n; i++)
		if (sets(&t->ops[i], v) && !op__before(&t->ops[i], o))
			return false;
	return true;
}

static bool double_cas(const struct description *t)
{
	const struct check_op *a = NULL;

	for (size_t i = 0; i < t->n_witness; i++) {
		const struct check_op *b = nth(t, i);

		if (b->kind != CHECK_CAS || b->complete_ns == T_INF)
			continue;
		if (!a || a->arg != b->arg) {
			a = b;
			continue;
		}
		put(t,
		    "two compare-and-sets of %k from %v succeeded, although it had this value only once: %o, %o",
		    a, a->arg, a, b);
		return true;
	}
	return false;
}

static bool unwritten(const struct description *t, const struct check_op *r)
{
	const struct check_op *write = first_write(t, r->value);

	if (r->value == CHECK_NIL || (write && !op__before(r, write)))
		return false;
	read_returned(t, r);
	if (write)
		put(t, ", which was not written before %s", write->invoke_ns);
	else
		put(t, ", which was never written to it, or whose write failed");
	return true;
}

/* Returns whether an operation may have set the value of the read @r between @o and it. */
static bool may_be_set_between(const struct description *t, const struct check_op *o,
			       const struct check_op *r)
{
	for (size_t i = 0; i < t->n; i++)
		if (sets(&t->ops[i], r->value) && !op__before(&t->ops[i], o) &&
		    !op__before(r, &t->ops[i]))
			return true;
	return false;
}

static bool stale(const struct description *t)
{
	const struct check_op *r = last_of(t, CHECK_READ), *other;

	if (!r)
		return false;
	if (unwritten(t, r))
		return true;
	other = known_before(t, r);
	if (!other || may_be_set_between(t, other, r))
		return false;
	read_returned(t, r);
	if (other->kind == CHECK_READ)
		put(t, ", but %v had been read by %c at %t", other->value, other, other);
	else
		put(t, ", but %v had been acknowledged at %t", other->value, other);
	if (r->value != CHECK_NIL)
		put(t,
		    all_before(t, r->value, other) ? " and nothing wrote %v after it"
						   : " and nothing wrote %v again in between",
		    r->value);
	return true;
}

/* ---- session ---- */

static bool describe_session(const struct description *t)
{
	const struct check_op *r = last_of(t, CHECK_READ), *seen = NULL;

	if (!r)
		return false;
	if (unwritten(t, r))
		return true;
	for (size_t i = 0; i < t->n_witness && nth(t, i) != r; i++) {
		const struct check_op *o = nth(t, i);

		if (o->process == r->process && o->value != r->value && o->complete_ns != T_INF)
			seen = o;
	}
	if (!seen)
		return false;
	read_returned(t, r);
	put(t,
	    seen->kind == CHECK_WRITE
		    ? ", but its own newer write of %v had been acknowledged at %t (read your writes)"
		    : ", but it had read the newer value %v at %t (monotonic reads)",
	    seen->value, seen);
	return true;
}

/* ---- counter ---- */

/* Two operations returned the value of the counter, and the second value is too low. */
static bool decreased(const struct description *t)
{
	const struct check_op *a = nth(t, 0), *b;

	if (t->n_witness != 2)
		return false;
	b = nth(t, 1);
	if (!op__before(a, b) || a->value == CHECK_NIL || b->value == CHECK_NIL)
		return false;
	*t->anomaly = "too low";
	put(t,
	    a->value == b->value ? "%k did not increase: %o, then %o" : "%k decreased: %o, then %o",
	    a, a, b);
	return true;
}

/*
 * One read does not match the number of adds: it is below the number that were acknowledged before
 * it, or above the number that had been invoked (so an add took effect several times).
 */
static bool miscounted(const struct description *t)
{
	const struct check_op *r = NULL;
	int64_t adds = 0, before = 0, invoked = 0;

	for (size_t i = 0; i < t->n_witness; i++) {
		const struct check_op *o = nth(t, i);

		adds += o->kind == CHECK_ADD;
		if (o->kind == CHECK_READ && r)
			return false;
		r = o->kind == CHECK_READ ? o : r;
	}
	if (!r)
		return false;
	for (size_t i = 0; i < t->n; i++) {
		before += t->ops[i].kind == CHECK_ADD && op__before(&t->ops[i], r);
		invoked += t->ops[i].kind == CHECK_ADD && !op__before(r, &t->ops[i]);
	}
	if (before > r->value && adds) {
		*t->anomaly = "too low";
		read_returned(t, r);
		put(t,
		    before == 1 ? ", but %d add had been acknowledged before it was invoked"
				: ", but %d adds had been acknowledged before it was invoked",
		    before);
		return true;
	}
	if (r->value == CHECK_NIL || r->value <= invoked)
		return false;
	*t->anomaly = "too high";
	read_returned(t, r);
	put(t,
	    invoked == 1 ? ", but only %d add had been invoked when it completed"
			 : ", but only %d adds had been invoked when it completed",
	    invoked);
	return true;
}

/* The first violation does not show how large the loss is, but the last read does. */
static void add_missing_at_end(const struct description *t)
{
	const struct check_op *r = NULL;
	int64_t missing;

	for (const struct check_op *o = t->ops; o < t->ops + t->n; o++)
		if (o->kind == CHECK_READ && o->complete_ns != T_INF &&
		    (!r || o->invoke_ns > r->invoke_ns))
			r = o;
	if (!r || r == last_of(t, CHECK_READ))
		return;
	missing = r->value == CHECK_NIL ? 0 : -r->value;
	for (const struct check_op *o = t->ops; o < t->ops + t->n; o++) {
		if (o->kind == CHECK_ADD && o->arg != 1)
			return;
		missing += o->kind == CHECK_ADD && op__before(o, r);
	}
	if (missing > 0)
		put(t, "; %o, which lacks at least %d of the acknowledged adds", r, missing);
}

/* ---- queue ---- */

static bool describe_queue(const struct description *t)
{
	const struct check_op *pushes[2] = {NULL}, *pops[2] = {NULL}, *empty = NULL, *o;
	size_t n_pushes = 0, n_pops = 0;

	for (size_t i = 0; i < t->n_witness; i++) {
		o = nth(t, i);
		if (o->complete_ns == T_INF)
			return false;
		if (o->kind == CHECK_PUSH && n_pushes++ < 2)
			pushes[n_pushes - 1] = o;
		else if (o->kind == CHECK_POP && o->value == CHECK_NIL)
			empty = o;
		else if (o->kind == CHECK_POP && n_pops++ < 2)
			pops[n_pops - 1] = o;
	}
	if (n_pops == 2 && !n_pushes && pops[0]->value == pops[1]->value) {
		*t->anomaly = "duplicate";
		put(t, "%v was popped twice: %o, %o", pops[0]->value, pops[0], pops[1]);
	} else if (n_pops == 1 && n_pushes <= 1 && !empty) {
		*t->anomaly = "unexpected";
		put(t,
		    n_pushes ? "%o, before it was pushed"
			     : "%o, which was never pushed, or whose push had failed",
		    pops[0]);
	} else if (n_pushes == 1 && !n_pops && empty) {
		*t->anomaly = "lost";
		put(t, "%v was lost: %o, it was never popped, and %o", pushes[0]->value, pushes[0],
		    empty);
	} else if (n_pushes == 1 && n_pops == 1 && empty) {
		*t->anomaly = "wrongly empty";
		put(t, "%o, though %v was in the queue: %o, %o", empty, pushes[0]->value, pushes[0],
		    pops[0]);
	} else if (n_pushes == 2 && n_pops == 2 && !empty) {
		*t->anomaly = "out of order";
		put(t, "out of order: %o and %o, but %o, and %o", pushes[0], pushes[1], pops[0],
		    pops[1]);
	} else if (n_pushes == 2 && n_pops && !empty) {
		*t->anomaly = "lost";
		put(t, "out of order: %o and %o, but %o, and %v was never popped", pushes[0],
		    pushes[1], pops[0], pushes[0]->value);
	}
	return *t->anomaly;
}

/* ---- set, lock, tokens and final reads ---- */

static bool describe_set(const struct description *t)
{
	const struct check_op *r = last_of(t, CHECK_CONTAINS), *add = last_of(t, CHECK_ADD);

	if (!r)
		return false;
	put(t, "%o in %k", r, r);
	if (!r->arg && add)
		put(t, ", but its add had been acknowledged at %t", add);
	else if (!r->arg)
		put(t, ", but it had been found before: %o", nth(t, 0));
	else
		put(t, t->n_witness > 1 ? ", before it was added" : ", which was never added");
	return true;
}

/* Only the release of a second holder is known, and it happened while the first held the lock. */
static bool released_meanwhile(const struct description *t, const struct check_op *acquire)
{
	const struct check_op *own = NULL, *other = NULL;

	for (size_t i = 0; i < t->n_witness; i++) {
		const struct check_op *o = nth(t, i);

		if (o->kind != CHECK_RELEASE && o->kind != CHECK_EXPIRE)
			continue;
		if (o->value == acquire->value)
			own = o;
		else
			other = o;
	}
	if (!own || !other || other->kind != CHECK_RELEASE || other->complete_ns == T_INF)
		return false;
	put(t, "two clients held %k at the same time: %o, while %c had it (%d) from %s to %s",
	    acquire, other, acquire, acquire->value, acquire->complete_ns, own->invoke_ns);
	return true;
}

static bool describe_lock(const struct description *t)
{
	const struct check_op *a = NULL, *b = last_of(t, CHECK_ACQUIRE);

	if (!b)
		return false;
	for (size_t i = 0; i < t->n_witness; i++)
		if (nth(t, i)->kind == CHECK_ACQUIRE && nth(t, i) != b)
			a = nth(t, i);
	if (!a)
		return released_meanwhile(t, b);
	put(t,
	    a->process == b->process
		    ? "%k was granted again while it was held (a reentrant lock needs ${value} as its owner): %o and %o"
		    : "two clients held %k at the same time: %o and %o",
	    a, a, b);
	for (size_t i = 0; i < t->n_witness; i++) {
		const struct check_op *o = nth(t, i);

		if ((o->kind != CHECK_RELEASE && o->kind != CHECK_EXPIRE) || o->value != a->value)
			continue;
		put(t,
		    o->kind == CHECK_RELEASE ? ", but the first was not released before %s"
					     : ", but the first did not expire before %s",
		    o->invoke_ns);
		return true;
	}
	put(t, ", and the first was not released");
	return true;
}

static bool describe_tokens(const struct description *t)
{
	const struct check_op *a, *b;
	bool swapped;

	if (t->n_witness != 2)
		return false;
	/* The lower token may have been invoked first. Of equal ones, the later is wrong. */
	swapped = nth(t, 0)->value == nth(t, 1)->value
			  ? nth(t, 0)->complete_ns > nth(t, 1)->complete_ns
			  : nth(t, 0)->value < nth(t, 1)->value;
	a = nth(t, swapped);
	b = nth(t, !swapped);
	put(t,
	    t->c == CHECKER_FENCE
		    ? "token %d was accepted from %c at %t after %d had been accepted from %c at %t"
		    : "token %d was granted to %c at %t after %d had been granted to %c at %t",
	    b->value, b, b, a->value, a, a);
	return true;
}

static bool describe_bank(const struct description *t)
{
	const struct check_op *r = nth(t, 0);

	if (r->value == CHECK_NIL)
		put(t, "an account of %k had no balance in a read at %t by %c", r, r, r);
	else
		put(t, "the accounts of %k had a total of %d, not %d, in a read at %t by %c", r,
		    r->value, r->arg, r, r);
	return true;
}

static bool describe_lease(const struct description *t)
{
	const struct check_op *granted = last_of(t, CHECK_ACQUIRE),
			      *refused = last_of(t, CHECK_EXPIRE);

	if (!granted || !refused)
		return false;
	put(t,
	    "%c lost %k: its renewal or release was refused at %t, but its lease of %s had been granted or renewed at %t",
	    refused, refused, refused, granted->arg, granted);
	return true;
}

static bool describe_readers(const struct description *t)
{
	if (t->n_witness != 2)
		return false;
	put(t, "%k has different values in the final reads: %o, %o", nth(t, 0), nth(t, 0),
	    nth(t, 1));
	return true;
}

static bool describe_cas(const struct description *t)
{
	return double_cas(t) || stale(t);
}

static bool describe_counter(const struct description *t)
{
	if (!miscounted(t) && !decreased(t))
		return false;
	add_missing_at_end(t);
	return true;
}

/* Each describes a common anomaly, or returns false without writing anything. */
static bool (*const describers[CHECKER_COUNT])(const struct description *t) = {
	[CHECKER_REGISTER] = stale,	      [CHECKER_CAS] = describe_cas,
	[CHECKER_COUNTER] = describe_counter, [CHECKER_QUEUE] = describe_queue,
	[CHECKER_FIFO] = describe_queue,      [CHECKER_SET] = describe_set,
	[CHECKER_LOCK] = describe_lock,	      [CHECKER_TOKEN] = describe_tokens,
	[CHECKER_FENCE] = describe_tokens,    [CHECKER_AGREE] = describe_readers,
	[CHECKER_SESSION] = describe_session, [CHECKER_BANK] = describe_bank,
	[CHECKER_LEASE] = describe_lease,
};

/* ---- the sentence ---- */

static void list_ops(const struct description *t)
{
	const size_t listed = t->n_witness <= LISTED_MAX ? t->n_witness : LISTED_MAX - 1;

	put(t, "no linearization explains the operations on %k: ", nth(t, 0));
	for (size_t i = 0; i < listed; i++)
		put(t, i ? ", %o" : "%o", nth(t, i));
	/* The last operation is usually the one that contradicts the others. */
	if (listed < t->n_witness)
		put(t, ", %d more, and %o", t->n_witness - listed - 1, nth(t, t->n_witness - 1));
}

void describe__violation(enum checker c, const struct check_op *ops, size_t n,
			 const size_t *witness, size_t n_witness, const struct check_names *names,
			 struct check_result *ret)
{
	struct text text = {0};
	const struct description t = {&text, c, ops, n, witness, n_witness, names, &ret->anomaly};

	if (n_witness && !describers[c](&t))
		list_ops(&t);
	ret->message = text__take(&text);
}

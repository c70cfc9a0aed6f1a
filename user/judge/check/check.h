/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * check.h: decides whether a recorded history of operations is possible for an object: a register,
 * a queue, a lock ... Pure: no clock, no files.
 *
 * Operation A is before B if A completed before B was invoked. All other pairs, also those with
 * equal times, may have taken effect in either order. A history is linearizable if its operations
 * can be put in one order that keeps "before" and in which every answer is the one that the object
 * gives (Herlihy and Wing 1990). A failed operation did not happen. An operation with an unknown
 * outcome took effect at any time after its invocation, or never.
 *
 * Each key is an object. A history is linearizable if it is linearizable for each key (locality),
 * so each key is checked alone.
 *
 *  register  zones (Gibbons and Korach 1997), O(n log n); if a value was written twice: as cas
 *  cas       search of configurations, memoised (Wing and Gong 1993; Lowe 2017: just-in-time
 *            linearization); exponential in the number of concurrent operations, so it has limits
 *  lock      as cas; the state is NIL (free), or the value of the acquire that holds the lock
 *  counter   adds of 1: convex bipartite matching (counter.c), O(n log n); other amounts: as cas
 *  queue     each popped value was pushed, and is popped once; a pop finds nothing only if the
 *            queue can have been empty. O(n log n)
 *  fifo      a queue that keeps the order (Henzinger, Sezgin and Vafeiadis 2013). O(n log n)
 *  set       values are only added; a read asks for one value. O(n log n)
 *  token     tokens that a lock gave out: each greater than all that were given before. O(n log n)
 *  fence     tokens that a resource accepted: none lower than one accepted before. If the resource
 *            reports the order in which it accepted them, this order counts. O(n log n)
 *  agree     after all operations have ended, all readers of a key see the same. O(n log n)
 *
 * If a client got no answer and sent a value again, the value may have taken effect several times.
 * A refused compare-and-set counts only if it completed before the first write without an answer
 * was sent: later, the value may be one that nobody saw.
 *
 * queue and fifo: a pop with an unknown outcome may have taken any value. If there is such a pop,
 * the checker may miss a pop that wrongly found nothing. But every violation that it reports is
 * one.
 *
 * Memory: 40 bytes for each operation of the history. For each operation of the largest key, 110
 * bytes for the decision, and 200 for a witness. The search also needs three sets of up to
 * CHECK_CONFIGS configurations, of at most 96 bytes each.
 */
#ifndef CHAOS_CHECK_H
#define CHAOS_CHECK_H

#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CHECK_NIL INT64_MIN /* no value: the key does not exist, the queue was empty */
#define CHECK_T_MAX 1000000000000000000LL /* times are within +-31 years */

enum checker {
	CHECKER_REGISTER,
	CHECKER_CAS,
	CHECKER_LOCK,
	CHECKER_COUNTER,
	CHECKER_QUEUE,
	CHECKER_FIFO,
	CHECKER_SET,
	CHECKER_TOKEN,
	CHECKER_FENCE,
	CHECKER_AGREE,
	CHECKER_COUNT
};
const char *checker__name(enum checker c);

enum check_kind {
	CHECK_READ, /* value: what was read, NIL if nothing was there */
	/* value; of a fence, the token. arg: its place among the accepted, from 1; 0: not known */
	CHECK_WRITE,
	CHECK_CAS, /* changed arg, which may be NIL, to value */
	CHECK_ADD, /* set: value. counter: arg was added; value: the new total, NIL if not told */
	CHECK_CONTAINS,	    /* value; arg: 1 it was there, 0 it was not */
	CHECK_PUSH,	    /* value */
	CHECK_POP,	    /* value; NIL: it was empty, or with an unknown outcome: any value */
	CHECK_ACQUIRE,	    /* value: unique for this hold; or the token */
	CHECK_RELEASE,	    /* value: the hold that it ended */
	CHECK_EXPIRE,	    /* value: the hold; ends it unless it has ended already */
	CHECK_CAS_MISMATCH, /* a refused compare-and-set: the value was not arg, which may be NIL */
};

enum check_outcome { CHECK_OK, CHECK_FAIL, CHECK_UNKNOWN };

struct check_op {
	int64_t invoke_ns, complete_ns; /* invoke <= complete, also where the outcome is unknown */
	int64_t value, arg;
	int32_t process;
	uint32_t key : 24; /* < CHECK_KEYS */
	uint32_t kind : 4, outcome : 4;
};
#define CHECK_KEYS (1u << 24)
_Static_assert(sizeof(struct check_op) == 40, "check_op");

/* The value that the operation found: a compare-and-set replaced it. */
static inline int64_t check_op__found(const struct check_op *o)
{
	return o->kind == CHECK_CAS ? o->arg : o->value;
}

/*
 * Beyond these limits, the result is CHECK_INCONCLUSIVE. 0: the default, some seconds for one key.
 */
#define CHECK_CONFIGS 200000ULL /* configurations held at one time */
#define CHECK_STEPS 20000000ULL /* configurations looked at for one key */
#define CHECK_STEPS_EACH 100	/* and for each of its operations */
struct check_limits {
	uint64_t configs, steps;
};

enum check_verdict {
	CHECK_PASS, /* linearizable; for token, fence, agree: holds */
	CHECK_VIOLATION,
	CHECK_INCONCLUSIVE, /* the search was given up */
};
const char *check_verdict__name(enum check_verdict v);

/* Functions that name things in sentences. Each may be NULL: then the default is used. */
struct check_names {
	const char *(*process)(const void *ctx, int32_t process); /* else "c7" */
	const char *(*key)(const void *ctx, uint32_t key);	  /* else "key 7" */
	const char *(*value)(const void *ctx, int64_t value);	  /* or NULL: a number */
	const void *ctx;
};

struct check_result {
	enum check_verdict verdict;
	int64_t violations; /* number found; a search stops at the first one of a key */
	size_t keys;	    /* number of keys with operations */
	size_t keys_bad, keys_open;
	const char *reason; /* why it is open, or NULL; static */
	int64_t decided_ns; /* if it is open: all keys were decided until then */
	/*
	 * The violation that completed first: the operations that prove it, as indexes into the
	 * history, sorted by invocation. Nothing that the other operations did can explain them
	 * (relax.c). @whole: none of them can be left out; false: the search for a smaller proof
	 * ended at its limit.
	 */
	size_t *witness;
	size_t n_witness;
	bool whole;
	char *words; /* a sentence without its full stop */
};

/*
 * Check @ops. 0, or with @err set: -EINVAL for an invalid operation (it completes before it is
 * invoked, @c does not have its kind, or it has no value but needs one).
 */
int check__history(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *limits, const struct check_names *names,
		   struct check_result *ret, struct error *err);
void check_result__free(struct check_result *r);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * check.h: decides whether a recorded history of operations is valid for an object such as a
 * register, a queue or a lock. Pure: it reads no clock and no files.
 *
 * Operation A precedes B if A completed before B was invoked. All other pairs, including those with
 * equal times, are concurrent. A history is linearizable if its operations can be put in a total
 * order that respects precedence and in which every response is the one that the object would give
 * (Herlihy and Wing 1990). A failed operation did not take effect. An indeterminate operation, one
 * with an unknown outcome, took effect at any time after its invocation, or never.
 *
 * Each key is a separate object. A history is linearizable if it is linearizable for each key
 * (locality), so the keys are checked independently.
 *
 *  register  zones (Gibbons and Korach 1997), O(n log n); like cas if a value was written twice
 *  cas       memoized search over configurations (Wing and Gong 1993; Lowe 2017: just-in-time
 *            linearization); exponential in the number of concurrent operations, so it is bounded
 *  lock      like cas; the state is NIL (free), or the value of the acquire that holds the lock
 *  counter   increments of 1: convex bipartite matching, O(n log n); other amounts: like cas
 *  queue     each popped value was pushed, and is popped once; a pop returns nothing only if the
 *            queue can have been empty. O(n log n)
 *  fifo      a queue that preserves order (Henzinger, Sezgin and Vafeiadis 2013). O(n log n)
 *  set       a grow-only set; a read tests for one value. O(n log n)
 *  session   weaker than linearizable: no process reads a value that is older than one that it
 *            has written or read. O(n log n)
 *  bank      each read (value: the total of all accounts) has the right total (arg). O(n)
 *  token     each token that a lock grants is greater than all earlier ones. O(n log n)
 *  fence     a resource accepts no token lower than one that it accepted before. If it reports
 *            the order in which it accepted them, that order is used. O(n log n)
 *  lease     a renewal is not refused (an expire that completed) within the lease (arg) of the
 *            last acquire or renewal (an acquire). O(n log n)
 *  agree     after all operations have completed, all readers of a key see the same. O(n log n)
 *
 * If a client got no response and retried a value, the value may have taken effect several times. A
 * refused compare-and-set counts only if it completed before the first indeterminate write was
 * invoked, because after that the register may hold a value that nobody observed.
 *
 * For queue and fifo, an indeterminate pop may have removed any value. With such a pop in the
 * history, the checker may miss a pop that wrongly returned nothing, but it never reports a false
 * violation.
 *
 * Memory: 40 bytes for each operation of the history. For each operation of the largest key, 110
 * bytes for the decision, and 200 for a witness. The search also needs three sets of up to
 * CHECK_CONFIGS configurations, of at most 96 bytes each.
 */
#ifndef CHAOS_CHECK_H
#define CHAOS_CHECK_H

#include "lib/error.h"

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
	CHECKER_SESSION,
	CHECKER_BANK,
	CHECKER_TOKEN,
	CHECKER_FENCE,
	CHECKER_LEASE,
	CHECKER_AGREE,
	CHECKER_COUNT
};
const char *checker__name(enum checker c);

enum check_kind {
	CHECK_READ, /* value: what was read, NIL if nothing was there */
	/*
	 * value: what was written, or a fencing token; arg: the token's rank from 1, or 0 if
	 * unknown
	 */
	CHECK_WRITE,
	CHECK_CAS,	/* changed arg, which may be NIL, to value */
	CHECK_ADD,	/* set: value. counter: arg was added; value is the new total, or NIL */
	CHECK_CONTAINS, /* value; arg: 1 if it was present, 0 if not */
	CHECK_PUSH,	/* value */
	CHECK_POP,	/* value; NIL: the queue was empty or, if indeterminate, any value */
	CHECK_ACQUIRE,	/* value: the unique id of this acquisition, or the token */
	CHECK_RELEASE,	/* value: the acquisition that it ended */
	CHECK_EXPIRE,	/* value: the acquisition, which it ends unless that has already ended */
	CHECK_CAS_MISMATCH, /* a refused compare-and-set: the value was not arg, which may be NIL */
};

enum check_outcome { CHECK_OK, CHECK_FAIL, CHECK_UNKNOWN };

struct check_op {
	int64_t invoke_ns, complete_ns; /* invoke <= complete, even if the outcome is unknown */
	int64_t value, arg;
	int32_t process;
	uint32_t key : 24; /* < CHECK_KEYS */
	uint32_t kind : 4, outcome : 4;
};
#define CHECK_KEYS (1u << 24)
static_assert(sizeof(struct check_op) == 40, "check_op");

/* Returns the value that the operation observed; for a compare-and-set, the one it replaced. */
static inline int64_t check_op__found(const struct check_op *o)
{
	return o->kind == CHECK_CAS ? o->arg : o->value;
}

/*
 * Beyond these limits, the result is CHECK_INCONCLUSIVE. A limit of 0 selects the default, which
 * allows a few seconds for one key.
 */
#define CHECK_CONFIGS 200000ULL /* configurations stored at one time */
#define CHECK_STEPS 20000000ULL /* configurations visited for one key */
#define CHECK_STEPS_EACH 100	/* plus this many for each of its operations */
struct check_limits {
	uint64_t configs, steps;
};

enum check_verdict {
	CHECK_PASS, /* linearizable; or the weaker property of the checker is true */
	CHECK_VIOLATION,
	CHECK_INCONCLUSIVE, /* the checker could not decide */
};
const char *check_verdict__name(enum check_verdict v);

/* Callbacks that name things in messages. Each may be NULL, which selects the default. */
struct check_names {
	const char *(*process)(const void *ctx, int32_t process); /* default: "c7" */
	const char *(*key)(const void *ctx, uint32_t key);	  /* default: "key 7" */
	const char *(*value)(const void *ctx, int64_t value);	  /* default: the number */
	const void *ctx;
};

struct check_result {
	enum check_verdict verdict;
	int64_t violations; /* number found */
	bool at_least;	    /* there may be more: a search stops at the first one of a key */
	size_t keys;	    /* number of keys with operations */
	size_t keys_invalid, keys_inconclusive;
	const char *reason; /* why it is inconclusive, or NULL; static */
	int64_t decided_ns; /* if it is inconclusive: all keys were decided up to this time */
	/*
	 * The witness of the violation that completed first: the operations that prove it, as
	 * indexes into the history, sorted by invocation. No behavior of the other operations can
	 * explain them (relax.c). @minimal is true if none of them can be removed, and false if
	 * shrinking stopped at its limit.
	 */
	size_t *witness;
	size_t n_witness;
	bool minimal;
	char *message; /* describes the violation: a sentence without its full stop */
	/* Its kind, as "duplicate", if the checker finds kinds that have different causes; or NULL. */
	const char *anomaly;
};

/*
 * Checks @ops. Returns 0, or -EINVAL with @err set if an operation is malformed: it completes
 * before it is invoked, @c does not support its kind, or it lacks a required value.
 */
int check__history(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *limits, const struct check_names *names,
		   struct check_result *ret, struct error *err);
void check_result__free(struct check_result *r);

#endif

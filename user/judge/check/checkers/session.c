// SPDX-License-Identifier: GPL-2.0-only
/*
 * session.c: checks two session guarantees of a register, read your writes and monotonic reads
 * (Terry et al., "Session guarantees for weakly consistent replicated data", 1994).
 *
 * A session is the operations of one process. It has seen the values that it read, and those whose
 * writes were acknowledged to it. A read may be arbitrarily stale, but must not return a value that
 * is older than one that its session has seen. A value is older than another if
 *   - it is the initial one, NIL;
 *   - one process wrote both, and its write was acknowledged before the other was invoked; or
 *   - the session has seen it before the other.
 * An indeterminate write may take effect after later writes of its process, so only the last rule
 * orders it. If it was retried, its value may also come back, so that is never too old. Times of
 * different processes order nothing, because neither guarantee relies on them.
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <stdlib.h>

/* A position is an index into sessions.order. */
struct session_op {
	size_t position;
	size_t first;	/* the first operation of its session */
	size_t write;	/* the write of its value, or NO_OP */
	size_t seen_by; /* of a write: the last operation that has seen its value, or NO_OP */
	size_t newest;	/* of the first operation of a writer: the one that saw its newest write */
	bool retried;	/* of a write: it is the first of several attempts */
};

struct sessions {
	const struct check_op *ops;
	size_t *order;	/* by process, then by invocation */
	size_t *writes; /* by value */
	size_t n_writes;
	struct session_op *v; /* by operation */
};

static void cleanup_sessions(struct sessions *s)
{
	free(s->order);
	free(s->writes);
	free(s->v);
}

static ORDER_OPS(by_session, process, invoke_ns, complete_ns);

static size_t find_write(const struct sessions *s, int64_t value)
{
	size_t at = LOWER_BOUND(s->n_writes, i, s->ops[s->writes[i]].value < value);

	return at < s->n_writes && s->ops[s->writes[at]].value == value ? s->writes[at] : NO_OP;
}

static void sessions__init(struct sessions *s, const struct check_op *ops, size_t n)
{
	size_t first = NO_OP;

	s->ops = ops;
	s->order = ops__sorted(ops, n, NULL, by_session, &n);
	s->writes = ops__sorted(ops, n, op__sets_value, ops__by_value, &s->n_writes);
	s->v = xcalloc(n + 1, sizeof(*s->v));
	for (size_t k = 0; k < n; k++) {
		const size_t i = s->order[k];

		if (first == NO_OP || ops[first].process != ops[i].process)
			first = i;
		s->v[i] = (struct session_op){k,     first, find_write(s, ops[i].value),
					      NO_OP, NO_OP, false};
	}
}

static bool same_session(const struct sessions *s, size_t a, size_t b)
{
	return a != NO_OP && s->v[a].first == s->v[b].first;
}

static void report(const struct sessions *s, size_t read, size_t seen, struct key_result *ret)
{
	const size_t write = s->v[read].write;
	const size_t all[] = {read, write, write == NO_OP ? NO_OP : s->v[write].seen_by, seen,
			      seen == NO_OP ? NO_OP : s->v[seen].write};
	size_t core[ARRAY_SIZE(all)], n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(all); i++)
		if (all[i] != NO_OP)
			core[n++] = all[i];
	key_result__add(ret, s->ops[read].complete_ns, core, n);
}

/* Returns whether @read returned a value that was never written, or only later. */
static bool is_unwritten(const struct sessions *s, size_t read)
{
	const size_t write = s->v[read].write;

	if (write == NO_OP)
		return s->ops[read].value != CHECK_NIL;
	return same_session(s, write, read) ? s->v[read].position < s->v[write].position
					    : op__before(&s->ops[read], &s->ops[write]);
}

/*
 * Returns an operation of the session of @read that has seen a newer value, or NO_OP. @last is the
 * last operation of that session that has seen any value, or NO_OP.
 */
static size_t saw_newer(const struct sessions *s, size_t read, size_t last)
{
	const size_t write = s->v[read].write;
	size_t newest;

	if (last == NO_OP || write == NO_OP)
		return last;
	if (s->v[write].retried)
		return NO_OP;
	newest = s->v[s->v[write].first].newest;
	if (s->ops[write].complete_ns != T_INF && same_session(s, newest, read) &&
	    s->v[write].position < s->v[s->v[newest].write].position)
		return newest;
	return same_session(s, s->v[write].seen_by, read) && s->v[last].write != write ? last
										       : NO_OP;
}

static void mark_seen(struct sessions *s, size_t i)
{
	struct session_op *write = &s->v[s->v[i].write];
	size_t *newest = &s->v[write->first].newest;

	write->seen_by = i;
	if (!same_session(s, *newest, i) || s->v[s->v[*newest].write].position < write->position)
		*newest = i;
}

void session__check(const struct check_op *ops, size_t n, struct key_result *ret)
{
	_cleanup_(cleanup_sessions) struct sessions s = {0};
	size_t last = NO_OP;

	sessions__init(&s, ops, n);
	for (size_t k = 1; k < s.n_writes; k++) {
		const struct check_op *o = &ops[s.writes[k]], *before = &ops[s.writes[k - 1]];

		if (o->value != before->value)
			continue;
		if (before->complete_ns == T_INF && before->process == o->process) {
			s.v[s.v[s.writes[k]].write].retried = true;
			continue;
		}
		ret->verdict = CHECK_INCONCLUSIVE;
		ret->reason = "a value was written twice, so a read does not identify its write";
		ret->decided_ns = -CHECK_T_MAX;
		return;
	}
	for (size_t k = 0; k < n; k++) {
		const size_t i = s.order[k];
		const bool reads = ops[i].kind == CHECK_READ;

		if (s.v[i].first == i)
			last = NO_OP;
		if (reads && is_unwritten(&s, i)) {
			report(&s, i, NO_OP, ret);
		} else if (reads && saw_newer(&s, i, last) != NO_OP) {
			report(&s, i, saw_newer(&s, i, last), ret);
		} else if (s.v[i].write != NO_OP && ops[i].complete_ns != T_INF) {
			mark_seen(&s, i);
			last = i;
		}
	}
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * search.c: checks objects for which no faster algorithm is known (Wing and Gong 1993), by
 * just-in-time linearization (Lowe, "Testing for linearizability", 2017). It processes the events
 * in order of time and maintains the set of possible configurations: the state of the object, and
 * which pending operations have taken effect. When an operation completes, it must have taken
 * effect, so each configuration in which it has not is extended by every possible order of pending
 * operations that ends with it. If no configuration is left, the history is not linearizable, and
 * this operation shows it.
 *
 * Four rules prune the set without changing the result:
 *
 *   - a pending read whose value is the state takes effect at once, because it changes nothing; so
 *     does a refused compare-and-set
 *   - an indeterminate operation is ignored if the value that it set was never observed
 *   - if it was observed, the operation took effect directly before the one that observed it
 *   - an indeterminate release counts as done once its acquisition has ended
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/config_set.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

/* ---- preprocessing ---- */

static bool releases(const struct check_op *o)
{
	return o->kind == CHECK_RELEASE || o->kind == CHECK_EXPIRE;
}

static bool observes(const struct check_op *o)
{
	return o->kind == CHECK_READ || o->kind == CHECK_CAS ||
	       (o->kind == CHECK_RELEASE && o->complete_ns != T_INF);
}

static bool is_acquire(const struct check_op *o)
{
	return o->kind == CHECK_ACQUIRE;
}

ORDER_VALUES(by_number, int64_t);

static bool changes(const struct check_op *o)
{
	return o->kind == CHECK_WRITE || o->kind == CHECK_CAS || o->kind == CHECK_ACQUIRE;
}

/* Omits indeterminate operations whose value was never observed. @ret gets the others. */
static size_t prune(enum checker c, const struct check_op *ops, size_t n, size_t *ret)
{
	_cleanup_free_ int64_t *seen = xcalloc(n + 1, sizeof(*seen));
	size_t n_seen = 0, m = 0;

	for (size_t i = 0; i < n; i++)
		if (observes(&ops[i]))
			seen[n_seen++] = check_op__found(&ops[i]);
	qsort(seen, n_seen, sizeof(*seen), by_number);
	for (size_t i = 0; i < n; i++) {
		const struct check_op *o = &ops[i];

		if (c != CHECKER_COUNTER && changes(o) && o->complete_ns == T_INF &&
		    !bsearch(&o->value, seen, n_seen, sizeof(*seen), by_number))
			continue;
		ret[m++] = i;
	}
	return m;
}

/*
 * Finds for each release the index of its acquire. That is NEVER_ACQUIRED if there is none, and
 * NO_OP if there are several or the operation is not a release.
 */
#define NEVER_ACQUIRED (SIZE_MAX - 1)

static void find_acquires(const struct check_op *ops, size_t n_ops, size_t *ret)
{
	_cleanup_free_ size_t *acquires = NULL;
	size_t n;

	acquires = ops__sorted(ops, n_ops, is_acquire, ops__by_value, &n);
	for (size_t i = 0; i < n_ops; i++) {
		size_t lo = LOWER_BOUND(n, k, ops[acquires[k]].value < ops[i].value);

		ret[i] = NO_OP;
		if (!releases(&ops[i]))
			continue;
		if (lo == n || ops[acquires[lo]].value != ops[i].value)
			ret[i] = NEVER_ACQUIRED;
		else if (lo + 1 == n || ops[acquires[lo + 1]].value != ops[i].value)
			ret[i] = acquires[lo];
	}
}

/* ---- the search ---- */

struct search {
	enum checker c;
	const struct check_op *ops;
	size_t n;
	size_t pending[SLOTS]; /* by slot: the pending operation, or NO_OP */
	size_t n_slots;	       /* the slots from here on are free */
	size_t *slot;	       /* by operation; NO_OP if it is not pending */
	size_t *acquire;       /* by operation: see find_acquires() */
	struct config_set now, next, seen;
	uint64_t steps, max_steps, max_configs;
	int64_t at_ns;	    /* there is no violation up to this time */
	const char *reason; /* which limit ended the search, or NULL */
};

static void cleanup_search(struct search *s)
{
	free(s->slot);
	free(s->acquire);
	config_set__reset(&s->now);
	config_set__reset(&s->next);
	config_set__reset(&s->seen);
}

static bool is_done(const struct config *c, size_t slot)
{
	return c->done[slot / 64] >> (slot % 64) & 1;
}

static void set_done(struct config *c, size_t slot)
{
	c->done[slot / 64] |= 1ULL << (slot % 64);
}

static void clear_done(struct config *c, size_t slot)
{
	c->done[slot / 64] &= ~(1ULL << (slot % 64));
}

/* ---- the models ---- */

static bool apply(const struct search *s, int64_t *state, const struct check_op *o)
{
	int64_t v = o->value;

	switch ((enum check_kind)o->kind) {
	case CHECK_READ:
		return *state == (s->c == CHECKER_COUNTER && v == CHECK_NIL ? 0 : v);
	case CHECK_CAS_MISMATCH:
		return *state != o->arg;
	case CHECK_WRITE:
		*state = v;
		return true;
	case CHECK_CAS:
		if (*state != o->arg)
			return false;
		*state = v;
		return true;
	case CHECK_ADD:
		*state = (int64_t)((uint64_t)*state + (uint64_t)o->arg);
		return v == CHECK_NIL || o->complete_ns == T_INF || v == *state;
	case CHECK_ACQUIRE:
		if (*state != CHECK_NIL)
			return false;
		*state = v;
		return true;
	case CHECK_RELEASE:
		if (*state != v)
			return false;
		*state = CHECK_NIL;
		return true;
	case CHECK_EXPIRE:
		if (*state == v)
			*state = CHECK_NIL;
		return true;
	case CHECK_CONTAINS:
	case CHECK_PUSH:
	case CHECK_POP:
		break;
	}
	return false;
}

/* Returns whether @op is an indeterminate release whose acquisition has ended or never happens. */
static bool is_obsolete(const struct search *s, const struct config *c, size_t op)
{
	const struct check_op *o = &s->ops[op];
	size_t acquire = s->acquire[op];

	if (!releases(o) || o->complete_ns != T_INF || c->state == o->value || acquire == NO_OP)
		return false;
	if (acquire == NEVER_ACQUIRED)
		return true;
	if (s->ops[acquire].invoke_ns > o->invoke_ns)
		return false;
	return s->slot[acquire] == NO_OP || is_done(c, s->slot[acquire]);
}

/* Marks the pending operations that take effect at once. Returns whether one was a read. */
static bool settle(const struct search *s, struct config *c)
{
	bool read = false;

	for (size_t i = 0; i < s->n_slots; i++) {
		size_t op = s->pending[i];
		int64_t state = c->state;

		if (op == NO_OP || is_done(c, i))
			continue;
		if ((s->ops[op].kind == CHECK_READ || s->ops[op].kind == CHECK_CAS_MISMATCH) &&
		    apply(s, &state, &s->ops[op])) {
			set_done(c, i);
			read = true;
		} else if (is_obsolete(s, c, op)) {
			set_done(c, i);
		}
	}
	return read;
}

/* ---- events ---- */

static void put(struct search *s, struct config_set *to, const struct config *c)
{
	if (to->n >= s->max_configs)
		s->reason = "limit reached: too many configurations to store";
	else
		config_set__add(to, c);
}

static void swap(struct config_set *a, struct config_set *b)
{
	struct config_set old = *a;

	*a = *b;
	*b = old;
}

static void trim(struct search *s)
{
	while (s->n_slots && s->pending[s->n_slots - 1] == NO_OP)
		s->n_slots--;
}

/* Frees the slots of indeterminate operations that are done in all configurations. */
static void retire(struct search *s)
{
	uint64_t all[SLOT_WORDS];

	memset(all, 0xff, sizeof(all));
	for (size_t i = 0; i < s->now.n; i++)
		for (size_t w = 0; w < SLOT_WORDS; w++)
			all[w] &= s->now.v[i].done[w];
	for (size_t k = 0; k < s->n_slots; k++) {
		size_t op = s->pending[k];
		uint64_t bit = 1ULL << (k % 64);

		if (op != NO_OP && s->ops[op].complete_ns == T_INF && all[k / 64] & bit) {
			s->slot[op] = NO_OP;
			s->pending[k] = NO_OP;
		} else {
			all[k / 64] &= ~bit;
		}
	}
	trim(s);
	config_set__clear(&s->next);
	for (size_t i = 0; i < s->now.n; i++) {
		struct config c = s->now.v[i];

		for (size_t w = 0; w < SLOT_WORDS; w++)
			c.done[w] &= ~all[w];
		put(s, &s->next, &c);
	}
	swap(&s->now, &s->next);
}

static size_t free_slot(const struct search *s)
{
	size_t i = 0;

	while (i < s->n_slots && s->pending[i] != NO_OP)
		i++;
	return i;
}

static void spend_step(struct search *s)
{
	if (s->steps++ >= s->max_steps)
		s->reason = "limit reached: too many orders to try";
}

static void invoke(struct search *s, size_t op)
{
	size_t i = free_slot(s);

	if (i == SLOTS) {
		retire(s);
		i = free_slot(s);
	}
	if (i == SLOTS) {
		s->reason = "limit reached: too many concurrent operations";
		return;
	}
	s->pending[i] = op;
	s->slot[op] = i;
	if (i == s->n_slots)
		s->n_slots++;
	config_set__clear(&s->next);
	for (size_t k = 0; k < s->now.n && !s->reason; k++) {
		struct config c = s->now.v[k];

		settle(s, &c);
		spend_step(s);
		put(s, &s->next, &c);
	}
	swap(&s->now, &s->next);
}

/* Adds @c to the next configurations if @wanted has taken effect, and else to the work list. */
static void enqueue(struct search *s, struct config *c, size_t wanted)
{
	if (!is_done(c, wanted))
		return put(s, &s->seen, c);
	clear_done(c, wanted);
	put(s, &s->next, c);
}

/* Lets the pending operation in slot @i take effect in @c. Returns false if it cannot. */
static bool take_effect(struct search *s, struct config *c, size_t i)
{
	spend_step(s);
	if (s->reason || !apply(s, &c->state, &s->ops[s->pending[i]]))
		return false;
	set_done(c, i);
	return true;
}

/* Returns whether @o can take effect only in @state. Reads are handled by settle(). */
static bool needs_state(const struct check_op *o, int64_t state)
{
	return (o->kind == CHECK_CAS && o->arg == state) || (releases(o) && o->value == state) ||
	       (o->kind == CHECK_ACQUIRE && state == CHECK_NIL);
}

/*
 * @c is the state after an indeterminate operation. That operation matters only if another one
 * observed its effect, and it can be placed directly before that one. So the next operation must be
 * one that observed it.
 */
static void extend_with_observer(struct search *s, const struct config *c, size_t wanted)
{
	struct config seen = *c;

	if (settle(s, &seen))
		enqueue(s, &seen, wanted);
	for (size_t i = 0; i < s->n_slots && !s->reason; i++) {
		struct config to = *c;

		if (s->pending[i] == NO_OP || is_done(c, i) ||
		    !needs_state(&s->ops[s->pending[i]], c->state) || !take_effect(s, &to, i))
			continue;
		settle(s, &to);
		enqueue(s, &to, wanted);
	}
}

/* Extends @c by one pending operation, in every possible way. */
static void extend(struct search *s, struct config c, size_t wanted)
{
	for (size_t i = 0; i < s->n_slots && !s->reason; i++) {
		struct config to = c;

		if (s->pending[i] == NO_OP || is_done(&c, i) || !take_effect(s, &to, i))
			continue;
		if (s->ops[s->pending[i]].complete_ns == T_INF && s->c != CHECKER_COUNTER) {
			extend_with_observer(s, &to, wanted);
			continue;
		}
		settle(s, &to);
		enqueue(s, &to, wanted);
	}
}

static void complete(struct search *s, size_t op)
{
	size_t slot = s->slot[op];

	config_set__clear(&s->next);
	config_set__clear(&s->seen);
	for (size_t i = 0; i < s->now.n; i++) {
		struct config c = s->now.v[i];

		enqueue(s, &c, slot);
	}
	for (size_t i = 0; i < s->seen.n && !s->reason; i++)
		extend(s, s->seen.v[i], slot);
	s->pending[slot] = NO_OP;
	s->slot[op] = NO_OP;
	trim(s);
	swap(&s->now, &s->next);
}

/* ---- entry points ---- */

static void violation(struct search *s, size_t op, struct key_result *ret)
{
	_cleanup_free_ size_t *core = xcalloc(s->n + 1, sizeof(*core));
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		if (s->ops[i].invoke_ns <= s->ops[op].complete_ns)
			core[n++] = i;
	key_result__add(ret, s->ops[op].complete_ns, core, n);
	ret->at_least = true;
}

/* At equal times, invocations come before completions, because the operations are concurrent. */
static void run(struct search *s, const size_t *in, size_t n, struct key_result *ret)
{
	_cleanup_free_ size_t *out = xcalloc(n + 1, sizeof(*out));
	size_t a = 0, b = 0;

	memcpy(out, in, n * sizeof(*out));
	qsort_r(out, n, sizeof(*out), ops__by_complete, (void *)s->ops);
	while (!s->reason && b < n && s->ops[out[b]].complete_ns != T_INF) {
		size_t op = out[b];

		if (a < n && s->ops[in[a]].invoke_ns <= s->ops[op].complete_ns) {
			invoke(s, in[a++]);
			continue;
		}
		complete(s, op);
		if (s->reason)
			return;
		s->at_ns = s->ops[op].complete_ns;
		b++;
		if (!s->now.n)
			return violation(s, op, ret);
	}
}

void search__check(enum checker c, const struct check_op *ops, size_t n,
		   const struct check_limits *l, struct key_result *ret)
{
	_cleanup_(cleanup_search) struct search s = {
		.c = c,
		.ops = ops,
		.n = n,
		.at_ns = INT64_MIN,
		.max_steps = l && l->steps ? l->steps : CHECK_STEPS + CHECK_STEPS_EACH * n,
		.max_configs = l && l->configs ? l->configs : CHECK_CONFIGS,
	};
	_cleanup_free_ size_t *in = xcalloc(n + 1, sizeof(*in));
	struct config start = {.state = c == CHECKER_COUNTER ? 0 : CHECK_NIL};
	size_t m;

	s.slot = xcalloc(n + 1, sizeof(*s.slot));
	s.acquire = xcalloc(n + 1, sizeof(*s.acquire));
	for (size_t i = 0; i < SLOTS; i++)
		s.pending[i] = NO_OP;
	for (size_t i = 0; i < n; i++)
		s.slot[i] = NO_OP;
	m = prune(c, ops, n, in);
	find_acquires(ops, n, s.acquire);
	put(&s, &s.now, &start);
	qsort_r(in, m, sizeof(*in), ops__by_invoke, (void *)ops);
	run(&s, in, m, ret);
	ret->steps += s.steps;
	if (!s.reason)
		return;
	ret->verdict = CHECK_INCONCLUSIVE;
	ret->decided_ns = s.at_ns;
	ret->reason = s.reason;
}

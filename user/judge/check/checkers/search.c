// SPDX-License-Identifier: GPL-2.0-only
/*
 * search.c: checks objects for which no faster algorithm is known (Wing and Gong 1993), by
 * just-in-time linearization (Lowe, "Testing for linearizability", 2017). It goes through the
 * events in the order of time, and keeps the set of all possible configurations: the state of the
 * object, and which open operations have taken effect. When an operation completes, it must have
 * taken effect. So each configuration in which it has not is extended by every possible order of
 * open operations that ends with it. If no configuration is left, the history is not linearizable,
 * and this operation shows it.
 *
 * Four rules keep the set small without changing the result:
 *   - an open read whose value is the state takes effect at once, because it changes nothing; so
 *     does a refused compare-and-set
 *   - an operation without an answer is ignored if nobody ever saw the value that it set
 *   - if somebody saw it, the operation took effect directly before the one that saw it
 *   - a release without an answer counts as done when its hold is over
 */
#include "judge/check/check.h"
#include "judge/check/checkers/checker.h"
#include "judge/check/checkers/config_set.h"
#include "judge/check/checkers/key_result.h"
#include "judge/check/checkers/ops.h"
#include "lib/bound.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

/* ---- what may be left out, and what belongs together ---- */

static bool ends_hold(const struct check_op *o)
{
	return o->kind == CHECK_RELEASE || o->kind == CHECK_EXPIRE;
}

static bool is_watched(const struct check_op *o)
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

/* Leave out operations without an answer that set a value which nobody saw. @ret: the others. */
static size_t leave_out(enum checker c, const struct check_op *ops, size_t n, size_t *ret)
{
	_cleanup_free_ int64_t *seen = xcalloc(n + 1, sizeof(*seen));
	size_t n_seen = 0, m = 0;

	for (size_t i = 0; i < n; i++)
		if (is_watched(&ops[i]))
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
 * For each release, find the index of the acquire of its hold. HOLD_NEVER: there is none.
 * NONE: there are several, or it is no release.
 */
#define HOLD_NEVER (SIZE_MAX - 1)

static void find_holds(const struct check_op *ops, size_t n_ops, size_t *ret)
{
	_cleanup_free_ size_t *acquires = NULL;
	size_t n;

	acquires = ops__sorted(ops, n_ops, is_acquire, ops__by_value, &n);
	for (size_t i = 0; i < n_ops; i++) {
		size_t lo = LOWER_BOUND(n, k, ops[acquires[k]].value < ops[i].value);

		ret[i] = NO_OP;
		if (!ends_hold(&ops[i]))
			continue;
		if (lo == n || ops[acquires[lo]].value != ops[i].value)
			ret[i] = HOLD_NEVER;
		else if (lo + 1 == n || ops[acquires[lo + 1]].value != ops[i].value)
			ret[i] = acquires[lo];
	}
}

/* ---- the search ---- */

struct search {
	enum checker c;
	const struct check_op *ops;
	size_t n;
	size_t open[SLOTS]; /* operations by slot, NONE: free */
	size_t n_slots;	    /* slots above are free */
	size_t *slot;	    /* by operation, NONE: not open */
	size_t *hold;	    /* by operation: from find_holds() */
	struct config_set now, next, seen;
	uint64_t steps, max_steps, max_configs;
	int64_t at_ns;	    /* no violation until then */
	const char *reason; /* a limit was reached, so the search ends; NULL: none was */
};

static void cleanup_search(struct search *s)
{
	free(s->slot);
	free(s->hold);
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

/* ---- the objects ---- */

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

/* Is this a release without an answer, of a hold that is over or will never begin? */
static bool is_moot(const struct search *s, const struct config *c, size_t op)
{
	const struct check_op *o = &s->ops[op];
	size_t hold = s->hold[op];

	if (!ends_hold(o) || o->complete_ns != T_INF || c->state == o->value || hold == NO_OP)
		return false;
	if (hold == HOLD_NEVER)
		return true;
	if (s->ops[hold].invoke_ns > o->invoke_ns)
		return false;
	return s->slot[hold] == NO_OP || is_done(c, s->slot[hold]);
}

/* Mark the open operations that take effect at once. True: one was a read. */
static bool settle(const struct search *s, struct config *c)
{
	bool read = false;

	for (size_t i = 0; i < s->n_slots; i++) {
		size_t op = s->open[i];
		int64_t state = c->state;

		if (op == NO_OP || is_done(c, i))
			continue;
		if ((s->ops[op].kind == CHECK_READ || s->ops[op].kind == CHECK_CAS_MISMATCH) &&
		    apply(s, &state, &s->ops[op])) {
			set_done(c, i);
			read = true;
		} else if (is_moot(s, c, op)) {
			set_done(c, i);
		}
	}
	return read;
}

/* ---- events ---- */

static void put(struct search *s, struct config_set *to, const struct config *c)
{
	if (to->n >= s->max_configs)
		s->reason = "bound reached: too many configurations to hold";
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
	while (s->n_slots && s->open[s->n_slots - 1] == NO_OP)
		s->n_slots--;
}

/* Operations without an answer that are done in all configurations need no slot. */
static void retire(struct search *s)
{
	uint64_t all[SLOT_WORDS];

	memset(all, 0xff, sizeof(all));
	for (size_t i = 0; i < s->now.n; i++)
		for (size_t w = 0; w < SLOT_WORDS; w++)
			all[w] &= s->now.v[i].done[w];
	for (size_t k = 0; k < s->n_slots; k++) {
		size_t op = s->open[k];
		uint64_t bit = 1ULL << (k % 64);

		if (op != NO_OP && s->ops[op].complete_ns == T_INF && all[k / 64] & bit) {
			s->slot[op] = NO_OP;
			s->open[k] = NO_OP;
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

	while (i < s->n_slots && s->open[i] != NO_OP)
		i++;
	return i;
}

static void spend_step(struct search *s)
{
	if (s->steps++ >= s->max_steps)
		s->reason = "bound reached: too many orders to try";
}

static void invoke(struct search *s, size_t op)
{
	size_t i = free_slot(s);

	if (i == SLOTS) {
		retire(s);
		i = free_slot(s);
	}
	if (i == SLOTS) {
		s->reason = "bound reached: too many operations open at one time";
		return;
	}
	s->open[i] = op;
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

/* Add @c to the next configurations if @wanted has taken effect, else to those to go on with. */
static void put_led(struct search *s, struct config *c, size_t wanted)
{
	if (!is_done(c, wanted))
		return put(s, &s->seen, c);
	clear_done(c, wanted);
	put(s, &s->next, c);
}

/* Let the open operation in slot @i take effect in @c. False: it cannot. */
static bool take_effect(struct search *s, struct config *c, size_t i)
{
	spend_step(s);
	if (s->reason || !apply(s, &c->state, &s->ops[s->open[i]]))
		return false;
	set_done(c, i);
	return true;
}

/* Can @o take effect only if the state is @state? (settle() handles reads.) */
static bool needs_state(const struct check_op *o, int64_t state)
{
	return (o->kind == CHECK_CAS && o->arg == state) || (ends_hold(o) && o->value == state) ||
	       (o->kind == CHECK_ACQUIRE && state == CHECK_NIL);
}

/*
 * @c is the state after an operation without an answer. That operation matters only if another
 * operation saw its effect, and it can be placed directly before that one. So the next operation is
 * one of those that saw it.
 */
static void follow(struct search *s, const struct config *c, size_t wanted)
{
	struct config seen = *c;

	if (settle(s, &seen))
		put_led(s, &seen, wanted);
	for (size_t i = 0; i < s->n_slots && !s->reason; i++) {
		struct config to = *c;

		if (s->open[i] == NO_OP || is_done(c, i) ||
		    !needs_state(&s->ops[s->open[i]], c->state) || !take_effect(s, &to, i))
			continue;
		settle(s, &to);
		put_led(s, &to, wanted);
	}
}

/* Extend @c by one open operation, in every possible way. */
static void lead(struct search *s, struct config c, size_t wanted)
{
	for (size_t i = 0; i < s->n_slots && !s->reason; i++) {
		struct config to = c;

		if (s->open[i] == NO_OP || is_done(&c, i) || !take_effect(s, &to, i))
			continue;
		if (s->ops[s->open[i]].complete_ns == T_INF && s->c != CHECKER_COUNTER) {
			follow(s, &to, wanted);
			continue;
		}
		settle(s, &to);
		put_led(s, &to, wanted);
	}
}

static void complete(struct search *s, size_t op)
{
	size_t slot = s->slot[op];

	config_set__clear(&s->next);
	config_set__clear(&s->seen);
	for (size_t i = 0; i < s->now.n; i++) {
		struct config c = s->now.v[i];

		put_led(s, &c, slot);
	}
	for (size_t i = 0; i < s->seen.n && !s->reason; i++)
		lead(s, s->seen.v[i], slot);
	s->open[slot] = NO_OP;
	s->slot[op] = NO_OP;
	trim(s);
	swap(&s->now, &s->next);
}

/* ---- all of it ---- */

static void violation(struct search *s, size_t op, struct key_result *ret)
{
	_cleanup_free_ size_t *core = xcalloc(s->n + 1, sizeof(*core));
	size_t n = 0;

	for (size_t i = 0; i < s->n; i++)
		if (s->ops[i].invoke_ns <= s->ops[op].complete_ns)
			core[n++] = i;
	key_result__add(ret, s->ops[op].complete_ns, core, n);
}

/* At the same instant, invocations come before completions: the operations are concurrent. */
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
	s.hold = xcalloc(n + 1, sizeof(*s.hold));
	for (size_t i = 0; i < SLOTS; i++)
		s.open[i] = NO_OP;
	for (size_t i = 0; i < n; i++)
		s.slot[i] = NO_OP;
	m = leave_out(c, ops, n, in);
	find_holds(ops, n, s.hold);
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

// SPDX-License-Identifier: GPL-2.0-only
/*
 * Histories of a correct object, with hundreds of operations by several clients on several keys,
 * pass. With one wrong response injected they fail, that response is in the witness, and the
 * witness is minimal.
 */
#include "judge/check/stream.h"
#include "judge/check/check.h"
#include "lib/cleanup.h"
#include "lib/algo/stable_sort.h"
#include "lib/algo/rng.h"
#include "unit/judge/check/exhaustive.h"
#include "unit/judge/check/relaxed.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define N 600
#define SEEDS 12
#define PROCESSES 6
#define KEYS 3
#define CAPACITY (N + 8) /* plus the injected operations */

struct sim {
	struct rng rng;
	enum checker c;
	struct check_op ops[CAPACITY];
	int64_t at[CAPACITY];
	size_t n;
	/* the object, by key */
	int64_t value[KEYS];
	int64_t items[KEYS][N]; /* queue */
	size_t head[KEYS], tail[KEYS];
	bool present[KEYS][N]; /* set */
};

static int64_t upto(struct sim *s, uint64_t n)
{
	return (int64_t)rng__below(&s->rng, n + 1);
}

static bool chance(struct sim *s, unsigned int percent)
{
	return rng__below(&s->rng, 100) < percent;
}

static void invoke(struct sim *s, size_t i)
{
	static const struct {
		enum check_kind one, other;
		unsigned int percent;
	} kinds[CHECKER_COUNT] = {
		[CHECKER_REGISTER] = {CHECK_READ, CHECK_WRITE, 50},
		[CHECKER_CAS] = {CHECK_READ, CHECK_CAS, 40},
		[CHECKER_LOCK] = {CHECK_ACQUIRE, CHECK_RELEASE, 50},
		[CHECKER_COUNTER] = {CHECK_READ, CHECK_ADD, 40},
		[CHECKER_QUEUE] = {CHECK_PUSH, CHECK_POP, 50},
		[CHECKER_FIFO] = {CHECK_PUSH, CHECK_POP, 50},
		[CHECKER_SET] = {CHECK_ADD, CHECK_CONTAINS, 50},
		[CHECKER_TOKEN] = {CHECK_ACQUIRE, CHECK_ACQUIRE, 0},
		[CHECKER_FENCE] = {CHECK_WRITE, CHECK_WRITE, 0},
		[CHECKER_AGREE] = {CHECK_READ, CHECK_READ, 0},
	};
	struct check_op *o = &s->ops[i];

	o->kind = chance(s, kinds[s->c].percent) ? kinds[s->c].one : kinds[s->c].other;
	o->value = (int64_t)i;
	o->arg = s->c == CHECKER_COUNTER;
	o->key = (uint32_t)rng__below(&s->rng, KEYS);
	if (o->kind == CHECK_CONTAINS)
		o->value = upto(s, i);
	if (o->kind == CHECK_READ || o->kind == CHECK_POP ||
	    (o->kind == CHECK_ADD && s->c == CHECKER_COUNTER))
		o->value = CHECK_NIL;
}

static void complete(struct sim *s, struct check_op *o)
{
	int64_t *v = &s->value[o->key];

	switch ((enum check_kind)o->kind) {
	case CHECK_READ:
		o->value = *v;
		break;
	case CHECK_WRITE:
		*v = s->c == CHECKER_FENCE ? (o->value = *v + upto(s, 1)) : o->value;
		break;
	case CHECK_CAS:
		o->arg = chance(s, 80) ? *v : o->value - 1;
		if (o->arg == *v)
			*v = o->value;
		else
			o->outcome = CHECK_FAIL;
		break;
	case CHECK_ADD:
		if (s->c == CHECKER_SET)
			s->present[o->key][o->value] = true;
		else
			o->value = ++*v;
		break;
	case CHECK_CONTAINS:
		o->arg = s->present[o->key][o->value];
		break;
	case CHECK_PUSH:
		s->items[o->key][s->tail[o->key]++] = o->value;
		break;
	case CHECK_POP:
		if (s->head[o->key] < s->tail[o->key])
			o->value = s->items[o->key][s->head[o->key]++];
		break;
	case CHECK_ACQUIRE:
		if (s->c == CHECKER_TOKEN)
			o->value = ++*v;
		else if (*v == CHECK_NIL)
			*v = o->value;
		else
			o->outcome = CHECK_FAIL;
		break;
	case CHECK_RELEASE:
		if (*v == CHECK_NIL)
			o->outcome = CHECK_FAIL;
		o->value = *v == CHECK_NIL ? 0 : *v;
		*v = CHECK_NIL;
		break;
	case CHECK_EXPIRE:
	case CHECK_CAS_MISMATCH:
		break;
	}
}

static bool starts_at_zero(enum checker c)
{
	return c == CHECKER_COUNTER || c == CHECKER_TOKEN || c == CHECKER_FENCE ||
	       c == CHECKER_AGREE;
}

static void simulate(struct sim *s, enum checker c, uint64_t seed)
{
	int64_t now[PROCESSES] = {0};
	size_t order[N];

	*s = (struct sim){.rng = rng__fork(seed, c), .c = c, .n = N};
	for (size_t k = 0; k < KEYS; k++)
		s->value[k] = starts_at_zero(c) ? 0 : CHECK_NIL;
	for (size_t i = 0; i < N; i++) {
		struct check_op *o = &s->ops[i];
		size_t p = rng__below(&s->rng, PROCESSES);

		o->process = (int32_t)p;
		o->invoke_ns = now[p] + upto(s, 20);
		s->at[i] = o->invoke_ns + upto(s, 10);
		o->complete_ns = s->at[i] + upto(s, 10);
		now[p] = o->complete_ns + 1;
		order[i] = i;
		invoke(s, i);
	}
	for (size_t i = 1; i < N; i++)
		for (size_t k = i; k && s->at[order[k]] < s->at[order[k - 1]]; k--) {
			size_t t = order[k];

			order[k] = order[k - 1];
			order[k - 1] = t;
		}
	for (size_t i = 0; i < N; i++) {
		struct check_op *o = &s->ops[order[i]];

		complete(s, o);
		/*
		 * Otherwise locks would never be acquired again, and most values would never be
		 * known.
		 */
		if (o->outcome != CHECK_OK || c == CHECKER_LOCK || !chance(s, 2))
			continue;
		if (c == CHECKER_FIFO && o->kind == CHECK_POP && seed % 2)
			continue; /* else it does not pass as a stream */
		o->outcome = CHECK_UNKNOWN;
		if (o->kind == CHECK_POP)
			o->value = CHECK_NIL;
	}
}

/* ---- injected violations: each returns the index of the wrong response ---- */

static size_t last(const struct sim *s, enum check_kind kind, uint32_t key)
{
	size_t i = s->n;

	while (i-- > 0)
		if (s->ops[i].kind == kind && s->ops[i].outcome == CHECK_OK && s->ops[i].key == key)
			return i;
	fail_msg("no such operation");
	return 0;
}

/* Finds the first operation, by completion, whose value can be made to reappear much later. */
static size_t first(const struct sim *s, enum check_kind kind, uint32_t key)
{
	for (size_t i = 0; i < s->n; i++)
		if (s->ops[i].kind == kind && s->ops[i].outcome == CHECK_OK &&
		    s->ops[i].key == key && s->ops[i].value != CHECK_NIL)
			return i;
	fail_msg("no such operation");
	return 0;
}

static size_t add(struct sim *s, struct check_op o)
{
	s->ops[s->n] = o;
	return s->n++;
}

static size_t plant(struct sim *s)
{
	uint32_t key = (uint32_t)rng__below(&s->rng, KEYS);
	struct check_op o = {.process = PROCESSES, .key = key};
	size_t i = 0, k;

	switch (s->c) {
	case CHECKER_REGISTER:
	case CHECKER_CAS: /* a stale read of the first written value */
		i = last(s, CHECK_READ, key);
		k = first(s, s->c == CHECKER_CAS ? CHECK_CAS : CHECK_WRITE, key);
		s->ops[i].value = s->ops[k].value;
		break;
	case CHECKER_COUNTER: /* more are missing than can be in flight at one time */
		i = last(s, CHECK_READ, key);
		s->ops[i].value -= 3 * PROCESSES;
		break;
	case CHECKER_SET: /* one of the values that are present */
		i = last(s, CHECK_CONTAINS, key);
		s->ops[i].value = s->ops[first(s, CHECK_ADD, key)].value;
		s->ops[i].arg = 0;
		break;
	case CHECKER_QUEUE:
	case CHECKER_FIFO: /* a duplicate value */
		k = first(s, CHECK_POP, key);
		o.kind = CHECK_POP;
		o.value = s->ops[k].value;
		o.invoke_ns = o.complete_ns = s->ops[k].complete_ns + 200;
		i = add(s, o);
		break;
	case CHECKER_LOCK: /* acquired and released while another client holds it */
		for (k = 0; k < N; k++) {
			const struct check_op *a = &s->ops[k];
			size_t r = 0;

			if (a->kind != CHECK_ACQUIRE || a->outcome != CHECK_OK)
				continue;
			while (r < N &&
			       (s->ops[r].kind != CHECK_RELEASE || s->ops[r].outcome != CHECK_OK ||
				s->ops[r].value != a->value || s->ops[r].key != a->key))
				r++;
			if (r == N || s->ops[r].invoke_ns < a->complete_ns + 4)
				continue;
			o.key = a->key;
			o.kind = CHECK_ACQUIRE;
			o.value = N;
			o.invoke_ns = o.complete_ns = a->complete_ns + 1;
			i = add(s, o);
			o.kind = CHECK_RELEASE;
			o.invoke_ns = o.complete_ns = a->complete_ns + 3;
			add(s, o);
			break;
		}
		assert_true(k < N);
		break;
	case CHECKER_TOKEN:
	case CHECKER_FENCE:
		i = last(s, s->c == CHECKER_TOKEN ? CHECK_ACQUIRE : CHECK_WRITE, key);
		s->ops[i].value -= 3 * PROCESSES;
		break;
	case CHECKER_AGREE:
		i = last(s, CHECK_READ, key);
		s->ops[i].value = 77;
		break;
	case CHECKER_SESSION:
	case CHECKER_BANK:
	case CHECKER_LEASE:
	case CHECKER_COUNT:
		break;
	}
	return i;
}

/* ---- what is expected ---- */

static bool violates(enum checker c, const struct check_op *ops, size_t n)
{
	struct check_result res = {0};
	bool r;

	assert_int_equal(0, check__history(c, ops, n, NULL, NULL, &res, NULL));
	r = res.verdict == CHECK_VIOLATION;
	check_result__free(&res);
	return r;
}

static void assert_minimal(const struct sim *s, const struct check_result *res)
{
	static struct check_op of_key[CAPACITY], relaxed[CAPACITY];
	static bool keep[CAPACITY];
	uint32_t key = s->ops[res->witness[0]].key;
	size_t at[CAPACITY], n = 0, m;

	for (size_t i = 0; i < s->n; i++) {
		at[i] = n;
		if (s->ops[i].key == key)
			of_key[n++] = s->ops[i];
	}
	memset(keep, 0, sizeof(keep));
	for (size_t i = 0; i < res->n_witness; i++)
		keep[at[res->witness[i]]] = true;
	m = check__relax(s->c, of_key, n, keep, relaxed);
	assert_true(violates(s->c, relaxed, m));
	if (m <= 14)
		assert_false(exhaustive__holds(s->c, relaxed, m));
	for (size_t i = 0; i < res->n_witness; i++) {
		keep[at[res->witness[i]]] = false;
		m = check__relax(s->c, of_key, n, keep, relaxed);
		assert_false(violates(s->c, relaxed, m));
		keep[at[res->witness[i]]] = true;
	}
}

ORDER_BY(by_end, struct check_op, complete_ns);

static bool in_segment; /* the last history had an invalid segment */

/* Returns whether the history passes the streaming checker, in segments of a few operations. */
static bool passes_streaming(const struct sim *s)
{

	struct check_stream *stream = check_stream__new(s->c, 40, 8);
	struct check_op *ops = calloc(s->n, sizeof(*ops));
	size_t keys = 0;
	bool pass;

	assert_true(stream && ops);
	memcpy(ops, s->ops, s->n * sizeof(*ops));
	stable_sort(ops, s->n, sizeof(*ops), by_end);
	for (size_t i = 0; i < s->n; i++)
		check_stream__prescan(stream, &ops[i]);
	for (size_t i = 0; i < s->n; i++)
		check_stream__add(stream, &ops[i]);
	pass = check_stream__passes(stream, &keys);
	assert_true(!pass || keys == KEYS);
	in_segment = check_stream__failure(stream).n;
	assert_false(pass && in_segment);
	check_stream__free(stream);
	free(ops);
	return pass;
}

static void planted(void **state)
{
	enum checker c = *(enum checker *)*state;
	struct sim *s = calloc(1, sizeof(*s));
	bool streamable = c == CHECKER_REGISTER || c == CHECKER_CAS || c == CHECKER_COUNTER ||
			  c == CHECKER_QUEUE || c == CHECKER_FIFO || c == CHECKER_LOCK;
	size_t max_witness = 0, streamed = 0;

	assert_non_null(s);
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct check_result res = {0};
		bool in_witness = false;
		size_t wrong;

		simulate(s, c, seed);
		assert_int_equal(0, check__history(c, s->ops, s->n, NULL, NULL, &res, NULL));
		if (res.verdict != CHECK_PASS)
			print_message("seed %" PRIu64 ": %s\n", seed, res.message);
		assert_int_equal(CHECK_PASS, res.verdict);
		assert_int_equal(KEYS, res.keys);
		assert_int_equal(0, res.n_witness);
		streamed += streamable && passes_streaming(s);
		assert_false(in_segment);
		wrong = plant(s);
		assert_false(streamable && passes_streaming(s));
		in_segment = false;
		assert_int_equal(0, check__history(c, s->ops, s->n, NULL, NULL, &res, NULL));
		assert_int_equal(CHECK_VIOLATION, res.verdict);
		assert_int_equal(1, res.keys_invalid);
		assert_true(res.minimal);
		for (size_t i = 0; i < res.n_witness; i++)
			in_witness |= res.witness[i] == wrong;
		if (!in_witness)
			print_message("seed %" PRIu64 ": %s\n", seed, res.message);
		assert_true(in_witness);
		assert_minimal(s, &res);
		max_witness = res.n_witness > max_witness ? res.n_witness : max_witness;
		if (seed == SEEDS)
			print_message("%s\n", res.message);
		check_result__free(&res);
	}
	print_message("at most %zu operations show it, %zu of %d passed as streams\n", max_witness,
		      streamed, SEEDS);
	assert_true(!streamable || streamed >= SEEDS / 2);
	free(s);
}

/*
 * One read or pop gets a different response, which may be valid. The stream's verdict is correct.
 */
static void the_streaming_verdict_is_correct(void **state)
{
	static const enum checker checkers[] = {CHECKER_REGISTER, CHECKER_CAS,	CHECKER_COUNTER,
						CHECKER_QUEUE,	  CHECKER_FIFO, CHECKER_LOCK};
	size_t wrong[CHECKER_COUNT] = {0}, streamed[CHECKER_COUNT] = {0}, all = 0, found = 0;
	struct sim *s = calloc(1, sizeof(*s));

	(void)state;
	assert_non_null(s);
	for (uint64_t seed = 1; seed <= 360; seed++) {
		struct check_result res = {0};
		size_t i, from;
		int64_t was;

		simulate(s, checkers[seed / 2 % ARRAY_SIZE(checkers)], seed);
		do
			i = (size_t)rng__below(&s->rng, s->n);
		while (s->ops[i].kind != CHECK_READ && s->ops[i].kind != CHECK_POP &&
		       s->ops[i].kind != CHECK_RELEASE);
		from = i > 20 ? i - 20 : 0;
		from += (size_t)rng__below(&s->rng, 40) % (s->n - from);
		was = s->ops[i].value;
		s->ops[i].value = s->ops[from].value;
		if (s->ops[from].kind == CHECK_POP && s->ops[from].outcome == CHECK_OK)
			s->ops[from].value = was;
		assert_int_equal(0, check__history(s->c, s->ops, s->n, NULL, NULL, &res, NULL));
		wrong[s->c] += res.verdict != CHECK_PASS;
		all += res.verdict != CHECK_PASS;
		if (passes_streaming(s)) {
			streamed[s->c]++;
			assert_int_equal(res.verdict, CHECK_PASS);
		}
		if (in_segment)
			assert_int_equal(res.verdict, CHECK_VIOLATION);
		found += in_segment;
		check_result__free(&res);
	}
	for (size_t i = 0; i < ARRAY_SIZE(checkers); i++) {
		enum checker c = checkers[i];

		print_message("%s: %zu wrong, %zu passed as streams\n", checker__name(c), wrong[c],
			      streamed[c]);
		assert_true(wrong[c] > 15 && streamed[c] > 0);
	}
	print_message("%zu of %zu were found in one segment\n", found, all);
	assert_true(found > all * 3 / 4);
	free(s);
}

/* The first attempt was indeterminate, and its value was read before the retry. */
static void a_write_is_retried(void **state)
{
	static const struct check_op ops[] = {
		{.invoke_ns = 2, .complete_ns = 3, .value = 7, .kind = CHECK_READ},
		{.invoke_ns = 0,
		 .complete_ns = 4,
		 .value = 7,
		 .kind = CHECK_WRITE,
		 .outcome = CHECK_UNKNOWN},
		{.invoke_ns = 5, .complete_ns = 6, .value = 7, .kind = CHECK_WRITE},
		{.invoke_ns = 8, .complete_ns = 9, .value = 7, .kind = CHECK_READ},
	};
	struct check_stream *stream = check_stream__new(CHECKER_REGISTER, 4, 100);
	size_t keys;

	(void)state;
	assert_non_null(stream);
	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		check_stream__add(stream, &ops[i]);
	assert_true(check_stream__passes(stream, &keys));
	check_stream__free(stream);
}

#define CHECKER(c)                                                   \
	{                                                            \
		"planted: " #c, planted, NULL, NULL, &(enum checker) \
		{                                                    \
			CHECKER_##c                                  \
		}                                                    \
	}

int main(void)
{
	const struct CMUnitTest tests[] = {
		CHECKER(REGISTER),
		CHECKER(CAS),
		CHECKER(LOCK),
		CHECKER(COUNTER),
		CHECKER(QUEUE),
		CHECKER(FIFO),
		CHECKER(SET),
		CHECKER(TOKEN),
		CHECKER(FENCE),
		CHECKER(AGREE),
		cmocka_unit_test(the_streaming_verdict_is_correct),
		cmocka_unit_test(a_write_is_retried),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

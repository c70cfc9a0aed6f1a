// SPDX-License-Identifier: GPL-2.0-only
/* Compares the departure order with a sorted list, and tests the frame pool. */
#include "lib/cleanup.h"
#include "lib/algo/rng.h"
#include "inject/datapath/delay_line/tapq_order.h"

#include <string.h>

#include "unit/unit.h"

enum { ITEMS = 512 };

/* The reference: the queued items in arrival order. */
struct reference {
	uint64_t due_ns[ITEMS];
	uint32_t item[ITEMS];
	size_t n;
};

static void ref_push(struct reference *r, uint32_t item, uint64_t due_ns)
{
	r->item[r->n] = item;
	r->due_ns[r->n++] = due_ns;
}

static uint32_t ref_pop(struct reference *r)
{
	size_t least = 0;
	uint32_t item;

	for (size_t i = 1; i < r->n; i++)
		if (r->due_ns[i] < r->due_ns[least])
			least = i;
	item = r->item[least];
	r->n--;
	memmove(&r->item[least], &r->item[least + 1], (r->n - least) * sizeof(r->item[0]));
	memmove(&r->due_ns[least], &r->due_ns[least + 1], (r->n - least) * sizeof(r->due_ns[0]));
	return item;
}

struct order_fixture {
	struct tapq_order q;
	struct reference ref;
	struct rng rng;
	void *mem;
	uint32_t free[ITEMS]; /* items that are not in the queue */
	size_t n_free;
};

static int set_up(void **state)
{
	struct order_fixture *f = calloc(1, sizeof(*f));

	f->mem = malloc(tapq_order__size(ITEMS));
	memset(f->mem, 0xa5, tapq_order__size(ITEMS));
	tapq_order__init(&f->q, f->mem, ITEMS);
	for (uint32_t i = 0; i < ITEMS; i++)
		f->free[f->n_free++] = i;
	*state = f;
	return 0;
}

static int tear_down(void **state)
{
	struct order_fixture *f = *state;

	free(f->mem);
	free(f);
	return 0;
}

static void push(struct order_fixture *f, uint64_t due_ns)
{
	uint32_t item = f->free[--f->n_free];

	tapq_order__push(&f->q, item, due_ns);
	ref_push(&f->ref, item, due_ns);
}

static void pop(struct order_fixture *f)
{
	uint64_t due_ns = tapq_order__due(&f->q), least = UINT64_MAX;
	uint32_t item = tapq_order__pop(&f->q);

	for (size_t i = 0; i < f->ref.n; i++)
		if (f->ref.due_ns[i] < least)
			least = f->ref.due_ns[i];
	assert_int_equal(due_ns, least);
	assert_int_equal(item, ref_pop(&f->ref));
	assert_int_equal(f->q.n, f->ref.n);
	f->free[f->n_free++] = item;
}

static void test_empty(void **state)
{
	struct order_fixture *f = *state;

	assert_int_equal(tapq_order__due(&f->q), UINT64_MAX);
	assert_int_equal(tapq_order__pop(&f->q), TAPQ_NONE);
	push(f, 7);
	pop(f);
	assert_int_equal(tapq_order__due(&f->q), UINT64_MAX);
	assert_int_equal(tapq_order__pop(&f->q), TAPQ_NONE);
}

static void test_in_order_needs_no_heap(void **state)
{
	struct order_fixture *f = *state;

	for (uint64_t i = 0; i < ITEMS; i++) {
		push(f, i / 3);
		assert_int_equal(f->q.n_heap, 0);
	}
	while (f->ref.n)
		pop(f);
}

static void test_ties_keep_arrival_order(void **state)
{
	struct order_fixture *f = *state;

	/* 20 last, so that the 10s are split between heap and list. */
	push(f, 10);
	push(f, 20);
	for (int i = 0; i < 50; i++)
		push(f, i % 2 ? 10 : 20);
	while (f->ref.n)
		pop(f);
}

static void test_backwards(void **state)
{
	struct order_fixture *f = *state;

	for (uint64_t i = ITEMS; i > 0; i--)
		push(f, i);
	while (f->ref.n)
		pop(f);
}

/* Departure times within @spread of an advancing clock: 0 is a constant delay, 4000 is random. */
static void test_random(void **state)
{
	static const uint32_t spreads[] = {1, 3, 40, 4000};
	struct order_fixture *f = *state;

	f->rng.state = 3;
	for (size_t s = 0; s < ARRAY_SIZE(spreads); s++) {
		uint64_t now = 0;

		for (int i = 0; i < 20000; i++) {
			/* Phases of filling up and of emptying. */
			bool more = rng__next(&f->rng) % 8 < (i / 1000 % 2 ? 3 : 5);

			now += rng__next(&f->rng) % 3;
			if (more && f->n_free)
				push(f, now + rng__next(&f->rng) % spreads[s]);
			else if (f->ref.n)
				pop(f);
		}
		while (f->ref.n)
			pop(f);
	}
}

/* --- memory ----------------------------------------------------------------------------------- */

enum { BLOCKS = 100 };

/* A frame of @len bytes of @fill is read, as readv() would. */
static void read_frame(struct tapq_pool *p, size_t len, uint8_t fill)
{
	struct iovec iov[TAPQ_CHAIN_MAX];

	tapq_pool__rx_iov(p, iov);
	for (int i = 0; i < TAPQ_CHAIN_MAX && len; i++) {
		size_t part = len < iov[i].iov_len ? len : iov[i].iov_len;

		memset(iov[i].iov_base, fill, part);
		len -= part;
	}
	assert_int_equal(len, 0);
}

static void check_frame(const struct tapq_pool *p, uint32_t item, size_t len, uint8_t fill)
{
	struct iovec iov[TAPQ_CHAIN_MAX];
	int n = tapq_pool__frame(p, item, iov);
	size_t total = 0;

	for (int i = 0; i < n; i++) {
		const uint8_t *bytes = iov[i].iov_base;

		total += iov[i].iov_len;
		for (size_t j = 0; j < iov[i].iov_len; j++)
			assert_int_equal(bytes[j], fill);
	}
	assert_int_equal(total, len);
}

static void test_pool_limit(void **state)
{
	void *mem = malloc(tapq_pool__size(BLOCKS));
	uint32_t item[BLOCKS];
	struct tapq_pool p;

	tapq_pool__init(&p, mem, BLOCKS);
	for (uint32_t i = 0; i < BLOCKS; i++) {
		read_frame(&p, 60, (uint8_t)i);
		item[i] = tapq_pool__store(&p, 12, 60);
		assert_int_not_equal(item[i], TAPQ_NONE);
		assert_true(item[i] < tapq_pool__total_blocks(BLOCKS));
	}
	read_frame(&p, 60, 0xff);
	assert_int_equal(tapq_pool__store(&p, 12, 60), TAPQ_NONE);
	for (uint32_t i = 0; i < BLOCKS; i++) {
		check_frame(&p, item[i], 60 - 12, (uint8_t)i);
		tapq_pool__free(&p, item[i]);
	}
	assert_int_equal(p.used, 0);
	/* A large frame uses only the blocks that it fills. */
	read_frame(&p, TAPQ_FRAME_MAX, 7);
	item[0] = tapq_pool__store(&p, 8, TAPQ_FRAME_MAX);
	assert_int_equal(p.used, tapq_pool__blocks(TAPQ_FRAME_MAX));
	check_frame(&p, item[0], TAPQ_FRAME_MAX - 8, 7);
	tapq_pool__free(&p, item[0]);
	free(mem);
}

struct stored_frame {
	uint32_t item;
	size_t len;
	uint8_t fill;
};

/* Frames of all sizes are stored and freed without overlapping or getting lost. */
static void test_pool_random(void **state)
{
	static const size_t sizes[] = {40, 1540, 2048, 2049, 9000, 40000, TAPQ_FRAME_MAX};
	void *mem = malloc(tapq_pool__size(BLOCKS));
	struct stored_frame kept[BLOCKS];
	size_t n = 0, used = 0, refused = 0;
	struct tapq_pool p;
	struct rng rng;

	rng.state = 5;
	tapq_pool__init(&p, mem, BLOCKS);
	for (int i = 0; i < 3000; i++) {
		size_t len = sizes[rng__next(&rng) % ARRAY_SIZE(sizes)];
		struct stored_frame k = {.len = len, .fill = (uint8_t)i};

		if (n && rng__next(&rng) % 2) {
			size_t which = rng__next(&rng) % n;

			check_frame(&p, kept[which].item, kept[which].len - 8, kept[which].fill);
			tapq_pool__free(&p, kept[which].item);
			used -= tapq_pool__blocks(kept[which].len);
			kept[which] = kept[--n];
			continue;
		}
		read_frame(&p, len, k.fill);
		k.item = tapq_pool__store(&p, 8, len);
		if (k.item == TAPQ_NONE) {
			assert_true(used + tapq_pool__blocks(len) > BLOCKS);
			refused++;
			continue;
		}
		used += tapq_pool__blocks(len);
		kept[n++] = k;
		assert_int_equal(p.used, used);
		assert_true(p.fresh <= tapq_pool__total_blocks(BLOCKS));
	}
	assert_true(refused > 0);
	free(mem);
}

UNIT_TESTS(cmocka_unit_test_setup_teardown(test_empty, set_up, tear_down),
	   cmocka_unit_test_setup_teardown(test_in_order_needs_no_heap, set_up, tear_down),
	   cmocka_unit_test_setup_teardown(test_ties_keep_arrival_order, set_up, tear_down),
	   cmocka_unit_test_setup_teardown(test_backwards, set_up, tear_down),
	   cmocka_unit_test_setup_teardown(test_random, set_up, tear_down),
	   cmocka_unit_test(test_pool_limit), cmocka_unit_test(test_pool_random))

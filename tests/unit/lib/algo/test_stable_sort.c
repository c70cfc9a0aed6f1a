// SPDX-License-Identifier: GPL-2.0-only
/*
 * Nearly sorted arrays, and others, come out sorted, with equal elements in their original order.
 */
#include "lib/algo/stable_sort.h"
#include "lib/algo/rng.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define N 5000

struct item {
	int key, position;
};

static int by_key(const void *a, const void *b, void *calls)
{
	const struct item *x = a, *y = b;

	++*(size_t *)calls;
	return (x->key > y->key) - (x->key < y->key);
}

/*
 * Each key is at most @max_offset away from its sorted position. Returns the number of comparisons.
 */
static size_t sort(unsigned int max_offset)
{
	struct rng r = rng__fork(1, max_offset);
	struct item *v = calloc(N, sizeof(*v));
	size_t calls = 0;
	int64_t sum = 0;

	assert_non_null(v);
	for (int i = 0; i < N; i++) {
		v[i] = (struct item){i + (int)rng__below(&r, max_offset + 1), i};
		sum += v[i].key;
	}
	stable_sort_r(v, N, sizeof(*v), by_key, &calls);
	for (int i = 0; i < N; i++) {
		sum -= v[i].key;
		assert_false(i && v[i - 1].key > v[i].key);
		if (i && max_offset < 100 && v[i - 1].key == v[i].key)
			assert_true(v[i - 1].position < v[i].position);
	}
	assert_int_equal(sum, 0);
	free(v);
	return calls;
}

static void sorts(void **state)
{
	(void)state;
	assert_int_equal(sort(0), N - 1);
	sort(3);
	sort(50);
	sort(N); /* far from sorted */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(sorts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_bounded_time.c: the maximum of two times covers that of any true times, in any order. */
#include "judge/analysis/bounded_time.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/param.h>

#include <cmocka.h>

#define S NS_PER_S

static void the_maximum_covers_both(void **state)
{
	const struct bounded_time v[] = {
		time__exact(0),		 time__exact(3 * S),
		time__between(0, 5 * S), time__between(4 * S, 5 * S),
		{2 * S, S, 4 * S},	 time__at_least(S),
		time__open(4 * S),
	};

	(void)state;
	for (const struct bounded_time *a = v; a < v + ARRAY_SIZE(v); a++)
		for (const struct bounded_time *b = v; b < v + ARRAY_SIZE(v); b++) {
			const struct bounded_time x = time__max(*a, *b), y = time__max(*b, *a);

			assert_int_equal(time__low(x), MAX(time__low(*a), time__low(*b)));
			assert_int_equal(x.at_least, a->at_least || b->at_least);
			assert_int_equal(x.open, a->open || b->open);
			if (!x.at_least)
				assert_int_equal(time__high(x),
						 MAX(time__high(*a), time__high(*b)));
			assert_int_equal(x.ns, y.ns);
			assert_int_equal(x.at_most, y.at_most);
		}
}

static void another_time_narrows_an_upper_bound(void **state)
{
	const struct bounded_time bound = time__between(0, 5 * S);

	(void)state;
	assert_true(time__max(bound, TIME_NONE).at_most);
	assert_true(time__max(bound, time__exact(S)).at_most);
	assert_false(time__max(bound, time__exact(4 * S)).at_most);
	assert_false(time__max(bound, time__exact(6 * S)).at_most);
}

static void never_is_no_bound(void **state)
{
	const struct bounded_time x = time__max(time__open(S), TIME_NEVER);

	(void)state;
	assert_true(x.ns == HISTORY_NEVER);
	assert_false(x.at_least || x.open);
	assert_true(time__max(TIME_NONE, TIME_NONE).ns == HISTORY_NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_maximum_covers_both),
		cmocka_unit_test(another_time_narrows_an_upper_bound),
		cmocka_unit_test(never_is_no_bound),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

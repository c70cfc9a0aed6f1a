// SPDX-License-Identifier: GPL-2.0-only
/* test_agreement.c: which differences between the windows of two nodes count. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "record/merge/agreement.h"
#include "lib/clock.h"
#include "lib/cleanup.h"

#include <stdlib.h>

static void windows_of_two_nodes(void **state)
{
	/* All in ms. A window of {0, 0} is none. */
	static const struct {
		struct window first[2], second[2];
		int64_t joined;
		struct window missed; /* by the second node */
	} cases[] = {
		{{{1000, 5000}}, {{1000, 5000}}},
		{{{1000, 5000}}, {{1900, 5900}}},
		{{{1000, 5000}}, {{2100, 6100}}, .missed = {1000, 2100}},
		{{{2100, 6100}}, {{1000, 5000}}, .missed = {5000, 6100}},
		{{{1000, 1400}}, {{1200, 1600}}},
		{{{1000, 1400}}, {{1300, 1700}}, .missed = {1000, 1300}},
		/* The second node chose another server. */
		{{{1000, 5000}}, .missed = {1000, 5000}},
		{{{1000, 1100}}, .missed = {1000, 1100}},
		{.second = {{1000, 5000}}},
		/* The fault follows a role, which leaves and returns. */
		{{{1000, 3000}, {6000, 9000}}, {{1100, 3100}, {6100, 9000}}},
		{{{1000, 3000}, {6000, 9000}}, {{1100, 3100}}, .missed = {6000, 9000}},
		{{{1000, 9000}}, {{1000, 3000}, {6000, 9000}}, .missed = {3000, 6000}},
		/* The second node joined late. */
		{{{1000, 5000}}, .joined = 6000},
		{{{1000, 5000}}, {{4000, 5000}}, .joined = 4000},
		{{{1000, 5000}}, .joined = 3000, .missed = {3000, 5000}},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct window present = {cases[i].joined * NS_PER_MS, 10 * NS_PER_S};
		struct window missed = {0};
		struct agreement a = {0};

		for (size_t k = 0; k < 4; k++) {
			const struct window w = k < 2 ? cases[i].first[k] : cases[i].second[k - 2];

			if (!w.end_ns)
				continue;
			agreement__add(&a, k / 2, 0, w.start_ns * NS_PER_MS, true);
			agreement__add(&a, k / 2, 0, w.end_ns * NS_PER_MS, false);
		}
		assert_int_equal(agreement__find_missed(&a, 1, present, &missed),
				 cases[i].missed.end_ns > 0);
		assert_int_equal(missed.start_ns, cases[i].missed.start_ns * NS_PER_MS);
		assert_int_equal(missed.end_ns, cases[i].missed.end_ns * NS_PER_MS);
		free(a.v);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(windows_of_two_nodes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_trial_log.c: an interrupted search is resumed, but not a finished one or that of another
 * experiment.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/search/trial_log.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static char dir[] = "/tmp/record-XXXXXX";

/* Open the log, and check the number of trials from the earlier search. */
static struct trial_log open_as(uint64_t hash, uint64_t seed, uint64_t expected_seed, size_t n)
{
	struct trial_log r;
	struct error err = {0};

	if (trial_log__open(dir, hash, &seed, &r, &err))
		fail_msg("%s", err.msg);
	assert_int_equal(r.resumed, n > 0);
	assert_int_equal(r.n, n);
	assert_int_equal(seed, expected_seed);
	return r;
}

static void test_resume(void **state)
{
	const struct trial none = {0},
			   cut = {.n = 1, .v = {{.target = VICTIM_LEADER, .for_ns = 5}}};
	const struct trial_result success = {.verdict = RESULT_PASS},
				  failure = {.verdict = RESULT_FAIL};
	struct trial_log r = open_as(7, 1, 1, 0), other;
	uint64_t seed = 1;
	char path[64];

	(void)state;
	trial_log__close(&r);
	/* It was stopped in its first run. */
	r = open_as(7, 2, 2, 0);
	assert_int_equal(trial_log__open(dir, 7, &seed, &other, NULL), -EBUSY);
	assert_int_equal(trial_log__add(&r, &none), 0);
	assert_int_equal(trial_log__write(&r, 0, &success, "without faults"), 0);
	assert_int_equal(trial_log__add(&r, &cut), 1);
	assert_int_equal(trial_log__add(&r, &cut), 2);
	assert_int_equal(trial_log__write(&r, 2, &failure, "cut"), 0);
	trial_log__close(&r);
	r = open_as(7, 3, 2, 3);
	assert_int_equal(r.v[0].result.verdict, RESULT_PASS);
	assert_int_equal(r.v[1].result.verdict, RESULT_INVALID); /* it was running */
	assert_int_equal(r.v[2].result.verdict, RESULT_FAIL);
	assert_int_equal(trial__hash(&r.v[2].trial), trial__hash(&cut));
	assert_int_equal(trial_log__finish(&r, "found"), 0);
	trial_log__close(&r);
	r = open_as(7, 4, 4, 0);
	assert_int_equal(trial_log__add(&r, &none), 0);
	assert_int_equal(trial_log__write(&r, 0, &success, ""), 0);
	trial_log__close(&r);
	r = open_as(8, 5, 5, 0);
	trial_log__close(&r);
	snprintf(path, sizeof(path), "%s/trials.jsonl", dir);
	unlink(path);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_resume)};
	int failed;

	if (!mkdtemp(dir))
		return 1;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	rmdir(dir);
	return failed;
}

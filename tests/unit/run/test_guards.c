// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_guards.c: guards are evaluated on a long record, and the controller does not read it for
 * that.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "lib/clock.h"
#include "run/guards.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { OPS = 20000 };

static void write_op(FILE *f, int i)
{
	fprintf(f,
		"{\"t_ns\":%d000,\"type\":\"op\",\"workload\":\"w\",\"client\":0,\"node\":\"a\","
		"\"op\":\"add\",\"value\":%d,\"intended_ns\":%d000,\"invoke_ns\":%d000,"
		"\"return_ns\":%d000,\"outcome\":\"ok\"}\n",
		i + 1, i, i + 1, i + 1, i + 1);
}

static void write_record(FILE *f, int ops)
{
	fputs("{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"name\":\"test\",\"seed\":1,"
	      "\"duration_ns\":100000000000,\"traffic_bin_ns\":100000000,\"nodes\":[\"a\"],"
	      "\"faults\":[],\"resources\":[],\"workloads\":[{\"name\":\"w\",\"system\":\"redis\","
	      "\"check\":\"set\",\"nodes\":[\"a\"],\"clients\":1,\"rate_per_s\":100,\"reads\":0,"
	      "\"timeout_ns\":1000000000}],\"expect\":[]}\n",
	      f);
	for (int i = 0; i < ops; i++)
		write_op(f, i);
	fflush(f);
}

/* Bytes that this thread has read from files. */
static long long bytes_read(void)
{
	FILE *f = fopen("/proc/thread-self/io", "re");
	long long n = -1;

	if (f) {
		if (fscanf(f, "rchar: %lld", &n) != 1)
			n = -1;
		fclose(f);
	}
	return n;
}

/*
 * Ticks as the event loop does, with the run time frozen, until a guard fires or @polls ticks have
 * passed.
 */
static bool fires(struct guards *guards, int64_t now, int polls)
{
	for (int i = 0; i < polls; i++) {
		if (guards__tick(guards, NULL, now))
			return true;
		usleep(10000);
	}
	return false;
}

static void test_long_record(void **state)
{
	char dir[] = "/tmp/test_guard.XXXXXX", path[64], when[64];
	struct expectation guard = {.text = when};
	struct experiment e = {.guards = &guard, .n_guards = 1};
	struct journal *journal = journal__new(NULL, NULL);
	struct analysis_worker *worker = analysis_worker__new(&e, dir, false);
	struct guards *guards = guards__new(&e, journal, worker);
	char remove[64];
	json_t *result;
	long long before;
	FILE *f;

	(void)state;
	assert_non_null(mkdtemp(dir));
	snprintf(path, sizeof(path), "%s/events.jsonl", dir);
	f = fopen(path, "we");
	assert_non_null(f);
	write_record(f, OPS);
	snprintf(when, sizeof(when), "writes.acked > %d", OPS);
	assert_int_equal(analysis_worker__start(worker), 0);
	before = bytes_read();
	assert_false(fires(guards, 0, 200));
	if (before >= 0) /* the kernel counts them */
		assert_in_range(bytes_read() - before, 0, 10000);
	assert_true(guards__next(guards) >= NS_PER_S);

	/* One more operation makes the condition true. */
	write_op(f, OPS);
	fclose(f);
	/* A slow first evaluation may end only now, and postpone the next one. */
	for (int i = 0; !fires(guards, guards__next(guards), 1); i++)
		assert_true(i < 10000);
	assert_string_equal(journal__reason(journal), "guard: writes.acked > 20000");

	result = analysis_worker__report(worker);
	assert_int_equal(json_integer_value(json_object_get(result, "code")), 0);
	assert_true(json_is_object(json_object_get(result, "summary")));
	json_decref(result);
	assert_false(analysis_worker__is_running(worker));
	guards__free(guards);
	analysis_worker__free(worker);
	journal__free(journal);
	snprintf(remove, sizeof(remove), "rm -r %s", dir);
	assert_int_equal(system(remove), 0);
	if (before < 0)
		skip();
}

/* Stalled clients yield no data, so their guard could never fire. The run is aborted. */
static void test_lost_source(void **state)
{
	char dir[] = "/tmp/test_guard.XXXXXX", path[64], when[] = "writes.acked > 1000000";
	struct expectation guard = {.text = when};
	struct experiment e = {.guards = &guard, .n_guards = 1};
	struct journal *journal = journal__new(NULL, NULL);
	struct analysis_worker *worker = analysis_worker__new(&e, dir, true);
	struct guards *guards = guards__new(&e, journal, worker);
	FILE *f;

	(void)state;
	assert_non_null(mkdtemp(dir));
	snprintf(path, sizeof(path), "%s/events.jsonl", dir);
	f = fopen(path, "we");
	assert_non_null(f);
	write_record(f, 1);
	fputs("{\"t_ns\":11000000000,\"type\":\"op\",\"workload\":\"w\",\"client\":0,\"node\":\"a\","
	      "\"op\":\"add\",\"value\":2,\"intended_ns\":10000000000,\"invoke_ns\":null,"
	      "\"return_ns\":11000000000,\"outcome\":\"fail\",\"cause\":\"stalled\"}\n",
	      f);
	fclose(f);
	assert_int_equal(analysis_worker__start(worker), 0);
	assert_true(fires(guards, 11 * NS_PER_S, 12000));
	assert_int_equal(journal__outcome(journal), RUN_ABORTED);
	assert_non_null(strstr(journal__impairment(journal), "have yielded no data for 10 s"));
	guards__free(guards);
	analysis_worker__free(worker);
	journal__free(journal);
	assert_int_equal(unlink(path), 0);
	assert_int_equal(rmdir(dir), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_long_record),
		cmocka_unit_test(test_lost_source),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

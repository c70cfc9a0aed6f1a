// SPDX-License-Identifier: GPL-2.0-only
/* Runs real workloads in the caller's own namespace, and checks their records. */
#include "unit/observe/live.h"
#include "start.h"

struct tally {
	uint64_t add_ok, add_fail, add_unknown, reads, unsent;
};

static struct tally tally(void)
{
	json_t *all = events("op"), *o;
	struct tally t = {0};
	bool seen[10000] = {false};
	size_t i;

	json_array_foreach(all, i, o) {
		const char *outcome = str(o, "outcome");

		assert_int_equal(num(o, "t_ns"), num(o, "return_ns"));
		assert_true(num(o, "intended_ns") <= num(o, "return_ns"));
		if (json_is_null(json_object_get(o, "invoke_ns"))) {
			assert_string_equal(outcome, "fail");
			t.unsent++;
		} else {
			assert_true(num(o, "invoke_ns") >= num(o, "intended_ns"));
			assert_true(num(o, "invoke_ns") <= num(o, "return_ns"));
		}
		if (!strcmp(str(o, "op"), "read")) {
			t.reads++;
			continue;
		}
		assert_in_range(num(o, "value"), 0, ARRAY_SIZE(seen) - 1);
		assert_false(seen[num(o, "value")]);
		seen[num(o, "value")] = true;
		t.add_ok += !strcmp(outcome, "ok");
		t.add_fail += !strcmp(outcome, "fail");
		t.add_unknown += !strcmp(outcome, "unknown");
	}
	json_decref(all);
	return t;
}

static void run_load(struct load_config *cfg, int64_t for_ns, struct load_counts *ret)
{
	struct load *l = NULL;

	cfg->w.name = (char *)"set";
	cfg->w.system = (char *)"redis";
	if (!cfg->w.check)
		cfg->w.check = (char *)"set";
	assert_int_equal(0, open_and_start(cfg, env.journal, &l, &env.err));
	clock__sleep_until(clock__now() + for_ns);
	load__stop(l);
	load__counts(l, 0, ret);
	load__free(l);
}

static void test_load_bad_config(void **state)
{
	struct load_instance instance = {"n1", env.netns, "127.0.0.1"};
	struct load_config load = {.w.name = (char *)"w",
				   .w.system = (char *)"redis",
				   .w.check = (char *)"set",
				   .instances = &instance,
				   .n_instances = 1,
				   .w.clients = 1,
				   .w.rate_per_s = 10,
				   .w.timeout_ns = NS_PER_S};
	struct load *l = NULL;

	(void)state;
	load.w.name = (char *)"a?cas=1"; /* the name is used in paths and SQL statements */
	assert_int_equal(-EINVAL, open_and_start(&load, env.journal, &l, &env.err));
	load.w.name = (char *)"w";
	load.w.check = (char *)"lock"; /* not supported for MySQL */
	load.w.system = (char *)"mysql";
	assert_int_equal(-EINVAL, open_and_start(&load, env.journal, &l, &env.err));
	load.w.check = (char *)"set";
	load.w.system = (char *)"nosuch";
	assert_int_equal(-EINVAL, open_and_start(&load, env.journal, &l, &env.err));
	load.w.system = (char *)"redis";
	load.w.rate_per_s = 0;
	assert_int_equal(-EINVAL, open_and_start(&load, env.journal, &l, &env.err));
	load.w.rate_per_s = 10;
	instance.netns_fd = 1 << 20; /* not an open descriptor */
	assert_int_equal(-EBADF, open_and_start(&load, env.journal, &l, &env.err));
	assert_null(l);
	instance.netns_fd = -1; /* its pod may appear later */
	assert_int_equal(0, open_and_start(&load, env.journal, &l, &env.err));
	load__free(l);
}

/* With no server listening, every operation fails at once, at the configured rate. */
static void test_load_refused(void **state)
{
	struct load_instance instance = {"n1", env.netns, "127.0.0.1"};
	struct fake f = {.serve = fake__close};
	struct load_counts c;
	struct tally t;
	int64_t began, max_attempts;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	fake__end(&f);
	struct load_config cfg = {.instances = &instance,
				  .n_instances = 1,
				  .w.port = f.port,
				  .w.clients = 3,
				  .w.rate_per_s = 500,
				  .w.reads = 0.5,
				  .w.timeout_ns = NS_PER_S};
	began = clock__now();
	run_load(&cfg, 200 * NS_PER_MS, &c);
	/* The clients run until they are stopped, which may be late on a busy host. */
	max_attempts = 3 + (clock__now() - began) * 500 / NS_PER_S;
	t = tally();
	assert_in_range(c.attempted, 80, max_attempts);
	assert_int_equal(c.attempted, c.failed);
	assert_int_equal(c.reads, 0); /* no write was acknowledged, so there is nothing to read */
	assert_int_equal(t.add_fail, c.failed);
	assert_int_equal(t.unsent, 0);
}

/*
 * If the server never responds, operations that could not be sent in time are recorded, so the rate
 * is maintained.
 */
static void test_load_hangs(void **state)
{
	struct load_instance instance = {"n1", env.netns, "127.0.0.1"};
	struct fake f = {.serve = fake__silent};
	struct load_counts c;
	int64_t elapsed_ms;
	struct tally t;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	struct load_config cfg = {.instances = &instance,
				  .n_instances = 1,
				  .w.port = f.port,
				  .w.clients = 1,
				  .w.rate_per_s = 200,
				  .w.timeout_ns = 50 * NS_PER_MS};
	elapsed_ms = -clock__now() / NS_PER_MS;
	run_load(&cfg, 400 * NS_PER_MS, &c);
	elapsed_ms += clock__now() / NS_PER_MS;
	fake__end(&f);
	t = tally();
	assert_int_equal(c.attempted, c.unknown + c.failed);
	assert_int_equal(c.acked, 0);
	assert_int_equal(t.unsent, c.failed);
	/* The client waits 50 ms for each request, and longer if it is stalled. */
	assert_in_range(c.unknown, 1, elapsed_ms / 50 + 1);
	/* At least 80 were due. Those of the last 50 ms, and behind the one in flight, may be missing. */
	assert_in_range(c.attempted, 55, elapsed_ms / 5 + 2);
}

/*
 * The server closes the connection after each request, so the outcome is unknown, and the same
 * value is retried as often as the policy allows. In a closed loop, the client waits for the last
 * attempt.
 */
static void test_load_retries(void **state)
{
	struct load_instance instance = {"n1", env.netns, "127.0.0.1"};
	struct fake f = {.serve = fake__hang_up};
	json_int_t attempt = 0, last = 0, value = -1;
	struct load_counts c;
	json_t *all, *o;
	size_t i;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	struct load_config cfg = {
		.instances = &instance,
		.n_instances = 1,
		.w.port = f.port,
		.w.clients = 1,
		.w.mode = LOAD_CLOSED,
		.w.timeout_ns = 5 * NS_PER_S,
		.w.retry = {.policy = RETRY_FIXED, .delay_ns = 3 * NS_PER_MS, .attempts = 3}};
	run_load(&cfg, 200 * NS_PER_MS, &c);
	fake__end(&f);
	all = events("op");
	assert_int_equal(c.attempted, json_array_size(all));
	assert_true(c.attempted >= 7);
	json_array_foreach(all, i, o) {
		attempt = (json_int_t)i % 3;
		assert_string_equal(str(o, "outcome"), "unknown");
		assert_int_equal(num(o, "intent"), i / 3);
		if (attempt) {
			assert_int_equal(num(o, "attempt"), attempt);
			assert_int_equal(num(o, "value"), value);
			assert_true(num(o, "invoke_ns") - last >= 3 * NS_PER_MS);
		} else {
			assert_null(json_object_get(o, "attempt"));
			assert_true(num(o, "value") > value);
			assert_true(num(o, "intended_ns") >= last);
		}
		value = num(o, "value");
		last = num(o, "return_ns");
	}
	json_decref(all);
}

/* An increment with an unknown outcome is not retried, because it could be counted twice. */
static void test_load_increment_is_not_retried(void **state)
{
	struct load_instance instance = {"n1", env.netns, "127.0.0.1"};
	struct fake f = {.serve = fake__hang_up};
	struct load_counts c;
	json_t *all, *o;
	size_t i;

	(void)state;
	assert_int_equal(0, fake__start(&f));
	struct load_config cfg = {.w.check = (char *)"counter",
				  .instances = &instance,
				  .n_instances = 1,
				  .w.port = f.port,
				  .w.clients = 1,
				  .w.mode = LOAD_CLOSED,
				  .w.think_ns = NS_PER_MS,
				  .w.timeout_ns = 5 * NS_PER_S,
				  .w.retry = {.policy = RETRY_IMMEDIATE, .attempts = 3}};
	run_load(&cfg, 100 * NS_PER_MS, &c);
	fake__end(&f);
	all = events("op");
	assert_true(json_array_size(all) > 1);
	json_array_foreach(all, i, o) {
		assert_string_equal(str(o, "outcome"), "unknown");
		assert_null(json_object_get(o, "attempt"));
		assert_int_equal(num(o, "intent"), i);
	}
	json_decref(all);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		with_env(test_load_bad_config),
		with_env(test_load_refused),
		with_env(test_load_hangs),
		with_env(test_load_retries),
		with_env(test_load_increment_is_not_retried),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

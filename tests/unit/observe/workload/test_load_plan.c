// SPDX-License-Identifier: GPL-2.0-only
/* The pacing of clients: arrivals, think times, retries, retry budgets and keys. */
#include "lib/clock.h"
#include "observe/workload/plan.h"
#include "observe/workload/pool.h"

#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define CLIENTS 7
#define N 20000

static int by_value(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

/*
 * Returns the first @per_client arrivals of every client, sorted. Asserts that request numbers are
 * unique.
 */
static int64_t *arrivals(const struct pacing *how, uint64_t seed, size_t per_client)
{
	int64_t *v = calloc(per_client * CLIENTS, sizeof(*v));
	bool *seen = calloc(per_client * CLIENTS, sizeof(*seen));
	size_t n = 0;

	assert_non_null(v);
	assert_non_null(seen);
	for (unsigned int c = 0; c < CLIENTS; c++) {
		struct pace p;
		int64_t last = INT64_MIN;

		pace__init(&p, seed, c);
		for (size_t i = 0; i < per_client; i++) {
			uint64_t request_id;

			v[n] = pace__next(&p, how, c, how->start_ns, &request_id);
			assert_true(v[n] >= last);
			last = v[n++];
			assert_true(request_id < per_client * CLIENTS && !seen[request_id]);
			seen[request_id] = true;
		}
	}
	free(seen);
	qsort(v, n, sizeof(*v), by_value);
	return v;
}

static void test_even(void **state)
{
	struct pacing how = {.rate_per_s = 500, .clients = CLIENTS, .start_ns = 12345};
	int64_t *v = arrivals(&how, 1, 1000);

	(void)state;
	for (int64_t i = 0; i < (int64_t)1000 * CLIENTS; i++)
		/* truncated to whole ns */
		assert_in_range(v[i] - i * 2 * NS_PER_MS, 12345 - 1, 12345);
	free(v);
}

/* Counts in equal bins have the rate as their mean, and as their variance. */
static void test_poisson(void **state)
{
	struct pacing how = {
		.rate_per_s = 1000, .poisson = true, .clients = CLIENTS, .start_ns = 5 * NS_PER_S};
	size_t per_client = N / CLIENTS, bins = 300, counts[300] = {0}, i = 0;
	int64_t *v = arrivals(&how, 1, per_client), bin = 50 * NS_PER_MS;
	double sum = 0, squares = 0, mean, fano;

	(void)state;
	for (size_t b = 0; b < bins; b++)
		for (; v[i] < how.start_ns + (int64_t)(b + 1) * bin; i++)
			counts[b]++;
	for (size_t b = 0; b < bins; b++) {
		sum += (double)counts[b];
		squares += (double)counts[b] * (double)counts[b];
	}
	mean = sum / (double)bins;
	fano = (squares / (double)bins - mean * mean) / mean;
	/*
	 * 300 bins of 50: the mean has a standard error of 0.4, the Fano factor one of sqrt(2/300)
	 * = 0.08
	 */
	assert_true(fabs(mean - 50) < 2);
	assert_true(fabs(fano - 1) < 0.33);
	free(v);
}

static void test_think(void **state)
{
	struct pacing how = {.mode = LOAD_CLOSED, .think_ns = 5400 * NS_PER_MS, .clients = 1};
	double sum = 0, squares = 0, mean;
	uint64_t request_id;
	struct pace p;

	(void)state;
	pace__init(&p, 3, 0);
	for (int i = 0; i < N; i++) {
		int64_t t = pace__next(&p, &how, 0, NS_PER_S, &request_id) - NS_PER_S;

		assert_true(t >= 0);
		assert_int_equal(request_id, i);
		sum += (double)t / NS_PER_S;
		squares += (double)t / NS_PER_S * (double)t / NS_PER_S;
	}
	mean = sum / N;
	/*
	 * standard error of the mean: 5.4 / sqrt(20000) = 0.038; the standard deviation equals the
	 * mean
	 */
	assert_true(fabs(mean - 5.4) < 4 * 0.038);
	assert_true(fabs(sqrt(squares / N - mean * mean) - 5.4) < 0.3);
	how.think_ns = 0;
	assert_int_equal(pace__next(&p, &how, 0, 77, &request_id), 77);
}

/* The same seed and client give the same times; another seed or client gives different ones. */
static void test_seeds(void **state)
{
	struct pacing how = {.mode = LOAD_CLOSED, .think_ns = NS_PER_S, .clients = 2};
	struct pace a, b, c, d;
	uint64_t request_id;
	int64_t first;

	(void)state;
	pace__init(&a, 1, 0);
	pace__init(&b, 1, 0);
	pace__init(&c, 1, 1);
	pace__init(&d, 2, 0);
	first = pace__next(&a, &how, 0, 0, &request_id);
	assert_int_equal(first, pace__next(&b, &how, 0, 0, &request_id));
	assert_int_not_equal(first, pace__next(&c, &how, 1, 0, &request_id));
	assert_int_not_equal(first, pace__next(&d, &how, 0, 0, &request_id));
}

static void test_no_overflow(void **state)
{
	struct pacing how = {.rate_per_s = 1e-9, .clients = CLIENTS, .start_ns = NS_PER_S};
	struct pace p;
	uint64_t request_id;

	(void)state;
	for (int poisson = 0; poisson < 2; poisson++) {
		how.poisson = poisson;
		pace__init(&p, 1, 6);
		for (int i = 0; i < 100; i++)
			assert_true(pace__next(&p, &how, 6, 0, &request_id) >= NS_PER_S);
	}
}

static void test_retry(void **state)
{
	struct rng r = rng__fork(1, 1);
	struct retry t = {.policy = RETRY_IMMEDIATE,
			  .delay_ns = 2 * NS_PER_S,
			  .base_ns = 100 * NS_PER_MS,
			  .cap_ns = 10 * NS_PER_S};

	(void)state;
	for (unsigned int k = 0; k < 1000; k += 100)
		assert_int_equal(retry__delay_ns(&t, k, &r), 0);
	t.policy = RETRY_FIXED;
	for (unsigned int k = 0; k < 1000; k += 100)
		assert_int_equal(retry__delay_ns(&t, k, &r), 2 * NS_PER_S);
	t.policy = RETRY_EXPONENTIAL;
	for (unsigned int k = 0; k < 2000; k++)
		assert_int_equal(retry__delay_ns(&t, k, &r),
				 k < 7 ? 100 * NS_PER_MS << k : 10 * NS_PER_S);
	/*
	 * uniform between 0 and the exponential delay: check the bounds, the mean and the deciles
	 */
	t.policy = RETRY_FULL_JITTER;
	for (unsigned int k = 0; k < 10; k += 3) {
		double top = k < 7 ? 0.1 * (1 << k) : 10, sum = 0;
		int tenths[10] = {0};

		for (int i = 0; i < N; i++) {
			double x = (double)retry__delay_ns(&t, k, &r) / NS_PER_S;

			assert_true(x >= 0 && x < top);
			sum += x;
			tenths[(int)(x / top * 10)]++;
		}
		assert_true(fabs(sum / N / top - 0.5) < 0.01); /* 5 standard errors */
		for (int i = 0; i < 10; i++)
			assert_in_range(tenths[i], N / 10 - 220, N / 10 + 220);
	}
}

/*
 * Retries never exceed the budget's fraction of the operations, and bursts never exceed the token
 * bucket.
 */
static void test_budget(void **state)
{
	struct retry_budget b = {0};
	struct rng r = rng__fork(1, 2);
	int operations = 0, retries = 0, burst = 0;

	(void)state;
	assert_false(budget__withdraw(&b, 0.1));
	for (int i = 0; i < N; i++) {
		operations++;
		budget__deposit(&b, 0.1);
		for (uint64_t k = rng__below(&r, 3); k; k--)
			retries += budget__withdraw(&b, 0.1);
		assert_true(retries <= operations / 10);
	}
	/* the whole budget was used */
	assert_true(retries >= N / 10 - BUDGET_TOKENS);
	for (int i = 0; i < 1000; i++)
		budget__deposit(&b, 0.1);
	while (budget__withdraw(&b, 0.1))
		burst++;
	assert_int_equal(burst, BUDGET_TOKENS);
	/* a budget of 0 is unlimited */
	for (int i = 0; i < 100; i++)
		assert_true(budget__withdraw(&b, 0));
}

static void test_keys(void **state)
{
	struct rng r = rng__fork(1, 3);
	struct keyspace k;
	int counts[4] = {0};
	double sum = 1 + 1 / 2. + 1 / 3. + 1 / 4.;

	(void)state;
	keyspace__init(&k, 4, 0);
	for (int i = 0; i < N; i++)
		counts[keyspace__draw(&k, &r)]++;
	for (int i = 0; i < 4; i++)
		assert_in_range(counts[i], N / 4 - 300, N / 4 + 300);
	keyspace__reset(&k);
	keyspace__init(&k, 4, 1);
	memset(counts, 0, sizeof(counts));
	for (int i = 0; i < N; i++)
		counts[keyspace__draw(&k, &r)]++;
	for (int i = 0; i < 4; i++)
		assert_true(fabs(counts[i] - N / sum / (i + 1)) < 300);
	keyspace__reset(&k);
	keyspace__init(&k, 1, 5);
	assert_int_equal(keyspace__draw(&k, &r), 0);
	keyspace__reset(&k);
}

/*
 * Processes that share a workload use the same numbering per client. One that joins late starts
 * with the operation that is due then.
 */
static void numbers_of_a_shared_workload(void **state)
{
	struct pacing how = {.mode = LOAD_OPEN,
			     .rate_per_s = 100,
			     .clients = 4,
			     .start_ns = 1000,
			     .first = 1 << 20};
	struct pace p;
	uint64_t request_id;
	int64_t due;

	(void)state;
	assert_int_equal(pacing__op_id(&how, 0, 3), (4ULL << 20) + 3);
	for (unsigned int client = 0; client < 4; client++) {
		pace__init(&p, 1, client);
		pace__skip(&p, &how, client, how.start_ns + NS_PER_S);
		due = pace__next(&p, &how, client, how.start_ns + NS_PER_S, &request_id);
		assert_true(due > how.start_ns + NS_PER_S);
		assert_true(due <= how.start_ns + NS_PER_S + 4 * NS_PER_S / 100);
		assert_int_equal(request_id % 4, client);
		assert_true(request_id >= 4ULL << 20);
	}
	/* nothing is skipped before the client's first operation is due */
	pace__init(&p, 1, 2);
	pace__skip(&p, &how, 2, how.start_ns);
	assert_int_equal(pace__next(&p, &how, 2, how.start_ns, &request_id),
			 how.start_ns + 2 * NS_PER_S / 100);
	how.poisson = true;
	pace__init(&p, 1, 2);
	pace__skip(&p, &how, 2, how.start_ns + NS_PER_S);
	assert_true(pace__next(&p, &how, 2, how.start_ns, &request_id) >= how.start_ns + NS_PER_S);
}

static void test_schedule(void **state)
{
	unsigned int reads = 0, by_client[10] = {0}, same = 0;

	(void)state;
	assert_int_equal(0, load__due_ns(0, 100));
	assert_int_equal(10 * NS_PER_MS, load__due_ns(1, 100));
	assert_int_equal(NS_PER_S * 3600, load__due_ns(360000, 100));
	for (unsigned int i = 0; i < 10000; i++) {
		bool r = load__is_read(42, i, 0.1);

		assert_int_equal(r, load__is_read(42, i, 0.1));
		assert_false(load__is_read(42, i, 0));
		same += r == load__is_read(43, i, 0.1);
		reads += r;
		by_client[i % 10] += r;
	}
	/* 1000 expected, sigma 30; 100 per client, sigma 9.5; the bounds are five sigma */
	assert_in_range(reads, 850, 1150);
	for (int i = 0; i < 10; i++)
		assert_in_range(by_client[i], 52, 148);
	assert_true(same < 10000); /* the seed matters */
}

/*
 * A client that is so far behind that it only records skipped operations still sends one per
 * second.
 */
static void test_late_clients_send_some(void **state)
{
	static struct load_shared common = {.lock = PTHREAD_MUTEX_INITIALIZER};
	struct instance_counts counts = {0};
	struct load_worker worker = {.counts = &counts};
	struct load l = {.cfg.w = {.clients = 1, .max_clients = 1, .timeout_ns = 20 * NS_PER_MS},
			 .pacing = {.mode = LOAD_OPEN, .rate_per_s = 1e15, .clients = 1},
			 .instances = &worker,
			 .n_instances = 1,
			 .common = &common};
	struct load_client c = {.load = &l, .owner = &worker};
	const int64_t end = clock__now() + 60 * NS_PER_S;
	struct assignment job;
	struct client_pool pool;

	(void)state;
	l.clients = &c;
	l.pacing.start_ns = clock__now() - NS_PER_S;
	client_pool__init(&pool, &l, &worker);
	while (!client_pool__take(&pool, &job))
		assert_true(clock__now() < end);
	assert_true(job.id > 0);
	assert_int_equal(job.id, common.stats.late);
	assert_false(counts.at_limit);
	client_pool__reset(&pool);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_late_clients_send_some),
		cmocka_unit_test(test_schedule),
		cmocka_unit_test(numbers_of_a_shared_workload),
		cmocka_unit_test(test_even),
		cmocka_unit_test(test_poisson),
		cmocka_unit_test(test_think),
		cmocka_unit_test(test_seeds),
		cmocka_unit_test(test_no_overflow),
		cmocka_unit_test(test_retry),
		cmocka_unit_test(test_budget),
		cmocka_unit_test(test_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

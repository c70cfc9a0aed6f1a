// SPDX-License-Identifier: GPL-2.0-only
/*
 * Checks delays to the nanosecond against tests/lib/dist_model.h, and their distribution with a
 * Kolmogorov-Smirnov test (false positive rate 6e-5; the seeds are fixed). Checks that reordering
 * counts as netem does.
 */
#include "model.h"

#include "../lib/dist_model.h"

#include <math.h>

enum { PACKETS_MAX = 10000 };

static const int64_t MS = 1000000;
static struct model_tables tables;
static int64_t delays[PACKETS_MAX];
static size_t packets;

static struct frame packet(void)
{
	return udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
}

static void open_rule(struct fixture *b, const struct chaos_rule *rule)
{
	fixture__open_default(b);
	model__load(b, &tables);
	fixture__fault(b, rule);
}

static struct chaos_rule delay_rule(int64_t latency_ns, int64_t jitter_ns, uint64_t seed)
{
	return (struct chaos_rule){.types = CHAOS_BIT_DELAY,
				   .seed = seed,
				   .delay = {.latency_ns = constant_param((double)latency_ns),
					     .jitter_ns = constant_param((double)jitter_ns)}};
}

static void draw_delays(const struct chaos_rule *rule)
{
	struct frame f = packet();
	_fixture_ struct fixture b;

	open_rule(&b, rule);
	for (size_t i = 0; i < packets; i++)
		delays[i] = model__delay(&b, &f);
}

/* --- one packet ------------------------------------------------------------------------------- */

static void test_constant(void **state)
{
	static const int64_t latencies[] = {1, 1000, 20 * MS, 3600000 * MS};
	struct frame f = packet();

	(void)state;
	for (size_t i = 0; i < sizeof(latencies) / sizeof(latencies[0]); i++) {
		struct chaos_rule rule = delay_rule(latencies[i], 0, 1);
		_fixture_ struct fixture b;
		struct delay_line_result d;
		uint64_t before;

		open_rule(&b, &rule);
		assert_int_equal(model__delay(&b, &f), latencies[i]);
		before = now_ns();
		d = fixture__apply(&b, &f);
		/* A delay of one nanosecond has expired by the time the packet is sent. */
		if (latencies[i] < MS)
			continue;
		assert_in_range(d.due_ns, before + (uint64_t)latencies[i],
				now_ns() + (uint64_t)latencies[i]);
		assert_int_equal(d.out.len, f.len);
		assert_memory_equal(d.out.data, f.data, f.len);
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).delayed, 2);
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).dropped, 0);
		assert_in_range(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).last_hit_ns, before,
				now_ns());
	}
}

static void test_none(void **state)
{
	struct chaos_rule rule = delay_rule(0, 0, 1);
	struct frame f = packet();
	_fixture_ struct fixture b;

	(void)state;
	open_rule(&b, &rule);
	/* It is still queued briefly (FQ_MIN_DELAY_NS). */
	assert_true(fixture__apply(&b, &f).due_ns <= now_ns() + 5000);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched, 1);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).delayed, 0);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).first_hit_ns, 0);
}

/*
 * A packet's own departure time is preserved and any delay is added to it, unless it is in the past
 * or from another clock.
 */
static void test_pacing(void **state)
{
	struct chaos_rule rule = delay_rule(20 * MS, 0, 1);
	struct frame f = packet(), other = udp_frame("10.0.0.3", 1, "10.0.0.2", 2);
	uint64_t soon, before, due;
	_fixture_ struct fixture b;

	(void)state;
	open_rule(&b, &rule);
	/* Loading may take seconds in an emulated machine. */
	soon = now_ns() + 500 * (uint64_t)MS;
	assert_int_equal(fixture__apply_at(&b, &other, soon).due_ns, soon);
	assert_int_equal(fixture__apply_at(&b, &f, soon).due_ns, soon + 20 * (uint64_t)MS);
	for (int i = 0; i < 2; i++) {
		uint64_t invalid = i ? 1 : 1700000000ULL * 1000 * (uint64_t)MS;

		before = now_ns();
		due = fixture__apply_at(&b, &f, invalid).due_ns;
		assert_in_range(due, before + 20 * (uint64_t)MS, now_ns() + 20 * (uint64_t)MS);
		assert_int_equal(fixture__apply_at(&b, &other, invalid).due_ns, 0);
	}
	/* A released packet has no timestamp either. */
	fixture__arm(&b, 0);
	assert_int_equal(fixture__apply_at(&b, &f, soon).due_ns, 0);
}

/*
 * A delay starts at the hook's timestamp. It includes the transit time to the queue, at most 50 us,
 * and the return trip, which is 1.5 times that.
 */
static void test_return_trip(void **state)
{
	struct chaos_rule rule = delay_rule(20 * MS, 0, 1);
	struct frame f = packet();
	uint64_t left_hook;
	_fixture_ struct fixture b;

	(void)state;
	open_rule(&b, &rule);
	left_hook = now_ns() - (uint64_t)MS;
	assert_int_equal(fixture__apply_at(&b, &f, left_hook).due_ns,
			 left_hook + 20 * (uint64_t)MS - 75000);
}

static void test_rules_add_up(void **state)
{
	struct chaos_rule rules[] = {delay_rule(20 * MS, 0, 1), delay_rule(3 * MS, 0, 1)};
	struct frame f = packet();
	_fixture_ struct fixture b;

	(void)state;
	rules[1].fault = 1;
	fixture__open_default(&b);
	fixture__faults(&b, rules, 2);
	assert_int_equal(model__delay(&b, &f), 23 * MS);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).delayed, 1);
	assert_int_equal(fixture__edge(&b, 1, ENDPOINT_A, ENDPOINT_B).delayed, 1);
}

/* --- distributions ---------------------------------------------------------------------------- */

static double uniform_cdf(double x)
{
	return fmin(fmax((x + 1) / 2, 0), 1);
}

static double normal_cdf(double x)
{
	return erfc(-x / sqrt(2)) / 2;
}

/* iproute2's: (V - 3/2) 4/3 with P(V > v) = v^-3, cut off where the table ends. */
static double pareto_cdf(double x)
{
	double v = x * 3 / 4 + 1.5;

	return v < 1 ? 0 : x >= 32767.0 / 8192 ? 1 : 1 - pow(v, -3);
}

static int by_value(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

/* Kolmogorov-Smirnov test of (delay - latency) / jitter against @cdf. */
static void assert_distribution(const struct chaos_rule *r, double (*cdf)(double x))
{
	double latency = (double)r->delay.latency_ns.from, worst = 0;

	qsort(delays, packets, sizeof(delays[0]), by_value);
	for (size_t i = 0; i < packets; i++) {
		double x = ((double)delays[i] - latency) / (double)r->delay.jitter_ns.from;
		/* A table has 4096 steps. */
		double step = 1e-3, lo = cdf(x - step), hi = cdf(x + step);

		worst = fmax(worst, fmax((double)i / packets - hi, lo - (i + 1.0) / packets));
	}
	if (worst > 2.28 / sqrt(packets))
		fail_msg("distance %g of the distributions", worst);
}

static void assert_model(const struct chaos_rule *r, const int16_t *table)
{
	for (size_t i = 0; i < packets; i++)
		assert_int_equal(delays[i], dist__delay(table, r->delay.table_len,
							(int64_t)r->delay.latency_ns.from,
							(int64_t)r->delay.jitter_ns.from,
							model__draw(r->seed, i, CHAOS_BIT_DELAY)));
}

static void test_uniform(void **state)
{
	struct chaos_rule r = delay_rule(100 * MS, 30 * MS, 3);

	(void)state;
	draw_delays(&r);
	for (size_t i = 0; i < packets; i++) {
		/* 2^24 steps of 2 jitters: 4 ns. */
		int64_t want = dist__delay(NULL, 0, 100 * MS, 30 * MS,
					   model__draw(r.seed, i, CHAOS_BIT_DELAY));

		assert_in_range(delays[i] - want + 4, 0, 8);
		assert_in_range(delays[i], 70 * MS, 130 * MS);
	}
	assert_distribution(&r, uniform_cdf);
}

static void test_tables(void **state)
{
	static const struct {
		uint32_t at;
		const int16_t *table;
		double (*cdf)(double x);
	} cases[] = {{CHAOS_TABLE_NORMAL, tables.normal, normal_cdf},
		     {CHAOS_TABLE_PARETO, tables.pareto, pareto_cdf},
		     {CHAOS_TABLE_PARETONORMAL, tables.paretonormal, NULL}};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		struct chaos_rule r = delay_rule(100 * MS, 10 * MS, 10 + i);

		r.delay.table = cases[i].at;
		r.delay.table_len = CHAOS_TABLE_LEN;
		draw_delays(&r);
		assert_model(&r, cases[i].table);
		if (cases[i].cdf)
			assert_distribution(&r, cases[i].cdf);
	}
}

/* A table of any length at any offset. */
static void test_own_table(void **state)
{
	struct chaos_rule r = delay_rule(10 * MS, MS, 20);
	int16_t own[100];
	struct frame f = packet();
	_fixture_ struct fixture b;

	(void)state;
	r.delay.table = CHAOS_TABLE_PARETO + 17;
	r.delay.table_len = 100;
	open_rule(&b, &r);
	for (uint32_t i = 0; i < 100; i++) {
		own[i] = (int16_t)(-32768 + 655 * (int)i);
		model__put(&b, r.delay.table + i, own[i]);
	}
	for (size_t i = 0; i < packets; i++)
		delays[i] = model__delay(&b, &f);
	assert_model(&r, own);
	model__load(&b, &tables);
}

/* With more jitter than latency, negative delays are clamped to zero. */
static void test_negative_delay_is_clamped(void **state)
{
	struct chaos_rule r = delay_rule(MS, 10 * MS, 30);
	double at_once = 0;

	(void)state;
	r.delay.table_len = CHAOS_TABLE_LEN;
	draw_delays(&r);
	assert_model(&r, tables.normal);
	for (size_t i = 0; i < packets; i++) {
		assert_true(delays[i] >= 0);
		at_once += !delays[i];
	}
	assert_ratio("at once", at_once, normal_cdf(-0.1), packets);
}

/* --- order ------------------------------------------------------------------------------------ */

static double lag1(const int64_t *x, size_t n)
{
	double mean = 0, var = 0, cov = 0;

	for (size_t i = 0; i < n; i++)
		mean += (double)x[i] / (double)n;
	for (size_t i = 0; i < n; i++)
		var += pow((double)x[i] - mean, 2);
	for (size_t i = 1; i < n; i++)
		cov += ((double)x[i] - mean) * ((double)x[i - 1] - mean);
	return cov / var;
}

/*
 * The copula: lag-1 correlation of normal jitter is rho, of uniform one 6/pi asin(rho/2), and
 * either keeps its distribution. (The KS bound is for independent draws: correlation reduces the
 * effective sample size.)
 */
static void test_correlation(void **state)
{
	static const double rhos[] = {0.25, 0.9};

	(void)state;
	for (size_t i = 0; i < 2; i++)
		for (int normal = 0; normal < 2; normal++) {
			double rho = rhos[i], want = normal ? rho : 6 / M_PI * asin(rho / 2);
			struct chaos_rule r = delay_rule(100 * MS, 10 * MS, 40 + i);
			struct dist_copula c = {.normal = tables.normal, .phi = tables.phi};

			assert_int_equal(
				dist__weights(rho, &r.delay.correlation, &r.delay.innovation), 0);
			r.delay.table_len = normal ? CHAOS_TABLE_LEN : 0;
			draw_delays(&r);
			c.correlation = r.delay.correlation;
			c.innovation = r.delay.innovation;
			for (size_t k = 0; k < packets; k++) {
				uint32_t u = dist__correlate(
					&c, model__draw(r.seed, k, CHAOS_BIT_DELAY));
				int64_t ns = dist__delay(normal ? tables.normal : NULL,
							 r.delay.table_len, 100 * MS, 10 * MS, u);

				assert_in_range(delays[k] - ns + 4, 0, 8);
			}
			/* Bartlett: the variance of an AR(1) process's estimate. */
			assert_near("lag-1 correlation", lag1(delays, packets), want,
				    sqrt((1 - want * want) / packets) + 1e-3);
		}
}

/*
 * Each packet waits for the earlier ones, which gives the running maximum of the jitter. A packet
 * whose departure time has already passed counts from its arrival, so after a stall of the host the
 * sequence restarts in the future.
 */
static void test_in_order(void **state)
{
	struct chaos_rule r = delay_rule(100 * MS, 50 * MS, 50);
	uint64_t at = 0, due = 0, waited = 0, n_checked = 0, n = 1000;
	struct frame f = packet();
	_fixture_ struct fixture b;

	(void)state;
	r.delay.in_order = 1;
	open_rule(&b, &r);
	/* One microsecond apart, few packets are later than all earlier ones. */
	for (size_t i = 0; i < n; i++) {
		uint64_t unordered_due, previous_due = due;

		at += 1000;
		if (at < now_ns() + MODEL_AHEAD_NS / 2)
			at = now_ns() + MODEL_AHEAD_NS;
		unordered_due = at + (uint64_t)dist__delay(NULL, 0, 100 * MS, 50 * MS,
							   model__draw(r.seed, i, CHAOS_BIT_DELAY));
		due = fixture__apply_at(&b, &f, at).due_ns;
		assert_true(due >= previous_due);
		waited += due == previous_due;
		if (now_ns() >= at)
			continue;
		n_checked++;
		if (unordered_due > previous_due + 4)
			assert_in_range(due, unordered_due - 4, unordered_due + 4);
		else if (unordered_due + 4 < previous_due)
			assert_int_equal(due, previous_due);
	}
	assert_true(n_checked > n / 2);
	/* The running maximum of n draws rises only about ln n times. */
	assert_true(waited > n / 2);
}

static void test_jitter_reorders(void **state)
{
	struct chaos_rule r = delay_rule(100 * MS, 50 * MS, 51);
	double descents = 0;

	(void)state;
	draw_delays(&r);
	for (size_t i = 1; i < packets; i++)
		descents += delays[i] < delays[i - 1];
	/*
	 * Half of independent draws are below their predecessor, with a variance of n / 12.
	 */
	assert_near("descents", descents / packets, 0.5, sqrt(1.0 / 12 / packets));
}

/* netem's counter: after gap - 1 delayed ones each may overtake, until one does. */
static void test_reorder(void **state)
{
	static const struct {
		double p;
		uint32_t gap;
	} cases[] = {{0.25, 0}, {0.25, 1}, {0.5, 5}, {1, 3}, {0, 3}, {0.9, 2}};
	struct frame f = packet();

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct chaos_rule r = delay_rule(20 * MS, 0, 60 + i);
		uint32_t gap = cases[i].gap ? cases[i].gap : 1, counter = 0;
		double p = cases[i].p, ahead = 0, ratio = p ? 1 / (gap - 1 + 1 / p) : 0;
		_fixture_ struct fixture b;

		r.types |= CHAOS_BIT_REORDER;
		r.reorder.gap = cases[i].gap;
		r.reorder.probability = probability_of(p);
		open_rule(&b, &r);
		for (size_t k = 0; k < packets; k++) {
			bool hit = model__draw(r.seed, k, CHAOS_BIT_REORDER) < p * 0x1p32;
			bool overtakes = hit && counter + 1 >= gap;

			counter = overtakes ? 0 : counter + 1;
			assert_int_equal(model__delay(&b, &f), overtakes ? 0 : 20 * MS);
			ahead += overtakes;
		}
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).reordered, ahead);
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).delayed,
				 packets - ahead);
		/* A renewal process: its intervals have a standard deviation of sqrt(1 - p) / p. */
		assert_near("overtaking", ahead / packets, ratio,
			    p ? sqrt((1 - p) / (p * p) * pow(ratio, 3) / packets) + 1.0 / packets
			      : 0);
	}
}

/* fq has no limit in bytes, so line_apply drops what exceeds that of the plan. */
static void test_queue_bytes(void **state)
{
	const struct chaos_rule rule = delay_rule(1000 * MS, 0, 1);
	const struct frame f = packet();
	_fixture_ struct fixture b;
	struct chaos_control c;
	const uint32_t zero = 0;
	int fd;

	(void)state;
	open_rule(&b, &rule);
	fd = bpf_map__fd(b.skel->maps.control);
	assert_int_equal(bpf_map_lookup_elem(fd, &zero, &c), 0);
	c.queued_bytes_max = 3 * (int64_t)(f.len + CHAOS_PACKET_OVERHEAD);
	assert_int_equal(bpf_map_update_elem(fd, &zero, &c, BPF_ANY), 0);
	for (int i = 0; i < 5; i++)
		assert_int_equal(fixture__lost(&b, &f), i >= 3);
	assert_int_equal(fixture__stats(&b).lost, 2);
	assert_int_equal(bpf_prog_test_run_opts(
				 bpf_program__fd(b.line->progs.line_return),
				 &(struct bpf_test_run_opts){.sz = sizeof(struct bpf_test_run_opts),
							     .data_in = f.data,
							     .data_size_in = (uint32_t)f.len}),
			 0);
	assert_false(fixture__lost(&b, &f));
	assert_true(fixture__lost(&b, &f));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_constant),
		bpf_test(test_none),
		bpf_test(test_pacing),
		bpf_test(test_return_trip),
		bpf_test(test_rules_add_up),
		bpf_test(test_uniform),
		bpf_test(test_tables),
		bpf_test(test_own_table),
		bpf_test(test_negative_delay_is_clamped),
		bpf_test(test_correlation),
		bpf_test(test_in_order),
		bpf_test(test_jitter_reorders),
		bpf_test(test_reorder),
		bpf_test(test_queue_bytes),
	};

	packets = harness__times(PACKETS_MAX);
	return harness__main("delay", tests, sizeof(tests) / sizeof(tests[0]));
}

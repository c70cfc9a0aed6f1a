// SPDX-License-Identifier: GPL-2.0-only
/*
 * test_herd_calibration.c: 600 clients and a partition of 10 s, with three retry policies. The herd
 * metrics must distinguish the policies, and match what was measured with real clients:
 *
 *                amplification  PBR at the heal  Fano   R(3 s)  settled
 *   immediate         5.4            10.2        49      0.01    1.5 s
 *   fixed 2 s         1.8             7.2        31      0.76    2.0 s
 *   full jitter       2.7             1.8         0.84   0.10    5.5 s
 *
 * That was one run each on a real host. The model (population.h) has the same load: 600 / 5.6 = 107
 * attempts/s at baseline and, during the partition, 600 every second, 600 every 3 s, or 600 about
 * every 2 s. The unknown parameters were fitted to the table: clients detect the partition after
 * 0.78 to 1.42 s (this spread is the width of each burst, so it determines PBR and Fano factor),
 * timers err by up to 0.2 s, the server handles 450 attempts/s, and the jitter ranges from 0.6 s to
 * 6.5 s. The means of 20 seeds are then within 10 % of the table in amplification, 50 % in PBR, 55
 * % in the Fano factor (both depend on the highest bins of a single run), 0.1 in R, and 1.6 s
 * (three windows of 0.5 s) in settling time.
 */
#include "judge/analysis/analysis.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "unit/judge/analysis/events.h"
#include "unit/judge/analysis/population.h"

#define SEEDS 20

enum metric { AMPLIFICATION, PBR, FANO, R_3S, SETTLED, METRICS };

static const double table[POLICIES][METRICS] = {
	[IMMEDIATE] = {5.4, 10.2, 49, 0.01, 1.5},
	[FIXED] = {1.8, 7.2, 31, 0.76, 2.0},
	[FULL_JITTER] = {2.7, 1.8, 0.84, 0.10, 5.5},
};

struct policy_result {
	double v[METRICS];
	enum herd_kind kind;
	double period_s; /* -1: none */
	double attempts_per_op;
};

static struct policy_result outcomes[POLICIES][SEEDS];

static double seconds(int64_t ns)
{
	return ns == HISTORY_NONE ? -1 : (double)ns / NS_PER_S;
}

static struct policy_result run(enum policy policy, uint64_t seed)
{
	static const struct population clients = {
		.think_s = 5.6,
		.detect_min_s = 0.78,
		.detect_max_s = 1.42,
		.per_s = 450,
		.base_s = 0.6,
		.cap_s = 6.5,
		.timer_error_s = 0.2,
	};
	struct window cut = {(int64_t)(CUT_S * NS_PER_S), (int64_t)(HEAL_S * NS_PER_S)};
	struct history_fault fault = {.name = "cut", .actual = {&cut, 1}};
	struct history_workload workload = {.name = "clients", .active = {0, HISTORY_T_MAX}};
	struct history h = {
		.faults = &fault, .n_faults = 1, .workloads = &workload, .n_workloads = 1};
	struct timing t = {.end_ns = (int64_t)(END_S * NS_PER_S),
			   .first_fault_ns = cut.start_ns,
			   .last_clear_ns = cut.end_ns,
			   .faults = {&cut, 1}};
	struct bounded_time recovered = TIME_NONE;
	struct herd x = {0};
	struct arrivals a = {0};
	struct history_op attempt;
	struct policy_result o;

	population__run(&clients, policy, seed, &h);
	herd__compute(&h, &t, &(struct recovery){.by_workload = &recovered}, &x);
	assert_int_equal(x.n, 1);
	a.v = calloc(h.n_attempts, sizeof(*a.v));
	for (size_t i = 0; i < h.n_attempts; i++)
		if (history__attempt(&h, i, &attempt))
			a.v[a.n++] = (struct arrival){attempt.invoke_ns, 1};
	o = (struct policy_result){
		.v = {x.v[0].amplification, x.v[0].heal.peak_per_s / x.v[0].baseline.per_s,
		      x.v[0].heal.fano,
		      synchrony__r(&a, (struct window){cut.start_ns, x.run.heal.end_ns},
				   3 * NS_PER_S),
		      seconds(x.v[0].settled_ns)},
		.kind = x.kind,
		.period_s = seconds(x.v[0].synchrony.period_ns),
		.attempts_per_op = x.v[0].attempts_per_op,
	};
	herd__free(&x);
	history_ops__free(&h.ops);
	free(a.v);
	return o;
}

static int run_all(void **state)
{
	(void)state;
	for (enum policy p = 0; p < POLICIES; p++)
		for (int s = 0; s < SEEDS; s++)
			outcomes[p][s] = run(p, (uint64_t)s + 1);
	return 0;
}

static double mean(enum policy p, enum metric n)
{
	double sum = 0;

	for (int s = 0; s < SEEDS; s++)
		sum += outcomes[p][s].v[n];
	return sum / SEEDS;
}

static double extreme(enum policy p, enum metric n, int sign)
{
	double x = outcomes[p][0].v[n];

	for (int s = 1; s < SEEDS; s++)
		x = sign * outcomes[p][s].v[n] > sign * x ? outcomes[p][s].v[n] : x;
	return x;
}

static void matches_the_measurements(void **state)
{
	static const double relative[METRICS] = {0.10, 0.50, 0.55, 0, 0};
	static const double absolute[METRICS] = {0, 0, 0, 0.1, 1.6};

	(void)state;
	for (enum policy p = 0; p < POLICIES; p++)
		for (enum metric n = 0; n < METRICS; n++) {
			double x = mean(p, n), tolerance = relative[n] * table[p][n] + absolute[n];

			if (!(fabs(x - table[p][n]) <= tolerance))
				fail_msg("policy %u, metric %u: %f is not within %f of %f", p, n, x,
					 tolerance, table[p][n]);
		}
}

/* Every seed of one policy is above every seed of the other, so no run can be misclassified. */
static void above(enum policy a, enum policy b, enum metric n)
{
	if (!(extreme(a, n, -1) > extreme(b, n, 1)))
		fail_msg("metric %u: policy %u has %f, policy %u has %f", n, a, extreme(a, n, -1),
			 b, extreme(b, n, 1));
}

static void policies_are_distinguishable(void **state)
{
	(void)state;
	above(IMMEDIATE, FULL_JITTER, AMPLIFICATION);
	above(FULL_JITTER, FIXED, AMPLIFICATION);
	above(IMMEDIATE, FIXED, PBR);
	above(FIXED, FULL_JITTER, PBR);
	above(IMMEDIATE, FIXED, FANO);
	above(FIXED, FULL_JITTER, FANO);
	above(FIXED, IMMEDIATE, R_3S);
	above(FIXED, FULL_JITTER, R_3S);
	/* settling time has a resolution of 0.5 s, so only its means can be ordered */
	assert_true(mean(FULL_JITTER, SETTLED) > mean(FIXED, SETTLED) + 0.5);
	assert_true(mean(FIXED, SETTLED) > mean(IMMEDIATE, SETTLED) + 0.5);
}

/* The findings report a flood unless there is jitter, and bursts every 3 s for a delay of 2 s. */
static void each_policy_is_classified(void **state)
{
	(void)state;
	for (int s = 0; s < SEEDS; s++) {
		const struct policy_result *fixed = &outcomes[FIXED][s];

		assert_int_equal(outcomes[IMMEDIATE][s].kind, HERD_FLOOD);
		assert_int_equal(fixed->kind, HERD_FLOOD);
		assert_int_equal(outcomes[FULL_JITTER][s].kind, HERD_RETRIES);
		assert_true(fixed->period_s > 2.8 && fixed->period_s < 3.2);
		assert_true(outcomes[FULL_JITTER][s].period_s < 0);
		/* they retry every second for 9 s, every 3 s, or with exponential backoff */
		assert_true(outcomes[IMMEDIATE][s].attempts_per_op > 9);
		assert_true(fixed->attempts_per_op > 3.5 && fixed->attempts_per_op < 5);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(matches_the_measurements),
		cmocka_unit_test(policies_are_distinguishable),
		cmocka_unit_test(each_policy_is_classified),
	};

	return cmocka_run_group_tests(tests, run_all, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * The loss models: their closed forms, and a simulation by the thresholds that the packet path
 * reads.
 */
#include "lib/assert_close.h"
#include "lib/cleanup.h"
#include "lib/algo/rng.h"

#include <errno.h>
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "lib/markov_model.h"

#define EXACT 1e-12 /* relative rounding error of a closed form */

static void near(double got, double expected)
{
	if (!(fabs(got - expected) <= EXACT * fmax(1e-3, fabs(expected))))
		fail_msg("%.17g, expected %.17g", got, expected);
}

static void assert_valid(const struct markov_loss *c)
{
	assert_in_range(c->n, 1, MARKOV_STATES);
	for (unsigned int i = 0; i < MARKOV_STATES; i++) {
		double sum = 0;

		for (unsigned int j = 0; j < MARKOV_STATES; j++) {
			assert_true(c->transition[i][j] >= 0 && c->transition[i][j] <= 1);
			sum += c->transition[i][j];
		}
		near(sum, i < c->n);
		assert_true(c->loss[i] >= 0 && c->loss[i] <= 1);
	}
}

static struct markov_loss burst(double p, double mean_burst)
{
	struct error err = {0};
	struct markov_loss c;

	if (markov_loss__burst(p, mean_burst, &c, &err))
		fail_msg("%s", err.msg);
	assert_valid(&c);
	return c;
}

static struct markov_loss gemodel(double p, double r, double h, double k)
{
	struct error err = {0};
	struct markov_loss c;

	if (markov_loss__gemodel(p, r, h, k, &c, &err))
		fail_msg("%s", err.msg);
	assert_valid(&c);
	return c;
}

/* Ratio @p, and the autocorrelation at lag k is @rho^k. */
static struct markov_loss correlated(double p, double rho)
{
	return p == 1 ? gemodel(1, 0, 0, 1) : gemodel(p * (1 - rho), (1 - p) * (1 - rho), 0, 1);
}

static struct markov_loss four_states(double p13, double p31, double p32, double p23, double p14)
{
	struct four_states p = {p13, p31, p32, p23, p14};
	struct error err = {0};
	struct markov_loss c;

	if (markov_loss__four_states(&p, &c, &err))
		fail_msg("%s", err.msg);
	assert_valid(&c);
	return c;
}

/* --- closed forms -------------------------------------------------------------------------------- */

static void test_correlated(void **state)
{
	static const double ps[] = {1e-9, 0.001, 0.1, 0.5, 0.99}, rhos[] = {0, 0.25, 0.9, 0.999999};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(ps); i++)
		for (size_t j = 0; j < ARRAY_SIZE(rhos); j++) {
			double p = ps[i], rho = rhos[j];
			struct markov_loss c = correlated(p, rho);

			near(c.transition[1][1], p + rho * (1 - p));
			near(c.transition[0][1], p * (1 - rho));
			near(markov_loss__ratio(&c) / p, 1);
			assert_close(markov_loss__autocorrelation(&c), rho, 1e-9);
			assert_close(markov_loss__mean_burst(&c) * (1 - p) * (1 - rho), 1, 1e-9);
		}
}

static void test_burst(void **state)
{
	static const double cases[][2] = {{1e-6, 1}, {0.01, 4}, {0.2, 10},
					  {0.5, 1},  {0.9, 9},	{0.3, 1e6}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct markov_loss c = burst(cases[i][0], cases[i][1]);

		near(markov_loss__ratio(&c) / cases[i][0], 1);
		assert_close(markov_loss__mean_burst(&c) / cases[i][1], 1, 1e-9);
		/* The start in the good state matters for about one burst. */
		assert_close(markov_loss__mean(&c, 10000), cases[i][0], cases[i][1] / 10000);
	}
}

/*
 * The stationary distribution is r / (p + r) for good and p / (p + r) for bad. Successive outcomes
 * are correlated by the chain's second eigenvalue, 1 - p - r, times the variance between the
 * states.
 */
static void test_gemodel(void **state)
{
	static const double cases[][4] = {
		{0.01, 0.3, 0.2, 0.999}, {0.05, 0.5, 0, 1}, {0.9, 0.8, 0.5, 0.7}, {1, 1, 0.1, 1}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		double p = cases[i][0], r = cases[i][1], good = 1 - cases[i][3],
		       bad = 1 - cases[i][2];
		struct markov_loss c = gemodel(p, r, cases[i][2], cases[i][3]);
		double ratio = (good * r + bad * p) / (p + r);
		double between = p * r / ((p + r) * (p + r)) * (bad - good) * (bad - good);

		near(markov_loss__ratio(&c), ratio);
		near(markov_loss__autocorrelation(&c),
		     (1 - p - r) * between / (ratio * (1 - ratio)));
		/* P(lost, then delivered) = ratio - P(lost twice) */
		near(markov_loss__mean_burst(&c),
		     ratio / (ratio - ratio * ratio - (1 - p - r) * between));
	}
	/* Gilbert's original model: the bad state loses everything, the good one nothing. */
	near((markov_loss__mean_burst)(&(struct markov_loss){
		     .n = 2, .transition = {{0.9, 0.1}, {0.25, 0.75}}, .loss = {0, 1}}),
	     4);
}

/*
 * The stationary distribution, from the balance equations pi1 p13 = pi3 p31, pi2 p23 = pi3 p32, pi4
 * = pi1 p14.
 */
static void test_four_states(void **state)
{
	static const double cases[][5] = {{0.02, 0.2, 0.3, 0.6, 0.01},
					  {0.1, 0.9, 0.1, 1, 0},
					  {0.5, 0.3, 0.7, 0.2, 0.5},
					  {0.7, 0.01, 0, 0.5, 0.3}};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const double *v = cases[i];
		double p13 = v[0], p31 = v[1], p32 = v[2], p23 = v[3], p14 = v[4];
		struct markov_loss c = four_states(p13, p31, p32, p23, p14);
		double sum = p31 * p23 * (1 + p14) + p13 * p23 + p13 * p32;
		double pi3 = p13 * p23 / sum, pi4 = p14 * p31 * p23 / sum, ratio = pi3 + pi4;
		/*
		 * A loss burst ends on leaving state 3, and always after state 4, which leads to 1.
		 */
		double burst_ends = pi3 * (p31 + p32) + pi4;

		near(markov_loss__ratio(&c), ratio);
		near(markov_loss__mean_burst(&c), ratio / burst_ends);
		near(markov_loss__autocorrelation(&c),
		     (ratio - burst_ends - ratio * ratio) / (ratio * (1 - ratio)));
	}
}

static void test_edges(void **state)
{
	struct markov_loss c = correlated(0, 0.5);

	(void)state;
	assert_true(markov_loss__ratio(&c) == 0 && markov_loss__mean_burst(&c) == 0);
	assert_true(markov_loss__autocorrelation(&c) == 0);
	c = correlated(1, 0.5);
	near(c.transition[0][1], 1); /* the first packet too */
	assert_true(markov_loss__ratio(&c) == 1 && isinf(markov_loss__mean_burst(&c)));
	assert_true(markov_loss__autocorrelation(&c) == 0);
	c = burst(0, 3);
	assert_true(markov_loss__ratio(&c) == 0);

	/* Chains that never leave the good state, leave it once, or alternate periodically. */
	c = gemodel(0, 0, 0, 1);
	assert_true(markov_loss__ratio(&c) == 0);
	c = gemodel(1e-6, 0, 0, 1);
	near(markov_loss__ratio(&c), 1);
	assert_true(isinf(markov_loss__mean_burst(&c)) || markov_loss__mean_burst(&c) > 1e12);
	c = gemodel(1, 1, 0, 1);
	near(markov_loss__ratio(&c), 0.5);
	near(markov_loss__mean_burst(&c), 1);
	near(markov_loss__autocorrelation(&c), -1);
	/* As rare as a 32-bit draw can be. */
	c = gemodel(0x1p-32, 0x1p-31, 0, 1);
	near(markov_loss__ratio(&c), 1.0 / 3);
	/* Stuck where packets of a burst are received. */
	c = four_states(0.1, 0, 0.5, 0, 0);
	near(markov_loss__ratio(&c) + 1, 1);
	/* Tenths do not add up to 1 exactly. */
	four_states(0.7, 0.6, 0.4, 1, 0.3);
}

static void refused(int r, const struct error *err, const struct markov_loss *c,
		    const char *message)
{
	assert_int_equal(r, -EINVAL);
	assert_string_equal(err->msg, message);
	assert_int_equal(c->n, 99);
}

static void test_refuses(void **state)
{
	struct markov_loss c = {.n = 99};
	struct error e = {0};

	(void)state;
#define REFUSED(call, message) refused((call), &e, &c, (message))
	REFUSED(markov_loss__burst(-0.1, 2, &c, &e),
		"the loss probability is -0.1; expected a probability from 0 to 1");
	REFUSED(markov_loss__burst(1, 2, &c, &e),
		"bursts with a loss probability of 1 have no end; expected less than 1");
	REFUSED(markov_loss__burst(0.5, 0.5, &c, &e), "the mean burst is 0.5 packets; with a loss "
						      "probability of 0.5 expected at least 1");
	REFUSED(markov_loss__burst(0.8, 3.9, &c, &e), "the mean burst is 3.9 packets; with a loss "
						      "probability of 0.8 expected at least 4");
	REFUSED(markov_loss__burst(0.8, NAN, &c, &e), "the mean burst is nan packets; with a loss "
						      "probability of 0.8 expected at least 4");
	REFUSED(markov_loss__burst(0.8, INFINITY, &c, &e),
		"the mean burst is inf packets; with a loss "
		"probability of 0.8 expected at least 4");
	REFUSED(markov_loss__gemodel(2, 0, 0, 0, &c, &e),
		"p is 2; expected a probability from 0 to 1");
	REFUSED(markov_loss__gemodel(0, -1, 0, 0, &c, &e),
		"r is -1; expected a probability from 0 to 1");
	REFUSED(markov_loss__gemodel(0, 0, 2, 0, &c, &e),
		"h is 2; expected a probability from 0 to 1");
	REFUSED(markov_loss__gemodel(0, 0, 0, 2, &c, &e),
		"k is 2; expected a probability from 0 to 1");
	REFUSED(markov_loss__four_states(&(struct four_states){.p23 = 2}, &c, &e),
		"p23 is 2; expected a probability from 0 to 1");
	REFUSED(markov_loss__four_states(&(struct four_states){.p13 = 0.6, .p14 = 0.5}, &c, &e),
		"p13 + p14 is 1.1; expected at most 1");
	REFUSED(markov_loss__four_states(&(struct four_states){.p31 = 0.6, .p32 = 0.5}, &c, &e),
		"p31 + p32 is 1.1; expected at most 1");
#undef REFUSED
}

/* --- simulation ---------------------------------------------------------------------------------- */

static void test_thresholds(void **state)
{
	struct markov_loss c = burst(0.25, 2);
	uint64_t transition[MARKOV_STATES][MARKOV_STATES - 1], lost[MARKOV_STATES];

	(void)state;
	markov_loss__thresholds(&c, transition, lost);
	assert_int_equal(transition[0][0], (1ULL << 32) - llrint(0x1p32 / 6));
	assert_int_equal(transition[0][1], 1ULL << 32); /* states 2 and 3 are not there */
	assert_int_equal(transition[0][2], 1ULL << 32);
	assert_int_equal(transition[1][0], 1ULL << 31);
	assert_int_equal(transition[3][0], 1ULL << 32);
	assert_true(lost[0] == 0 && lost[1] == 1ULL << 32 && lost[2] == 0 && lost[3] == 0);

	c = four_states(0.5, 0.25, 0.5, 1, 0.25);
	markov_loss__thresholds(&c, transition, lost);
	assert_int_equal(transition[0][0], 1ULL << 30);
	assert_int_equal(transition[0][1], 1ULL << 30); /* 1 does not lead to 2 */
	assert_int_equal(transition[0][2], 3ULL << 30); /* what is left leads to 4 */
	assert_int_equal(transition[1][1], 0);
	assert_int_equal(transition[1][2], 1ULL << 32);
	assert_int_equal(transition[3][0], 1ULL << 32);
}

enum { RATIO, BURST, CORRELATION, STATISTICS };

/* Run @packets through the chain as the data path does. */
static void run(const struct markov_loss *c, unsigned int *current, struct rng *rng, int packets,
		double ret[STATISTICS])
{
	uint64_t transition[MARKOV_STATES][MARKOV_STATES - 1], lost_below[MARKOV_STATES];
	double lost = 0, consecutive = 0, burst_ends = 0, p;
	bool was_lost = false;

	markov_loss__thresholds(c, transition, lost_below);
	for (int i = 0; i < packets; i++) {
		uint64_t draw = rng__next(rng);
		unsigned int to = 0;
		bool is_lost;

		while (to < MARKOV_STATES - 1 && draw >> 32 >= transition[*current][to])
			to++;
		*current = to;
		is_lost = (uint32_t)draw < lost_below[to];
		lost += is_lost;
		consecutive += is_lost && was_lost;
		burst_ends += was_lost && !is_lost;
		was_lost = is_lost;
	}
	p = lost / packets;
	ret[RATIO] = p;
	ret[BURST] = lost / burst_ends;
	ret[CORRELATION] = (consecutive / packets - p * p) / (p * (1 - p));
}

/*
 * Each statistic must be within 4 standard errors, estimated by batch means: a batch is thousands
 * of times longer than a burst, so batches are practically independent. The standard error itself
 * must be small, or the test would detect nothing.
 */
static void simulate(uint64_t seed, const char *name, struct markov_loss c)
{
	static const char *const names[] = {"ratio", "mean burst", "autocorrelation"};
	enum { BATCHES = 40, PACKETS = 10000 };
	double sum[STATISTICS] = {0}, squares[STATISTICS] = {0}, expected[STATISTICS];
	struct rng rng = rng__fork(5, seed);
	unsigned int current = 0;

	expected[RATIO] = markov_loss__ratio(&c);
	expected[BURST] = markov_loss__mean_burst(&c);
	expected[CORRELATION] = markov_loss__autocorrelation(&c);
	for (int b = 0; b < BATCHES; b++) {
		double got[STATISTICS];

		run(&c, &current, &rng, PACKETS, got);
		for (int f = 0; f < STATISTICS; f++) {
			sum[f] += got[f];
			squares[f] += got[f] * got[f];
		}
	}
	for (int f = 0; f < STATISTICS; f++) {
		double mean = sum[f] / BATCHES;
		double se = sqrt((squares[f] / BATCHES - mean * mean) / (BATCHES - 1));

		print_message("%s: %s %.5f, computed %.5f, standard error %.5f\n", name, names[f],
			      mean, expected[f], se);
		assert_true(fabs(mean - expected[f]) < 4 * se);
		assert_true(se < 0.02 * fmax(fabs(expected[f]), 0.2));
	}
}

static void test_simulation(void **state)
{
	(void)state;
	simulate(0, "independent", correlated(0.1, 0));
	simulate(1, "correlated", correlated(0.1, 0.5));
	simulate(2, "highly correlated", correlated(0.3, 0.9));
	simulate(3, "bursts", burst(0.05, 4));
	simulate(4, "Gilbert-Elliott", gemodel(0.05, 0.3, 0.2, 0.99));
	simulate(5, "four states", four_states(0.05, 0.2, 0.3, 0.6, 0.02));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_correlated), cmocka_unit_test(test_burst),
		cmocka_unit_test(test_gemodel),	   cmocka_unit_test(test_four_states),
		cmocka_unit_test(test_edges),	   cmocka_unit_test(test_refuses),
		cmocka_unit_test(test_thresholds), cmocka_unit_test(test_simulation),
	};

	return cmocka_run_group_tests_name("markov_loss", tests, NULL, NULL);
}

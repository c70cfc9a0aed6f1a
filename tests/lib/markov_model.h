/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * markov_model.h: the long-run behaviour of a Markov loss model (user/lib/algo/markov_loss.h) that
 * starts in state 0, computed without simulation. Tests compare the packet path with it.
 */
#ifndef TESTS_MARKOV_MODEL_H
#define TESTS_MARKOV_MODEL_H

#include "lib/algo/markov_loss.h"

#include <math.h>
#include <string.h>

/* Squares @m, and renormalizes each row to 1 so that rounding errors do not accumulate. */
static inline void markov_loss__square(double m[MARKOV_STATES][MARKOV_STATES], unsigned int n)
{
	double old[MARKOV_STATES][MARKOV_STATES];

	memcpy(old, m, sizeof(old));
	for (unsigned int i = 0; i < n; i++) {
		double sum = 0;

		for (unsigned int j = 0; j < n; j++) {
			m[i][j] = 0;
			for (unsigned int k = 0; k < n; k++)
				m[i][j] += old[i][k] * old[k][j];
			sum += m[i][j];
		}
		for (unsigned int j = 0; j < n; j++)
			m[i][j] /= sum;
	}
}

/*
 * Computes the long-run fraction of time in each state, starting from state 0. It uses the lazy
 * chain, which stays in its state with probability 1/2: that has the same distribution but is
 * aperiodic, so the powers of its matrix converge. 2^64 steps are enough for the rarest transition,
 * whose probability is 2^-32. Absorbing states are handled too.
 */
static inline void markov_loss__stationary(const struct markov_loss *c, double ret[MARKOV_STATES])
{
	double m[MARKOV_STATES][MARKOV_STATES] = {0};

	for (unsigned int i = 0; i < c->n; i++)
		for (unsigned int j = 0; j < c->n; j++)
			m[i][j] = (c->transition[i][j] + (i == j)) / 2;
	for (int i = 0; i < 64; i++)
		markov_loss__square(m, c->n);
	memcpy(ret, m[0], sizeof(m[0]));
}

/* Returns the fraction of packets that are lost. */
static inline double markov_loss__ratio(const struct markov_loss *c)
{
	double w[MARKOV_STATES], ratio = 0;

	markov_loss__stationary(c, w);
	for (unsigned int i = 0; i < c->n; i++)
		ratio += w[i] * c->loss[i];
	return ratio;
}

/*
 * Returns the fraction of packets that are lost and whose successor is lost too (@again) or
 * delivered.
 */
static inline double markov_loss__pairs(const struct markov_loss *c, int again)
{
	double w[MARKOV_STATES], fraction = 0;

	markov_loss__stationary(c, w);
	for (unsigned int i = 0; i < c->n; i++)
		for (unsigned int j = 0; j < c->n; j++)
			fraction += w[i] * c->loss[i] * c->transition[i][j] *
				    (again ? c->loss[j] : 1 - c->loss[j]);
	return fraction;
}

/*
 * Returns the mean length of a loss burst: 0 if nothing is ever lost, INFINITY if the loss never
 * ends.
 */
static inline double markov_loss__mean_burst(const struct markov_loss *c)
{
	double ratio = markov_loss__ratio(c);

	/* Count the bursts by their ends. */
	return ratio > 0 ? ratio / markov_loss__pairs(c, 0) : 0;
}

/*
 * Returns the lag-1 autocorrelation of the packets' outcomes (lost or not), or 0 if all have the
 * same outcome.
 */
static inline double markov_loss__autocorrelation(const struct markov_loss *c)
{
	double ratio = markov_loss__ratio(c), variance = ratio * (1 - ratio);

	/* If all packets are lost, 1 - ratio is 0 or a rounding error. */
	return variance > 1e-15 * ratio ? (markov_loss__pairs(c, 1) - ratio * ratio) / variance : 0;
}

#endif

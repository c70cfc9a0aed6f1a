/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * markov_loss.h: correlated packet loss as a Markov chain. For each packet the chain first makes a
 * transition, and the packet is then lost with the probability of the new state. The chain starts
 * in state 0.
 */
#ifndef CHAOS_MARKOV_LOSS_H
#define CHAOS_MARKOV_LOSS_H

#include "lib/error.h"

#include <stdint.h>

enum { MARKOV_STATES = 4 };

struct markov_loss {
	unsigned int n; /* states, 1 ... MARKOV_STATES; the rest is 0 */
	/* transition matrix [from][to]; each of the first n rows adds up to 1 */
	double transition[MARKOV_STATES][MARKOV_STATES];
	double loss[MARKOV_STATES];
};

/*
 * The constructors return -EINVAL with a message if a probability is not in [0, 1], or if the model
 * is impossible. They write @ret only on success.
 */

/*
 * Lose the fraction @p < 1 of all packets, in bursts of geometric length with @mean_burst packets
 * on average. A burst ends with probability 1 / mean_burst, and starts with p / (mean_burst (1 -
 * p)). mean_burst must be at least 1 and at least p / (1 - p): with shorter bursts, the loss stays
 * below @p even if only one packet is delivered between two bursts.
 */
int markov_loss__burst(double p, double mean_burst, struct markov_loss *ret, struct error *err);

/*
 * The Gilbert-Elliott model, with a good and a bad state. @p is the probability of a transition
 * from good to bad, and @r from bad to good. A packet is lost with probability 1 - @k in the good
 * state, and 1 - @h in the bad state. netem's arguments are p, r, 1-h, 1-k. netem uses the state
 * before the transition, which gives the same loss rate.
 */
int markov_loss__gemodel(double p, double r, double h, double k, struct markov_loss *ret,
			 struct error *err);

struct four_states {
	double p13, p31, p32, p23, p14;
};

/*
 * Salsano, Ludovici, Ordine, Giannuzzi, "Definition of a general and intuitive loss model for
 * packet networks and its implementation in the Netem module in the Linux kernel" (2012): 1
 * received in a gap, 2 received in a burst, 3 lost in a burst, 4 lost alone in a gap, after which 1
 * follows. Our states count from 0. p13 + p14 and p31 + p32 are at most 1.
 */
int markov_loss__four_states(const struct four_states *p, struct markov_loss *ret,
			     struct error *err);

/* Returns the expected fraction that is lost of the first @n packets, from state 0. O(n). */
double markov_loss__mean(const struct markov_loss *c, unsigned int n);

/*
 * Convert the probabilities to thresholds for the BPF programs, which draw 32-bit random numbers
 * (2^32 means 1). From state s, the chain moves to the first state j whose @transition[s][j] is
 * above the draw, or to the last state if there is none. The packet is lost if its draw is below
 * @lost[s]. States that the chain does not have lead to state 0. The rounding error is at most
 * 2^-33.
 */
void markov_loss__thresholds(const struct markov_loss *c,
			     uint64_t transition[MARKOV_STATES][MARKOV_STATES - 1],
			     uint64_t lost[MARKOV_STATES]);

#endif

// SPDX-License-Identifier: GPL-2.0-only
#include "lib/algo/markov_loss.h"

#include "lib/cleanup.h"

#include <errno.h>
#include <math.h>

static int check(double p, const char *name, struct error *err)
{
	if (p >= 0 && p <= 1)
		return 0;
	return err__set(err, -EINVAL, "%s is %g; expected a probability from 0 to 1", name, p);
}

static struct markov_loss two_states(double to_1, double to_0, double loss_0, double loss_1)
{
	return (struct markov_loss){
		.n = 2,
		.transition = {{1 - to_1, to_1}, {to_0, 1 - to_0}},
		.loss = {loss_0, loss_1},
	};
}

int markov_loss__burst(double p, double mean_burst, struct markov_loss *ret, struct error *err)
{
	int r = check(p, "the loss probability", err);
	double least;

	if (r)
		return r;
	if (p == 1)
		return err__set(
			err, -EINVAL,
			"bursts with a loss probability of 1 have no end; expected less than 1");
	least = fmax(1, p / (1 - p));
	/* Allow for rounding errors, so that a probability of 0.9 accepts bursts of 9. */
	if (!(mean_burst >= least * (1 - 1e-9)) || isinf(mean_burst))
		return err__set(
			err, -EINVAL,
			"the mean burst is %g packets; with a loss probability of %g expected at least %g",
			mean_burst, p, least);
	mean_burst = fmax(mean_burst, least);
	*ret = two_states(fmin(p / (mean_burst * (1 - p)), 1), 1 / mean_burst, 0, 1);
	return 0;
}

int markov_loss__gemodel(double p, double r, double h, double k, struct markov_loss *ret,
			 struct error *err)
{
	const struct {
		double p;
		const char *name;
	} all[] = {{p, "p"}, {r, "r"}, {h, "h"}, {k, "k"}};

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		int code = check(all[i].p, all[i].name, err);

		if (code)
			return code;
	}
	*ret = two_states(p, r, 1 - k, 1 - h);
	return 0;
}

static int check_sum(double a, double b, const char *names, struct error *err)
{
	/* Allow for a rounding error of fractions that add up to 1. */
	if (a + b <= 1 + 1e-9)
		return 0;
	return err__set(err, -EINVAL, "%s is %g; expected at most 1", names, a + b);
}

int markov_loss__four_states(const struct four_states *p, struct markov_loss *ret,
			     struct error *err)
{
	const struct {
		double p;
		const char *name;
	} all[] = {{p->p13, "p13"},
		   {p->p31, "p31"},
		   {p->p32, "p32"},
		   {p->p23, "p23"},
		   {p->p14, "p14"}};
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
		r = check(all[i].p, all[i].name, err);
		if (r)
			return r;
	}
	r = check_sum(p->p13, p->p14, "p13 + p14", err);
	if (r)
		return r;
	r = check_sum(p->p31, p->p32, "p31 + p32", err);
	if (r)
		return r;
	*ret = (struct markov_loss){
		.n = 4,
		.transition =
			{
				{fmax(1 - p->p13 - p->p14, 0), 0, p->p13, p->p14},
				{0, 1 - p->p23, p->p23, 0},
				{p->p31, p->p32, fmax(1 - p->p31 - p->p32, 0), 0},
				{1, 0, 0, 0},
			},
		.loss = {0, 0, 1, 1},
	};
	return 0;
}

double markov_loss__mean(const struct markov_loss *c, unsigned int n)
{
	double in[MARKOV_STATES] = {1}, lost = 0;

	for (unsigned int i = 0; i < n; i++) {
		double next[MARKOV_STATES] = {0};

		for (unsigned int from = 0; from < c->n; from++)
			for (unsigned int to = 0; to < c->n; to++)
				next[to] += in[from] * c->transition[from][to];
		for (unsigned int s = 0; s < c->n; s++) {
			in[s] = next[s];
			lost += in[s] * c->loss[s];
		}
	}
	return lost / n;
}

void markov_loss__thresholds(const struct markov_loss *c,
			     uint64_t transition[MARKOV_STATES][MARKOV_STATES - 1],
			     uint64_t lost[MARKOV_STATES])
{
	for (unsigned int i = 0; i < MARKOV_STATES; i++) {
		double sum = 0;

		for (unsigned int j = 0; j < MARKOV_STATES - 1; j++) {
			sum += c->transition[i][j];
			/* The last threshold is 1, whatever the rounding errors. */
			transition[i][j] = i < c->n && j + 1 < c->n
						   ? (uint64_t)llrint(ldexp(fmin(sum, 1), 32))
						   : 1ULL << 32;
		}
		lost[i] = i < c->n ? (uint64_t)llrint(ldexp(c->loss[i], 32)) : 0;
	}
}

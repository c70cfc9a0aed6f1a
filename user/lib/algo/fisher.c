// SPDX-License-Identifier: GPL-2.0-only
#include "lib/algo/fisher.h"

#include <math.h>
#include <stdint.h>

static double log_binomial(double n, double k)
{
	return lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1);
}

double fisher__test(struct error_count a, struct error_count b)
{
	const double failed = a.failed + b.failed;
	double p = 0;

	for (int64_t k = (int64_t)a.failed; k <= (int64_t)fmin(a.n, failed); k++)
		p += exp(log_binomial(a.n, (double)k) + log_binomial(b.n, failed - (double)k) -
			 log_binomial(a.n + b.n, failed));
	return p;
}

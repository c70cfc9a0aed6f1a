/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dist.h: the distributions of jitter. A table holds n quantiles of a distribution, sorted, in
 * 1/8192 of a standard deviation: netem's convention (net/sched/sch_netem.c) and that of iproute2's
 * .dist files. A uniform draw picks an entry t, and the delay is mu + sigma * t / 8192.
 *
 * Correlated draws use a Gaussian copula. A normal AR(1) process generates a number, the normal CDF
 * maps it to a uniform one, and that picks the entry. So the correlation does not change the
 * distribution.
 */
#ifndef CHAOS_DIST_H
#define CHAOS_DIST_H

#include "lib/error.h"

#include <stddef.h>
#include <stdint.h>

enum {
	DIST_UNIT = 8192, /* table values: this is one standard deviation */
	DIST_LEN_MIN = 16,
	DIST_LEN_MAX = 16384,	 /* NETEM_DIST_MAX */
	DIST_COPULA_LEN = 4096,	 /* entries of the normal and the Phi table */
	DIST_FILE_MAX = 1 << 20, /* bytes; about ten times what 16384 numbers with comments need */
};

/*
 * NORMAL has mean 0 and standard deviation 1.
 *
 * PARETO is (V - 3/2) * 4/3, where P(V > v) = v^-3 for v >= 1. It is clamped at 32767/8192, which
 * affects 1.1 % of the mass. This reproduces iproute2's table, which scales by 1 / variance instead
 * of 1 / standard deviation, so the mean is -0.033 and the standard deviation 0.82.
 *
 * In PARETONORMAL, each quantile is 3/4 of the clamped PARETO plus 1/4 of NORMAL, as in iproute2.
 * The mean is -0.025 and the standard deviation 0.83.
 */
enum dist_kind { DIST_NORMAL, DIST_PARETO, DIST_PARETONORMAL };

/*
 * Fills @table with the quantiles at (i + 0.5) / @n, i = 0 ... @n - 1, rounded to the nearest unit
 * and clamped to int16_t. Returns -EINVAL for an unknown @kind or if @n is outside DIST_LEN_MIN ...
 * DIST_LEN_MAX.
 */
int dist__build(enum dist_kind kind, int16_t *table, size_t n);

/*
 * The z with Phi(z) = @p, 0 < @p < 1. Absolute error below 1e-9 for 1e-6 <= @p <= 0.5, where it is
 * needed: the upper half is the lower one's mirror image.
 */
double dist__normal_quantile(double p);

/*
 * Parses a table in the format of netem's .dist files: 1 ... DIST_LEN_MAX decimal integers from
 * -32768 to 32767, separated by whitespace; `#` starts a comment. The result is sorted, as the
 * copula requires. A NUL must follow the @len bytes of @text. Errors are -EINVAL or -ERANGE with a
 * message "name:line:column: ...", where columns count bytes. The caller frees @ret.
 */
int dist__parse(const char *name, const char *text, size_t len, int16_t **ret, size_t *ret_n,
		struct error *err);

/* The same for a regular file of at most DIST_FILE_MAX bytes. Also returns errors of open(). */
int dist__load(const char *path, int16_t **ret, size_t *ret_n, struct error *err);

/*
 * A table of the normal distribution function Phi, in the middle of each of @n steps from z = -4 to
 * 4. 2^32 means 1. With z in 1/8192 and @n = 4096, entry (z + 32768) >> 4 is Phi(z) within 4e-4
 * (half a step where it is steepest). -EINVAL: @n is outside DIST_LEN_MIN ... 65536.
 */
int dist__phi(uint32_t *table, size_t n);

/*
 * The weights of the AR(1) process, in 1/65536: rho and sqrt(1 - rho^2). The second is computed
 * from the rounded rho, so that the variance stays 1. The first is always below 65536. -EINVAL:
 * @rho is not in [0, 1).
 */
int dist__weights(double rho, uint32_t *ret_correlation, uint32_t *ret_innovation);

#endif

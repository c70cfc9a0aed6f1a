/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * stats.h: what `meter` computes from packets. No I/O, no clock; arrays are the caller's.
 *
 * Kolmogorov-Smirnov: D is the largest distance between two distribution functions, of two samples
 * or of a sample and a formula. Its p-value is the asymptotic one with Stephens' correction for
 * finite samples,
 *
 *   p = Q((sqrt(n) + 0.12 + 0.11 / sqrt(n)) D),  n = n1 n2 / (n1 + n2) for two samples,
 *   Q(x) = 2 sum_{j>=1} (-1)^(j-1) exp(-2 j^2 x^2)
 *        = 1 - sqrt(2 pi) / x sum_{j>=1} exp(-(2j - 1)^2 pi^2 / (8 x^2)),
 *
 * of which the second form converges where x is small. M. A. Stephens, "Use of the
 * Kolmogorov-Smirnov, Cramer-von Mises and Related Statistics Without Extensive Tables", J. R.
 * Stat. Soc. B 32 (1970), 115-122; W. Feller, Ann. Math. Stat. 19 (1948), 177-189, for Q. Accurate to
 * about 1 % of p from n = 20 on. Equal values within a sample (a coarse clock) make p too
 * large: the test then errs towards "the same".
 */
#ifndef CHAOS_TESTS_STATS_H
#define CHAOS_TESTS_STATS_H

#include <stddef.h>
#include <stdint.h>

/* Sorts @v, which must not contain NaN. */
void stats__sort(double *v, size_t n);

/* Returns the nearest-rank quantile @p (0..1) of @sorted, which has @n >= 1 values. */
double stats__quantile(const double *sorted, size_t n, double p);

double stats__mean(const double *v, size_t n);

/* Returns the sample standard deviation (n - 1), or 0 for fewer than two values. */
double stats__sd(const double *v, size_t n);

/*
 * Returns the lag-1 autocorrelation about the common mean (r_1 of Box and Jenkins), or 0 if there
 * is no variance.
 */
double stats__autocorrelation(const double *v, size_t n);

/*
 * Counts the runs of true in @v. ret_histogram[k] counts those of length k + 1, and the last entry
 * those of length @bins or more. Returns their number; *ret_mean is their mean length, or 0 if
 * there are none.
 */
size_t stats__bursts(const bool *v, size_t n, size_t *ret_histogram, size_t bins, double *ret_mean);

/*
 * Counts the reordered packets (RFC 4737, Type-P-Reordered): those with a smaller sequence number
 * than an earlier arrival. @seq is in arrival order and has no duplicates. *ret_extent (may be
 * NULL) is the largest reordering extent of section 4.2.1: how many positions earlier the first
 * packet with a larger number arrived.
 */
size_t stats__reordered(const uint64_t *seq, size_t n, size_t *ret_extent);

/* Q above: the probability of a D at least this large if the distributions are equal. */
double stats__kolmogorov_q(double x);

/* The two-sample test, on sorted samples. Returns D, and its p-value in *ret_p. */
double stats__ks_two(const double *a, size_t n, const double *b, size_t m, double *ret_p);

typedef double (*stats_cdf)(double x, double p1, double p2);

/*
 * The one-sample test of a sorted sample against @cdf, whose parameters must not be estimated from
 * the sample.
 */
double stats__ks_one(const double *a, size_t n, stats_cdf cdf, double p1, double p2, double *ret_p);

double stats__cdf_normal(double x, double mu, double sigma);
double stats__cdf_uniform(double x, double lo, double hi);

#endif

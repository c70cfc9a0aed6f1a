/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * compare.h: compares two groups of runs metric by metric, to decide whether a change is larger
 * than the noise. Pure functions.
 *
 * With several runs in each group, it uses the exact two-sided Mann-Whitney test (Mann, Whitney,
 * Ann. Math. Stat. 18, 1947), which enumerates all ways to split the values, with their ties, into
 * the two groups. A change is reported if p <= 0.05 and the medians differ by more than the range
 * of the wider group. The second condition limits false positives, since there are many metrics;
 * test_compare.c counts them. With fewer than four runs in each group, p <= 0.05 is impossible (3
 * and 3: 2/20), and the result is "unknown".
 *
 * With one run in each group, the block bootstrap (Kuensch, Ann. Statist. 17, 1989) estimates how
 * much latencies, failures and operation rates vary within a run, by resampling blocks of time
 * between the starts and ends of the faults. A change is reported if it lies outside the 99 %
 * confidence interval. This does not include the variation between runs, and the result says so.
 * All other metrics are "unknown".
 *
 * In both cases, a change of performance must also have a minimum size; see smallest_effect().
 */
#ifndef CHAOS_VERDICT_COMPARE_H
#define CHAOS_VERDICT_COMPARE_H

#include <jansson.h>
#include <stddef.h>

#define COMPARE_RUNS_MAX 10 /* per group: there are 184,756 ways to split 20 */

struct history;

struct compare_side {
	const struct history *const *h; /* [n], 1 to COMPARE_RUNS_MAX */
	const json_t *const *summary;	/* [n], one for each run */
	size_t n;
};

/*
 * Returns the comparison (new reference):
 *
 *   verdict                     pass if all runs before failed and all after passed; else fail if
 *                               something regressed, or if a run after failed although all before
 *                               passed; else unknown if that is the verdict of a run
 *   verdicts                    {before, after}: those of the runs
 *   before, after               the names of the runs
 *   warnings                    sentences
 *   regressed, improved         the first steps of the paths, such as "latency", below which a
 *                               metric or the verdict of an expectation got worse, or better
 *   regressions, improvements   their counts
 *   numbers                     one object for each metric:
 *     path                      for a response time in one phase, with " in PHASE"
 *     kind                      its unit: s, ms, us, per_s, bytes, ratio, level, bool or count
 *     better                    "lower", "higher" or null
 *     before, after             for each run, a number, "never" or null
 *     before_median, after_median, change
 *     before_bound, after_bound "at least" or "at most" if a run has only such a bound
 *     fraction                  it is a ratio from 0 to 1, such as an error rate
 *     noise                     the largest change that is not reported; null if unknown
 *     p                         the p-value, or null
 *     call                      the result: regression, improvement, changed (larger than the
 *                               noise, but neither good nor bad), noise, equal or unknown
 *     reason                    why the result is unknown, or null
 */
json_t *compare__runs(const struct compare_side *before, const struct compare_side *after);

/* Returns the result of the expectation or default @expr in @summary, or NULL. */
const json_t *compare__expectation(const json_t *summary, const char *expr);

/* Returns the p-value of the exact two-sided test; n + m <= 2 * COMPARE_RUNS_MAX. */
double compare__rank_test(const double *a, size_t n, const double *b, size_t m);

#endif

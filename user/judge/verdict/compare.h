/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * compare.h: compares two groups of runs, number by number: is a change larger than the noise?
 * Pure.
 *
 * Several runs on each side: the exact two-sided Mann-Whitney test (Mann, Whitney, Ann. Math. Stat.
 * 18, 1947). It counts all ways to split the values, with their ties, into the two sides. A change
 * is reported if p <= 0.05 and the medians differ by more than the range of the wider side. The
 * second condition limits false alarms, since there are many numbers: test_compare.c counts them.
 * With fewer than four runs on each side, p <= 0.05 is impossible (3 and 3: 2/20), and the result
 * is "unknown".
 *
 * One run on each side: latencies and rates of operations vary within a run. The block bootstrap
 * (Kuensch, Ann. Statist. 17, 1989) measures how much: it draws blocks of time within each phase
 * (baseline, fault, recovery). A change is reported if it is larger than 99 % of the differences
 * that random draws give. This does not include the variation between runs, and the result says so.
 * For all other numbers, one run on each side gives "unknown".
 */
#ifndef CHAOS_VERDICT_COMPARE_H
#define CHAOS_VERDICT_COMPARE_H

#include <jansson.h>
#include <stddef.h>

#define COMPARE_RUNS_MAX 10 /* on each side: there are 184,756 ways to split 20 */

struct history;

struct compare_side {
	const struct history *const *h; /* [n], 1 to COMPARE_RUNS_MAX */
	const json_t *const *summary;	/* [n], one for each run */
	size_t n;
};

/*
 * Returns {"before": [name of a run], "after": [...], "warnings": [sentence], "regressions": n,
 * "improvements": n, "numbers": [{"path", "kind" (how to print it: "s" "ms" "us" "per_s" "bytes"
 * "ratio" "level" "bool" "count"), "better" ("lower" "higher" null), "before": [number or null],
 * "after": [...], "before_median", "after_median", "change", "noise" (size of a change by chance;
 * null if not known), "p" (null), "call" ("regression" "improvement" "changed" (larger than the
 * noise, but neither good nor bad) "noise" "equal" "unknown"), "reason" (for "unknown", else
 * null)}]}.
 */
json_t *compare__runs(const struct compare_side *before, const struct compare_side *after);

/* p of the exact two-sided test; n + m <= 2 * COMPARE_RUNS_MAX. */
double compare__rank_test(const double *a, size_t n, const double *b, size_t m);

/*
 * The size of a difference by chance between the two runs for the number @path, in its unit.
 * Negative if single runs do not tell it.
 */
double compare__noise_within(const struct history *a, const struct history *b, const char *path);

#endif

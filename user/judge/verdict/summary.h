/* SPDX-License-Identifier: GPL-2.0-only */
/* summary.h: the metrics of an analysis in the format of summary.json; see also paths.h. */
#ifndef CHAOS_VERDICT_SUMMARY_H
#define CHAOS_VERDICT_SUMMARY_H

#include "judge/verdict/metrics.h"

#include <jansson.h>

struct analysis;

/*
 * Returns summary.json without the verdict and the findings (new reference). Its member "defaults"
 * has those that apply, not yet evaluated: {expr, path, missing}. The last is the reason why the
 * default cannot pass, or null.
 */
json_t *summary__numbers(const struct analysis *a);
/*
 * Returns a summary with only the metrics that depend on role samples, as if every node had claimed
 * during its sampling gaps (new reference).
 */
json_t *summary__worst_case(const struct analysis *a);
/* Returns the value of @m, whose path has no index. @a needs only the parts that @m reads. */
struct metric_value summary__value(const struct analysis *a, const struct metric *m);
/* Adds a percentile of @m, which has any_percentile set, under the last step @name. */
void summary__add_percentile(const struct analysis *a, const struct metric *m, const char *name,
			     double quantile, json_t *summary);

#endif

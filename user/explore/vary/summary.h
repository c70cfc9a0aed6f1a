/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * summary.h: the result of `chaos explore --vary`, as vary.json has it. Pure functions.
 *
 *   name, complete: false if more trials would improve the result
 *   variables  [{name, logarithmic, values [{text, number}]}]
 *   metrics    [{path, label, unit}]: those that some trial has measured
 *   trials     [{id, dir, at, values, verdict, reason, metrics, load_per_cpu}]
 *   points     [{at, values, verdict, passed, failed, inconclusive, recovered, stayed_down, reason,
 *                dir, metrics}]
 *   thresholds [{of, variable, from, to}]: two indexes into `points` that differ in their `verdict`,
 *              or else in their `recovery`
 *   findings   [sentence]
 *
 * `at` has an index into the `values` of each variable, and `values` is {NAME: text}. The verdict of
 * a trial is pass, fail, unknown or invalid; that of a point is pass, fail, mixed or unknown. The
 * `metrics` of both are {path: {value, bound, text}}; a point has the median of its runs.
 */
#ifndef CHAOS_EXPLORE_VARY_SUMMARY_H
#define CHAOS_EXPLORE_VARY_SUMMARY_H

#include "explore/vary/boundary.h"

#include <jansson.h>

struct vary_summary {
	const char *name; /* of the experiment */
	const struct axis *axes;
	size_t n_axes;
	struct boundary_search boundary;
	json_t *trials; /* the completed ones, from vary_summary__trial() */
};

/*
 * Return an element of `trials`, as a new reference. @summary may be NULL. @planned_ns is the
 * `duration` of the trial, or 0.
 */
json_t *vary_summary__trial(const struct vary_summary *c, size_t id, struct grid_point p,
			    const struct trial_result *result, const json_t *summary,
			    int64_t planned_ns);
/* Read such an element. Returns false if it does not belong to the grid of @c. */
bool vary_summary__read_trial(const struct vary_summary *c, const json_t *trial,
			      struct boundary_trial *ret);

/* Return the whole result, as a new reference. */
json_t *vary_summary__json(const struct vary_summary *c);

#endif

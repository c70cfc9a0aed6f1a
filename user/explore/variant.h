/* SPDX-License-Identifier: GPL-2.0-only */
/* variant.h: an experiment with other faults, another duration and another seed. Pure functions. */
#ifndef CHAOS_EXPLORE_VARIANT_H
#define CHAOS_EXPLORE_VARIANT_H

#include "lib/error.h"

#include <jansson.h>
#include <stdint.h>

struct yaml_node;

struct variant {
	const char *faults;  /* YAML: a list of faults, as for `faults:`; NULL: none */
	int64_t duration_ns; /* of the run */
	uint64_t seed;
	const json_t *removed_endpoints; /* their names as keys; may be NULL */
};

/*
 * Return whether a variant can evaluate the expectation or guard @text. It cannot if that is about
 * a link or about a fault of the file. A variant without faults has no fault phase and no recovery
 * either.
 */
bool variant__can_evaluate(const char *text, bool has_faults);
/*
 * The same for an expectation, which also must not be about the baseline, which no fault can
 * affect, or need a certain count in a phase. A variant chooses the length of its phases, and any
 * system would fail in one that is short enough.
 */
bool variant__can_expect(const char *text, bool has_faults);

/* A trial without a recovery is repeated with this much more time, as a circuit breaker needs. */
#define RECOVERY_EXTRA_NS (15 * NS_PER_S)

/*
 * Returns whether the expectation @text compares a count, an average or a percentile of the whole
 * run with a limit other than 0. The length of a run may then decide its verdict.
 */
bool variant__depends_on_duration(const char *text);

/* Returns whether @text is a lower limit on such a count, which any run meets that is long enough. */
bool variant__is_met_by_length(const char *text);

/*
 * Returns the limit of the expectation @text if it is one on a time, such as that of an outage, or
 * else 0.
 */
int64_t variant__time_limit(const char *text);

/*
 * Returns the expectation @text as a run without faults has it: a limit `in fault` or `in recovery`
 * applies to the whole run. The caller frees it.
 */
char *variant__without_faults(const char *text);
/* Remove what a variant cannot evaluate from `expect` and `guard` of @spec. */
void variant__filter_conditions(struct yaml_node *spec, bool has_faults);

/*
 * Apply @v to the YAML @resolved, and filter its conditions. The caller frees @ret. Returns 0, or
 * -EINVAL for invalid YAML.
 */
int variant__generate(const char *resolved, const struct variant *v, char **ret, struct error *err);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* variant.h: an experiment with other faults, another duration and another seed. Pure functions. */
#ifndef CHAOS_EXPLORE_VARIANT_H
#define CHAOS_EXPLORE_VARIANT_H

#include "lib/error.h"

#include <jansson.h>
#include <stdint.h>

struct variant {
	const char *faults;  /* YAML: a list of faults, as for `faults:`; NULL: none */
	int64_t duration_ns; /* of the run */
	uint64_t seed;
	const json_t *without; /* its keys are endpoints to remove; may be NULL */
};

/* Apply @v to the YAML @resolved. The caller frees @ret. Returns 0, or -EINVAL for invalid YAML. */
int variant__generate(const char *resolved, const struct variant *v, char **ret, struct error *err);

#endif

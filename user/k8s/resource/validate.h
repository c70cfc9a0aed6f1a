/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * validate.h: checks a spec against the schema of our CRD. The API server has not done that for an
 * object that was stored under the CRD of Chaos Mesh. This module does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_VALIDATE_H
#define CHAOS_K8S_RESOURCE_VALIDATE_H

#include "lib/error.h"

#include <jansson.h>

struct option_table;

/*
 * Returns -EINVAL with the path of the first field of @spec that violates the schema of @t. The CEL
 * rules are left to the parser, which also accepts a number in place of a string.
 */
int validate__spec(const struct option_table *t, const json_t *spec, struct error *err);

#endif

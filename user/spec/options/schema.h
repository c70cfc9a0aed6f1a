/* SPDX-License-Identifier: GPL-2.0-only */
/* schema.h: option tables as a JSON Schema. Pure functions. */
#ifndef CHAOS_SCHEMA_H
#define CHAOS_SCHEMA_H

#include <jansson.h>

struct option_def;
struct option_table;

enum schema_dialect {
	SCHEMA_JSON, /* JSON Schema 2020-12 */
	/* a structural schema of a CustomResourceDefinition, Kubernetes 1.20 and later */
	SCHEMA_KUBERNETES,
};

/* The schema of a mapping with the keys of @t. */
json_t *schema__build(const struct option_table *t, enum schema_dialect dialect);

/* The Kubernetes schema of one scalar of @o, with its choices as a pattern. */
json_t *schema__of_scalar(const struct option_def *o);

/* With SCHEMA_KUBERNETES, this key says in words what `pattern` matches. No CRD may have it. */
#define SCHEMA_EXPECTED "x-expected"

/*
 * The schema as a CRD has it. The API server quotes a pattern that does not match, so these become
 * validation rules with a message, as far as its cost limit allows.
 */
json_t *schema__for_crd(const struct option_table *t);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* endpoint_set.h: sets of endpoints, given by name or sampled with the seed. */
#ifndef CHAOS_ENDPOINT_SET_H
#define CHAOS_ENDPOINT_SET_H

#include "spec/faults/fault.h"
#include "lib/algo/rng.h"
#include "spec/options/reader.h"

/* The endpoints that a set may refer to: reader.endpoints. */
struct endpoint_scope {
	const char **v;
	size_t n;
	size_t n_default; /* a set without names defaults to the first n_default */
	/* State of the fault that is being parsed: */
	struct rng rng;
	bool *used;			   /* per endpoint: it is in an earlier exclusive set */
	const struct endpoint_set *except; /* these are never sampled; may be NULL */
};

/* The keys of a random set, and the forms of a set, for struct option_def. */
extern const char *const fault_role_names[];
extern const struct option_table endpoint_set__options;
#define ENDPOINT_SET_FORMS (FORM_MAP | FORM_LIST | FORM_SCALAR)

/*
 * Parses a name, a list of names, or {random: N, of: [...]}. With @exclusive, names in an earlier
 * exclusive set of this fault are rejected, and are never sampled.
 */
void endpoint_set__parse(struct reader *r, const struct yaml_node *n, bool exclusive,
			 struct endpoint_set *ret);
/* The non-exclusive variant as an option_def.parse callback. @set is a struct endpoint_set. */
void endpoint_set__read(struct reader *r, const struct yaml_node *n, void *set);
/* The same, and sets endpoint_scope.except to @set. */
void endpoint_set__read_except(struct reader *r, const struct yaml_node *n, void *set);
/* Adds the endpoint with index @i. */
void endpoint_set__add(const struct reader *r, struct endpoint_set *set, size_t i);
void endpoint_set__reset(struct endpoint_set *set);

/* The index of the endpoint that @n names, or SIZE_MAX after an error was reported. */
size_t endpoint_scope__find(struct reader *r, const struct yaml_node *n);

#endif

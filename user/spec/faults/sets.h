/* SPDX-License-Identifier: GPL-2.0-only */
/* sets.h: sets of endpoints, given by name or chosen at random with the seed. */
#ifndef CHAOS_SETS_H
#define CHAOS_SETS_H

#include "spec/faults/fault.h"
#include "lib/rng.h"
#include "spec/options/reader.h"

/* The endpoints that a set may name: reader.endpoints. */
struct endpoint_names {
	const char **v;
	size_t n;
	size_t n_default; /* without names, a set means the first so many */
	/* for the fault that is being read: */
	struct rng rng;
	bool *used; /* for each endpoint: it is in an earlier exclusive set */
};

/* Keys of a random set, and the forms that a set has, for struct option. */
extern const char *const role_words[];
extern const struct option_table name_set__options;
#define NAME_SET_FORMS (FORM_MAP | FORM_LIST | FORM_SCALAR)

/*
 * Read a set: a name, a list of names, or {random: N, of: [...]}. With @exclusive, names in an
 * earlier exclusive set of this fault are refused, and never drawn.
 */
void name_set__parse(struct reader *r, const struct yaml_node *n, bool exclusive,
		     struct name_set *ret);
/* The same, not exclusive, for a table of options. @set: a struct name_set. */
void name_set__read(struct reader *r, const struct yaml_node *n, void *set);
/* Add endpoint @i. */
void name_set__add(const struct reader *r, struct name_set *set, size_t i);
void name_set__reset(struct name_set *set);

/* The index of the endpoint that @n names, or SIZE_MAX after an error was reported. */
size_t endpoint_names__find(struct reader *r, const struct yaml_node *n);

#endif

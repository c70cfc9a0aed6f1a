/* SPDX-License-Identifier: GPL-2.0-only */
/* selector.h: the PodSelector of Chaos Mesh, which selects the pods on one side of a fault. */
#ifndef CHAOS_CHAOSMESH_SELECTOR_H
#define CHAOS_CHAOSMESH_SELECTOR_H

#include "spec/chaosmesh/value.h"
#include "spec/options/reader.h"
#include "spec/parser/selector.h"

struct chaosmesh_output;
struct chaosmesh_fault;

/* `selector`, `mode` and `value` of the object or of its target. */
struct chaosmesh_side {
	const struct yaml_node *at;	  /* its node in the manifest; NULL if not given */
	const struct yaml_node *selector; /* some of its fields are copied verbatim */
	struct selector_query pods;	  /* namespaces, names, device, pick */
	struct chaosmesh_strings nodes;
};
/* The value of @key in the selector, or NULL if it is missing or empty. */
struct yaml_node *chaosmesh_side__field(const struct chaosmesh_side *p, const char *key);

/* The options of the struct chaosmesh_side at offset @to. `mode` must precede `value`. */
#define CHAOSMESH_SIDE_OPTIONS(to)                                                                \
	OPTION("selector", CUSTOM, .offset = (to), .required = true,                              \
	       .parse = chaosmesh_side__read_selector, .sub = &chaosmesh_selector_table),         \
		OPTION("mode", ENUM,                                                              \
		       .offset = (to) + offsetof(struct chaosmesh_side, pods.pick.mode),          \
		       .required = true, .choices = pick_mode_choices,                            \
		       .help = "How many of the matching pods are selected."),                    \
		OPTION("value", CUSTOM,                                                           \
		       .offset = (to) + offsetof(struct chaosmesh_side, pods.pick),               \
		       .parse = chaosmesh_side__read_value, .value_type = OPTION_TEXT, .hi = 7,   \
		       .pattern = "^[0-9]*$", .expected = "a whole number without %, e.g. \"2\"", \
		       .help = "Number or percentage of pods, for fixed, fixed-percent and random-max-percent.")
#define CHAOSMESH_SIDE_RULES                                                                                                                 \
	{"(self.mode in ['all', 'one']) == (!has(self.value) || self.value == '')",                                                          \
	 "the modes fixed, fixed-percent and random-max-percent need `value`, and the others take none"},                                    \
	{                                                                                                                                    \
		"!has(self.value) || self.value == '' || int(self.value) >= 1 && int(self.value) <= (self.mode == 'fixed' ? 1000000 : 100)", \
			"`value` is out of range; expected 1 to 1000000 pods, or 1 to 100 percent"                                           \
	}
extern const struct option_table chaosmesh_selector_table;
void chaosmesh_side__read_selector(struct reader *r, const struct yaml_node *n, void *side);
void chaosmesh_side__read_value(struct reader *r, const struct yaml_node *n, void *pick);

/* Reports an error if the mode requires a `value` and @n has none. */
void chaosmesh_side__check_value(struct reader *r, const struct yaml_node *n,
				 const struct chaosmesh_side *p);
/* Reports what is unsupported where the experiment will run. @key is the side's field, or NULL. */
void chaosmesh_side__check(struct reader *r, const struct chaosmesh_side *p, const char *key);
/* Adds the endpoint @name. The namespace defaults to that of @c. */
void chaosmesh_side__emit(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
			  const struct chaosmesh_side *p, const char *name);
void chaosmesh_side__reset(struct chaosmesh_side *p);

#endif

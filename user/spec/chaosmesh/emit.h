/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * emit.h: the experiment that is being generated. Each generated node gets the position of its
 * source in the manifest, so that later errors point there.
 */
#ifndef CHAOS_CHAOSMESH_EMIT_H
#define CHAOS_CHAOSMESH_EMIT_H

#include "spec/options/reader.h"

#include <jansson.h>

struct chaosmesh_fault;

struct chaosmesh_output {
	struct reader *r;
	struct yaml *y;
	struct yaml_node *endpoints, *faults;
	struct yaml_node *probes, *guards; /* from StatusChecks */
	struct yaml_node *steps;	   /* of a Workflow with dynamic timing */
	struct yaml_node *namespaces;	   /* the set of namespaces in which faults select pods */
	size_t n;			   /* objects added so far */
	int64_t end_ns;
	size_t n_unbounded; /* how many of these have no duration */
	struct pos unbounded_pos;
	char skipped[128]; /* names of the skipped steps: "burn, fill" */
};

/*
 * A fault starts at @at_ns, lasts @for_ns (0: to the end) and repeats every @every_ns (0: never).
 */
struct chaosmesh_timing {
	int64_t at_ns, for_ns, every_ns;
	unsigned int times; /* with every_ns; 0: to the end */
	const char *step;   /* @at_ns is relative to the start of this step; NULL: of the run */
};

json_t *chaosmesh__percent_json(double percent);
/* Uses the largest unit that gives an integer, so that nothing is rounded. */
json_t *chaosmesh__duration_json(int64_t ns);

/* Writes @name to @ret, with a numeric suffix if an item of @list already has this `name`. */
void chaosmesh__unique_name(const struct yaml_node *list, const char *name, char ret[64]);
/* A fault with only its name and timing. @suffix is appended to the name of @c. */
json_t *chaosmesh_output__new_fault(const struct chaosmesh_output *out,
				    const struct chaosmesh_fault *c, const char *suffix,
				    const struct chaosmesh_timing *t);
/* Appends @fault with the position of @c, and takes ownership of it. */
void chaosmesh_output__add_fault(struct chaosmesh_output *out, const struct chaosmesh_fault *c,
				 json_t *fault);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * emit.h: builds the tree of an experiment from manifests of Chaos Mesh. Its parts are written as
 * JSON. Each gets the position of its source in the manifest, so later errors point there.
 */
#ifndef CHAOS_EMIT_H
#define CHAOS_EMIT_H

#include "spec/chaosmesh/netchaos.h"

/* The functions below take over @value. */
struct yaml_node *emit__node(struct yaml *y, struct pos pos, json_t *value);
/* NULL: nothing is put. */
void emit__put(struct yaml *y, struct yaml_node *map, const char *key, struct pos pos,
	       json_t *value);

json_t *emit__percent(double percent);
/* In the largest unit that gives a whole number, so that nothing is rounded. */
json_t *emit__time(int64_t ns);

/* Writes @name to @ret, with a number if an item of @list has this `name` already. */
void emit__new_name(const struct yaml_node *list, const char *name, char ret[64]);
/* A fault with its name and times. @end is added to the name of @c. */
json_t *emit__fault(const struct emission *em, const struct mesh_chaos *c, const char *end,
		    const struct mesh_times *t);
/* Add a fault of @c whose parts have all the same position. */
void emit__add_fault(struct emission *em, const struct mesh_chaos *c, json_t *fault);

/* The faults of kinds other than NetworkChaos, on endpoint @selected (chaosmesh_kinds.c). */
void emit__other_kinds(struct emission *em, const struct mesh_chaos *c, const char *selected,
		       const struct mesh_times *t);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * passes.h: the passes over the whole YAML tree, in the order in which parser.c runs them. All but
 * the last one rewrite the tree before the sections are parsed.
 */
#ifndef CHAOS_PARSER_PASSES_H
#define CHAOS_PARSER_PASSES_H

#include "spec/experiment/experiment.h"
#include "spec/options/reader.h"

/* Expands and removes `vars`. @set is experiment_mode.set. Returns false after an error. */
bool parse_expand_vars(struct reader *r, struct yaml *y, const char *const *set);
/* Rewrites `web: compose:shop/web` in `endpoints` as a mapping. Returns false after an error. */
bool parse_expand_selectors(struct reader *r, struct yaml *y);
/* Inlines the files that `systems` and lab nodes name. @len is the input size so far. */
void parse_include_files(struct reader *r, struct yaml *y, size_t len,
			 const struct experiment_source *source);
/* In a cluster, adds the object's namespace to pod selectors and Service names that have none. */
void parse_cluster_namespaces(struct reader *r, struct yaml *y);
/*
 * These expand the members of endpoints, and the shorthands for several faults. They return false
 * after reporting an error.
 */
bool parse_expand_members(struct reader *r, struct yaml *y);
bool parse_expand_faults(struct reader *r, struct yaml *y);
/* In a cluster, rejects what an agent cannot do, or must not do on behalf of an API user. */
void parse_cluster_check(struct reader *r, const struct yaml *y);

#endif

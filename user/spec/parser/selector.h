/* SPDX-License-Identifier: GPL-2.0-only */
/* selector.h: selectors in YAML. The Chaos Mesh translator reuses the parts that select pods. */
#ifndef CHAOS_PARSER_SELECTOR_H
#define CHAOS_PARSER_SELECTOR_H

#include "spec/options/reader.h"
#include "spec/selector/selector.h"

extern const struct option_table selector_table, pod_expression_table;
extern const char *const pick_mode_choices[]; /* of enum pick_mode; NULL-terminated */

/* Parses `endpoints` into the experiment @obj. */
void parse_endpoints(struct reader *r, const struct yaml_node *n, void *obj);
void parse_selector(struct reader *r, const struct yaml_node *n, struct selector *s);
/* Sets @key of @t to the scalar @n. Returns false after reporting an error. */
bool parse_query_key(struct reader *r, const struct yaml_node *n, enum selector_key key,
		     struct selector_query *t);
/* These add to the struct selector_query @obj. */
void parse_pod_labels(struct reader *r, const struct yaml_node *n, void *obj);
void parse_pod_expressions(struct reader *r, const struct yaml_node *n, void *obj);

#endif

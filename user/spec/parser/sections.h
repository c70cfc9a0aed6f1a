/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sections.h: the option table and the option_def.parse callback of each section of `spec`.
 * parser.c orders the sections so that every name is defined before it is used.
 */
#ifndef CHAOS_PARSER_SECTIONS_H
#define CHAOS_PARSER_SECTIONS_H

#include "spec/options/reader.h"

extern const struct option_table lab_table, included_file_table, step_table, fault_table,
	system_table, observe_table, workload_table, invariant_table, guard_table;

/* These parse a whole section into the experiment @obj. */
void parse_lab(struct reader *r, const struct yaml_node *n, void *obj);
void parse_steps(struct reader *r, const struct yaml_node *n, void *obj);
void parse_faults(struct reader *r, const struct yaml_node *n, void *obj);

/* Reports logs without consumers, shared data and ambiguous ports, once all workloads are parsed. */
void parse_check_workloads(struct reader *r);
/* Gives the workloads the slot of the first role probe of a Redis cluster. */
void parse_set_slots(struct experiment *e);

/* These parse one list item into a new array element. */
void parse_system(struct reader *r, const struct yaml_node *n, void *system);
void parse_workload(struct reader *r, const struct yaml_node *n, void *workload);
void parse_invariant(struct reader *r, const struct yaml_node *n, void *probe);
void parse_guard(struct reader *r, const struct yaml_node *n, void *guard);
void parse_expectation(struct reader *r, const struct yaml_node *n, void *expectation);

/*
 * These check that every `only_if` has a role probe, and that the event of every `after` can occur.
 * Call them after all sections are parsed.
 */
void parse_check_only_if(struct reader *r);
void parse_check_after(struct reader *r);
void parse_check_addresses(struct reader *r);
/* A kill outside a lab must say for how long it explains failed requests. */
void parse_check_kills(struct reader *r);

#endif

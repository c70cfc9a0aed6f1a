/* SPDX-License-Identifier: GPL-2.0-only */
/* findings.h: describes the results of a run in sentences. finding.h has the table's columns. */
#ifndef CHAOS_FINDINGS_FINDINGS_H
#define CHAOS_FINDINGS_FINDINGS_H

#include <jansson.h>
#include <stdio.h>

struct analysis;

/*
 * Sets "findings" and "finding_details" of @summary, which must have its metrics and its verdict.
 * The most severe come first. @inconclusive is the result of verdict__decide().
 */
void findings__add(const struct analysis *a, const json_t *inconclusive, json_t *summary);
/* The same for the summary of a sweep of links. @control is that of its run without a fault. */
void findings__add_sweep(const json_t *control, const json_t *inconclusive, json_t *summary);

/* Returns the table as [{id, severity, description, metrics []}] (new reference). */
json_t *findings__table(void);
/* Prints the table for `chaos help findings`. */
void findings__print_table(FILE *f);

#endif

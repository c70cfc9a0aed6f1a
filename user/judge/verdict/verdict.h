/* SPDX-License-Identifier: GPL-2.0-only */
/* verdict.h: decides whether a run passed, from its expectations and the defaults. */
#ifndef CHAOS_VERDICT_VERDICT_H
#define CHAOS_VERDICT_VERDICT_H

#include "lib/error.h"

#include <jansson.h>
#include <stdio.h>

struct analysis;
struct history;

/* A run fails if anything failed; otherwise it is unknown if anything is unknown. */
enum verdict { VERDICT_PASS, VERDICT_FAIL, VERDICT_UNKNOWN };

const char *verdict__name(enum verdict v);
enum verdict summary__verdict(const json_t *summary);

/*
 * Sets the members expectations, defaults, verdict and verdict_reasons of @summary. Returns the
 * distinct reasons why results are inconclusive (new reference).
 */
json_t *verdict__decide(const struct analysis *a, json_t *summary);

/*
 * Does the same for a summary that no single run has produced, that of a link sweep. @expect and
 * @allow are arrays of strings, or NULL.
 */
void verdict__decide_summary(json_t *summary, const json_t *expect, const json_t *allow);

/*
 * Evaluates a guard or an expectation on the run so far; @summary is the summary of @h. Returns 1
 * if it is met, 0 if it is not, -ENODATA with the reason in @why if that is unknown, -ETIME if
 * it cannot become known because requests time out before its limit, or -EINVAL.
 */
int verdict__evaluate(const struct history *h, const json_t *summary, const char *text,
		      struct error *why);

/* Prints the rules for `chaos help verdict`. */
void verdict__print_rules(FILE *f);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* summary.h: the numbers of an analysis in the format of summary.json. */
#ifndef CHAOS_VERDICT_SUMMARY_H
#define CHAOS_VERDICT_SUMMARY_H

#include <jansson.h>

struct analysis;
struct split;

/* Returns summary.json without the verdict, expectations, findings and checks (new reference). */
json_t *summary__numbers(const struct analysis *a);
/* Returns the member "split_brain" of summary.json for @s (new reference). */
json_t *summary__split(const struct analysis *a, const struct split *s);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* glossary.h: the table of metrics as text and as JSON: `chaos help`, and the report. */
#ifndef CHAOS_VERDICT_GLOSSARY_H
#define CHAOS_VERDICT_GLOSSARY_H

#include <jansson.h>
#include <stddef.h>
#include <stdio.h>

/*
 * Prints the metrics whose path starts with @start (indexes are ignored), each with its unit,
 * definition, evidence and default. Returns their number.
 */
size_t glossary__print(FILE *f, const char *start);

/*
 * Returns the table (new reference): [{path, unit, description, old_name, choices, good, most,
 * negative, label, any_percentile, needs [], subject, worse, windows [], default,
 * default_needs [], allow_as}]. What a metric does not have is null.
 */
json_t *glossary__json(void);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* template.h: expands ${name} in strings. */
#ifndef CHAOS_TEMPLATE_H
#define CHAOS_TEMPLATE_H

#include "lib/error.h"

/*
 * Replace ${name} in @template by what @lookup returns for "name" ("$$" is "$"). Returns a new
 * string, or NULL with @err set for an unknown name or an unclosed brace.
 */
char *template__expand(const char *template, const char *(*lookup)(const char *name, void *arg),
		       void *arg, struct error *err);

/* Return whether a regular expression must be expanded. A `$` alone matches the end of a line. */
bool template__is_in_pattern(const char *pattern);

#endif

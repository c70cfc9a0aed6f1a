/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * edn.h: parses EDN, Clojure's data notation, into JSON values. A keyword becomes a string without
 * its colon, a set or a list becomes an array, and tags are dropped. JSON is parsed by the same
 * rules. Escapes in strings are not decoded.
 */
#ifndef CHAOS_CHECK_EDN_H
#define CHAOS_CHECK_EDN_H

#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>

struct edn {
	const char *name; /* of the file, for messages */
	const char *text, *at, *end;
	struct error *err;
};

/* Skips whitespace and comments, and returns whether any input is left. */
bool edn__more(struct edn *r);

/* Parses the value at r->at (new reference). Returns 0, or -EINVAL with r->err set. */
int edn__read(struct edn *r, json_t **ret);

/* Returns -EINVAL with "FILE:LINE:COLUMN: message" for the position @at. */
int edn__error(const struct edn *r, const char *at, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* Returns the line number of @at, from 1. @from is an earlier position, on line @line. */
size_t edn__line(const char *from, size_t line, const char *at);

#endif

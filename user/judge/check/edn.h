/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * edn.h: reads EDN, the notation of Clojure, as JSON values: a keyword is a string without its
 * colon, a set or a list is an array, a tag is left out. JSON is read by the same rules. Strings
 * keep their escapes.
 */
#ifndef CHAOS_CHECK_EDN_H
#define CHAOS_CHECK_EDN_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

struct edn {
	const char *name; /* of the file, for messages */
	const char *text, *at, *end;
	struct error *err;
};

/* Skip blanks and comments. Is there something left? */
bool edn__more(struct edn *r);

/* The value at r->at, a new reference. 0, or -EINVAL with r->err set. */
int edn__read(struct edn *r, json_t **ret);

/* -EINVAL with "FILE:LINE:COLUMN: what" for the place @at in the text. */
int edn__error(const struct edn *r, const char *at, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* The line number of @at, from 1. @from is a place before it, on line @line. */
size_t edn__line(const char *from, size_t line, const char *at);

#endif

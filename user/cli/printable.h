/* SPDX-License-Identifier: GPL-2.0-only */
/* printable.h: makes untrusted strings safe to print. */
#ifndef CHAOS_CLI_PRINTABLE_H
#define CHAOS_CLI_PRINTABLE_H

#include <jansson.h>
#include <stddef.h>

/*
 * Copy @s, escaping control characters and invalid UTF-8 as \n, \t or \xNN. With @keep_controls,
 * control characters are kept, for JSON, which escapes them itself. Returns @buf.
 */
const char *printable__escape(const char *s, bool keep_controls, char *buf, size_t size);
/* Convert arbitrary bytes to a JSON string, and NULL to null. */
json_t *printable__json(const char *s);
size_t printable__width(const char *s); /* in terminal columns; @s must be escaped */
/* Escape @s and truncate it to @columns (at least 1), ending in an ellipsis if truncated. */
const char *printable__truncate(const char *s, size_t columns, bool utf8, char *buf, size_t size);

#endif

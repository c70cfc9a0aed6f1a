/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * secret.h: passwords and tokens. An experiment contains only references to them. They are never
 * printed or written, not even if a server repeats one in an error message.
 */
#ifndef CHAOS_SECRET_H
#define CHAOS_SECRET_H

#include "lib/error.h"

#include <stddef.h>

/*
 * Read the first line of "file:PATH" or "env:NAME", and call secret__register(); or read all of
 * "pem:PATH". The caller frees *ret.
 */
int secret__read(const char *ref, char **ret, struct error *err);

/* Add @value to what secret__redact() hides. Call it before any thread is started. */
void secret__register(const char *value);
/* Returns whether there is anything to hide. */
bool secret__any(void);

/*
 * Overwrite each secret in @s with asterisks, also if it is escaped (unescape.h), in base64,
 * or abbreviated with three dots, and any ten consecutive characters of it. Secrets of fewer than
 * four characters are left alone, because they would match everywhere.
 */
void secret__redact(char *s, size_t n);

/* The same for a message that may have been truncated in the middle of a secret. */
void secret__redact_truncated(char *s, size_t n);

/*
 * The same in the file @name of @dir. Another user may have placed it there, so if there are
 * secrets it fails for anything but a regular file with a single link.
 */
int secret__redact_file(int dir, const char *name);

/* Erase and free @s. Accepts NULL. */
void secret__free(char *s);

/* Returns how many bytes at the end of @s may start a secret that continues in the next chunk. */
size_t secret__partial_suffix(const char *s, size_t n);

#endif

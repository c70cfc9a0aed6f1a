/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * secret.h: passwords and tokens. An experiment contains only references to them. They are never
 * printed or written, not even if a server repeats one in an error message.
 */
#ifndef CHAOS_SECRET_H
#define CHAOS_SECRET_H

#include "lib/error.h"

#include <stddef.h>

/* Read "file:PATH" or "env:NAME", and call secret__register(). The caller frees *ret. */
int secret__read(const char *ref, char **ret, struct error *err);

/* From now on, secret__redact() hides this value. Call it before there are threads. */
void secret__register(const char *value);

/*
 * Overwrite each secret in @s by asterisks. Secrets of less than four characters stay, because they
 * would be found in every text.
 */
void secret__redact(char *s, size_t n);

/* Overwrite it, then free it. NULL is fine. */
void secret__free(char *s);

/* How many bytes at the end of @s may be the start of a secret that continues in the next piece. */
size_t secret__partial_suffix(const char *s, size_t n);

#endif

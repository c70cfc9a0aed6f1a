/* SPDX-License-Identifier: GPL-2.0-only */
/* fields.h: adds members to an event. Keys are constants; text may come from anywhere. */
#ifndef CHAOS_RECORD_FIELDS_H
#define CHAOS_RECORD_FIELDS_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

static inline void fields__int(json_t *o, const char *key, int64_t v)
{
	json_object_set_new_nocheck(o, key, json_integer(v));
}

static inline void fields__bool(json_t *o, const char *key, bool v)
{
	json_object_set_new_nocheck(o, key, json_boolean(v));
}

static inline void fields__null(json_t *o, const char *key)
{
	json_object_set_new_nocheck(o, key, json_null());
}

/* Control characters and invalid UTF-8 are escaped (lib/escape.h). NULL becomes null. */
void fields__string(json_t *o, const char *key, const char *text);

/*
 * As fields__string(), for text from servers and libraries: secrets are removed (lib/secret.h). Not
 * for names: they must stay as they are, even if a password is the same word.
 */
void fields__redacted(json_t *o, const char *key, const char *text);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* fields.h: adds fields to an event. Keys are constants; string values may be untrusted. */
#ifndef CHAOS_RECORD_FIELDS_H
#define CHAOS_RECORD_FIELDS_H

#include <jansson.h>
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

/* Control characters and invalid UTF-8 are escaped (lib/str/escape.h). NULL becomes null. */
void fields__string(json_t *o, const char *key, const char *text);

/*
 * Like fields__string(), but also redacts secrets (lib/str/secret.h), for strings from servers and
 * libraries. Do not use it for names, which must stay intact even if a password equals one.
 */
void fields__redacted(json_t *o, const char *key, const char *text);

/* Adds "signal" or "status" for a @status from waitpid(), and neither if that is negative. */
void fields__exit_status(json_t *o, int status);

#endif

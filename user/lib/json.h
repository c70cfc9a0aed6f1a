/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * json.h: getters for members of a JSON object, with a default for those that are missing or of
 * another type. @o may be NULL or not an object. A reference that a function owns is declared with
 * jansson's json_auto_t.
 */
#ifndef CHAOS_JSON_H
#define CHAOS_JSON_H

#include <jansson.h>
#include <stdint.h>

/* Borrowed from @o. */
static inline const char *json__text(const json_t *o, const char *key, const char *otherwise)
{
	const char *s = json_string_value(json_object_get(o, key));

	return s ? s : otherwise;
}

static inline int64_t json__integer(const json_t *o, const char *key, int64_t otherwise)
{
	const json_t *x = json_object_get(o, key);

	return json_is_integer(x) ? json_integer_value(x) : otherwise;
}

/* An integer or a real. */
static inline double json__number(const json_t *o, const char *key, double otherwise)
{
	const json_t *x = json_object_get(o, key);

	return json_is_number(x) ? json_number_value(x) : otherwise;
}

/* Converts @ns to a number of seconds, truncated to microseconds. */
static inline json_t *json__seconds(int64_t ns)
{
	return json_real((double)(ns / 1000) / 1e6);
}

#endif

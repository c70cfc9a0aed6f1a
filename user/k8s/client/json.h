/* SPDX-License-Identifier: GPL-2.0-only */
/* json.h: parses untrusted JSON within limits, and reads the common fields of API objects. */
#ifndef CHAOS_K8S_CLIENT_JSON_H
#define CHAOS_K8S_CLIENT_JSON_H

#include <jansson.h>
#include <stddef.h>
#include <string.h>

#define KUBE_TRUNCATED "netchaos.dev/truncated"
enum { KUBE_SPEC_VALUES_MAX = 16384 };

/*
 * Returns NULL for invalid JSON, duplicate keys, or above KUBE_DEPTH_MAX or KUBE_VALUES_MAX.
 *
 * Any tenant can create an object of 1 MB that takes 80 MB once it is parsed. So the parts of an
 * object, or of the object in a watch event, that a tenant writes are limited first. Of a `spec`
 * that is too large, too deep or unreadable, only the first short scalars remain, and the key KUBE_TRUNCATED is
 * added. Such a member of `metadata` becomes `false`.
 */
json_t *kube_json__load(const char *text, size_t len);

/* A string of an object's metadata, such as "name" or "uid", or NULL. */
static inline const char *kube__meta(const json_t *obj, const char *key)
{
	return json_string_value(json_object_get(json_object_get(obj, "metadata"), key));
}

/*
 * Returns how many bytes of @name, at most @max, may be followed by "-SUFFIX" in the name of another
 * object. No part of a name may begin with a hyphen, so a final dot is left out.
 */
static inline int kube__name_prefix(const char *name, size_t max)
{
	const size_t n = strnlen(name, max);

	return (int)n - (n && name[n - 1] == '.');
}

/* An annotation of an object, or NULL. */
static inline const char *kube__annotation(const json_t *obj, const char *key)
{
	const json_t *all = json_object_get(json_object_get(obj, "metadata"), "annotations");

	return json_string_value(json_object_get(all, key));
}

/* True if the member @key of an object's metadata exceeded a limit, here or in frame.h. */
static inline bool kube__meta_is_dropped(const json_t *obj, const char *key)
{
	const json_t *v = json_object_get(json_object_get(obj, "metadata"), key);

	return json_is_false(v) || json_is_true(json_object_get(v, KUBE_TRUNCATED));
}

/* A borrowed member of an object's status, or NULL. */
static inline json_t *kube__status(const json_t *obj, const char *key)
{
	return json_object_get(json_object_get(obj, "status"), key);
}

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* json.h: parses JSON from outside, after checking its depth and number of values. No I/O. */
#ifndef CHAOS_KUBE_JSON_H
#define CHAOS_KUBE_JSON_H

#include <jansson.h>
#include <stddef.h>

/* A new reference. NULL: not JSON, duplicate keys, or above KUBE_DEPTH_MAX or KUBE_VALUES_MAX. */
json_t *kube_json__load(const char *text, size_t len);

/* A string of an object's metadata: "name", "uid"...; NULL if it is not there. */
static inline const char *kube__meta(const json_t *obj, const char *key)
{
	return json_string_value(json_object_get(json_object_get(obj, "metadata"), key));
}

/* An annotation of an object; NULL if it is not there. */
static inline const char *kube__annotation(const json_t *obj, const char *key)
{
	const json_t *all = json_object_get(json_object_get(obj, "metadata"), "annotations");

	return json_string_value(json_object_get(all, key));
}

/* A member of an object's status, borrowed; NULL if it is not there. */
static inline json_t *kube__status(const json_t *obj, const char *key)
{
	return json_object_get(json_object_get(obj, "status"), key);
}

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* timestamp.h: formats and parses the RFC 3339 timestamps of the Kubernetes API. */
#ifndef CHAOS_K8S_RESOURCE_TIMESTAMP_H
#define CHAOS_K8S_RESOURCE_TIMESTAMP_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Format CLOCK_REALTIME @ns as "2026-01-31T12:00:00.000000Z". Returns @buf, which needs 32 bytes.
 */
const char *timestamp__format(int64_t ns, char *buf, size_t size);
/* The same in whole seconds, like metav1.Time. */
const char *timestamp__format_seconds(int64_t ns, char *buf, size_t size);
/* Parse RFC 3339, with any offset and up to nine fractional digits. Returns 0 or -EINVAL. */
int timestamp__parse(const char *s, int64_t *ret_ns);
/* The timestamp in member @key of @o, or 0. */
int64_t timestamp__get(const json_t *o, const char *key);

#endif

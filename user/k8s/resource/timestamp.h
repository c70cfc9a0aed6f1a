/* SPDX-License-Identifier: GPL-2.0-only */
/* timestamp.h: formats and parses the RFC 3339 timestamps of the Kubernetes API. */
#ifndef CHAOS_K8S_RESOURCE_TIMESTAMP_H
#define CHAOS_K8S_RESOURCE_TIMESTAMP_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* CLOCK_REALTIME in ns as "2026-01-31T12:00:00.000000Z" in @buf (32 bytes), which is returned. */
const char *timestamp__format(int64_t ns, char *buf, size_t size);
/* The same in whole seconds, as Kubernetes writes a time. */
const char *timestamp__format_seconds(int64_t ns, char *buf, size_t size);
/* RFC 3339, with any offset and up to nine digits of a second. 0 or -EINVAL. */
int timestamp__parse(const char *s, int64_t *ret_ns);
/* The instant in member @key of @o; 0: there is none. */
int64_t timestamp__get(const json_t *o, const char *key);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * retain.h: bounds what an agent keeps in memory of the objects of one namespace. The size of one
 * object is limited before it is parsed (k8s/client/json.h), but a tenant can create any number of
 * them. This module does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_RETAIN_H
#define CHAOS_K8S_RESOURCE_RETAIN_H

#include "k8s/resource/object.h"

enum {
	RETAIN_RUNS_MAX = 2000,
	RETAIN_SCHEDULES_MAX = 200,
	/* For the specs of the runs that have not ended, and again for those of the schedules. */
	RETAIN_SPEC_BYTES = 16 << 20,
};

/* The message for an object whose spec does not fit. */
#define RETAIN_OVER_LIMIT \
	"spec: the objects of this namespace that have not ended would need more than 16 MiB in each agent; delete some, and create this one again"

/*
 * A new shallow copy of @obj, with the kind and apiVersion of @kind, which list items lack. Its
 * metadata has only what the agents read, within limits.
 */
json_t *retain__copy(const json_t *obj, const struct run_kind_info *kind);

/* An estimate of the bytes that the spec of @obj occupies; 0 if it has none. */
size_t retain__spec_bytes(const json_t *obj);

#endif

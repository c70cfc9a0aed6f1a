/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * retain.h: bounds what an agent keeps in memory of the objects, by namespace and in total. The size of one
 * object is limited before it is parsed (k8s/client/json.h), but a tenant can create any number of
 * them. This module does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_RETAIN_H
#define CHAOS_K8S_RESOURCE_RETAIN_H

#include "k8s/resource/object.h"

enum {
	RETAIN_RUNS_MAX = 2000,
	RETAIN_SCHEDULES_MAX = 200,
	RETAIN_OBJECT_BYTES = 8192, /* for the structs and the messages of each object */
};

/* Runs and schedules have separate budgets. */
enum retain_budget { RETAIN_RUNS, RETAIN_SCHEDULES };

/* The bytes that the objects of one namespace use, and those of all namespaces. */
struct retain_usage {
	enum retain_budget budget;
	size_t own, total;
};

/* The reason why the object that @u includes must be refused, or NULL if it fits. */
const char *retain__refusal(struct retain_usage u);

/*
 * True if @u is a quarter above the limits. Refused objects and runs in progress need memory too, so
 * new objects are then ignored, and no run may grow.
 */
bool retain__is_exhausted(struct retain_usage u);
#define RETAIN_EXHAUSTED \
	"the agents have no memory left for objects of this namespace; delete some, and create this one again"

/*
 * A new shallow copy of @obj, with the kind and apiVersion of @kind, which list items lack. Its
 * metadata has only what the agents read. A member over its limit is kube__meta_is_dropped().
 */
json_t *retain__copy(const json_t *obj, const struct run_kind_info *kind);

/*
 * The reason why the @copy must not start, or NULL. Metadata that was dropped may have paused the
 * object, or said whose it is.
 */
const char *retain__metadata_refusal(const json_t *copy);

/* A new object with the annotations of @obj that define a run, which a schedule passes on. */
json_t *retain__run_annotations(const json_t *obj);

/* An estimate of the bytes that @v occupies; 0 for NULL. */
size_t retain__bytes(const json_t *v);

#endif

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/resource/retain.h"

#include "k8s/client/json.h"
#include "k8s/resource/foreign.h"
#include "k8s/resource/status.h"
#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

enum { OWNERS_MAX = 4, FINALIZERS_MAX = 16, UID_MAX_LEN = 128, ANNOTATION_MAX_LEN = 128 };
enum { SMALL_BYTES = 1 << 20 };

/* All annotations that the agents read. Those that do not define a run control the object itself. */
static const struct {
	const char *key;
	bool defines_run;
} annotations[] = {
	{"netchaos.dev/adopt", false},
	{"netchaos.dev/description", true},
	{"netchaos.dev/duration", true},
	{"netchaos.dev/max-endpoints", true},
	{"netchaos.dev/node-traffic", true},
	{"netchaos.dev/pause", false},
	{"netchaos.dev/seed", true},
	{"netchaos.dev/skip-unsupported", true},
	{"netchaos.dev/stop", false},
	{"experiment.chaos-mesh.org/pause", false},
	{"workflow.chaos-mesh.org/abort", false},
};

/*
 * Longer values are truncated. Only a description can be that long and valid. Once the pods are
 * selected, the status has those that define the run, so that no agent sees a later change.
 */
static json_t *copy_annotations(const json_t *obj, bool all)
{
	const json_t *fixed = kube__status(obj, "annotations");
	json_t *copy = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(annotations); i++) {
		const char *key = annotations[i].key;
		const char *value = fixed && annotations[i].defines_run
					    ? json__text(fixed, key, NULL)
					    : kube__annotation(obj, key);
		const size_t max = strcmp(key, "netchaos.dev/description") ? ANNOTATION_MAX_LEN
									   : STATUS_MESSAGE_MAX;

		if (value && (all || annotations[i].defines_run))
			json_object_set_new(copy, key, status__message(max, "", value));
	}
	return copy;
}

json_t *retain__run_annotations(const json_t *obj)
{
	return copy_annotations(obj, false);
}

static json_t *copy_owners(const json_t *meta)
{
	const json_t *owners = json_object_get(meta, "ownerReferences");
	json_t *copy;

	if (json_array_size(owners) > OWNERS_MAX)
		return json_false();
	copy = json_array();
	for (size_t i = 0; i < json_array_size(owners); i++)
		json_array_append_new(
			copy, json_pack("{s:o}", "uid",
					status__message(
						UID_MAX_LEN, "",
						json__text(json_array_get(owners, i), "uid", ""))));
	return copy;
}

#define AGAIN "; remove some, and create this one again"

static const struct {
	const char *key, *refusal;
} limited[] = {
	{"annotations",
	 "metadata.annotations: too many or too large to read; the limit is about 1000" AGAIN},
	{"ownerReferences", "metadata.ownerReferences: the limit is 4" AGAIN},
	{"finalizers", "metadata.finalizers: the limit is 16" AGAIN},
};

const char *retain__metadata_refusal(const json_t *copy)
{
	for (size_t i = 0; i < ARRAY_SIZE(limited); i++)
		if (kube__meta_is_dropped(copy, limited[i].key))
			return limited[i].refusal;
	return NULL;
}

json_t *retain__copy(const json_t *obj, const struct run_kind_info *kind)
{
	/* The API server limits the size of these. */
	static const char *const keys[] = {"name",
					   "namespace",
					   "uid",
					   "resourceVersion",
					   "generation",
					   "creationTimestamp",
					   "deletionTimestamp"};
	const json_t *all = json_object_get(obj, "metadata");
	json_t *finalizers = json_object_get(all, "finalizers"), *meta = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		json_object_set(meta, keys[i], json_object_get(all, keys[i]));
	json_object_set_new(meta, "annotations", copy_annotations(obj, true));
	json_object_set_new(meta, "ownerReferences", copy_owners(all));
	/* Of this large list, only what foreign__reason() needs is kept. */
	if (json_is_array(json_object_get(all, "managedFields")))
		json_object_set_new(meta, "managedFields",
				    json_pack("[{s:s}]", "subresource",
					      foreign__has_status_manager(obj) ? "status" : ""));
	/* The list is written back when one is removed, so it must be complete or absent. */
	json_object_set(meta, "finalizers",
			json_array_size(finalizers) <= FINALIZERS_MAX ? finalizers : json_false());
	for (size_t i = 0; i < ARRAY_SIZE(limited); i++)
		if (kube__meta_is_dropped(obj, limited[i].key))
			json_object_set_new(meta, limited[i].key, json_false());
	return json_pack("{s:s,s:s,s:o,s:O*,s:O*}", "apiVersion", kind->group_version, "kind",
			 kind->kind, "metadata", meta, "spec", json_object_get(obj, "spec"),
			 "status", json_object_get(obj, "status"));
}

/* The sizes are those of jansson's structs on a 64-bit machine, with the overhead of malloc(). */
size_t retain__bytes(const json_t *v)
{
	size_t sum = !v			 ? 0
		     : json_is_object(v) ? 224
		     : json_is_array(v)	 ? 128
					 : 80 + json_string_length(v),
	       i;
	const char *key;
	json_t *child;

	json_object_foreach((json_t *)v, key, child)
		sum += 96 + strlen(key) + retain__bytes(child);
	json_array_foreach(v, i, child)
		sum += 16 + retain__bytes(child);
	return sum;
}

#define OVER_LIMIT(what, mib)                                            \
	"spec: the " what " of this namespace would need more than " mib \
	" MiB in each agent; delete some, and create this one again"

const char *retain__refusal(struct retain_usage u)
{
	/* With the margin of retain__is_exhausted(), the totals are half of AGENT_MEMORY_MIB. */
	static const struct {
		size_t own, total;
		const char *message;
	} limits[] = {
		[RETAIN_RUNS] = {32 << 20, 150 << 20, OVER_LIMIT("objects", "32")},
		[RETAIN_SCHEDULES] = {8 << 20, 36 << 20, OVER_LIMIT("schedules", "8")},
	};
	const size_t total = limits[u.budget].total;

	if (u.own > limits[u.budget].own)
		return limits[u.budget].message;
	/* The last third is for namespaces that use little, so that a few cannot lock out the rest. */
	if (u.total > (u.own > SMALL_BYTES ? total / 3 * 2 : total))
		return "spec: the objects of all namespaces together would need too much memory in each agent; delete some, and create this one again";
	return NULL;
}

bool retain__is_exhausted(struct retain_usage u)
{
	return retain__refusal((struct retain_usage){u.budget, u.own / 5 * 4, u.total / 5 * 4});
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/resource/foreign.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "lib/json.h"

#include <string.h>

#define ADOPT "netchaos.dev/adopt"
#define HINT ", so it is ignored; to run it, set the annotation " ADOPT ": \"true\""

static json_t *metadata(const json_t *obj, const char *key)
{
	return json_object_get(json_object_get(obj, "metadata"), key);
}

static bool is_mesh_finalizer(const json_t *name)
{
	return !strcmp(json_string_value(name) ?: "", "chaos-mesh/records");
}

static bool has_mesh_finalizer(const json_t *obj)
{
	const json_t *name;
	size_t i;

	json_array_foreach(metadata(obj, "finalizers"), i, name)
		if (is_mesh_finalizer(name))
			return true;
	return false;
}

bool foreign__has_status_manager(const json_t *obj)
{
	const json_t *entry;
	size_t i;

	json_array_foreach(metadata(obj, "managedFields"), i, entry)
		if (!strcmp(json__text(entry, "subresource", ""), "status"))
			return true;
	return false;
}

/*
 * With our CRDs, only the subresource can write a status. The webhooks of Chaos Mesh add one to each
 * object, so this also finds a Schedule that has not fired yet.
 */
static bool has_foreign_status(const json_t *obj)
{
	return json_object_get(obj, "status") && json_is_array(metadata(obj, "managedFields")) &&
	       !foreign__has_status_manager(obj);
}

/*
 * The agents write none of these fields. The owner does not matter: where the two tools share a
 * cluster, a Schedule or Workflow of Chaos Mesh creates objects for the agents.
 */
static bool is_handled_by_mesh(const json_t *obj)
{
	return has_mesh_finalizer(obj) || has_foreign_status(obj) ||
	       json_object_get(kube__status(obj, "experiment"), "containerRecords") ||
	       kube__status(obj, "entryNode") || kube__status(obj, "active");
}

bool foreign__is_adopted(const json_t *obj)
{
	return !strcmp(kube__annotation(obj, ADOPT) ?: "", "true");
}

const char *foreign__reason(const json_t *obj, int64_t installed_ns)
{
	const bool selected = coordinate__is_selected(obj);

	if (foreign__is_adopted(obj))
		return NULL;
	/* A run that an uninstallation has ended still has the status of an active one. */
	if (selected && (status__is_over(obj) || timestamp__get(json_object_get(obj, "status"),
								"selectedAt") >= installed_ns))
		return NULL;
	if (!selected && is_handled_by_mesh(obj))
		return "Chaos Mesh has handled this object" HINT;
	if (timestamp__get(json_object_get(obj, "metadata"), "creationTimestamp") < installed_ns)
		return "this object is older than the installation of chaos" HINT;
	return NULL;
}

static json_t *inert_spec(const char *kind)
{
	json_t *spec;

	if (!strcmp(kind, "Workflow"))
		return json_pack("{s:s,s:[{s:s,s:s,s:s,s:o}]}", "entry", "a", "templates", "name",
				 "a", "templateType", "PodChaos", "deadline", "1s", "podChaos",
				 inert_spec("PodChaos"));
	if (!strcmp(kind, "NetworkChaos"))
		spec = json_pack("{s:s}", "action", "partition");
	else if (!strcmp(kind, "PodChaos"))
		spec = json_pack("{s:s}", "action", "pod-failure");
	else if (!strcmp(kind, "DNSChaos"))
		spec = json_pack("{s:s}", "action", "error");
	else if (!strcmp(kind, "HTTPChaos"))
		spec = json_pack("{s:s,s:i,s:b}", "target", "Request", "port", 80, "abort", true);
	else
		return NULL;
	json_object_update_new(spec, json_pack("{s:s,s:{s:{s:s}}}", "mode", "one", "selector",
					       "labelSelectors", "netchaos.dev/deleted", "true"));
	return spec;
}

static json_t *replace_op(const char *path, json_t *value)
{
	return json_pack("{s:s,s:s,s:o}", "op", "replace", "path", path, "value", value);
}

json_t *foreign__release_patch(const json_t *obj, const char *kind, bool replace_spec)
{
	const char *version = kube__meta(obj, "resourceVersion");
	json_t *others, *name, *spec;
	size_t i;

	if (!kube__meta(obj, "deletionTimestamp") || !has_mesh_finalizer(obj))
		return NULL;
	others = json_array();
	json_array_foreach(metadata(obj, "finalizers"), i, name)
		if (!is_mesh_finalizer(name))
			json_array_append(others, name);
	spec = replace_spec ? inert_spec(kind) : NULL;
	/* A merge patch would keep the old keys of the spec. */
	if (spec)
		return json_pack(
			"[o,o,o]", replace_op("/metadata/resourceVersion", json_string(version)),
			replace_op("/metadata/finalizers", others), replace_op("/spec", spec));
	return json_pack("{s:{s:s,s:o}}", "metadata", "resourceVersion", version, "finalizers",
			 others);
}

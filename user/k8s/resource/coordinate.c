// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/resource/coordinate.h"

#include "k8s/client/json.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "lib/clock.h"
#include "lib/algo/hash.h"
#include "lib/json.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

json_t *coordinate__conditional_patch(const json_t *obj, json_t *status)
{
	const char *v = kube__meta(obj, "resourceVersion");

	if (!v) {
		json_decref(status);
		return NULL;
	}
	return json_pack("{s:{s:s},s:o}", "metadata", "resourceVersion", v, "status", status);
}

const char *coordinate__decider(const json_t *obj)
{
	return json_string_value(kube__status(obj, "decider"));
}

int64_t coordinate__start_at(const json_t *obj)
{
	return timestamp__get(json_object_get(obj, "status"), "startAt");
}

bool coordinate__is_selected(const json_t *obj)
{
	return timestamp__get(json_object_get(obj, "status"), "selectedAt") ||
	       coordinate__start_at(obj);
}

json_t *coordinate__start(const json_t *obj, int64_t now_ns, int64_t lead_ns, json_t *missing)
{
	char at[40];

	if (coordinate__start_at(obj)) {
		json_decref(missing);
		return NULL;
	}
	return coordinate__conditional_patch(
		obj,
		json_pack("{s:s,s:o}", "startAt",
			  timestamp__format(now_ns + lead_ns, at, sizeof(at)), "nodes", missing));
}

json_t *coordinate__select(const json_t *obj, int64_t now_ns, const json_t *picked,
			   const json_t *annotations)
{
	const json_t *generation = json_object_get(json_object_get(obj, "metadata"), "generation");
	json_t *status;
	char at[40];

	if (coordinate__is_selected(obj))
		return NULL;
	status = json_pack("{s:s,s:s,s:n,s:n}", "selectedAt",
			   timestamp__format(now_ns, at, sizeof(at)), "phase", "Pending", "message",
			   "reason");
	json_object_set_new(status, "annotations", json_deep_copy(annotations));
	if (json_object_size(picked))
		json_object_set_new(status, "picked", json_deep_copy(picked));
	if (generation)
		json_object_set_new(status, "observedGeneration", json_deep_copy(generation));
	return coordinate__conditional_patch(obj, status);
}

static bool annotated(const json_t *obj, const char *key)
{
	return !strcmp(kube__annotation(obj, key) ?: "", "true");
}

bool coordinate__abort_requested(const json_t *obj)
{
	return annotated(obj, "workflow.chaos-mesh.org/abort");
}

const json_t *coordinate__stopped(const json_t *obj)
{
	const json_t *stopped = kube__status(obj, "stopped");
	const char *uid = kube__meta(obj, "uid") ?: "";

	return json_is_object(stopped) && !strcmp(json__text(stopped, "uid", uid), uid) ? stopped
											: NULL;
}

bool coordinate__has_lost_annotations(const json_t *obj)
{
	return kube__meta_is_dropped(obj, "annotations") && coordinate__is_selected(obj);
}

bool coordinate__stop_requested(const json_t *obj)
{
	if (coordinate__has_lost_annotations(obj))
		return true;
	/* A finalizer may keep an object that is being deleted. */
	return annotated(obj, "netchaos.dev/stop") || coordinate__abort_requested(obj) ||
	       kube__meta(obj, "deletionTimestamp") || coordinate__stopped(obj) ||
	       json_is_string(kube__status(obj, "stopRequest"));
}

bool coordinate__can_pause(const json_t *obj)
{
	return strcmp(json__text(obj, "kind", ""), "Workflow") != 0 ||
	       !coordinate__is_selected(obj);
}

bool coordinate__paused(const json_t *obj)
{
	return coordinate__pause_requested(obj) && coordinate__can_pause(obj);
}

bool coordinate__pause_requested(const json_t *obj)
{
	/* Annotations that cannot be read may say so. */
	return kube__meta_is_dropped(obj, "annotations") || annotated(obj, "netchaos.dev/pause") ||
	       annotated(obj, "experiment.chaos-mesh.org/pause") ||
	       json_is_true(kube__status(obj, "schedulePaused"));
}

int64_t coordinate__rank(const json_t *nodes, const char *node)
{
	const char *name;
	const json_t *v;
	int64_t n = 0;

	json_object_foreach((json_t *)nodes, name, v)
		n += strcmp(name, node) < 0;
	return n;
}

int64_t coordinate__status_delay(const json_t *obj, const char *node)
{
	const json_t *nodes = kube__status(obj, "nodes");
	int64_t rank = coordinate__rank(nodes, node);

	if (json_object_get(nodes, node))
		return (rank < 10 ? rank : 10) * NS_PER_S;
	/* No node takes part yet, so spread the agents over half a second. */
	if (!json_object_size(nodes))
		return (int64_t)(hash__string(node) % 500) * NS_PER_MS;
	return (int64_t)(5000 + hash__string(node) % 5000) * NS_PER_MS;
}

int64_t coordinate__stagger(const json_t *nodes, const char *node)
{
	int64_t rank = coordinate__rank(nodes, node);

	if (!json_object_get(nodes, node))
		return (int64_t)(2000 + hash__string(node) % 5000) * NS_PER_MS;
	return (rank < 20 ? rank : 20) * 100 * NS_PER_MS;
}

bool coordinate__is_older(const json_t *obj, const json_t *other)
{
	const char *a = kube__meta(obj, "resourceVersion"),
		   *b = kube__meta(other, "resourceVersion");
	unsigned long long x, y;
	char *ax, *bx;

	if (!a || !b || !*a || !*b)
		return false;
	errno = 0;
	x = strtoull(a, &ax, 10);
	y = strtoull(b, &bx, 10);
	return !errno && !*ax && !*bx && x < y;
}

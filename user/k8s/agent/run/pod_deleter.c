// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/pod_deleter.h"

#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

struct pod_deleter {
	struct run_object *object;
	struct api_call request;
	size_t next; /* index in the child's list */
	bool last_attempt;
	char *failure;
};

struct pod_deleter *pod_deleter__new(struct run_object *object)
{
	struct pod_deleter *d = xcalloc(1, sizeof(*d));

	d->object = object;
	run_object__init_call(object, &d->request, d, "the deletion of a pod");
	return d;
}

void pod_deleter__free(struct pod_deleter *d)
{
	if (!d)
		return;
	api_call__cancel(&d->request);
	free(d->failure);
	free(d);
}

void pod_deleter__rewind(struct pod_deleter *d)
{
	d->next = 0;
}

void pod_deleter__close(struct pod_deleter *d)
{
	d->next = SIZE_MAX;
}

void pod_deleter__abort(struct pod_deleter *d, const json_t *live, const char *why)
{
	if (pod_deleter__is_pending(d, live) && !d->failure)
		d->failure = xasprintf("a pod was not deleted: %s", why);
	api_call__cancel(&d->request);
	pod_deleter__close(d);
}

bool pod_deleter__is_pending(const struct pod_deleter *d, const json_t *live)
{
	return d->next < json_array_size(json_object_get(live, "doomed"));
}

const char *pod_deleter__failure(const struct pod_deleter *d)
{
	return d->failure;
}

/* An admission policy or webhook may deny a request with any 4xx status. */
static bool is_denied(int status)
{
	return status >= 400 && status < 500 && status != 401 && status != 408 && status != 429;
}

static void on_deleted(struct api_call *c, const struct kube_response *resp)
{
	struct pod_deleter *d = c->owner;
	/* 404 or 409 means that the pod is gone, although a new pod may have its name. */
	const bool gone = resp->status == 404 || resp->status == 409 ||
			  run_object__handle_response(d->object, c, resp);

	if (!gone && !is_denied(resp->status) && !d->last_attempt)
		return;
	api_call__reset(c);
	d->object->dirty = true;
	d->next++;
	if (gone || d->failure)
		return;
	d->failure = xasprintf(
		"a pod was not deleted: %s%s", resp->message,
		strstr(resp->message, "cannot delete resource")
			? "; the agents' service account needs the RBAC permission to `delete` pods (kubectl apply -k chaos/k8s/chaosmesh)"
			: "");
}

/* RBAC may let the agent delete any pod, so it checks that this one is a local member. */
static bool is_local_member(const json_t *members, const json_t *pod)
{
	static const char *const keys[] = {"namespace", "name", "uid"};
	const json_t *endpoint, *m;
	size_t i, k;

	json_array_foreach(json_object_get(members, "endpoints"), i, endpoint)
		json_array_foreach(json_object_get(endpoint, "pods"), k, m) {
			bool same = json_is_true(json_object_get(m, "here"));

			for (size_t x = 0; x < ARRAY_SIZE(keys); x++)
				same &= json_equal(json_object_get(m, keys[x]),
						   json_object_get(pod, keys[x]));
			if (same)
				return true;
		}
	return false;
}

void pod_deleter__sync(struct pod_deleter *d, const json_t *live, const json_t *members,
		       bool last_attempt)
{
	const json_t *to_delete = json_object_get(live, "doomed"), *pod;

	if (last_attempt && !d->last_attempt)
		api_call__reset(&d->request);
	d->last_attempt = last_attempt;
	if (d->request.busy)
		return;
	while ((pod = json_array_get(to_delete, d->next)) && !is_local_member(members, pod)) {
		d->next++;
		d->object->dirty = true;
	}
	if (!pod || !api_call__is_idle(&d->request))
		return;
	api_call__send(&d->request, "DELETE",
		       json_pack("{s:I,s:{s:s}}", "gracePeriodSeconds",
				 json__integer(pod, "grace_s", 0), "preconditions", "uid",
				 json__text(pod, "uid", "")),
		       on_deleted, "/api/v1/namespaces/%s/pods/%s",
		       json__text(pod, "namespace", ""), json__text(pod, "name", ""));
}

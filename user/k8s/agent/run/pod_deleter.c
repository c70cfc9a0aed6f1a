// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/pod_deleter.h"

#include "lib/cleanup.h"
#include "lib/json.h"

struct pod_deleter {
	struct run_object *object;
	struct api_call request;
	size_t next; /* index in the child's list */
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
	free(d);
}

void pod_deleter__rewind(struct pod_deleter *d)
{
	d->next = 0;
}

static void on_deleted(struct api_call *c, const struct kube_response *resp)
{
	struct pod_deleter *d = c->owner;
	_cleanup_free_ char *message = NULL;

	/* 404 or 409 means that the pod is gone, although a new pod may have its name. */
	if (resp->status == 404 || resp->status == 409 || resp->status == 403) {
		api_call__reset(c);
		d->object->dirty = true;
	} else if (!run_object__handle_response(d->object, c, resp)) {
		return;
	}
	d->next++;
	if (resp->status != 403)
		return;
	message = xasprintf(
		"a pod was not deleted: %s; the agents' service account needs the RBAC permission to `delete` pods (kubectl apply -k chaos/k8s/chaosmesh)",
		resp->message);
	run_object__set_message(d->object, message);
	run_object__event(d->object, true, "NotDeleted", message);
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

void pod_deleter__sync(struct pod_deleter *d, const json_t *live, const json_t *members)
{
	const json_t *to_delete = json_object_get(live, "doomed"), *pod;

	if (!members || d->request.busy)
		return;
	while ((pod = json_array_get(to_delete, d->next)) && !is_local_member(members, pod))
		d->next++;
	if (!pod || !api_call__is_idle(&d->request))
		return;
	api_call__send(&d->request, "DELETE",
		       json_pack("{s:I,s:{s:s}}", "gracePeriodSeconds",
				 json__integer(pod, "grace_s", 0), "preconditions", "uid",
				 json__text(pod, "uid", "")),
		       on_deleted, "/api/v1/namespaces/%s/pods/%s",
		       json__text(pod, "namespace", ""), json__text(pod, "name", ""));
}

// SPDX-License-Identifier: GPL-2.0-only
/* run_delete.c: deletes the pods that the child lists in its state, if the agents may. */
#include "k8s/agent/run/runs_internal.h"

#include "lib/cleanup.h"
#include "lib/json.h"

#include <string.h>

static void on_deleted(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;
	_cleanup_free_ char *words = NULL;

	/* 404 or 409: the pod is gone. A new pod may have its name. */
	if (a->status == 404 || a->status == 409 || a->status == 403) {
		api_call__reset(c);
		r->dirty = true;
	} else if (!agent_run__answered(c, a)) {
		return;
	}
	r->n_deleted++;
	if (a->status != 403)
		return;
	words = xasprintf(
		"a pod was not deleted: %s; the agents' account needs the right to `delete` pods (kubectl apply -k chaos/k8s/chaosmesh)",
		a->message);
	agent_run__set_message(r, words);
	agent_run__event(r, true, "NotDeleted", words);
}

/* The agent may be able to delete any pod: delete only selected pods of this node. */
static bool is_chosen_here(const struct agent_run *r, const json_t *pod)
{
	static const char *const keys[] = {"namespace", "name", "uid"};
	const json_t *endpoint, *m;
	size_t i, k;

	json_array_foreach(json_object_get(r->members, "endpoints"), i, endpoint)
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

void agent_run__delete_pods(struct agent_run *r)
{
	const json_t *doomed = json_object_get(r->live, "doomed"), *pod;

	if (!r->members || r->remove.busy)
		return;
	while ((pod = json_array_get(doomed, r->n_deleted)) && !is_chosen_here(r, pod))
		r->n_deleted++;
	if (!pod || !api_call__is_free(&r->remove))
		return;
	api_call__send(&r->remove, "DELETE",
		       json_pack("{s:I,s:{s:s}}", "gracePeriodSeconds",
				 json__integer(pod, "grace_s", 0), "preconditions", "uid",
				 json__text(pod, "uid", "")),
		       on_deleted, "/api/v1/namespaces/%s/pods/%s",
		       json__text(pod, "namespace", ""), json__text(pod, "name", ""));
}

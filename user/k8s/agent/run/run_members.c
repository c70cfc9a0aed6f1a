// SPDX-License-Identifier: GPL-2.0-only
/* run_members.c: the pods that the runs need to know, and those that a run has selected. */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/pods/resolve.h"
#include "k8s/pods/resolve_errors.h"
#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/log.h"

#include <string.h>

void agent_run__write_members(struct agent_run *r, json_t *members)
{
	const char *traffic = kube__annotation(r->obj, "netchaos.dev/node-traffic") ?: "";
	const struct runs_config *c = &r->runs->c;
	struct error err = {0};
	json_t *exempt = !strcmp(traffic, "fault") ? NULL : c->ops->exempt(c->arg);

	if (exempt)
		json_object_set_new(members, "exempt", exempt);
	if (r->start_at_ns)
		json_object_set_new(members, "start_ns", json_integer(r->start_at_ns));
	if (kube__status(r->obj, "steps"))
		json_object_set(members, "steps", kube__status(r->obj, "steps"));
	if (r->off_since_ns)
		json_object_set_new(members, "off",
				    json_pack("{s:I,s:s}", "since_ns", (json_int_t)r->off_since_ns,
					      "why", r->off_why));
	if (r->members && json_equal(r->members, members)) {
		json_decref(members);
		return;
	}
	if (r->directory && run_dir__write_json(r->directory, "members.json", members, &err) < 0) {
		log_error("%s", err.msg);
		json_decref(members);
		return;
	}
	json_decref(r->members);
	r->members = members;
}

void agent_run__pass_on_start(struct agent_run *r)
{
	const json_t *steps = kube__status(r->obj, "steps");

	if (r->start_at_ns && r->members &&
	    (!json_object_get(r->members, "start_ns") ||
	     (steps && !json_equal(steps, json_object_get(r->members, "steps")))))
		agent_run__write_members(r, json_copy(r->members));
}

void agent_run__set_nodes(struct agent_run *r, const json_t *members)
{
	json_t *nodes = resolve__nodes(members);

	if (r->nodes && json_equal(r->nodes, nodes)) {
		json_decref(nodes);
		return;
	}
	json_decref(r->nodes);
	r->nodes = nodes;
	r->nodes_since_ns = agent_run__realtime(r);
}

void agent_run__resolve(struct agent_run *r)
{
	const json_t *picked = kube__status(r->obj, "picked");
	_cleanup_(resolution__reset) struct resolution res = {0};
	json_auto_t *none = json_object();
	struct error err = {0};
	int rc;

	if (!r->runs->pods || r->pods_seen == r->runs->pods_version)
		return;
	/* Without `picked` in the status, nothing was picked at the start. So pick nothing now. */
	rc = resolve__pods(r->runs->pods, &r->o, r->runs->c.node, picked ? picked : none, &res,
			   &err);
	r->pods_seen = r->runs->pods_version;
	if (rc == -EINVAL) {
		agent_run__set_message(r, err.msg);
		r->failed = r->failed || (!r->segments && !r->child);
	}
	if (rc == -EPERM && !r->failed)
		agent_run__fail(r, "NotAllowed", err.msg);
	if (rc < 0)
		return;
	r->n_here = res.n_here;
	agent_run__set_nodes(r, res.members);
	if (r->n_here || r->members || r->segments)
		agent_run__write_members(r, json_incref(res.members));
}

static void add_want(struct runs_want *w, const struct selector_query *t)
{
	size_t len = 0;
	const char *ns = resolve__only_namespace(t, &len) ?: "";

	/* A name that no namespace can have must not be in the path of a request. */
	if (strspn(ns, "abcdefghijklmnopqrstuvwxyz0123456789-") < len)
		len = 0;
	w->nodes |= t->n_node_labels > 0;
	if (!w->pods)
		snprintf(w->ns, sizeof(w->ns), "%.*s", (int)len, ns);
	else if (strlen(w->ns) != len || strncmp(w->ns, ns, len) != 0)
		w->ns[0] = '\0';
	w->pods = true;
}

static void agent_run__want(const struct agent_run *r, struct runs_want *w)
{
	const struct selector_query own = {.pod_namespace = r->ns};
	const struct experiment *e = r->o.e;

	if (!r->loaded || r->refused || r->over || r->gone)
		return;
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			const struct selector *s = &e->endpoints[i].selectors[k];

			if (s->kind == SELECTOR_PODS && s->query)
				add_want(w, s->query);
		}
	for (size_t i = 0; i < e->n_steps; i++)
		if (e->steps[i].kind == STEP_TASK)
			add_want(w, &own);
}

struct runs_want runs__want(const struct runs *runs)
{
	struct runs_want w = {0};

	for (const struct agent_run *r = runs->first; r; r = r->next)
		agent_run__want(r, &w);
	return w;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/submit/dry_run.h"

#include "k8s/agent/run/tasks.h"
#include "k8s/agent/schedule/cron.h"
#include "k8s/agent/schedule/schedule.h"
#include "k8s/client/json.h"
#include "k8s/client/kube.h"
#include "k8s/pods/access.h"
#include "k8s/pods/resolve.h"
#include "k8s/resource/api_probe.h"
#include "k8s/resource/foreign.h"
#include "k8s/resource/object.h"
#include "k8s/resource/retain.h"
#include "k8s/submit/differences.h"
#include "k8s/submit/manifest.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/str/utf8.h"
#include "spec/chaosmesh/chaosmesh.h"

#include <ctype.h>
#include <string.h>

#define LIST_WAIT_NS (30 * NS_PER_S)

struct cluster_snapshot {
	struct kube *kube; /* borrowed */
	void (*warn)(const char *message);
	struct pods *pods;
	json_t *grants;
	char agent_ns[64];
	bool policies_unknown; /* the user may not list them */
};

struct list_request {
	struct cluster_snapshot *c;
	int (*put)(struct pods *pods, const json_t *obj); /* NULL for a list of namespaces */
	json_t *objects; /* if set, the objects are only added to it, by UID */
	bool done;
	char error[256]; /* why the objects cannot be listed, or "" */
};

static void on_event(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct list_request *l = arg;

	if (ev == KUBE_UPDATED && l->objects)
		json_object_set(l->objects, kube__meta(obj, "uid") ?: "", (json_t *)obj);
	else if (ev == KUBE_UPDATED && l->put)
		l->put(l->c->pods, obj);
	else if (ev == KUBE_UPDATED)
		access__update_grants(l->c->grants, obj, false);
	l->done |= ev == KUBE_SYNCED || ev == KUBE_DISCONNECTED;
	if (ev == KUBE_DISCONNECTED)
		snprintf(l->error, sizeof(l->error), "%s", message ?: "disconnected");
}

/* Read all objects of the API collection @path into l->c. */
static int list(struct kube *k, const char *path, struct list_request *l, struct error *err)
{
	const struct kube_watch_spec spec = {.path = path, .event = on_event, .arg = l};
	const int64_t end = clock__now() + LIST_WAIT_NS;
	struct kube_watch *w;
	int r = kube__watch(k, &spec, &w);

	if (r)
		return err__set(err, r, "%s: %s", path, strerror(-r));
	while (!l->done && clock__now() < end)
		kube__wait(k, NULL, 0, end);
	kube_watch__stop(w);
	return l->done ? 0 : err__set(err, -ETIMEDOUT, "%s: no response in 30 s", path);
}

/* Add the objects of @path to @objects, by UID. A resource that the server lacks has none. */
static int list_objects(struct kube *k, const char *path, json_t *objects, struct error *err)
{
	_cleanup_free_ char *first = xasprintf("%s?limit=1", path);
	struct list_request l = {.objects = objects};
	struct kube_response response;
	int r;

	r = kube__call(k, &(struct kube_request){.method = "GET", .path = first}, -1, &response,
		       NULL);
	if (r == -ENOENT)
		return 0;
	r = list(k, path, &l, err);
	if (r)
		return r;
	return *l.error ? err__set(err, -EACCES, "%s", l.error) : 0;
}

/* Returns false if they cannot be listed. */
static bool list_policies(struct cluster_snapshot *c)
{
	for (size_t i = 0; i < ACCESS_ADMISSION_KINDS; i++) {
		_cleanup_free_ char *path = xasprintf("/apis/admissionregistration.k8s.io/v1/%s",
						      access_admission_kinds[i]);
		json_auto_t *objects = json_object();
		struct error err = {0};
		const json_t *obj;
		const char *uid;

		if (list_objects(c->kube, path, objects, &err))
			return false;
		json_object_foreach(objects, uid, obj)
			access__update_admission(c->grants, i, obj, false);
		access__update_admission(c->grants, i, NULL, false);
	}
	return true;
}

/* The chart installs the agents in any namespace. Their ClusterRoleBinding names it. */
static void find_agents(struct cluster_snapshot *c)
{
	const struct kube_request rq = {
		.method = "GET",
		.path = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/chaos-agent"};
	json_auto_t *binding = NULL;
	struct kube_response response;
	const json_t *account = kube__call(c->kube, &rq, -1, &response, &binding)
					? NULL
					: json_array_get(json_object_get(binding, "subjects"), 0);

	snprintf(c->agent_ns, sizeof(c->agent_ns), "%s",
		 json__text(account, "namespace", "netchaos"));
}

/* Applies the agents' option --opt-in, which needs the annotations of the namespaces. */
static void find_opt_in(struct cluster_snapshot *c)
{
	_cleanup_free_ char *path =
		xasprintf("/apis/apps/v1/namespaces/%s/daemonsets/chaos-agent", c->agent_ns);
	json_auto_t *set = NULL;
	struct kube_response response;
	json_t *containers, *arg;
	size_t i;

	if (kube__call(c->kube, &(struct kube_request){.method = "GET", .path = path}, -1,
		       &response, &set) &&
	    response.status == 403)
		c->warn("the agents' DaemonSet cannot be read: whether namespaces must opt in is not known");
	if (json_unpack(set, "{s:{s:{s:{s:o}}}}", "spec", "template", "spec", "containers",
			&containers))
		return;
	json_array_foreach(json_object_get(json_array_get(containers, 0), "args"), i, arg)
		if (!strcmp(json_string_value(arg) ?: "", "--opt-in"))
			access__require_opt_in(c->grants);
}

static int list_cluster(struct kube *k, const char *ns, const struct dry_run_options *opts,
			struct cluster_snapshot *c, struct error *err)
{
	struct list_request pods = {.c = c, .put = pods__put}, own = pods,
			    nodes = {.c = c, .put = pods__put_node}, namespaces = {.c = c};
	_cleanup_free_ char *path = xasprintf("/api/v1/namespaces/%s/pods", ns), *warning = NULL;
	int r;

	r = list(k, "/api/v1/pods", &pods, err);
	if (r)
		return r;
	/* A user whose RBAC permissions cover only one namespace still gets the matches there. */
	if (*pods.error) {
		r = list(k, path, &own, err);
		if (r)
			return r;
		if (*own.error)
			return err__set(err, -EACCES, "pods cannot be listed: %s", own.error);
	}
	r = list(k, "/api/v1/nodes", &nodes, err);
	if (r)
		return r;
	r = list(k, "/api/v1/namespaces", &namespaces, err);
	if (r)
		return r;
	if (*namespaces.error) {
		warning = xasprintf(
			"namespaces cannot be listed (%s): what other namespaces allow is not known",
			namespaces.error);
		opts->warn(warning);
	}
	c->kube = k;
	c->warn = opts->warn;
	c->policies_unknown = !list_policies(c);
	find_agents(c);
	if (!*namespaces.error)
		find_opt_in(c);
	pods__set_grants(c->pods, c->grants);
	return 0;
}

/* Returns -EPERM if the agents lack @permission, which is stolen. It is needed for @what. */
static int review(const struct cluster_snapshot *c, json_t *permission, const char *what,
		  const char *binding, struct error *err)
{
	json_auto_t *body =
		json_pack("{s:{s:o,s:[s,s,o],s:o}}", "spec", "user",
			  json_sprintf("system:serviceaccount:%s:chaos-agent", c->agent_ns),
			  "groups", "system:authenticated", "system:serviceaccounts",
			  json_sprintf("system:serviceaccounts:%s", c->agent_ns),
			  "resourceAttributes", permission);
	const struct kube_request rq = {
		.method = "POST",
		.path = "/apis/authorization.k8s.io/v1/subjectaccessreviews",
		.body = body};
	_cleanup_free_ char *warning = NULL;
	json_auto_t *result = NULL;
	struct kube_response response;

	if (kube__call(c->kube, &rq, -1, &response, &result)) {
		warning =
			xasprintf("whether the agents have the permission for %s is not known: %s",
				  what, response.message);
		c->warn(warning);
		return 0;
	}
	if (json_is_true(kube__status(result, "allowed")))
		return 0;
	return err__set(
		err, -EPERM,
		"the agents lack the permission for %s; an administrator can allow it: kubectl -n %s create rolebinding %s --serviceaccount=%s:chaos-agent",
		what, json__text(permission, "namespace", ""), binding, c->agent_ns);
}

/* Check what the agents would do with their own permissions, which need a RoleBinding. */
static int review_agents(const struct cluster_snapshot *c, const struct cluster_object *o,
			 struct error *err)
{
	if (c->policies_unknown && access__policies(o->e))
		c->warn("admission policies cannot be listed: whether they allow Tasks, `exec` and `state` is not known");
	for (size_t i = 0; i < o->e->n_probes; i++) {
		json_auto_t *request = api_probe__request(&o->e->probes[i]);
		const bool exec = api_probe__is_exec(request);
		const int r = !request ? 0
				       : review(c, api_probe__permission(request, o->ns),
						exec ? "`exec`" : "`state`",
						api_probe__binding(request), err);

		if (r)
			return r;
	}
	for (size_t i = 0; i < o->e->n_steps; i++)
		if (o->e->steps[i].kind == STEP_TASK)
			return review(c,
				      json_pack("{s:s,s:s,s:s}", "namespace", o->ns, "verb",
						"create", "resource", "pods"),
				      "a Task", TASK_BINDING, err);
	return 0;
}

static json_t *endpoints_json(const struct cluster_object *o, const struct resolution *res)
{
	json_t *list = json_deep_copy(json_object_get(res->members, "endpoints")), *entry;
	size_t i;

	json_array_foreach(list, i, entry) {
		const char *name = json__text(entry, "endpoint", NULL);
		const struct endpoint *ep = experiment__endpoint(o->e, name);
		size_t k = (size_t)json__integer(entry, "selector", 0);
		char rule[512];

		json_object_set_new(
			entry, "rule",
			json_string(selector__describe(&ep->selectors[k], rule, sizeof(rule))));
	}
	return list;
}

static json_t *describe(const char *file, const struct cluster_object *o,
			const struct resolution *res)
{
	json_t *faults = json_array();
	char message[512];

	for (size_t i = 0; i < o->e->n_faults; i++)
		json_array_append_new(
			faults,
			json_pack("{s:s,s:s}", "fault", o->e->faults[i].name, "what",
				  fault__describe(&o->e->faults[i], message, sizeof(message))));
	return json_pack("{s:s,s:s,s:s,s:s,s:o,s:o,s:s*}", "file", file, "kind", o->kind->kind,
			 "namespace", o->ns, "name", o->name, "endpoints", endpoints_json(o, res),
			 "faults", faults, "left_out", res->left_out);
}

static void cleanup_cluster(struct cluster_snapshot *c)
{
	pods__free(c->pods);
	json_decref(c->grants);
}

int dry_run__resolve(const char *file, const struct dry_run_options *opts, json_t **ret,
		     struct error *err)
{
	_cleanup_(cleanup_cluster) struct cluster_snapshot c = {.pods = pods__new(),
								.grants = json_object()};
	_cleanup_(kube_config__reset) struct kube_config config = {0};
	_cleanup_(submission__reset) struct submission s = {0};
	_cleanup_(resolution__reset) struct resolution res = {0};
	_cleanup_(cleanup_kube) struct kube *k = NULL;
	int r;

	r = kube_config__load(opts->kubeconfig, opts->context, &config, err);
	if (r)
		return r;
	r = submission__load(file, opts->set, opts->ns, config.ns, &s, err);
	if (r)
		return r;
	s.parsed.created_ns = OBJECT_NOT_CREATED;
	r = kube__open(&config, &k, err);
	if (r)
		return r;
	r = list_cluster(k, s.ns, opts, &c, err);
	if (r)
		return r;
	r = review_agents(&c, &s.parsed, err);
	if (r)
		return r;
	r = resolve__pods(c.pods, &s.parsed, "", NULL, &res, err);
	if (r)
		return r;
	*ret = describe(file, &s.parsed, &res);
	return 0;
}

/* --- the objects that are in the cluster ------------------------------------------------------ */

/*
 * Returns -ENOENT if @obj would wait for pods, and another error if it would be refused. Adds the
 * @differences that depend on the pods.
 */
static int try_object(const struct cluster_snapshot *c, const json_t *obj, json_t *differences,
		      struct error *err)
{
	_cleanup_(cluster_object__reset) struct cluster_object o = {0};
	_cleanup_(resolution__reset) struct resolution res = {0};
	const char *kind = json__text(obj, "kind", ""), *what = chaosmesh__unsupported_kind(kind);
	_cleanup_free_ char *other = NULL;
	struct error denial = {0};
	struct cron cron;
	int r;

	if (what)
		return err__set(err, -EINVAL, "%s is %s, which chaos does not support", kind, what);
	if (retain__metadata_refusal(obj))
		return err__set(err, -EINVAL, "%s", retain__metadata_refusal(obj));
	r = run_kind__of(obj) ? object__load(obj, &o, err) : schedule__load(obj, &cron, &o, err);
	if (r)
		return r;
	if (c->policies_unknown)
		o.created_ns = OBJECT_NOT_CREATED;
	/* `@rights` does not apply to the objects that the agents create. */
	else if (!run_kind__of(obj) && !access__policies(o.e))
		o.created_ns = 0;
	r = resolve__pods(c->pods, &o, "", NULL, &res, err);
	if (res.left_out)
		json_array_append_new(differences, json_string(res.left_out));
	if (r == -ENOENT && o.kind == &run_kinds[RUN_WORKFLOW])
		json_array_append_new(
			differences,
			json_string(
				"a Workflow starts only when the selectors of all its steps match"));
	if (!review_agents(c, &o, &denial))
		return r;
	/* Before a migration, a Task lacks both the policy and the RoleBinding. */
	other = xstrdup(r ? err->msg : "");
	return err__set(err, -EPERM, "%s%s%s", denial.msg, r ? "\n" : "", other);
}

static json_t *assess(const struct cluster_snapshot *c, const json_t *item,
		      const struct run_kind_info *kind)
{
	json_auto_t *obj = retain__copy(item, kind);
	struct error err = {0};
	json_auto_t *differences = differences__of(obj);
	const int r = try_object(c, obj, differences, &err);
	const bool runs = !r || r == -ENOENT;
	json_t *reasons = runs ? json_incref(differences) : json_array();
	const char *result = !runs ? "no" : json_array_size(reasons) ? "differently" : "same";

	utf8__repair(err.msg);
	if (r)
		json_array_append_new(reasons,
				      json_sprintf("%s%s", runs ? "it would wait: " : "", err.msg));
	return json_pack("{s:s,s:s,s:s,s:s,s:o,s:b}", "kind", kind->kind, "namespace",
			 kube__meta(obj, "namespace") ?: "", "name", kube__meta(obj, "name"),
			 "runs", result, "reasons", reasons, "handled_by_chaos_mesh",
			 foreign__reason(obj, 0) != NULL);
}

/* Add the objects of @kind to @out. A kind whose CRD is not installed has none. */
static int assess_kind(struct kube *k, const struct cluster_snapshot *c, const char *ns,
		       const struct run_kind_info *kind, json_t *out, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("/apis/%s%s%s/%s", kind->group_version,
					      ns ? "/namespaces/" : "", ns ?: "", kind->plural);
	json_auto_t *objects = json_object();
	const int r = list_objects(k, path, objects, err);
	const json_t *obj;
	const char *uid;

	if (r)
		return r;
	json_object_foreach(objects, uid, obj)
		json_array_append_new(out, assess(c, obj, kind));
	return 0;
}

static int assess_all(struct kube *k, const struct cluster_snapshot *c, const char *ns, json_t *out,
		      struct error *err)
{
	const struct run_kind_info *schedules = &schedule_kinds[SCHEDULE_MESH];
	const char *name;
	int r;

	for (int i = RUN_NETWORKCHAOS; i < RUN_KINDS; i++) {
		r = assess_kind(k, c, ns, &run_kinds[i], out, err);
		if (r)
			return r;
	}
	for (size_t i = 0; (name = chaosmesh__unsupported_kind_at(i)); i++) {
		_cleanup_free_ char *plural = xstrdup(name);

		for (char *s = plural; *s; s++)
			*s = (char)tolower((unsigned char)*s);
		r = assess_kind(
			k, c, ns,
			&(struct run_kind_info){name, schedules->group_version, plural, NULL}, out,
			err);
		if (r)
			return r;
	}
	return assess_kind(k, c, ns, schedules, out, err);
}

int dry_run__assess(const struct dry_run_options *opts, json_t **ret, struct error *err)
{
	_cleanup_(cleanup_cluster) struct cluster_snapshot c = {.pods = pods__new(),
								.grants = json_object()};
	_cleanup_(kube_config__reset) struct kube_config config = {0};
	_cleanup_(cleanup_kube) struct kube *k = NULL;
	json_auto_t *out = json_array();
	int r;

	r = kube_config__load(opts->kubeconfig, opts->context, &config, err);
	if (r)
		return r;
	r = kube__open(&config, &k, err);
	if (r)
		return r;
	r = list_cluster(k, opts->ns ?: config.ns, opts, &c, err);
	if (r)
		return r;
	r = assess_all(k, &c, opts->ns, out, err);
	if (r)
		return r;
	*ret = TAKE_PTR(out);
	return 0;
}

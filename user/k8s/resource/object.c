// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/resource/object.h"

#include "k8s/client/json.h"
#include "k8s/resource/api_probe.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "k8s/resource/validate.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/str/utf8.h"
#include "run/run.h"
#include "spec/chaosmesh/chaosmesh.h"

#include <string.h>

#define GROUP "netchaos.dev/v1alpha1"
#define MESH_GROUP "chaos-mesh.org/v1alpha1"
#define NODE_TRAFFIC "netchaos.dev/node-traffic"

/* Every agent matches the selectors of each object against all pods; 1 MiB would take seconds. */
enum { DEPTH_MAX = 32, NAME_MAX_LEN = 63, STRING_MAX = 512, SPEC_MAX = 64 * 1024 };

const struct run_kind_info run_kinds[RUN_KINDS] = {
	[RUN_EXPERIMENT] = {"Experiment", GROUP, "experiments", "experiment"},
	[RUN_NETWORKCHAOS] = {"NetworkChaos", MESH_GROUP, "networkchaos", "networkChaos"},
	[RUN_PODCHAOS] = {"PodChaos", MESH_GROUP, "podchaos", "podChaos"},
	[RUN_DNSCHAOS] = {"DNSChaos", MESH_GROUP, "dnschaos", "dnsChaos"},
	[RUN_HTTPCHAOS] = {"HTTPChaos", MESH_GROUP, "httpchaos", "httpChaos"},
	[RUN_WORKFLOW] = {"Workflow", MESH_GROUP, "workflows", "workflow"},
};

/* The API server checks each Experiment, because no other tool has that kind. */
static const struct option_table *const schemas[RUN_KINDS] = {
	[RUN_NETWORKCHAOS] = &chaosmesh_network_table, [RUN_PODCHAOS] = &chaosmesh_pod_table,
	[RUN_DNSCHAOS] = &chaosmesh_dns_table,	       [RUN_HTTPCHAOS] = &chaosmesh_http_table,
	[RUN_WORKFLOW] = &chaosmesh_workflow_table,
};

void cluster_object__reset(struct cluster_object *o)
{
	experiment__free(o->e);
	json_decref(o->templates);
	free(o->ns);
	free(o->name);
	free(o->uid);
	*o = (struct cluster_object){0};
}

const struct run_kind_info *run_kind__of(const json_t *obj)
{
	for (const struct run_kind_info *k = run_kinds; k < run_kinds + RUN_KINDS; k++)
		if (!strcmp(json__text(obj, "kind", ""), k->kind) &&
		    !strcmp(json__text(obj, "apiVersion", ""), k->group_version))
			return k;
	return NULL;
}

static int copy_string(const json_t *meta, const char *key, char **ret, struct error *err)
{
	const char *s = json__text(meta, key, "");

	if (!*s || strlen(s) > STRING_MAX)
		return err__set(err, -EINVAL, "metadata.%s: missing or invalid", key);
	*ret = xstrdup(s);
	return 0;
}

bool object__faults_node_traffic(const json_t *obj)
{
	/* A failed pod must fail the kubelet's probes, or it would stay in its Service. */
	return kube__annotation(obj, NODE_TRAFFIC)
		       ? !strcmp(kube__annotation(obj, NODE_TRAFFIC), "fault")
		       : !strcmp(json__text(json_object_get(obj, "spec"), "action", ""),
				 "pod-failure");
}

static int read_metadata(const json_t *obj, struct cluster_object *o, struct error *err)
{
	const json_t *meta = json_object_get(obj, "metadata"),
		     *status = json_object_get(obj, "status"),
		     *start = json_object_get(status, "startAt");
	int r;

	o->kind = run_kind__of(obj);
	if (!o->kind)
		return err__set(
			err, -EINVAL,
			"kind: `%.64s` of `%.64s`; expected Experiment of " GROUP
			", NetworkChaos, PodChaos, DNSChaos, HTTPChaos or Workflow of " MESH_GROUP,
			json__text(obj, "kind", "nothing"),
			json__text(obj, "apiVersion", "nothing"));
	r = copy_string(meta, "namespace", &o->ns, err);
	if (r)
		return r;
	r = copy_string(meta, "name", &o->name, err);
	if (r)
		return r;
	r = copy_string(meta, "uid", &o->uid, err);
	if (r)
		return r;
	o->created_ns = timestamp__get(meta, "creationTimestamp");
	if (kube__annotation(obj, NODE_TRAFFIC) && !object__faults_node_traffic(obj))
		return err__set(err, -EINVAL,
				"metadata.annotations." NODE_TRAFFIC
				": expected `fault`, or no such annotation");
	if (start && !json_is_null(start) && !timestamp__get(status, "startAt"))
		return err__set(
			err, -EINVAL,
			"status.startAt: not a timestamp; expected 2026-01-31T12:00:00.000000Z");
	return 0;
}

/* Format a number without an exponent: 1e-05 is not valid in experiment files, 0.00001 is. */
static json_t *format_decimal(double x)
{
	char text[400];
	size_t n = (size_t)snprintf(text, sizeof(text), "%.15f", x);

	while (n && text[n - 1] == '0')
		n--;
	if (n && text[n - 1] == '.')
		n--;
	return json_stringn(text, n);
}

/* A copy without nulls, which mean the same as a missing key. Sets *@deep if nested too deeply. */
static json_t *normalize(const json_t *v, int depth, bool *deep)
{
	json_t *copy, *child;
	const char *key;
	size_t i;

	*deep |= depth > DEPTH_MAX;
	if (*deep)
		return json_null();
	if (json_is_real(v))
		return format_decimal(json_real_value(v));
	if (!json_is_object(v) && !json_is_array(v))
		return json_deep_copy(v);
	copy = json_is_object(v) ? json_object() : json_array();
	json_object_foreach((json_t *)v, key, child)
		if (!json_is_null(child))
			json_object_set_new(copy, key, normalize(child, depth + 1, deep));
	json_array_foreach(v, i, child)
		json_array_append_new(copy, normalize(child, depth + 1, deep));
	return copy;
}

/* The part of the metadata that the experiment parser uses. Faults are named after the object. */
static json_t *normalize_metadata(const json_t *obj, const struct cluster_object *o)
{
	static const char *const kept[] = {"netchaos.dev/seed", "netchaos.dev/duration",
					   "netchaos.dev/max-endpoints",
					   "netchaos.dev/skip-unsupported"};
	const char *description = kube__annotation(obj, "netchaos.dev/description");
	json_t *copy = json_object(), *annotations;

	json_object_set_new(copy, "name", json_sprintf("%.*s", NAME_MAX_LEN, o->name));
	if (o->kind == &run_kinds[RUN_EXPERIMENT]) {
		if (description && *description)
			json_object_set_new(copy, "description", json_string(description));
		return copy;
	}
	annotations = json_object();
	for (size_t i = 0; i < ARRAY_SIZE(kept); i++)
		if (kube__annotation(obj, kept[i]))
			json_object_set_new(annotations, kept[i],
					    json_string(kube__annotation(obj, kept[i])));
	json_object_set_new(copy, "namespace", json_string(o->ns));
	json_object_set_new(copy, "annotations", annotations);
	return copy;
}

static bool has_short_selector(const json_t *endpoint)
{
	const json_t *selector;
	size_t i;

	json_array_foreach(endpoint, i, selector)
		if (json_is_string(selector))
			return true;
	return json_is_string(endpoint);
}

/*
 * The admission policy decides by the namespaces that the object spells out, and the limits apply to
 * its text. So the parser must not derive anything that neither has seen.
 */
static int check_literal(json_t *spec, struct error *err)
{
	const char *name;
	json_t *endpoint;

	if (json_object_get(spec, "vars"))
		return err__set(
			err, -EINVAL,
			"spec.vars: an object in a cluster cannot have variables; `chaos run --kubeconfig` replaces them");
	json_object_foreach(json_object_get(spec, "endpoints"), name, endpoint)
		if (has_short_selector(endpoint))
			return err__set(
				err, -EINVAL,
				"spec.endpoints: an object in a cluster needs selectors such as `{pods: {namespace: shop, labels: {app: web}}}`; `chaos run --kubeconfig` converts the short forms");
	return 0;
}

/* The same for the probes, whose permissions the policy checks by these keys. */
static int check_literal_probes(const json_t *spec, const struct cluster_object *o,
				struct error *err)
{
	static const char *const keys[] = {"apiVersion", "resource", "name"};
	const json_t *probes = json_object_get(json_object_get(spec, "observe"), "probes"),
		     *invariants = json_object_get(spec, "invariants");
	const size_t n = o->e->n_probes - o->e->n_invariants;

	for (size_t i = 0; i < o->e->n_probes; i++) {
		const json_t *item =
			i < n ? json_array_get(probes, i) : json_array_get(invariants, i - n);
		json_auto_t *request = api_probe__request(&o->e->probes[i]);
		const bool exec = api_probe__is_exec(request);
		const json_t *given = json_object_get(item, exec ? "exec" : "state");
		bool same = given && o->kind == &run_kinds[RUN_EXPERIMENT];

		for (size_t k = 0; !exec && k < ARRAY_SIZE(keys); k++)
			same &= json_equal(json_object_get(given, keys[k]),
					   json_object_get(request, keys[k]));
		if (request && !same)
			return err__set(
				err, -EINVAL,
				"probe `%s`: expected `exec` or `state` with plain strings, in a list of an Experiment",
				o->e->probes[i].resource);
	}
	return 0;
}

static int serialize(const json_t *obj, const struct cluster_object *o, char **ret,
		     struct error *err)
{
	const json_t *spec = json_object_get(obj, "spec");
	json_auto_t *doc = json_pack("{s:s, s:s, s:o}", "apiVersion", o->kind->group_version,
				     "kind", o->kind->kind, "metadata", normalize_metadata(obj, o));
	_cleanup_free_ char *text = NULL;
	bool deep = false;

	if (object__check_limits(spec, err))
		return -EINVAL;
	if (spec && !json_is_null(spec))
		json_object_set_new(doc, "spec", normalize(spec, 0, &deep));
	if (deep)
		return err__set(err, -EINVAL, "spec: nested deeper than %d levels", DEPTH_MAX);
	text = json_dumps(doc, JSON_COMPACT | JSON_SORT_KEYS);
	if (strlen(text) > SPEC_MAX)
		return err__set(err, -EINVAL, "spec: the limit is 64 KiB");
	*ret = TAKE_PTR(text);
	return 0;
}

bool cluster_object__deletes_pods(const struct cluster_object *o, const struct endpoint *ep)
{
	for (const struct fault *f = o->e->faults; f < o->e->faults + o->e->n_faults; f++)
		if (fault__is_kill(f) && f->process.delete_pods &&
		    names__contain(f->to.names, f->to.n, ep->name))
			return true;
	return false;
}

/* Each fault of Chaos Mesh has its own endpoints, so nothing else needs their network. */
bool cluster_object__selects_any_state(const struct cluster_object *o, const struct endpoint *ep)
{
	return o->kind != &run_kinds[RUN_EXPERIMENT] && cluster_object__deletes_pods(o, ep);
}

static bool matches_only_terminated(const struct selector_query *t)
{
	for (size_t i = 0; i < t->n_phases; i++)
		if (strcmp(t->phases[i], "Succeeded") != 0 && strcmp(t->phases[i], "Failed") != 0)
			return false;
	return t->n_phases;
}

/* This depends on the faults, which the parser of selectors does not know. */
static int check_phases(const struct cluster_object *o, struct error *err)
{
	for (const struct endpoint *ep = o->e->endpoints; ep < o->e->endpoints + o->e->n_endpoints;
	     ep++)
		for (const struct selector *s = ep->selectors; s < ep->selectors + ep->n_selectors;
		     s++)
			if (s->query && matches_only_terminated(s->query) &&
			    !cluster_object__selects_any_state(o, ep))
				return err__set(
					err, -EINVAL,
					"%s.%s: terminated pods have no network; expected Running",
					s->path ?: ep->name,
					o->kind == &run_kinds[RUN_EXPERIMENT]
						? "pods.phases"
						: "podPhaseSelectors");
	return 0;
}

static int parse(const json_t *obj, struct cluster_object *o, struct error *err)
{
	struct experiment_mode mode = {.scope = EXPERIMENT_CLUSTER, .paths = true};
	_cleanup_free_ char *text = NULL, *file = NULL;
	uint64_t seed;
	int r;

	r = read_metadata(obj, o, err);
	if (r)
		return r;
	r = serialize(obj, o, &text, err);
	if (r)
		return r;
	r = check_literal(json_object_get(obj, "spec"), err);
	if (r)
		return r;
	mode.ns = o->ns;
	seed = pod_pick__rank(0, "seed", o->uid) >> 32; /* 32 bits, like a random seed */
	file = xasprintf("%s %s/%s", o->kind->kind, o->ns, o->name);
	r = experiment__parse_as(file, text, strlen(text), seed, NULL, &mode, &o->e, err);
	if (r)
		return r;
	/* This comes second, because the parser has the better messages. */
	r = schemas[o->kind - run_kinds] ? validate__spec(schemas[o->kind - run_kinds],
							  json_object_get(obj, "spec"), err)
					 : 0;
	if (r)
		return r;
	r = check_phases(o, err);
	if (r)
		return r;
	r = expressions__check(o->e, true, err);
	if (r)
		return r;
	r = check_literal_probes(json_object_get(obj, "spec"), o, err);
	if (r)
		return r;
	if (o->kind == &run_kinds[RUN_WORKFLOW])
		o->templates =
			json_incref(json_object_get(json_object_get(obj, "spec"), "templates"));
	for (size_t i = 0; i < o->e->n_steps && !o->templates; i++)
		if (o->e->steps[i].kind == STEP_TASK)
			return err__set(err, -EINVAL, "spec.steps: a task runs only in a Workflow");
	return 0;
}

int object__load(const json_t *obj, struct cluster_object *ret, struct error *err)
{
	struct cluster_object o = {0};
	const unsigned int before = memory__allocated();
	const int r = parse(obj, &o, err);
	const int grown = (int)(memory__allocated() - before);

	/* This is measured, because the text says little: a Workflow repeats its templates. */
	o.bytes = grown > 0 ? (size_t)grown : 0;
	if (r) {
		utf8__repair(err->msg); /* the API accepts only UTF-8 */
		cluster_object__reset(&o);
	} else {
		*ret = o;
	}
	return r;
}

int object__check_limits(const json_t *spec, struct error *err)
{
	if (!json_object_get(spec, KUBE_TRUNCATED))
		return 0;
	return err__set(
		err, -EINVAL,
		"spec: the limits are 64 KiB, %d values and a depth of %d, without a NUL in a key or an integer beyond 64 bits",
		KUBE_SPEC_VALUES_MAX, DEPTH_MAX);
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/access.h"

#include "k8s/pods/quota.h"
#include "k8s/pods/resolve_errors.h"
#include "k8s/client/json.h"
#include "k8s/resource/api_probe.h"
#include "k8s/resource/timestamp.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <string.h>
#include <sys/socket.h>

#define FROM "netchaos.dev/allow-from"
#define NETWORKS "netchaos.dev/allow-networks"
#define LOGS "netchaos.dev/allow-logs"
#define INJECT "netchaos.dev/inject"
#define MESH_INJECT "chaos-mesh.org/inject"
#define OPT_IN "@opt-in" /* the key of the grants that is present if namespaces must opt in */
#define BY_RBAC "@rights"
#define SINCE \
	"since" /* in the grants of a namespace: when FROM last changed at the latest, in ns */
/*
 * The key of the grants that has {RESOURCE: 0} once it is listed, and {RESOURCE/NAME: time of
 * its spec}.
 */
#define ADMISSION "@admission"
/* Timestamps are whole seconds, and admission reads policies and namespaces from a cache. */
#define ADMISSION_LAG_NS (2 * NS_PER_S)

const char *const access_admission_kinds[ACCESS_ADMISSION_KINDS] = {
	"validatingadmissionpolicies", "validatingadmissionpolicybindings"};

/* The policies of chaos/k8s/policy.yaml on which a permission rests. */
enum policy { POLICY_NAMESPACES, POLICY_PROBES, POLICY_TASKS };
static const struct {
	const char *name, *permission;
} policies[] = {
	[POLICY_NAMESPACES] = {"netchaos-namespaces", "in another namespace"},
	[POLICY_PROBES] = {"netchaos-probes", "for `exec` and `state`"},
	[POLICY_TASKS] = {"netchaos-tasks", "to create the pod of a Task"},
};

static bool is_policy(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(policies); i++)
		if (!strcmp(name, policies[i].name))
			return true;
	return false;
}

static int64_t created_at(const json_t *obj)
{
	return timestamp__get(json_object_get(obj, "metadata"), "creationTimestamp");
}

/*
 * An upper bound of the time at which a field of @obj got its value, or INT64_MAX if there is none.
 * The API server records the last change by each manager, with the fields that it owns. @path lists
 * the keys of the field in that record, and ends with NULL.
 */
static int64_t changed_at(const json_t *obj, const char *const *path)
{
	const json_t *entry;
	int64_t latest = 0;
	size_t i;

	json_array_foreach(json_object_get(json_object_get(obj, "metadata"), "managedFields"), i,
			   entry) {
		const json_t *field = json_object_get(entry, "fieldsV1");
		const int64_t at = timestamp__get(entry, "time") ?: INT64_MAX;

		for (const char *const *key = path; *key; key++)
			field = json_object_get(field, *key);
		if (field && at > latest)
			latest = at;
	}
	return !latest ? INT64_MAX : latest > created_at(obj) ? latest : created_at(obj);
}

/* An earlier version of a policy or binding may have covered other kinds, or only warned. */
static int64_t in_force_since(const json_t *obj)
{
	if (json__integer(json_object_get(obj, "metadata"), "generation", 1) == 1)
		return created_at(obj);
	return changed_at(obj, (const char *const[]){"f:spec", NULL});
}

/*
 * The policy asks the authorizer only if the annotation allows the object in no other way, so it is
 * known to have checked only the objects that were created under the present value.
 */
static int64_t allowed_since(const json_t *ns)
{
	return changed_at(ns,
			  (const char *const[]){"f:metadata", "f:annotations", "f:" FROM, NULL});
}

bool access__needs_admission(const json_t *ns)
{
	return strstr(kube__annotation(ns, FROM) ?: "", BY_RBAC) != NULL;
}

bool access__update_admission(json_t *grants, size_t kind, const json_t *obj, bool deleted)
{
	const char *name = kube__meta(obj, "name") ?: "";
	_cleanup_free_ char *key =
		xasprintf("%s%s%s", access_admission_kinds[kind], obj ? "/" : "", name);
	const int64_t at = obj && !deleted ? in_force_since(obj) : 0;
	json_t *times = json_object_get(grants, ADMISSION);

	if ((obj && !is_policy(name)) || json__integer(times, key, -1) == at)
		return false;
	if (!times) {
		times = json_object();
		json_object_set_new(grants, ADMISSION, times);
	}
	json_object_set_new(times, key, json_integer(at));
	return true;
}

bool access__update_grants(json_t *grants, const json_t *ns, bool deleted)
{
	static const char *const keys[] = {FROM,   NETWORKS,	LOGS,
					   INJECT, MESH_INJECT, QUOTA_ANNOTATION};
	const char *name = kube__meta(ns, "name");
	json_auto_t *annotations = NULL;
	bool changed;

	if (!name)
		return false;
	annotations = json_object();
	for (size_t i = 0; i < ARRAY_SIZE(keys) && !deleted; i++)
		if (kube__annotation(ns, keys[i]))
			json_object_set_new(annotations, keys[i],
					    json_string(kube__annotation(ns, keys[i])));
	if (!json_object_size(annotations))
		return !json_object_del(grants, name);
	if (access__needs_admission(ns))
		json_object_set_new(annotations, SINCE, json_integer(allowed_since(ns)));
	changed = !json_equal(annotations, json_object_get(grants, name));
	json_object_set(grants, name, annotations);
	return changed;
}

void access__require_opt_in(json_t *grants)
{
	json_object_set_new(grants, OPT_IN, json_true());
}

static bool is_enabled(const struct access *a, const char *ns)
{
	const json_t *all = pods__grants(a->pods), *annotations = json_object_get(all, ns);

	return !json_object_get(all, OPT_IN) ||
	       !strcmp(json__text(annotations, INJECT, ""), "enabled") ||
	       !strcmp(json__text(annotations, MESH_INJECT, ""), "enabled");
}

typedef bool covers_fn(const char *item, const void *what);

/* True if an item of annotation @key on namespace @ns covers @what. `*` covers everything. */
static bool grants(const struct access *a, const char *ns, const char *key, covers_fn *covers,
		   const void *what)
{
	const json_t *annotations = json_object_get(pods__grants(a->pods), ns);
	const char *s = json_string_value(json_object_get(annotations, key));

	for (s = s ? s : ""; *(s += strspn(s, ", \t\n")); s += strcspn(s, ", \t\n")) {
		char item[256];
		size_t n = strcspn(s, ", \t\n");

		if (n >= sizeof(item))
			continue;
		memcpy(item, s, n);
		item[n] = '\0';
		if (!strcmp(item, "*") || covers(item, what))
			return true;
	}
	return false;
}

static bool is_same(const char *item, const void *what)
{
	return !strcmp(item, what);
}

/* True if the network @item contains the whole network of the selector @what. */
static bool contains(const char *item, const void *what)
{
	const struct selector_query *t = what;
	struct chaos_addr inner = addr__from(t->family, t->addr), outer;
	struct selector_query net = {0};
	char selector[300];
	bool in;

	snprintf(selector, sizeof(selector), "cidr:%s", item);
	if (selector_query__parse(selector, &net, NULL))
		return false;
	outer = addr__from(net.family, net.addr);
	in = net.kind == SELECTOR_CIDR && net.family == t->family &&
	     net.prefixlen <= t->prefixlen &&
	     addr__in(&inner, &outer, net.prefixlen + (net.family == AF_INET ? 96 : 0));
	selector_query__reset(&net);
	return in;
}

/*
 * The @i-th namespace that @t names, as @ret_len bytes (possibly 0) without a NUL. Returns NULL
 * after the last.
 */
static const char *nth_namespace(const struct selector_query *t, size_t i, size_t *ret_len)
{
	static const char field[] = "metadata.namespace=";
	const char *s;

	if (!i--) {
		s = t->pod_namespace ? t->pod_namespace : "";
	} else if (i < t->n_namespaces) {
		s = t->namespaces[i];
	} else if ((i -= t->n_namespaces) < t->n_pods) {
		s = t->pods[i];
	} else if ((i -= t->n_pods) < t->n_fields) {
		s = t->fields[i];
		s = strncmp(s, field, strlen(field)) != 0 ? "" : s + strlen(field);
	} else {
		return NULL;
	}
	*ret_len = strcspn(s, "/");
	return s;
}

static bool names_namespace(const struct experiment *e, const char *ns)
{
	for (size_t i = 0; e && i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			const struct selector *s = &e->endpoints[i].selectors[k];
			const char *name;
			size_t len;

			for (size_t x = 0;
			     s->kind == SELECTOR_PODS && (name = nth_namespace(s->query, x, &len));
			     x++)
				if (len == strlen(ns) && !strncmp(name, ns, len))
					return true;
		}
	return false;
}

/*
 * YAML may parse such a name as a number or boolean, and the admission policy, which compares
 * strings, would then miss it.
 */
static bool is_ambiguous_scalar(const char *ns)
{
	return strspn(ns, "0123456789") == strlen(ns) || !strcmp(ns, "true") ||
	       !strcmp(ns, "false");
}

/* `@rights` applies only to namespaces that the object names, because admission checks those. */
static bool relies_on_admission(const struct access *a, const char *ns)
{
	return grants(a, ns, FROM, is_same, BY_RBAC) && !is_ambiguous_scalar(ns) &&
	       names_namespace(a->e, ns);
}

/*
 * Admission has checked an object that was created at @created_ns only if @policy and its binding
 * existed by then, and the object is newer than @latest. Returns 0 if so, -ENOENT if that is not
 * known yet, and else -EPERM.
 */
static int check_policy(const json_t *all, enum policy policy, int64_t created_ns, int64_t latest)
{
	const json_t *times = json_object_get(all, ADMISSION);

	for (size_t k = 0; k < ACCESS_ADMISSION_KINDS; k++) {
		_cleanup_free_ char *key =
			xasprintf("%s/%s", access_admission_kinds[k], policies[policy].name);
		const int64_t at = json__integer(times, key, 0);

		if (at <= 0 && json_object_get(times, access_admission_kinds[k]))
			return -EPERM;
		/* The user of a dry run may lack the permission to list the policies. */
		if (at <= 0)
			return created_ns == OBJECT_NOT_CREATED ? 0 : -ENOENT;
		latest = at > latest ? at : latest;
	}
	return created_ns - ADMISSION_LAG_NS >= latest ? 0 : -EPERM;
}

/* The policy is evaluated for each namespace, which must have had its annotation by then. */
static int check_admitted(const struct access *a, const char *ns)
{
	const json_t *all = pods__grants(a->pods);

	return check_policy(all, POLICY_NAMESPACES, a->created_ns,
			    json__integer(json_object_get(all, ns), SINCE, INT64_MAX));
}

void access_scan__reset(struct access_scan *s)
{
	json_decref(s->allowed);
	free(s->next);
	*s = (struct access_scan){0};
}

static bool is_allowed(const struct access *a, const char *ns)
{
	if (!is_enabled(a, ns))
		return false;
	return !strcmp(ns, a->from) || grants(a, ns, FROM, is_same, a->from) ||
	       (relies_on_admission(a, ns) && !check_admitted(a, ns));
}

/* The answer is cached, because it can take a pass over all selectors. */
static bool may_select(const struct access *a, const char *ns)
{
	struct access_scan *s = a->scan;

	s->allowed = s->allowed ?: json_object();
	if (!json_object_get(s->allowed, ns))
		json_object_set_new_nocheck(s->allowed, ns, json_boolean(is_allowed(a, ns)));
	return json_is_true(json_object_get(s->allowed, ns));
}

enum { WORK_MAX = 200 * 1000 * 1000, WORK_PER_POD = 6 };

bool access__charge(const struct access *a, uint64_t work)
{
	a->scan->work += work;
	return a->scan->work <= WORK_MAX;
}

/* With this index, the pods of other tenants add nothing to the work of a selector. */
static size_t *index_pods(const struct access *a)
{
	const size_t n = pods__count(a->pods);
	size_t *next = xcalloc(n + 1, sizeof(*next));

	next[n] = n;
	for (size_t i = n; i-- > 0;)
		next[i] = may_select(a, pod__info(a->pods, pods__at(a->pods, i)).ns) ? i
										     : next[i + 1];
	return next;
}

const struct pod *access__next(const struct access *a, size_t *i)
{
	struct access_scan *s = a->scan;
	const struct pod *pod;

	s->next = s->next ?: index_pods(a);
	*i = s->next[*i];
	pod = pods__at(a->pods, *i);
	if (!pod || !access__charge(a, WORK_PER_POD + match_cost__for(&s->cost, a->pods, pod)))
		return NULL;
	return pod;
}

json_t *access__log_namespaces(const struct access *a)
{
	json_t *set = json_object();
	const json_t *annotations;
	const char *ns;

	json_object_foreach((json_t *)pods__grants(a->pods), ns, annotations)
		if (grants(a, ns, LOGS, is_same, a->from) && may_select(a, ns))
			json_object_set_new(set, ns, json_true());
	return set;
}

static int not_synced(const char *path, struct error *err)
{
	return err__set(err, -ENOENT, "%s: the annotations of namespaces are not known yet", path);
}

static int check_namespace(const struct access *a, const char *path, const char *ns, size_t len,
			   struct error *err)
{
	_cleanup_free_ char *name = xstrndup(ns, len);

	if (may_select(a, name))
		return 0;
	if (!pods__grants(a->pods))
		return not_synced(path, err);
	if (!is_enabled(a, name))
		return err__set(
			err, -EPERM,
			"%s: faults are not enabled in namespace `%s`; an administrator can enable them there by the annotation " INJECT
			": enabled",
			path, name);
	if (relies_on_admission(a, name) && check_admitted(a, name) == -ENOENT)
		return err__set(err, -ENOENT, "%s: the admission policies are not known yet", path);
	if (relies_on_admission(a, name))
		return err__set(
			err, -EPERM,
			"%s: the creator's permission in namespace `%s` was not checked; " FROM
			": " BY_RBAC " needs the admission policy %s"
			", and an object that is at least 2 s newer than the last change of both the policy and that annotation",
			path, name, policies[POLICY_NAMESPACES].name);
	return err__set(
		err, -EPERM,
		"%s: an object of namespace `%s` may not select pods of namespace `%s`; an administrator can allow it there by the annotation " FROM
		": %s",
		path, a->from, name, a->from);
}

/* Checks go on after a permission that is not known yet, because a denial may follow. */
static int last_error(int previous, int next)
{
	return next ?: previous;
}

static int check_pods(const struct access *a, const char *path, const struct selector_query *t,
		      struct error *err)
{
	const char *ns;
	size_t len;
	int r = 0;

	for (size_t i = 0; r != -EPERM && (ns = nth_namespace(t, i, &len)); i++)
		r = last_error(r, len ? check_namespace(a, path, ns, len, err) : 0);
	return r;
}

static int check_network(const struct access *a, const char *path, const struct selector *s,
			 struct error *err)
{
	if (s->kind == SELECTOR_HOST ? grants(a, a->from, NETWORKS, is_same, s->value)
				     : grants(a, a->from, NETWORKS, contains, s->query))
		return 0;
	if (!pods__grants(a->pods))
		return not_synced(path, err);
	return err__set(
		err, -EPERM,
		"%s: an object of namespace `%s` may not select `%s`; an administrator can allow it by the annotation " NETWORKS
		": %s of that namespace",
		path, a->from, s->value, s->value);
}

static int check(const struct access *a, const struct cluster_object *o, bool pods,
		 struct error *err)
{
	int r = 0;

	for (size_t i = 0; i < o->e->n_endpoints; i++)
		for (size_t k = 0; r != -EPERM && k < o->e->endpoints[i].n_selectors; k++) {
			const struct endpoint *ep = &o->e->endpoints[i];
			const struct selector *s = &ep->selectors[k];
			const char *path = resolve__path(ep, s);

			if (s->kind == SELECTOR_PODS && pods)
				r = last_error(r, check_pods(a, path, s->query, err));
			else if (s->kind == SELECTOR_CIDR || s->kind == SELECTOR_HOST)
				r = last_error(r, check_network(a, path, s, err));
		}
	return r;
}

static bool names_other_namespace(const struct endpoint *ep, const char *own)
{
	const char *ns;
	size_t len;

	for (size_t k = 0; k < ep->n_selectors; k++)
		for (size_t i = 0; ep->selectors[k].kind == SELECTOR_PODS &&
				   (ns = nth_namespace(ep->selectors[k].query, i, &len));
		     i++)
			if (len && (len != strlen(own) || strncmp(ns, own, len) != 0))
				return true;
	return false;
}

static bool has_task(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_steps; i++)
		if (e->steps[i].kind == STEP_TASK)
			return true;
	return false;
}

unsigned int access__policies(const struct experiment *e)
{
	return (api_probe__any(e) ? 1U << POLICY_PROBES : 0) |
	       (has_task(e) ? 1U << POLICY_TASKS : 0);
}

int access__check_policies(const json_t *all, unsigned int set, int64_t created_ns,
			   struct error *err)
{
	for (enum policy p = 0; p < ARRAY_SIZE(policies); p++) {
		const int r = set >> p & 1 ? check_policy(all, p, created_ns, 0) : 0;

		if (r == -ENOENT)
			return err__set(err, r, "the admission policies are not known yet");
		if (r)
			return err__set(
				err, r,
				"the creator's permission %s was not checked; this needs the admission policy %s, and an object that is at least 2 s newer than its last change; create the object again once that policy is installed",
				policies[p].permission, policies[p].name);
	}
	return 0;
}

int access__check_delegated(const json_t *all, const struct cluster_object *o, struct error *err)
{
	const int r = access__check_policies(all, access__policies(o->e), o->created_ns, err);

	if (r)
		return r;
	for (size_t i = 0; i < o->e->n_probes; i++) {
		const struct probe_spec *p = &o->e->probes[i];
		json_auto_t *request = api_probe__request(p);

		for (size_t k = 0; api_probe__is_exec(request) && k < p->n_endpoints; k++)
			if (names_other_namespace(experiment__endpoint(o->e, p->endpoints[k]),
						  o->ns))
				return err__set(
					err, -EPERM,
					"probe `%s`: `exec` runs only in pods of the object's namespace, but `%s` selects others",
					p->resource, p->endpoints[k]);
	}
	return 0;
}

int access__check(const struct access *a, const struct cluster_object *o, struct error *err)
{
	const int r = access__check_selectors(a, o, err);

	if (r)
		return r;
	return access__check_delegated(pods__grants(a->pods), o, err);
}

int access__check_selectors(const struct access *a, const struct cluster_object *o,
			    struct error *err)
{
	return check(a, o, true, err);
}

int access__check_networks(const struct access *a, const struct cluster_object *o,
			   struct error *err)
{
	return check(a, o, false, err);
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/resolve.h"

#include "k8s/pods/access.h"
#include "k8s/pods/quota.h"
#include "k8s/pods/resolve_errors.h"
#include "lib/cleanup.h"
#include "lib/compare.h"

#include <string.h>

void resolution__reset(struct resolution *r)
{
	json_decref(r->members);
	json_decref(r->picked);
	free(r->left_out);
	*r = (struct resolution){0};
}

struct choice {
	const struct pod *pod;
	struct pod_facts facts;
	size_t at;   /* index in the store */
	bool chosen; /* by a selector before this one */
	uint64_t rank;
};

struct choices {
	struct choice *v;
	size_t n;
};

static void cleanup_choices(struct choices *c)
{
	free(c->v);
}

struct resolver {
	const struct pods *p;
	struct access may;
	const struct cluster_object *o;
	const char *node;
	const json_t *picked; /* NULL: at the start */
	bool *chosen;	      /* for each pod of p: a selector has chosen it */
	struct resolution ret;
	struct error *err;
};

/* --- which pods match ------------------------------------------------------------------------- */

static bool is_excluded(const struct pods *p, const struct pod *pod, const struct selector_query *t)
{
	for (size_t i = 0; i < t->n_excludes; i++)
		if (pod__matches(p, pod, &t->excludes[i]))
			return true;
	return false;
}

static int by_name(const void *a, const void *b)
{
	const struct choice *x = a, *y = b;

	return strcmp(x->facts.ns, y->facts.ns) ?: strcmp(x->facts.name, y->facts.name);
}

/* Pods that no selector has chosen come first; then by rank, which depends on the seed. */
static int by_rank(const void *a, const void *b)
{
	const struct choice *x = a, *y = b;

	return COMPARE_2(chosen, rank) ?: by_name(a, b);
}

/*
 * True if the pod can be a member. During a run, a pod of this node is a member before it has an
 * address: its network namespace is found by its UID. So faults act on its first container from the
 * start.
 */
static bool is_there(const struct resolver *r, const struct pod *pod)
{
	struct pod_facts f = pod__facts(r->p, pod);

	return pod__lives(pod) ||
	       (r->picked && !f.n_ips && f.phase == POD_PENDING && !strcmp(f.node, r->node));
}

/* Running pods that match, by name. @ret_host: one that is left out for its node's network. */
static void find(const struct resolver *r, const struct selector_query *t, struct choices *ret,
		 const struct pod **ret_host)
{
	const struct pod *pod;

	*ret_host = NULL;
	ret->n = 0;
	ret->v = xcalloc(pods__count(r->p) + 1, sizeof(*ret->v));
	for (size_t i = 0; (pod = access__next(&r->may, &i)) != NULL; i++) {
		struct pod_facts f;

		if (!is_there(r, pod) || !pod__matches(r->p, pod, t) || is_excluded(r->p, pod, t))
			continue;
		f = pod__facts(r->p, pod);
		if (!f.host_network)
			ret->v[ret->n++] = (struct choice){.pod = pod, .facts = f, .at = i};
		else
			*ret_host = pod;
	}
	qsort(ret->v, ret->n, sizeof(*ret->v), by_name);
}

/* Does it match all pods of the cluster, in several namespaces? This is rarely intended. */
static bool is_everything(const struct resolver *r, const struct choices *c)
{
	const struct pod *pod;
	size_t n = 0;

	if (!c->n || !strcmp(c->v[0].facts.ns, c->v[c->n - 1].facts.ns))
		return false;
	for (size_t i = 0; (pod = access__next(&r->may, &i)) != NULL; i++) {
		struct pod_facts f = pod__facts(r->p, pod);

		n += pod__lives(pod) && !f.host_network;
	}
	return n == c->n;
}

#define NODES_NETWORK                                                                      \
	"%s: pod `%s/%s` is in its node's own network (hostNetwork): a fault on it would " \
	"hit the node"

/* Other pods match too, and the fault acts on them: only add a warning. */
static void leave_out(struct resolver *r, const char *path, const struct pod_facts *f)
{
	char *words = xasprintf("%s%s" NODES_NETWORK, r->ret.left_out ? r->ret.left_out : "",
				r->ret.left_out ? "\n" : "", path, f->ns, f->name);

	free(r->ret.left_out);
	r->ret.left_out = words;
}

/* One of the pods must have a container @name. It may not have run yet, so a run waits for it. */
static int check_container(const struct resolver *r, const char *path, const struct choices *c,
			   const char *name)
{
	_cleanup_(cleanup_text) struct text w = {0};
	const char *known[100], *has;
	size_t n = 0;
	char id[17];

	for (size_t i = 0; i < c->n; i++)
		for (size_t k = 0; (has = pod__container(r->p, c->v[i].pod, k, id)) != NULL; k++) {
			if (!strcmp(has, name))
				return 0;
			n = resolve__know(known, n, ARRAY_SIZE(known), has);
		}
	text__add(&w, "%s: no container `%s` runs in %s", path, name,
		  c->n == 1 ? "the pod that matches" : "the pods that match");
	resolve__say_near(&w, name, known, n);
	return err__set(r->err, -ENOENT, "%s", w.v);
}

static int check_containers(const struct resolver *r, const struct endpoint *ep,
			    const struct selector *s, const struct choices *c)
{
	const char *path = resolve__path(ep, s);
	int e = s->query->container ? check_container(r, path, c, s->query->container) : 0;

	for (size_t i = 0; i < r->o->e->n_faults && !e; i++) {
		const struct fault *f = &r->o->e->faults[i];

		for (size_t k = 0; fault__is_process(f) && f->process.container && k < f->to.n; k++)
			if (!strcmp(f->to.names[k], ep->name) && !e)
				e = check_container(r, path, c, f->process.container);
	}
	return e;
}

static int check_start(struct resolver *r, const struct endpoint *ep, const struct selector *s,
		       const struct choices *c, const struct pod *host)
{
	if (host) {
		struct pod_facts f = pod__facts(r->p, host);

		if (!c->n)
			return err__set(r->err, -EINVAL, NODES_NETWORK, resolve__path(ep, s), f.ns,
					f.name);
		leave_out(r, resolve__path(ep, s), &f);
	}
	if (!c->n)
		return resolve__nothing(&r->may, ep, s, r->err);
	if (s->query->pick.mode == PICK_ALL && !r->o->e->max_endpoints && is_everything(r, c))
		return err__set(
			r->err, -EINVAL,
			"%s: the selector matches all %zu pods of the cluster; to allow that, set %s",
			resolve__path(ep, s), c->n,
			r->o->kind == &run_kinds[RUN_EXPERIMENT]
				? "spec.maxEndpoints"
				: "annotation netchaos.dev/max-endpoints");
	return check_containers(r, ep, s, c);
}

/* --- pick ------------------------------------------------------------------------------------- */

/* Keep the pods that the seed picks. Terminating pods are not picked. */
static int pick_now(struct resolver *r, const struct endpoint *ep, const struct selector *s,
		    const char *key, struct choices *c)
{
	uint64_t seed = r->o->e->seed;
	json_t *list;
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++)
		if (!c->v[i].facts.deleting)
			c->v[n++] = c->v[i];
	c->n = n;
	for (size_t i = 0; i < n; i++) {
		_cleanup_free_ char *name =
			xasprintf("%s/%s", c->v[i].facts.ns, c->v[i].facts.name);
		c->v[i].rank = pod_pick__rank(seed, key, name);
		c->v[i].chosen = r->chosen[c->v[i].at];
	}
	if (!n)
		return err__set(r->err, -ENOENT, "%s: all pods that match are terminating",
				resolve__path(ep, s));
	qsort(c->v, n, sizeof(*c->v), by_rank);
	c->n = pod_pick__count(&s->query->pick, n, seed, key);
	qsort(c->v, c->n, sizeof(*c->v), by_name);
	list = json_array();
	for (size_t i = 0; i < c->n; i++)
		json_array_append_new(list,
				      json_sprintf("%s/%s", c->v[i].facts.ns, c->v[i].facts.name));
	json_object_set_new(r->ret.picked, key, list);
	return 0;
}

static bool is_listed(const json_t *list, const struct pod_facts *f)
{
	size_t i, len = strlen(f->ns);
	const json_t *item;

	json_array_foreach(list, i, item) {
		const char *s = json_string_value(item);

		if (s && !strncmp(s, f->ns, len) && s[len] == '/' && !strcmp(s + len + 1, f->name))
			return true;
	}
	return false;
}

/*
 * Keep the picked pods that are running. A new pod with the name of a picked one may lack a label
 * of the selector, for example because it was taken out of service. It still is a member of this
 * run.
 */
static void take_picked(struct resolver *r, const char *key, struct choices *c)
{
	json_t *list = json_object_get(r->picked, key);
	const struct pod *pod;

	c->n = 0;
	for (size_t i = 0; json_is_array(list) && (pod = access__next(&r->may, &i)) != NULL; i++) {
		struct pod_facts f = pod__facts(r->p, pod);

		if (is_there(r, pod) && !f.host_network && is_listed(list, &f))
			c->v[c->n++] = (struct choice){.pod = pod, .facts = f, .at = i};
	}
	qsort(c->v, c->n, sizeof(*c->v), by_name);
	json_object_set_new(r->ret.picked, key,
			    json_is_array(list) ? json_incref(list) : json_array());
}

static int pick(struct resolver *r, const struct endpoint *ep, size_t index, struct choices *c)
{
	const struct selector *s = &ep->selectors[index];
	_cleanup_free_ char *key = xasprintf("%s/%zu", ep->name, index);

	if (s->query->pick.mode == PICK_ALL)
		return 0;
	if (!r->picked)
		return pick_now(r, ep, s, key, c);
	take_picked(r, key, c);
	return 0;
}

/* --- members ---------------------------------------------------------------------------------- */

static json_t *ips_of(const struct pod *pod, size_t n)
{
	json_t *list = json_array();
	char buf[46];

	for (size_t i = 0; i < n; i++)
		json_array_append_new(list, json_string(pod__ip(pod, i, buf)));
	return list;
}

static bool needs_containers(const struct experiment *e, const struct endpoint *ep)
{
	bool any = false;

	for (size_t i = 0; i < e->n_faults; i++)
		any |= fault__is_process(&e->faults[i]);
	for (size_t i = 0; i < ep->n_selectors; i++)
		any |= ep->selectors[i].query && ep->selectors[i].query->container;
	return any;
}

/* Ids change with each restart: only experiments that need them get them. */
static json_t *containers_of(const struct resolver *r, const struct pod *pod)
{
	json_t *all = json_object();
	const char *name;
	char id[17];

	for (size_t i = 0; (name = pod__container(r->p, pod, i, id)) != NULL; i++)
		json_object_set_new(all, name, json_string(id));
	return all;
}

static json_t *member(const struct resolver *r, const struct endpoint *ep, const struct choice *c)
{
	const struct pod_facts *f = &c->facts;
	_cleanup_free_ char *place = resolve__place(ep, f->ns, f->name);
	bool here = !strcmp(f->node, r->node);
	json_t *m = json_pack("{s:s, s:s, s:s, s:s, s:s, s:o, s:b}", "place", place, "namespace",
			      f->ns, "name", f->name, "uid", f->uid, "node", f->node, "ips",
			      ips_of(c->pod, f->n_ips), "here", here);

	if (here && needs_containers(r->o->e, ep))
		json_object_set_new(m, "containers", containers_of(r, c->pod));
	return m;
}

static void add_members(struct resolver *r, const struct endpoint *ep, size_t index,
			const struct choices *c)
{
	json_t *list = json_array();

	for (size_t i = 0; i < c->n; i++) {
		const struct choice *x = &c->v[i];

		json_array_append_new(list, member(r, ep, x));
		r->ret.n_all += !r->chosen[x->at];
		r->ret.n_here += !r->chosen[x->at] && !strcmp(x->facts.node, r->node);
		r->chosen[x->at] = true;
	}
	json_array_append_new(json_object_get(r->ret.members, "endpoints"),
			      json_pack("{s:s, s:I, s:o}", "endpoint", ep->name, "selector",
					(json_int_t)index, "pods", list));
}

static int resolve_selector(struct resolver *r, const struct endpoint *ep, size_t index)
{
	_cleanup_(cleanup_choices) struct choices c = {0};
	const struct selector *s = &ep->selectors[index];
	const struct pod *host;
	int e = 0;

	find(r, s->query, &c, &host);
	if (!r->picked)
		e = check_start(r, ep, s, &c, host);
	e = e ?: pick(r, ep, index, &c);
	if (!e)
		add_members(r, ep, index, &c);
	return e;
}

static int resolve_all(struct resolver *r)
{
	const struct experiment *e = r->o->e;
	int allowed = r->picked ? 0 : access__check(&r->may, r->o, r->err);

	if (allowed)
		return allowed;
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			int err = e->endpoints[i].selectors[k].kind == SELECTOR_PODS
					  ? resolve_selector(r, &e->endpoints[i], k)
					  : 0;

			if (err)
				return err;
		}
	if (!e->max_endpoints || r->ret.n_all <= e->max_endpoints) {
		if (!r->picked)
			return quota__check(r->p, r->o, r->ret.n_all, r->ret.members, r->err);
		return r->ret.n_here ? access__check_networks(&r->may, r->o, r->err) : 0;
	}
	return err__set(r->err, -EINVAL,
			"spec.maxEndpoints: the selectors choose %zu pods, %u are allowed",
			r->ret.n_all, e->max_endpoints);
}

int resolve__pods(const struct pods *p, const struct cluster_object *o, const char *node,
		  const json_t *picked, struct resolution *ret, struct error *err)
{
	_cleanup_free_ bool *chosen = xcalloc(pods__count(p) + 1, sizeof(*chosen));
	const bool checked =
		o->kind == &run_kinds[RUN_EXPERIMENT] || o->kind == &run_kinds[RUN_NETWORKCHAOS];
	struct resolver r = {
		.p = p,
		.may = {p, o->ns, checked ? o->e : NULL},
		.o = o,
		.node = node,
		.picked = picked,
		.chosen = chosen,
		.ret = {.members = json_pack("{s:s, s:[]}", "node", node, "endpoints"),
			.picked = json_object()},
		.err = err,
	};
	int e = resolve_all(&r);

	if (e)
		resolution__reset(&r.ret);
	else
		*ret = r.ret;
	return e;
}

json_t *resolve__nodes(const json_t *members)
{
	const json_t *endpoint, *pod;
	json_t *set = json_object();
	size_t i, k;

	json_array_foreach(json_object_get(members, "endpoints"), i, endpoint)
		json_array_foreach(json_object_get(endpoint, "pods"), k, pod) {
			const char *node = json_string_value(json_object_get(pod, "node"));

			if (node && *node)
				json_object_set_new(set, node, json_true());
		}
	return set;
}

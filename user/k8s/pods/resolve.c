// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/resolve.h"

#include "k8s/pods/access.h"
#include "k8s/pods/quota.h"
#include "k8s/pods/resolve_errors.h"
#include "k8s/resource/timestamp.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "inject/selection/plan.h"

#include <string.h>
#include <sys/param.h>

/* In status.picked, this is followed by the name of a node; see acting_node(). */
#define UNSCHEDULED "@unscheduled/"
/* In status.picked, this list has one timestamp; see newest_at_selection(). */
#define NEWEST "@newest"
/* In a list of status.picked, this stands for a pod that has yet to be replaced. */
#define VACANT "@vacant"

void resolution__reset(struct resolution *r)
{
	json_decref(r->members);
	json_decref(r->picked);
	json_decref(r->replacements);
	free(r->left_out);
	*r = (struct resolution){0};
}

/* Why a pod that matches a selector is no candidate. */
enum skip_reason {
	SKIP_NONE,
	SKIP_HOST_NETWORK,
	SKIP_NO_ADDRESS,
	SKIP_TERMINATED,
	SKIP_TERMINATING,
	SKIP_REASONS,
};

static const char *const skip_texts[SKIP_REASONS] = {
	[SKIP_HOST_NETWORK] = "with hostNetwork, so a fault would hit the node",
	[SKIP_NO_ADDRESS] = "without an address",
	[SKIP_TERMINATED] = "terminated",
	[SKIP_TERMINATING] = "terminating",
};

struct pod_candidate {
	const struct pod *pod;
	struct pod_info info;
	size_t at;    /* index in the cache */
	bool avoided; /* it is picked only if no others are left */
	bool unfit;   /* to send StatusChecks; only for their endpoint */
	uint64_t rank;
};

/* For access__charge(): formatting, hashing and sorting the name of a pod or a container. */
enum { WORK_PER_MATCH = 100 };

struct pod_candidates {
	struct pod_candidate *v;
	size_t n;
};

static void cleanup_candidates(struct pod_candidates *c)
{
	free(c->v);
}

struct skipped_pods {
	struct pod_candidates by_reason[SKIP_REASONS];
};

static void cleanup_skipped(struct skipped_pods *s)
{
	for (size_t i = 0; i < SKIP_REASONS; i++)
		cleanup_candidates(&s->by_reason[i]);
}

struct resolver {
	const struct pods *p;
	struct access access;
	const struct cluster_object *o;
	const char *node;
	const json_t *picked;		  /* NULL for the initial selection */
	const struct endpoint **selected; /* for each pod of @p: the last to select it, or NULL */
	bool *disrupted; /* and whether a fault acts on its processes or DNS queries */
	bool *local;	 /* and whether it is counted in ret.n_local */
	bool deletes;	 /* the current selector is that of a pod-kill of Chaos Mesh */
	struct resolution ret;
	struct text left_out; /* becomes ret.left_out */
	struct error *err;
	size_t n_members; /* in ret.members */
	size_t n_names;	  /* of endpoints, in all faults */
	size_t n_picked;  /* pods in all lists of @picked */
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
	const struct pod_candidate *x = a, *y = b;

	return strcmp(x->info.ns, y->info.ns) ?: strcmp(x->info.name, y->info.name);
}

/* The rank depends on the seed. */
static int by_rank(const void *a, const void *b)
{
	const struct pod_candidate *x = a, *y = b;

	return COMPARE_3(unfit, avoided, rank) ?: by_name(a, b);
}

/*
 * True if the pod can be a member. During a run, a local pod is a member even before it has an
 * address, because its network namespace is found by its UID. So faults affect its first container
 * from the start.
 */
static bool can_be_member(const struct resolver *r, const struct pod *pod)
{
	struct pod_info f = pod__info(r->p, pod);

	return r->deletes || pod__is_alive(pod) ||
	       (r->picked && !f.n_ips && f.phase == POD_PENDING && !strcmp(f.node, r->node));
}

static bool would_hit_node(const struct resolver *r, const struct pod_info *f)
{
	return f->host_network && !r->deletes;
}

static bool has_own_network(const struct pod_candidate *x)
{
	return pod__is_alive(x->pod) && !x->info.host_network;
}

static enum skip_reason why_skipped(const struct resolver *r, const struct selector_query *t,
				    const struct pod_candidate *x)
{
	if (!can_be_member(r, x->pod))
		return x->info.phase == POD_SUCCEEDED || x->info.phase == POD_FAILED
			       ? SKIP_TERMINATED
			       : SKIP_NO_ADDRESS;
	if (would_hit_node(r, &x->info))
		return SKIP_HOST_NETWORK;
	if (!r->picked && t->pick.mode != PICK_ALL && x->info.deleting)
		return SKIP_TERMINATING;
	return SKIP_NONE;
}

/* Each matching pod goes either to @ret, which is sorted by name, or to @ret_skipped. */
static void find(const struct resolver *r, const struct selector_query *t,
		 struct pod_candidates *ret, struct skipped_pods *ret_skipped)
{
	const struct pod *pod;

	ret->n = 0;
	ret->v = xreallocarray(NULL, pods__count(r->p) + 1, sizeof(*ret->v));
	for (size_t i = 0; (pod = access__next(&r->access, &i)) != NULL; i++) {
		struct pod_candidates *skipped;
		struct pod_candidate x;
		enum skip_reason why;

		if (!pod__matches(r->p, pod, t) || is_excluded(r->p, pod, t))
			continue;
		x = (struct pod_candidate){.pod = pod, .info = pod__info(r->p, pod), .at = i};
		why = why_skipped(r, t, &x);
		skipped = &ret_skipped->by_reason[why];
		if (why == SKIP_NONE)
			ret->v[ret->n++] = x;
		else
			*ARRAY_ADD(skipped->v, skipped->n) = x;
	}
	qsort(ret->v, ret->n, sizeof(*ret->v), by_name);
}

/* True if all pods of the cluster match, in several namespaces. That is rarely intended. */
static bool matches_whole_cluster(const struct resolver *r, const struct pod_candidates *c)
{
	const struct pod *pod;
	size_t n = 0;

	if (!c->n || !strcmp(c->v[0].info.ns, c->v[c->n - 1].info.ns))
		return false;
	for (size_t i = 0; (pod = access__next(&r->access, &i)) != NULL; i++) {
		struct pod_info f = pod__info(r->p, pod);

		n += pod__is_alive(pod) && !f.host_network;
	}
	for (size_t i = 0; i < c->n; i++)
		n -= has_own_network(&c->v[i]);
	return !n;
}

/* Other pods match too, and the fault affects them, so this is only a warning. */
static void warn_left_out(struct resolver *r, const char *path, const char *why,
			  struct pod_candidates *c)
{
	enum { NAMED_MAX = 3 };
	struct text *w = &r->left_out;

	if (!c->n)
		return;
	qsort(c->v, c->n, sizeof(*c->v), by_name);
	text__add(w, "%s%s: left out, %s: ", w->n ? "\n" : "", path, why);
	for (size_t i = 0; i < c->n && i < NAMED_MAX; i++)
		text__add(w, "%s%s/%s", i ? ", " : "", c->v[i].info.ns, c->v[i].info.name);
	if (c->n > NAMED_MAX)
		text__add(w, " and %zu more", c->n - NAMED_MAX);
}

/* Only a deletion could have an effect on a pod that has terminated. */
static void warn_skipped(struct resolver *r, const struct endpoint *ep, const struct selector *s,
			 struct skipped_pods *skipped)
{
	for (size_t i = SKIP_NONE + 1; i < SKIP_REASONS; i++)
		if (i != SKIP_TERMINATED || cluster_object__deletes_pods(r->o, ep))
			warn_left_out(r, resolve__path(ep, s), skip_texts[i],
				      &skipped->by_reason[i]);
}

static bool has_container(const struct pods *p, const struct pod *pod, const char *name)
{
	const char *running;
	char id[17];

	for (size_t i = 0; (running = pod__container(p, pod, i, id)) != NULL; i++)
		if (!strcmp(running, name))
			return true;
	return false;
}

static int warn_container(struct resolver *r, const char *path, const struct pod_candidates *c,
			  const char *name)
{
	_cleanup_(cleanup_candidates) struct pod_candidates without = {0};
	_cleanup_free_ char *why = xasprintf("without a container `%s`", name);

	for (size_t i = 0; i < c->n; i++)
		if (!has_container(r->p, c->v[i].pod, name))
			*ARRAY_ADD(without.v, without.n) = c->v[i];
	warn_left_out(r, path, why, &without);
	return 0;
}

/* One of the pods must have a container @name. It may not have run yet, so a run waits for it. */
static int check_container(struct resolver *r, const char *path, const struct pod_candidates *c,
			   const char *name)
{
	_cleanup_(cleanup_text) struct text w = {0};
	const char *known[100], *running;
	size_t n = 0;
	char id[17];

	for (size_t i = 0; i < c->n && access__charge(&r->access, 1); i++)
		for (size_t k = 0; (running = pod__container(r->p, c->v[i].pod, k, id)) != NULL;
		     k++) {
			access__charge(&r->access, WORK_PER_MATCH);
			if (!strcmp(running, name))
				return 0;
			n = resolve__add_candidate(known, n, ARRAY_SIZE(known), running);
		}
	text__add(&w, "%s: no container `%s` runs in %s", path, name,
		  c->n == 1 ? "the pod that matches" : "the pods that match");
	resolve__suggest(&w, name, known, n);
	return err__set(r->err, -ENOENT, "%s", w.v);
}

/* Calls @fn for each container that the selector or a fault on @ep names. All must succeed, but for Chaos Mesh one suffices. */
static int for_each_container(struct resolver *r, const struct endpoint *ep,
			      const struct selector *s, const struct pod_candidates *c,
			      int (*fn)(struct resolver *r, const char *path,
					const struct pod_candidates *c, const char *name))
{
	const char *path = resolve__path(ep, s);
	bool any = false;
	int e = s->query->container ? fn(r, path, c, s->query->container) : 0;

	if (e)
		return e;
	for (size_t i = 0; i < r->o->e->n_faults; i++) {
		const struct fault *f = &r->o->e->faults[i];

		for (size_t k = 0; fault__is_process(f) && f->process.container && k < f->to.n;
		     k++) {
			if (strcmp(f->to.names[k], ep->name) != 0)
				continue;
			e = fn(r, path, c, f->process.container);
			if (e && r->o->kind == &run_kinds[RUN_EXPERIMENT])
				return e;
			any |= !e;
		}
	}
	return any ? 0 : e;
}

static int check_initial(struct resolver *r, const struct endpoint *ep, const struct selector *s,
			 const struct pod_candidates *c, const struct skipped_pods *skipped)
{
	const struct pod_candidates *host = &skipped->by_reason[SKIP_HOST_NETWORK];

	if (!c->n && skipped->by_reason[SKIP_TERMINATING].n)
		return err__set(r->err, -ENOENT, "%s: all pods that match are terminating",
				resolve__path(ep, s));
	if (!c->n && host->n)
		return err__set(
			r->err, -EINVAL,
			"%s: pod `%s/%s` uses hostNetwork: a fault on it would hit the node",
			resolve__path(ep, s), host->v->info.ns, host->v->info.name);
	if (!c->n)
		return resolve__explain_no_match(&r->access, ep, s, r->err);
	if (s->query->pick.mode == PICK_ALL && !r->o->e->max_endpoints &&
	    matches_whole_cluster(r, c))
		return err__set(
			r->err, -EINVAL,
			"%s: the selector matches all %zu pods of the cluster; to allow that, set %s",
			resolve__path(ep, s), c->n,
			r->o->kind == &run_kinds[RUN_EXPERIMENT]
				? "spec.maxEndpoints"
				: "annotation netchaos.dev/max-endpoints");
	return for_each_container(r, ep, s, c, check_container);
}

/* --- pick ------------------------------------------------------------------------------------- */

static bool sends_checks(const struct cluster_object *o, const char *endpoint)
{
	return o->kind == &run_kinds[RUN_WORKFLOW] && !strcmp(endpoint, CHAOSMESH_CHECK_ENDPOINT);
}

static bool disrupts_pods(const struct fault *f)
{
	return fault__is_process(f) || f->types & CHAOS_BIT_DNS;
}

static bool is_disrupted(const struct experiment *e, const struct endpoint *ep)
{
	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
		if (disrupts_pods(f) && (names__contain(f->from.names, f->from.n, ep->name) ||
					 names__contain(f->to.names, f->to.n, ep->name)))
			return true;
	return false;
}

/*
 * True if all faults on packets are between selected pods. They would then not affect StatusChecks
 * from an unselected pod, so a selected pod can send them instead, exempt from the faults.
 */
static bool affects_only_selected_pods(const struct experiment *e)
{
	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
		if (f->internal)
			return false;
	/* An external target may cover the name server. */
	for (size_t i = 0; i < e->n_endpoints; i++)
		if (e->endpoints[i].selectors[0].kind != SELECTOR_PODS)
			return false;
	return true;
}

/* The proxy of a service mesh sends a request on from a port of its own, which is not exempt. */
static bool has_sidecar_proxy(const struct pods *p, const struct pod *pod)
{
	static const char *const names[] = {"istio-proxy",  "linkerd-proxy", "consul-dataplane",
					    "kuma-sidecar", "envoy-sidecar", "envoy"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (has_container(p, pod, names[i]))
			return true;
	return false;
}

/* True if the faults would affect the StatusChecks that @x sends. */
static bool is_unfit_sender(const struct resolver *r, const struct pod_candidate *x)
{
	return r->selected[x->at] && (r->disrupted[x->at] || has_sidecar_proxy(r->p, x->pod) ||
				      !affects_only_selected_pods(r->o->e));
}

/*
 * True if @ep picks the pod only if it must. The steps of a Workflow pick independently, except that
 * a pod may not be back in time for a second kill or pause.
 */
static bool avoids(const struct resolver *r, const struct endpoint *ep, bool disrupts, size_t pod)
{
	if (r->o->kind != &run_kinds[RUN_WORKFLOW] || sends_checks(r->o, ep->name))
		return r->selected[pod];
	/* The target of a step follows its source. */
	if (!strncmp(ep->name, CHAOSMESH_TARGET_ENDPOINT, strlen(CHAOSMESH_TARGET_ENDPOINT)))
		return r->selected[pod] && r->selected[pod] + 1 == ep;
	return disrupts && r->disrupted[pod];
}

/* Keep the pods that the seed picks. */
static int pick_now(struct resolver *r, const struct endpoint *ep, const struct selector *s,
		    const char *key, struct pod_candidates *c)
{
	const bool disrupts = is_disrupted(r->o->e, ep);
	uint64_t seed = r->o->e->seed;
	const size_t n = c->n;
	json_t *list;

	for (size_t i = 0; i < n; i++) {
		_cleanup_free_ char *name = xasprintf("%s/%s", c->v[i].info.ns, c->v[i].info.name);
		c->v[i].rank = pod_pick__rank(seed, key, name);
		c->v[i].avoided = avoids(r, ep, disrupts, c->v[i].at);
		c->v[i].unfit = sends_checks(r->o, ep->name) && is_unfit_sender(r, &c->v[i]);
	}
	qsort(c->v, n, sizeof(*c->v), by_rank);
	if (c->v->unfit)
		return err__set(
			r->err, -EINVAL,
			"spec.templates: a StatusCheck needs a pod to send it, but the faults would affect the check in all pods of their namespaces; expected one more running pod there, without hostNetwork");
	c->n = pod_pick__count(&s->query->pick, n, seed, key);
	qsort(c->v, c->n, sizeof(*c->v), by_name);
	list = json_array();
	for (size_t i = 0; i < c->n; i++)
		json_array_append_new(list,
				      json_sprintf("%s/%s", c->v[i].info.ns, c->v[i].info.name));
	json_object_set_new(r->ret.picked, key, list);
	return 0;
}

static bool is_listed(const json_t *list, const struct pod_info *f)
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

static json_t *pod_name(const struct pod_info *f)
{
	return json_sprintf("%s/%s", f->ns, f->name);
}

/* True if a fault selects the pod, or is about to. The sender is the last endpoint to be resolved. */
static bool is_taken(const struct resolver *r, const struct pod_candidate *x)
{
	const json_t *list;
	const char *key;

	json_object_foreach(r->ret.replacements, key, list)
		if (is_listed(list, &x->info))
			return true;
	return r->selected[x->at];
}

/* Fills the places of picked pods that are gone with the best of the other candidates @c. */
static void find_replacements(struct resolver *r, const char *key, struct pod_candidates *c)
{
	const json_t *list = json_object_get(r->picked, key);
	const json_t *sender = json_object_get(r->picked, RESOLVE_SENDER);
	json_auto_t *next = json_array();
	size_t kept, n = 0;

	for (size_t i = 0;
	     i < c->n &&
	     access__charge(&r->access, 2 * (list == sender ? r->n_picked : json_array_size(list)));
	     i++) {
		struct pod_candidate x = c->v[i];
		json_auto_t *name = pod_name(&x.info);

		if (x.info.deleting || !(r->deletes || pod__is_alive(x.pod)) ||
		    (list == sender && is_unfit_sender(r, &x)))
			continue;
		x.rank = pod_pick__rank(r->o->e->seed, key, json_string_value(name) ?: "");
		/* A fault takes the sender only if it must, and the checks then move on. */
		x.avoided = is_listed(sender, &x.info);
		if (is_listed(list, &x.info))
			json_array_append(next, name);
		else if (list != sender || !is_taken(r, &x))
			c->v[n++] = x;
	}
	kept = json_array_size(next);
	if (kept >= json_array_size(list))
		return;
	if (!n) {
		json_object_set_new(r->ret.replacements, key, json_null());
		return;
	}
	qsort(c->v, n, sizeof(*c->v), by_rank);
	for (size_t i = 0; kept + i < json_array_size(list); i++)
		json_array_append_new(next, i < n ? pod_name(&c->v[i].info) : json_string(VACANT));
	json_object_set(r->ret.replacements, key, next);
}

/*
 * Keep the picked pods that are running. A new pod with the name of a picked one may lack a label
 * of the selector, for example because it was taken out of service. It still is a member of this
 * run.
 */
static void keep_picked(struct resolver *r, const char *key, struct pod_candidates *c)
{
	json_t *list = json_object_get(r->picked, key);
	const struct pod *pod;

	c->n = 0;
	for (size_t i = 0; json_is_array(list) && (pod = access__next(&r->access, &i)) != NULL;
	     i++) {
		struct pod_info f = pod__info(r->p, pod);

		access__charge(&r->access, 2 * json_array_size(list));
		if (can_be_member(r, pod) && !would_hit_node(r, &f) && is_listed(list, &f))
			c->v[c->n++] = (struct pod_candidate){.pod = pod, .info = f, .at = i};
	}
	qsort(c->v, c->n, sizeof(*c->v), by_name);
	json_object_set_new(r->ret.picked, key,
			    json_is_array(list) ? json_incref(list) : json_array());
}

/* Without a replacement, a step still must not start on a picked pod of @c that has lost its labels. */
static void vacate_unmatched(struct resolver *r, const char *key, const struct selector_query *t,
			     const struct pod_candidates *c)
{
	json_auto_t *next = json_array();

	if (!json_is_null(json_object_get(r->ret.replacements, key)))
		return;
	for (size_t i = 0; i < c->n; i++)
		if (pod__matches(r->p, c->v[i].pod, t))
			json_array_append_new(next, pod_name(&c->v[i].info));
	if (json_array_size(next) == c->n)
		return;
	while (json_array_size(next) < json_array_size(json_object_get(r->picked, key)))
		json_array_append_new(next, json_string(VACANT));
	json_object_set(r->ret.replacements, key, next);
}

/* The status lists the pods of `mode: all` only if this selector, and all before it, have so few. */
enum { LISTED_MAX = 100, LISTED_BEFORE_MAX = 400 };

/* The names of the matching pods @c and of those that are @starting, or NULL if they are too many. */
static json_t *list_all(const struct pod_candidates *c, const struct pod_candidates *starting)
{
	json_t *list = c->n + starting->n <= LISTED_MAX ? json_array() : NULL;

	for (size_t i = 0; list && i < c->n + starting->n; i++)
		json_array_append_new(
			list, pod_name(i < c->n ? &c->v[i].info : &starting->v[i - c->n].info));
	return list;
}

/* Returns the creation time of the newest pod at the initial selection, which the result keeps. */
static int64_t newest_at_selection(struct resolver *r)
{
	json_t *kept = json_object_get(r->picked ?: r->ret.picked, NEWEST);
	const struct pod *pod;
	int64_t ns = 0;
	char text[32];

	if (kept) {
		timestamp__parse(json_string_value(json_array_get(kept, 0)) ?: "", &ns);
		json_object_set(r->ret.picked, NEWEST, kept);
		return ns;
	}
	for (size_t i = 0; !r->picked && (pod = access__next(&r->access, &i)) != NULL; i++)
		ns = MAX(ns, pod__info(r->p, pod).created_ns);
	json_object_set_new(r->ret.picked, NEWEST,
			    json_pack("[s]", timestamp__format_seconds(ns, text, sizeof(text))));
	return ns;
}

/*
 * Of the pods that existed at the initial selection, keep the listed ones instead of the matching
 * ones @c. An operator that moves a label at a failover then does not move the fault. A step of a
 * Workflow selects when it starts, so until then its list is replaced if pods or labels change. It
 * takes new pods only in that way, except for a kill, which cannot wait for the status.
 */
static void keep_listed_and_new(struct resolver *r, const char *key, struct pod_candidates *c,
				const struct pod_candidates *starting)
{
	const json_t *list = json_object_get(r->picked, key);
	const int64_t newest_ns = newest_at_selection(r);
	_cleanup_(cleanup_candidates) struct pod_candidates added = {0};
	json_auto_t *matching = list_all(c, starting);
	const bool is_step = r->o->kind == &run_kinds[RUN_WORKFLOW] && matching;
	size_t n_listed = 0;
	bool gained = false;

	for (const struct pod_candidate *x = c->v; x < c->v + c->n; x++)
		if (is_listed(list, &x->info))
			n_listed++;
		else if (!x->info.created_ns || x->info.created_ns > newest_ns)
			*ARRAY_ADD(added.v, added.n) = *x;
		else
			gained = true;
	keep_picked(r, key, c);
	if (is_step && (gained || added.n || c->n > n_listed))
		json_object_set(r->ret.replacements, key, matching);
	for (size_t i = 0; (!is_step || r->deletes) && i < added.n; i++)
		c->v[c->n++] = added.v[i];
	qsort(c->v, c->n, sizeof(*c->v), by_name);
}

/* Chaos Mesh selects once, whereas an Experiment follows the labels. */
static void pick_all(struct resolver *r, const char *key, struct pod_candidates *c,
		     const struct pod_candidates *starting)
{
	if (r->o->kind == &run_kinds[RUN_EXPERIMENT])
		return;
	if (json_is_array(json_object_get(r->picked, key)))
		keep_listed_and_new(r, key, c, starting);
	else if (!r->picked && r->n_members <= LISTED_BEFORE_MAX &&
		 !json_object_set_new(r->ret.picked, key, list_all(c, starting)))
		newest_at_selection(r);
}

static int pick(struct resolver *r, const struct endpoint *ep, size_t index,
		struct pod_candidates *c, const struct skipped_pods *skipped)
{
	const struct selector *s = &ep->selectors[index];
	_cleanup_free_ char *key = xasprintf("%s/%zu", ep->name, index);

	if (s->query->pick.mode == PICK_ALL) {
		pick_all(r, key, c, &skipped->by_reason[SKIP_NO_ADDRESS]);
		return 0;
	}
	if (!r->picked)
		return pick_now(r, ep, s, key, c);
	if (r->o->kind == &run_kinds[RUN_WORKFLOW])
		find_replacements(r, key, c);
	keep_picked(r, key, c);
	/* A label may have moved to the sender, which then counts as gone. */
	if (sends_checks(r->o, ep->name) && c->n && is_unfit_sender(r, c->v))
		c->n = 0;
	vacate_unmatched(r, key, s->query, c);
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

/*
 * Container IDs change with each restart, so they are included only if the experiment needs them.
 */
static json_t *containers_of(const struct resolver *r, const struct pod *pod)
{
	json_t *all = json_object();
	const char *name;
	char id[17];

	for (size_t i = 0; (name = pod__container(r->p, pod, i, id)) != NULL; i++)
		json_object_set_new(all, name, json_string(id));
	return all;
}

/*
 * The node whose agent acts on the pod. The one that has made the initial selection deletes the
 * pods without a node. It keeps those that had none then, because a node that gets one just before
 * the kill would not be ready in time.
 */
static const char *acting_node(const struct resolver *r, const struct pod_info *f)
{
	const json_t *list;
	const char *key;

	json_object_foreach(r->deletes ? r->ret.picked : NULL, key, list)
		if (!strncmp(key, UNSCHEDULED, strlen(UNSCHEDULED)) &&
		    (!*f->node ||
		     (access__charge(&r->access, json_array_size(list)) && is_listed(list, f))))
			return key + strlen(UNSCHEDULED);
	return f->node;
}

/* Records in the result which node deletes the pods without a node, and adds those of @c. */
static void assign_unscheduled(struct resolver *r, const struct pod_candidates *c)
{
	_cleanup_free_ char *own = xasprintf(UNSCHEDULED "%s", r->node);
	const char *key;
	json_t *list;

	json_object_foreach((json_t *)r->picked, key, list)
		if (!strncmp(key, UNSCHEDULED, strlen(UNSCHEDULED)))
			json_object_set(r->ret.picked, key, list);
	if (r->picked)
		return;
	if (!json_object_get(r->ret.picked, own))
		json_object_set_new(r->ret.picked, own, json_array());
	list = json_object_get(r->ret.picked, own);
	for (size_t i = 0; i < c->n && access__charge(&r->access, json_array_size(list)); i++)
		if (!*c->v[i].info.node && !is_listed(list, &c->v[i].info))
			json_array_append_new(list, pod_name(&c->v[i].info));
}

static json_t *member(const struct resolver *r, const struct endpoint *ep,
		      const struct pod_candidate *c, const char *node)
{
	const struct pod_info *f = &c->info;
	_cleanup_free_ char *instance = resolve__instance_name(ep, f->ns, f->name);
	bool here = !strcmp(node, r->node);
	/* The address of any other pod is that of its node, or may have been reused. */
	size_t n_ips = has_own_network(c) ? f->n_ips : 0;
	json_t *m = json_pack("{s:s, s:s, s:s, s:s, s:s, s:o, s:b}", "place", instance, "namespace",
			      f->ns, "name", f->name, "uid", f->uid, "node", node, "ips",
			      ips_of(c->pod, n_ips), "here", here);

	if (here && needs_containers(r->o->e, ep))
		json_object_set_new(m, "containers", containers_of(r, c->pod));
	if (r->selected[c->at] && sends_checks(r->o, ep->name) &&
	    affects_only_selected_pods(r->o->e))
		json_object_set_new(m, "exempt_ports", json_true());
	return m;
}

static void add_members(struct resolver *r, const struct endpoint *ep, size_t index,
			const struct pod_candidates *c)
{
	const bool disrupted = is_disrupted(r->o->e, ep);
	uint64_t work = r->o->e->n_faults + r->o->e->n_endpoints;
	json_t *list = json_array();

	/* A member takes a pass over the faults and the endpoints, and over the selectors of its own. */
	for (size_t k = 0; k < ep->n_selectors; k++)
		work += 1 + (ep->selectors[k].query ? 2 * ep->selectors[k].query->n_pods : 0);
	for (size_t i = 0; i < c->n && access__charge(&r->access, work); i++) {
		const struct pod_candidate *x = &c->v[i];
		const char *node = acting_node(r, &x->info);
		const bool here = !strcmp(node, r->node);

		json_array_append_new(list, member(r, ep, x, node));
		r->ret.n_all += !r->selected[x->at];
		r->ret.n_local += here && !r->local[x->at];
		r->local[x->at] |= here;
		r->selected[x->at] = ep;
		r->disrupted[x->at] |= disrupted;
	}
	json_array_append_new(json_object_get(r->ret.members, "endpoints"),
			      json_pack("{s:s, s:I, s:o}", "endpoint", ep->name, "selector",
					(json_int_t)index, "pods", list));
}

/* The quota counts a pod once, but each selector that selects it needs over 1 kB for it. */
enum { MEMBERS_MAX = 20000 };

static int resolve_selector(struct resolver *r, const struct endpoint *ep, size_t index)
{
	_cleanup_(cleanup_candidates) struct pod_candidates c = {0};
	_cleanup_(cleanup_skipped) struct skipped_pods skipped = {0};
	const struct selector *s = &ep->selectors[index];
	int e;

	r->deletes = cluster_object__selects_any_state(r->o, ep);
	r->access.scan->cost = match_cost__of(s->query);
	find(r, s->query, &c, &skipped);
	if (!access__charge(&r->access, r->n_names + c.n * WORK_PER_MATCH))
		return -EPERM;
	if (!r->picked) {
		e = check_initial(r, ep, s, &c, &skipped);
		if (e)
			return e;
	}
	e = pick(r, ep, index, &c, &skipped);
	if (e)
		return e;
	/* Any pod may send the StatusChecks, so none is left out there. */
	if (!r->picked && !sends_checks(r->o, ep->name)) {
		warn_skipped(r, ep, s, &skipped);
		for_each_container(r, ep, s, &c, warn_container);
	}
	r->n_members += c.n;
	if (r->n_members > MEMBERS_MAX)
		return err__set(
			r->err, -EPERM,
			"%s: more than %d pods, counting a pod once for each selector or step that selects it",
			resolve__path(ep, s), MEMBERS_MAX);
	if (r->deletes)
		assign_unscheduled(r, &c);
	add_members(r, ep, index, &c);
	return 0;
}

static int resolve_all(struct resolver *r)
{
	const struct experiment *e = r->o->e;
	int access_err = r->picked ? 0 : access__check(&r->access, r->o, r->err);
	const json_t *list;
	const char *key;

	if (access_err)
		return access_err;
	for (size_t i = 0; i < e->n_faults; i++)
		r->n_names += e->faults[i].from.n + e->faults[i].to.n;
	json_object_foreach((json_t *)r->picked, key, list)
		r->n_picked += json_array_size(list);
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
		return r->ret.n_local ? access__check_networks(&r->access, r->o, r->err) : 0;
	}
	return err__set(r->err, -EINVAL,
			"spec.maxEndpoints: the selectors match %zu pods, %u are allowed",
			r->ret.n_all, e->max_endpoints);
}

static struct access access_of(const struct pods *p, const struct cluster_object *o,
			       struct access_scan *scan)
{
	const bool checked_by_admission =
		o->kind == &run_kinds[RUN_EXPERIMENT] || o->kind == &run_kinds[RUN_NETWORKCHAOS];

	return (struct access){p, o->ns, checked_by_admission ? o->e : NULL, o->created_ns, scan};
}

bool resolve__is_withdrawn(const struct pods *p, const struct cluster_object *o, struct error *err)
{
	_cleanup_(access_scan__reset) struct access_scan scan = {0};
	const struct access a = access_of(p, o, &scan);

	return access__check_selectors(&a, o, err) == -EPERM;
}

int resolve__pods(const struct pods *p, const struct cluster_object *o, const char *node,
		  const json_t *picked, struct resolution *ret, struct error *err)
{
	_cleanup_free_ const struct endpoint **selected =
		xcalloc(pods__count(p) + 1, sizeof(*selected));
	_cleanup_free_ bool *disrupted = xcalloc(pods__count(p) + 1, sizeof(*disrupted));
	_cleanup_free_ bool *local = xcalloc(pods__count(p) + 1, sizeof(*local));
	_cleanup_(access_scan__reset) struct access_scan scan = {0};
	struct resolver r = {
		.p = p,
		.access = access_of(p, o, &scan),
		.o = o,
		.node = node,
		.picked = picked,
		.selected = selected,
		.disrupted = disrupted,
		.local = local,
		.ret = {.members = json_pack("{s:s, s:[]}", "node", node, "endpoints"),
			.picked = json_object(),
			.replacements = json_object()},
		.err = err,
	};
	json_auto_t *logs = access__log_namespaces(&r.access);
	int e = resolve_all(&r);

	r.ret.left_out = r.left_out.v;
	/* Beyond the limit some pods were skipped, so no other result is valid. */
	if (!access__charge(&r.access, 0))
		e = err__set(
			err, -EPERM,
			"spec: matching its selectors against the pods is too much work; expected fewer selectors or steps, or shorter lists in them");
	if (json_object_size(logs))
		json_object_set(r.ret.members, "logs", logs);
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

const char *resolve__check_node(const struct cluster_object *o, const json_t *members)
{
	const json_t *entry;
	size_t i;

	json_array_foreach(json_object_get(members, "endpoints"), i, entry)
		if (sends_checks(o, json__text(entry, "endpoint", "")))
			return json__text(json_array_get(json_object_get(entry, "pods"), 0), "node",
					  "");
	return NULL;
}

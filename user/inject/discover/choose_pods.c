// SPDX-License-Identifier: GPL-2.0-only
/* choose_pods.c: matches by container and pod. */
#include "inject/discover/choose.h"

#include <string.h>
#include <strings.h>

static const char *container_name(const struct snapshot *s, size_t i)
{
	return s->containers[i].name ? s->containers[i].name : s->containers[i].id;
}

static const char *pod_of(const struct snapshot *s, size_t i)
{
	return s->pods[i].name ? s->pods[i].name : s->pods[i].uid;
}

/* Is @name the pod's name, its UID or, for podman, at least 4 letters of the UID? */
static bool pod_is_called(const struct discover_pod *p, const char *name)
{
	if (p->podman && strlen(name) >= 4 && strncmp(p->uid, name, strlen(name)) == 0)
		return true;
	return strcmp(p->uid, name) == 0 || (p->name && strcmp(p->name, name) == 0);
}

/* Is it in the pod and the Kubernetes namespace that @t names, if any? */
static bool pod_fits(const struct snapshot *s, uint32_t pod, const struct selector_query *t)
{
	const struct discover_pod *p = pod == DISCOVER_NONE ? NULL : &s->pods[pod];

	if (t->pod_namespace && (!p || !p->ns || strcmp(p->ns, t->pod_namespace) != 0))
		return false;
	return !t->pod || (p && pod_is_called(p, t->pod));
}

static bool is_labelled(const struct discover_container *c, const char *label)
{
	for (size_t i = 0; i < c->n_labels; i++)
		if (glob__matches(label, c->labels[i]))
			return true;
	return false;
}

/*
 * Is it one of the containers of the service "PROJECT/SERVICE"? Docker and podman keep the labels
 * of Compose. Without labels, its name must be PROJECT-SERVICE-1, with - or _.
 */
static bool in_compose(const struct discover_container *c, const char *service)
{
	const char *slash = strchr(service, '/');
	const int len = (int)(slash - service);
	char a[512], b[512];
	size_t n;

	if (c->labels) {
		snprintf(a, sizeof(a), "com.docker.compose.project=%.*s", len, service);
		snprintf(b, sizeof(b), "com.docker.compose.service=%s", slash + 1);
		return is_labelled(c, a) && is_labelled(c, b);
	}
	if (!c->name)
		return false;
	snprintf(a, sizeof(a), "%s", c->name);
	snprintf(b, sizeof(b), "%.*s?%s", len, service, slash + 1);
	n = strlen(a);
	while (n && a[n - 1] >= '0' && a[n - 1] <= '9')
		n--;
	if (!n || !a[n] || !strchr("-_", a[n - 1]))
		return false;
	a[n - 1] = '\0';
	return strlen(a) > (size_t)len && strchr("-_", a[len]) && glob__matches(b, a);
}

static bool is_called(const struct discover_container *c, const char *name)
{
	if (strchr(name, '='))
		return is_labelled(c, name);
	if (strchr(name, '/'))
		return in_compose(c, name);
	return c->name && glob__matches(name, c->name);
}

int choose__container(const struct snapshot *s, const struct selector_query *t, struct chosen *c,
		      struct error *err)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));
	_cleanup_free_ bool *container = xcalloc(s->n_containers + 1, sizeof(*container));
	size_t n = strlen(t->name), names = 0, ids = 0;

	for (size_t i = 0; i < s->n_containers; i++) {
		container[i] = !t->by_id && is_called(&s->containers[i], t->name) &&
			       pod_fits(s, s->containers[i].pod, t);
		names += container[i];
	}
	for (size_t i = 0; i < s->n_containers && !names; i++) {
		container[i] = strncmp(s->containers[i].id, t->name, n) == 0 &&
			       pod_fits(s, s->containers[i].pod, t);
		ids += container[i];
	}
	if (ids > 1)
		return err__set(err, -EINVAL,
				"`%s` begins the ids of %zu containers: more of it is needed",
				t->name, ids);
	for (size_t i = 0; i < s->n_cgroups; i++) {
		uint32_t k = s->cgroups[i].container;

		/* Also flag containers inside of a chosen one. The limit ends a loop of parents. */
		for (int depth = 0; k != DISCOVER_NONE && depth < FACTS_CONTAINERS; depth++) {
			cgroup[i] |= container[k];
			k = s->containers[k].parent;
		}
	}
	if (choose__of_cgroups(s, cgroup, c))
		return 0;
	return choose__none_of(s, "running container", t->name, s->n_containers, container_name,
			       err);
}

/* podman has no namespaces; its pods count as being in `default`. */
static const char *namespace_of(const struct discover_pod *p)
{
	return p->ns ? p->ns : p->podman ? "default" : "";
}

char *discover_pod__path(const struct discover_pod *p)
{
	return xasprintf("%s/%s", namespace_of(p), p->name ? p->name : p->uid);
}

static bool is_one_of(const char *s, const char *const *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(v[i], s) == 0)
			return true;
	return false;
}

static bool is_listed(const struct discover_pod *p, const char *path)
{
	const char *ns = namespace_of(p), *slash = strchr(path, '/');

	return strncmp(path, ns, strlen(ns)) == 0 && path + strlen(ns) == slash &&
	       pod_is_called(p, slash + 1);
}

/* If the labels of the pod are not known, no condition on labels holds, not even an absence. */
static bool in_lists(const struct discover_pod *p, const struct selector_query *t)
{
	bool listed = !t->n_pods;

	if (t->n_namespaces &&
	    !is_one_of(namespace_of(p), (const char *const *)t->namespaces, t->n_namespaces))
		return false;
	for (size_t i = 0; i < t->n_pods && !listed; i++)
		listed = is_listed(p, t->pods[i]);
	if (!listed || (t->n_expressions && !p->labels_known))
		return false;
	for (size_t i = 0; i < t->n_expressions; i++)
		if (!label_requirement__matches(&t->expressions[i], p->labels, p->n_labels))
			return false;
	return true;
}

static bool pod_matches(const struct discover_pod *p, const struct selector_query *t)
{
	if (!in_lists(p, t))
		return false;
	if (t->pod_namespace && (!p->ns || strcmp(p->ns, t->pod_namespace) != 0))
		return false;
	if (t->name && !pod_is_called(p, t->name))
		return false;
	for (size_t i = 0; i < t->n_labels; i++)
		if (!is_one_of(t->labels[i], p->labels, p->n_labels))
			return false;
	return true;
}

static int no_pod(const struct snapshot *s, const struct selector_query *t, struct error *err)
{
	size_t unlabelled = 0;

	if (t->name)
		return choose__none_of(s, "running pod", t->name, s->n_pods, pod_of, err);
	for (size_t i = 0; i < s->n_pods; i++) {
		const char *ns = s->pods[i].ns;

		if (!t->pod_namespace || (ns && strcmp(ns, t->pod_namespace) == 0))
			unlabelled += !s->pods[i].labels_known;
	}
	if ((t->n_labels || t->n_expressions) && unlabelled)
		return err__set(
			err, -ENOENT,
			"no pod here is known to have these labels; of %zu, no label is kept on this node: choose them by name, or run where the API server can be asked",
			unlabelled);
	return err__set(err, -ENOENT, "no such pod runs here%s",
			t->n_namespaces || t->n_pods ? " (podman's are in namespace default)" : "");
}

/* The kubelet names a node by its host name in lower case, unless it is configured differently. */
static bool is_this_node(const struct snapshot *s, const char *name, char node[65])
{
	_cleanup_free_ char *path = xasprintf("%s/proc/sys/kernel/hostname", s->root), *text = NULL;
	size_t n;

	snprintf(node, 65, "?");
	if (file__read_at(AT_FDCWD, path, 256, true, &text, &n) < 0)
		return false;
	snprintf(node, 65, "%.*s", (int)strcspn(text, "\n"), text);
	return strcasecmp(node, name) == 0;
}

/* Flag each pod that has a process; with @host, one in the machine's own network namespace. */
static void find_running(const struct snapshot *s, bool host, bool *pod)
{
	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		uint32_t k = p->cgroup == DISCOVER_NONE ? DISCOVER_NONE : s->cgroups[p->cgroup].pod;

		if (k != DISCOVER_NONE &&
		    (!host || (p->netns != DISCOVER_NONE &&
			       (s->netns[p->netns].host || s->netns[p->netns].self))))
			pod[k] = true;
	}
}

/* Flag each pod that @t matches; with @only, only pods of that list. */
static void flag_pods(const struct snapshot *s, const struct selector_query *t,
		      const struct pod_subset *only, bool *pod)
{
	_cleanup_free_ bool *host = xcalloc(s->n_pods + 1, sizeof(*host));

	if (t->no_host_network)
		find_running(s, true, host);
	for (size_t i = 0; i < s->n_pods; i++) {
		_cleanup_free_ char *path = only ? discover_pod__path(&s->pods[i]) : NULL;

		pod[i] = pod_matches(&s->pods[i], t) && !host[i] &&
			 (!only || is_one_of(path, (const char *const *)only->pods, only->n_pods));
	}
}

CHOOSE_NAME(comm_of, processes[i].comm)

/* Its name, or at least 12 digits of its id: `db` may begin the id of another one. */
static bool is_container(const struct discover_container *c, const char *name)
{
	size_t n = strlen(name);

	return (c->name && !strcmp(c->name, name)) || (n >= 12 && !strncmp(c->id, name, n));
}

/* Of the processes of pods keep those of one container, or of one name. */
static int keep_part(const struct snapshot *s, const struct selector_query *t, struct chosen *c,
		     struct error *err)
{
	bool any = false;

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		const struct discover_container *in =
			c->process[i] && s->cgroups[p->cgroup].container != DISCOVER_NONE
				? &s->containers[s->cgroups[p->cgroup].container]
				: NULL;

		c->process[i] = in && !in->infra && (!t->comm || !strcmp(p->comm, t->comm)) &&
				(!t->container || is_container(in, t->container));
		any |= c->process[i];
	}
	if (any)
		return 0;
	return t->comm ? choose__none_of(s, "process of these pods called", t->comm, s->n_processes,
					 comm_of, err)
		       : choose__none_of(s, "running container of these pods", t->container,
					 s->n_containers, container_name, err);
}

int choose__pods(const struct snapshot *s, const struct selector_query *t, struct chosen *c,
		 struct error *err)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));
	_cleanup_free_ bool *pod = xcalloc(s->n_pods + 1, sizeof(*pod));
	char node[65]; /* __NEW_UTS_LEN */

	if (t->node && !is_this_node(s, t->node, node))
		return err__set(err, -ENOENT, "this machine is node `%s`, not `%s`", node, t->node);
	flag_pods(s, t, c->only, pod);
	for (size_t i = 0; i < s->n_cgroups; i++)
		cgroup[i] = s->cgroups[i].pod != DISCOVER_NONE && pod[s->cgroups[i].pod];
	if (!choose__of_cgroups(s, cgroup, c))
		return no_pod(s, t, err);
	return selector_query__is_partial(t) ? keep_part(s, t, c, err) : 0;
}

/* ---- how many of them ---- */

struct ranked {
	uint64_t rank;
	char *path;
};

static int by_rank(const void *a, const void *b)
{
	const struct ranked *x = a, *y = b;

	return COMPARE_1(rank) ?: strcmp(x->path, y->path);
}

static void take_first(struct ranked *v, size_t n, size_t count, struct pod_subset *ret)
{
	ret->pods = xcalloc(count + 1, sizeof(*ret->pods));
	qsort(v, n, sizeof(*v), by_rank);
	for (size_t i = 0; i < count; i++) {
		ret->pods[ret->n_pods++] = v[i].path;
		v[i].path = NULL;
	}
}

void discover__pick(const struct snapshot *s, const struct selector_query *t, uint64_t seed,
		    const char *salt, struct pod_subset *ret)
{
	_cleanup_free_ bool *pod = xcalloc(s->n_pods + 1, sizeof(*pod));
	_cleanup_free_ bool *running = xcalloc(s->n_pods + 1, sizeof(*running));
	_cleanup_free_ struct ranked *v = xcalloc(s->n_pods + 1, sizeof(*v));
	size_t n = 0;

	flag_pods(s, t, NULL, pod);
	find_running(s, false, running);
	for (size_t i = 0; i < s->n_pods; i++) {
		if (!pod[i] || !running[i])
			continue;
		v[n].path = discover_pod__path(&s->pods[i]);
		v[n].rank = pod_pick__rank(seed, salt, v[n].path);
		n++;
	}
	take_first(v, n, pod_pick__count(&t->pick, n, seed, salt), ret);
	for (size_t i = 0; i < n; i++)
		free(v[i].path);
}

void pod_subset__reset(struct pod_subset *o)
{
	for (size_t i = 0; i < o->n_pods; i++)
		free(o->pods[i]);
	free(o->pods);
	*o = (struct pod_subset){0};
}

static int find_listed(const struct snapshot *s, const struct selector_query *t,
		       const bool *running, struct error *err)
{
	for (size_t i = 0; i < t->n_pods; i++) {
		bool found = false;

		for (size_t k = 0; k < s->n_pods && !found; k++)
			found = running[k] && is_listed(&s->pods[k], t->pods[i]);
		if (!found)
			return err__set(err, -ENOENT, "no running pod `%s`", t->pods[i]);
	}
	return 0;
}

int discover__check_pods(const struct snapshot *s, const struct selector_query *t,
			 struct error *err)
{
	_cleanup_free_ bool *host = xcalloc(s->n_pods + 1, sizeof(*host));
	_cleanup_free_ bool *running = xcalloc(s->n_pods + 1, sizeof(*running));
	int r;

	find_running(s, false, running);
	r = find_listed(s, t, running, err);
	if (r || !t->no_host_network)
		return r;
	find_running(s, true, host);
	for (size_t i = 0; i < s->n_pods; i++) {
		if (host[i] && pod_matches(&s->pods[i], t))
			return err__set(
				err, -EINVAL,
				"pod `%s/%s` is in the machine's own network (hostNetwork): a fault on it may meet the machine; ask for it with --allow-host, which takes only the pod's own sockets",
				namespace_of(&s->pods[i]), pod_of(s, i));
	}
	return 0;
}

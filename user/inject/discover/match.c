// SPDX-License-Identifier: GPL-2.0-only
/*
 * match.c: finds the processes that a selector matches, and their namespaces and cgroups. For
 * speed, containers, pods, cgroups and namespaces are matched once, and not again for each of their
 * processes.
 */
#include "inject/discover/discover.h"

#include "inject/discover/cgroup.h"
#include "inject/discover/procfs.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/file.h"
#include "lib/str/glob.h"
#include "lib/str/suggest.h"
#include "lib/units.h"

#include <limits.h>
#include <string.h>
#include <strings.h>

/* A flag for each process and each namespace. A namespace may match without a process in it. */
struct match_flags {
	bool *process, *netns;
	const struct pod_subset *only; /* restricts the pods, unless NULL */
};

typedef int match_fn(const struct snapshot *s, const struct selector_query *t,
		     struct match_flags *c, struct error *err);

/* Defines a function that returns the i-th candidate for not_found(). */
#define CANDIDATES(name, member)                                    \
	static const char *name(const struct snapshot *s, size_t i) \
	{                                                           \
		return s->member;                                   \
	}

/* Returns -ENOENT for the missing @what `@value`, suggesting the closest of @n candidates. */

static int not_found(const struct snapshot *s, const char *what, const char *value, size_t n,
		     const char *(*name)(const struct snapshot *s, size_t i), struct error *err)
{
	_cleanup_free_ const char **names = xcalloc(n, sizeof(*names));
	_cleanup_(intern__reset) struct intern seen = {0};
	const char *closest;
	size_t k = 0;

	for (size_t i = 0; i < n; i++) {
		const char *w = name(s, i);

		if (w && intern__put(&seen, w, strlen(w)) == k)
			names[k++] = w;
	}
	closest = suggest__closest(value, names, k);
	if (closest)
		return err__set(err, -ENOENT, "no %s `%s`; did you mean `%s`?", what, value,
				closest);
	return err__set(err, -ENOENT, "no %s `%s`; `chaos targets` lists what exists", what, value);
}

/* Explain why there is no process @pid: -ESRCH if it has exited, -EINVAL if it is a thread. */
static int no_process(const struct snapshot *s, pid_t pid, struct error *err)
{
	_cleanup_free_ char *path = xasprintf("%s/proc/%d/status", s->root, pid), *status = NULL;
	const struct discover_process *p;
	size_t n;
	int tgid;

	if (file__read_at(AT_FDCWD, path, 4096, true, &status, &n) < 0 ||
	    procfs__parse_tgid(status, &tgid) < 0)
		return err__set(err, -ESRCH, "no process %d", pid);
	if (tgid == pid)
		return err__set(err, -ESRCH, "process %d has exited or has only just started", pid);
	p = snapshot__process(s, tgid);
	return err__set(
		err, -EINVAL,
		"%d is a thread of process %d%s%s%s; only whole processes can be selected: pid:%d",
		pid, tgid, p ? " (" : "", p ? p->comm : "", p ? ")" : "", tgid);
}

/* Flag all descendants of the flagged processes. */
static void flag_descendants(const struct snapshot *s, bool *process)
{
	_cleanup_free_ uint32_t *path = xcalloc(s->n_processes + 1, sizeof(*path));
	_cleanup_free_ bool *known = xcalloc(s->n_processes + 1, sizeof(*known));

	for (uint32_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];
		bool in = false;
		size_t n = 0;

		/* Go up to an ancestor whose flag is known, then copy that flag back down. */
		while (p) {
			uint32_t k = (uint32_t)(p - s->processes);

			if (process[k] || known[k]) {
				in = process[k];
				break;
			}
			known[k] = true; /* also breaks a cycle, which only a forged /proc has */
			path[n++] = k;
			p = p->ppid ? snapshot__process(s, p->ppid) : NULL;
		}
		while (n)
			process[path[--n]] = in;
	}
}

/* Flag all processes of the flagged cgroups. Returns false if there are none. */
static bool flag_cgroup_members(const struct snapshot *s, const bool *cgroup, struct match_flags *c)
{
	bool any = false;

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];

		c->process[i] = p->cgroup != DISCOVER_NONE && cgroup[p->cgroup];
		any |= c->process[i];
	}
	return any;
}

/* ---- processes ---- */

CANDIDATES(comm_of, processes[i].comm)
CANDIDATES(exe_of, processes[i].exe)
CANDIDATES(user_of, processes[i].user)

static bool exe_matches(const struct discover_process *p, const char *exe)
{
	const char *last = strrchr(p->exe, '/');

	if (strchr(exe, '/') || !last)
		return strcmp(p->exe, exe) == 0;
	return strcmp(last + 1, exe) == 0;
}

static bool user_matches(const struct discover_process *p, const char *user)
{
	uint64_t uid;

	return strcmp(p->user, user) == 0 ||
	       (units__unsigned(user, UINT32_MAX, &uid) && p->uid == uid);
}

static bool process_matches(const struct discover_process *p, const struct selector_query *t)
{
	char args[16 * 1024 + 1];

	if (t->pid && p->pid != t->pid)
		return false;
	if (t->comm && strcmp(p->comm, t->comm) != 0)
		return false;
	if (t->exe && !exe_matches(p, t->exe))
		return false;
	if (t->user && !user_matches(p, t->user))
		return false;
	if (!t->args)
		return true;
	discover_process__args(p, args, sizeof(args));
	/* The selector matches its own text, on the command line of chaos, sudo or a shell. */
	return glob__matches(t->args, args) && !(strstr(args, t->args) && strstr(args, "args:"));
}

static int match_processes(const struct snapshot *s, const struct selector_query *t,
			   struct match_flags *c, struct error *err)
{
	bool any = false;

	if (t->pid && !snapshot__process(s, t->pid))
		return no_process(s, t->pid, err);
	if (t->pid == s->self)
		return err__set(err, -EINVAL, "%d is chaos itself", t->pid);
	for (size_t i = 0; i < s->n_processes; i++) {
		c->process[i] = process_matches(&s->processes[i], t);
		any |= c->process[i];
	}
	if (any && t->tree)
		flag_descendants(s, c->process);
	if (any)
		return 0;
	if (t->comm)
		return not_found(s, "process called", t->comm, s->n_processes, comm_of, err);
	if (t->exe)
		return not_found(s, "process of", t->exe, s->n_processes, exe_of, err);
	if (t->user)
		return not_found(s, "process of user", t->user, s->n_processes, user_of, err);
	return err__set(err, -ENOENT, "no process with arguments like `%s`",
			t->args ? t->args : "*");
}

/* ---- cgroups, units ---- */

static const char *cgroup_of(const struct snapshot *s, size_t i)
{
	const struct discover_cgroup *c = &s->cgroups[i];

	return c->path && (c->path[1] || !c->path_v1) ? c->path : c->path_v1;
}

CANDIDATES(unit_of, cgroups[i].unit)

/* Is @path equal to @of or, unless @exact, below it? Slashes at both ends are ignored. */
static bool path_in(const char *path, const char *of, bool exact)
{
	size_t n;

	path += strspn(path, "/");
	of += strspn(of, "/");
	n = strlen(of);
	while (n && of[n - 1] == '/')
		n--;
	if (!n)
		return !exact || !*path;
	return strncmp(path, of, n) == 0 && (!path[n] || (!exact && path[n] == '/'));
}

static bool cgroup_matches(const struct snapshot *s, const struct discover_cgroup *c,
			   const struct selector_query *t)
{
	const char *name = t->name;
	size_t mount = s->cgroup_mount ? strlen(s->cgroup_mount) : 0;

	/* The name may start with the mount point. */
	if (mount && strncmp(name, s->cgroup_mount, mount) == 0 &&
	    (!name[mount] || name[mount] == '/'))
		name += mount;
	if (c->path && path_in(c->path, name, t->exact))
		return true;
	return c->path_v1 && path_in(c->path_v1, name, t->exact) && name[strspn(name, "/")];
}

static bool unit_in_path(const char *path, const char *name)
{
	while (path && *path) {
		size_t n;

		path += strspn(path, "/");
		n = strcspn(path, "/");
		if (n && cgroup__is_unit(path, n, name))
			return true;
		path += n;
	}
	return false;
}

static int match_cgroup(const struct snapshot *s, const struct selector_query *t,
			struct match_flags *c, struct error *err)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));

	for (size_t i = 0; i < s->n_cgroups; i++)
		cgroup[i] = cgroup_matches(s, &s->cgroups[i], t);
	if (flag_cgroup_members(s, cgroup, c))
		return 0;
	return not_found(s, "process in cgroup", t->name, s->n_cgroups, cgroup_of, err);
}

static int match_unit(const struct snapshot *s, const struct selector_query *t,
		      struct match_flags *c, struct error *err)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));
	_cleanup_free_ char *name = xasprintf(
		"%s%s", t->name, cgroup__has_suffix(t->name, strlen(t->name)) ? "" : ".service");

	for (size_t i = 0; i < s->n_cgroups; i++) {
		const struct discover_cgroup *g = &s->cgroups[i];

		cgroup[i] = unit_in_path(g->path && g->path[1] ? g->path : g->path_v1, name);
	}
	if (flag_cgroup_members(s, cgroup, c))
		return 0;
	return not_found(s, "running unit", name, s->n_cgroups, unit_of, err);
}

/* ---- network namespaces, addresses and devices ---- */

CANDIDATES(netns_of, netns[i].name)

static void flag_netns_members(const struct snapshot *s, struct match_flags *c)
{
	for (size_t i = 0; i < s->n_processes; i++)
		c->process[i] =
			s->processes[i].netns != DISCOVER_NONE && c->netns[s->processes[i].netns];
}

/* Returns the pid in @name, which is PID or /proc/PID/ns/net, or 0. */
static pid_t pid_of_netns(const char *name)
{
	const char *digits =
		strncmp(name, "/proc/", strlen("/proc/")) ? name : name + strlen("/proc/");
	_cleanup_free_ char *number = xstrndup(digits, strcspn(digits, "/"));
	uint64_t pid;

	if (strcmp(digits + strlen(number), digits == name ? "" : "/ns/net") != 0)
		return 0;
	return units__unsigned(number, INT_MAX, &pid) ? (pid_t)pid : 0;
}

/* Flag the namespace that @name (a name, path or pid) refers to. */
static int find_netns(const struct snapshot *s, const char *name, bool *netns, struct error *err)
{
	const struct discover_process *p;
	const pid_t pid = pid_of_netns(name);
	bool any = false;

	if (pid) {
		p = snapshot__process(s, pid);
		if (!p)
			return no_process(s, pid, err);
		if (p->netns == DISCOVER_NONE)
			return err__set(err, -EACCES,
					"the network namespace of process %d may not be read",
					p->pid);
		netns[p->netns] = true;
		return 0;
	}
	for (size_t i = 0; i < s->n_netns; i++) {
		const struct discover_netns *n = &s->netns[i];

		netns[i] = (n->name && strcmp(n->name, name) == 0) ||
			   (n->path && strcmp(n->path, name) == 0);
		any |= netns[i];
	}
	return any ? 0 : not_found(s, "network namespace", name, s->n_netns, netns_of, err);
}

static int match_netns(const struct snapshot *s, const struct selector_query *t,
		       struct match_flags *c, struct error *err)
{
	int r = find_netns(s, t->name, c->netns, err);

	if (r)
		return r;
	flag_netns_members(s, c);
	return 0;
}

static bool in_prefix(const struct addr_info *a, const struct selector_query *t)
{
	unsigned int bytes = t->prefixlen / 8, bits = t->prefixlen % 8;
	unsigned int mask = 0xff00u >> bits & 0xff;

	return a->family == t->family && memcmp(a->addr, t->addr, bytes) == 0 &&
	       (!bits || (a->addr[bytes] & mask) == (t->addr[bytes] & mask));
}

static int match_cidr(const struct snapshot *s, const struct selector_query *t,
		      struct match_flags *c, struct error *err)
{
	bool any = false;

	for (size_t i = 0; i < s->n_netns; i++) {
		const struct netns_scan *scan = &s->netns[i].scan;

		for (size_t k = 0; k < scan->n_addrs; k++)
			c->netns[i] |= in_prefix(&scan->addrs[k], t);
		any |= c->netns[i];
	}
	flag_netns_members(s, c);
	return any ? 0
		   : err__set(err, -ENOENT,
			      "no network namespace on this host has an address in that range");
}

static const char *device_in_self(const struct snapshot *s, size_t i)
{
	for (size_t k = 0; k < s->n_netns; k++)
		if (s->netns[k].self)
			return i < s->netns[k].scan.n_links ? s->netns[k].scan.links[i].name : NULL;
	return NULL;
}

static int match_interface(const struct snapshot *s, const struct selector_query *t,
			   struct match_flags *c, struct error *err)
{
	enum { MAX_CANDIDATES = 64 }; /* devices that are considered for a suggestion */
	bool any = false;
	int r = 0;

	for (size_t i = 0; i < s->n_netns; i++)
		c->netns[i] = !t->netns && s->netns[i].self;
	if (t->netns)
		r = find_netns(s, t->netns, c->netns, err);
	if (r)
		return r;
	for (size_t i = 0; i < s->n_netns; i++) {
		const struct netns_scan *scan = &s->netns[i].scan;
		bool has = false;

		for (size_t k = 0; k < scan->n_links; k++)
			has |= strcmp(scan->links[k].name, t->name) == 0;
		c->netns[i] &= has;
		any |= c->netns[i];
	}
	flag_netns_members(s, c);
	if (any)
		return 0;
	if (t->netns)
		return err__set(err, -ENOENT, "no device `%s` in network namespace `%s`", t->name,
				t->netns);
	return not_found(s, "device", t->name, MAX_CANDIDATES, device_in_self, err);
}

/* ---- containers and pods ---- */

static const char *container_name(const struct snapshot *s, size_t i)
{
	return s->containers[i].name ? s->containers[i].name : s->containers[i].id;
}

static const char *pod_of(const struct snapshot *s, size_t i)
{
	return s->pods[i].name ? s->pods[i].name : s->pods[i].uid;
}

/* Is @name the pod's name, its UID or, for podman, a prefix of 4 or more digits of its ID? */
static bool pod_has_name(const struct discover_pod *p, const char *name)
{
	if (p->podman && strlen(name) >= 4 && strncmp(p->uid, name, strlen(name)) == 0)
		return true;
	return strcmp(p->uid, name) == 0 || (p->name && strcmp(p->name, name) == 0);
}

/* Is it in the pod and the Kubernetes namespace that @t names, if any? */
static bool in_named_pod(const struct snapshot *s, uint32_t pod, const struct selector_query *t)
{
	const struct discover_pod *p = pod == DISCOVER_NONE ? NULL : &s->pods[pod];

	if (t->pod_namespace && (!p || !p->ns || strcmp(p->ns, t->pod_namespace) != 0))
		return false;
	return !t->pod || (p && pod_has_name(p, t->pod));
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

static bool container_matches(const struct discover_container *c, const char *name)
{
	if (strchr(name, '='))
		return is_labelled(c, name);
	if (strchr(name, '/'))
		return in_compose(c, name);
	return c->name && glob__matches(name, c->name);
}

static bool is_one_of(const char *s, const char *const *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (strcmp(v[i], s) == 0)
			return true;
	return false;
}

/* Suggests only a service of the same project, since another one may be someone else's. */
static int no_compose_service(const struct snapshot *s, const char *service, struct error *err)
{
	static const char key[] = "com.docker.compose.service=";
	const char *name = strchr(service, '/') + 1, *closest;
	const int len = (int)(name - service);
	_cleanup_free_ char *project = xasprintf("%.*s*", len, service);
	_cleanup_free_ const char **names = NULL;
	size_t n = 0;

	for (size_t i = 0; i < s->n_containers; i++) {
		const struct discover_container *c = &s->containers[i];

		for (size_t k = 0; k < c->n_labels; k++)
			if (!strncmp(c->labels[k], key, strlen(key)) && in_compose(c, project) &&
			    !in_compose(c, service) &&
			    !is_one_of(c->labels[k] + strlen(key), names, n))
				*ARRAY_ADD(names, n) = c->labels[k] + strlen(key);
	}
	closest = suggest__closest(name, names, n);
	if (closest)
		return err__set(err, -ENOENT,
				"no running container `%s`; did you mean `compose:%.*s%s`?",
				service, len, service, closest);
	return not_found(s, "running container", service, 0, container_name, err);
}

static int match_container(const struct snapshot *s, const struct selector_query *t,
			   struct match_flags *c, struct error *err)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));
	_cleanup_free_ bool *container = xcalloc(s->n_containers + 1, sizeof(*container));
	size_t n = strlen(t->name), names = 0, ids = 0;

	for (size_t i = 0; i < s->n_containers; i++) {
		container[i] = !t->by_id && container_matches(&s->containers[i], t->name) &&
			       in_named_pod(s, s->containers[i].pod, t);
		names += container[i];
	}
	for (size_t i = 0; i < s->n_containers && !names; i++) {
		container[i] = strncmp(s->containers[i].id, t->name, n) == 0 &&
			       in_named_pod(s, s->containers[i].pod, t);
		ids += container[i];
	}
	if (ids > 1)
		return err__set(err, -EINVAL,
				"`%s` is a prefix of the IDs of %zu containers; use a longer one",
				t->name, ids);
	for (size_t i = 0; i < s->n_cgroups; i++) {
		uint32_t k = s->cgroups[i].container;

		/*
		 * Also flag containers nested in a selected one. The limit breaks a cycle of
		 * parents.
		 */
		for (int depth = 0; k != DISCOVER_NONE && depth < CGROUP_MAX_CONTAINERS; depth++) {
			cgroup[i] |= container[k];
			k = s->containers[k].parent;
		}
	}
	if (flag_cgroup_members(s, cgroup, c))
		return 0;
	if (selector_query__is_compose(t))
		return no_compose_service(s, t->name, err);
	return not_found(s, "running container", t->name, s->n_containers, container_name, err);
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

static bool is_listed(const struct discover_pod *p, const char *path)
{
	const char *ns = namespace_of(p), *slash = strchr(path, '/');

	return strncmp(path, ns, strlen(ns)) == 0 && path + strlen(ns) == slash &&
	       pod_has_name(p, slash + 1);
}

/* If the pod's labels are unknown, no label requirement matches, not even a negative one. */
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
	if (t->name && !pod_has_name(p, t->name))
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
		return not_found(s, "running pod", t->name, s->n_pods, pod_of, err);
	for (size_t i = 0; i < s->n_pods; i++) {
		const char *ns = s->pods[i].ns;

		if (!t->pod_namespace || (ns && strcmp(ns, t->pod_namespace) == 0))
			unlabelled += !s->pods[i].labels_known;
	}
	if ((t->n_labels || t->n_expressions) && unlabelled)
		return err__set(
			err, -ENOENT,
			"no pod here is known to have these labels; the labels of %zu are not stored on this node: select them by name, or run with access to the API server",
			unlabelled);
	return err__set(err, -ENOENT, "no such pod runs here%s",
			t->n_namespaces || t->n_pods ? " (podman's are in namespace default)" : "");
}

/* By default, the kubelet names a node after its host name in lower case. */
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

/* Flag each pod that has a process; with @host, only one in the host's network namespace. */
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

/* Matches its name, or 12 or more digits of its ID, since `db` may be a prefix of another ID. */
static bool is_container(const struct discover_container *c, const char *name)
{
	size_t n = strlen(name);

	return (c->name && !strcmp(c->name, name)) || (n >= 12 && !strncmp(c->id, name, n));
}

/* Restricts the pods' processes to the container or the process name that @t specifies. */
static int restrict_to_container_or_comm(const struct snapshot *s, const struct selector_query *t,
					 struct match_flags *c, struct error *err)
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
	return t->comm ? not_found(s, "process of these pods called", t->comm, s->n_processes,
				   comm_of, err)
		       : not_found(s, "running container of these pods", t->container,
				   s->n_containers, container_name, err);
}

static int match_pods(const struct snapshot *s, const struct selector_query *t,
		      struct match_flags *c, struct error *err)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));
	_cleanup_free_ bool *pod = xcalloc(s->n_pods + 1, sizeof(*pod));
	char node[65]; /* __NEW_UTS_LEN */

	if (t->node && !is_this_node(s, t->node, node))
		return err__set(err, -ENOENT, "this host is node `%s`, not `%s`", node, t->node);
	flag_pods(s, t, c->only, pod);
	for (size_t i = 0; i < s->n_cgroups; i++)
		cgroup[i] = s->cgroups[i].pod != DISCOVER_NONE && pod[s->cgroups[i].pod];
	if (!flag_cgroup_members(s, cgroup, c))
		return no_pod(s, t, err);
	return selector_query__is_partial(t) ? restrict_to_container_or_comm(s, t, c, err) : 0;
}

/* ---- picking a subset of the pods ---- */

struct ranked_pod {
	uint64_t rank;
	char *path;
};

static int by_rank(const void *a, const void *b)
{
	const struct ranked_pod *x = a, *y = b;

	return COMPARE_1(rank) ?: strcmp(x->path, y->path);
}

static void pick_lowest(struct ranked_pod *v, size_t n, size_t count, struct pod_subset *ret)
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
	_cleanup_free_ struct ranked_pod *v = xcalloc(s->n_pods + 1, sizeof(*v));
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
	pick_lowest(v, n, pod_pick__count(&t->pick, n, seed, salt), ret);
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
				"pod `%s/%s` uses the host network (hostNetwork), so a fault on it may affect the host; allow that with --allow-host, which selects only the pod's own sockets",
				namespace_of(&s->pods[i]), pod_of(s, i));
	}
	return 0;
}

/* ---- one selector ---- */

static void match_flags__reset(struct match_flags *c)
{
	free(c->process);
	free(c->netns);
	*c = (struct match_flags){0};
}

static void match_flags__init(const struct snapshot *s, struct match_flags *c)
{
	c->process = xcalloc(s->n_processes + 1, sizeof(bool));
	c->netns = xcalloc(s->n_netns + 1, sizeof(bool));
}

static int match_selector(const struct snapshot *s, const struct selector_query *t,
			  struct match_flags *c, struct error *err)
{
	static match_fn *const by_kind[] = {
		[SELECTOR_PROCESS] = match_processes, [SELECTOR_CGROUP] = match_cgroup,
		[SELECTOR_UNIT] = match_unit,	      [SELECTOR_CONTAINER] = match_container,
		[SELECTOR_PODS] = match_pods,	      [SELECTOR_NETNS] = match_netns,
		[SELECTOR_CIDR] = match_cidr,	      [SELECTOR_INTERFACE] = match_interface,
	};

	return by_kind[t->kind](s, t, c, err);
}

/* ---- the result ---- */

/* Remove what the excludes match. It is not an error if they match nothing. */
static int exclude(const struct snapshot *s, const struct selector_query *t, struct match_flags *c,
		   struct error *err)
{
	for (size_t k = 0; k < t->n_excludes; k++) {
		_cleanup_(match_flags__reset) struct match_flags out = {0};
		int r;

		match_flags__init(s, &out);
		r = match_selector(s, &t->excludes[k], &out, err);
		if (r == -ENOENT || r == -ESRCH)
			continue;
		if (r)
			return r;
		for (size_t i = 0; i < s->n_processes; i++)
			c->process[i] &= !out.process[i];
		for (size_t i = 0; i < s->n_netns; i++)
			c->netns[i] &= !out.netns[i];
	}
	return 0;
}

/*
 * chaos must never be its own target. This removes its process, and its descendants that run the
 * same program. Other programs that it has started, such as the servers of a lab, may match.
 */
static size_t exclude_self(const struct snapshot *s, struct match_flags *c)
{
	_cleanup_free_ bool *own = xcalloc(s->n_processes + 1, sizeof(*own));
	const struct discover_process *self = snapshot__process(s, s->self);
	size_t n = 0;

	if (!self)
		return 0;
	own[self - s->processes] = true;
	flag_descendants(s, own);
	for (size_t i = 0; i < s->n_processes; i++) {
		own[i] = own[i] && strcmp(s->processes[i].exe, self->exe) == 0;
		n += own[i] && c->process[i];
		c->process[i] &= !own[i];
	}
	return n;
}

/* The indices of the flags that are set. */
static uint32_t *indices(const bool *flags, size_t n, size_t *ret_n)
{
	uint32_t *v = NULL;

	*ret_n = 0;
	for (uint32_t i = 0; i < n; i++)
		if (flags[i])
			*ARRAY_ADD(v, *ret_n) = i;
	return v;
}

/* Returns true if the matching processes share no v2 cgroup with any other process. */
static bool cgroups_are_exact(const struct snapshot *s, const bool *process)
{
	_cleanup_(intern__reset) struct intern inside = {0};
	bool exact = true;

	for (size_t i = 0; i < s->n_processes; i++) {
		uint32_t k = s->processes[i].cgroup;
		uint64_t id = k == DISCOVER_NONE ? 0 : s->cgroups[k].id;

		if (!process[i])
			continue;
		exact &= id != 0;
		intern__put(&inside, &id, sizeof(id));
	}
	for (size_t i = 0; i < s->n_processes && exact; i++) {
		uint32_t k = s->processes[i].cgroup;

		if (!process[i] && k != DISCOVER_NONE)
			exact = intern__find(&inside, &s->cgroups[k].id, sizeof(uint64_t)) ==
				HASH_NONE;
	}
	return exact;
}

static void collect(const struct snapshot *s, struct match_flags *c, struct discover_match *m)
{
	_cleanup_free_ bool *cgroup = xcalloc(s->n_cgroups + 1, sizeof(*cgroup));

	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];

		if (c->process[i] && p->netns != DISCOVER_NONE)
			c->netns[p->netns] = true;
		if (c->process[i] && p->cgroup != DISCOVER_NONE)
			cgroup[p->cgroup] = true;
	}
	m->processes = indices(c->process, s->n_processes, &m->n_processes);
	m->netns = indices(c->netns, s->n_netns, &m->n_netns);
	m->cgroups = indices(cgroup, s->n_cgroups, &m->n_cgroups);
	m->cgroups_exact = cgroups_are_exact(s, c->process);
}

int discover__match(const struct snapshot *s, const struct selector_query *t,
		    struct discover_match *ret, struct error *err)
{
	return discover__match_subset(s, t, NULL, ret, err);
}

int discover__match_subset(const struct snapshot *s, const struct selector_query *t,
			   const struct pod_subset *only, struct discover_match *ret,
			   struct error *err)
{
	_cleanup_(match_flags__reset) struct match_flags c = {0};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	int r;

	match_flags__init(s, &c);
	c.only = only;
	r = match_selector(s, t, &c, err);
	if (r)
		return r;
	r = exclude(s, t, &c, err);
	if (r)
		return r;
	m.n_self = exclude_self(s, &c);
	collect(s, &c, &m);
	if (!m.n_processes && !m.n_netns)
		return m.n_self ? err__set(err, -EINVAL,
					   "the selector matches chaos itself and nothing else")
				: err__set(err, -ENOENT,
					   "the excludes remove everything that matches");
	*ret = m;
	m = (struct discover_match){0};
	return 0;
}

void discover_match__reset(struct discover_match *m)
{
	free(m->processes);
	free(m->netns);
	free(m->cgroups);
	*m = (struct discover_match){0};
}

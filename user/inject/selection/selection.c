// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/selection.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/os/netlink.h"
#include "lib/os/netns.h"
#include "lib/os/rtnl.h"
#include "inject/selection/hosts.h"
#include "inject/selection/members_file.h"
#include "inject/selection/prefix.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>

/* What a selector matches at one point in time: a member without its names. */
struct selector_match {
	struct dp_member m;
	struct discover_match match;
};

/*
 * How a namespace belonged to the member at the last match: not at all, as a whole, or through
 * sockets.
 */
enum netns_coverage { COVERAGE_NONE, COVERAGE_WHOLE, COVERAGE_SOCKETS };

/* Returns true if the members file determines which pods @x matches. */
static bool is_in_members_file(const struct selection *sel, const struct selection_member *x)
{
	return selection__lists_pods(sel) && x->selector->kind == SELECTOR_PODS;
}

static bool is_lab_node(const struct selection *sel, const char *name)
{
	for (size_t i = 0; i < sel->e->n_nodes; i++)
		if (!strcmp(sel->e->nodes[i].name, name))
			return true;
	return false;
}

/* Frees everything except the names. */
static void clear_member(struct dp_member *m)
{
	free(m->instances);
	free(m->processes);
	free(m->cgroups);
	free(m->prefixes);
	*m = (struct dp_member){.name = m->name, .ifname = m->ifname};
}

/* Returns true if matching @s requires a snapshot of the host's processes. */
static bool selector_needs_snapshot(const struct selector *s)
{
	switch (s->kind) {
	case SELECTOR_PROCESS:
	case SELECTOR_CGROUP:
	case SELECTOR_UNIT:
	case SELECTOR_CONTAINER:
	case SELECTOR_PODS:
		return true;
	case SELECTOR_NETNS:
		return s->query->n_excludes;
	default:
		return false;
	}
}

/* ---- namespaces, with one descriptor for each ---- */

/*
 * Opens the namespace through its mount point, or else through one of its processes, any of which
 * may have exited.
 */
static int open_netns(const struct snapshot *s, uint32_t netns)
{
	const struct discover_netns *n = &s->netns[netns];
	char path[64];

	for (size_t i = 0; i <= s->n_processes; i++) {
		_cleanup_close_ int fd = -1;
		struct netns_id id;

		if (i == 0 && !n->path)
			continue;
		if (i && s->processes[i - 1].netns != netns)
			continue;
		if (i)
			snprintf(path, sizeof(path), "/proc/%d/ns/net", s->processes[i - 1].pid);
		fd = open(i ? path : n->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
		if (fd >= 0 && netns__id(fd, &id) == 0 && netns_id__equal(&id, &n->id))
			return TAKE_FD(fd);
	}
	return -ENOENT;
}

static int find_fd(const struct selection *sel, const struct netns_id *id)
{
	for (size_t i = 0; i < sel->n_netns; i++)
		if (netns_id__equal(&sel->netns[i].id, id))
			return sel->netns[i].fd;
	return -1;
}

static int add_netns(struct selection *sel, int fd, const struct netns_id *id)
{
	*ARRAY_ADD(sel->netns, sel->n_netns) = (struct selection_netns){*id, fd};
	return fd;
}

/*
 * Takes ownership of @fd, and closes it if its namespace is open already. Returns the descriptor of
 * the namespace.
 */
static int adopt_netns_fd(struct selection *sel, int fd)
{
	struct netns_id id;
	int r, open_fd;

	r = netns__id(fd, &id);
	if (r) {
		safe_close(fd);
		return r;
	}
	open_fd = find_fd(sel, &id);
	if (open_fd < 0)
		return add_netns(sel, fd, &id);
	safe_close(fd);
	return open_fd;
}

/* Returns -ENOENT if the namespace has been destroyed since the snapshot. */
static int get_netns_fd(struct selection *sel, const struct snapshot *s, uint32_t netns)
{
	int fd = find_fd(sel, &s->netns[netns].id);

	if (fd >= 0)
		return fd;
	fd = sel->open_netns(s, netns);
	return fd < 0 ? fd : add_netns(sel, fd, &s->netns[netns].id);
}

bool selection__lacks_pods(const struct selection *sel)
{
	for (size_t i = 0; i < sel->n_pods; i++)
		if (kill(sel->pods[i], 0) < 0 && errno == ESRCH)
			return true;
	return sel->n_missing;
}

void selection__close_unused(struct selection *sel)
{
	size_t n = 0;

	for (size_t i = 0; i < sel->n_netns; i++) {
		bool used = false;

		for (size_t k = 0; k < sel->dp->n_members && !used; k++)
			for (size_t p = 0; p < sel->dp->members[k].n_instances && !used; p++)
				used = sel->dp->members[k].instances[p].netns_fd ==
				       sel->netns[i].fd;
		if (used)
			sel->netns[n++] = sel->netns[i];
		else
			safe_close(sel->netns[i].fd);
	}
	sel->n_netns = n;
}

/* ---- from matching processes to namespaces and sockets ---- */

bool selection__needs_links(const struct selector_query *t)
{
	bool needs = t->kind == SELECTOR_INTERFACE || t->kind == SELECTOR_CIDR;

	for (size_t i = 0; i < t->n_excludes; i++)
		needs |= selection__needs_links(&t->excludes[i]);
	return needs;
}

const struct discover_container *process__container(const struct snapshot *s,
						    const struct discover_process *p)
{
	const struct discover_cgroup *c = DISCOVER_AT(s->cgroups, p->cgroup);

	return c ? DISCOVER_AT(s->containers, c->container) : NULL;
}

/* Returns true if @p is in the infrastructure (pause) container of a pod. */
static bool is_infra_process(const struct snapshot *s, const struct discover_process *p)
{
	const struct discover_container *c = process__container(s, p);

	return c && c->infra;
}

bool process__is_ancestor(const struct snapshot *s, const struct discover_process *ancestor,
			  const struct discover_process *p)
{
	/* The bound ends the loop if /proc reports a cycle of parents. */
	for (size_t steps = 0; ancestor && p && steps <= s->n_processes; steps++) {
		if (p == ancestor)
			return true;
		p = p->ppid ? snapshot__process(s, p->ppid) : NULL;
	}
	return false;
}

/*
 * Returns true if @p has merely entered a namespace that belongs to the match, as with `ip netns
 * exec` or nsenter. The fault then applies to it, as to everything in that namespace. The namespace
 * of a container belongs to its containers, and those of a pod share it in whatever order they
 * start. Any other namespace belongs to the processes that were alone in it at first.
 */
static bool has_entered(const struct snapshot *s, const struct selector_query *t,
			const struct discover_process *p, enum netns_coverage before)
{
	bool in_container = process__container(s, p);

	if (t->n_excludes || before == COVERAGE_SOCKETS)
		return false;
	if (t->kind == SELECTOR_CONTAINER || t->kind == SELECTOR_PODS)
		return !in_container;
	return before == COVERAGE_WHOLE && !in_container;
}

/* Returns for each namespace of @s whether it has a process that does not belong to the match. */
static bool *shared_netns(const struct snapshot *s, const struct selector_query *t,
			  const struct discover_match *m, const enum netns_coverage *before)
{
	_cleanup_free_ bool *in = xcalloc(s->n_processes + 1, sizeof(*in));
	_cleanup_free_ bool *candidate = xcalloc(s->n_netns + 1, sizeof(*candidate));
	const struct discover_process *self = snapshot__process(s, s->self);
	bool *shared = xcalloc(s->n_netns + 1, sizeof(*shared));

	for (size_t i = 0; i < m->n_processes; i++)
		in[m->processes[i]] = true;
	for (size_t i = 0; i < m->n_netns; i++)
		candidate[m->netns[i]] = true;
	for (size_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i];

		/* The probes of chaos do not make a namespace shared. */
		if (in[i] || p->netns == DISCOVER_NONE || !candidate[p->netns] ||
		    shared[p->netns] || p->kernel || is_infra_process(s, p) ||
		    process__is_ancestor(s, self, p) ||
		    has_entered(s, t, p, before ? before[p->netns] : COVERAGE_NONE))
			continue;
		shared[p->netns] = true;
	}
	return shared;
}

/* Returns true if @kind selects processes by their cgroup rather than individually. */
static bool selects_by_cgroup(enum selector_kind kind)
{
	return kind == SELECTOR_CGROUP || kind == SELECTOR_UNIT || kind == SELECTOR_CONTAINER ||
	       kind == SELECTOR_PODS;
}

static bool is_whole(const struct discover_netns *ns, const struct selector_query *t, bool shared,
		     bool allow_host)
{
	if (t->kind == SELECTOR_PROCESS || selector_query__is_partial(t))
		return false;
	if (t->kind == SELECTOR_NETNS && !t->n_excludes)
		return true;
	return !shared && (selects_by_cgroup(t->kind) ? !ns->host : true) &&
	       (!ns->self || allow_host);
}

ORDER_VALUES(by_id, uint64_t);
ORDER_BY(by_pid, struct dp_process, pid);

static void add_cgroups(const struct snapshot *s, const struct discover_match *m,
			struct dp_member *ret)
{
	size_t n = 0;

	for (size_t i = 0; i < m->n_cgroups; i++)
		if (s->cgroups[m->cgroups[i]].id)
			*ARRAY_ADD(ret->cgroups, ret->n_cgroups) = s->cgroups[m->cgroups[i]].id;
	if (ret->n_cgroups)
		qsort(ret->cgroups, ret->n_cgroups, sizeof(*ret->cgroups), by_id);
	/* Several pairs of v1 and v2 paths may refer to the same v2 cgroup. */
	for (size_t i = 0; i < ret->n_cgroups; i++)
		if (!n || ret->cgroups[n - 1] != ret->cgroups[i])
			ret->cgroups[n++] = ret->cgroups[i];
	ret->n_cgroups = n;
}

/*
 * Adds the processes in the namespaces that are selected @by_socket, and marks those namespaces in
 * @ret_has_process.
 */
static void add_processes(const struct snapshot *s, const struct selector_query *t,
			  const struct discover_match *m, const bool *by_socket,
			  bool *ret_has_process, struct dp_member *ret)
{
	for (size_t i = 0; i < m->n_processes; i++) {
		const struct discover_process *p = &s->processes[m->processes[i]];

		if (p->kernel || p->netns == DISCOVER_NONE || !by_socket[p->netns])
			continue;
		ret_has_process[p->netns] = true;
		*ARRAY_ADD(ret->processes, ret->n_processes) = (struct dp_process){
			.pid = p->pid,
			.inherit = t->kind != SELECTOR_PROCESS || !t->pid || t->tree};
	}
	if (ret->n_processes)
		qsort(ret->processes, ret->n_processes, sizeof(*ret->processes), by_pid);
}

/*
 * Adds the namespaces and sockets of @m, which @t has matched in @s, to @ret. @before has an
 * element for each namespace of @s, and is NULL for the first match. @label names the instance, and
 * may be NULL.
 *
 * Returns the number of namespaces, including any that were destroyed since the snapshot. Returns
 * -EPERM if the whole namespace of chaos is selected without @allow_host.
 */
static int add_match(struct selection *sel, const struct snapshot *s,
		     const struct selector_query *t, const struct discover_match *m,
		     const enum netns_coverage *before, bool allow_host, const char *label,
		     struct dp_member *ret)
{
	_cleanup_free_ bool *shared = shared_netns(s, t, m, before);
	_cleanup_free_ bool *by_socket = xcalloc(s->n_netns + 1, sizeof(*by_socket));
	_cleanup_free_ bool *has_process = xcalloc(s->n_netns + 1, sizeof(*has_process));
	bool sockets = false;
	int n = 0;

	for (size_t i = 0; i < m->n_netns; i++) {
		uint32_t k = m->netns[i];

		/*
		 * Other processes that have left the namespace may come back, and the fault must
		 * not apply to them then.
		 */
		by_socket[k] = !is_whole(&s->netns[k], t, shared[k], allow_host) ||
			       (before && before[k] == COVERAGE_SOCKETS);
		if (!by_socket[k] && s->netns[k].self && !allow_host)
			return -EPERM;
	}
	add_processes(s, t, m, by_socket, has_process, ret);
	for (size_t i = 0; i < m->n_netns; i++) {
		uint32_t k = m->netns[i];
		int fd;

		if (by_socket[k] && !has_process[k])
			continue;
		n++;
		sockets |= by_socket[k];
		fd = get_netns_fd(sel, s, k);
		if (fd >= 0)
			*ARRAY_ADD(ret->instances, ret->n_instances) = (struct dp_instance){
				.netns_fd = fd, .by_socket = by_socket[k], .label = label};
		else if (fd != -ENOENT) /* it was destroyed after the snapshot */
			return fd;
	}
	/*
	 * All processes of these cgroups match, and so will later ones, so the cgroup IDs are
	 * sufficient.
	 */
	if (sockets && selects_by_cgroup(t->kind) && !t->comm && !t->n_excludes && m->cgroups_exact)
		add_cgroups(s, m, ret);
	return n;
}

bool selection__only_ancestors(const struct snapshot *s, const struct discover_match *m)
{
	const struct discover_process *self = snapshot__process(s, s->self);

	for (size_t i = 0; i < m->n_processes; i++)
		if (!process__is_ancestor(s, &s->processes[m->processes[i]], self))
			return false;
	return m->n_processes;
}

/* ---- addresses ---- */

static int find_cidr(const struct selector *s, struct dp_member *m, struct error *err)
{
	_cleanup_(prefixes__reset) struct prefixes left = {0};
	const struct selector_query *t = s->query;

	prefixes__add(&left, prefix__make(t->family, t->addr, t->prefixlen));
	for (size_t i = 0; i < t->n_excludes; i++) {
		const struct selector_query *x = &t->excludes[i];

		if (x->kind != SELECTOR_CIDR)
			return err__set(err, -EINVAL,
					"`not`: only addresses can be excluded from addresses");
		prefixes__subtract(&left, prefix__make(x->family, x->addr, x->prefixlen));
	}
	if (!left.n)
		return err__set(err, -ENOENT, "`not` leaves nothing of `%s`", s->value);
	m->prefixes = TAKE_PTR(left.v);
	m->n_prefixes = left.n;
	return 0;
}

static int find_host(struct selection *sel, const struct selection_member *x, struct dp_member *m,
		     struct error *err)
{
	_cleanup_free_ struct chaos_addr *v = NULL;
	size_t n = 0;
	int r = hosts__get(sel->hosts, (size_t)x->host, &v, &n, err);

	if (r)
		return r;
	for (size_t i = 0; i < n; i++)
		*ARRAY_ADD(m->prefixes, m->n_prefixes) =
			(struct dp_prefix){.addr = v[i], .len = 128};
	return 0;
}

/* ---- namespaces by name ---- */

static bool has_device(int fd, const char *ifname, int *ret_error)
{
	struct netns_scan scan = {0};
	bool found = false;

	*ret_error = netns__scan(fd, &scan);
	for (size_t i = 0; i < scan.n_links && !found; i++)
		found = !strcmp(scan.links[i].name, ifname);
	netns_scan__reset(&scan);
	return found;
}

/* Runs only at the start; later the device may disappear and come back. */
static int check_named(const struct selection *sel, const struct selector *s, const char *ns,
		       int fd, struct error *err)
{
	_cleanup_close_ int self = netns__open_self();
	const char *shown = ns ? ns : "this namespace";
	bool found;
	int r;

	if (s->kind == SELECTOR_NETNS && !sel->e->allow_host && !s->whole_machine &&
	    netns__same(fd, self))
		return err__set(
			err, -EINVAL,
			"`%s` is the namespace that chaos itself runs in: a fault on it may cut you off; name an interface, or allow it with `allowHost: true` or --allow-host",
			shown);
	if (s->kind != SELECTOR_INTERFACE)
		return 0;
	found = has_device(fd, s->value, &r);
	if (r)
		return err__set(err, r, "cannot list the devices of `%s`: %s%s", shown,
				strerror(-r),
				r == -EPERM ? " (entering it needs CAP_SYS_ADMIN)" : "");
	if (!found)
		return err__set(err, -EINVAL, "no interface `%s` in %s", s->value, shown);
	return 0;
}

/* Finds a whole namespace, or a device in one. */
static int find_named(struct selection *sel, const struct selector *s, bool initial,
		      struct dp_member *m, struct error *err)
{
	const char *ns = s->kind == SELECTOR_INTERFACE ? s->netns : s->value;
	int fd, r;

	if (ns && is_lab_node(sel, ns)) {
		if (!sel->lab) /* `chaos check` does not create the lab */
			return 0;
		fd = fcntl(lab__netns(sel->lab, ns), F_DUPFD_CLOEXEC, 3);
	} else {
		fd = ns ? netns__open(ns, err) : netns__open_self();
	}
	if (fd < 0)
		return fd;
	fd = adopt_netns_fd(sel, fd);
	if (fd < 0)
		return fd;
	r = initial ? check_named(sel, s, ns, fd, err) : 0;
	if (r)
		return r;
	ARRAY_ADD(m->instances, m->n_instances)->netns_fd = fd;
	return 0;
}

/* ---- processes, cgroups and containers ---- */

static int explain_empty_match(const struct snapshot *s, const struct discover_match *m,
			       struct error *err)
{
	for (size_t i = 0; i < m->n_processes; i++)
		if (!s->processes[m->processes[i]].kernel)
			return err__set(
				err, -EINVAL,
				"no permission to read the network namespaces of what it matches");
	return err__set(err, -EINVAL,
			"it matches kernel threads only, which have no sockets of their own");
}

/*
 * A device carries the packets of all sockets in its namespace, so it cannot be combined with a
 * subset of them.
 */
static int check_device(const struct selector *sr, const struct dp_member *m, struct error *err)
{
	for (size_t i = 0; i < m->n_instances && sr->query->device; i++)
		if (m->instances[i].by_socket)
			return err__set(
				err, -EINVAL,
				"`%s`: it shares its network with others, whose packets pass device `%s` as well",
				sr->value, sr->query->device);
	return 0;
}

/* Returns for each namespace of @s how it has belonged to the member so far. */
static enum netns_coverage *previous_coverage(const struct selection *sel,
					      const struct selection_member *x,
					      const struct snapshot *s)
{
	const struct dp_member *m = &sel->dp->members[x->member];
	enum netns_coverage *v = xcalloc(s->n_netns + 1, sizeof(*v));

	for (size_t i = 0; i < m->n_instances; i++)
		for (size_t k = 0; k < sel->n_netns; k++) {
			if (sel->netns[k].fd != m->instances[i].netns_fd)
				continue;
			for (size_t n = 0; n < s->n_netns; n++)
				if (netns_id__equal(&s->netns[n].id, &sel->netns[k].id))
					v[n] = m->instances[i].by_socket ? COVERAGE_SOCKETS
									 : COVERAGE_WHOLE;
		}
	return v;
}

static int find_target(struct selection *sel, const struct selection_member *x,
		       const struct snapshot *s, bool initial, struct selector_match *ret,
		       struct error *err)
{
	_cleanup_free_ enum netns_coverage *before = previous_coverage(sel, x, s);
	const struct selector *sr = x->selector;
	struct selector_query t = *sr->query;
	int r;

	t.no_host_network &= !sel->e->allow_host;
	r = discover__match_subset(s, &t, x->picked ? &x->only : NULL, &ret->match, err);
	if (r)
		return r;
	if (initial && !sel->e->allow_host && t.kind != SELECTOR_NETNS &&
	    selection__only_ancestors(s, &ret->match))
		return err__set(
			err, -EINVAL,
			"`%s` matches only processes that started chaos%s: a fault on it may cut you off; allow it with `allowHost: true` or --allow-host",
			sr->value, ret->match.n_self ? ", and chaos itself" : "");
	r = add_match(sel, s, &t, &ret->match, before, sel->e->allow_host, NULL, &ret->m);
	if (r == -EPERM)
		return err__set(err, -EINVAL, "`%s` is the namespace that chaos itself runs in",
				sr->value);
	if (r < 0)
		return r;
	return initial && !r ? explain_empty_match(s, &ret->match, err)
			     : check_device(sr, &ret->m, err);
}

/* ---- pods of the members file: local ones by namespace, remote ones by address ---- */

/*
 * Returns for each pod of the snapshot a process in its network namespace, or DISCOVER_NONE. It
 * prefers the infrastructure container, then the oldest process, because containers may create
 * nested namespaces of their own.
 */
static uint32_t *pod_processes(const struct snapshot *s)
{
	uint32_t *v = xmalloc((s->n_pods + 1) * sizeof(*v));

	for (size_t i = 0; i < s->n_pods; i++)
		v[i] = DISCOVER_NONE;
	for (uint32_t i = 0; i < s->n_processes; i++) {
		const struct discover_process *p = &s->processes[i], *best;
		bool infra;
		uint32_t pod =
			p->cgroup == DISCOVER_NONE ? DISCOVER_NONE : s->cgroups[p->cgroup].pod;

		if (pod == DISCOVER_NONE || p->netns == DISCOVER_NONE || p->kernel)
			continue;
		best = v[pod] == DISCOVER_NONE ? NULL : &s->processes[v[pod]];
		infra = is_infra_process(s, p);
		if (!best || (infra != is_infra_process(s, best) ? infra : p->start < best->start))
			v[pod] = i;
	}
	return v;
}

static const struct discover_process *find_pod(const struct snapshot *s, const uint32_t *processes,
					       const char *uid)
{
	for (size_t i = 0; i < s->n_pods; i++)
		if (processes[i] != DISCOVER_NONE && !strcmp(s->pods[i].uid, uid))
			return &s->processes[processes[i]];
	return NULL;
}

static int add_pod(struct selection *sel, const struct snapshot *s, const struct member_pod *pod,
		   const struct discover_process *p, struct dp_member *m)
{
	const struct discover_netns *ns = &s->netns[p->netns];
	int fd;

	/* A hostNetwork pod uses the host's network, which a fault on the pod must not disrupt. */
	if (ns->host || ns->self)
		return 0;
	fd = get_netns_fd(sel, s, p->netns);
	if (fd < 0)
		return fd == -ENOENT ? 0 : fd; /* it may have been destroyed after the snapshot */
	*ARRAY_ADD(m->instances, m->n_instances) =
		(struct dp_instance){.netns_fd = fd, .label = pod->instance};
	return 0;
}

/*
 * Adds only one container of the pod, or only the processes of one name. There may be none at the
 * moment.
 */
static int add_partial_pod(struct selection *sel, const struct snapshot *s,
			   const struct selector_query *t, const struct member_pod *pod,
			   struct dp_member *m)
{
	_cleanup_(discover_match__reset) struct discover_match match = {0};
	const char *id = t->container
				 ? json_string_value(json_object_get(pod->containers, t->container))
				 : NULL;
	const struct selector_query part = {.kind = SELECTOR_PODS,
					    .name = (char *)pod->uid,
					    .container = (char *)id,
					    .comm = t->comm,
					    .no_host_network = true};
	struct error err = {0};
	int r;

	if (t->container && !id)
		return 0;
	if (discover__match(s, &part, &match, &err))
		return 0;
	r = add_match(sel, s, &part, &match, NULL, false, pod->instance, m);
	return r < 0 ? r : 0;
}

static void add_addresses(const struct member_pod *pod, struct dp_member *m)
{
	for (size_t i = 0; i < pod->n_ips; i++)
		*ARRAY_ADD(m->prefixes, m->n_prefixes) = (struct dp_prefix){
			.addr = pod->ips[i], .len = 128, .remote = true, .label = pod->instance};
}

static int find_pods(struct selection *sel, const struct selection_member *x,
		     const struct snapshot *s, struct dp_member *ret, struct error *err)
{
	_cleanup_free_ uint32_t *processes = pod_processes(s);
	const struct selector_query *t = x->selector->query;
	const bool part = selector_query__is_partial(t);
	const struct member_pod *v;
	size_t n;
	int r = 0;

	v = members_file__pods(sel->members, x->endpoint, x->index, &n);
	for (size_t i = 0; i < n; i++) {
		const struct discover_process *p =
			v[i].here ? find_pod(s, processes, v[i].uid) : NULL;

		sel->n_missing += v[i].here && !p;
		if (p)
			*ARRAY_ADD(sel->pods, sel->n_pods) = p->pid;
		/* Only the pod's own node can identify the packets of a single container. */
		if (p)
			r = part ? add_partial_pod(sel, s, t, &v[i], ret)
				 : add_pod(sel, s, &v[i], p, ret);
		else if (!v[i].here && !part)
			add_addresses(&v[i], ret);
		if (r)
			return err__set(err, r,
					"cannot open the network namespace of pod `%s/%s`: %s",
					v[i].ns, v[i].name, strerror(-r));
	}
	if (ret->n_prefixes)
		qsort(ret->prefixes, ret->n_prefixes, sizeof(*ret->prefixes), prefix__order);
	return 0;
}

/* ---- machines with `ssh` ---- */

/* An instance that has the name of its endpoint needs no label. */
static const char *label_of(const struct selection *sel, const struct member_pod *p)
{
	return strcmp(p->instance, sel->e->endpoints[p->endpoint].name) ? p->instance : NULL;
}

/* The same numbers may be those of a stranger's network here, which another router leads to. */
static bool is_routed_to(const struct member_pod *machine, const struct chaos_addr *addr)
{
	_cleanup_close_ int own_fd = netns__open_self();
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	const bool v4 = addr__is_v4(addr);
	struct chaos_addr next = *addr;

	if (rtnl__open(own_fd, &nl) ||
	    rtnl__next_hop(nl, v4 ? AF_INET : AF_INET6, &next.w[v4 ? 3 : 0]) < 0)
		return false;
	for (size_t i = 0; i < machine->n_ips; i++)
		if (addr__equal(&machine->ips[i], &next))
			return true;
	/* This machine has no address in the subnet, so a route without a gateway is a tunnel. */
	return addr__equal(addr, &next);
}

static void add_container_subnets(const struct selection *sel, const struct member_pod *p,
				  struct dp_member *m)
{
	const json_t *subnet;
	size_t i;

	json_array_foreach(p->subnets, i, subnet) {
		const int64_t len = json__integer(subnet, "length", 0);
		struct chaos_addr addr;
		struct dp_prefix x;

		if (len <= 0 || len >= 128 ||
		    addr__parse(json__text(subnet, "address", ""), &addr) ||
		    !is_routed_to(p, &addr))
			continue;
		x = prefix__make(AF_INET6, (const uint8_t *)&addr, (unsigned int)len);
		x.containers = true;
		x.label = label_of(sel, p);
		*ARRAY_ADD(m->prefixes, m->n_prefixes) = x;
	}
}

/*
 * A selector of another machine is a set of addresses here. They are not marked as remote, because
 * the plan has only the edges that this machine applies.
 */
static int find_on_other_machine(const struct selection *sel, const struct selection_member *x,
				 struct dp_member *m)
{
	size_t n = 0;
	const struct member_pod *v =
		sel->members ? members_file__pods(sel->members, x->endpoint, x->index, &n) : NULL;

	for (size_t i = 0; i < n; i++) {
		for (size_t k = 0; k < v[i].n_ips; k++)
			*ARRAY_ADD(m->prefixes, m->n_prefixes) = (struct dp_prefix){
				.addr = v[i].ips[k], .len = 128, .label = label_of(sel, &v[i])};
		if (x->selector->whole_machine)
			add_container_subnets(sel, &v[i], m);
	}
	if (m->n_prefixes)
		qsort(m->prefixes, m->n_prefixes, sizeof(*m->prefixes), prefix__order);
	return 0;
}

/*
 * Gives the namespaces on this machine the names by which the others know them. A container that
 * is restarted has a new namespace, and keeps its name if it is the only one of its selector.
 */
static void label_instances(const struct selection *sel, const struct selection_member *x,
			    struct dp_member *m)
{
	size_t n = 0;
	const struct member_pod *v =
		sel->members ? members_file__pods(sel->members, x->endpoint, x->index, &n) : NULL;
	struct netns_id id;

	for (size_t i = 0; i < m->n_instances; i++)
		for (size_t k = 0; k < n && !netns__id(m->instances[i].netns_fd, &id); k++)
			if ((n == 1 && m->n_instances == 1) ||
			    strtoull(v[k].uid, NULL, 10) == id.ino)
				m->instances[i].label = label_of(sel, &v[k]);
}

/* ---- all kinds of selectors ---- */

static int find_by_kind(struct selection *sel, const struct selection_member *x,
			const struct snapshot *s, bool initial, struct selector_match *ret,
			struct error *err)
{
	const struct selector *sr = x->selector;

	if (!experiment__is_here(sel->e, sr))
		return find_on_other_machine(sel, x, &ret->m);
	if (sr->kind == SELECTOR_NODE) {
		if (sel->lab)
			ARRAY_ADD(ret->m.instances, ret->m.n_instances)->netns_fd =
				lab__netns(sel->lab, sr->value);
		return 0;
	}
	if (sr->kind == SELECTOR_CIDR)
		return find_cidr(sr, &ret->m, err);
	if (sr->kind == SELECTOR_HOST)
		return find_host(sel, x, &ret->m, err);
	if (is_in_members_file(sel, x))
		return find_pods(sel, x, s, &ret->m, err);
	if (selector_needs_snapshot(sr))
		return find_target(sel, x, s, initial, ret, err);
	return find_named(sel, sr, initial, &ret->m, err);
}

/* The `device:` of a container or pod selector must exist in one of their namespaces. */
static int check_target_device(const struct selector *sr, const struct dp_member *m,
			       struct error *err)
{
	const char *device = sr->query ? sr->query->device : NULL;
	int r = 0;

	if (!device || !m->n_instances)
		return 0;
	for (size_t i = 0; i < m->n_instances; i++)
		if (has_device(m->instances[i].netns_fd, device, &r) || r)
			return 0;
	return err__set(err, -EINVAL, "`%s`: none has a device `%s`", sr->value, device);
}

static int find_and_check(struct selection *sel, const struct selection_member *x,
			  const struct snapshot *s, bool initial, struct selector_match *ret,
			  struct error *err)
{
	int r = find_by_kind(sel, x, s, initial, ret, err);

	if (r)
		return r;
	ret->m.whole_machine = x->selector->whole_machine;
	if (sel->e->has_ssh)
		label_instances(sel, x, &ret->m);
	return initial ? check_target_device(x->selector, &ret->m, err) : 0;
}

/*
 * Returns true if @r means that nothing selectable was found. Other errors mean that the host could
 * not be examined.
 */
static bool is_empty(int r)
{
	return r == -ENOENT || r == -ESRCH || r == -EAGAIN || r == -EINVAL;
}

/*
 * Finds what @x matches in @s. In the @initial match, a selector that matches nothing is -EINVAL,
 * except for a DNS name that only other machines use; later its member is just empty and may fill
 * again. Other errors mean that the host could not be examined.
 */
static int match_selector(struct selection *sel, const struct selection_member *x,
			  const struct snapshot *s, bool initial, struct selector_match *ret,
			  struct error *err)
{
	const struct selector *sr = x->selector;
	int r = x->alias ? 0 : find_and_check(sel, x, s, initial, ret, err);

	if (!r)
		return 0;
	clear_member(&ret->m);
	discover_match__reset(&ret->match);
	if (!initial || (x->host >= 0 && !experiment__needs_address(sel->e, x->endpoint)))
		return is_empty(r) ? 0 : r;
	err__prefix(err, "%s:%d:%d", sel->e->file, sr->pos.line, sr->pos.col);
	/* A selector that matches nothing makes the experiment invalid. */
	return r == -ENOENT || r == -ESRCH || r == -EAGAIN ? -EINVAL : r;
}

/* ---- what has joined a member, and what has left it ---- */

struct change_reporter {
	member_change_fn *notify; /* or NULL */
	void *arg;
	size_t endpoint;
	bool any;
};

__attribute__((format(printf, 4, 5))) static void
report_change(struct change_reporter *t, bool joined, pid_t pid, const char *fmt, ...)
{
	struct member_change n = {.endpoint = t->endpoint, .joined = joined, .pid = pid};
	va_list ap;

	t->any = true;
	if (!t->notify)
		return;
	va_start(ap, fmt);
	vsnprintf(n.what, sizeof(n.what), fmt, ap);
	va_end(ap);
	t->notify(t->arg, &n);
}

ORDER_VALUES(by_index, uint32_t);

/* Returns true if process @pid of @s is in @m. */
static bool match_contains(const struct snapshot *s, const struct discover_match *m, pid_t pid)
{
	const struct discover_process *p = snapshot__process(s, pid);
	uint32_t at = p ? (uint32_t)(p - s->processes) : DISCOVER_NONE;

	return p && m->n_processes &&
	       bsearch(&at, m->processes, m->n_processes, sizeof(at), by_index);
}

/*
 * Both lists are sorted by pid, and a reused pid has a different start time. Processes are listed
 * only if the member shares its namespace with others, so a process that is no longer listed but
 * still matches has not left.
 */
static void compare_processes(const struct selection *sel, const struct selection_member *x,
			      const struct snapshot *s, const struct selector_match *fresh,
			      struct change_reporter *t)
{
	const struct dp_member *old = &sel->dp->members[x->member], *now = &fresh->m;
	size_t i = 0, k = 0;

	while (i < old->n_processes || k < now->n_processes) {
		pid_t a = i < old->n_processes ? old->processes[i].pid : 0;
		pid_t b = k < now->n_processes ? now->processes[k].pid : 0;
		bool advance_a = a && (!b || a <= b), advance_b = b && (!a || b <= a);
		const struct discover_process *p = snapshot__process(&sel->snapshot, a);
		const struct discover_process *q = snapshot__process(s, b);

		i += advance_a;
		k += advance_b;
		if (a == b && (p ? p->start : 0) == (q ? q->start : 0))
			continue;
		t->any = true;
		if (advance_a && (a == b || !match_contains(s, &fresh->match, a)))
			report_change(t, false, a, "%s", p ? p->comm : "?");
		if (advance_b && (a == b || !match_contains(&sel->snapshot, &x->match, b)))
			report_change(t, true, b, "%s", q ? q->comm : "?");
	}
}

static bool has_instance(const struct dp_member *m, const struct dp_instance *p)
{
	for (size_t i = 0; i < m->n_instances; i++)
		if (m->instances[i].netns_fd == p->netns_fd && m->instances[i].label == p->label &&
		    m->instances[i].by_socket == p->by_socket)
			return true;
	return false;
}

/*
 * Reports the namespaces that are in @a but not in @b. Where @a covers only sockets, its processes
 * are reported instead.
 */
static void compare_instances(const struct selection *sel, const struct dp_member *a,
			      const struct dp_member *b, bool joined, struct change_reporter *t)
{
	for (size_t i = 0; i < a->n_instances; i++) {
		const struct dp_instance *p = &a->instances[i];

		if (has_instance(b, p))
			continue;
		t->any = true;
		if (p->label)
			report_change(t, joined, 0, "%s", p->label);
		for (size_t k = 0; k < sel->n_netns && !p->by_socket && !p->label; k++)
			if (sel->netns[k].fd == p->netns_fd)
				report_change(t, joined, 0, "all of network namespace %lu",
					      (unsigned long)sel->netns[k].id.ino);
	}
}

/* Reports the addresses that are in @a but not in @b. Both are sorted by prefix__order(). */
static void compare_addresses(const struct dp_member *a, const struct dp_member *b, bool joined,
			      struct change_reporter *t)
{
	size_t k = 0;

	for (size_t i = 0; i < a->n_prefixes; i++) {
		const struct dp_prefix *p = &a->prefixes[i];
		char ip[INET6_ADDRSTRLEN];
		int order = -1;

		while (k < b->n_prefixes && (order = prefix__order(&b->prefixes[k], p)) < 0)
			k++;
		if (k < b->n_prefixes && order == 0)
			continue;
		addr__format(&p->addr, ip, sizeof(ip));
		if (p->label)
			report_change(t, joined, 0, "%.70s at %s", p->label, ip);
		else
			report_change(t, joined, 0, "%s", ip);
	}
}

/*
 * Reports how @fresh, found in @s, differs from the member of @x. Returns false if they are equal.
 */
static bool compare_member(const struct selection *sel, const struct selection_member *x,
			   const struct snapshot *s, const struct selector_match *fresh,
			   member_change_fn *notify, void *arg)
{
	const struct dp_member *old = &sel->dp->members[x->member], *now = &fresh->m;
	struct change_reporter t = {.notify = notify, .arg = arg, .endpoint = x->endpoint};

	if (x->alias)
		return false;
	compare_processes(sel, x, s, fresh, &t);
	for (int joined = 0; joined < 2; joined++) {
		const struct dp_member *a = joined ? now : old, *b = joined ? old : now;

		compare_instances(sel, a, b, joined, &t);
		/* The networks of a `cidr:` selector never change. */
		if (x->selector->kind != SELECTOR_CIDR)
			compare_addresses(a, b, joined, &t);
	}
	return t.any || old->n_cgroups != now->n_cgroups ||
	       (old->n_cgroups &&
		memcmp(old->cgroups, now->cgroups, old->n_cgroups * sizeof(*old->cgroups)) != 0);
}

/* ---- creating the members ---- */

/* An earlier selector that names the same lab node as @x, or NULL. */
static const struct selection_member *same_node(const struct selection *sel,
						const struct selection_member *x)
{
	for (const struct selection_member *o = sel->v; o < x; o++)
		if (x->selector->kind == SELECTOR_NODE && o->selector->kind == SELECTOR_NODE &&
		    !strcmp(o->selector->value, x->selector->value))
			return o;
	return NULL;
}

static void create_member(struct selection *sel, struct selection_member *x)
{
	const struct selector *s = x->selector;
	const struct selection_member *node = same_node(sel, x);
	const char *device = s->query ? s->query->device : NULL;
	struct dp_member *m;

	if (node) {
		x->member = node->member;
		x->alias = true;
		return;
	}
	x->member = sel->dp->n_members++;
	m = &sel->dp->members[x->member];
	m->name =
		xstrdup(s->kind == SELECTOR_NODE ? s->value : sel->e->endpoints[x->endpoint].name);
	if (s->kind == SELECTOR_INTERFACE)
		device = s->value;
	if (device && experiment__is_here(sel->e, s))
		m->ifname = xstrdup(device);
}

/*
 * Determines what is needed to keep the member up to date. Lab nodes and networks never change, and
 * need nothing.
 */
static void set_requirements(struct selection *sel, const struct selector *s)
{
	const struct selector_query *t = s->query;
	bool lab = s->kind == SELECTOR_INTERFACE && s->netns && is_lab_node(sel, s->netns);

	if (s->kind == SELECTOR_NODE || s->kind == SELECTOR_CIDR || lab)
		return;
	sel->dynamic = true;
	if (!selector_needs_snapshot(s) || !experiment__is_here(sel->e, s))
		return;
	sel->needs_snapshot = true;
	if (selection__lists_pods(sel) && s->kind == SELECTOR_PODS) {
		sel->dp->dynamic = true;
		sel->dp->by_socket |= selector_query__is_partial(t);
		return;
	}
	sel->dp->by_socket = true;
	sel->needs_links |= selection__needs_links(t);
}

static void create_members(struct selection *sel)
{
	const struct experiment *e = sel->e;
	size_t n = 0;

	for (size_t i = 0; i < e->n_endpoints; i++)
		n += e->endpoints[i].n_selectors;
	sel->v = xcalloc(n + 1, sizeof(*sel->v));
	sel->dp->members = xcalloc(n + 1, sizeof(*sel->dp->members));
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t j = 0; j < e->endpoints[i].n_selectors; j++) {
			struct selection_member *x = &sel->v[sel->n++];

			*x = (struct selection_member){.endpoint = i,
						       .index = j,
						       .selector = &e->endpoints[i].selectors[j],
						       .host = -1};
			set_requirements(sel, x->selector);
			create_member(sel, x);
		}
}

int selection__snapshot(const struct selection *sel, const char *root, struct snapshot *ret,
			struct error *err)
{
	return sel->only_pods ? snapshot__take_pods(root, ret, err)
			      : snapshot__take(root, ret, err);
}

void selection__load_sockets(const struct selection *sel, struct snapshot *s,
			     enum snapshot_detail detail)
{
	for (size_t i = 0; i < s->n_netns && selection__lists_pods(sel); i++) {
		struct discover_netns *n = &s->netns[i];

		n->skip_owners = true;
		for (size_t k = 0; k < sel->n_netns; k++)
			n->skip_owners &= !netns_id__equal(&sel->netns[k].id, &n->id);
	}
	snapshot__load(s, detail);
}

static bool has_dns_fault(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].types >> CHAOS_FAULT_DNS & 1)
			return true;
	return false;
}

/* A DNS fault would answer our own queries too, which would move the endpoint and count as hits. */
static void find_hosts(struct selection *sel)
{
	_cleanup_free_ const char **names = xcalloc(sel->n + 1, sizeof(*names));
	size_t n = 0;

	for (size_t i = 0; i < sel->n; i++) {
		if (sel->v[i].selector->kind != SELECTOR_HOST)
			continue;
		sel->v[i].host = (ssize_t)n;
		names[n++] = sel->v[i].selector->value;
	}
	if (n)
		sel->hosts = hosts__open(names, n,
					 has_dns_fault(sel->e)	      ? HOSTS_ONCE
					 : selection__lists_pods(sel) ? HOSTS_FORGET
								      : HOSTS_KEEP);
}

/* ---- maxEndpoints ---- */

/* Counts processes, except the children of counted ones: a server and its workers count as one. */
static size_t count_processes(const struct snapshot *s, const struct dp_member *m)
{
	size_t n = 0;

	for (size_t i = 0; i < m->n_processes; i++) {
		const struct discover_process *p = snapshot__process(s, m->processes[i].pid);
		const struct dp_process parent = {.pid = p ? p->ppid : 0};

		n += !bsearch(&parent, m->processes, m->n_processes, sizeof(parent), by_pid);
	}
	return n;
}

/* A network counts once, even if `not` has split it. So does a lab node or an interface. */
static size_t count_matches(const struct selection *sel, const struct selection_member *x,
			    const struct snapshot *s, const struct dp_member *m)
{
	const enum selector_kind kind = x->selector->kind;
	size_t n = count_processes(s, m) + m->n_prefixes;

	if (kind == SELECTOR_CIDR || kind == SELECTOR_NODE || kind == SELECTOR_INTERFACE)
		return 1;
	if (is_in_members_file(sel, x) ||
	    (sel->members && !experiment__is_here(sel->e, x->selector))) {
		members_file__pods(sel->members, x->endpoint, x->index, &n);
		return n;
	}
	for (size_t i = 0; i < m->n_instances; i++)
		n += !m->instances[i].by_socket;
	return n;
}

static int check_max_endpoints(const struct selection *sel, const struct snapshot *s,
			       const struct selector_match *fresh, struct error *err)
{
	size_t n = 0;

	for (size_t i = 0; i < sel->n; i++)
		if (!sel->v[i].alias)
			n += count_matches(sel, &sel->v[i], s, &fresh[i].m);
	if (!sel->e->max_endpoints || n <= sel->e->max_endpoints)
		return 0;
	return err__set(err, -EINVAL,
			"%s: the endpoints match %zu members and maxEndpoints allows %u",
			sel->e->file, n, sel->e->max_endpoints);
}

/* ---- matching and updating ---- */

/* What each selector matches now. */
struct selector_matches {
	struct selector_match *v;
	size_t n;
};

static struct selector_matches selector_matches__new(const struct selection *sel)
{
	return (struct selector_matches){xcalloc(sel->n + 1, sizeof(struct selector_match)),
					 sel->n};
}

static void selector_matches__free(struct selector_matches *l)
{
	for (size_t i = 0; i < l->n; i++) {
		clear_member(&l->v[i].m);
		discover_match__reset(&l->v[i].match);
	}
	free(l->v);
}

/*
 * Determines whether the namespace that chaos runs in is a target, as a whole or through one
 * device.
 */
static void update_host_is_target(struct selection *sel)
{
	_cleanup_close_ int self = netns__open_self();

	sel->host_is_target = false;
	for (size_t i = 0; i < sel->dp->n_members && self >= 0; i++)
		for (size_t k = 0; k < sel->dp->members[i].n_instances; k++) {
			const struct dp_instance *p = &sel->dp->members[i].instances[k];

			if (!p->by_socket && netns__same(p->netns_fd, self))
				sel->host_is_target = true;
		}
}

static bool is_exempt(const struct selection *sel, pid_t pid)
{
	for (size_t i = 0; sel->exempt_pids && i < sel->dp->n_exempt_pids; i++)
		if (sel->exempt_pids[i] == pid)
			return true;
	return false;
}

/*
 * Exempts chaos itself and its role probes; its clients and health probes measure the faults.
 * Returns whether the data plane must be updated for a new probe. The kernel tracks the children of
 * probes by itself.
 */
static bool exempt_self(struct selection *sel, const struct snapshot *s)
{
	pid_t *pids = xcalloc(s->n_workers + 1, sizeof(*pids));
	bool added = false;
	size_t n = 1;

	pids[0] = getpid();
	for (size_t i = 0; i < s->n_workers; i++) {
		const struct discover_worker *w = &s->workers[i];

		if (!w->exempt)
			continue;
		pids[n++] = w->pid;
		added |= w->ppid == s->self && !is_exempt(sel, w->pid);
	}
	free(sel->exempt_pids);
	sel->exempt_pids = pids;
	sel->dp->exempt_pids = pids;
	sel->dp->n_exempt_pids = n;
	return added && sel->dp->by_socket;
}

/* Swaps the members with @fresh, which afterwards has the old ones for the caller to free. */
static void swap_in(struct selection *sel, struct selector_match *fresh, struct snapshot *s)
{
	struct snapshot old = sel->snapshot;

	for (size_t i = 0; i < sel->n; i++) {
		struct dp_member *m = &sel->dp->members[sel->v[i].member], was = *m;
		struct discover_match match = sel->v[i].match;

		sel->v[i].match = fresh[i].match;
		fresh[i].match = match;
		if (sel->v[i].alias)
			continue;
		*m = fresh[i].m;
		m->name = was.name;
		m->ifname = was.ifname;
		fresh[i].m = was;
	}
	if (s) {
		sel->snapshot = *s;
		*s = old;
	}
}

/*
 * Checks the pods that must be running now, and picks among them if only some are to be selected.
 */
static int pick_pods(struct selection *sel, struct selection_member *x, struct error *err)
{
	const struct selector *s = x->selector;
	struct selector_query t;

	if (s->kind != SELECTOR_PODS || selection__lists_pods(sel) ||
	    !experiment__is_here(sel->e, s))
		return 0;
	t = *s->query;
	t.no_host_network &= !sel->e->allow_host;
	if (discover__check_pods(&sel->snapshot, &t, err)) {
		err__prefix(err, "%s:%d:%d", sel->e->file, s->pos.line, s->pos.col);
		return -EINVAL;
	}
	x->picked = t.pick.mode != PICK_ALL;
	if (x->picked)
		discover__pick(&sel->snapshot, &t, sel->e->seed,
			       sel->e->endpoints[x->endpoint].name, &x->only);
	return 0;
}

static int match_initially(struct selection *sel, const char *root, struct error *err)
{
	_cleanup_(selector_matches__free) struct selector_matches fresh =
		selector_matches__new(sel);
	int r;

	r = sel->needs_snapshot ? selection__snapshot(sel, root ?: "", &sel->snapshot, err) : 0;
	if (r)
		return r;
	if (sel->needs_links)
		snapshot__load(&sel->snapshot, SNAPSHOT_LINKS);
	for (size_t i = 0; i < sel->n; i++) {
		r = pick_pods(sel, &sel->v[i], err);
		if (r)
			return r;
	}
	for (size_t i = 0; i < sel->n; i++) {
		r = match_selector(sel, &sel->v[i], &sel->snapshot, true, &fresh.v[i], err);
		if (r)
			return r;
	}
	r = check_max_endpoints(sel, &sel->snapshot, fresh.v, err);
	if (r)
		return r;
	exempt_self(sel, &sel->snapshot);
	swap_in(sel, fresh.v, NULL);
	update_host_is_target(sel);
	return 0;
}

static void cleanup_selection(struct selection **sel)
{
	selection__close(*sel);
}

int selection__open(const struct experiment *e, const struct lab *lab,
		    const struct selection_options *opts, struct dp_plan *dp,
		    struct selection **ret, struct error *err)
{
	_cleanup_(cleanup_selection) struct selection *sel = xcalloc(1, sizeof(*sel));
	int r;

	*sel = (struct selection){
		.e = e, .lab = lab, .dp = dp, .open_netns = opts->open_netns ?: open_netns};
	r = opts->members ? members_file__open(opts->members, e, &sel->members, err) : 0;
	if (r)
		return r;
	create_members(sel);
	find_hosts(sel);
	sel->only_pods = selection__lists_pods(sel) && !dp->by_socket;
	dp->as_of_ns = (uint64_t)clock__now();
	r = match_initially(sel, opts->root, err);
	if (r)
		return r;
	*ret = TAKE_PTR(sel);
	return 0;
}

static int update_members(struct selection *sel, struct snapshot *s, member_change_fn *notify,
			  void *arg, bool *ret_changed, struct error *err)
{
	_cleanup_(selector_matches__free) struct selector_matches fresh =
		selector_matches__new(sel);
	const struct snapshot *in = s ?: &sel->snapshot;
	int r;

	sel->n_missing = sel->n_pods = 0;
	if (s)
		snapshot__inherit_labels(s, &sel->snapshot);
	if (s && sel->needs_links)
		snapshot__load(s, SNAPSHOT_LINKS);
	for (size_t i = 0; i < sel->n; i++) {
		struct error match_err = {0};

		r = match_selector(sel, &sel->v[i], in, false, &fresh.v[i], &match_err);
		if (r)
			return err__set(err, r, "`%s`: %s", sel->v[i].selector->value,
					match_err.msg[0] ? match_err.msg : strerror(-r));
	}
	r = check_max_endpoints(sel, in, fresh.v, err);
	if (r)
		return r;
	*ret_changed = false;
	for (size_t i = 0; i < sel->n; i++)
		*ret_changed |= compare_member(sel, &sel->v[i], in, &fresh.v[i], notify, arg);
	*ret_changed |= exempt_self(sel, in);
	swap_in(sel, fresh.v, s);
	update_host_is_target(sel);
	return 0;
}

int selection__update(struct selection *sel, struct snapshot *s, member_change_fn *notify,
		      void *arg, bool *ret_changed, struct error *err)
{
	int r = update_members(sel, s, notify, arg, ret_changed, err);

	if (s)
		snapshot__reset(s);
	return r;
}

void selection__close(struct selection *sel)
{
	if (!sel)
		return;
	for (size_t i = 0; i < sel->n; i++) {
		discover_match__reset(&sel->v[i].match);
		pod_subset__reset(&sel->v[i].only);
	}
	for (size_t i = 0; i < sel->n_netns; i++)
		safe_close(sel->netns[i].fd);
	hosts__close(sel->hosts);
	members_file__close(sel->members);
	snapshot__reset(&sel->snapshot);
	free(sel->exempt_pids);
	free(sel->pods);
	free(sel->netns);
	free(sel->v);
	free(sel);
}

/*
 * ---- filtering of events ----
 *
 * Scanning all processes is expensive, and most events do not require it: the kernel follows forks
 * itself, and the exit of a process that is not a member changes nothing. When in doubt, the event
 * is treated as relevant.
 */

enum {
	CGROUP_MAX = 4096,  /* bytes of /proc/PID/cgroup */
	PROCESSES_MAX = 64, /* with events of more processes, a full scan is cheaper */
};

/* What the selectors depend on: processes, their cgroups, or names of namespaces. */
struct selector_dependencies {
	bool process, container, name;
};

static struct selector_dependencies dependencies_of(const struct selection *sel)
{
	struct selector_dependencies k = {0};

	for (size_t i = 0; i < sel->n; i++) {
		const struct selector *s = sel->v[i].selector;
		const struct selector_query *t = s->query;

		k.name |= s->kind == SELECTOR_NETNS || s->kind == SELECTOR_INTERFACE;
		if (!selector_needs_snapshot(s))
			continue;
		k.process |= s->kind == SELECTOR_PROCESS;
		k.container |= s->kind != SELECTOR_PROCESS;
		for (size_t x = 0; x < t->n_excludes; x++) {
			k.process |= t->excludes[x].kind == SELECTOR_PROCESS;
			k.container |= t->excludes[x].kind != SELECTOR_PROCESS;
		}
	}
	return k;
}

/* Reads the file or symbolic link /proc/@pid/@name. Returns its length, or -1. */
static ssize_t read_proc(const struct snapshot *s, pid_t pid, const char *name, char *buf,
			 size_t size)
{
	_cleanup_close_ int fd = -1;
	char path[256];
	ssize_t n;

	snprintf(path, sizeof(path), "%s/proc/%d/%s", s->root, pid, name);
	n = readlink(path, buf, size - 1);
	if (n < 0 && errno == EINVAL) { /* it is not a link */
		fd = open(path, O_RDONLY | O_CLOEXEC);
		n = fd < 0 ? -1 : read(fd, buf, size - 1);
	}
	buf[n < 0 ? 0 : n] = 0;
	return n;
}

static bool is_any_member(const struct selection *sel, pid_t pid)
{
	for (size_t i = 0; i < sel->n; i++)
		if (match_contains(&sel->snapshot, &sel->v[i].match, pid))
			return true;
	return false;
}

/* A cheap prefilter. Returns false only if @pid certainly does not match. */
static bool may_match(const struct snapshot *s, const struct selector_query *t, pid_t pid)
{
	char text[CGROUP_MAX];
	const char *last;

	if (t->tree)
		return true;
	if (t->pid && t->pid != pid)
		return false;
	if (t->comm) {
		if (read_proc(s, pid, "comm", text, sizeof(text)) < 0)
			return false;
		text[strcspn(text, "\n")] = 0;
		if (strcmp(text, t->comm) != 0)
			return false;
	}
	if (t->exe) {
		if (read_proc(s, pid, "exe", text, sizeof(text)) < 0)
			return false;
		last = strchr(t->exe, '/') ? NULL : strrchr(text, '/');
		/* The path may end in " (deleted)". */
		return !strncmp(last ? last + 1 : text, t->exe, strlen(t->exe));
	}
	return true;
}

/* @pid has a new program or name. Returns true if that can change whether it matches. */
static bool is_process_relevant(const struct selection *sel, pid_t pid)
{
	for (size_t i = 0; i < sel->n; i++) {
		const struct selector_query *t = sel->v[i].selector->query;
		bool is_member, may_be_member;

		for (size_t x = 0; t && x < t->n_excludes; x++)
			if (t->excludes[x].kind == SELECTOR_PROCESS &&
			    may_match(&sel->snapshot, &t->excludes[x], pid))
				return true;
		if (!t || t->kind != SELECTOR_PROCESS)
			continue;
		is_member = match_contains(&sel->snapshot, &sel->v[i].match, pid);
		may_be_member = may_match(&sel->snapshot, t, pid);
		/*
		 * may_match() does not compare users and arguments, and an exclusion may no longer
		 * match.
		 */
		if (is_member != may_be_member || (may_be_member && (t->user || t->args)) ||
		    (!is_member && t->n_excludes && may_be_member))
			return true;
	}
	return false;
}

/* Returns true if /proc/@a/@name and /proc/@b/@name have the same contents. */
static bool same_proc_file(const struct snapshot *s, pid_t a, pid_t b, const char *name)
{
	char x[CGROUP_MAX], y[CGROUP_MAX];

	return read_proc(s, a, name, x, sizeof(x)) >= 0 &&
	       read_proc(s, b, name, y, sizeof(y)) >= 0 && !strcmp(x, y);
}

static bool process_exists(const struct snapshot *s, pid_t pid)
{
	char comm[64];

	return read_proc(s, pid, "comm", comm, sizeof(comm)) >= 0;
}

static pid_t parent_of(const struct snapshot *s, pid_t pid)
{
	char stat[1024];
	const char *end;
	int ppid = 0;

	/* The format is "PID (COMM) STATE PPID ...", and COMM may contain any byte. */
	if (read_proc(s, pid, "stat", stat, sizeof(stat)) < 0)
		return 0;
	end = strrchr(stat, ')');
	return end && sscanf(end, ") %*c %d", &ppid) == 1 ? ppid : 0;
}

static bool is_change_relevant(const struct selection *sel,
			       const struct selector_dependencies *deps, const struct change *c)
{
	const struct snapshot *s = &sel->snapshot;
	pid_t parent;

	switch (c->kind) {
	case CHANGE_EXITED:
		return is_any_member(sel, c->pid);
	case CHANGE_STARTED:
		/*
		 * A new process is in the cgroup and namespace of its parent, unless it was started
		 * in another cgroup.
		 */
		return deps->container && !same_proc_file(s, c->pid, c->ppid, "cgroup") &&
		       process_exists(s, c->pid);
	case CHANGE_EXEC:
	case CHANGE_RENAMED:
		if (deps->process && is_process_relevant(sel, c->pid))
			return true;
		if (c->kind == CHANGE_RENAMED || !deps->container)
			return false;
		/* A process that enters a container or namespace executes a new program there. */
		parent = parent_of(s, c->pid);
		return process_exists(s, c->pid) &&
		       (!parent || !same_proc_file(s, c->pid, parent, "cgroup") ||
			!same_proc_file(s, c->pid, parent, "ns/net"));
	}
	return true;
}

bool selection__may_change(const struct selection *sel, const struct changes *c)
{
	struct selector_dependencies deps = dependencies_of(sel);

	if (c->all || (c->cgroups && deps.container) || (c->netns && deps.name))
		return true;
	if (!deps.process && !deps.container)
		return false;
	if (c->n_processes > PROCESSES_MAX)
		return true;
	for (size_t i = 0; i < c->n_processes; i++)
		if (is_change_relevant(sel, &deps, &c->processes[i]))
			return true;
	return false;
}

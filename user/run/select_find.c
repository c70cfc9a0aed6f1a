// SPDX-License-Identifier: GPL-2.0-only
/* select_find.c: what one selector matches now. */
#include "run/select_internal.h"

#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/netns.h"
#include "run/hosts.h"
#include "run/prefix.h"

#include <fcntl.h>
#include <string.h>

void fresh__empty(struct dp_member *m)
{
	free(m->places);
	free(m->processes);
	free(m->cgroups);
	free(m->prefixes);
	*m = (struct dp_member){.name = m->name, .ifname = m->ifname};
}

bool selector__wants_snapshot(const struct selector *s)
{
	switch (s->kind) {
	case SELECTOR_PROCESS:
	case SELECTOR_CGROUP:
	case SELECTOR_UNIT:
	case SELECTOR_CONTAINER:
	case SELECTOR_PODS:
		return true;
	case SELECTOR_NETNS:
		return s->target->n_excludes;
	default:
		return false;
	}
}

/* ---- addresses ---- */

static int find_cidr(const struct selector *s, struct dp_member *m, struct error *err)
{
	_cleanup_(prefixes__reset) struct prefixes left = {0};
	const struct target_selector *t = s->target;

	prefixes__add(&left, prefix__make(t->family, t->addr, t->prefixlen));
	for (size_t i = 0; i < t->n_excludes; i++) {
		const struct target_selector *x = &t->excludes[i];

		if (x->kind != TARGET_CIDR)
			return err__set(err, -EINVAL,
					"`not`: of addresses only other addresses can be left out");
		prefixes__subtract(&left, prefix__make(x->family, x->addr, x->prefixlen));
	}
	if (!left.n)
		return err__set(err, -ENOENT, "`not` leaves nothing of `%s`", s->value);
	m->prefixes = TAKE_PTR(left.v);
	m->n_prefixes = left.n;
	return 0;
}

static int find_host(struct select *sel, const struct selected *x, struct dp_member *m,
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

/* Checked only at the start: later the device may disappear and come back. */
static int check_named(const struct select *sel, const struct selector *s, const char *ns, int fd,
		       struct error *err)
{
	_cleanup_close_ int self = netns__open_self();
	const char *shown = ns ? ns : "this namespace";
	int r = 0;

	if (s->kind == SELECTOR_NETNS && !sel->e->allow_host && netns__same(fd, self))
		return err__set(
			err, -EINVAL,
			"`%s` is the namespace that chaos itself runs in: a fault on it may cut you off; name an interface, or ask for it with `allowHost: true` or --allow-host",
			shown);
	if (s->kind == SELECTOR_INTERFACE && !has_device(fd, s->value, &r) && !r)
		return err__set(err, -EINVAL, "no interface `%s` in %s", s->value, shown);
	return r ? err__set(err, r, "cannot list the devices of `%s`: %s%s", shown, strerror(-r),
			    r == -EPERM ? " (entering it needs CAP_SYS_ADMIN)" : "")
		 : 0;
}

/* A whole namespace, or a device in one. */
static int find_named(struct select *sel, const struct selector *s, bool start, struct dp_member *m,
		      struct error *err)
{
	const char *ns = s->kind == SELECTOR_INTERFACE ? s->netns : s->value;
	int fd, r;

	if (ns && select__is_lab_node(sel, ns)) {
		if (!sel->lab) /* `chaos check`: the lab is not made */
			return 0;
		fd = fcntl(lab__netns(sel->lab, ns), F_DUPFD_CLOEXEC, 3);
	} else {
		fd = ns ? netns__open(ns, err) : netns__open_self();
	}
	if (fd < 0)
		return fd;
	fd = select__keep_fd(sel, fd);
	if (fd < 0)
		return fd;
	r = start ? check_named(sel, s, ns, fd, err) : 0;
	if (!r)
		ARRAY_ADD(m->places, m->n_places)->netns_fd = fd;
	return r;
}

/* ---- processes and what they are in ---- */

static int nothing_to_pick(const struct snapshot *s, const struct discover_match *m,
			   struct error *err)
{
	for (size_t i = 0; i < m->n_processes; i++)
		if (!s->processes[m->processes[i]].kernel)
			return err__set(
				err, -EINVAL,
				"the network namespaces of what it matches may not be read");
	return err__set(err, -EINVAL,
			"it matches kernel threads only, which have no sockets of their own");
}

/* A device carries the packets of all sockets in its namespace: it cannot choose some of them. */
static int check_device(const struct selector *sr, const struct dp_member *m, struct error *err)
{
	for (size_t i = 0; i < m->n_places && sr->target->device; i++)
		if (m->places[i].by_socket)
			return err__set(
				err, -EINVAL,
				"`%s`: it shares its network with others, whose packets pass device `%s` as well",
				sr->value, sr->target->device);
	return 0;
}

/* For each namespace of @s: how it belongs to the member until now. */
static enum picked_before *picked_before(const struct select *sel, const struct selected *x,
					 const struct snapshot *s)
{
	const struct dp_member *m = &sel->dp->members[x->member];
	enum picked_before *v = xcalloc(s->n_netns + 1, sizeof(*v));

	for (size_t i = 0; i < m->n_places; i++)
		for (size_t k = 0; k < sel->n_netns; k++) {
			if (sel->netns[k].fd != m->places[i].netns_fd)
				continue;
			for (size_t n = 0; n < s->n_netns; n++)
				if (netns_id__equal(&s->netns[n].id, &sel->netns[k].id))
					v[n] = m->places[i].by_socket ? PICKED_SOCKETS
								      : PICKED_WHOLE;
		}
	return v;
}

static int find_target(struct select *sel, const struct selected *x, const struct snapshot *s,
		       bool start, struct fresh *ret, struct error *err)
{
	_cleanup_free_ enum picked_before *before = picked_before(sel, x, s);
	const struct selector *sr = x->selector;
	struct target_selector t = *sr->target;
	int r;

	t.no_host_network &= !sel->e->allow_host;
	r = discover__match_only(s, &t, x->picked ? &x->only : NULL, &ret->match, err);
	if (r)
		return r;
	if (start && !sel->e->allow_host && t.kind != TARGET_NETNS &&
	    select__only_ancestors(s, &ret->match))
		return err__set(
			err, -EINVAL,
			"`%s` matches only processes that started chaos%s: a fault on it may cut you off; ask for it with `allowHost: true` or --allow-host",
			sr->value, ret->match.n_self ? ", and chaos itself" : "");
	r = select__pick(sel, s, &t, &ret->match, before, sel->e->allow_host, NULL, &ret->m);
	if (r == -EPERM)
		return err__set(err, -EINVAL, "`%s` is the namespace that chaos itself runs in",
				sr->value);
	if (r < 0)
		return r;
	return start && !r ? nothing_to_pick(s, &ret->match, err) : check_device(sr, &ret->m, err);
}

/*
 * ---- pods of the members' file: those of this node by their namespaces, others by their addresses
 * ----
 */

/*
 * For each pod of the snapshot a process in its network namespace, or DISCOVER_NONE: one of the
 * infrastructure container, else the oldest, since containers may make namespaces of their own
 * below the pod's.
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
		infra = process__is_infra(s, p);
		if (!best || (infra != process__is_infra(s, best) ? infra : p->start < best->start))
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

static int add_pod(struct select *sel, const struct snapshot *s, const struct member_pod *pod,
		   const struct discover_process *p, struct dp_member *m)
{
	const struct discover_netns *ns = &s->netns[p->netns];
	int fd;

	/*
	 * hostNetwork: the network belongs to the machine, and a fault on the pod must not cut that
	 * off.
	 */
	if (ns->host || ns->self)
		return 0;
	fd = select__netns_fd(sel, s, p->netns);
	if (fd < 0)
		return fd == -ENOENT ? 0 : fd; /* -ENOENT: it has ended since the snapshot */
	*ARRAY_ADD(m->places, m->n_places) = (struct dp_place){.netns_fd = fd, .label = pod->place};
	return 0;
}

/* Only one container of the pod, or the processes of one name. There may be none now. */
static int add_part(struct select *sel, const struct snapshot *s, const struct target_selector *t,
		    const struct member_pod *pod, struct dp_member *m)
{
	_cleanup_(discover_match__reset) struct discover_match match = {0};
	const char *id = t->container
				 ? json_string_value(json_object_get(pod->containers, t->container))
				 : NULL;
	const struct target_selector part = {.kind = TARGET_PODS,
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
	r = select__pick(sel, s, &part, &match, NULL, false, pod->place, m);
	return r < 0 ? r : 0;
}

static void add_addresses(const struct member_pod *pod, struct dp_member *m)
{
	for (size_t i = 0; i < pod->n_ips; i++)
		*ARRAY_ADD(m->prefixes, m->n_prefixes) = (struct dp_prefix){
			.addr = pod->ips[i], .len = 128, .elsewhere = true, .label = pod->place};
}

static int find_pods(struct select *sel, const struct selected *x, const struct snapshot *s,
		     struct dp_member *ret, struct error *err)
{
	_cleanup_free_ uint32_t *processes = pod_processes(s);
	const struct target_selector *t = x->selector->target;
	const bool part = target_selector__is_part(t);
	const struct member_pod *v;
	size_t n;
	int r = 0;

	v = members__of(sel->members, x->endpoint, x->index, &n);
	for (size_t i = 0; i < n && !r; i++) {
		const struct discover_process *p =
			v[i].here ? find_pod(s, processes, v[i].uid) : NULL;

		sel->n_missing += v[i].here && !p;
		if (p)
			*ARRAY_ADD(sel->pods, sel->n_pods) = p->pid;
		/* Only the pod's own node knows the packets of one container. */
		if (p)
			r = part ? add_part(sel, s, t, &v[i], ret) : add_pod(sel, s, &v[i], p, ret);
		else if (!v[i].here && !part)
			add_addresses(&v[i], ret);
		if (r)
			err__set(err, r, "cannot open the network namespace of pod `%s/%s`: %s",
				 v[i].ns, v[i].name, strerror(-r));
	}
	if (ret->n_prefixes)
		qsort(ret->prefixes, ret->n_prefixes, sizeof(*ret->prefixes), prefix__order);
	return r;
}

/* ---- all kinds of selectors ---- */

static int find(struct select *sel, const struct selected *x, const struct snapshot *s, bool start,
		struct fresh *ret, struct error *err)
{
	const struct selector *sr = x->selector;

	if (sr->kind == SELECTOR_NODE) {
		if (sel->lab)
			ARRAY_ADD(ret->m.places, ret->m.n_places)->netns_fd =
				lab__netns(sel->lab, sr->value);
		return 0;
	}
	if (sr->kind == SELECTOR_CIDR)
		return find_cidr(sr, &ret->m, err);
	if (sr->kind == SELECTOR_HOST)
		return find_host(sel, x, &ret->m, err);
	if (selected__is_in_file(sel, x))
		return find_pods(sel, x, s, &ret->m, err);
	if (selector__wants_snapshot(sr))
		return find_target(sel, x, s, start, ret, err);
	return find_named(sel, sr, start, &ret->m, err);
}

/* `device:` of containers and pods. It must be in one of their namespaces. */
static int check_target_device(const struct selector *sr, const struct dp_member *m,
			       struct error *err)
{
	const char *device = sr->target ? sr->target->device : NULL;
	int r = 0;

	if (!device || !m->n_places)
		return 0;
	for (size_t i = 0; i < m->n_places; i++)
		if (has_device(m->places[i].netns_fd, device, &r) || r)
			return 0;
	return err__set(err, -EINVAL, "`%s`: none has a device `%s`", sr->value, device);
}

/*
 * Nothing was found, or nothing that may be chosen. Other errors: the machine could not be
 * examined.
 */
static bool is_empty(int r)
{
	return r == -ENOENT || r == -ESRCH || r == -EAGAIN || r == -EINVAL;
}

int fresh__find(struct select *sel, const struct selected *x, const struct snapshot *s, bool start,
		struct fresh *ret, struct error *err)
{
	const struct selector *sr = x->selector;
	int r = x->alias ? 0 : find(sel, x, s, start, ret, err);

	if (!r && start)
		r = check_target_device(sr, &ret->m, err);
	if (!r)
		return 0;
	fresh__empty(&ret->m);
	discover_match__reset(&ret->match);
	if (!start)
		return is_empty(r) ? 0 : r;
	err__prefix(err, "%s:%d:%d", sel->e->file, sr->pos.line, sr->pos.col);
	/* A selector that matches nothing is a wrong experiment. */
	return r == -ENOENT || r == -ESRCH || r == -EAGAIN ? -EINVAL : r;
}

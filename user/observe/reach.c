// SPDX-License-Identifier: GPL-2.0-only
/*
 * reach.c: a fault can miss the traffic of an endpoint in two cases.
 *
 *   clients     An endpoint of processes or of ports is only a part of its namespace. Its clients
 *               and probes run in that namespace but are not in that part, so a fault hits only
 *               their connections to the endpoint's own server.
 *   containers  A whole machine includes only the containers behind its bridges (compile.c). The
 *               others count as everyone else.
 */
#include "observe/reach.h"
#include "inject/datapath/compile/compile.h"
#include "inject/discover/network.h"
#include "inject/selection/plan.h"
#include "lib/addr.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/os/rtnl.h"
#include "observe/expand.h"
#include "spec/experiment/schedule.h"
#include "systems/system.h"

#include <arpa/inet.h>
#include <string.h>

struct reach_search {
	const struct selection *sel;
	struct snapshot snapshot; /* that of the selection has no sockets */
	json_t *gaps;
};

/*
 * Returns the snapshot's entry for the namespace @id, or NULL. The first call takes the snapshot.
 */
static const struct discover_netns *find_netns(struct reach_search *x, const struct netns_id *id)
{
	struct snapshot *s = &x->snapshot;
	struct error ignored = {0};

	if (!s->n_processes && !snapshot__take("", s, &ignored))
		selection__load_sockets(x->sel, s, SNAPSHOT_SOCKETS);
	for (size_t i = 0; i < s->n_netns; i++)
		if (netns_id__equal(&s->netns[i].id, id))
			return &s->netns[i];
	return NULL;
}

/* Returns the first fault on packets, or the first partition, that names @endpoint, or NULL. */
static const struct fault *fault_on(const struct experiment *e, size_t endpoint, bool partition)
{
	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *f = &e->faults[i];
		struct edges edges = {0};
		bool named = false;

		if (fault__is_process(f) || (partition && !(f->types & CHAOS_BIT_PARTITION)) ||
		    schedule__edges(e, i, &edges))
			continue;
		for (size_t k = 0; k < edges.n; k++)
			named |= edges.v[k].from == endpoint || edges.v[k].to == endpoint;
		free(edges.v);
		if (named)
			return f;
	}
	return NULL;
}

/* ---- clients ---- */

/* Where a client connects. */
struct destination {
	char host[256];	    /* "": it is not known */
	unsigned long port; /* 0: it is not known */
	const char *target; /* the endpoint that `target` names, or NULL */
};

static struct destination url_destination(const struct instance *p, const char *url)
{
	const char *start = strstr(url, "://") ? strstr(url, "://") + strlen("://") : url;
	_cleanup_free_ char *template = xstrndup(start, strcspn(start, "/?#"));
	struct destination d = {.port = strncmp(url, "https:", strlen("https:")) ? 80 : 443};
	struct error ignored = {0};
	_cleanup_free_ char *authority = instance__expand(p, template, &ignored);
	char *host, *colon;

	if (!authority)
		return (struct destination){0};
	host = strrchr(authority, '@') ? strrchr(authority, '@') + 1 : authority;
	colon = strrchr(host, ':');
	if (colon && !strchr(colon, ']')) {
		d.port = strtoul(colon + 1, NULL, 10);
		*colon = '\0';
	}
	host += *host == '[';
	snprintf(d.host, sizeof(d.host), "%.*s", (int)strcspn(host, "]"), host);
	return d;
}

static struct destination sql_destination(const struct instance *p, const struct sql_server *sql)
{
	struct destination d = {.port = sql->port ?: system__find(sql->system)->store->port};
	struct error ignored = {0};
	_cleanup_free_ char *host = instance__expand(p, sql->host ?: "${ip}", &ignored);

	if (!host)
		return (struct destination){0};
	snprintf(d.host, sizeof(d.host), "%s", host);
	return d;
}

/* The server of a command, of a custom system, or of a client that chooses it, is not known. */
static struct destination workload_destination(const struct instance *p, const struct workload *w)
{
	const struct system *system = w->system ? system__find(w->system) : NULL;
	struct destination d = {0};

	if (w->http.url) {
		d = url_destination(p, w->http.url);
	} else if (system && system->store && !system->store->routes) {
		snprintf(d.host, sizeof(d.host), "%s", p->ip);
		d.port = w->port ?: instance__port(p) ?: system->store->port;
	}
	d.target = w->target;
	return d;
}

static bool has_port(const struct port_list *ports, unsigned long port)
{
	for (size_t i = 0; i < ports->n; i++)
		if (ports->v[i].lo <= port && port <= ports->v[i].hi)
			return true;
	return !ports->n;
}

/* Returns whether a process of @m listens on @port of @n, and on @addr unless that is NULL. */
static bool listens(const struct reach_search *x, const struct dp_member *m,
		    const struct discover_netns *n, const struct chaos_addr *addr,
		    unsigned long port)
{
	const struct snapshot *snapshot = &x->snapshot;

	for (size_t i = 0; i < snapshot->n_owners; i++) {
		const struct discover_owner *o = &snapshot->owners[i];
		const struct discover_socket *k = &snapshot->netns[o->netns].sockets[o->socket];
		const struct chaos_addr bound = addr__from(k->family, k->local);
		const struct chaos_addr any = addr__from(k->family, (const uint8_t[16]){0});

		if (&snapshot->netns[o->netns] != n || !k->listening || k->local_port != port ||
		    (addr && !addr__equal(&bound, &any) && !addr__equal(&bound, addr)))
			continue;
		for (size_t j = 0; j < m->n_processes; j++)
			if (m->processes[j].pid == snapshot->processes[o->process].pid)
				return true;
	}
	return false;
}

/* Returns the part of member @m that is in the namespace of @p, or NULL. */
static const struct dp_instance *part_at(const struct selection *sel,
					 const struct selection_member *m, const struct instance *p)
{
	const struct dp_member *member = &sel->dp->members[m->member];

	for (size_t i = 0; m->endpoint == p->endpoint && i < member->n_instances; i++)
		if (netns__same(member->instances[i].netns_fd, p->netns_fd))
			return &member->instances[i];
	return NULL;
}

/* Returns whether the endpoint of @p is only a part of the namespace. */
static bool is_partial(const struct selection *sel, const struct instance *p)
{
	bool found = false;

	for (const struct selection_member *m = sel->v; m < sel->v + sel->n; m++) {
		const struct dp_instance *part = part_at(sel, m, p);

		if (part && !part->by_socket && !m->selector->ports.n)
			return false;
		found |= part != NULL;
	}
	return found;
}

static bool is_own_server(struct reach_search *x, const struct instance *p,
			  const struct destination *d)
{
	const struct selection *sel = x->sel;
	const char *own = sel->e->endpoints[p->endpoint].name;
	const struct discover_netns *n = find_netns(x, &p->netns);
	struct chaos_addr addr;
	const bool numeric = !addr__parse(d->host, &addr);

	if (!n || (d->target && strcmp(d->target, own) != 0))
		return false;
	if (numeric ? !addr__is_loopback(&addr) && !netns_scan__address(&n->scan, &addr)
		    : strcmp(d->host, own) != 0 && !selector__is_local(d->host))
		return false;
	for (const struct selection_member *m = sel->v; m < sel->v + sel->n; m++) {
		const struct dp_instance *part = part_at(sel, m, p);

		if (part && has_port(&m->selector->ports, d->port) &&
		    (!part->by_socket ||
		     listens(x, &sel->dp->members[m->member], n, numeric ? &addr : NULL, d->port)))
			return true;
	}
	return false;
}

/*
 * If the server of a client is unknown, it is assumed to be that of the client's own endpoint.
 * Under a partition that is not assumed, because the verdict depends on the sides.
 */
static void check_client(struct reach_search *x, const struct instance *p, const char *kind,
			 const char *name, struct destination d)
{
	const char *own = x->sel->e->endpoints[p->endpoint].name;
	const bool known = d.port || (d.target && strcmp(d.target, own) != 0);
	const struct fault *f = fault_on(x->sel->e, p->endpoint, !known);

	if (!f || (known && is_own_server(x, p, &d)))
		return;
	json_array_append_new(
		x->gaps,
		json_pack(
			"[s,o]", f->name,
			json_sprintf(
				"fault `%s` %s the requests of %s `%s`: `%s` selects only processes or ports, and %s; run it in another endpoint, or let `%s` select a whole netns, container or machine",
				f->name, known ? "misses" : "may miss", kind, name, own,
				known ? "their server is not among them"
				      : "their server may be another",
				own)));
}

static void check_clients(struct reach_search *x, const struct instance *p)
{
	const struct experiment *e = x->sel->e;
	const char *own = e->endpoints[p->endpoint].name;

	for (const struct workload *w = e->workloads; w && w < e->workloads + e->n_workloads; w++)
		if (names__contain(w->endpoints, w->n_endpoints, own))
			check_client(x, p, "workload", w->name, workload_destination(p, w));
	for (const struct probe_spec *w = e->probes; w && w < e->probes + e->n_probes; w++) {
		const struct custom_exchange *rq = &w->health.exchange;

		if (w->config.purpose != PURPOSE_HEALTH ||
		    !names__contain(w->endpoints, w->n_endpoints, own))
			continue;
		if (rq->via == VIA_HTTP)
			check_client(x, p, "probe", w->resource, url_destination(p, rq->text));
		else if (rq->via == VIA_SQL)
			check_client(x, p, "probe", w->resource, sql_destination(p, &rq->sql));
	}
}

/* ---- containers ---- */

static bool has_ssh_address(const struct dp_plan *dp, const struct chaos_addr *prefix,
			    unsigned int len)
{
	for (size_t i = 0; i < dp->n_exempts; i++)
		if (dp->exempts[i].control && addr__in(&dp->exempts[i].addr, prefix, len))
			return true;
	return false;
}

static bool is_behind_bridge(const struct dp_plan *dp, const struct netns_scan *machine,
			     const struct chaos_addr *addr)
{
	for (size_t i = 0; i < machine->n_addrs; i++) {
		const struct addr_info *a = &machine->addrs[i];
		const struct chaos_addr subnet = addr__from(a->family, a->addr);
		const unsigned int len = a->prefixlen + (a->family == AF_INET ? 96U : 0U);

		if (addr__in(addr, &subnet, len) && !has_ssh_address(dp, &subnet, len) &&
		    compile__is_container_bridge(machine, netns_scan__link(machine, a->ifindex)))
			return true;
	}
	return false;
}

/*
 * Returns an address of @n that is not part of @machine, or NULL. A namespace with an end of an SSH
 * connection is no container: the machine itself may be a container, and that namespace its host.
 */
static const struct addr_info *outside_address(const struct dp_plan *dp,
					       const struct discover_netns *machine,
					       const struct discover_netns *n)
{
	const struct addr_info *found = NULL;

	for (size_t i = 0; i < n->scan.n_addrs; i++) {
		const struct addr_info *a = &n->scan.addrs[i];
		const struct chaos_addr addr = addr__from(a->family, a->addr);

		if (addr__is_loopback(&addr) || addr_info__is_link_local(a))
			continue;
		if (has_ssh_address(dp, &addr, 128))
			return NULL;
		if (!found && !is_behind_bridge(dp, &machine->scan, &addr))
			found = a;
	}
	return found;
}

static bool has_server(const struct discover_netns *n)
{
	for (size_t i = 0; i < n->n_sockets; i++) {
		const struct chaos_addr addr =
			addr__from(n->sockets[i].family, n->sockets[i].local);

		if (n->sockets[i].listening && !addr__is_loopback(&addr))
			return true;
	}
	return false;
}

static bool is_member(const struct dp_plan *dp, int netns_fd)
{
	for (size_t i = 0; i < dp->n_members; i++)
		for (size_t k = 0; k < dp->members[i].n_instances; k++)
			if (netns__same(dp->members[i].instances[k].netns_fd, netns_fd))
				return true;
	return false;
}

/* Returns whether @n is no endpoint, and has a veth, macvlan or ipvlan device on the machine. */
static bool is_unnamed_container(struct reach_search *x, const struct discover_netns *n,
				 int machine_fd)
{
	_cleanup_close_ int fd = snapshot__open_netns(&x->snapshot, n);
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;

	return fd >= 0 && !is_member(x->sel->dp, fd) && !rtnl__open(fd, &nl) &&
	       rtnl__has_nsid(nl, machine_fd);
}

static void check_containers(struct reach_search *x, const struct selection_member *m)
{
	const struct experiment *e = x->sel->e;
	const int fd = dp_member__netns(&x->sel->dp->members[m->member]);
	const struct fault *f = fd < 0 ? NULL : fault_on(e, m->endpoint, false);
	const struct discover_netns *machine;
	struct netns_id id;

	machine = f && !netns__id(fd, &id) ? find_netns(x, &id) : NULL;
	for (size_t i = 0; machine && i < x->snapshot.n_netns; i++) {
		const struct discover_netns *n = &x->snapshot.netns[i];
		const struct addr_info *a = outside_address(x->sel->dp, machine, n);
		char ip[INET6_ADDRSTRLEN];

		if (!a || !has_server(n) || !is_unnamed_container(x, n, fd))
			continue;
		json_array_append_new(
			x->gaps,
			json_pack(
				"[s,o]", f->name,
				json_sprintf(
					"fault `%s` misses the container at %s on machine `%s`, which has a server and is not behind a bridge of veth devices; make it an endpoint, with `ssh` and `container` or `netns`",
					f->name, inet_ntop(a->family, a->addr, ip, sizeof(ip)),
					e->endpoints[m->endpoint].name)));
		return;
	}
}

json_t *reach__find_gaps(const struct selection *sel, const struct instances *instances)
{
	struct reach_search x = {.sel = sel, .gaps = json_array()};
	const struct instance *p;

	for (size_t i = 0; (p = instances__at(instances, i)); i++)
		if (p->netns_fd >= 0 && sel->e->n_workloads + sel->e->n_probes &&
		    is_partial(sel, p))
			check_clients(&x, p);
	for (size_t i = 0; i < sel->n; i++)
		if (sel->v[i].selector && sel->v[i].selector->whole_machine)
			check_containers(&x, &sel->v[i]);
	snapshot__reset(&x.snapshot);
	return x.gaps;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/servers.h"

#include "lib/cleanup.h"
#include "lib/memory.h"
#include "spec/experiment/server_ports.h"

/* A unit may have a namespace to itself, and its processes are still known to be the server. */
static bool selects_processes(const struct selection *sel, const struct selection_member *x,
			      int netns_fd)
{
	const struct dp_member *m = &sel->dp->members[x->member];
	const enum selector_kind kind = x->selector->kind;

	for (size_t i = 0; i < m->n_instances; i++)
		if (netns__same(m->instances[i].netns_fd, netns_fd))
			return m->instances[i].by_socket || kind == SELECTOR_PROCESS ||
			       kind == SELECTOR_CGROUP || kind == SELECTOR_UNIT;
	return false;
}

static bool load_sockets(const struct selection *sel, struct snapshot *s)
{
	if (s->n_processes)
		return true;
	if (snapshot__take("", s, NULL))
		return false;
	selection__load_sockets(sel, s, SNAPSHOT_SOCKETS);
	return true;
}

static void mark_processes(const struct selection *sel, const struct selection_member *x,
			   const struct snapshot *s, bool *marks)
{
	for (size_t i = 0; i < x->match.n_processes; i++) {
		const struct discover_process *p =
			snapshot__process(s, sel->snapshot.processes[x->match.processes[i]].pid);

		if (p)
			marks[p - s->processes] = true;
	}
}

struct listen_addresses selection__server_addresses(const struct selection *sel, size_t endpoint,
						    int netns_fd, bool inside,
						    struct snapshot *sockets)
{
	const struct experiment *e = sel->e;
	struct listener_filter f = {.ports = endpoint__server_ports(e, &e->endpoints[endpoint])};
	_cleanup_free_ struct port_range *ports = f.ports.v;
	_cleanup_free_ bool *processes = NULL;
	struct netns_id id;

	if (!(e->n_roles || e->n_workloads || e->n_probes) || netns__id(netns_fd, &id))
		return (struct listen_addresses){0};
	for (const struct selection_member *x = sel->v; x < sel->v + sel->n; x++) {
		if (x->endpoint != endpoint || !selects_processes(sel, x, netns_fd) ||
		    !load_sockets(sel, sockets))
			continue;
		f.processes = processes =
			processes ?: xcalloc(sockets->n_processes + 1, sizeof(bool));
		mark_processes(sel, x, sockets, processes);
	}
	if (processes || (ports && load_sockets(sel, sockets)))
		for (f.netns = 0; f.netns < sockets->n_netns; f.netns++)
			if (netns_id__equal(&sockets->netns[f.netns].id, &id))
				return listen_addresses__find(sockets, &f, inside);
	return (struct listen_addresses){0};
}

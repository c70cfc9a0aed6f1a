// SPDX-License-Identifier: GPL-2.0-only
#include "observe/traffic/port_owners.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <dirent.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Servers open their listeners first, and reading all descriptors would delay the controller. */
#define FDS_MAX 256
#define SCAN_FDS_MAX 8192 /* of all processes together */
/* A process may listen before the selection has found it, but not for longer than this. */
#define JOIN_NS (5 * NS_PER_S)

struct owned_port {
	struct netns_id netns;
	uint16_t port;
	uint32_t inode;
	const char *name;	/* of its process's endpoint, or NULL */
	const char *netns_name; /* the endpoint of the whole namespace, or NULL */
	int64_t seen_ns;	/* when this listener was first seen */
	uint64_t as_of_ns;	/* of the list of processes that was last searched for it */
	bool tagged; /* the kernel knows its process, as it does if that is on a side of a fault */
	bool used_by_other; /* a server that is no endpoint has responded from this port too */
};

struct owned_socket {
	uint32_t inode;
	const struct dp_member *member;
};

struct port_owners {
	const struct dp_plan *plan;
	struct owned_port *ports;
	size_t n_ports;
	struct owned_socket *sockets;
	size_t n_sockets;
	int64_t scanned_ns;
};

struct port_owners *port_owners__new(const struct dp_plan *plan)
{
	struct port_owners *o = xcalloc(1, sizeof(*o));

	*o = (struct port_owners){.plan = plan, .scanned_ns = INT64_MIN};
	return o;
}

void port_owners__free(struct port_owners *o)
{
	if (!o)
		return;
	free(o->ports);
	free(o->sockets);
	free(o);
}

static void add_sockets(struct port_owners *o, const struct dp_member *m, pid_t pid, size_t *n_fds)
{
	const struct dirent *d;
	char text[64];
	DIR *dir;

	snprintf(text, sizeof(text), "/proc/%d/fd", pid);
	dir = opendir(text);
	if (!dir)
		return;
	for (size_t i = 0; i < FDS_MAX && (d = readdir(dir)); i++, ++*n_fds) {
		const ssize_t n = readlinkat(dirfd(dir), d->d_name, text, sizeof(text) - 1);
		uint32_t inode;

		text[n < 0 ? 0 : n] = '\0';
		if (sscanf(text, "socket:[%u]", &inode) == 1)
			*ARRAY_ADD(o->sockets, o->n_sockets) = (struct owned_socket){inode, m};
	}
	closedir(dir);
}

static const struct dp_member *member_with(struct port_owners *o, uint32_t inode, int64_t now)
{
	const struct dp_plan *plan = o->plan;

	if (o->scanned_ns != now) {
		size_t n_fds = 0;

		free(TAKE_PTR(o->sockets));
		o->n_sockets = 0;
		o->scanned_ns = now;
		for (const struct dp_member *m = plan->members; m < plan->members + plan->n_members;
		     m++)
			for (size_t i = 0; i < m->n_processes && n_fds < SCAN_FDS_MAX; i++)
				add_sockets(o, m, m->processes[i].pid, &n_fds);
	}
	for (size_t i = 0; i < o->n_sockets; i++)
		if (o->sockets[i].inode == inode)
			return o->sockets[i].member;
	return NULL;
}

/* Returns the name of @m in the namespace, if it is there and has @by_socket; else NULL. */
static const char *name_in(const struct dp_member *m, const struct netns_id *netns, bool by_socket)
{
	struct netns_id id;

	for (const struct dp_instance *p = m->instances; p < m->instances + m->n_instances; p++)
		if (p->by_socket == by_socket && !netns__id(p->netns_fd, &id) &&
		    netns_id__equal(&id, netns))
			return p->label ?: m->name;
	return NULL;
}

static const char *first_in(const struct dp_plan *plan, const struct netns_id *netns,
			    bool by_socket)
{
	const char *name = NULL;

	for (size_t i = 0; i < plan->n_members && !name; i++)
		name = name_in(&plan->members[i], netns, by_socket);
	return name;
}

static struct owned_port *port_of(struct port_owners *o, const struct listen_sample *s)
{
	struct owned_port *p;

	for (p = o->ports; p < o->ports + o->n_ports; p++)
		if (p->port == s->port && netns_id__equal(&p->netns, &s->netns))
			return p;
	p = ARRAY_ADD(o->ports, o->n_ports);
	*p = (struct owned_port){.netns = s->netns, .port = s->port, .netns_name = s->node};
	return p;
}

static void find_owner(struct port_owners *o, struct owned_port *p, int64_t now)
{
	const struct dp_member *m;

	p->as_of_ns = o->plan->as_of_ns;
	if (!first_in(o->plan, &p->netns, true))
		return;
	m = member_with(o, p->inode, now);
	p->name = m ? name_in(m, &p->netns, true) : NULL;
	p->netns_name = first_in(o->plan, &p->netns, false);
}

const char *port_owners__name(struct port_owners *o, const struct listen_sample *s, int64_t now)
{
	struct owned_port *p;

	if (!o->plan->by_socket)
		return s->node;
	p = port_of(o, s);
	if (s->inode && s->inode != p->inode) {
		p->inode = s->inode;
		p->seen_ns = now;
		find_owner(o, p, now);
	} else if (!p->name && now - p->seen_ns < JOIN_NS && p->as_of_ns != o->plan->as_of_ns) {
		find_owner(o, p, now);
	}
	return p->name ?: p->netns_name;
}

static bool has_responses(const struct dp_bins *b)
{
	for (size_t i = 0; i < b->n; i++)
		if (b->v[i].reply_data_packets)
			return true;
	return false;
}

bool port_owners__resolve(struct port_owners *o, struct dp_bins *b)
{
	const bool has_client = strcmp(b->client, "other"), has_server = strcmp(b->server, "other");
	struct owned_port *found = NULL;
	bool shared = false, unique = true;

	for (struct owned_port *p = o->ports; p < o->ports + o->n_ports; p++) {
		shared |= p->name || !p->netns_name;
		if (!p->name || p->port != b->port || b->proto != IPPROTO_TCP)
			continue;
		p->tagged |= !strcmp(b->server, p->name);
		/* A local response has no known client, but has the name of a tagged server. */
		p->used_by_other |= !has_server && (has_client || p->tagged) && has_responses(b);
		unique &= !found || !strcmp(found->name, p->name);
		found = p;
	}
	if (has_server)
		return true;
	if (!found || !unique || found->used_by_other)
		return !shared || has_client || found;
	b->server = found->name;
	return true;
}

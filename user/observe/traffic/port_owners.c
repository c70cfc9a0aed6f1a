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

/* A port on which the process of an endpoint has listened. */
struct owned_port {
	const char *name;
	uint16_t port;
	int64_t seen_ns;    /* when it last did */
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
	bool shared; /* some listener is not simply that of its namespace's endpoint */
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

static struct owned_port *port_of(struct port_owners *o, const struct tcp_listener *l)
{
	struct owned_port *p;

	for (p = o->ports; p < o->ports + o->n_ports; p++)
		if (p->port == l->port && !strcmp(p->name, l->name))
			return p;
	p = ARRAY_ADD(o->ports, o->n_ports);
	*p = (struct owned_port){.name = l->name, .port = l->port};
	return p;
}

static void find_owner(struct port_owners *o, struct tcp_listener *l, int64_t now)
{
	const struct dp_member *m;

	l->as_of_ns = o->plan->as_of_ns;
	if (!first_in(o->plan, &l->netns, true))
		return;
	m = member_with(o, l->inode, now);
	l->name = m ? name_in(m, &l->netns, true) : NULL;
	l->of_process = l->name;
	if (!l->name)
		l->name = first_in(o->plan, &l->netns, false);
	o->shared |= l->of_process || !l->name;
}

void port_owners__name(struct port_owners *o, struct tcp_listener *l, int64_t now)
{
	if (!l->searched) {
		l->searched = true;
		l->seen_ns = now;
		l->name = l->node;
		if (o->plan->by_socket)
			find_owner(o, l, now);
	} else if (o->plan->by_socket && !l->of_process && now - l->seen_ns < JOIN_NS &&
		   l->as_of_ns != o->plan->as_of_ns) {
		find_owner(o, l, now);
	}
	if (l->of_process)
		port_of(o, l)->seen_ns = now;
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
	const struct owned_port *last = NULL;
	bool unique = true;

	if (strcmp(b->server, "other") != 0)
		return true;
	for (struct owned_port *p = o->ports; p < o->ports + o->n_ports; p++) {
		if (p->port != b->port || b->proto != IPPROTO_TCP)
			continue;
		/* The hooks know the sender of every response of an endpoint. */
		p->used_by_other |= has_responses(b);
		if (last && p->seen_ns < last->seen_ns)
			continue;
		unique = !last || p->seen_ns > last->seen_ns;
		last = p;
	}
	if (last && unique && !last->used_by_other)
		b->server = last->name;
	return last || !o->shared || strcmp(b->client, "other") != 0;
}

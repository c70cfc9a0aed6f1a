// SPDX-License-Identifier: GPL-2.0-only
#include "inject/discover/listeners.h"

#include "lib/abi.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"

#include <string.h>

struct listener_list {
	const struct discover_socket **v; /* sorted by port */
	size_t n;
};

bool discover_socket__accepts(const struct discover_socket *k, const struct chaos_addr *addr)
{
	static const uint8_t zero[16];
	const struct chaos_addr bound = addr__from(k->family, k->local);
	const struct chaos_addr any4 = addr__from(AF_INET, zero), any6 = addr__from(AF_INET6, zero);

	if (addr__equal(&bound, &any4))
		return addr__is_v4(addr);
	if (addr__equal(&bound, &any6))
		return !addr__is_v4(addr) || !k->v6only;
	return addr__equal(&bound, addr);
}

static void add_listener(struct listener_list *l, const struct discover_socket *k,
			 const struct port_list *ports)
{
	bool wanted = !ports;

	if (!k->listening || k->proto != DISCOVER_TCP)
		return;
	for (size_t i = 0; !wanted && i < ports->n; i++)
		wanted = ports->v[i].lo <= k->local_port && k->local_port <= ports->v[i].hi;
	if (wanted)
		*ARRAY_ADD(l->v, l->n) = k;
}

static int by_port(const void *a, const void *b)
{
	const struct discover_socket *x = *(const struct discover_socket *const *)a;
	const struct discover_socket *y = *(const struct discover_socket *const *)b;

	return CMP(x->local_port, y->local_port);
}

/* @ports is NULL for all ports. */
static struct listener_list find_listeners(const struct snapshot *s,
					   const struct listener_filter *f,
					   const struct port_list *ports)
{
	const struct discover_netns *n = &s->netns[f->netns];
	struct listener_list l = {0};

	for (size_t i = 0; !f->processes && i < n->n_sockets; i++)
		add_listener(&l, &n->sockets[i], ports);
	for (size_t i = 0; f->processes && i < s->n_owners; i++)
		if (s->owners[i].netns == f->netns && f->processes[s->owners[i].process])
			add_listener(&l, &n->sockets[s->owners[i].socket], ports);
	if (l.n)
		qsort(l.v, l.n, sizeof(const struct discover_socket *), by_port);
	return l;
}

struct address_search {
	struct listener_list listeners;
	bool any_port; /* it is not known which ports matter, so one is enough */
	size_t most;   /* the number of ports of each address in @best */
	struct listen_addresses best;
};

static void try_address(struct address_search *x, const struct chaos_addr *addr)
{
	size_t n = 0;
	uint16_t last = 0;

	for (size_t i = 0; i < x->listeners.n && !(n && x->any_port); i++) {
		const struct discover_socket *k = x->listeners.v[i];

		if (k->local_port != last && discover_socket__accepts(k, addr)) {
			last = k->local_port;
			n++;
		}
	}
	if (!n || n < x->most)
		return;
	if (n > x->most)
		listen_addresses__reset(&x->best);
	x->most = n;
	addr__format(addr, ARRAY_ADD(x->best.v, x->best.n)->ip, INET6_ADDRSTRLEN);
}

static void try_devices(struct address_search *x, const struct netns_scan *scan, int family,
			bool loopback)
{
	for (size_t i = 0; i < scan->n_addrs; i++) {
		const struct addr_info *a = &scan->addrs[i];
		const struct chaos_addr addr = addr__from(a->family, a->addr);

		if (a->family == family && addr__is_loopback(&addr) == loopback &&
		    !addr_info__is_link_local(a))
			try_address(x, &addr);
	}
}

/* All of 127.0.0.0/8 is local, although the device lists only one address. */
static void try_loopback(struct address_search *x, const struct netns_scan *scan)
{
	try_devices(x, scan, AF_INET, true);
	for (size_t i = 0; i < x->listeners.n; i++) {
		const struct discover_socket *k = x->listeners.v[i];
		const struct chaos_addr bound = addr__from(k->family, k->local);

		if (addr__is_v4(&bound) && addr__is_loopback(&bound))
			try_address(x, &bound);
	}
	try_devices(x, scan, AF_INET6, true);
}

struct listen_addresses listen_addresses__find(const struct snapshot *s,
					       const struct listener_filter *f, bool inside)
{
	const struct netns_scan *scan = &s->netns[f->netns].scan;
	struct address_search x = {.listeners = find_listeners(s, f, &f->ports)};

	x.any_port = !x.listeners.n && f->processes;
	if (x.any_port)
		x.listeners = find_listeners(s, f, NULL);
	try_devices(&x, scan, AF_INET, false);
	try_devices(&x, scan, AF_INET6, false);
	if (inside)
		try_loopback(&x, scan);
	if (f->processes && x.listeners.n &&
	    x.listeners.v[0]->local_port == x.listeners.v[x.listeners.n - 1]->local_port)
		x.best.only_port = x.listeners.v[0]->local_port;
	free(x.listeners.v);
	return x.best;
}

const char *listen_addresses__choose(const struct listen_addresses *l, const char *preferred)
{
	for (size_t i = 0; i < l->n; i++)
		if (!strcmp(l->v[i].ip, preferred))
			return preferred;
	return l->n ? l->v[0].ip : preferred;
}

void listen_addresses__reset(struct listen_addresses *l)
{
	free(l->v);
	*l = (struct listen_addresses){0};
}

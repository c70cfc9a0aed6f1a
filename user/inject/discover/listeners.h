/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * listeners.h: the rule for the address at which clients reach a server. It is one that accepts
 * connections on as many of the server's TCP ports as any does. The caller's default is kept if it
 * is among those, or if nothing listens.
 */
#ifndef CHAOS_DISCOVER_LISTENERS_H
#define CHAOS_DISCOVER_LISTENERS_H

#include "inject/discover/discover.h"
#include "lib/addr.h"

#include <netinet/in.h>

/*
 * A server is the listeners of @processes on @ports, or on any port if they have none of these.
 * Without @processes, it is all listeners on @ports.
 */
struct listener_filter {
	uint32_t netns;	       /* index in the snapshot */
	const bool *processes; /* one for each process of the snapshot; or NULL */
	struct port_list ports;
};

/* Addresses that are equally good: those of devices before loopback, and IPv4 before IPv6. */
struct listen_addresses {
	struct listen_address {
		char ip[INET6_ADDRSTRLEN];
	} * v;
	size_t n;
	uint16_t only_port; /* if the server is known by its processes, and has one port; or 0 */
};

/*
 * Finds the addresses of a server in @s, which has sockets. With @inside, they are for clients in
 * the same namespace, and so may be loopback addresses.
 */
struct listen_addresses listen_addresses__find(const struct snapshot *s,
					       const struct listener_filter *f, bool inside);
/* Returns @preferred, unless @l has only other addresses. The result may be borrowed from @l. */
const char *listen_addresses__choose(const struct listen_addresses *l, const char *preferred);
void listen_addresses__reset(struct listen_addresses *l);

/* Returns true if the listener @k accepts connections to @addr, an address of its namespace. */
bool discover_socket__accepts(const struct discover_socket *k, const struct chaos_addr *addr);

#endif

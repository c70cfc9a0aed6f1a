/* SPDX-License-Identifier: GPL-2.0-only */
/* network.h: access to the network namespaces of a snapshot, and the parser of their sockets. */
#ifndef CHAOS_DISCOVER_NETWORK_H
#define CHAOS_DISCOVER_NETWORK_H

#include "inject/discover/discover.h"

#include <linux/netlink.h>

/* Returns a descriptor of the namespace @n, or a negative errno. */
int snapshot__open_netns(const struct snapshot *s, const struct discover_netns *n);

struct socket_dump {
	struct discover_netns *netns;
	enum discover_proto proto;
	bool traffic; /* also read the counters */
	bool closed;  /* the messages are about destroyed sockets; needs @traffic */
};

/*
 * A libmnl callback that adds one sock_diag message, which may be forged, to a struct socket_dump.
 */
int socket_dump__add(const struct nlmsghdr *h, void *data);

#endif

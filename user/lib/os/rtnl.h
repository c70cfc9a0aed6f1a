/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rtnl.h: the few rtnetlink requests that labs and the delay line need. They act in the namespace
 * of the socket, and return 0 or the kernel's negative errno.
 */
#ifndef CHAOS_RTNL_H
#define CHAOS_RTNL_H

#include "lib/os/netlink.h"

#include <stdint.h>

/* Open a socket in the namespace @netns_fd. It stays there, whichever thread uses it. */
int rtnl__open(int netns_fd, struct mnl_socket **ret);

/* The index of @name; -ENODEV if there is none. */
int rtnl__ifindex(struct mnl_socket *nl, const char *name);

/*
 * Returns whether the namespace has an ID for @netns_fd. It gets one when it lists a device whose
 * peer or parent is there.
 */
bool rtnl__has_nsid(struct mnl_socket *nl, int netns_fd);

/*
 * Replaces @addr, of 4 or 16 bytes, by the gateway of the route to it, if that has one, or by zeros
 * if the gateway is of the other family. Returns the index of its device, or a negative errno if
 * there is no route.
 */
int rtnl__next_hop(struct mnl_socket *nl, int family, void *addr);

int rtnl__up(struct mnl_socket *nl, int ifindex);

/*
 * Adds a bridge and brings it up. It forwards at once and floods multicast: no spanning tree, no
 * forward delay, and no IGMP or MLD snooping.
 */
int rtnl__add_bridge(struct mnl_socket *nl, const char *name);

struct rtnl_veth_end {
	const char *name;
	const uint8_t *mac; /* 6 bytes; NULL: the kernel chooses */
	uint32_t mtu;	    /* 0: the kernel's default */
	uint32_t group;	    /* for rtnl__delete_group(); 0: the default group */
	uint32_t rx_queues; /* 0: one */
	int master;	    /* the bridge of which it is a port; 0: none */
	bool up;
	bool silent;	   /* no ARP, no multicast group */
	bool segments_gso; /* GSO packets are segmented before they reach it */
};

/* Adds a veth pair. The end @peer is created directly in the namespace @peer_netns_fd. */
int rtnl__add_veth(struct mnl_socket *nl, const struct rtnl_veth_end *local,
		   const struct rtnl_veth_end *peer, int peer_netns_fd);

/* @family is AF_INET or AF_INET6; an IPv6 address is usable at once (no duplicate detection). */
int rtnl__add_address(struct mnl_socket *nl, int ifindex, int family, const void *addr,
		      unsigned int prefixlen);

int rtnl__set_mtu(struct mnl_socket *nl, int ifindex, uint32_t mtu);

/* If the length is 0 when the device first comes up, the device gets no qdisc. */
int rtnl__set_queue_len(struct mnl_socket *nl, int ifindex, uint32_t packets);

/* Set the device up. It sends nothing of its own: no IPv6 address, no ARP, no multicast group. */
int rtnl__up_silent(struct mnl_socket *nl, int ifindex);

/* Reads the device's own drops: those of a TAP with a full queue, or of a veth with a full peer. */
int rtnl__tx_dropped(struct mnl_socket *nl, int ifindex, uint64_t *ret);

int rtnl__delete_link(struct mnl_socket *nl, int ifindex);
/* Deletes all devices of @group, which takes as long as deleting one: about 20 ms. */
int rtnl__delete_group(struct mnl_socket *nl, uint32_t group);

/*
 * A veth device transmits nothing until it has a qdisc. The end that comes up first only gets one
 * from a kernel thread (linkwatch), up to a second after the other end is up, and drops its packets
 * until then. This attaches noqueue, which it would get anyway, right away.
 */
int rtnl__activate(struct mnl_socket *nl, int ifindex);

/*
 * Add fq as the root qdisc, for packets with an earliest departure time (EDT): @limit packets, no
 * lower limit per flow, and times up to @horizon_ns ahead. Returns -ENOENT if the kernel has no fq.
 */
int rtnl__add_fq(struct mnl_socket *nl, int ifindex, uint32_t limit, int64_t horizon_ns);

/* Add a netem qdisc without any impairment. Returns -ENOENT if the kernel has no netem. */
int rtnl__add_netem(struct mnl_socket *nl, int ifindex);

/* All qdiscs of the namespace together. */
struct rtnl_queues {
	uint64_t packets, bytes; /* currently queued */
	uint64_t drops;
};
int rtnl__queues(struct mnl_socket *nl, struct rtnl_queues *ret);
/* A libmnl callback that adds one message of the response to @arg, a struct rtnl_queues. */
int rtnl__on_queue(const struct nlmsghdr *h, void *arg);

#endif

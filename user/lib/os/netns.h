/* SPDX-License-Identifier: GPL-2.0-only */
/* netns.h: opens, creates and enters network namespaces, and lists their devices and addresses. */
#ifndef CHAOS_NETNS_H
#define CHAOS_NETNS_H

#include "lib/error.h"

#include <net/if.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

/* Identifies a namespace: device and inode of its nsfs file. */
struct netns_id {
	dev_t dev;
	ino_t ino;
};

static inline bool netns_id__equal(const struct netns_id *a, const struct netns_id *b)
{
	return a->ino == b->ino && a->dev == b->dev;
}

/*
 * Open @name, which is a path if it contains '/', a pid if it is a number, and otherwise a name in
 * /run/netns. Returns a close-on-exec descriptor, -ENOENT (the message suggests a similar name),
 * -EINVAL if it is not a network namespace, or -ESRCH for a pid that does not exist.
 */
int netns__open(const char *name, struct error *err);
int netns__open_self(void); /* the calling thread's; a descriptor or a negative errno */
/* Create an anonymous namespace, which exists while it is open or in use. Returns a descriptor. */
int netns__create(void);
int netns__id(int fd, struct netns_id *ret);
bool netns__same(int fd_a, int fd_b);

/* Move the calling thread into @fd. Pass @ret_old to netns__leave() to return. */
int netns__enter(int fd, int *ret_old);
void netns__leave(int *old); /* sets *old to -1; accepts NULL and -1 */
/*
 * Calls @fn, which enters the namespaces of unrelated processes, in a thread of its own. A process
 * is listed in the namespace of its main thread, so `ip netns pids NAME | xargs kill` would
 * otherwise kill chaos, and other runs could select it.
 */
void netns__visit(void *(*fn)(void *arg), void *arg);

/* Counters of a device since it was created. With GSO and GRO, up to 64 KiB count as one packet. */
struct link_stats {
	uint64_t rx_bytes, tx_bytes, rx_packets, tx_packets, rx_dropped, tx_dropped;
};

struct link_info {
	int ifindex;
	char name[IFNAMSIZ];
	char kind[16]; /* "veth", "bridge", "vlan", ... or "" */
	bool loopback;
	bool up;
	bool is_l3; /* its packets have no link-layer header, as with TUN and WireGuard */
	int master; /* ifindex of the bridge or bond that it is a port of, 0 = none */
	int lower;  /* ifindex of the device below it in the same namespace (VLAN), 0 = none */
	int peer; /* of a veth device: the ifindex of its other end in another namespace, 0 = none */
	struct link_stats stats; /* zeros if the kernel reports none */
};

struct addr_info {
	int ifindex;
	uint8_t family; /* AF_INET, AF_INET6 */
	uint8_t addr[16];
	uint8_t prefixlen;
};

/* Returns whether @a is in 169.254.0.0/16 or fe80::/10, which every link may use. */
static inline bool addr_info__is_link_local(const struct addr_info *a)
{
	return a->family == AF_INET ? a->addr[0] == 169 && a->addr[1] == 254
				    : a->addr[0] == 0xfe && (a->addr[1] & 0xc0) == 0x80;
}

struct netns_scan {
	struct link_info *links;
	size_t n_links;
	struct addr_info *addrs;
	size_t n_addrs;
	bool forwards; /* net.ipv4.ip_forward or net.ipv6.conf.all.forwarding is on */
};

/* Returns the device with this index, or NULL. 0 is not a valid index. */
static inline const struct link_info *netns_scan__link(const struct netns_scan *s, int ifindex)
{
	for (size_t i = 0; ifindex && i < s->n_links; i++)
		if (s->links[i].ifindex == ifindex)
			return &s->links[i];
	return NULL;
}

/* Returns the first entry with the address @addr, or NULL. */
struct chaos_addr;
const struct addr_info *netns_scan__address(const struct netns_scan *scan,
					    const struct chaos_addr *addr);

/* List the devices and addresses of the namespace @fd. On failure, @ret is zeroed. */
int netns__scan(int fd, struct netns_scan *ret);
void netns_scan__reset(struct netns_scan *s);

/*
 * Callbacks for libmnl: add one message of a dump to @data, a struct netns_scan. The message may
 * not be from the kernel: root in a container may send to our port from inside that namespace.
 */
struct nlmsghdr;
int netns_scan__on_link(const struct nlmsghdr *h, void *data);
int netns_scan__on_addr(const struct nlmsghdr *h, void *data);

/* Returns a netlink socket that becomes readable when a link or an address in @fd changes. */
int netns__monitor(int fd);
/* Consume its pending notifications. Returns true if there were any, or if some were lost. */
bool netns__drain(int monitor_fd);

#endif

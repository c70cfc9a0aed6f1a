// SPDX-License-Identifier: GPL-2.0-only
#include "lab/network.h"

#include "lib/cleanup.h"
#include "lib/os/rtnl.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#define LO_IFINDEX 1

struct sysctl {
	const char *path; /* below /proc/sys/net */
	const char *value;
};

/*
 * A new namespace inherits some settings of the host (devconf_inherit_init_net). A lab must be the
 * same on every host. Settings that do not exist or cannot be written are left as they are.
 */
static const struct sysctl node_sysctls[] = {
	{"ipv4/ip_forward", "0"},
	{"ipv4/conf/all/rp_filter", "0"},
	{"ipv4/conf/default/rp_filter", "0"},
	{"ipv4/conf/all/arp_ignore", "0"},
	{"ipv4/conf/all/arp_announce", "0"},
	{"ipv4/conf/all/arp_filter", "0"},
	{"ipv6/conf/all/forwarding", "0"},
	{"ipv6/conf/all/disable_ipv6", "0"},
	{"ipv6/conf/default/disable_ipv6", "0"},
	/* With these, link-local addresses can be used at once, and nothing waits for a router. */
	{"ipv6/conf/all/accept_dad", "0"},
	{"ipv6/conf/default/accept_dad", "0"},
	{"ipv6/conf/default/router_solicitations", "0"},
	/* MLD reports end before the run begins, so that a fault has no hits without traffic. */
	{"ipv6/conf/default/mldv2_unsolicited_report_interval", "1"},
};

/* The bridge has no addresses and sends no packets of its own. */
static const struct sysctl bridge_sysctls[] = {
	{"ipv6/conf/default/disable_ipv6", "1"},
};

static void set_sysctls(const struct sysctl *s, size_t n)
{
	for (; n; n--, s++) {
		_cleanup_close_ int fd = -1;
		char path[128];

		snprintf(path, sizeof(path), "/proc/sys/net/%s", s->path);
		fd = open(path, O_WRONLY | O_CLOEXEC);
		if (fd >= 0)
			(void)!write(fd, s->value, strlen(s->value));
	}
}

/* Create a network namespace with lo up, and return its descriptor. */
static int new_netns(const struct sysctl *sysctls, size_t n, struct error *err)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	_cleanup_close_ int fd = netns__create();
	_cleanup_(netns__leave) int old = -1;
	int r;

	if (fd < 0)
		return err__set(err, fd, "cannot create a network namespace: %s%s", strerror(-fd),
				fd == -EPERM ? " (root is needed)" : "");
	r = netns__enter(fd, &old);
	if (r)
		return err__set(err, r, "cannot enter a new network namespace: %m");
	set_sysctls(sysctls, n);
	r = netlink__open(NETLINK_ROUTE, &nl);
	if (r)
		return err__set(err, r, "cannot open a netlink socket: %m");
	r = rtnl__up(nl, LO_IFINDEX);
	if (r)
		return err__set(err, r, "cannot bring lo up: %m");
	return TAKE_FD(fd);
}

static int create_namespaces(struct lab_nodes *nodes, lab_progress_fn *progress, void *arg,
			     struct error *err)
{
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		struct running_node *n = &nodes->v[i];
		int r = new_netns(node_sysctls, ARRAY_SIZE(node_sysctls), err);

		if (r < 0)
			return r;
		n->netns = r;
		r = netns__id(r, &n->id);
		if (r)
			return err__set(err, r, "%s: network namespace: %s", n->spec->name,
					strerror(-r));
		if (progress)
			progress(arg, "network namespaces are created", i + 1, nodes->e->n_nodes);
	}
	return 0;
}

/* Returns the bridge's ifindex, and a socket in its namespace. */
static int create_bridge(int netns, struct mnl_socket **nl)
{
	int r = rtnl__open(netns, nl);

	if (r)
		return r;
	r = rtnl__add_bridge(*nl, "br0");
	if (r)
		return r;
	return rtnl__ifindex(*nl, "br0");
}

static int create_links(struct lab_nodes *nodes, int bridge_netns, lab_progress_fn *progress,
			void *arg, struct error *err)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int bridge = create_bridge(bridge_netns, &nl);

	if (bridge < 0)
		return err__set(err, bridge, "cannot create a bridge: %s%s", strerror(-bridge),
				bridge == -EOPNOTSUPP ? " (kernel module bridge)" : "");
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		/* Locally administered, the same in each run: 02:00 and the IPv4 address. */
		uint8_t mac[6] = {0x02, 0x00, 10, 99, 0, (uint8_t)(i + 1)};
		char port[32]; /* "port254" */
		const struct rtnl_veth_end local = {.name = port, .master = bridge, .up = true};
		const struct rtnl_veth_end peer = {.name = "eth0", .mac = mac};
		int r;

		snprintf(port, sizeof(port), "port%zu", i + 1);
		r = rtnl__add_veth(nl, &local, &peer, nodes->v[i].netns);
		if (r)
			return err__set(err, r, "%s: cannot create a veth pair: %s%s",
					nodes->v[i].spec->name, strerror(-r),
					r == -EOPNOTSUPP ? " (kernel module veth)" : "");
		if (progress)
			progress(arg, "nodes are connected", i + 1, nodes->e->n_nodes);
	}
	return 0;
}

static int configure_node(const struct running_node *n)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	struct in6_addr ip6;
	struct in_addr ip;
	int eth0, r = rtnl__open(n->netns, &nl);

	if (r)
		return r;
	eth0 = rtnl__ifindex(nl, "eth0");
	if (eth0 < 0)
		return eth0;
	inet_pton(AF_INET, n->ip, &ip);
	inet_pton(AF_INET6, n->ip6, &ip6);
	r = rtnl__up(nl, eth0);
	if (r)
		return r;
	r = rtnl__add_address(nl, eth0, AF_INET, &ip, 24);
	if (r)
		return r;
	return n->has_ip6 ? rtnl__add_address(nl, eth0, AF_INET6, &ip6, 64) : 0;
}

int lab_network__create(struct lab_nodes *nodes, int *bridge_netns, lab_progress_fn *progress,
			void *arg, struct error *err)
{
	int r = create_namespaces(nodes, progress, arg, err);

	if (r)
		return r;
	*bridge_netns = new_netns(bridge_sysctls, ARRAY_SIZE(bridge_sysctls), err);
	if (*bridge_netns < 0)
		return *bridge_netns;
	r = create_links(nodes, *bridge_netns, progress, arg, err);
	if (r)
		return r;
	for (size_t i = 0; i < nodes->e->n_nodes; i++) {
		r = configure_node(&nodes->v[i]);
		if (r)
			return err__set(err, r, "%s: cannot configure eth0: %m",
					nodes->v[i].spec->name);
	}
	return 0;
}

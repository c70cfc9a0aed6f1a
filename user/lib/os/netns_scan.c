// SPDX-License-Identifier: GPL-2.0-only
/* netns_scan.c: lists the devices and addresses of a namespace, and reports changes (rtnetlink). */
#include "lib/os/netns.h"

#include "lib/abi.h"
#include "lib/addr.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/netlink.h"
#include "lib/os/rtnl.h"

#include <libmnl/libmnl.h>
#include <linux/if_arp.h>
#include <linux/if_link.h>
#include <linux/netconf.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

/*
 * If something changes during a dump, the dump may be inconsistent, and we try again. After this
 * many attempts we use the last dump: the monitor reports later changes.
 */
#define SCAN_TRIES 8

/* @family is the first byte of the body in every type of request. */
static int dump_of(struct mnl_socket *nl, uint8_t family, uint16_t type, size_t body, mnl_cb_t cb,
		   void *data)
{
	char buf[256] __attribute__((aligned(8)));
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);

	h->nlmsg_type = type;
	h->nlmsg_flags = NLM_F_DUMP;
	*(uint8_t *)mnl_nlmsg_put_extra_header(h, body) = family;
	return netlink__request(nl, h, cb, data);
}

static int dump(struct mnl_socket *nl, uint16_t type, size_t body, mnl_cb_t cb, void *data)
{
	return dump_of(nl, AF_UNSPEC, type, body, cb, data);
}

static void copy_str(char *dst, size_t size, const struct nlattr *a)
{
	size_t n = strnlen(mnl_attr_get_str(a), mnl_attr_get_payload_len(a));

	n = n < size ? n : size - 1;
	memcpy(dst, mnl_attr_get_str(a), n);
	dst[n] = 0;
}

static uint32_t get_u32(const struct nlattr *a)
{
	return a && mnl_attr_get_payload_len(a) >= 4 ? mnl_attr_get_u32(a) : 0;
}

static void copy_stats(const struct nlattr *a, struct link_stats *ret)
{
	/* Everything that we read is before this offset in all kernel versions. */
	const size_t len = offsetof(struct rtnl_link_stats64, multicast);
	struct rtnl_link_stats64 st;

	if (!a || mnl_attr_get_payload_len(a) < len)
		return;
	memcpy(&st, mnl_attr_get_payload(a), len);
	*ret = (struct link_stats){
		.rx_bytes = st.rx_bytes,
		.tx_bytes = st.tx_bytes,
		.rx_packets = st.rx_packets,
		.tx_packets = st.tx_packets,
		.rx_dropped = st.rx_dropped,
		.tx_dropped = st.tx_dropped,
	};
}

int netns_scan__on_link(const struct nlmsghdr *h, void *data)
{
	const struct ifinfomsg *m = mnl_nlmsg_get_payload(h);
	struct netlink_attrs t = {0}, info = {0};
	const struct nlattr *kind;
	struct netns_scan *s = data;
	struct link_info *l;

	if (h->nlmsg_type != RTM_NEWLINK || mnl_nlmsg_get_payload_len(h) < sizeof(*m) ||
	    m->ifi_family != AF_UNSPEC)
		return MNL_CB_OK;
	mnl_attr_parse(h, sizeof(*m), netlink__on_attr, &t);
	if (!t.v[IFLA_IFNAME])
		return MNL_CB_OK;
	l = ARRAY_ADD(s->links, s->n_links);
	*l = (struct link_info){
		.ifindex = m->ifi_index,
		.loopback = m->ifi_flags & IFF_LOOPBACK,
		.is_l3 = m->ifi_type == ARPHRD_NONE,
		.up = m->ifi_flags & IFF_UP,
		.master = (int)get_u32(t.v[IFLA_MASTER]),
	};
	copy_str(l->name, sizeof(l->name), t.v[IFLA_IFNAME]);
	copy_stats(t.v[IFLA_STATS64], &l->stats);
	if (t.v[IFLA_LINKINFO])
		mnl_attr_parse_nested(t.v[IFLA_LINKINFO], netlink__on_attr, &info);
	kind = info.v[IFLA_INFO_KIND];
	if (kind)
		copy_str(l->kind, sizeof(l->kind), kind);
	/*
	 * IFLA_LINK is the lower device, with two exceptions. For veth and netkit it is the peer.
	 * With IFLA_LINK_NETNSID it is an index of another namespace.
	 */
	if (!t.v[IFLA_LINK_NETNSID] && strcmp(l->kind, "veth") != 0 &&
	    strcmp(l->kind, "netkit") != 0 && (int)get_u32(t.v[IFLA_LINK]) != l->ifindex)
		l->lower = (int)get_u32(t.v[IFLA_LINK]);
	if (t.v[IFLA_LINK_NETNSID] && !strcmp(l->kind, "veth"))
		l->peer = (int)get_u32(t.v[IFLA_LINK]);
	return MNL_CB_OK;
}

int netns_scan__on_addr(const struct nlmsghdr *h, void *data)
{
	const struct ifaddrmsg *m = mnl_nlmsg_get_payload(h);
	struct netns_scan *s = data;
	struct netlink_attrs t = {0};
	const struct nlattr *local;
	struct addr_info *a;
	size_t size;

	if (h->nlmsg_type != RTM_NEWADDR || mnl_nlmsg_get_payload_len(h) < sizeof(*m) ||
	    (m->ifa_family != AF_INET && m->ifa_family != AF_INET6))
		return MNL_CB_OK;
	size = m->ifa_family == AF_INET ? 4 : 16;
	mnl_attr_parse(h, sizeof(*m), netlink__on_attr, &t);
	/* With a point-to-point peer IFA_ADDRESS is the peer's. */
	local = t.v[IFA_LOCAL] ?: t.v[IFA_ADDRESS];
	if (!local || mnl_attr_get_payload_len(local) < size)
		return MNL_CB_OK;
	a = ARRAY_ADD(s->addrs, s->n_addrs);
	*a = (struct addr_info){
		.ifindex = (int)m->ifa_index,
		.family = m->ifa_family,
		.prefixlen = m->ifa_prefixlen,
	};
	memcpy(a->addr, mnl_attr_get_payload(local), size);
	return MNL_CB_OK;
}

static int on_netconf(const struct nlmsghdr *h, void *data)
{
	struct netlink_attrs t = {0};

	if (h->nlmsg_type != RTM_NEWNETCONF ||
	    mnl_nlmsg_get_payload_len(h) < sizeof(struct netconfmsg))
		return MNL_CB_OK;
	mnl_attr_parse(h, sizeof(struct netconfmsg), netlink__on_attr, &t);
	if ((int)get_u32(t.v[NETCONFA_IFINDEX]) == NETCONFA_IFINDEX_ALL &&
	    get_u32(t.v[NETCONFA_FORWARDING]))
		*(bool *)data = true;
	return MNL_CB_OK;
}

/*
 * Is forwarding enabled? This avoids /proc/sys, which gets slower with each network namespace,
 * because a lookup compares the entries of the same name in all of them.
 */
static bool forwards(struct mnl_socket *nl)
{
	bool any = false;

	/* A kernel without IPv6 has no entries for it. */
	dump_of(nl, AF_INET, RTM_GETNETCONF, sizeof(struct netconfmsg), on_netconf, &any);
	if (!any)
		dump_of(nl, AF_INET6, RTM_GETNETCONF, sizeof(struct netconfmsg), on_netconf, &any);
	return any;
}

/* Returns -EINTR if a dump was inconsistent (NLM_F_DUMP_INTR). */
static int dump_all(struct mnl_socket *nl, struct netns_scan *s)
{
	/*
	 * RTEXT_FILTER_SKIP_STATS is not used, because Linux 7.3 then omits the device's counters
	 * too.
	 */
	int r = dump(nl, RTM_GETLINK, sizeof(struct ifinfomsg), netns_scan__on_link, s);

	if (r)
		return r;
	return dump(nl, RTM_GETADDR, sizeof(struct ifaddrmsg), netns_scan__on_addr, s);
}

int netns__scan(int fd, struct netns_scan *ret)
{
	*ret = (struct netns_scan){0};
	for (int tries = 1;; tries++) {
		_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
		int r = rtnl__open(fd, &nl);

		if (r)
			return r;
		r = dump_all(nl, ret);
		if (!r || (r == -EINTR && tries == SCAN_TRIES)) {
			ret->forwards = forwards(nl);
			return 0;
		}
		netns_scan__reset(ret);
		if (r != -EINTR)
			return r;
	}
}

void netns_scan__reset(struct netns_scan *s)
{
	free(s->links);
	free(s->addrs);
	*s = (struct netns_scan){0};
}

int netns__monitor(int fd)
{
	/* Forwarding decides how packets are attributed, so its changes count too. */
	static const int groups[] = {RTNLGRP_LINK, RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR,
				     RTNLGRP_IPV4_NETCONF, RTNLGRP_IPV6_NETCONF};
	const struct sockaddr_nl any = {.nl_family = AF_NETLINK};
	_cleanup_(netns__leave) int old = -1;
	_cleanup_close_ int nl = -1;
	int r = netns__enter(fd, &old);

	if (r < 0)
		return r;
	nl = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
	/*
	 * Bind the socket to a port of its own. Without it, the socket has port 0 like the kernel,
	 * and gets no messages from the kernel.
	 */
	if (nl < 0 || bind(nl, (const struct sockaddr *)&any, sizeof(any)) < 0)
		return -errno;
	for (size_t i = 0; i < ARRAY_SIZE(groups); i++)
		if (setsockopt(nl, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, &groups[i],
			       sizeof(groups[i])) < 0)
			return -errno;
	return TAKE_FD(nl);
}

bool netns__drain(int monitor_fd)
{
	bool any = false;
	char buf[8192];

	for (;;) {
		ssize_t n = recv(monitor_fd, buf, sizeof(buf), MSG_DONTWAIT | MSG_TRUNC);

		/* ENOBUFS means that notifications were lost, so something has changed. */
		if (n > 0 || (n < 0 && errno == ENOBUFS))
			any = true;
		else if (n == 0 || errno != EINTR)
			return any;
	}
}

const struct addr_info *netns_scan__address(const struct netns_scan *scan,
					    const struct chaos_addr *addr)
{
	for (size_t i = 0; i < scan->n_addrs; i++) {
		struct chaos_addr own = addr__from(scan->addrs[i].family, scan->addrs[i].addr);

		if (addr__equal(&own, addr))
			return &scan->addrs[i];
	}
	return NULL;
}

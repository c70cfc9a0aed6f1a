// SPDX-License-Identifier: GPL-2.0-only
/*
 * vrrp.c: detects which node holds the virtual IP address, from a netlink dump of the addresses in
 * its namespace. This works with every implementation of VRRP or CARP.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/netlink.h"
#include "systems/parsers.h"
#include "systems/system.h"

#include <arpa/inet.h>
#include <libmnl/libmnl.h>
#include <linux/if_addr.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

struct vrrp_probe {
	struct role_probe role;
	struct mnl_socket *nl; /* NULL = none */
	struct vrrp_address vip;
};

static void vrrp_close(void *state)
{
	struct vrrp_probe *p = state;

	if (p->nl)
		mnl_socket_close(p->nl);
	p->nl = NULL;
}

static int connect_netlink(struct vrrp_probe *p)
{
	/* The kernel responds at once; a lost response must not hang the probe. */
	struct timeval limit = {.tv_usec = 100000};
	int r = netlink__open(NETLINK_ROUTE, &p->nl);

	if (r)
		return r;
	setsockopt(mnl_socket_get_fd(p->nl), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
	return 0;
}

static int vrrp_open(void *state, struct error *err)
{
	struct vrrp_probe *p = state;
	const char *vip = p->role.config->vip;
	/* keepalived writes a prefix length after the address. */
	_cleanup_free_ char *address = xstrndup(vip, strcspn(vip, "/"));
	int r;

	p->vip.family = strchr(address, ':') ? AF_INET6 : AF_INET;
	if (inet_pton(p->vip.family, address, p->vip.addr) != 1)
		return err__set(err, -EINVAL, "`%s` is not an IPv4 or IPv6 address", vip);
	r = connect_netlink(p);
	return r ? err__set(err, r, "netlink: %s", strerror(-r)) : 0;
}

int vrrp__on_address(const struct nlmsghdr *h, void *data)
{
	const struct ifaddrmsg *m = mnl_nlmsg_get_payload(h);
	struct netlink_attrs t = {0};
	const struct nlattr *a;
	struct vrrp_address *vip = data;
	size_t len = vip->family == AF_INET ? 4 : 16;

	if (h->nlmsg_type != RTM_NEWADDR || mnl_nlmsg_get_payload_len(h) < sizeof(*m) ||
	    m->ifa_family != vip->family)
		return MNL_CB_OK;
	mnl_attr_parse(h, sizeof(*m), netlink__on_attr, &t);
	/* On a link with a peer address, IFA_ADDRESS is that of the peer. */
	a = t.v[IFA_LOCAL] ?: t.v[IFA_ADDRESS];
	if (a && mnl_attr_get_payload_len(a) == len &&
	    !memcmp(mnl_attr_get_payload(a), vip->addr, len))
		vip->held = true;
	return MNL_CB_OK;
}

static int dump(struct vrrp_probe *p, int64_t deadline_ns)
{
	char buf[256];
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct ifaddrmsg *m = mnl_nlmsg_put_extra_header(h, sizeof(*m));
	int r;

	if (!p->nl) {
		r = connect_netlink(p);
		if (r)
			return r;
	}
	h->nlmsg_type = RTM_GETADDR;
	h->nlmsg_flags = NLM_F_DUMP;
	m->ifa_family = p->vip.family;
	p->vip.held = false;
	r = netlink__request(p->nl, h, vrrp__on_address, &p->vip);
	return r == -EAGAIN || (!r && clock__now() > deadline_ns) ? -ETIMEDOUT : r;
}

static void vrrp_query(void *state, int64_t deadline_ns, struct sample *s)
{
	struct vrrp_probe *p = state;
	int r = dump(p, deadline_ns);

	/* EINTR means that the addresses changed during the dump, so it may be incomplete. */
	if (r == -EINTR)
		r = dump(p, deadline_ns);
	s->recv_ns = clock__now();
	if (r) {
		vrrp_close(p);
		return sample__fail(s, CAUSE_OTHER, "netlink: %s", strerror(-r));
	}
	s->claim = p->vip.held;
	s->role = p->vip.held ? PROBE_LEADER : PROBE_NONE;
}

const struct system system_vrrp = {
	.name = "vrrp",
	.role.help =
		"The leader is the node that holds the virtual IP address `vip`. Two senders of advertisements for one virtual router, and an address that moves, are reported too. There is no epoch. Needs CAP_NET_RAW.",
	.role.size = sizeof(struct vrrp_probe),
	.role.open = vrrp_open,
	.role.query = vrrp_query,
	.role.close = vrrp_close,
	.role.options = "vip",
	.role.needs = "vip",
	.role.needs_meaning = "the virtual IP address",
	.role.captures_packets = true,
};

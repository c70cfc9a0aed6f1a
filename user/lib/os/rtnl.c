// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/rtnl.h"

#include "lib/cleanup.h"
#include "lib/os/netlink.h"
#include "lib/os/netns.h"

#include <arpa/inet.h>
#include <libmnl/libmnl.h>
#include <linux/if_addr.h>
#include <linux/gen_stats.h>
#include <linux/if_link.h>
#include <linux/net_namespace.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <string.h>

int rtnl__open(int netns_fd, struct mnl_socket **ret)
{
	_cleanup_(netns__leave) int old = -1;
	int r = netns__enter(netns_fd, &old);

	if (r)
		return r;
	return netlink__open(NETLINK_ROUTE, ret);
}

/* The largest request has some 300 bytes. */
#define REQUEST_SIZE 1024

/* Send @h and wait for the acknowledgement. Frees @h. */
static int transact(struct mnl_socket *nl, struct nlmsghdr *h)
{
	int r;

	h->nlmsg_flags |= NLM_F_ACK;
	r = netlink__request(nl, h, NULL, NULL);
	free(h);
	return r;
}

/* Query one device. Frees @h. */
static int get_link(struct mnl_socket *nl, struct nlmsghdr *h, struct link_info *ret)
{
	_cleanup_(netns_scan__reset) struct netns_scan s = {0};
	int r;

	h->nlmsg_flags |= NLM_F_ACK;
	r = netlink__request(nl, h, netns_scan__on_link, &s);
	free(h);
	if (r)
		return r;
	if (!s.n_links)
		return -ENODEV;
	*ret = s.links[0];
	return 0;
}

static struct nlmsghdr *request(uint16_t type, uint16_t flags)
{
	struct nlmsghdr *h = mnl_nlmsg_put_header(xcalloc(1, REQUEST_SIZE));

	h->nlmsg_type = type;
	h->nlmsg_flags = flags;
	return h;
}

/* Adds the ifinfomsg header, with the device flags to @set and to @clear. */
static void put_link(struct nlmsghdr *h, int ifindex, unsigned int set, unsigned int clear)
{
	struct ifinfomsg *ifi = mnl_nlmsg_put_extra_header(h, sizeof(*ifi));

	ifi->ifi_index = ifindex;
	ifi->ifi_flags = set;
	ifi->ifi_change = set | clear;
}

static struct nlmsghdr *link_request(uint16_t type, int ifindex)
{
	struct nlmsghdr *h = request(type, 0);

	put_link(h, ifindex, 0, 0);
	return h;
}

static int set_flags(struct mnl_socket *nl, int ifindex, unsigned int set, unsigned int clear)
{
	struct nlmsghdr *h = request(RTM_NEWLINK, 0);

	put_link(h, ifindex, set, clear);
	return transact(nl, h);
}

/* if_nametoindex() would query the thread's namespace rather than that of @nl. */
int rtnl__ifindex(struct mnl_socket *nl, const char *name)
{
	struct nlmsghdr *h = link_request(RTM_GETLINK, 0);
	struct link_info link;
	int r;

	mnl_attr_put_strz(h, IFLA_IFNAME, name);
	r = get_link(nl, h, &link);
	if (r)
		return r;
	return link.ifindex;
}

static int on_nsid(const struct nlmsghdr *h, void *known)
{
	struct netlink_attrs a = {0};

	if (mnl_attr_parse(h, sizeof(struct rtgenmsg), netlink__on_attr, &a) >= 0 &&
	    a.v[NETNSA_NSID] && !mnl_attr_validate(a.v[NETNSA_NSID], MNL_TYPE_U32))
		*(bool *)known = (int32_t)mnl_attr_get_u32(a.v[NETNSA_NSID]) >= 0;
	return MNL_CB_OK;
}

bool rtnl__has_nsid(struct mnl_socket *nl, int netns_fd)
{
	_cleanup_free_ struct nlmsghdr *h = request(RTM_GETNSID, NLM_F_ACK);
	bool known = false;

	mnl_nlmsg_put_extra_header(h, sizeof(struct rtgenmsg));
	mnl_attr_put_u32(h, NETNSA_FD, (uint32_t)netns_fd);
	return !netlink__request(nl, h, on_nsid, &known) && known;
}

struct next_hop {
	void *gateway;
	int ifindex;
};

static int on_route(const struct nlmsghdr *h, void *data)
{
	struct next_hop *x = data;
	const struct rtmsg *m = mnl_nlmsg_get_payload(h);
	const size_t len = m->rtm_family == AF_INET ? 4 : 16;
	struct netlink_attrs a = {0};

	if (mnl_attr_parse(h, sizeof(*m), netlink__on_attr, &a) < 0)
		return MNL_CB_OK;
	if (a.v[RTA_GATEWAY] && mnl_attr_get_payload_len(a.v[RTA_GATEWAY]) == len)
		memcpy(x->gateway, mnl_attr_get_payload(a.v[RTA_GATEWAY]), len);
	if (a.v[RTA_VIA])
		memset(x->gateway, 0, len);
	if (a.v[RTA_OIF] && mnl_attr_get_payload_len(a.v[RTA_OIF]) == sizeof(uint32_t))
		x->ifindex = (int)mnl_attr_get_u32(a.v[RTA_OIF]);
	return MNL_CB_OK;
}

int rtnl__next_hop(struct mnl_socket *nl, int family, void *addr)
{
	_cleanup_free_ struct nlmsghdr *h = request(RTM_GETROUTE, NLM_F_ACK);
	struct rtmsg *m = mnl_nlmsg_put_extra_header(h, sizeof(*m));
	struct next_hop x = {addr};
	int r;

	m->rtm_family = (uint8_t)family;
	m->rtm_dst_len = family == AF_INET ? 32 : 128;
	mnl_attr_put(h, RTA_DST, m->rtm_dst_len / 8, addr);
	r = netlink__request(nl, h, on_route, &x);
	return r ?: x.ifindex;
}

int rtnl__up(struct mnl_socket *nl, int ifindex)
{
	return set_flags(nl, ifindex, IFF_UP, 0);
}

int rtnl__add_bridge(struct mnl_socket *nl, const char *name)
{
	struct nlmsghdr *h = request(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
	struct nlattr *info, *data;

	put_link(h, 0, IFF_UP, 0);
	mnl_attr_put_strz(h, IFLA_IFNAME, name);
	info = mnl_attr_nest_start(h, IFLA_LINKINFO);
	mnl_attr_put_strz(h, IFLA_INFO_KIND, "bridge");
	data = mnl_attr_nest_start(h, IFLA_INFO_DATA);
	mnl_attr_put_u32(h, IFLA_BR_STP_STATE, 0);
	mnl_attr_put_u32(h, IFLA_BR_FORWARD_DELAY, 0);
	mnl_attr_put_u8(h, IFLA_BR_MCAST_SNOOPING, 0);
	mnl_attr_nest_end(h, data);
	mnl_attr_nest_end(h, info);
	return transact(nl, h);
}

/* Smaller than any GSO packet, but at least the largest TCP header, as newer kernels require. */
enum { GSO_SIZE_MIN = 512 };

static void put_veth_end(struct nlmsghdr *h, const struct rtnl_veth_end *end)
{
	put_link(h, 0, (end->up ? IFF_UP : 0) | (end->silent ? IFF_NOARP : 0),
		 end->silent ? IFF_MULTICAST : 0);
	mnl_attr_put_strz(h, IFLA_IFNAME, end->name);
	if (end->mac)
		mnl_attr_put(h, IFLA_ADDRESS, 6, end->mac);
	if (end->mtu)
		mnl_attr_put_u32(h, IFLA_MTU, end->mtu);
	if (end->group)
		mnl_attr_put_u32(h, IFLA_GROUP, end->group);
	if (end->rx_queues)
		mnl_attr_put_u32(h, IFLA_NUM_RX_QUEUES, end->rx_queues);
	if (end->master)
		mnl_attr_put_u32(h, IFLA_MASTER, (uint32_t)end->master);
	if (!end->segments_gso)
		return;
	mnl_attr_put_u32(h, IFLA_GSO_MAX_SEGS, 1);
	/* Packets from a virtual machine carry no segment count (gso_segs is 0). */
	mnl_attr_put_u32(h, IFLA_GSO_MAX_SIZE, GSO_SIZE_MIN);
}

int rtnl__add_veth(struct mnl_socket *nl, const struct rtnl_veth_end *local,
		   const struct rtnl_veth_end *peer, int peer_netns_fd)
{
	struct nlmsghdr *h = request(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
	struct nlattr *info, *data, *other;

	put_veth_end(h, local);
	info = mnl_attr_nest_start(h, IFLA_LINKINFO);
	mnl_attr_put_strz(h, IFLA_INFO_KIND, "veth");
	data = mnl_attr_nest_start(h, IFLA_INFO_DATA);
	other = mnl_attr_nest_start(h, VETH_INFO_PEER);
	put_veth_end(h, peer);
	mnl_attr_put_u32(h, IFLA_NET_NS_FD, (uint32_t)peer_netns_fd);
	mnl_attr_nest_end(h, other);
	mnl_attr_nest_end(h, data);
	mnl_attr_nest_end(h, info);
	return transact(nl, h);
}

int rtnl__add_address(struct mnl_socket *nl, int ifindex, int family, const void *addr,
		      unsigned int prefixlen)
{
	struct nlmsghdr *h = request(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL);
	struct ifaddrmsg *ifa = mnl_nlmsg_put_extra_header(h, sizeof(*ifa));
	size_t len = family == AF_INET ? 4 : 16;

	ifa->ifa_family = (uint8_t)family;
	ifa->ifa_prefixlen = (uint8_t)prefixlen;
	ifa->ifa_index = (uint32_t)ifindex;
	mnl_attr_put(h, IFA_LOCAL, len, addr);
	mnl_attr_put(h, IFA_ADDRESS, len, addr);
	if (family == AF_INET) {
		uint32_t host = prefixlen < 32 ? htonl(UINT32_MAX >> prefixlen) : 0, brd;

		memcpy(&brd, addr, sizeof(brd));
		mnl_attr_put_u32(h, IFA_BROADCAST, brd | host);
	} else {
		ifa->ifa_flags = IFA_F_NODAD;
	}
	return transact(nl, h);
}

static int set_u32(struct mnl_socket *nl, int ifindex, uint16_t attr, uint32_t value)
{
	struct nlmsghdr *h = link_request(RTM_NEWLINK, ifindex);

	mnl_attr_put_u32(h, attr, value);
	return transact(nl, h);
}

int rtnl__set_mtu(struct mnl_socket *nl, int ifindex, uint32_t mtu)
{
	return set_u32(nl, ifindex, IFLA_MTU, mtu);
}

int rtnl__set_queue_len(struct mnl_socket *nl, int ifindex, uint32_t packets)
{
	return set_u32(nl, ifindex, IFLA_TXQLEN, packets);
}

static int no_ipv6_addresses(struct mnl_socket *nl, int ifindex)
{
	struct nlmsghdr *h = link_request(RTM_NEWLINK, ifindex);
	struct nlattr *spec, *inet6;

	spec = mnl_attr_nest_start(h, IFLA_AF_SPEC);
	inet6 = mnl_attr_nest_start(h, AF_INET6);
	mnl_attr_put_u8(h, IFLA_INET6_ADDR_GEN_MODE, IN6_ADDR_GEN_MODE_NONE);
	mnl_attr_nest_end(h, inet6);
	mnl_attr_nest_end(h, spec);
	return transact(nl, h);
}

int rtnl__up_silent(struct mnl_socket *nl, int ifindex)
{
	int r = no_ipv6_addresses(nl, ifindex);

	/* A kernel with IPv6 missing or disabled assigns no addresses either. */
	if (r && r != -EAFNOSUPPORT && r != -EOPNOTSUPP)
		return r;
	return set_flags(nl, ifindex, IFF_UP | IFF_NOARP, IFF_MULTICAST);
}

int rtnl__tx_dropped(struct mnl_socket *nl, int ifindex, uint64_t *ret)
{
	struct link_info link;
	int r = get_link(nl, link_request(RTM_GETLINK, ifindex), &link);

	if (r)
		return r;
	*ret = link.stats.tx_dropped;
	return 0;
}

int rtnl__delete_link(struct mnl_socket *nl, int ifindex)
{
	return transact(nl, link_request(RTM_DELLINK, ifindex));
}

int rtnl__delete_group(struct mnl_socket *nl, uint32_t group)
{
	struct nlmsghdr *h = link_request(RTM_DELLINK, 0);

	mnl_attr_put_u32(h, IFLA_GROUP, group);
	return transact(nl, h);
}

/* Returns a request that adds a root qdisc to the device. */
static struct nlmsghdr *qdisc_request(int ifindex, const char *kind)
{
	struct nlmsghdr *h = request(RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL);
	struct tcmsg *tcm = mnl_nlmsg_put_extra_header(h, sizeof(*tcm));

	tcm->tcm_ifindex = ifindex;
	tcm->tcm_parent = TC_H_ROOT;
	mnl_attr_put_strz(h, TCA_KIND, kind);
	return h;
}

int rtnl__activate(struct mnl_socket *nl, int ifindex)
{
	return transact(nl, qdisc_request(ifindex, "noqueue"));
}

enum { FQ_BUCKETS_LOG = 14, FQ_TIMER_SLACK_NS = 1000 };

int rtnl__add_fq(struct mnl_socket *nl, int ifindex, uint32_t limit, int64_t horizon_ns)
{
	struct nlmsghdr *h = qdisc_request(ifindex, "fq");
	struct nlattr *options = mnl_attr_nest_start(h, TCA_OPTIONS);

	mnl_attr_put_u32(h, TCA_FQ_PLIMIT, limit);
	mnl_attr_put_u32(h, TCA_FQ_FLOW_PLIMIT, limit);
	mnl_attr_put_u32(h, TCA_FQ_BUCKETS_LOG, FQ_BUCKETS_LOG);
	mnl_attr_put_u32(h, TCA_FQ_ORPHAN_MASK, UINT32_MAX);
	mnl_attr_put_u32(h, TCA_FQ_TIMER_SLACK, FQ_TIMER_SLACK_NS);
	mnl_attr_put_u32(h, TCA_FQ_HORIZON, (uint32_t)(horizon_ns / 1000));
	mnl_attr_nest_end(h, options);
	return transact(nl, h);
}

int rtnl__add_netem(struct mnl_socket *nl, int ifindex)
{
	const struct tc_netem_qopt options = {.limit = 1000};
	struct nlmsghdr *h = qdisc_request(ifindex, "netem");

	mnl_attr_put(h, TCA_OPTIONS, sizeof(options), &options);
	return transact(nl, h);
}

int rtnl__on_queue(const struct nlmsghdr *h, void *arg)
{
	struct rtnl_queues *sum = arg;
	const struct nlattr *a, *b;

	if (h->nlmsg_type != RTM_NEWQDISC)
		return MNL_CB_OK;
	mnl_attr_for_each(a, h, sizeof(struct tcmsg))
	{
		if (mnl_attr_get_type(a) != TCA_STATS2)
			continue;
		mnl_attr_for_each_nested(b, a)
		{
			struct gnet_stats_queue q;

			if (mnl_attr_get_type(b) != TCA_STATS_QUEUE ||
			    mnl_attr_get_payload_len(b) < sizeof(q))
				continue;
			memcpy(&q, mnl_attr_get_payload(b), sizeof(q));
			sum->packets += q.qlen;
			sum->bytes += q.backlog;
			sum->drops += q.drops;
		}
	}
	return MNL_CB_OK;
}

int rtnl__queues(struct mnl_socket *nl, struct rtnl_queues *ret)
{
	_cleanup_free_ struct nlmsghdr *h = request(RTM_GETQDISC, NLM_F_DUMP);
	struct rtnl_queues sum = {0};
	int r;

	mnl_nlmsg_put_extra_header(h, sizeof(struct tcmsg));
	r = netlink__request(nl, h, rtnl__on_queue, &sum);
	if (r)
		return r;
	*ret = sum;
	return 0;
}

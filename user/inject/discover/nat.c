// SPDX-License-Identifier: GPL-2.0-only
/* nat.c: connections whose destination the kernel translates, from conntrack (ctnetlink). */
#include "inject/discover/discover.h"

#include "inject/discover/network.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/netlink.h"

#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <netinet/in.h>
#include <string.h>

#define COUNT_PATH "/proc/sys/net/netfilter/nf_conntrack_count"
#define STAT_PATH "/proc/thread-self/net/stat/nf_conntrack"
enum { NAT_MAX = 4096 }; /* entries per namespace */

/* One direction of a connection: the original or the reply. */
struct conntrack_tuple {
	uint8_t family, proto;
	uint8_t src[16], dst[16];
	uint16_t sport, dport;
};

/* Returns false if the attribute is missing or too short. */
static bool copy_attr(const struct nlattr *a, void *ret, size_t size)
{
	if (!a || mnl_attr_get_payload_len(a) < size)
		return false;
	memcpy(ret, mnl_attr_get_payload(a), size);
	return true;
}

static struct conntrack_tuple parse_tuple(const struct nlattr *tuple)
{
	struct netlink_attrs parts = {0}, ip = {0}, proto = {0};
	struct conntrack_tuple t = {0};

	if (tuple)
		mnl_attr_parse_nested(tuple, netlink__on_attr, &parts);
	if (parts.v[CTA_TUPLE_IP])
		mnl_attr_parse_nested(parts.v[CTA_TUPLE_IP], netlink__on_attr, &ip);
	if (parts.v[CTA_TUPLE_PROTO])
		mnl_attr_parse_nested(parts.v[CTA_TUPLE_PROTO], netlink__on_attr, &proto);
	if (copy_attr(ip.v[CTA_IP_V4_SRC], t.src, 4) && copy_attr(ip.v[CTA_IP_V4_DST], t.dst, 4))
		t.family = AF_INET;
	if (copy_attr(ip.v[CTA_IP_V6_SRC], t.src, 16) && copy_attr(ip.v[CTA_IP_V6_DST], t.dst, 16))
		t.family = AF_INET6;
	copy_attr(proto.v[CTA_PROTO_NUM], &t.proto, sizeof(t.proto));
	copy_attr(proto.v[CTA_PROTO_SRC_PORT], &t.sport, sizeof(t.sport));
	copy_attr(proto.v[CTA_PROTO_DST_PORT], &t.dport, sizeof(t.dport));
	t.sport = ntohs(t.sport);
	t.dport = ntohs(t.dport);
	return t;
}

static int on_entry(const struct nlmsghdr *h, void *data)
{
	struct netlink_attrs attrs = {0};
	struct discover_netns *n = data;
	struct conntrack_tuple orig, reply;
	struct discover_nat *v;

	mnl_attr_parse(h, sizeof(struct nfgenmsg), netlink__on_attr, &attrs);
	orig = parse_tuple(attrs.v[CTA_TUPLE_ORIG]);
	reply = parse_tuple(attrs.v[CTA_TUPLE_REPLY]);
	/* Compare the addresses: for IPVS, no flag shows a translation. */
	if (!orig.family || orig.family != reply.family || n->n_nat == NAT_MAX ||
	    (orig.dport == reply.sport && !memcmp(orig.dst, reply.src, sizeof(orig.dst))))
		return MNL_CB_OK;
	v = ARRAY_ADD(n->nat, n->n_nat);
	*v = (struct discover_nat){
		.family = orig.family,
		.proto = orig.proto,
		.client_port = orig.sport,
		.orig_port = orig.dport,
		.server_port = reply.sport,
		.snat = memcmp(orig.src, reply.dst, sizeof(orig.src)) != 0,
	};
	memcpy(v->client, orig.src, sizeof(v->client));
	memcpy(v->orig_dst, orig.dst, sizeof(v->orig_dst));
	memcpy(v->server, reply.src, sizeof(v->server));
	return MNL_CB_OK;
}

/*
 * Does this namespace track any connection? forwards() in lib/os/netns_scan.c explains why this
 * avoids COUNT_PATH.
 */
static bool has_connections(void)
{
	_cleanup_fclose_ FILE *f = fopen(STAT_PATH, "re");
	unsigned int n = 0;

	/* Skip the header line. */
	return f && fscanf(f, "%*[^\n] %x", &n) == 1 && n;
}

/* A namespace that cannot be read has no translations. */
static void load(const struct snapshot *s, struct discover_netns *n)
{
	_cleanup_close_ int fd = snapshot__open_netns(s, n);
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	char buf[256];
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct nfgenmsg *nfg;
	int old = -1;

	if (fd < 0 || netns__enter(fd, &old))
		return;
	/* Open a socket only if necessary, because closing it takes about 20 ms. */
	if (has_connections())
		netlink__open(NETLINK_NETFILTER, &nl);
	netns__leave(&old);
	if (!nl)
		return;
	h->nlmsg_type = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
	h->nlmsg_flags = NLM_F_DUMP;
	nfg = mnl_nlmsg_put_extra_header(h, sizeof(*nfg));
	*nfg = (struct nfgenmsg){.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0};
	netlink__request(nl, h, on_entry, n);
}

bool snapshot__has_conntrack(void)
{
	return !access(COUNT_PATH, F_OK);
}

static void *load_all(void *arg)
{
	struct snapshot *s = arg;

	for (size_t i = 0; i < s->n_netns; i++)
		if (!s->netns[i].nat)
			load(s, &s->netns[i]);
	return NULL;
}

static void *load_own(void *arg)
{
	struct snapshot *s = arg;

	for (size_t i = 0; i < s->n_netns; i++)
		if (s->netns[i].self && !s->netns[i].nat)
			load(s, &s->netns[i]);
	return NULL;
}

void snapshot__load_nat(struct snapshot *s, bool only_own)
{
	/* Without this check, our request would load the kernel's modules. */
	if (snapshot__has_conntrack())
		netns__visit(only_own ? load_own : load_all, s);
}

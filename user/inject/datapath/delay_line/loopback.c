// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/delay_line/loopback.h"

#include "lib/abi.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/netlink.h"
#include "lib/os/netns.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter_ipv4.h>
#include <poll.h>
#include <sys/file.h>

enum {
	LOOPBACK_IFINDEX = 1,
	/* NFT_TABLE_F_OWNER (Linux 5.12): the table is removed when its socket is closed. */
	TABLE_OWNER = 2,
	BATCH_SIZE = 4096,
	/* The wait for the lock is bounded, because any other process may hold it. */
	LOCK_TIMEOUT_MS = 100,
};

/* On kernels without owned tables, all runs in a namespace share this one. */
static const char shared_table[] = "chaos-loopback";

/* --- the rule --------------------------------------------------------------------------------- */

static struct nlmsghdr *message(struct mnl_nlmsg_batch *b, int type, int family, int flags)
{
	struct nlmsghdr *h = mnl_nlmsg_put_header(mnl_nlmsg_batch_current(b));
	struct nfgenmsg *g;

	h->nlmsg_type = (uint16_t)type;
	h->nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
	g = mnl_nlmsg_put_extra_header(h, sizeof(*g));
	g->nfgen_family = (uint8_t)family;
	g->version = NFNETLINK_V0;
	/* Only the first and the last message need it. */
	g->res_id = htons(NFNL_SUBSYS_NFTABLES);
	return h;
}

static struct nlmsghdr *change(struct mnl_nlmsg_batch *b, int type, int flags)
{
	return message(b, NFNL_SUBSYS_NFTABLES << 8 | type, NFPROTO_INET, flags);
}

static struct nlattr *begin_expression(struct nlmsghdr *h, const char *name, struct nlattr **data)
{
	struct nlattr *e = mnl_attr_nest_start(h, NFTA_LIST_ELEM);

	mnl_attr_put_strz(h, NFTA_EXPR_NAME, name);
	*data = mnl_attr_nest_start(h, NFTA_EXPR_DATA);
	return e;
}

static void end_expression(struct nlmsghdr *h, struct nlattr *e, struct nlattr *data)
{
	mnl_attr_nest_end(h, data);
	mnl_attr_nest_end(h, e);
}

static void put_match(struct nlmsghdr *h, uint32_t key, uint32_t op, uint32_t value)
{
	struct nlattr *e, *data, *nest;

	e = begin_expression(h, "meta", &data);
	mnl_attr_put_u32(h, NFTA_META_KEY, htonl(key));
	mnl_attr_put_u32(h, NFTA_META_DREG, htonl(NFT_REG_1));
	end_expression(h, e, data);
	e = begin_expression(h, "cmp", &data);
	mnl_attr_put_u32(h, NFTA_CMP_SREG, htonl(NFT_REG_1));
	mnl_attr_put_u32(h, NFTA_CMP_OP, htonl(op));
	nest = mnl_attr_nest_start(h, NFTA_CMP_DATA);
	mnl_attr_put_u32(h, NFTA_DATA_VALUE, value);
	mnl_attr_nest_end(h, nest);
	end_expression(h, e, data);
}

/* iif 1 mark != CHAOS_MARK_REPLY notrack */
static void put_rule(struct nlmsghdr *h)
{
	struct nlattr *list = mnl_attr_nest_start(h, NFTA_RULE_EXPRESSIONS), *e;

	put_match(h, NFT_META_IIF, NFT_CMP_EQ, LOOPBACK_IFINDEX);
	put_match(h, NFT_META_MARK, NFT_CMP_NEQ, CHAOS_MARK_REPLY);
	e = mnl_attr_nest_start(h, NFTA_LIST_ELEM);
	mnl_attr_put_strz(h, NFTA_EXPR_NAME, "notrack");
	mnl_attr_nest_end(h, e);
	mnl_attr_nest_end(h, list);
}

static void put_table(struct mnl_nlmsg_batch *b, const char *name, uint32_t flags)
{
	struct nlmsghdr *h = change(b, NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL);
	struct nlattr *hook;

	mnl_attr_put_strz(h, NFTA_TABLE_NAME, name);
	mnl_attr_put_u32(h, NFTA_TABLE_FLAGS, htonl(flags));
	mnl_nlmsg_batch_next(b);

	h = change(b, NFT_MSG_NEWCHAIN, NLM_F_CREATE);
	mnl_attr_put_strz(h, NFTA_CHAIN_TABLE, name);
	mnl_attr_put_strz(h, NFTA_CHAIN_NAME, "loopback");
	mnl_attr_put_strz(h, NFTA_CHAIN_TYPE, "filter");
	hook = mnl_attr_nest_start(h, NFTA_CHAIN_HOOK);
	mnl_attr_put_u32(h, NFTA_HOOK_HOOKNUM, htonl(NF_INET_PRE_ROUTING));
	mnl_attr_put_u32(h, NFTA_HOOK_PRIORITY, htonl((uint32_t)NF_IP_PRI_RAW));
	mnl_attr_nest_end(h, hook);
	mnl_nlmsg_batch_next(b);

	/* The ACK for this message covers the earlier ones too, because the batch is atomic. */
	h = change(b, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND | NLM_F_ACK);
	mnl_attr_put_strz(h, NFTA_RULE_TABLE, name);
	mnl_attr_put_strz(h, NFTA_RULE_CHAIN, "loopback");
	put_rule(h);
	mnl_nlmsg_batch_next(b);
}

/* Creates the table, or deletes it if @flags < 0. */
static int send_batch(struct mnl_socket *nl, const char *name, int flags)
{
	char buf[BATCH_SIZE];
	struct mnl_nlmsg_batch *b = mnl_nlmsg_batch_start(buf, sizeof(buf) / 2);
	struct nlmsghdr *h;
	ssize_t n;
	int r;

	if (!b)
		return -ENOMEM;
	message(b, NFNL_MSG_BATCH_BEGIN, AF_UNSPEC, 0);
	mnl_nlmsg_batch_next(b);
	if (flags >= 0) {
		put_table(b, name, (uint32_t)flags);
	} else {
		h = change(b, NFT_MSG_DELTABLE, NLM_F_ACK);
		mnl_attr_put_strz(h, NFTA_TABLE_NAME, name);
		mnl_nlmsg_batch_next(b);
	}
	message(b, NFNL_MSG_BATCH_END, AF_UNSPEC, 0);
	mnl_nlmsg_batch_next(b);
	n = mnl_socket_sendto(nl, mnl_nlmsg_batch_head(b), mnl_nlmsg_batch_size(b));
	mnl_nlmsg_batch_stop(b);
	if (n < 0)
		return -errno;
	n = netlink__receive(nl, buf, sizeof(buf));
	if (n < 0)
		return (int)n;
	r = netlink__run(buf, (size_t)n, 0, mnl_socket_get_portid(nl), NULL, NULL);
	return r < 0 ? -errno : 0;
}

/* --- installing and removing the rule --------------------------------------------------------- */

int loopback__open(struct loopback *l, const char *name, struct error *err)
{
	*l = (struct loopback){.netns = -1};
	snprintf(l->table, sizeof(l->table), "%s", name);
	if (netlink__open(NETLINK_NETFILTER, &l->rules) ||
	    !send_batch(l->rules, l->table, TABLE_OWNER))
		return 0;
	l->netns = netns__open_self();
	if (l->netns < 0) {
		int r = l->netns;

		loopback__close(l);
		return err__set(err, r, "cannot open the network namespace: %m");
	}
	for (int i = 0; i < LOCK_TIMEOUT_MS && flock(l->netns, LOCK_SH | LOCK_NB) < 0; i++)
		poll(NULL, 0, 1);
	send_batch(l->rules, shared_table, 0);
	mnl_socket_close(l->rules);
	l->rules = NULL;
	return 0;
}

void loopback__close(struct loopback *l)
{
	if (l->rules)
		mnl_socket_close(l->rules); /* removes the table */
	if (l->netns > 0) {
		loopback__restore(l->netns);
		close(l->netns);
	}
	*l = (struct loopback){0};
}

void loopback__restore(int netns)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;

	/* Without this check, our request would load the kernel's modules. */
	if (access("/sys/module/nf_tables", F_OK) < 0 || flock(netns, LOCK_EX | LOCK_NB) < 0)
		return;
	if (!netlink__open(NETLINK_NETFILTER, &nl))
		send_batch(nl, shared_table, -1);
	flock(netns, LOCK_UN);
}

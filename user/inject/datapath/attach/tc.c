// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/attach/tc.h"

#include "lib/abi.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/os/netlink.h"

#include <bpf/libbpf.h>
#include <libmnl/libmnl.h>
#include <linux/if_ether.h>
#include <linux/pkt_cls.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <string.h>

static bool handle_is_ours(uint32_t handle)
{
	return handle >= TC_HANDLE_BASE && handle < TC_HANDLE_BASE + TC_HANDLE_SLOTS;
}

static enum bpf_tc_attach_point attach_point(int direction)
{
	return direction == CHAOS_INGRESS ? BPF_TC_INGRESS : BPF_TC_EGRESS;
}

/* A missing clsact qdisc or device is not an error. */
static int ignore_missing(int r)
{
	return r == -ENOENT || r == -ENODEV || r == -EINVAL ? 0 : r;
}

/* Requests a dump for @tcm and passes each message to @cb. */
static int dump(uint16_t type, const struct tcmsg *tcm, mnl_cb_t cb, void *data)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	char buf[256] __attribute__((aligned(8)));
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	int r;

	h->nlmsg_type = type;
	h->nlmsg_flags = NLM_F_DUMP;
	memcpy(mnl_nlmsg_put_extra_header(h, sizeof(*tcm)), tcm, sizeof(*tcm));
	r = netlink__open(NETLINK_ROUTE, &nl);
	if (r)
		return r;
	return netlink__request(nl, h, cb, data);
}

static int on_bpf_option(const struct nlattr *a, void *data)
{
	if (mnl_attr_get_type(a) == TCA_BPF_ID && mnl_attr_get_payload_len(a) >= 4)
		((struct tc_filter *)data)->prog_id = mnl_attr_get_u32(a);
	return MNL_CB_OK;
}

int tc_filters__on_message(const struct nlmsghdr *h, void *data)
{
	const struct tcmsg *tcm = mnl_nlmsg_get_payload(h);
	struct tc_filters *list = data;
	const struct nlattr *a, *options = NULL;
	struct tc_filter f = {0};

	if (h->nlmsg_type != RTM_NEWTFILTER || mnl_nlmsg_get_payload_len(h) < sizeof(*tcm))
		return MNL_CB_OK;
	f.prio = TC_H_MAJ(tcm->tcm_info) >> 16;
	f.proto = ntohs((uint16_t)TC_H_MIN(tcm->tcm_info));
	f.handle = tcm->tcm_handle;
	mnl_attr_for_each(a, h, sizeof(*tcm))
	{
		if (mnl_attr_get_type(a) == TCA_KIND)
			snprintf(f.kind, sizeof(f.kind), "%.*s", (int)mnl_attr_get_payload_len(a),
				 mnl_attr_get_str(a));
		else if (mnl_attr_get_type(a) == TCA_CHAIN && mnl_attr_get_payload_len(a) >= 4)
			f.chain = mnl_attr_get_u32(a);
		else if (mnl_attr_get_type(a) == TCA_OPTIONS)
			options = a;
	}
	if (options && !strcmp(f.kind, "bpf"))
		mnl_attr_parse_nested(options, on_bpf_option, &f);
	*ARRAY_ADD(list->v, list->n) = f;
	return MNL_CB_OK;
}

void tc_filters__reset(struct tc_filters *f)
{
	free(f->v);
	*f = (struct tc_filters){0};
}

/* The filters of one direction; an empty list where there is no clsact. */
static int tc__filters(int ifindex, int direction, struct tc_filters *ret)
{
	struct tcmsg tcm = {
		.tcm_family = AF_UNSPEC,
		.tcm_ifindex = ifindex,
		.tcm_parent = TC_H_MAKE(TC_H_CLSACT, direction == CHAOS_INGRESS ? TC_H_MIN_INGRESS
										: TC_H_MIN_EGRESS),
	};
	int r;

	*ret = (struct tc_filters){0};
	r = dump(RTM_GETTFILTER, &tcm, tc_filters__on_message, ret);
	if (r)
		tc_filters__reset(ret);
	return ignore_missing(r);
}

static int on_stab(const struct nlattr *a, void *data)
{
	struct tc_sizespec spec;

	if (mnl_attr_get_type(a) == TCA_STAB_BASE && mnl_attr_get_payload_len(a) >= sizeof(spec)) {
		memcpy(&spec, mnl_attr_get_payload(a), sizeof(spec));
		((struct tc_clsact *)data)->ours = spec.overhead == TC_STAB_OVERHEAD;
	}
	return MNL_CB_OK;
}

int tc_clsacts__on_message(const struct nlmsghdr *h, void *data)
{
	const struct tcmsg *tcm = mnl_nlmsg_get_payload(h);
	struct tc_clsacts *list = data;
	const struct nlattr *a;
	struct tc_clsact *new;

	if (h->nlmsg_type != RTM_NEWQDISC || mnl_nlmsg_get_payload_len(h) < sizeof(*tcm) ||
	    tcm->tcm_parent != TC_H_CLSACT)
		return MNL_CB_OK;
	new = ARRAY_ADD(list->v, list->n);
	new->ifindex = tcm->tcm_ifindex;
	mnl_attr_for_each(a, h, sizeof(*tcm))
	{
		if (mnl_attr_get_type(a) == TCA_KIND)
			new->clsact = !strncmp(mnl_attr_get_str(a), "clsact",
					       mnl_attr_get_payload_len(a));
		else if (mnl_attr_get_type(a) == TCA_STAB)
			mnl_attr_parse_nested(a, on_stab, new);
	}
	return MNL_CB_OK;
}

int tc__clsacts(struct tc_clsacts *ret)
{
	return dump(RTM_GETQDISC, &(struct tcmsg){.tcm_family = AF_UNSPEC}, tc_clsacts__on_message,
		    ret);
}

static int find_ingress_qdisc(int ifindex, struct tc_clsact *ret)
{
	struct tc_clsacts all = {0};
	int r = tc__clsacts(&all) ?: -ENOENT;

	for (size_t i = 0; i < all.n; i++)
		if (all.v[i].ifindex == ifindex) {
			*ret = all.v[i];
			r = 0;
		}
	free(all.v);
	return r;
}

static int create_clsact(int ifindex)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	const struct tc_sizespec spec = {.overhead = TC_STAB_OVERHEAD};
	char buf[256] __attribute__((aligned(8))) = {0};
	struct nlmsghdr *h = mnl_nlmsg_put_header(buf);
	struct tcmsg *tcm = mnl_nlmsg_put_extra_header(h, sizeof(*tcm));
	struct nlattr *stab;
	int r;

	h->nlmsg_type = RTM_NEWQDISC;
	h->nlmsg_flags = NLM_F_CREATE | NLM_F_EXCL | NLM_F_ACK;
	tcm->tcm_ifindex = ifindex;
	tcm->tcm_parent = TC_H_CLSACT;
	tcm->tcm_handle = TC_H_MAKE(TC_H_CLSACT, 0);
	mnl_attr_put_strz(h, TCA_KIND, "clsact");
	stab = mnl_attr_nest_start(h, TCA_STAB);
	mnl_attr_put(h, TCA_STAB_BASE, sizeof(spec), &spec);
	mnl_attr_nest_end(h, stab);
	r = netlink__open(NETLINK_ROUTE, &nl);
	if (r)
		return r;
	return netlink__request(nl, h, NULL, NULL);
}

int tc__ensure_clsact(int ifindex, const char *ifname, struct error *err)
{
	struct tc_clsact q = {0};
	int r = create_clsact(ifindex);

	if (r == 0)
		return 0;
	if (r == -EEXIST) {
		r = find_ingress_qdisc(ifindex, &q);
		if (r)
			return err__set(err, r, "%s: cannot list its qdiscs: %m", ifname);
		if (!q.clsact)
			return err__set(
				err, -EBUSY,
				"%s already has an `ingress` qdisc, which has no egress side; tcx (Linux 6.6) does not need one",
				ifname);
		return 0;
	}
	if (r == -ENOENT)
		return err__set(
			err, -EOPNOTSUPP,
			"this kernel has no clsact qdisc (CONFIG_NET_SCH_INGRESS, module sch_ingress)");
	return err__set(err, r, "%s: cannot add a clsact qdisc: %m", ifname);
}

static bool handle_taken(const struct tc_filters *f, uint32_t handle)
{
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].handle == handle)
			return true;
	return false;
}

/*
 * Returns a priority at which our filter runs first. An earlier filter could return a final
 * verdict, and ours would not see the packet. Later filters are unaffected, because ours returns
 * TC_ACT_UNSPEC for packets that it passes. There is no priority below 1, but cls_bpf runs a new
 * program before older ones of the same priority, provided that this priority uses cls_bpf for all
 * protocols.
 */
static uint32_t choose_prio(const struct tc_filters *f)
{
	uint32_t least = UINT32_MAX, free_prio;
	bool share = true;

	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].chain == 0 && f->v[i].prio < least)
			least = f->v[i].prio;
	if (least == UINT32_MAX)
		return 10;
	if (least > 1)
		return least - 1;
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i].chain == 0 && f->v[i].prio == 1 &&
		    (strcmp(f->v[i].kind, "bpf") != 0 || f->v[i].proto != ETH_P_ALL))
			share = false;
	if (share)
		return 1;
	for (free_prio = 2; free_prio < UINT16_MAX; free_prio++) {
		bool taken = false;

		for (size_t i = 0; i < f->n && !taken; i++)
			taken = f->v[i].chain == 0 && f->v[i].prio == free_prio;
		if (!taken)
			break;
	}
	return free_prio;
}

int tc__attach(int ifindex, int direction, int prog_fd, struct tc_filter_id *ret)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = ifindex, .attach_point = attach_point(direction));
	LIBBPF_OPTS(bpf_tc_opts, opts, .prog_fd = prog_fd);
	struct tc_filters f = {0};
	int r = tc__filters(ifindex, direction, &f);

	if (r)
		return r;
	opts.priority = choose_prio(&f);
	r = -ENOSPC;
	for (uint32_t i = 0; i < TC_HANDLE_SLOTS; i++) {
		opts.handle = TC_HANDLE_BASE + i;
		if (handle_taken(&f, opts.handle))
			continue;
		r = bpf_tc_attach(&hook, &opts);
		/* Another run has taken this handle: try the next. */
		if (r != -EEXIST)
			break;
		opts.prog_id = 0;
	}
	tc_filters__reset(&f);
	if (r)
		return r;
	*ret = (struct tc_filter_id){
		.prio = opts.priority, .handle = opts.handle, .prog_id = opts.prog_id};
	return 0;
}

bool tc__is_missing(int ifindex, int direction, const struct tc_filter_id *filter)
{
	_cleanup_(tc_filters__reset) struct tc_filters f = {0};

	if (tc__filters(ifindex, direction, &f))
		return false;
	for (size_t i = 0; i < f.n; i++)
		if (f.v[i].prog_id == filter->prog_id)
			return false;
	return true;
}

int tc__detach(int ifindex, int direction, const struct tc_filter_id *filter)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = ifindex, .attach_point = attach_point(direction));
	LIBBPF_OPTS(bpf_tc_opts, opts, .handle = filter->handle, .priority = filter->prio);
	int r = bpf_tc_query(&hook, &opts);

	if (r == 0 && opts.prog_id == filter->prog_id) {
		/* libbpf rejects nonzero padding, which assigning a whole struct may leave. */
		opts.prog_id = 0;
		r = bpf_tc_detach(&hook, &opts);
	}
	return ignore_missing(r);
}

int tc__remove(int ifindex, tc_should_remove_fn *should_remove, void *arg, unsigned int *removed)
{
	int first_error = 0;

	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		struct tc_filters f = {0};
		int r = tc__filters(ifindex, d, &f);

		for (size_t i = 0; i < f.n && !r; i++) {
			const struct tc_filter_id at = {f.v[i].prio, f.v[i].handle, f.v[i].prog_id};

			if (!at.prog_id || !handle_is_ours(at.handle) ||
			    !should_remove(at.prog_id, arg))
				continue;
			r = tc__detach(ifindex, d, &at);
			*removed += r == 0;
		}
		tc_filters__reset(&f);
		first_error = first_error ?: r;
	}
	return first_error;
}

int tc__drop_empty_clsact(int ifindex)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = ifindex,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);
	struct tc_filters f = {0};
	struct tc_clsact q = {0};
	size_t n = 0;
	int r;

	if (find_ingress_qdisc(ifindex, &q) || !q.ours)
		return 0;
	for (int d = CHAOS_INGRESS; d <= CHAOS_EGRESS; d++) {
		r = tc__filters(ifindex, d, &f);
		if (r)
			return r;
		n += f.n;
		tc_filters__reset(&f);
	}
	if (n)
		return 0;
	return ignore_missing(bpf_tc_hook_destroy(&hook));
}

// SPDX-License-Identifier: GPL-2.0-only
/* delay_line.c: makes the delay line: its namespace, veth pairs, programs and queues. */
#include "inject/datapath/delay_line.h"

#include "inject/datapath/dataplane_internal.h"
#include "lib/clock.h"
#include "lib/os/rtnl.h"
#include "inject/datapath/loopback.h"
#include "inject/datapath/tapq.h"

#include <bpf/bpf.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/socket.h>

enum {
	/*
	 * Length of a queue, in packets. This is 1 Gbit/s of the smallest packets for a second, or
	 * 10 Gbit/s of full ones for more than a second. fq takes memory only for packets that it
	 * has.
	 */
	LINE_PACKETS_MAX = 2000000,
	/* Memory for frames in the process behind the TAP device. */
	LINE_BYTES_MAX = 1 << 30,
	/* Of the TAP device, while the process does not run. At worst, 512 MiB of GSO packets. */
	LINE_TAP_QUEUE = 8192,
	LINE_DRAIN_POLL_MS = 2,
	LINE_NAME_DIGITS = 8,
	PACKET_BYTES_MAX = 65536,
	LINE_MTU = 65535, /* the largest that there is */
};

/* --- what the plan needs ---------------------------------------------------------------------- */

static bool is_set(const struct chaos_param *p)
{
	return p->from || p->to;
}

static uint64_t larger(const struct chaos_param *p)
{
	return p->from > p->to ? p->from : p->to;
}

/*
 * The longest time that the rule holds a packet: the latency and four standard deviations of jitter
 * (tables of users may have more), a full queue and the largest packet after it.
 */
static uint64_t held_at_most(const struct chaos_rule *r)
{
	uint64_t ns = 0;

	if (r->types & CHAOS_BIT_DELAY)
		ns += larger(&r->delay.latency_ns) + 4 * larger(&r->delay.jitter_ns);
	if (r->types & CHAOS_BIT_RATE) {
		uint64_t slowest = r->rate.bytes_per_s.from < r->rate.bytes_per_s.to
					   ? r->rate.bytes_per_s.from
					   : r->rate.bytes_per_s.to;

		ns += r->rate.queue_ns;
		if (slowest)
			ns += (r->rate.queue_bytes + PACKET_BYTES_MAX) * NS_PER_S / slowest;
	}
	return ns < LINE_LONGEST_NS ? ns : LINE_LONGEST_NS;
}

/* What the fault types of @r need: enum chaos_fault_needs. */
static unsigned int rule_needs(const struct chaos_rule *r)
{
	unsigned int n = 0;

#define X(NAME, key, side, needs, counter) n |= r->types & CHAOS_BIT_##NAME ? (needs) : 0;
	CHAOS_FAULTS(X)
#undef X
	/* A constant delay is the same for a GSO packet and for each packet that it is cut into. */
	if (n &&
	    (is_set(&r->delay.jitter_ns) || r->match.nth || r->match.first || r->match.after ||
	     (r->match.flags & CHAOS_MATCH_LENGTH) || (r->match.tcp_mask & CHAOS_TCP_UNREPLICATED)))
		n |= CHAOS_NEEDS_WIRE;
	return n;
}

struct delay_line_needs delay_line__needs(const struct dp_plan *plan)
{
	struct delay_line_needs n = {0};
	unsigned int all = 0;

	for (size_t i = 0; i < plan->n_faults; i++) {
		all |= rule_needs(&plan->faults[i].rule);
		n.changes |= plan->faults[i].rule.types &
			     ~(CHAOS_BIT_PARTITION | CHAOS_BIT_LOSS | CHAOS_HOLDS);
		n.longest_ns += held_at_most(&plan->faults[i].rule);
	}
	n.any = all & CHAOS_NEEDS_LINE;
	n.wire = (all & CHAOS_NEEDS_WIRE) == CHAOS_NEEDS_WIRE;
	n.checksums = (all & CHAOS_NEEDS_CHECKSUM) == CHAOS_NEEDS_CHECKSUM;
	n.held = (all & CHAOS_NEEDS_QUEUE) == CHAOS_NEEDS_QUEUE;
	if (n.longest_ns > LINE_LONGEST_NS)
		n.longest_ns = LINE_LONGEST_NS;
	return n;
}

/* --- its namespace ---------------------------------------------------------------------------- */

/* Does the kernel have fq? It is tried on the loopback device of the delay line's namespace. */
static int try_fq(int netns)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;

	return rtnl__open(netns, &nl) ?: rtnl__add_fq(nl, 1, 1, NS_PER_S);
}

static int choose_hold(struct delay_line *l, struct error *err)
{
	enum dp_queue_mode mode = l->dp->plan->queue;
	int r = mode == DP_QUEUE_TAP ? -ENOENT : try_fq(l->netns);

	if (r && mode == DP_QUEUE_FQ)
		return err__set(err, r, "this kernel has no fq qdisc (CONFIG_NET_SCH_FQ): %m");
	l->tap = r;
	return 0;
}

static int start_tap(struct delay_line *l, struct error *err)
{
	const struct tapq_limits limits = {.packets = LINE_PACKETS_MAX, .bytes = LINE_BYTES_MAX};
	const struct attach_progs progs = {.fd = {l->dp->line_progs[LINE_BACK], -1}};
	_cleanup_(netns__leave) int old = -1;
	_cleanup_close_ int tap = -1;
	int r = netns__enter(l->netns, &old);

	if (r)
		return err__set(err, r, "cannot enter the delay line's network namespace: %m");
	tap = tapq__open_tap("hold", LINE_TAP_QUEUE, &l->tap_ifindex, err);
	if (tap < 0)
		return tap;
	r = attach__open(l->netns, l->tap_ifindex, "the delay line", &progs, l->dp->tcx, &l->tap_at,
			 err)
		    ?: tapq__start(tap, &limits, &l->hold, err);
	if (!r)
		__atomic_store_n(&l->dp->control->tap_ifindex, (__u32)l->tap_ifindex,
				 __ATOMIC_RELEASE);
	return r;
}

static void cleanup_line(struct delay_line **l)
{
	delay_line__close(*l);
}

/* The pair of namespace number @netns. */
static struct delay_line_pair *pair_of(const struct delay_line *l, size_t netns)
{
	return &l->dp->places.v[netns].line;
}

static int make_netns(struct delay_line *l, struct error *err)
{
	uint32_t tag;

	/* Several runs may have devices in one namespace, so the name is random. */
	if (getrandom(&tag, sizeof(tag), 0) != sizeof(tag))
		return err__set(err, -errno, "getrandom: %m");
	snprintf(l->name, sizeof(l->name), LINE_PREFIX "%0*x", LINE_NAME_DIGITS, tag);
	l->netns = netns__create();
	return l->netns < 0 ? err__set(err, l->netns,
				       "cannot make the delay line's network namespace: %m")
			    : 0;
}

int delay_line__open(struct dataplane *dp, const struct delay_line_needs *needs,
		     struct delay_line **ret, struct error *err)
{
	_cleanup_(cleanup_line) struct delay_line *l = xcalloc(1, sizeof(*l));
	int r;

	*l = (struct delay_line){.dp = dp, .needs = *needs, .netns = -1};
	r = make_netns(l, err);
	if (!r && needs->held)
		r = choose_hold(l, err);
	/* A process behind a TAP device ends with us, so its delay line is not kept. */
	if (!r && l->tap)
		r = start_tap(l, err);
	else if (!r)
		l->kept = dp->pins && !pins__add_netns(dp->pins, "line", l->netns);
	if (!r)
		*ret = TAKE_PTR(l);
	return r;
}

/* --- connecting a namespace ------------------------------------------------------------------- */

/* Turn off the device's checksum offload, so that the kernel writes checksums into packets. */
static int checksums_here(const char *name)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ethtool_value off = {.cmd = ETHTOOL_STXCSUM, .data = 0};
	struct ifreq req = {.ifr_data = (void *)&off};

	if (fd < 0)
		return -errno;
	snprintf(req.ifr_name, sizeof(req.ifr_name), "%s", name);
	return ioctl(fd, SIOCETHTOOL, &req) < 0 ? -errno : 0;
}

static int make_near(struct delay_line *l, struct delay_line_pair *p, const char *far_name,
		     struct error *err)
{
	const struct rtnl_veth_end near = {
		.name = l->name, .mtu = LINE_MTU, .silent = true, .segments_gso = l->needs.wire};
	const struct rtnl_veth_end far = {.name = far_name, .mtu = LINE_MTU};
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = netlink__open(NETLINK_ROUTE, &nl) ?: rtnl__add_veth(nl, &near, &far, l->netns);

	if (!r) {
		p->made = true;
		p->near = rtnl__ifindex(nl, l->name);
		r = p->near < 0 ? p->near : rtnl__up_silent(nl, p->near);
	}
	if (!r && l->needs.checksums)
		r = checksums_here(l->name);
	return r ? err__set(err, r, "cannot make the veth pair of the delay line: %m") : 0;
}

/* Let packets of the loopback device return. */
static int connect_loopback(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	struct delay_line_pair *p = pair_of(l, h->netns);
	_cleanup_(netns__leave) int old = -1;
	int r = p->has_loopback ? 0 : netns__enter(l->dp->places.v[h->netns].fd, &old);

	if (r)
		return err__set(err, r, "cannot enter the namespace of %s: %m", h->ifname);
	if (!p->has_loopback)
		r = loopback__open(&p->loopback, l->name, err);
	p->has_loopback = !r;
	return r;
}

static int64_t horizon(const struct delay_line *l)
{
	const int64_t least = 10 * NS_PER_S, longest = (int64_t)l->needs.longest_ns;

	return longest * 2 > least ? longest * 2 : least;
}

static int make_far(struct delay_line *l, struct delay_line_pair *p, const char *far_name,
		    struct error *err)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(l->netns, &nl);

	if (!r) {
		p->far = rtnl__ifindex(nl, far_name);
		r = p->far < 0 ? p->far : rtnl__up_silent(nl, p->far);
	}
	if (!r && l->needs.held && !l->tap)
		r = rtnl__add_fq(nl, p->far, LINE_PACKETS_MAX, horizon(l));
	return r ? err__set(err, r, "cannot set up the far end of the delay line: %m") : 0;
}

/* The near end came up first. */
static int activate_near(int netns, const struct delay_line_pair *p, struct error *err)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(netns, &nl) ?: rtnl__activate(nl, p->near);

	return r ? err__set(err, r, "cannot set up the near end of the delay line: %m") : 0;
}

static int make_pair(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	const struct dataplane *dp = l->dp;
	struct delay_line_pair *p = pair_of(l, h->netns);
	const struct attach_progs near = {.fd = {dp->line_progs[LINE_RETURN], -1}};
	const struct attach_progs far = {
		.fd = {dp->line_progs[LINE_TURN], dp->line_progs[LINE_DECIDE]}};
	int netns = dp->places.v[h->netns].fd, r;
	_cleanup_(netns__leave) int old = -1;
	char far_name[IFNAMSIZ];

	snprintf(far_name, sizeof(far_name), "far%zu", h->netns);
	r = netns__enter(netns, &old);
	if (r)
		return err__set(err, r, "cannot enter the namespace of %s: %m", h->ifname);
	r = make_near(l, p, far_name, err);
	netns__leave(&old);
	if (!r)
		r = make_far(l, p, far_name, err) ?: activate_near(netns, p, err);
	/* The way back must be there before packets can enter. */
	if (!r)
		r = attach__open(netns, p->near, l->name, &near, dp->tcx, &p->near_at, err);
	if (!r)
		r = attach__open(l->netns, p->far, far_name, &far, dp->tcx, &p->far_at, err);
	if (!r && l->kept) {
		pins__add_links(dp->pins, "line", &p->near_at);
		pins__add_links(dp->pins, "line", &p->far_at);
	}
	return r;
}

enum port_for {
	PORT_ALL,
	PORT_SENT,    /* what the namespace's own sockets send */
	PORT_DECIDED, /* packets that their hook has decided about */
};

/* Two ports, for both directions of the device. */
static int write_ports(struct delay_line *l, const struct compiled_hook *h, enum port_for what,
		       uint32_t *ret, struct error *err)
{
	const uint32_t key[] = {(uint32_t)h->netns, (uint32_t)h->ifindex, what};
	struct chaos_port port = {
		.hook = h->hook,
		.ifindex = (__u32)h->ifindex,
		.line = (__u32)pair_of(l, h->netns)->far,
		.loopback = h->loopback,
		.decided = what == PORT_DECIDED,
	};
	uint32_t at;
	int r = 0;

	/* Port 0 is not used: packets that others send into our device have it. */
	*ret = 2 * (intern__put(&l->ports, key, sizeof(key)) + 1);
	if (what != PORT_SENT)
		port.hook.flags &= ~(__u32)CHAOS_HOOK_SENDER;
	for (; port.direction <= CHAOS_EGRESS && !r; port.direction++) {
		at = *ret + port.direction;
		r = bpf_map_update_elem(l->dp->map[DP_MAP_ports], &at, &port, BPF_ANY);
	}
	if (r == -E2BIG)
		return err__set(err, r, "too many devices for one delay line");
	return r ? err__set(err, r, "cannot connect %s to the delay line: %m", h->ifname) : 0;
}

static int write_device(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	const struct chaos_device_key key = {.netns = (__u32)h->netns,
					     .ifindex = (__u32)h->ifindex};
	struct chaos_device device = {.line = (__u32)pair_of(l, h->netns)->near};
	int r = write_ports(l, h, PORT_ALL, &device.port, err);

	if (!r && (h->hook.flags & CHAOS_HOOK_SENDER))
		r = write_ports(l, h, PORT_SENT, &device.sent, err);
	if (!r && l->needs.changes)
		r = write_ports(l, h, PORT_DECIDED, &device.decided, err);
	if (r)
		return r;
	r = bpf_map_update_elem(l->dp->map[DP_MAP_devices], &key, &device, BPF_ANY);
	return r ? err__set(err, r, "cannot connect %s to the delay line: %m", h->ifname) : 0;
}

int delay_line__connect(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	int r = pair_of(l, h->netns)->made ? 0 : make_pair(l, h, err);

	if (!r && h->loopback)
		r = connect_loopback(l, h, err);
	return r ?: write_device(l, h, err);
}

/* --- its state -------------------------------------------------------------------------------- */

/* Packets that wait on the delay line, and those that were dropped because a queue was full. */
static int far_state(struct delay_line *l, struct rtnl_queues *ret)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(l->netns, &nl);
	uint64_t dropped = 0;

	if (!r)
		r = rtnl__queues(nl, ret);
	for (size_t i = 0; i < l->dp->places.n && !r; i++) {
		if (pair_of(l, i)->far <= 0)
			continue;
		r = rtnl__tx_dropped(nl, pair_of(l, i)->far, &dropped);
		ret->drops += dropped;
	}
	if (!r && l->tap_ifindex > 0) {
		r = rtnl__tx_dropped(nl, l->tap_ifindex, &dropped);
		ret->drops += dropped;
	}
	return r;
}

/* Packets that @netns dropped on their way to the delay line; 0 if the namespace has gone. */
static uint64_t near_dropped(struct delay_line *l, size_t netns)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	uint64_t dropped = 0;

	if (pair_of(l, netns)->near > 0 && !rtnl__open(l->dp->places.v[netns].fd, &nl))
		rtnl__tx_dropped(nl, pair_of(l, netns)->near, &dropped);
	return dropped;
}

int delay_line__stats(struct delay_line *l, struct dp_line_stats *ret)
{
	struct rtnl_queues q = {0};
	struct dp_line_stats s;
	int r = far_state(l, &q);

	if (r)
		return r;
	s = (struct dp_line_stats){.queued = q.packets, .overflowed = q.drops};
	for (size_t i = 0; i < l->dp->places.n; i++)
		s.overflowed += near_dropped(l, i);
	if (l->hold) {
		const struct tapq_stats *h = l->hold->stats;

		s.queued += h->held;
		s.overflowed += h->overflowed + h->failed + h->malformed;
	}
	*ret = s;
	return 0;
}

void delay_line__drain(struct delay_line *l, int64_t limit_ns)
{
	int64_t longest = (int64_t)l->needs.longest_ns + 100 * NS_PER_MS;
	int64_t end = clock__now() + (longest < limit_ns ? longest : limit_ns);
	struct dp_line_stats s;

	do
		poll(NULL, 0, LINE_DRAIN_POLL_MS);
	while (!delay_line__stats(l, &s) && s.queued && clock__now() < end);
	/* The process can release packets that are due later. A qdisc would drop them. */
	if (l->hold)
		tapq__flush(l->hold, limit_ns);
	/* Packets that have left the queue still cross one device. */
	poll(NULL, 0, LINE_DRAIN_POLL_MS);
}

/* They would also go with the delay line's namespace, but some milliseconds later. */
static void remove_near(struct delay_line *l, size_t netns)
{
	_cleanup_(netns__leave) int old = -1;
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;

	if (netns__enter(l->dp->places.v[netns].fd, &old))
		return;
	if (pair_of(l, netns)->near > 0 && !netlink__open(NETLINK_ROUTE, &nl))
		rtnl__delete_link(nl, pair_of(l, netns)->near);
	loopback__close(&pair_of(l, netns)->loopback);
}

void delay_line__leave(struct delay_line *l, size_t netns)
{
	struct delay_line_pair *p;

	if (!pair_of(l, netns)->made)
		return;
	p = pair_of(l, netns);
	pins__remove_links(l->dp->pins, "line", &p->far_at);
	pins__remove_links(l->dp->pins, "line", &p->near_at);
	if (p->far_at.ifindex)
		attach__close(l->netns, &p->far_at);
	if (p->near_at.ifindex)
		attach__close(l->dp->places.v[netns].fd, &p->near_at);
	remove_near(l, netns);
	*p = (struct delay_line_pair){0};
}

void delay_line__close(struct delay_line *l)
{
	if (!l)
		return;
	for (size_t i = 0; i < l->dp->places.n; i++)
		delay_line__leave(l, i);
	if (l->tap_at.ifindex)
		attach__close(l->netns, &l->tap_at);
	tapq__stop(l->hold);
	safe_close(l->netns);
	intern__reset(&l->ports);
	free(l);
}

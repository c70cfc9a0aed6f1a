// SPDX-License-Identifier: GPL-2.0-only
/* delay_line.c: sets up the delay line's namespace, veth pairs, programs and queues. */
#include "inject/datapath/delay_line/delay_line.h"

#include "inject/datapath/maps.h"
#include "inject/datapath/attach/pins.h"
#include "inject/datapath/netns_table.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/clock.h"
#include "lib/os/rtnl.h"
#include "inject/datapath/delay_line/loopback.h"
#include "inject/datapath/delay_line/steering.h"
#include "inject/datapath/delay_line/tapq.h"

#include <bpf/bpf.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/random.h>
#include <sys/socket.h>

enum {
	/*
	 * Queue limit in packets. This is one second at 1 Gbit/s with minimum-size packets, or more
	 * than a second at 10 Gbit/s with full-size ones. fq uses memory only for queued packets.
	 */
	LINE_PACKETS_MAX = 2000000,
	/* Frame memory of the TAP queue, unless the plan has a limit. */
	LINE_BYTES_MAX = 1 << 30,
	/* txqueuelen of the TAP device, for when the process is not running: at most 512 MiB. */
	LINE_TAP_QUEUE = 8192,
	/* With less frame memory, the device queues one frame for this many bytes of it. */
	LINE_BYTES_PER_TAP_FRAME = 16384,
	LINE_DRAIN_POLL_MS = 2,
	LINE_NAME_DIGITS = 8,
	PACKET_BYTES_MAX = 65536,
	/* See rate_needs_segments(). */
	UNSEGMENTED_PACKET_MAX_NS = 1000000,
	UNSEGMENTED_QUEUE_MIN_PACKETS = 16,
	LINE_MTU = 65535, /* the maximum */
	PEER_GROUP = 1,	  /* the device group of the peers */
};

/* The veth pair between a namespace with hooks and the delay line's namespace. */
struct delay_line_pair {
	bool created, can_steer;
	int veth, peer; /* ifindexes, each in its own namespace */
	struct attach veth_attach, peer_attach;
	bool has_loopback;
	struct loopback loopback;
};

struct delay_line {
	struct delay_line_config cfg;
	struct delay_line_needs needs;
	int netns; /* the delay line's namespace */
	char name[IFNAMSIZ];
	bool pinned; /* it outlives this process (attach/pins.h) */
	bool has_steering_hashes;
	bool tap;
	int tap_ifindex;
	struct attach tap_attach;
	struct tapq *tapq;
	struct intern ports;	       /* port numbers, see write_ports() */
	struct delay_line_pair *pairs; /* by namespace number */
	size_t n_pairs;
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

static uint64_t smaller(const struct chaos_param *p)
{
	return p->from < p->to ? p->from : p->to;
}

/*
 * Returns the longest time that the rule queues a packet: the latency plus four standard deviations
 * of jitter (user tables may have more), plus a full rate queue and one maximum-size packet.
 */
static uint64_t max_queue_time(const struct chaos_rule *r)
{
	uint64_t ns = 0;

	if (r->types & CHAOS_BIT_DELAY)
		ns += larger(&r->delay.latency_ns) + 4 * larger(&r->delay.jitter_ns);
	if (r->types & CHAOS_BIT_RATE) {
		uint64_t slowest = smaller(&r->rate.bytes_per_s);

		ns += r->rate.queue_ns;
		if (slowest)
			ns += (r->rate.queue_bytes + PACKET_BYTES_MAX) * NS_PER_S / slowest;
	}
	return ns < LINE_LONGEST_NS ? ns : LINE_LONGEST_NS;
}

/*
 * A GSO packet that is shaped whole arrives at once, with its last bit. That is close enough to a
 * wire if even the largest one takes at most a millisecond, which is the burst that TCP's own
 * pacing allows, and if the queue can hold many of them.
 */
static bool rate_needs_segments(const struct chaos_rate *r)
{
	const uint64_t slowest = smaller(&r->bytes_per_s);
	const uint64_t packet_ns = PACKET_BYTES_MAX * NS_PER_S / (slowest ?: 1);

	if (packet_ns > UNSEGMENTED_PACKET_MAX_NS)
		return true;
	if (r->queue_bytes)
		return r->queue_bytes < (uint64_t)UNSEGMENTED_QUEUE_MIN_PACKETS * PACKET_BYTES_MAX;
	return r->queue_ns && r->queue_ns < UNSEGMENTED_QUEUE_MIN_PACKETS * packet_ns;
}

/* Returns the enum chaos_fault_needs of the fault types of @r. */
static unsigned int rule_needs(const struct chaos_rule *r)
{
	unsigned int n = 0;

#define X(NAME, key, side, needs, counter) n |= r->types & CHAOS_BIT_##NAME ? (needs) : 0;
	CHAOS_FAULTS(X)
#undef X
	if ((r->types & CHAOS_BIT_RATE) && rate_needs_segments(&r->rate))
		n |= CHAOS_NEEDS_SEGMENTS;
	/* Only a constant delay is the same for a GSO packet and for each of its segments. */
	if (n &&
	    (is_set(&r->delay.jitter_ns) || r->match.nth || r->match.first || r->match.after ||
	     (r->match.flags & CHAOS_MATCH_LENGTH) || (r->match.tcp_mask & CHAOS_TCP_UNREPLICATED)))
		n |= CHAOS_NEEDS_SEGMENTS;
	return n;
}

struct delay_line_needs delay_line__needs(const struct dp_plan *plan)
{
	struct delay_line_needs n = {0};
	unsigned int all = 0;

	for (size_t i = 0; i < plan->n_faults; i++) {
		all |= rule_needs(&plan->faults[i].rule);
		n.verdicts |= plan->faults[i].rule.types &
			      ~(CHAOS_BIT_PARTITION | CHAOS_BIT_LOSS | CHAOS_QUEUEING_FAULTS);
		n.steering |= plan->faults[i].rule.types &&
			      !(plan->faults[i].rule.types & ~CHAOS_SEGMENTS_FAULTS);
		n.longest_ns += max_queue_time(&plan->faults[i].rule);
	}
	n.any = all & CHAOS_NEEDS_DELAY_LINE;
	n.segments = (all & CHAOS_NEEDS_SEGMENTS) == CHAOS_NEEDS_SEGMENTS;
	n.checksums = (all & CHAOS_NEEDS_CHECKSUM) == CHAOS_NEEDS_CHECKSUM;
	n.queued = (all & CHAOS_NEEDS_QUEUE) == CHAOS_NEEDS_QUEUE;
	if (n.longest_ns > LINE_LONGEST_NS)
		n.longest_ns = LINE_LONGEST_NS;
	return n;
}

/* --- the namespace ---------------------------------------------------------------------------- */

/* Probes for fq on the loopback device of the delay line's namespace. */
static int try_fq(int netns)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r;

	r = rtnl__open(netns, &nl);
	if (r)
		return r;
	return rtnl__add_fq(nl, 1, 1, NS_PER_S);
}

static int select_queue(struct delay_line *l, struct error *err)
{
	enum dp_queue_mode mode = l->cfg.plan->queue;
	int r = mode == DP_QUEUE_TAP ? -ENOENT : try_fq(l->netns);

	if (r && mode == DP_QUEUE_FQ)
		return err__set(err, r, "this kernel has no fq qdisc (CONFIG_NET_SCH_FQ): %m");
	l->tap = r;
	return 0;
}

/*
 * Attaches programs to a device of the delay line. Nobody else uses it, and it ends with this
 * process, so tcx has no advantage here, but detaching each link would wait for an RCU grace
 * period.
 */
static int attach_own(const struct delay_line *l, int netns, int ifindex, const char *ifname,
		      const struct attach_progs *progs, struct attach *ret, struct error *err)
{
	struct error ignored = {0};

	if (l->cfg.tcx && l->cfg.plan->mode != DP_ATTACH_TCX && !pins__enabled(l->cfg.pins) &&
	    !attach__open(netns, ifindex, ifname, progs, false, ret, &ignored))
		return 0;
	return attach__open(netns, ifindex, ifname, progs, l->cfg.tcx, ret, err);
}

static int start_tap(struct delay_line *l, struct error *err)
{
	const struct tapq_limits limits = {.packets = LINE_PACKETS_MAX,
					   .bytes = l->cfg.plan->queue_bytes ?: LINE_BYTES_MAX};
	const unsigned int frames = MIN(LINE_TAP_QUEUE, limits.bytes / LINE_BYTES_PER_TAP_FRAME);
	const struct attach_progs progs = {.fd = {l->cfg.progs[LINE_FROM_TAP], -1}};
	_cleanup_(netns__leave) int old = -1;
	_cleanup_close_ int tap = -1;
	int r = netns__enter(l->netns, &old);

	if (r)
		return err__set(err, r, "cannot enter the delay line's network namespace: %m");
	tap = tapq__open_tap("hold", frames, &l->tap_ifindex, err);
	if (tap < 0)
		return tap;
	r = attach_own(l, l->netns, l->tap_ifindex, "the delay line", &progs, &l->tap_attach, err);
	if (r)
		return r;
	r = tapq__start(tap, &limits, &l->tapq, err);
	if (r)
		return r;
	__atomic_store_n(&l->cfg.maps->control->tap_ifindex, (__u32)l->tap_ifindex,
			 __ATOMIC_RELEASE);
	return 0;
}

static void cleanup_line(struct delay_line **l)
{
	delay_line__close(*l);
}

/* Returns the veth pair of namespace number @netns. */
static struct delay_line_pair *pair_of(const struct delay_line *l, size_t netns)
{
	return &l->pairs[netns];
}

static int create_netns(struct delay_line *l, struct error *err)
{
	uint32_t tag;

	/* Several runs may have devices in one namespace, so the name is random. */
	if (getrandom(&tag, sizeof(tag), 0) != sizeof(tag))
		return err__set(err, -errno, "getrandom: %m");
	snprintf(l->name, sizeof(l->name), LINE_PREFIX "%0*x", LINE_NAME_DIGITS, tag);
	l->netns = netns__create();
	return l->netns < 0 ? err__set(err, l->netns,
				       "cannot create the delay line's network namespace: %m")
			    : 0;
}

int delay_line__open(const struct delay_line_config *config, struct delay_line **ret,
		     struct error *err)
{
	_cleanup_(cleanup_line) struct delay_line *l = xcalloc(1, sizeof(*l));
	int r;

	*l = (struct delay_line){
		.cfg = *config, .needs = delay_line__needs(config->plan), .netns = -1};
	r = create_netns(l, err);
	if (r)
		return r;
	r = l->needs.queued ? select_queue(l, err) : 0;
	if (r)
		return r;
	r = l->tap ? start_tap(l, err) : 0;
	if (r)
		return r;
	if (l->needs.queued && !l->tap)
		l->cfg.maps->control->queued_bytes_max = (int64_t)config->plan->queue_bytes;
	/* The TAP queue exits with us, so a delay line that uses it is not pinned. */
	l->pinned = !l->tap && pins__enabled(l->cfg.pins) &&
		    !pins__add_netns(l->cfg.pins, "line", l->netns);
	*ret = TAKE_PTR(l);
	return 0;
}

/* --- connecting a namespace ------------------------------------------------------------------- */

/* Disables the device's TX checksum offload, so that the kernel fills in the checksums. */
static int disable_checksum_offload(const char *name)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ethtool_value off = {.cmd = ETHTOOL_STXCSUM, .data = 0};
	struct ifreq req = {.ifr_data = (void *)&off};

	if (fd < 0)
		return -errno;
	snprintf(req.ifr_name, sizeof(req.ifr_name), "%s", name);
	return ioctl(fd, SIOCETHTOOL, &req) < 0 ? -errno : 0;
}

static int create_veth(struct delay_line *l, struct delay_line_pair *p, const char *peer_name)
{
	const struct rtnl_veth_end veth = {.name = l->name,
					   .mtu = LINE_MTU,
					   .rx_queues = l->needs.steering ? STEERING_RX_QUEUES : 0,
					   .silent = true,
					   .segments_gso = l->needs.segments};
	const struct rtnl_veth_end peer = {.name = peer_name, .mtu = LINE_MTU, .group = PEER_GROUP};
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r;

	r = netlink__open(NETLINK_ROUTE, &nl);
	if (r)
		return r;
	r = rtnl__add_veth(nl, &veth, &peer, l->netns);
	if (r)
		return r;
	p->created = true;
	p->veth = rtnl__ifindex(nl, l->name);
	if (p->veth < 0)
		return p->veth;
	r = rtnl__up_silent(nl, p->veth);
	if (r)
		return r;
	/* Without it, a packet may only overtake those of another CPU, as it can on any veth. */
	p->can_steer = l->needs.steering &&
		       !steering__enable(l->name, l->has_steering_hashes ? NULL : l->cfg.maps);
	l->has_steering_hashes |= p->can_steer;
	return l->needs.checksums ? disable_checksum_offload(l->name) : 0;
}

/* Enables packets of the loopback device to return from the delay line. */
static int connect_loopback(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	struct delay_line_pair *p = pair_of(l, h->netns);
	_cleanup_(netns__leave) int old = -1;
	int r = p->has_loopback ? 0 : netns__enter(l->cfg.netns->v[h->netns].fd, &old);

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

static int setup_peer(struct delay_line *l, struct delay_line_pair *p, const char *peer_name)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(l->netns, &nl);

	if (r)
		return r;
	p->peer = rtnl__ifindex(nl, peer_name);
	if (p->peer < 0)
		return p->peer;
	r = rtnl__up_silent(nl, p->peer);
	if (r)
		return r;
	if (!l->needs.queued || l->tap)
		return 0;
	return rtnl__add_fq(nl, p->peer, LINE_PACKETS_MAX, horizon(l));
}

/* The delay veth was brought up before its peer. */
static int activate_veth(int netns, const struct delay_line_pair *p)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	int r = rtnl__open(netns, &nl);

	if (r)
		return r;
	return rtnl__activate(nl, p->veth);
}

static int create_pair(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{

	struct delay_line_pair *p = pair_of(l, h->netns);
	const struct attach_progs veth = {.fd = {l->cfg.progs[LINE_RETURN], -1}};
	const struct attach_progs peer = {
		.fd = {l->cfg.progs[LINE_HAIRPIN], l->cfg.progs[LINE_APPLY]}};
	int netns = l->cfg.netns->v[h->netns].fd, r;
	_cleanup_(netns__leave) int old = -1;
	char peer_name[IFNAMSIZ];

	snprintf(peer_name, sizeof(peer_name), "peer%zu", h->netns);
	r = netns__enter(netns, &old);
	if (r)
		return err__set(err, r, "cannot enter the namespace of %s: %m", h->ifname);
	r = create_veth(l, p, peer_name);
	netns__leave(&old);
	if (r)
		return err__set(err, r, "cannot create the veth pair of the delay line: %m");
	r = setup_peer(l, p, peer_name);
	if (r)
		return err__set(err, r, "cannot set up the veth peer of the delay line: %m");
	r = activate_veth(netns, p);
	if (r)
		return err__set(err, r, "cannot activate the veth of the delay line: %m");
	/* The return path must exist before packets can enter. */
	r = attach_own(l, netns, p->veth, l->name, &veth, &p->veth_attach, err);
	if (r)
		return r;
	r = attach_own(l, l->netns, p->peer, peer_name, &peer, &p->peer_attach, err);
	if (r)
		return r;
	if (l->pinned) {
		pins__add_links(l->cfg.pins, "line", &p->veth_attach);
		pins__add_links(l->cfg.pins, "line", &p->peer_attach);
	}
	return 0;
}

enum port_kind {
	PORT_ALL,
	PORT_SENT,    /* locally generated packets */
	PORT_VERDICT, /* packets with a cached verdict */
};

/* Writes two consecutive ports, one for each direction of the device. */
static int write_ports(struct delay_line *l, const struct compiled_hook *h, enum port_kind kind,
		       uint32_t *ret, struct error *err)
{
	const uint32_t key[] = {(uint32_t)h->netns, (uint32_t)h->ifindex, kind};
	struct chaos_port port = {
		.hook = h->hook,
		.ifindex = (__u32)h->ifindex,
		.peer_ifindex = (__u32)pair_of(l, h->netns)->peer,
		.loopback = h->loopback,
		.has_verdict = kind == PORT_VERDICT,
	};
	uint32_t at;
	int r;

	/* Port 0 is unused, because foreign packets that are sent to our device have tc_index 0. */
	*ret = 2 * (intern__put(&l->ports, key, sizeof(key)) + 1);
	if (kind != PORT_SENT)
		port.hook.flags &= ~(__u32)CHAOS_HOOK_SENDER;
	for (; port.direction <= CHAOS_EGRESS; port.direction++) {
		at = *ret + port.direction;
		r = bpf_map_update_elem(l->cfg.maps->fd[DP_MAP_ports], &at, &port, BPF_ANY);
		if (r == -E2BIG)
			return err__set(err, r, "too many devices for one delay line");
		if (r)
			return err__set(err, r, "cannot connect %s to the delay line: %m",
					h->ifname);
	}
	return 0;
}

static int write_device(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	const struct chaos_device_key key = {.netns = (__u32)h->netns,
					     .ifindex = (__u32)h->ifindex};
	struct chaos_device device = {.veth_ifindex = (__u32)pair_of(l, h->netns)->veth,
				      .is_l3 = h->is_l3,
				      .can_steer = pair_of(l, h->netns)->can_steer};
	int r = write_ports(l, h, PORT_ALL, &device.port, err);

	if (r)
		return r;
	if (h->hook.flags & CHAOS_HOOK_SENDER) {
		r = write_ports(l, h, PORT_SENT, &device.port_sent, err);
		if (r)
			return r;
	}
	if (l->needs.verdicts) {
		r = write_ports(l, h, PORT_VERDICT, &device.port_verdict, err);
		if (r)
			return r;
	}
	r = bpf_map_update_elem(l->cfg.maps->fd[DP_MAP_devices], &key, &device, BPF_ANY);
	return r ? err__set(err, r, "cannot connect %s to the delay line: %m", h->ifname) : 0;
}

int delay_line__connect(struct delay_line *l, const struct compiled_hook *h, struct error *err)
{
	int r;

	while (l->n_pairs <= h->netns)
		ARRAY_ADD(l->pairs, l->n_pairs);
	r = pair_of(l, h->netns)->created ? 0 : create_pair(l, h, err);
	if (r)
		return r;
	r = h->loopback ? connect_loopback(l, h, err) : 0;
	if (r)
		return r;
	return write_device(l, h, err);
}

/* --- statistics and teardown ------------------------------------------------------------------ */

/*
 * Reads the qdiscs of the peers, and corrects chaos_control.queued_bytes by them, because a packet
 * that the kernel drops never returns. All those of a pod that is deleted do not. Packets move
 * meanwhile, so any count between the one before and the one after is taken as correct.
 */
static int read_queues(struct delay_line *l, struct mnl_socket *nl, struct rtnl_queues *ret)
{
	__s64 *counted = &l->cfg.maps->control->queued_bytes;
	const int64_t before = __atomic_load_n(counted, __ATOMIC_RELAXED);
	const int r = rtnl__queues(nl, ret);
	const int64_t after = __atomic_load_n(counted, __ATOMIC_RELAXED);
	int64_t actual;

	if (r || !l->cfg.maps->control->queued_bytes_max)
		return r;
	actual = (int64_t)(ret->bytes + ret->packets * CHAOS_PACKET_OVERHEAD);
	if (actual < MIN(before, after))
		__atomic_sub_fetch(counted, MIN(before, after) - actual, __ATOMIC_RELAXED);
	else if (actual > MAX(before, after))
		__atomic_add_fetch(counted, actual - MAX(before, after), __ATOMIC_RELAXED);
	return 0;
}

/* Gets the packets that are queued on the peers, and those dropped because a queue was full. */
static int peer_stats(struct delay_line *l, struct rtnl_queues *ret)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	uint64_t dropped = 0;
	int r;

	r = rtnl__open(l->netns, &nl);
	if (r)
		return r;
	r = read_queues(l, nl, ret);
	if (r)
		return r;
	for (size_t i = 0; i < l->n_pairs; i++) {
		if (pair_of(l, i)->peer <= 0)
			continue;
		r = rtnl__tx_dropped(nl, pair_of(l, i)->peer, &dropped);
		if (r)
			return r;
		ret->drops += dropped;
	}
	if (l->tap_ifindex <= 0)
		return 0;
	r = rtnl__tx_dropped(nl, l->tap_ifindex, &dropped);
	if (r)
		return r;
	ret->drops += dropped;
	return 0;
}

/* Returns the packets that the delay veth of @netns dropped, or 0 if the namespace is gone. */
static uint64_t veth_dropped(struct delay_line *l, size_t netns)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;
	uint64_t dropped = 0;

	if (pair_of(l, netns)->veth > 0 && !rtnl__open(l->cfg.netns->v[netns].fd, &nl))
		rtnl__tx_dropped(nl, pair_of(l, netns)->veth, &dropped);
	return dropped;
}

bool delay_line__is_pinned(const struct delay_line *l)
{
	return l->pinned;
}

int delay_line__tapq_pidfd(const struct delay_line *l)
{
	return l->tapq ? l->tapq->pidfd : -1;
}

int delay_line__stats(struct delay_line *l, struct dp_delay_line_stats *ret)
{
	struct rtnl_queues q = {0};
	struct dp_delay_line_stats s;
	int r = peer_stats(l, &q);

	if (r)
		return r;
	s = (struct dp_delay_line_stats){.queued = q.packets, .overflowed = q.drops};
	for (size_t i = 0; i < l->n_pairs; i++)
		s.overflowed += veth_dropped(l, i);
	if (l->tapq) {
		const struct tapq_stats *tap_stats = l->tapq->stats;

		s.late_ns = clock__now() - (int64_t)tap_stats->alive_ns;
		if (s.late_ns < (int64_t)tap_stats->late_max_ns)
			s.late_ns = (int64_t)tap_stats->late_max_ns;
		s.overdue_ns = tap_stats->overdue_ns;
		s.backlog_ns = tap_stats->backlog_ns;
		s.queued += tap_stats->queued;
		s.overflowed += tap_stats->overflowed + tap_stats->failed + tap_stats->malformed;
	}
	*ret = s;
	return 0;
}

void delay_line__drain(struct delay_line *l, int64_t limit_ns)
{
	int64_t longest = (int64_t)l->needs.longest_ns + 100 * NS_PER_MS;
	int64_t end = clock__now() + (longest < limit_ns ? longest : limit_ns);
	struct dp_delay_line_stats s;

	do
		poll(NULL, 0, LINE_DRAIN_POLL_MS);
	while (!delay_line__stats(l, &s) && s.queued && clock__now() < end);
	/* The TAP queue can release packets that are not due yet. A qdisc would drop them. */
	if (l->tapq)
		tapq__flush(l->tapq, limit_ns);
	/* Packets that have left the queue still cross one device. */
	poll(NULL, 0, LINE_DRAIN_POLL_MS);
}

static void detach_pair(struct delay_line *l, size_t netns)
{
	struct delay_line_pair *p = pair_of(l, netns);

	if (!p->created)
		return;
	pins__remove_links(l->cfg.pins, "line", &p->peer_attach);
	pins__remove_links(l->cfg.pins, "line", &p->veth_attach);
	if (p->peer_attach.ifindex)
		attach__close(l->netns, &p->peer_attach);
	if (p->veth_attach.ifindex)
		attach__close(l->cfg.netns->v[netns].fd, &p->veth_attach);
}

/* Restores the loopback device of @netns, once its veth is gone. */
static void reset_pair(struct delay_line *l, size_t netns)
{
	struct delay_line_pair *p = pair_of(l, netns);
	_cleanup_(netns__leave) int old = -1;

	if (p->created && !netns__enter(l->cfg.netns->v[netns].fd, &old))
		loopback__close(&p->loopback);
	*p = (struct delay_line_pair){0};
}

void delay_line__disconnect(struct delay_line *l, size_t netns)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;

	if (netns >= l->n_pairs)
		return;
	detach_pair(l, netns);
	if (pair_of(l, netns)->veth > 0 && !rtnl__open(l->cfg.netns->v[netns].fd, &nl))
		rtnl__delete_link(nl, pair_of(l, netns)->veth);
	reset_pair(l, netns);
}

/* The veths would also be removed with the delay line's namespace, but some milliseconds later. */
static void disconnect_all(struct delay_line *l)
{
	_cleanup_(cleanup_mnl) struct mnl_socket *nl = NULL;

	for (size_t i = 0; i < l->n_pairs; i++)
		detach_pair(l, i);
	if (l->n_pairs && !rtnl__open(l->netns, &nl))
		rtnl__delete_group(nl, PEER_GROUP);
	for (size_t i = 0; i < l->n_pairs; i++)
		reset_pair(l, i);
}

void delay_line__close(struct delay_line *l)
{
	if (!l)
		return;
	disconnect_all(l);
	if (l->tap_attach.ifindex)
		attach__close(l->netns, &l->tap_attach);
	tapq__stop(l->tapq);
	safe_close(l->netns);
	intern__reset(&l->ports);
	free(l->pairs);
	free(l);
}

// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * line.bpf.c: the programs of the delay line. It is a veth pair: the near end is in the namespace
 * with the hooks, the far end in a namespace of its own.
 *
 *	hook -> near ==> far, line_turn -> far's egress, line_decide -> queue
 *	     -> far ==> near, line_return -> hook
 *
 * If faults need single packets, the kernel cuts GSO packets at near (rtnl__add_line()).
 * The queue is the fq qdisc on far, which sends a packet at the time in skb->tstamp. On kernels
 * without fq, it is a process that reads from a TAP device in far's namespace
 * (user/inject/datapath/tapq.h). From there, packets return through line_back.
 *
 * tc_index says which hook a packet has left (ports[]). No other free field survives this way.
 * Until line_decide, skb->hash has the owners of the packet's sockets (lib/owner.h).
 */
#include "vmlinux.h"

#include <stdbool.h>
#include <stddef.h>

#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#include "chaos_abi.h"
#include "lib/maps.h"
#include "lib/content.h"
#include "lib/count.h"
#include "lib/decided.h"
#include "lib/flow.h"
#include "lib/mark.h"
#include "lib/owner.h"
#include "lib/parse.h"
#include "lib/place.h"
#include "lib/record_dropped.h"
#include "lib/rule_line.h"
#include "lib/uapi.h"
#include "lib/verdict.h"

enum {
	/* A delay counts from skb->tstamp, which the hook, TCP's pacing or SO_TXTIME has set. If
	 * that is further from now than this, it is a time of another clock, and the delay counts
	 * from now. */
	STAMP_MAX_NS = 1000000000,
	PRIORITY_BEST_EFFORT = 0,
	/*
	 * Each packet waits at least this long. Otherwise, fq would send a packet that is already
	 * due before an earlier one whose time has just come.
	 */
	FQ_TURN_NS = 5000,
	WAY_MAX_NS = 50000, /* chaos_port.way_ns */
	TO_HOST = 0,	    /* skb->pkt_type: PACKET_HOST */
};

static __always_inline struct chaos_port *port__get(__u32 tag)
{
	__u32 key = tag & CHAOS_LINE_PORT;
	struct chaos_port *port = bpf_map_lookup_elem(&ports, &key);

	if (port && port->line)
		return port;
	stats__count(offsetof(struct chaos_stats, stray));
	return NULL;
}

/* --- deciding --------------------------------------------------------------------------------- */

/* A duplicate has the sender and receiver of its original, which is still in scratch[0]. */
static __always_inline void flow__of_copy(struct flow *flow)
{
	struct scratch *original = scratch__get(0);

	if (original)
		*flow = original->flow;
	flow->faults = 0;
}

/*
 * From which time does the delay of a packet count? It left the hook at @stamp_ns. The way back
 * from the queue to the hook takes time as well, about one and a half times the way here: it ends
 * with one more redirect. So the packet leaves the queue earlier by this time. It goes by the
 * shortest way of all packets so far, which never grows, so no packet passes an earlier one.
 */
static __always_inline __u64 port__begin(struct chaos_port *port, __u64 stamp_ns, __u64 now_ns)
{
	if (stamp_ns <= now_ns) {
		__u64 way_ns = now_ns - stamp_ns;

		if (way_ns > WAY_MAX_NS)
			way_ns = WAY_MAX_NS;
		if (!port->way_ns || way_ns < port->way_ns)
			port->way_ns = (__u32)way_ns;
	}
	return stamp_ns - port->way_ns * 3 / 2;
}

/* True: the packet is to be dropped. @p: scratch[copy]. */
static __always_inline bool line__rules(struct __sk_buff *skb, struct scratch *p,
					struct chaos_port *port, __u64 t0_ns, __u32 copy)
{
	struct chaos_traffic *local;
	__u64 now_ns = bpf_ktime_get_ns(), stamp_ns = skb->tstamp;

	p->flow.direction = port->direction;
	p->out.due_ns = now_ns;
	if (stamp_ns + STAMP_MAX_NS > now_ns && stamp_ns < now_ns + STAMP_MAX_NS)
		p->out.due_ns = port__begin(port, stamp_ns, now_ns);
	if (packet__parse(skb, copy))
		return false;
	if (!copy && port->decided)
		return decided__take(skb, p);
	if (constants.have_content & CHAOS_MATCH_DNS)
		content__read(skb, copy);
	if (copy) {
		flow__of_copy(&p->flow);
	} else {
		p->flow.segs = packet__segs(skb, &p->pkt);
		p->flow.bytes = packet__wire_bytes(skb, &p->pkt, p->flow.segs);
		p->flow.sent = port->hook.flags & CHAOS_HOOK_SENDER;
		flow__look_up(&port->hook, port->loopback, p);
		flow__settle(&port->hook, &p->flow);
		if (constants.have_owners)
			flow__unpack_owners(skb, &p->flow);
	}
	if (!copy)
		packet__place();
	if (!rules__on_line(&p->flow, now_ns, t0_ns, copy))
		return false;
	local = traffic__get(&port->hook, port->loopback);
	if (local)
		local->dropped += p->flow.segs;
	if (constants.traffic_bin_ns)
		record__dropped(copy, t0_ns);
	return true;
}

/* --- sending on ------------------------------------------------------------------------------- */

/*
 * Put @held in front of the frame. bpf_skb_change_head() makes no packet longer than 16 KiB, unless
 * it is a GSO packet. If it fails, VLAN tags are added instead, which always works. The last tag
 * stays in skb->vlan_tci. The others make room for @held between the MAC addresses and the rest of
 * the frame.
 */
static __always_inline int line__put_held(struct __sk_buff *skb, struct chaos_held *held)
{
	__u8 macs[2 * 6];
	__u32 i;

	if (!bpf_skb_change_head(skb, sizeof(*held), 0))
		return bpf_skb_store_bytes(skb, 0, held, sizeof(*held), 0);
	if (bpf_skb_load_bytes(skb, 0, macs, sizeof(macs)))
		return -1;
	for (i = 0; i <= sizeof(*held) / sizeof(struct vlan_tag); i++)
		if (bpf_skb_vlan_push(skb, bpf_htons(ETHERTYPE_8021Q), 0))
			return -1;
	held->no_tag = 1;
	return bpf_skb_store_bytes(skb, 0, held, sizeof(*held), 0) ||
	       bpf_skb_store_bytes(skb, sizeof(*held), macs, sizeof(macs), 0);
}

/* Give the packet to the process behind the TAP device. */
static __always_inline int line__to_tap(struct __sk_buff *skb, __u32 tap, __u32 tag, __u64 due_ns)
{
	/* An answer has both bits. One of them stays, and line_back sets the other one again. */
	bool answer = (tag & CHAOS_LINE_ANSWER) == CHAOS_LINE_ANSWER;
	struct chaos_held held = {
		.due_ns = due_ns,
		.port = tag & (answer ? CHAOS_LINE_PORT | CHAOS_LINE_COPY : CHAOS_LINE_PORT)};

	if (!line__put_held(skb, &held))
		return bpf_redirect(tap, 0);
	stats__count(offsetof(struct chaos_stats, lost));
	return verdict__drop(CHAOS_EGRESS);
}

/* @queued: a fault that holds packets was applied to this one. */
static __always_inline int line__deliver(struct __sk_buff *skb, const struct chaos_control *ctl,
					 __u32 tag, __u64 due_ns, bool queued)
{
	__u64 now_ns = bpf_ktime_get_ns();
	__u32 tap = ctl->tap_ifindex;

	if (!queued && due_ns <= now_ns) {
		skb->tstamp = 0;
		return TC_VERDICT_PASS;
	}
	/* Even a packet that is due takes the queue: earlier ones may still be in it. */
	if (tap)
		return line__to_tap(skb, tap, tag, due_ns);
	if (due_ns < now_ns + FQ_TURN_NS)
		due_ns = now_ns + FQ_TURN_NS;
	/*
	 * With a random hash, fq treats each packet as a flow of its own. So no packet waits for
	 * another one, and fq's flow_limit has no effect. (sch_fq.c: packets without a socket are
	 * classified by their hash.)
	 */
	bpf_set_hash(skb, bpf_get_prandom_u32());
	skb->priority = PRIORITY_BEST_EFFORT;
	skb->tstamp = due_ns;
	return TC_VERDICT_PASS;
}

/* At far's egress. */
SEC("tc")
int line_decide(struct __sk_buff *skb)
{
	__u32 tag = skb->tc_index, copy = tag & CHAOS_LINE_COPY ? 1 : 0;
	struct chaos_control *ctl = control__get();
	struct chaos_port *port = port__get(tag);
	struct scratch *p;
	__u64 t0_ns, due_ns, now_ns;
	bool drop;

	if (!ctl || !port)
		return verdict__drop(CHAOS_EGRESS);
	t0_ns = *(volatile __u64 *)&ctl->t0_ns;
	if ((tag & CHAOS_LINE_RELEASED) || !t0_ns) {
		skb->tstamp = 0;
		return TC_VERDICT_PASS;
	}
	p = scratch__get(copy);
	if (!p)
		return TC_VERDICT_PASS;
	scratch__clear(p);
	p->text_len = 0;
	drop = line__rules(skb, p, port, t0_ns, copy);
	due_ns = p->out.due_ns;
	if (p->out.types & CHAOS_BIT_DUPLICATE)
		duplicate__copy(skb, tag);
	if (!drop)
		faults__change(skb, p);
	if (constants.capture_snaplen) {
		now_ns = bpf_ktime_get_ns();
		capture__packet(skb, p, port->hook.netns, port->ifindex,
				capture__flags(drop, due_ns > now_ns, copy),
				due_ns > now_ns ? due_ns - now_ns : 0);
	}
	if (drop) {
		int verdict = faults__answer(skb, p, tag);

		/* If the rule has a delay too, the answer is delayed. */
		return verdict == TC_VERDICT_PASS && (p->out.types & CHAOS_BIT_DNS)
			       ? line__deliver(skb, ctl, skb->tc_index, due_ns, p->out.queued)
			       : verdict;
	}
	return line__deliver(skb, ctl, tag, due_ns, p->out.queued);
}

/* --- redirects -------------------------------------------------------------------------------- */

/* At far's ingress: to far's egress, where the queue is. */
SEC("tc")
int line_turn(struct __sk_buff *skb)
{
	return bpf_redirect(skb->ifindex, 0);
}

__checked_once int line__mark(struct __sk_buff *skb)
{
	struct scratch *p = scratch__get(0);
	struct chaos_conn_key key;
	__u32 *mark;

	if (!p)
		return 0;
	__builtin_memset(&p->pkt, 0, sizeof(p->pkt));
	if (packet__parse(skb, 0))
		return 0;
	mark__key(&p->pkt, &key);
	mark = bpf_map_lookup_elem(&marks, &key);
	if (mark)
		skb->mark = *mark;
	return 0;
}

/* At near's ingress: back to the hook. lo sends its packets again (user/inject/datapath/loopback.h). */
SEC("tc")
int line_return(struct __sk_buff *skb)
{
	struct chaos_control *ctl = control__get();
	struct chaos_port *port;
	bool ingress, answer;

	port = port__get(skb->tc_index);
	if (!port)
		return TC_VERDICT_SHOT;
	/* The receiver must not see our due time (SO_TIMESTAMP), nor a random hash. */
	skb->tstamp = 0;
	bpf_set_hash_invalid(skb);
	if (ctl && ctl->has_marks)
		line__mark(skb);
	answer = (skb->tc_index & CHAOS_LINE_ANSWER) == CHAOS_LINE_ANSWER;
	if (port->loopback && answer)
		skb->mark = CHAOS_MARK_ANSWER;
	skb->tc_index = CHAOS_LINE_BACK | (skb->ifindex & CHAOS_LINE_PORT);
	/*
	 * IPv4 accepts a packet from a local address only with a route. This call finds one, as for
	 * a packet that is sent, and the packet keeps it on lo.
	 */
	if (port->loopback && skb->protocol == bpf_htons(ETHERTYPE_IPV4)) {
		bpf_skb_change_type(skb, TO_HOST); /* near took it for another host's packet */
		return bpf_redirect_neigh(port->ifindex, NULL, 0, 0);
	}
	ingress = port->loopback || port->direction == CHAOS_INGRESS;
	return bpf_redirect(port->ifindex, ingress ? BPF_F_INGRESS : 0);
}

/* At the TAP device's ingress: the VLAN tag has chaos_held.port. */
SEC("tc")
int line_back(struct __sk_buff *skb)
{
	__u32 tag = skb->vlan_tci & (CHAOS_LINE_PORT | CHAOS_LINE_COPY);
	struct chaos_port *port;

	if (!skb->vlan_present)
		return TC_VERDICT_SHOT;
	port = port__get(tag);
	if (!port || bpf_skb_vlan_pop(skb))
		return TC_VERDICT_SHOT;
	skb->tc_index = tag | CHAOS_LINE_RELEASED;
	return bpf_redirect(port->line, 0);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";

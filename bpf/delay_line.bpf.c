// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * delay_line.bpf.c: the programs of the delay line. The delay line is a veth pair: the delay veth is in
 * the namespace with the hooks, and its peer is in a private namespace.
 *
 * 	hook -> veth ==> peer ingress: line_hairpin -> peer egress: line_apply -> queue
 * 	     -> peer ==> veth ingress: line_return -> hook
 *
 * If faults need individual segments, the kernel segments GSO packets when the delay veth transmits
 * them (rtnl__add_veth()). The queue is an fq qdisc on the peer, which sends each packet at the
 * departure time (EDT) in skb->tstamp. On kernels without fq, it is a process that reads from a TAP
 * device in the peer's namespace (user/inject/datapath/delay_line/tapq.h), and packets return
 * through line_from_tap.
 *
 * tc_index identifies the originating hook (ports[]); no other free field survives the trip. Until
 * line_apply, skb->hash carries the owners of the packet's sockets (lib/owner.h).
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
#include "lib/in_transit.h"
#include "lib/verdict_cache.h"
#include "lib/meta.h"
#include "lib/mark.h"
#include "lib/owner.h"
#include "lib/parse.h"
#include "lib/stream_offset.h"
#include "lib/record_dropped.h"
#include "lib/rule_delay_line.h"
#include "lib/uapi.h"
#include "lib/verdict.h"

enum {
	/*
	 * A delay counts from skb->tstamp, as set by the hook, TCP pacing or SO_TXTIME. A timestamp
	 * that is further than this from now belongs to another clock, and the delay then counts
	 * from now.
	 */
	STAMP_MAX_NS = 1000000000,
	PRIORITY_BEST_EFFORT = 0,
	/*
	 * Each packet is queued for at least this long. Otherwise fq would send an overdue packet
	 * before an earlier one that has just become due.
	 */
	FQ_MIN_DELAY_NS = 5000,
	TRANSIT_MAX_NS = 50000, /* chaos_port.transit_ns */
	PKT_TYPE_HOST = 0,	/* skb->pkt_type: PACKET_HOST */
};

static __always_inline struct chaos_port *port__get(__u32 tag)
{
	__u32 key = tag & CHAOS_DELAY_LINE_PORT;
	struct chaos_port *port = bpf_map_lookup_elem(&ports, &key);

	if (port && port->peer_ifindex)
		return port;
	stats__count(offsetof(struct chaos_stats, stray));
	return NULL;
}

/* --- applying the rules ----------------------------------------------------------------------- */

/* A duplicate has the sender and receiver of its original, which is still in scratch[0]. */
static __always_inline void meta__from_original(struct packet_meta *meta)
{
	struct scratch *original = scratch__get(0);

	if (original)
		*meta = original->meta;
	meta->faults = 0;
}

/*
 * Returns the time from which to count the delay of a packet that left the hook at @stamp_ns. The
 * return trip from the queue to the hook takes about 1.5 times as long as the trip here, because it
 * has one more redirect, so the packet leaves the queue that much earlier. The estimate is the
 * minimum over all packets so far. It never grows, so it cannot reorder packets.
 */
static __always_inline __u64 port__delay_start(struct chaos_port *port, __u64 stamp_ns,
					       __u64 now_ns)
{
	if (stamp_ns <= now_ns) {
		__u64 transit_ns = now_ns - stamp_ns;

		if (transit_ns > TRANSIT_MAX_NS)
			transit_ns = TRANSIT_MAX_NS;
		if (!port->transit_ns || transit_ns < port->transit_ns)
			port->transit_ns = (__u32)transit_ns;
	}
	return stamp_ns - port->transit_ns * 3 / 2;
}

/* Returns true if the packet is to be dropped. @p is scratch[is_duplicate]. */
static __always_inline bool delay_line__rules(struct __sk_buff *skb, struct scratch *p,
					      struct chaos_port *port, __u64 t0_ns,
					      __u32 is_duplicate)
{
	struct chaos_traffic *local;
	__u64 now_ns = bpf_ktime_get_ns(), stamp_ns = skb->tstamp;

	p->meta.direction = port->direction;
	p->out.due_ns = now_ns;
	if (stamp_ns + STAMP_MAX_NS > now_ns && stamp_ns < now_ns + STAMP_MAX_NS)
		p->out.due_ns = port__delay_start(port, stamp_ns, now_ns);
	if (packet__parse(skb, is_duplicate))
		return false;
	if (!is_duplicate && port->has_verdict)
		return verdict_cache__load(skb, p);
	if (constants.have_content & CHAOS_MATCH_DNS)
		content__read(skb, is_duplicate);
	if (is_duplicate) {
		meta__from_original(&p->meta);
	} else {
		p->meta.segs = packet__segs(skb, &p->pkt);
		p->meta.bytes = packet__wire_bytes(skb, &p->pkt, p->meta.segs);
		p->meta.sent = port->hook.flags & CHAOS_HOOK_SENDER;
		meta__identify(&port->hook, port->loopback, p);
		meta__finalize(&port->hook, &p->meta);
		if (constants.have_owners)
			meta__unpack_owners(skb, &p->meta);
	}
	if (!is_duplicate)
		packet__set_offset();
	if (!rules__on_delay_line(&p->meta, now_ns, t0_ns, is_duplicate))
		return false;
	local = traffic__get(&port->hook, port->loopback);
	if (local)
		local->dropped += p->meta.segs;
	if (constants.traffic_bin_ns)
		record__dropped(is_duplicate, t0_ns);
	return true;
}

/* --- transmit --------------------------------------------------------------------------------- */

/*
 * Prepends @hdr to the frame. bpf_skb_change_head() refuses to grow a non-GSO packet beyond 16 KiB.
 * In that case VLAN tags are pushed instead, which always works: the last tag stays in
 * skb->vlan_tci, and the others make space for @hdr between the MAC addresses and the rest of the
 * frame.
 */
static __always_inline int delay_line__push_tap_hdr(struct __sk_buff *skb,
						    struct chaos_tap_hdr *hdr)
{
	__u8 macs[2 * 6];
	__u32 i;

	if (!bpf_skb_change_head(skb, sizeof(*hdr), 0))
		return bpf_skb_store_bytes(skb, 0, hdr, sizeof(*hdr), 0);
	if (bpf_skb_load_bytes(skb, 0, macs, sizeof(macs)))
		return -1;
	for (i = 0; i <= sizeof(*hdr) / sizeof(struct vlan_tag); i++)
		if (bpf_skb_vlan_push(skb, bpf_htons(ETHERTYPE_8021Q), 0))
			return -1;
	hdr->no_tag = 1;
	return bpf_skb_store_bytes(skb, 0, hdr, sizeof(*hdr), 0) ||
	       bpf_skb_store_bytes(skb, sizeof(*hdr), macs, sizeof(macs), 0);
}

/* Passes the packet to the TAP queue. */
static __always_inline int delay_line__to_tap(struct __sk_buff *skb, __u32 tap, __u32 tag,
					      __u64 due_ns)
{
	/* A reply has both bits set. One is preserved, and line_from_tap restores the other. */
	bool reply = (tag & CHAOS_DELAY_LINE_REPLY) == CHAOS_DELAY_LINE_REPLY;
	struct chaos_tap_hdr hdr = {.due_ns = due_ns,
				    .port = tag &
					    (reply ? CHAOS_DELAY_LINE_PORT | CHAOS_DELAY_LINE_COPY
						   : CHAOS_DELAY_LINE_PORT)};

	if (!delay_line__push_tap_hdr(skb, &hdr))
		return bpf_redirect(tap, 0);
	stats__count(offsetof(struct chaos_stats, lost));
	return verdict__drop(CHAOS_EGRESS);
}

/* Sends the packet in @p on at its departure time. */
static __always_inline int delay_line__deliver(struct __sk_buff *skb,
					       const struct chaos_control *ctl,
					       const struct scratch *p, __u32 tag)
{
	__u64 now_ns = bpf_ktime_get_ns(), due_ns = p->out.due_ns;
	__u32 tap = ctl->tap_ifindex;

	if (!p->out.queued && due_ns <= now_ns) {
		skb->tstamp = 0;
		return TC_VERDICT_PASS;
	}
	/* Duplicates and replies are not counted until line_return. */
	if (!(tag & CHAOS_DELAY_LINE_COPY)) {
		in_transit__add(-p->meta.segs);
		skb->tc_index = tag | CHAOS_DELAY_LINE_RELEASED;
	}
	/*
	 * Even a packet that is already due is queued, because earlier ones may still be waiting.
	 */
	if (tap)
		return delay_line__to_tap(skb, tap, tag, due_ns);
	if (due_ns < now_ns + FQ_MIN_DELAY_NS)
		due_ns = now_ns + FQ_MIN_DELAY_NS;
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

static __always_inline int delay_line__apply(struct __sk_buff *skb, struct chaos_control *ctl)
{
	__u32 tag = skb->tc_index, is_duplicate = tag & CHAOS_DELAY_LINE_COPY ? 1 : 0;
	struct chaos_port *port = port__get(tag);
	struct scratch *p;
	__u64 t0_ns, due_ns, now_ns;
	bool drop;

	if (!port)
		return verdict__drop(CHAOS_EGRESS);
	t0_ns = *(volatile __u64 *)&ctl->t0_ns;
	if ((tag & CHAOS_DELAY_LINE_RELEASED) || !t0_ns) {
		skb->tstamp = 0;
		return TC_VERDICT_PASS;
	}
	p = scratch__get(is_duplicate);
	if (!p)
		return TC_VERDICT_PASS;
	scratch__clear(p);
	p->text_len = 0;
	drop = delay_line__rules(skb, p, port, t0_ns, is_duplicate);
	due_ns = p->out.due_ns;
	if (faults__include(p->out.types, CHAOS_BIT_DUPLICATE))
		duplicate__copy(skb, tag);
	if (!drop)
		faults__change(skb, p);
	if (constants.capture_snaplen) {
		now_ns = bpf_ktime_get_ns();
		capture__packet(skb, p, port->hook.netns, port->ifindex,
				capture__flags(drop, due_ns > now_ns, is_duplicate),
				due_ns > now_ns ? due_ns - now_ns : 0);
	}
	if (drop && !is_duplicate)
		in_transit__add(-p->meta.segs);
	if (drop) {
		int verdict = faults__reply(skb, p, tag);

		/* If the rule also has a delay, the DNS response is delayed. */
		return verdict == TC_VERDICT_PASS && (p->out.types & CHAOS_BIT_DNS)
			       ? delay_line__deliver(skb, ctl, p, skb->tc_index)
			       : verdict;
	}
	return delay_line__deliver(skb, ctl, p, tag);
}

static __always_inline __s64 delay_line__packet_cost(const struct __sk_buff *skb)
{
	return (__s64)skb->len + CHAOS_PACKET_OVERHEAD;
}

/* Runs at the peer's egress. Each packet that passes counts as queued until line_return. */
SEC("tc")
int line_apply(struct __sk_buff *skb)
{
	struct chaos_control *ctl = control__get();
	int verdict;

	if (!ctl)
		return verdict__drop(CHAOS_EGRESS);
	verdict = delay_line__apply(skb, ctl);
	if (verdict != TC_VERDICT_PASS || !ctl->queued_bytes_max)
		return verdict;
	if (ctl->queued_bytes + delay_line__packet_cost(skb) > ctl->queued_bytes_max) {
		stats__count(offsetof(struct chaos_stats, lost));
		return verdict__drop(CHAOS_EGRESS);
	}
	__sync_fetch_and_add(&ctl->queued_bytes, delay_line__packet_cost(skb));
	return verdict;
}

/* --- redirects -------------------------------------------------------------------------------- */

/* Runs at the peer's ingress and redirects to its egress, where the qdisc is. */
SEC("tc")
int line_hairpin(struct __sk_buff *skb)
{
	return bpf_redirect(skb->ifindex, 0);
}

__global_func int delay_line__restore_mark(struct __sk_buff *skb)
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

/*
 * Runs at the delay veth's ingress and returns the packet to its hook. For lo, see
 * user/inject/datapath/delay_line/loopback.h.
 */
SEC("tc")
int line_return(struct __sk_buff *skb)
{
	struct chaos_control *ctl = control__get();
	struct chaos_port *port;
	bool ingress, reply;

	port = port__get(skb->tc_index);
	if (!port)
		return TC_VERDICT_SHOT;
	if (skb->queue_mapping) {
		const int verdict = in_transit__forward(skb);

		if (verdict != TC_VERDICT_PASS)
			return verdict;
	} else if (ctl && ctl->queued_bytes_max) {
		__sync_fetch_and_add(&ctl->queued_bytes, -delay_line__packet_cost(skb));
	}
	/* The receiver must see neither our departure time (SO_TIMESTAMP) nor the random hash. */
	skb->tstamp = 0;
	bpf_set_hash_invalid(skb);
	if (ctl && ctl->has_marks)
		delay_line__restore_mark(skb);
	/*
	 * The hook subtracts every returning packet from the packets in transit, so add those that are
	 * not in it: queued packets, duplicates and replies.
	 */
	if (skb->tc_index & (CHAOS_DELAY_LINE_RELEASED | CHAOS_DELAY_LINE_COPY))
		in_transit__add(in_transit__segs(skb));
	reply = (skb->tc_index & CHAOS_DELAY_LINE_REPLY) == CHAOS_DELAY_LINE_REPLY;
	if (port->loopback && reply)
		skb->mark = CHAOS_MARK_REPLY;
	skb->tc_index = CHAOS_DELAY_LINE_RETURNING | (skb->ifindex & CHAOS_DELAY_LINE_PORT);
	/*
	 * IPv4 accepts a packet with a local source address only if it has a dst entry. This helper
	 * does an output route lookup, and the packet keeps the result across lo.
	 */
	if (port->loopback && skb->protocol == bpf_htons(ETHERTYPE_IPV4)) {
		bpf_skb_change_type(skb, PKT_TYPE_HOST); /* the veth set PACKET_OTHERHOST */
		return bpf_redirect_neigh(port->ifindex, NULL, 0, 0);
	}
	ingress = port->loopback || port->direction == CHAOS_INGRESS;
	return bpf_redirect(port->ifindex, ingress ? BPF_F_INGRESS : 0);
}

/* Runs at the TAP device's ingress. The VLAN tag contains chaos_tap_hdr.port. */
SEC("tc")
int line_from_tap(struct __sk_buff *skb)
{
	__u32 tag = skb->vlan_tci & (CHAOS_DELAY_LINE_PORT | CHAOS_DELAY_LINE_COPY);
	struct chaos_port *port;

	if (!skb->vlan_present)
		return TC_VERDICT_SHOT;
	port = port__get(tag);
	if (!port || bpf_skb_vlan_pop(skb))
		return TC_VERDICT_SHOT;
	skb->tc_index = tag | CHAOS_DELAY_LINE_RELEASED;
	return bpf_redirect(port->peer_ifindex, 0);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";

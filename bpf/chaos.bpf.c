// SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause)
/*
 * chaos.bpf.c: the hook, which is the tc program that runs on each device in both directions. It
 * parses a packet, identifies its sender and receiver, counts it, and applies the rules for that
 * pair. The packet is then passed, dropped, or redirected to the delay line (delay_line.bpf.c).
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
#include "lib/flow_cache.h"
#include "lib/mark.h"
#include "lib/neighbour.h"
#include "lib/owner.h"
#include "lib/parse.h"
#include "lib/record.h"
#include "lib/record_reads.h"
#include "lib/record_dropped.h"
#include "lib/request.h"
#include "lib/rule_hook.h"
#include "lib/sender.h"
#include "lib/uapi.h"
#include "lib/verdict.h"

static __always_inline struct chaos_device *device__get(const struct __sk_buff *skb,
							const struct chaos_hook *hook)
{
	struct chaos_device_key key = {.netns = hook->netns, .ifindex = skb->ifindex};

	return bpf_map_lookup_elem(&devices, &key);
}

/* The tc_index of packets that have already been on the delay line of this namespace. */
static __always_inline __u32 delay_line__processed_tag(const struct chaos_device *device,
						       const struct chaos_hook *hook)
{
	/* Mix in the namespace, because the delay veth often has the same ifindex in several. */
	return CHAOS_DELAY_LINE_PROCESSED |
	       ((device->veth_ifindex + 61 * hook->netns) & (CHAOS_DELAY_LINE_STAMPED - 1));
}

/*
 * With tunnels, a packet passes two devices: once encapsulated and once on its own. Returns
 * RULE_F_PROCESSED if another device of this namespace has already applied the faults.
 */
static __always_inline __u32 hook__tunnel_flags(const struct __sk_buff *skb,
						const struct chaos_hook *hook)
{
	__u32 tag = skb->tc_index & ~CHAOS_DELAY_LINE_STAMPED;
	struct chaos_device *device;

	if (!(hook->flags & CHAOS_HOOK_TUNNELS))
		return 0;
	if (!tag__is_processed(tag))
		return RULE_F_TUNNELS;
	device = device__get(skb, hook);
	return device && tag == delay_line__processed_tag(device, hook)
		       ? RULE_F_TUNNELS | RULE_F_PROCESSED
		       : RULE_F_TUNNELS;
}

/* Returns an enum rule_result, see rules__at_hook(). */
static __always_inline int packet__handle(struct __sk_buff *skb, const struct chaos_hook *hook,
					  __u32 number, struct scratch *p,
					  const struct chaos_control *ctl, __u64 t0_ns,
					  __u32 context, __u32 epoch)
{
	struct packet *pkt = &p->pkt;
	struct packet_meta *meta = &p->meta;
	bool loopback = skb->ifindex == LOOPBACK_IFINDEX;
	struct chaos_traffic *local = traffic__get(hook, loopback);
	bool parsed = !packet__parse(skb, 0);
	struct chaos_stats *totals;
	struct chaos_pair *pair;
	struct flow_cache_entry *new;
	int result;

	if ((pkt->flags & PACKET_TAGGED) && (hook->flags & CHAOS_HOOK_SKIP_TAGGED))
		return RULE_NONE;
	meta->segs = packet__segs(skb, pkt);
	meta->bytes = packet__wire_bytes(skb, pkt, meta->segs);
	if (local)
		traffic__count(local, pkt, meta);
	if (!t0_ns)
		return RULE_NONE;

	totals = stats__get();
	if (totals) {
		totals->packets++;
		totals->unparsed += !parsed;
	}
	if (!parsed)
		return RULE_NONE;
	if (constants.have_content & CHAOS_MATCH_DNS)
		content__classify(skb);
	if (constants.have_content & CHAOS_MATCH_REQUEST)
		request__classify(skb);
	new = flow_cache__lookup(hook, loopback, p, context, epoch);
	if (pkt->flags & PACKET_NEIGHBOUR) {
		neighbour__identify(skb, number);
		/* The result does not hold for other packets between these addresses. */
		new = NULL;
	}
	meta__finalize(hook, meta);
	if (constants.have_owners)
		meta__add_owners(skb, hook->flags & CHAOS_HOOK_OWNERS, ctl->owners_epoch);
	if (constants.have_owners && constants.traffic_bin_ns && loopback &&
	    meta->direction == CHAOS_EGRESS && (hook->flags & CHAOS_HOOK_OWNERS))
		owner__find_local_receiver(skb, ctl->owners_epoch);
	if (constants.traffic_bin_ns)
		reads__sent(skb, record__packet(skb, t0_ns), t0_ns);
	pair = pair__of(meta);
	if (constants.use_flow_cache && new)
		flow_cache__store(new, pair, ctl->n_exempt);
	if (pair && ctl->n_exempt && packet__is_icmp_error(pkt))
		exempt__check_quote(skb);
	result = rules__at_hook(skb, p, pair, t0_ns,
				(ctl->n_exempt ? RULE_F_CHECK_EXEMPT : 0) |
					hook__tunnel_flags(skb, hook));
	if (result != RULE_DROP)
		return result;
	if (local)
		local->dropped += meta->segs;
	if (constants.traffic_bin_ns)
		record__dropped(0, t0_ns);
	return result;
}

/*
 * Returns true if this hook has already processed the packet. A packet returns from the delay line
 * to the hook that redirected it, and may pass the hooks of other runs a second time on the way.
 * All of them pass it. The originating hook also clears the tag and restores the sender, so that
 * later hooks process the packet.
 */
static __always_inline bool hook__already_processed(struct __sk_buff *skb,
						    const struct chaos_hook *hook, __u32 number,
						    __u32 direction)
{
	__u32 tag = skb->tc_index;
	struct chaos_device *device;

	if ((tag & CHAOS_DELAY_LINE_RETURNING) != CHAOS_DELAY_LINE_RETURNING)
		return false;
	/* The packet continues to the ingress hook of lo, which needs the tag too. */
	if (skb->ifindex == LOOPBACK_IFINDEX && direction == CHAOS_EGRESS)
		return true;
	device = device__get(skb, hook);
	if (!device ||
	    (tag & CHAOS_DELAY_LINE_PORT) != (device->veth_ifindex & CHAOS_DELAY_LINE_PORT))
		return true;
	skb->tc_index =
		hook->flags & CHAOS_HOOK_TUNNELS ? delay_line__processed_tag(device, hook) : 0;
	in_transit__add(-in_transit__segs(skb));
	sender__restore(skb, number);
	return true;
}

/*
 * A veth device accepts only Ethernet frames. The kernel removes the header again when the packet
 * is redirected back to a device that has none.
 */
static __always_inline int packet__push_ethernet(struct __sk_buff *skb)
{
	__be16 type = skb->protocol;

	if (bpf_skb_change_head(skb, sizeof(struct ethhdr), 0))
		return -1;
	bpf_skb_store_bytes(skb, offsetof(struct ethhdr, h_proto), &type, sizeof(type), 0);
	return 0;
}

/*
 * Redirects a clone of the packet to the delay line and drops the original. The clone has no
 * socket, so TCP considers the packet sent and our queue does not trigger TCP Small Queues
 * (tcp_small_queue_check()). If the delay veth has just been removed, the packet passes.
 * @whole: the rules have been applied, and the packet only follows others (in_transit.h).
 */
static __always_inline int hook__redirect(struct __sk_buff *skb, const struct chaos_hook *hook,
					  __u32 number, struct scratch *p, int result, bool whole)
{
	const struct packet_meta *meta = &p->meta;
	__u32 direction = meta->direction;
	struct chaos_device *device = device__get(skb, hook);
	__u64 now_ns = constants.have_set_tstamp ? bpf_ktime_get_ns() : 0;
	__u32 old_tag = skb->tc_index, old_queue = skb->queue_mapping;
	bool detour;

	if (device && !(device->is_l3 && packet__push_ethernet(skb))) {
		/*
		 * A delay counts from now, not from when the delay line processes the packet. A
		 * timestamp in the future is TCP's pacing and is preserved. At ingress, however, it
		 * is the wall-clock receive time (if any socket has enabled SO_TIMESTAMP).
		 */
		if (constants.have_set_tstamp &&
		    (direction == CHAOS_INGRESS || skb->tstamp < now_ns))
			bpf_skb_set_tstamp(skb, now_ns, BPF_SKB_TSTAMP_DELIVERY_MONO);
		mark__save(skb, &p->pkt);
		sender__save(skb, number);
		if (whole) {
			skb->tc_index = device->port + direction;
		} else if (result != RULE_DEFER) {
			skb->tc_index = device->port_verdict + direction;
			verdict_cache__store(skb, p, result == RULE_DROP);
		} else {
			skb->tc_index = (meta->sent ? device->port_sent : device->port) + direction;
			if (constants.have_owners)
				meta__pack_owners(skb, meta);
		}
		/* Steering needs the hash, which may already carry the owners. */
		detour = in_transit__enter(skb, whole,
					   device->can_steer && (whole || !constants.have_owners));
		if (bpf_clone_redirect(skb, device->veth_ifindex, detour ? BPF_F_INGRESS : 0) >= 0)
			return verdict__drop(direction);
		in_transit__add(whole ? -1 : -meta->segs);
		/* No helper removes the header that was added, so the packet cannot pass. */
		if (device->is_l3) {
			stats__count(offsetof(struct chaos_stats, lost));
			return verdict__drop(direction);
		}
		skb->tc_index = old_tag;
		skb->queue_mapping = old_queue;
		bpf_set_hash_invalid(skb);
	}
	stats__count(offsetof(struct chaos_stats, redirect_failed));
	return TC_VERDICT_PASS;
}

/* A response ends a read only when no fault holds it any longer. */
static __always_inline int hook__pass(struct __sk_buff *skb, __u32 direction, bool is_parsed,
				      __u64 t0_ns)
{
	if (constants.traffic_bin_ns && direction == CHAOS_INGRESS)
		reads__received(skb, is_parsed, t0_ns);
	return TC_VERDICT_PASS;
}

static __always_inline int hook__run(struct __sk_buff *skb, __u32 direction)
{
	__u32 number = skb->cb[CHAOS_CB_HOOK];
	struct chaos_control *ctl = control__get();
	const struct chaos_hook *hook = bpf_map_lookup_elem(&hooks, &number);
	__u32 context, epoch, sent;
	struct scratch *p;
	__u64 t0_ns;
	bool redirect;
	int result;

	if (!ctl || !hook)
		return TC_VERDICT_PASS;
	if (hook__already_processed(skb, hook, number, direction))
		return hook__pass(skb, direction, false, *(volatile __u64 *)&ctl->t0_ns);
	if (skb->pkt_type == PKT_TYPE_OTHERHOST && direction == CHAOS_INGRESS &&
	    (hook->flags & CHAOS_HOOK_SKIP_OTHERHOST))
		return TC_VERDICT_PASS;
	/* The copy of its own multicast that a namespace gets has not crossed the network. */
	if (skb->pkt_type == PKT_TYPE_LOOPBACK && hook__has_one_identity(hook) &&
	    !(hook->flags & CHAOS_HOOK_OWNERS))
		return TC_VERDICT_PASS;
	/* Read once: user space may clear it at any time. */
	t0_ns = *(volatile __u64 *)&ctl->t0_ns;
	if (!t0_ns && !(hook->flags & CHAOS_HOOK_TRAFFIC))
		return TC_VERDICT_PASS;
	/* A forwarded packet has no socket. */
	sent = (hook->flags & CHAOS_HOOK_SENDER) && direction == CHAOS_EGRESS && skb->sk;
	context = flow_cache__context(skb, number, direction, sent);
	epoch = *(volatile __u32 *)&ctl->epoch;
	if (t0_ns && !(hook->flags & CHAOS_HOOK_TRAFFIC)) {
		result = flow_cache__fast_path(skb, context, epoch, t0_ns);
		if (result != RULE_DEFER)
			return result == RULE_DROP ? verdict__drop(direction) : TC_VERDICT_PASS;
	}
	p = scratch__get(0);
	if (!p)
		return TC_VERDICT_PASS;
	scratch__clear(p);
	p->meta.direction = direction;
	p->meta.sent = sent;
	result = packet__handle(skb, hook, number, p, ctl, t0_ns, context, epoch);
	redirect = result == RULE_DEFER || verdict__needs_delay_line(p, result == RULE_DROP);
	/* A redirected packet is captured on the delay line, once all rules have been applied. */
	if (!redirect)
		capture__packet(skb, p, hook->netns, skb->ifindex,
				result == RULE_DROP ? CHAOS_CAPTURED_DROPPED : 0, 0);
	if (redirect ||
	    (run__has_faults(CHAOS_SEGMENTS_FAULTS) && result == RULE_APPLIED && p->behind))
		return hook__redirect(skb, hook, number, p, result, !redirect);
	return result == RULE_DROP ? verdict__drop(direction)
				   : hook__pass(skb, direction, true, t0_ns);
}

/* One program serves both directions, because verifying a second would double the startup time. */
SEC("tc")
int chaos_hook(struct __sk_buff *skb)
{
	return hook__run(skb, skb->cb[CHAOS_CB_DIRECTION]);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";

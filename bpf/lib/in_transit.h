/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * in_transit.h: keeps the order of packets that a fault does not delay. Those that are in transit
 * through the delay line wait in the backlog of their CPU at each device. A packet that stayed at
 * the hook would overtake them, and TCP would infer a loss. So it follows them through the same
 * backlog, as many times, which a FIFO turns into the same order.
 *
 * A TCP stream leaves from several CPUs: that of the sender, and those that receive its ACKs. A
 * packet on another CPU than its predecessors is first steered to theirs, by Receive Packet
 * Steering on a queue of the delay veth (user/inject/datapath/delay_line/steering.h).
 *
 * The count of packets in transit also shows how busy the delay line is.
 */
#ifndef IN_TRANSIT_H
#define IN_TRANSIT_H

#include "count.h"
#include "stream_offset.h"
#include "uapi.h"
#include "verdict.h"

/*
 * The kernel may drop a packet on the way, or steer it to another CPU. The count is therefore
 * discarded if it has not changed for this long. On a busy host a backlog waits for ksoftirqd,
 * which takes several time slices.
 */
enum { IN_TRANSIT_EXPIRY_NS = 50000000 };
/* A longer time without a change is such a wait, and no work of the delay line. */
enum { IN_TRANSIT_BUSY_NS = 1000000 };
/* No more is steered to a CPU to be segmented there, since its backlog holds 1,000 by default. */
enum { IN_TRANSIT_STEERED_MAX = 800 };

/*
 * skb->queue_mapping of a packet that the hook sends straight to the ingress of the delay veth: its
 * receive queue plus 1. Those that come from the peer have 0.
 */
enum { DETOUR_LOCAL = 1, DETOUR_STEERED = 2 };
/* The low bits of skb->hash of such a packet. The high bits select the CPU. */
enum {
	DETOUR_PASSES = 3, /* how many more times it has to pass the backlog before it returns */
	DETOUR_TO_LINE = 1 << 2, /* it enters the delay line instead */
};

/* A value of flow_cpus has the number of a CPU in these bits, and a hash of its flow in the others. */
enum { FLOW_CPU_MASK = 0xffff };

static __always_inline struct chaos_transit *in_transit__get(__u32 cpu)
{
	return bpf_map_lookup_elem(&transit, &cpu);
}

/* Another CPU may have changed @t since @now_ns. */
static __always_inline bool in_transit__any(const struct chaos_transit *t, __u64 now_ns)
{
	return t && t->packets > 0 && (__s64)(now_ns - t->changed_ns) < IN_TRANSIT_EXPIRY_NS;
}

/* Adds @segs wire packets to the count of this CPU. It is negative for packets that leave. */
__global_func int in_transit__add(__s32 segs)
{
	struct chaos_transit *t = in_transit__get(bpf_get_smp_processor_id());
	struct chaos_stats *totals = stats__get();
	__u64 now_ns = bpf_ktime_get_ns();

	if (!t || !totals)
		return 0;
	if (in_transit__any(t, now_ns)) {
		if (now_ns - t->changed_ns < IN_TRANSIT_BUSY_NS)
			totals->delay_line_busy_ns += now_ns - t->changed_ns;
		__sync_fetch_and_add(&t->packets, segs);
	} else {
		t->packets = segs;
	}
	t->changed_ns = now_ns;
	return 0;
}

/*
 * What @skb counts for on its way back to the hook, where it is not parsed. If the delay line
 * segments all packets, a GSO packet has only followed others, and takes one place in the backlog.
 */
static __always_inline __s32 in_transit__segs(const struct __sk_buff *skb)
{
	return run__has_faults(CHAOS_SEGMENTS_FAULTS) ? 1 : skb->gso_segs ?: 1;
}

/* Returns the slot of the flow of @pkt, and in @ret_hash what tells it from others in that slot. */
static __always_inline __u32 *flow_cpu__slot(const struct packet *pkt, __u32 *ret_hash)
{
	const __u64 key = position__key(pkt);
	__u32 slot = key % CHAOS_FLOW_CPUS;

	*ret_hash = key >> 32 & ~FLOW_CPU_MASK;
	return bpf_map_lookup_elem(&flow_cpus, &slot);
}

/* Sets scratch[0].behind. With @by_flow, the CPU on which its flow was last in transit counts too. */
__global_func int in_transit__find(__u64 now_ns, __u32 by_flow)
{
	struct scratch *p = scratch__get(0);
	__u32 cpu = bpf_get_smp_processor_id(), hash;
	const __u32 *slot;

	if (!p)
		return 0;
	if (in_transit__any(in_transit__get(cpu), now_ns))
		p->behind = cpu + 1;
	slot = by_flow ? flow_cpu__slot(&p->pkt, &hash) : NULL;
	if (!slot)
		return 0;
	cpu = *slot ^ hash;
	if (cpu <= FLOW_CPU_MASK && in_transit__any(in_transit__get(cpu), now_ns))
		p->behind = cpu + 1;
	return 0;
}

/*
 * Counts the packet in scratch[0], which is about to leave the hook, and chooses its way. @whole: it
 * only follows other packets. Returns whether it goes to the ingress of the delay veth.
 */
__global_func int in_transit__enter(struct __sk_buff *skb, __u32 whole, __u32 may_steer)
{
	struct scratch *p = scratch__get(0);
	__u32 cpu = bpf_get_smp_processor_id(), hash, *slot;
	struct chaos_transit *other = NULL;
	__s32 segs;

	if (!p)
		return false;
	segs = whole ? 1 : (__s32)p->meta.segs;
	/* The delay line takes one more pass than the delay veth alone, and steering takes another. */
	if (may_steer && p->behind && p->behind != cpu + 1)
		other = in_transit__get(p->behind - 1);
	if (other && other->steering_hash && (whole || other->packets < IN_TRANSIT_STEERED_MAX)) {
		__sync_fetch_and_add(&other->packets, segs);
		skb->queue_mapping = DETOUR_STEERED;
		bpf_set_hash(skb, other->steering_hash | (whole ? 2 : DETOUR_TO_LINE));
		return true;
	}
	in_transit__add(segs);
	/* A fault that needs the delay line for all packets would put a whole stream on one CPU. */
	slot = p->is_predicted ? flow_cpu__slot(&p->pkt, &hash) : NULL;
	if (slot)
		*slot = hash | cpu;
	if (!whole)
		return false;
	skb->queue_mapping = DETOUR_LOCAL;
	bpf_set_hash(skb, 1);
	return true;
}

/*
 * Forwards a packet on a detour, which is at the ingress of the delay veth. Returns a tc verdict, or
 * TC_VERDICT_PASS if it is to return to its hook now.
 */
static __always_inline int in_transit__forward(struct __sk_buff *skb)
{
	const __u32 hash = skb->hash;

	if (hash & DETOUR_PASSES) {
		skb->queue_mapping = DETOUR_LOCAL;
		bpf_set_hash(skb, hash - 1);
		return bpf_redirect(skb->ifindex, BPF_F_INGRESS);
	}
	skb->queue_mapping = 0;
	return hash & DETOUR_TO_LINE ? bpf_redirect(skb->ifindex, 0) : TC_VERDICT_PASS;
}

#endif

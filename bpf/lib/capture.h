/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* capture.h: captures packets for capture.pcapng, along with the faults applied to them. */
#ifndef CAPTURE_H
#define CAPTURE_H

#include "maps.h"
#include "packet.h"

enum {
	RINGBUF_NO_WAKEUP = 1, /* BPF_RB_NO_WAKEUP: user space polls */
};

static __always_inline __u16 capture__flags(bool dropped, bool delayed, bool is_duplicate)
{
	return (dropped ? CHAOS_CAPTURED_DROPPED : 0) |
	       (delayed && !dropped ? CHAOS_CAPTURED_DELAYED : 0) |
	       (is_duplicate ? CHAOS_CAPTURED_COPY : 0);
}

static __always_inline void capture__packet(struct __sk_buff *skb, const struct scratch *p,
					    __u32 netns, __u32 ifindex, __u16 flags, __u64 delay_ns)
{
	__u32 key = 0, len = skb->len;
	struct chaos_capture *c;
	__u64 last, n;

	if (!constants.capture_snaplen)
		return;
	c = bpf_map_lookup_elem(&captures, &key);
	if (!c)
		return;
	c->packet.ts_ns = bpf_ktime_get_ns();
	c->packet.delay_ns = delay_ns;
	c->packet.faults = p->meta.faults;
	c->packet.wire_len = len;
	c->packet.netns = netns;
	c->packet.ifindex = ifindex;
	c->packet.flags = flags;
	c->packet.types = p->out.types;
	if (flags & CHAOS_CAPTURED_DROPPED)
		c->packet.types &= CHAOS_EMITTING_FAULTS;
	c->packet.segs = (__u16)p->meta.segs;
	c->packet.direction = (__u8)p->meta.direction;
	/* The frame starts with the IP header if the device has no link-layer header. */
	c->packet.raw = p->pkt.base == BPF_HDR_START_MAC && p->pkt.version && !p->pkt.l3;
	if (len > constants.capture_snaplen)
		len = constants.capture_snaplen;
	/*
	 * Bound len to 1 ... CHAOS_SNAPLEN_MAX in a form that all verifiers accept. Before Linux
	 * 6.8 they derive no bounds from `!= 0`, and 5.10 derives none from two comparisons that
	 * the compiler has merged.
	 */
	last = (__u64)len - 1;
	barrier_var(last);
	if (last >= CHAOS_SNAPLEN_MAX)
		return;
	n = last + 1;
	c->packet.len = (__u32)n;
	if (bpf_skb_load_bytes(skb, 0, c->packet.data, (__u32)n))
		return;
	if (bpf_ringbuf_output(&captured, &c->packet, offsetof(struct chaos_captured, data) + n,
			       RINGBUF_NO_WAKEUP))
		c->lost++;
}

/* Bit of @fault in chaos_captured.faults. */
static __always_inline __u64 capture__fault(__u32 fault)
{
	return 1ULL << (fault < 63 ? fault : 63);
}

#endif

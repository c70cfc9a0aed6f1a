/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * neighbour.h: identifies the sender of ARP and neighbour discovery packets by the hook that they
 * left. Their address may be that of several namespaces, and the new holder of a virtual IP announces
 * it before user space can update the maps.
 */
#ifndef NEIGHBOUR_H
#define NEIGHBOUR_H

#include "meta.h"

/* A virtual MAC address moves too, perhaps to a namespace without a hook. */
enum { NEIGHBOUR_EXPIRY_NS = 100000000 };

/*
 * At egress, saves the sender of the packet in scratch[0], which is that of hook @number. At ingress,
 * replaces the sender by the one that was saved.
 */
__global_func int neighbour__identify(struct __sk_buff *skb, __u32 number)
{
	const struct chaos_hook *hook = bpf_map_lookup_elem(&hooks, &number);
	struct neighbour sender = {.sent_ns = bpf_ktime_get_ns()}, *saved;
	struct scratch *p = scratch__get(0);
	struct neighbour_key key = {};

	if (!p || !hook ||
	    bpf_skb_load_bytes_relative(skb, offsetof(struct ethhdr, h_source), key.mac,
					sizeof(key.mac), BPF_HDR_START_MAC))
		return 0;
	key.addr = p->pkt.src;
	if (p->meta.direction == CHAOS_INGRESS) {
		saved = bpf_map_lookup_elem(&neighbours, &key);
		if (saved && (__s64)(sender.sent_ns - saved->sent_ns) < NEIGHBOUR_EXPIRY_NS)
			p->meta.src = saved->ident;
	} else if (hook__has_one_identity(hook) && !skb->ingress_ifindex) {
		sender.ident = hook->ident;
		sender.ident.endpoint |= CHAOS_ENDPOINT_LOCAL;
		bpf_map_update_elem(&neighbours, &key, &sender, BPF_ANY);
	}
	return 0;
}

#endif

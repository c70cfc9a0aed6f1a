/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * mark.h: the kernel scrubs skb->mark when a packet crosses into another namespace, but policy
 * routing and firewalls need it. It is therefore saved per flow and restored when a packet returns
 * from the delay line.
 */
#ifndef MARK_H
#define MARK_H

#include "maps.h"
#include "packet.h"

static __always_inline void mark__key(const struct packet *pkt, struct chaos_conn_key *key)
{
	key->client = pkt->src;
	key->server = pkt->dst;
	key->client_port = pkt->sport;
	key->server_port = pkt->dport;
}

static __always_inline void mark__save(const struct __sk_buff *skb, const struct packet *pkt)
{
	__u32 mark = skb->mark;
	struct chaos_control *ctl;
	struct chaos_conn_key key;

	if (!mark)
		return;
	mark__key(pkt, &key);
	bpf_map_update_elem(&marks, &key, &mark, BPF_ANY);
	ctl = control__get();
	if (ctl && !ctl->has_marks)
		*(volatile __u16 *)&ctl->has_marks = 1;
}

#endif

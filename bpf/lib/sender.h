/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * sender.h: a packet loses its socket and its stamp (stamp.h) on the delay line, but later hooks
 * need the sender, also those of other runs. So every run saves the stamp per flow, whether or not
 * it selects processes itself, and restores it when the packet returns.
 */
#ifndef SENDER_H
#define SENDER_H

#include "mark.h"
#include "owner.h"
#include "parse.h"
#include "stamp.h"

enum { ICMP_ECHO_ID_OFFSET = 4 };

/* Fills in p->sender_key. Returns false if nothing in the packet distinguishes its socket. */
static __always_inline bool sender__key(struct __sk_buff *skb, struct scratch *p, __u32 hook)
{
	struct chaos_conn_key *flow = &p->sender_key.flow;

	p->sender_key.hook = hook;
	mark__key(&p->pkt, flow);
	if (!(p->pkt.flags & PACKET_QUERY))
		return p->pkt.flags & PACKET_PORTS;
	return !headers__load(skb, p->pkt.base, p->pkt.l4 + ICMP_ECHO_ID_OFFSET, &flow->client_port,
			      sizeof(flow->client_port));
}

/* Returns the stamp with which the packet is to return, or 0. */
static __always_inline __u32 sender__stamp(struct __sk_buff *skb, __u32 direction)
{
	__u32 stamp = stamp__get(skb);
	struct bpf_sock *sk = skb->sk;
	struct chaos_socket *s;

	/* A bridged packet still has the socket of another namespace. */
	if (direction != CHAOS_EGRESS || !sk || skb->ingress_ifindex)
		return stamp;
	s = constants.have_owners && !stamp ? socket__get(sk) : NULL;
	return (s ? s->tgid : stamp) | CHAOS_SENDER_ORPHANED;
}

/* Saves the sender of the packet in scratch[0], which is about to leave hook number @hook. */
__global_func int sender__save(struct __sk_buff *skb, __u32 hook)
{
	struct chaos_control *ctl = control__get();
	struct scratch *p = scratch__get(0);
	const __u32 *saved;
	__u32 stamp;

	if (!ctl || !p)
		return 0;
	stamp = sender__stamp(skb, p->meta.direction);
	if ((!stamp && !ctl->has_senders) || !sender__key(skb, p, hook))
		return 0;
	saved = bpf_map_lookup_elem(&senders, &p->sender_key);
	if (saved ? *saved == stamp : !stamp)
		return 0;
	bpf_map_update_elem(&senders, &p->sender_key, &stamp, BPF_ANY);
	if (!ctl->has_senders)
		*(volatile __u16 *)&ctl->has_senders = 1;
	return 0;
}

/* Stamps the packet in scratch[0], which has returned to hook number @hook. */
__global_func int sender__load(struct __sk_buff *skb, __u32 hook)
{
	struct scratch *p = scratch__get(0);
	const __u32 *saved;

	if (!p || !sender__key(skb, p, hook))
		return 0;
	saved = bpf_map_lookup_elem(&senders, &p->sender_key);
	if (saved && *saved)
		stamp__set(skb, *saved);
	return 0;
}

/* This is inlined because the parser has no stack to spare for another frame. */
static __always_inline void sender__restore(struct __sk_buff *skb, __u32 hook)
{
	struct chaos_control *ctl = control__get();
	struct scratch *p;

	if (!ctl || !ctl->has_senders)
		return;
	p = scratch__get(0);
	if (!p)
		return;
	__builtin_memset(&p->pkt, 0, sizeof(p->pkt));
	if (!packet__parse(skb, 0))
		sender__load(skb, hook);
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * owner.h: finds the owners of the sending and the receiving socket. At egress, skb->sk is the
 * sender's socket. If the receiver is on this host, the packet carries the sender's tgid to it
 * (CHAOS_SENDER in chaos_abi.h), and the receiving socket is looked up by its 4-tuple. Packets
 * without a socket are identified by address only: ICMP, ARP, non-first fragments at ingress, and
 * the kernel's replies for closed connections.
 */
#ifndef OWNER_H
#define OWNER_H

#include "count.h"
#include "maps.h"
#include "packet.h"
#include "record_series.h"
#include "stamp.h"
#include "uapi.h"

enum {
	NETNS_CURRENT = -1, /* BPF_F_CURRENT_NETNS */
};

/* The identity of a socket of @owner whose address has the identity @ident. */
static __always_inline struct chaos_ident owner__ident(__u32 owner, struct chaos_ident ident)
{
	struct chaos_owner_key key = {.owner = owner, .group_id = ident.group_id};
	struct chaos_ident *found = bpf_map_lookup_elem(&owner_idents, &key);

	return found ? *found : ident;
}

/*
 * Recreates the deleted entry of an exited process. The receiver's hook needs it for the process's
 * last packets.
 */
static __noinline int process__restore_exited(__u32 tgid, __u32 owner)
{
	struct chaos_process entry = {.owner = owner, .inherited_owner = CHAOS_PROCESS_EXITED};
	struct chaos_control *ctl = control__get();

	entry.fork_ns = bpf_ktime_get_ns();
	if (!bpf_map_update_elem(&processes, &tgid, &entry, BPF_NOEXIST) && ctl)
		__sync_fetch_and_add(&ctl->n_exited, 1);
	return 0;
}

static __always_inline __u32 socket__owner(struct chaos_socket *s, __u32 epoch)
{
	struct chaos_process *process;

	if (s->epoch != epoch) {
		process = bpf_map_lookup_elem(&processes, &s->tgid);
		/* The sockets of an exited process keep their owner. */
		if (process && process->inherited_owner != CHAOS_PROCESS_EXITED)
			s->owner = process->owner;
		else if (!process && s->owner)
			process__restore_exited(s->tgid, s->owner);
		*(volatile __u32 *)&s->epoch = epoch;
	}
	return s->owner;
}

/* Like owner__ident(), but caches the result in the socket. Most have only one local address. */
static __always_inline struct chaos_ident socket__ident(struct chaos_socket *s, __u32 owner,
							__u32 epoch, struct chaos_ident ident)
{
	__u64 cached_ident = *(volatile __u64 *)&s->cached_ident;
	__u32 tag = (epoch & 0xffff) | ident.group_id << 16;
	struct chaos_ident result;

	if (ident.group_id <= 0xffff && (__u32)cached_ident == tag && cached_ident >> 32) {
		result.group_id = (cached_ident >> 32) & 0xffff;
		result.endpoint = cached_ident >> 48;
		return result;
	}
	result = owner__ident(owner, ident);
	if (ident.group_id <= 0xffff && result.group_id <= 0xffff && result.endpoint <= 0xffff)
		*(volatile __u64 *)&s->cached_ident =
			tag | (__u64)result.group_id << 32 | (__u64)result.endpoint << 48;
	/* The socket may have been reassigned to another process in the meantime. */
	if (*(volatile __u32 *)&s->owner != owner)
		*(volatile __u64 *)&s->cached_ident = 0;
	return result;
}

/* A connection that has not been accepted yet has the process and owner of its listener. */
static __always_inline struct chaos_socket *socket__get(struct bpf_sock *sk)
{
	struct bpf_sock *full = bpf_sk_fullsock(sk);
	struct chaos_socket new = {}, *s;
	struct chaos_open_socket *open;
	__u64 sk_addr;

	if (!full)
		full = bpf_get_listener_sock(sk);
	if (!full)
		return NULL;
	s = bpf_sk_storage_get(&sockets, full, NULL, 0);
	if (s || !constants.have_open_sockets)
		return s;
	/* The socket predates the run and was not yet bound when the iterators last ran. */
	sk_addr = (__u64)full;
	open = bpf_map_lookup_elem(&open_sockets, &sk_addr);
	if (!open)
		return NULL;
	new.tgid = open->tgid;
	return bpf_sk_storage_get(&sockets, full, &new, BPF_SK_STORAGE_GET_F_CREATE);
}

static __always_inline bool packet__is_tcp_or_udp(const struct packet *pkt)
{
	return (pkt->flags & PACKET_PORTS) &&
	       (pkt->proto == IPPROTO_TCP || pkt->proto == IPPROTO_UDP);
}

/*
 * Looks up the socket that receives a TCP or UDP packet, or with @sender the one that would receive
 * a reply. The caller releases it.
 */
static __always_inline struct bpf_sock *socket__lookup(struct __sk_buff *skb,
						       const struct packet *pkt, bool sender)
{
	const struct chaos_addr *remote = sender ? &pkt->dst : &pkt->src;
	const struct chaos_addr *local = sender ? &pkt->src : &pkt->dst;
	const __be16 remote_port = bpf_htons(sender ? pkt->dport : pkt->sport);
	const __be16 local_port = bpf_htons(sender ? pkt->sport : pkt->dport);
	struct bpf_sock_tuple t = {};

	/* The verifier requires a constant length. */
	if (pkt->version == 4) {
		t.ipv4.saddr = remote->w[3];
		t.ipv4.daddr = local->w[3];
		t.ipv4.sport = remote_port;
		t.ipv4.dport = local_port;
		return pkt->proto == IPPROTO_TCP
			       ? bpf_skc_lookup_tcp(skb, &t, sizeof(t.ipv4), NETNS_CURRENT, 0)
			       : bpf_sk_lookup_udp(skb, &t, sizeof(t.ipv4), NETNS_CURRENT, 0);
	}
	__builtin_memcpy(t.ipv6.saddr, remote, sizeof(*remote));
	__builtin_memcpy(t.ipv6.daddr, local, sizeof(*local));
	t.ipv6.sport = remote_port;
	t.ipv6.dport = local_port;
	return pkt->proto == IPPROTO_TCP
		       ? bpf_skc_lookup_tcp(skb, &t, sizeof(t.ipv6), NETNS_CURRENT, 0)
		       : bpf_sk_lookup_udp(skb, &t, sizeof(t.ipv6), NETNS_CURRENT, 0);
}

/* --- NAT -------------------------------------------------------------------------------------- */

/*
 * A packet reaches the ingress hook before NAT has restored its tuple, so no socket is found for it.
 * The egress hook sees both the socket and the translated tuple, and saves the process for the
 * replies. This is only for TCP, because the outer UDP packets of a tunnel keep the inner socket.
 *
 * If the replies come from a namespace with hooks, they are identified at its egress. At our ingress,
 * br_netfilter may have restored a part of the tuple, and the delay line would lose the rest.
 */

/* Without volatile, clang selects a pointer to one of the fields, which the verifier rejects. */
static __always_inline bool nat__is_translated(const volatile struct bpf_sock *sk,
					       const struct packet *pkt)
{
	const __u32 v4 = (sk->src_ip4 ^ pkt->src.w[3]) | (sk->dst_ip4 ^ pkt->dst.w[3]);
	const __u32 v6 = (sk->src_ip6[3] ^ pkt->src.w[3]) | (sk->dst_ip6[3] ^ pkt->dst.w[3]);

	return (sk->src_port ^ pkt->sport) | (sk->dst_port ^ bpf_htons(pkt->dport)) |
	       (pkt->version == 4 ? v4 : v6);
}

/* Saves @tgid as the sender of the packet in scratch[0]. 0 forgets an earlier one of the same tuple. */
__global_func int nat__save(__u32 tgid)
{
	struct scratch *p = scratch__get(0);
	const __u32 *saved;

	if (!p)
		return 0;
	p->nat_key.client = p->pkt.src;
	p->nat_key.server = p->pkt.dst;
	p->nat_key.client_port = p->pkt.sport;
	p->nat_key.server_port = p->pkt.dport;
	saved = bpf_map_lookup_elem(&translated, &p->nat_key);
	if (saved ? *saved != tgid : tgid != 0)
		bpf_map_update_elem(&translated, &p->nat_key, &tgid, BPF_ANY);
	return 0;
}

/* Identifies the receiver of the packet in scratch[0], if that is a reply on a saved connection. */
__global_func int nat__add_receiver(void)
{
	struct scratch *p = scratch__get(0);
	const struct chaos_process *process;
	const __u32 *tgid;

	if (!p || p->pkt.proto != IPPROTO_TCP)
		return 0;
	p->nat_key.client = p->pkt.dst;
	p->nat_key.server = p->pkt.src;
	p->nat_key.client_port = p->pkt.dport;
	p->nat_key.server_port = p->pkt.sport;
	tgid = bpf_map_lookup_elem(&translated, &p->nat_key);
	process = tgid && *tgid ? bpf_map_lookup_elem(&processes, tgid) : NULL;
	if (!process || !process->owner)
		return 0;
	p->meta.dst_owner = process->owner;
	p->meta.dst = owner__ident(process->owner, p->meta.dst);
	return 0;
}

/* --- the sender, at egress -------------------------------------------------------------------- */

/* Reads the sender that a hook on this host, possibly of another run, stamped on the packet. */
static __always_inline void owner__read_sender(struct __sk_buff *skb, struct packet_meta *meta)
{
	__u32 tgid = stamp__get(skb) & CHAOS_SENDER_TGID;
	struct chaos_process *process;

	if (!tgid)
		return;
	process = bpf_map_lookup_elem(&processes, &tgid);
	if (!process)
		return;
	meta->src_owner = process->owner;
	meta->src = owner__ident(process->owner, meta->src);
}

static __always_inline void owner__sender(struct __sk_buff *skb, const struct packet *pkt,
					  struct packet_meta *meta, __u32 epoch, bool has_owners)
{
	const bool tcp = has_owners && pkt->proto == IPPROTO_TCP && (pkt->flags & PACKET_PORTS);
	struct bpf_sock *sk = has_owners ? skb->sk : NULL;
	struct chaos_socket *s = sk ? socket__get(sk) : NULL;
	__u32 owner = s ? socket__owner(s, epoch) : CHAOS_OWNER_NONE;

	if (!owner) {
		owner__read_sender(skb, meta);
		if (tcp && (pkt->tcp_flags & TCP_FLAG_SYN) && !meta->src_owner)
			nat__save(0);
		return;
	}
	if (tcp && sk->dst_port && nat__is_translated(sk, pkt))
		nat__save(s->tgid);
	meta->src_owner = owner;
	meta->src = socket__ident(s, owner, epoch, meta->src);
	stamp__set(skb, s->tgid);
}

/*
 * Does for an orphaned packet in scratch[0] what owner__sender() does with the socket. No socket has
 * the packet's tuple if NAT has changed it, or if the socket was closed during the delay.
 */
__global_func int owner__recover_sender(struct __sk_buff *skb, __u32 tgid)
{
	struct scratch *p = scratch__get(0);
	const struct chaos_process *process;
	struct chaos_socket *s;
	struct bpf_sock *sk;
	bool found = false;

	if (!constants.have_owners || !p || !packet__is_tcp_or_udp(&p->pkt))
		return 0;
	sk = socket__lookup(skb, &p->pkt, true);
	if (sk) {
		/* A listener sends nothing but SYN-ACKs. */
		found = !bpf_get_listener_sock(sk) || (p->pkt.tcp_flags & TCP_FLAG_SYN);
		s = found && !tgid ? socket__get(sk) : NULL;
		if (s)
			stamp__set(skb, s->tgid | CHAOS_SENDER_ORPHANED);
		bpf_sk_release(sk);
	}
	if (found)
		return 0;
	if (!tgid) {
		/* The last ACK or RST of a connection often outlives its socket. */
		if (packet__payload_len(&p->pkt) || (p->pkt.tcp_flags & TCP_FLAG_SYN))
			stats__count(offsetof(struct chaos_stats, sender_lost));
		return 0;
	}
	process = bpf_map_lookup_elem(&processes, &tgid);
	if (process && process->owner && p->pkt.proto == IPPROTO_TCP)
		nat__save(tgid);
	return 0;
}

/* --- the receiver, at ingress ----------------------------------------------------------------- */

/* The caller holds a reference to the receiving socket. */
static __always_inline void owner__from_socket(struct bpf_sock *sk, struct packet_meta *meta,
					       __u32 epoch)
{
	struct chaos_socket *s = socket__get(sk);
	__u32 owner = s ? socket__owner(s, epoch) : CHAOS_OWNER_NONE;

	if (!owner)
		return;
	meta->dst_owner = owner;
	meta->dst = socket__ident(s, owner, epoch, meta->dst);
}

static __always_inline void owner__receiver(struct __sk_buff *skb, const struct packet *pkt,
					    struct packet_meta *meta, __u32 epoch)
{
	struct bpf_sock *sk;

	if (!packet__is_tcp_or_udp(pkt))
		return;
	sk = socket__lookup(skb, pkt, false);
	if (!sk && !meta->src_local)
		nat__add_receiver();
	if (!sk)
		return;
	owner__from_socket(sk, meta, epoch);
	bpf_sk_release(sk);
}

/*
 * A packet on lo is recorded at egress, before a fault can drop it, where the rules know only its
 * sender. Without the receiver, responses would not be in the series of their requests.
 */
__global_func int owner__find_local_receiver(struct __sk_buff *skb, __u32 epoch)
{
	struct scratch *p = scratch__get(0);
	struct chaos_socket *s;
	struct bpf_sock *sk;
	__u32 owner;

	if (!constants.have_owners || !p || !packet__is_tcp_or_udp(&p->pkt))
		return 0;
	sk = socket__lookup(skb, &p->pkt, false);
	if (!sk)
		return 0;
	s = socket__get(sk);
	owner = s ? socket__owner(s, epoch) : CHAOS_OWNER_NONE;
	if (owner)
		p->meta.receiver =
			owner__endpoint(owner, socket__ident(s, owner, epoch, p->meta.dst));
	bpf_sk_release(sk);
	return 0;
}

/* --- both ------------------------------------------------------------------------------------- */

/*
 * Adds the owners to the packet in scratch[0], after meta__finalize(). @has_owners is nonzero if the
 * hook's namespace has selected sockets. Inlined, its locals would be in the hook's stack frame,
 * below the frames of the rules, and exceed the 512 bytes of Linux 5.10.
 */
__global_func int meta__add_owners(struct __sk_buff *skb, __u32 has_owners, __u32 epoch)
{
	struct scratch *p = scratch__get(0);
	__u32 stamp = stamp__get(skb);

	/* Before Linux 6.8, the verifier also checks global functions that are never called. */
	if (!constants.have_owners || !p)
		return 0;
	if (stamp & CHAOS_SENDER_ORPHANED) {
		/* A packet that arrives from another namespace has no socket to look up here. */
		if (p->meta.direction == CHAOS_INGRESS && skb->ifindex != LOOPBACK_IFINDEX)
			stamp__set(skb, stamp & CHAOS_SENDER_TGID);
		else if (has_owners)
			owner__recover_sender(skb, stamp & CHAOS_SENDER_TGID);
	}
	if (p->meta.direction == CHAOS_EGRESS) {
		owner__sender(skb, &p->pkt, &p->meta, epoch, has_owners);
		if (p->meta.dst_local && (p->pkt.flags & PACKET_PORTS))
			nat__add_receiver();
		return 0;
	}
	owner__read_sender(skb, &p->meta);
	if (has_owners)
		owner__receiver(skb, &p->pkt, &p->meta, epoch);
	return 0;
}

/* On the delay line, skb->hash carries both owners. */
static __always_inline void meta__pack_owners(struct __sk_buff *skb, const struct packet_meta *meta)
{
	bpf_set_hash(skb, meta->src_owner << 16 | meta->dst_owner);
}

static __always_inline void meta__unpack_owners(struct __sk_buff *skb, struct packet_meta *meta)
{
	__u32 owners = skb->hash;

	meta->src_owner = owners >> 16;
	meta->dst_owner = owners & 0xffff;
	if (meta->src_owner)
		meta->src = owner__ident(meta->src_owner, meta->src);
	if (meta->dst_owner)
		meta->dst = owner__ident(meta->dst_owner, meta->dst);
}

#endif

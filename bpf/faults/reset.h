/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* reset.h: a TCP packet is dropped, and a reset (RST) goes to the sender, the receiver or both. */
#ifndef FAULT_RESET_H
#define FAULT_RESET_H

#include "../lib/reply.h"
#include "../lib/match.h"
#include "fault.h"

enum { TCP_HEADER_LEN = 20 };

static __always_inline bool reset__happens(struct fault_ctx *f, const struct chaos_reset *r)
{
	/* The seed differs from that of match.ratio, or both would select the same connections. */
	if (r->by_connection)
		return connection__draw(f->pkt, f->rule->match.conn_seed + 1ULL) <
		       fault__value(f, &r->probability.p);
	return fault__happens(f, &r->probability, CHAOS_BIT_RESET);
}

static __always_inline bool reset__decide(struct fault_ctx *f)
{
	const struct chaos_reset *r = &f->rule->reset;

	if (!(f->pkt->flags & PACKET_TCP_FLAGS))
		return false;
	if (f->pkt->tcp_flags & TCP_FLAG_RST) {
		/*
		 * User space aborts established connections. This RST notifies the peer and must
		 * pass.
		 */
		if (f->rule->match.flags & CHAOS_MATCH_ESTABLISHED)
			fault__hit(f, &f->counts->reset);
		return false;
	}
	/* A server may send an ACK and 100 Continue before it reads a request. Neither is the response. */
	if ((f->rule->match.flags & CHAOS_MATCH_REQUEST) && !f->rule->match.tcp_flags &&
	    (!packet__payload_len(f->pkt) || (f->pkt->flags & PACKET_CONTINUE)))
		return false;
	if (!reset__happens(f, r))
		return false;
	fault__change(f, CHAOS_FAULT_RESET, r->to);
	fault__hit(f, &f->counts->reset);
	return true;
}

/*
 * Builds the header of the RST for @seg. Towards the sender it follows RFC 9293 3.10.7.1: if the
 * segment has an ACK, the RST's sequence number is the acknowledged one; otherwise the RST
 * acknowledges the whole segment. Towards the receiver, the RST has the segment's sequence number
 * so that it is accepted (RFC 5961).
 */
static __always_inline void reset__header(struct tcphdr *th, const struct packet *pkt,
					  const struct tcphdr *seg, bool to_sender)
{
	__u32 len = pkt->l3 + pkt->l3_len - pkt->payload;

	th->source = to_sender ? seg->dest : seg->source;
	th->dest = to_sender ? seg->source : seg->dest;
	th->doff = TCP_HEADER_LEN / 4;
	th->rst = 1;
	if (!to_sender) {
		th->seq = seg->seq;
		th->ack_seq = seg->ack_seq;
		th->ack = seg->ack;
	} else if (pkt->tcp_flags & TCP_FLAG_ACK) {
		th->seq = seg->ack_seq;
	} else {
		len += !!(pkt->tcp_flags & TCP_FLAG_SYN) + !!(pkt->tcp_flags & TCP_FLAG_FIN);
		th->ack = 1;
		th->ack_seq = bpf_htonl(bpf_ntohl(seg->seq) + len);
	}
}

/*
 * Removes IP options and extension headers. Call it once before reset__build(), because
 * bpf_skb_change_tail() cannot trim a packet to end before its original transport header.
 */
static __always_inline int reset__shorten(struct __sk_buff *skb, const struct packet *pkt)
{
	__u32 extra = pkt->l4 - pkt->l3 - reply__ip_len(pkt);

	/* In a frame with VLAN tags or labels, the wrong bytes would be removed. */
	if (!extra || !packet__plain(pkt))
		return 0;
	return bpf_skb_adjust_room(skb, -(__s32)extra, BPF_ADJ_ROOM_MAC, 0) ? -1 : 0;
}

/* Turn the packet into an RST. @seg is its TCP header, read before anything was changed. */
static __always_inline int reset__build(struct __sk_buff *skb, const struct packet *pkt,
					const struct tcphdr *seg, bool to_sender)
{
	__u32 l3 = packet__link_len(pkt) + pkt->l3, ip_len = reply__ip_len(pkt);
	struct tcphdr th = {};
	__s64 sum;

	reset__header(&th, pkt, seg, to_sender);
	sum = checksum__pseudo(pkt, to_sender, sizeof(th), IPPROTO_TCP);
	th.check = checksum__fold(bpf_csum_diff(NULL, 0, (__be32 *)&th, sizeof(th), sum));
	if (bpf_skb_change_tail(skb, l3 + ip_len + sizeof(th), 0))
		return -1;
	if (reply__write_ip(skb, pkt, l3, to_sender, IPPROTO_TCP, sizeof(th)))
		return -1;
	if (bpf_skb_store_bytes(skb, l3 + ip_len, &th, sizeof(th), BPF_F_RECOMPUTE_CSUM))
		return -1;
	bpf_csum_level(skb, BPF_CSUM_LEVEL_RESET);
	return 0;
}

static __always_inline void reset__send_copy(struct __sk_buff *skb, __u32 tag)
{
	const __u32 own = skb->tc_index;

	skb->tc_index = tag | CHAOS_DELAY_LINE_RELEASED;
	bpf_clone_redirect(skb, skb->ifindex, 0);
	skb->tc_index = own;
}

/* Sends the resets and returns the verdict. @tag is the packet's tc_index. */
static __always_inline int reset__reply(struct __sk_buff *skb, struct scratch *p, __u32 tag)
{
	__u32 to = p->out.value[CHAOS_FAULT_RESET];
	struct tcphdr seg;

	if (bpf_skb_load_bytes(skb, packet__link_len(&p->pkt) + p->pkt.l4, &seg, sizeof(seg)) ||
	    reset__shorten(skb, &p->pkt))
		return verdict__drop(CHAOS_EGRESS);
	/*
	 * A keepalive or a window probe looks like any ACK, but has the sequence number before the one
	 * that the receiver accepts (RFC 9293 3.8.4). So the receiver gets an RST with each.
	 */
	if ((to & CHAOS_RESET_RECEIVER) && p->pkt.tcp_flags == TCP_FLAG_ACK &&
	    !packet__payload_len(&p->pkt) && !reset__build(skb, &p->pkt, &seg, false)) {
		reset__send_copy(skb, tag);
		seg.seq = bpf_htonl(bpf_ntohl(seg.seq) + 1);
	}
	if ((to & CHAOS_RESET_RECEIVER) && !reset__build(skb, &p->pkt, &seg, false)) {
		if (!(to & CHAOS_RESET_SENDER))
			return TC_VERDICT_PASS;
		reset__send_copy(skb, tag);
	}
	if ((to & CHAOS_RESET_SENDER) && !reset__build(skb, &p->pkt, &seg, true) &&
	    !reply__swap_macs(skb))
		return reply__send(skb, tag);
	return verdict__drop(CHAOS_EGRESS);
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* ttl.h: rewrites the TTL (IPv6: hop limit). A router drops the packet when it expires. */
#ifndef FAULT_TTL_H
#define FAULT_TTL_H

#include "../lib/checksum.h"
#include "fault.h"

static __always_inline bool ttl__decide(struct fault_ctx *f)
{
	if (!f->pkt->version)
		return false;
	fault__change(f, CHAOS_FAULT_TTL, fault__value(f, &f->rule->ttl));
	fault__hit(f, &f->counts->ttl_changed);
	return false;
}

/*
 * The IPv4 TTL is byte 8 and is covered by the header checksum. The IPv6 hop limit is byte 7 and is
 * covered only by CHECKSUM_COMPLETE.
 */
static __always_inline void ttl__change(struct __sk_buff *skb, const struct packet *pkt,
					__u64 value)
{
	__u32 l3 = packet__link_len(pkt) + pkt->l3, at = l3 + (pkt->version == 4 ? 8 : 7);
	__u8 from, to = value;

	if (bpf_skb_load_bytes(skb, at, &from, 1))
		return;
	if (pkt->version == 4)
		bpf_l3_csum_replace(skb, l3 + IPV4_CHECK_OFFSET, from, to, 2);
	bpf_skb_store_bytes(skb, at, &to, 1, pkt->version == 4 ? 0 : BPF_F_RECOMPUTE_CSUM);
}

#endif

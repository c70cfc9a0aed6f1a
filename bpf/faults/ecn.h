/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* ecn.h: sets Congestion Experienced (CE), as a congested router does (RFC 3168). */
#ifndef FAULT_ECN_H
#define FAULT_ECN_H

#include "../lib/checksum.h"
#include "fault.h"

enum {
	ECN_ECT1 = 1,
	ECN_ECT0 = 2,
	ECN_CE = 3,
};

static __always_inline bool ecn__decide(struct fault_ctx *f)
{
	bool capable = f->pkt->ecn == ECN_ECT0 || f->pkt->ecn == ECN_ECT1;

	/* Draw first, so that the result does not depend on other packets. */
	if (!fault__happens(f, &f->rule->ecn, CHAOS_BIT_ECN) || !capable)
		return false;
	fault__change(f, CHAOS_FAULT_ECN, 0);
	fault__hit(f, &f->counts->marked);
	return false;
}

/*
 * bpf_skb_ecn_set_ce() is not usable here. It uses the skb's network header, which points at any
 * in-band VLAN tags, and it does nothing if the header is not writable.
 */
static __always_inline void ecn__change(struct __sk_buff *skb, const struct packet *pkt)
{
	__u32 l3 = packet__link_len(pkt) + pkt->l3;
	__u8 from, to;

	/* The second byte has the ECN bits. IPv4: bits 0 and 1. IPv6: bits 4 and 5. */
	if (bpf_skb_load_bytes(skb, l3 + 1, &from, 1))
		return;
	to = from | (pkt->version == 4 ? ECN_CE : ECN_CE << 4);
	if (pkt->version == 4)
		bpf_l3_csum_replace(skb, l3 + IPV4_CHECK_OFFSET, (__u32)from << 8, (__u32)to << 8,
				    2);
	bpf_skb_store_bytes(skb, l3 + 1, &to, 1, pkt->version == 4 ? 0 : BPF_F_RECOMPUTE_CSUM);
}

#endif

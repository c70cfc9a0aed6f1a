/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * corrupt.h: flips one bit of the packet. The checksum must have been filled in: with veth's
 * checksum offload, the sender omits it and the receiver does not verify it, so the flipped bit
 * would reach the application.
 */
#ifndef FAULT_CORRUPT_H
#define FAULT_CORRUPT_H

#include "../lib/checksum.h"
#include "fault.h"

/* A flag in the value for corrupt__change(). Bits 0-2 select the bit, bits 32-63 the byte. */
enum { CORRUPT_SILENT = 1 << 3 };

static __always_inline bool corrupt__decide(struct fault_ctx *f)
{
	const struct chaos_corrupt *c = &f->rule->corrupt;
	const struct packet *pkt = f->pkt;
	/* The IP packet may be followed by padding, where a flipped bit would have no effect. */
	__u32 end = pkt->l3 + pkt->l3_len;
	__u64 draw;

	if (!fault__happens(f, &c->probability, CHAOS_BIT_CORRUPT))
		return false;
	if (!pkt->version || end <= (c->silent ? pkt->payload : pkt->l4))
		return false;
	/* Only the first fragment has the checksum that must be corrected. */
	if (c->silent && (pkt->flags & PACKET_NONFIRST_FRAGMENT))
		return false;
	draw = fault__draw(f, CHAOS_BIT_CORRUPT | DRAW_SECOND) & ~(__u64)CORRUPT_SILENT;
	fault__change(f, CHAOS_FAULT_CORRUPT, draw | (c->silent ? CORRUPT_SILENT : 0));
	fault__hit(f, &f->counts->corrupted);
	return false;
}

/*
 * Flips a bit after the IP header. With CORRUPT_SILENT, flips one in the payload and fixes the
 * checksum.
 */
static __always_inline void corrupt__change(struct __sk_buff *skb, const struct packet *pkt,
					    __u64 value)
{
	bool silent = value & CORRUPT_SILENT;
	__u32 link = packet__link_len(pkt);
	__u32 l4 = link + pkt->l4, from = link + (silent ? pkt->payload : pkt->l4);
	__u32 end = link + pkt->l3 + pkt->l3_len, at;
	__u64 flags = BPF_F_RECOMPUTE_CSUM;
	__u8 old_byte, new_byte;

	if (end <= from)
		return;
	at = from + (__u32)(value >> 32) % (end - from);
	if (bpf_skb_load_bytes(skb, at, &old_byte, 1))
		return;
	new_byte = old_byte ^ (1 << (value & 7));
	if (!silent) {
		/* A device may already have verified the checksum. It must be verified again. */
		bpf_csum_level(skb, BPF_CSUM_LEVEL_RESET);
	} else if (checksum__update_l4(skb, pkt, l4, at, old_byte, new_byte)) {
		/* With the checksum corrected, the sum of the whole packet stays the same. */
		flags = 0;
	}
	bpf_skb_store_bytes(skb, at, &new_byte, 1, flags);
}

#endif

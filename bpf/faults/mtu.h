/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* mtu.h: drops IP packets that exceed an MTU, optionally with an ICMP error to the sender. */
#ifndef FAULT_MTU_H
#define FAULT_MTU_H

#include "../lib/icmp_error.h"
#include "fault.h"

static __always_inline bool mtu__decide(struct fault_ctx *f)
{
	const struct chaos_mtu *m = &f->rule->mtu;
	__u64 mtu = fault__value(f, &m->bytes);

	if (!f->pkt->version || f->pkt->l3_len <= mtu)
		return false;
	if (m->icmp && icmp_error__allowed(f->pkt)) {
		fault__change(f, CHAOS_FAULT_MTU, mtu);
		fault__hit(f, &f->counts->rejected);
	}
	return true;
}

static __always_inline void mtu__error(const struct scratch *p, struct icmp_error *e)
{
	e->info = bpf_htonl(p->out.value[CHAOS_FAULT_MTU]);
	e->type = p->pkt.version == 4 ? ICMP4_UNREACHABLE : ICMP6_TOO_BIG;
	e->code = p->pkt.version == 4 ? ICMP4_FRAG_NEEDED : 0;
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* reject.h: drops the packet and sends an ICMP destination unreachable to its sender. */
#ifndef FAULT_REJECT_H
#define FAULT_REJECT_H

#include "../lib/icmp_error.h"
#include "fault.h"

static __always_inline bool reject__decide(struct fault_ctx *f)
{
	const struct chaos_reject *r = &f->rule->reject;

	/* The reset of the same rule is for TCP, and its RSTs must arrive. */
	if (run__has_faults(CHAOS_BIT_RESET) && (f->rule->types & CHAOS_BIT_RESET) &&
	    (f->pkt->flags & PACKET_TCP_FLAGS))
		return false;
	if (!fault__happens(f, &r->probability, CHAOS_BIT_REJECT))
		return false;
	if (icmp_error__allowed(f->pkt)) {
		fault__change(f, CHAOS_FAULT_REJECT,
			      f->pkt->version == 4 ? r->icmp4_code : r->icmp6_code);
		fault__hit(f, &f->counts->rejected);
	}
	return true;
}

static __always_inline void reject__error(const struct scratch *p, struct icmp_error *e)
{
	e->type = p->pkt.version == 4 ? ICMP4_UNREACHABLE : ICMP6_UNREACHABLE;
	e->code = p->out.value[CHAOS_FAULT_REJECT];
}

#endif

/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* reorder.h: lets some packets skip the delay of the same rule, so that they overtake others. */
#ifndef FAULT_REORDER_H
#define FAULT_REORDER_H

#include "fault.h"

/* As in netem: after gap - 1 delayed packets, each one may overtake, until one does. */
static __always_inline bool reorder__decide(struct fault_ctx *f)
{
	const struct chaos_reorder *r = &f->rule->reorder;
	bool happens = fault__happens(f, &r->probability, CHAOS_BIT_REORDER);
	struct rule_state *s = f->state;

	bpf_spin_lock(&s->lock);
	f->reordered = happens && s->delayed + 1 >= r->gap;
	s->delayed = f->reordered ? 0 : s->delayed + 1;
	bpf_spin_unlock(&s->lock);
	if (f->reordered)
		fault__hit(f, &f->counts->reordered);
	return false;
}

#endif

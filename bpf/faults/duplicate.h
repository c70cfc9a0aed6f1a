/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* duplicate.h: duplicates the packet. The rules are applied to the copy separately. */
#ifndef FAULT_DUPLICATE_H
#define FAULT_DUPLICATE_H

#include "fault.h"

static __always_inline bool duplicate__decide(struct fault_ctx *f)
{
	if (f->is_duplicate || !fault__happens(f, &f->rule->duplicate, CHAOS_BIT_DUPLICATE))
		return false;
	fault__change(f, CHAOS_FAULT_DUPLICATE, 0);
	fault__hit(f, &f->counts->duplicated);
	return false;
}

/* Transmits a clone whose tc_index is the packet's, @tag, plus CHAOS_DELAY_LINE_COPY. */
static __always_inline void duplicate__copy(struct __sk_buff *skb, __u32 tag)
{
	skb->tc_index = tag | CHAOS_DELAY_LINE_COPY;
	bpf_clone_redirect(skb, skb->ifindex, 0);
	skb->tc_index = tag;
}

#endif

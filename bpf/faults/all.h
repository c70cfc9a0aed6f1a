/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* all.h: dispatches to the packet faults, in the order of the list in chaos_faults.h. */
#ifndef FAULTS_ALL_H
#define FAULTS_ALL_H

#include "corrupt.h"
#include "delay.h"
#include "dns.h"
#include "duplicate.h"
#include "ecn.h"
#include "loss.h"
#include "mtu.h"
#include "partition.h"
#include "rate.h"
#include "reject.h"
#include "reorder.h"
#include "reset.h"
#include "ttl.h"

/*
 * Tests a bit of @types, in such a way that the verifier skips a type that the run does not have.
 */
static __always_inline bool faults__include(__u32 types, const __u32 bit)
{
	if (!run__has_faults(bit))
		return false;
	barrier_var(types); /* or the compiler would merge the two tests */
	return types & bit;
}

/*
 * Applies the faults of a rule in list order. Returns true as soon as one drops the packet. @types
 * is a compile-time mask of the fault types that can occur here.
 */
static __always_inline bool faults__decide(struct fault_ctx *f, const __u32 types)
{
#define X(NAME, name, ...)                                                                     \
	if ((types & CHAOS_BIT_##NAME) && faults__include(f->rule->types, CHAOS_BIT_##NAME) && \
	    name##__decide(f))                                                                 \
		return true;
	CHAOS_FAULTS(X)
#undef X
	return false;
}

/* Modifies a packet that is not dropped. Each fault that modifies packets is called from here. */
static __always_inline void faults__change(struct __sk_buff *skb, const struct scratch *p)
{
	if (faults__include(p->out.types, CHAOS_BIT_CORRUPT))
		corrupt__change(skb, &p->pkt, p->out.value[CHAOS_FAULT_CORRUPT]);
	if (faults__include(p->out.types, CHAOS_BIT_ECN))
		ecn__change(skb, &p->pkt);
	if (faults__include(p->out.types, CHAOS_BIT_TTL))
		ttl__change(skb, &p->pkt, p->out.value[CHAOS_FAULT_TTL]);
}

/*
 * Returns the verdict for a dropped packet, which may be turned into a reply. @tag is its tc_index.
 */
static __always_inline int faults__reply(struct __sk_buff *skb, struct scratch *p, __u32 tag)
{
	struct icmp_error e = {};

	if (faults__include(p->out.types, CHAOS_BIT_RESET))
		return reset__reply(skb, p, tag);
	if (faults__include(p->out.types, CHAOS_BIT_DNS))
		return dns__reply(skb, tag);
	if (faults__include(p->out.types, CHAOS_BIT_REJECT))
		reject__error(p, &e);
	else if (faults__include(p->out.types, CHAOS_BIT_MTU))
		mtu__error(p, &e);
	else
		return verdict__drop(CHAOS_EGRESS);
	return icmp_error__build(skb, p, &e) ? verdict__drop(CHAOS_EGRESS) : reply__send(skb, tag);
}

#endif

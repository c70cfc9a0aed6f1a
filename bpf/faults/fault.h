/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * fault.h: the interface and helpers of packet faults.
 *
 * Each fault NAME has its own file with
 *
 * 	static __always_inline bool NAME__decide(struct fault_ctx *f);
 *
 * which returns whether to drop the packet. It must not write to the packet, because other rules
 * still have to see the original. A fault that modifies the packet calls fault__change(), and all.h
 * calls its NAME__change() once all rules have run.
 */
#ifndef FAULT_H
#define FAULT_H

#include "../lib/maps.h"
#include "../lib/packet.h"
#include "../lib/rng.h"

struct fault_ctx {
	const struct packet *pkt;
	const struct packet_meta *meta;
	const struct chaos_rule *rule;
	struct fault_actions *out;
	struct rule_state *state;	  /* of this rule on this edge */
	struct chaos_edge_counts *counts; /* of this fault on this edge */
	__u64 draws;			  /* base of this packet's random numbers */
	__u64 ordinal; /* number of this packet among those that the rule was applied to, from 0 */
	__u64 now_ns;
	__u32 rule_id;
	__u32 ramp;	   /* progress of the ramp, 0 ... 2^16 */
	bool is_duplicate; /* the packet is a duplicate */
	bool hit;	   /* a fault has affected it */
	bool reordered;	   /* it skips the delay */
};

/* Count the packet in @counter, a member of f->counts. */
static __always_inline void fault__hit(struct fault_ctx *f, __u64 *counter)
{
	*counter += f->meta->segs;
	f->hit = true;
}

/* Schedules fault @type to modify the packet or reply to it. all.h passes @value on to it. */
static __always_inline void fault__change(struct fault_ctx *f, enum chaos_fault_type type,
					  __u64 value)
{
	f->out->types |= 1 << type;
	f->out->value[type] = value;
}

/* --- ramped values ---------------------------------------------------------------------------- */

enum {
	RAMP_BITS = 16,
	RAMP_END = 1 << RAMP_BITS,
};

/* Returns the progress of the ramp since the window started. */
static __always_inline __u32 ramp__progress(__u64 step_ns, __u64 window_age_ns)
{
	__u64 done;

	if (!step_ns)
		return 0;
	done = window_age_ns / step_ns;
	return done < RAMP_END ? done : RAMP_END;
}

/* The parameter's value now. Values are below 2^47, so that the product fits. */
static __always_inline __u64 fault__value(const struct fault_ctx *f, const struct chaos_param *p)
{
	__u64 from = p->from, to = p->to;

	if (!f->ramp || from == to)
		return from;
	if (to > from)
		return from + (((to - from) * f->ramp) >> RAMP_BITS);
	return from - (((from - to) * f->ramp) >> RAMP_BITS);
}

/* --- random numbers --------------------------------------------------------------------------- */

/* Combined with the bit of a fault type to get a second random number for the same packet. */
#define DRAW_SECOND (1U << 31)

/*
 * Returns 64 random bits, determined by the seed, the endpoints, the stream offset and @purpose,
 * which is the bit of a fault type.
 */
static __always_inline __u64 fault__draw(const struct fault_ctx *f, __u32 purpose)
{
	return rng__mix(f->draws + purpose * RNG_STEP);
}

/*
 * Returns whether the event happens to this packet. @bit is the bit of the fault type. With a
 * correlation rho, successive outcomes form a two-state Markov chain: the probability is p + rho (1
 * - p) after a hit and p (1 - rho) after a miss. Its stationary probability is p and its
 * autocorrelation at lag k is rho^k. (netem mixes the random numbers themselves, which are then no
 * longer uniform, so its rate is not p.)
 */
static __always_inline bool fault__happens(struct fault_ctx *f, const struct chaos_probability *c,
					   __u32 bit)
{
	__u64 p = fault__value(f, &c->p), rho = c->correlation;
	__u64 draw = fault__draw(f, bit) >> 32;
	struct rule_state *s = f->state;
	bool happens;

	if (!rho)
		return draw < p;
	bpf_spin_lock(&s->lock);
	if (s->drawn & bit)
		p = p - ((p * rho) >> 32) + (s->last & bit ? rho : 0);
	happens = draw < p;
	s->drawn |= bit;
	if (happens)
		s->last |= bit;
	else
		s->last &= ~bit;
	bpf_spin_unlock(&s->lock);
	return happens;
}

#endif

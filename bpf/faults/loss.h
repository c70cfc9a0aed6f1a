/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * loss.h: drops packets with a fixed probability or according to a Markov loss model. Correlated
 * loss, bursts, Gilbert-Elliott and the four-state model are all the same model with different
 * parameters (user/lib/algo/markov_loss.c).
 */
#ifndef FAULT_LOSS_H
#define FAULT_LOSS_H

#include "fault.h"

_Static_assert(CHAOS_LOSS_STATES == 4, "a power of two: it is used as a mask");

/* Makes one state transition. Returns the new state's loss probability, 2^32 = 1. */
static __always_inline __u64 loss__transition(struct fault_ctx *f, const struct chaos_loss *l)
{
	__u64 draw = fault__draw(f, CHAOS_BIT_LOSS) >> 32;
	struct rule_state *s = f->state;
	__u32 state, to;

	bpf_spin_lock(&s->lock);
	state = s->markov_state & (CHAOS_LOSS_STATES - 1);
	for (to = 0; to < CHAOS_LOSS_STATES - 1; to++)
		if (draw < fault__value(f, &l->transition[state][to]))
			break;
	s->markov_state = to;
	bpf_spin_unlock(&s->lock);
	return fault__value(f, &l->lost[to & (CHAOS_LOSS_STATES - 1)]);
}

/*
 * Returns non-zero if the loss depends on earlier packets. Otherwise loss__decide_stateless()
 * suffices.
 */
static __always_inline __u64 loss__is_stateful(const struct chaos_loss *l)
{
	return l->n_states | l->every | l->first | l->probability.correlation;
}

/* As loss__decide(), but it does not need f->state. */
static __always_inline bool loss__decide_stateless(const struct fault_ctx *f)
{
	return fault__draw(f, CHAOS_BIT_LOSS) >> 32 < fault__value(f, &f->rule->loss.probability.p);
}

static __always_inline bool loss__decide(struct fault_ctx *f)
{
	const struct chaos_loss *l = &f->rule->loss;
	struct rule_state *s = f->state;
	bool first = false;
	__u64 p;

	if (l->n_states) {
		p = loss__transition(f, l);
		return (__u32)fault__draw(f, CHAOS_BIT_LOSS) < p;
	}
	if (l->first) {
		bpf_spin_lock(&s->lock);
		first = s->lost < l->first;
		s->lost += first;
		bpf_spin_unlock(&s->lock);
	}
	if (first || (l->every && (f->ordinal + 1) % l->every == 0))
		return true;
	return fault__happens(f, &l->probability, CHAOS_BIT_LOSS);
}

#endif

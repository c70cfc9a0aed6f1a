/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * delay.h: delays the packet by a latency plus a jitter from a given distribution.
 *
 * A table contains the quantiles of the distribution, as in netem's .dist files, so a uniform
 * random number selects an entry. For correlated jitter, a Gaussian copula correlates these
 * numbers: the normal CDF maps a normal AR(1) process to uniform values. The jitter therefore
 * always has the requested distribution. (netem mixes uniform values, which gives neither the
 * requested distribution nor the requested correlation.)
 */
#ifndef FAULT_DELAY_H
#define FAULT_DELAY_H

#include "fault.h"

enum {
	Z_MAX = 32767, /* 4 standard deviations in 1/8192 */
	PHI_SHIFT = 4, /* 65536 values of z to CHAOS_TABLE_LEN */
};

static __always_inline __s32 table__at(__u32 i)
{
	__s32 *v = bpf_map_lookup_elem(&tables, &i);

	return v ? *v : 0;
}

/* Returns a uniform number (2^32 = 1) that is correlated with that of the previous packet. */
static __always_inline __u32 delay__uniform(struct fault_ctx *f, const struct chaos_delay *d)
{
	__u32 u = fault__draw(f, CHAOS_BIT_DELAY) >> 32;
	struct rule_state *s = f->state;
	__s64 z, innovation;

	if (!d->correlation)
		return u;
	innovation = table__at(CHAOS_TABLE_NORMAL + (u >> 20));
	bpf_spin_lock(&s->lock);
	/* For the first packet, there is no earlier value. */
	z = innovation;
	if (s->drawn & CHAOS_BIT_DELAY)
		z = ((__s64)s->z * d->correlation + innovation * d->innovation + (1 << 15)) >> 16;
	s->drawn |= CHAOS_BIT_DELAY;
	if (z > Z_MAX)
		z = Z_MAX;
	if (z < -Z_MAX)
		z = -Z_MAX;
	s->z = z;
	bpf_spin_unlock(&s->lock);
	return table__at(CHAOS_TABLE_PHI + ((__u32)(z + Z_MAX + 1) >> PHI_SHIFT));
}
_Static_assert(CHAOS_TABLE_LEN == 1 << 12, "the shifts of delay__uniform()");

static __always_inline __u64 delay__draw(struct fault_ctx *f, const struct chaos_delay *d)
{
	__s64 mean = fault__value(f, &d->latency_ns), ns;
	__s64 jitter = fault__value(f, &d->jitter_ns);
	__u32 u;

	if (!jitter)
		return mean;
	u = delay__uniform(f, d);
	if (d->table_len) {
		__s64 t = table__at(d->table + (__u32)(((__u64)u * d->table_len) >> 32));

		ns = mean + ((jitter * t) >> 13);
	} else {
		/* 2^24 steps, so that the product fits. */
		ns = mean - jitter + ((2 * jitter * (__s64)(u >> 8)) >> 24);
	}
	return ns > 0 ? ns : 0;
}
_Static_assert(CHAOS_TABLE_UNIT == 1 << 13, "the shift of delay__draw()");

static __always_inline bool delay__decide(struct fault_ctx *f)
{
	const struct chaos_delay *d = &f->rule->delay;
	struct rule_state *s = f->state;
	__u64 due_ns;

	if (f->reordered)
		return false;
	due_ns = f->out->due_ns + delay__draw(f, d);
	if (d->in_order) {
		bpf_spin_lock(&s->lock);
		if (due_ns < s->due_ns)
			due_ns = s->due_ns;
		s->due_ns = due_ns;
		bpf_spin_unlock(&s->lock);
	}
	if (due_ns != f->out->due_ns)
		fault__hit(f, &f->counts->delayed);
	f->out->due_ns = due_ns;
	return false;
}

#endif

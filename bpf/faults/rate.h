/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * rate.h: a link with a bandwidth and a queue in front of it. This is the generic cell rate
 * algorithm (ITU-T I.371) in its virtual scheduling form: `free_ns` is when the link will have sent
 * all packets before this one. A packet arrives when its last bit arrives. After a pause, up to
 * burst_bytes pass at once.
 */
#ifndef FAULT_RATE_H
#define FAULT_RATE_H

#include "fault.h"

#define SECOND_NS 1000000000ULL

/* Nanoseconds for @bytes; at most 2^34 bytes, so that the product fits. */
static __always_inline __u64 rate__time(__u64 bytes, __u64 bytes_per_s)
{
	return bytes * SECOND_NS / bytes_per_s;
}

static __always_inline bool rate__decide(struct fault_ctx *f)
{
	const struct chaos_rate *r = &f->rule->rate;
	__u64 at = f->out->due_ns, speed = fault__value(f, &r->bytes_per_s);
	struct rule_state *s = f->state;
	__u64 send_ns, burst_ns, limit_ns, free_ns, earliest;
	bool full = false;

	if (!speed)
		speed = 1;
	send_ns = rate__time(f->meta->bytes, speed);
	burst_ns = r->burst_bytes ? rate__time(r->burst_bytes, speed) : 0;
	limit_ns = r->queue_bytes ? rate__time(r->queue_bytes, speed) : r->queue_ns;
	earliest = at > burst_ns ? at - burst_ns : 0;

	bpf_spin_lock(&s->lock);
	free_ns = s->free_ns > earliest ? s->free_ns : earliest;
	if (limit_ns && free_ns > at && free_ns - at > limit_ns)
		full = true;
	else
		s->free_ns = free_ns + send_ns;
	bpf_spin_unlock(&s->lock);

	if (full) {
		fault__hit(f, &f->counts->overflowed);
		return true;
	}
	if (free_ns + send_ns > at) {
		f->out->due_ns = free_ns + send_ns;
		fault__hit(f, &f->counts->shaped);
	}
	return false;
}

#endif

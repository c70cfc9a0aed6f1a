/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * segments.h: predicts at the hook whether a rule hits any segment of a TCP GSO packet. The random
 * numbers of a segment depend only on its stream offset, so the hook can draw the same ones as the
 * delay line would. Segmenting costs far more than drawing, and under a rare fault almost all
 * packets stay whole.
 */
#ifndef SEGMENTS_H
#define SEGMENTS_H

#include "../faults/all.h"
#include "stream_offset.h"

/* Packets with more segments are always segmented. 64 KiB are 45 segments on Ethernet. */
enum { SEGMENTS_MAX = 64 };

/* Returns whether the rule matches all segments of a packet alike, and draws independently. */
static __always_inline bool segments__predictable(const struct chaos_rule *rule)
{
	const struct chaos_match *m = &rule->match;

	return !((rule->types & ~CHAOS_SEGMENTS_FAULTS) | rule->duplicate.correlation |
		 loss__is_stateful(&rule->loss) | rule->corrupt.probability.correlation |
		 rule->ecn.correlation | m->nth | m->first | m->after |
		 (m->flags & CHAOS_MATCH_LENGTH) | (m->tcp_mask & CHAOS_TCP_UNREPLICATED));
}

/*
 * Returns whether the draw for fault @bit is below @p for any of @segs segments of @size bytes.
 * @counter is rng__counter() of the first one.
 */
__global_func int segments__draw(__u64 counter, __u32 size, __u32 segs, __u32 bit, __u64 p)
{
	struct fault_ctx f;
	__u32 i;

	for (i = 0; i < SEGMENTS_MAX && i < segs; i++, counter += size * RNG_STEP) {
		f.draws = rng__mix(counter);
		if (fault__draw(&f, bit) >> 32 < p)
			return true;
	}
	return false;
}

/*
 * Returns false if the predictable rule hits no segment of the GSO packet in scratch[0], whose
 * segments have @size bytes of payload. If in doubt, as for a retransmission, it returns true.
 */
__global_func int segments__hit(__u32 rule_id, __u32 size, __u64 run_ns)
{
	const struct chaos_rule *rule = bpf_map_lookup_elem(&rules, &rule_id);
	struct scratch *p = scratch__get(0);
	__u64 offset, counter, window;
	struct fault_ctx f;
	__u32 segs;

	if (!rule || !p || !size || !packet__peek_offset(&p->pkt, &offset))
		return true;
	segs = (packet__payload_len(&p->pkt) + size - 1) / size;
	window = fault__window(rule->fault, run_ns);
	if (segs > SEGMENTS_MAX || !window)
		return true;
	f.ramp = ramp__progress(rule->ramp_step_ns, run_ns - (window - 1));
	counter = rng__counter(rule->seed, p->meta.src.endpoint, p->meta.dst.endpoint, offset);
#define HITS(bit, probability)    \
	((rule->types & (bit)) && \
	 segments__draw(counter, size, segs, bit, fault__value(&f, &(probability).p)))
	return HITS(CHAOS_BIT_DUPLICATE, rule->duplicate) ||
	       HITS(CHAOS_BIT_LOSS, rule->loss.probability) ||
	       HITS(CHAOS_BIT_CORRUPT, rule->corrupt.probability) || HITS(CHAOS_BIT_ECN, rule->ecn);
#undef HITS
}

#endif

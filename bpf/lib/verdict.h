/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* verdict.h: the return codes of the tc programs. */
#ifndef VERDICT_H
#define VERDICT_H

enum tc_verdict {
	/* TC_ACT_UNSPEC, TCX_NEXT: continue with the next program on the device. */
	TC_VERDICT_PASS = -1,
	/* TC_ACT_SHOT, TCX_DROP */
	TC_VERDICT_SHOT = 2,
};

/*
 * At egress, a plain drop is reported to the sender. TCP treats that as local congestion and
 * retransmits without backoff, unlike after a loss in the network. A redirect to ifindex 0 frees
 * the packet and reports success. (TC_ACT_STOLEN would do the same with clsact, but tcx passes such
 * a packet.)
 */
static __always_inline int verdict__drop(__u32 direction)
{
	return direction == CHAOS_INGRESS ? TC_VERDICT_SHOT : bpf_redirect(0, 0);
}

#endif

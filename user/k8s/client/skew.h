/* SPDX-License-Identifier: GPL-2.0-only */
/* skew.h: the difference between our clock and a server's, which tells whole seconds. No I/O. */
#ifndef CHAOS_KUBE_SKEW_H
#define CHAOS_KUBE_SKEW_H

#include <stdbool.h>
#include <stdint.h>

/* Limits of our CLOCK_MONOTONIC, which is never stepped, minus the server's time since 1970. */
struct skew {
	bool any;
	int64_t lo_ns, hi_ns;
	int64_t at_ns; /* when the limits were set; they widen by 100 ppm since then */
};

/*
 * Add a measurement: we sent a request at @sent_ns and got the answer at @got_ns (CLOCK_MONOTONIC).
 * @date_s is the server's time in the answer. If it contradicts all earlier ones (the clock was
 * stepped, or another machine answers), the measurement starts again.
 */
void skew__add(struct skew *s, int64_t sent_ns, int64_t got_ns, int64_t date_s);

/* The limits at @now_ns; false: none yet. */
bool skew__get(const struct skew *s, int64_t now_ns, int64_t *ret_lo_ns, int64_t *ret_hi_ns);

#endif

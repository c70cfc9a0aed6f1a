/* SPDX-License-Identifier: GPL-2.0-only */
/* skew.h: estimates the offset to a server's clock from timestamps with whole seconds. */
#ifndef CHAOS_K8S_CLIENT_SKEW_H
#define CHAOS_K8S_CLIENT_SKEW_H

#include <stdint.h>

/* Bounds on our CLOCK_MONOTONIC, which is never stepped, minus the server's Unix time. */
struct skew {
	bool any;
	int64_t lo_ns, hi_ns;
	int64_t at_ns; /* when the bounds were set; they widen by 100 ppm from then on */
};

/*
 * Add a sample: a request was sent at @sent_ns and its response, dated @date_s, arrived at @got_ns
 * (CLOCK_MONOTONIC). If it contradicts the earlier samples, because the clock was stepped or
 * another host responded, the estimate starts again.
 */
void skew__add(struct skew *s, int64_t sent_ns, int64_t got_ns, int64_t date_s);

/* Get the bounds at @now_ns. Returns false if there is no sample yet. */
bool skew__get(const struct skew *s, int64_t now_ns, int64_t *ret_lo_ns, int64_t *ret_hi_ns);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* open_loop.h: the recovery of an open loop, from its response times. */
#ifndef CHAOS_ANALYSIS_RECOVERY_OPEN_LOOP_H
#define CHAOS_ANALYSIS_RECOVERY_OPEN_LOOP_H

#include "judge/analysis/recovery/bins.h"

/* Rechecks @x, which cusum__recovery() has returned for the same arguments. */
struct bounded_time open_loop__review(const struct history *h, const struct goodput_bins *b,
				      size_t i, struct window w, bool last, struct bounded_time x);

/*
 * Returns whether only the limit on clients keeps the goodput of series @i low in the second half of @w:
 * requests were not sent, while nine in ten of the others succeeded, as fast as before the faults.
 */
bool open_loop__lacks_clients(const struct history *h, const struct goodput_bins *b, size_t i,
			      struct window w);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* cusum.h: the recovery time of one series after one heal. */
#ifndef CHAOS_ANALYSIS_RECOVERY_CUSUM_H
#define CHAOS_ANALYSIS_RECOVERY_CUSUM_H

#include "judge/analysis/recovery/bins.h"

/*
 * Returns the recovery time of series @i as if there had been a heal at the start of @w. That ends with
 * the next fault or, if @last, with the run. Returns TIME_NONE if no request was due in it.
 */
struct bounded_time cusum__recovery(const struct history *h, const struct timing *t,
				    const struct goodput_bins *b, size_t i, struct window w,
				    bool last);
/* Like cusum__recovery(), but @w may contain faults, and a recovery is final at the next of timing.onsets. */
struct bounded_time cusum__first_recovery(const struct history *h, const struct timing *t,
					  const struct goodput_bins *b, size_t i, struct window w);
/* Like cusum__recovery(), but the errors that a background fault caused in @before are normal. */
struct bounded_time cusum__recovery_under(const struct history *h, const struct timing *t,
					  const struct goodput_bins *b, size_t i,
					  struct window before, struct window w);

#endif

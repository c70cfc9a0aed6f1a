/* SPDX-License-Identifier: GPL-2.0-only */
/* command_rate.h: the recovery of a command, from its rate. */
#ifndef CHAOS_ANALYSIS_RECOVERY_COMMAND_RATE_H
#define CHAOS_ANALYSIS_RECOVERY_COMMAND_RATE_H

#include "judge/analysis/recovery/bins.h"

/* A rate is measured over this time, and at least over that of RATE_REQUESTS. */
#define RATE_WINDOW_NS (3 * NS_PER_S)

/*
 * A command may be a closed loop, whose clients send nothing while they wait. So while late responses
 * are outstanding, its successes are compared with its usual rate, in a cumulative sum of their own.
 * Returns when, from the heal at the start of @w, that last rose for longer than a pause.
 *
 * If the response times do not explain that, the command has lowered its load by itself. If random
 * arrivals or the usual tail of the response times may explain it, the result is an upper bound.
 */
struct bounded_time command_rate__stall(const struct history *h, const struct timing *t,
					const struct goodput_bins *b, size_t series,
					struct window w);
/* Returns whether series @i is a command whose rate did not come back in @after, which follows a heal. */
bool command_rate__stays_low(const struct history *h, const struct timing *t,
			     const struct goodput_bins *b, size_t i, struct window after);

#endif

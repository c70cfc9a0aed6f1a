/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rate_check.h: detects that chaos, and not a fault, limits the bandwidth. Traffic below the
 * rate proves nothing, because the sender may have no more. If packets that are due wait for the
 * delay line meanwhile, chaos is the bottleneck.
 */
#ifndef CHAOS_RATE_CHECK_H
#define CHAOS_RATE_CHECK_H

#include "inject/faults/timeline.h"

struct rate_check;

struct rate_check *rate_check__new(const struct inject_context *ctx);
void rate_check__free(struct rate_check *c);

/*
 * Call this after each tick of the timeline, with its @faults and the run time. It records at most
 * one impairment for each fault.
 */
void rate_check__tick(struct rate_check *c, const struct fault_state *faults, int64_t now);

#endif

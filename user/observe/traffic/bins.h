/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * bins.h: builds "bins", "drops" and "resets" events (record/events.c) from data path counters.
 */
#ifndef CHAOS_OBSERVE_BINS_H
#define CHAOS_OBSERVE_BINS_H

#include "inject/datapath/dataplane.h"

#include <jansson.h>

/*
 * Return the fields of a "bins" event. The bins of @b start at run time @start_ns, and each is
 * @bin_ns long.
 */
json_t *bins__event(const struct dp_bins *b, int64_t start_ns, int64_t bin_ns);

/*
 * Return the increase from @before to @now, per node: an array with the fields of "drops" or
 * "resets" events. It is empty if nothing increased. Neither list needs to be sorted.
 */
json_t *reasons__events(const struct dp_reason *before, size_t n_before,
			const struct dp_reason *now, size_t n_now, int64_t from_ns);

#endif

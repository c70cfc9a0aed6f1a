/* SPDX-License-Identifier: GPL-2.0-only */
/* bins.h: "bins", "drops" and "resets" events (recorder.h) from the counts of the data plane. */
#ifndef CHAOS_RECORD_BINS_H
#define CHAOS_RECORD_BINS_H

#include "inject/datapath/dataplane.h"

#include <jansson.h>

/*
 * The members of a "bins" event. The bins of @b begin at run time @start_ns; each is @bin_ns long. */
json_t *bins__event(const struct dp_bins *b, int64_t start_ns, int64_t bin_ns);

/*
 * The increase from @was to @now, by node: an array with the members of "drops" or "resets" events.
 * It is empty if nothing increased. Neither list needs to be sorted.
 */
json_t *reasons__events(const struct dp_reason *was, size_t n_was, const struct dp_reason *now,
			size_t n_now, int64_t from_ns);

#endif

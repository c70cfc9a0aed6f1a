/* SPDX-License-Identifier: GPL-2.0-only */
/* hits.h: counters of what faults did to packets, as listed in CHAOS_HITS (bpf/chaos_faults.h). */
#ifndef CHAOS_HITS_H
#define CHAOS_HITS_H

#include "lib/text.h"

#include <linux/types.h>
#include <stdint.h>

#include "../../bpf/chaos_faults.h"

enum hit {
#define X(field, ...) HIT_##field,
	CHAOS_HITS(X) HITS,
#undef X
};

/* The counters' names in JSON, such as "dropped". */
extern const char *const hit_names[HITS];

/* Returns the counter of the effect of a fault @type such as "loss", or HITS if it has none. */
enum hit hits__counter(const char *type);

/* Copies the counters in @c into an array indexed by enum hit. */
void hits__of(const struct chaos_edge_counts *c, int64_t ret[HITS]);

/* Appends the counters above 0, as in "3 packets were dropped, 1 packet was delayed". */
void hits__describe(const int64_t hits[HITS], struct text *t);

/*
 * Explains why an HTTP match has matched nothing, from the counters tls and http2 of its fault.
 * Returns a constant string, or NULL if neither is above 0.
 */
const char *hits__unreadable(int64_t tls, int64_t http2);

#endif

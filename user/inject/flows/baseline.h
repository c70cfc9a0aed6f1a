/* SPDX-License-Identifier: GPL-2.0-only */
/* baseline.h: the counters of an earlier snapshot, by socket and by device. */
#ifndef CHAOS_FLOWS_BASELINE_H
#define CHAOS_FLOWS_BASELINE_H

#include "inject/discover/discover.h"

struct flow_baseline;

/* Keep the counters of @s, which must have traffic, for a comparison with the next snapshot. */
struct flow_baseline *flow_baseline__of(const struct snapshot *s);
void flow_baseline__free(struct flow_baseline *p);

struct flow_delta {
	bool known; /* there is an earlier snapshot, and the kernel counts this socket */
	bool fresh; /* the earlier snapshot does not have this socket */
	uint64_t bytes_sent, bytes_received;
	uint32_t segs_out, segs_in, retrans, drops;
};

/* Returns the difference since @p (may be NULL). A counter that decreased counts as unchanged. */
struct flow_delta flow_baseline__delta(const struct flow_baseline *p,
				       const struct discover_traffic *t);

/* Returns the device's earlier counters, or NULL if it did not exist. */
const struct link_stats *flow_baseline__link(const struct flow_baseline *p,
					     const struct discover_netns *n,
					     const struct link_info *l);

#endif

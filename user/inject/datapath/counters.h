/* SPDX-License-Identifier: GPL-2.0-only */
/* counters.h: reads the programs' per-CPU counters. dataplane.h describes the results. */
#ifndef CHAOS_DATAPATH_COUNTERS_H
#define CHAOS_DATAPATH_COUNTERS_H

#include "inject/datapath/dataplane.h"
#include "inject/datapath/maps.h"

/* @tables provides the names of the endpoints. The caller frees *ret. */
int counters__hits(const struct dp_maps *maps, const struct compiled *tables, size_t fault,
		   struct dp_edge_hits **ret, size_t *ret_n);
int counters__total(const struct dp_maps *maps, size_t fault, struct chaos_edge_counts *ret);
int counters__traffic(const struct dp_maps *maps, uint32_t endpoint, struct chaos_traffic *ret);
int counters__stats(const struct dp_maps *maps, struct chaos_stats *ret);

/*
 * Adds the counters in a previous process's @edges map to ours. Its @names map has the hash of the
 * name for each of its endpoint numbers. Counters of an incompatible version are ignored.
 */
void counters__inherit(const struct dp_maps *maps, const struct compiled *tables, int edges,
		       int names);

#endif

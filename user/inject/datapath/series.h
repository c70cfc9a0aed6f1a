/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * series.h: the traffic series that the programs record (bpf/record_abi.h), and the kernel's
 * reasons for drops and resets. dataplane.h describes the results.
 */
#ifndef CHAOS_DATAPATH_SERIES_H
#define CHAOS_DATAPATH_SERIES_H

#include "inject/datapath/dataplane.h"
#include "inject/datapath/loader.h"
#include "inject/datapath/netns_table.h"

struct dp_series;

/* Maps the bins into memory and attaches the tracing programs. The arguments are borrowed. */
int dp_series__open(struct dp_maps *maps, const struct compiled *tables,
		    const struct netns_table *netns, struct dp_series **ret, struct error *err);
void dp_series__close(struct dp_series *s); /* accepts NULL */

/* Updates the namespaces that the tracing programs watch, after the tables have changed. */
int dp_series__update(struct dp_series *s, struct error *err);
const struct tracing *dp_series__tracing(const struct dp_series *s);

int dp_series__drain(struct dp_series *s, uint64_t from, uint64_t to, dp_bins_fn *fn, void *arg);
uint64_t dp_series__overflows(const struct dp_series *s);
void dp_series__add_service(struct dp_series *s, uint16_t port);
int dp_series__reasons(const struct dp_series *s, enum dp_reason_kind kind, struct dp_reason **ret,
		       size_t *ret_n);

#endif

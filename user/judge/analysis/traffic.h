/* SPDX-License-Identifier: GPL-2.0-only */
/* traffic.h: the services whose traffic the kernel counted, and totals of their counters. */
#ifndef CHAOS_ANALYSIS_TRAFFIC_H
#define CHAOS_ANALYSIS_TRAFFIC_H

#include "record/reader/history.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* The bins of a service are contiguous: h->bins[first] up to, but excluding, h->bins[last]. */
struct service_bins {
	size_t first, last;
	double packets;
};

/*
 * Finds the at most @max busiest services, ranked by packets plus the counter @extra, and returns
 * their number. @ret is in the order of the history; the caller frees it.
 */
size_t services__find(const struct history *h, enum bins_count extra, size_t max,
		      struct service_bins **ret);
/* Returns the name of the service of @b, such as "n1:6379" or "n1:53/udp". The caller frees it. */
char *bins__service_name(const struct history *h, const struct history_bins *b);
bool bins__same_service(const struct history_bins *a, const struct history_bins *b);
double bins__sum(const struct history_bins *b, enum bins_count c);

/* Bins are re-binned by their midpoints, because the series that are added need not be aligned. */
static inline int64_t bins__middle(const struct history_bins *b, size_t i)
{
	return b->start_ns + (int64_t)i * b->bin_ns + b->bin_ns / 2;
}

/* Adds counter @c to @to, @n bins of @width_ns from run time 0. Other times are ignored. */
void bins__add(const struct history_bins *b, enum bins_count c, int64_t width_ns, int64_t *to,
	       size_t n);

/*
 * Returns whether a fault may have delayed or dropped the responses to new connections of the service with this
 * @name; with @handshake, only their SYN-ACKs. The hooks time a packet before they apply the faults.
 */
bool service__has_faulted_responses(const struct history *h, const char *name, bool handshake);

/* Returns the member "traffic" of summary.json (new reference). */
json_t *traffic__json(const struct history *h);

#endif

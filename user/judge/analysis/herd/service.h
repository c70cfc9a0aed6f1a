/* SPDX-License-Identifier: GPL-2.0-only */
/* service.h: what the kernel's counters say about the requests and responses of a service. */
#ifndef CHAOS_ANALYSIS_SERVICE_H
#define CHAOS_ANALYSIS_SERVICE_H

#include "judge/analysis/traffic.h"
#include "record/reader/history.h"
#include "lib/window.h"

#include <stdint.h>

/* Rates per second in one window; all 0 if it is empty. */
struct service_rates {
	double of[BINS_COUNT];
	/*
	 * Estimates from the packets with payload. They are too high if both requests and responses
	 * take several packets, so they are compared only with each other, or used as upper bounds.
	 */
	double requests, responses;
	int64_t first_byte_ns; /* mean time from the SYN to the first byte, or HISTORY_NONE */
};

struct service_rates service__rates(const struct history *h, struct service_bins s,
				    struct window w);
struct service_rates service__rates_in(const struct history *h, struct service_bins s,
				       const struct windows *in);
/* Returns the rates of the traffic of @client alone, which is a node or HISTORY_OTHER. */
struct service_rates service__client_rates(const struct history *h, struct service_bins s,
					   int client, const struct windows *in);
/* Returns the responses per second that the clients of @s got from all their services in @in. */
double service__responses_to_clients(const struct history *h, struct service_bins s,
				     const struct windows *in);
/* Returns whether the traffic shows that requests failed in @now, as they did not in @before. */
bool service__is_failing(const struct service_rates *now, const struct service_rates *before);
/* Returns whether a client of @s serves the same port, as the members of a cluster do. */
bool service__has_peers(const struct history *h, struct service_bins s);

enum service_reach { REACH_NONE, REACH_INDIRECT, REACH_DIRECT };

/*
 * Returns, for each node, whether the requests of @workload may arrive there, directly or through
 * other nodes. The index is the node plus one, because HISTORY_OTHER is -1. The caller frees it.
 */
enum service_reach *service__reach(const struct history *h, int workload);

#endif

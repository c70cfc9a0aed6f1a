// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/footprint.h"

#include <string.h>
#include <sys/param.h>

/* In a cluster, the default of max_clients does not exceed the default quota of clients. */
enum { CLUSTER_CLIENTS = 100 };

bool footprint__has_queue(const struct experiment *e)
{
	/* A dns fault has a delay of its own. */
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].types & (CHAOS_QUEUEING_FAULTS | CHAOS_BIT_DNS))
			return true;
	return false;
}

unsigned int footprint__clients(const struct workload *w)
{
	if (w->mode == LOAD_CLOSED)
		return w->clients;
	return MAX(w->clients,
		   w->max_clients_given ? w->max_clients : MIN(w->max_clients, CLUSTER_CLIENTS));
}

uint64_t footprint__workload(const struct workload *w, size_t n_instances, uint64_t heap)
{
	const uint64_t clients = howmany(footprint__clients(w), n_instances ?: 1);

	/* A client of HTTP is a connection. That of a store is a thread, or several for Kafka. */
	if (w->http.url)
		return heap + clients * heap / 16;
	/* The final read keeps all values of the store. */
	return MAX(4 * heap, heap + clients * heap / (strcmp(w->system, "kafka") ? 4 : 1));
}

// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/footprint.h"
#include "spec/experiment/schedule.h"

#include <string.h>
#include <sys/param.h>

/* In a cluster, the default of max_clients does not exceed the default quota of clients. */
enum { CLUSTER_CLIENTS = 100 };
/* Runs with 495,000 and 940,000 occurrences had 99 and up to 212 MiB of anonymous memory. */
enum { OCCURRENCE_BYTES = 240 };

bool footprint__has_queue(const struct experiment *e)
{
	/* A dns fault has a delay of its own. */
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].types & (CHAOS_QUEUEING_FAULTS | CHAOS_BIT_DNS))
			return true;
	return false;
}

static uint64_t count_occurrences(const struct experiment *e, const struct fault *f)
{
	const struct flap *x = &f->flap;
	const int64_t flap_ns = (x->down.lo_ns + x->down.hi_ns + x->up.lo_ns + x->up.hi_ns) / 2;
	const int64_t span_ns = flap_ns && f->for_ns >= 0 ? f->for_ns : e->duration_ns - f->at_ns;
	const int64_t period_ns = flap_ns ?: f->every_ns;
	const uint64_t n = period_ns && span_ns > 0 ? (uint64_t)(span_ns / period_ns) + 1 : 1;

	return f->n_occurrences ?: MIN(n, f->times ?: SCHEDULE_WINDOWS_MAX);
}

uint64_t footprint__schedule(const struct experiment *e)
{
	uint64_t n = 0;

	for (size_t i = 0; i < e->n_faults; i++)
		n += count_occurrences(e, &e->faults[i]);
	return n * OCCURRENCE_BYTES >> 20 << 20;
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

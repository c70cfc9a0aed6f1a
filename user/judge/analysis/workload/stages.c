// SPDX-License-Identifier: GPL-2.0-only
/*
 * stages.c: the record does not have the URL of an HTTP workload. One that runs beside another probably has
 * a different one, so only one that follows it counts as the same service.
 */
#include "judge/analysis/workload/stages.h"

#include <string.h>

bool stages__same_service(const struct history_workload *a, const struct history_workload *b)
{
	size_t shared = 0;

	if (!a->system || !b->system || strcmp(a->system, b->system) != 0 ||
	    a->target != b->target || b->command.exists)
		return false;
	if (!strcmp(a->system, "http") && b->active.start_ns < a->active.end_ns - HANDOVER_NS)
		return false;
	for (size_t i = 0; i < a->nodes.n; i++)
		for (size_t k = 0; k < b->nodes.n; k++)
			shared += a->nodes.v[i] == b->nodes.v[k];
	return shared >= a->nodes.n;
}

int stages__previous(const struct history *h, size_t workload)
{
	const struct history_workload *b = &h->workloads[workload], *found = NULL;

	for (const struct history_workload *a = h->workloads; a < h->workloads + h->n_workloads;
	     a++)
		if (a->active.start_ns < b->active.start_ns &&
		    a->active.end_ns - HANDOVER_NS <= b->active.start_ns &&
		    stages__same_service(a, b) &&
		    (!found || a->active.end_ns > found->active.end_ns))
			found = a;
	return found ? (int)(found - h->workloads) : -1;
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * stages.c: HTTP workloads that run beside each other probably use different parts of a service, so only one
 * that follows another counts as the same service.
 */
#include "judge/analysis/workload/stages.h"
#include "judge/analysis/intervals.h"

#include <string.h>

#define BASELINE_MIN_NS NS_PER_S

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

static bool same_requests(const struct history_workload *a, const struct history_workload *b)
{
	return !strcmp(a->path ?: "", b->path ?: "") && !strcmp(a->method ?: "", b->method ?: "") &&
	       !strcmp(a->check ?: "", b->check ?: "");
}

int stages__baseline(const struct history *h, const struct timing *t, size_t workload,
		     struct window *ret)
{
	const struct history_workload *own = &h->workloads[workload];

	if (!t->faults.n || own->active.start_ns + BASELINE_MIN_NS <= t->first_fault_ns)
		return -1;
	for (int k = stages__previous(h, workload); k >= 0; k = stages__previous(h, (size_t)k)) {
		*ret = window__intersect(timing__active(h, t, (size_t)k),
					 (struct window){0, t->first_fault_ns});
		if (window__length(*ret) >= BASELINE_MIN_NS && same_requests(own, &h->workloads[k]))
			return k;
	}
	return -1;
}

// SPDX-License-Identifier: GPL-2.0-only
/* analysis.c: the order in which the analyzers run. */
#include "judge/analysis/analysis.h"
#include "judge/analysis/final_faults.h"
#include "judge/analysis/herd/herd.h"
#include "judge/analysis/leadership/claims.h"
#include "judge/analysis/leadership/split_brain.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/availability.h"
#include "judge/analysis/workload/clients.h"
#include "judge/analysis/workload/goodput.h"
#include "judge/analysis/workload/writes.h"
#include "record/reader/history.h"

#include <sys/param.h>

void analysis__start(const struct history *h, struct analysis *a)
{
	a->h = h;
	timing__compute(h, &a->timing);
	claims__compute(h, &a->timing, &a->claims);
	writes__compute(h, &a->timing, a->claims, &a->writes);
	split__compute(h, &a->timing, a->claims, &a->writes, false, &a->split);
	outcomes__compute(h, &a->timing, &a->outcomes);
	fault_intervals__compute(h, &a->fault_intervals);
}

/* Clients that could not run may account for all of @x. */
static void allow_for_stall(const struct analysis *a, struct bounded_time *x)
{
	x->at_most |= a->clients.stalled && time__is_finite(*x) && !x->at_least;
}

/* Each operation that waits for a program records only its own part of the restart @i. */
static struct window whole_restart(const struct history *h, size_t i)
{
	struct window w = h->restarts[i].during;

	for (size_t k = i; k-- > 0 && h->restarts[k].during.end_ns >= w.start_ns - IDLE_NS;)
		if (h->restarts[k].workload == h->restarts[i].workload)
			w.start_ns = MIN(w.start_ns, h->restarts[k].during.start_ns);
	return w;
}

/* If @x, which counts from a heal, ends as a client has restarted, the service may have been back all the while. */
static void allow_for_restarts(const struct analysis *a, struct bounded_time *x)
{
	for (size_t i = 0; i < a->h->n_restarts && time__is_finite(*x) && !x->at_least; i++) {
		struct window w = a->h->restarts[i].during;
		const int64_t heal_ns = a->recovery.heal_ns;

		if (heal_ns == HISTORY_NONE || w.end_ns - heal_ns < x->ns - IDLE_NS ||
		    w.start_ns - heal_ns > x->ns)
			continue;
		w = whole_restart(a->h, i);
		x->under_ns = MAX(x->under_ns, MIN(x->ns, heal_ns + x->ns - w.start_ns));
		x->at_most |= time__is_coarse(time__low(*x), x->ns);
	}
}

void analysis__finish(struct analysis *a)
{
	split__compute(a->h, &a->timing, a->claims, &a->writes, true, &a->worst);
	failovers__compute(a->h, &a->timing, a->claims, &a->failovers);
	minorities__compute(a->h, a->claims, &a->minorities);
	demands__compute(a->h, &a->timing, &a->outcomes, &a->demands);
	recovery__compute(a->h, &a->timing, &a->writes, &a->outcomes, &a->demands, &a->recovery);
	requests__compute(a->h, &a->timing, &a->outcomes, &a->recovery, &a->requests);
	latency__compute(a->h, &a->outcomes, &a->latency);
	availability__compute(a->h, &a->timing, a->failovers, &a->outcomes, &a->demands,
			      &a->availability);
	replication__compute(a->h, &a->timing, &a->writes, NULL, &a->replication);
	goodput__compute(a->h, &a->timing, &a->writes, &a->outcomes, &a->demands, &a->goodput);
	clients__compute(a->h, &a->timing, &a->outcomes, &a->demands, &a->recovery, &a->clients);
	slowdown__compute(a->h, &a->timing, &a->slowdown);
	allow_for_stall(a, &a->availability.first_ack);
	allow_for_stall(a, &a->availability.heal_tail);
	if (a->recovery.time.ns > 0)
		allow_for_stall(a, &a->recovery.time);
	allow_for_restarts(a, &a->recovery.time);
	allow_for_restarts(a, &a->availability.first_ack);
	allow_for_restarts(a, &a->availability.heal_tail);
	a->consumers = consumers__compute(a->h, &a->timing, &a->writes, NULL);
	herd__compute(a->h, &a->timing, &a->recovery, &a->herd);
	invariants__compute(a->h, &a->timing, &a->invariants);
}

void analysis__run(const struct history *h, struct analysis *a)
{
	analysis__start(h, a);
	analysis__finish(a);
	final_faults__allow_for(a);
}

void analysis__free(struct analysis *a)
{
	json_decref(a->checks);
	invariants__free(&a->invariants);
	herd__free(&a->herd);
	consumers__free(a->consumers, a->h->n_consumers);
	availability__free(&a->availability);
	latency__free(&a->latency);
	requests__free(&a->requests);
	recovery__free(&a->recovery);
	demands__free(&a->demands);
	outcomes__free(&a->outcomes);
	fault_intervals__free(&a->fault_intervals);
	minorities__free(&a->minorities);
	failovers__free(a->failovers, a->h->n_resources);
	split__free(&a->worst, a->h->n_resources);
	split__free(&a->split, a->h->n_resources);
	writes__free(&a->writes);
	claims__free(a->claims, a->h->n_resources);
	timing__free(&a->timing);
}

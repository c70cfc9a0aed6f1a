/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * footprint.h: how much memory the parts of a run in a cluster may take. The agent reserves these
 * amounts before it starts the run (k8s/pods/quota.h), and the run enforces them.
 */
#ifndef CHAOS_SPEC_FOOTPRINT_H
#define CHAOS_SPEC_FOOTPRINT_H

#include "spec/experiment/experiment.h"

/* In bytes. 0 means no limit. */
struct memory_limits {
	uint64_t queue; /* for the packets on the delay line */
	uint64_t heap;	/* that a probe may allocate; the limits of clients are derived from it */
	uint64_t run;	/* that the process of the run may allocate */
};

/* True if a fault of @e may queue packets. */
bool footprint__has_queue(const struct experiment *e);

/* The bytes that a run keeps for the occurrences of its faults, rounded down to whole MiB. */
uint64_t footprint__schedule(const struct experiment *e);

/* The most clients that @w may have in a cluster, on all nodes together. */
unsigned int footprint__clients(const struct workload *w);

/*
 * The bytes that a process of @w may allocate in one of its @n_instances instances: first that of
 * the clients, and then that of the final read. @heap is that of struct memory_limits.
 */
uint64_t footprint__workload(const struct workload *w, size_t n_instances, uint64_t heap);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sampler.h: reads the kernel's traffic statistics a few times a second and records them: counters
 * of endpoints, bins of services, the queues of listening sockets, and the reasons for drops and
 * resets.
 *
 * A run without a record has no sampler. All functions then accept NULL and do nothing.
 */
#ifndef CHAOS_OBSERVE_SAMPLER_H
#define CHAOS_OBSERVE_SAMPLER_H

#include "observe/instance.h"
#include "observe/observer.h"

struct sampler;

/* Call it once everything is attached. */
int sampler__open(const struct observer_config *cfg, const struct instances *instances,
		  struct dataplane *dp, struct sampler **ret, struct error *err);
void sampler__free(struct sampler *t);

/*
 * Call it when the event loop starts. If this process has joined late, the earlier bins are
 * skipped.
 */
void sampler__start(struct sampler *t, int64_t now);
/* Call it when the instances have changed. */
void sampler__update(struct sampler *t);
/* Records the counters of the endpoints if a bin has ended. */
void sampler__record_counters(struct sampler *t, int64_t now);
/* The run time at which the current bin ends, or INT64_MAX. */
int64_t sampler__next(const struct sampler *t);
/* Call it every 100 ms for everything else. */
void sampler__tick(struct sampler *t, int64_t now);
/* Records the rest, after the faults were disarmed. */
void sampler__finish(struct sampler *t, int64_t now);
/*
 * Returns when all connections that are in TCP's backoff will have retransmitted (CLOCK_MONOTONIC),
 * or 0 if there is none. The timeout doubles during a partition, so data can wait long after the heal.
 */
int64_t sampler__backoff_end(const struct sampler *t);
/* Sets late_bins and unnamed_flows. */
void sampler__losses(const struct sampler *t, struct sampling_losses *ret);

#endif

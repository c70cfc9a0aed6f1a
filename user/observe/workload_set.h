/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * workload_set.h: the workloads of a run. Their clients run in the instances of the workload's
 * endpoints, move with them, and finally read back what they wrote.
 */
#ifndef CHAOS_OBSERVE_WORKLOAD_SET_H
#define CHAOS_OBSERVE_WORKLOAD_SET_H

#include "observe/instance.h"
#include "observe/observer.h"

struct workload_set;

struct workload_set *workload_set__new(const struct observer_config *cfg,
				       const struct instances *instances);
void workload_set__free(struct workload_set *ws);

/*
 * Prepares the workloads, and waits for a response from each server until @deadline_ns
 * (CLOCK_MONOTONIC). It does not wait if that is 0.
 */
int workload_set__open(struct workload_set *ws, int64_t deadline_ns, struct error *err);
/*
 * Warns about servers that did not respond to workload_set__open() within @timeout_s. Returns whether
 * there are any.
 */
bool workload_set__warn_unresponsive(struct workload_set *ws, int timeout_s);
int workload_set__start(struct workload_set *ws, struct error *err);
/* Stops the clients of instances that have left, and restarts those of instances that are back. */
void workload_set__update(struct workload_set *ws);
/*
 * Call it every 100 ms. It samples the rates, and warns once about each workload whose clients
 * cannot reach its rate.
 */
void workload_set__tick(struct workload_set *ws);
/* As observer__check_failed(). */
bool workload_set__check_failed(struct workload_set *ws);
/* Stops all clients but the consumers of logs, which go on until the final reads have ended. */
void workload_set__stop_load(struct workload_set *ws);
void workload_set__stop(struct workload_set *ws);
/* Returns true if a workload stores data that workload_set__read_final() can read back. */
bool workload_set__stores_data(const struct workload_set *ws);
/* @backoff_end_ns is from sampler__backoff_end(). */
void workload_set__read_final(struct workload_set *ws, int64_t backoff_end_ns);
/* Repeats those final reads that lacked writes, or whose replicas differed. */
void workload_set__read_incomplete(struct workload_set *ws);

/* The getter returns {workload: load__last_acked()}. The setter takes that of other machines. */
json_t *workload_set__last_acked(const struct workload_set *ws);
void workload_set__set_remote_acked(struct workload_set *ws, const json_t *values);
/* The number of successful writes and requests so far. */
uint64_t workload_set__writes(const struct workload_set *ws);
/*
 * Operations per second at instance @p, given one of its sample rings. JSON null if it has no
 * clients.
 */
json_t *workload_set__rate(const struct workload_set *ws, const struct instance *p,
			   const uint64_t *samples);
/* The "workloads" of the status of a run. */
json_t *workload_set__status(const struct workload_set *ws);

#endif

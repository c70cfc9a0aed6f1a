/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * probe_set.h: the probes of a run: one for each instance and each entry of `roles` or `probes`. A
 * probe moves with its instance when that changes namespace.
 */
#ifndef CHAOS_OBSERVE_PROBE_SET_H
#define CHAOS_OBSERVE_PROBE_SET_H

#include "observe/instance.h"
#include "observe/observer.h"

struct probe_set;

struct probe_set *probe_set__new(const struct observer_config *cfg,
				 const struct instances *instances);
void probe_set__free(struct probe_set *ps);

/* Starts the probes that are due. Before the record has begun, those are only the role probes. */
int probe_set__start(struct probe_set *ps, struct error *err);
/* Returns true between probe_set__start() and probe_set__stop(). */
bool probe_set__is_started(const struct probe_set *ps);
/* Stops the probes of instances that have left, and starts those of new instances and steps. */
void probe_set__update(struct probe_set *ps);
/* Call this regularly: it starts and stops the invariants that are evaluated after each heal. */
void probe_set__follow_faults(struct probe_set *ps);
/* Waits until each invariant with `within` is true, or its time since the last heal has passed. */
void probe_set__await_recovery(const struct probe_set *ps);
/*
 * From now on only invariants run. The clients stopped at @stopped_ns (CLOCK_MONOTONIC).
 * @backoff_end_ns is from sampler__backoff_end().
 */
void probe_set__start_settling(struct probe_set *ps, int64_t stopped_ns, int64_t backoff_end_ns);
/* Waits until the results of the invariants are final, or the run is cancelled. */
void probe_set__await_settled(const struct probe_set *ps);
/* With @keep_sessions, probes whose program is slow to start keep running. */
void probe_set__stop(struct probe_set *ps, bool keep_sessions);
/*
 * Waits until each probe has had a response, at most until @deadline_ns (CLOCK_MONOTONIC), and
 * warns if one has not. @timeout_s is only for the message.
 */
void probe_set__await_responses(struct probe_set *ps, int64_t deadline_ns, int timeout_s);
/* Logs the claims, and the results of health probes, that have changed since the last call. */
void probe_set__log_transitions(struct probe_set *ps, int64_t now);
/* As observer__check_failed(). */
bool probe_set__check_failed(struct probe_set *ps);

/* As the members of struct injector_hooks. */
int probe_set__has_role(const struct probe_set *ps, const struct only_if *condition);
bool probe_set__lost_role(const struct probe_set *ps, const struct only_if *condition);
const char *probe_set__leader(const struct probe_set *ps, const char *resource, const char *except);

/* As the functions of these names in observer.h. */
bool probe_set__probes_step(const struct probe_set *ps, const char *name);
int probe_set__step_result(const struct probe_set *ps, const char *step);
uint64_t probe_set__status_hash(const struct probe_set *ps);
/* [{resource, role, claim, epoch}] of instance @instance */
json_t *probe_set__roles(const struct probe_set *ps, const struct instance *instance);
/*
 * Returns the number of sampling gaps, and the longest scheduling delay of a request in
 * @ret_sched_delay_ns.
 */
uint64_t probe_set__gaps(const struct probe_set *ps, int64_t *ret_sched_delay_ns);

/* Keeps a reference to @roles, {instance: the result of probe_set__roles() on its machine}. */
void probe_set__set_remote_roles(struct probe_set *ps, json_t *roles);

#endif

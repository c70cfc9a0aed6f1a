/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * schedule.h: a Schedule of Chaos Mesh, or an ExperimentSchedule of netchaos.dev. At each scheduled
 * time, one agent creates one object from the template. The object's name contains the time, so the
 * API server accepts it only once. An agent learns what happened before its start from these
 * objects and from status.time.
 */
#ifndef CHAOS_K8S_AGENT_SCHEDULE_SCHEDULE_H
#define CHAOS_K8S_AGENT_SCHEDULE_SCHEDULE_H

#include "k8s/agent/run/runs.h"

struct schedules;

enum schedule_kind { SCHEDULE_MESH, SCHEDULE_EXPERIMENTS };
#define SCHEDULE_KINDS (SCHEDULE_EXPERIMENTS + 1)
extern const struct run_kind_info schedule_kinds[SCHEDULE_KINDS];

/* Uses only node, grants, ops and arg of @c. */
struct schedules *schedules__new(const struct runs_config *c);
void schedules__free(struct schedules *s);

void schedules__put(struct schedules *s, enum schedule_kind kind, const json_t *obj);
void schedules__remove(struct schedules *s, const json_t *obj);

/* Create and prune the objects that are due. Returns when to call it again (CLOCK_MONOTONIC). */
int64_t schedules__step(struct schedules *s, const struct runs *runs);

/* True if a schedule cannot run until the admission policies are known. */
bool schedules__need_admission(const struct schedules *s);

struct cron;

/* The last time of @c after @last_s and not after @now_s (Unix time), or -1. */
int64_t schedule__latest(const struct cron *c, int64_t last_s, int64_t now_s);

/* The object that @schedule creates at @at_s. Returns NULL and sets @err for a bad template. */
json_t *schedule__object(const json_t *schedule, int64_t at_s, struct error *err);
/*
 * Parse the times of @schedule and the object that it creates, which gets the creation time of
 * @schedule. Returns -EINVAL with the reason.
 */
int schedule__load(const json_t *schedule, struct cron *ret_cron, struct cluster_object *ret,
		   struct error *err);

#endif

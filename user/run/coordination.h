/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * coordination.h: the coordinator of a run on several nodes, without its transport. Each node runs
 * its own part from an agreed start, and publishes a report. From the reports follow the view of
 * each node and the results of checks. Pure.
 *
 *                 reports                        views, results, start     evaluated by
 *   SSH           "status" messages              messages                  run/remote/coordinator.c
 *   Kubernetes    status.nodes of the object     its status                each agent
 *
 * A cluster has no process in the middle, so that a run survives the loss of any agent.
 *
 * One node is the decider for the whole run. It alone sees the roles and writes of the others, and
 * decides who holds a role and when a trigger has occurred. Its report has these decisions
 * (inject/faults/decisions.h), and the other nodes see only them. No other node takes over from it,
 * since that one could contradict a decision that is still on its way.
 *
 * @reports has the untrusted report of each node by its name. Results are new references.
 */
#ifndef CHAOS_RUN_COORDINATION_H
#define CHAOS_RUN_COORDINATION_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

struct decider {
	const char *node; /* NULL until one is chosen */
	int64_t lead_ns;  /* the time that a decision is given to reach all nodes */
};

/* True if a fault of @e depends on a role, or on an event other than a step. */
bool coordination__needs_decider(const struct experiment *e);

/*
 * Returns what the other nodes need to know of a node's @status (run/run.h). Each of the keys is
 * present only if @e depends on it, so that a report changes as rarely as possible:
 *
 *   roles {INSTANCE: [...]}   checks {STEP: "pending" | "passed" | "failed"}
 *   writes N                  last_acked {WORKLOAD: load__last_acked()}
 *   decisions {FAULT: {...}}   actions {FAULT: {...}}
 */
json_t *coordination__report(const struct experiment *e, const json_t *status);

/*
 * Returns the argument of observer__set_view() and injector__set_view() for @node: {last_acked, roles,
 * writes, actions [of each other node], lead_ns} for the decider, and {last_acked, decisions} for
 * the others.
 */
json_t *coordination__view(const json_t *reports, const char *node, const struct decider *decider);

/*
 * Returns 1 if check @step has passed on all nodes that have a probe of it, -1 if it has failed on
 * one, and otherwise 0.
 */
int coordination__step_result(const json_t *reports, const char *step);

#endif

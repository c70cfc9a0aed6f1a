/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * workflow.h: the steps of a Workflow. The agent that runs a status check or a task writes its
 * result to status.steps, together with the run time at which the result takes effect on all nodes.
 */
#ifndef CHAOS_K8S_AGENT_RUN_WORKFLOW_H
#define CHAOS_K8S_AGENT_RUN_WORKFLOW_H

#include "k8s/agent/run/run_object.h"
#include "k8s/agent/run/tasks.h"

struct workflow_runner;

/* Borrows @object. */
struct workflow_runner *workflow_runner__new(struct run_object *object);
void workflow_runner__free(struct workflow_runner *w);

/* The duration of the run, as far as the results of its steps determine it so far. */
int64_t workflow_runner__duration(const struct workflow_runner *w);
/*
 * Write the names of the steps that are in progress at run time @t, or "before NEXT", to @buf.
 * Returns the run time at which they change, or INT64_MAX.
 */
int64_t workflow_runner__current_step(const struct workflow_runner *w, int64_t t, char *buf,
				      size_t size);
/*
 * Publish the results of the checks in this node's @report, and run the tasks that are
 * due. @nodes is {NODE: true} for the nodes of the run; @pods may be NULL.
 */
void workflow_runner__sync(struct workflow_runner *w, const json_t *report, const struct pods *pods,
			   const json_t *nodes);

/*
 * Returns a message, which the caller frees, if a task has timed out before its pod has started,
 * or before it could choose among its branches, and otherwise NULL. @pods may be NULL.
 */
char *workflow_runner__missed_task(struct workflow_runner *w, const struct pods *pods,
				   bool *ret_started);

/* The name of a check that must pass and no longer can, or NULL. */
const char *workflow_runner__missed_check(const struct workflow_runner *w);

/* True if a StatusCheck is in progress, or may still start. */
bool workflow_runner__has_checks_left(const struct workflow_runner *w);
/* True if a StatusCheck has been in progress at some time since the wall-clock time @real_ns. */
bool workflow_runner__had_check_since(const struct workflow_runner *w, int64_t real_ns);

/*
 * In Chaos Mesh each step picks its pods when it starts, but here all do when the Workflow does. So
 * this writes the @replacements (struct resolution) for the steps that had yet to start, and for
 * the sender of the StatusChecks.
 */
void workflow_runner__replace_pods(struct workflow_runner *w, const json_t *replacements);

/* The runner of its tasks, which @w owns. */
struct task_runner *workflow_runner__tasks(const struct workflow_runner *w);

#endif

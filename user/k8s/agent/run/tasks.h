/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tasks.h: runs the container of a Workflow's Task in a pod of the Workflow's namespace. An
 * administrator must allow this for the namespace. The pod passes admission control like any other,
 * and chaos/k8s/policy.yaml checks that the creator of the Workflow may create pods.
 */
#ifndef CHAOS_K8S_AGENT_RUN_TASKS_H
#define CHAOS_K8S_AGENT_RUN_TASKS_H

#include "k8s/agent/run/run_object.h"
#include "k8s/pods/pods.h"

/* The arguments of `kubectl create rolebinding` that let the agents create these pods. */
#define TASK_BINDING "chaos-tasks --clusterrole=chaos-agent-tasks"

struct task_runner;

/* Called when the task @step has exited. Takes ownership of @result, {exitCode, next}. */
typedef void task_result_fn(void *arg, const char *step, json_t *result);

/* Borrows @object. */
struct task_runner *task_runner__new(struct run_object *object, task_result_fn *on_result,
				     void *arg);
void task_runner__free(struct task_runner *tr);

/*
 * Before the run, check by dry runs that the pods of all tasks can be created. Returns 0 if so,
 * -EAGAIN while a check is outstanding, or -EPERM with a message that the caller frees.
 */
int task_runner__check(struct task_runner *tr, char **ret_message);
/* Forget the outcome of these checks, because the spec will be parsed again. */
void task_runner__reset(struct task_runner *tr);
/*
 * Create the pod of task @step, which may run for @left_ns more, or read its result. @nodes is
 * {NODE: true} for the nodes of the run. @pods is NULL while the pods are not known.
 */
void task_runner__sync(struct task_runner *tr, size_t step, int64_t left_ns,
		       const struct pods *pods, const json_t *nodes);
/* True if the pod of task @step has left the phase Pending, now or at an earlier call. */
bool task_runner__has_started(struct task_runner *tr, size_t step, const struct pods *pods);
/* The reason for which the API server has last rejected the pod of a task, or NULL. */
const char *task_runner__rejection(const struct task_runner *tr);
/* Why the next steps after a task could not be selected, or NULL. The run must be aborted. */
const char *task_runner__failure(const struct task_runner *tr);
/* Delete the pods of unfinished tasks once the run is over. */
void task_runner__clean_up(struct task_runner *tr);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pod_deleter.h: deletes the pods that a pod-kill fault has hit, which the child lists in its state
 * file.
 */
#ifndef CHAOS_K8S_AGENT_RUN_POD_DELETER_H
#define CHAOS_K8S_AGENT_RUN_POD_DELETER_H

#include "k8s/agent/run/run_object.h"

struct pod_deleter;

/* Borrows @object. */
struct pod_deleter *pod_deleter__new(struct run_object *object);
void pod_deleter__free(struct pod_deleter *d);

/* Call this for each new child, whose list starts empty. */
void pod_deleter__rewind(struct pod_deleter *d);
/* Delete nothing more, because a previous agent has reported the result. */
void pod_deleter__close(struct pod_deleter *d);
/* Delete nothing more. If the state file @live lists pods that are left, @why is the failure. */
void pod_deleter__abort(struct pod_deleter *d, const json_t *live, const char *why);
/*
 * Delete the next pod that the state file @live lists, if it is a local pod of @members. With
 * @last_attempt, temporary errors are no longer retried.
 */
void pod_deleter__sync(struct pod_deleter *d, const json_t *live, const json_t *members,
		       bool last_attempt);
/* True if the result for a pod that @live lists is not known yet. */
bool pod_deleter__is_pending(const struct pod_deleter *d, const json_t *live);
/* Why the first pod that is left was not deleted, or NULL. */
const char *pod_deleter__failure(const struct pod_deleter *d);

#endif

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
/* Delete the next pod that the state file @live lists, if it is a local pod of @members. */
void pod_deleter__sync(struct pod_deleter *d, const json_t *live, const json_t *members);

#endif

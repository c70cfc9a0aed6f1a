/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * quota.h: limits for the objects of one namespace, so that one tenant cannot exhaust the nodes. An
 * administrator changes a limit with an annotation on the namespace:
 *   netchaos.dev/quota: runs=20 rate=5000
 * This module does no I/O.
 */
#ifndef CHAOS_K8S_PODS_QUOTA_H
#define CHAOS_K8S_PODS_QUOTA_H

#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"
#include "spec/experiment/footprint.h"

#define QUOTA_ANNOTATION "netchaos.dev/quota"

enum quota {
	QUOTA_RUNS,    /* active at a time */
	QUOTA_DISK,    /* MiB on each node, for the records of all objects */
	QUOTA_FAULTS,  /* this and the following limits are for one object */
	QUOTA_PODS,    /* that its selectors match */
	QUOTA_PROBES,  /* `roles` and `probes` on the pods of one node; each is a process */
	QUOTA_CLIENTS, /* of its workloads */
	QUOTA_RATE,    /* operations per second of these clients */
	QUOTA_QUEUE,   /* MiB on each node, see struct memory_limits */
	QUOTA_HEAP,    /* likewise */
	QUOTA_MEMORY,  /* MiB on each node, which also apply to all runs together */
};

/* Returns the limit @q of namespace @ns. With @pods NULL it is the default. */
unsigned long quota__of(const struct pods *pods, const char *ns, enum quota q);

/* The limits of a run of namespace @ns. */
struct memory_limits quota__memory_limits(const struct pods *pods, const char *ns);

/*
 * The bytes to reserve on @node for a run of @e with @limits. @members lists its pods as in struct
 * resolution.
 */
uint64_t quota__reservation(const struct experiment *e, const json_t *members, const char *node,
			    struct memory_limits limits);

/*
 * Check @o against the quotas of its namespace. It selects @n_pods pods, which @members lists as in
 * struct resolution. Returns -EPERM with a message that names the field and the annotation.
 */
int quota__check(const struct pods *pods, const struct cluster_object *o, size_t n_pods,
		 const json_t *members, struct error *err);

#endif

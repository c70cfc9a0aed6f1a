/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * object.h: parses an object that specifies faults: an Experiment of netchaos.dev, or a
 * NetworkChaos, PodChaos, DNSChaos, HTTPChaos or Workflow of chaos-mesh.org. Anything unsupported
 * is refused with the path of its field. This module does no I/O.
 */
#ifndef CHAOS_K8S_RESOURCE_OBJECT_H
#define CHAOS_K8S_RESOURCE_OBJECT_H

#include "spec/experiment/experiment.h"

#include <jansson.h>

enum run_kind {
	RUN_EXPERIMENT,
	RUN_NETWORKCHAOS,
	RUN_PODCHAOS,
	RUN_DNSCHAOS,
	RUN_HTTPCHAOS,
	RUN_WORKFLOW,
};
#define RUN_KINDS (RUN_WORKFLOW + 1)
struct run_kind_info {
	const char *kind, *group_version, *plural;
	const char *template; /* the key of such an object in the spec of a schedule */
};
extern const struct run_kind_info run_kinds[RUN_KINDS];
/* Look up the kind and apiVersion of @obj. Returns NULL for other kinds. */
const struct run_kind_info *run_kind__of(const json_t *obj);

#define OBJECT_NOT_CREATED INT64_MAX

struct cluster_object {
	struct experiment *e;
	const struct run_kind_info *kind;
	char *ns, *name, *uid;
	int64_t created_ns; /* CLOCK_REALTIME; 0: not known; OBJECT_NOT_CREATED in a dry run */
	json_t *templates;  /* spec.templates of a Workflow; else NULL */
	size_t bytes;	    /* that object__load() has allocated for all this */
};

/*
 * Returns -EINVAL with a line "spec.selector.mode: reason" for each error, in UTF-8. The default
 * seed is derived from the UID, so it is the same for all agents.
 */
int object__load(const json_t *obj, struct cluster_object *ret, struct error *err);

void cluster_object__reset(struct cluster_object *o);

/* True if the faults of @obj also act on the traffic of a pod with its own node. */
bool object__faults_node_traffic(const json_t *obj);

/* True if a fault deletes the pods of @ep. */
bool cluster_object__deletes_pods(const struct cluster_object *o, const struct endpoint *ep);
/* True if @ep also selects pods that have no network, as that of a pod-kill of Chaos Mesh does. */
bool cluster_object__selects_any_state(const struct cluster_object *o, const struct endpoint *ep);
/* Returns -EINVAL if @spec was too large to be read in full. */
int object__check_limits(const json_t *spec, struct error *err);

#endif

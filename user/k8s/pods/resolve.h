/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * resolve.h: finds the pods that an experiment selects, in the format of the child's members.json.
 * All agents that see the same pods get the same result. This module does no I/O.
 */
#ifndef CHAOS_K8S_PODS_RESOLVE_H
#define CHAOS_K8S_PODS_RESOLVE_H

#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"
#include "spec/chaosmesh/chaosmesh.h"

/* The key in status.picked of the pod that sends the StatusChecks. */
#define RESOLVE_SENDER CHAOSMESH_CHECK_ENDPOINT "/0"

struct resolution {
	json_t *members; /* members.json without "exempt" */
	json_t *picked; /* {"ENDPOINT/SELECTOR": ["NS/NAME", ...]} of the selectors with a `pick` */
	/*
	 * During a run: the lists of @picked that have lost pods, each with other pods in their
	 * place, or null if there is none. Also those of `mode: all` whose labels have changed.
	 */
	json_t *replacements;
	size_t n_local; /* pods on @node, each counted once */
	size_t n_all;
	/* For the initial selection only: which matching pods are excluded and why, or NULL. */
	char *left_out;
};
void resolution__reset(struct resolution *r);

/*
 * Resolve the `pods:` selectors of @o, as seen from @node. @picked is status.picked during a run,
 * and NULL for the initial selection, which does the picking.
 *
 * A selector with `pick` keeps its picked pods. A new pod with the name of a picked one replaces
 * it. Initially, `pick` prefers pods that no earlier selector has selected, so that two endpoints
 * get different pods. Selectors without `pick` include pods that appear later. Those of an object
 * of Chaos Mesh are in @picked too, if they are few, and then ignore changes of labels. A pod is a
 * member while it has an address and has not terminated. During the run, a pod on @node is a member
 * as soon as it is bound to the node. A pod-kill of Chaos Mesh selects pods in any state, also with
 * hostNetwork; those without a node count as pods of the node that has made the initial selection.
 *
 * The initial selection returns -ENOENT if a selector matches no pod, with the nearest name in the
 * message. It returns -EINVAL if a selector matches only hostNetwork pods, or all pods of the
 * cluster without spec.maxEndpoints. Later these are not errors, and hostNetwork pods are not
 * members. At any time, more pods than spec.maxEndpoints is -EINVAL; a run then keeps its members.
 *
 * A pod's instance name (the key `place`) is the endpoint's name if the selector names a single
 * pod. Otherwise it is ENDPOINT/POD, or ENDPOINT/NS.POD if the endpoint's selectors name several
 * namespaces. It does not depend on which other pods exist.
 */
int resolve__pods(const struct pods *p, const struct cluster_object *o, const char *node,
		  const json_t *picked, struct resolution *ret, struct error *err);

/*
 * Returns true, with the reason in @err, if @o names a namespace or a network that it may no longer
 * select. This looks at no pod, so no limit or error of resolve__pods() can hide a withdrawal.
 */
bool resolve__is_withdrawn(const struct pods *p, const struct cluster_object *o, struct error *err);

/* {NODE: true} for each node that has a pod of @members. The caller frees it. */
json_t *resolve__nodes(const json_t *members);

/*
 * The node of the pod that sends the StatusChecks of @o, borrowed from @members. Returns "" if that
 * pod is gone, and NULL if @o has no StatusChecks.
 */
const char *resolve__check_node(const struct cluster_object *o, const json_t *members);

#endif

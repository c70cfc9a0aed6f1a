/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * resolve.h: finds the pods that an experiment selects, in the format of the child's members.json.
 * All agents that see the same pods get the same result. No I/O.
 */
#ifndef CHAOS_AGENT_RESOLVE_H
#define CHAOS_AGENT_RESOLVE_H

#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"

struct resolution {
	json_t *members; /* members.json without "exempt" */
	json_t *picked; /* {"ENDPOINT/SELECTOR": ["NS/NAME", ...]} of the selectors with a `pick` */
	size_t n_here;	/* pods on @node, each counted once */
	size_t n_all;
	/* Only at the start: which matching pods are not chosen, and why; NULL: none. */
	char *left_out;
};
void resolution__reset(struct resolution *r);

/*
 * Find the pods of the `pods:` selectors of @o, as seen from @node. @picked: the pods that were
 * picked at the start (o->picked); NULL: this is the start, so pick now.
 *
 * A selector with `pick` keeps its picked pods. If a new pod has the name of a picked one, it takes
 * its place. At the start, `pick` prefers pods that no earlier selector has chosen, so that two
 * endpoints get different pods. Selectors without `pick` include pods that appear later. A pod is a
 * member while it has an address and has not ended. After the start, a pod on @node is a member as
 * soon as it is bound to the node.
 *
 * Errors at the start: -ENOENT: a selector matches no pod; the message has the nearest name.
 * -EINVAL: a selector matches only pods in the network of their node (hostNetwork), or all pods of
 * the cluster without spec.maxEndpoints. If this happens later, it is not an error, and such pods
 * are not members. Errors at any time: -EINVAL: there are more pods than spec.maxEndpoints; a run
 * that has members keeps them.
 *
 * The `place` of a pod is the endpoint's name if only one pod can match, by name; else
 * ENDPOINT/POD, or ENDPOINT/NS.POD if the endpoint's selectors name several namespaces. It does not
 * depend on which other pods exist.
 */
int resolve__pods(const struct pods *p, const struct cluster_object *o, const char *node,
		  const json_t *picked, struct resolution *ret, struct error *err);

/* {NODE: true} for each node that has a pod of @members. The caller frees it. */
json_t *resolve__nodes(const json_t *members);

#endif

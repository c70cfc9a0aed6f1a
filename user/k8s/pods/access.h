/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * access.h: which pods an object may choose. By default it may choose only pods of its own
 * namespace. All code that selects or describes pods must use access__next(). An administrator of
 * the cluster can allow more by annotations of namespaces:
 *   netchaos.dev/allow-from: qa, ops
 *     on the namespace of the pods: objects of these namespaces may choose its pods.
 *     `*`: all objects may. `@rights`: an object may if its creator has the right to create such an
 *     object in that namespace too. chaos/k8s/policy.yaml makes the API server check this.
 *   netchaos.dev/allow-networks: 192.0.2.0/24, db.example.org
 *     on the namespace of the object: what `cidr:` and `host:` may choose. `*`: anything.
 * No I/O.
 */
#ifndef CHAOS_AGENT_ACCESS_H
#define CHAOS_AGENT_ACCESS_H

#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"

struct access {
	const struct pods *pods;
	const char *from; /* namespace of the object */
	/*
	 * the experiment, if chaos/k8s/policy.yaml checks all namespaces that it names; else NULL
	 */
	const struct experiment *e;
};

/* The first pod from *@i on that the object may choose; *@i becomes its index. NULL: no more. */
const struct pod *access__next(const struct access *a, size_t *i);

/* May @o use its selectors? -EPERM: no, by the rule in the message. -ENOENT: not known yet. */
int access__check(const struct access *a, const struct cluster_object *o, struct error *err);

/* Only networks and hosts: for runs that have begun, whose pods come from access__next(). */
int access__check_networks(const struct access *a, const struct cluster_object *o,
			   struct error *err);

/* Store what namespace @ns allows in @grants, for pods__set_grants(). True: it has changed. */
bool access__learn(json_t *grants, const json_t *ns, bool gone);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * access.h: which pods an object may select. By default these are only the pods of its own
 * namespace. All code that selects or describes pods must use access__next(). A cluster
 * administrator can allow more with annotations on namespaces:
 *   netchaos.dev/allow-from: qa, ops
 *     On the namespace of the pods: objects in these namespaces may select its pods.
 *     `*` allows all objects. `@rights` allows an object whose creator has the RBAC permission
 *     to create it in that namespace too, which chaos/k8s/policy.yaml checks at admission.
 *     So it applies only to objects that are newer than that policy and this annotation.
 *   netchaos.dev/allow-networks: 192.0.2.0/24, db.example.org
 *     On the namespace of the object: what `cidr:` and `host:` may select. `*` allows anything.
 *   netchaos.dev/allow-logs: shop, qa
 *     On the namespace of the pods: objects in these namespaces record the logs of the pods that
 *     they select. The namespace itself must be listed too, because the permission to create an
 *     object does not imply the one to read logs. `*` allows all objects.
 *   netchaos.dev/inject: enabled
 *     On the namespace of the pods, after access__require_opt_in(): without it no object may select
 *     them. chaos-mesh.org/inject means the same.
 * This module does no I/O.
 */
#ifndef CHAOS_K8S_PODS_ACCESS_H
#define CHAOS_K8S_PODS_ACCESS_H

#include "k8s/resource/object.h"
#include "k8s/pods/pods.h"

/* The state of one selection. It starts zeroed. */
struct access_scan {
	json_t *allowed;	/* {NAMESPACE: bool}, as far as it was asked */
	size_t *next;		/* for each index of the cache, the result of access__next() */
	struct match_cost cost; /* of the selector that is being matched */
	uint64_t work;		/* so far, in the unit of struct match_cost */
};

void access_scan__reset(struct access_scan *s);

struct access {
	const struct pods *pods;
	const char *from; /* namespace of the object */
	/*
	 * The experiment, if chaos/k8s/policy.yaml checks all namespaces that it names; else NULL.
	 */
	const struct experiment *e;
	int64_t created_ns; /* of the object; see struct cluster_object */
	struct access_scan *scan;
};

/*
 * Adds @work to that of the selection. Returns false once that is over the limit, which is about a
 * second. It is counted and not timed, so that all nodes agree, however busy they are.
 */
bool access__charge(const struct access *a, uint64_t work);

/*
 * The first pod at index *@i or later that the object may select, or NULL. Updates *@i. Each pod is
 * charged, and there are none beyond the limit, so that all loops over pods end.
 */
const struct pod *access__next(const struct access *a, size_t *i);

/* The namespaces whose logs the object may record, as the keys of a new object. */
json_t *access__log_namespaces(const struct access *a);

/*
 * Check the selectors of @o. Returns -EPERM with the rule that forbids one, or -ENOENT if the
 * namespaces have not been listed yet.
 */
int access__check(const struct access *a, const struct cluster_object *o, struct error *err);

/* Check only networks and hosts, for a run in progress, whose pods come from access__next(). */
int access__check_networks(const struct access *a, const struct cluster_object *o,
			   struct error *err);
/* Check networks, hosts and the namespaces that its selectors name, but not its probes. */
int access__check_selectors(const struct access *a, const struct cluster_object *o,
			    struct error *err);

/*
 * The agents do some things with their own permissions: Tasks, and probes with `exec` or `state`.
 * This is the set of admission policies that check whether the creator of @e may do them too, or 0.
 */
unsigned int access__policies(const struct experiment *e);
/*
 * Check that the policies of @set have been in force since before @created_ns. Returns -EPERM if
 * not, or -ENOENT if that is not known yet. @grants may be NULL. A spec can change unchecked while
 * a policy is absent, so call this before each use of the permission.
 */
int access__check_policies(const json_t *grants, unsigned int set, int64_t created_ns,
			   struct error *err);
/* The same for @o, which must also stay within what these policies check. */
int access__check_delegated(const json_t *grants, const struct cluster_object *o,
			    struct error *err);

/* Store the annotations of @ns in @grants, for pods__set_grants(). Returns true if they changed. */
bool access__update_grants(json_t *grants, const json_t *ns, bool deleted);

/* Allow only the pods of namespaces that have opted in. */
void access__require_opt_in(json_t *grants);

/* The resources of the admission policies and of their bindings. */
enum { ACCESS_ADMISSION_KINDS = 2 };
extern const char *const access_admission_kinds[ACCESS_ADMISSION_KINDS];

/* True if the namespace @ns has an annotation that relies on the admission policy. */
bool access__needs_admission(const json_t *ns);

/*
 * Record an object of access_admission_kinds[@kind] in @grants. @obj is NULL when their list has
 * ended or failed. Returns true if @grants changed.
 */
bool access__update_admission(json_t *grants, size_t kind, const json_t *obj, bool deleted);

#endif

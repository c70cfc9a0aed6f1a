/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pods.h: a compact cache of a cluster's pods and nodes. Instead of the JSON, it keeps only what
 * selectors use and what identifies a pod. Labels, namespaces and node names that pods share are
 * stored once. This module does no I/O.
 */
#ifndef CHAOS_K8S_PODS_PODS_H
#define CHAOS_K8S_PODS_PODS_H

#include "spec/selector/selector.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

struct pods;

struct pods *pods__new(void);
void pods__free(struct pods *p);

/*
 * Add or replace a pod by name. Returns 1 if the cache has changed, 0 if not, or -EINVAL. Of the pods
 * of a namespace that have more than 4 KiB of labels, only 32 are kept; a further one is -E2BIG.
 * A pod with too many labels or annotations removes its previous version; the result is then 1.
 */
int pods__put(struct pods *p, const json_t *json);
/* Remove a pod, unless a new one has taken its name. Returns 1, 0 or -EINVAL as above. */
int pods__remove(struct pods *p, const json_t *json);
/* The same for objects of kind Node, whose labels are kept. */
int pods__put_node(struct pods *p, const json_t *json);
int pods__remove_node(struct pods *p, const json_t *json);

/* The permissions that administrators have granted (access.h). Borrowed; NULL until listed. */
void pods__set_grants(struct pods *p, const json_t *grants);
const json_t *pods__grants(const struct pods *p);

size_t pods__count(const struct pods *p);

/* --- single pods; pointers are valid until the cache changes ---------------------------------- */

struct pod;

/* Iterate in no particular order. Returns NULL after the last pod. */
const struct pod *pods__at(const struct pods *p, size_t i);
/* Returns NULL if there is none. */
const struct pod *pods__by_name(const struct pods *p, const char *ns, const char *name);

/* In the order of pod_phase_names. */
enum pod_phase {
	POD_PENDING,
	POD_RUNNING,
	POD_SUCCEEDED,
	POD_FAILED,
	POD_UNKNOWN,
};

struct pod_info {
	const char *ns, *name, *uid;
	const char *node; /* "" until it is scheduled */
	enum pod_phase phase;
	bool host_network;
	bool deleting; /* it is terminating, but may still send packets */
	size_t n_ips;
	int64_t created_ns; /* CLOCK_REALTIME; 0: not known */
};
struct pod_info pod__info(const struct pods *p, const struct pod *pod);
/* Write address @i into @buf, and return it. */
const char *pod__ip(const struct pod *pod, size_t i, char buf[46]);
/* The name of container @i among those that have run, or NULL. @id gets 16 digits of its ID. */
const char *pod__container(const struct pods *p, const struct pod *pod, size_t i, char id[17]);
/* True if the pod has an address and has not terminated. */
bool pod__is_alive(const struct pod *pod);

/* True if @t (of kind SELECTOR_PODS) selects the pod. Excludes and `pick` are not considered. */
bool pod__matches(const struct pods *p, const struct pod *pod, const struct selector_query *t);

/* The work of pod__matches() for a query and its exclusions, in comparisons of short strings. */
struct match_cost {
	const char *ns;	      /* pods of other namespaces cost nothing; NULL: none is exempt */
	uint64_t fixed;	      /* for any pod */
	uint64_t lookups;     /* searches through the hashes or IDs of a pod */
	uint64_t expressions; /* searches through the text of its labels */
};
struct match_cost match_cost__of(const struct selector_query *t);
uint64_t match_cost__for(const struct match_cost *c, const struct pods *p, const struct pod *pod);
/* Label @i of a pod as "key=value", or NULL after the last. */
const char *pod__label(const struct pods *p, const struct pod *pod, size_t i);

#endif

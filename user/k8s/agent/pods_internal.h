/* SPDX-License-Identifier: GPL-2.0-only */
/* pods_internal.h: how pods and nodes are stored in memory, for pods*.c. */
#ifndef CHAOS_AGENT_PODS_INTERNAL_H
#define CHAOS_AGENT_PODS_INTERNAL_H

#include "k8s/agent/pods.h"
#include "k8s/agent/texts.h"

#include <string.h>

struct pod_ip {
	uint8_t family, addr[16]; /* an IPv4 address is padded with zeroes */
};

/* Its name, as a number in texts, and the first 16 of the 64 hexadecimal digits of its id. */
struct pod_container {
	uint32_t name;
	uint8_t id[8];
};

/*
 * These follow the struct in memory, in this order: 64-bit hashes of the annotations as
 * "key=value", which are only tested for presence; sorted numbers of the labels; containers;
 * addresses; name and UID, each with a NUL. All padding is zero, so two equal pods have equal
 * bytes.
 */
struct pod {
	uint32_t size; /* with all data after the struct */
	uint32_t ns, node;
	uint16_t n_labels, n_annotations, name_len;
	uint8_t n_ips, phase;
	bool host_network, deleting;
	uint8_t n_containers, zero;
	uint64_t annotations[];
};
_Static_assert(sizeof(struct pod) == 24, "what is behind it begins at 8 bytes");

struct node {
	uint32_t name;
	uint32_t n_labels;
	uint32_t labels[]; /* sorted */
};

struct pods {
	struct pod **v;
	size_t n;
	struct hash_index by_uid, by_name;
	struct node **nodes; /* by the number of their name; NULL: not known */
	size_t n_nodes;
	struct texts namespaces, nodes_named, labels;
	const json_t *grants;
};

static inline const uint32_t *pod__labels(const struct pod *pod)
{
	return (const uint32_t *)(pod->annotations + pod->n_annotations);
}

static inline const struct pod_container *pod__containers(const struct pod *pod)
{
	return (const struct pod_container *)(pod__labels(pod) + pod->n_labels);
}

static inline const struct pod_ip *pod__ips(const struct pod *pod)
{
	return (const struct pod_ip *)(pod__containers(pod) + pod->n_containers);
}

static inline const char *pod__name(const struct pod *pod)
{
	return (const char *)(pod__ips(pod) + pod->n_ips);
}

static inline const char *pod__uid(const struct pod *pod)
{
	return pod__name(pod) + pod->name_len + 1;
}

static inline size_t node__size(size_t n_labels)
{
	return sizeof(struct node) + n_labels * sizeof(uint32_t);
}

bool pod_ip__parse(const char *s, struct pod_ip *ret);

/* Read the server's JSON into a new pod or node. 0 or -EINVAL. */
int pod__read(struct pods *p, const json_t *json, struct pod **ret);
int node__read(struct pods *p, const json_t *json, struct node **ret);

/* NULL: there is none. */
const struct node *pods__find_node(const struct pods *p, uint32_t name);

#endif

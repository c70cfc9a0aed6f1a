// SPDX-License-Identifier: GPL-2.0-only
/* pods.c: parses pods and nodes into a compact cache, and matches selectors against them. */
#include "k8s/pods/pods.h"

#include "k8s/client/json.h"
#include "k8s/pods/label_pool.h"
#include "k8s/resource/timestamp.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/compare.h"
#include "lib/algo/hash.h"

#include <arpa/inet.h>
#include <string.h>

/* --- the layout in memory --------------------------------------------------------------------- */

struct pod_ip {
	uint8_t family, addr[16]; /* an IPv4 address is padded with zeroes */
};

/* The pool ID of a container's name, and the first 16 of the 64 hex digits of its runtime ID. */
struct pod_container {
	uint32_t name;
	uint8_t id[8];
};

/*
 * The struct is followed in memory by, in this order: 64-bit hashes of the annotations as
 * "key=value", which are only tested for presence; the sorted pool IDs of the labels; containers;
 * addresses; name and UID, each with a NUL. All padding is zero, so equal pods have equal bytes.
 */
struct pod {
	uint32_t size; /* including the data after the struct */
	uint32_t ns, node;
	uint16_t n_labels, n_annotations, name_len;
	uint8_t n_ips, phase;
	bool host_network, deleting;
	uint8_t n_containers;
	bool large; /* see LARGE_BYTES */
	int64_t created_ns;
	uint64_t annotations[];
};
static_assert(sizeof(struct pod) == 32, "the data after it must be 8-byte aligned");

struct cluster_node {
	uint32_t name;
	uint32_t n_labels;
	uint32_t labels[]; /* sorted */
};

struct pods {
	struct pod **v;
	size_t n;
	struct hash_index by_uid, by_name;
	struct cluster_node **nodes; /* indexed by the pool ID of the name; NULL if unknown */
	size_t n_nodes;
	struct label_pool namespaces, node_names, labels;
	const json_t *grants;
};

static const uint32_t *pod__labels(const struct pod *pod)
{
	return (const uint32_t *)(pod->annotations + pod->n_annotations);
}

static const struct pod_container *pod__containers(const struct pod *pod)
{
	return (const struct pod_container *)(pod__labels(pod) + pod->n_labels);
}

static const struct pod_ip *pod__ips(const struct pod *pod)
{
	return (const struct pod_ip *)(pod__containers(pod) + pod->n_containers);
}

static const char *pod__name(const struct pod *pod)
{
	return (const char *)(pod__ips(pod) + pod->n_ips);
}

static const char *pod__uid(const struct pod *pod)
{
	return pod__name(pod) + pod->name_len + 1;
}

static size_t node__size(size_t n_labels)
{
	return sizeof(struct cluster_node) + n_labels * sizeof(uint32_t);
}

static const struct cluster_node *pods__find_node(const struct pods *p, uint32_t name)
{
	return name < p->n_nodes ? p->nodes[name] : NULL;
}

/* --- parsing JSON ----------------------------------------------------------------------------- */

/* Higher than the limits of Kubernetes: names of 253 bytes, UIDs of 36, 256 KiB of annotations. */
enum {
	NAME_MAX_LEN = 512,
	UID_MAX_LEN = 128,
	IPS_MAX = 16,
	PAIRS_MAX = 16384,
	/* A pod can have 400 KiB of labels, so only a few of each namespace may have this many. */
	LARGE_BYTES = 4096,
	LARGE_PODS_MAX = 32,
	CONTAINERS_MAX = 64, /* further ones are ignored */
};

/* Member @key of @parent, or NULL if it is missing or null. A wrong type also sets *@bad. */
static const json_t *get(const json_t *parent, const char *key, json_type type, bool *bad)
{
	const json_t *v = json_object_get(parent, key);

	if (!v || json_is_null(v))
		return NULL;
	if (json_typeof(v) == type)
		return v;
	*bad = true;
	return NULL;
}

static const char *get_string(const json_t *parent, const char *key, size_t max, bool *bad)
{
	const char *s = json_string_value(get(parent, key, JSON_STRING, bad));

	*bad |= s && strlen(s) > max;
	return s;
}

static bool is_true(const json_t *parent, const char *key, bool *bad)
{
	const json_t *v = json_object_get(parent, key);

	*bad |= v && !json_is_boolean(v) && !json_is_null(v);
	return json_is_true(v);
}

/* The fields of a pod, before its size is known. */
struct pod_fields {
	const json_t *labels, *annotations;
	const char *ns, *name, *uid, *node;
	struct pod_ip ips[IPS_MAX];
	size_t n_ips;
	const char *containers[CONTAINERS_MAX]; /* names */
	uint8_t ids[CONTAINERS_MAX][8];
	size_t n_containers;
	uint8_t phase;
	bool host_network, deleting;
	int64_t created_ns;
};

static bool pod_ip__parse(const char *s, struct pod_ip *ret)
{
	struct pod_ip ip = {.family = strchr(s, ':') ? AF_INET6 : AF_INET};

	if (inet_pton(ip.family, s, ip.addr) != 1)
		return false;
	*ret = ip;
	return true;
}

static void read_ips(const json_t *status, struct pod_fields *ret, bool *bad)
{
	const json_t *list = get(status, "podIPs", JSON_ARRAY, bad), *item;
	const char *primary = get_string(status, "podIP", 64, bad);
	size_t i;

	*bad |= list && json_array_size(list) > IPS_MAX;
	json_array_foreach(list, i, item) {
		const char *ip = get_string(item, "ip", 64, bad);

		if (!*bad && ip && *ip)
			*bad |= !pod_ip__parse(ip, &ret->ips[ret->n_ips++]);
	}
	if (!*bad && !ret->n_ips && primary && *primary)
		*bad |= !pod_ip__parse(primary, &ret->ips[ret->n_ips++]);
}

/* Parse "containerd://0123456789abcdef...". Returns false if the container has no ID yet. */
static bool read_id(const char *text, uint8_t id[8])
{
	const char *s = text ? strstr(text, "://") : NULL;

	if (!s || strspn(s + 3, "0123456789abcdef") < 16)
		return false;
	for (size_t i = 0; i < 8; i++)
		sscanf(s + 3 + 2 * i, "%2hhx", &id[i]);
	return true;
}

/* @key names the list. Since Kubernetes 1.29, sidecars may be among the initContainers. */
static void read_containers(const json_t *status, const char *key, struct pod_fields *ret,
			    bool *bad)
{
	const json_t *list = get(status, key, JSON_ARRAY, bad), *item;
	size_t i;

	json_array_foreach(list, i, item) {
		const char *name = get_string(item, "name", NAME_MAX_LEN, bad),
			   *id = get_string(item, "containerID", NAME_MAX_LEN, bad);

		if (ret->n_containers < CONTAINERS_MAX && name &&
		    read_id(id, ret->ids[ret->n_containers]))
			ret->containers[ret->n_containers++] = name;
	}
}

static void read_phase(const json_t *status, struct pod_fields *ret, bool *bad)
{
	const char *phase = get_string(status, "phase", 32, bad);

	ret->phase = phase && *phase ? POD_UNKNOWN : POD_PENDING;
	for (size_t i = 0; phase && i < ARRAY_SIZE(pod_phase_names); i++)
		if (!strcmp(phase, pod_phase_names[i]))
			ret->phase = (uint8_t)i;
}

/* An object whose values are all strings, or NULL. */
static const json_t *get_pairs(const json_t *meta, const char *key, bool *bad)
{
	json_t *pairs = json_object_get(meta, key), *value;
	const char *k;

	if (!get(meta, key, JSON_OBJECT, bad))
		return NULL;
	*bad |= json_object_size(pairs) > PAIRS_MAX;
	json_object_foreach(pairs, k, value)
		*bad |= !*k || !json_is_string(value);
	return pairs;
}

static int read_fields(const json_t *json, struct pod_fields *ret)
{
	bool bad = !json_is_object(json);
	const json_t *meta = get(json, "metadata", JSON_OBJECT, &bad);
	const json_t *spec = get(json, "spec", JSON_OBJECT, &bad);
	const json_t *status = get(json, "status", JSON_OBJECT, &bad);

	*ret = (struct pod_fields){
		.labels = get_pairs(meta, "labels", &bad),
		.annotations = get_pairs(meta, "annotations", &bad),
		.ns = get_string(meta, "namespace", NAME_MAX_LEN, &bad),
		.name = get_string(meta, "name", NAME_MAX_LEN, &bad),
		.uid = get_string(meta, "uid", UID_MAX_LEN, &bad),
		.node = get_string(spec, "nodeName", NAME_MAX_LEN, &bad),
		.host_network = is_true(spec, "hostNetwork", &bad),
		.deleting = get_string(meta, "deletionTimestamp", 64, &bad) != NULL,
		.created_ns = timestamp__get(meta, "creationTimestamp"),
	};
	read_ips(status, ret, &bad);
	read_containers(status, "containerStatuses", ret, &bad);
	read_containers(status, "initContainerStatuses", ret, &bad);
	read_phase(status, ret, &bad);
	if (bad || !ret->ns || !*ret->ns || !ret->name || !*ret->name || !ret->uid || !*ret->uid)
		return -EINVAL;
	return 0;
}

ORDER_VALUES(by_number, uint32_t);

ORDER_VALUES(by_hash, uint64_t);

/* Write the sorted pool IDs of the labels in @pairs (which may be NULL) to @ret. */
static void intern_labels(struct label_pool *t, const json_t *pairs, uint32_t *ret)
{
	const char *key;
	json_t *value;
	size_t n = 0;

	json_object_foreach((json_t *)pairs, key, value) {
		_cleanup_free_ char *s = xasprintf("%s=%s", key, json_string_value(value));

		ret[n++] = label_pool__acquire(t, s);
	}
	qsort(ret, n, sizeof(*ret), by_number);
}

static void hash_annotations(const json_t *pairs, uint64_t *ret)
{
	const char *key;
	json_t *value;
	size_t n = 0;

	json_object_foreach((json_t *)pairs, key, value) {
		_cleanup_free_ char *s = xasprintf("%s=%s", key, json_string_value(value));

		ret[n++] = hash__string(s);
	}
	qsort(ret, n, sizeof(*ret), by_hash);
}

static size_t count(const json_t *pairs)
{
	return pairs ? json_object_size(pairs) : 0;
}

static bool is_large(const struct pod_fields *x)
{
	size_t bytes = count(x->annotations) * sizeof(uint64_t);
	const char *key;
	json_t *value;

	json_object_foreach((json_t *)x->labels, key, value)
		bytes += 32 + strlen(key) + json_string_length(value);
	return bytes > LARGE_BYTES;
}

static struct pod *new_pod(const struct pod_fields *x)
{
	const size_t name = strlen(x->name) + 1, uid = strlen(x->uid) + 1;
	const size_t size = sizeof(struct pod) + count(x->annotations) * sizeof(uint64_t) +
			    count(x->labels) * sizeof(uint32_t) +
			    x->n_containers * sizeof(struct pod_container) +
			    x->n_ips * sizeof(*x->ips) + name + uid;
	struct pod *pod = xcalloc(1, size);

	pod->size = (uint32_t)size;
	pod->n_labels = (uint16_t)count(x->labels);
	pod->n_annotations = (uint16_t)count(x->annotations);
	pod->name_len = (uint16_t)(name - 1);
	pod->n_ips = (uint8_t)x->n_ips;
	pod->n_containers = (uint8_t)x->n_containers;
	pod->phase = x->phase;
	pod->host_network = x->host_network;
	pod->deleting = x->deleting;
	pod->created_ns = x->created_ns;
	pod->large = is_large(x);
	memcpy((void *)pod__ips(pod), x->ips, x->n_ips * sizeof(*x->ips));
	memcpy((void *)pod__name(pod), x->name, name);
	memcpy((void *)pod__uid(pod), x->uid, uid);
	return pod;
}

static int pod__read(struct pods *p, const json_t *json, struct pod **ret)
{
	struct pod_container *containers;
	struct pod *pod;
	struct pod_fields x;

	if (read_fields(json, &x))
		return -EINVAL;
	pod = new_pod(&x);
	pod->ns = label_pool__acquire(&p->namespaces, x.ns);
	pod->node =
		x.node && *x.node ? label_pool__acquire(&p->node_names, x.node) : LABEL_POOL_NONE;
	hash_annotations(x.annotations, pod->annotations);
	intern_labels(&p->labels, x.labels, (uint32_t *)pod__labels(pod));
	containers = (struct pod_container *)pod__containers(pod);
	for (size_t i = 0; i < x.n_containers; i++) {
		containers[i].name = label_pool__acquire(&p->labels, x.containers[i]);
		memcpy(containers[i].id, x.ids[i], sizeof(x.ids[i]));
	}
	*ret = pod;
	return 0;
}

static int node__read(struct pods *p, const json_t *json, struct cluster_node **ret)
{
	bool bad = !json_is_object(json);
	const json_t *meta = get(json, "metadata", JSON_OBJECT, &bad);
	const json_t *labels = get_pairs(meta, "labels", &bad);
	const char *name = get_string(meta, "name", NAME_MAX_LEN, &bad);
	struct cluster_node *node;

	if (bad || !name || !*name)
		return -EINVAL;
	node = xcalloc(1, node__size(count(labels)));
	node->n_labels = (uint32_t)count(labels);
	node->name = label_pool__acquire(&p->node_names, name);
	intern_labels(&p->labels, labels, node->labels);
	*ret = node;
	return 0;
}

/* --- the cache -------------------------------------------------------------------------------- */

#define NONE HASH_NONE

struct pods *pods__new(void)
{
	return xcalloc(1, sizeof(struct pods));
}

static void drop_pod(struct pods *p, struct pod *pod)
{
	const uint32_t *labels = pod__labels(pod);

	label_pool__release(&p->namespaces, pod->ns);
	label_pool__release(&p->node_names, pod->node);
	for (size_t i = 0; i < pod->n_labels; i++)
		label_pool__release(&p->labels, labels[i]);
	for (size_t i = 0; i < pod->n_containers; i++)
		label_pool__release(&p->labels, pod__containers(pod)[i].name);
	free(pod);
}

static void drop_node(struct pods *p, struct cluster_node *node)
{
	label_pool__release(&p->node_names, node->name);
	for (size_t i = 0; i < node->n_labels; i++)
		label_pool__release(&p->labels, node->labels[i]);
	free(node);
}

void pods__free(struct pods *p)
{
	if (!p)
		return;
	for (size_t i = 0; i < p->n; i++)
		free(p->v[i]);
	for (size_t i = 0; i < p->n_nodes; i++)
		free(p->nodes[i]);
	free(p->v);
	free(p->nodes);
	hash_index__reset(&p->by_uid);
	hash_index__reset(&p->by_name);
	label_pool__reset(&p->namespaces);
	label_pool__reset(&p->node_names);
	label_pool__reset(&p->labels);
	free(p);
}

void pods__set_grants(struct pods *p, const json_t *grants)
{
	p->grants = grants;
}

const json_t *pods__grants(const struct pods *p)
{
	return p->grants;
}

size_t pods__count(const struct pods *p)
{
	return p->n;
}

static uint64_t hash_name(uint32_t ns, const char *name)
{
	return hash__update(hash__seeded(name), &ns, sizeof(ns));
}

static size_t find_uid(const struct pods *p, const char *uid)
{
	uint32_t i;

	for (size_t at = 0; (i = hash_index__find(&p->by_uid, hash__string(uid), &at)) != NONE;)
		if (!strcmp(pod__uid(p->v[i]), uid))
			break;
	return i;
}

static size_t find_name(const struct pods *p, uint32_t ns, const char *name)
{
	uint32_t i;

	for (size_t at = 0; (i = hash_index__find(&p->by_name, hash_name(ns, name), &at)) != NONE;)
		if (p->v[i]->ns == ns && !strcmp(pod__name(p->v[i]), name))
			break;
	return i;
}

static uint64_t uid_of(const struct pod *pod)
{
	return hash__string(pod__uid(pod));
}

static uint64_t name_of(const struct pod *pod)
{
	return hash_name(pod->ns, pod__name(pod));
}

static void remove_at(struct pods *p, size_t i)
{
	uint32_t at = (uint32_t)i, last = (uint32_t)p->n - 1;
	struct pod *pod = p->v[i];

	hash_index__remove(&p->by_uid, uid_of(pod), at);
	hash_index__remove(&p->by_name, name_of(pod), at);
	if (at != last) {
		hash_index__move(&p->by_uid, uid_of(p->v[last]), last, at);
		hash_index__move(&p->by_name, name_of(p->v[last]), last, at);
		p->v[i] = p->v[last];
	}
	p->n--;
	drop_pod(p, pod);
}

static void insert(struct pods *p, struct pod *pod)
{
	uint32_t at = (uint32_t)p->n;

	*ARRAY_ADD(p->v, p->n) = pod;
	hash_index__add(&p->by_uid, uid_of(pod), at);
	hash_index__add(&p->by_name, name_of(pod), at);
}

/* The number of large pods in the namespace of @pod, other than the one at index @old. */
static size_t count_large(const struct pods *p, const struct pod *pod, size_t old)
{
	size_t n = 0;

	for (size_t i = 0; i < p->n; i++)
		n += i != old && p->v[i]->large && p->v[i]->ns == pod->ns;
	return n;
}

int pods__put(struct pods *p, const json_t *json)
{
	struct pod *pod = NULL;
	size_t by_name, by_uid;
	int r = pod__read(p, json, &pod);

	/* The previous version is out of date: its labels may no longer be those of the pod. */
	if (r &&
	    (kube__meta_is_dropped(json, "labels") || kube__meta_is_dropped(json, "annotations")))
		return pods__remove(p, json) > 0 ? 1 : r;
	if (r)
		return r;
	by_name = find_name(p, pod->ns, pod__name(pod));
	by_uid = find_uid(p, pod__uid(pod));
	if (by_name != NONE && p->v[by_name]->size == pod->size &&
	    !memcmp(p->v[by_name], pod, pod->size)) {
		drop_pod(p, pod);
		return 0;
	}
	if (pod->large && count_large(p, pod, by_name) >= LARGE_PODS_MAX) {
		drop_pod(p, pod);
		/* Its previous version is out of date. */
		if (by_name != NONE)
			remove_at(p, by_name);
		return by_name != NONE ? 1 : -E2BIG;
	}
	insert(p, pod);
	/* Remove the higher index first, because the last pod is moved into the gap. */
	if (by_uid != NONE && by_uid != by_name && (by_name == NONE || by_uid > by_name)) {
		remove_at(p, by_uid);
		by_uid = NONE;
	}
	if (by_name != NONE)
		remove_at(p, by_name);
	if (by_uid != NONE && by_uid != by_name)
		remove_at(p, by_uid);
	return 1;
}

int pods__remove(struct pods *p, const json_t *json)
{
	const char *uid = kube__meta(json, "uid"), *ns = kube__meta(json, "namespace"),
		   *name = kube__meta(json, "name");
	size_t i;

	if (!uid && (!ns || !name))
		return -EINVAL;
	i = uid ? find_uid(p, uid) : find_name(p, label_pool__find(&p->namespaces, ns), name);
	if (i == NONE)
		return 0;
	remove_at(p, i);
	return 1;
}

int pods__put_node(struct pods *p, const json_t *json)
{
	struct cluster_node *node = NULL, *old;
	int r = node__read(p, json, &node);
	bool same;

	if (r)
		return r;
	while (p->n_nodes <= node->name)
		ARRAY_ADD(p->nodes, p->n_nodes);
	old = p->nodes[node->name];
	same = old && old->n_labels == node->n_labels &&
	       !memcmp(old, node, node__size(node->n_labels));
	p->nodes[node->name] = node;
	if (old)
		drop_node(p, old);
	return !same;
}

int pods__remove_node(struct pods *p, const json_t *json)
{
	const char *name = kube__meta(json, "name");
	uint32_t id = name ? label_pool__find(&p->node_names, name) : LABEL_POOL_NONE;

	if (!name)
		return -EINVAL;
	if (!pods__find_node(p, id))
		return 0;
	drop_node(p, TAKE_PTR(p->nodes[id]));
	return 1;
}

const struct pod *pods__at(const struct pods *p, size_t i)
{
	return i < p->n ? p->v[i] : NULL;
}

const struct pod *pods__by_name(const struct pods *p, const char *ns, const char *name)
{
	size_t i = find_name(p, label_pool__find(&p->namespaces, ns), name);

	return i == NONE ? NULL : p->v[i];
}

/* --- pod attributes and selector matching ----------------------------------------------------- */

struct pod_info pod__info(const struct pods *p, const struct pod *pod)
{
	return (struct pod_info){
		.ns = label_pool__get(&p->namespaces, pod->ns),
		.name = pod__name(pod),
		.uid = pod__uid(pod),
		.node = label_pool__get(&p->node_names, pod->node),
		.phase = (enum pod_phase)pod->phase,
		.host_network = pod->host_network,
		.deleting = pod->deleting,
		.created_ns = pod->created_ns,
		.n_ips = pod->n_ips,
	};
}

const char *pod__ip(const struct pod *pod, size_t i, char buf[46])
{
	const struct pod_ip *ip = &pod__ips(pod)[i];

	return inet_ntop(ip->family, ip->addr, buf, INET6_ADDRSTRLEN);
}

const char *pod__container(const struct pods *p, const struct pod *pod, size_t i, char id[17])
{
	const struct pod_container *c = &pod__containers(pod)[i];

	if (i >= pod->n_containers)
		return NULL;
	for (size_t k = 0; k < sizeof(c->id); k++)
		snprintf(id + 2 * k, 3, "%02x", c->id[k]);
	return label_pool__get(&p->labels, c->name);
}

bool pod__is_alive(const struct pod *pod)
{
	return pod->n_ips && pod->phase != POD_SUCCEEDED && pod->phase != POD_FAILED;
}

const char *pod__label(const struct pods *p, const struct pod *pod, size_t i)
{
	return i < pod->n_labels ? label_pool__get(&p->labels, pod__labels(pod)[i]) : NULL;
}

static bool is_one_of(const char *s, char *const *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(v[i], s))
			return true;
	return false;
}

static bool has_labels(const struct pods *p, const uint32_t *labels, size_t n_labels,
		       char *const *wanted, size_t n_wanted)
{
	for (size_t i = 0; i < n_wanted; i++) {
		uint32_t id = label_pool__find(&p->labels, wanted[i]);
		bool has = false;

		for (size_t k = 0; id != LABEL_POOL_NONE && k < n_labels && !has; k++)
			has = labels[k] == id;
		if (!has)
			return false;
	}
	return true;
}

/* Evaluate @x on the label with its key. A pod has at most one such label. */
static bool matches_requirement(const struct pods *p, const struct pod *pod,
				const struct label_requirement *x)
{
	size_t len = strlen(x->key);
	const char *label;

	for (size_t i = 0; (label = pod__label(p, pod, i)) != NULL; i++)
		if (!strncmp(label, x->key, len) && label[len] == '=')
			return label_requirement__matches(x, &label, 1);
	return label_requirement__matches(x, NULL, 0);
}

static bool has_annotations(const struct pod *pod, const struct selector_query *t)
{
	for (size_t i = 0; i < t->n_annotations; i++) {
		uint64_t hash = hash__string(t->annotations[i]);
		bool has = false;

		for (size_t k = 0; k < pod->n_annotations && !has; k++)
			has = pod->annotations[k] == hash;
		if (!has)
			return false;
	}
	return true;
}

/* True on a named node or on a node with the labels, because Chaos Mesh uses the union. */
static bool matches_node(const struct pods *p, const struct pod *pod,
			 const struct selector_query *t)
{
	const struct cluster_node *node;

	if (!t->n_nodes && !t->n_node_labels)
		return true;
	if (pod->node == LABEL_POOL_NONE)
		return false;
	if (is_one_of(label_pool__get(&p->node_names, pod->node), t->nodes, t->n_nodes))
		return true;
	node = t->n_node_labels ? pods__find_node(p, pod->node) : NULL;
	return node &&
	       has_labels(p, node->labels, node->n_labels, t->node_labels, t->n_node_labels);
}

static bool has_ip(const struct pod *pod, const char *text)
{
	struct pod_ip ip;

	if (!pod_ip__parse(text, &ip))
		return false;
	for (size_t i = 0; i < pod->n_ips; i++)
		if (!memcmp(&pod__ips(pod)[i], &ip, sizeof(ip)))
			return true;
	return false;
}

static bool has_field(const struct pods *p, const struct pod *pod, const char *field)
{
	const char *value = strchr(field, '=') + 1;
	const char *const values[ARRAY_SIZE(pod_field_names)] = {
		[FIELD_NAME] = pod__name(pod),
		[FIELD_NAMESPACE] = label_pool__get(&p->namespaces, pod->ns),
		[FIELD_NODE] = label_pool__get(&p->node_names, pod->node),
		[FIELD_PHASE] = pod_phase_names[pod->phase],
	};

	for (size_t i = 0; i < FIELD_IP; i++)
		if (!strncmp(field, pod_field_names[i], (size_t)(value - 1 - field)))
			return !strcmp(value, values[i]);
	return has_ip(pod, value);
}

static bool is_listed(const struct pods *p, const struct pod *pod, const struct selector_query *t)
{
	const char *ns = label_pool__get(&p->namespaces, pod->ns);
	size_t len = strlen(ns);

	for (size_t i = 0; i < t->n_pods; i++)
		if (!strncmp(t->pods[i], ns, len) && t->pods[i][len] == '/' &&
		    !strcmp(t->pods[i] + len + 1, pod__name(pod)))
			return true;
	return !t->n_pods;
}

bool pod__matches(const struct pods *p, const struct pod *pod, const struct selector_query *t)
{
	const char *ns = label_pool__get(&p->namespaces, pod->ns);

	if (t->pod_namespace && strcmp(t->pod_namespace, ns) != 0)
		return false;
	if (t->n_namespaces && !is_one_of(ns, t->namespaces, t->n_namespaces))
		return false;
	if (t->name && strcmp(t->name, pod__name(pod)) != 0)
		return false;
	if (t->node && strcmp(t->node, label_pool__get(&p->node_names, pod->node)) != 0)
		return false;
	if (t->n_phases && !is_one_of(pod_phase_names[pod->phase], t->phases, t->n_phases))
		return false;
	if (!is_listed(p, pod, t) || !matches_node(p, pod, t) || !has_annotations(pod, t) ||
	    !has_labels(p, pod__labels(pod), pod->n_labels, t->labels, t->n_labels))
		return false;
	for (size_t i = 0; i < t->n_expressions; i++)
		if (!matches_requirement(p, pod, &t->expressions[i]))
			return false;
	for (size_t i = 0; i < t->n_fields; i++)
		if (!has_field(p, pod, t->fields[i]))
			return false;
	return true;
}

static uint64_t strings_cost(char *const *v, size_t n)
{
	uint64_t sum = n;

	for (size_t i = 0; i < n; i++)
		sum += strlen(v[i]) / 8;
	return sum;
}

struct match_cost match_cost__of(const struct selector_query *t)
{
	struct match_cost c = {
		.ns = t->pod_namespace
			      ?: t->n_namespaces == 1 ? t->namespaces[0]
						      : NULL,
		.fixed = 4 + t->n_phases + 8 * t->n_fields +
			 strings_cost(t->namespaces, t->n_namespaces) +
			 strings_cost(t->pods, t->n_pods) + strings_cost(t->nodes, t->n_nodes) +
			 strings_cost(t->labels, t->n_labels) +
			 strings_cost(t->node_labels, t->n_node_labels) +
			 strings_cost(t->annotations, t->n_annotations),
		.lookups = t->n_labels + t->n_node_labels + t->n_annotations,
		.expressions = t->n_expressions,
	};

	for (size_t i = 0; i < t->n_expressions; i++)
		c.fixed += strings_cost(&t->expressions[i].key, 1) +
			   strings_cost(t->expressions[i].values, t->expressions[i].n_values);
	for (size_t i = 0; i < t->n_excludes; i++) {
		const struct match_cost x = match_cost__of(&t->excludes[i]);

		c.fixed += x.fixed;
		c.lookups += x.lookups;
		c.expressions += x.expressions;
	}
	return c;
}

uint64_t match_cost__for(const struct match_cost *c, const struct pods *p, const struct pod *pod)
{
	if (c->ns && strcmp(c->ns, label_pool__get(&p->namespaces, pod->ns)) != 0)
		return 0;
	return c->fixed + c->lookups * (2 + (pod->n_labels + pod->n_annotations) / 8U) +
	       c->expressions * pod->n_labels;
}

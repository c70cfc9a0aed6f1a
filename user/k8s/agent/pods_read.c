// SPDX-License-Identifier: GPL-2.0-only
/* pods_read.c: reads pods and nodes from JSON, and refuses fields of a wrong type. */
#include "k8s/agent/pods_internal.h"
#include "lib/compare.h"

#include "lib/cleanup.h"
#include "lib/hash.h"

#include <arpa/inet.h>

/* Higher than the limits of Kubernetes: names of 253 bytes, UIDs of 36, 256 KiB of annotations. */
enum {
	NAME_MAX_LEN = 512,
	UID_MAX_LEN = 128,
	IPS_MAX = 16,
	PAIRS_MAX = 16384,
	CONTAINERS_MAX = 64, /* further ones are ignored */
};

/* Member @key of @parent. NULL: missing or null, or of another type (then *@bad is set). */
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

static const char *get_text(const json_t *parent, const char *key, size_t max, bool *bad)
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
struct parts {
	const json_t *labels, *annotations;
	const char *ns, *name, *uid, *node;
	struct pod_ip ips[IPS_MAX];
	size_t n_ips;
	const char *containers[CONTAINERS_MAX]; /* names */
	uint8_t ids[CONTAINERS_MAX][8];
	size_t n_containers;
	uint8_t phase;
	bool host_network, deleting;
};

bool pod_ip__parse(const char *s, struct pod_ip *ret)
{
	struct pod_ip ip = {.family = strchr(s, ':') ? AF_INET6 : AF_INET};

	if (inet_pton(ip.family, s, ip.addr) != 1)
		return false;
	*ret = ip;
	return true;
}

static void read_ips(const json_t *status, struct parts *ret, bool *bad)
{
	const json_t *list = get(status, "podIPs", JSON_ARRAY, bad), *item;
	const char *one = get_text(status, "podIP", 64, bad);
	size_t i;

	*bad |= list && json_array_size(list) > IPS_MAX;
	json_array_foreach(list, i, item) {
		const char *ip = get_text(item, "ip", 64, bad);

		if (!*bad && ip && *ip)
			*bad |= !pod_ip__parse(ip, &ret->ips[ret->n_ips++]);
	}
	if (!*bad && !ret->n_ips && one && *one)
		*bad |= !pod_ip__parse(one, &ret->ips[ret->n_ips++]);
}

/* "containerd://0123456789abcdef..." False: it has no id yet. */
static bool read_id(const char *text, uint8_t id[8])
{
	const char *s = text ? strstr(text, "://") : NULL;

	if (!s || strspn(s + 3, "0123456789abcdef") < 16)
		return false;
	for (size_t i = 0; i < 8; i++)
		sscanf(s + 3 + 2 * i, "%2hhx", &id[i]);
	return true;
}

/* @key: the list. Since Kubernetes 1.29, sidecars may be among the initContainers. */
static void read_containers(const json_t *status, const char *key, struct parts *ret, bool *bad)
{
	const json_t *list = get(status, key, JSON_ARRAY, bad), *item;
	size_t i;

	json_array_foreach(list, i, item) {
		const char *name = get_text(item, "name", NAME_MAX_LEN, bad),
			   *id = get_text(item, "containerID", NAME_MAX_LEN, bad);

		if (ret->n_containers < CONTAINERS_MAX && name &&
		    read_id(id, ret->ids[ret->n_containers]))
			ret->containers[ret->n_containers++] = name;
	}
}

static void read_phase(const json_t *status, struct parts *ret, bool *bad)
{
	const char *phase = get_text(status, "phase", 32, bad);

	ret->phase = phase && *phase ? POD_UNKNOWN : POD_PENDING;
	for (size_t i = 0; phase && i < ARRAY_SIZE(pod_phase_names); i++)
		if (!strcmp(phase, pod_phase_names[i]))
			ret->phase = (uint8_t)i;
}

/* An object whose values are all strings. NULL: there is none. */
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

static int read_parts(const json_t *json, struct parts *ret)
{
	bool bad = !json_is_object(json);
	const json_t *meta = get(json, "metadata", JSON_OBJECT, &bad);
	const json_t *spec = get(json, "spec", JSON_OBJECT, &bad);
	const json_t *status = get(json, "status", JSON_OBJECT, &bad);

	*ret = (struct parts){
		.labels = get_pairs(meta, "labels", &bad),
		.annotations = get_pairs(meta, "annotations", &bad),
		.ns = get_text(meta, "namespace", NAME_MAX_LEN, &bad),
		.name = get_text(meta, "name", NAME_MAX_LEN, &bad),
		.uid = get_text(meta, "uid", UID_MAX_LEN, &bad),
		.node = get_text(spec, "nodeName", NAME_MAX_LEN, &bad),
		.host_network = is_true(spec, "hostNetwork", &bad),
		.deleting = get_text(meta, "deletionTimestamp", 64, &bad) != NULL,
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

/* Write the numbers of the labels in @pairs (may be NULL) to @ret, sorted. */
static void take_labels(struct texts *t, const json_t *pairs, uint32_t *ret)
{
	const char *key;
	json_t *value;
	size_t n = 0;

	json_object_foreach((json_t *)pairs, key, value) {
		_cleanup_free_ char *s = xasprintf("%s=%s", key, json_string_value(value));

		ret[n++] = texts__take(t, s);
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

static struct pod *new_pod(const struct parts *x)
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
	memcpy((void *)pod__ips(pod), x->ips, x->n_ips * sizeof(*x->ips));
	memcpy((void *)pod__name(pod), x->name, name);
	memcpy((void *)pod__uid(pod), x->uid, uid);
	return pod;
}

int pod__read(struct pods *p, const json_t *json, struct pod **ret)
{
	struct pod_container *containers;
	struct pod *pod;
	struct parts x;

	if (read_parts(json, &x))
		return -EINVAL;
	pod = new_pod(&x);
	pod->ns = texts__take(&p->namespaces, x.ns);
	pod->node = x.node && *x.node ? texts__take(&p->nodes_named, x.node) : TEXTS_NONE;
	hash_annotations(x.annotations, pod->annotations);
	take_labels(&p->labels, x.labels, (uint32_t *)pod__labels(pod));
	containers = (struct pod_container *)pod__containers(pod);
	for (size_t i = 0; i < x.n_containers; i++) {
		containers[i].name = texts__take(&p->labels, x.containers[i]);
		memcpy(containers[i].id, x.ids[i], sizeof(x.ids[i]));
	}
	*ret = pod;
	return 0;
}

int node__read(struct pods *p, const json_t *json, struct node **ret)
{
	bool bad = !json_is_object(json);
	const json_t *meta = get(json, "metadata", JSON_OBJECT, &bad);
	const json_t *labels = get_pairs(meta, "labels", &bad);
	const char *name = get_text(meta, "name", NAME_MAX_LEN, &bad);
	struct node *node;

	if (bad || !name || !*name)
		return -EINVAL;
	node = xcalloc(1, node__size(count(labels)));
	node->n_labels = (uint32_t)count(labels);
	node->name = texts__take(&p->nodes_named, name);
	take_labels(&p->labels, labels, node->labels);
	*ret = node;
	return 0;
}

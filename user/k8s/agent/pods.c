// SPDX-License-Identifier: GPL-2.0-only
/* pods.c: stores pods and nodes, and finds them by uid and name. */
#include "k8s/agent/pods_internal.h"

#include "k8s/client/json.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/hash.h"

#include <string.h>

#define NONE HASH_NONE

struct pods *pods__new(void)
{
	return xcalloc(1, sizeof(struct pods));
}

static void drop_pod(struct pods *p, struct pod *pod)
{
	const uint32_t *labels = pod__labels(pod);

	texts__drop(&p->namespaces, pod->ns);
	texts__drop(&p->nodes_named, pod->node);
	for (size_t i = 0; i < pod->n_labels; i++)
		texts__drop(&p->labels, labels[i]);
	for (size_t i = 0; i < pod->n_containers; i++)
		texts__drop(&p->labels, pod__containers(pod)[i].name);
	free(pod);
}

static void drop_node(struct pods *p, struct node *node)
{
	texts__drop(&p->nodes_named, node->name);
	for (size_t i = 0; i < node->n_labels; i++)
		texts__drop(&p->labels, node->labels[i]);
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
	texts__reset(&p->namespaces);
	texts__reset(&p->nodes_named);
	texts__reset(&p->labels);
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
	return hash__more(hash__string(name), &ns, sizeof(ns));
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

static void take_out(struct pods *p, size_t i)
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

static void put_in(struct pods *p, struct pod *pod)
{
	uint32_t at = (uint32_t)p->n;

	*ARRAY_ADD(p->v, p->n) = pod;
	hash_index__add(&p->by_uid, uid_of(pod), at);
	hash_index__add(&p->by_name, name_of(pod), at);
}

int pods__put(struct pods *p, const json_t *json)
{
	struct pod *pod = NULL;
	size_t by_name, by_uid;
	int r = pod__read(p, json, &pod);

	if (r)
		return r;
	by_name = find_name(p, pod->ns, pod__name(pod));
	by_uid = find_uid(p, pod__uid(pod));
	if (by_name != NONE && p->v[by_name]->size == pod->size &&
	    !memcmp(p->v[by_name], pod, pod->size)) {
		drop_pod(p, pod);
		return 0;
	}
	put_in(p, pod);
	/* Remove the later one first: the last pod moves to its place. */
	if (by_uid != NONE && by_uid != by_name && (by_name == NONE || by_uid > by_name)) {
		take_out(p, by_uid);
		by_uid = NONE;
	}
	if (by_name != NONE)
		take_out(p, by_name);
	if (by_uid != NONE && by_uid != by_name)
		take_out(p, by_uid);
	return 1;
}

int pods__remove(struct pods *p, const json_t *json)
{
	const char *uid = kube__meta(json, "uid"), *ns = kube__meta(json, "namespace"),
		   *name = kube__meta(json, "name");
	size_t i;

	if (!uid && (!ns || !name))
		return -EINVAL;
	i = uid ? find_uid(p, uid) : find_name(p, texts__find(&p->namespaces, ns), name);
	if (i == NONE)
		return 0;
	take_out(p, i);
	return 1;
}

const struct node *pods__find_node(const struct pods *p, uint32_t name)
{
	return name < p->n_nodes ? p->nodes[name] : NULL;
}

int pods__put_node(struct pods *p, const json_t *json)
{
	struct node *node = NULL, *old;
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
	uint32_t id = name ? texts__find(&p->nodes_named, name) : TEXTS_NONE;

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
	size_t i = find_name(p, texts__find(&p->namespaces, ns), name);

	return i == NONE ? NULL : p->v[i];
}

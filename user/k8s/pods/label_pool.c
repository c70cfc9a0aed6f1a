// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/label_pool.h"

#include "lib/array.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

struct label_pool_entry {
	uint32_t refs;
	char s[];
};

void label_pool__reset(struct label_pool *t)
{
	for (size_t i = 0; i < t->n; i++)
		free(t->v[i]);
	free(t->v);
	hash_index__reset(&t->index);
	*t = (struct label_pool){0};
}

uint32_t label_pool__find(const struct label_pool *t, const char *s)
{
	uint32_t i;

	for (size_t at = 0; (i = hash_index__find(&t->index, hash__seeded(s), &at)) != HASH_NONE;)
		if (!strcmp(t->v[i]->s, s))
			return i;
	return LABEL_POOL_NONE;
}

static uint32_t alloc_id(struct label_pool *t)
{
	while (t->free_at < t->n && t->v[t->free_at])
		t->free_at++;
	if (t->free_at == t->n)
		ARRAY_ADD(t->v, t->n);
	return (uint32_t)t->free_at;
}

uint32_t label_pool__acquire(struct label_pool *t, const char *s)
{
	uint32_t i = label_pool__find(t, s);

	if (i == LABEL_POOL_NONE) {
		i = alloc_id(t);
		t->v[i] = xcalloc(1, sizeof(struct label_pool_entry) + strlen(s) + 1);
		strcpy(t->v[i]->s, s);
		hash_index__add(&t->index, hash__seeded(s), i);
	}
	t->v[i]->refs++;
	return i;
}

void label_pool__release(struct label_pool *t, uint32_t id)
{
	struct label_pool_entry *x = id == LABEL_POOL_NONE ? NULL : t->v[id];

	if (!x || --x->refs)
		return;
	hash_index__remove(&t->index, hash__seeded(x->s), id);
	t->v[id] = NULL;
	if (t->free_at > id)
		t->free_at = id;
	free(x);
}

const char *label_pool__get(const struct label_pool *t, uint32_t id)
{
	return id == LABEL_POOL_NONE ? "" : t->v[id]->s;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/label_pool.h"

#include "lib/array.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

struct texts_entry {
	uint32_t users;
	char s[];
};

void texts__reset(struct texts *t)
{
	for (size_t i = 0; i < t->n; i++)
		free(t->v[i]);
	free(t->v);
	hash_index__reset(&t->index);
	*t = (struct texts){0};
}

uint32_t texts__find(const struct texts *t, const char *s)
{
	uint32_t i;

	for (size_t at = 0; (i = hash_index__find(&t->index, hash__string(s), &at)) != HASH_NONE;)
		if (!strcmp(t->v[i]->s, s))
			return i;
	return TEXTS_NONE;
}

static uint32_t make_place(struct texts *t)
{
	while (t->free_at < t->n && t->v[t->free_at])
		t->free_at++;
	if (t->free_at == t->n)
		ARRAY_ADD(t->v, t->n);
	return (uint32_t)t->free_at;
}

uint32_t texts__take(struct texts *t, const char *s)
{
	uint32_t i = texts__find(t, s);

	if (i == TEXTS_NONE) {
		i = make_place(t);
		t->v[i] = xcalloc(1, sizeof(struct texts_entry) + strlen(s) + 1);
		strcpy(t->v[i]->s, s);
		hash_index__add(&t->index, hash__string(s), i);
	}
	t->v[i]->users++;
	return i;
}

void texts__drop(struct texts *t, uint32_t id)
{
	struct texts_entry *x = id == TEXTS_NONE ? NULL : t->v[id];

	if (!x || --x->users)
		return;
	hash_index__remove(&t->index, hash__string(x->s), id);
	t->v[id] = NULL;
	if (t->free_at > id)
		t->free_at = id;
	free(x);
}

const char *texts__get(const struct texts *t, uint32_t id)
{
	return id == TEXTS_NONE ? "" : t->v[id]->s;
}

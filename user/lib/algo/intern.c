// SPDX-License-Identifier: GPL-2.0-only
#include "lib/algo/intern.h"
#include "lib/array.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

void intern__reset(struct intern *t)
{
	hash_index__reset(&t->index);
	free(t->items);
	free(t->arena);
	*t = (struct intern){0};
}

const void *intern__get(const struct intern *t, uint32_t id, size_t *ret_len)
{
	if (ret_len)
		*ret_len = t->items[id].len;
	return t->arena + t->items[id].off;
}

static void grow_arena(struct intern *t, size_t need)
{
	size_t size = t->size ? t->size : 1024;

	while (size < need)
		size *= 2;
	t->arena = xreallocarray(t->arena, size, 1);
	t->size = size;
}

uint32_t intern__find(const struct intern *t, const void *data, size_t len)
{
	uint64_t hash = hash__update(HASH_INIT, data, len);
	uint32_t id;

	for (size_t at = 0; (id = hash_index__find(&t->index, hash, &at)) != HASH_NONE;) {
		const struct intern_item *it = &t->items[id];

		if (it->len == len && (!len || !memcmp(t->arena + it->off, data, len)))
			break;
	}
	return id;
}

uint32_t intern__put(struct intern *t, const void *data, size_t len)
{
	size_t off = (t->used + 7) & ~(size_t)7;
	uint32_t id = intern__find(t, data, len);
	struct intern_item *it;

	if (id != HASH_NONE)
		return id;
	/* An empty string also gets a position, so that intern__get() never returns NULL. */
	if (!t->arena || off + len > t->size)
		grow_arena(t, off + len);
	id = (uint32_t)t->n;
	it = ARRAY_ADD(t->items, t->n);
	*it = (struct intern_item){.off = off, .len = len};
	hash_index__add(&t->index, hash__update(HASH_INIT, data, len), id);
	if (len)
		memcpy(t->arena + off, data, len);
	t->used = off + len;
	return id;
}

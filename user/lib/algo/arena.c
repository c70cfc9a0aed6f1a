// SPDX-License-Identifier: GPL-2.0-only
#include "lib/algo/arena.h"

#include "lib/cleanup.h"

#include <string.h>

enum { CHUNK = 64 * 1024 };

struct arena_chunk {
	struct arena_chunk *next;
	size_t used, size;
	alignas(max_align_t) char data[];
};

struct arena {
	struct arena_chunk *chunks;
};

struct arena *arena__new(void)
{
	return xcalloc(1, sizeof(struct arena));
}

void arena__free(struct arena *a)
{
	if (!a)
		return;
	while (a->chunks) {
		struct arena_chunk *next = a->chunks->next;

		free(a->chunks);
		a->chunks = next;
	}
	free(a);
}

static void *alloc_aligned(struct arena *a, size_t size, size_t align)
{
	struct arena_chunk *c = a->chunks;
	size_t at = c ? (c->used + align - 1) / align * align : 0;

	if (!c || at > c->size || size > c->size - at) {
		size_t capacity = size > CHUNK ? size : CHUNK;

		c = xcalloc(1, sizeof(*c) + capacity);
		c->size = capacity;
		c->next = a->chunks;
		a->chunks = c;
		at = 0;
	}
	c->used = at + size;
	return c->data + at;
}

void *arena__alloc(struct arena *a, size_t size)
{
	return alloc_aligned(a, size, sizeof(void *));
}

char *arena__bytes(struct arena *a, const void *s, size_t n)
{
	char *p = alloc_aligned(a, n + 1, 1);

	if (n)
		memcpy(p, s, n);
	return p;
}

char *arena__str(struct arena *a, const char *s)
{
	return arena__bytes(a, s, strlen(s));
}

char *arena__printf(struct arena *a, const char *fmt, ...)
{
	_cleanup_free_ char *text = NULL;
	va_list ap;

	va_start(ap, fmt);
	text = xvasprintf(fmt, ap);
	va_end(ap);
	return arena__str(a, text);
}

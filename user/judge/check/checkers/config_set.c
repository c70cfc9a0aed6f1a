// SPDX-License-Identifier: GPL-2.0-only
/* config_set.c: a hash table that is cheap to clear, because search.c clears it at each event. */
#include "judge/check/checkers/config_set.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <string.h>

#define SIZE_MIN 64 /* a power of 2 */

static uint64_t hash(const struct config *c)
{
	uint64_t h = (uint64_t)c->state;

	for (size_t i = 0; i < SLOT_WORDS; i++) {
		h = (h ^ (h >> 30) ^ c->done[i]) * 0xbf58476d1ce4e5b9ULL;
		h ^= h >> 27;
	}
	h *= 0x94d049bb133111ebULL;
	return h ^ (h >> 31);
}

static bool equal(const struct config *a, const struct config *b)
{
	return a->state == b->state && !memcmp(a->done, b->done, sizeof(a->done));
}

/* Returns the table entry of @c, or the free entry where it belongs. */
static uint32_t *find(const struct config_set *s, const struct config *c)
{
	size_t mask = 2 * s->size - 1, i = hash(c) & mask;

	while (s->table[i] && !equal(&s->v[s->table[i] - 1], c))
		i = (i + 1) & mask;
	return &s->table[i];
}

static void grow(struct config_set *s)
{
	s->size = s->size ? 2 * s->size : SIZE_MIN;
	s->v = xreallocarray(s->v, s->size, sizeof(*s->v));
	free(s->table);
	s->table = xcalloc(2 * s->size, sizeof(*s->table));
	for (size_t i = 0; i < s->n; i++)
		*find(s, &s->v[i]) = (uint32_t)i + 1;
}

void config_set__add(struct config_set *s, const struct config *c)
{
	uint32_t *at;

	if (s->n == s->size)
		grow(s);
	at = find(s, c);
	if (*at)
		return;
	s->v[s->n++] = *c;
	*at = (uint32_t)s->n;
}

void config_set__clear(struct config_set *s)
{
	/* With few entries, this is faster than clearing the whole table. */
	if (s->n * 8 < s->size) {
		for (size_t i = s->n; i-- > 0;)
			*find(s, &s->v[i]) = 0;
	} else if (s->size) {
		memset(s->table, 0, 2 * s->size * sizeof(*s->table));
	}
	s->n = 0;
}

void config_set__reset(struct config_set *s)
{
	free(s->v);
	free(s->table);
	*s = (struct config_set){0};
}

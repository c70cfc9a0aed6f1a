// SPDX-License-Identifier: GPL-2.0-only
/* hash.c: open addressing, at most half full. */
#include "lib/algo/hash.h"
#include "lib/memory.h"

#include <stdlib.h>
#include <sys/auxv.h>

struct hash_slot {
	uint32_t hash;	/* the result of mix() */
	uint32_t entry; /* the position + 1; 0: the slot is free */
};

/* Applies SplitMix64's finalizer, because the low bits select the slot and are weak in FNV-1a. */
static uint32_t mix(uint64_t hash)
{
	hash = (hash ^ (hash >> 30)) * 0xbf58476d1ce4e5b9ULL;
	hash = (hash ^ (hash >> 27)) * 0x94d049bb133111ebULL;
	return (uint32_t)(hash ^ (hash >> 31));
}

uint64_t hash__seeded(const char *s)
{
	/* The kernel gives each process 16 random bytes. */
	/* NOLINTNEXTLINE(performance-no-int-to-ptr) */
	const void *seed = (const void *)getauxval(AT_RANDOM);

	return hash__update(hash__update(HASH_INIT, seed, 16), s, strlen(s));
}

uint32_t hash_index__find(const struct hash_index *x, uint64_t hash, size_t *at)
{
	uint32_t mixed = mix(hash);

	while (x->n_slots) {
		const struct hash_slot *s = &x->slots[(mixed + (*at)++) & (x->n_slots - 1)];

		if (!s->entry)
			break;
		if (s->hash == mixed)
			return s->entry - 1;
	}
	return HASH_NONE;
}

static void put(struct hash_index *x, struct hash_slot s)
{
	size_t i = s.hash & (x->n_slots - 1);

	while (x->slots[i].entry)
		i = (i + 1) & (x->n_slots - 1);
	x->slots[i] = s;
}

void hash_index__add(struct hash_index *x, uint64_t hash, uint32_t position)
{
	struct hash_index bigger = *x;

	if (2 * (x->n + 1) > x->n_slots) {
		bigger.n_slots = x->n_slots ? 2 * x->n_slots : 64;
		bigger.slots = xcalloc(bigger.n_slots, sizeof(*bigger.slots));
		for (size_t i = 0; i < x->n_slots; i++)
			if (x->slots[i].entry)
				put(&bigger, x->slots[i]);
		free(x->slots);
		*x = bigger;
	}
	put(x, (struct hash_slot){mix(hash), position + 1});
	x->n++;
}

static size_t slot_of(const struct hash_index *x, uint64_t hash, uint32_t position)
{
	size_t i = mix(hash) & (x->n_slots - 1);

	while (x->slots[i].entry != position + 1)
		i = (i + 1) & (x->n_slots - 1);
	return i;
}

/*
 * Later slots move up if they were displaced by the removed one (Knuth, volume 3, 6.4, algorithm
 * R).
 */
void hash_index__remove(struct hash_index *x, uint64_t hash, uint32_t position)
{
	size_t mask = x->n_slots - 1, i = slot_of(x, hash, position);

	for (size_t j = (i + 1) & mask; x->slots[j].entry; j = (j + 1) & mask) {
		size_t home = x->slots[j].hash & mask;

		if (((j - home) & mask) < ((j - i) & mask))
			continue;
		x->slots[i] = x->slots[j];
		i = j;
	}
	x->slots[i].entry = 0;
	x->n--;
}

void hash_index__move(struct hash_index *x, uint64_t hash, uint32_t from, uint32_t to)
{
	x->slots[slot_of(x, hash, from)].entry = to + 1;
}

void hash_index__reset(struct hash_index *x)
{
	free(x->slots);
	*x = (struct hash_index){0};
}

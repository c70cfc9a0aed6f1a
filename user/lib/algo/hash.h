/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * hash.h: 64-bit FNV-1a, which is the same on every host and in every run, and a hash index of
 * array elements. Keys that an attacker may choose need hash__seeded().
 */
#ifndef CHAOS_HASH_H
#define CHAOS_HASH_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define HASH_INIT 0xcbf29ce484222325ULL

/* Adds @len bytes to @hash, which starts as HASH_INIT. */
static inline uint64_t hash__update(uint64_t hash, const void *data, size_t len)
{
	const unsigned char *p = data;

	/* The analyzer takes the bytes of an initialized array of wider integers for garbage. */
	for (size_t i = 0; i < len; i++)
		/* NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult) */
		hash = (hash ^ p[i]) * 0x100000001b3ULL;
	return hash;
}

static inline uint64_t hash__string(const char *s)
{
	return hash__update(HASH_INIT, s, strlen(s));
}

/* Like hash__string(), but with a random seed that differs for each process. */
uint64_t hash__seeded(const char *s);

/*
 * An index into an array that the caller owns. It stores only positions, and never reads the
 * elements. A zeroed index is empty.
 */
struct hash_index {
	struct hash_slot *slots;
	size_t n_slots, n; /* n_slots is a power of two, or 0 */
};

#define HASH_NONE UINT32_MAX

/*
 * Each call returns one of the positions that were added with @hash, then HASH_NONE. Set *@at to 0
 * before the first call. Compare the elements: a position may belong to another hash, but this is
 * rare.
 */
uint32_t hash_index__find(const struct hash_index *x, uint64_t hash, size_t *at);
void hash_index__add(struct hash_index *x, uint64_t hash, uint32_t position);
/* The position (@from) must have been added with @hash. */
void hash_index__remove(struct hash_index *x, uint64_t hash, uint32_t position);
void hash_index__move(struct hash_index *x, uint64_t hash, uint32_t from, uint32_t to);

void hash_index__reset(struct hash_index *x);

#endif

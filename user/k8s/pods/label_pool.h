/* SPDX-License-Identifier: GPL-2.0-only */
/* label_pool.h: a reference-counted pool of strings, for the labels and names that pods share. */
#ifndef CHAOS_K8S_PODS_LABEL_POOL_H
#define CHAOS_K8S_PODS_LABEL_POOL_H

#include "lib/algo/hash.h"

#include <stddef.h>
#include <stdint.h>

struct label_pool_entry;

struct label_pool {
	struct hash_index index;
	struct label_pool_entry **v; /* NULL if unused */
	size_t n, free_at; /* the length of @v; where the search for a free entry starts */
};

#define LABEL_POOL_NONE UINT32_MAX

void label_pool__reset(struct label_pool *t);
uint32_t label_pool__acquire(struct label_pool *t, const char *s);
/* Drop a reference. LABEL_POOL_NONE is ignored. */
void label_pool__release(struct label_pool *t, uint32_t id);
/* The ID of @s, or LABEL_POOL_NONE if it is not in the pool. */
uint32_t label_pool__find(const struct label_pool *t, const char *s);
/* Returns "" for LABEL_POOL_NONE. */
const char *label_pool__get(const struct label_pool *t, uint32_t id);

#endif

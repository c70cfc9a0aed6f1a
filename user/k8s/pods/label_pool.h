/* SPDX-License-Identifier: GPL-2.0-only */
/* label_pool.h: stores equal texts once, and frees them with their last user. For pods.c. */
#ifndef CHAOS_AGENT_TEXTS_H
#define CHAOS_AGENT_TEXTS_H

#include "lib/hash.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct texts_entry;

struct texts {
	struct hash_index index;
	struct texts_entry **v; /* NULL: free */
	size_t n, free_at;	/* length of v; where to look for a free entry */
};

#define TEXTS_NONE UINT32_MAX

void texts__reset(struct texts *t);
uint32_t texts__take(struct texts *t, const char *s);
/* Remove a user. TEXTS_NONE is ignored. */
void texts__drop(struct texts *t, uint32_t id);
/* The number of @s; TEXTS_NONE if it is not stored. */
uint32_t texts__find(const struct texts *t, const char *s);
/* "" for TEXTS_NONE. */
const char *texts__get(const struct texts *t, uint32_t id);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * intern.h: maps equal byte strings to the same small ID: 0, 1, 2 ... in order of first appearance.
 * Names, member sets, signatures, port sets and rules are compared by ID, which avoids quadratic
 * loops.
 */
#ifndef CHAOS_INTERN_H
#define CHAOS_INTERN_H

#include "lib/algo/hash.h"

#include <stddef.h>
#include <stdint.h>

struct intern_item {
	size_t off; /* in arena */
	size_t len;
};

struct intern {
	struct hash_index index;
	struct intern_item *items;
	size_t n;
	char *arena;
	size_t used, size;
};

void intern__reset(struct intern *t);

/* Returns the ID of @data. If it is new, it is added and t->n grows. */
uint32_t intern__put(struct intern *t, const void *data, size_t len);

/* Returns the bytes with @id, aligned to 8. They are valid until the next intern__put(). */
const void *intern__get(const struct intern *t, uint32_t id, size_t *ret_len);

/* Returns the ID of @data, or HASH_NONE if it was never added. */
uint32_t intern__find(const struct intern *t, const void *data, size_t len);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* config_set.h: the configurations that search.c has found so far. */
#ifndef CHAOS_CHECK_CONFIG_SET_H
#define CHAOS_CHECK_CONFIG_SET_H

#include <stddef.h>
#include <stdint.h>

#define SLOTS 256 /* concurrently pending operations; indeterminate ones stay pending */
#define SLOT_WORDS (SLOTS / 64)

/* A possible state of the object, and which of the pending operations have taken effect in it. */
struct config {
	int64_t state;
	uint64_t done[SLOT_WORDS];
};

/* Distinct configurations, in insertion order. It must be zeroed before use. */
struct config_set {
	struct config *v;
	uint32_t *table; /* index + 1 into v, by hash; 0: free */
	size_t n, size;	 /* the table has 2 * size entries */
};

void config_set__add(struct config_set *s, const struct config *c);
void config_set__clear(struct config_set *s);
void config_set__reset(struct config_set *s);

#endif

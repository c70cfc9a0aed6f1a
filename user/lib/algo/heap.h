/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * heap.h: a min-heap of timers for owners 0 ... n - 1, at most one each. Finding the next timer
 * takes O(1), setting and clearing one O(log n). Only heap__init() allocates.
 */
#ifndef CHAOS_HEAP_H
#define CHAOS_HEAP_H

#include <stddef.h>
#include <stdint.h>

struct heap {
	struct heap_slot {
		int64_t due_ns;
		size_t owner;
	} * v;	       /* a binary heap */
	size_t *where; /* index of each owner's slot, or SIZE_MAX */
	size_t n;
};

void heap__init(struct heap *h, size_t owners);
void heap__reset(struct heap *h);
/* Replaces the owner's timer, if it has one. */
void heap__set(struct heap *h, size_t owner, int64_t due_ns);
void heap__clear(struct heap *h, size_t owner);
/* Returns when the next timer expires, or INT64_MAX if there is none. */
int64_t heap__next(const struct heap *h);
/*
 * If the next timer is due at @now_ns, clear it and return its owner. Else return SIZE_MAX. Timers
 * for the same time come in any order.
 */
size_t heap__pop(struct heap *h, int64_t now_ns);

#endif

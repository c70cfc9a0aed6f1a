/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * tapq_order.h: the priority queue that orders frames by departure time. An item is the number of a
 * frame's first block, and is in the queue at most once.
 *
 * With one constant delay, frames arrive in departure order. Those go into a FIFO list, which is
 * O(1). A frame that is due before the tail of the list goes into a heap, which is O(log n).
 */
#ifndef CHAOS_DATAPATH_TAPQ_ORDER_H
#define CHAOS_DATAPATH_TAPQ_ORDER_H

#include "inject/datapath/delay_line/tapq_pool.h"

struct tapq_entry {
	uint64_t due_ns;
	uint64_t seq; /* arrival order, which breaks ties */
	uint32_t item;
	uint32_t next; /* in the list */
};

struct tapq_order {
	struct tapq_entry *list; /* by item */
	uint32_t head, tail;
	struct tapq_entry *heap; /* the children of i are 2i + 1 and 2i + 2 */
	uint32_t n_heap;
	uint32_t n;
	uint64_t seq;
};

/* Bytes that tapq_order__init() needs for items 0 ... @n_items - 1. */
size_t tapq_order__size(uint32_t n_items);
/* @mem must be 8-byte aligned and need not be initialised. */
void tapq_order__init(struct tapq_order *q, void *mem, uint32_t n_items);

void tapq_order__push(struct tapq_order *q, uint32_t item, uint64_t due_ns);
/* Returns the departure time of the next item, or UINT64_MAX if the queue is empty. */
uint64_t tapq_order__due(const struct tapq_order *q);
/* Removes and returns the next item, or TAPQ_NONE if the queue is empty. */
uint32_t tapq_order__pop(struct tapq_order *q);

#endif

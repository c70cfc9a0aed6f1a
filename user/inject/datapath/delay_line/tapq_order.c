// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/delay_line/tapq_order.h"

size_t tapq_order__size(uint32_t n_items)
{
	return 2 * (size_t)n_items * sizeof(struct tapq_entry);
}

void tapq_order__init(struct tapq_order *q, void *mem, uint32_t n_items)
{
	struct tapq_entry *entries = mem;

	*q = (struct tapq_order){
		.list = entries, .heap = entries + n_items, .head = TAPQ_NONE, .tail = TAPQ_NONE};
}

static bool before(const struct tapq_entry *a, const struct tapq_entry *b)
{
	return a->due_ns != b->due_ns ? a->due_ns < b->due_ns : a->seq < b->seq;
}

static void heap_push(struct tapq_order *q, struct tapq_entry e)
{
	uint32_t i = q->n_heap++;

	while (i > 0 && before(&e, &q->heap[(i - 1) / 2])) {
		q->heap[i] = q->heap[(i - 1) / 2];
		i = (i - 1) / 2;
	}
	q->heap[i] = e;
}

static uint32_t heap_pop(struct tapq_order *q)
{
	uint32_t item = q->heap[0].item, i = 0, child;
	struct tapq_entry e = q->heap[--q->n_heap];

	while ((child = 2 * i + 1) < q->n_heap) {
		if (child + 1 < q->n_heap && before(&q->heap[child + 1], &q->heap[child]))
			child++;
		if (!before(&q->heap[child], &e))
			break;
		q->heap[i] = q->heap[child];
		i = child;
	}
	q->heap[i] = e;
	return item;
}

static uint32_t list_pop(struct tapq_order *q)
{
	uint32_t item = q->head;

	q->head = q->list[item].next;
	if (q->head == TAPQ_NONE)
		q->tail = TAPQ_NONE;
	return item;
}

void tapq_order__push(struct tapq_order *q, uint32_t item, uint64_t due_ns)
{
	struct tapq_entry e = {.due_ns = due_ns, .seq = q->seq++, .item = item, .next = TAPQ_NONE};

	q->n++;
	if (q->tail != TAPQ_NONE && due_ns < q->list[q->tail].due_ns) {
		heap_push(q, e);
		return;
	}
	q->list[item] = e;
	if (q->tail == TAPQ_NONE)
		q->head = item;
	else
		q->list[q->tail].next = item;
	q->tail = item;
}

/* Returns whether the next item is at the top of the heap rather than at the head of the list. */
static bool heap_is_next(const struct tapq_order *q)
{
	return q->n_heap && (q->head == TAPQ_NONE || before(&q->heap[0], &q->list[q->head]));
}

uint64_t tapq_order__due(const struct tapq_order *q)
{
	if (!q->n)
		return UINT64_MAX;
	return heap_is_next(q) ? q->heap[0].due_ns : q->list[q->head].due_ns;
}

uint32_t tapq_order__pop(struct tapq_order *q)
{
	if (!q->n)
		return TAPQ_NONE;
	q->n--;
	return heap_is_next(q) ? heap_pop(q) : list_pop(q);
}

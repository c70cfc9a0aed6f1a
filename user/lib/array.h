/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * array.h: dynamic arrays without a capacity field. The capacity is the number of elements, rounded
 * up to a power of two, so only ARRAY_ADD may grow such an array. Elements may be removed; the next
 * ARRAY_ADD may then shrink the allocation.
 */
#ifndef CHAOS_ARRAY_H
#define CHAOS_ARRAY_H

#include <stddef.h>

/*
 * Add a zeroed element at the end of @v, and return its address, which is never NULL. @n is the
 * number of elements (a size_t). An empty array is NULL and 0.
 */
#define ARRAY_ADD(v, n) ((typeof(v))array__add(&(v), &(n), sizeof(*(v))))

/* For ARRAY_ADD. @v points to a pointer of any type. */
void *array__add(void *v, size_t *n, size_t size);

#endif

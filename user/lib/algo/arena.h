/* SPDX-License-Identifier: GPL-2.0-only */
/* arena.h: strings that are freed together. */
#ifndef CHAOS_ARENA_H
#define CHAOS_ARENA_H

#include <stddef.h>

struct arena;

struct arena *arena__new(void);
void arena__free(struct arena *a);
void *arena__alloc(struct arena *a, size_t size);	      /* aligned for pointers, zeroed */
char *arena__bytes(struct arena *a, const void *s, size_t n); /* adds a NUL */
char *arena__str(struct arena *a, const char *s);
char *arena__printf(struct arena *a, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#endif

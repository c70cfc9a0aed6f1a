/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * memory.h: allocation that cannot fail, so that callers have nothing to check. If memory runs out,
 * the program prints a message and exits, as the OOM killer would force it to a moment later. Its
 * faults and labs end with it, as after SIGKILL. jansson uses the same allocator (cli/main.c).
 */
#ifndef CHAOS_MEMORY_H
#define CHAOS_MEMORY_H

#include <stdarg.h>
#include <stddef.h>

#define NEVER_NULL __attribute__((returns_nonnull))

#define EXIT_OUT_OF_MEMORY 3 /* the same as EXIT_RUNTIME of run/run.h */

/* Returns @p, or exits the program if it is NULL. */
void *memory__check(void *p) NEVER_NULL;

void *xmalloc(size_t size) NEVER_NULL __attribute__((malloc));
void *xcalloc(size_t n, size_t size) NEVER_NULL __attribute__((malloc));
/* Also for 0 elements: the result is never NULL. */
void *xreallocarray(void *v, size_t n, size_t size) NEVER_NULL;
char *xstrdup(const char *s) NEVER_NULL __attribute__((malloc));
char *xstrndup(const char *s, size_t max) NEVER_NULL __attribute__((malloc));
char *xasprintf(const char *fmt, ...) NEVER_NULL __attribute__((format(printf, 1, 2)));
char *xvasprintf(const char *fmt, va_list ap) NEVER_NULL __attribute__((format(printf, 1, 0)));

/*
 * The bytes that the process has allocated, modulo 2^32, so only a difference is meaningful. Freed
 * blocks in the cache of a thread count too, which makes an error of up to 250 kB.
 */
unsigned int memory__allocated(void);

#endif

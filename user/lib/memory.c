// SPDX-License-Identifier: GPL-2.0-only
#include "lib/memory.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void *memory__check(void *p)
{
	static const char message[] =
		"chaos: out of memory: this process exits, which ends its faults\n";

	if (p)
		return p;
	(void)!write(STDERR_FILENO, message, sizeof(message) - 1);
	_exit(EXIT_OUT_OF_MEMORY);
}

void *xmalloc(size_t size)
{
	return memory__check(malloc(size));
}

void *xcalloc(size_t n, size_t size)
{
	return memory__check(calloc(n, size));
}

void *xreallocarray(void *v, size_t n, size_t size)
{
	return memory__check(reallocarray(v, n ? n : 1, size));
}

char *xstrdup(const char *s)
{
	return memory__check(strdup(s));
}

char *xstrndup(const char *s, size_t max)
{
	return memory__check(strndup(s, max));
}

char *xvasprintf(const char *fmt, va_list ap)
{
	char *s;

	return memory__check(vasprintf(&s, fmt, ap) < 0 ? NULL : s);
}

char *xasprintf(const char *fmt, ...)
{
	va_list ap;
	char *s;

	va_start(ap, fmt);
	s = xvasprintf(fmt, ap);
	va_end(ap);
	return s;
}

/* A sanitizer replaces the allocator, and defines this. */
size_t sanitizer_allocated(void) __asm__("__sanitizer_get_current_allocated_bytes")
	__attribute__((weak));

unsigned int memory__allocated(void)
{
	/* mallinfo2() needs glibc 2.33. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
	const struct mallinfo m = mallinfo();
#pragma GCC diagnostic pop

	return sanitizer_allocated ? (unsigned int)sanitizer_allocated()
				   : (unsigned int)m.uordblks + (unsigned int)m.hblkhd;
}

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * text.h: a string buffer. It either grows as needed or fills a buffer of the caller, truncating
 * what does not fit.
 */
#ifndef CHAOS_TEXT_H
#define CHAOS_TEXT_H

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

/* {0} is an empty string that grows. */
struct text {
	char *v; /* NUL-terminated; NULL until the first write */
	size_t n, size;
	bool fixed; /* @v belongs to the caller */
};

/* Returns an empty string that writes into @buf, of @size > 0 bytes. */
static inline struct text text__in(char *buf, size_t size)
{
	*buf = '\0';
	return (struct text){.v = buf, .size = size, .fixed = true};
}

void text__add(struct text *t, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void text__add_va(struct text *t, const char *fmt, va_list ap)
	__attribute__((format(printf, 2, 0)));
void text__put(struct text *t, const char *s, size_t n);
void text__count(struct text *t, int64_t n);	/* 1,208 */
void text__seconds(struct text *t, int64_t ns); /* 22.4 s, 0.48 s, 7 ms */
void text__plural(struct text *t, int64_t n, const char *one, const char *many);

/* Passes ownership of a growing string to the caller. Never returns NULL. */
char *text__take(struct text *t);

static inline void cleanup_text(struct text *t)
{
	if (!t->fixed)
		free(t->v);
}

#endif

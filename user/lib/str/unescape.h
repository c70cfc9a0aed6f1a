/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * unescape.h: recognizes a string in text that has escaped it. Encoders differ in which characters
 * they escape and how, so each character may be in any of these forms:
 *
 *   URL       %2F, %2f, %252F, and + for a space
 *   JSON, C   \", \/, \t, \u00e9, \ud83d\ude00, \xE9, also with the further backslashes of nesting
 *   XML       &amp;, &#39;, &#x27;
 */
#ifndef CHAOS_UNESCAPE_H
#define CHAOS_UNESCAPE_H

#include <stddef.h>

/* No form is more than this many times as long as the string. */
enum { UNESCAPE_GROWTH = 16 };

/* Returns whether a form of @wanted, which is not empty, may start with @c. */
static inline bool unescape__may_start(char c, const char *wanted)
{
	return c == *wanted || c == '%' || c == '\\' || c == '&' || c == '+';
}

/* Returns the length of the form of @wanted with which the @n bytes at @s start, or 0. */
size_t unescape__match(const char *s, size_t n, const char *wanted);

/*
 * Decodes the first character of the @n bytes at @s, where @n > 0, and returns the length of its
 * form. Only ASCII punctuation is decoded, and a space becomes `+`, since it may be written so.
 */
size_t unescape__next(const char *s, size_t n, char *ret);

/* Returns whether the @n bytes at @s are a form of @wanted that has been truncated. */
bool unescape__is_prefix(const char *s, size_t n, const char *wanted);

#endif

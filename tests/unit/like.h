/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * like.h: compares strings while ignoring parts that a test does not care about, such as a list of
 * all faults.
 */
#ifndef TESTS_LIKE_H
#define TESTS_LIKE_H

#include <string.h>

/* Whether @found is @expected, in which "<...>" stands for the rest of a line, and "..." at its
 * end for all that follows. */
static inline bool is_like(const char *found, const char *expected)
{
	const char *dots = strstr(expected, "<...>");
	size_t n = dots ? (size_t)(dots - expected) : 0;

	if (!dots && strlen(expected) > 3 && !strcmp(expected + strlen(expected) - 3, "..."))
		return !strncmp(found, expected, strlen(expected) - 3);
	if (!dots)
		return !strcmp(found, expected);
	return !strncmp(found, expected, n) &&
	       is_like(found + n + strcspn(found + n, "\n"), dots + strlen("<...>"));
}

#endif

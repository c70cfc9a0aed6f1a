/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pattern.h: regular expressions from users, for text from servers. Neither can keep chaos busy:
 * the time is linear in the length of the text, and has a limit. The syntax is POSIX extended, on
 * bytes, without back-references; ^ and $ match at line ends.
 */
#ifndef CHAOS_PATTERN_H
#define CHAOS_PATTERN_H

#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>

#define PATTERN_MAX 512	  /* bytes */
#define PATTERN_SIZE 4096 /* bytes, with what {n} repeats written out */

struct pattern;

/* A part of a text. from == SIZE_MAX: the group did not match. */
struct pattern_span {
	size_t from, to;
};

/* -EINVAL with a message that follows the pattern: "is too big". */
int pattern__compile(const char *text, struct pattern **ret, struct error *err);
void pattern__free(struct pattern *p); /* NULL is fine */
size_t pattern__groups(const struct pattern *p);

/*
 * Find @p in @text, @len bytes, from byte @at on. @m: the match and its first group; may be NULL.
 * False also if @p is NULL, or if the search takes more than 0.1 s of CPU time.
 */
bool pattern__find(const struct pattern *p, const char *text, size_t len, size_t at,
		   struct pattern_span m[2]);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pattern.h: regular expressions from users, matched against responses of servers. Neither can
 * stall chaos: matching takes linear time and has a timeout. The syntax is POSIX extended,
 * without back-references; ^ and $ match at line boundaries. Text is UTF-8, or bytes if the pattern
 * has a \x escape.
 */
#ifndef CHAOS_PATTERN_H
#define CHAOS_PATTERN_H

#include "lib/error.h"

#include <stddef.h>

#define PATTERN_MAX 512	  /* bytes */
#define PATTERN_SIZE 4096 /* bytes, with {n} repetitions expanded */
#define PATTERN_TOO_SLOW "the pattern takes too long to match"

struct pattern;

/* A byte range of the input. @from is SIZE_MAX if the group did not match. */
struct pattern_span {
	size_t from, to;
};

/* Returns -EINVAL with a message that is meant to follow the pattern, such as "is too big". */
int pattern__compile(const char *text, struct pattern **ret, struct error *err);
/* The same, but ^ and $ match only at the ends of the whole text, as in Go. */
int pattern__compile_whole(const char *text, struct pattern **ret, struct error *err);
void pattern__free(struct pattern *p); /* accepts NULL */
size_t pattern__groups(const struct pattern *p);

/*
 * Search the @len bytes of @text from offset @at. @m (may be NULL) receives the match and its first
 * group. Returns 1 for a match, 0 for none or if @p is NULL, and -ETIME if the search takes more
 * CPU time than 0.1 s and 1 s for each MB.
 */
int pattern__find(const struct pattern *p, const char *text, size_t len, size_t at,
		  struct pattern_span m[2]);

#endif

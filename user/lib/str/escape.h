/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * escape.h: sanitizes output for a terminal, a log or a CI job. Names of processes and containers,
 * and responses of servers, may contain anything, including terminal control sequences and commands
 * to the CI service ("::add-path::" at the start of a line). All output passes through this filter,
 * which writes such characters as \u001b.
 */
#ifndef CHAOS_ESCAPE_H
#define CHAOS_ESCAPE_H

#include "lib/text.h"

#include <stddef.h>

/* The state of the filter. Initialize it with {0}. */
struct escape {
	char pending[16]; /* an incomplete character or escape sequence */
	size_t n;
	bool mid_line;	     /* the line has an ASCII character other than whitespace and colons */
	unsigned int colons; /* colons at the start of the line */
	char last;	     /* the previous character */
	bool hashes;	     /* the input so far ends in ## and letters */
	bool colours;	     /* set it to allow the colours that chaos writes */
};

/* Append the @n bytes of @s to @out. Printable characters, newlines and tabs pass unchanged. */
void escape__add(struct escape *e, const char *s, size_t n, struct text *out);
/* The same for a whole string in the middle of a line. */
void escape__string(const char *s, struct text *out);

struct text;

/*
 * Appends @s as the content or an attribute value of XML or HTML. Characters that XML forbids are
 * dropped.
 */
void escape__xml(struct text *t, const char *s);

#endif

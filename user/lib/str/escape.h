/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * escape.h: text for a terminal, a log or the output of a CI job. Names of processes and
 * containers, and what servers answer, may hold anything: sequences that control the terminal, or
 * commands to the CI service ("::add-path::" at the start of a line). All output passes through
 * this filter, which writes such characters as \u001b.
 */
#ifndef CHAOS_ESCAPE_H
#define CHAOS_ESCAPE_H

#include "lib/text.h"

#include <stdbool.h>
#include <stddef.h>

/* What the filter knows of the text so far; {0} at its start. */
struct escape {
	char held[16]; /* the beginning of a character or a sequence that is not complete yet */
	size_t n;
	bool inside;	     /* the line has an ASCII character that is no blank and no colon */
	unsigned int colons; /* colons at the start of the line */
	char last;	     /* the character before */
	bool hashes;	     /* the text before is ## and letters */
	bool colours;	     /* set it to allow the colours that chaos writes */
};

/* Append @s, @n bytes, to @out. Letters, line ends and tabs stay as they are. */
void escape__add(struct escape *e, const char *s, size_t n, struct text *out);
/* The whole string @s, for the middle of a line. */
void escape__string(const char *s, struct text *out);

#endif

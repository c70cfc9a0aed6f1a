/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * suggest.h: "did you mean" suggestions for misspelled names (optimal string alignment distance).
 */
#ifndef CHAOS_SUGGEST_H
#define CHAOS_SUGGEST_H

#include <stddef.h>

/*
 * Returns the first of the @n @words that is closest to @word, or NULL if even that one differs in
 * more than a third of the characters of the longer word.
 */
const char *suggest__closest(const char *word, const char *const *words, size_t n);

#define HINT_SIZE 96
/* Writes "; did you mean `x`?" for the end of a message, or "", into @buf and returns it. */
const char *suggest__hint(const char *word, const char *const *words, size_t n,
			  char buf[HINT_SIZE]);

#endif

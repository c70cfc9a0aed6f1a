/* SPDX-License-Identifier: GPL-2.0-only */
/* suggest.h: the word that was probably meant (optimal string alignment distance). */
#ifndef CHAOS_SUGGEST_H
#define CHAOS_SUGGEST_H

#include <stddef.h>

/*
 * The word among the @n @words that is most like @word. NULL: even for that one, more than a third
 * of the letters of the longer word would have to change. Of two that are equally near, the first.
 */
const char *suggest__closest(const char *word, const char *const *words, size_t n);

#define HINT_SIZE 96
/* "; did you mean `x`?" for the end of a message, or "". Writes @buf, returns it. */
const char *suggest__hint(const char *word, const char *const *words, size_t n,
			  char buf[HINT_SIZE]);

#endif

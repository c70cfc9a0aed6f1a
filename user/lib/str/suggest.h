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

/*
 * What users of other tools write, such as tc, pumba, Toxiproxy, Compose and kubectl, and the form
 * that works here. A table of these stands next to the table of the valid names, and ends with {0}.
 * tests/netns/refusals.sh tries the forms.
 */
struct foreign_spelling {
	const char *words;  /* separated by spaces */
	const char *advice; /* the end of a message: "use `for: 10s`" */
};

/* Returns the advice for @word, whatever its case, or NULL. @table may be NULL. */
const char *suggest__foreign(const struct foreign_spelling *table, const char *word);

#endif

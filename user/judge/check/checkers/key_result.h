/* SPDX-License-Identifier: GPL-2.0-only */
/* key_result.h: what a checker found in the history of one key. */
#ifndef CHAOS_CHECK_KEY_RESULT_H
#define CHAOS_CHECK_KEY_RESULT_H

#include "judge/check/check.h"

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

struct key_result {
	enum check_verdict verdict;
	int64_t count;	    /* number of violations */
	bool at_least;	    /* the checker has stopped at the first one */
	const char *reason; /* why the verdict is CHECK_INCONCLUSIVE */
	int64_t decided_ns; /* in that case, there is no violation up to this time */
	uint64_t steps;	    /* spent by searches */
	/* The candidate witness of the violation that completed first, at @at_ns. */
	size_t *core;
	size_t n_core;
	int64_t at_ns;
};

/* If an earlier violation is already known, counts the one at @at_ns and returns true. */
bool key_result__count_later(struct key_result *f, int64_t at_ns);
/*
 * Counts a violation that completed at @at_ns. @core has the @n operations that show it; they are
 * copied if this violation is the earliest.
 */
void key_result__add(struct key_result *f, int64_t at_ns, const size_t *core, size_t n);
/* Counts a violation that the operations @a and @b show. */
void key_result__add_pair(struct key_result *f, const struct check_op *ops, size_t a, size_t b);
/* Counts a violation without a known witness, so all @n operations are stored. */
void key_result__add_all(struct key_result *f, int64_t at_ns, size_t n);

static inline void cleanup_key_result(struct key_result *f)
{
	free(f->core);
}

#endif

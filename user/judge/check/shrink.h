/* SPDX-License-Identifier: GPL-2.0-only */
/* shrink.h: minimizes the witness of a violation. */
#ifndef CHAOS_CHECK_SHRINK_H
#define CHAOS_CHECK_SHRINK_H

#include "judge/check/check.h"
#include "judge/check/checkers/key_result.h"

#include <stddef.h>

/*
 * Reduces f->core (all operations if it is empty) to a small subset that is still a violation when
 * all other operations are relaxed. @ret_minimal is true if no operation of the subset can be
 * removed, and false if the search stopped at its limit.
 */
void shrink__core(enum checker c, const struct check_op *ops, size_t n,
		  const struct check_limits *l, struct key_result *f, bool *ret_minimal);

#endif

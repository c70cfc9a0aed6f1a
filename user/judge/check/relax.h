/* SPDX-License-Identifier: GPL-2.0-only */
/* relax.h: builds histories in which only some operations are constrained (see relax.c). */
#ifndef CHAOS_CHECK_RELAX_H
#define CHAOS_CHECK_RELAX_H

#include "judge/check/check.h"

#include <stddef.h>
#include <stdint.h>

struct relax {
	enum checker c;
	const struct check_op *ops;
	size_t n;
	size_t *by_value; /* the operations that change the object, sorted by value */
	size_t n_by_value;
	struct check_op *out;	  /* capacity @n */
	size_t *from;		  /* for each element of @out, its index in @ops */
	uint32_t *added;	  /* by operation: the round in which it was last added */
	uint32_t *searched;	  /* by index in @by_value: the round of the last search */
	uint16_t *searched_kinds; /* likewise: a bit for each kind of operation that searched */
	uint32_t round;		  /* incremented by each relax__build() */
};

void relax__init(struct relax *x, enum checker c, const struct check_op *ops, size_t n);
void relax__reset(struct relax *x);
/*
 * Fills x->out with the history in which only the operations @kept (ascending) are constrained.
 * Returns its length.
 */
size_t relax__build(struct relax *x, const size_t *kept, size_t n_kept);

#endif

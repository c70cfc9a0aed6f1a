/* SPDX-License-Identifier: GPL-2.0-only */
/* describe.h: describes a violation in one sentence. */
#ifndef CHAOS_CHECK_DESCRIBE_H
#define CHAOS_CHECK_DESCRIBE_H

#include "judge/check/check.h"

#include <stddef.h>

/* Sets the message and the anomaly of @ret. @witness are indexes into @ops, which are all of one key. */
void describe__violation(enum checker c, const struct check_op *ops, size_t n,
			 const size_t *witness, size_t n_witness, const struct check_names *names,
			 struct check_result *ret);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/* refusal.h: recognizes operations that a healthy server refused, by their recorded error. */
#ifndef CHAOS_ANALYSIS_REFUSAL_H
#define CHAOS_ANALYSIS_REFUSAL_H

#include <stdbool.h>

struct history_op;

/* Returns whether @o is a compare-and-set that found a value other than the expected one. */
bool refusal__cas_mismatch(const struct history_op *o);
/* Returns whether @o is an acquire that found the lock held by another client. */
bool refusal__lock_held(const struct history_op *o);

#endif

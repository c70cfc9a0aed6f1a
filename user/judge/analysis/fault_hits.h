/* SPDX-License-Identifier: GPL-2.0-only */
/* fault_hits.h: whether a fault hit any packet, and the likely reason if it did not. */
#ifndef CHAOS_ANALYSIS_FAULT_HITS_H
#define CHAOS_ANALYSIS_FAULT_HITS_H

#include "record/reader/history.h"

#include <stddef.h>

/* A packet that was matched but not affected, as by a small loss, was not hit. */
bool fault__hit_nothing(const struct history *h, size_t fault);
/*
 * Returns a clause with the likely reason, if the traffic between the fault's endpoints suggests
 * one, or else "". The caller frees it.
 */
char *fault__likely_reason(const struct history *h, const struct history_fault *f);
/*
 * Returns the occurrences, in order, that started nowhere because no endpoint had the role. They are
 * those of all faults that were written as one with @f. The caller frees .v.
 */
struct windows fault__skipped(const struct history *h, const struct history_fault *f);
/*
 * Returns the occurrences, in order, in which the fault @fault on packets has certainly hit none.
 * The caller frees .v.
 */
struct windows fault__without_hits(const struct history *h, size_t fault);
bool fault__is_sibling(const struct history_fault *a, const struct history_fault *b);

#endif

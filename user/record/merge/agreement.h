/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * agreement.h: checks that all nodes had a fault active at the same time. One node decides when a
 * trigger has occurred and who holds a role, and a node that such a decision never reaches cannot
 * notice that itself. Times are run time in ns.
 */
#ifndef CHAOS_RECORD_AGREEMENT_H
#define CHAOS_RECORD_AGREEMENT_H

#include "lib/window.h"

/* The changes of one fault on all nodes. Zero is empty; the owner frees @v. */
struct agreement {
	struct agreement_change *v;
	size_t n;
	bool sorted;
};

/* Notes that @node has armed (@active) or cleared this occurrence of the fault. */
void agreement__add(struct agreement *a, size_t node, size_t occurrence, int64_t t_ns, bool active);

/*
 * Returns true if @node missed a part of the fault that is longer than the tolerance of
 * impairment.h, or all of an occurrence, while it took part in the run (@present). The first such
 * part is in @ret. O(n) after the first call, which sorts the changes.
 */
bool agreement__find_missed(struct agreement *a, size_t node, struct window present,
			    struct window *ret);

#endif

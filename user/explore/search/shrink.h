/* SPDX-License-Identifier: GPL-2.0-only */
/* shrink.h: simpler forms of a trial that breaks a system. Pure. */
#ifndef CHAOS_SHRINK_H
#define CHAOS_SHRINK_H

#include "explore/search/trial.h"

/*
 * Write simplification number @i of @t to @ret. The greatest ones come first: fewer faults, then
 * fewer nodes, then both directions instead of one. False: there is no such number.
 */
bool shrink__simpler(const struct trial *t, const struct servers *p, size_t i, struct trial *ret);

/*
 * Returns the next length to try: between the longest that passes (0: none is known) and the
 * shortest that breaks the system. 0: they are so close that another trial would not help.
 */
int64_t shrink__between(int64_t passes_ns, int64_t breaks_ns);

#endif

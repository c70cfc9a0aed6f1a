/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * prefix.h: sets of addresses as lists of prefixes, and the difference of two sets. Pure functions.
 */
#ifndef CHAOS_PREFIX_H
#define CHAOS_PREFIX_H

#include "inject/datapath/dataplane.h"

struct prefixes {
	struct dp_prefix *v;
	size_t n;
};

void prefixes__reset(struct prefixes *p);
void prefixes__add(struct prefixes *p, struct dp_prefix x);

/* IPv4 becomes ::ffff:a.b.c.d. Bits after the length are cleared. */
struct dp_prefix prefix__make(int family, const uint8_t *addr, unsigned int len);
/* Compares by address, then by label, for qsort(). */
int prefix__order(const void *a, const void *b);
bool prefix__contains(const struct dp_prefix *outer, const struct dp_prefix *inner);

/* Removes @x from the set. A prefix that contains it is replaced by at most 128 longer ones. */
void prefixes__subtract(struct prefixes *p, struct dp_prefix x);

/* Sorts the addresses and removes duplicates. Returns the number that remain. */
size_t addrs__sort(struct chaos_addr *v, size_t n);

#endif

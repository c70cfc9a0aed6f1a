/* SPDX-License-Identifier: GPL-2.0-only */
/* prefix.h: sets of addresses as lists of prefixes, and the difference of two sets. Pure. */
#ifndef CHAOS_PREFIX_H
#define CHAOS_PREFIX_H

#include "inject/datapath/dataplane.h"

#include <stdbool.h>

struct prefixes {
	struct dp_prefix *v;
	size_t n;
};

void prefixes__reset(struct prefixes *p);
void prefixes__add(struct prefixes *p, struct dp_prefix x);

/* IPv4 becomes ::ffff:a.b.c.d. Bits after the length are cleared. */
struct dp_prefix prefix__make(int family, const uint8_t *addr, unsigned int len);
/* For qsort(): by address, then by label. */
int prefix__order(const void *a, const void *b);
bool prefix__contains(const struct dp_prefix *outer, const struct dp_prefix *inner);

/* Remove @x from the set: at most 128 smaller prefixes replace one that contains it. */
void prefixes__subtract(struct prefixes *p, struct dp_prefix x);

/* Sort addresses, and keep each once. Returns how many are left. */
size_t addrs__sort(struct chaos_addr *v, size_t n);

#endif

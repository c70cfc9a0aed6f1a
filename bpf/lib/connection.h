/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/* connection.h: a hash of a connection, the same in both directions. User space uses it too. */
#ifndef CONNECTION_H
#define CONNECTION_H

#include "rng.h"

static __always_inline __u64 connection__end(const struct chaos_addr *addr, __u16 port)
{
	__u64 high = (__u64)addr->w[0] << 32 | addr->w[1],
	      low = (__u64)addr->w[2] << 32 | addr->w[3];

	return rng__mix(rng__mix(high + port) ^ low);
}

static __always_inline __u64 connection__hash(const struct chaos_addr *a, __u16 a_port,
					      const struct chaos_addr *b, __u16 b_port, __u64 seed)
{
	return rng__mix(connection__end(a, a_port) + connection__end(b, b_port) + seed * RNG_STEP);
}

/* Like connection__hash(), but differs between the two directions. */
static __always_inline __u64 connection__one_way(const struct chaos_addr *src, __u16 sport,
						 const struct chaos_addr *dst, __u16 dport,
						 __u64 seed)
{
	return rng__mix(connection__hash(src, sport, dst, dport, seed) +
			connection__end(src, sport));
}

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * backoff.h: exponential backoff with full jitter, so that clients that failed together do not
 * retry together.
 */
#ifndef CHAOS_BACKOFF_H
#define CHAOS_BACKOFF_H

#include "lib/clock.h"
#include "lib/algo/rng.h"

#define BACKOFF_INITIAL_NS (200 * NS_PER_MS)
#define BACKOFF_MAX_NS (30 * NS_PER_S)
#define BACKOFF_MIN_NS (10 * NS_PER_MS) /* so that a random delay of 0 causes no busy loop */

/* Initialize with zeros, except for @rng, which must differ between clients. */
struct backoff {
	unsigned int failures;
	struct rng rng;
};

/* Returns the delay after a failure: random, up to a limit that doubles from 0.2 s to 30 s. */
static inline int64_t backoff__next(struct backoff *b)
{
	int64_t limit = BACKOFF_MAX_NS, ns;

	if (b->failures < 16 && BACKOFF_INITIAL_NS << b->failures < BACKOFF_MAX_NS)
		limit = BACKOFF_INITIAL_NS << b->failures;
	b->failures += b->failures < 16;
	ns = (int64_t)rng__below(&b->rng, (uint64_t)limit + 1);
	return ns < BACKOFF_MIN_NS ? BACKOFF_MIN_NS : ns;
}

/* Call after a success. */
static inline void backoff__reset(struct backoff *b)
{
	b->failures = 0;
}

/* Call after a partial success. The next limit is then at most 3.2 s. */
static inline void backoff__reduce(struct backoff *b)
{
	b->failures = b->failures < 4 ? b->failures : 4;
}

/* A random delay from @lo to @hi. */
static inline int64_t backoff__between(struct backoff *b, int64_t lo, int64_t hi)
{
	return lo + (int64_t)rng__below(&b->rng, (uint64_t)(hi - lo) + 1);
}

#endif

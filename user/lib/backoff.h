/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * backoff.h: how long to wait before the next attempt. Exponential with full jitter: many clients
 * that failed at once do not come back at once.
 */
#ifndef CHAOS_BACKOFF_H
#define CHAOS_BACKOFF_H

#include "lib/clock.h"
#include "lib/algo/rng.h"

#define BACKOFF_INITIAL_NS (200 * NS_PER_MS)
#define BACKOFF_MAX_NS (30 * NS_PER_S)
#define BACKOFF_MIN_NS (10 * NS_PER_MS) /* a random delay may be 0: a loop must not spin */

/* Zeroed at first, except @rng, which must differ between clients. */
struct backoff {
	unsigned int failures;
	struct rng rng;
};

/*
 * After a failure: a random delay from 0 to a limit, which is 0.2 s at first and doubles up to 30
 * s.
 */
static inline int64_t backoff__next(struct backoff *b)
{
	int64_t limit = BACKOFF_MAX_NS, ns;

	if (b->failures < 16 && BACKOFF_INITIAL_NS << b->failures < BACKOFF_MAX_NS)
		limit = BACKOFF_INITIAL_NS << b->failures;
	b->failures += b->failures < 16;
	ns = (int64_t)rng__below(&b->rng, (uint64_t)limit + 1);
	return ns < BACKOFF_MIN_NS ? BACKOFF_MIN_NS : ns;
}

/* After a success. */
static inline void backoff__reset(struct backoff *b)
{
	b->failures = 0;
}

/* After a partial success: the next limit is at most 3.2 s. */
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

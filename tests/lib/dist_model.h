/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dist_model.h: the draw of a delay from the tables of user/lib/algo/dist.h, as the packet path
 * does it, in the same integers. Tests compare the packet path with it.
 */
#ifndef TESTS_DIST_MODEL_H
#define TESTS_DIST_MODEL_H

#include "lib/algo/dist.h"

#include <stdbool.h>

enum {
	DIST_PHI_SHIFT = 4,    /* 65536 values of z to DIST_COPULA_LEN entries */
	DIST_INDEX_SHIFT = 20, /* 2^32 values of u to DIST_COPULA_LEN entries */
	DIST_Z_MAX = INT16_MAX,
	DIST_WEIGHT_BITS = 16,
};
_Static_assert(DIST_COPULA_LEN << DIST_PHI_SHIFT == 65536, "z to the Phi table");
_Static_assert((1ULL << 32) >> DIST_INDEX_SHIFT == DIST_COPULA_LEN, "u to the normal table");

/* What one edge remembers of its jitter. Both tables have DIST_COPULA_LEN entries. */
struct dist_copula {
	const int16_t *normal;
	const uint32_t *phi;
	uint32_t correlation, innovation; /* 2^16 = 1, from dist__weights() */
	int32_t z;			  /* of the packet before, in 1/8192 */
	bool known;			  /* there was a packet before */
};

/*
 * Make a uniform number that is correlated with the one before, from the independent number @u. For
 * both, 2^32 means 1. The autocorrelation of the normal process (lag 1) is rho. For the uniform
 * numbers it is 6/pi asin(rho/2), which is also the rank correlation of the delays.
 */
static inline uint32_t dist__correlate(struct dist_copula *c, uint32_t u)
{
	int64_t z, innovation;

	if (!c->correlation)
		return u;
	z = innovation = c->normal[u >> DIST_INDEX_SHIFT];
	/*
	 * The first draw has none before it. Round to the nearest: to round down would add up to a
	 * bias.
	 */
	if (c->known)
		z = (c->z * (int64_t)c->correlation + innovation * c->innovation +
		     (1 << (DIST_WEIGHT_BITS - 1))) >>
		    DIST_WEIGHT_BITS;
	if (z > DIST_Z_MAX)
		z = DIST_Z_MAX;
	if (z < -DIST_Z_MAX)
		z = -DIST_Z_MAX;
	c->known = true;
	c->z = (int32_t)z;
	return c->phi[(uint32_t)(z + DIST_Z_MAX + 1) >> DIST_PHI_SHIFT];
}

/*
 * The delay that @u picks: mu + sigma * t / 8192, not below 0; @table NULL: uniform over
 * mu - sigma ... mu + sigma. ns; @mu_ns below 2^62, @sigma_ns in 0 ... 2^38 (274 s).
 */
static inline int64_t dist__delay(const int16_t *table, size_t n, int64_t mu_ns, int64_t sigma_ns,
				  uint32_t u)
{
	int64_t ns;

	if (table)
		ns = mu_ns + ((sigma_ns * table[((uint64_t)u * n) >> 32]) >> 13);
	else
		ns = mu_ns - sigma_ns + ((2 * sigma_ns * (int64_t)(u >> 8)) >> 24);
	return ns > 0 ? ns : 0;
}
_Static_assert(DIST_UNIT == 1 << 13, "the shift of dist__delay()");

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dist_model.h: samples a delay from the tables of user/lib/algo/dist.h with the same integer
 * arithmetic as the packet path. Tests compare the packet path with it.
 */
#ifndef TESTS_DIST_MODEL_H
#define TESTS_DIST_MODEL_H

#include "lib/algo/dist.h"

enum {
	DIST_PHI_SHIFT = 4,    /* 65536 values of z to DIST_COPULA_LEN entries */
	DIST_INDEX_SHIFT = 20, /* 2^32 values of u to DIST_COPULA_LEN entries */
	DIST_Z_MAX = INT16_MAX,
	DIST_WEIGHT_BITS = 16,
};
static_assert(DIST_COPULA_LEN << DIST_PHI_SHIFT == 65536, "z to the Phi table");
static_assert((1ULL << 32) >> DIST_INDEX_SHIFT == DIST_COPULA_LEN, "u to the normal table");

/* The jitter state of one edge. Both tables have DIST_COPULA_LEN entries. */
struct dist_copula {
	const int16_t *normal;
	const uint32_t *phi;
	uint32_t correlation, innovation; /* 2^16 = 1, from dist__weights() */
	int32_t z;			  /* of the previous packet, in 1/8192 */
	bool known;			  /* there was a previous packet */
};

/*
 * Turns the independent uniform number @u into one that is correlated with the previous result.
 * Both are scaled so that 2^32 means 1. The lag-1 autocorrelation of the normal process is rho.
 * That of the uniform numbers is 6/pi asin(rho/2), which is also the rank correlation of the
 * delays.
 */
static inline uint32_t dist__correlate(struct dist_copula *c, uint32_t u)
{
	int64_t z, innovation;

	if (!c->correlation)
		return u;
	z = innovation = c->normal[u >> DIST_INDEX_SHIFT];
	/*
	 * The first sample has no predecessor. Round to nearest, because truncation would
	 * accumulate a bias.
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
 * Returns the delay in ns that @u selects: mu + sigma * t / 8192, but not below 0. If @table is
 * NULL, it is uniform over mu - sigma ... mu + sigma. @mu_ns is below 2^62, and @sigma_ns in 0 ...
 * 2^38 (274 s).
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
static_assert(DIST_UNIT == 1 << 13, "the shift of dist__delay()");

#endif

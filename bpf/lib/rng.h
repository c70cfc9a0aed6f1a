/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * rng.h: reproducible random numbers. Each is a hash of the seed, the edge (a fault with one
 * sender and one receiver), the packet's stream offset and its purpose. Each input goes through the
 * finaliser of SplitMix64 (Steele, Lea, Flood, OOPSLA 2014; variant 13 of Stafford's mixers), so
 * similar seeds and offsets give independent numbers.
 */
#ifndef RNG_H
#define RNG_H

#define RNG_STEP 0x9e3779b97f4a7c15ULL

static __always_inline __u64 rng__mix(__u64 z)
{
	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
	return z ^ (z >> 31);
}

/* Returns the generator's counter at @offset between two endpoints. It grows by RNG_STEP. */
static __always_inline __u64 rng__counter(__u64 seed, __u32 src_endpoint, __u32 dst_endpoint,
					  __u64 offset)
{
	__u64 edge =
		rng__mix(rng__mix(seed) + (((__u64)src_endpoint << 32) | dst_endpoint) * RNG_STEP);

	return edge + (offset + 1) * RNG_STEP;
}

/* Returns the base of the random numbers for the packet at @offset between two endpoints. */
static __always_inline __u64 rng__at(__u64 seed, __u32 src_endpoint, __u32 dst_endpoint,
				     __u64 offset)
{
	return rng__mix(rng__counter(seed, src_endpoint, dst_endpoint, offset));
}

#endif

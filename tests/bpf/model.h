/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * model.h: an independent model of the generator in bpf/lib/rng.h, so that a test can predict each
 * packet's random numbers, and of the distribution tables that user space loads.
 */
#ifndef MODEL_H
#define MODEL_H

#include "harness.h"

#include "lib/algo/dist.h"

static inline uint64_t model__mix(uint64_t z)
{
	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
	return z ^ (z >> 31);
}

/*
 * Returns the 32 random bits for @purpose, the bit of a fault type, of packet @ordinal in the first
 * UDP flow from a to b on port 1.
 */
static inline uint32_t model__draw(uint64_t seed, uint64_t ordinal, uint32_t purpose)
{
	static const uint64_t step = 0x9e3779b97f4a7c15ULL;
	const uint64_t position = model__mix(IPPROTO_UDP << 16 | 1) + (1ULL << 47) + ordinal;
	uint64_t edge =
		model__mix(model__mix(seed) + ((uint64_t)ENDPOINT_A << 32 | ENDPOINT_B) * step);
	uint64_t packet = model__mix(edge + (position + 1) * step);

	return (uint32_t)(model__mix(packet + purpose * step) >> 32);
}

struct model_tables {
	int16_t normal[CHAOS_TABLE_LEN], pareto[CHAOS_TABLE_LEN], paretonormal[CHAOS_TABLE_LEN];
	uint32_t phi[CHAOS_TABLE_LEN];
};

static inline void model__put(struct fixture *b, uint32_t i, int32_t value)
{
	assert_int_equal(
		bpf_map_update_elem(bpf_map__fd(b->line->maps.tables), &i, &value, BPF_ANY), 0);
}

/* Writes the distributions to the tables map of @b. */
static inline void model__load(struct fixture *b, struct model_tables *t)
{
	assert_int_equal(dist__build(DIST_NORMAL, t->normal, CHAOS_TABLE_LEN), 0);
	assert_int_equal(dist__build(DIST_PARETO, t->pareto, CHAOS_TABLE_LEN), 0);
	assert_int_equal(dist__build(DIST_PARETONORMAL, t->paretonormal, CHAOS_TABLE_LEN), 0);
	assert_int_equal(dist__phi(t->phi, CHAOS_TABLE_LEN), 0);
	for (uint32_t i = 0; i < CHAOS_TABLE_LEN; i++) {
		model__put(b, CHAOS_TABLE_NORMAL + i, t->normal[i]);
		model__put(b, CHAOS_TABLE_PHI + i, (int32_t)t->phi[i]);
		model__put(b, CHAOS_TABLE_PARETO + i, t->pareto[i]);
		model__put(b, CHAOS_TABLE_PARETONORMAL + i, t->paretonormal[i]);
	}
}

/*
 * Returns how long after its sender's departure time a packet leaves the delay line. That time is
 * in the future and is honoured, so the result does not depend on the kernel's clock.
 */
enum { MODEL_AHEAD_NS = 900000000 };

static inline struct delay_line_result model__decide(struct fixture *b, const struct frame *f,
						     int64_t *ret_delay_ns)
{
	uint64_t pace_ns = now_ns() + MODEL_AHEAD_NS;
	struct delay_line_result d = fixture__apply_at(b, f, pace_ns);

	if (now_ns() >= pace_ns)
		fail_msg("this machine stalled for nearly a second");
	*ret_delay_ns = d.lost ? -1 : (int64_t)(d.due_ns - pace_ns);
	return d;
}

static inline int64_t model__delay(struct fixture *b, const struct frame *f)
{
	int64_t ns;

	assert_false(model__decide(b, f, &ns).lost);
	return ns;
}

#endif

// SPDX-License-Identifier: GPL-2.0-only
/* What a plan's rules require of the delay line: delay_line__needs(). */
#include "unit/unit.h"

#include "inject/datapath/delay_line/delay_line.h"

#include <string.h>

#define MS 1000000ULL

static struct delay_line_needs needs(const struct chaos_rule *rules, size_t n)
{
	struct dp_fault faults[4] = {0};
	const struct dp_plan plan = {.faults = faults, .n_faults = n};

	assert_true(n <= 4);
	for (size_t i = 0; i < n; i++)
		faults[i].rule = rules[i];
	return delay_line__needs(&plan);
}

static void test_partitions_need_none(void **state)
{
	const struct chaos_rule cuts[2] = {{.types = CHAOS_BIT_PARTITION},
					   {.types = CHAOS_BIT_PARTITION}};
	struct delay_line_needs n = needs(cuts, 2);

	assert_false(n.any || n.segments || n.queued || n.checksums || n.longest_ns);
}

/* Only a constant delay is the same for a GSO packet and for its segments. */
static void test_wire_packets(void **state)
{
	struct chaos_rule r = {.types = CHAOS_BIT_DELAY, .delay.latency_ns = {20 * MS, 20 * MS}};
	struct delay_line_needs n = needs(&r, 1);

	assert_true(n.any && n.queued && !n.segments && !n.checksums);
	assert_int_equal(n.longest_ns, 20 * MS);
	r.delay.jitter_ns = (struct chaos_param){0, MS};
	assert_true(needs(&r, 1).segments);
	r.delay.jitter_ns = (struct chaos_param){0, 0};
	r.match.nth = 3;
	assert_true(needs(&r, 1).segments);
	r.match.nth = 0;
	r.types |= CHAOS_BIT_REORDER;
	assert_true(needs(&r, 1).segments);
	r.types &= ~CHAOS_BIT_REORDER;
	r.match.flags = CHAOS_MATCH_LENGTH;
	assert_true(needs(&r, 1).segments);
	r = (struct chaos_rule){.types = CHAOS_BIT_LOSS};
	n = needs(&r, 1);
	assert_true(n.any && n.segments && !n.queued && !n.checksums);
}

/* A fault that rewrites a packet needs its checksum to be complete. */
static void test_checksums(void **state)
{
	static const uint32_t rewriting[] = {CHAOS_BIT_CORRUPT, CHAOS_BIT_RESET, CHAOS_BIT_REJECT,
					     CHAOS_BIT_MTU};

	for (size_t i = 0; i < sizeof(rewriting) / sizeof(*rewriting); i++) {
		const struct chaos_rule r = {.types = rewriting[i]};

		assert_true(needs(&r, 1).checksums);
	}
}

/* The delays of rules add up, to at most half of fq's 32-bit range of microseconds. */
static void test_longest(void **state)
{
	struct chaos_rule r[3] = {
		{.types = CHAOS_BIT_DELAY,
		 .delay = {.latency_ns = {MS, 10 * MS}, .jitter_ns = {2 * MS, MS}}},
		{.types = CHAOS_BIT_RATE,
		 .rate = {.bytes_per_s = {65536000, 131072000}, .queue_ns = 5 * MS}},
		{.types = CHAOS_BIT_RATE, .rate = {.bytes_per_s = {1, 1}}},
	};

	assert_int_equal(needs(r, 1).longest_ns, 18 * MS);
	/* 5 ms of queue, and 65,536 bytes behind it at the lower rate. */
	assert_int_equal(needs(r, 2).longest_ns, 18 * MS + 6 * MS);
	assert_int_equal(needs(r, 3).longest_ns, LINE_LONGEST_NS);
	assert_true(2 * LINE_LONGEST_NS / 1000 <= UINT32_MAX);
}

UNIT_TESTS(cmocka_unit_test(test_partitions_need_none), cmocka_unit_test(test_wire_packets),
	   cmocka_unit_test(test_checksums), cmocka_unit_test(test_longest))

// SPDX-License-Identifier: GPL-2.0-only
/*
 * Loss: its rate is within 4 standard errors of p (a false positive rate of 1 in 16,000; the seeds
 * are fixed), the same seed gives the same decisions, and they are independent.
 */
#include "harness.h"

enum { DRAWS = 100000, DECISIONS = 4000 };

static struct chaos_rule loss_rule(double p, uint64_t seed)
{
	return (struct chaos_rule){
		.types = CHAOS_BIT_LOSS, .seed = seed, .loss = {.probability = probability_of(p)}};
}

static struct frame packet(void)
{
	return udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
}

static void test_ratio(void **state)
{
	static const double ps[] = {0.0005, 0.001, 0.01, 0.1, 0.25, 0.5, 0.9, 0.999};
	struct frame f = packet();

	(void)state;
	for (size_t i = 0; i < sizeof(ps) / sizeof(ps[0]); i++)
		for (uint64_t seed = 0; seed < 3; seed++) {
			struct chaos_rule rule = loss_rule(ps[i], seed);
			struct chaos_edge_counts c;
			_fixture_ struct fixture b;

			fixture__open_default(&b);
			fixture__fault(&b, &rule);
			fixture__apply_times(&b, &f, DRAWS);
			c = fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B);
			assert_int_equal(c.matched, DRAWS);
			assert_ratio("lost", (double)c.dropped, ps[i], DRAWS);
		}
}

static void test_never_and_always(void **state)
{
	static const struct {
		uint64_t threshold, lost;
	} cases[] = {{0, 0}, {1ULL << 32, DRAWS}, {UINT64_MAX, DRAWS}};
	struct frame f = packet();

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		struct chaos_rule rule = loss_rule(0, 1);
		_fixture_ struct fixture b;

		rule.loss.probability.p =
			(struct chaos_param){cases[i].threshold, cases[i].threshold};
		fixture__open_default(&b);
		fixture__fault(&b, &rule);
		fixture__apply_times(&b, &f, DRAWS);
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).dropped,
				 cases[i].lost);
	}
}

/* Whether each packet is lost at p = 1/2. */
static void decide(uint64_t seed, enum chaos_direction dir, bool is_lost[DECISIONS])
{
	struct chaos_rule rule = loss_rule(0.5, seed);
	struct frame f = packet();
	_fixture_ struct fixture b;

	fixture__open_default(&b);
	fixture__set_port_direction(&b, dir);
	fixture__fault(&b, &rule);
	for (size_t i = 0; i < DECISIONS; i++)
		is_lost[i] = fixture__lost(&b, &f);
}

static double count_equal(const bool *a, const bool *b, size_t n)
{
	double same = 0;

	for (size_t i = 0; i < n; i++)
		same += a[i] == b[i];
	return same;
}

static void test_seed_decides(void **state)
{
	bool a[DECISIONS], again[DECISIONS], next_seed[DECISIONS], shifted[DECISIONS];

	(void)state;
	decide(42, CHAOS_INGRESS, a);
	decide(42, CHAOS_EGRESS, again);
	assert_memory_equal(a, again, sizeof(a));
	/*
	 * Other seeds agree on half of the packets: both the next seed, and one for which plain
	 * SplitMix64 would give the same sequence shifted by one.
	 */
	decide(43, CHAOS_INGRESS, next_seed);
	assert_ratio("equal", count_equal(a, next_seed, DECISIONS), 0.5, DECISIONS);
	decide(42 + 0x9e3779b97f4a7c15ULL, CHAOS_INGRESS, shifted);
	assert_ratio("equal", count_equal(a, shifted, DECISIONS), 0.5, DECISIONS);
	assert_ratio("equal", count_equal(a + 1, shifted, DECISIONS - 1), 0.5, DECISIONS - 1);
}

/* The loss of a packet is independent of that of later ones. */
static void test_independent(void **state)
{
	bool is_lost[DECISIONS];

	(void)state;
	decide(7, CHAOS_INGRESS, is_lost);
	for (size_t lag = 1; lag <= 16; lag++)
		assert_ratio("equal", count_equal(is_lost, is_lost + lag, DECISIONS - lag), 0.5,
			     (double)(DECISIONS - lag));
}

/* Two rules have separate random numbers, and the second applies to what the first passed. */
static void test_two_rules(void **state)
{
	struct chaos_rule first = loss_rule(0.3, 1), second = loss_rule(0.3, 1);
	struct chaos_pair pair = {.n_rules = 2};
	struct chaos_edge_counts one, two;
	struct frame f = packet();
	_fixture_ struct fixture b;

	(void)state;
	second.fault = 1;
	second.seed = 2;
	fixture__open_default(&b);
	fixture__window(&b, 1, 0, 0, FOREVER);
	pair.rule[0] = fixture__rule(&b, &first);
	pair.rule[1] = fixture__rule(&b, &second);
	fixture__pair(&b, GROUP_A, GROUP_B, b.port_direction, &pair);
	fixture__apply_times(&b, &f, DRAWS);
	one = fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B);
	two = fixture__edge(&b, 1, ENDPOINT_A, ENDPOINT_B);
	assert_ratio("first rule", (double)one.dropped, 0.3, DRAWS);
	assert_int_equal(two.matched, DRAWS - one.dropped);
	assert_ratio("second rule", (double)two.dropped, 0.3, (double)two.matched);
}

/*
 * GSO: a fraction p of the segments is lost, in whole skbs. Counters count segments and wire bytes.
 */
static void test_gso(void **state)
{
	enum { SEGS = 45, SKBS = 50000, PAYLOAD = 500 };
	struct frame f = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, TCP_ACK);
	struct chaos_rule rule = loss_rule(0.01, 5);
	struct chaos_edge_counts c;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__fault(&b, &rule);
	frame__bytes(&f, NULL, PAYLOAD);
	f.data[ETH_HLEN + 2] = (20 + 20 + PAYLOAD) >> 8; /* the IP total length */
	f.data[ETH_HLEN + 3] = (20 + 20 + PAYLOAD) & 255;
	b.gso_segs = SEGS;
	b.gso_size = 1448;
	fixture__apply_times(&b, &f, SKBS);
	c = fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B);
	assert_int_equal(c.matched, (uint64_t)SEGS * SKBS);
	assert_int_equal(c.matched_bytes, (f.len + (SEGS - 1) * (ETH_HLEN + 20 + 20)) * SKBS);
	assert_int_equal(c.dropped % SEGS, 0);
	assert_ratio("lost", (double)c.dropped / SEGS, 0.01, SKBS);

	/* Some kernels leave gso_segs at 0 in packets from a virtual machine. */
	b.gso_segs = 0;
	b.gso_size = 99;
	fixture__apply_times(&b, &f, 1);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched - c.matched, 6);
}

/* Five segments of 80 bytes leave 100 for the headers inside a tunnel, which each segment repeats. */
static void test_gso_in_a_tunnel(void **state)
{
	struct frame f = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, TCP_ACK);
	struct chaos_rule rule = loss_rule(0.01, 5);
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__fault(&b, &rule);
	frame__bytes(&f, NULL, 500);
	f.data[ETH_HLEN + 2] = (20 + 20 + 500) >> 8;
	f.data[ETH_HLEN + 3] = (20 + 20 + 500) & 255;
	b.gso_segs = 5;
	b.gso_size = 80;
	fixture__apply_times(&b, &f, 1);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched_bytes,
			 5 * (ETH_HLEN + 20 + 20 + 100 + 80));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_ratio),		bpf_test(test_never_and_always),
		bpf_test(test_seed_decides),	bpf_test(test_independent),
		bpf_test(test_two_rules),	bpf_test(test_gso),
		bpf_test(test_gso_in_a_tunnel),
	};

	return harness__main("loss", tests, sizeof(tests) / sizeof(tests[0]));
}

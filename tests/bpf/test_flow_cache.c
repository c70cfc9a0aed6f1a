// SPDX-License-Identifier: GPL-2.0-only
/*
 * The fast path (lib/flow_cache.h) reaches the same verdicts as the slow path. Two fixtures have the
 * same rules. One has the flow cache enabled, and gets each packet three times so that it is
 * cached.
 */
#include "harness.h"

enum { ROUNDS = 40, PACKETS = 60, TIMES = 3 };

enum { SLOW_PATH, FAST_PATH };

static void open_both(struct fixture b[2])
{
	harness__fast_path = false;
	fixture__open_default(&b[SLOW_PATH]);
	harness__fast_path = true;
	fixture__open_default(&b[FAST_PATH]);
	harness__fast_path = false;
}

static void close_both(struct fixture b[2])
{
	fixture__close(&b[SLOW_PATH]);
	fixture__close(&b[FAST_PATH]);
}

/* --- random inputs ---------------------------------------------------------------------------- */

static uint32_t pick(uint32_t n)
{
	return (uint32_t)rand() % n;
}

static const char *const addresses[][2] = {{"10.0.0.1", "2001:db8::1"},
					   {"10.0.0.2", "2001:db8::2"},
					   {"10.0.0.3", "2001:db8::3"},
					   {"192.0.2.9", "2001:db8::9"},
					   {"224.0.0.5", "ff02::5"}};

static struct frame some_frame(void)
{
	const uint32_t v6 = pick(2), kind = pick(8);
	const char *from = addresses[pick(4)][v6], *to = addresses[pick(5)][v6];
	const uint16_t port = pick(2) ? 80 : 81;
	struct frame f = {.len = 0};

	switch (kind) {
	case 0:
		frame__eth(&f, ETH_P_ARP);
		frame__arp(&f, 1, addresses[pick(4)][0], addresses[pick(4)][0]);
		return f;
	case 1:
		frame__eth(&f, v6 ? ETH_P_IPV6 : ETH_P_IP);
		if (v6)
			frame__ipv6(&f, from, to, IPPROTO_ICMPV6);
		else
			frame__ipv4(&f, from, to, IPPROTO_ICMP, 0, 0);
		frame__icmp(&f, v6 ? (uint8_t)(128 + pick(8)) : 8);
		frame__finish(&f);
		return f;
	case 2:
		frame__eth(&f, ETH_P_IP);
		/* A later fragment has no ports. */
		frame__ipv4(&f, addresses[pick(4)][0], addresses[pick(5)][0], IPPROTO_UDP, 100, 4);
		frame__payload(&f, 64);
		frame__finish(&f);
		return f;
	case 3:
	case 4:
		return tcp_frame(from, port, to, 1000, TCP_SYN);
	default:
		return udp_frame(from, port, to, 1000);
	}
}

static struct chaos_match some_match(void)
{
	static const struct chaos_match matches[] = {
		{.proto = 0},
		{.flags = CHAOS_MATCH_NEIGHBOUR},
		{.proto = IPPROTO_UDP},
		{.n_port = 1, .port = {{80, 80}}},
		{.n_port = 1, .port = {{80, 80}}, .flags = CHAOS_MATCH_NOT_PORT},
		{.n_sport = 1, .sport = {{80, 80}}, .flags = CHAOS_MATCH_PORTLESS},
		{.tcp_mask = TCP_SYN, .tcp_flags = TCP_SYN},
		{.ratio = 1U << 31, .conn_seed = 7},
		{.observe_only = 1},
		{.part = CHAOS_PART_RESPONSES},
		{.part = CHAOS_PART_OTHERS},
		{.part = CHAOS_PART_MULTICAST},
		{.flags = CHAOS_MATCH_LENGTH, .length_lo = 1, .length_hi = 40},
	};

	/* Half of the rules match all packets. */
	return matches[pick(2) ? 0 : pick(sizeof(matches) / sizeof(matches[0]))];
}

/* --- both fixtures ---------------------------------------------------------------------------- */

static void add_rules(struct fixture b[2])
{
	static const uint32_t groups[] = {CHAOS_GROUP_OTHER, GROUP_A, GROUP_B, GROUP_C};
	const uint32_t src = groups[pick(4)], dst = groups[pick(4)];
	struct chaos_rule rule[2] = {
		{.types = CHAOS_BIT_PARTITION, .fault = pick(3), .match = some_match()},
		{.types = CHAOS_BIT_PARTITION, .fault = pick(3), .match = some_match()}};
	const uint32_t n = 1 + pick(2);

	for (struct fixture *x = b; x < b + 2; x++) {
		struct chaos_pair pair = {.n_rules = n};

		for (uint32_t i = 0; i < n; i++)
			pair.rule[i] = fixture__rule(x, &rule[i]);
		fixture__pair(x, src, dst, CHAOS_INGRESS, &pair);
	}
}

static void change(struct fixture b[2])
{
	const uint32_t fault = pick(3), who = pick(4);
	const uint64_t end = pick(3) ? FOREVER : 0;
	const uint32_t what = pick(8);

	add_rules(b);
	for (struct fixture *x = b; x < b + 2; x++) {
		fixture__window(x, fault, 0, 0, end);
		if (!what)
			fixture__exempt(x, addresses[who][0], 80, IPPROTO_TCP);
		if (what == 1)
			fixture__ident(x, addresses[who][0], GROUP_C, ENDPOINT_C);
	}
}

static void compare(struct fixture b[2])
{
	const struct frame f = some_frame();
	const enum chaos_direction dir = pick(4) ? CHAOS_INGRESS : CHAOS_EGRESS;

	for (int i = 0; i < TIMES; i++) {
		bool want = fixture__drops(&b[SLOW_PATH], dir, &f);

		if (fixture__drops(&b[FAST_PATH], dir, &f) != want)
			fail_msg("%s, but the slow path has the opposite verdict",
				 want ? "passes" : "is dropped");
	}
}

static void compare_counts(struct fixture b[2])
{
	const struct chaos_stats slow = fixture__stats(&b[SLOW_PATH]),
				 fast = fixture__stats(&b[FAST_PATH]);

	assert_int_equal(slow.packets, fast.packets);
	assert_int_equal(slow.exempted, fast.exempted);
	for (uint32_t fault = 0; fault < 3; fault++)
		for (uint32_t src = 0; src < 4; src++)
			for (uint32_t dst = 0; dst < 4; dst++) {
				struct chaos_edge_counts x = fixture__edge(&b[SLOW_PATH], fault,
									   src, dst),
							 y = fixture__edge(&b[FAST_PATH], fault,
									   src, dst);

				assert_int_equal(x.matched, y.matched);
				assert_int_equal(x.matched_bytes, y.matched_bytes);
				assert_int_equal(x.dropped, y.dropped);
				assert_int_equal(!x.first_hit_ns, !y.first_hit_ns);
			}
}

static void test_same_decisions(void **state)
{
	struct fixture b[2];

	(void)state;
	srand(1);
	open_both(b);
	for (int round = 0; round < ROUNDS; round++) {
		change(b);
		for (int i = 0; i < PACKETS; i++)
			compare(b);
	}
	compare_counts(b);
	close_both(b);
}

/* A partition ends with its window even if its addresses are cached. */
static void test_window_ends(void **state)
{
	const struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	struct fixture b[2];

	(void)state;
	open_both(b);
	fixture__partition(&b[FAST_PATH], NULL);
	for (int i = 0; i < TIMES; i++)
		assert_true(fixture__drops(&b[FAST_PATH], CHAOS_INGRESS, &f));
	fixture__window(&b[FAST_PATH], 0, 0, 0, now_ns());
	assert_false(fixture__drops(&b[FAST_PATH], CHAOS_INGRESS, &f));
	fixture__window(&b[FAST_PATH], 0, 1, 0, FOREVER);
	assert_true(fixture__drops(&b[FAST_PATH], CHAOS_INGRESS, &f));
	fixture__arm(&b[FAST_PATH], 0);
	assert_false(fixture__drops(&b[FAST_PATH], CHAOS_INGRESS, &f));
	close_both(b);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_same_decisions),
		bpf_test(test_window_ends),
	};

	/* Whether a fragment is a response depends on the packets that its CPU has seen. */
	stay_on_one_cpu(true);
	return harness__main("flow_cache", tests, sizeof(tests) / sizeof(tests[0]));
}

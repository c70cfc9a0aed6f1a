// SPDX-License-Identifier: GPL-2.0-only
/* Several faults in one rule and several rules on one pair apply in order and independently. */
#include "model.h"

#include <math.h>

enum { MS = 1000000, PACKETS = 4000 };

static struct frame packet(size_t payload)
{
	struct frame f = tcp_frame("10.0.0.1", 1000, "10.0.0.2", 80, TCP_ACK);

	f.data[f.l3 + 1] = 2; /* ECT(0) */
	frame__payload(&f, payload);
	frame__finish(&f);
	return f;
}

static struct chaos_edge_counts edge(struct fixture *b, uint32_t fault)
{
	return fixture__edge(b, fault, ENDPOINT_A, ENDPOINT_B);
}

/* All faults that a packet can survive, at once. */
static void test_all_in_one(void **state)
{
	struct chaos_rule r = {
		.types = CHAOS_BIT_DUPLICATE | CHAOS_BIT_RESET | CHAOS_BIT_REJECT | CHAOS_BIT_MTU |
			 CHAOS_BIT_LOSS | CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN | CHAOS_BIT_RATE |
			 CHAOS_BIT_DELAY,
		.seed = 1,
		.corrupt = {probability_of(1), .silent = 1},
		.ecn = probability_of(1),
		.mtu = {constant_param(1500)},
		.rate = {.bytes_per_s = constant_param(1000000)},
		.delay = {.latency_ns = constant_param(20 * MS)},
	};
	struct frame f = packet(946); /* 1000 bytes */
	struct delay_line_result d;
	struct parsed_frame s;
	_fixture_ struct fixture b;
	int64_t ns;

	(void)state;
	assert_int_equal(f.len, 1000);
	fixture__open_default(&b);
	fixture__fault(&b, &r);
	d = model__decide(&b, &f, &ns);
	s = frame__parse(&d.out);
	/* Serialization time, then propagation delay. */
	assert_int_equal(ns, 21 * MS);
	assert_true(s.ip_valid && s.l4_valid);
	assert_int_equal(d.out.data[f.l3 + 1] & 3, 3);
	assert_memory_not_equal(d.out.data + s.payload, f.data + s.payload, f.len - s.payload);
	assert_int_equal(edge(&b, 0).matched, 1);
	assert_int_equal(edge(&b, 0).delayed, 1);
	assert_int_equal(edge(&b, 0).shaped, 1);
	assert_int_equal(edge(&b, 0).marked, 1);
	assert_int_equal(edge(&b, 0).corrupted, 1);
	assert_int_equal(edge(&b, 0).dropped, 0);
}

/* The first fault that drops a packet, in bit order, ends its processing. */
static void test_a_drop_ends_processing(void **state)
{
	static const struct {
		uint32_t actions;
		size_t counter; /* the only one besides dropped that counts the packet */
	} cases[] = {
#define CASE(more, counter) {more, offsetof(struct chaos_edge_counts, counter)}
		CASE(CHAOS_BIT_LOSS, dropped),
		CASE(CHAOS_BIT_LOSS | CHAOS_BIT_MTU, dropped),
		CASE(CHAOS_BIT_LOSS | CHAOS_BIT_MTU | CHAOS_BIT_REJECT, rejected),
		CASE(CHAOS_BIT_LOSS | CHAOS_BIT_MTU | CHAOS_BIT_REJECT | CHAOS_BIT_RESET, reset),
		CASE(CHAOS_BIT_LOSS | CHAOS_BIT_RESET | CHAOS_BIT_PARTITION, dropped),
#undef CASE
	};
	struct frame f = packet(946);

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct chaos_rule r = {
			.types = cases[i].actions | CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN |
				 CHAOS_BIT_RATE | CHAOS_BIT_DELAY,
			.reset = {probability_of(1), CHAOS_RESET_SENDER},
			.reject = {probability_of(1)},
			.mtu = {constant_param(500)},
			.loss = {.probability = probability_of(1)},
			.corrupt = {probability_of(1)},
			.ecn = probability_of(1),
			.rate = {.bytes_per_s = constant_param(1)},
			.delay = {.latency_ns = constant_param(MS)},
		};
		struct chaos_edge_counts c;
		_fixture_ struct fixture b;
		uint64_t n;

		fixture__open_default(&b);
		fixture__fault(&b, &r);
		fixture__apply(&b, &f);
		c = edge(&b, 0);
		memcpy(&n, (char *)&c + cases[i].counter, sizeof(n));
		assert_int_equal(n, 1);
		assert_int_equal(c.dropped, 1);
		assert_int_equal(c.rejected + c.reset + c.corrupted + c.marked + c.shaped +
					 c.delayed,
				 cases[i].counter != offsetof(struct chaos_edge_counts, dropped));
	}
}

/* The second rule does not see what the first drops, and has its own random numbers. */
static void test_two_losses(void **state)
{
	struct chaos_rule rules[] = {
		{.types = CHAOS_BIT_LOSS, .seed = 1, .loss = {.probability = probability_of(0.2)}},
		{.fault = 1,
		 .types = CHAOS_BIT_LOSS,
		 .seed = 2,
		 .loss = {.probability = probability_of(0.5)}}};
	struct frame f = packet(10);
	double arrived = 0;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__faults(&b, rules, 2);
	for (int i = 0; i < PACKETS; i++)
		arrived += !fixture__lost(&b, &f);
	assert_ratio("arrived", arrived, 0.8 * 0.5, PACKETS);
	assert_ratio("first", (double)edge(&b, 0).dropped, 0.2, PACKETS);
	assert_int_equal(edge(&b, 1).matched, PACKETS - edge(&b, 0).dropped);
	assert_ratio("second", (double)edge(&b, 1).dropped, 0.5, (double)edge(&b, 1).matched);
}

/* Rules apply in order, so a packet delayed by one reaches the next later. */
static void test_rules_in_order(void **state)
{
	struct chaos_rule slow = {.types = CHAOS_BIT_DELAY,
				  .delay = {.latency_ns = constant_param(20 * MS)}},
			  rate_limit = {.fault = 1,
					.types = CHAOS_BIT_RATE,
					.rate = {.bytes_per_s = constant_param(1000000),
						 .burst_bytes = 5000}};
	struct frame f = packet(946);

	(void)state;
	for (int slow_first = 0; slow_first < 2; slow_first++) {
		struct chaos_rule rules[] = {slow_first ? slow : rate_limit,
					     slow_first ? rate_limit : slow};
		_fixture_ struct fixture b;
		uint64_t pace;

		fixture__open_default(&b);
		fixture__faults(&b, rules, 2);
		/* Loading takes time. */
		pace = now_ns() + MODEL_AHEAD_NS / 2;
		for (uint64_t i = 1; i <= 10; i++)
			assert_int_equal(fixture__apply_at(&b, &f, pace).due_ns - pace,
					 (20 + (i > 5 ? i - 5 : 0)) * MS);
	}
}

/* A full pair: every rule applies, and their delays add up. */
static void test_full_pair(void **state)
{
	struct chaos_rule rules[CHAOS_RULES_PER_PAIR] = {{.fault = 0}};
	struct frame f = packet(10);
	_fixture_ struct fixture b;
	int64_t want = 0;

	(void)state;
	for (uint32_t i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		rules[i].fault = i;
		rules[i].types = CHAOS_BIT_DELAY;
		rules[i].delay.latency_ns = constant_param(1 << i);
		want += 1 << i;
	}
	fixture__open_default(&b);
	fixture__faults(&b, rules, CHAOS_RULES_PER_PAIR);
	assert_int_equal(model__delay(&b, &f), want);
	for (uint32_t i = 0; i < CHAOS_RULES_PER_PAIR; i++)
		assert_int_equal(edge(&b, i).delayed, 1);
	/* The last one's window ends. */
	fixture__window(&b, CHAOS_RULES_PER_PAIR - 1, 0, 0, 1);
	assert_int_equal(model__delay(&b, &f), want - (1 << (CHAOS_RULES_PER_PAIR - 1)));
}

/* The same rule applies to frames of every shape. */
static void test_shapes(void **state)
{
	struct chaos_rule r = {.types = CHAOS_BIT_DELAY | CHAOS_BIT_LOSS,
			       .delay = {.latency_ns = constant_param(7 * MS)}};
	struct frame frames[6];
	_fixture_ struct fixture b;

	(void)state;
	frames[0] = packet(10);
	frames[1] = udp_frame("2001:db8::1", 1, "2001:db8::2", 2);
	frame__eth(&frames[2], ETH_P_8021Q);
	frame__vlan(&frames[2], 5, ETH_P_IP);
	frame__ipv4(&frames[2], "10.0.0.1", "10.0.0.2", IPPROTO_UDP, 0, 40);
	frame__udp(&frames[2], 1, 2);
	frame__eth(&frames[3], ETH_P_IP);
	frame__ipv4(&frames[3], "10.0.0.1", "10.0.0.2", IPPROTO_TCP, 100, 0); /* a later fragment */
	frame__payload(&frames[3], 20);
	frame__eth(&frames[4], ETH_P_IPV6);
	frame__ipv6(&frames[4], "2001:db8::1", "2001:db8::2", IPPROTO_FRAGMENT);
	frame__ext_frag(&frames[4], IPPROTO_SCTP, 0);
	frame__sctp(&frames[4], 1, 2);
	frame__eth(&frames[5], ETH_P_IP);
	frame__ipv4(&frames[5], "10.0.0.1", "10.0.0.2", 112, 0, 0);
	frame__payload(&frames[5], 20);
	fixture__open_default(&b);
	fixture__fault(&b, &r);
	for (size_t i = 0; i < 6; i++)
		assert_int_equal(model__delay(&b, &frames[i]), 7 * MS);
	assert_int_equal(edge(&b, 0).delayed, 6);
}

/* A packet from no hook of ours is dropped, because it has no hook to return to. */
static void test_stray(void **state)
{
	struct chaos_port none = {.peer_ifindex = 0};
	struct frame f = packet(10);
	uint32_t key = 0;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	assert_int_equal(bpf_map_update_elem(bpf_map__fd(b.line->maps.ports), &key, &none, BPF_ANY),
			 0);
	assert_true(fixture__lost(&b, &f));
	assert_int_equal(fixture__stats(&b).stray, 1);
}

/* Once disarmed, packets pass the delay line immediately. */
static void test_disarmed(void **state)
{
	struct chaos_rule r = {.types = CHAOS_BIT_LOSS, .loss = {.probability = probability_of(1)}};
	struct frame f = packet(10);
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__fault(&b, &r);
	assert_true(fixture__lost(&b, &f));
	fixture__arm(&b, 0);
	assert_false(fixture__lost(&b, &f));
	fixture__arm(&b, now_ns() + 3600 * 1000 * (uint64_t)MS);
	assert_false(fixture__lost(&b, &f));
	assert_int_equal(edge(&b, 0).matched, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_all_in_one), bpf_test(test_a_drop_ends_processing),
		bpf_test(test_two_losses), bpf_test(test_rules_in_order),
		bpf_test(test_full_pair),  bpf_test(test_shapes),
		bpf_test(test_stray),	   bpf_test(test_disarmed),
	};

	return harness__main("combined", tests, sizeof(tests) / sizeof(tests[0]));
}

// SPDX-License-Identifier: GPL-2.0-only
/* The endpoint's traffic is counted whether armed or not, before faults, in both directions. */
#include "harness.h"

enum { ENDPOINT = 9, GROUP = 109 };

static const struct chaos_hook COUNTING = {.ident = {GROUP, ENDPOINT},
					   .flags = CHAOS_HOOK_FIXED | CHAOS_HOOK_TRAFFIC};

static void test_directions(void **state)
{
	struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	struct chaos_traffic t;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open(&b, &COUNTING);
	fixture__run_times(&b, CHAOS_INGRESS, &f, 3);
	fixture__run_times(&b, CHAOS_EGRESS, &f, 5);
	t = fixture__traffic(&b, ENDPOINT);
	assert_int_equal(t.rx_packets, 3);
	assert_int_equal(t.rx_bytes, 3 * f.len);
	assert_int_equal(t.tx_packets, 5);
	assert_int_equal(t.tx_bytes, 5 * f.len);
	assert_int_equal(t.rx_syn + t.tx_syn + t.rx_rst + t.tx_rst + t.dropped, 0);
	assert_int_equal(fixture__stats(&b).packets, 0); /* not armed */
}

static void test_tcp_flags(void **state)
{
	_fixture_ struct fixture b;
	struct chaos_traffic t;

	(void)state;
	fixture__open(&b, &COUNTING);
	for (unsigned int flags = 0; flags < 256; flags++) {
		struct frame f = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, (uint8_t)flags);

		fixture__run(&b, CHAOS_INGRESS, &f);
		fixture__run(&b, CHAOS_EGRESS, &f);
	}
	t = fixture__traffic(&b, ENDPOINT);
	assert_int_equal(t.rx_syn, 64);
	assert_int_equal(t.tx_syn, 64);
	assert_int_equal(t.rx_rst, 128);
	assert_int_equal(t.tx_rst, 128);
}

/* What cannot be parsed is traffic too. */
static void test_unparsed(void **state)
{
	struct frame f = {.len = 0};
	_fixture_ struct fixture b;

	(void)state;
	fixture__open(&b, &COUNTING);
	frame__eth(&f, 0x88cc);
	frame__bytes(&f, NULL, 46);
	fixture__run(&b, CHAOS_INGRESS, &f);
	assert_int_equal(fixture__traffic(&b, ENDPOINT).rx_packets, 1);
}

static void test_not_loopback(void **state)
{
	struct frame f = udp_frame("127.0.0.1", 1, "127.0.0.1", 2);
	struct chaos_traffic t;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open(&b, &COUNTING);
	b.ifindex = LOOPBACK;
	fixture__run(&b, CHAOS_EGRESS, &f);
	fixture__run(&b, CHAOS_INGRESS, &f);
	t = fixture__traffic(&b, ENDPOINT);
	assert_int_equal(t.rx_packets + t.tx_packets, 0);
}

static void test_only_if_enabled(void **state)
{
	struct chaos_hook hook = COUNTING;
	struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	_fixture_ struct fixture b;

	(void)state;
	hook.flags = CHAOS_HOOK_FIXED;
	fixture__open(&b, &hook);
	fixture__arm(&b, 1);
	fixture__run(&b, CHAOS_INGRESS, &f);
	assert_int_equal(fixture__traffic(&b, ENDPOINT).rx_packets, 0);
}

static void test_dropped(void **state)
{
	struct chaos_rule all = {.types = CHAOS_BIT_PARTITION};
	struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	struct chaos_traffic t;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open(&b, &COUNTING);
	fixture__rule_on(&b, CHAOS_GROUP_OTHER, GROUP, CHAOS_INGRESS, &all);
	fixture__rule_on(&b, GROUP, CHAOS_GROUP_OTHER, CHAOS_EGRESS, &all);
	fixture__window(&b, 0, 0, 0, FOREVER);
	fixture__arm(&b, 1);
	b.gso_segs = 4;
	b.gso_size = 8;
	fixture__run(&b, CHAOS_INGRESS, &f);
	fixture__run(&b, CHAOS_EGRESS, &f);
	t = fixture__traffic(&b, ENDPOINT);
	assert_int_equal(t.rx_packets, 4);
	assert_int_equal(t.tx_packets, 4);
	assert_int_equal(t.dropped, 8);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_directions),	bpf_test(test_tcp_flags),
		bpf_test(test_unparsed),	bpf_test(test_not_loopback),
		bpf_test(test_only_if_enabled), bpf_test(test_dropped),
	};

	return harness__main("traffic", tests, sizeof(tests) / sizeof(tests[0]));
}

// SPDX-License-Identifier: GPL-2.0-only
/* The identities of a packet's sender and receiver, observed through which pair's rule applies. */
#include "harness.h"

#include <net/if_arp.h>

enum {
	GROUP_WIDE = 201,
	GROUP_NARROW = 202,
	GROUP_EXACT = 203,
	GROUP_HOOK = 301,
	ENDPOINT_HOOK = 31
};

/* Opens an armed fixture without identities that drops packets from @src to @dst in @dir. */
static void open_dropping(struct fixture *b, const struct chaos_hook *hook, uint32_t src,
			  uint32_t dst, enum chaos_direction dir)
{
	struct chaos_rule all = {.types = CHAOS_BIT_PARTITION,
				 .match = {.flags = CHAOS_MATCH_NEIGHBOUR}};

	fixture__open(b, hook);
	fixture__rule_on(b, src, dst, dir, &all);
	fixture__window(b, 0, 0, 0, FOREVER);
	fixture__arm(b, 1);
}

static bool drops(struct fixture *b, enum chaos_direction dir, const char *src, const char *dst)
{
	struct frame f = udp_frame(src, 1, dst, 2);

	return fixture__drops(b, dir, &f);
}

static void test_unknown_is_other(void **state)
{
	_fixture_ struct fixture b;

	(void)state;
	open_dropping(&b, NULL, CHAOS_GROUP_OTHER, CHAOS_GROUP_OTHER, CHAOS_EGRESS);
	assert_true(drops(&b, CHAOS_EGRESS, "192.0.2.1", "198.51.100.1"));
	assert_false(drops(&b, CHAOS_INGRESS, "192.0.2.1", "198.51.100.1"));
	fixture__ident(&b, "192.0.2.1", GROUP_A, ENDPOINT_A);
	assert_false(drops(&b, CHAOS_EGRESS, "192.0.2.1", "198.51.100.1"));
}

/* An exact address beats a prefix, the longest prefix wins, and IPv4 is distinct from IPv6. */
static void test_exact_then_longest(void **state)
{
	static const struct {
		const char *addr;
		uint32_t group_id;
	} who[] = {
		{"10.1.2.3", GROUP_EXACT},	   {"10.1.2.4", GROUP_NARROW},
		{"10.1.0.1", GROUP_WIDE},	   {"10.2.0.1", CHAOS_GROUP_OTHER},
		{"2001:db8:1::1", GROUP_NARROW},   {"2001:db8:2::1", GROUP_WIDE},
		{"::10.1.2.3", CHAOS_GROUP_OTHER}, {"2001:db9::1", CHAOS_GROUP_OTHER},
	};
	static const uint32_t groups[] = {CHAOS_GROUP_OTHER, GROUP_WIDE, GROUP_NARROW, GROUP_EXACT};

	(void)state;
	for (size_t c = 0; c < 4; c++) {
		_fixture_ struct fixture b;

		open_dropping(&b, NULL, groups[c], GROUP_B, CHAOS_INGRESS);
		fixture__prefix(&b, "10.1.0.0", 16, GROUP_WIDE, 1);
		fixture__prefix(&b, "10.1.2.0", 24, GROUP_NARROW, 2);
		fixture__prefix(&b, "2001:db8::", 32, GROUP_WIDE, 1);
		fixture__prefix(&b, "2001:db8:1::", 48, GROUP_NARROW, 2);
		fixture__ident(&b, "10.1.2.3", GROUP_EXACT, 3);
		fixture__ident(&b, "10.9.9.9", GROUP_B, ENDPOINT_B);
		fixture__ident(&b, "fd00::9", GROUP_B, ENDPOINT_B);
		for (size_t i = 0; i < sizeof(who) / sizeof(who[0]); i++)
			assert_int_equal(drops(&b, CHAOS_INGRESS, who[i].addr,
					       strchr(who[i].addr, ':') ? "fd00::9" : "10.9.9.9"),
					 who[i].group_id == groups[c]);
	}
}

static void test_fixed(void **state)
{
	struct chaos_hook hook = {.ident = {GROUP_HOOK, ENDPOINT_HOOK}, .flags = CHAOS_HOOK_FIXED};
	_fixture_ struct fixture in, out;

	(void)state;
	open_dropping(&in, &hook, GROUP_A, GROUP_HOOK, CHAOS_INGRESS);
	open_dropping(&out, &hook, GROUP_HOOK, GROUP_A, CHAOS_EGRESS);
	fixture__ident(&in, "10.0.0.1", GROUP_A, ENDPOINT_A);
	fixture__ident(&out, "10.0.0.1", GROUP_A, ENDPOINT_A);
	/* The local side has the hook's identity regardless of its address. */
	fixture__ident(&in, "10.0.0.2", GROUP_B, ENDPOINT_B);
	assert_true(drops(&in, CHAOS_INGRESS, "10.0.0.1", "10.0.0.2"));
	assert_true(drops(&in, CHAOS_INGRESS, "10.0.0.1", "203.0.113.7"));
	assert_true(drops(&in, CHAOS_INGRESS, "10.0.0.1", "224.0.0.18"));
	assert_false(drops(&in, CHAOS_INGRESS, "10.0.0.2", "10.0.0.1"));
	assert_true(drops(&out, CHAOS_EGRESS, "203.0.113.7", "10.0.0.1"));
	assert_false(drops(&out, CHAOS_EGRESS, "10.0.0.1", "203.0.113.7"));
	assert_int_equal(fixture__edge(&in, 0, ENDPOINT_A, ENDPOINT_HOOK).dropped, 3);
	assert_int_equal(fixture__edge(&out, 0, ENDPOINT_HOOK, ENDPOINT_A).dropped, 1);
}

static void test_multicast(void **state)
{
	static const char *const groups[] = {"224.0.0.18", "239.255.0.1", "255.255.255.255"};
	struct chaos_hook hook = {.ident = {GROUP_HOOK, ENDPOINT_HOOK},
				  .flags = CHAOS_HOOK_MULTICAST};
	_fixture_ struct fixture b, no_multicast;
	struct frame f;

	(void)state;
	open_dropping(&b, &hook, GROUP_A, GROUP_HOOK, CHAOS_INGRESS);
	hook.flags = 0;
	open_dropping(&no_multicast, &hook, GROUP_A, GROUP_HOOK, CHAOS_INGRESS);
	fixture__ident(&b, "10.0.0.1", GROUP_A, ENDPOINT_A);
	fixture__ident(&b, "fd00::1", GROUP_A, ENDPOINT_A);
	fixture__ident(&no_multicast, "10.0.0.1", GROUP_A, ENDPOINT_A);
	for (size_t i = 0; i < 3; i++) {
		assert_true(drops(&b, CHAOS_INGRESS, "10.0.0.1", groups[i]));
		assert_false(drops(&no_multicast, CHAOS_INGRESS, "10.0.0.1", groups[i]));
	}
	assert_true(drops(&b, CHAOS_INGRESS, "fd00::1", "ff02::12"));
	assert_false(drops(&b, CHAOS_INGRESS, "fd00::1", "fe80::12"));
	assert_false(drops(&b, CHAOS_INGRESS, "10.0.0.1", "10.0.0.255"));
	assert_false(drops(&b, CHAOS_INGRESS, "10.0.0.1", "223.255.255.255"));
	assert_false(drops(&b, CHAOS_INGRESS, "10.0.0.1", "240.0.0.1"));

	/* A subnet broadcast is recognised by its link-layer address. */
	f = udp_frame("10.0.0.1", 1, "10.0.0.255", 2);
	memset(f.data, 0xff, 6);
	assert_true(fixture__drops(&b, CHAOS_INGRESS, &f));
	/* An ARP request is for its target; a gratuitous ARP is for all. */
	frame__eth(&f, ETH_P_ARP);
	memset(f.data, 0xff, 6);
	frame__arp(&f, ARPOP_REQUEST, "10.0.0.1", "10.0.0.2");
	assert_false(fixture__drops(&b, CHAOS_INGRESS, &f));
	frame__eth(&f, ETH_P_ARP);
	memset(f.data, 0xff, 6);
	frame__arp(&f, ARPOP_REQUEST, "10.0.0.1", "10.0.0.1");
	assert_true(fixture__drops(&b, CHAOS_INGRESS, &f));
}

/* A multicast group can have an identity like any other address. */
static void test_multicast_at_egress(void **state)
{
	struct chaos_hook hook = {.ident = {GROUP_HOOK, ENDPOINT_HOOK},
				  .flags = CHAOS_HOOK_FIXED | CHAOS_HOOK_MULTICAST};
	_fixture_ struct fixture b;

	(void)state;
	open_dropping(&b, &hook, GROUP_HOOK, GROUP_WIDE, CHAOS_EGRESS);
	assert_false(drops(&b, CHAOS_EGRESS, "10.0.0.1", "224.0.0.18"));
	fixture__prefix(&b, "224.0.0.0", 4, GROUP_WIDE, 1);
	assert_true(drops(&b, CHAOS_EGRESS, "10.0.0.1", "224.0.0.18"));
}

static void test_loopback(void **state)
{
	struct chaos_hook hook = {.ident = {GROUP_HOOK, ENDPOINT_HOOK}, .flags = CHAOS_HOOK_FIXED};
	_fixture_ struct fixture fixed, by_addr;

	(void)state;
	open_dropping(&fixed, &hook, GROUP_HOOK, GROUP_HOOK, CHAOS_EGRESS);
	fixed.ifindex = LOOPBACK;
	assert_true(drops(&fixed, CHAOS_EGRESS, "127.0.0.1", "127.0.0.1"));
	assert_true(drops(&fixed, CHAOS_EGRESS, "::1", "::1"));
	assert_true(drops(&fixed, CHAOS_EGRESS, "10.0.0.1", "10.0.0.1"));
	assert_false(drops(&fixed, CHAOS_INGRESS, "127.0.0.1", "127.0.0.1"));
	assert_int_equal(fixture__edge(&fixed, 0, ENDPOINT_HOOK, ENDPOINT_HOOK).dropped, 3);
	/* The same packet on another device has an unknown sender. */
	fixture__move(&fixed, harness__ifindex());
	assert_false(drops(&fixed, CHAOS_EGRESS, "127.0.0.1", "127.0.0.1"));

	/* Two endpoints by their addresses in one namespace. */
	hook.flags = CHAOS_HOOK_MULTICAST;
	open_dropping(&by_addr, &hook, GROUP_A, GROUP_HOOK, CHAOS_EGRESS);
	by_addr.ifindex = LOOPBACK;
	fixture__ident(&by_addr, "10.0.0.1", GROUP_A, ENDPOINT_A);
	assert_true(drops(&by_addr, CHAOS_EGRESS, "10.0.0.1", "127.0.0.1"));
	assert_true(drops(&by_addr, CHAOS_EGRESS, "10.0.0.1", "10.0.0.9"));
	assert_false(drops(&by_addr, CHAOS_EGRESS, "127.0.0.1", "10.0.0.1"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_unknown_is_other),
		bpf_test(test_exact_then_longest),
		bpf_test(test_fixed),
		bpf_test(test_multicast),
		bpf_test(test_multicast_at_egress),
		bpf_test(test_loopback),
	};

	return harness__main("identity", tests, sizeof(tests) / sizeof(tests[0]));
}

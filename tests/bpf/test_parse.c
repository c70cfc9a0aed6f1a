// SPDX-License-Identifier: GPL-2.0-only
/*
 * Packets of every shape. One that is fully parsed is dropped by a rule that matches all its
 * fields.
 */
#include "harness.h"

#include <net/if_arp.h>

static const struct chaos_match HTTP = {.proto = IPPROTO_TCP,
					.n_sport = 1,
					.n_dport = 1,
					.tcp_mask = TCP_SYN | TCP_ACK,
					.tcp_flags = TCP_SYN,
					.sport = {{40000, 40000}},
					.dport = {{80, 80}}};

static const char A4[] = "10.0.0.1", B4[] = "10.0.0.2", A6[] = "2001:db8::1", B6[] = "2001:db8::2";

static void with_match(struct fixture *b, const struct chaos_match *m)
{
	fixture__open_default(b);
	fixture__partition(b, m);
}

static void syn(struct frame *f)
{
	frame__tcp(f, 40000, 80, TCP_SYN);
}

static void assert_parsed(struct fixture *b, const struct frame *f)
{
	uint64_t unparsed = fixture__stats(b).unparsed;

	assert_true(fixture__drops(b, CHAOS_INGRESS, f));
	assert_int_equal(fixture__stats(b).unparsed, unparsed);
}

static void assert_unparsed(struct fixture *b, const struct frame *f)
{
	uint64_t unparsed = fixture__stats(b).unparsed;

	assert_false(fixture__drops(b, CHAOS_INGRESS, f));
	assert_int_equal(fixture__stats(b).unparsed, unparsed + 1);
}

/*
 * Truncated to less than @needed bytes, it passes a rule that matches all its fields. Nothing
 * beyond those bytes is read.
 */
static void assert_truncated_passes(struct fixture *b, const struct frame *whole, size_t needed)
{
	struct frame f = *whole;
	int verdict;

	for (f.len = ETH_HLEN + 1; f.len < needed; f.len++)
		if (fixture__try(b, CHAOS_INGRESS, &f, &verdict))
			assert_int_equal(verdict, PASSED);
		else
			assert_true(f.len < ETH_HLEN + 40);
	for (; f.len <= whole->len; f.len++)
		assert_parsed(b, &f);
}

static void test_ipv4_tcp(void **state)
{
	struct frame f = tcp_frame(A4, 40000, B4, 80, TCP_SYN);
	_fixture_ struct fixture b;

	(void)state;
	with_match(&b, &HTTP);
	assert_parsed(&b, &f);
	assert_truncated_passes(&b, &f, ETH_HLEN + 20 + 14);
	f = tcp_frame(A4, 40000, B4, 81, TCP_SYN);
	assert_false(fixture__drops(&b, CHAOS_INGRESS, &f));
	f = tcp_frame(A4, 40000, B4, 80, TCP_SYN | TCP_ACK);
	assert_false(fixture__drops(&b, CHAOS_INGRESS, &f));
	f = tcp_frame(B4, 40000, A4, 80, TCP_SYN);
	assert_false(fixture__drops(&b, CHAOS_INGRESS, &f));
}

static void test_ipv6_tcp(void **state)
{
	struct frame f = tcp_frame(A6, 40000, B6, 80, TCP_SYN);
	_fixture_ struct fixture b;

	(void)state;
	with_match(&b, &HTTP);
	assert_parsed(&b, &f);
	assert_truncated_passes(&b, &f, ETH_HLEN + 40 + 14);
}

static void test_ipv4_options(void **state)
{
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	with_match(&b, &HTTP);
	for (size_t options = 4; options <= 40; options += 4) {
		frame__eth(&f, ETH_P_IP);
		frame__ipv4(&f, A4, B4, IPPROTO_TCP, 0, options);
		syn(&f);
		assert_parsed(&b, &f);
		assert_truncated_passes(&b, &f, ETH_HLEN + 20 + options + 14);
	}
}

static void test_ipv4_malformed(void **state)
{
	struct frame f = tcp_frame(A4, 40000, B4, 80, TCP_SYN);
	_fixture_ struct fixture b;

	(void)state;
	with_match(&b, NULL);
	assert_parsed(&b, &f);
	for (unsigned int first = 0; first < 256; first++) {
		f.data[ETH_HLEN] = (uint8_t)first;
		/*
		 * Header lengths beyond the end of the packet hide its ports, but not its
		 * addresses.
		 */
		if (first >> 4 == 4 && (first & 15) >= 5)
			assert_parsed(&b, &f);
		else
			assert_unparsed(&b, &f);
	}
	f = tcp_frame(A6, 40000, B6, 80, TCP_SYN);
	for (unsigned int version = 0; version < 16; version++) {
		f.data[ETH_HLEN] = (uint8_t)(version << 4);
		if (version == 6)
			assert_parsed(&b, &f);
		else
			assert_unparsed(&b, &f);
	}
}

/* Addresses are enough for a rule that names no ports. */
static void test_truncated(void **state)
{
	const struct frame whole[] = {tcp_frame(A4, 40000, B4, 80, TCP_SYN),
				      tcp_frame(A6, 40000, B6, 80, TCP_SYN),
				      udp_frame(A4, 40000, B4, 80)};
	_fixture_ struct fixture b;

	(void)state;
	with_match(&b, NULL);
	for (size_t i = 0; i < sizeof(whole) / sizeof(whole[0]); i++) {
		struct frame f = whole[i];

		for (f.len = f.l4; f.len < whole[i].len; f.len++)
			assert_parsed(&b, &f);
	}
}

static void test_mpls(void **state)
{
	static const uint8_t label[] = {0, 1, 0, 64}, last[] = {0, 1, 1, 64};
	_fixture_ struct fixture b;

	(void)state;
	with_match(&b, &HTTP);
	for (int labels = 1; labels <= 8; labels++)
		for (int v6 = 0; v6 < 2; v6++) {
			struct frame f;

			frame__eth(&f, labels % 2 ? ETH_P_MPLS_UC : ETH_P_MPLS_MC);
			for (int i = 1; i <= labels; i++)
				frame__bytes(&f, i < labels ? label : last, sizeof(label));
			if (v6)
				frame__ipv6(&f, A6, B6, IPPROTO_TCP);
			else
				frame__ipv4(&f, A4, B4, IPPROTO_TCP, 0, 0);
			syn(&f);
			if (labels <= 6)
				assert_parsed(&b, &f);
			else
				assert_unparsed(&b, &f);
		}
}

static void test_vlan_in_frame(void **state)
{
	static const uint16_t tpids[] = {ETH_P_8021Q, ETH_P_8021AD};
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	with_match(&b, &HTTP);
	for (size_t outer = 0; outer < 2; outer++) {
		frame__eth(&f, tpids[outer]);
		frame__vlan(&f, 5, ETH_P_IP);
		frame__ipv4(&f, A4, B4, IPPROTO_TCP, 0, 0);
		syn(&f);
		assert_parsed(&b, &f);
		assert_truncated_passes(&b, &f, ETH_HLEN + 4 + 20 + 14);

		for (size_t inner = 0; inner < 2; inner++) {
			frame__eth(&f, tpids[outer]);
			frame__vlan(&f, 5, tpids[inner]);
			frame__vlan(&f, 6, ETH_P_IPV6);
			frame__ipv6(&f, A6, B6, IPPROTO_TCP);
			syn(&f);
			assert_parsed(&b, &f);
			assert_truncated_passes(&b, &f, ETH_HLEN + 8 + 40 + 14);
		}
	}
	/* Three tags are one too many. */
	frame__eth(&f, ETH_P_8021AD);
	frame__vlan(&f, 5, ETH_P_8021Q);
	frame__vlan(&f, 6, ETH_P_8021Q);
	frame__vlan(&f, 7, ETH_P_IP);
	frame__ipv4(&f, A4, B4, IPPROTO_TCP, 0, 0);
	syn(&f);
	assert_unparsed(&b, &f);
}

static void test_vlan_skipped(void **state)
{
	struct chaos_hook hook = {.flags = CHAOS_HOOK_SKIP_TAGGED};
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	fixture__open(&b, &hook);
	fixture__ident(&b, A4, GROUP_A, ENDPOINT_A);
	fixture__ident(&b, B4, GROUP_B, ENDPOINT_B);
	fixture__partition(&b, NULL);
	fixture__window(&b, 0, 0, 0, FOREVER);
	fixture__arm(&b, 1);
	for (unsigned int vid = 0; vid < 4096; vid += 273) {
		uint64_t seen = fixture__stats(&b).packets;

		frame__eth(&f, ETH_P_8021Q);
		frame__vlan(&f, (uint16_t)(0xe000 | vid), ETH_P_IP); /* priority 7 */
		frame__ipv4(&f, A4, B4, IPPROTO_TCP, 0, 0);
		syn(&f);
		/* VLAN 0 belongs to the device itself. */
		assert_int_equal(fixture__drops(&b, CHAOS_INGRESS, &f), vid == 0);
		assert_int_equal(fixture__stats(&b).packets, seen + (vid == 0));
	}
}

static void test_fragments(void **state)
{
	struct chaos_match udp = {.proto = IPPROTO_UDP}, port = {.n_port = 1, .port = {{53, 53}}};
	_fixture_ struct fixture all, by_port;
	struct frame first, later;

	(void)state;
	with_match(&all, &udp);
	with_match(&by_port, &port);
	for (int v6 = 0; v6 < 2; v6++) {
		frame__eth(&first, v6 ? ETH_P_IPV6 : ETH_P_IP);
		later = first;
		if (v6) {
			frame__ipv6(&first, A6, B6, IPPROTO_FRAGMENT);
			frame__ext_frag(&first, IPPROTO_UDP, 0);
			frame__ipv6(&later, A6, B6, IPPROTO_FRAGMENT);
			frame__ext_frag(&later, IPPROTO_UDP, 100);
		} else {
			frame__ipv4(&first, A4, B4, IPPROTO_UDP, 0x2000, 0); /* more follow */
			frame__ipv4(&later, A4, B4, IPPROTO_UDP, 100, 0);
		}
		assert_parsed(&all, &later); /* with no bytes after the IP header */
		frame__udp(&first, 40000, 53);
		frame__udp(&later, 40000, 53); /* data that looks like ports */
		assert_parsed(&all, &first);
		assert_parsed(&all, &later);
		assert_parsed(&by_port, &first);
		assert_false(fixture__drops(&by_port, CHAOS_INGRESS, &later));
	}
	assert_int_equal(fixture__stats(&by_port).unparsed, 0);
}

static void test_ipv6_extensions(void **state)
{
	static const uint8_t kinds[] = {IPPROTO_HOPOPTS, IPPROTO_ROUTING, IPPROTO_DSTOPTS,
					IPPROTO_AH};
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	with_match(&b, &HTTP);
	for (size_t k = 0; k < sizeof(kinds); k++)
		for (size_t bytes = 8; bytes <= 40; bytes += 8) {
			frame__eth(&f, ETH_P_IPV6);
			frame__ipv6(&f, A6, B6, kinds[k]);
			frame__ext(&f, kinds[k], IPPROTO_TCP, bytes);
			syn(&f);
			assert_parsed(&b, &f);
			assert_truncated_passes(&b, &f, ETH_HLEN + 40 + bytes + 14);
		}
	/* All of them, in the order of RFC 8200. */
	frame__eth(&f, ETH_P_IPV6);
	frame__ipv6(&f, A6, B6, IPPROTO_HOPOPTS);
	frame__ext(&f, IPPROTO_HOPOPTS, IPPROTO_DSTOPTS, 8);
	frame__ext(&f, IPPROTO_DSTOPTS, IPPROTO_ROUTING, 16);
	frame__ext(&f, IPPROTO_ROUTING, IPPROTO_FRAGMENT, 24);
	frame__ext_frag(&f, IPPROTO_AH, 0);
	frame__ext(&f, IPPROTO_AH, IPPROTO_DSTOPTS, 24);
	frame__ext(&f, IPPROTO_DSTOPTS, IPPROTO_TCP, 8);
	syn(&f);
	assert_parsed(&b, &f);
	assert_truncated_passes(&b, &f, f.len - 6);
}

static void test_ipv6_extensions_end(void **state)
{
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	with_match(&b, NULL);
	for (unsigned int n = 0; n < 12; n++) {
		frame__eth(&f, ETH_P_IPV6);
		frame__ipv6(&f, A6, B6, n ? IPPROTO_DSTOPTS : IPPROTO_TCP);
		for (unsigned int i = 1; i <= n; i++)
			frame__ext(&f, IPPROTO_DSTOPTS, i < n ? IPPROTO_DSTOPTS : IPPROTO_TCP, 8);
		syn(&f);
		assert_parsed(&b, &f);
	}
	/* A length that points far past the end. */
	frame__eth(&f, ETH_P_IPV6);
	frame__ipv6(&f, A6, B6, IPPROTO_DSTOPTS);
	frame__ext(&f, IPPROTO_DSTOPTS, IPPROTO_TCP, 8);
	f.data[ETH_HLEN + 40 + 1] = 255;
	syn(&f);
	assert_parsed(&b, &f);
	/* No next header, and ESP. Both still have a sender and a receiver. */
	frame__eth(&f, ETH_P_IPV6);
	frame__ipv6(&f, A6, B6, IPPROTO_NONE);
	assert_parsed(&b, &f);
	frame__eth(&f, ETH_P_IPV6);
	frame__ipv6(&f, A6, B6, IPPROTO_ESP);
	assert_parsed(&b, &f);
}

static void test_ports_of(void **state)
{
	struct chaos_match m = {
		.n_sport = 1, .n_dport = 1, .sport = {{1000, 1000}}, .dport = {{2000, 2000}}};
	static const uint8_t with_ports[] = {IPPROTO_UDP, IPPROTO_SCTP, IPPROTO_DCCP,
					     IPPROTO_UDPLITE};
	static const uint8_t without_ports[] = {IPPROTO_ICMP, 112 /* VRRP */, IPPROTO_GRE,
						89 /* OSPF */};
	_fixture_ struct fixture b, any;
	struct frame f;

	(void)state;
	with_match(&b, &m);
	with_match(&any, NULL);
	for (size_t i = 0; i < sizeof(with_ports); i++) {
		frame__eth(&f, ETH_P_IP);
		frame__ipv4(&f, A4, B4, with_ports[i], 0, 0);
		frame__sctp(&f, 1000, 2000);
		assert_parsed(&b, &f);
		assert_truncated_passes(&b, &f, ETH_HLEN + 20 + 4);
	}
	for (size_t i = 0; i < sizeof(without_ports); i++) {
		frame__eth(&f, ETH_P_IP);
		frame__ipv4(&f, A4, B4, without_ports[i], 0, 0);
		frame__sctp(&f, 1000, 2000);
		assert_false(fixture__drops(&b, CHAOS_INGRESS, &f));
		assert_parsed(&any, &f);
		/* Nothing after the IP header is needed. */
		assert_truncated_passes(&any, &f, ETH_HLEN + 20);
	}
}

static void test_vrrp_by_protocol(void **state)
{
	struct chaos_match vrrp = {.proto = 112};
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	with_match(&b, &vrrp);
	frame__eth(&f, ETH_P_IP);
	frame__ipv4(&f, A4, B4, 112, 0, 0);
	frame__bytes(&f, NULL, 20);
	assert_parsed(&b, &f);
	f = tcp_frame(A4, 1, B4, 2, 0);
	assert_false(fixture__drops(&b, CHAOS_INGRESS, &f));
}

static void test_arp(void **state)
{
	struct chaos_match neighbours = {.flags = CHAOS_MATCH_NEIGHBOUR},
			   tcp = {.flags = CHAOS_MATCH_NEIGHBOUR, .proto = IPPROTO_TCP};
	_fixture_ struct fixture all, ip, other;
	struct frame f, bad;

	(void)state;
	with_match(&all, &neighbours);
	with_match(&ip, NULL);
	with_match(&other, &tcp);
	for (uint16_t op = ARPOP_REQUEST; op <= ARPOP_REPLY; op++) {
		frame__eth(&f, ETH_P_ARP);
		frame__arp(&f, op, A4, B4);
		assert_parsed(&all, &f);
		assert_truncated_passes(&all, &f, ETH_HLEN + 28);
		assert_false(fixture__drops(&ip, CHAOS_INGRESS, &f));
		assert_false(fixture__drops(&other, CHAOS_INGRESS, &f));
	}
	assert_int_equal(fixture__stats(&ip).unparsed, 0);
	for (size_t i = 2; i < 6; i++) { /* protocol and both lengths */
		bad = f;
		bad.data[ETH_HLEN + i] ^= 1;
		assert_unparsed(&all, &bad);
	}
}

static void test_neighbour_discovery(void **state)
{
	struct chaos_match neighbours = {.flags = CHAOS_MATCH_NEIGHBOUR, .proto = IPPROTO_ICMPV6};
	_fixture_ struct fixture all, ip;
	struct frame f;

	(void)state;
	with_match(&all, &neighbours);
	with_match(&ip, NULL);
	for (unsigned int type = 0; type < 256; type++) {
		frame__eth(&f, ETH_P_IPV6);
		frame__ipv6(&f, A6, B6, IPPROTO_ICMPV6);
		frame__icmp(&f, (uint8_t)type);
		assert_parsed(&all, &f);
		/* MLD and neighbour discovery */
		assert_int_equal(fixture__drops(&ip, CHAOS_INGRESS, &f),
				 type < 130 || (type > 137 && type != 143));
	}
	assert_truncated_passes(&all, &f, ETH_HLEN + 40);
	/* In IPv4, the same type is an echo or unassigned. */
	frame__eth(&f, ETH_P_IP);
	frame__ipv4(&f, A4, B4, IPPROTO_ICMPV6, 0, 0);
	frame__icmp(&f, 135);
	assert_parsed(&ip, &f);
}

static void test_other_protocols_pass(void **state)
{
	static const uint16_t types[] = {0x88cc /* LLDP */, 0x8864 /* PPPoE */, 0x8035 /* RARP */,
					 0x0026 /* 802.3 length */};
	_fixture_ struct fixture b;
	struct frame f;

	(void)state;
	with_match(&b, NULL);
	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
		frame__eth(&f, types[i]);
		frame__ipv4(&f, A4, B4, IPPROTO_TCP, 0, 0);
		syn(&f);
		assert_unparsed(&b, &f);
	}
}

/* For any input, the programs either pass or drop the packet. */
static void test_noise(void **state)
{
	static const uint16_t types[] = {ETH_P_IP, ETH_P_IPV6, ETH_P_ARP, ETH_P_8021Q,
					 ETH_P_8021AD};
	_fixture_ struct fixture b;
	uint32_t x = 1, ran = 0;
	size_t rounds = harness__times(5000);
	int verdict;

	(void)state;
	with_match(&b, &HTTP);
	for (unsigned int round = 0; round < rounds; round++) {
		struct frame f;

		frame__eth(&f, types[round % 5]);
		for (unsigned int i = 0; i < 15 + round % 120; i++) {
			x = x * 1664525 + 1013904223;
			f.data[f.len++] = (uint8_t)(x >> 24);
		}
		if (round % 3 == 0 && f.len > 21) /* valid often enough to reach deeper code */
			f.data[14] = round % 5 == 1 ? 0x60 : 0x45;
		if (fixture__try(&b, CHAOS_INGRESS, &f, &verdict)) {
			assert_true(verdict == PASSED || verdict == SHOT);
			ran++;
		}
	}
	assert_true(ran > rounds / 2);
	assert_int_equal(fixture__stats(&b).packets, ran);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_ipv4_tcp),
		bpf_test(test_ipv6_tcp),
		bpf_test(test_ipv4_options),
		bpf_test(test_ipv4_malformed),
		bpf_test(test_truncated),
		bpf_test(test_mpls),
		bpf_test(test_vlan_in_frame),
		bpf_test(test_vlan_skipped),
		bpf_test(test_fragments),
		bpf_test(test_ipv6_extensions),
		bpf_test(test_ipv6_extensions_end),
		bpf_test(test_ports_of),
		bpf_test(test_vrrp_by_protocol),
		bpf_test(test_arp),
		bpf_test(test_neighbour_discovery),
		bpf_test(test_other_protocols_pass),
		bpf_test(test_noise),
	};

	return harness__main("parse", tests, sizeof(tests) / sizeof(tests[0]));
}

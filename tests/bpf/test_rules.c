// SPDX-License-Identifier: GPL-2.0-only
/* Which packets a rule matches, the order of rules, exemptions, and counters. */
#include "harness.h"

static bool drops(struct fixture *b, const struct frame *f)
{
	return fixture__drops(b, CHAOS_INGRESS, f);
}

static bool partition_drops(const struct chaos_match *m, const struct frame *f)
{
	_fixture_ struct fixture b;

	fixture__open_default(&b);
	fixture__partition(&b, m);
	return drops(&b, f);
}

static void test_proto(void **state)
{
	struct frame tcp = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, TCP_ACK),
		     udp = udp_frame("2001:db8::1", 1, "2001:db8::2", 2);
	struct chaos_match m = {.proto = IPPROTO_TCP};

	(void)state;
	assert_true(partition_drops(&m, &tcp));
	assert_false(partition_drops(&m, &udp));
	m.proto = IPPROTO_UDP;
	assert_false(partition_drops(&m, &tcp));
	assert_true(partition_drops(&m, &udp));
	m.proto = 0;
	assert_true(partition_drops(&m, &tcp));
	assert_true(partition_drops(&m, &udp));
}

static bool ports_drop(struct fixture *b, uint16_t sport, uint16_t dport)
{
	struct frame f = udp_frame("10.0.0.1", sport, "10.0.0.2", dport);

	return drops(b, &f);
}

static void test_ports(void **state)
{
	struct chaos_match either = {.n_port = 2, .port = {{80, 80}, {1000, 2000}}},
			   source = {.n_sport = 1, .sport = {{53, 53}}},
			   both = {.n_sport = 1,
				   .n_dport = 1,
				   .sport = {{1024, 65535}},
				   .dport = {{0, 79}}};
	_fixture_ struct fixture e, s, d;

	(void)state;
	fixture__open_default(&e);
	fixture__partition(&e, &either);
	assert_true(ports_drop(&e, 80, 9));
	assert_true(ports_drop(&e, 9, 80));
	assert_true(ports_drop(&e, 9, 1000));
	assert_true(ports_drop(&e, 2000, 9));
	assert_false(ports_drop(&e, 999, 2001));
	assert_false(ports_drop(&e, 79, 81));

	fixture__open_default(&s);
	fixture__partition(&s, &source);
	assert_true(ports_drop(&s, 53, 9));
	assert_false(ports_drop(&s, 9, 53));

	fixture__open_default(&d);
	fixture__partition(&d, &both);
	assert_true(ports_drop(&d, 65535, 0));
	assert_true(ports_drop(&d, 1024, 79));
	assert_false(ports_drop(&d, 1023, 79));
	assert_false(ports_drop(&d, 1024, 80));
}

static void test_all_ports_but(void **state)
{
	struct chaos_match m = {
		.flags = CHAOS_MATCH_NOT_PORT, .n_port = 2, .port = {{80, 80}, {1000, 2000}}};
	struct frame ping;
	_fixture_ struct fixture b, p;

	(void)state;
	frame__eth(&ping, ETH_P_IP);
	frame__ipv4(&ping, "10.0.0.1", "10.0.0.2", IPPROTO_ICMP, 0, 0);
	frame__icmp(&ping, 8);
	frame__finish(&ping);
	fixture__open_default(&b);
	fixture__partition(&b, &m);
	assert_false(ports_drop(&b, 80, 9));
	assert_false(ports_drop(&b, 9, 80));
	assert_false(ports_drop(&b, 9, 2000));
	assert_true(ports_drop(&b, 81, 9));
	assert_false(drops(&b, &ping));
	m.flags |= CHAOS_MATCH_PORTLESS;
	fixture__open_default(&p);
	fixture__partition(&p, &m);
	assert_true(drops(&p, &ping));
	assert_false(ports_drop(&p, 9, 80));
}

static void test_parts(void **state)
{
	static const struct {
		uint16_t sport, dport;
		bool is_response;
	} cases[] = {
		{80, 32768, true},     {80, 40001, true},     {50051, 40000, true},
		{40000, 80, false},    {40000, 50051, false}, {40001, 50051, false},
		{40000, 50052, false}, {2000, 8080, false},   {7946, 7946, false},
	};
	_fixture_ struct fixture responses, others;
	struct frame fragment;

	(void)state;
	frame__eth(&fragment, ETH_P_IP);
	frame__ipv4(&fragment, "10.0.0.1", "10.0.0.2", IPPROTO_UDP, 100, 0);
	frame__payload(&fragment, 64);
	frame__finish(&fragment);
	/* The kernel sends all fragments of a datagram on one CPU. */
	stay_on_one_cpu(true);
	fixture__open_default(&responses);
	fixture__partition(&responses, &(struct chaos_match){.part = CHAOS_PART_RESPONSES});
	fixture__open_default(&others);
	fixture__partition(&others, &(struct chaos_match){.part = CHAOS_PART_OTHERS});
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(ports_drop(&responses, cases[i].sport, cases[i].dport),
				 cases[i].is_response);
		assert_int_equal(ports_drop(&others, cases[i].sport, cases[i].dport),
				 !cases[i].is_response);
		assert_int_equal(drops(&responses, &fragment), cases[i].is_response);
		assert_int_equal(drops(&others, &fragment), !cases[i].is_response);
	}
	stay_on_one_cpu(false);
}

/* A fraction of the connections matches, each entirely and in both directions. */
static void test_ratio(void **state)
{
	enum { CONNECTIONS = 2000 };
	struct chaos_match m = {.ratio = (__u32)(0.3 * 0x1p32), .conn_seed = 7};
	_fixture_ struct fixture b;
	int n = 0;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, &m);
	for (uint16_t i = 0; i < CONNECTIONS; i++) {
		struct frame f = tcp_frame("10.0.0.1", 40000 + i, "10.0.0.2", 80, TCP_SYN);
		struct frame data = tcp_frame("10.0.0.1", 40000 + i, "10.0.0.2", 80, TCP_ACK);
		bool dropped = drops(&b, &f);

		assert_int_equal(drops(&b, &data), dropped);
		n += dropped;
	}
	/* 600, within 5 standard deviations of 20.5 */
	assert_in_range(n, 497, 703);
}

/* Every range of a full list counts, and none past its end. */
static void test_port_list_length(void **state)
{
	struct chaos_match m = {.n_port = 0};

	(void)state;
	for (uint16_t i = 0; i < CHAOS_PORTS_PER_MATCH; i++)
		m.dport[i] = (struct chaos_port_range){(uint16_t)(100 + i), (uint16_t)(100 + i)};
	for (uint8_t n = 1; n <= CHAOS_PORTS_PER_MATCH; n++) {
		_fixture_ struct fixture b;

		m.n_dport = n;
		fixture__open_default(&b);
		fixture__partition(&b, &m);
		for (uint16_t i = 0; i < CHAOS_PORTS_PER_MATCH; i++)
			assert_int_equal(ports_drop(&b, 9, (uint16_t)(100 + i)), i < n);
	}
}

static void test_tcp_flags(void **state)
{
	struct chaos_match m = {.tcp_mask = TCP_SYN | TCP_ACK, .tcp_flags = TCP_SYN};
	struct frame udp = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, &m);
	for (unsigned int flags = 0; flags < 256; flags++) {
		struct frame f = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, (uint8_t)flags);

		assert_int_equal(drops(&b, &f), (flags & (TCP_SYN | TCP_ACK)) == TCP_SYN);
	}
	assert_false(drops(&b, &udp));
	m.tcp_flags = 0; /* neither of them: still only TCP */
	assert_false(partition_drops(&m, &udp));
}

/* A pair is ordered and has a direction. */
static void test_pair_is_exact(void **state)
{
	struct frame ab = udp_frame("10.0.0.1", 1, "10.0.0.2", 2),
		     ba = udp_frame("10.0.0.2", 1, "10.0.0.1", 2),
		     ac = udp_frame("10.0.0.1", 1, "10.0.0.3", 2);
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, NULL);
	assert_true(drops(&b, &ab));
	assert_false(drops(&b, &ba));
	assert_false(drops(&b, &ac));
	assert_false(fixture__drops(&b, CHAOS_EGRESS, &ab));
}

static void test_verdicts(void **state)
{
	struct chaos_rule all = {.types = CHAOS_BIT_PARTITION};
	struct frame ab = udp_frame("10.0.0.1", 1, "10.0.0.2", 2),
		     ac = udp_frame("10.0.0.1", 1, "10.0.0.3", 2);
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, NULL);
	fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_EGRESS, &all);
	assert_int_equal(fixture__run(&b, CHAOS_INGRESS, &ab), SHOT);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &ab), REDIRECTED);
	assert_int_equal(fixture__run(&b, CHAOS_INGRESS, &ac), PASSED);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &ac), PASSED);
}

/*
 * A full pair: rule i belongs to fault i and matches ports >= i. The first match drops the packet,
 * and no other rule counts it.
 */
static void test_order(void **state)
{
	struct chaos_pair pair = {.n_rules = CHAOS_RULES_PER_PAIR};
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	for (uint32_t i = 0; i < CHAOS_RULES_PER_PAIR; i++) {
		/* The highest port first. */
		uint16_t port = (uint16_t)(CHAOS_RULES_PER_PAIR - i);
		struct chaos_rule rule = {.fault = i,
					  .types = CHAOS_BIT_PARTITION,
					  .match = {.n_dport = 1, .dport = {{port, UINT16_MAX}}}};

		fixture__window(&b, i, 0, 0, FOREVER);
		pair.rule[i] = fixture__rule(&b, &rule);
	}
	fixture__pair(&b, GROUP_A, GROUP_B, CHAOS_INGRESS, &pair);
	for (uint16_t port = 1; port <= CHAOS_RULES_PER_PAIR; port++)
		for (uint16_t times = 0; times < port; times++)
			assert_true(ports_drop(&b, 9, port));
	assert_false(ports_drop(&b, 9, 0));
	for (uint32_t i = 0; i < CHAOS_RULES_PER_PAIR; i++)
		assert_int_equal(fixture__edge(&b, i, ENDPOINT_A, ENDPOINT_B).dropped,
				 CHAOS_RULES_PER_PAIR - i);
}

/* A rule that is inactive, does not match or has no effect does not hide the next. */
static void test_fallthrough(void **state)
{
	struct chaos_rule off = {.fault = 1, .types = CHAOS_BIT_PARTITION},
			  other = {.fault = 2,
				   .types = CHAOS_BIT_LOSS,
				   .match = {.proto = IPPROTO_TCP}},
			  idle = {.fault = 2},
			  partition = {.fault = 0, .types = CHAOS_BIT_PARTITION};
	struct chaos_pair pair = {.n_rules = 4};
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__window(&b, 2, 0, 0, FOREVER);
	pair.rule[0] = fixture__rule(&b, &off);
	pair.rule[1] = fixture__rule(&b, &other);
	pair.rule[2] = fixture__rule(&b, &idle);
	pair.rule[3] = fixture__rule(&b, &partition);
	fixture__pair(&b, GROUP_A, GROUP_B, CHAOS_INGRESS, &pair);
	assert_true(ports_drop(&b, 1, 2));
	assert_int_equal(fixture__edge(&b, 1, ENDPOINT_A, ENDPOINT_B).matched, 0);
	assert_int_equal(fixture__edge(&b, 2, ENDPOINT_A, ENDPOINT_B).matched, 1);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).dropped, 1);
}

/* Likewise on the delay line: a fault without an effect counts the packet and passes it on. */
static void test_fallthrough_on_delay_line(void **state)
{
	struct chaos_rule rules[] = {{.fault = 1, .types = CHAOS_BIT_PARTITION},
				     {.fault = 2, .types = CHAOS_BIT_LOSS},
				     {.fault = 0, .types = CHAOS_BIT_PARTITION}};
	struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__faults(&b, rules, 3);
	fixture__window(&b, 1, 0, 0, 0);
	assert_true(fixture__lost(&b, &f));
	assert_int_equal(fixture__edge(&b, 1, ENDPOINT_A, ENDPOINT_B).matched, 0);
	assert_int_equal(fixture__edge(&b, 2, ENDPOINT_A, ENDPOINT_B).matched, 1);
	assert_int_equal(fixture__edge(&b, 2, ENDPOINT_A, ENDPOINT_B).dropped, 0);
	assert_int_equal(fixture__edge(&b, 2, ENDPOINT_A, ENDPOINT_B).first_hit_ns, 0);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).dropped, 1);
}

/* Out-of-range indices pass the packet. */
static void test_bad_tables(void **state)
{
	struct chaos_pair pair = {.n_rules = UINT32_MAX};
	struct chaos_rule rule = {.fault = UINT32_MAX, .types = CHAOS_BIT_PARTITION};
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	pair.rule[0] = fixture__rule(&b, &rule);
	for (size_t i = 1; i < CHAOS_RULES_PER_PAIR; i++)
		pair.rule[i] = UINT32_MAX - (uint32_t)i;
	fixture__pair(&b, GROUP_A, GROUP_B, CHAOS_INGRESS, &pair);
	assert_false(ports_drop(&b, 1, 2));
}

static void test_counts(void **state)
{
	struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	struct chaos_edge_counts c;
	uint64_t before, between;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, NULL);
	before = now_ns();
	assert_true(drops(&b, &f));
	between = now_ns();
	assert_true(drops(&b, &f));
	c = fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B);
	assert_int_equal(c.matched, 2);
	assert_int_equal(c.matched_bytes, 2 * f.len);
	assert_int_equal(c.dropped, 2);
	assert_in_range(c.first_hit_ns, before, between);
	assert_in_range(c.last_hit_ns, between, now_ns());
	assert_int_equal(fixture__stats(&b).packets, 2);
	assert_int_equal(fixture__stats(&b).map_full, 0);
}

static void test_map_full(void **state)
{
	struct chaos_edge_counts *cpus = calloc((size_t)libbpf_num_possible_cpus(), sizeof(*cpus));
	uint32_t capacity, made = 0;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, NULL);
	capacity = bpf_map__max_entries(b.skel->maps.edges);
	assert_non_null(cpus);
	for (struct chaos_edge_key key = {.fault = 7}; made < capacity; made++) {
		key.src_endpoint = made;
		assert_int_equal(bpf_map_update_elem(bpf_map__fd(b.skel->maps.edges), &key, cpus,
						     BPF_NOEXIST),
				 0);
	}
	free(cpus);
	assert_true(ports_drop(&b, 1, 2)); /* uncounted, dropped all the same */
	assert_int_equal(fixture__stats(&b).map_full, 1);
}

static void test_exempt(void **state)
{
	struct frame arp;
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, &(struct chaos_match){.flags = CHAOS_MATCH_NEIGHBOUR});
	assert_true(ports_drop(&b, 53, 9));
	fixture__exempt(&b, "10.0.0.1", 53, IPPROTO_UDP);
	assert_false(ports_drop(&b, 53, 9));
	assert_true(ports_drop(&b, 9, 53)); /* the port is of the other side */
	fixture__exempt(&b, "10.0.0.2", 53, IPPROTO_UDP);
	assert_false(ports_drop(&b, 9, 53));
	assert_true(ports_drop(&b, 9, 54));
	fixture__exempt(&b, "10.0.0.2", 0, IPPROTO_TCP);
	assert_true(ports_drop(&b, 9, 54)); /* that is TCP's */
	fixture__exempt(&b, "10.0.0.2", 0, IPPROTO_UDP);
	assert_false(ports_drop(&b, 9, 54));
	assert_int_equal(fixture__stats(&b).exempted, 3);
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched, 4);

	frame__eth(&arp, ETH_P_ARP);
	frame__arp(&arp, 1, "10.0.0.1", "10.0.0.2");
	assert_true(drops(&b, &arp));
	fixture__exempt(&b, "10.0.0.1", 0, 0);
	assert_false(drops(&b, &arp));
}

/* An ICMP message from a to b that quotes the first 8 bytes of a segment from b to port @dport. */
static bool icmp_drops(struct fixture *b, bool v6, uint8_t type, uint16_t dport)
{
	const struct frame quoted = v6 ? tcp_frame("2001:db8::2", 22, "2001:db8::9", dport, TCP_ACK)
				       : tcp_frame("10.0.0.2", 22, "10.0.0.9", dport, TCP_ACK);
	struct frame f;

	frame__eth(&f, v6 ? ETH_P_IPV6 : ETH_P_IP);
	if (v6)
		frame__ipv6(&f, "2001:db8::1", "2001:db8::2", IPPROTO_ICMPV6);
	else
		frame__ipv4(&f, "10.0.0.1", "10.0.0.2", IPPROTO_ICMP, 0, 0);
	frame__icmp(&f, type);
	f.len = f.l4 + 8;
	frame__bytes(&f, quoted.data + quoted.l3, quoted.l4 - quoted.l3 + 8);
	frame__finish(&f);
	return drops(b, &f);
}

/* Path MTU discovery of an exempt flow needs the errors of routers that are not exempt. */
static void test_exempt_icmp_errors(void **state)
{
	enum { UNREACHABLE = 3, ECHO = 8, TOO_BIG = 2, ECHO6 = 128 };
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, NULL);
	fixture__exempt(&b, "10.0.0.9", 4000, IPPROTO_TCP);
	fixture__exempt(&b, "2001:db8::9", 4000, IPPROTO_TCP);
	for (int v6 = 0; v6 < 2; v6++) {
		assert_false(icmp_drops(&b, v6, v6 ? TOO_BIG : UNREACHABLE, 4000));
		assert_true(icmp_drops(&b, v6, v6 ? TOO_BIG : UNREACHABLE, 4001));
		assert_true(icmp_drops(&b, v6, v6 ? ECHO6 : ECHO, 4000));
	}
	assert_int_equal(fixture__stats(&b).exempted, 2);
}

/* Only packets that a rule matches are looked up and counted as exempted. */
static void test_exempt_is_last(void **state)
{
	struct chaos_match m = {.proto = IPPROTO_TCP};
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	fixture__partition(&b, &m);
	fixture__exempt(&b, "10.0.0.1", 0, IPPROTO_UDP);
	assert_false(ports_drop(&b, 1, 2));
	assert_int_equal(fixture__stats(&b).exempted, 0);
}

/* With full maps, the packet still finds its rule. */
static void test_many_pairs(void **state)
{
	struct chaos_rule all = {.types = CHAOS_BIT_PARTITION};
	_fixture_ struct fixture b;
	uint32_t n;

	(void)state;
	fixture__open_default(&b);
	n = bpf_map__max_entries(b.skel->maps.pairs);
	fixture__rule_on(&b, GROUP_C, GROUP_A, CHAOS_INGRESS, &all);
	for (uint32_t i = 1; i < n; i++) {
		struct chaos_pair pair = {.n_rules = 1, .rule = {0}};

		fixture__pair(&b, 1000 + i, 2000 + i % 7, CHAOS_EGRESS, &pair);
	}
	for (int i = 1; i <= 3; i++)
		for (int k = 1; k <= 3; k++) {
			char src[16], dst[16];
			struct frame f;

			snprintf(src, sizeof(src), "10.0.0.%d", i);
			snprintf(dst, sizeof(dst), "10.0.0.%d", k);
			f = udp_frame(src, 1, dst, 2);
			assert_int_equal(drops(&b, &f), i == 3 && k == 1);
		}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_proto),
		bpf_test(test_ports),
		bpf_test(test_all_ports_but),
		bpf_test(test_parts),
		bpf_test(test_ratio),
		bpf_test(test_port_list_length),
		bpf_test(test_tcp_flags),
		bpf_test(test_pair_is_exact),
		bpf_test(test_verdicts),
		bpf_test(test_order),
		bpf_test(test_fallthrough),
		bpf_test(test_fallthrough_on_delay_line),
		bpf_test(test_bad_tables),
		bpf_test(test_counts),
		bpf_test(test_map_full),
		bpf_test(test_exempt),
		bpf_test(test_exempt_icmp_errors),
		bpf_test(test_exempt_is_last),
		bpf_test(test_many_pairs),
	};

	return harness__main("rules", tests, sizeof(tests) / sizeof(tests[0]));
}

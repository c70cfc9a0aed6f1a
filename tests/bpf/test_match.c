// SPDX-License-Identifier: GPL-2.0-only
/* Matching by length, DSCP, packet number and TCP flags, on the delay line and at the hook. */
#include "harness.h"

static struct frame sized(int v6, size_t length)
{
	struct frame f = v6 ? udp_frame("2001:db8::1", 1, "2001:db8::2", 2)
			    : udp_frame("10.0.0.1", 1, "10.0.0.2", 2);

	frame__payload(&f, length - (f.len - f.l3));
	frame__finish(&f);
	return f;
}

static void set_dscp(struct frame *f, unsigned int dscp)
{
	unsigned int tos = dscp << 2 | 1; /* beside an ECN that does not matter */

	if (f->data[f->l3] >> 4 == 4) {
		f->data[f->l3 + 1] = (uint8_t)tos;
	} else {
		f->data[f->l3] = (uint8_t)(0x60 | tos >> 4);
		f->data[f->l3 + 1] = (uint8_t)(tos << 4 | 7);
	}
}

static void open_loss(struct fixture *b, const struct chaos_match *m)
{
	struct chaos_rule rule = {
		.types = CHAOS_BIT_LOSS, .match = *m, .loss = {.probability = probability_of(1)}};

	fixture__open_default(b);
	fixture__fault(b, &rule);
}

static void test_length(void **state)
{
	struct chaos_match m = {.flags = CHAOS_MATCH_LENGTH, .length_lo = 100, .length_hi = 200};
	struct frame arp;
	_fixture_ struct fixture b;

	(void)state;
	open_loss(&b, &m);
	for (int v6 = 0; v6 < 2; v6++)
		for (size_t i = 0; i < 4; i++) {
			static const size_t lengths[] = {99, 100, 200, 201};
			struct frame f = sized(v6, lengths[i]);

			assert_int_equal(fixture__lost(&b, &f), i == 1 || i == 2);
			/* Padding does not count towards the length. */
			frame__bytes(&f, NULL, 50);
			assert_int_equal(fixture__lost(&b, &f), i == 1 || i == 2);
		}
	/* Without an IP header there is no length. */
	m.flags |= CHAOS_MATCH_NEIGHBOUR;
	m.length_lo = 0;
	frame__eth(&arp, ETH_P_ARP);
	frame__arp(&arp, 1, "10.0.0.1", "10.0.0.2");
	fixture__close(&b);
	open_loss(&b, &m);
	assert_false(fixture__lost(&b, &arp));
}

/* A GSO packet's length does not give that of its segments, so the hook redirects it. */
static void test_length_at_the_hook(void **state)
{
	struct chaos_match m = {.flags = CHAOS_MATCH_LENGTH, .length_lo = 100, .length_hi = 200};
	struct frame f = sized(0, 1000);
	_fixture_ struct fixture b;

	(void)state;
	open_loss(&b, &m);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), PASSED);
	assert_int_equal(fixture__stats(&b).redirect_failed, 0);
	b.gso_segs = 9;
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), PASSED);
	/* It would be segmented on the delay line, which this test does not have. */
	assert_int_equal(fixture__stats(&b).redirect_failed, 1);
}

static void test_dscp(void **state)
{
	(void)state;
	for (uint8_t want = 0; want < 64; want = (uint8_t)(want * 3 + 1)) {
		struct chaos_match m = {.flags = CHAOS_MATCH_DSCP, .dscp = want};
		struct chaos_rule partition = {.types = CHAOS_BIT_PARTITION, .match = m};
		_fixture_ struct fixture b;

		open_loss(&b, &m);
		fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_INGRESS, &partition);
		for (int v6 = 0; v6 < 2; v6++)
			for (unsigned int dscp = 0; dscp < 64; dscp++) {
				struct frame f = sized(v6, 100);

				set_dscp(&f, dscp);
				assert_int_equal(fixture__lost(&b, &f), dscp == want);
				assert_int_equal(fixture__drops(&b, CHAOS_INGRESS, &f),
						 dscp == want);
			}
	}
}

/* Only otherwise matching packets count, per edge, restarting in each window. */
static void test_nth_and_first(void **state)
{
	static const struct {
		uint32_t nth, first;
	} cases[] = {{0, 0}, {1, 0}, {3, 0}, {0, 2}, {3, 2}, {10, 100}};
	struct frame f = sized(0, 100), tcp = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, TCP_ACK);

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct chaos_match m = {
			.proto = IPPROTO_UDP, .nth = cases[i].nth, .first = cases[i].first};
		uint32_t nth = m.nth ? m.nth : 1;
		uint64_t n_matched = 0;
		_fixture_ struct fixture b;

		open_loss(&b, &m);
		for (uint64_t window = 0; window < 2; window++) {
			fixture__window(&b, 0, 0, window, FOREVER);
			for (uint32_t n = 1; n <= 40; n++) {
				bool matches = n % nth == 0 && (!m.first || n / nth <= m.first);

				assert_int_equal(fixture__lost(&b, &f), matches);
				assert_false(fixture__lost(&b, &tcp));
				n_matched += matches;
			}
		}
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched, n_matched);
	}
}

static void test_nth_of_each_edge(void **state)
{
	struct chaos_rule rule = {.types = CHAOS_BIT_LOSS,
				  .match = {.nth = 2},
				  .loss = {.probability = probability_of(1)}};
	struct frame ab = udp_frame("10.0.0.1", 1, "10.0.0.2", 2),
		     cb = udp_frame("10.0.0.3", 1, "10.0.0.2", 2);
	struct chaos_pair pair = {.n_rules = 1};
	_fixture_ struct fixture b;

	(void)state;
	fixture__open_default(&b);
	pair.rule[0] = fixture__fault(&b, &rule);
	fixture__pair(&b, GROUP_C, GROUP_B, b.port_direction, &pair);
	for (int i = 1; i <= 10; i++) {
		assert_int_equal(fixture__lost(&b, &ab), i % 2 == 0);
		if (i % 3 == 0)
			assert_int_equal(fixture__lost(&b, &cb), i / 3 % 2 == 0);
	}
}

/*
 * New and established connections differ in the SYN flag, as user/spec/faults/match.c encodes them.
 */
static void test_tcp_state(void **state)
{
	struct chaos_match m = {.proto = IPPROTO_TCP, .tcp_mask = TCP_SYN};
	struct frame udp = sized(0, 100);

	(void)state;
	for (int new = 0; new < 2; new ++) {
		_fixture_ struct fixture b;

		m.tcp_flags = new ? TCP_SYN : 0;
		open_loss(&b, &m);
		for (unsigned int flags = 0; flags < 64; flags++) {
			struct frame f = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, (uint8_t)flags);

			assert_int_equal(fixture__lost(&b, &f), !!(flags & TCP_SYN) == new);
		}
		assert_false(fixture__lost(&b, &udp));
	}
}

/* A segment from a, to port 80 of b. */
static struct frame segment(uint16_t port, uint8_t flags, uint32_t seq, size_t length)
{
	struct frame f = tcp_frame("10.0.0.1", port, "10.0.0.2", 80, flags);

	frame__seq(&f, seq, 1);
	if (length)
		frame__payload(&f, length);
	frame__finish(&f);
	return f;
}

/* Matches after 2,000 bytes of a connection, during which the sequence numbers wrap. */
static void test_after(void **state)
{
	static const uint32_t first = UINT32_MAX - 700;
	static const struct {
		const char *name;
		uint8_t flags;
		uint32_t at;
		size_t length;
		bool matches;
	} cases[] = {
		{"its SYN", TCP_SYN, UINT32_MAX, 0, false},
		{"the first", TCP_ACK, 0, 1000, false},
		{"the second", TCP_ACK, 1000, 1000, false},
		{"an ACK after them", TCP_ACK, 2000, 0, false},
		{"the third", TCP_ACK, 2000, 1, true},
		{"the second again", TCP_ACK, 1000, 1000, false},
		{"the third again", TCP_ACK, 2000, 1, true},
		{"an ACK after it", TCP_ACK, 2001, 0, true},
		{"after 1.75 GiB", TCP_ACK, 0x70000000, 1000, true},
		{"after 3.5 GiB", TCP_ACK, 0xe0000000, 1000, true},
		{"after more than 4 GiB", TCP_ACK, 1000, 500, true},
		{"a new connection's SYN", TCP_SYN, UINT32_MAX, 0, false},
		{"its first", TCP_ACK, 0, 1500, false},
	};
	struct chaos_match m = {.after = 2000};
	struct frame other = segment(2, TCP_ACK, 5000, 1000), udp = sized(0, 100);
	_fixture_ struct fixture b;

	(void)state;
	open_loss(&b, &m);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct frame f = segment(1, cases[i].flags, first + cases[i].at, cases[i].length);

		if (fixture__lost(&b, &f) != cases[i].matches)
			fail_msg("%s: expected to be %s", cases[i].name,
				 cases[i].matches ? "matched" : "not matched");
	}
	/* For a connection that predates the fault, bytes count from the fault's start. */
	assert_false(fixture__lost(&b, &other));
	other = segment(2, TCP_ACK, 6000, 1001);
	assert_true(fixture__lost(&b, &other));
	assert_false(fixture__lost(&b, &udp));
}

/* --- the redirect ----------------------------------------------------------------------------- */

/* The test's device serves as its own delay veth, so redirected packets can be read there. */
static void connect_line(struct fixture *b)
{
	struct chaos_device_key key = {.ifindex = (uint32_t)harness__ifindex()};
	struct chaos_device device = {.veth_ifindex = (uint32_t)harness__ifindex()};
	struct frame stale;

	assert_int_equal(
		bpf_map_update_elem(bpf_map__fd(b->skel->maps.devices), &key, &device, BPF_ANY), 0);
	while (harness__receive(&stale))
		;
}

static void test_redirect(void **state)
{
	struct chaos_match m = {.proto = IPPROTO_UDP};
	struct frame f = sized(0, 100), tcp = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, TCP_ACK), got;
	struct chaos_rule rule = {.types = CHAOS_BIT_DELAY, .match = m};
	_fixture_ struct fixture b;

	(void)state;
	open_loss(&b, &m);
	fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_INGRESS, &rule);
	fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_EGRESS, &rule);
	connect_line(&b);
	/* A clone is redirected, and the original is dropped with that direction's verdict. */
	for (int dir = 0; dir < 2; dir++) {
		assert_int_equal(fixture__run(&b, (enum chaos_direction)dir, &f),
				 dir == CHAOS_INGRESS ? SHOT : REDIRECTED);
		assert_true(harness__receive(&got));
		assert_int_equal(got.len, f.len);
		assert_memory_equal(got.data, f.data, f.len);
		assert_int_equal(fixture__run(&b, (enum chaos_direction)dir, &tcp), PASSED);
		assert_false(harness__receive(&got));
	}
	/* It is counted where the rules are applied. */
	assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).matched, 0);
	assert_int_equal(fixture__stats(&b).redirect_failed, 0);
	/* Outside the window nothing is redirected. */
	fixture__window(&b, 0, 0, 0, 0);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), PASSED);
	assert_false(harness__receive(&got));
}

/*
 * A packet right after a GSO packet must not overtake it and is redirected too. Later ones are not.
 */
static void test_no_overtaking(void **state)
{
	struct chaos_rule rule = {.types = CHAOS_BIT_LOSS};
	struct frame f = sized(0, 100);
	int n_fast = 0;
	_fixture_ struct fixture b;

	(void)state;
	/* Each CPU counts its own packets, and a process that sleeps may wake up on another. */
	stay_on_one_cpu(true);
	fixture__open_default(&b);
	fixture__fault(&b, &rule);
	connect_line(&b);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), PASSED);
	/* A pair that takes longer than IN_TRANSIT_EXPIRY_NS may have either verdict. */
	for (int i = 0; i < 100; i++) {
		const uint64_t start_ns = now_ns();
		int verdict;

		b.gso_segs = 9;
		assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), REDIRECTED);
		b.gso_segs = 0;
		usleep(2000); /* as if ksoftirqd had to wait for the CPU */
		verdict = fixture__run(&b, CHAOS_EGRESS, &f);
		if (now_ns() - start_ns >= 50000000)
			continue;
		assert_int_equal(verdict, REDIRECTED);
		n_fast++;
	}
	assert_true(n_fast > 0);
	usleep(60000);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), PASSED);
	stay_on_one_cpu(false);
}

/* Exempt packets are not redirected, which would delay and reorder them. */
static void test_exempt_is_not_redirected(void **state)
{
	struct chaos_rule rule = {.types = CHAOS_BIT_DELAY};
	struct frame f = sized(0, 100), got;
	struct chaos_match all = {.proto = 0};
	_fixture_ struct fixture b;

	(void)state;
	open_loss(&b, &all);
	fixture__rule_on(&b, GROUP_A, GROUP_B, CHAOS_EGRESS, &rule);
	connect_line(&b);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), REDIRECTED);
	assert_true(harness__receive(&got));
	fixture__exempt(&b, "10.0.0.2", 2, IPPROTO_UDP);
	assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &f), PASSED);
	assert_false(harness__receive(&got));
	assert_int_equal(fixture__stats(&b).exempted, 1);
}

/*
 * The hook applies a partition that is the pair's first rule. After another fault, the delay line
 * does.
 */
static void test_partition_and_others(void **state)
{
	struct chaos_rule partition = {.types = CHAOS_BIT_PARTITION,
				       .match = {.proto = IPPROTO_UDP}},
			  slow = {.fault = 1, .types = CHAOS_BIT_DELAY};
	struct frame udp = sized(0, 100), tcp = tcp_frame("10.0.0.1", 1, "10.0.0.2", 2, TCP_ACK),
		     got;

	(void)state;
	for (int partition_first = 0; partition_first < 2; partition_first++) {
		struct chaos_rule rules[] = {partition_first ? partition : slow,
					     partition_first ? slow : partition};
		_fixture_ struct fixture b;

		fixture__open_default(&b);
		fixture__faults(&b, rules, 2);
		connect_line(&b);
		assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &udp), REDIRECTED);
		assert_int_equal(harness__receive(&got), !partition_first);
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).dropped,
				 partition_first);
		assert_int_equal(fixture__run(&b, CHAOS_EGRESS, &tcp), REDIRECTED);
		assert_true(harness__receive(&got));
		assert_true(fixture__lost(&b, &udp));
		assert_false(fixture__lost(&b, &tcp));
		assert_int_equal(fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).dropped,
				 partition_first + 1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_length),
		bpf_test(test_length_at_the_hook),
		bpf_test(test_dscp),
		bpf_test(test_nth_and_first),
		bpf_test(test_nth_of_each_edge),
		bpf_test(test_tcp_state),
		bpf_test(test_after),
		bpf_test(test_redirect),
		bpf_test(test_no_overtaking),
		bpf_test(test_exempt_is_not_redirected),
		bpf_test(test_partition_and_others),
	};

	return harness__main("match", tests, sizeof(tests) / sizeof(tests[0]));
}

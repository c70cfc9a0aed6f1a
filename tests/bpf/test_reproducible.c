// SPDX-License-Identifier: GPL-2.0-only
/*
 * The same seed and traffic give identical decisions for every fault, another seed gives different
 * ones, and traffic on other edges has no influence.
 */
#include "model.h"

enum { PACKETS = 300, MS = 1000000 };

/* What was decided for one packet. */
struct outcome {
	bool lost, changed;
	int64_t delay_ns;
	struct frame out;
};

static struct outcome outcomes[3][PACKETS];
static struct model_tables tables;

static const struct {
	const char *name;
	struct chaos_rule rule;
} FAULTS[] = {
	{"loss", {.types = CHAOS_BIT_LOSS, .loss = {.probability = {{1u << 31, 1u << 31}}}}},
	{"correlated loss",
	 {.types = CHAOS_BIT_LOSS, .loss = {.probability = {{1u << 31, 1u << 31}, 1u << 30}}}},
	{"Markov loss",
	 {.types = CHAOS_BIT_LOSS,
	  .loss = {.n_states = 2,
		   .transition = {{{1u << 30, 1u << 30}, {1ULL << 32, 1ULL << 32}},
				  {{1u << 31, 1u << 31}, {1ULL << 32, 1ULL << 32}}},
		   .lost = {{0, 0}, {1u << 31, 1u << 31}}}}},
	{"duplicate", {.types = CHAOS_BIT_DUPLICATE, .duplicate = {{1u << 31, 1u << 31}}}},
	{"corrupt", {.types = CHAOS_BIT_CORRUPT, .corrupt = {{{1u << 31, 1u << 31}}}}},
	{"silent", {.types = CHAOS_BIT_CORRUPT, .corrupt = {{{1u << 31, 1u << 31}}, .silent = 1}}},
	{"ecn", {.types = CHAOS_BIT_ECN, .ecn = {{1u << 31, 1u << 31}}}},
	{"reset",
	 {.types = CHAOS_BIT_RESET, .reset = {{{1u << 31, 1u << 31}}, CHAOS_RESET_SENDER}}},
	{"reject", {.types = CHAOS_BIT_REJECT, .reject = {{{1u << 31, 1u << 31}}}}},
	{"uniform jitter",
	 {.types = CHAOS_BIT_DELAY,
	  .delay = {.latency_ns = {50 * MS, 50 * MS}, .jitter_ns = {9 * MS, 9 * MS}}}},
	{"correlated normal jitter",
	 {.types = CHAOS_BIT_DELAY,
	  .delay = {.latency_ns = {50 * MS, 50 * MS},
		    .jitter_ns = {9 * MS, 9 * MS},
		    .table_len = CHAOS_TABLE_LEN,
		    .correlation = 39322,
		    .innovation = 52429}}},
	{"reorder",
	 {.types = CHAOS_BIT_REORDER | CHAOS_BIT_DELAY,
	  .reorder = {{{1u << 31, 1u << 31}}, .gap = 2},
	  .delay = {.latency_ns = {50 * MS, 50 * MS}}}},
};
enum { N_FAULTS = sizeof(FAULTS) / sizeof(FAULTS[0]) };

static struct frame packet(const char *src)
{
	struct frame f = tcp_frame(src, 1000, "10.0.0.2", 80, TCP_ACK);

	f.data[f.l3 + 1] = 2; /* ECT(0) */
	frame__payload(&f, 40);
	frame__finish(&f);
	return f;
}

static struct outcome decide(struct fixture *b, const struct frame *f)
{
	struct outcome outcome;
	struct delay_line_result d = model__decide(b, f, &outcome.delay_ns);

	outcome.lost = d.lost;
	outcome.out = d.out;
	outcome.changed = d.out.len != f->len || memcmp(d.out.data, f->data, f->len);
	return outcome;
}

/*
 * Runs packets from a to b through the rule. With @others, a varying number of packets of another
 * edge is interleaved.
 */
static void run(const struct chaos_rule *rule, uint64_t seed, bool others, struct outcome *ret,
		struct outcome *ret_others)
{
	struct frame f = packet("10.0.0.1"), other = packet("10.0.0.3");
	struct chaos_rule r = *rule;
	struct chaos_pair pair = {.n_rules = 1};
	size_t n = 0;
	_fixture_ struct fixture b;

	r.seed = seed;
	fixture__open_default(&b);
	/* The next fixture has the same tables. */
	if (!tables.phi[0])
		model__load(&b, &tables);
	pair.rule[0] = fixture__fault(&b, &r);
	fixture__pair(&b, GROUP_C, GROUP_B, b.port_direction, &pair);
	for (size_t i = 0; i < PACKETS; i++) {
		ret[i] = decide(&b, &f);
		for (size_t k = 0; others && k < i % 4 && n < PACKETS; k++, n++)
			ret_others[n] = decide(&b, &other);
	}
}

/* Counts the packets whose decisions agree, and with @bits, whose output does too. */
static size_t count_equal(const struct outcome *a, const struct outcome *b, bool bits)
{
	size_t n = 0;

	for (size_t i = 0; i < PACKETS; i++)
		n += a[i].lost == b[i].lost && a[i].delay_ns == b[i].delay_ns &&
		     a[i].changed == b[i].changed &&
		     (!bits || (a[i].out.len == b[i].out.len &&
				!memcmp(a[i].out.data, b[i].out.data, a[i].out.len)));
	return n;
}

/*
 * Independent decisions agree in 50 % of the packets (58 % for the Markov model), and delays never,
 * so 3/4 is 6 standard errors away. test_duplicates() covers duplicates.
 */
static void assert_independent(const struct chaos_rule *r, const struct outcome *a,
			       const struct outcome *b)
{
	if (r->types != CHAOS_BIT_DUPLICATE)
		assert_true(count_equal(a, b, false) < PACKETS * 3 / 4);
}

static void test_same_seed(void **state)
{
	(void)state;
	for (size_t i = 0; i < N_FAULTS; i++) {
		print_message("# %s\n", FAULTS[i].name);
		run(&FAULTS[i].rule, 42, false, outcomes[0], NULL);
		run(&FAULTS[i].rule, 42, false, outcomes[1], NULL);
		assert_int_equal(count_equal(outcomes[0], outcomes[1], true), PACKETS);
		run(&FAULTS[i].rule, 43, false, outcomes[2], NULL);
		assert_independent(&FAULTS[i].rule, outcomes[0], outcomes[2]);
	}
}

static void test_other_edges(void **state)
{
	(void)state;
	for (size_t i = 0; i < N_FAULTS; i++) {
		print_message("# %s\n", FAULTS[i].name);
		run(&FAULTS[i].rule, 42, false, outcomes[0], NULL);
		run(&FAULTS[i].rule, 42, true, outcomes[1], outcomes[2]);
		assert_int_equal(count_equal(outcomes[0], outcomes[1], true), PACKETS);
		/* And the other edge has draws of its own. */
		assert_independent(&FAULTS[i].rule, outcomes[0], outcomes[2]);
	}
}

/* Opens a connection from @port, and sends data from @seq on. Returns a hash of what was lost. */
static uint64_t losses_of(uint16_t port, uint32_t seq, bool retransmit)
{
	struct chaos_rule r = FAULTS[0].rule;
	struct frame f = tcp_frame("10.0.0.1", port, "10.0.0.2", 50051, TCP_SYN);
	uint64_t lost = 0;
	_fixture_ struct fixture b;

	r.seed = 42;
	fixture__open_default(&b);
	fixture__fault(&b, &r);
	frame__seq(&f, 0, 0);
	frame__finish(&f);
	fixture__lost(&b, &f);
	for (uint32_t i = 0; i < 64; i++) {
		f = tcp_frame("10.0.0.1", port, "10.0.0.2", 50051, TCP_ACK);
		frame__seq(&f, seq + 40 * i, 1);
		frame__payload(&f, 40);
		frame__finish(&f);
		lost = lost << 1 | fixture__lost(&b, &f);
		if (retransmit)
			fixture__lost(&b, &f);
	}
	return lost;
}

static void test_server_with_high_port(void **state)
{
	(void)state;
	assert_int_equal(losses_of(40000, 1, false), losses_of(40001, 1, false));
}

/* New data is hit by its offset, so retransmissions in between change nothing. */
static void test_gap_of_gigabytes(void **state)
{
	(void)state;
	assert_int_equal(losses_of(60000, 3U << 30, false), losses_of(60000, 3U << 30, true));
}

/* The sequence numbers of a stream repeat after 4 GiB, but its decisions must not. */
static void test_sequence_numbers_wrap(void **state)
{
	struct chaos_rule r = FAULTS[0].rule;
	uint64_t lost[3] = {0};
	_fixture_ struct fixture b;

	(void)state;
	r.seed = 42;
	fixture__open_default(&b);
	fixture__fault(&b, &r);
	for (uint32_t i = 0; i < 3 * 64; i++) {
		struct frame f = tcp_frame("10.0.0.1", 60000, "10.0.0.2", 50051, TCP_ACK);

		frame__seq(&f, i << 26, 1);
		frame__payload(&f, 40);
		frame__finish(&f);
		lost[i / 64] = lost[i / 64] << 1 | fixture__lost(&b, &f);
	}
	assert_int_not_equal(lost[0], lost[1]);
	assert_int_not_equal(lost[1], lost[2]);
}

/* Duplicates are sent separately, so the counter shows which packets had one. */
static void test_duplicates(void **state)
{
	struct chaos_rule r = FAULTS[3].rule;
	struct frame f = udp_frame("10.0.0.1", 1, "10.0.0.2", 2);
	bool duplicated[2][PACKETS];

	(void)state;
	assert_int_equal(r.types, CHAOS_BIT_DUPLICATE);
	for (int i = 0; i < 2; i++) {
		uint64_t before = 0;
		_fixture_ struct fixture b;

		r.seed = 7;
		fixture__open_default(&b);
		fixture__fault(&b, &r);
		for (size_t k = 0; k < PACKETS; k++) {
			uint64_t after;

			fixture__apply(&b, &f);
			after = fixture__edge(&b, 0, ENDPOINT_A, ENDPOINT_B).duplicated;
			duplicated[i][k] = after != before;
			before = after;
			assert_int_equal(duplicated[i][k],
					 model__draw(7, k, CHAOS_BIT_DUPLICATE) < 1u << 31);
		}
	}
	assert_memory_equal(duplicated[0], duplicated[1], sizeof(duplicated[0]));
}

/* The faults of one rule use independent random numbers. */
static void test_purposes_are_independent(void **state)
{
	struct chaos_rule r = {.types = CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN | CHAOS_BIT_DELAY,
			       .seed = 11,
			       .corrupt = {probability_of(0.5), .silent = 1},
			       .ecn = probability_of(0.5)};
	struct frame f = packet("10.0.0.1");
	double both = 0, ahead = 0;
	enum { MANY = 4000 };
	_fixture_ struct fixture b;

	(void)state;
	r.delay.latency_ns = constant_param(MS);
	r.types |= CHAOS_BIT_REORDER;
	r.reorder.probability = probability_of(0.5);
	fixture__open_default(&b);
	fixture__fault(&b, &r);
	for (int i = 0; i < MANY; i++) {
		struct outcome outcome = decide(&b, &f);
		bool marked = (outcome.out.data[f.l3 + 1] & 3) == 3,
		     corrupt = !!memcmp(outcome.out.data + f.l4, f.data + f.l4, f.len - f.l4);

		both += marked && corrupt;
		ahead += marked && !outcome.delay_ns;
	}
	assert_ratio("marked and corrupted", both, 0.25, MANY);
	assert_ratio("marked and ahead", ahead, 0.25, MANY);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		bpf_test(test_same_seed),
		bpf_test(test_other_edges),
		bpf_test(test_server_with_high_port),
		bpf_test(test_gap_of_gigabytes),
		bpf_test(test_sequence_numbers_wrap),
		bpf_test(test_duplicates),
		bpf_test(test_purposes_are_independent),
	};

	return harness__main("reproducible", tests, sizeof(tests) / sizeof(tests[0]));
}

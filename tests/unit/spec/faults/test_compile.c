// SPDX-License-Identifier: GPL-2.0-only
/* test_compile.c: compiles each fault type to the rule that the data path evaluates. */
#include "unit/spec/faults/compile.h"

/* ---- probabilities ---- */

static void probability_is_fixed_point(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);
	struct compiled d;

	(void)state;
	f.loss.probability = (struct probability){.p = {0, 1}, .correlation = 0.25};
	d = compile(&f);
	assert_int_equal(d.rule.types, CHAOS_BIT_LOSS);
	assert_param(d.rule.loss.probability.p, 0, ONE);
	assert_int_equal(d.rule.loss.probability.correlation, ONE / 4);
	assert_int_equal(d.rule.loss.n_states | d.rule.loss.every | d.rule.loss.first, 0);
	f.loss.probability.p = constant_ramp(0.01);
	/* Rounds to nearest, within 2^-33. */
	assert_param(compile(&f).rule.loss.probability.p, 42949673, 42949673);
}

static void probabilities_are_independent(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_DUPLICATE | CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN);
	struct chaos_rule r;

	(void)state;
	f.duplicate.probability.p = constant_ramp(0.5);
	f.corrupt.probability.p = (struct ramp){0.25, 0.125};
	f.ecn.probability = (struct probability){.p = constant_ramp(1), .correlation = 0.5};
	r = compile(&f).rule;
	assert_int_equal(r.types, CHAOS_BIT_DUPLICATE | CHAOS_BIT_CORRUPT | CHAOS_BIT_ECN);
	assert_param(r.duplicate.p, ONE / 2, ONE / 2);
	assert_param(r.corrupt.probability.p, ONE / 4, ONE / 8);
	assert_param(r.ecn.p, ONE, ONE);
	assert_int_equal(r.ecn.correlation, ONE / 2);
	assert_int_equal(r.corrupt.silent, 0);
	f.corrupt.kind = CORRUPT_SILENT;
	assert_int_equal(compile(&f).rule.corrupt.silent, 1);
}

/* --- loss ------------------------------------------------------------------------------------- */

static void counted_losses(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	(void)state;
	f.loss.model = LOSS_EVERY;
	f.loss.every = 7;
	assert_int_equal(compile(&f).rule.loss.every, 7);
	assert_int_equal(compile(&f).rule.loss.first, 0);
	f.loss.model = LOSS_FIRST;
	f.loss.first = 3;
	assert_int_equal(compile(&f).rule.loss.every, 0);
	assert_int_equal(compile(&f).rule.loss.first, 3);
}

/* The rule's chain is @from at the start of the ramp and @to at its end. */
static void assert_markov_loss(const struct fault *f, const struct markov_loss *from,
			       const struct markov_loss *to)
{
	uint64_t transition[2][MARKOV_STATES][MARKOV_STATES - 1], lost[2][MARKOV_STATES];
	struct chaos_loss l = compile(f).rule.loss;

	markov_loss__thresholds(from, transition[0], lost[0]);
	markov_loss__thresholds(to, transition[1], lost[1]);
	assert_int_equal(l.n_states, from->n);
	for (size_t s = 0; s < MARKOV_STATES; s++) {
		assert_param(l.lost[s], lost[0][s], lost[1][s]);
		for (size_t j = 0; j < MARKOV_STATES - 1; j++)
			assert_param(l.transition[s][j], transition[0][s][j], transition[1][s][j]);
	}
}

static void markov_models(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);
	struct markov_loss from, to;
	struct error err = {0};

	(void)state;
	f.loss.model = LOSS_BURST;
	f.loss.probability.p = (struct ramp){0.1, 0.2};
	f.loss.burst = (struct ramp){3, 5};
	assert_int_equal(markov_loss__burst(0.1, 3, &from, &err), 0);
	assert_int_equal(markov_loss__burst(0.2, 5, &to, &err), 0);
	assert_markov_loss(&f, &from, &to);

	f.loss.model = LOSS_GEMODEL;
	f.loss.p = (struct ramp){0.01, 0.02};
	f.loss.r = constant_ramp(0.1);
	f.loss.h = constant_ramp(0.3);
	f.loss.k = constant_ramp(0.99);
	assert_int_equal(markov_loss__gemodel(0.01, 0.1, 0.3, 0.99, &from, &err), 0);
	assert_int_equal(markov_loss__gemodel(0.02, 0.1, 0.3, 0.99, &to, &err), 0);
	assert_markov_loss(&f, &from, &to);

	f.loss.model = LOSS_STATE;
	f.loss.p13 = constant_ramp(0.05);
	f.loss.p31 = constant_ramp(0.4);
	f.loss.p32 = (struct ramp){0.2, 0.1};
	f.loss.p23 = constant_ramp(0.3);
	f.loss.p14 = constant_ramp(0.02);
	assert_int_equal(markov_loss__four_states(&(struct four_states){0.05, 0.4, 0.2, 0.3, 0.02},
						  &from, &err),
			 0);
	assert_int_equal(markov_loss__four_states(&(struct four_states){0.05, 0.4, 0.1, 0.3, 0.02},
						  &to, &err),
			 0);
	assert_markov_loss(&f, &from, &to);
}

/* A model that is invalid at either end of the ramp is rejected with its position. */
static void invalid_markov_chain(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	(void)state;
	f.type_pos[CHAOS_FAULT_LOSS] = (struct pos){12, 7};
	f.loss.model = LOSS_BURST;
	f.loss.probability.p = constant_ramp(0.9);
	f.loss.burst = constant_ramp(2); /* 90 % needs bursts of 9 at least */
	assert_rejected(&f, "dir/e.yaml", "dir/e.yaml:12:7");
	f.loss.burst = (struct ramp){10, 2};
	assert_rejected(&f, "dir/e.yaml", "dir/e.yaml:12:7");
	f.loss.burst = constant_ramp(10);
	compile(&f);
}

/* --- delay ------------------------------------------------------------------------------------ */

static void delays(void **state)
{
	static const struct {
		enum distribution kind;
		uint32_t table, len;
	} cases[] = {{DISTRIBUTION_UNIFORM, 0, 0},
		     {DISTRIBUTION_NORMAL, CHAOS_TABLE_NORMAL, CHAOS_TABLE_LEN},
		     {DISTRIBUTION_PARETO, CHAOS_TABLE_PARETO, CHAOS_TABLE_LEN},
		     {DISTRIBUTION_PARETONORMAL, CHAOS_TABLE_PARETONORMAL, CHAOS_TABLE_LEN}};
	struct fault f = fault_of(CHAOS_BIT_DELAY);
	uint32_t correlation, innovation;
	struct chaos_delay d;

	(void)state;
	f.delay.latency_ns = (struct ramp){1e6, 2e9};
	f.delay.jitter_ns = constant_ramp(3e5);
	for (size_t i = 0; i < 4; i++) {
		f.delay.distribution = cases[i].kind;
		d = compile(&f).rule.delay;
		assert_param(d.latency_ns, 1000000, 2000000000);
		assert_param(d.jitter_ns, 300000, 300000);
		assert_int_equal(d.table, cases[i].table);
		assert_int_equal(d.table_len, cases[i].len);
		assert_int_equal(d.correlation, 0);
		assert_int_equal(d.in_order, 0);
	}
	assert_int_equal(dist__weights(0.6, &correlation, &innovation), 0);
	f.delay.correlation = 0.6;
	f.delay.order = ORDER_KEEP;
	d = compile(&f).rule.delay;
	assert_int_equal(d.correlation, correlation);
	assert_int_equal(d.innovation, innovation);
	assert_int_equal(d.in_order, 1);
}

static void reorder(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_DELAY | CHAOS_BIT_REORDER);
	struct chaos_rule r;

	(void)state;
	f.delay.latency_ns = constant_ramp(1e6);
	f.reorder.probability = (struct probability){.p = constant_ramp(0.25), .correlation = 0.5};
	f.reorder.gap = 5;
	r = compile(&f).rule;
	assert_int_equal(r.types, CHAOS_BIT_DELAY | CHAOS_BIT_REORDER);
	assert_int_equal(r.reorder.gap, 5);
	assert_param(r.reorder.probability.p, ONE / 4, ONE / 4);
	assert_int_equal(r.reorder.probability.correlation, ONE / 2);
}

static void a_correlation_of_one_is_refused(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_DELAY);

	(void)state;
	f.type_pos[CHAOS_FAULT_DELAY] = (struct pos){3, 4};
	f.delay.correlation = 1;
	assert_rejected(&f, "e.yaml",
			"e.yaml:3:4: a correlation must be at least 0 and below 100%");
}

struct directory {
	char path[64], table[96], experiment[96];
};

static void directory__make(struct directory *f, const char *text)
{
	FILE *file;

	snprintf(f->path, sizeof(f->path), "/tmp/chaos-rules-XXXXXX");
	assert_non_null(mkdtemp(f->path));
	snprintf(f->table, sizeof(f->table), "%s/own.dist", f->path);
	snprintf(f->experiment, sizeof(f->experiment), "%s/e.yaml", f->path);
	file = fopen(f->table, "we");
	assert_non_null(file);
	fputs(text, file);
	assert_int_equal(fclose(file), 0);
}

static void directory__remove(struct directory *f)
{
	unlink(f->table);
	rmdir(f->path);
}

#define _dir_ __attribute__((cleanup(directory__remove)))

static struct fault table_fault(const char *table)
{
	struct fault f = fault_of(CHAOS_BIT_DELAY);

	f.type_pos[CHAOS_FAULT_DELAY] = (struct pos){9, 5};
	f.delay.jitter_ns = constant_ramp(1e6);
	f.delay.distribution = DISTRIBUTION_TABLE;
	f.delay.table_file = (char *)(uintptr_t)table;
	return f;
}

/* The path is absolute, or relative to the experiment file. */
static void custom_distribution_table(void **state)
{
	struct fault f = table_fault("own.dist");
	_dir_ struct directory dir;
	struct error err = {0};

	(void)state;
	directory__make(&dir, "# three\n100 -5 20000\n");
	for (int absolute = 0; absolute < 2; absolute++) {
		struct compiled d = {0};
		const char *file = absolute ? "elsewhere/e.yaml" : dir.experiment;

		if (absolute)
			f.delay.table_file = dir.table;
		if (fault__compile(&f, 1, file, &d.rule, &d.table, &err))
			fail_msg("%s", err.msg);
		assert_int_equal(d.rule.delay.table_len, 3);
		assert_non_null(d.table);
		assert_int_equal(d.table[0], -5);
		assert_int_equal(d.table[1], 100);
		assert_int_equal(d.table[2], 20000);
		free(d.table);
	}
}

/* The path of an experiment in the current directory has no slash. */
static void table_in_current_directory(void **state)
{
	struct fault f = table_fault("own.dist");
	struct compiled d = {0};
	_dir_ struct directory dir;
	char old[4096];
	int r;

	(void)state;
	directory__make(&dir, "1 2\n");
	assert_non_null(getcwd(old, sizeof(old)));
	assert_int_equal(chdir(dir.path), 0);
	r = fault__compile(&f, 1, "e.yaml", &d.rule, &d.table, NULL);
	assert_int_equal(chdir(old), 0);
	assert_int_equal(r, 0);
	assert_int_equal(d.rule.delay.table_len, 2);
	free(d.table);
}

static void bad_table_reports_position(void **state)
{
	struct fault f = table_fault("own.dist");
	_dir_ struct directory dir;
	char message[256];

	(void)state;
	directory__make(&dir, "1 2\n3 four\n");
	snprintf(message, sizeof(message), "%s:9:5", dir.experiment);
	assert_rejected(&f, dir.experiment, message);
	snprintf(message, sizeof(message), "%s:2:3", dir.table);
	assert_rejected(&f, dir.experiment, message);
	f.delay.table_file = (char *)(uintptr_t) "none.dist";
	assert_rejected(&f, dir.experiment, "none.dist");
}

/* --- the others ------------------------------------------------------------------------------- */

static void rate(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_RATE);
	struct chaos_rate r;

	(void)state;
	f.rate = (struct rate_limit){.bytes_per_s = {125000, 1e9},
				     .burst_bytes = 3000,
				     .queue_bytes = 64000,
				     .queue_ns = 100000000};
	r = compile(&f).rule.rate;
	assert_param(r.bytes_per_s, 125000, 1000000000);
	assert_int_equal(r.burst_bytes, 3000);
	assert_int_equal(r.queue_bytes, 64000);
	assert_int_equal(r.queue_ns, 100000000);
	assert_int_equal(compile(&f).rule.types, CHAOS_BIT_RATE);
}

static void reset(void **state)
{
	static const uint32_t effects[] = {[RESET_BOTH] = CHAOS_RESET_SENDER | CHAOS_RESET_RECEIVER,
					   [RESET_SENDER] = CHAOS_RESET_SENDER,
					   [RESET_RECEIVER] = CHAOS_RESET_RECEIVER};
	struct fault f = fault_of(CHAOS_BIT_RESET);

	(void)state;
	f.reset.probability.p = constant_ramp(1);
	for (enum reset_ends ends = RESET_BOTH; ends <= RESET_RECEIVER; ends++) {
		f.reset.ends = ends;
		assert_int_equal(compile(&f).rule.reset.to, effects[ends]);
		assert_param(compile(&f).rule.reset.probability.p, ONE, ONE);
		assert_int_equal(compile(&f).rule.reset.by_connection, 1);
	}
}

/* RFC 792, RFC 1812 5.2.7.1; RFC 4443 3.1. */
static void reject(void **state)
{
	static const struct {
		enum reject_kind kind;
		uint8_t icmp4, icmp6;
	} cases[] = {{REJECT_NET, 0, 0},
		     {REJECT_HOST, 1, 3},
		     {REJECT_PORT, 3, 4},
		     {REJECT_PROHIBITED, 13, 1}};
	struct fault f = fault_of(CHAOS_BIT_REJECT);

	(void)state;
	f.reject.probability.p = constant_ramp(0.5);
	for (size_t i = 0; i < 4; i++) {
		struct chaos_rule r;

		f.reject.kind = cases[i].kind;
		r = compile(&f).rule;
		assert_int_equal(r.types, CHAOS_BIT_REJECT);
		assert_int_equal(r.reject.icmp4_code, cases[i].icmp4);
		assert_int_equal(r.reject.icmp6_code, cases[i].icmp6);
		assert_param(r.reject.probability.p, ONE / 2, ONE / 2);
	}
}

static void mtu(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_MTU);

	(void)state;
	f.mtu.bytes = (struct ramp){1500, 1280};
	assert_param(compile(&f).rule.mtu.bytes, 1500, 1280);
	assert_int_equal(compile(&f).rule.mtu.icmp, 0);
	f.mtu.icmp = true;
	assert_int_equal(compile(&f).rule.mtu.icmp, 1);
}

/* There are 65,536 steps. Their length is not 0, because the data path divides by it. */
static void ramps(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_LOSS);

	(void)state;
	assert_int_equal(compile(&f).rule.ramp_step_ns, 0);
	f.ramp_ns = 1;
	assert_int_equal(compile(&f).rule.ramp_step_ns, 1);
	f.ramp_ns = 10000000000;
	assert_in_range(compile(&f).rule.ramp_step_ns, 10000000000 / 65536,
			10000000000 / 65536 + 1);
}

/* --- partition -------------------------------------------------------------------------------- */

/*
 * A partition drops at the hook. If its match needs wire packets, it is 100% loss in the delay
 * line.
 */
static void partitions(void **state)
{
	struct fault f = fault_of(CHAOS_BIT_PARTITION);
	struct chaos_rule r;

	(void)state;
	f.match.proto = IPPROTO_TCP;
	f.match.dscp = 46;
	r = compile(&f).rule;
	assert_int_equal(r.types, CHAOS_BIT_PARTITION);
	assert_int_equal(r.match.flags, CHAOS_MATCH_DSCP);
	f.partition.l2 = true;
	assert_int_equal(compile(&f).rule.match.flags, CHAOS_MATCH_DSCP | CHAOS_MATCH_NEIGHBOUR);
	for (int i = 0; i < 4; i++) {
		f = fault_of(CHAOS_BIT_PARTITION);
		f.match.nth = i == 0 ? 3 : 0;
		f.match.first = i == 1 ? 3 : 0;
		f.match.length_lo = i == 2 ? 3 : 0;
		f.match.length_hi = i == 3 ? 3 : UINT16_MAX;
		r = compile(&f).rule;
		assert_int_equal(r.types, CHAOS_BIT_LOSS);
		assert_param(r.loss.probability.p, ONE, ONE);
		assert_int_equal(r.loss.n_states | r.loss.every | r.loss.first, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(probability_is_fixed_point),
		cmocka_unit_test(probabilities_are_independent),
		cmocka_unit_test(counted_losses),
		cmocka_unit_test(markov_models),
		cmocka_unit_test(invalid_markov_chain),
		cmocka_unit_test(delays),
		cmocka_unit_test(reorder),
		cmocka_unit_test(a_correlation_of_one_is_refused),
		cmocka_unit_test(custom_distribution_table),
		cmocka_unit_test(table_in_current_directory),
		cmocka_unit_test(bad_table_reports_position),
		cmocka_unit_test(rate),
		cmocka_unit_test(reset),
		cmocka_unit_test(reject),
		cmocka_unit_test(mtu),
		cmocka_unit_test(ramps),
		cmocka_unit_test(partitions),
	};

	return cmocka_run_group_tests_name("rules", tests, NULL, NULL);
}

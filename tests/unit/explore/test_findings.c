// SPDX-License-Identifier: GPL-2.0-only
/* test_findings.c: whole searches on simulated systems with known bugs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/search/coverage.h"
#include "explore/search/findings.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

#define S NS_PER_S
#define LOST "writes.lost == 0"
#define SPLIT "split_brain.level <= L2"
#define OUTAGE "availability.outage <= 10s"

static struct trial_server nodes[] = {
	{(char *)"n1", 0, true}, {(char *)"n2", 0, true}, {(char *)"n3", 0, true}};
static const struct trial_servers servers = {.v = nodes,
					     .n = 3,
					     .n_classes = 1,
					     .n_members = 3,
					     .resource = (char *)"r",
					     .has_other_nodes = true,
					     .member_ports = {(unsigned int[]){9092, 9093}, 2}};

/* Adds the violations of a run of @t to @r. */
typedef void system_fn(const struct trial *t, struct trial_result *r);

static struct trial_entry entries[400];
static struct strategy s;
static struct search_findings found;
static bool is_short; /* the current run ends early */

static void violate(struct trial_result *r, const char *expr)
{
	struct violation *v = &r->violations[r->n_violations++];

	snprintf(v->expr, sizeof(v->expr), "%s", expr);
	v->availability = !strcmp(expr, OUTAGE);
	r->availability_only = r->violations[0].availability;
	r->verdict = RESULT_FAIL;
}

/* Search with @jobs trials at a time. The time is up after @budget trials. */
static void search(system_fn *system, struct search_policy policy, size_t jobs, size_t budget)
{
	s = (struct strategy){.servers = &servers,
			      .actions = (1u << TRIAL_ACTIONS) - 1,
			      .seed = jobs,
			      .v = entries,
			      .n = 1};
	entries[0] = (struct trial_entry){.result.verdict = RESULT_PASS};
	for (size_t ended = 1;;) {
		struct trial_entry next;

		policy.out_of_time = s.n > budget;
		findings__reset(&found);
		findings__derive(&s, &policy, &found);
		if (s.n < ended + jobs && findings__next(&s, &policy, &found, &next)) {
			assert_true(s.n < ARRAY_SIZE(entries));
			entries[s.n++] = next;
		} else if (ended < s.n) {
			entries[ended].result.verdict = RESULT_PASS;
			entries[ended].result.changes =
				entries[ended].trial.v[0].target == VICTIM_LEADER;
			entries[ended].wall_ns = 60 * S;
			entries[ended].ended_early = is_short =
				entries[ended].origin == ORIGIN_SHRINK;
			system(&entries[ended].trial, &entries[ended].result);
			ended++;
		} else {
			return;
		}
	}
}

static void assert_finding(size_t i, const char *expr, const char *faults, enum finding_stage stage)
{
	_cleanup_(cleanup_text) struct text t = {0};

	assert_true(i < found.n);
	trial__describe(&found.v[i].trial, &servers, &t);
	assert_string_equal(t.v, faults);
	assert_string_equal(found.v[i].violation.expr, expr);
	assert_int_equal(found.v[i].stage, stage);
}

/* Return how long a fault of @class is on the leader in @t. */
static int64_t on_leader(const struct trial *t, enum trial_class class)
{
	int64_t longest = 0;

	for (size_t i = 0; i < t->n; i++)
		if (t->v[i].target == VICTIM_LEADER && t->v[i].for_ns > longest &&
		    trial__class(&(struct trial){.n = 1, .v = {t->v[i]}}) == class)
			longest = t->v[i].for_ns;
	return longest;
}

static void no_bug(const struct trial *t, struct trial_result *r)
{
	(void)t;
	(void)r;
}

static int64_t threshold_ns;

static void loses_from_threshold(const struct trial *t, struct trial_result *r)
{
	if (on_leader(t, CLASS_PARTITION) >= threshold_ns)
		violate(r, LOST);
}

static void test_minimal_is_near_threshold(void **state)
{
	(void)state;
	for (threshold_ns = S / 2; threshold_ns <= 3 * S; threshold_ns += S / 10) {
		search(loses_from_threshold, (struct search_policy){.first_only = true}, 1, 100);
		assert_int_equal(found.n, 1);
		assert_in_range(found.v[0].trial.v[0].for_ns, threshold_ns, 2 * threshold_ns - 1);
	}
}

static void test_progress_is_kept_when_time_runs_out(void **state)
{
	(void)state;
	for (threshold_ns = S / 2; threshold_ns <= 3 * S; threshold_ns += S / 10)
		for (size_t budget = 4; budget < 30; budget++) {
			const struct search_finding *f;

			search(loses_from_threshold, (struct search_policy){.first_only = true}, 1,
			       budget);
			f = found.v;
			for (const struct trial_entry *x = s.v; found.n && x < s.v + s.n; x++)
				if (x->result.verdict == RESULT_FAIL && !x->ended_early &&
				    x->origin == ORIGIN_FOLLOW_UP)
					assert_true(f->trial.v[0].for_ns <
						    2 * x->trial.v[0].for_ns);
		}
}

static void loses_late(const struct trial *t, struct trial_result *r)
{
	if (!is_short)
		loses_from_threshold(t, r);
}

static void loses_in_short_runs_too(const struct trial *t, struct trial_result *r)
{
	if (is_short)
		violate(r, LOST);
	else
		loses_from_threshold(t, r);
}

static void test_shortcuts_do_not_change_the_result(void **state)
{
	system_fn *const systems[] = {loses_from_threshold, loses_late, loses_in_short_runs_too};

	(void)state;
	threshold_ns = 2 * S;
	for (size_t i = 0; i < 2 * ARRAY_SIZE(systems); i++) {
		const struct search_finding *f;

		search(systems[i / 2], (struct search_policy){.first_only = true}, 1 + i % 2 * 3,
		       200);
		f = found.v;
		assert_int_equal(f->stage, STAGE_DONE);
		assert_in_range(f->trial.v[0].for_ns, threshold_ns, 2 * threshold_ns - 1);
		assert_in_range(f->passes.v[0].for_ns, threshold_ns / 2, threshold_ns - 1);
		assert_true(findings__count(&s, &f->passes, &f->violation).full_runs);
		assert_int_equal(f->needs_full_runs, systems[i / 2] == loses_late);
	}
}

/* The bug needs an early fault, and one run that passed had to start it later. */
static void test_finding_keeps_its_warmup(void **state)
{
	struct trial_tally before, after;

	(void)state;
	threshold_ns = 2 * S;
	search(loses_from_threshold, (struct search_policy){.first_only = true}, 1, 100);
	before = findings__count(&s, &found.v[0].trial, &found.v[0].violation);
	entries[before.last_failed].trial.warmup_ns = 4 * S;
	entries[before.last_failed].result = (struct trial_result){.verdict = RESULT_PASS};
	findings__reset(&found);
	findings__derive(&s, &(struct search_policy){.first_only = true}, &found);
	after = findings__count(&s, &found.v[0].trial, &found.v[0].violation);
	assert_int_equal(found.v[0].trial.warmup_ns, 0);
	assert_true(after.failures == before.failures - 1 && after.runs == after.failures);
}

static void test_two_services(void **state)
{
	(void)state;
	s = (struct strategy){.servers = &servers, .v = entries, .n = 3};
	for (unsigned int i = 0; i < 3; i++) {
		entries[i] = (struct trial_entry){
			.trial = {.n = 1,
				  .v = {{.action = TRIAL_PAUSE,
					 .target = i ? VICTIM_NODE : VICTIM_LEADER,
					 .class = i,
					 .for_ns = S}}}};
		violate(&entries[i].result, "servers.exited == 0");
	}
	findings__reset(&found);
	findings__derive(&s, &(struct search_policy){0}, &found);
	assert_int_equal(found.n, 3);
	for (unsigned int i = 0; i < 3; i++)
		entries[i].trial.v[0] = (struct trial_fault){.target = VICTIM_NODE,
							     .peer = VICTIM_NODE,
							     .peer_class = 1 + i / 2,
							     .for_ns = S};
	findings__reset(&found);
	findings__derive(&s, &(struct search_policy){0}, &found);
	assert_int_equal(found.n, 2);
}

static void test_sequences_on_two_services(void **state)
{
	(void)state;
	s = (struct strategy){.servers = &servers, .v = entries, .n = 2};
	for (unsigned int i = 0; i < s.n; i++) {
		entries[i] = (struct trial_entry){
			.trial = {.n = 2,
				  .v = {{.action = TRIAL_PAUSE, .target = VICTIM_NODE, .for_ns = S},
					{.action = TRIAL_PAUSE,
					 .target = VICTIM_NODE,
					 .class = 1 + i,
					 .trigger = TRIGGER_FAULT_END,
					 .for_ns = S}}}};
		violate(&entries[i].result, "writes.lost == 0");
	}
	findings__reset(&found);
	findings__derive(&s, &(struct search_policy){0}, &found);
	assert_int_equal(found.n, 2);
}

/* Only the follower that the seed 7 draws has the bug. */
static void one_bad_follower(const struct trial *t, struct trial_result *r)
{
	for (size_t i = 0; i < t->n; i++)
		if (t->v[i].target == VICTIM_FOLLOWER && t->seed == 7)
			violate(r, "writes.lost == 0");
}

static void test_shrinking_keeps_the_follower(void **state)
{
	const struct trial_fault follower = {.target = VICTIM_FOLLOWER, .for_ns = S},
				 leader = {.target = VICTIM_LEADER,
					   .trigger = TRIGGER_FAULT_END,
					   .for_ns = S};
	const struct search_policy policy = {.out_of_trials = true};

	(void)state;
	s = (struct strategy){.servers = &servers, .v = entries, .n = 3};
	entries[0] = entries[1] = (struct trial_entry){.trial = {{follower}, 1, 9 * S, 6},
						       .result.verdict = RESULT_PASS};
	entries[2] = (struct trial_entry){.trial = {{follower, leader}, 2, S, 7}};
	violate(&entries[2].result, "writes.lost == 0");
	for (;; s.n++) {
		findings__reset(&found);
		findings__derive(&s, &policy, &found);
		if (!findings__next(&s, &policy, &found, &entries[s.n]))
			break;
		entries[s.n].result.verdict = RESULT_PASS;
		one_bad_follower(&entries[s.n].trial, &entries[s.n].result);
	}
	assert_int_equal(found.v[0].trial.n, 1);
	assert_int_equal(found.v[0].trial.v[0].for_ns, S / 10);
	assert_int_equal(trial__duration(&found.v[0].trial, 0), 3 * S);
}

static void test_length_of_the_failure(void **state)
{
	(void)state;
	s = (struct strategy){.servers = &servers, .v = entries, .n = 4};
	/* The two runs of the shortest fault were extended. */
	for (size_t i = 0; i < s.n; i++) {
		entries[i] =
			(struct trial_entry){.trial = {.n = 1,
						       .tail_ns = i < 2 ? S : 16 * S,
						       .v = {{.action = TRIAL_PAUSE,
							      .target = VICTIM_LEADER,
							      .for_ns = i < 2 ? 3 * S : S / 10}}}};
		violate(&entries[i].result, "writes.lost == 0");
	}
	findings__reset(&found);
	findings__derive(&s, &(struct search_policy){0}, &found);
	assert_int_equal(found.v[0].trial.v[0].for_ns, S / 10);
	assert_int_equal(found.v[0].trial.tail_ns, 16 * S);

	entries[s.n] =
		(struct trial_entry){.trial = found.v[0].trial, .result.verdict = RESULT_PASS};
	entries[s.n++].trial.tail_ns = S;
	assert_int_equal(findings__count(&s, &found.v[0].trial, &found.v[0].violation).runs, 2);
}

static void test_each_class_first(void **state)
{
	unsigned int classes = 0;

	(void)state;
	/* There are 14 classes. The two ports, and one or all followers, make 18 trials. */
	search(no_bug, (struct search_policy){0}, 1, 18);
	for (size_t i = 1; i < s.n; i++)
		classes |= 1u << trial__class(&entries[i].trial);
	assert_int_equal(classes, strategy__classes(&servers, s.actions));
	assert_int_equal(__builtin_popcount(classes), 14);
	assert_int_equal(found.n, 0);
}

static void test_what_was_not_tried(void **state)
{
	json_auto_t *coverage = NULL;
	_cleanup_free_ char *text = NULL;

	(void)state;
	search(no_bug, (struct search_policy){0}, 1, 4);
	entries[2].result.verdict = RESULT_UNKNOWN;
	entries[3].result =
		(struct trial_result){.verdict = RESULT_FAIL, .availability_only = true};
	s.actions &= ~(1u << TRIAL_LOSS);
	coverage = coverage__build("x", &s, 2, true);
	text = json_dumps(json_object_get(coverage, "classes"), 0);
	assert_string_equal(
		text,
		"[\"Tried: complete partition, a follower and then the leader.\", "
		"\"Tried, but inconclusive: pause, kill.\", "
		"\"Not tried: partial partition, one-way partition, partition of one port, other sequences of faults, restart, delay, reset, disk errors, slow disk. One trial of each would take about 5 min.\", "
		"\"Excluded by --faults: loss.\", "
		"\"Of the 38 single faults, counted by type and target, 35 were not tried. One trial of each would take about 18 min.\", "
		"\"No fault was longer than 10s; --vary can test longer ones.\"]");
}

static void two_bugs(const struct trial *t, struct trial_result *r)
{
	if (on_leader(t, CLASS_PARTITION) >= 2 * S || on_leader(t, CLASS_PARTIAL))
		violate(r, LOST);
}

/* Any kill loses writes, so the outage after a long one never occurs alone. */
static void outage_behind_a_loss(const struct trial *t, struct trial_result *r)
{
	if (on_leader(t, CLASS_ACTION + TRIAL_KILL))
		violate(r, LOST);
	if (on_leader(t, CLASS_ACTION + TRIAL_KILL) >= 2 * S)
		violate(r, OUTAGE);
}

static void test_violation_that_shrinking_drops(void **state)
{
	(void)state;
	search(outage_behind_a_loss, (struct search_policy){0}, 1, 150);
	assert_int_equal(found.n, 2);
	assert_string_equal(found.v[1].violation.expr, OUTAGE);
	assert_int_equal(found.v[1].stage, STAGE_DONE);
	assert_in_range(found.v[1].trial.v[0].for_ns, 2 * S, 4 * S);
}

static void test_second_bug(void **state)
{
	(void)state;
	for (size_t jobs = 1; jobs <= 4; jobs++) {
		search(two_bugs, (struct search_policy){0}, jobs, 21);
		assert_int_equal(found.n, 2);
		assert_int_equal(trial__class(&found.v[1].trial), CLASS_PARTIAL);
		search(two_bugs, (struct search_policy){0}, jobs, 100);
		assert_int_equal(found.n, 2);
		assert_finding(0, LOST, "leader isolated for 2.5s", STAGE_DONE);
		assert_finding(1, LOST, "leader partitioned from one follower for 100ms",
			       STAGE_DONE);
	}
}

static void test_first_only(void **state)
{
	(void)state;
	search(two_bugs, (struct search_policy){.first_only = true}, 1, 300);
	assert_int_equal(found.n, 1);
	assert_finding(0, LOST, "leader isolated for 2.5s", STAGE_DONE);
	assert_in_range(s.n, 10, 25);
}

static void test_confirmed_after_the_budget(void **state)
{
	(void)state;
	search(two_bugs, (struct search_policy){0}, 1, 1);
	assert_finding(0, LOST, "leader partitioned from all followers for 10s", STAGE_SHRINK);
	assert_int_equal(s.n, 3);
}

/* A short partition gives two leaders, but only a long one loses writes. */
static void two_violations(const struct trial *t, struct trial_result *r)
{
	if (on_leader(t, CLASS_PARTITION) >= 6 * S)
		violate(r, LOST);
	if (on_leader(t, CLASS_PARTITION) >= S)
		violate(r, SPLIT);
}

static void test_shrinking_keeps_its_violation(void **state)
{
	struct trial_tally tally;

	(void)state;
	search(two_violations, (struct search_policy){0}, 2, 100);
	assert_int_equal(found.n, 2);
	assert_finding(0, LOST, "leader isolated for 7.5s", STAGE_DONE);
	assert_finding(1, SPLIT, "leader isolated for 1s", STAGE_DONE);
	/* A run with only the other violation is neither a failure nor a pass. */
	tally = findings__count(&s, &found.v[1].trial, &found.v[0].violation);
	assert_true(tally.runs == 5 && !tally.failures && !tally.passes);
	assert_true(found.v[0].passes.v[0].for_ns < S);
}

/* One check finds a loss after a long partition, and a duplicate after a short one. */
static void two_anomalies(const struct trial *t, struct trial_result *r)
{
	if (on_leader(t, CLASS_PARTITION) < S)
		return;
	violate(r, LOST);
	strcpy(r->violations[0].anomaly,
	       on_leader(t, CLASS_PARTITION) >= 6 * S ? "lost" : "duplicate");
}

static void test_shrinking_keeps_its_anomaly(void **state)
{
	(void)state;
	search(two_anomalies, (struct search_policy){0}, 2, 100);
	assert_int_equal(found.n, 2);
	assert_finding(0, LOST, "leader isolated for 7.5s", STAGE_DONE);
	assert_finding(1, LOST, "leader isolated for 1s", STAGE_DONE);
}

static enum victim lagging;

/* Replicas that have fallen behind may be elected. */
static void unclean_election(const struct trial *t, struct trial_result *r)
{
	if (t->n > 1 && t->v[0].target == lagging && t->v[0].for_ns >= 3 * S &&
	    t->v[1].target == VICTIM_LEADER && t->v[1].trigger == TRIGGER_FAULT_END &&
	    !t->v[1].wait_ns)
		violate(r, LOST);
}

static void test_follower_then_leader(void **state)
{
	(void)state;
	for (size_t jobs = 1; jobs <= 4; jobs++) {
		lagging = VICTIM_FOLLOWER;
		search(unclean_election, (struct search_policy){0}, jobs, 4);
		assert_finding(
			0, LOST,
			"one follower isolated for 10s; after its end, leader isolated for 10s",
			STAGE_SHRINK);
		lagging = VICTIM_FOLLOWERS;
		search(unclean_election, (struct search_policy){0}, jobs, 12);
		assert_finding(
			0, LOST,
			"all followers isolated for 10s; after its end, leader isolated for 10s",
			STAGE_SHRINK);
	}
}

/*
 * With Kafka's controllers in its brokers, the ISR shrinks only while these still reach each other.
 */
static void kafka(const struct trial *t, struct trial_result *r)
{
	if (t->v[0].port == 9092 && t->v[0].peer == VICTIM_FOLLOWERS)
		unclean_election(t, r);
}

static void bug_on_each_port(const struct trial *t, struct trial_result *r)
{
	if (t->n == 1 && t->v[0].port == 9093)
		violate(r, LOST);
	kafka(t, r);
}

static void loses_on_either_port(const struct trial *t, struct trial_result *r)
{
	if (t->v[0].port)
		violate(r, LOST);
}

static void test_another_port_is_another_bug(void **state)
{
	size_t sequences = 0;

	(void)state;
	lagging = VICTIM_LEADER;
	search(bug_on_each_port, (struct search_policy){0}, 1, 150);
	for (size_t i = 0; i < found.n; i++)
		sequences += found.v[i].trial.n == 2;
	assert_int_equal(found.n, 2);
	assert_int_equal(sequences, 1);
	search(loses_on_either_port, (struct search_policy){0}, 1, 150);
	assert_int_equal(found.n, 2);
	assert_int_not_equal(found.v[0].trial.v[0].port, found.v[1].trial.v[0].port);
}

static void test_replication_then_leader(void **state)
{
	(void)state;
	lagging = VICTIM_LEADER;
	for (size_t jobs = 1; jobs <= 4; jobs++) {
		search(kafka, (struct search_policy){0}, jobs, 7);
		assert_finding(
			0, LOST,
			"leader partitioned from all followers on port 9092 for 10s; after its end, leader isolated for 10s",
			STAGE_SHRINK);
	}
}

static void fails_once(const struct trial *t, struct trial_result *r)
{
	if (t == &entries[1].trial)
		violate(r, LOST);
}

static void test_flaky(void **state)
{
	(void)state;
	search(fails_once, (struct search_policy){.first_only = true}, 1, 20);
	assert_int_equal(found.n, 1);
	assert_int_equal(found.v[0].stage, STAGE_FLAKY);
	assert_int_equal(findings__count(&s, &found.v[0].trial, &found.v[0].violation).runs, 4);
	assert_int_equal(s.n, 21);
}

static void slow_host(const struct trial *t, struct trial_result *r)
{
	(void)t;
	violate(r, OUTAGE);
}

static void slow_failover(const struct trial *t, struct trial_result *r)
{
	if (on_leader(t, CLASS_ACTION + TRIAL_KILL))
		violate(r, OUTAGE);
}

static void test_availability(void **state)
{
	(void)state;
	search(slow_host, (struct search_policy){0}, 2, 20);
	assert_true(found.overloaded);
	assert_int_equal(found.n, 0);
	search(slow_failover, (struct search_policy){0}, 2, 40);
	assert_false(found.overloaded);
	assert_finding(0, OUTAGE, "leader killed for 100ms", STAGE_DONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_class_first),
		cmocka_unit_test(test_minimal_is_near_threshold),
		cmocka_unit_test(test_progress_is_kept_when_time_runs_out),
		cmocka_unit_test(test_two_services),
		cmocka_unit_test(test_sequences_on_two_services),
		cmocka_unit_test(test_shortcuts_do_not_change_the_result),
		cmocka_unit_test(test_finding_keeps_its_warmup),
		cmocka_unit_test(test_shrinking_keeps_the_follower),
		cmocka_unit_test(test_length_of_the_failure),
		cmocka_unit_test(test_what_was_not_tried),
		cmocka_unit_test(test_second_bug),
		cmocka_unit_test(test_another_port_is_another_bug),
		cmocka_unit_test(test_violation_that_shrinking_drops),
		cmocka_unit_test(test_first_only),
		cmocka_unit_test(test_confirmed_after_the_budget),
		cmocka_unit_test(test_shrinking_keeps_its_violation),
		cmocka_unit_test(test_shrinking_keeps_its_anomaly),
		cmocka_unit_test(test_follower_then_leader),
		cmocka_unit_test(test_replication_then_leader),
		cmocka_unit_test(test_flaky),
		cmocka_unit_test(test_availability),
	};
	const int failed = cmocka_run_group_tests(tests, NULL, NULL);

	findings__reset(&found);
	return failed;
}

// SPDX-License-Identifier: GPL-2.0-only
/* test_search.c: the selection of trials, their YAML, and shrinking. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/search/coverage.h"
#include "explore/search/minimal.h"
#include "explore/search/shrink.h"
#include "explore/search/strategy.h"
#include "explore/variant.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "run/run.h"

#include <glob.h>
#include <stdlib.h>
#include <netinet/in.h>
#include <string.h>

#define S NS_PER_S
enum { ALL = (1 << TRIAL_ACTIONS) - 1 };

static struct trial_server nodes[] = {{(char *)"n1", 0, true},	{(char *)"n2", 0, true},
				      {(char *)"n3", 0, true},	{(char *)"n4", 0, true},
				      {(char *)"n5", 0, true},	{(char *)"p1", 1, false},
				      {(char *)"p2", 1, false}, {(char *)"q", 2, false}};
static const struct trial_servers replicas = {.v = nodes,
					      .n = 8,
					      .n_classes = 3,
					      .n_members = 5,
					      .resource = (char *)"r",
					      .several_resources = true,
					      .has_other_nodes = true,
					      .member_ports = {(unsigned int[]){2888, 3888}, 2}},
				  servers = {.v = nodes + 5,
					     .n = 3,
					     .n_classes = 3,
					     .has_other_nodes = false};

static const char source[] =
	"# My file\n"
	"apiVersion: netchaos.dev/v1alpha1\n"
	"kind: Experiment\n"
	"metadata:\n"
	"  name: mine\n"
	"spec:\n"
	"  duration: 5s # at least\n"
	"  lab: {nodes: {n1: &a {run: x}, n2: *a, n3: *a, n4: *a, n5: *a, p1: *a, p2: *a, q: *a}}\n"
	"  # Who leads\n"
	"  observe:\n"
	"    roles:\n"
	"      - {resource: r, system: redis, endpoints: [n1, n2, n3, n4, n5]}\n"
	"      - {resource: s, system: sentinel, endpoints: [n1, n2, n3, n4, n5]}\n";

static char *write_file(const struct trial *t, const struct trial_servers *p, const char *text)
{
	struct experiment *e = NULL;
	struct error err = {0};
	struct minimal m = {.source = text,
			    .comment = "# Found\n",
			    .trial = t,
			    .servers = p,
			    .duration_ns = 60 * S,
			    .seed = 7};
	char *file;

	if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err))
		fail_msg("%s", err.msg);
	m.resolved = e->resolved;
	file = minimal__generate(&m);
	experiment__free(e);
	assert_non_null(file);
	if (experiment__parse("minimal.yaml", file, strlen(file), 1, &e, &err))
		fail_msg("%s in\n%s", err.msg, file);
	assert_true(e->n_faults >= t->n);
	assert_int_equal(e->duration_ns, 60 * S);
	experiment__free(e);
	return file;
}

/*
 * Every kind of fault, in first and second position and with every trigger, gives a valid
 * experiment.
 */
static void test_files(void **state)
{
	const struct trial_servers *const all[] = {&replicas, &servers};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(all); k++) {
		struct trial_fault *kinds;
		size_t n;

		strategy__kinds(all[k], ALL, &kinds, &n);
		assert_true(n > 10);
		for (size_t i = 0; i < n; i++) {
			struct trial t = {.n = 2, .v = {kinds[i], kinds[n - 1 - i]}};

			t.v[0].wait_ns = 3 * S;
			t.v[0].for_ns = t.v[1].for_ns = 4 * S;
			t.v[1].trigger = all[k]->resource ? TRIGGER_LEADER + i % 3
							  : TRIGGER_FAULT_START + i % 2;
			free(write_file(&t, all[k], source));
		}
		free(kinds);
	}
}

/* So does each trial that the search begins with. */
static void test_first_trials(void **state)
{
	static struct trial_entry v[20];
	struct strategy s = {.servers = &replicas, .actions = ALL, .v = v};

	(void)state;
	for (; s.n < ARRAY_SIZE(v); s.n++) {
		assert_true(strategy__next(&s, &v[s.n].trial));
		free(write_file(&v[s.n].trial, &replicas, source));
	}
}

static void test_text_is_kept(void **state)
{
	static const char old[] = "  faults:\n    - {at: 1s, for: 1s, partition: {isolate: n1}}\n";
	const struct trial t = {
		.n = 1,
		.v = {{.target = VICTIM_LEADER, .wait_ns = 3 * S, .for_ns = 3500 * NS_PER_MS}}};
	_cleanup_free_ char *file = write_file(&t, &replicas, source), *again = NULL,
			    *with_faults_yaml = NULL;
	const char *spec = strstr(source, "spec:"), *observe = strstr(source, "  # Who leads");

	(void)state;
	assert_non_null(strstr(file, "# Found\n# My file\n"));
	assert_non_null(
		strstr(file, "  duration: 1m # at least\n  lab: {nodes: {n1: &a {run: x}, n2: *a"));
	assert_non_null(strstr(
		file,
		"q: *a}}\n  seed: 7\n  faults:\n    - {name: cut, at: 3s, for: 3.5s, partition: "
		"{isolate: {role: leader, resource: r}}}\n  # Who leads\n"));
	/* The faults of the source file are replaced, and its description of them is dropped. */
	assert_true(asprintf(&with_faults_yaml,
			     "%.*s  description: >-\n    One is cut off.\n%.*s%s%s",
			     (int)(spec - source), source, (int)(observe - spec), spec, old,
			     observe) > 0);
	again = write_file(&t, &replicas, with_faults_yaml);
	assert_string_equal(again, file);
}

static void assert_runs(const struct experiment *e, const char *faults)
{
	const struct variant v = {.faults = faults, .duration_ns = e->duration_ns};
	_cleanup_(cleanup_experiment) struct experiment *variant = NULL;
	_cleanup_free_ char *yaml = NULL;
	struct error err = {0};

	if (variant__generate(e->resolved, &v, &yaml, &err) ||
	    experiment__parse(e->file, yaml, strlen(yaml), 1, &variant, &err) ||
	    expressions__check(variant, false, &err))
		fail_msg("%s", err.msg);
}

/* `chaos run` accepts each shipped file without faults and with another one, also with its cure. */
static void test_shipped_files(void **state)
{
	static const char *const cured[] = {"cure=true", NULL};
	_cleanup_(globfree) glob_t files = {0};

	(void)state;
	assert_int_equal(glob("chaos/exp*/*.yaml", 0, NULL, &files), 0);
	for (size_t i = 0; i < 2 * files.gl_pathc; i++) {
		const struct experiment_mode mode = {.set = i % 2 ? cured : NULL};
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		_cleanup_free_ char *faults = NULL;
		struct error err = {0};

		if (experiment__load(files.gl_pathv[i / 2], 1, &mode, &e, &err)) {
			if (!strstr(err.msg, "no variable `cure`"))
				fail_msg("%s", err.msg);
			continue;
		}
		/* The search needs a lab. */
		if (!e->n_nodes)
			continue;
		assert_true(experiment__is_self_contained(e));
		faults = xasprintf("- {at: 1s, for: 1s, partition: {isolate: %s}}",
				   e->endpoints[0].name);
		assert_runs(e, NULL);
		assert_runs(e, faults);
	}
}

static void test_endpoint_outside_of_the_lab(void **state)
{
	_cleanup_free_ char *text = xasprintf("%s  endpoints: {web: \"netns:web\"}\n", source);
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	struct error err = {0};

	(void)state;
	if (experiment__parse("x.yaml", text, strlen(text), 1, &e, &err))
		fail_msg("%s", err.msg);
	assert_false(experiment__is_self_contained(e));
}

static void test_conditions(void **state)
{
	static const struct {
		const char *text;
		bool without_faults, with_faults;
	} cases[] = {
		{"writes.lost == 0", true, true},
		{"recovery.time <= 15s", false, true},
		{"requests.error_rate in fault <= 1%", false, true},
		{"requests.error_rate in fault blip <= 1%", false, false},
		{"links[web>ads].survives == true", false, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		if (variant__can_evaluate(cases[i].text, false) != cases[i].without_faults ||
		    variant__can_evaluate(cases[i].text, true) != cases[i].with_faults)
			fail_msg("%s", cases[i].text);
}

static void test_lists_without_brackets(void **state)
{
	static const char text[] = "spec:\n"
				   "  expect: latency.intended.p50 in fault <= 50ms\n"
				   "  invariants: {name: up, command: x, within: 2s}\n";
	_cleanup_free_ char *yaml = NULL;

	(void)state;
	assert_int_equal(variant__generate(text, &(struct variant){.duration_ns = S}, &yaml, NULL),
			 0);
	assert_non_null(strstr(yaml, "latency.intended.p50 <= 50ms"));
	assert_non_null(strstr(yaml, "within"));
}

static void test_counts_in_phases(void **state)
{
	(void)state;
	assert_false(variant__can_expect("latency.service.p90 in baseline <= 100ms", true));
	assert_false(variant__can_expect("writes.acked in fault >= 30", true));
	assert_true(variant__can_expect("writes.acked in fault > 0", true));
	assert_true(variant__can_expect("writes.acked >= 100", true));
	assert_true(variant__can_expect("requests.failed in fault <= 10", true));
	/* This is the condition of a guard. */
	assert_true(variant__can_evaluate("requests.failed in fault > 10", true));
	assert_true(variant__is_met_by_length("writes.acked >= 165"));
	assert_false(variant__is_met_by_length("requests.failed <= 5"));
}

static void test_limits(void **state)
{
	static const struct {
		const char *text, *without_faults;
		int64_t time_limit_ns;
		bool depends_on_duration;
	} cases[] = {
		{"requests.wrong in recovery == 0", "requests.wrong == 0"},
		{"latency.service.p50 in fault <= 100ms", "latency.service.p50 <= 100ms"},
		{"requests.failed in recovery == 0", "requests.failed == 0"},
		{"reads.max_staleness in recovery <= 500ms", "reads.max_staleness <= 500ms"},
		{"split_brain.level in fault <= L1", "split_brain.level <= L1"},
		{"reads.stale in fault < 1", "reads.stale < 1"},
		{"reads.stale in fault <= 5", "reads.stale <= 5"},
		{"writes.acked in fault > 0", "writes.acked > 0"},
		{"writes.acked in fault >= 30"},
		{"requests.failed in fault > 0"},
		{"writes.acked >= 480", NULL, .depends_on_duration = true},
		{"requests.error_rate <= 25%", NULL, .depends_on_duration = true},
		{"requests.sent <= 130", NULL, .depends_on_duration = true},
		{"requests.error_rate == 0%"},
		{"faults[cut].dropped > 5"},
		{"writes.acked > 0"},
		{"recovery.time <= 20s", NULL, 20 * S},
		{"recovery.time != never"},
		{"availability.gap <= 20s", NULL, 20 * S},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *text = variant__without_faults(cases[i].text);

		if (strcmp(text, cases[i].without_faults ?: cases[i].text) != 0 ||
		    variant__time_limit(cases[i].text) != cases[i].time_limit_ns ||
		    variant__depends_on_duration(cases[i].text) != cases[i].depends_on_duration)
			fail_msg("%s: %s", cases[i].text, text);
	}
}

static void test_json(void **state)
{
	const struct trial t = {
		.n = 2,
		.tail_ns = 5,
		.v = {{.action = TRIAL_LOSS, .target = VICTIM_MINORITY, .wait_ns = 1, .for_ns = 2},
		      {.action = TRIAL_PARTITION,
		       .target = VICTIM_NODE,
		       .class = 2,
		       .peer = VICTIM_NODE,
		       .peer_class = 1,
		       .direction = TRIAL_DIR_IN,
		       .port = 2380,
		       .trigger = TRIGGER_FAULT_END,
		       .span = SPAN_ELECTION,
		       .wait_ns = 3,
		       .for_ns = 4}}};
	json_auto_t *j = trial__to_json(&t), *none = json_pack("{s:[{}]}", "faults");
	struct trial again;

	(void)state;
	assert_int_equal(trial__from_json(j, &again), 0);
	assert_memory_equal(&again, &t, sizeof(t));
	assert_true(trial__from_json(none, &again) < 0);
}

/* ---- the order of trials ---- */

static struct trial_entry tried[400];

/* Select @n trials. A leader that is faulty for more than 2 s is replaced after 2 s. */
static void run(const struct trial_servers *p, uint64_t seed, size_t n)
{
	struct strategy s = {.servers = p, .actions = ALL, .seed = seed, .v = tried};

	memset(tried, 0, sizeof(tried));
	for (s.n = 0; s.n < n; s.n++) {
		struct trial_entry *t = &tried[s.n];

		if (!strategy__next(&s, &t->trial))
			fail_msg("nothing left after %zu trials", s.n);
		t->result.verdict = RESULT_PASS;
		/* The system persists nothing. */
		for (size_t i = 0; i < t->trial.n; i++)
			if (t->trial.v[i].action == TRIAL_DISK)
				t->result.verdict = RESULT_UNKNOWN;
		t->result.changes =
			t->trial.v[0].target == VICTIM_LEADER && t->trial.v[0].for_ns > 2 * S;
		t->result.elect_ns = t->result.changes ? 2 * S : 0;
		t->result.fingerprint = t->result.changes;
	}
}

static void test_each_kind_once(void **state)
{
	(void)state;
	run(&replicas, 1, 100);
	for (size_t i = 0; i < 100; i++)
		for (size_t k = 0; k < i; k++)
			assert_true(trial__kind(&tried[i].trial) != trial__kind(&tried[k].trial));
}

static void test_each_service_early(void **state)
{
	const struct trial_servers *const all[] = {&servers, &replicas};

	(void)state;
	for (size_t k = 0; k < ARRAY_SIZE(all); k++) {
		const size_t n = all[k]->resource ? 20 : 10;
		unsigned int isolated = 0, killed = 0;

		run(all[k], 1, n);
		for (const struct trial_entry *x = tried; x < tried + n; x++) {
			const unsigned int service = 1u << (trial_fault__service(x->trial.v) + 1);

			isolated |= trial__class(&x->trial) == CLASS_PARTITION ? service : 0;
			killed |= x->trial.v[0].action == TRIAL_KILL ? service : 0;
		}
		assert_int_equal(__builtin_popcount(isolated), all[k]->resource ? 3 : 2);
		assert_int_equal(killed, isolated);
	}
}

static void test_untargeted_service_is_named(void **state)
{
	const struct strategy s = {.servers = &servers, .actions = ALL, .v = tried, .n = 1};
	json_auto_t *coverage = NULL;
	_cleanup_free_ char *text = NULL;

	(void)state;
	run(&servers, 1, s.n);
	coverage = coverage__build("x", &s, 1, false);
	text = json_dumps(json_object_get(coverage, "classes"), 0);
	assert_non_null(strstr(text, "\"No fault targeted: q.\""));
	/* A partition acts on both of its ends. */
	tried[0].trial.v[0].peer = VICTIM_NODE;
	tried[0].trial.v[0].peer_class = 2;
	json_decref(coverage);
	free(text);
	coverage = coverage__build("x", &s, 1, false);
	text = json_dumps(json_object_get(coverage, "classes"), 0);
	assert_null(strstr(text, "No fault targeted"));
}

static void test_corpus_replaces_no_trial(void **state)
{
	struct strategy s = {.servers = &replicas, .actions = ALL, .v = tried};
	struct trial next;

	(void)state;
	tried[0] = (struct trial_entry){.origin = ORIGIN_CORPUS, .result.verdict = RESULT_PASS};
	assert_true(strategy__next(&s, &tried[0].trial));
	s.n = 1;
	assert_true(strategy__next(&s, &next));
	assert_true(trial__kind(&next) == trial__kind(&tried[0].trial));
}

static void test_known_failure_delays_its_sequences(void **state)
{
	const struct trial_fault cut = {.target = VICTIM_LEADER, .for_ns = 9 * S};
	struct strategy s = {.servers = &replicas, .actions = ALL, .v = tried};

	(void)state;
	memset(tried, 0, sizeof(tried));
	tried[0] =
		(struct trial_entry){.trial = {.n = 1, .v = {cut}}, .result.verdict = RESULT_FAIL};
	for (s.n = 1; s.n < 15; s.n++) {
		struct trial *t = &tried[s.n].trial;

		assert_true(strategy__next(&s, t));
		tried[s.n].result.verdict = RESULT_PASS;
		for (size_t i = 0; i < t->n; i++)
			assert_false(t->n > 1 && trial_fault__is_kind(&t->v[i], &cut));
	}
}

static void test_unused_disk(void **state)
{
	size_t n = 0;

	(void)state;
	run(&replicas, 1, 200);
	for (size_t i = 0; i < 200; i++)
		for (size_t k = 0; k < tried[i].trial.n; k++)
			n += tried[i].trial.v[k].action == TRIAL_DISK;
	/* One each for the members, p and q. */
	assert_int_equal(n, 3);
}

/* This is a loose check; tests/explore/strategies.c measures the order. */
static void test_the_leader_first(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 20; seed++) {
		bool cut = false, next_leader = false;

		run(&replicas, seed, 40);
		for (size_t i = 0; i < 40; i++) {
			const struct trial *t = &tried[i].trial;

			cut |= i < 10 && t->v[0].target == VICTIM_LEADER &&
			       t->v[0].action == TRIAL_PARTITION;
			next_leader |= t->n == 2 && t->v[1].trigger == TRIGGER_LEADER;
		}
		assert_true(cut && next_leader);
	}
}

static void test_durations(void **state)
{
	struct strategy s = {.servers = &replicas, .v = tried};
	struct strategy_timing l;

	(void)state;
	strategy__timing(&s, &l);
	assert_int_equal(l.long_ns, 10 * S);
	s.scale_ns = 4 * S;
	strategy__timing(&s, &l);
	assert_int_equal(l.long_ns, 4 * S);
	run(&replicas, 1, 30);
	s.n = 30;
	strategy__timing(&s, &l);
	assert_int_equal(l.elect_ns, 2 * S);
	assert_int_equal(l.long_ns, 6 * S);
	/* Longer than an election, just as long, and shorter. */
	run(&replicas, 1, 200);
	for (enum trial_span span = 0; span < SPANS; span++) {
		int64_t wanted[] = {6 * S, 1 * S, 2200 * NS_PER_MS};
		bool found = false;

		for (size_t i = 0; i < 200; i++)
			found |= tried[i].trial.n == 1 && tried[i].trial.v[0].span == span &&
				 llabs(tried[i].trial.v[0].for_ns - wanted[span]) < S / 2;
		assert_true(found);
	}
}

/* ---- shrinking ---- */

static void test_simpler(void **state)
{
	struct trial t = {.n = 2,
			  .v = {{.action = TRIAL_KILL,
				 .target = VICTIM_FOLLOWER,
				 .wait_ns = 3 * S,
				 .for_ns = S},
				{.action = TRIAL_PARTITION,
				 .target = VICTIM_LEADER,
				 .peer = VICTIM_FOLLOWER,
				 .direction = TRIAL_DIR_OUT,
				 .trigger = TRIGGER_FAULT_END,
				 .wait_ns = S,
				 .for_ns = S}}},
		     next;
	size_t n = 0;

	(void)state;
	assert_true(shrink__candidate(&t, &replicas, 0, &next));
	assert_int_equal(next.n, 1);
	assert_int_equal(next.v[0].action, TRIAL_PARTITION);
	assert_int_equal(next.v[0].trigger, TRIGGER_START);
	assert_int_equal(next.v[0].wait_ns, 3 * S);
	/* Shrinking terminates, whichever candidates are accepted. */
	while (shrink__candidate(&t, &replicas, 0, &next)) {
		t = next;
		assert_true(++n < 10);
	}
	assert_int_equal(t.n, 1);
	assert_int_equal(t.v[0].peer, VICTIM_NONE);
	assert_int_equal(t.v[0].direction, TRIAL_DIR_BOTH);
}

static void test_shorter(void **state)
{
	const int64_t limit = 3800 * NS_PER_MS;
	int64_t passes = 0, fails = 20 * S, next;
	size_t n = 0;

	(void)state;
	while ((next = shrink__bisect(passes, fails))) {
		*(next < limit ? &passes : &fails) = next;
		assert_true(++n < 12);
	}
	assert_true(passes < limit && fails >= limit && fails <= 5 * S);
	assert_int_equal(shrink__bisect(0, 100 * NS_PER_MS), 0);
}

/* ---- results ---- */

static void test_result(void **state)
{
	json_auto_t *summary =
		json_loads("{\"verdict\": \"fail\", \"status\": \"complete\", \"recorder\": "
			   "{\"held_up_ms\": 3},"
			   "\"expectations\": [{\"expr\": \"availability.gap <= 1s\", \"verdict\": "
			   "\"fail\", \"value\": 3}],"
			   "\"defaults\": [{\"expr\": \"writes.lost == 0\", \"verdict\": \"fail\", "
			   "\"value\": 7, \"found\": \"7\"}],"
			   "\"faults\": [{\"armed_at_s\": 3, \"cleared_at_s\": 9}],"
			   "\"split_brain\": {\"level\": \"L4\", \"resources\": [{\"claims\": ["
			   "{\"node\": \"n2\", \"from_s\": 0, \"ended\": true}, {\"node\": \"n3\", "
			   "\"from_s\": 5, \"ended\": false}]}]}}",
			   0, NULL);
	char reason[601] = "";
	struct trial_result s;
	json_t *j;

	(void)state;
	assert_non_null(summary);
	trial_result__from_summary(summary, 1, true, &s);
	assert_int_equal(s.verdict, RESULT_FAIL);
	assert_string_equal(s.reason, "writes.lost == 0, found 7");
	assert_false(s.availability_only);
	assert_int_equal(s.n_violations, 2);
	assert_true(trial_result__violation(&s, "availability.gap <= 1s")->availability);
	assert_int_equal(s.elect_ns, 2 * S);
	assert_int_equal(s.changes, 1);
	assert_int_equal(s.level, 4);
	assert_false(s.no_baseline);
	j = json_pack("{s:s,s:s,s:[{}]}", "status", "complete", "verdict", "unknown", "faults");
	trial_result__from_summary(j, 1, true, &s);
	json_decref(j);
	assert_true(s.verdict == RESULT_INVALID && s.no_baseline);
	/* The claim that a pause has left open does not count beside the next one of its node. */
	json_array_append_new(
		json_object_get(
			json_array_get(json_object_get(json_object_get(summary, "split_brain"),
						       "resources"),
				       0),
			"claims"),
		json_pack("{s:s,s:i,s:b}", "node", "n3", "from_s", 8, "ended", false));
	trial_result__from_summary(summary, 1, true, &s);
	assert_false(s.unconverged);
	json_object_set_new(summary, "recovery", json_pack("{s:f}", "goodput_baseline_per_s", 0.0));
	trial_result__from_summary(summary, 1, true, &s);
	assert_true(s.no_baseline);
	json_object_del(summary, "defaults");
	trial_result__from_summary(summary, 1, true, &s);
	assert_true(s.availability_only);
	trial_result__require_baseline(&s, summary);
	assert_int_equal(s.verdict, RESULT_FAIL);
	json_object_set_new(summary, "requests", json_pack("{s:f}", "baseline_error_rate", 0.88));
	trial_result__require_baseline(&s, summary);
	assert_int_equal(s.verdict, RESULT_INVALID);
	assert_string_equal(s.reason, "88 % of the requests had failed before the first fault");
	/* Failures that precede the fault are not its finding. */
	json_object_set_new(summary, "expectations",
			    json_pack("[{s:s,s:s,s:s}]", "expr", "requests.failed_excess <= 1%",
				      "verdict", "fail", "found", "88 %"));
	trial_result__from_summary(summary, 1, true, &s);
	assert_int_equal(s.verdict, RESULT_UNKNOWN);
	/* They are one if the load is varied. */
	trial_result__from_summary(summary, 1, false, &s);
	assert_int_equal(s.verdict, RESULT_FAIL);
	/* That may have failed a step, so that no fault has started. */
	j = json_deep_copy(summary);
	json_object_set_new(j, "faults", json_pack("[{s:s}]", "name", "cut"));
	trial_result__from_summary(j, 1, false, &s);
	assert_int_equal(s.verdict, RESULT_FAIL);
	json_decref(j);
	json_object_del(summary, "requests");
	json_object_set_new(summary, "status", json_string("aborted"));
	trial_result__from_summary(summary, 3, true, &s);
	assert_int_equal(s.verdict, RESULT_FAIL);
	json_object_set_new(summary, "status", json_string("complete"));
	trial_result__from_summary(summary, 1, true, &s);
	assert_int_equal(s.verdict, RESULT_FAIL);
	json_object_set_new(json_object_get(summary, "recorder"), "held_up_ms", json_integer(900));
	trial_result__from_summary(summary, 1, true, &s);
	assert_int_equal(s.verdict, RESULT_INVALID);
	assert_string_equal(s.reason,
			    "the host was overloaded: chaos itself waited 900 ms for a CPU");
	json_object_set_new(json_object_get(summary, "recorder"), "held_up_ms", json_integer(3));
	/* A fault that started too late had no effect. */
	json_object_set_new(json_array_get(json_object_get(summary, "faults"), 0), "cleared_at_s",
			    json_null());
	trial_result__from_summary(summary, 1, true, &s);
	assert_int_equal(s.verdict, RESULT_INVALID);
	/* A long reason is truncated, here in the middle of a character. */
	for (size_t i = 0; i < 600; i++)
		reason[i] = "\xe2\x82\xac"[i % 3];
	json_object_set_new(summary, "status", json_string("failed"));
	json_object_set_new(summary, "findings", json_pack("[s]", reason));
	trial_result__from_summary(summary, 1, true, &s);
	assert_int_equal(strlen(s.reason), 510);
	j = trial_result__to_json(&s);
	assert_non_null(j);
	json_decref(j);
	trial_result__from_summary(NULL, 3, true, &s);
	assert_int_equal(s.verdict, RESULT_INVALID);
}

/* The summary lists the claims by node. Here n3 leads, then n1, then n2, and then n1 again. */
static void test_order_of_claims(void **state)
{
	json_auto_t *summary = json_pack(
		"{s:s,s:s,s:[{s:i,s:i}],s:{s:[{s:[{s:s,s:i},{s:s,s:i},{s:s,s:i},{s:s,s:i}]}]}}",
		"verdict", "pass", "status", "complete", "faults", "armed_at_s", 3, "cleared_at_s",
		9, "split_brain", "resources", "claims", "node", "n1", "from_s", 5, "node", "n1",
		"from_s", 12, "node", "n2", "from_s", 8, "node", "n3", "from_s", 0);
	struct trial_result s;

	(void)state;
	trial_result__from_summary(summary, 0, true, &s);
	assert_int_equal(s.elect_ns, 2 * S);
	assert_int_equal(s.changes, 3);
}

static void test_control_result(void **state)
{
	json_auto_t *summary = json_pack("{s:[{s:s,s:s,s:n}],s:[s]}", "expectations", "expr",
					 "herd.metastable == false", "verdict", "unknown", "found",
					 "verdict_reasons", "there was no fault");

	(void)state;
	assert_true(trial_result__lacks_only_fault_metrics(summary));
	json_object_set_new(json_array_get(json_object_get(summary, "expectations"), 0), "expr",
			    json_string("split_brain.resources[r].t_elect <= 5s"));
	assert_true(trial_result__lacks_only_fault_metrics(summary));
	json_array_append_new(json_object_get(summary, "verdict_reasons"),
			      json_string("no request succeeded"));
	assert_false(trial_result__lacks_only_fault_metrics(summary));
}

/* A single server has no peer among the nodes, but its clients can lose its responses. */
static void test_lost_responses(void **state)
{
	const struct trial_servers single = {.v = nodes + 7, .n = 1, .n_classes = 3};
	_cleanup_(cleanup_text) struct text faults = {0};
	_cleanup_free_ struct trial_fault *kinds = NULL;
	size_t n;

	(void)state;
	strategy__kinds(&single, 1u << TRIAL_PARTITION, &kinds, &n);
	assert_int_equal(n, 2);
	trial__write_faults(&(struct trial){.n = 1, .v = {kinds[1]}}, &single, "", &faults);
	assert_non_null(strstr(faults.v, "from: q, loss: 100%}"));
}

static void test_names_are_quoted(void **state)
{
	struct trial_server node = {.name = (char *)"null"};
	const struct trial_servers single = {.v = &node, .n = 1, .n_classes = 1};
	_cleanup_(cleanup_text) struct text faults = {0};

	(void)state;
	trial__write_faults(&(struct trial){.n = 1, .v = {{.target = VICTIM_NODE}}}, &single, "",
			    &faults);
	assert_non_null(strstr(faults.v, "{isolate: \"null\"}"));
}

static void test_port_with_protocol(void **state)
{
	const struct trial_servers single = {.v = nodes + 7, .n = 1, .n_classes = 3};
	const struct trial t = {.n = 1,
				.v = {{.target = VICTIM_NODE,
				       .class = nodes[7].class,
				       .port = PORT_OF(7946, IPPROTO_UDP),
				       .for_ns = NS_PER_S}}};
	_cleanup_(cleanup_text) struct text faults = {0};
	json_auto_t *j = trial__to_json(&t);
	struct trial copy;

	(void)state;
	assert_int_equal(trial__from_json(j, &copy), 0);
	trial__write_faults(&copy, &single, "", &faults);
	assert_non_null(strstr(faults.v, "match: {proto: udp, ports: [7946]}"));
}

static void test_runs_that_need_more_time(void **state)
{
	static const struct {
		const char *verdict, *bound;
		bool unrecovered;
	} cases[] = {
		{"pass", NULL, false},
		{"unknown", "at least", true},
		{"unknown", NULL, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		json_auto_t *summary = json_pack(
			"{s:s,s:s,s:[{s:s,s:s,s:s*}]}", "status", "complete", "verdict",
			cases[i].verdict, "defaults", "expr", "availability.leaderless <= 10s",
			"verdict", cases[i].verdict, "bound", cases[i].bound);
		struct trial_result s;

		trial_result__from_summary(summary, 0, true, &s);
		assert_int_equal(s.unrecovered, cases[i].unrecovered);
	}
}

/* The log of an older version has no list of violations. */
static void test_old_result(void **state)
{
	json_auto_t *j =
		json_pack("{s:s,s:s}", "verdict", "breaks", "broke", "writes.lost == 0, found 7");
	struct trial_result s;

	(void)state;
	trial_result__from_json(j, &s);
	assert_string_equal(trial_result__violation(&s, "writes.lost == 0")->found, "7");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_files),
		cmocka_unit_test(test_counts_in_phases),
		cmocka_unit_test(test_lists_without_brackets),
		cmocka_unit_test(test_corpus_replaces_no_trial),
		cmocka_unit_test(test_known_failure_delays_its_sequences),
		cmocka_unit_test(test_lost_responses),
		cmocka_unit_test(test_port_with_protocol),
		cmocka_unit_test(test_names_are_quoted),
		cmocka_unit_test(test_runs_that_need_more_time),
		cmocka_unit_test(test_first_trials),
		cmocka_unit_test(test_text_is_kept),
		cmocka_unit_test(test_json),
		cmocka_unit_test(test_each_kind_once),
		cmocka_unit_test(test_each_service_early),
		cmocka_unit_test(test_untargeted_service_is_named),
		cmocka_unit_test(test_unused_disk),
		cmocka_unit_test(test_the_leader_first),
		cmocka_unit_test(test_durations),
		cmocka_unit_test(test_simpler),
		cmocka_unit_test(test_shorter),
		cmocka_unit_test(test_result),
		cmocka_unit_test(test_shipped_files),
		cmocka_unit_test(test_conditions),
		cmocka_unit_test(test_endpoint_outside_of_the_lab),
		cmocka_unit_test(test_limits),
		cmocka_unit_test(test_order_of_claims),
		cmocka_unit_test(test_control_result),
		cmocka_unit_test(test_old_result),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

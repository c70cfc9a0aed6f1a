// SPDX-License-Identifier: GPL-2.0-only
/* test_trials.c: which runs of a search get the lab of an earlier run. The pool is a fake. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "explore/search/trials.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "run/run.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

/* A search with one job. Its runs end at once. */
static struct {
	char dir[32];
	struct experiment *e;
	struct explore_options options;
	struct trials trials;
	struct pool pool;
	size_t id, previous_id;
	unsigned int lab_runs;
	/*
	 * Of the next runs: `p`ass, also if `s`low to recover or `c`ut off during its fault; `f`ail,
	 * `u`nknown, `d`own, or also `l`ost; `r`efused; `n`o fault has started.
	 */
	const char *verdicts;
	char labs[8]; /* of the runs of a trial: `n`ew or `r`eused */
} x;

static int start_shared(struct pool *p, const char *dir, const char *yaml, size_t id, bool fresh,
			struct error *err)
{
	(void)p, (void)dir, (void)yaml, (void)err;
	x.previous_id = x.id;
	x.id = id;
	x.lab_runs = fresh ? 1 : x.lab_runs + 1;
	x.labs[strlen(x.labs)] = x.lab_runs > 1 ? 'r' : 'n';
	return 0;
}

static int start(struct pool *p, const char *dir, const char *yaml, size_t id, struct error *err)
{
	start_shared(p, dir, yaml, id, true, err);
	x.lab_runs = 0;
	return 0;
}

static void drop_lab(struct pool *p, size_t id)
{
	(void)p, (void)id;
	x.lab_runs = 0;
}

static int finish(struct pool *p, int64_t timeout_ns, int wake_fd, struct pool_result *ret)
{
	const char verdict = *x.verdicts++;

	(void)p, (void)timeout_ns, (void)wake_fd;
	assert_true(verdict);
	*ret = (struct pool_result){.id = x.id,
				    .lab_runs = x.lab_runs,
				    .previous_id = x.previous_id,
				    .summary =
					    json_pack("{s:s,s:s}", "status", "complete", "verdict",
						      strchr("psc", verdict) ? "pass"
						      : verdict == 'u'	     ? "unknown"
									     : "fail")};
	if (verdict == 'r')
		ret->status = POOL_REFUSED;
	if (verdict == 'n')
		json_object_update_new(ret->summary,
				       json_pack("{s:s,s:[{}]}", "verdict", "unknown", "faults"));
	if (verdict == 'c')
		json_object_set_new(ret->summary, "faults",
				    json_pack("[{s:f,s:f}]", "armed_at_s", 7.0, "cleared_at_s",
					      (double)x.trials.log.v[x.id].duration_ns / NS_PER_S));
	if (verdict == 's')
		json_object_set_new(ret->summary, "recovery", json_pack("{s:f}", "time_s", 7.0));
	if (verdict == 'l')
		json_object_set_new(
			ret->summary, "expectations",
			json_pack("[{s:s,s:s}]", "expr", "writes.lost == 0", "verdict", "fail"));
	if (verdict == 'd' || verdict == 'l')
		json_object_set_new(ret->summary, "defaults",
				    json_pack("[{s:s,s:s}]", "expr",
					      "availability.missing_at_end == 0", "verdict",
					      "fail"));
	return 0;
}

static void ignore_pool(struct pool *p)
{
	(void)p;
}

static void ignore_progress(const struct search_progress *p)
{
	(void)p;
}

static void ignore_suspect(size_t id)
{
	(void)id;
}

static void ignore_trial(size_t id, const struct trial_result *result, const char *faults)
{
	(void)id, (void)result, (void)faults;
}

/* Run a fault of @seconds on the leader, or none if that is 0. Returns the labs of its runs. */
static const char *run(enum trial_action action, int seconds, enum trial_origin origin,
		       const char *verdicts)
{
	const struct trial trial = {
		.n = seconds > 0,
		.v = {{.action = action, .target = VICTIM_LEADER, .for_ns = seconds * NS_PER_S}}};
	struct error err = {0};

	x.verdicts = verdicts;
	memset(x.labs, 0, sizeof(x.labs));
	if (trials__start(&x.trials, &trial, origin, &err) || trials__wait(&x.trials, &err))
		fail_msg("%s", err.msg);
	return x.labs;
}

static int set_up(void **state)
{
	static const char source[] = "apiVersion: netchaos.dev/v1alpha1\n"
				     "kind: Experiment\n"
				     "metadata: {name: x}\n"
				     "spec: {duration: 5s, lab: {nodes: {n1: {run: x}}}}\n";
	static const struct search_ui ui = {
		.progress = ignore_progress, .trial_done = ignore_trial, .suspect = ignore_suspect};
	static const _Atomic int stop;
	struct error err = {0};

	(void)state;
	strcpy(x.dir, "/tmp/trials-XXXXXX");
	x.options = (struct explore_options){.out = mkdtemp(x.dir), .jobs = 1, .stop = &stop};
	if (experiment__parse("x.yaml", source, strlen(source), 1, &x.e, &err) ||
	    trials__open(&x.trials, x.e, &x.options, &ui, &err))
		fail_msg("%s", err.msg);
	pool__free(x.trials.pool);
	x.pool = (struct pool){.jobs = 1,
			       .start = start,
			       .start_shared = start_shared,
			       .drop_lab = drop_lab,
			       .wait = finish,
			       .free = ignore_pool};
	x.trials.pool = &x.pool;
	x.lab_runs = 0;
	assert_string_equal(run(0, 0, ORIGIN_SEARCH, "p"), "n");
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	trials__close(&x.trials);
	experiment__free(x.e);
	run_dir__remove(x.dir);
	return 0;
}

static void test_confirmations_get_fresh_labs(void **state)
{
	(void)state;
	assert_string_equal(run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "f"), "r");
	assert_string_equal(run(TRIAL_PARTITION, 9, ORIGIN_FOLLOW_UP, "f"), "n");
	assert_string_equal(run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "p"), "n");
	/* A smaller variant of the finding, and its full run, which leaves its lab. */
	assert_string_equal(run(TRIAL_PARTITION, 1, ORIGIN_SHRINK, "p"), "r");
	assert_string_equal(run(TRIAL_PARTITION, 1, ORIGIN_SHRINK, "p"), "r");
	assert_true(x.trials.log.v[x.id].may_end_early);
	assert_string_equal(run(TRIAL_PARTITION, 1, ORIGIN_FOLLOW_UP, "p"), "n");
	assert_string_equal(run(TRIAL_DELAY, 9, ORIGIN_SEARCH, "p"), "r");
	assert_string_equal(run(0, 0, ORIGIN_FOLLOW_UP, "p"), "n");
	assert_string_equal(run(TRIAL_LOSS, 9, ORIGIN_CORPUS, "p"), "n");
}

static void test_labs_that_are_not_kept(void **state)
{
	(void)state;
	assert_string_equal(run(TRIAL_DISK, 9, ORIGIN_SEARCH, "p"), "n");
	/* No record shows that the killed server is back. */
	assert_string_equal(run(TRIAL_KILL, 9, ORIGIN_SEARCH, "p"), "n");
	assert_string_equal(run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "p"), "n");
}

static void test_inconclusive_runs(void **state)
{
	(void)state;
	assert_string_equal(run(TRIAL_PAUSE, 1, ORIGIN_SEARCH, "up"), "rn");
	assert_string_equal(run(TRIAL_PAUSE, 2, ORIGIN_SEARCH, "p"), "r");
	assert_string_equal(run(TRIAL_PAUSE, 3, ORIGIN_SEARCH, "up"), "rn");
	/* The second one in a row ends the reuse. */
	assert_string_equal(run(TRIAL_PAUSE, 4, ORIGIN_SEARCH, "up"), "rn");
	assert_string_equal(run(TRIAL_PAUSE, 5, ORIGIN_SEARCH, "p"), "n");
}

static void test_replay_that_had_to_start_later(void **state)
{
	(void)state;
	run(TRIAL_PAUSE, 1, ORIGIN_CORPUS, "np");
	assert_int_equal(x.trials.log.v[1].result.verdict, RESULT_UNKNOWN);
	run(TRIAL_PAUSE, 2, ORIGIN_SEARCH, "np");
	assert_int_equal(x.trials.log.v[2].result.verdict, RESULT_PASS);
	assert_int_equal(x.trials.log.v[2].trial.warmup_ns, 8 * NS_PER_S);
	run(TRIAL_PAUSE, 3, ORIGIN_FOLLOW_UP, "p");
	assert_int_equal(x.trials.log.v[3].trial.warmup_ns, 0);
}

static void test_refused_sequence(void **state)
{
	const struct trial_fault cut = {.target = VICTIM_LEADER, .for_ns = NS_PER_S};
	struct error err = {0};

	(void)state;
	x.verdicts = "rr";
	assert_int_equal(trials__start(&x.trials, &(struct trial){.n = 2, .v = {cut, cut}},
				       ORIGIN_SEARCH, &err),
			 0);
	assert_int_equal(trials__wait(&x.trials, &err), 0);
	assert_int_equal(x.trials.log.v[1].result.verdict, RESULT_UNKNOWN);
	/* A single fault that cannot run is the user's to correct. */
	assert_int_equal(
		trials__start(&x.trials, &(struct trial){.n = 1, .v = {cut}}, ORIGIN_SEARCH, &err),
		0);
	assert_int_equal(trials__wait(&x.trials, &err), -EINVAL);
}

static void test_late_effect_of_the_previous_trial(void **state)
{
	struct error err = {0};

	(void)state;
	run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "p");
	assert_string_equal(run(TRIAL_DELAY, 4, ORIGIN_SEARCH, "f"), "r");
	trials__suspect_previous(&x.trials, 2);
	assert_int_equal(trials__next_suspect(&x.trials), 1);
	x.verdicts = "p";
	assert_int_equal(trials__repeat_suspect(&x.trials, 1, &err), 0);
	assert_int_equal(trials__wait(&x.trials, &err), 0);
	assert_string_equal(x.labs, "rn");
	assert_int_equal(x.trials.log.v[1].duration_ns, 13 * NS_PER_S);
	/* Once is enough. */
	trials__suspect_previous(&x.trials, 2);
	assert_int_equal(trials__next_suspect(&x.trials), 0);
}

static void test_suspicion_survives_an_interruption(void **state)
{
	const struct search_ui *ui = x.trials.ui;
	struct error err = {0};

	(void)state;
	run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "p");
	run(TRIAL_DELAY, 4, ORIGIN_SEARCH, "f");
	trials__suspect_previous(&x.trials, 2);
	trials__close(&x.trials);
	assert_int_equal(trials__open(&x.trials, x.e, &x.options, ui, &err), 0);
	assert_int_equal(trials__next_suspect(&x.trials), 1);
	assert_int_equal(x.trials.log.v[1].trial.tail_ns, 4 * NS_PER_S);
}

static void test_violation_survives_an_interruption(void **state)
{
	_cleanup_free_ char *cut = xasprintf("sed -i '$d' %s/trials.jsonl", x.dir);
	const struct search_ui *ui = x.trials.ui;
	struct error err = {0};

	(void)state;
	x.e->duration_ns = 60 * NS_PER_S;
	run(TRIAL_PAUSE, 1, ORIGIN_SEARCH, "p");
	run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "dp");
	x.e->duration_ns = 5 * NS_PER_S; /* It identifies the search. */
	trials__close(&x.trials);
	/* Remove what was written after the second run of trial 2: its result, and a suspicion. */
	assert_int_equal(system(cut) | system(cut), 0);
	assert_int_equal(trials__open(&x.trials, x.e, &x.options, ui, &err), 0);
	assert_int_equal(trials__next_suspect(&x.trials), 2);
	assert_true(*x.trials.log.v[2].superseded.violation);
	assert_int_equal(x.trials.log.v[2].previous, 1);
}

static void test_early_end_needs_the_same_fault(void **state)
{
	(void)state;
	run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "p");
	run(TRIAL_PAUSE, 2, ORIGIN_SEARCH, "p");
	assert_true(x.trials.log.v[2].may_end_early);
	x.trials.log.v[1].trial.v[0].target = VICTIM_FOLLOWER;
	run(TRIAL_PAUSE, 3, ORIGIN_SEARCH, "p");
	assert_false(x.trials.log.v[3].may_end_early);
}

static void test_time_to_recover(void **state)
{
	(void)state;
	x.e->duration_ns = 60 * NS_PER_S;
	assert_string_equal(run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "dp"), "rn");
	assert_int_equal(x.trials.log.v[1].duration_ns, 60 * NS_PER_S);
	run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "p");
	assert_int_equal(x.trials.log.v[2].duration_ns, 60 * NS_PER_S);
	/* The repetition of an earlier trial keeps its length. */
	run(TRIAL_KILL, 9, ORIGIN_FOLLOW_UP, "f");
	assert_int_equal(x.trials.log.v[3].duration_ns, 9 * NS_PER_S);
}

static void test_failure_that_a_longer_run_lacks(void **state)
{
	(void)state;
	x.e->duration_ns = 60 * NS_PER_S;
	run(TRIAL_PAUSE, 1, ORIGIN_SEARCH, "p");
	assert_string_equal(run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "dp"), "rn");
	assert_string_equal(x.trials.log.v[2].superseded.violation,
			    "availability.missing_at_end == 0, found ?");
	assert_int_equal(trials__next_suspect(&x.trials), 1);
}

static void test_slow_recovery_explains_a_short_run(void **state)
{
	const struct trial trial = {
		.n = 1,
		.tail_ns = 6 * NS_PER_S,
		.v = {{.action = TRIAL_PAUSE, .target = VICTIM_LEADER, .for_ns = NS_PER_S}}};
	struct error err = {0};

	(void)state;
	x.verdicts = "ds";
	if (trials__start(&x.trials, &trial, ORIGIN_SEARCH, &err) || trials__wait(&x.trials, &err))
		fail_msg("%s", err.msg);
	assert_int_equal(x.trials.log.v[1].attempts, 2);
	assert_string_equal(x.trials.log.v[1].superseded.violation, "");
}

static void test_fault_that_lasts_to_the_end(void **state)
{
	(void)state;
	assert_string_equal(run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "cp"), "rn");
	assert_true(x.trials.log.v[1].duration_ns > 20 * NS_PER_S);
	run(TRIAL_PARTITION, 8, ORIGIN_SEARCH, "cc");
	assert_int_equal(x.trials.log.v[2].result.verdict, RESULT_UNKNOWN);
}

static void test_no_recovery_beside_a_loss(void **state)
{
	(void)state;
	run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "l");
	assert_int_equal(x.trials.log.v[1].result.n_violations, 1);
	run(TRIAL_PAUSE, 9, ORIGIN_SEARCH, "l");
	assert_true(x.trials.log.v[2].duration_ns > x.trials.log.v[1].duration_ns);
	assert_int_equal(x.trials.log.v[2].result.n_violations, 2);
	/* Only a longer trial of the same fault judges the recovery from the first. */
	assert_true(trials__lacks_recovery(&x.trials, 1));
	assert_false(trials__lacks_recovery(&x.trials, 2));
	run(TRIAL_PARTITION, 9, ORIGIN_SEARCH, "l");
	assert_false(trials__lacks_recovery(&x.trials, 1));
}

/* A trial leaves each part of the file the time that it may need. */
static void test_times_of_the_file(void **state)
{
	static const struct {
		const char *spec;
		int64_t duration_s;
	} cases[] = {
		{"allow: [recovery]", 10},
		{"observe: {probes: [{name: p, command: x, every: 30s}]}", 40},
		{"observe: {workloads: [{name: w, command: x}]}", 40},
		{"invariants: [{name: i, command: x, within: 50s}]", 10 + 50 + 6},
		{"observe: {workloads: [{name: w, system: http, url: 'http://n1/', at: 35s}]}",
		 35 + 10},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *source = xasprintf(
			"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\n"
			"spec: {duration: 40s, lab: {nodes: {n1: {run: x}}}, faults: [{at: 1s, for: 1s, to: n1, pause: true}], %s}\n",
			cases[i].spec);
		char dir[] = "/tmp/trials-XXXXXX";
		const struct explore_options o = {.out = mkdtemp(dir), .jobs = 1};
		_cleanup_(cleanup_experiment) struct experiment *e = NULL;
		struct trial trial = {.n = 1, .v = {{.for_ns = 10 * NS_PER_S}}};
		struct error err = {0};
		struct trials t;

		if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err) ||
		    trials__open(&t, e, &o, NULL, &err))
			fail_msg("%s", err.msg);
		trial.tail_ns = t.min_tail_ns;
		trial = trials__postpone(&t, &trial);
		assert_int_equal(trials__duration(&t, &trial) / NS_PER_S, cases[i].duration_s);
		trials__close(&t);
		run_dir__remove(dir);
	}
}

static void test_servers(void **state)
{
	static const char source[] =
		"apiVersion: netchaos.dev/v1alpha1\n"
		"kind: Experiment\n"
		"spec: {duration: 5s, lab: {nodes: {n1: {run: python3 db.py 1}, n2: {run: python3 web.py 2},\n"
		"  n10: {run: python3 db.py 10}, cache: {run: python3 db.py 1}, n3: {run: python3 db.py 3, env: {A: b}}}}}\n";
	static const unsigned int classes[] = {0, 1, 0, 2, 3};
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_(servers__reset) struct trial_servers servers = {0};
	json_auto_t *links = json_pack("[{s:s,s:s,s:[i,i,i,i,i,i]}]", "from", "n1", "to", "n2",
				       "ports", 1, 2, 3, 4, 5, 1);
	json_t *ports = json_object_get(json_array_get(links, 0), "ports");
	struct history_bins bins[] = {
		{.port = 40000}, {.port = 50051}, {.port = 50051, .start_ns = NS_PER_S}};
	const struct history h = {.bins = bins, .n_bins = ARRAY_SIZE(bins)};
	struct error err = {0};

	(void)state;
	if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err))
		fail_msg("%s", err.msg);
	servers__find(e, NULL, &servers);
	for (size_t i = 0; i < ARRAY_SIZE(classes); i++)
		assert_int_equal(servers.v[i].class, classes[i]);
	servers__add_ports(&servers, &h, links);
	assert_int_equal(servers.v[1].ports.n, 5);
	/* A high port that is in use for a moment is that of a client. */
	json_array_append_new(ports, json_integer(40000));
	json_array_append_new(ports, json_integer(50051));
	servers__add_ports(&servers, &h, links);
	assert_int_equal(servers.v[1].ports.n, 6);
	assert_int_equal(servers.v[1].ports.v[5], 50051);
}

static void test_multicast_is_a_port(void **state)
{
	static const char source[] = "apiVersion: netchaos.dev/v1alpha1\n"
				     "kind: Experiment\n"
				     "spec: {duration: 5s, lab: {nodes: {n1: {run: db}}}}\n";
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_(servers__reset) struct trial_servers servers = {0};
	struct history_bins bins[] = {
		{.server = HISTORY_OTHER, .proto = IPPROTO_UDP, .port = 53},
		{.server = HISTORY_OTHER, .proto = IPPROTO_UDP, .port = 7001}};
	const struct history h = {.bins = bins,
				  .n_bins = ARRAY_SIZE(bins),
				  .nodes = {(const char *[]){"n1"}, 1},
				  .endpoint_of = (int[]){0}};
	struct error err = {0};

	(void)state;
	if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err))
		fail_msg("%s", err.msg);
	servers__find(e, NULL, &servers);
	servers__add_ports(&servers, &h, NULL);
	assert_int_equal(servers.v[0].ports.n, 1);
	assert_int_equal(servers.v[0].ports.v[0], 7001);
}

static void test_busy_server_stands_for_its_class(void **state)
{
	static const char source[] =
		"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\n"
		"spec: {duration: 5s, lab: {nodes: {n1: {run: db}, n2: {run: db}}}}\n";
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_(servers__reset) struct trial_servers servers = {0};
	struct history_bins bins = {.client = HISTORY_OTHER, .server = 1, .n = 1};
	const struct history h = {.bins = &bins,
				  .n_bins = 1,
				  .nodes = {(const char *[]){"n1", "n2"}, 2},
				  .endpoint_of = (int[]){0, 1}};
	struct error err = {0};

	(void)state;
	if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err))
		fail_msg("%s", err.msg);
	servers__find(e, NULL, &servers);
	servers__prefer_busy(&servers, &h);
	assert_string_equal(servers.v[0].name, "n1");
	bins.counts[BINS_PACKETS] = (typeof(*bins.counts[0])[]){100};
	servers__prefer_busy(&servers, &h);
	assert_string_equal(servers.v[0].name, "n2");
}

static void test_members_by_other_names(void **state)
{
	static const char source[] =
		"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nmetadata: {name: x}\n"
		"spec:\n  duration: 3s\n"
		"  lab: {nodes: {n1: {run: db}, n2: {run: db}, proxy: {run: proxy}}}\n"
		"  endpoints: {a: {netns: n1}, b: {netns: n2}}\n"
		"  observe: {roles: [{resource: r, system: redis, endpoints: [a, b]}]}\n";
	json_auto_t *control = json_pack("{s:{s:[{s:s,s:[{}]}]}}", "split_brain", "resources",
					 "resource", "r", "claims");
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_(servers__reset) struct trial_servers servers = {0};
	struct error err = {0};

	(void)state;
	if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err))
		fail_msg("%s", err.msg);
	servers__find(e, control, &servers);
	assert_string_equal(servers.resource, "r");
	assert_int_equal(servers.n_members, 2);
}

static void test_nodes_that_are_singled_out(void **state)
{
	static const char source[] =
		"apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nmetadata: {name: x}\n"
		"spec:\n  duration: 3s\n"
		"  lab: {nodes: {n1: &n {run: db}, n2: *n, n3: *n, n10: *n, n5: *n, app: {}}}\n"
		"  observe:\n    workloads:\n"
		"    - {name: a, system: redis, check: set, endpoints: [app], target: n3}\n"
		"    - {name: b, system: http, url: 'http://n10/', endpoints: [app]}\n"
		"  expect: ['requests.endpoints[n5].failed == 0']\n";
	static const unsigned int classes[] = {0, 0, 1, 2, 3};
	_cleanup_(cleanup_experiment) struct experiment *e = NULL;
	_cleanup_(servers__reset) struct trial_servers servers = {0};
	struct error err = {0};

	(void)state;
	if (experiment__parse("x.yaml", source, strlen(source), 1, &e, &err))
		fail_msg("%s", err.msg);
	servers__find(e, NULL, &servers);
	for (size_t i = 0; i < ARRAY_SIZE(classes); i++)
		assert_int_equal(servers.v[i].class, classes[i]);
}

static void test_requests_that_would_repeat(void **state)
{
	struct workload w = {.http.url = (char[]){"http://n1/orders/${id}"}};
	const struct experiment e = {.workloads = &w, .n_workloads = 1};

	(void)state;
	assert_true(explore__reuses_labs(&e, &(struct explore_options){0}));
	w.http.body = (char[]){"${value}"};
	assert_false(explore__reuses_labs(&e, &(struct explore_options){0}));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_confirmations_get_fresh_labs, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_labs_that_are_not_kept, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_inconclusive_runs, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_refused_sequence, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_replay_that_had_to_start_later, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_late_effect_of_the_previous_trial, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_suspicion_survives_an_interruption, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_violation_survives_an_interruption, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_early_end_needs_the_same_fault, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_time_to_recover, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_fault_that_lasts_to_the_end, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_failure_that_a_longer_run_lacks, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_slow_recovery_explains_a_short_run, set_up,
						tear_down),
		cmocka_unit_test_setup_teardown(test_multicast_is_a_port, set_up, tear_down),
		cmocka_unit_test_setup_teardown(test_no_recovery_beside_a_loss, set_up, tear_down),
		cmocka_unit_test(test_times_of_the_file),
		cmocka_unit_test(test_servers),
		cmocka_unit_test(test_busy_server_stands_for_its_class),
		cmocka_unit_test(test_requests_that_would_repeat),
		cmocka_unit_test(test_nodes_that_are_singled_out),
		cmocka_unit_test(test_members_by_other_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

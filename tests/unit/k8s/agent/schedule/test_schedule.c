// SPDX-License-Identifier: GPL-2.0-only
/* test_schedule.c: which objects a Schedule creates and prunes, and when. */
#include "unit/k8s/policy.h"
#include "unit/k8s/quoted.h"

#include "k8s/agent/run/preflight.h"
#include "k8s/agent/schedule/cron.h"
#include "k8s/agent/schedule/schedule.h"
#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define DAY 1800057600LL /* 2027-01-16T00:00:00Z */

struct world {
	int64_t now, real;
	char requests[4000]; /* "METHOD PATH NAME\n" */
	struct kube_request last;
	unsigned int n;
	char status[800]; /* the last patch */
	json_t *grants;
	struct runs *runs;
	struct schedules *schedules;
};

static int do_request(void *arg, const struct kube_request *r)
{
	const char *name = json__text(json_object_get(r->body, "metadata"), "name", "");
	struct world *w = arg;

	/* A name alone may mean another object by the time that the request arrives. */
	if (!strcmp(r->method, "PATCH"))
		assert_non_null(kube__meta(r->body, "resourceVersion"));
	if (!strcmp(r->method, "POST"))
		w->last = *r;
	if (!strcmp(r->method, "PATCH"))
		w->status[json_dumpb(r->body, w->status, sizeof(w->status) - 1, 0) %
			  sizeof(w->status)] = '\0';
	snprintf(w->requests + strlen(w->requests), sizeof(w->requests) - strlen(w->requests),
		 "%s %s %s\n", r->method, strrchr(r->path, '/') + 1, name ? name : "");
	w->n++;
	return 0;
}

static void do_cancel(void *arg, const void *who)
{
	(void)arg;
	(void)who;
}

static int64_t get_now(void *arg)
{
	return ((struct world *)arg)->now;
}

static int64_t get_real(void *arg)
{
	return ((struct world *)arg)->real;
}

static void on_event(void *arg, const json_t *obj, bool warning, const char *reason,
		     const char *message)
{
	(void)arg;
	(void)obj;
	(void)warning;
	(void)reason;
	(void)message;
}

static const struct api_ops api_ops = {do_request, do_cancel, get_now, get_real};

static inline int64_t get_installed_at(void *arg)
{
	(void)arg;
	return 0;
}

static const struct runs_ops ops = {
	.installed_at = get_installed_at, .api = &api_ops, .event = on_event};

static int setup(void **state)
{
	struct world *w = calloc(1, sizeof(*w));
	struct runs_config c = {.node = "n1", .dir = "/nowhere", .ops = &ops, .arg = w};

	w->now = 1000 * NS_PER_S;
	w->real = (DAY + 30) * NS_PER_S;
	c.grants = w->grants = json_object();
	*state = w;
	w->runs = runs__new(&c);
	w->schedules = schedules__new(&c);
	return 0;
}

static int teardown(void **state)
{
	struct world *w = *state;

	schedules__free(w->schedules);
	runs__free(w->runs);
	json_decref(w->grants);
	free(w);
	return 0;
}

static void advance(struct world *w, int64_t s)
{
	w->now += s * NS_PER_S;
	w->real += s * NS_PER_S;
	schedules__step(w->schedules, w->runs);
}

/* A Schedule for each minute; @more is added to its spec. */
static json_t *schedule(const char *more)
{
	return json(
		"{'metadata':{'name':'nightly','namespace':'shop','uid':'s-1','generation':1,'resourceVersion':'1',"
		"'creationTimestamp':'2027-01-16T00:00:10Z'},'spec':{'schedule':'* * * * *',"
		"'type':'NetworkChaos',%s'networkChaos':{'action':'partition','mode':'all','"
		"duration':'10s',"
		"'selector':{'namespaces':['shop']}}}}",
		more);
}

static void put(struct world *w, json_t *obj)
{
	schedules__put(w->schedules, SCHEDULE_MESH, obj);
	json_decref(obj);
	schedules__step(w->schedules, w->runs);
}

static void respond(struct world *w, int status)
{
	struct kube_response resp = {.status = status};

	w->last.done(w->last.arg, &resp);
}

/* An object that the schedule created. */
static void put_created(struct world *w, int64_t at_s, const char *phase)
{
	json_t *o = json_pack("{s:{s:o,s:s,s:o,s:[{s:s}]},s:{s:s}}", "metadata", "name",
			      json_sprintf("nightly-%lld", (long long)at_s), "namespace", "shop",
			      "uid", json_sprintf("u-%lld", (long long)at_s), "ownerReferences",
			      "uid", "s-1", "status", "phase", phase);

	runs__put(w->runs, RUN_NETWORKCHAOS, o);
	json_decref(o);
}

static void the_last_time_is_found_however_long_ago(void **state)
{
	struct error err = {0};
	struct cron c;
	clock_t began;

	assert_int_equal(cron__parse("0 3 * * *", &c, &err), 0);
	assert_int_equal(schedule__latest(&c, DAY, DAY + 3600), -1);
	assert_int_equal(schedule__latest(&c, DAY, DAY + 3 * 3600), DAY + 3 * 3600);
	/* After years of missed times, the last one is found quickly. */
	assert_int_equal(schedule__latest(&c, 0, DAY + 86400 + 7), DAY + 3 * 3600);
	assert_int_equal(cron__parse("@every 10s", &c, &err), 0);
	assert_int_equal(schedule__latest(&c, DAY, DAY + 9), -1);
	assert_int_equal(schedule__latest(&c, DAY, DAY + 35), DAY + 30);
	assert_int_equal(cron__parse("0 0 30 2 *", &c, &err), 0);
	assert_int_equal(schedule__latest(&c, 0, DAY), -1);
	/*
	 * Each second of January, seen in March: 2.7 million times. The agents do nothing else
	 * meanwhile.
	 */
	began = clock();
	assert_int_equal(cron__parse("TZ=Europe/Berlin * * * * 1 *", &c, &err), 0);
	assert_int_equal(schedule__latest(&c, DAY - 20 * 86400, DAY + 44 * 86400),
			 DAY + 16 * 86400 - 3601);
	assert_true(clock() - began < 5 * CLOCKS_PER_SEC);
}

static void one_object_is_created_at_each_time(void **state)
{
	struct world *w = *state;
	char expected[100];

	put(w, schedule(""));
	assert_string_equal(w->requests, "");
	advance(w, 32);
	snprintf(expected, sizeof(expected), "POST networkchaos nightly-%lld\n", DAY + 60);
	assert_string_equal(w->requests, expected);
	/* Another agent was first, so that time is handled. */
	respond(w, 409);
	w->requests[0] = '\0';
	advance(w, 10);
	assert_string_equal(w->requests, "");
	advance(w, 60);
	snprintf(expected, sizeof(expected), "POST networkchaos nightly-%lld\n", DAY + 120);
	assert_string_equal(w->requests, expected);
	/* There was no response, so the request is retried. */
	respond(w, 0);
	w->requests[0] = '\0';
	advance(w, 2);
	assert_string_equal(w->requests, expected);
}

static void a_time_is_deferred_while_a_run_is_active(void **state)
{
	struct world *w = *state;

	put(w, schedule("'concurrencyPolicy':'Forbid',"));
	put_created(w, DAY + 20, "Running");
	advance(w, 40);
	assert_string_equal(w->requests, "");
	put_created(w, DAY + 20, "Finished");
	advance(w, 1);
	assert_string_equal(w->requests, "POST networkchaos nightly-1800057660\n");
	/* The next time is due before the watch has delivered that object. */
	w->requests[0] = '\0';
	advance(w, 60);
	respond(w, 409);
	advance(w, 0);
	assert_string_equal(w->requests, "");
}

static void a_skipped_time_is_reported(void **state)
{
	struct world *w = *state;

	put(w, schedule(""));
	advance(w, 32);
	respond(w, 201);
	assert_null(strstr(w->status, "missedTime"));
	put_created(w, DAY + 60, "Running");
	advance(w, 120);
	put_created(w, DAY + 60, "Finished");
	advance(w, 1);
	respond(w, 201);
	assert_non_null(strstr(w->status, "\"missedTime\": \"2027-01-16T00:02:00Z\""));
}

static void a_kill_does_not_defer_the_next(void **state)
{
	struct world *w = *state;
	json_auto_t *kill = json(
		"{'metadata':{'name':'nightly-1','namespace':'shop','uid':'u','ownerReferences':[{'uid':'s-1'}]},"
		"'spec':{'action':'pod-kill'},'status':{'phase':'Running','startAt':'2027-01-16T00:01:15Z'}}");

	put(w, schedule(""));
	runs__put(w->runs, RUN_PODCHAOS, kill);
	advance(w, 40);
	assert_string_equal(w->requests, "");
	advance(w, 7);
	assert_non_null(strstr(w->requests, "POST"));
}

static void policy_allow_permits_concurrent_runs(void **state)
{
	struct world *w = *state;

	put(w, schedule("'concurrencyPolicy':'Allow',"));
	put_created(w, DAY + 20, "Running");
	advance(w, 40);
	assert_non_null(strstr(w->requests, "POST"));
}

static void objects_that_never_start_do_not_pile_up(void **state)
{
	struct world *w = *state;

	for (int i = 0; i < 32; i++)
		put_created(w, DAY + 20 - i, "Pending");
	put(w, schedule("'concurrencyPolicy':'Allow',"));
	advance(w, 40);
	assert_null(strstr(w->requests, "POST"));
	put_created(w, DAY + 20, "Finished");
	advance(w, 1);
	assert_non_null(strstr(w->requests, "POST"));
}

static void a_namespace_creates_objects_at_a_limited_rate(void **state)
{
	struct world *w = *state;

	for (int i = 0; i < 30; i++) {
		json_t *s = schedule("");

		json_object_set_new(json_object_get(s, "metadata"), "uid", json_sprintf("s-%d", i));
		put(w, s);
	}
	advance(w, 40);
	for (int i = 0; i < 5; i++)
		advance(w, 1);
	assert_int_equal(w->n, 20);
	for (int i = 0; i < 10; i++)
		advance(w, 1);
	assert_int_equal(w->n, 30);
}

static void a_time_that_is_too_long_ago_is_missed(void **state)
{
	struct world *w = *state;

	w->real = (DAY + 75) * NS_PER_S;
	put(w, schedule("'startingDeadlineSeconds':10,"));
	assert_string_equal(w->requests, "PATCH status \n");
	advance(w, 50);
	assert_non_null(strstr(w->requests, "POST"));
}

static void an_adopted_schedule_waits_for_its_next_time(void **state)
{
	struct world *w = *state;
	json_t *s = schedule("");

	json_object_set_new(s, "status", json("{'active':[]}"));
	put(w, json_deep_copy(s));
	advance(w, 3600);
	json_object_set_new(json_object_get(s, "metadata"), "annotations",
			    json("{'netchaos.dev/adopt':'true'}"));
	put(w, s);
	assert_string_equal(w->requests, "PATCH status \n");
	advance(w, 32);
	assert_non_null(strstr(w->requests, "POST"));
}

static void the_oldest_is_pruned_over_the_history_limit(void **state)
{
	struct world *w = *state;
	char expected[100];

	put_created(w, DAY - 60, "Finished");
	put_created(w, DAY - 120, "Stopped");
	put_created(w, DAY, "Finished");
	put(w, schedule("'historyLimit':3,"));
	assert_string_equal(w->requests, "");
	/* The one that is active counts. */
	put_created(w, DAY + 10, "Running");
	advance(w, 1);
	put(w, schedule("'historyLimit':3,"));
	snprintf(expected, sizeof(expected), "DELETE nightly-%lld \n", DAY - 120);
	assert_string_equal(w->requests, expected);
}

static void a_run_is_pruned_only_after_its_verdict(void **state)
{
	struct world *w = *state;
	json_auto_t *o =
		json_pack("{s:{s:s,s:s,s:s,s:[{s:s}]},s:{s:s,s:{s:{s:i}}}}", "metadata", "name",
			  "nightly-1", "namespace", "shop", "uid", "u-1", "ownerReferences", "uid",
			  "s-1", "status", "phase", "Finished", "nodes", "n1", "segments", 1);

	runs__put(w->runs, RUN_NETWORKCHAOS, o);
	put_created(w, DAY + 10, "Running");
	put(w, schedule(""));
	assert_string_equal(w->requests, "");
	json_object_set_new(json_object_get(o, "status"), "verdict", json_string("pass"));
	runs__put(w->runs, RUN_NETWORKCHAOS, o);
	advance(w, 1);
	put(w, schedule(""));
	assert_string_equal(w->requests, "DELETE nightly-1 \n");
}

static void an_invalid_template_is_reported_at_once(void **state)
{
	struct world *w = *state;
	json_t *s = schedule("");

	json_object_set_new(json_object_get(s, "spec"), "schedule", json_string("whenever"));
	put(w, s);
	advance(w, 1);
	assert_string_equal(w->requests, "PATCH status \n");
	w->requests[0] = '\0';
	s = schedule("");
	json_object_set_new(json_object_get(s, "spec"), "type", json_string("PodChaos"));
	json_object_set_new(json_object_get(s, "metadata"), "generation", json_integer(2));
	put(w, s);
	advance(w, 1);
	assert_string_equal(w->requests, "PATCH status \n");
}

static void it_owns_the_objects_that_it_creates(void **state)
{
	json_t *s = schedule(""), *o;
	struct error err = {0};

	json_object_set_new(json_object_get(s, "metadata"), "annotations",
			    json_pack("{s:s,s:s}", "netchaos.dev/node-traffic", "fault",
				      "netchaos.dev/pause", "true"));
	o = schedule__object(s, 77, &err);
	assert_string_equal(kube__annotation(o, "netchaos.dev/node-traffic") ?: "", "fault");
	assert_null(kube__annotation(o, "netchaos.dev/pause"));
	assert_ptr_equal(run_kind__of(o), &run_kinds[RUN_NETWORKCHAOS]);
	assert_string_equal(json__text(json_object_get(o, "metadata"), "name", ""), "nightly-77");
	assert_string_equal(
		json__text(json_array_get(json_object_get(json_object_get(o, "metadata"),
							  "ownerReferences"),
					  0),
			   "uid", ""),
		"s-1");
	assert_true(json_equal(json_object_get(o, "spec"),
			       json_object_get(json_object_get(s, "spec"), "networkChaos")));
	json_decref(o);
	json_decref(s);
}

static void put_owned(struct world *w, const char *ns)
{
	json_auto_t *o = json(
		"{'metadata':{'name':'x-9999999999','namespace':'%s','uid':'u-%s','resourceVersion':'2','ownerReferences':[{'uid':'s-1'}]}}",
		ns, ns);

	runs__put(w->runs, RUN_PODCHAOS, o);
}

static void an_owner_in_another_namespace_does_not_count(void **state)
{
	struct world *w = *state;
	json_t *paused = schedule("");

	put_owned(w, "other");
	json_object_set_new(json_object_get(paused, "metadata"), "annotations",
			    json("{'netchaos.dev/pause':'true'}"));
	put(w, json_incref(paused));
	assert_string_equal(w->requests, "");
	put(w, schedule(""));
	advance(w, 40);
	assert_non_null(strstr(w->requests, "POST"));
	put_owned(w, "shop");
	put(w, paused);
	assert_non_null(strstr(w->requests, "PATCH"));
}

static void a_long_name_is_shortened_in_the_label(void **state)
{
	json_auto_t *s = schedule(""), *o = NULL;
	struct error err = {0};

	json_object_set_new(json_object_get(s, "metadata"), "name", json_sprintf("%070d", 1));
	o = schedule__object(s, 77, &err);
	assert_int_equal(
		strlen(json__text(json_object_get(json_object_get(o, "metadata"), "labels"),
				  "managed-by", "")),
		63);
}

static json_t *with_status(const char *subresource)
{
	json_t *s = schedule("");

	json_object_set_new(s, "status", json_object());
	json_object_set_new(
		json_object_get(s, "metadata"), "managedFields",
		json("[{'manager':'a'},{'manager':'b','subresource':'%s'}]", subresource));
	return s;
}

/* It is newer than the installation, and has not created an object yet. */
static void a_schedule_that_chaos_mesh_stored_is_ignored(void **state)
{
	struct world *w = *state;

	put(w, with_status(""));
	advance(w, 60);
	advance(w, 10);
	assert_null(strstr(w->requests, "POST"));
	put(w, with_status("status"));
	advance(w, 60);
	advance(w, 10);
	assert_non_null(strstr(w->requests, "POST"));
}

static void a_slow_template_is_refused_for_good(void **state)
{
	struct world *w = *state;
	json_auto_t *slow = schedule(""), *patch = NULL;
	json_t *quick = schedule("");

	json_object_set_new(
		slow, "spec",
		json_pack("{s:s,s:o}", "schedule", "* * * * *", "experiment", slow_spec()));
	schedules__put(w->schedules, SCHEDULE_EXPERIMENTS, slow);
	advance(w, 0);
	advance(w, 10);
	assert_non_null(strstr(w->status, PREFLIGHT_REFUSAL));
	/* The next agent goes by the status: it would accept this spec if it parsed it. */
	schedules__remove(w->schedules, slow);
	patch = json_loads(w->status, 0, NULL);
	json_object_update(quick, patch);
	w->n = 0;
	put(w, quick);
	advance(w, 60);
	assert_int_equal(w->n, 0);
}

static void a_schedule_whose_annotations_were_dropped_is_refused(void **state)
{
	struct world *w = *state;
	json_t *s = schedule("");

	put(w, json_deep_copy(s));
	json_object_set_new(json_object_get(s, "metadata"), "annotations", json_false());
	put(w, s);
	advance(w, 60);
	assert_non_null(strstr(w->status, "metadata.annotations"));
	assert_null(strstr(w->requests, "POST"));
}

/* The agents create its Workflows, so admission has never seen the user there. */
static void a_task_needs_a_policy_that_is_older_than_the_schedule(void **state)
{
	static const struct {
		const char *policy; /* when it was created */
		bool runs;
	} cases[] = {
		{NULL, false}, {"2027-01-16T00:00:20Z", false}, {"2027-01-01T00:00:00Z", true}};
	struct world *w = *state;
	json_auto_t *s = schedule("");

	json_object_set_new(json_object_get(s, "metadata"), "annotations",
			    json("{'netchaos.dev/adopt':'true'}"));
	json_object_set_new(
		s, "spec",
		json("{'schedule':'* * * * *','type':'Workflow','workflow':{'entry':'a','templates':["
		     "{'name':'a','templateType':'Task','task':{'container':{'name':'c'}},"
		     "'conditionalBranches':[{'target':'b'}]},{'name':'b','templateType':'PodChaos',"
		     "'podChaos':{'action':'pod-kill','mode':'all','selector':{}}}]}}"));
	put(w, json_incref(s));
	advance(w, 60);
	assert_int_equal(w->n, 0); /* the policies are not known yet */
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		schedules__remove(w->schedules, s);
		*w->requests = *w->status = '\0';
		put_policy(w->grants, "netchaos-tasks", cases[i].policy);
		put(w, json_incref(s));
		advance(w, 60);
		assert_int_equal(strstr(w->requests, "POST") != NULL, cases[i].runs);
		assert_int_equal(strstr(w->status, "netchaos-tasks") == NULL, cases[i].runs);
	}
	respond(w, 409);
	put_policy(w->grants, "netchaos-tasks", NULL);
	*w->requests = '\0';
	advance(w, 60);
	advance(w, 1);
	assert_null(strstr(w->requests, "POST"));
	assert_non_null(strstr(w->status, "netchaos-tasks"));
}

static void a_day_that_does_not_exist_is_refused(void **state)
{
	struct world *w = *state;
	json_t *s = schedule("");

	json_object_set_new(json_object_get(s, "spec"), "schedule", json_string("0 0 30 2 *"));
	put(w, s);
	advance(w, 1);
	assert_non_null(strstr(w->status, "spec.schedule: none of these months has such a day"));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

UNIT_TESTS(TEST(a_task_needs_a_policy_that_is_older_than_the_schedule),
	   TEST(a_day_that_does_not_exist_is_refused),
	   TEST(an_owner_in_another_namespace_does_not_count),
	   TEST(a_long_name_is_shortened_in_the_label),
	   TEST(the_last_time_is_found_however_long_ago), TEST(one_object_is_created_at_each_time),
	   TEST(a_time_is_deferred_while_a_run_is_active), TEST(a_kill_does_not_defer_the_next),
	   TEST(a_skipped_time_is_reported), TEST(policy_allow_permits_concurrent_runs),
	   TEST(objects_that_never_start_do_not_pile_up),
	   TEST(a_namespace_creates_objects_at_a_limited_rate),
	   TEST(a_time_that_is_too_long_ago_is_missed),
	   TEST(an_adopted_schedule_waits_for_its_next_time),
	   TEST(a_schedule_that_chaos_mesh_stored_is_ignored),
	   TEST(the_oldest_is_pruned_over_the_history_limit),
	   TEST(a_run_is_pruned_only_after_its_verdict), TEST(a_slow_template_is_refused_for_good),
	   TEST(a_schedule_whose_annotations_were_dropped_is_refused),
	   TEST(an_invalid_template_is_reported_at_once), TEST(it_owns_the_objects_that_it_creates))

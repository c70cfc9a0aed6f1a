// SPDX-License-Identifier: GPL-2.0-only
/* test_runs.c: which objects are runs, who starts them, and what a node says of them. */
#include "k8s/resource/timestamp.h"
#include "world.h"

#include <fcntl.h>

static void pods_are_selected_once_and_the_start_comes_when_all_are_ready(void **state)
{
	struct world *w = *state;
	char at[40], status[300];
	json_t *patch, *said, *m;
	struct asked *a;

	put_settled(w, object(w, "{}"));
	assert_null(find(w, "PATCH", PATH, "selectedAt")); /* pods are not known yet */
	put_pod(w, "web-1", "n1", "10.1.0.5");
	settle(w);
	a = expect(w, "PATCH", PATH "/status", "selectedAt");
	assert_string_equal(json__text(json_object_get(a->body, "metadata"), "resourceVersion", ""),
			    "11");
	/* Another agent was first: what it has selected counts. */
	answer(w, a, 409, NULL);
	snprintf(status, sizeof(status),
		 "{'phase':'Pending','observedGeneration':1,'selectedAt':'%s'}",
		 timestamp__format(w->real, at, sizeof(at)));
	put_settled(w, object(w, status));
	assert_null(find(w, "PATCH", PATH, "selectedAt"));
	said = wait_child(1, w);
	assert_non_null(strstr(json__text(said, "args", ""), "--start-at members "));
	json_decref(said);
	pass(w, 100 * NS_PER_MS);
	a = expect(w, "PATCH", PATH "/status", "nodes");
	patch = json_object_get(json_object_get(json_object_get(a->body, "status"), "nodes"), "n1");
	assert_string_equal(json__text(patch, "phase", ""), "Armed");
	/* This node is ready, and is the only one. */
	put(w, object(w, "{'phase':'Pending','observedGeneration':1,'selectedAt':"
			 "'2027-01-15T08:00:00Z','nodes':{'n1':{'phase':'Armed'}}}"));
	settle(w);
	patch = json_object_get(expect(w, "PATCH", PATH "/status", "startAt")->body, "status");
	assert_string_equal(json__text(patch, "startAt", ""), started_at(w, at));
	/* The child gets it. */
	put_settled(w, started(w, ""));
	m = run_dir__read_json(w->directory, "members.json");
	assert_int_equal(json__integer(m, "start_ns", 0), w->real + 2 * NS_PER_S);
	json_decref(m);
	assert_int_equal(runs__count(w->runs).children, 1);
}

/* On n2 is a selected pod, and no agent that answers. */
static void the_start_waits_for_each_node_but_not_for_ever(void **state)
{
	struct world *w = *state;
	char status[300], at[40];
	json_t *missing;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_pod(w, "web-2", "n2", "10.1.1.5");
	snprintf(status, sizeof(status),
		 "{'phase':'Pending','observedGeneration':1,'selectedAt':'%s',"
		 "'nodes':{'n1':{'phase':'Armed'}}}",
		 timestamp__format(w->real, at, sizeof(at)));
	put_settled(w, object(w, status));
	json_decref(wait_child(1, w));
	pass(w, 9 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, "startAt"));
	pass(w, 2 * NS_PER_S);
	missing = json_object_get(expect(w, "PATCH", PATH "/status", "startAt")->body, "status");
	missing = json_object_get(json_object_get(missing, "nodes"), "n2");
	assert_string_equal(json__text(missing, "phase", ""), "Missing");
}

/* The others were faster, which is no failure: the next change is not told the later for it. */
static void who_was_not_the_first_to_tell_owes_nothing(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"), *status = NULL;

	runs__set_pods(w->runs, w->pods);
	put(w, json_incref(obj));
	for (int i = 0; i < 6; i++) {
		struct asked *a;

		settle(w);
		pass(w, 20 * NS_PER_S);
		a = expect(w, "PATCH", PATH "/status", "phase");
		json_decref(status);
		status = json_incref(json_object_get(a->body, "status"));
		answer(w, a, 409, NULL);
	}
	assert_int_equal(runs__count(w->runs).owed, 1);
	json_object_set_new(obj, "status", status);
	put(w, with_status(w, obj, "{}"));
	json_decref(obj);
	settle(w);
	assert_null(find(w, "PATCH", PATH "/status", "phase"));
	assert_int_equal(runs__count(w->runs).owed, 0);
}

static void nothing_that_matches_waits(void **state)
{
	struct world *w = *state;
	json_t *status;

	runs__set_pods(w->runs, w->pods);
	put_settled(w, object(w, "{}"));
	pass(w, NS_PER_S); /* agents take turns */
	status = json_object_get(expect(w, "PATCH", PATH "/status", "phase")->body, "status");
	assert_string_equal(json__text(status, "phase", ""), "Pending");
	assert_non_null(json_object_get(status, "message"));
	put_pod(w, "web-1", "n1", "10.1.0.5");
	settle(w);
	expect(w, "PATCH", PATH "/status", "selectedAt");
}

static void who_waits_for_pods_that_nobody_may_list_says_so(void **state)
{
	struct world *w = *state;
	json_t *status;

	put(w, object(w, "{}"));
	runs__set_trouble(w->runs, "pods are not known: forbidden");
	settle(w);
	pass(w, NS_PER_S);
	status = json_object_get(expect(w, "PATCH", PATH "/status", "phase")->body, "status");
	assert_string_equal(json__text(status, "message", ""), "pods are not known: forbidden");
}

static void a_refusal_is_told_with_its_path(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"), *status;
	struct asked *a;

	json_object_set_new(json_object_get(obj, "spec"), "action", json_string("explode"));
	put_settled(w, json_incref(obj));
	pass(w, NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "phase");
	status = json_object_get(a->body, "status");
	assert_string_equal(json__text(status, "phase", ""), "Refused");
	assert_non_null(strstr(json__text(status, "message", ""), "spec.action"));
	json_object_set(obj, "status", status);
	json_object_set_new(json_object_get(obj, "metadata"), "resourceVersion", json_string("99"));
	answer(w, a, 200, obj);
	assert_non_null(strstr(w->events, "Refused: "));
	/* Told once. */
	w->events[0] = '\0';
	settle(w);
	pass(w, 20 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, NULL));
	assert_string_equal(w->events, "");
}

/* The status that the API would have after @patch. */
static json_t *apply(struct world *w, json_t *patch)
{
	json_t *obj = started(w, "");

	json_object_update(json_object_get(obj, "status"), json_object_get(patch, "status"));
	return obj;
}

static void a_node_tells_once_a_second_until_it_is_through(void **state)
{
	struct world *w = *state;
	struct asked *a;

	begin_run(w, started(w, ""));
	a = expect(w, "PATCH", PATH "/status", "nodes");
	answer(w, a, 0, NULL);
	settle(w);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	pass(w, 2 * NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "nodes");
	answer(w, a, 500, NULL);
	pass(w, 10 * NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "nodes");
	assert_int_equal(runs__count(w->runs).owed, 1);
	answer(w, a, 200, apply(w, a->body));
	settle(w);
	assert_int_equal(runs__count(w->runs).owed, 0);
}

/* What the child says of the packets of its pod. */
static void say_dropped(struct world *w, int n)
{
	struct error err = {0};
	json_t *live = json_pack("{s:s,s:[{s:s,s:b}],s:[{s:b,s:[s],s:[{s:s,s:s,s:i}]}]}", "phase",
				 "running", "places", "place", "selected/web-1", "attached", 1,
				 "faults", "active", 1, "endpoints", "selected", "edges", "from",
				 "selected/web-1", "to", "other", "dropped", n);

	assert_int_equal(run_dir__write_json(w->directory, "segment-1.json", live, &err), 0);
	json_decref(live);
}

/* Answer the patch of the status of n1. */
static void take_patch(struct world *w, json_t *obj)
{
	struct asked *a = expect(w, "PATCH", PATH "/status", "nodes");
	json_t *meta = json_object_get(obj, "metadata");

	json_object_set_new(meta, "resourceVersion", json_sprintf("%u", ++w->version));
	json_object_update_recursive(json_object_get(obj, "status"),
				     json_object_get(a->body, "status"));
	answer(w, a, 200, json_deep_copy(obj));
	settle(w);
}

static void counters_are_sent_less_often_with_more_nodes_and_time(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ",'nodes':{'n2':{},'n3':{},'n4':{},'n5':{},'n6':{},'n7':{}}");

	begin_child(w, script, json_deep_copy(obj));
	say_dropped(w, 1);
	for (int i = 0; i < 10; i++) {
		pass(w, 1 * NS_PER_S);
		if (find(w, "PATCH", PATH, "nodes"))
			take_patch(w, obj);
	}
	say_dropped(w, 2);
	pass(w, 1 * NS_PER_S);
	take_patch(w, obj);
	say_dropped(w, 3);
	pass(w, 3 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	pass(w, 1 * NS_PER_S);
	take_patch(w, obj);
	say_dropped(w, 4);
	pass(w, 6 * NS_PER_S);
	take_patch(w, obj);
	say_dropped(w, 5);
	pass(w, 4 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	pass(w, 2 * NS_PER_S);
	take_patch(w, obj);
	json_decref(obj);
}

/* Once it has a start the spec stands; an agent that does not know that spec has no part in it. */
static void a_spec_that_changes_after_the_start_is_not_read(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *changed = json_deep_copy(obj);
	json_t *meta = json_object_get(changed, "metadata");

	json_object_set_new(meta, "generation", json_integer(2));
	json_object_set_new(meta, "resourceVersion", json_string("50"));
	json_object_set_new(json_object_get(changed, "spec"), "action", json_string("explode"));
	begin_run(w, obj);
	put_settled(w, json_incref(changed));
	assert_int_equal(runs__count(w->runs).children, 1);
	assert_non_null(strstr(w->events, "SpecNotRead: "));
	/* The next agent has it from the directory. */
	restart(w);
	put_settled(w, json_incref(changed));
	json_decref(wait_child(2, w));
	/* And one without the directory leaves it alone. */
	restart(w);
	run_dir__remove(w->runs_dir);
	restart(w);
	put_settled(w, changed);
	assert_int_equal(runs__count(w->runs).children, 0);
	assert_int_equal(runs__count(w->runs).refused, 0);
}

static void pods_are_asked_for_only_where_they_are_wanted(void **state)
{
	struct world *w = *state;
	struct runs_want want = runs__want(w->runs);

	assert_false(want.pods);
	put_settled(w, object(w, "{}"));
	want = runs__want(w->runs);
	assert_true(want.pods);
	assert_false(want.nodes);
	assert_string_equal(want.ns, "shop");
}

/* The path of a request with it would be refused, and the agent would end. */
static void no_namespace_has_blanks_in_its_name(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"),
	       *selector = json_object_get(json_object_get(obj, "spec"), "selector");

	json_object_set_new(selector, "namespaces", json_pack("[s]", "a b"));
	put_settled(w, obj);
	assert_true(runs__want(w->runs).pods);
	assert_string_equal(runs__want(w->runs).ns, "");
}

/* Objects that no API server would give: nothing is done, nothing breaks. */
static void objects_that_make_no_sense_are_passed_over(void **state)
{
	static const char *const texts[] = {
		"{}",
		"{\"metadata\":7}",
		"{\"metadata\":{\"uid\":\"../x\",\"name\":\"a\",\"namespace\":\"b\"}}",
		"{\"metadata\":{\"uid\":\"u\",\"name\":\"a\",\"namespace\":\"b\"}}",
		"{\"metadata\":{\"uid\":\"v\",\"name\":\"a\",\"namespace\":\"b\",\"annotations\":[]"
		"},\"spec\":7,"
		"\"status\":{\"startAt\":\"soon\",\"nodes\":[7],\"picked\":7}}",
		"{\"metadata\":{\"uid\":\"w\",\"name\":\"a\",\"namespace\":\"b\"},\"status\":"
		"{\"startAt\":\"2027-01-15T08:00:00Z\",\"nodes\":{\"n1\":{\"phase\":\"Done\","
		"\"record\":[]}}}}"};
	struct world *w = *state;

	runs__set_pods(w->runs, w->pods);
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		put_settled(w, json_loads(texts[i], 0, NULL));
	pass(w, 20 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 0);
}

/* Put @n objects like @obj, which this takes over: cut-0, cut-1 and so on. */
static void put_copies(struct world *w, int n, json_t *obj)
{
	json_t *meta = json_object_get(obj, "metadata");

	for (int i = 0; i < n; i++) {
		json_object_set_new(meta, "uid", json_sprintf("%d", i));
		json_object_set_new(meta, "name", json_sprintf("cut-%d", i));
		put(w, json_deep_copy(obj));
	}
	json_decref(obj);
}

/*
 * Between two steps the agent answers the kubelet. Pods that change all the time keep no run from
 * its turn.
 */
static void a_step_takes_a_limited_time_and_each_run_has_its_turn(void **state)
{
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_copies(w, 4, object(w, "{}"));
	w->tick_ns = 250 * NS_PER_MS;
	for (int step = 1; step <= 4; step++) {
		int begun = 0;

		runs__set_pods(w->runs, w->pods);
		runs__step(w->runs);
		for (int i = 0; i < 4; i++) {
			char path[40];

			snprintf(path, sizeof(path), "/cut-%d/status", i);
			begun += find(w, "PATCH", path, "selectedAt") != NULL;
		}
		assert_int_equal(begun, step);
	}
	w->tick_ns = 0;
}

/* Also while the API server has not answered yet for any of them. */
static void no_more_runs_begin_than_a_namespace_may_have(void **state)
{
	struct world *w = *state;
	int begun = 0;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_copies(w, 12, object(w, "{}"));
	settle(w);
	pass(w, NS_PER_S);
	for (size_t i = 0; i < w->n_asked; i++)
		begun += json_object_get(json_object_get(w->asked[i].body, "status"),
					 "selectedAt") != NULL;
	assert_int_equal(begun, 8);
}

/* Children that are not ready before there is a file `go`. */
static void only_a_few_children_prepare_at_a_time(void **state)
{
	struct world *w = *state;
	char go[80];

	write_script(w, "#!/bin/sh\n"
			"until [ -e \"${0%/*}/go\" ]; do sleep 0.02; done\n"
			"echo '{\"phase\":\"armed\"}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"
			"exec sleep 100\n");
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_copies(w, 6, started(w, ""));
	settle(w);
	assert_int_equal(runs__count(w->runs).children, 2);
	snprintf(go, sizeof(go), "%s/go", w->dir);
	assert_int_equal(close(creat(go, 0600)), 0);
	/* Less than the second after which a run that waits looks again by itself. */
	for (int i = 0; i < 900 && runs__count(w->runs).children < 6; i++) {
		usleep(10000);
		pass(w, NS_PER_MS);
	}
	assert_int_equal(runs__count(w->runs).children, 6);
}

/* Passes @ns, and takes the step that is told then. */
static void step_is(struct world *w, int64_t ns, const char *expected)
{
	struct asked *a;

	pass(w, ns);
	pass(w, 2 * NS_PER_S);
	a = expect(w, "PATCH", "/workflows/cut/status", "step");
	assert_string_equal(json__text(json_object_get(a->body, "status"), "step", ""), expected);
	answer(w, a, 200, NULL);
}

static void a_workflow_tells_its_steps_in_progress(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""),
	       *spec = json_loads(
		       "{\"entry\": \"all\", \"templates\": ["
		       "{\"name\": \"all\", \"templateType\": \"Serial\", \"children\": [\"wait\", "
		       "\"both\"]},"
		       "{\"name\": \"wait\", \"templateType\": \"Suspend\", \"deadline\": \"20s\"},"
		       "{\"name\": \"both\", \"templateType\": \"Parallel\", \"children\": "
		       "[\"slow\", \"ask\"]},"
		       "{\"name\": \"ask\", \"templateType\": \"StatusCheck\", \"deadline\": "
		       "\"40s\", "
		       "\"statusCheck\": {\"http\": {\"url\": \"http://web/\", \"criteria\": "
		       "{\"statusCode\": \"200\"}}}},"
		       "{\"name\": \"slow\", \"templateType\": \"NetworkChaos\", \"deadline\": "
		       "\"20s\", "
		       "\"networkChaos\": {\"action\": \"delay\", \"mode\": \"all\", \"delay\": "
		       "{\"latency\": \"1s\"}, "
		       "\"selector\": {\"labelSelectors\": {\"app\": \"web\"}}}}]}",
		       0, NULL);

	assert_non_null(spec);
	json_object_set_new(obj, "spec", spec);
	put_pod(w, "web-1", "n1", "10.1.0.5");
	runs__put(w->runs, RUN_WORKFLOW, obj);
	json_decref(obj);
	step_is(w, 2 * NS_PER_S, "before slow");
	step_is(w, 20 * NS_PER_S, "slow, ask");
	step_is(w, 20 * NS_PER_S, "ask");
}

UNIT_TESTS(TEST(pods_are_selected_once_and_the_start_comes_when_all_are_ready),
	   TEST(the_start_waits_for_each_node_but_not_for_ever),
	   TEST(who_was_not_the_first_to_tell_owes_nothing), TEST(nothing_that_matches_waits),
	   TEST(who_waits_for_pods_that_nobody_may_list_says_so),
	   TEST(a_refusal_is_told_with_its_path),
	   TEST(a_node_tells_once_a_second_until_it_is_through),
	   TEST(counters_are_sent_less_often_with_more_nodes_and_time),
	   TEST(a_spec_that_changes_after_the_start_is_not_read),
	   TEST(pods_are_asked_for_only_where_they_are_wanted),
	   TEST(no_namespace_has_blanks_in_its_name),
	   TEST(objects_that_make_no_sense_are_passed_over),
	   TEST(a_step_takes_a_limited_time_and_each_run_has_its_turn),
	   TEST(no_more_runs_begin_than_a_namespace_may_have),
	   TEST(only_a_few_children_prepare_at_a_time),
	   TEST(a_workflow_tells_its_steps_in_progress))

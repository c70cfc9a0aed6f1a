// SPDX-License-Identifier: GPL-2.0-only
/* test_run_end.c: after a node's part is over: its record, the report, and its final status. */
#include "world.h"

static void a_stop_is_final_and_the_record_is_uploaded_before_done(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *body;
	struct sent_request *a;

	start_run(w, json_incref(obj));
	annotate(obj, "netchaos.dev/stop");
	json_object_set_new(json_object_get(obj, "metadata"), "resourceVersion", json_string("50"));
	put_settled(w, obj);
	wait_no_child(w);
	settle(w);
	a = expect(w, "POST", "/apis/netchaos.dev/v1alpha1/namespaces/shop/results", NULL);
	assert_string_equal(
		json__text(json_array_get(json_object_get(json_object_get(a->body, "metadata"),
							  "ownerReferences"),
					  0),
			   "uid", ""),
		UID);
	/* From before a restart: it is replaced. */
	respond(w, a, 409, NULL);
	settle(w);
	a = expect(w, "PATCH", "/apis/netchaos.dev/v1alpha1/namespaces/shop/results/chaos-", NULL);
	respond(w, a, 200, json_object());
	for (size_t i = 0; i < w->n_requests; i++)
		if (json_object_get(json_object_get(w->requests[i].body, "status"), "nodes"))
			respond(w, &w->requests[i], 0, NULL);
	settle(w);
	advance_time(w, 2 * NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "nodes");
	body = json_object_get(json_object_get(json_object_get(a->body, "status"), "nodes"), "n1");
	assert_string_equal(json__text(body, "phase", ""), "Done");
	assert_int_equal(json__integer(json_object_get(body, "record"), "chunks", 0), 1);
}

/*
 * The agent that reported the injection was killed, and its successor was stopped before it
 * injected the faults.
 */
static void stop_injected(struct world *w)
{
	json_t *obj = started(w, ",'nodes':{'n1':{'pods':{'shop/web-1':{'phase':'Injected'}}}}");

	start_run_with(w, script, json_incref(obj));
	annotate(obj, "netchaos.dev/stop");
	json_object_set_new(json_object_get(obj, "metadata"), "resourceVersion", json_string("50"));
	for (size_t i = w->n_requests; i-- > 0;)
		respond(w, &w->requests[i], 200, json_object());
	put_settled(w, obj);
	wait_no_child(w);
	advance_time(w, 2 * NS_PER_S);
	settle(w);
}

static void a_pod_gets_one_recovered_event(void **state)
{
	struct world *w = *state;
	const char *event;

	stop_injected(w);
	event = strstr(w->events, "ChaosRecovered: NetworkChaos shop/cut has ended on this pod");
	assert_non_null(event);
	assert_null(strstr(event + 1, "ChaosRecovered"));
	assert_null(strstr(w->events, "ChaosInjected"));
}

static void there_are_no_events_about_each_of_many_pods(void **state)
{
	struct world *w = *state;
	char name[20], ip[20];

	for (int i = 2; i <= 51; i++) {
		snprintf(name, sizeof(name), "web-%d", i);
		snprintf(ip, sizeof(ip), "10.1.1.%d", i);
		put_pod(w, name, "n2", ip);
	}
	stop_injected(w);
	assert_null(strstr(w->events, "ChaosRecovered"));
}

static void a_run_that_ended_meanwhile_is_only_reported(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");

	start_run(w, json_incref(obj));
	restart(w);
	advance_time(w, 60 * NS_PER_S);
	put_settled(w, obj);
	assert_int_equal(runs__count(w->runs).children, 0);
	expect(w, "POST", "/results", NULL);
}

static void a_run_that_ended_before_it_was_seen_is_ignored(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");

	put_pod(w, "web-1", "n1", "10.1.0.5");
	advance_time(w, 60 * NS_PER_S);
	put_settled(w, obj);
	assert_int_equal(runs__count(w->runs).children, 0);
	assert_null(find(w, "POST", "/results", NULL));
	assert_null(find(w, "PATCH", PATH, "nodes"));
}

static const char *local_phase(const struct world *w)
{
	const struct agent_run *r = w->runs->first;

	return participates(r) ? node_phases[node_phase_of(r)] : "";
}

/* More events than are packed at once. */
static const char fails_with_large_record[] =
	"#!/bin/sh\n"
	"mkdir -p \"$3\" && yes '{\"type\":\"run\"}' | head -c 6000000 > \"$3/events.jsonl\"\n"
	"echo '{}' > \"$9.new\" && mv \"$9.new\" \"$9\"\n"
	"exit 3\n";

/* The collector does not wait for a node that has reported Failed. */
static void a_failure_is_reported_after_the_upload(void **state)
{
	struct world *w = *state;
	struct pollfd fds[RUNS_FDS_MAX];

	start_run_with(w, fails_with_large_record, started(w, ""));
	wait_no_child(w);
	assert_int_equal(runs__count(w->runs).failed, 1);
	assert_string_equal(local_phase(w), "Running");
	for (int i = 0; i < 100 && !find(w, "POST", "/results", NULL); i++) {
		assert_string_equal(local_phase(w), "Running");
		poll(fds, runs__fds(w->runs, fds), 1000);
		runs__step(w->runs);
	}
	respond(w, expect(w, "POST", "/results", NULL), 201, json_object());
	settle(w);
	assert_string_equal(local_phase(w), "Failed");
}

/* At shutdown the agent waits only for children; the next agent packs the record again. */
static void shutdown_does_not_wait_for_packing(void **state)
{
	struct world *w = *state;
	struct pollfd fds[RUNS_FDS_MAX];

	start_run_with(w, fails_with_large_record, started(w, ""));
	wait_no_child(w);
	assert_int_equal(runs__fds(w->runs, fds), 1);
	assert_true(runs__shut_down(w->runs, false, false));
	assert_int_equal(runs__fds(w->runs, fds), 0);
}

/* This is how a failed exec looks. */
static void an_unknown_exit_status_is_a_crash(void **state)
{
	struct world *w = *state;

	write_script(w, "#!/bin/sh\nexit 127\n");
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, started(w, ""));
	wait_no_child(w);
	assert_int_equal(runs__count(w->runs).failed, 1);
	assert_string_equal(local_phase(w), "Failed");
}

/* A quota returns 403 and a policy 400. Retrying forever would not help. */
static void a_record_that_the_server_refuses_stays_on_the_node(void **state)
{
	static const int refusals[] = {403, 400};
	struct world *w = *state;
	json_t *obj = started(w, "");

	start_run(w, json_incref(obj));
	for (size_t i = 0; i < 2; i++) {
		int n = 0;

		restart(w);
		advance_time(w, 60 * NS_PER_S);
		put_settled(w, json_incref(obj));
		for (int k = 0; k < 20 && !strcmp(local_phase(w), "Running"); k++) {
			struct sent_request *a = find(w, "POST", "/results", NULL);

			if (a) {
				respond(w, a, refusals[i], NULL);
				n++;
			}
			advance_time(w, 40 * NS_PER_S);
		}
		assert_in_range(n, 3, 8);
		assert_string_equal(local_phase(w), "Done");
	}
	json_decref(obj);
}

/* n1 has finished its part. n2 has a selected pod, but no agent. */
static void a_report_is_built_despite_a_node_without_an_agent(void **state)
{
	static const char over[] = "{'phase':'Finished','nodes':{'n1':{'phase':'Done','segments':1,"
				   "'record':{'chunks':1,'bytes':9}}}}";
	struct world *w = *state;
	json_t *obj = started(w, "");

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_pod(w, "web-2", "n2", "10.1.1.5");
	put_settled(w, json_incref(obj));
	json_decref(wait_child(1, w));
	annotate(obj, "netchaos.dev/pause"); /* no matter how it ends */
	put_settled(w, with_status(w, obj, "{}"));
	wait_no_child(w);
	advance_time(w, 35 * NS_PER_S);
	settle(w);
	respond(w, expect(w, "POST", "/results", NULL), 201, json_object());
	respond(w, expect(w, "PATCH", PATH "/status", "nodes"), 200, NULL);
	put(w, with_status(w, obj, over));
	json_decref(obj);
	settle(w);
	assert_null(find(w, "PATCH", PATH, "collector"));
	advance_time(w, 35 * NS_PER_S);
	advance_time(w, 5 * NS_PER_S);
	expect(w, "PATCH", PATH "/status", "collector");
}

/* By this node's clock the end is long past, but n2 is still active and must be waited for. */
static void a_fast_clock_does_not_time_out_other_nodes(void **state)
{
	static const char n1_done[] =
		"{'phase':'Running','nodes':{'n1':{'phase':'Done','segments':1,"
		"'record':{'chunks':1,'bytes':9}},'n2':{'phase':'Running'}}}";
	struct world *w = *state;
	json_t *obj = started(w, "");
	struct sent_request *a;

	w->ahead_ns = 100 * NS_PER_S;
	start_run(w, json_incref(obj));
	restart(w);
	advance_time(w, 100 * NS_PER_S);
	put(w, with_status(w, obj, n1_done));
	json_decref(obj);
	for (int i = 0; i < 3; i++) {
		settle(w);
		advance_time(w, 5 * NS_PER_S);
		assert_null(find(w, "PATCH", PATH, "collector"));
		a = find(w, "PATCH", PATH, "phase");
		assert_false(a && status__is_final(json__text(json_object_get(a->body, "status"),
							      "phase", "")));
	}
	advance_time(w, 90 * NS_PER_S);
	advance_time(w, 5 * NS_PER_S);
	expect(w, "PATCH", PATH "/status", "collector");
}

/* It must not report the run as over before any node has joined it either. */
static void a_fast_clock_does_not_finish_a_run_before_its_start(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, "");
	struct sent_request *a;

	w->ahead_ns = 100 * NS_PER_S;
	w->real += 100 * NS_PER_S;
	runs__set_pods(w->runs, w->pods);
	put(w, obj);
	for (int i = 0; i < 20; i++)
		advance_time(w, NS_PER_S);
	a = find(w, "PATCH", PATH, "phase");
	assert_false(a &&
		     status__is_final(json__text(json_object_get(a->body, "status"), "phase", "")));
}

static void an_agent_that_starts_after_the_run_builds_the_report(void **state)
{
	static const char over[] = "{'phase':'Finished','nodes':{'n1':{'phase':'Done','segments':1,"
				   "'record':{'chunks':1,'bytes':9}},'n2':{'phase':'Running'}}}";
	struct world *w = *state;
	json_t *obj = started(w, "");

	start_run(w, json_incref(obj));
	restart(w);
	advance_time(w, 200 * NS_PER_S);
	put(w, with_status(w, obj, over));
	json_decref(obj);
	settle(w);
	advance_time(w, 5 * NS_PER_S);
	expect(w, "PATCH", PATH "/status", "collector");
}

UNIT_TESTS(TEST(a_stop_is_final_and_the_record_is_uploaded_before_done),
	   TEST(a_pod_gets_one_recovered_event), TEST(there_are_no_events_about_each_of_many_pods),
	   TEST(a_run_that_ended_meanwhile_is_only_reported),
	   TEST(a_run_that_ended_before_it_was_seen_is_ignored),
	   TEST(a_failure_is_reported_after_the_upload), TEST(shutdown_does_not_wait_for_packing),
	   TEST(an_unknown_exit_status_is_a_crash),
	   TEST(a_record_that_the_server_refuses_stays_on_the_node),
	   TEST(a_report_is_built_despite_a_node_without_an_agent),
	   TEST(a_fast_clock_does_not_time_out_other_nodes),
	   TEST(a_fast_clock_does_not_finish_a_run_before_its_start),
	   TEST(an_agent_that_starts_after_the_run_builds_the_report))

// SPDX-License-Identifier: GPL-2.0-only
/* test_status.c: the pure functions that compute an object's status and decide who writes it. */
#include "unit/k8s/quoted.h"

#include "k8s/client/json.h"
#include "k8s/resource/timestamp.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "lib/clock.h"

#include <errno.h>
#include <string.h>

#define T0 (1800000000LL * NS_PER_S)

static void assert_json(json_t *j, const char *expected)
{
	json_t *x = json("%s", expected);

	if (!json_equal(j, x)) {
		json_dumpf(j, stderr, JSON_INDENT(1));
		fail_msg("expected %s", expected);
	}
	json_decref(x);
	json_decref(j);
}

static void timestamps_round_trip(void **state)
{
	int64_t ns;
	char buf[40];

	assert_string_equal(timestamp__format(1700000000123456789LL, buf, sizeof(buf)),
			    "2023-11-14T22:13:20.123456Z");
	assert_int_equal(timestamp__parse(buf, &ns), 0);
	assert_int_equal(ns, 1700000000123456000LL);
	assert_int_equal(timestamp__parse("2023-11-14T23:13:20+01:00", &ns), 0);
	assert_int_equal(ns, 1700000000LL * NS_PER_S);
	assert_int_equal(timestamp__parse("2023-11-14T22:13:20.5Z", &ns), 0);
	assert_int_equal(ns, 1700000000500000000LL);
}

static void invalid_timestamps_are_refused(void **state)
{
	static const char *const bad[] = {"",
					  "now",
					  "2023-11-14",
					  "2023-11-14T22:13:20",
					  "2023-13-14T22:13:20Z",
					  "2023-11-14T25:13:20Z",
					  "2023-11-14T22:13:20Zx",
					  "2023-11-14T22:13:20+1:00",
					  "99999-11-14T22:13:20Z"};
	int64_t ns;

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(timestamp__parse(bad[i], &ns), -EINVAL);
}

static void a_diff_is_a_merge_patch(void **state)
{
	json_t *have = json("{'a':1,'b':{'x':1,'y':2},'gone':[1]}"),
	       *want = json("{'a':1,'b':{'x':1,'y':3},'c':{'n':[]}}");

	assert_json(status__diff(have, want), "{'b':{'y':3},'c':{'n':[]},'gone':null}");
	assert_json(status__diff(want, want), "{}");
	assert_json(status__diff(NULL, want), "{'a':1,'b':{'x':1,'y':3},'c':{'n':[]}}");
	json_decref(have);
	json_decref(want);
}

static const char *const live =
	"{'t_s':12,'phase':'fault','mechanism':'tcx','faults':[{'name':'cut','active':true,'"
	"endpoints':['web','db'],'mechanism':'drop','hits':{'dropped':5},'first_hit_at_s':9,'"
	"cleared_at_s':null,'edges':[{'from':'web/"
	"a','to':'db','dropped':3,'first_hit_at_s':10.5},{'from':'db','to':'web/"
	"a','dropped':2,'first_hit_at_s':null},{'from':'web/"
	"b','to':'db','dropped':7}]}],'places':[{'place':'web/a','here':true,'attached':true}]}";
static const char *const members =
	"{'endpoints':[{'endpoint':'web','selector':0,'pods':[{'place':'web/"
	"a','namespace':'shop','name':'a','here':true},{'place':'web/"
	"b','namespace':'shop','name':'b','here':false}]}]}";

static void a_node_reports_the_hits_of_its_pods(void **state)
{
	json_t *l = json("%s", live), *m = json("%s", members);
	struct node_status_input f = {
		.phase = NODE_RUNNING,
		.agent = "chaos-x",
		.segments = 1,
		.start_at_ns = T0,
		.members = m,
		.live = l,
		.clock_known = true,
		.clock_lo_ns = -2 * NS_PER_MS,
		.clock_hi_ns = 4 * NS_PER_MS,
	};

	assert_json(status__node(&f),
		    "{'phase':'Running','segments':1,'agent':'chaos-x','mechanism':'tcx','clock':{'"
		    "offsetMs':1.0,'epsilonMs':3.0},'pods':{'shop/a':{'place':'web/"
		    "a','phase':'Injected','mechanism':'drop','hits':{'dropped':5},'firstHitAt':'"
		    "2027-01-15T08:00:10.500000Z'}}}");
	f.phase = NODE_ARMED;
	json_t *armed = status__node(&f);

	assert_string_equal(
		json__text(json_object_get(json_object_get(armed, "pods"), "shop/a"), "phase", ""),
		"Armed");
	json_decref(armed);
	json_decref(l);
	json_decref(m);
}

static const char *message_of(struct node_status_input *f)
{
	static char message[300];
	json_t *o = status__node(f);
	const char *m = json__text(o, "message", "");

	snprintf(message, sizeof(message), "%s", m ? m : "");
	json_decref(o);
	return message;
}

static void problems_are_in_the_message(void **state)
{
	json_t *l = json("%s", live), *m = json("%s", members);
	struct node_status_input f = {.phase = NODE_RUNNING,
				      .segments = 1,
				      .start_at_ns = T0,
				      .now_ns = T0 + 6 * NS_PER_S,
				      .members = m,
				      .live = l};

	assert_string_equal(message_of(&f), "");
	/* A fault is on, and nothing is attached to the pod. */
	json_object_set_new(json_array_get(json_object_get(l, "places"), 0), "attached",
			    json_false());
	assert_non_null(strstr(message_of(&f), "shop/a"));
	f.now_ns = T0 + NS_PER_S;
	assert_string_equal(message_of(&f), "");
	json_object_set_new(l, "warnings", json("['first','cannot open it']"));
	assert_string_equal(message_of(&f), "cannot open it");
	f.message = "mine";
	assert_string_equal(message_of(&f), "mine");
	f.message = "a truncated UTF-8 sequence: \xc3";
	assert_string_equal(message_of(&f), "a truncated UTF-8 sequence: ?");
	/* Nothing is attached after the end, which is fine if something was before. */
	f.message = NULL;
	json_object_del(l, "warnings");
	f.ended = true;
	f.phase = NODE_DONE;
	assert_string_equal(message_of(&f), "");
	json_object_del(l, "faults");
	f.now_ns = T0 + 30 * NS_PER_S;
	assert_non_null(strstr(message_of(&f), "shop/a"));
	json_decref(l);
	json_decref(m);
}

/* Whatever a child has written, the result is a message or nothing, never a crash. */
static void a_hostile_live_file_is_survived(void **state)
{
	static const char *const texts[] = {
		"[]", "7", "{'faults':7}",
		"{'faults':[7,{'edges':{}},{'edges':[7]}],'places':[[]]}",
		"{'faults':[{'active':'x','first_hit_at_s':1e300,'edges':[{'from':'web/a'}]}]}"};
	json_t *m = json("%s", members);

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		json_t *l = json("%s", texts[i]), *o;
		struct node_status_input f = {
			.phase = NODE_RUNNING, .start_at_ns = T0, .members = m, .live = l};

		o = status__node(&f);
		assert_non_null(json_object_get(json_object_get(o, "pods"), "shop/a"));
		json_decref(o);
		json_decref(l);
	}
	json_decref(m);
}

/* The phase that the object gets, or keeps. */
static const char *phase(const char *status, const struct object_status_input *f)
{
	static char result[32];
	json_t *s = json("%s", status),
	       *obj = json_pack("{s:{s:i},s:o}", "metadata", "generation", 1, "status", s),
	       *patch = status__object(obj, f);

	snprintf(result, sizeof(result), "%s",
		 json__text(patch, "phase", json__text(s, "phase", "")));
	json_decref(patch);
	json_decref(obj);
	return result;
}

#define NODES(a, b) "{'nodes':{'n1':{'phase':'" a "'},'n2':{'phase':'" b "'}}}"

static void phases_follow_the_nodes(void **state)
{
	struct object_status_input f = {.now_ns = T0 - 1};

	assert_string_equal(phase("{}", &f), "Pending");
	f.refused = "no";
	assert_string_equal(phase("{}", &f), "Refused");
	f.refused = NULL;
	f.start_at_ns = T0;
	f.end_ns = T0 + 60 * NS_PER_S;
	assert_string_equal(phase("{}", &f), "Pending");
	f.now_ns = T0 + NS_PER_S;
	assert_string_equal(phase(NODES("Running", "Armed"), &f), "Running");
	assert_string_equal(phase(NODES("Failed", "Running"), &f), "Running");
	assert_string_equal(phase(NODES("Failed", "Failed"), &f), "Failed");
	/* A node has finished early. Its pods may come back, so the run continues. */
	assert_string_equal(phase(NODES("Done", "Done"), &f), "Running");
	f.paused = true;
	assert_string_equal(phase(NODES("Paused", "Paused"), &f), "Paused");
	f.paused = false;
	f.stop = true;
	assert_string_equal(phase(NODES("Done", "Running"), &f), "Running");
	assert_string_equal(phase(NODES("Done", "Done"), &f), "Stopped");
	f.stop = false;
	f.now_ns = f.end_ns;
	assert_string_equal(phase(NODES("Done", "Running"), &f), "Running");
	assert_string_equal(phase(NODES("Done", "Done"), &f), "Finished");
	assert_string_equal(phase(NODES("Done", "Failed"), &f), "Failed");
	assert_string_equal(phase("{'nodes':{}}", &f), "Finished");
	/* A dead agent no longer updates its status. */
	f.now_ns = f.end_ns + STATUS_GIVE_UP_NS;
	assert_string_equal(phase(NODES("Done", "Running"), &f), "Finished");
}

static void final_phases_do_not_change(void **state)
{
	struct object_status_input f = {
		.start_at_ns = T0, .end_ns = T0 + NS_PER_S, .now_ns = T0 + NS_PER_S, .stop = true};

	assert_string_equal(phase("{'phase':'Finished','nodes':{}}", &f), "Finished");
	f.end_ns = 0;
	assert_string_equal(phase("{'phase':'Stopped','nodes':{'n':{'phase':'Running'}}}", &f),
			    "Stopped");
}

static const char *condition(const json_t *patch, const char *type, const char *key)
{
	const json_t *c;
	size_t i;

	json_array_foreach(json_object_get(patch, "conditions"), i, c)
		if (!strcmp(json__text(c, "type", ""), type))
			return json__text(c, key, "");
	return NULL;
}

static void conditions_are_those_that_kubectl_waits_for(void **state)
{
	json_t *obj = json("{'metadata':{'generation':3},'status':{'observedGeneration':3,'nodes':{"
			   "'n1':{'phase':'Running','pods':{'a/b':{'phase':'Injected'}}}}}}"),
	       *d, *again;
	struct object_status_input f = {.chaosmesh = true,
					.start_at_ns = T0,
					.end_ns = T0 + 9 * NS_PER_S,
					.now_ns = T0 + NS_PER_S};

	d = status__object(obj, &f);
	assert_string_equal(condition(d, "Started", "status"), "True");
	assert_string_equal(condition(d, "Finished", "status"), "False");
	assert_string_equal(condition(d, "Passed", "status"), "Unknown");
	assert_string_equal(condition(d, "AllInjected", "status"), "True");
	assert_string_equal(condition(d, "AllRecovered", "status"), "False");
	assert_string_equal(condition(d, "Ready", "status"), "False");
	assert_string_equal(condition(d, "Reconciling", "status"), "True");
	assert_null(condition(d, "Stalled", "status"));
	assert_string_equal(condition(d, "Started", "lastTransitionTime"), "2027-01-15T08:00:01Z");
	/*
	 * Once the patch is applied, there is nothing more to write, and the timestamps do not
	 * change.
	 */
	json_object_update(json_object_get(obj, "status"), d);
	f.now_ns += NS_PER_S;
	again = status__object(obj, &f);
	assert_json(again, "{}");
	json_decref(d);
	json_decref(obj);
}

static void health_follows_the_result(void **state)
{
	static const struct {
		const char *status;
		bool chaosmesh;
		const char *stalled; /* its reason; NULL: the object is ready */
	} cases[] = {
		{"{'phase':'Running'}", true, NULL},
		{"{'phase':'Finished','verdict':'pass'}", false, NULL},
		{"{'phase':'Finished','verdict':'fail'}", true, "Failed"},
		{"{'phase':'Finished','verdict':'fail','nodes':{'n1':{'phase':'Done'}}}", true,
		 "Failed"},
		{"{'phase':'Finished','verdict':'inconclusive'}", false, "Inconclusive"},
		{"{'phase':'Finished','verdict':'inconclusive'}", true, NULL},
		{"{'phase':'Stopped','stopped':{'reason':'Aborted'}}", true, "Aborted"},
		{"{'phase':'Failed'}", true, "Failed"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct object_status_input f = {.chaosmesh = cases[i].chaosmesh,
						      .start_at_ns = T0,
						      .now_ns = T0 + NS_PER_S};
		json_auto_t *obj = json("{'metadata':{},'status':%s}", cases[i].status);
		json_auto_t *d = status__object(obj, &f);

		assert_string_equal(condition(d, "Ready", "status"),
				    cases[i].stalled ? "False" : "True");
		assert_string_equal(condition(d, "Stalled", "reason") ?: "",
				    cases[i].stalled ?: "");
		assert_null(condition(d, "Reconciling", "status"));
		if (cases[i].stalled)
			assert_non_null(json__text(d, "message", NULL));
	}
}

static void a_workflow_that_the_user_aborts_is_stalled(void **state)
{
	const struct object_status_input f = {
		.chaosmesh = true, .stop = true, .start_at_ns = T0, .now_ns = T0 + NS_PER_S};
	json_auto_t *obj = json(
		"{'metadata':{'annotations':{'workflow.chaos-mesh.org/abort':'true'}},'status':{'phase':'%s'}}",
		"Running");
	json_auto_t *d = status__object(obj, &f);

	assert_string_equal(condition(d, "Stalled", "reason") ?: "", "Aborted");
}

/* Apply the patch for @f to @obj, and return its status. */
static json_t *update(json_t *obj, const struct object_status_input *f)
{
	json_auto_t *d = status__object(obj, f);

	json_object_update(json_object_get(obj, "status"), d);
	return json_object_get(obj, "status");
}

static void a_stop_outlives_its_annotation(void **state)
{
	static const char *const keys[] = {"netchaos.dev/stop", "workflow.chaos-mesh.org/abort"};

	for (size_t i = 0; i < 4; i++) {
		struct object_status_input f = {.chaosmesh = true,
						.stop = true,
						.start_at_ns = i / 2 ? T0 : 0,
						.now_ns = T0};
		json_auto_t *obj =
			json("{'metadata':{'annotations':{'%s':'true'}},'status':{}}", keys[i % 2]);

		assert_string_equal(json__text(update(obj, &f), "phase", ""), "Stopped");
		if (!f.start_at_ns)
			assert_string_equal(json__text(update(obj, &f), "reason", ""),
					    i % 2 ? "Aborted" : "NotInjected");
		json_object_set_new(obj, "metadata", json_object());
		assert_true(coordinate__stop_requested(obj));
		f.stop = false;
		f.paused = true;
		f.refused = "an annotation is invalid";
		assert_json(status__object(obj, &f), "{}");
		f.stop = f.aborted = true;
		assert_json(status__object(obj, &f), "{}");
	}
}

static void an_abort_of_an_earlier_object_is_ignored(void **state)
{
	json_auto_t *obj = json("{'metadata':{'uid':'new'},'status':{'stopped':{'uid':'old'}}}");

	assert_false(coordinate__stop_requested(obj));
}

static const char *message_with(const char *status, const struct object_status_input *f,
				const char *all_injected)
{
	json_t *s = json("%s", status), *obj = json_pack("{s:{},s:o}", "metadata", "status", s),
	       *d = status__object(obj, f);
	static char message[300];

	snprintf(message, sizeof(message), "%s: %s", json__text(d, "reason", "") ?: "",
		 json__text(d, "message", "") ?: "");
	assert_string_equal(condition(d, "AllInjected", "status"), all_injected);
	json_decref(d);
	json_decref(obj);
	return message;
}

#define RUNS "{'phase':'Running','pods':{'a/b':{'phase':'Injected'}}"

/* The nodes with selected pods count, not those that have responded. */
static void a_node_that_does_not_confirm_is_named(void **state)
{
	json_t *nodes = json("{'n1':true,'n2':true}");
	struct object_status_input f = {.chaosmesh = true,
					.selected = true,
					.nodes = nodes,
					.nodes_since_ns = T0 - NS_PER_S,
					.start_at_ns = T0,
					.end_ns = T0 + 600 * NS_PER_S,
					.now_ns = T0 + NS_PER_S};

	assert_string_equal(message_with("{'nodes':{'n1':" RUNS "},'n2':" RUNS "}}}", &f, "True"),
			    ": ");
	assert_string_equal(message_with("{'nodes':{'n1':" RUNS "}}}", &f, "False"), ": ");
	f.now_ns = T0 + 60 * NS_PER_S;
	assert_string_equal(
		message_with("{'nodes':{'n1':" RUNS "}}}", &f, "False"),
		"NodeSilent: node n2 does not confirm its faults: its agent is not responding");
	assert_string_equal(
		message_with("{'nodes':{'n1':" RUNS
			     "},'n2':{'phase':'Missing','reason':'NoAgent','message':'no agent'}}}",
			     &f, "False"),
		"NoAgent: node n2: no agent");
	/* It has responded once, and then no more. */
	assert_string_equal(
		message_with("{'nodes':{'n1':" RUNS "},'n2':" RUNS
			     ",'seenAt':'2027-01-15T08:00:05.000000Z'}}}",
			     &f, "False"),
		"NodeSilent: node n2 does not confirm its faults: its agent is not responding");
	json_decref(nodes);
}

static void a_kill_is_injected_once_all_nodes_confirm_it(void **state)
{
	static const char *const cases[][2] = {
		{"'n1':{'phase':'Done','killed':true},'n2':{'phase':'Done'}", "True"},
		{"'n1':{'phase':'Done','killed':true},'n2':{'phase':'Done','killed':false}",
		 "False"},
		{"'n1':{'phase':'Done','killed':true},'n2':{'phase':'Missing'}", "False"},
		{"'n1':{'phase':'Done'}", "False"},
	};
	const struct object_status_input f = {.chaosmesh = true, .start_at_ns = T0, .now_ns = T0};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		json_auto_t *obj = json(
			"{'spec':{'action':'pod-kill'},'status':{'phase':'Finished','nodes':{%s}}}",
			cases[i][0]);

		assert_string_equal(condition(update(obj, &f), "AllInjected", "status"),
				    cases[i][1]);
	}
}

static void a_pod_whose_processes_were_not_hit_is_not_injected(void **state)
{
	static const char *const cases[][2] = {
		{"2", "Injected"},
		{"2},{'active':true,'endpoints':['web'],'processes':0", "Injected"},
		{"0", "NotInjected"},
		{"2,'failed':true", "NotInjected"}};
	json_auto_t *m = json("%s", members);

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		json_auto_t *l = json(
			"{'faults':[{'active':true,'endpoints':['web'],'processes':%s}],'places':[{'place':'web/a','attached':true}]}",
			cases[i][0]);
		json_auto_t *o = status__node(&(struct node_status_input){
			.phase = NODE_RUNNING, .members = m, .live = l});

		assert_string_equal(
			json__text(json_object_get(json_object_get(o, "pods"), "shop/a"), "phase",
				   ""),
			cases[i][1]);
		assert_int_equal(status__has_hit_processes(l), i < 2);
	}
}

static void a_pod_shows_the_faults_of_all_its_endpoints(void **state)
{
	json_auto_t *m = json(
		"{'endpoints':[{'pods':[{'namespace':'shop','name':'a','place':'x/a','here':true}]},"
		"{'pods':[{'namespace':'shop','name':'a','place':'y/a','here':true}]}]}");

	for (const char *step = "xy"; *step; step++) {
		json_auto_t *l = json(
			"{'faults':[{'active':true,'endpoints':['%c'],'edges':[{'to':'x/a','reset':3}]}],"
			"'places':[{'place':'x/a','attached':true},{'place':'y/a','attached':true}]}",
			*step);
		json_auto_t *o = status__node(&(struct node_status_input){
			.phase = NODE_RUNNING, .members = m, .live = l});
		const json_t *pod = json_object_get(json_object_get(o, "pods"), "shop/a");

		assert_string_equal(json__text(pod, "phase", ""), "Injected");
		assert_int_equal(json__integer(json_object_get(pod, "hits"), "reset", 0), 3);
	}
}

static void accomplished_waits_for_the_verdict(void **state)
{
	static const char *const cases[][2] = {
		{"", "False"},
		{",'verdict':'fail'", "False"},
		{",'verdict':'pass','stopped':{}", "False"},
		{",'verdict':'unknown','summary':{'not_applied':'x'}", "False"},
		{",'verdict':'unknown','summary':{'missing':[{'why':'x'}]}", "False"},
		{",'verdict':'unknown','summary':{}", "True"},
		{",'verdict':'pass'", "True"}};
	const struct object_status_input f = {.chaosmesh = true, .start_at_ns = T0, .now_ns = T0};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		json_auto_t *obj =
			json("{'kind':'Workflow','status':{'phase':'Finished'%s}}", cases[i][0]);

		assert_string_equal(condition(update(obj, &f), "Accomplished", "status"),
				    cases[i][1]);
	}
}

static void a_workflow_has_the_times_of_chaos_mesh(void **state)
{
	struct object_status_input f = {.chaosmesh = true, .start_at_ns = T0, .now_ns = T0 - 1};
	json_auto_t *obj = json("{'kind':'Workflow','status':{}}");
	char at[40];

	assert_null(json_object_get(update(obj, &f), "startTime"));
	f.now_ns = T0 + 5 * NS_PER_S;
	assert_string_equal(json_string_value(json_object_get(update(obj, &f), "startTime")),
			    timestamp__format_seconds(T0, at, sizeof(at)));
	assert_null(kube__status(obj, "endTime"));
	json_object_update_new(json_object_get(obj, "status"),
			       json("{'phase':'Finished','verdict':'pass'}"));
	timestamp__format_seconds(f.now_ns, at, sizeof(at));
	for (int i = 0; i < 2; i++, f.now_ns += NS_PER_S)
		assert_string_equal(json_string_value(json_object_get(update(obj, &f), "endTime")),
				    at);
}

static void an_adopted_workflow_loses_its_old_times(void **state)
{
	const struct object_status_input f = {.chaosmesh = true, .start_at_ns = T0, .now_ns = T0};
	json_auto_t *obj = json(
		"{'kind':'Workflow','status':{'startTime':'1999-01-01T00:00:00Z','endTime':'1999-01-01T00:01:00Z'}}");
	char at[40];

	assert_string_equal(json_string_value(json_object_get(update(obj, &f), "startTime")),
			    timestamp__format_seconds(T0, at, sizeof(at)));
	assert_true(json_is_null(kube__status(obj, "endTime")));
}

static void a_run_that_no_node_has_started_is_stalled(void **state)
{
	static const char *const nodes[] = {"",
					    "'n2':{'phase':'Done','segments':0,'killed':false}"};

	for (size_t i = 0; i < 4; i++) {
		const struct object_status_input f = {
			.chaosmesh = i / 2, .start_at_ns = T0, .now_ns = T0};
		json_auto_t *obj =
			json("{'status':{'phase':'Finished','nodes':{%s}}}", nodes[i % 2]);

		assert_string_equal(condition(update(obj, &f), "Ready", "status"), "False");
		assert_string_equal(condition(update(obj, &f), "Stalled", "reason"), "NotInjected");
		assert_string_equal(json_string_value(kube__status(obj, "reason")), "NotInjected");
	}
}

static void a_pod_that_awaits_its_deletion_is_not_missing(void **state)
{
	json_auto_t *m = json(
		"{'endpoints':[{'pods':[{'namespace':'shop','name':'a','uid':'u','place':'web/a','here':true}]}]}");
	json_auto_t *l = json("{'faults':[{'endpoints':['web']}],'doomed':[{'uid':'u'}]}");
	json_auto_t *o = status__node(&(struct node_status_input){.phase = NODE_RUNNING,
								  .members = m,
								  .live = l,
								  .ended = true,
								  .undeleted = true,
								  .start_at_ns = T0,
								  .now_ns = T0 + 60 * NS_PER_S});

	assert_null(json_object_get(o, "message"));
}

static void only_the_first_agent_writes_the_start(void **state)
{
	json_t *obj = json("{'metadata':{'resourceVersion':'7','generation':2}}"),
	       *picked = json("{'web/0':['shop/a']}");
	json_auto_t *none = json_object();

	assert_json(coordinate__select(obj, T0, picked, none),
		    "{'metadata':{'resourceVersion':'7'},'status':{'selectedAt':'2027-01-15T08:00:"
		    "00.000000Z','phase':'Pending','message':null,'reason':null,'picked':{'web/"
		    "0':['shop/a']},'observedGeneration':2,'annotations':{}}}");
	json_object_set_new(obj, "status", json("{'selectedAt':'2027-01-15T08:00:00.000000Z'}"));
	assert_null(coordinate__select(obj, T0, picked, none));
	assert_json(coordinate__start(obj, T0, 2 * NS_PER_S, json_object()),
		    "{'metadata':{'resourceVersion':'7'},'status':{'startAt':'2027-01-15T08:00:02."
		    "000000Z','nodes':{}}}");
	json_object_set_new(obj, "status", json("{'startAt':'2027-01-15T08:00:02.000000Z'}"));
	assert_null(coordinate__start(obj, T0, NS_PER_S, json_object()));
	assert_int_equal(coordinate__start_at(obj), T0 + 2 * NS_PER_S);
	json_decref(picked);
	json_decref(obj);
}

static void nodes_are_staggered(void **state)
{
	json_t *obj = json("{'status':{'nodes':{'b':{},'a':{},'c':{}}}}");

	assert_int_equal(coordinate__status_delay(obj, "a"), 0);
	assert_int_equal(coordinate__status_delay(obj, "c"), 2 * NS_PER_S);
	assert_true(coordinate__status_delay(obj, "stranger") >= 5 * NS_PER_S);
	json_decref(obj);
}

static void versions_do_not_go_back(void **state)
{
	json_t *a = json("{'metadata':{'resourceVersion':'99'}}"),
	       *b = json("{'metadata':{'resourceVersion':'100'}}"),
	       *malformed = json("{'metadata':{'resourceVersion':'x'}}");

	assert_true(coordinate__is_older(a, b));
	assert_false(coordinate__is_older(b, a));
	assert_false(coordinate__is_older(malformed, b));
	json_decref(a);
	json_decref(b);
	json_decref(malformed);
}

UNIT_TESTS(cmocka_unit_test(timestamps_round_trip),
	   cmocka_unit_test(invalid_timestamps_are_refused),
	   cmocka_unit_test(a_diff_is_a_merge_patch),
	   cmocka_unit_test(a_node_reports_the_hits_of_its_pods),
	   cmocka_unit_test(problems_are_in_the_message),
	   cmocka_unit_test(a_hostile_live_file_is_survived),
	   cmocka_unit_test(phases_follow_the_nodes), cmocka_unit_test(final_phases_do_not_change),
	   cmocka_unit_test(conditions_are_those_that_kubectl_waits_for),
	   cmocka_unit_test(health_follows_the_result),
	   cmocka_unit_test(a_workflow_that_the_user_aborts_is_stalled),
	   cmocka_unit_test(a_stop_outlives_its_annotation),
	   cmocka_unit_test(an_abort_of_an_earlier_object_is_ignored),
	   cmocka_unit_test(a_node_that_does_not_confirm_is_named),
	   cmocka_unit_test(a_kill_is_injected_once_all_nodes_confirm_it),
	   cmocka_unit_test(a_pod_whose_processes_were_not_hit_is_not_injected),
	   cmocka_unit_test(an_adopted_workflow_loses_its_old_times),
	   cmocka_unit_test(a_run_that_no_node_has_started_is_stalled),
	   cmocka_unit_test(a_pod_that_awaits_its_deletion_is_not_missing),
	   cmocka_unit_test(a_pod_shows_the_faults_of_all_its_endpoints),
	   cmocka_unit_test(accomplished_waits_for_the_verdict),
	   cmocka_unit_test(a_workflow_has_the_times_of_chaos_mesh),
	   cmocka_unit_test(only_the_first_agent_writes_the_start),
	   cmocka_unit_test(nodes_are_staggered), cmocka_unit_test(versions_do_not_go_back))

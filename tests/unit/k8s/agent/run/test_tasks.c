// SPDX-License-Identifier: GPL-2.0-only
/* test_tasks.c: the pod of a Workflow's Task: its dry run, its creation, and its result. */
#include "k8s/resource/timestamp.h"
#include "unit/k8s/policy.h"
#include "world.h"

#define FLOW "/apis/chaos-mesh.org/v1alpha1/namespaces/shop/workflows/flow"
#define POD "flow-11111111-1"

/* The condition of the branch `wait`. */
static const char *condition = "stdout == ~no~";

static json_t *grants;

/* The policy of Tasks is older than the Workflow. */
static int setup_admitted(void **state)
{
	const int r = setup(state);

	if (r)
		return r;
	json_decref(grants);
	grants = json_object();
	put_policy(grants, "netchaos-tasks", "2027-01-01T00:00:00Z");
	pods__set_grants(((struct world *)*state)->pods, grants);
	return 0;
}

#undef TEST
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_admitted, teardown)

static void put_flow(struct world *w, const char *status)
{
	_cleanup_free_ char *spec = xasprintf(
		"{'entry':'all','templates':["
		"{'name':'all','templateType':'Serial','children':['verify','cut']},"
		"{'name':'verify','templateType':'Task','deadline':'60s',"
		"'task':{'container':{'name':'c','image':'busybox'},'serviceAccountName':'tester'},"
		"'conditionalBranches':[{'target':'cut','expression':'exitCode == 0'},"
		"{'target':'wait','expression':'%s'}]},"
		"{'name':'wait','templateType':'Suspend','deadline':'3s'},"
		"{'name':'cut','templateType':'NetworkChaos','deadline':'5s','networkChaos':"
		"{'action':'partition','mode':'all','selector':{'labelSelectors':{'app':'web'}}}}]"
		"}",
		condition);
	json_t *obj = json("{'metadata':{'name':'flow','namespace':'shop','uid':'" UID
			   "','creationTimestamp':'2027-01-15T07:00:00Z',"
			   "'resourceVersion':'%u','generation':1},'spec':%s,'status':%s}",
			   ++w->version, spec, status);

	runs__put(w->runs, RUN_WORKFLOW, obj);
	json_decref(obj);
	settle(w);
}

static void a_dry_run_precedes_the_run(void **state)
{
	struct world *w = *state;
	struct sent_request *a;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_flow(w, "{}");
	assert_null(find(w, "PATCH", FLOW, "selectedAt"));
	respond(w,
		expect(w, "POST", "/api/v1/namespaces/shop/pods?dryRun=All&fieldValidation=Strict",
		       NULL),
		201, json_object());
	settle(w);
	expect(w, "PATCH", FLOW "/status", "selectedAt");

	put_flow(w, "{}");
	a = find(w, "POST", "dryRun", NULL);
	assert_null(a);
}

static void what_is_not_admitted_is_refused(void **state)
{
	struct world *w = *state;
	json_t *status;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_flow(w, "{}");
	respond(w,
		expect(w, "POST", "/api/v1/namespaces/shop/pods?dryRun=All&fieldValidation=Strict",
		       NULL),
		403, NULL);
	advance_time(w, NS_PER_S);
	advance_time(w, NS_PER_S);
	status = json_object_get(expect(w, "PATCH", FLOW "/status", "phase")->body, "status");
	assert_string_equal(json__text(status, "phase", ""), "Refused");
	assert_string_equal(json__text(status, "message", ""),
			    "spec.templates: a Task cannot run: because");
}

/* The status of a run that began 3 s ago on this node, with the results @steps. */
static void put_running_flow(struct world *w, const char *steps)
{
	char at[40], text[600];

	snprintf(text, sizeof(text),
		 "{'phase':'Running','observedGeneration':1,'selectedAt':'2027-01-15T08:00:00Z',"
		 "'startAt':'%s','nodes':{'n1':{'phase':'Running'}}%s}",
		 timestamp__format(w->real - 3 * NS_PER_S, at, sizeof(at)), steps);
	put_flow(w, text);
}

/* The pod of the Task exits with 4. */
static void finish_task(struct world *w, const char *output)
{
	struct kube_response log = {.status = 200, .text = output};
	struct sent_request *a, copy;
	json_t *pod;

	pod = json_pack("{s:{s:s,s:s,s:s},s:{},s:{s:s}}", "metadata", "name", POD, "namespace",
			"shop", "uid", "p", "spec", "status", "phase", "Failed");
	assert_int_equal(pods__put(w->pods, pod), 1);
	runs__set_pods(w->runs, w->pods);
	json_decref(pod);
	settle(w);
	respond(w, expect(w, "GET", "/api/v1/namespaces/shop/pods/" POD, NULL), 200,
		json_pack("{s:{s:s},s:{s:[{s:s,s:{s:{s:i}}},{s:s,s:{s:{s:i}}}]}}", "metadata",
			  "name", POD, "status", "containerStatuses", "name", "a-sidecar", "state",
			  "terminated", "exitCode", 0, "name", "c", "state", "terminated",
			  "exitCode", 4));
	a = expect(w, "GET", "/api/v1/namespaces/shop/pods/" POD "/log", NULL);
	assert_non_null(strstr(a->path, "&container=c"));
	copy = *a;
	drop(w, (size_t)(a - w->requests));
	copy.done(copy.arg, &log);
}

static void its_result_selects_the_next_step(void **state)
{
	struct world *w = *state;
	json_t *pod, *steps, *result;
	struct sent_request *a;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_running_flow(w, "");
	a = expect(w, "POST", "/api/v1/namespaces/shop/pods", NULL);
	pod = json_object_get(a->body, "spec");
	assert_string_equal(json__text(pod, "restartPolicy", ""), "Never");
	assert_string_equal(json__text(pod, "serviceAccountName", ""), "tester");
	assert_int_equal(json__integer(pod, "activeDeadlineSeconds", 0), 60);
	assert_int_equal(json_array_size(json_object_get(pod, "containers")), 1);
	respond(w, a, 201, json_object());
	settle(w);
	assert_null(find(w, "POST", "/pods", NULL)); /* once */

	finish_task(w, "2027-01-15T08:00:01Z no\n");
	a = expect(w, "PATCH", FLOW "/status", "steps");
	steps = json_object_get(json_object_get(a->body, "status"), "steps");
	result = json_object_get(steps, "verify");
	assert_int_equal(json__integer(result, "exitCode", 0), 4);
	assert_int_equal(json__integer(result, "atMs", 0), 4000);
	assert_int_equal(json_array_size(json_object_get(result, "next")), 1);
	assert_string_equal(json_string_value(json_array_get(json_object_get(result, "next"), 0)),
			    "wait");

	/* Another agent was first, so no request is repeated. */
	respond(w, a, 409, NULL);
	put_running_flow(w, ",'steps':{'verify':{'atMs':4000,'exitCode':4,'next':['wait']}}");
	advance_time(w, 20 * NS_PER_S);
	assert_null(find(w, "GET", "/pods/", NULL));
	assert_null(find(w, "PATCH", FLOW, "steps"));
}

static void a_truncated_log_selects_no_branch(void **state)
{
	static char log[KUBE_TEXT_MAX + 1];
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_running_flow(w, "");
	respond(w, expect(w, "POST", "/api/v1/namespaces/shop/pods", NULL), 201, json_object());
	memset(log, 'x', KUBE_TEXT_MAX);
	finish_task(w, log);
	advance_time(w, NS_PER_S);
	assert_null(find(w, "PATCH", FLOW, "steps"));
	expect(w, "PATCH", FLOW "/status", "stopped");
}

static void a_task_whose_pod_is_denied_fails_the_run(void **state)
{
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_running_flow(w, "");
	respond(w, expect(w, "POST", "/api/v1/namespaces/shop/pods", NULL), 422, NULL);
	advance_time(w, 56 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).failed, 0);
	advance_time(w, 2 * NS_PER_S);
	assert_non_null(strstr(w->events, "TaskNotStarted: Task verify has not run: because"));
	assert_int_equal(runs__count(w->runs).failed, 1);
}

static void a_task_that_times_out_before_its_branches_fails_the_run(void **state)
{
	struct world *w = *state;
	json_auto_t *pod = json("{'metadata':{'name':'" POD
				"','namespace':'shop','uid':'p'},'status':{'phase':'Running'}}");

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_running_flow(w, "");
	respond(w, expect(w, "POST", "/api/v1/namespaces/shop/pods", NULL), 201, json_object());
	assert_int_equal(pods__put(w->pods, pod), 1);
	runs__set_pods(w->runs, w->pods);
	advance_time(w, 56 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).failed, 0);
	advance_time(w, 2 * NS_PER_S);
	assert_non_null(strstr(w->events, "TaskTimedOut: Task verify has not ended"));
	assert_int_equal(runs__count(w->runs).failed, 1);
}

static void a_condition_without_a_value_aborts(void **state)
{
	struct world *w = *state;
	const char *usual = condition;

	/* The output is no valid pattern. */
	condition = "stdout matches stdout";
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_running_flow(w, "");
	condition = usual;
	respond(w, expect(w, "POST", "/api/v1/namespaces/shop/pods", NULL), 201, json_object());
	finish_task(w, "2027-01-15T08:00:01Z (\n");
	advance_time(w, NS_PER_S);
	assert_null(find(w, "PATCH", FLOW, "steps"));
	expect(w, "PATCH", FLOW "/status", "stopped");
}

static void a_task_that_is_older_than_the_policy_is_refused(void **state)
{
	struct world *w = *state;
	json_t *status;

	put_policy(grants, "netchaos-tasks", "2027-01-15T07:30:00Z");
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_flow(w, "{}");
	advance_time(w, NS_PER_S);
	advance_time(w, NS_PER_S);
	assert_null(find(w, "POST", "/pods", NULL));
	status = json_object_get(expect(w, "PATCH", FLOW "/status", "phase")->body, "status");
	assert_string_equal(json__text(status, "phase", ""), "Refused");
	assert_non_null(strstr(json__text(status, "message", ""), "netchaos-tasks"));
}

/* While there is no policy, the spec of a run that has started can be changed. */
static void a_run_creates_no_pod_without_the_policy(void **state)
{
	struct world *w = *state;

	put_policy(grants, "netchaos-tasks", NULL);
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_running_flow(w, "");
	assert_true(runs__watch_scope(w->runs).admission);
	advance_time(w, NS_PER_S);
	assert_null(find(w, "POST", "/pods", NULL));
	expect(w, "PATCH", FLOW "/status", "stopped");
}

UNIT_TESTS(TEST(a_task_that_is_older_than_the_policy_is_refused),
	   TEST(a_run_creates_no_pod_without_the_policy), TEST(a_condition_without_a_value_aborts),
	   TEST(a_task_whose_pod_is_denied_fails_the_run), TEST(a_dry_run_precedes_the_run),
	   TEST(what_is_not_admitted_is_refused),
	   TEST(a_task_that_times_out_before_its_branches_fails_the_run),
	   TEST(its_result_selects_the_next_step), TEST(a_truncated_log_selects_no_branch))

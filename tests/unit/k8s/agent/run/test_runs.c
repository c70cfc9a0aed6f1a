// SPDX-License-Identifier: GPL-2.0-only
/* test_runs.c: which objects are runs, which agent starts them, and what a node reports. */
#include "k8s/resource/timestamp.h"
#include "world.h"

#include <fcntl.h>

static void pods_are_selected_once_and_the_start_comes_when_all_are_ready(void **state)
{
	struct world *w = *state;
	char at[40], status[300];
	json_t *patch, *child_state, *m;
	struct sent_request *a;

	put_settled(w, object(w, "{}"));
	assert_null(find(w, "PATCH", PATH, "selectedAt")); /* pods are not known yet */
	put_pod(w, "web-1", "n1", "10.1.0.5");
	settle(w);
	a = expect(w, "PATCH", PATH "/status", "selectedAt");
	assert_string_equal(json__text(json_object_get(a->body, "metadata"), "resourceVersion", ""),
			    "11");
	/* Another agent was first, so its selection applies. */
	respond(w, a, 409, NULL);
	snprintf(status, sizeof(status),
		 "{'phase':'Pending','observedGeneration':1,'selectedAt':'%s'}",
		 timestamp__format(w->real, at, sizeof(at)));
	put_settled(w, object(w, status));
	assert_null(find(w, "PATCH", PATH, "selectedAt"));
	child_state = wait_child(1, w);
	assert_non_null(strstr(json__text(child_state, "args", ""), "--start-at members "));
	json_decref(child_state);
	advance_time(w, 100 * NS_PER_MS);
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
	m = work_dir__read_json(w->directory, "members.json");
	assert_int_equal(json__integer(m, "start_ns", 0), w->real + 2 * NS_PER_S);
	json_decref(m);
	assert_int_equal(runs__count(w->runs).children, 1);
}

/* n2 has a selected pod, but no agent that responds. */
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
	advance_time(w, 9 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, "startAt"));
	advance_time(w, 2 * NS_PER_S);
	missing = json_object_get(expect(w, "PATCH", PATH "/status", "startAt")->body, "status");
	missing = json_object_get(json_object_get(missing, "nodes"), "n2");
	assert_string_equal(json__text(missing, "phase", ""), "Missing");
}

/* Losing the race is not a failure, so it does not delay the next patch. */
static void a_conflict_leaves_no_backoff(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"), *status = NULL;

	runs__set_pods(w->runs, w->pods);
	put(w, json_incref(obj));
	for (int i = 0; i < 6; i++) {
		struct sent_request *a;

		settle(w);
		advance_time(w, 20 * NS_PER_S);
		a = expect(w, "PATCH", PATH "/status", "phase");
		json_decref(status);
		status = json_incref(json_object_get(a->body, "status"));
		respond(w, a, 409, NULL);
	}
	assert_int_equal(runs__count(w->runs).unsent, 1);
	json_object_set_new(obj, "status", status);
	put(w, with_status(w, obj, "{}"));
	json_decref(obj);
	settle(w);
	assert_null(find(w, "PATCH", PATH "/status", "phase"));
	assert_int_equal(runs__count(w->runs).unsent, 0);
}

static void a_run_without_matching_pods_waits(void **state)
{
	struct world *w = *state;
	json_t *status;

	runs__set_pods(w->runs, w->pods);
	put_settled(w, object(w, "{}"));
	advance_time(w, NS_PER_S); /* the agents are staggered */
	status = json_object_get(expect(w, "PATCH", PATH "/status", "phase")->body, "status");
	assert_string_equal(json__text(status, "phase", ""), "Pending");
	assert_non_null(json_object_get(status, "message"));
	put_pod(w, "web-1", "n1", "10.1.0.5");
	settle(w);
	expect(w, "PATCH", PATH "/status", "selectedAt");
}

/* A pick among the pods that happen to be known would be final. */
static void pods_are_selected_only_from_a_complete_cache(void **state)
{
	struct world *w = *state;

	runs__set_pods_scope(w->runs, &(struct watch_scope){.pods = true, .ns = "other"});
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, object(w, "{}"));
	advance_time(w, 5 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH "/status", "selectedAt"));
	assert_null(find(w, "PATCH", PATH "/status", "nothing matches"));
	settle(w);
	runs__set_pods_scope(w->runs, &(struct watch_scope){.pods = true});
	runs__set_pods(w->runs, w->pods);
	settle(w);
	advance_time(w, 5 * NS_PER_S);
	expect(w, "PATCH", PATH "/status", "selectedAt");
}

static void a_forbidden_pod_list_is_reported(void **state)
{
	struct world *w = *state;
	json_t *status;

	put(w, object(w, "{}"));
	runs__set_pods_error(w->runs, "pods are not known: forbidden");
	settle(w);
	advance_time(w, NS_PER_S);
	status = json_object_get(expect(w, "PATCH", PATH "/status", "phase")->body, "status");
	assert_string_equal(json__text(status, "message", ""), "pods are not known: forbidden");
}

static void a_refusal_names_the_field(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"), *status;
	struct sent_request *a;

	json_object_set_new(json_object_get(obj, "spec"), "action", json_string("explode"));
	put_settled(w, json_incref(obj));
	advance_time(w, NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "phase");
	status = json_object_get(a->body, "status");
	assert_string_equal(json__text(status, "phase", ""), "Refused");
	assert_non_null(strstr(json__text(status, "message", ""), "spec.action"));
	json_object_set(obj, "status", status);
	json_object_set_new(json_object_get(obj, "metadata"), "resourceVersion", json_string("99"));
	respond(w, a, 200, obj);
	assert_non_null(strstr(w->events, "Refused: "));
	/* The Event is emitted once. */
	w->events[0] = '\0';
	settle(w);
	advance_time(w, 20 * NS_PER_S);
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

static void a_node_patches_once_a_second_until_it_succeeds(void **state)
{
	struct world *w = *state;
	struct sent_request *a;

	start_run(w, started(w, ""));
	a = expect(w, "PATCH", PATH "/status", "nodes");
	respond(w, a, 0, NULL);
	settle(w);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	advance_time(w, 2 * NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "nodes");
	respond(w, a, 500, NULL);
	advance_time(w, 10 * NS_PER_S);
	a = expect(w, "PATCH", PATH "/status", "nodes");
	assert_int_equal(runs__count(w->runs).unsent, 1);
	respond(w, a, 200, apply(w, a->body));
	settle(w);
	assert_int_equal(runs__count(w->runs).unsent, 0);
}

/* Write the child's packet counters for its pod. */
static void write_dropped(struct world *w, int n)
{
	struct error err = {0};
	json_t *live = json_pack("{s:s,s:[{s:s,s:b}],s:[{s:b,s:[s],s:[{s:s,s:s,s:i}]}]}", "phase",
				 "running", "places", "place", "selected/web-1", "attached", 1,
				 "faults", "active", 1, "endpoints", "selected", "edges", "from",
				 "selected/web-1", "to", "other", "dropped", n);

	assert_int_equal(work_dir__write_json(w->directory, "segment-1.json", live, &err), 0);
	json_decref(live);
}

/* Respond to the patch of the status of n1. */
static void respond_to_status_patch(struct world *w, json_t *obj)
{
	struct sent_request *a = expect(w, "PATCH", PATH "/status", "nodes");
	json_t *meta = json_object_get(obj, "metadata");

	json_object_set_new(meta, "resourceVersion", json_sprintf("%u", ++w->version));
	json_object_update_recursive(json_object_get(obj, "status"),
				     json_object_get(a->body, "status"));
	respond(w, a, 200, json_deep_copy(obj));
	settle(w);
}

static void counters_are_sent_less_often_with_more_nodes_and_time(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ",'nodes':{'n2':{},'n3':{},'n4':{},'n5':{},'n6':{},'n7':{}}");

	start_run_with(w, script, json_deep_copy(obj));
	write_dropped(w, 1);
	for (int i = 0; i < 10; i++) {
		advance_time(w, 1 * NS_PER_S);
		if (find(w, "PATCH", PATH, "nodes"))
			respond_to_status_patch(w, obj);
	}
	write_dropped(w, 2);
	advance_time(w, 1 * NS_PER_S);
	respond_to_status_patch(w, obj);
	write_dropped(w, 3);
	advance_time(w, 3 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	advance_time(w, 1 * NS_PER_S);
	respond_to_status_patch(w, obj);
	write_dropped(w, 4);
	advance_time(w, 6 * NS_PER_S);
	respond_to_status_patch(w, obj);
	write_dropped(w, 5);
	advance_time(w, 4 * NS_PER_S);
	assert_null(find(w, "PATCH", PATH, "nodes"));
	advance_time(w, 2 * NS_PER_S);
	respond_to_status_patch(w, obj);
	json_decref(obj);
}

/* After the start the spec is fixed. An agent that does not know that spec takes no part. */
static void a_spec_that_changes_after_the_start_is_not_read(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *changed = json_deep_copy(obj);
	json_t *meta = json_object_get(changed, "metadata");

	json_object_set_new(meta, "generation", json_integer(2));
	json_object_set_new(meta, "resourceVersion", json_string("50"));
	json_object_set_new(json_object_get(changed, "spec"), "action", json_string("explode"));
	start_run(w, obj);
	put_settled(w, json_incref(changed));
	assert_int_equal(runs__count(w->runs).children, 1);
	assert_non_null(strstr(w->events, "SpecNotRead: "));
	/* The next agent reads the spec from the run's directory. */
	restart(w);
	put_settled(w, json_incref(changed));
	json_decref(wait_child(2, w));
	/* An agent without that directory ignores the run. */
	restart(w);
	run_dir__remove(w->runs_dir);
	restart(w);
	put_settled(w, changed);
	assert_int_equal(runs__count(w->runs).children, 0);
	assert_int_equal(runs__count(w->runs).refused, 0);
}

static void annotations_that_change_after_the_start_are_not_read(void **state)
{
	struct world *w = *state;
	json_t *obj = started(w, ""), *changed, *meta;

	json_object_set_new(json_object_get(obj, "status"), "annotations", json_object());
	changed = json_deep_copy(obj);
	meta = json_object_get(changed, "metadata");
	json_object_set_new(meta, "resourceVersion", json_string("50"));
	json_object_set_new(meta, "annotations", json("{'netchaos.dev/seed':'abc'}"));
	start_run(w, obj);
	restart(w);
	put_settled(w, changed);
	assert_int_equal(runs__count(w->runs).refused, 0);
	json_decref(wait_child(2, w));
}

static void pods_are_watched_only_where_needed(void **state)
{
	struct world *w = *state;
	struct watch_scope want = runs__watch_scope(w->runs);

	assert_false(want.pods);
	put_settled(w, object(w, "{}"));
	want = runs__watch_scope(w->runs);
	assert_true(want.pods);
	assert_false(want.nodes);
	assert_string_equal(want.ns, "shop");
}

/* A request path with this name would be invalid, and the agent would exit. */
static void a_namespace_with_spaces_is_ignored(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"),
	       *selector = json_object_get(json_object_get(obj, "spec"), "selector");

	json_object_set_new(selector, "namespaces", json_array());
	json_object_set_new(selector, "pods", json_pack("{s:[s]}", "a b", "web"));
	json_object_del(selector, "labelSelectors");
	put_settled(w, obj);
	assert_true(runs__watch_scope(w->runs).pods);
	assert_string_equal(runs__watch_scope(w->runs).ns, "");
}

/* Malformed objects are ignored. */
static void malformed_objects_are_ignored(void **state)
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
	advance_time(w, 20 * NS_PER_S);
	assert_int_equal(runs__count(w->runs).children, 0);
}

/* Add @n copies of @obj, named cut-0, cut-1 and so on. Takes ownership of @obj. */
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

/* The agent serves the kubelet between steps. Constantly changing pods must not starve any run. */
static void a_step_has_a_time_budget_and_starves_no_run(void **state)
{
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_copies(w, 4, object(w, "{}"));
	w->tick_ns = 250 * NS_PER_MS;
	for (int step = 1; step <= 4; step++) {
		int selected = 0;

		runs__set_pods(w->runs, w->pods);
		runs__step(w->runs);
		for (int i = 0; i < 4; i++) {
			char path[40];

			snprintf(path, sizeof(path), "/cut-%d/status", i);
			selected += find(w, "PATCH", path, "selectedAt") != NULL;
		}
		assert_int_equal(selected, step);
	}
	w->tick_ns = 0;
}

static void put_slow(struct world *w, int i, const char *status)
{
	json_auto_t *obj = json("{'metadata':{'name':'slow-%d','namespace':'evil','uid':'slow-%d',"
				"'resourceVersion':'%u','generation':1},'status':%s}",
				i, i, ++w->version, status);

	json_object_set_new(obj, "spec", slow_spec());
	runs__put(w->runs, RUN_EXPERIMENT, obj);
}

static void slow_specs_are_refused_and_starve_no_other_namespace(void **state)
{
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put(w, object(w, "{}"));
	for (int i = 0; i < 3; i++)
		put_slow(w, i, "{}");
	w->tick_ns = 250 * NS_PER_MS;
	runs__step(w->runs);
	w->tick_ns = 0;
	assert_string_equal(find_run(w->runs, "slow-2")->refusal, PREFLIGHT_REFUSAL);
	/* The other namespace is next, and that of the slow objects pauses. */
	runs__step(w->runs);
	expect(w, "PATCH", PATH "/status", "selectedAt");
	assert_int_equal(runs__count(w->runs).refused, 1);
	advance_time(w, 500 * NS_PER_MS);
	expect(w, "PATCH", "/slow-2/status", "message");
	/* A refusal in the status spares the parse. */
	put_slow(w, 0, "{'phase':'Refused','observedGeneration':1,'message':'earlier'}");
	advance_time(w, 10 * NS_PER_S);
	assert_string_equal(find_run(w->runs, "slow-0")->refusal, "earlier");
	assert_int_equal(runs__count(w->runs).refused, 3);
}

/* Returns @obj as the client delivers it with @n more items in metadata.@key, and frees it. */
static json_t *padded(json_t *obj, const char *key, int n)
{
	json_t *meta = json_object_get(obj, "metadata");
	_cleanup_free_ char *text = NULL;

	if (!json_object_get(meta, key))
		json_object_set_new(meta, key, json_array());
	for (int i = 0; i < n; i++) {
		char name[16];

		snprintf(name, sizeof(name), "a%d", i);
		if (json_is_array(json_object_get(meta, key)))
			json_array_append_new(json_object_get(meta, key), json_string(name));
		else
			annotate(obj, name);
	}
	text = json_dumps(obj, JSON_COMPACT);
	json_decref(obj);
	return kube_json__load(text, strlen(text));
}

static void metadata_over_a_limit_is_refused(void **state)
{
	static const struct {
		const char *key;
		int n;
	} cases[] = {{"annotations", 1100},
		     {"ownerReferences", 5},
		     {"finalizers", 17},
		     {"finalizers", 3000}};
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		put_settled(w, padded(object(w, "{}"), cases[i].key, cases[i].n));
		assert_non_null(strstr(w->runs->first->refusal ?: "", cases[i].key));
		assert_null(find(w, "PATCH", PATH, "selectedAt"));
	}
}

static void a_run_stops_if_its_annotations_cannot_be_read(void **state)
{
	struct world *w = *state;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, started(w, ""));
	json_decref(wait_child(1, w));
	put_settled(w, padded(started(w, ""), "annotations", 1100));
	assert_int_not_equal(w->runs->first->phase, AGENT_RUN_RUNNING);
	assert_non_null(strstr(w->events, "AnnotationsNotRead"));
}

/* Before Kubernetes 1.30, no patch is accepted that leaves the spec invalid. */
static void an_invalid_object_of_chaos_mesh_can_be_deleted(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}");
	struct sent_request *a;

	json_object_update_new(json_object_get(obj, "metadata"),
			       json_pack("{s:s,s:[s]}", "deletionTimestamp", "2020-01-01T00:00:00Z",
					 "finalizers", "chaos-mesh/records"));
	put_settled(w, obj);
	advance_time(w, 30 * NS_PER_S);
	a = expect(w, "PATCH", PATH, NULL);
	assert_true(json_is_object(a->body));
	respond(w, a, 422, NULL);
	settle(w);
	advance_time(w, 30 * NS_PER_S);
	a = expect(w, "PATCH", PATH, NULL);
	assert_string_equal(json__text(json_array_get(a->body, 2), "path", ""), "/spec");
}

/* This also applies while all requests are still in flight. */
/* Another agent keeps writing its own reason for which the object waits. */
static void the_status_of_a_waiting_object_is_rewritten_less_and_less(void **state)
{
	struct world *w = *state;
	int patches = 0;

	runs__set_pods(w->runs, w->pods);
	put_settled(w, object(w, "{}"));
	for (int i = 0; i < 600; i++) {
		struct sent_request *a = find(w, "PATCH", "/status", "message");

		if (a)
			respond(w, a, 200, object(w, "{'phase':'Pending','message':'another'}"));
		patches += a != NULL;
		advance_time(w, NS_PER_S / 2);
	}
	assert_in_range(patches, 5, 12);
}

static void runs_over_the_quota_are_queued(void **state)
{
	struct world *w = *state;
	int selected = 0;

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_copies(w, 12, object(w, "{}"));
	settle(w);
	advance_time(w, NS_PER_S);
	for (size_t i = 0; i < w->n_requests; i++)
		selected += json_object_get(json_object_get(w->requests[i].body, "status"),
					    "selectedAt") != NULL;
	assert_int_equal(selected, 8);
}

/* All agents must pick the same runs. Those that are paused must not hold up the others. */
static void runs_start_in_the_order_of_their_arrival(void **state)
{
	struct world *w = *state;
	json_t *paused;
	char path[40];

	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_copies(w, 20, object(w, "{}"));
	paused = object(w, "{}");
	annotate(paused, "netchaos.dev/pause");
	put_copies(w, 9, paused);
	for (int i = 0; i < 10; i++)
		advance_time(w, NS_PER_S);
	for (int i = 0; i < 20; i++) {
		snprintf(path, sizeof(path), "/cut-%d/status", i);
		assert_int_equal(find(w, "PATCH", path, "selectedAt") != NULL, i >= 9 && i < 17);
	}
}

/* The limits apply before the first step, because a list arrives all at once. */
static void a_namespace_cannot_fill_the_memory(void **state)
{
	struct world *w = *state;
	json_t *obj = object(w, "{}"), *padding = json_array();
	size_t n = 0, bytes = 0;

	for (int i = 0; i < 100; i++)
		json_array_append_new(padding, json_object());
	json_object_set_new(json_object_get(obj, "spec"), "padding", padding);
	annotate(obj, "example.org/large");
	put_copies(w, RETAIN_RUNS_MAX, obj);
	for (const struct agent_run *r = w->runs->first; r; r = r->next) {
		n++;
		bytes += RETAIN_OBJECT_BYTES + retain__bytes(r->object.json);
		assert_null(kube__annotation(r->object.json, "example.org/large"));
	}
	assert_in_range(n, 1, RETAIN_RUNS_MAX - 1);
	assert_in_range(bytes, 32 << 20, 41 << 20);
	assert_non_null(strstr(w->events, "Ignored: " RETAIN_EXHAUSTED));
}

static void a_namespace_has_at_most_2000_runs(void **state)
{
	struct world *w = *state;

	put_copies(w, RETAIN_RUNS_MAX + 1, object(w, "{}"));
	assert_non_null(strstr(w->events, "Ignored: this namespace has more than 2000 objects"));
}

/* Each namespace stays within its own limit. */
static void many_namespaces_cannot_fill_the_memory(void **state)
{
	struct world *w = *state;
	_cleanup_free_ char *text = xcalloc(1, 30 << 20);
	json_auto_t *padding = json_stringn_nocheck(text, 30 << 20);

	for (int i = 0; i < 7; i++) {
		json_t *obj = object(w, "{}"), *meta = json_object_get(obj, "metadata");

		json_object_set_new(meta, "uid", json_sprintf("%d", i));
		json_object_set_new(meta, "namespace", json_sprintf("t%d", i));
		if (i < 6)
			json_object_set(json_object_get(obj, "spec"), "padding", padding);
		runs__put(w->runs, RUN_NETWORKCHAOS, obj);
		json_decref(obj);
		assert_int_equal(w->runs->first->over_limit != NULL, i >= 3 && i < 6);
	}
}

/* The children become ready only when the file `go` exists. */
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
	/* Less than the second after which a waiting run is requeued anyway. */
	for (int i = 0; i < 900 && runs__count(w->runs).children < 6; i++) {
		usleep(10000);
		advance_time(w, NS_PER_MS);
	}
	assert_int_equal(runs__count(w->runs).children, 6);
}

/* Advance the time by @ns, and check the step that is then reported. */
static void step_is(struct world *w, int64_t ns, const char *expected)
{
	struct sent_request *a;

	advance_time(w, ns);
	advance_time(w, 2 * NS_PER_S);
	a = expect(w, "PATCH", "/workflows/cut/status", "step");
	assert_string_equal(json__text(json_object_get(a->body, "status"), "step", ""), expected);
	respond(w, a, 200, NULL);
}

static void a_workflow_reports_its_current_steps(void **state)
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
		       "\"statusCheck\": {\"mode\": \"Continuous\", "
		       "\"http\": {\"url\": \"http://web/\", \"criteria\": "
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
	   TEST(the_start_waits_for_each_node_but_not_for_ever), TEST(a_conflict_leaves_no_backoff),
	   TEST(a_run_without_matching_pods_waits), TEST(a_forbidden_pod_list_is_reported),
	   TEST(pods_are_selected_only_from_a_complete_cache), TEST(a_refusal_names_the_field),
	   TEST(a_node_patches_once_a_second_until_it_succeeds),
	   TEST(counters_are_sent_less_often_with_more_nodes_and_time),
	   TEST(a_spec_that_changes_after_the_start_is_not_read),
	   TEST(annotations_that_change_after_the_start_are_not_read),
	   TEST(pods_are_watched_only_where_needed), TEST(a_namespace_with_spaces_is_ignored),
	   TEST(malformed_objects_are_ignored), TEST(a_step_has_a_time_budget_and_starves_no_run),
	   TEST(slow_specs_are_refused_and_starve_no_other_namespace),
	   TEST(metadata_over_a_limit_is_refused),
	   TEST(an_invalid_object_of_chaos_mesh_can_be_deleted),
	   TEST(a_run_stops_if_its_annotations_cannot_be_read),
	   TEST(the_status_of_a_waiting_object_is_rewritten_less_and_less),
	   TEST(runs_over_the_quota_are_queued), TEST(runs_start_in_the_order_of_their_arrival),
	   TEST(a_namespace_cannot_fill_the_memory), TEST(a_namespace_has_at_most_2000_runs),
	   TEST(many_namespaces_cannot_fill_the_memory),
	   TEST(only_a_few_children_prepare_at_a_time), TEST(a_workflow_reports_its_current_steps))

// SPDX-License-Identifier: GPL-2.0-only
/* Resolving selectors: members as pods come and go, instance names, picks, and error messages. */
#include "resolve.h"

static void test_members(void **state)
{
	PODS p = cluster();
	OBJECT o =
		object("'net': {'cidr': '10.0.0.0/8'}, 'one': {'pods': {'namespace': 'other', "
		       "'name': 'web-1'}}, 'web': [{'cidr': '10.9.0.0/16'}, {'pods': {'labels': "
		       "{'app': 'web'}},'not': {'pods': {'names': ['shop/web-2', 'shop/web-3']}}}]",
		       "");
	RESOLUTION r = {0};
	struct error err = {0};
	json_t *want =
		json("{'node': 'n1', 'endpoints': [{'endpoint': 'one', 'selector': 0, 'pods': "
		     "[{'place': 'one','namespace': 'other', 'name': 'web-1', 'uid': 'o', 'node': "
		     "'n3', 'ips': ['10.1.0.99','fd00::99'], 'here': false}]}, {'endpoint': 'web', "
		     "'selector': 1, 'pods': [{'place':'web/web-1', 'namespace': 'shop', 'name': "
		     "'web-1', 'uid': 'uid-web-1', 'node': 'n1','ips': ['10.1.0.1'], 'here': "
		     "true}, {'place': 'web/web-4', 'namespace': 'shop', 'name':'web-4', 'uid': "
		     "'uid-web-4', 'node': 'n2', 'ips': ['10.1.0.4'], 'here': false}, "
		     "{'place':'web/web-5', 'namespace': 'shop', 'name': 'web-5', 'uid': "
		     "'uid-web-5', 'node': 'n1','ips': ['10.1.0.5'], 'here': true}]}]}");

	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	if (!json_equal(r.members, want))
		fail_msg("%s", json_dumps(r.members, 0));
	assert_int_equal(json_object_size(r.picked), 0);
	assert_int_equal(r.n_all, 4);
	assert_int_equal(r.n_local, 2);
	json_decref(want);
}

/* Instance names do not depend on which other pods exist. */
static void test_instance_names(void **state)
{
	static const struct {
		const char *endpoint, *expected;
	} cases[] = {
		{"'e': {'pods': {'name': 'web-1'}}", "e/0: e"},
		{"'e': {'pods': {'names': ['shop/web-1']}}", "e/0: e"},
		{"'e': {'pods': {'names': ['shop/web-1', 'shop/db-0']}}", "e/0: [e/db-0] e/web-1"},
		{"'e': {'pods': {'names': ['shop/web-1', 'other/web-1']}}",
		 "e/0: [e/other.web-1] e/shop.web-1"},
		{"'e': {'pods': {'namespaces': ['shop'], 'name': 'web-1'}}", "e/0: e"},
		{"'e': {'pods': {'namespaces': ['shop', 'none'], 'name': 'web-1'}}",
		 "e/0: e/shop.web-1"},
		{"'e': [{'pods': {'name': 'web-1'}}, {'pods': {'name': 'db-0'}}]",
		 "e/0: e/web-1; e/1: [e/db-0]"},
		{"'e': [{'pods': {'name': 'web-1'}}, {'pods': {'namespace': 'other', 'name': "
		 "'web-1'}}]",
		 "e/0: e/shop.web-1; e/1: [e/other.web-1]"},
		{"'e': {'pods': {'labels': {'app': 'db'}}}", "e/0: [e/db-0]"},
	};
	PODS p = cluster();

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		OBJECT o = object(cases[i].endpoint, "");

		assert_members(p, &o, NULL, cases[i].expected);
	}
}

/* A pod is a member from getting an address until it has terminated, also while terminating. */
static void test_churn(void **state)
{
	PODS p = cluster();
	OBJECT o = object(WEB, "");
	json_t *none = json_object();

	assert_members(p, &o, NULL, "web/0: web/web-1 [web/web-2] web/web-3 [web/web-4] web/web-5");
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'web-6', 'uid': '6', 'labels': "
		    "{'app':'web'}}, 'spec': {'nodeName': 'n1'}, 'status': {'phase': 'Pending'}}"));
	put(p,
	    json("{'metadata': {'namespace': 'shop', 'name': 'web-1', 'uid': 'uid-web-1', "
		 "'labels':{'app': 'web'}, 'deletionTimestamp': '2026-01-01T00:00:00Z'}, 'spec': "
		 "{'nodeName': 'n1'}, 'status': {'phase': 'Running', 'podIP': '10.1.0.1'}}"));
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'web-3', 'uid': 'uid-web-3', "
		    "'labels':{'app': 'web'}}, 'status': {'phase': 'Succeeded', 'podIP': "
		    "'10.1.0.3'}}"));
	/* web-6 has no address yet, but is on this node */
	assert_members(p, &o, none, "web/0: web/web-1 [web/web-2] [web/web-4] web/web-5 web/web-6");
	put(p, make_pod("shop/web-6", "n1", "'app': 'web'", "10.1.0.6"));
	/* moved: a new pod of the name on another node */
	put(p, make_pod("shop/web-5", "n2", "'app': 'web'", "10.1.0.55"));
	assert_members(p, &o, none,
		       "web/0: web/web-1 [web/web-2] [web/web-4] [web/web-5] web/web-6");
	for (int i = 1; i <= 6; i++) {
		json_t *gone = json("{'metadata': {'namespace': 'shop', 'name': 'web-%d'}}", i);

		pods__remove(p, gone);
		json_decref(gone);
	}
	/* none is left: at the start that is an error, later it is not */
	assert_members(p, &o, none, "web/0:");
	json_decref(none);
}

/* If no pod has the container, the run waits, and lists the containers that exist. */
static void test_container(void **state)
{
	struct pods *p = cluster();
	json_t *pod = json("{'metadata': {'namespace': 'shop', 'name': 'app-1', 'uid': 'a', "
			   "'labels': {'app': 'app'}}, 'spec': {'nodeName': 'n1'}, 'status': "
			   "{'phase': 'Running', 'podIP': '10.1.0.80', 'containerStatuses': ["
			   "{\"name\": \"server\", \"containerID\": \"c://0123456789abcdef01\"}, "
			   "{\"name\": \"proxy\", \"containerID\": \"c://1123456789abcdef01\"}]}}");
	OBJECT o = object("'e': {'pods': {'name': 'app-1', 'container': 'proxy'}}", "");

	put(p, pod);
	assert_members(p, &o, NULL, "e/0: e");
	fails(p, "'e': {'pods': {'name': 'app-1', 'container': 'porxy'}}", "", -ENOENT,
	      "spec.endpoints.e: no container `porxy` runs in the pod that matches; did you mean "
	      "`proxy`?");
	fails(p, "'e': {'pods': {'name': 'app-1'}}",
	      ", 'faults': [{'at': '0s', 'to': 'e', 'kill': {'container': 'db'}}]", -ENOENT,
	      "spec.endpoints.e: no container `db` runs in the pod that matches; expected server, "
	      "proxy");
	pods__free(p);
}

static size_t n_picked(const struct pods *p, const char *pick, uint32_t seed)
{
	char endpoints[256], more[64];
	RESOLUTION r = {0};
	struct error err = {0};
	struct cluster_object o;
	size_t n;

	snprintf(endpoints, sizeof(endpoints),
		 "'web': {'pods': {'labels': {'app': 'web'}}, 'pick': %s}", pick);
	snprintf(more, sizeof(more), ", 'maxEndpoints': %u", 1000 + seed);
	o = object(endpoints, more);
	o.e->seed = seed;
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	n = json_array_size(json_object_get(r.picked, "web/0"));
	assert_int_equal(r.n_all, n);
	cluster_object__reset(&o);
	return n;
}

static void test_pick(void **state)
{
	PODS p = cluster();
	OBJECT o = object("'web': {'pods': {'labels': {'app': 'web'}}, 'pick': {'mode': 'fixed', "
			  "'value': 2}}",
			  "");
	RESOLUTION first = {0}, second = {0};
	struct error err = {0};
	json_t *picked = json("{'web/0': ['shop/web-2', 'shop/web-5', 7, 'shop'], 'x/0': []}");
	json_t *strange = json("{'web/0': 5}");
	bool seen[6] = {0};

	assert_int_equal(n_picked(p, "'one'", 1), 1);
	assert_int_equal(n_picked(p, "{'mode': 'fixed', 'value': 9}", 1), 5);
	assert_int_equal(n_picked(p, "{'mode': 'fixed-percent', 'value': 41}", 1), 3);
	for (uint32_t seed = 1; seed <= 100; seed++)
		seen[n_picked(p, "{'mode': 'random-max-percent', 'value': 60}", seed)] = true;
	assert_true(!seen[0] && seen[1] && seen[2] && seen[3] && !seen[4]);
	/* all nodes pick the same pods */
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &first, &err), 0);
	assert_int_equal(resolve__pods(p, &o, "n2", NULL, &second, &err), 0);
	assert_true(json_equal(first.picked, second.picked));
	assert_int_equal(json_array_size(json_object_get(first.picked, "web/0")), 2);
	/* picks are stable: no pod joins, and a replaced pod stays a member */
	assert_members(p, &o, picked, "web/0: [web/web-2] web/web-5");
	put(p, make_pod("shop/web-0", "n1", "'app': 'web'", "10.1.0.9"));
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'web-2', 'uid': 'new'}, "
		    "'spec':{'nodeName': 'n1'}, 'status': {'phase': 'Running', 'podIP': "
		    "'10.1.0.22'}}"));
	assert_members(p, &o, picked, "web/0: web/web-2 web/web-5");
	assert_members(p, &o, strange, "web/0:");
	resolution__reset(&second);
	assert_int_equal(resolve__pods(p, &o, "n2", picked, &second, &err), 0);
	assert_true(json_equal(json_object_get(second.picked, "web/0"),
			       json_object_get(picked, "web/0")));
	json_decref(picked);
	json_decref(strange);
}

/* A terminating pod is not picked. */
static void test_pick_terminating(void **state)
{
	PODS p = pods__new();
	OBJECT o = object("'web': {'pods': {'labels': {'app': 'web'}}, 'pick': 'one'}", "");
	RESOLUTION r = {0};
	struct error err = {0};

	for (int i = 0; i < 5; i++)
		put(p,
		    json("{'metadata': {'namespace': 'shop', 'name': 'w%d', 'uid': '%d', "
			 "'labels':{'app': 'web'}, 'deletionTimestamp': '2026-01-01T00:00:00Z'}, "
			 "'status':{'phase': 'Running', 'podIP': '10.1.0.1'}}",
			 i, i));
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), -ENOENT);
	assert_string_equal(err.msg, "spec.endpoints.web: all pods that match are terminating");
	put(p, make_pod("shop/w9", "n1", "'app': 'web'", "10.1.0.9"));
	assert_members(p, &o, NULL, "web/0: web/w9");
}

static void test_nothing(void **state)
{
	PODS p = cluster();

#define NOTHING(what) "spec.endpoints.e: nothing matches " what ": "
	fails(p, "'e': {'pods': {'namespace': 'shpo'}}", "", -ENOENT,
	      NOTHING("pods:shpo") "no pod is in namespace `shpo`; did you mean `shop`?");
	fails(p, "'e': {'pods': {'namespaces': ['a', 'b']}}", "", -ENOENT,
	      NOTHING("pods:of a,b") "no pod is in namespace `b`; expected shop, other, "
				     "kube-system");
	fails(p, "'e': {'pods': {'node': 'n4'}}", "", -ENOENT,
	      NOTHING("pods:shop (node n4)") "no pod is on node `n4`; expected n1, n2, n3");
	fails(p, "'e': {'pods': {'node': 'n3'}}", "", -ENOENT,
	      NOTHING("pods:shop (node n3)") "no pod meets all of its conditions");
	fails(p, "'e': {'pods': {'name': 'wep-1'}}", "", -ENOENT,
	      NOTHING("pod:shop/wep-1") "no pod is named `wep-1`; did you mean `web-1`?");
	fails(p, "'e': {'pods': {'names': ['other/web-2']}}", "", -ENOENT,
	      NOTHING("pods:other/web-2") "no pod is named `web-2`; did you mean `web-1`?");
	fails(p, "'e': {'pods': {'labels': {'app': 'wep'}}}", "", -ENOENT,
	      NOTHING("pods:shop/app=wep") "of 6 pods in its namespaces none has app=wep; there, "
					   "`app` is web, db");
	fails(p, "'e': {'pods': {'labels': {'ap': 'web'}}}", "", -ENOENT,
	      NOTHING("pods:shop/ap=web") "of 6 pods in its namespaces none has ap=web; none has a "
					  "label `ap`");
	fails(p, "'e': {'pods': {'name': 'db-0'}, 'not': {'pods': {'labels': {'app': 'db'}}}}", "",
	      -ENOENT,
	      NOTHING("pod:shop/db-0 but not pods:shop/app=db") "pod `shop/db-0` is Running and "
								"has an address, but another "
								"condition of the selector does "
								"not match");
	fails(p, "'e': {'pods': {'labels': {'app': 'db'}}, 'not': {'pods': {'name': 'db-0'}}}", "",
	      -ENOENT,
	      NOTHING("pods:shop/app=db but not pod:shop/db-0") "`not` excludes all matching pods (1)");
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'db-0', 'uid': '7', 'labels': "
		    "{'app':'db'}}, 'status': {'phase': 'Pending'}}"));
	fails(p, "'e': {'pods': {'labels': {'app': 'db'}}}", "", -ENOENT,
	      NOTHING("pods:shop/app=db") "1 match, but none of them has an address and still "
					  "runs");
	fails(p, "'e': {'pods': {'name': 'db-0'}}", "", -ENOENT,
	      NOTHING("pod:shop/db-0") "pod `shop/db-0` is Pending and has no address");
}

static void test_refused(void **state)
{
	PODS p = cluster();
	OBJECT all = object("'a': {'pods': {'namespaces': ['shop', 'other', 'kube-system']}}", "");
	OBJECT web = object(WEB, ", 'maxEndpoints': 5");
	OBJECT most =
		object("'a': {'pods': {'expressions': [{'key': 'app', 'operator': 'In', 'values': "
		       "['web', 'agent']}]}, 'not': {'pods': {'names': ['shop/web-2', "
		       "'shop/web-3', 'shop/web-4', 'shop/web-5', 'shop/web-6']}}}",
		       "");
	json_t *none = json_object();
	RESOLUTION r = {0};
	struct error err = {0};

	fails(p, "'a': {'pods': {'namespaces': ['shop', 'other', 'kube-system']}}", "", -EINVAL,
	      "spec.endpoints.a: the selector matches all 8 pods of the cluster; to allow that, "
	      "set spec.maxEndpoints");
	fails(p, WEB, ", 'maxEndpoints': 4", -EINVAL,
	      "spec.maxEndpoints: the selectors match 5 pods, 4 are allowed");
	/* each pod counts once */
	fails(p, WEB ", 'w': {'pods': {'namespace': 'shop'}}", ", 'maxEndpoints': 5", -EINVAL,
	      "spec.maxEndpoints: the selectors match 6 pods, 5 are allowed");
	assert_members(p, &web, NULL,
		       "web/0: web/web-1 [web/web-2] web/web-3 [web/web-4] web/web-5");
	/* the limit also applies later */
	put(p, make_pod("shop/web-6", "n1", "'app': 'web'", "10.1.0.6"));
	assert_int_equal(resolve__pods(p, &web, "n1", none, &r, &err), -EINVAL);
	/* all but one is allowed, even if it becomes all later */
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'agent', 'uid': 'h', 'labels': "
		    "{'app':'agent'}}, 'spec': {'nodeName': 'n1', 'hostNetwork': true}, "
		    "'status':{'phase': 'Running', 'podIP': '192.168.0.1'}}"));
	fails(p, "'a': {'pods': {'labels': {'app': 'agent'}}}", "", -EINVAL,
	      "spec.endpoints.a: pod `shop/agent` uses hostNetwork: a fault on it would hit the node");
	/* other pods match too: they are selected, with a warning */
	assert_int_equal(resolve__pods(p, &most, "n1", NULL, &r, &err), 0);
	assert_string_equal(members(&r), "a/0: a/web-1");
	assert_string_equal(
		r.left_out,
		"spec.endpoints.a: left out, with hostNetwork, so a fault would hit the node: shop/agent");
	resolution__reset(&r);
	assert_int_equal(resolve__pods(p, &all, "n1", none, &r, &err), 0);
	assert_int_equal(r.n_all, 9);
	json_decref(none);
}

static void assert_left_out(const struct pods *p, const char *endpoints, const char *more,
			    const char *expected)
{
	OBJECT o = object(endpoints, more);
	RESOLUTION r = {0};
	struct error err = {0};

	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	assert_string_equal(r.left_out ?: "", expected);
}

static void put_web(struct pods *p, const char *name, const char *meta, const char *status)
{
	put(p, json("{'metadata': {'namespace': 'shop', 'name': '%s', 'uid': '%s', 'labels': "
		    "{'app': 'web'}%s}, 'spec': {'nodeName': 'n1'}, 'status': {%s}}",
		    name, name, meta, status));
}

#define KILL(how) ", 'faults': [{'at': '0s', 'for': '1s', 'to': 'web', 'kill': {" how "}}]"
#define LEFT_OUT "spec.endpoints.web: left out, "
#define NO_ADDRESS LEFT_OUT "without an address: shop/p1, shop/p2, shop/p3 and 2 more"

static void test_left_out(void **state)
{
	PODS p = cluster();

	assert_left_out(p, WEB, KILL("'delete': true"), "");
	put_web(p, "done", "", "'phase': 'Succeeded', 'podIP': '10.1.0.70'");
	put_web(p, "old", ", 'deletionTimestamp': '2027-01-01T00:00:00Z'",
		"'phase': 'Running', 'podIP': '10.1.0.71', 'containerStatuses': [{'name': 'c', "
		"'containerID': 'containerd://0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef'}]");
	assert_left_out(p, WEB, "", "");
	assert_left_out(p, WEB, KILL("'delete': true"), LEFT_OUT "terminated: shop/done");
	assert_left_out(p, "'web': {'pods': {'labels': {'app': 'web'}}, 'pick': 'one'}", "",
			LEFT_OUT "terminating: shop/old");
	assert_left_out(p, WEB, KILL("'container': 'c'"),
			LEFT_OUT
			"without a container `c`: shop/web-1, shop/web-2, shop/web-3 and 2 more");
	for (char name[] = "p5"; name[1] > '0'; name[1]--)
		put_web(p, name, "", "'phase': 'Pending'");
	assert_left_out(p, WEB, "", NO_ADDRESS);
	assert_left_out(p, WEB, KILL("'delete': true"),
			NO_ADDRESS "\n" LEFT_OUT "terminated: shop/done");
}

static void test_unscheduled(void **state)
{
	json_auto_t *j = json(
		"{'apiVersion': 'chaos-mesh.org/v1alpha1', 'kind': 'PodChaos', 'metadata': {'name': 'x', "
		"'namespace': 'shop', 'uid': '1'}, 'spec': {'action': 'pod-kill', 'mode': 'all', "
		"'selector': {'labelSelectors': {'app': 'new'}}}}");
	PODS p = cluster();
	OBJECT o = {0};
	RESOLUTION r = {0};
	struct error err = {0};

	assert_int_equal(object__load(j, &o, &err), 0);
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'a', 'uid': 'uid-a', 'labels': "
		    "{'app': 'new'}}, 'status': {'phase': 'Pending'}}"));
	assert_int_equal(resolve__pods(p, &o, "n2", NULL, &r, &err), 0);
	assert_int_equal(r.n_local, 1);
	assert_members(p, &o, r.picked, "selected/0: [selected/a]");
	/* It stays with n2 when it is scheduled, but other pods belong to their own node. */
	put(p, make_pod("shop/a", "n1", "'app': 'new'", "10.1.0.60"));
	put(p, make_pod("shop/b", "n1", "'app': 'new'", "10.1.0.61"));
	assert_members(p, &o, r.picked, "selected/0: [selected/a] selected/b");
}

static void put_created(struct pods *p, const char *name, const char *role, const char *time)
{
	json_t *pod = make_pod(name, "n1", role, "10.1.0.60");

	json_object_set_new(json_object_get(pod, "metadata"), "creationTimestamp",
			    json_sprintf("2026-01-31T%s:00Z", time));
	put(p, pod);
}

static void test_labels_that_move(void **state)
{
	json_auto_t *j = json(
		"{'apiVersion': 'chaos-mesh.org/v1alpha1', 'kind': 'PodChaos', 'metadata': {'name': 'x', "
		"'namespace': 'shop', 'uid': '1', 'creationTimestamp': '2026-01-31T12:00:00Z'}, "
		"'spec': {'action': 'pod-failure', 'mode': 'all', 'duration': '9s', "
		"'selector': {'labelSelectors': {'role': 'primary'}}}}");
	PODS p = cluster();
	OBJECT o = {0};
	RESOLUTION r = {0};
	struct error err = {0};

	assert_int_equal(object__load(j, &o, &err), 0);
	put_created(p, "shop/a", "'role': 'primary'", "12:01");
	put_created(p, "shop/b", "'role': 'replica'", "12:01");
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	put_created(p, "shop/a", "'role': 'replica'", "12:01");
	put_created(p, "shop/b", "'role': 'primary'", "12:01");
	assert_members(p, &o, r.picked, "selected/0: selected/a");
	put_created(p, "shop/c", "'role': 'primary'", "12:02");
	assert_members(p, &o, r.picked, "selected/0: selected/a selected/c");
}

static void test_labels_that_move_in_a_workflow(void **state)
{
	json_auto_t *j = json(
		"{'apiVersion': 'chaos-mesh.org/v1alpha1', 'kind': 'Workflow', 'metadata': {'name': 'x', "
		"'namespace': 'shop', 'uid': '1'}, 'spec': {'entry': 'e', 'templates': [{'name': 'e', "
		"'templateType': 'PodChaos', 'deadline': '9s', 'podChaos': {'action': 'pod-failure', "
		"'mode': 'all', 'selector': {'labelSelectors': {'role': 'primary'}}}}]}}");
	json_auto_t *expected = json("['shop/b']");
	PODS p = cluster();
	OBJECT o = {0};
	RESOLUTION r = {0}, later = {0};
	struct error err = {0};

	assert_int_equal(object__load(j, &o, &err), 0);
	put_created(p, "shop/a", "'role': 'primary'", "11:00");
	put_created(p, "shop/b", "'role': 'replica'", "11:00");
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	put_created(p, "shop/a", "'role': 'replica'", "11:00");
	put_created(p, "shop/b", "'role': 'primary'", "11:00");
	assert_int_equal(resolve__pods(p, &o, "n1", r.picked, &later, &err), 0);
	assert_true(json_equal(later.members, r.members) && json_equal(later.picked, r.picked));
	assert_true(
		json_equal(json_object_iter_value(json_object_iter(later.replacements)), expected));
}

/* Two pods are gone before the step, and only one has a successor. */
static void test_step_takes_the_pods_that_exist(void **state)
{
	static const char *const modes[] = {"'all'", "'fixed', 'value': '2'", NULL};

	for (size_t i = 0; modes[i]; i++) {
		json_auto_t *j = json(
			"{'apiVersion': 'chaos-mesh.org/v1alpha1', 'kind': 'Workflow', 'metadata': {'name': 'x', "
			"'namespace': 'shop', 'uid': '1'}, 'spec': {'entry': 'e', 'templates': [{'name': 'e', "
			"'templateType': 'PodChaos', 'deadline': '9s', 'podChaos': {'action': 'pod-failure', "
			"'mode': %s, 'selector': {'labelSelectors': {'role': 'primary'}}}}]}}",
			modes[i]);
		PODS before = pods__new();
		PODS p = pods__new();
		OBJECT o = {0};
		RESOLUTION r = {0}, later = {0};
		struct error err = {0};

		assert_int_equal(object__load(j, &o, &err), 0);
		put_created(before, "shop/a", "'role': 'primary'", "11:00");
		put_created(before, "shop/b", "'role': 'primary'", "11:00");
		assert_int_equal(resolve__pods(before, &o, "n1", NULL, &r, &err), 0);
		put_created(p, "shop/q", "'role': 'primary'", "11:01");
		assert_int_equal(resolve__pods(p, &o, "n1", r.picked, &later, &err), 0);
		json_object_update(r.picked, later.replacements);
		/* Once the step has begun, no more replacements are applied. */
		put_created(p, "shop/q", "'role': 'replica'", "11:01");
		put_created(p, "shop/r", "'role': 'primary'", "11:01");
		assert_members(p, &o, r.picked, "selected/0: selected/q");
	}
}

static void move_label_to_sender(const char *mode)
{
	json_auto_t *j = json(
		"{'apiVersion': 'chaos-mesh.org/v1alpha1', 'kind': 'Workflow', 'metadata': {'name': 'x', "
		"'namespace': 'shop', 'uid': '1'}, 'spec': {'entry': 'e', 'templates': [{'name': 'e', "
		"'templateType': 'Parallel', 'children': ['f', 'ok']}, {'name': 'ok', 'templateType': "
		"'StatusCheck', 'deadline': '9s', 'statusCheck': {'mode': 'Continuous', 'type': 'HTTP', "
		"'http': {'url': 'http://web', 'criteria': {'statusCode': '200'}}}}, {'name': 'f', "
		"'templateType': 'PodChaos', 'deadline': '9s', 'podChaos': {'action': 'pod-failure', "
		"'mode': '%s', 'selector': {'labelSelectors': {'role': 'primary'}}}}]}}",
		mode);
	json_auto_t *expected = json("['shop/a']");
	PODS p = pods__new();
	OBJECT o = {0};
	RESOLUTION r = {0}, leaderless = {0}, moved = {0}, later = {0};
	struct error err = {0};

	assert_int_equal(object__load(j, &o, &err), 0);
	put_created(p, "shop/a", "'role': 'primary'", "11:00");
	put_created(p, "shop/b", "'role': 'replica'", "11:00");
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	put_created(p, "shop/a", "'role': 'replica'", "11:00");
	assert_int_equal(resolve__pods(p, &o, "n1", r.picked, &leaderless, &err), 0);
	assert_true(json_is_array(json_object_get(leaderless.replacements, "selected/0")));
	json_object_update(r.picked, leaderless.replacements);
	assert_members(p, &o, r.picked, "selected/0:; checks/0: checks/b");
	put_created(p, "shop/b", "'role': 'primary'", "11:00");
	assert_int_equal(resolve__pods(p, &o, "n1", r.picked, &moved, &err), 0);
	assert_null(json_object_get(moved.replacements, RESOLVE_SENDER));
	json_object_update(r.picked, moved.replacements);
	assert_int_equal(resolve__pods(p, &o, "n1", r.picked, &later, &err), 0);
	assert_true(json_equal(json_object_get(later.replacements, RESOLVE_SENDER), expected));
	assert_string_equal(resolve__check_node(&o, later.members), "");
}

static void test_label_that_moves_to_the_sender(void **state)
{
	move_label_to_sender("all");
	move_label_to_sender("one");
}

/* `mode: one` twice on the same labels: one pod against another, under each seed. */
static void test_one_against_another(void **state)
{
	PODS p = cluster();

	for (int seed = 0; seed < 20; seed++) {
		OBJECT o = object("'a': {'pods': {'labels': {'app': 'web'}}, 'pick': 'one'}, 'b': "
				  "{'pods': {'labels': {'app': 'web'}}, 'pick': 'one'}",
				  "");
		RESOLUTION r = {0};
		struct error err = {0};

		o.e->seed = (uint64_t)seed;
		assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
		assert_int_equal(r.n_all, 2);
	}
}

/* The work is the product of the selectors and the pods, and a tenant creates both. */
static void test_work_is_bounded(void **state)
{
	json_auto_t *j =
		json("{'apiVersion': 'netchaos.dev/v1alpha1', 'kind': 'Experiment', 'metadata': "
		     "{'name': 'x', 'namespace': 'shop', 'uid': '1'}, 'spec': {'duration': '30s', "
		     "'endpoints': {}}}");
	json_t *endpoints = json_object_get(json_object_get(j, "spec"), "endpoints");
	PODS p = cluster();
	OBJECT o = {0};
	RESOLUTION r = {0}, again = {0};
	struct error err = {0};
	char name[32];

	for (int i = 0; i < 1000; i++) {
		snprintf(name, sizeof(name), "e%d", i);
		json_object_set_new(endpoints, name, json("{'pods': {'name': 'web-1'}}"));
	}
	assert_int_equal(object__load(j, &o, &err), 0);
	/* Pods that it may not select do not count. */
	for (int i = 0; i < 25000; i++) {
		snprintf(name, sizeof(name), "closed/c%d", i);
		put(p, make_pod(name, "n2", "", "10.2.0.1"));
	}
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
	for (int i = 0; i < 25000; i++) {
		snprintf(name, sizeof(name), "shop/s%d", i);
		put(p, make_pod(name, "n2", "", "10.2.0.1"));
	}
	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &again, &err), -EPERM);
	assert_non_null(strstr(err.msg, "too much work"));
}

static void test_steps_pick_independently(void **state)
{
	json_auto_t *j = json(
		"{'apiVersion': 'chaos-mesh.org/v1alpha1', 'kind': 'Workflow', 'metadata': {'name': 'x', "
		"'namespace': 'shop', 'uid': '1'}, 'spec': {'entry': 'e', 'templates': [{'name': 'e', "
		"'templateType': 'Serial', 'children': ['f', 'f']}, {'name': 'f', 'deadline': '9s', "
		"'templateType': 'NetworkChaos', 'networkChaos': {'action': 'partition', 'mode': 'one', "
		"'selector': {'namespaces': ['shop']}, 'target': {'mode': 'one', 'selector': {'namespaces': ['shop']}}}}]}}");
	PODS p = pods__new();
	OBJECT o = {0};
	struct error err = {0};
	int same = 0;

	assert_int_equal(object__load(j, &o, &err), 0);
	put_created(p, "shop/a", "", "11:00");
	put_created(p, "shop/b", "", "11:00");
	put_created(p, "shop/c", "", "11:00");
	for (o.e->seed = 0; o.e->seed < 300; o.e->seed++) {
		RESOLUTION r = {0};
		const json_t *second;

		assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
		second = json_object_get(r.picked, "selected-2/0");
		same += json_equal(json_object_get(r.picked, "selected/0"), second);
		assert_false(json_equal(json_object_get(r.picked, "target-2/0"), second));
	}
	/* One in three, within four standard deviations. */
	assert_in_range(same, 67, 133);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_members),
		cmocka_unit_test(test_instance_names),
		cmocka_unit_test(test_churn),
		cmocka_unit_test(test_pick),
		cmocka_unit_test(test_pick_terminating),
		cmocka_unit_test(test_nothing),
		cmocka_unit_test(test_refused),
		cmocka_unit_test(test_left_out),
		cmocka_unit_test(test_unscheduled),
		cmocka_unit_test(test_labels_that_move),
		cmocka_unit_test(test_labels_that_move_in_a_workflow),
		cmocka_unit_test(test_label_that_moves_to_the_sender),
		cmocka_unit_test(test_step_takes_the_pods_that_exist),
		cmocka_unit_test(test_one_against_another),
		cmocka_unit_test(test_container),
		cmocka_unit_test(test_work_is_bounded),
		cmocka_unit_test(test_steps_pick_independently),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}

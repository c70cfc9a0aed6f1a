// SPDX-License-Identifier: GPL-2.0-only
/* What an administrator allows an object of a namespace: pods of others, networks, quotas. */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "resolve.h"

#define FORBIDDEN(ns)                                                                           \
	"spec.endpoints.e: an object of namespace `shop` may not select pods of namespace `" ns \
	"`; an administrator can allow it there by the annotation netchaos.dev/allow-from: shop"
#define NETWORK(what)                                                                           \
	"spec.endpoints.e: an object of namespace `shop` may not select `" what                 \
	"`; an administrator can allow it by the annotation netchaos.dev/allow-networks: " what \
	" of that namespace"

static int resolves(const struct pods *p, const struct cluster_object *o)
{
	RESOLUTION r = {0};
	struct error err = {0};

	return resolve__pods(p, o, "n1", NULL, &r, &err);
}

/* Set allow-from of the namespace `other` to @rights at @time, or with NULL at an unknown time. */
static void grant_rights(json_t *grants, const char *time)
{
	json_t *ns = json(
		"{'metadata': {'name': 'other', 'creationTimestamp': '2020-01-01T00:00:00Z', "
		"'annotations': {'netchaos.dev/allow-from': '@rights'}, 'managedFields': ["
		"{'time': '2030-01-01T00:00:00Z', 'fieldsV1': {'f:status': {}}}, {'time': '%s', "
		"'fieldsV1': {'f:metadata': {'f:annotations': {'f:%s': {}}}}}]}}",
		time ?: "2020-01-01T00:00:00Z", time ? "netchaos.dev/allow-from" : "x");

	assert_true(access__update_grants(grants, ns, false));
	json_decref(ns);
}

/* By default an object reaches only its own namespace, and learns nothing about others. */
static void test_foreign(void **state)
{
	static const struct {
		const char *endpoint, *message;
	} cases[] = {
		{"'pods': {'namespace': 'other'}", FORBIDDEN("other")},
		{"'pods': {'namespaces': ['shop', 'other']}", FORBIDDEN("other")},
		{"'pods': {'names': ['shop/web-1', 'other/web-1']}", FORBIDDEN("other")},
		{"'pods': {'fields': {'metadata.namespace': 'other'}}", FORBIDDEN("other")},
		/* the message does not reveal which namespaces exist */
		{"'pods': {'namespace': 'othre'}", FORBIDDEN("othre")},
		{"'cidr': '10.1.0.99'", NETWORK("10.1.0.99/32")},
		{"'host': 'db.example.org'", NETWORK("db.example.org")},
	};
	json_t *grants = json_object(), *none = json_object(), *input, *gone;
	PODS p = cluster();
	OBJECT any = object("'e': {'pods': {'namespaces': ['shop', 'other']}}", "");

	pods__set_grants(p, grants);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char endpoint[200];

		snprintf(endpoint, sizeof(endpoint), "'e': {%s}", cases[i].endpoint);
		fails(p, endpoint, "", -EPERM, cases[i].message);
	}
	/* also when the run has begun */
	assert_members(p, &any, none,
		       "e/0: [e/shop.db-0] e/shop.web-1 [e/shop.web-2] e/shop.web-3 "
		       "[e/shop.web-4] e/shop.web-5");
	fails(p, "'e': {'pods': {'node': 'n3'}}", "", -ENOENT,
	      "spec.endpoints.e: nothing matches pods:shop (node n3): no pod is on node `n3`; "
	      "expected n1, n2");
	/* a status that somebody else wrote */
	input = json("{'e/0': ['other/web-1', 'shop/web-1']}");
	{
		OBJECT one = object("'e': {'pods': {'node': 'n1'}, 'pick': 'one'}", "");

		assert_members(p, &one, input, "e/0: e/web-1");
	}
	json_decref(input);

	grant(grants, "other", "qa, shop", "");
	grant(grants, "shop", "qa", "10.1.0.96/27 db.example.org");
	assert_members(p, &any, none,
		       "e/0: [e/other.web-1] [e/shop.db-0] e/shop.web-1 [e/shop.web-2] "
		       "e/shop.web-3 [e/shop.web-4] e/shop.web-5");
	fails(p, "'e': {'cidr': '10.1.0.95'}", "", -EPERM, NETWORK("10.1.0.95/32"));
	fails(p, "'e': {'cidr': '10.1.0.0/24'}", "", -EPERM, NETWORK("10.1.0.0/24"));
	{
		OBJECT o = object("'e': {'pods': {'namespace': 'other'}}, 'n': {'cidr': "
				  "'10.1.0.99'}, 'h': {'host': 'db.example.org'}",
				  "");

		assert_members(p, &o, NULL, "e/0: [e/web-1]");
		gone = json("{'metadata': {'name': 'other'}}");
		assert_true(access__update_grants(grants, gone, true));
		json_decref(gone);
		/* a revoked permission also applies to a run in progress */
		assert_members(p, &o, none, "e/0:");
	}
	/* admission has checked only the namespaces that the object names */
	grant_rights(grants, "2027-01-01T00:00:00Z");
	/* and only if the policy and its binding existed when the object was created */
	any.created_ns = 1800000000LL * NS_PER_S;
	assert_int_equal(resolves(p, &any), -ENOENT);
	for (size_t k = 0; k < ACCESS_ADMISSION_KINDS; k++)
		assert_true(access__update_admission(grants, k, NULL, false));
	assert_int_equal(resolves(p, &any), -EPERM);
	input = json("{'metadata': {'name': 'netchaos-namespaces', 'creationTimestamp': "
		     "'2027-01-15T08:00:00Z'}}");
	for (size_t k = 0; k < ACCESS_ADMISSION_KINDS; k++)
		assert_true(access__update_admission(grants, k, input, false));
	json_decref(input);
	assert_int_equal(resolves(p, &any), -EPERM);
	any.created_ns += 2 * NS_PER_S;
	assert_members(p, &any, none,
		       "e/0: [e/other.web-1] [e/shop.db-0] e/shop.web-1 [e/shop.web-2] "
		       "e/shop.web-3 [e/shop.web-4] e/shop.web-5");
	input = json("{'e/0': ['other/web-1', 'shop/web-1']}");
	{
		OBJECT one = object("'e': {'pods': {'node': 'n1'}, 'pick': 'one'}", "");

		assert_members(p, &one, input, "e/0: e/web-1");
	}
	json_decref(input);
	{
		OBJECT o = object("'e': {'pods': {'namespace': 'other'}}", "");

		o.created_ns = any.created_ns;
		assert_members(p, &o, NULL, "e/0: [e/web-1]");
		/* under an earlier value of the annotation, admission may not have checked it */
		grant_rights(grants, "2027-01-16T08:00:00Z");
		assert_int_equal(resolves(p, &o), -EPERM);
		assert_members(p, &o, none, "e/0:");
		grant_rights(grants, NULL);
		assert_int_equal(resolves(p, &o), -EPERM);
		grant_rights(grants, "2027-01-01T00:00:00Z");
		assert_int_equal(resolves(p, &o), 0);
		/* nor under an earlier version of the policy */
		input = json("{'metadata': {'name': 'netchaos-namespaces', 'generation': 2, "
			     "'creationTimestamp': '2027-01-15T08:00:00Z', 'managedFields': "
			     "[{'time': '2027-01-16T08:00:00Z', 'fieldsV1': {'f:spec': {}}}]}}");
		assert_true(access__update_admission(grants, 0, input, false));
		json_decref(input);
		assert_int_equal(resolves(p, &o), -EPERM);
	}
	grant(grants, "7", "@rights", "");
	fails(p, "'e': {'pods': {'namespace': 7}}", "", -EPERM,
	      "spec.endpoints.e: an object of namespace `shop` may not select pods of namespace "
	      "`7`; an administrator can allow it there by the annotation netchaos.dev/allow-from: "
	      "shop");
	pods__set_grants(p, NULL);
	fails(p, "'e': {'pods': {'namespace': 'other'}}", "", -ENOENT,
	      "spec.endpoints.e: the annotations of namespaces are not known yet");
	json_decref(grants);
	json_decref(none);
}

/* 405 pods are within the quota, but 50 selectors repeat them. */
static void test_members(void **state)
{
	_cleanup_(cleanup_text) struct text t = {0};
	PODS p = cluster();

	for (int i = 0; i < 400; i++) {
		char path[32], ip[32];

		snprintf(path, sizeof(path), "shop/more-%d", i);
		snprintf(ip, sizeof(ip), "10.2.%d.%d", i / 200, i % 200 + 1);
		put(p, make_pod(path, "n1", "'app': 'web'", ip));
	}
	for (int i = 0; i < 50; i++)
		text__add(&t, "%s'e%d': {'pods': {'labels': {'app': 'web'}}}", i ? ", " : "", i);
	fails(p, t.v, "", -EPERM,
	      "spec.endpoints.e9: more than 20000 pods, counting a pod once for each selector or "
	      "step that selects it");
}

static void test_quota(void **state)
{
#define QUOTA(n, what, may, key)                                                                   \
	n " " what "; an object of namespace `shop` may have " may "; an administrator can allow " \
	  "more by the annotation netchaos.dev/quota: " key " of that namespace"
	static const char load[] =
		", 'observe': {'workloads': [{'name': 'w', 'system': 'redis', 'check': 'set', "
		"'endpoints': ['web'], 'clients': 90, 'rate': '1500/s'}, {'name': 'x', 'system': "
		"'redis', 'check': 'set', 'endpoints': ['web'], 'clients': 10, 'rate': '501/s'}]}";
	json_t *grants = json_object(),
	       *more = json("{'metadata': {'name': 'shop', 'annotations': {'netchaos.dev/quota': "
			    "'runs=9, rate=3000 pods=4'}}}"),
	       *few = json("{'metadata': {'name': 'shop', 'annotations': {'netchaos.dev/quota': "
			   "'probes=5'}}}"),
	       *clients = json("{'metadata': {'name': 'shop', 'annotations': "
			       "{'netchaos.dev/quota': 'rate=3000 clients=99'}}}");
	PODS p = cluster();

	pods__set_grants(p, grants);
	fails(p, WEB, load, -EPERM,
	      "spec.observe.workloads: " QUOTA("2001", "operations per second", "2000",
					       "rate=2001"));
	fails(p, WEB,
	      ", 'observe': {'workloads': [{'name': 'w', 'system': 'redis', 'check': 'set', "
	      "'endpoints': ['web'], 'clients': 3, 'mode': 'closed', 'think': '0s'}]}",
	      -EPERM,
	      "spec.observe.workloads: " QUOTA("30000", "operations per second", "2000",
					       "rate=30000"));
	assert_true(access__update_grants(grants, few, false));
	fails(p, WEB,
	      ", 'observe': {'roles': [{'resource': 'a', 'system': 'etcd', 'endpoints': ['web']}], "
	      "'probes': [{'name': 'b', 'http': "
	      "\"http://web/\", "
	      "'endpoints': ['web']}]}",
	      -EPERM, "spec.observe: " QUOTA("6", "probes on one node", "5", "probes=6"));
	assert_int_equal(quota__of(p, "shop", QUOTA_RUNS), 8);
	assert_true(access__update_grants(grants, more, false));
	assert_int_equal(quota__of(p, "shop", QUOTA_RUNS), 9);
	fails(p, WEB, load, -EPERM, "spec.endpoints: " QUOTA("5", "pods", "4", "pods=5"));
	assert_true(access__update_grants(grants, clients, false));
	fails(p, WEB, load, -EPERM,
	      "spec.observe.workloads: " QUOTA("100", "clients", "99", "clients=100"));
	json_decref(clients);
	json_decref(more);
	json_decref(few);
	json_decref(grants);
}

/* Each of these workloads may grow to 100 clients, in three processes on n1. */
static void test_memory_quota(void **state)
{
	_cleanup_(cleanup_text) struct text t = {0};
	PODS p = cluster();

	text__add(&t, ", 'observe': {'workloads': [");
	for (int i = 0; i < 7; i++)
		text__add(
			&t,
			"%s{'name': 'w%d', 'system': 'http', 'url': 'http://web/', 'clients': 5, 'endpoints': ['web']}",
			i ? "," : "", i);
	text__add(&t, "]}");
	fails(p, WEB, t.v, -EPERM,
	      "spec: " QUOTA("218", "MiB of memory on one node", "200", "memory=218"));
	t.n = 0;
	text__add(&t, ", 'faults': [");
	for (int i = 0; i < 10; i++)
		text__add(
			&t,
			"%s{'at': '%dus', 'every': '100us', 'for': '1us', 'times': 100000, 'to': 'web', 'loss': '50%%'}",
			i ? "," : "", i + 1);
	text__add(&t, "]");
	fails(p, WEB, t.v, -EPERM,
	      "spec: " QUOTA("236", "MiB of memory on one node", "200", "memory=236"));
}

/* Selecting a pod, even one of the object's own namespace, gives no access to its logs. */
static void test_logs(void **state)
{
	static const struct {
		const char *name, *ns, *from, *logs;
		bool allowed;
	} cases[] = {
		{"its own namespace, by default", "shop", "*", "", false},
		{"its own namespace", "shop", "", "shop", true},
		{"allowed to others", "shop", "", "qa, shopping", false},
		{"another namespace, by default", "other", "shop", "", false},
		{"another namespace", "other", "shop", "qa, shop", true},
		{"allowed to all", "other", "shop", "*", true},
		{"pods that it may not select", "other", "qa", "shop", false},
		{"admission does not check access to logs", "other", "shop", "@rights", false},
	};
	OBJECT o = object(WEB, "");
	PODS p = cluster();

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		json_auto_t *grants = json_object();
		json_auto_t *ns = json("{'metadata': {'name': '%s', 'annotations': {"
				       "'netchaos.dev/allow-from': '%s', "
				       "'netchaos.dev/allow-logs': '%s'}}}",
				       cases[i].ns, cases[i].from, cases[i].logs);
		json_auto_t *expected = cases[i].allowed ? json("{'%s': true}", cases[i].ns) : NULL;
		struct error err = {0};
		RESOLUTION r = {0};
		const json_t *logs;

		access__update_grants(grants, ns, false);
		pods__set_grants(p, grants);
		assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), 0);
		logs = json_object_get(r.members, "logs");
		if (expected ? !json_equal(logs, expected) : logs != NULL)
			fail_msg("%s", cases[i].name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_foreign),	     cmocka_unit_test(test_quota),
		cmocka_unit_test(test_memory_quota), cmocka_unit_test(test_members),
		cmocka_unit_test(test_logs),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}

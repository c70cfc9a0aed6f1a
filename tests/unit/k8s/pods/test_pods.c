// SPDX-License-Identifier: GPL-2.0-only
/* The cache of pods and nodes: what it stores, lookups, and its memory usage. */
#include "unit/k8s/cluster.h"

#include "k8s/pods/pods.c" /* to measure the memory that its layout takes */

#include "lib/algo/rng.h"

static const struct pod *by_uid(const struct pods *p, const char *uid)
{
	const struct pod *pod;
	size_t i = 0;

	while ((pod = pods__at(p, i++)) && strcmp(pod__info(p, pod).uid, uid) != 0)
		;
	return pod;
}

static size_t pool_bytes(const struct label_pool *t)
{
	size_t n = t->n * sizeof(void *) + t->index.n_slots * 16;

	for (uint32_t i = 0; i < t->n; i++)
		n += t->v[i] ? sizeof(uint32_t) + strlen(label_pool__get(t, i)) + 1 : 0;
	return n;
}

/* Memory in use, without the allocator's overhead. */
static size_t bytes_of(const struct pods *p)
{
	size_t n = (p->n + p->n_nodes) * sizeof(void *) +
		   (p->by_uid.n_slots + p->by_name.n_slots) * 16;

	for (size_t i = 0; i < p->n; i++)
		n += p->v[i]->size;
	for (size_t i = 0; i < p->n_nodes; i++)
		n += p->nodes[i] ? node__size(p->nodes[i]->n_labels) : 0;
	return n + pool_bytes(&p->namespaces) + pool_bytes(&p->node_names) + pool_bytes(&p->labels);
}

static void cleanup_json(json_t **j)
{
	json_decref(*j);
}

#define JSON __attribute__((cleanup(cleanup_json))) json_t *
#define PODS __attribute__((cleanup(cleanup_pods))) struct pods *

static void test_put(void **state)
{
	PODS p = pods__new();
	JSON full =
		json("{'kind': 'Pod', 'metadata': {'namespace': 'shop', 'name': 'web-1', 'uid': "
		     "'u1','labels': {'app': 'web', 'tier': ''}, 'annotations': {'team': "
		     "'a=b'},'deletionTimestamp': '2026-01-01T00:00:00Z'},'spec': {'nodeName': "
		     "'n1', 'hostNetwork': true}, 'status': {'phase': 'Running','podIP': "
		     "'10.1.0.5', 'podIPs': [{'ip': '10.1.0.5'}, {'ip': 'FD00:0::5'}]}}");
	JSON bare = json("{'metadata': {'namespace': 'shop', 'name': 'web-2', 'uid': 'u2'}}");
	struct pod_info f;
	char buf[46];

	assert_int_equal(pods__put(p, full), 1);
	assert_int_equal(pods__put(p, full), 0);
	assert_int_equal(pods__put(p, bare), 1);
	assert_int_equal(pods__count(p), 2);
	f = pod__info(p, by_uid(p, "u1"));
	assert_string_equal(f.ns, "shop");
	assert_string_equal(f.name, "web-1");
	assert_string_equal(f.uid, "u1");
	assert_string_equal(f.node, "n1");
	assert_true(f.host_network && f.deleting && f.phase == POD_RUNNING && f.n_ips == 2);
	assert_string_equal(pod__ip(by_uid(p, "u1"), 0, buf), "10.1.0.5");
	assert_string_equal(pod__ip(by_uid(p, "u1"), 1, buf), "fd00::5");
	assert_true(pod__is_alive(by_uid(p, "u1")));
	f = pod__info(p, pods__by_name(p, "shop", "web-2"));
	assert_true(!*f.node && !f.host_network && !f.deleting && f.phase == POD_PENDING &&
		    !f.n_ips);
	assert_false(pod__is_alive(by_uid(p, "u2")));
	assert_null(pods__by_name(p, "shop", "web"));
	assert_null(pods__by_name(p, "sho", "web-1"));
	assert_null(by_uid(p, "u"));

	/* an address is a change; a field that is not cached is not */
	json_object_set_new(full, "spec", json("{'nodeName': 'n1', 'hostNetwork': true, 'x': 1}"));
	assert_int_equal(pods__put(p, full), 0);
	json_object_set_new(full, "status", json("{'phase': 'Failed', 'podIP': '10.1.0.6'}"));
	assert_int_equal(pods__put(p, full), 1);
	assert_false(pod__is_alive(by_uid(p, "u1")));
	assert_string_equal(pod__ip(by_uid(p, "u1"), 0, buf), "10.1.0.6");

	/* a new pod of the same name replaces it, and survives the deletion of the first */
	json_object_set_new(json_object_get(bare, "metadata"), "uid", json("'u3'"));
	assert_int_equal(pods__put(p, bare), 1);
	assert_int_equal(pods__count(p), 2);
	assert_null(by_uid(p, "u2"));
	json_object_set_new(json_object_get(bare, "metadata"), "uid", json("'u2'"));
	assert_int_equal(pods__remove(p, bare), 0);
	assert_non_null(pods__by_name(p, "shop", "web-2"));
	/* without a UID, the pod is removed by name */
	json_object_del(json_object_get(bare, "metadata"), "uid");
	assert_int_equal(pods__remove(p, bare), 1);
	assert_int_equal(pods__remove(p, bare), 0);
	assert_int_equal(pods__remove(p, full), 1);
	assert_int_equal(pods__count(p), 0);
}

#define META "'metadata': {'namespace': 'a', 'name': 'b', 'uid': 'c'"

/* Only containers that have an ID are cached. */
static void test_containers(void **state)
{
	PODS p = pods__new();
	JSON obj = json(
		"{'metadata': {'namespace': 'shop', 'name': 'web-1', 'uid': 'u1'}, 'status': "
		"{'containerStatuses': ["
		"{\"name\": \"app\", \"containerID\": \"containerd://0123456789abcdef0011\"}, "
		"{\"name\": \"waits\"}, {\"name\": \"short\", \"containerID\": \"x://abc\"}, "
		"{\"name\": \"odd\", \"containerID\": \"x://0x 1-2+3 4 5 6 7 8 9\"}, "
		"{\"name\": \"log\", \"containerID\": \"docker://fedcba9876543210\"}], "
		"'initContainerStatuses': ["
		"{\"name\": \"proxy\", \"containerID\": \"containerd://1111111111111111\"}]}}");
	const struct pod *pod;
	char id[17];

	assert_int_equal(pods__put(p, obj), 1);
	pod = by_uid(p, "u1");
	assert_string_equal(pod__container(p, pod, 0, id), "app");
	assert_string_equal(id, "0123456789abcdef");
	assert_string_equal(pod__container(p, pod, 1, id), "log");
	assert_string_equal(id, "fedcba9876543210");
	assert_string_equal(pod__container(p, pod, 2, id), "proxy");
	assert_null(pod__container(p, pod, 3, id));
}

/* A pod that gets too many labels must not be selected by those that it had. */
static void test_unreadable_update(void **state)
{
	PODS p = pods__new();

	assert_int_equal(put(p, json("{" META ", 'labels': {'a': 'b'}}}")), 1);
	assert_int_equal(put(p, json("{" META ", 'labels': false}}")), 1);
	assert_int_equal(pods__count(p), 0);
}

static void test_malformed(void **state)
{
	static const char *const bad[] = {
		"null",
		"[]",
		"'pod'",
		"7",
		"{}",
		"{'metadata': 1}",
		"{'metadata': {'namespace': 'a', 'name': 'b'}}",
		"{'metadata': {'namespace': 'a', 'uid': 'b'}}",
		"{'metadata': {'namespace': '', 'name': 'b', 'uid': 'c'}}",
		"{'metadata': {'namespace': 1, 'name': 'b', 'uid': 'c'}}",
		"{" META ", 'labels': []}}",
		"{" META ", 'labels': {'a': 1}}}",
		"{" META ", 'labels': {'a': null}}}",
		"{" META ", 'annotations': {'': 'x'}}}",
		"{" META ", 'deletionTimestamp': 5}}",
		"{" META "}, 'spec': 'x'}",
		"{" META "}, 'spec': {'nodeName': {}}}",
		"{" META "}, 'spec': {'hostNetwork': 'yes'}}",
		"{" META "}, 'status': []}",
		"{" META "}, 'status': {'podIP': '10.0.0'}}",
		"{" META "}, 'status': {'podIP': 10}}",
		"{" META "}, 'status': {'podIPs': {'ip': '10.0.0.1'}}}",
		"{" META "}, 'status': {'podIPs': [{'ip': 'fd00::g'}]}}",
		"{" META "}, 'status': {'podIPs': [{}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, {}, "
		"{}, {}, {}, {}, {}]}}",
		"{" META "}, 'status': {'phase': 3}}",
	};
	PODS p = pods__new();
	size_t empty = bytes_of(p);
	JSON name = json_object();
	char *text = calloc(1, 1025);

	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		JSON j = json("%s", bad[i]);

		if (pods__put(p, j) != -EINVAL)
			fail_msg("%s", bad[i]);
	}
	assert_int_equal(pods__count(p), 0);
	assert_int_equal(bytes_of(p), empty);
	assert_int_equal(pods__remove(p, name), -EINVAL);
	assert_int_equal(pods__put_node(p, name), -EINVAL);
	assert_int_equal(pods__remove_node(p, name), -EINVAL);
	/* unusual, but valid */
	assert_int_equal(put(p, json("{" META "}, 'spec': null, 'status': {'phase': 'Dreaming'}}")),
			 1);
	assert_int_equal(pod__info(p, by_uid(p, "c")).phase, POD_UNKNOWN);
	memset(text, 'x', 1024);
	assert_int_equal(
		put(p, json("{'metadata': {'namespace': 'a', 'name': '%s', 'uid': 'c'}}", text)),
		-EINVAL);
	free(text);
}

static bool has_node(const struct pods *p, const char *name)
{
	return pods__find_node(p, label_pool__find(&p->node_names, name));
}

static void test_nodes(void **state)
{
	PODS p = pods__new();
	JSON n1 = json("{'metadata': {'name': 'n1', 'labels': {'zone': 'a'}}}");

	assert_int_equal(put(p, make_pod("shop/web", "n1", "", "10.1.0.1")), 1);
	assert_false(has_node(p, "n1"));
	assert_int_equal(pods__put_node(p, n1), 1);
	assert_int_equal(pods__put_node(p, n1), 0);
	assert_true(has_node(p, "n1"));
	json_object_set_new(json_object_get(n1, "metadata"), "labels", json("{'zone': 'b'}"));
	assert_int_equal(pods__put_node(p, n1), 1);
	for (int i = 9; i > 1; i--) {
		JSON other = json("{'metadata': {'name': 'n%d'}}", i);

		assert_int_equal(pods__put_node(p, other), 1);
	}
	for (int i = 1; i < 10; i++) {
		char name[8];

		snprintf(name, sizeof(name), "n%d", i);
		assert_true(has_node(p, name));
	}
	assert_int_equal(pods__remove_node(p, n1), 1);
	assert_int_equal(pods__remove_node(p, n1), 0);
	assert_false(has_node(p, "n1"));
	assert_string_equal(pod__info(p, by_uid(p, "uid-web")).node, "n1");
}

/* --- selectors -------------------------------------------------------------------------------------------- */

static struct selector_query selector(const char *yaml)
{
	const struct experiment_mode mode = {.scope = EXPERIMENT_AGENT};
	struct selector_query t;
	struct experiment *e = NULL;
	struct error err = {0};
	char text[1024];

	snprintf(text, sizeof(text),
		 "{apiVersion: netchaos.dev/v1alpha1, kind: Experiment, spec: {duration: 1s, "
		 "endpoints: {x: "
		 "{pods: {%s}}}}}",
		 yaml);
	if (experiment__parse_as("f", text, strlen(text), 1, NULL, &mode, &e, &err))
		fail_msg("%s", err.msg);
	t = *e->endpoints[0].selectors[0].query;
	*e->endpoints[0].selectors[0].query = (struct selector_query){0};
	experiment__free(e);
	return t;
}

static void test_matches(void **state)
{
	static const struct {
		const char *selector;
		bool matches;
	} cases[] = {
		{"namespace: shop", true},
		{"namespace: sho", false},
		{"namespaces: [a, shop]", true},
		{"namespaces: [a, b]", false},
		{"name: web-1", true},
		{"name: web", false},
		{"names: [shop/web-1, a/b]", true},
		{"names: [sho/web-1, shop/web-2]", false},
		{"labels: {app: web}", true},
		{"labels: {app: web, tier: front}", true},
		{"labels: {app: web, tier: back}", false},
		{"labels: {app: we}", false},
		{"expressions: [{key: app, operator: In, values: [db, web]}]", true},
		{"expressions: [{key: app, operator: NotIn, values: [db, web]}]", false},
		{"expressions: [{key: ap, operator: NotIn, values: [db, web]}]", true},
		{"expressions: [{key: app, operator: Exists}, {key: old, operator: DoesNotExist}]",
		 true},
		{"expressions: [{key: app, operator: Exists}, {key: tier, operator: DoesNotExist}]",
		 false},
		{"annotations: {team: shop}", true},
		{"annotations: {team: shop, note: 'a=b c'}", true},
		{"annotations: {team: shops}", false},
		{"node: n1", true},
		{"node: n2", false},
		{"nodes: [n1, n2]", true},
		{"nodes: [n2]", false},
		{"nodeLabels: {zone: a}", true},
		{"nodeLabels: {zone: a, disk: ssd}", false},
		/* either matches, as in Chaos Mesh */
		{"nodes: [n2], nodeLabels: {zone: a}", true},
		{"nodes: [n2], nodeLabels: {zone: b}", false},
		{"phases: [Pending, Running]", true},
		{"phases: [Pending]", false},
		{"fields: {metadata.name: web-1}", true},
		{"fields: {metadata.name: web-2}", false},
		{"fields: {metadata.namespace: shop, spec.nodeName: n1}", true},
		{"fields: {metadata.namespace: a}", false},
		{"fields: {spec.nodeName: n2}", false},
		{"fields: {status.phase: Running}", true},
		{"fields: {status.phase: Failed}", false},
		{"fields: {status.podIP: 10.1.0.5}", true},
		{"fields: {status.podIP: 'fd00:0::5'}", true},
		{"fields: {status.podIP: 10.1.0.6}", false},
	};
	PODS p = pods__new();
	JSON n1 = json("{'metadata': {'name': 'n1', 'labels': {'zone': 'a'}}}");

	assert_int_equal(pods__put_node(p, n1), 1);
	put(p, json("{'metadata': {'namespace': 'shop', 'name': 'web-1', 'uid': 'u1','labels': "
		    "{'app': 'web', 'tier': 'front'},'annotations': {'team': 'shop', 'note': 'a=b "
		    "c', 'z': ''}},'spec': {'nodeName': 'n1'}, 'status': {'phase': "
		    "'Running','podIPs': [{'ip': '10.1.0.5'}, {'ip': 'fd00::5'}]}}"));
	/* labels that some pod has, so that none is unknown by chance */
	put(p, make_pod("a/b", "n2", "'app': 'db', 'tier': 'back'", "10.1.0.6"));
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct selector_query t = selector(cases[i].selector);

		if (pod__matches(p, by_uid(p, "u1"), &t) != cases[i].matches)
			fail_msg("%s", cases[i].selector);
		selector_query__reset(&t);
	}
}

/* --- many ------------------------------------------------------------------------------------------------- */

/* A pod of a Deployment, as a real API server returns it. */
static json_t *make_many(int i, int generation)
{
	return json("{'metadata': {'namespace': 'team-%d', 'name': "
		    "'service-%d-7c9d8bdf5f-x%05d','uid': '6d1f0000-0000-4000-8000-%012d', "
		    "'labels': {'app': 'service-%d','app.kubernetes.io/name': 'service-%d', "
		    "'pod-template-hash': '%08d','tier': 'backend', 'version': 'v%d'}, "
		    "'annotations': {'prometheus.io/scrape': 'true', 'prometheus.io/port': "
		    "'9090','cni.projectcalico.org/podIP': "
		    "'10.%d.%d.%d/32','kubectl.kubernetes.io/restartedAt': "
		    "'2026-01-01T00:00:00Z'}},'spec': {'nodeName': 'node-%03d'}, 'status': "
		    "{'phase': 'Running','podIP': '10.%d.%d.%d', 'podIPs': [{'ip': '10.%d.%d.%d'}, "
		    "{'ip': 'fd00::%x'}]}}",
		    i % 40, i / 20, i, i + generation * 1000000, i / 20, i / 20, i / 20, generation,
		    i >> 16, i >> 8 & 255, i & 255, i % 200, i >> 16, i >> 8 & 255, i & 255,
		    i >> 16, i >> 8 & 255, i & 255, i);
}

static void test_many(void **state)
{
	enum { N = 10000, SOME = 1500 };
	PODS p = pods__new();
	struct rng r = {.state = 7};
	size_t first;

	for (int i = 0; i < N; i++)
		assert_int_equal(put(p, make_many(i, 0)), 1);
	first = bytes_of(p);
	print_message("%d pods: %zu bytes each\n", N, first / N);
	assert_true(first / N < 400);
	/* After replacing, removing and adding pods, all are found and memory has barely grown. */
	for (int i = 0; i < SOME; i++)
		assert_int_equal(put(p, make_many(i, 1)), 1);
	for (int i = 0; i < SOME; i++) {
		JSON pod = make_many((int)rng__below(&r, SOME), 1);

		assert_int_equal(pods__remove(p, pod), 1);
		assert_int_equal(pods__remove(p, pod), 0);
		assert_int_equal(pods__put(p, pod), 1);
	}
	for (int i = 0; i < SOME; i++)
		assert_int_equal(put(p, make_many(i, 0)), 1);
	assert_int_equal(pods__count(p), N);
	assert_in_range(bytes_of(p), first, first + 64);
	for (int i = 0; i < N; i++) {
		JSON pod = json("{'metadata': {'uid': '6d1f0000-0000-4000-8000-%012d'}}", i);

		assert_int_equal(pods__remove(p, pod), 1);
	}
	assert_int_equal(pods__count(p), 0);
}

static json_t *large_pod(const char *ns, int i)
{
	json_t *pod = json(
		"{'metadata': {'namespace': '%s', 'name': 'p%d', 'uid': '%s%d', 'labels': {}}}", ns,
		i, ns, i);

	for (int k = 0; k < 200; k++) {
		char key[16];

		snprintf(key, sizeof(key), "key-%d", k);
		json_object_set_new(json_object_get(json_object_get(pod, "metadata"), "labels"),
				    key, json_string("a"));
	}
	return pod;
}

static void test_large(void **state)
{
	PODS p = pods__new();

	for (int i = 0; i < LARGE_PODS_MAX; i++)
		assert_int_equal(put(p, large_pod("shop", i)), 1);
	assert_int_equal(put(p, large_pod("shop", LARGE_PODS_MAX)), -E2BIG);
	assert_int_equal(put(p, large_pod("shop", 0)), 0);
	assert_int_equal(put(p, large_pod("other", 0)), 1);
	assert_int_equal(
		put(p, json("{'metadata': {'namespace': 'shop', 'name': 'small', 'uid': 'u'}}")),
		1);
}

UNIT_TESTS(cmocka_unit_test(test_put), cmocka_unit_test(test_large),
	   cmocka_unit_test(test_containers), cmocka_unit_test(test_malformed),
	   cmocka_unit_test(test_unreadable_update), cmocka_unit_test(test_nodes),
	   cmocka_unit_test(test_matches), cmocka_unit_test(test_many))

/* SPDX-License-Identifier: GPL-2.0-only */
/* resolve.h: a fixture with some pods, for resolving the selectors of an Experiment. */
#ifndef TESTS_K8S_PODS_RESOLVE_H
#define TESTS_K8S_PODS_RESOLVE_H

#include "unit/k8s/cluster.h"

#include "k8s/pods/access.h"
#include "k8s/pods/quota.h"
#include "k8s/pods/resolve.h"

static inline void cleanup_object(struct cluster_object *o)
{
	cluster_object__reset(o);
}

#define OBJECT __attribute__((cleanup(cleanup_object))) struct cluster_object
#define PODS __attribute__((cleanup(cleanup_pods))) struct pods *
#define RESOLUTION __attribute__((cleanup(resolution__reset))) struct resolution

/*
 * An Experiment of namespace shop; @endpoints as JSON without braces, @more of spec begins with a
 * comma.
 */
static inline struct cluster_object object(const char *endpoints, const char *more)
{
	json_t *j = json("{'apiVersion': 'netchaos.dev/v1alpha1', 'kind': 'Experiment', "
			 "'metadata':{'name': 'x', 'namespace': 'shop', 'uid': '1'}, 'spec': "
			 "{'seed': 42,'duration': '30s', 'endpoints': {%s}%s}}",
			 endpoints, more);
	struct cluster_object o = {0};
	struct error err = {0};

	if (object__load(j, &o, &err))
		fail_msg("%s", err.msg);
	json_decref(j);
	return o;
}

/* After setup(), everything that the tests select is allowed. */
static json_t *granted;

/*
 * shop/web-1..5 (app=web) and shop/db-0 on n1 and n2 by turns, other/web-1 (app=web),
 * kube-system/dns.
 */
static inline struct pods *cluster(void)
{
	struct pods *p = pods__new();

	pods__set_grants(p, granted);
	for (int i = 1; i <= 5; i++) {
		char path[32], ip[32];

		snprintf(path, sizeof(path), "shop/web-%d", i);
		snprintf(ip, sizeof(ip), "10.1.0.%d", i);
		put(p, make_pod(path, i % 2 ? "n1" : "n2", "'app': 'web'", ip));
	}
	put(p, make_pod("shop/db-0", "n2", "'app': 'db'", "fd00::9"));
	put(p, json("{'metadata': {'namespace': 'other', 'name': 'web-1', 'uid': 'o', "
		    "'labels':{'app': 'web'}}, 'spec': {'nodeName': 'n3'}, 'status': {'phase': "
		    "'Running','podIPs': [{'ip': '10.1.0.99'}, {'ip': 'fd00::99'}]}}"));
	put(p, make_pod("kube-system/dns", "n1", "'app': 'dns'", "10.1.0.50"));
	for (int i = 1; i <= 3; i++) {
		json_t *node = json("{'metadata': {'name': 'n%d'}}", i);

		pods__put_node(p, node);
		json_decref(node);
	}
	return p;
}

/* The members as "ENDPOINT/SELECTOR: INSTANCE INSTANCE; ...", with remote ones in brackets. */
static inline const char *members(const struct resolution *r)
{
	static char text[2048];
	const json_t *entry, *pod;
	size_t i, k, used = 0;

	*text = '\0';
	json_array_foreach(json_object_get(r->members, "endpoints"), i, entry) {
		used += (size_t)snprintf(text + used, sizeof(text) - used,
					 "%s%s/%d:", i ? "; " : "",
					 json__text(entry, "endpoint", ""),
					 (int)json__integer(entry, "selector", 0));
		json_array_foreach(json_object_get(entry, "pods"), k, pod)
			used += (size_t)snprintf(
				text + used, sizeof(text) - used,
				json_is_true(json_object_get(pod, "here")) ? " %s" : " [%s]",
				json__text(pod, "place", ""));
	}
	return text;
}

static inline void assert_members(const struct pods *p, const struct cluster_object *o,
				  const json_t *picked, const char *expected)
{
	RESOLUTION r = {0};
	struct error err = {0};

	if (resolve__pods(p, o, "n1", picked, &r, &err))
		fail_msg("%s", err.msg);
	assert_string_equal(members(&r), expected);
}

static inline void fails(const struct pods *p, const char *endpoints, const char *more, int code,
			 const char *message)
{
	OBJECT o = object(endpoints, more);
	struct resolution r = {.n_all = 77};
	struct error err = {0};

	assert_int_equal(resolve__pods(p, &o, "n1", NULL, &r, &err), code);
	assert_string_equal(err.msg, message);
	assert_int_equal(r.n_all, 77);
}

#define WEB "'web': {'pods': {'labels': {'app': 'web'}}}"

/* Let objects of @from select pods of @ns, and objects of @ns select @networks. */
static inline void grant(json_t *grants, const char *ns, const char *from, const char *networks)
{
	json_t *j = json("{'metadata': {'name': '%s', 'annotations': {'x': 'y', "
			 "'netchaos.dev/allow-from': '%s', 'netchaos.dev/allow-networks': '%s'}}}",
			 ns, from, networks);

	assert_true(access__update_grants(grants, j, false));
	assert_false(access__update_grants(grants, j, false));
	json_decref(j);
}

static inline int setup(void **state)
{
	static const char *const all[] = {"shop", "other", "kube-system", "shpo", "a", "b", "none"};

	granted = json_object();
	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
		grant(granted, all[i], "*", "*");
	return 0;
}

static inline int teardown(void **state)
{
	json_decref(granted);
	return 0;
}

#endif

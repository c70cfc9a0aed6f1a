// SPDX-License-Identifier: GPL-2.0-only
/* Experiments for a cluster. Errors have a position in a file, and a field path in an object. */
#include "spec/experiment/experiment.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static char text[] =
	"apiVersion: netchaos.dev/v1alpha1\n"
	"kind: Experiment\n"
	"spec:\n"
	"  duration: 30s\n"
	"  allowHost: true\n"
	"  endpoints:\n"
	"    web: {pods: {labels: {app: web}}}\n"
	"    db: [{pods: {namespace: db, annotations: {team: a}}}, {cidr: 10.0.0.0/8}]\n"
	"  observe:\n"
	"    roles: [{resource: r, system: etcd, endpoints: web}]\n";

static int parse(const struct experiment_mode *mode, struct experiment **ret, struct error *err)
{
	return experiment__parse_as("f", text, strlen(text), 7, NULL, mode, ret, err);
}

static void test_scopes(void **state)
{
	struct experiment_mode mode = {.scope = EXPERIMENT_CLUSTER, .ns = "shop"};
	struct experiment *e = NULL, *child = NULL;
	struct error err = {0};

	(void)state;
	/* Annotations are not available outside a cluster. */
	assert_int_equal(parse(NULL, &e, &err), -EINVAL);
	assert_string_equal(
		err.msg,
		"f:8:46: pod annotations are only available from the API server; expected `labels`");
	assert_int_equal(parse(&mode, &e, &err), -EINVAL);
	assert_string_equal(
		err.msg,
		"f:5:14: faults on a node's own network may cut it off; this agent does not "
		"permit it");
	mode.paths = true;
	assert_int_equal(parse(&mode, &e, &err), -EINVAL);
	assert_string_equal(
		err.msg,
		"spec.allowHost: faults on a node's own network may cut it off; this agent "
		"does not permit it");
	*strstr(text, "allowHost") = '#';
	assert_int_equal(parse(&mode, &e, &err), 0);
	assert_string_equal(e->endpoints[0].selectors[0].value, "shop/app=web");
	assert_string_equal(e->endpoints[0].selectors[0].path, "spec.endpoints.web");
	assert_string_equal(e->endpoints[1].selectors[1].path, "spec.endpoints.db[1]");
	/* A node receives the resolved copy. */
	mode = (struct experiment_mode){.scope = EXPERIMENT_AGENT};
	assert_int_equal(experiment__parse_as("g", e->resolved, strlen(e->resolved), 1, NULL, &mode,
					      &child, &err),
			 0);
	assert_int_equal(child->seed, 7);
	assert_string_equal(child->endpoints[0].selectors[0].value, "shop/app=web");
	assert_null(child->endpoints[0].selectors[0].path);
	experiment__free(child);
	experiment__free(e);
}

/* Bare Service names get the object's namespace. All other names are unchanged. */
static void test_services(void **state)
{
	static const struct {
		const char *url, *expected;
	} urls[] = {
		{"http://dbs/", "http://dbs.shop.svc/"},
		{"http://dbs", "http://dbs.shop.svc"},
		{"https://a:b@dbs-1:8443/x@y?q=1", "https://a:b@dbs-1.shop.svc:8443/x@y?q=1"},
		{"http://dbs?http://x/", "http://dbs.shop.svc?http://x/"},
		{"http://dbs.other:80/", "http://dbs.other:80/"},
		{"http://localhost:80/", "http://localhost:80/"},
		{"http://${ip}:80/", "http://${ip}:80/"},
		{"http://[::1]:80/", "http://[::1]:80/"},
		{"http://10.0.0.1/a", "http://10.0.0.1/a"},
	};
	const struct experiment_mode mode = {.scope = EXPERIMENT_CLUSTER, .ns = "shop"};

	(void)state;
	for (size_t i = 0; i < sizeof(urls) / sizeof(*urls); i++) {
		struct experiment *e = NULL;
		struct error err = {0};
		char file[1200];

		snprintf(file, sizeof(file),
			 "apiVersion: netchaos.dev/v1alpha1\n"
			 "kind: Experiment\n"
			 "spec:\n"
			 "  duration: 30s\n"
			 "  endpoints:\n"
			 "    web: {pods: {labels: {host: dbs}}}\n"
			 "    db: {host: dbs}\n"
			 "    more: [{host: dbs2, ports: 80}, {host: db.example.org}]\n"
			 "  systems: [{name: own, http: '%s', leader: a}]\n"
			 "  observe:\n"
			 "    workloads: [{name: w, system: http, endpoints: web, url: '%s',\n"
			 "      headers: {url: 'http://dbs/'}}]\n",
			 urls[i].url, urls[i].url);
		if (experiment__parse_as("f", file, strlen(file), 7, NULL, &mode, &e, &err))
			fail_msg("%s", err.msg);
		assert_string_equal(e->workloads[0].http.url, urls[i].expected);
		assert_string_equal(e->workloads[0].http.options.headers[0].value, "http://dbs/");
		assert_string_equal(e->systems[0].url, urls[i].expected);
		assert_string_equal(e->endpoints[0].selectors[0].value, "shop/host=dbs");
		assert_string_equal(e->endpoints[1].selectors[0].value, "dbs.shop.svc");
		assert_string_equal(e->endpoints[2].selectors[0].value, "dbs2.shop.svc");
		assert_string_equal(e->endpoints[2].selectors[1].value, "db.example.org");
		/* The node's copy has the qualified names. */
		assert_non_null(strstr(e->resolved, "dbs2.shop.svc"));
		assert_non_null(strstr(e->resolved, urls[i].expected));
		experiment__free(e);
	}
}

/* A tenant must not run a program on a node, or read a file or the environment of the agent. */
static void test_no_access_to_the_node(void **state)
{
	static const struct {
		const char *spec, *error;
	} cases[] = {
		{"observe: {workloads: [{name: w, endpoints: web, command: id}]}", "as root"},
		{"invariants: [{name: i, endpoints: web, command: id}]", "as root"},
		{"invariants: [{name: i, http: 'http://x/'}]", "node's network namespace"},
		{"invariants: [{name: i, endpoints: web, http: {url: 'https://x/', cert_file: /k}}]",
		 "files of its nodes"},
		{"invariants: [{name: i, endpoints: web, expect: 0, sql: {query: x, password: {file: /k}}}]",
		 "only supports Secrets"},
		{"observe: {workloads: [{name: w, endpoints: web, system: http, url: 'http://x/', headers: {a: {env: K}}}]}",
		 "only supports Secrets"},
		{"observe: {workloads: [{name: w, endpoints: web, system: grpc, url: 'https://x', ca_file: {file: /k}}]}",
		 "files of its nodes"},
	};
	const struct experiment_mode mode = {.scope = EXPERIMENT_CLUSTER, .ns = "shop"};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct experiment *e = NULL;
		struct error err = {0};
		char file[600];

		snprintf(file, sizeof(file),
			 "apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n"
			 "  duration: 30s\n  endpoints: {web: {pods: {labels: {a: b}}}}\n  %s\n",
			 cases[i].spec);
		if (!experiment__parse_as("f", file, strlen(file), 7, NULL, &mode, &e, &err) ||
		    !strstr(err.msg, cases[i].error))
			fail_msg("%s: %s", cases[i].spec, err.msg);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_scopes),
					   cmocka_unit_test(test_services),
					   cmocka_unit_test(test_no_access_to_the_node)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* Chaos Mesh Workflows: steps, checks, tasks and hostile input. */
#include "manifests.h"

static void test_workflow(void **state)
{
	static const struct {
		const char *name;
		int64_t at, span;
	} expected[] = {{"cut", 0, 20 * S},
			{"slow", 0, 30 * S},
			{"cut-3", 35 * S, 20 * S},
			{"last", 55 * S, 5 * S}};
	struct experiment *e = parse(
		WORKFLOW
		"  - {name: a, templateType: Serial, deadline: 1m, children: [b, p, cut, last, "
		"never]}\n"
		"  - {name: b, templateType: Parallel, deadline: 30s, children: [cut, slow]}\n"
		"  - {name: p, templateType: Suspend, deadline: 5s}\n" CHAOS(
			"cut", "deadline: 20s, ") CHAOS("slow", "deadline: 90s, ")
			CHAOS("last", "deadline: 10s, ") CHAOS("never", "deadline: 10s, "));

	(void)state;
	assert_int_equal(e->n_faults, 4);
	assert_int_equal(e->duration_ns, 60 * S);
	for (size_t i = 0; i < 4; i++) {
		assert_string_equal(e->faults[i].name, expected[i].name);
		assert_int_equal(e->faults[i].at_ns, expected[i].at);
		assert_int_equal(e->faults[i].for_ns, expected[i].span);
	}
	assert_string_equal(e->endpoints[0].selectors[0].value, "of shop");
	experiment__free(e);
}

#define CHECK(name, more, mode)                                                               \
	"  - {name: " name ", templateType: StatusCheck, " more ", statusCheck: {mode: " mode \
	", intervalSeconds: 2, http: {url: 'http://web/', headers: {Accept: [text/html]}, "   \
	"criteria: {statusCode: '200-204'}}}}\n"

/*
 * A StatusCheck becomes a probe, and a guard if it may abort. The next step starts when it passes.
 */
static void test_status_check(void **state)
{
	static const char text[] = WORKFLOW
		"  - {name: a, templateType: Serial, children: [before, cut, beside]}\n" CHECK(
			"before", "deadline: 5s, abortWithStatusCheck: true", "Synchronous")
			CHECK("beside", "deadline: 9s", "Continuous")
				CHAOS("cut", "deadline: 20s, ");
	const struct experiment_mode cluster = {
		.scope = EXPERIMENT_CLUSTER, .paths = true, .ns = "shop"};
	struct experiment *e = parse(text);
	const struct selector_query *t;
	const struct health_probe_spec *q;
	struct error err = {0};

	(void)state;
	assert_int_equal(e->n_probes, 2);
	q = &e->probes[0].health;
	assert_string_equal(e->probes[0].resource, "before");
	assert_int_equal(e->probes[0].n_endpoints, 0);
	assert_int_equal(e->probes[0].config.every_ns, 2 * S);
	assert_string_equal(q->step, "before");
	assert_true(e->steps[1].kind == STEP_CHECK && e->steps[1].must_pass);
	assert_int_equal(e->steps[1].for_ns, 5 * S);
	assert_int_equal(e->probes[0].config.successes, 1);
	assert_int_equal(e->probes[0].config.failures, 3);
	assert_true(q->exchange.statuses.has[204] && !q->exchange.statuses.has[205]);
	assert_string_equal(q->exchange.http.headers[0].value, "text/html");
	assert_string_equal(e->faults[0].after.step, "cut");
	assert_int_equal(e->faults[0].for_ns, 20 * S);
	assert_string_equal(e->probes[1].health.step, "beside");
	assert_int_equal(e->duration_ns, 34 * S);
	assert_int_equal(e->probes[1].config.successes, 0);
	assert_int_equal(e->n_guards, 1);
	assert_string_equal(e->guards[0].text, "probes[before].verdict == fail");
	experiment__free(e);

	/* In a cluster, a pod sends the requests to the qualified Service name. */
	if (experiment__parse_as("f.yaml", text, strlen(text), 1, NULL, &cluster, &e, &err))
		fail_msg("%s", err.msg);
	assert_string_equal(e->probes[0].health.exchange.text, "http://web.shop.svc/");
	assert_string_equal(e->probes[0].endpoints[0], "checks");
	assert_string_equal(e->endpoints[e->n_endpoints - 1].name, "checks");
	t = e->endpoints[e->n_endpoints - 1].selectors[0].query;
	assert_int_equal(t->pick.mode, PICK_ONE);
	assert_string_equal(t->namespaces[0], "shop");
	experiment__free(e);
}

/* What follows a Task depends on its result. A template that runs twice has two steps. */
static void test_task(void **state)
{
	static const char text[] = WORKFLOW
		"  - {name: a, templateType: Serial, children: [verify, cut]}\n"
		"  - {name: verify, templateType: Task, task: {container: {name: c, image: "
		"busybox}}, "
		"conditionalBranches: [{target: cut, expression: exitCode == 0}, {target: "
		"pause}]}\n"
		"  - {name: pause, templateType: Suspend, deadline: 3s}\n" CHAOS("cut",
										 "deadline: 9s, ");
	static const struct {
		const char *name, *when;
		enum step_kind kind;
		size_t size;
	} expected[] = {{"a", NULL, STEP_SERIAL, 5},
			{"verify", NULL, STEP_TASK, 3},
			{"cut", "exitCode == 0", STEP_WAIT, 1},
			{"pause", NULL, STEP_WAIT, 1},
			{"cut-2", NULL, STEP_WAIT, 1}};
	const struct experiment_mode cluster = {
		.scope = EXPERIMENT_CLUSTER, .paths = true, .ns = "shop"};
	struct experiment *e = NULL;
	struct error err = {0};

	(void)state;
	if (experiment__parse_as("f.yaml", text, strlen(text), 1, NULL, &cluster, &e, &err))
		fail_msg("%s", err.msg);
	assert_int_equal(e->n_steps, 5);
	for (size_t i = 0; i < 5; i++) {
		assert_string_equal(e->steps[i].name, expected[i].name);
		assert_int_equal(e->steps[i].kind, expected[i].kind);
		assert_int_equal(e->steps[i].size, expected[i].size);
		assert_true(!expected[i].when == !e->steps[i].when);
	}
	assert_string_equal(e->steps[2].when, expected[2].when);
	assert_string_equal(e->steps[1].template, "verify");
	assert_int_equal(e->duration_ns, (3600 + 9 + 9) * S);
	assert_string_equal(e->faults[1].after.step, "cut-2");
	experiment__free(e);
}

/* Step names are unique, even if a template has the name that a repeated step would get. */
static void test_repeated_check(void **state)
{
	static const char *const names[] = {"b-2", "b", "b-3"};
	struct experiment *e = parse(
		WORKFLOW
		"  - {name: a, templateType: Parallel, children: [b-2, b, b, cut]}\n" CHECK(
			"b", "deadline: 5s", "Continuous")
			CHECK("b-2", "deadline: 5s", "Continuous") CHAOS("cut", "deadline: 9s, "));

	(void)state;
	assert_int_equal(e->n_probes, 3);
	for (size_t i = 0; i < 3; i++)
		assert_string_equal(e->probes[i].resource, names[i]);
	experiment__free(e);
}

/* A tree of templates that doubles at each level, and a deep one, use bounded time and stack. */
static void test_hostile_workflow(void **state)
{
	char text[16384] = WORKFLOW;
	struct experiment *e = NULL;
	struct error err = {0};

	(void)state;
	strcat(text, "  - {name: a, templateType: Serial, children: [t0]}\n");
	for (int i = 0; i < 30; i++)
		sprintf(text + strlen(text),
			"  - {name: t%d, templateType: Parallel, children: [t%d, t%d]}\n", i, i + 1,
			i + 1);
	strcat(text, CHAOS("t30", "deadline: 1s, "));
	assert_int_equal(experiment__parse("f", text, strlen(text), 1, &e, &err), -EINVAL);
	assert_non_null(strstr(err.msg, "used too often"));
}

/*
 * Each of 900 steps has 900 names: in each agent that would be 810,000 faults, and more than a
 * gigabyte.
 */
static void test_steps_with_many_names(void **state)
{
	static const char *const lists[][3] = {
		{"DNSChaos, deadline: 1s, dnsChaos: {action: error, mode: all, selector: {}, "
		 "patterns: [",
		 "]}}\n", "more than 1000 faults"},
		{"NetworkChaos, deadline: 1s, networkChaos: {action: partition, mode: all, "
		 "selector: {namespaces: [",
		 "]}}}\n", "more than 200000 values"},
		{"StatusCheck, deadline: 1s, statusCheck: {http: {url: 'http://a/', criteria: "
		 "{statusCode: '200'}, headers: {",
		 "}}}}\n", "more than 100 StatusChecks"},
	};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		char text[32768] = WORKFLOW;
		struct experiment *e = NULL;
		struct error err = {0};

		strcat(text, "  - {name: a, templateType: Serial, children: [");
		for (int k = 0; k < 900; k++)
			strcat(text, k ? ", d" : "d");
		sprintf(text + strlen(text), "]}\n  - {name: d, templateType: %s", lists[i][0]);
		for (int k = 0; k < (i ? 900 : CHAOS_RULES_PER_PAIR); k++)
			sprintf(text + strlen(text), "%sn%d", k ? ", " : "", k);
		strcat(text, lists[i][1]);
		assert_int_equal(experiment__parse("f", text, strlen(text), 1, &e, &err), -EINVAL);
		if (!strstr(err.msg, lists[i][2]))
			fail_msg("found: %s\nexpected: %s", err.msg, lists[i][2]);
	}
}

/* Replaces each <...> in @text with its contents, or with nothing, and translates the result. */
static struct experiment *parse_with_defaults(const char *text, bool defaults)
{
	const struct experiment_mode cluster = {
		.scope = EXPERIMENT_CLUSTER, .paths = true, .ns = "shop"};
	struct experiment *e = NULL;
	struct error err = {0};
	bool inside = false;
	char buf[4096];
	size_t n = 0;

	for (; *text; text++)
		if (*text == '<' || *text == '>')
			inside = *text == '<';
		else if (defaults || !inside)
			buf[n++] = *text;
	if (experiment__parse_as("f.yaml", buf, n, 1, NULL, &cluster, &e, &err))
		fail_msg("%s", err.msg);
	return e;
}

#define PODS "mode: all, selector: {<namespaces: [shop]>}"
#define NETWORK(rest) "networkChaos: {" PODS ", <direction: to, partitionBehavior: drop, >" rest "}"
#define STEP(name, type, spec) \
	"  - {name: " name ", templateType: " type ", deadline: 30s, " spec "}\n"
#define UNCORRELATED "<, correlation: '0'>"

/* The values in <...> are all that the CRDs and the webhooks of Chaos Mesh add to stored objects. */
static void test_stored_defaults(void **state)
{
	/* clang-format off */
	static const char text[] = WORKFLOW
		"  - {name: a, templateType: Parallel, children: [b, c, d, e, f, g, h, i, j, k, l, m, n, o]}\n"
		STEP("b", "NetworkChaos", NETWORK("action: delay, delay: {latency: 1s<, jitter: 0ms>" UNCORRELATED
						  ", reorder: {reorder: '5'<, gap: 0>" UNCORRELATED "}}"))
		STEP("c", "NetworkChaos", NETWORK("action: loss, loss: {loss: '5'" UNCORRELATED "}"))
		STEP("d", "NetworkChaos", NETWORK("action: duplicate, duplicate: {duplicate: '5'" UNCORRELATED "}"))
		STEP("e", "NetworkChaos", NETWORK("action: corrupt, corrupt: {corrupt: '5'" UNCORRELATED "}"))
		STEP("f", "NetworkChaos", NETWORK("action: netem, rate: {rate: 1mbps}"))
		STEP("g", "NetworkChaos", NETWORK("action: bandwidth, bandwidth: {rate: 100 Kbps, limit: 1, buffer: 1}"))
		STEP("h", "NetworkChaos", NETWORK("action: partition, target: {" PODS "}"))
		STEP("i", "PodChaos", "podChaos: {action: pod-kill, mode: all, selector: {<namespaces: [shop], >pods: {other: [a]}}}")
		STEP("j", "DNSChaos", "dnsChaos: {action: error, " PODS "}")
		STEP("k", "HTTPChaos", "httpChaos: {target: Request, port: 80, abort: true, " PODS "}")
		STEP("l", "Schedule", "schedule: {schedule: '@every 9s', <concurrencyPolicy: '', >type: NetworkChaos, "
				      NETWORK("action: loss, loss: {loss: '5'}, duration: 1s") "}")
		STEP("m", "Schedule", "schedule: {schedule: '@every 9s', <concurrencyPolicy: Forbid, startingDeadlineSeconds: null, >"
				      "type: PodChaos, podChaos: {action: pod-kill, " PODS "}}")
		STEP("n", "StatusCheck", "statusCheck: {<mode: Synchronous, type: HTTP, timeoutSeconds: 1, intervalSeconds: 10, "
					 "failureThreshold: 3, successThreshold: 1, recordsHistoryLimit: 100, >"
					 "http: {url: 'http://a/', <method: GET, >criteria: {statusCode: '200'}}}")
		STEP("o", "Task", "task: {container: {name: c, image: a<, resources: {}>, ports: [{containerPort: 1<, protocol: TCP>}]}}")
		"<status: {}>\n";
	/* clang-format on */
	struct experiment *written = parse_with_defaults(text, false);
	struct experiment *stored = parse_with_defaults(text, true);
	char a[256], b[256];

	(void)state;
	assert_int_equal(stored->n_faults, written->n_faults);
	for (size_t i = 0; i < stored->n_faults; i++)
		assert_string_equal(fault__describe(&stored->faults[i], a, sizeof(a)),
				    fault__describe(&written->faults[i], b, sizeof(b)));
	experiment__free(written);
	experiment__free(stored);
}

/* Chaos Mesh has no variables. */
static void test_dollar_in_a_check(void **state)
{
	struct experiment *e = parse(
		WORKFLOW
		"  - {name: a, templateType: Serial, children: [b, cut]}\n"
		"  - {name: b, templateType: StatusCheck, statusCheck: {http: {url: 'http://web/${x}', "
		"method: POST, body: '${ip} $$ $HOME', headers: {A: ['${TOKEN}']}, "
		"criteria: {statusCode: '200'}}}}\n" CHAOS("cut", "deadline: 20s, "));

	(void)state;
	assert_string_equal(e->probes[0].health.exchange.http.headers[0].value, "$${TOKEN}");
	experiment__free(e);
}

static void test_check_with_a_body_is_a_get(void **state)
{
	struct experiment *e = parse(
		WORKFLOW
		"  - {name: a, templateType: Serial, children: [b, cut]}\n"
		"  - {name: b, templateType: StatusCheck, statusCheck: {http: {url: 'http://web/', "
		"body: x, criteria: {statusCode: '200'}}}}\n" CHAOS("cut", "deadline: 20s, "));

	(void)state;
	assert_string_equal(e->probes[0].health.exchange.method ?: "", "GET");
	experiment__free(e);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_workflow),
		cmocka_unit_test(test_status_check),
		cmocka_unit_test(test_repeated_check),
		cmocka_unit_test(test_task),
		cmocka_unit_test(test_dollar_in_a_check),
		cmocka_unit_test(test_check_with_a_body_is_a_get),
		cmocka_unit_test(test_stored_defaults),
		cmocka_unit_test(test_hostile_workflow),
		cmocka_unit_test(test_steps_with_many_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

// SPDX-License-Identifier: GPL-2.0-only
/* Chaos Mesh manifests: the translation of each field, and the errors with their positions. */
#include "manifests.h"

static struct experiment *parse_spec(const char *rest)
{
	char text[2048];

	snprintf(text, sizeof(text), SPEC "%s}\n", rest);
	return parse(text);
}

#define KIND(kind)                                                                   \
	"apiVersion: chaos-mesh.org/v1alpha1\nkind: " kind "\nmetadata: {name: x}\n" \
	"spec: {mode: all, selector: {labelSelectors: {a: b}}, "

/* Describes the faults of the other kinds, one per line. */
static void test_kinds(void **state)
{
	static const struct {
		const char *text, *described_as;
	} cases[] = {
		{KIND("PodChaos") "action: pod-kill, gracePeriod: 3}",
		 "kill by deleting its pods on selected\n"},
		{KIND("PodChaos") "action: container-kill, containerNames: [app, proxy]}",
		 "kill container app on selected\nkill container proxy on selected\n"},
		{KIND("PodChaos") "action: pod-failure, duration: 30s}",
		 "pause on selected\nreset 100% to both ends, reject 100% with port unreachable\n"},
		{KIND("DNSChaos") "action: error, patterns: [example.com, 'shop.*'], duration: 1m}",
		 "dns example.com servfail\ndns shop.* servfail\n"},
		{KIND("DNSChaos") "action: random}", "dns * 192.0.2.1\n"},
		{KIND("HTTPChaos") "target: Request, port: 80, abort: true, path: /api/*, method: "
				   "GET, duration: 1m}",
		 "reset 100% to both ends; only tcp destination port 80 requests GET /api/*\n"
		 "reset 100% to both ends; only tcp destination port 80 requests GET /api/*\n"},
		{KIND("HTTPChaos") "target: Response, port: 80, delay: 2s, duration: 1m}",
		 "delay 2s; only tcp source port 80 requests *\n"
		 "delay 2s; only tcp source port 80 requests *\n"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct experiment *e = parse(cases[i].text);
		char described_as[1024] = "", one[256];

		for (size_t k = 0; k < e->n_faults; k++) {
			strcat(described_as, fault__describe(&e->faults[k], one, sizeof(one)));
			strcat(described_as, "\n");
		}
		if (strcmp(described_as, cases[i].described_as) != 0)
			fail_msg("%s\nfound:    %s\nexpected: %s", cases[i].text, described_as,
				 cases[i].described_as);
		experiment__free(e);
	}
}

/* tbf's second bucket is a second fault. */
static void test_peak(void **state)
{
	struct experiment *e =
		parse_spec("action: bandwidth, bandwidth: {rate: 1mbps, limit: 20000, "
			   "buffer: 10000, peakrate: 16000000, minburst: 1600}");
	char described_as[256];

	(void)state;
	assert_int_equal(e->n_faults, 2);
	assert_string_equal(e->faults[1].name, "x-peak");
	assert_string_equal(e->faults[1].from.names[0], "selected");
	assert_string_equal(fault__describe(&e->faults[1], described_as, sizeof(described_as)),
			    "rate 16 Mbit/s burst 1600 B queue 19.53 KiB per sender");
	experiment__free(e);
}

/* Describes one fault. */
static void test_actions(void **state)
{
	static const struct {
		const char *spec, *described_as;
	} cases[] = {
		{"action: delay, delay: {latency: 0.5ms}", "delay 500us"},
		{"action: delay, delay: {latency: 1s500ms, jitter: 10ms, correlation: '25'}",
		 "delay 1.5s +-10ms uniform correlation 25%"},
		/* the example of its documentation */
		{"action: delay, delay: {latency: '10ms', correlation: '100', jitter: '0ms'}",
		 "delay 10ms"},
		{"action: delay, delay: {latency: 10ms, reorder: {reorder: '0.5', correlation: "
		 "'50', gap: 5}}",
		 "reorder 0.5% correlation 50% gap 5, delay 10ms"},
		{"action: loss, loss: {loss: '25', correlation: '12.5'}",
		 "loss 25% correlation 12.5%"},
		{"action: loss, loss: {loss: 100, correlation: '100'}", "loss 100%"},
		{"action: duplicate, duplicate: {duplicate: '40', correlation: '0'}",
		 "duplicate 40%"},
		{"action: corrupt, corrupt: {corrupt: '0.001'}", "corrupt 0.001%"},
		{"action: netem, rate: {rate: 1mbps}", "rate 8 Mbit/s queue 1.444 MiB per sender"},
		{"action: netem, rate: {rate: 1mbps}, direction: both, target: {mode: all, selector: {namespaces: [b]}}",
		 "rate 8 Mbit/s queue 1.444 MiB per sender"},
		{"action: netem, rate: {rate: 1Mbps}", "rate 8 Mbit/s queue 1.444 MiB per sender"},
		{"action: netem, loss: {loss: '1'}, delay: {latency: 1ms}, duplicate: {duplicate: "
		 "'0'}",
		 "loss 1%, delay 1ms"},
		{"action: bandwidth, bandwidth: {rate: 1MBPS, limit: 20971520, buffer: 10000}",
		 "rate 8 Mbit/s burst 9.766 KiB queue 20 MiB per sender"},
		{"action: bandwidth, bandwidth: {rate: 100bps, limit: 2000, buffer: 1, peakrate: "
		 "0, minburst: 0}",
		 "rate 800 bit/s burst 1 B queue 2000 B per sender"},
		/* no packet would fit into the queue */
		{"action: bandwidth, bandwidth: {rate: 100bps, limit: 100, buffer: 1}",
		 "rate 800 bit/s burst 1 B queue 1514 B per sender"},
		{"action: partition", "loss 100%"},
		{"action: partition, externalTargets: null", "loss 100%"},
		{"action: partition, direction: both, partitionBehavior: drop", "loss 100%"},
		{"action: partition, partitionBehavior: reject",
		 "reset 100% to the sender, reject 100% with port unreachable"},
		{"action: partition, externalTargets: [10.0.0.1]",
		 "partition: one way selected -> external"},
		{"action: partition, direction: from, target: {mode: all, selector: {}}",
		 "partition: one way target -> selected"},
		{"action: partition, direction: both, target: {mode: all, selector: {}}, "
		 "externalTargets: ['::1']",
		 "partition: splits selected | target,external"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct experiment *e = parse_spec(cases[i].spec);
		char described_as[256];

		assert_int_equal(e->n_faults, 1);
		fault__describe(&e->faults[0], described_as, sizeof(described_as));
		if (strcmp(described_as, cases[i].described_as) != 0)
			fail_msg("%s\nfound:    %s\nexpected: %s", cases[i].spec, described_as,
				 cases[i].described_as);
		experiment__free(e);
	}
}

static void test_directions(void **state)
{
	static const struct {
		const char *text;
		enum direction direction;
	} cases[] = {
		{"", DIRECTION_TO},
		{", direction: to", DIRECTION_TO},
		{", direction: from", DIRECTION_FROM},
		{", direction: both", DIRECTION_BOTH},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char text[256];
		struct experiment *e;

		snprintf(text, sizeof(text),
			 "action: loss, loss: {loss: 1}, target: {mode: one, selector: {}}%s",
			 cases[i].text);
		e = parse_spec(text);
		assert_int_equal(e->faults[0].direction, cases[i].direction);
		assert_int_equal(e->faults[0].from.n, 1);
		assert_string_equal(e->faults[0].from.names[0], "selected");
		assert_int_equal(e->faults[0].to.n, 1);
		assert_string_equal(e->faults[0].to.names[0], "target");
		experiment__free(e);
	}
}

/* A kill is kept short, or a restarted agent, which resumes active faults, would repeat it. */
static void test_kill_is_short(void **state)
{
	struct experiment *e = parse(KIND("PodChaos") "action: pod-kill, duration: 10m}");

	(void)state;
	assert_int_equal(e->duration_ns / NS_PER_S, 600);
	assert_int_equal(e->faults[0].for_ns / NS_PER_S, 5);
	experiment__free(e);
}

/* Describes the endpoint "selected". */
static void test_selectors(void **state)
{
	static const struct {
		const char *spec, *described_as;
	} cases[] = {
		{"mode: all, selector: {}", "pods:of default"},
		{"mode: all, selector: {namespaces: [shop, b]}", "pods:of b,shop"},
		{"mode: one, value: '', selector: {labelSelectors: {app: web, t: '1'}}",
		 "pods:app=web,t=1 of default (one)"},
		{"mode: fixed, value: '2', selector: {expressionSelectors: [{key: t, operator: In, "
		 "values: [a]}, "
		 "{key: u, operator: DoesNotExist, values: []}]}",
		 "pods:of default t In (a) u DoesNotExist (fixed 2)"},
		{"mode: fixed-percent, value: '30', selector: {pods: {shop: [a, b], c: [d]}}",
		 "pods:c/d,shop/a,shop/b (fixed-percent 30)"},
		{"mode: random-max-percent, value: 100, selector: {namespaces: [a], nodes: [n1]}",
		 "pods:of a (random-max-percent 100) (node n1)"},
		{"mode: all, device: eth1, selector: {fieldSelectors: {metadata.name: web, "
		 "spec.nodeName: n}}",
		 "pod:web of default on eth1 (node n)"},
		{"mode: all, selector: {podPhaseSelectors: [Running, Pending], "
		 "annotationSelectors: {}}",
		 "pods:of default"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char text[512], described_as[256];
		struct experiment *e;

		snprintf(text, sizeof(text), META "spec: {action: partition, %s}\n", cases[i].spec);
		e = parse(text);
		assert_string_equal(e->endpoints[0].name, "selected");
		assert_true(e->endpoints[0].selectors[0].query->no_host_network);
		selector__describe(&e->endpoints[0].selectors[0], described_as,
				   sizeof(described_as));
		if (strcmp(described_as, cases[i].described_as) != 0)
			fail_msg("%s\nfound:    %s\nexpected: %s", cases[i].spec, described_as,
				 cases[i].described_as);
		experiment__free(e);
	}
}

static void test_externals(void **state)
{
	static const char *const cases[][2] = {
		{"10.1.2.3", "cidr:10.1.2.3/32"},
		{"10.1.2.3:80", "cidr:10.1.2.3/32, port 80"},
		{"10.1.2.3/8", "cidr:10.0.0.0/8"},
		{"10.1.2.3/8:443", "cidr:10.0.0.0/8, port 443"},
		{"0.0.0.0/0", "cidr:0.0.0.0/0"},
		{"::1", "cidr:::1/128"},
		{"fd00::1/16", "cidr:fd00::/16"},
		{"[fd00::1]", "cidr:fd00::1/128"},
		{"[fd00::1]:80", "cidr:fd00::1/128, port 80"},
		{"[fd00::/8]:80", "cidr:fd00::/8, port 80"},
		{"example.org", "host:example.org"},
		{"example.org:443", "host:example.org, port 443"},
		{"localhost", "host:localhost"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char text[256], described_as[256];
		struct experiment *e;

		snprintf(text, sizeof(text), "action: partition, externalTargets: ['%s']",
			 cases[i][0]);
		e = parse_spec(text);
		assert_string_equal(e->endpoints[1].name, "external");
		selector__describe(&e->endpoints[1].selectors[0], described_as,
				   sizeof(described_as));
		assert_string_equal(described_as, cases[i][1]);
		experiment__free(e);
	}
}

static void test_times(void **state)
{
	struct experiment *e = parse_spec("action: partition, duration: 1h2m3.5s");

	(void)state;
	assert_int_equal(e->duration_ns, 3723 * S + S / 2);
	assert_int_equal(e->faults[0].for_ns, e->duration_ns);
	assert_false(e->until_stopped);
	experiment__free(e);
	e = parse_spec("action: partition");
	assert_true(e->until_stopped);
	assert_int_equal(e->faults[0].for_ns, -1);
	experiment__free(e);
	e = parse("apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\n"
		  "metadata: {name: x, namespace: shop, uid: u, labels: {a: b}, resourceVersion: "
		  "'1',\n"
		  "  annotations: {netchaos.dev/seed: \"9223372036854775807\", "
		  "netchaos.dev/duration: 1m}}\n"
		  "spec: {action: partition, mode: all, selector: {}}\n"
		  "status: {conditions: []}\n");
	assert_int_equal(e->seed, INT64_MAX);
	assert_false(e->seed_generated);
	assert_int_equal(e->duration_ns, 60 * S);
	assert_string_equal(e->name, "x");
	assert_string_equal(e->endpoints[0].selectors[0].value, "of shop");
	experiment__free(e);
}

static void test_json(void **state)
{
	struct experiment *e = parse(
		"{\"apiVersion\":\"chaos-mesh.org/"
		"v1alpha1\",\"kind\":\"NetworkChaos\",\"metadata\":{\"name\":"
		"\"x\"},\"spec\":{\"action\":\"loss\",\"mode\":\"one\",\"value\":\"\",\"selector\":"
		"{\"namespaces\":[\"a\"]},\"direction\":\"to\",\"loss\":{\"loss\":\"10\","
		"\"correlation\":\"0\"},"
		"\"duration\":\"5s\"}}");

	(void)state;
	assert_int_equal(e->duration_ns, 5 * S);
	experiment__free(e);
}

/* They run together, as after kubectl apply. */
static void test_documents(void **state)
{
	struct experiment *e = parse(
		"---\n" SPEC "action: partition, duration: 5s}\n---\n" SPEC
		"action: loss, loss: {loss: 1}, duration: 7s, externalTargets: [10.0.0.1]}\n---\n");

	(void)state;
	assert_int_equal(e->n_faults, 2);
	assert_int_equal(e->duration_ns, 7 * S);
	assert_string_equal(e->faults[0].name, "x");
	assert_string_equal(e->faults[1].name, "x-2");
	assert_string_equal(e->endpoints[1].name, "selected-2");
	assert_string_equal(e->endpoints[2].name, "external-2");
	assert_string_equal(e->description, "NetworkChaos default/x and 1 more, of Chaos Mesh");
	experiment__free(e);
}

#define SCHEDULE(when, policy, span)                                                 \
	"apiVersion: chaos-mesh.org/v1alpha1\nkind: Schedule\nmetadata: {name: s}\n" \
	"spec:\n  schedule: " when "\n  type: NetworkChaos\n  historyLimit: 2\n"     \
	"  concurrencyPolicy: " policy "\n  startingDeadlineSeconds: null\n"         \
	"  networkChaos: {action: partition, mode: all, selector: {}" span "}\n"

static void test_schedule(void **state)
{
	struct experiment *e = parse(SCHEDULE("'@every 1m'", "Allow", ", duration: 10s"));

	(void)state;
	assert_int_equal(e->faults[0].at_ns, 60 * S);
	assert_int_equal(e->faults[0].every_ns, 60 * S);
	assert_int_equal(e->faults[0].for_ns, 10 * S);
	assert_int_equal(e->duration_ns, 720 * 3600 * S);
	experiment__free(e);
	/* An occurrence that is due while one is active is deferred. */
	e = parse(SCHEDULE("'@every 10s'", "Forbid", ", duration: 12s"));
	assert_int_equal(e->faults[0].at_ns, 10 * S);
	assert_int_equal(e->faults[0].every_ns, 12 * S);
	experiment__free(e);
}

/* clang-format off */
static const struct {
	const char *text, *expected;
} bad[] = {
	{SPEC "action: dely}", "f.yaml:4:63: spec.action: `dely` is not a valid action; expected netem, delay, loss, duplicate, corrupt, partition or bandwidth; did you mean `delay`?"},
	{SPEC "action: delay}", "f.yaml:4:7: spec: action delay needs `delay`"},
	{SPEC "action: netem}", "f.yaml:4:7: spec: action netem needs one of delay, loss, duplicate, corrupt, rate"},
	{SPEC "action: delay, delay: {latency: 1s}, scheduler: {cron: '@every 30s'}}", "f.yaml:4:92: spec: `scheduler` is not supported; use the kind Schedule, with `schedule: \"@every 10m\"`, `type: NetworkChaos`, and this spec as `networkChaos`"},
	{SPEC "action: delay, delay: {latncy: 1s, latency: 1s}}", "f.yaml:4:78: spec.delay: unknown key `latncy`; expected latency, jitter, correlation, reorder"},
	{SPEC "action: delay, delay: {latency: 10}}", "f.yaml:4:87: spec.delay.latency: `10` is not a valid duration; expected numbers with ns us ms s m h, e.g. 100ms or 1m30s"},
	{SPEC "action: delay, delay: {latency: -1s}}", "f.yaml:4:87: spec.delay.latency: `-1s` is out of range; expected 0 or more and at most 720h"},
	{SPEC "action: delay, delay: {latency: 0s}}", "f.yaml:4:7: spec: all percentages and durations are 0, so the fault has no effect"},
	{SPEC "action: delay, delay: {latency: 61s}}", "f.yaml:4:77: spec.delay: latency and 4 times jitter are more than 60s, the maximum delay"},
	{SPEC "action: delay, delay: {latency: 1s, jitter: 1ms, correlation: 100}}", "f.yaml:4:77: spec.delay: correlation 100: the jitter would never change; expected less"},
	{SPEC "action: delay, delay: {latency: 1s, reorder: {gap: 5}}}", "f.yaml:4:100: spec.delay.reorder: a reordering needs `reorder`"},
	{SPEC "action: loss, loss: {loss: 101}}", "f.yaml:4:82: spec.loss.loss: `101` is out of range; expected 0 to 100"},
	{SPEC "action: loss, loss: {loss: '10%'}}", "f.yaml:4:82: spec.loss.loss: `10%` is not a valid percentage; expected a number from 0 to 100, without %, e.g. \"25\""},
	{SPEC "action: loss, loss: {loss: -1}}", "f.yaml:4:82: spec.loss.loss: `-1` is not a valid percentage; expected a number from 0 to 100, without %, e.g. \"25\""},
	{SPEC "action: loss, loss: {loss: 10, correlation: 100}}", "f.yaml:4:75: spec.loss: correlation 100: all packets would be treated like the first one; expected less"},
	{SPEC "action: loss, loss: {}}", "f.yaml:4:75: spec.loss: a loss needs `loss`"},
	{SPEC "action: loss, loss: 10}", "f.yaml:4:75: spec.loss: found `10`; expected a loss: loss, correlation"},
	{SPEC "action: netem, rate: {rate: 10}}", "f.yaml:4:83: spec.rate.rate: `10` is not a valid rate; expected a number above 0 with bps kbps mbps gbps tbps (bytes per second) or bit kbit mbit gbit (bits per second), e.g. 1mbps"},
	{SPEC "action: bandwidth, bandwidth: {rate: 1mbps, limit: 0, buffer: 1}}", "f.yaml:4:106: spec.bandwidth.limit: `0` is out of range; expected 1 to 4294967295"},
	{SPEC "action: partition, delay: {latency: 1s}}", "f.yaml:4:81: spec.delay: `delay` with action partition, which does not use it"},
	{SPEC "action: loss, loss: {loss: 1}, bandwidth: {rate: 1bps, limit: 1, buffer: 1}}", "f.yaml:4:97: spec.bandwidth: `bandwidth` with action loss, which does not use it"},
	{SPEC "action: loss, loss: {loss: 1}, partitionBehavior: reject}", "f.yaml:4:105: spec.partitionBehavior: `partitionBehavior` with action loss, which does not use it"},
	{SPEC "action: partition, partitionBehavior: rejct}", "f.yaml:4:93: spec.partitionBehavior: `rejct` is not a valid partition behavior; expected drop or reject; did you mean `reject`?"},
	{SPEC "action: partition, direction: in}", "f.yaml:4:85: spec.direction: `in` is not a valid direction; expected to, from or both"},
	{SPEC "action: partition, targetDevice: eth0}", "f.yaml:4:88: spec: `targetDevice` without `target`"},
	{SPEC "action: partition, device: a/b}", "f.yaml:4:82: spec.device: `a/b` is not a valid interface; expected e.g. eth0, at most 15 characters"},
	{SPEC "action: partition, duration: 0s}", "f.yaml:4:84: spec.duration: `0s` is out of range; expected more than 0 and at most 720h"},
	{SPEC "action: partition, remoteCluster: far}", "f.yaml:4:89: spec.remoteCluster: remote clusters are not supported; apply the object there"},
	{SPEC "action: partition, externalTargets: [1.2.3.256, 'a:0', 'http://x']}",
	 "f.yaml:4:92: spec.externalTargets[0]: `1.2.3.256` is not a valid target; expected an address, a network or a host name, with an optional port, e.g. 10.0.0.0/8, [fd00::1]:80 or example.org:443\n"
"f.yaml:4:103: spec.externalTargets[1]: `0` is not a valid port; expected 1 to 65535\n"
"f.yaml:4:110: spec.externalTargets[2]: `//x` is not a valid port; expected 1 to 65535"},
	{META "spec: {action: partition, mode: fixed, selector: {}}", "f.yaml:4:7: spec: mode fixed needs `value`"},
	{META "spec: {action: partition, mode: all, value: '3', selector: {}}", "f.yaml:4:45: spec.value: mode all takes no value"},
	{META "spec: {action: partition, mode: fixed-percent, value: '101', selector: {}}", "f.yaml:4:55: spec.value: `101` is out of range; expected 1 to 100"},
	{META "spec: {action: partition, mode: fixed, value: '0', selector: {}}", "f.yaml:4:47: spec.value: `0` is out of range; expected 1 to 1000000"},
	{META "spec: {action: partition, mode: two, selector: {}}", "f.yaml:4:33: spec.mode: `two` is not a valid mode; expected all, one, fixed, fixed-percent or random-max-percent"},
	{META "spec: {action: partition, mode: all, selector: {annotationSelectors: {a: b}}}", "f.yaml:4:70: spec.selector.annotationSelectors: pod annotations are only available from the API server; expected labels"},
	{META "spec: {action: partition, mode: all, selector: {nodeSelectors: {a: b}}}", "f.yaml:4:64: spec.selector.nodeSelectors: node labels are only available from the API server; expected `nodes`"},
	{META "spec: {action: partition, mode: all, selector: {nodes: [a, b]}}", "f.yaml:4:56: spec.selector.nodes: several nodes require a cluster; expected one node"},
	{META "spec: {action: partition, mode: all, selector: {podPhaseSelectors: [Pending]}}", "f.yaml:4:68: spec.selector.podPhaseSelectors: only pods in phase Running have a network"},
	{META "spec: {action: partition, mode: all, selector: {podPhaseSelectors: [runnin]}}", "f.yaml:4:69: spec.selector.podPhaseSelectors: `runnin` is not a valid pod phase; expected Pending, Running, Succeeded, Failed or Unknown; did you mean `Running`?"},
	{META "spec: {action: partition, mode: all, selector: {fieldSelectors: {status.podIP: 1.2.3.4}}}", "f.yaml:4:66: spec.selector.fieldSelectors: `status.podIP` is not a valid pod field; expected metadata.name, metadata.namespace or spec.nodeName"},
	{META "spec: {action: partition, mode: all, selector: {labelSelector: {a: b}}}", "f.yaml:4:49: spec.selector: unknown key `labelSelector`; did you mean `labelSelectors`?"},
	{META "spec: {action: partition, mode: all, selector: {pods: {a: [b]}, labelSelectors: {a: b}}}", "f.yaml:4:81: spec.selector: `labelSelectors` cannot be combined with `pods`: Chaos Mesh would ignore it; expected one of them"},
	{META "spec: {action: partition, mode: all, selector: {expressionSelectors: [{key: a, operator: In}]}}", "f.yaml:4:71: spec.selector.expressionSelectors: In needs values, e.g. [web, db]"},
	{SPEC "action: partition, target: {mode: all}}", "f.yaml:4:82: spec.target: a target needs `selector`"},
	{SPEC "action: partition, target: {mode: all, selector: {nodes: [a, b]}}}", "f.yaml:4:112: spec.target.selector.nodes: several nodes require a cluster; expected one node"},
	{"apiVersion: chaos-mesh.org/v1\nkind: NetworkChaos\nmetadata: {}\nspec: {}", "f.yaml:1:13: apiVersion `chaos-mesh.org/v1`; expected chaos-mesh.org/v1alpha1"},
	{"apiVersion: chaos-mesh.org/v1alpha1\nkind: StressChaos\nmetadata: {}\nspec: {}", "f.yaml:2:7: StressChaos is CPU and memory stress, which chaos does not support; expected NetworkChaos, PodChaos, DNSChaos, HTTPChaos, Schedule or Workflow"},
	{KIND("PodChaos") "action: container-kill}", "f.yaml:4:7: spec: action container-kill needs `containerNames`"},
	{KIND("HTTPChaos") "target: Request, port: 80, abort: true, method: ABCDEFGHIJKLMNOPQ}", "f.yaml:4:7: `ABCDEFGHIJKLMNOPQ` is too long; expected at most 16 characters"},
	{SCHEDULE("'@every 500ms'", "Forbid", ", duration: 1s"), "f.yaml:5:13: spec.schedule: `@every 500ms` is not a valid interval; expected a time from 1s to 720h, e.g. \"@every 10m\""},
	{KIND("HTTPChaos") "target: Request, port: 80, replace: {path: /x}}", "f.yaml:4:82: spec: `replace` is not supported; use `abort` or `delay`: requests and responses cannot be modified"},
	{"apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nmetadata: {nme: x}\nspec: {action: partition, mode: all, selector: {}}", "f.yaml:3:12: metadata: unknown key `nme`; did you mean `name`?"},
	{"apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nmetadata: {name: x, annotations: {netchaos.dev/seed: y}}\nspec: {action: partition, mode: all, selector: {}}", "f.yaml:3:54: metadata.annotations.netchaos.dev/seed: `y` is not a valid integer; expected 0 to 9223372036854775807"},
	{"apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nmetadata: {name: x, annotations: {experiment.chaos-mesh.org/pause: 'true'}}\nspec: {action: partition, mode: all, selector: {}}", "f.yaml:3:68: metadata.annotations.experiment.chaos-mesh.org/pause: the object is paused, so there is nothing to run"},
	{SPEC "action: partition}\n---\n" SPEC "action: partition, duration: 1s}", "f.yaml:4:7: no `duration` but other faults have one, so the duration of the run is ambiguous; expected a duration, or annotation netchaos.dev/duration"},
	{SPEC "action: partition}\n---\n{apiVersion: v1, kind: Pod, metadata: {}, spec: {}}", "f.yaml:6:14: apiVersion `v1`; expected chaos-mesh.org/v1alpha1"},
	{SCHEDULE("'*/5 * * * *'", "Forbid", ", duration: 1s"), "f.yaml:5:13: spec.schedule: `*/5 * * * *`: cron schedules require a cluster, because times in a run are relative to its start; expected `@every` and a time from 1s to 720h, e.g. \"@every 10m\""},
	{SCHEDULE("'@every 1m'", "Forbid", ""), "f.yaml:10:17: spec.networkChaos: a scheduled fault needs its `duration`"},
	{SCHEDULE("'@every 1m'", "Allow", ", duration: 2m"), "f.yaml:5:3: spec.networkChaos: the duration exceeds the interval, so with concurrencyPolicy Allow occurrences would overlap; expected Forbid"},
	{SCHEDULE("'@every 1m'", "Replace", ", duration: 1s"), "f.yaml:8:22: spec.concurrencyPolicy: `Replace` is not a valid concurrency policy; expected Forbid or Allow"},
	{WORKFLOW "  - {name: a, templateType: Serial, children: [a]}", "f.yaml:7:5: spec: template `a` is a child of itself"},
	{WORKFLOW "  - {name: a, templateType: Serial, children: [patitions]}\n  - {name: partitions, templateType: Suspend, deadline: 1s}", "f.yaml:7:48: spec: no template `patitions`; did you mean `partitions`?"},
	{WORKFLOW "  - {name: a, templateType: Suspend, deadline: 1s}", "f.yaml:7:5: spec: the Workflow has no fault step"},
	{WORKFLOW "  - {name: a, templateType: Suspend}", "f.yaml:7:5: spec.templates[0]: a template of type Suspend needs its `deadline`"},
	{WORKFLOW CHAOS("a", ""), "f.yaml:7:5: spec.templates[0]: a template of type NetworkChaos needs its `deadline`"},
	{WORKFLOW "  - {name: a, templateType: Task, deadline: 1s}", "f.yaml:7:29: spec.templates[0].templateType: Task is a container, which requires a cluster; expected Serial, Parallel, Suspend, StatusCheck, Schedule, NetworkChaos, PodChaos, DNSChaos or HTTPChaos, or the annotation netchaos.dev/skip-unsupported: \"true\" to skip such steps"},
	{WORKFLOW "  - {name: a, templateType: Serial}", "f.yaml:7:5: spec.templates[0]: a template of type Serial needs `children`"},
	{WORKFLOW CHAOS("a", "deadline: 1s, ") CHAOS("a", "deadline: 1s, "), "f.yaml:8:5: spec: a second template `a`"},
};
/* clang-format on */

static void test_bad(void **state)
{
	int failed = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		struct experiment *e = NULL;
		struct error err = {0};
		int r = experiment__parse("f.yaml", bad[i].text, strlen(bad[i].text), 1, &e, &err);

		if (r == -EINVAL && !strcmp(err.msg, bad[i].expected))
			continue;
		print_error("case %zu: %d\n%s\nfound:    %s\nexpected: %s\n", i, r, bad[i].text,
			    err.msg, bad[i].expected);
		experiment__free(e);
		failed++;
	}
	assert_int_equal(failed, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_actions),	   cmocka_unit_test(test_peak),
		cmocka_unit_test(test_kinds),	   cmocka_unit_test(test_kill_is_short),
		cmocka_unit_test(test_directions), cmocka_unit_test(test_selectors),
		cmocka_unit_test(test_externals),  cmocka_unit_test(test_times),
		cmocka_unit_test(test_json),	   cmocka_unit_test(test_documents),
		cmocka_unit_test(test_schedule),   cmocka_unit_test(test_bad),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

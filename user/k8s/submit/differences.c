// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/submit/differences.h"

#include "k8s/agent/schedule/cron.h"
#include "k8s/resource/object.h"
#include "lib/json.h"
#include "spec/chaosmesh/chaosmesh.h"

#include <string.h>
#include <strings.h>

/* The smallest queue that a bandwidth limit gets, in bytes. */
enum { QUEUE_MIN_BYTES = 1514 };

#define NODE_TRAFFIC \
	"traffic with the pod's own node is exempt: the kubelet's probes pass, and so do clients of a NodePort or LoadBalancer that the node masquerades; the annotation netchaos.dev/node-traffic: fault includes them"

static void add(json_t *set, const char *text)
{
	json_object_set_new(set, text, json_true());
}

/* For a percentage or a duration. */
static bool is_positive(const json_t *o, const char *key)
{
	return json__number(o, key, 0) > 0 || strpbrk(json__text(o, key, ""), "123456789");
}

static bool is_correlated(const json_t *parent, const char *key)
{
	return is_positive(json_object_get(parent, key), "correlation");
}

static bool has_host_name(const json_t *targets)
{
	const json_t *x;
	size_t i;

	json_array_foreach(targets, i, x) {
		const char *s = json_string_value(x) ?: "";

		/* An IPv6 address has several colons. */
		if (s[strspn(s, "0123456789./:")] && strchr(s, ':') == strrchr(s, ':'))
			return true;
	}
	return false;
}

/* Returns ":PORT" of an external target, or "". An IPv6 address has one only after brackets. */
static const char *port_of(const json_t *target)
{
	const char *s = json_string_value(target) ?: "", *colon = strrchr(s, ':');

	return colon && (colon == strchr(s, ':') || colon[-1] == ']') ? colon : "";
}

static bool has_different_ports(const json_t *spec)
{
	const json_t *targets = json_object_get(spec, "externalTargets"), *x;
	const char *first =
		json_object_get(spec, "target") ? "" : port_of(json_array_get(targets, 0));
	size_t i;

	json_array_foreach(targets, i, x)
		if (strcmp(port_of(x), first) != 0)
			return true;
	return false;
}

static bool has_inner_wildcard(const json_t *patterns)
{
	const json_t *x;
	size_t i;

	json_array_foreach(patterns, i, x) {
		const char *star = strchr(json_string_value(x) ?: "", '*');

		if (star && star[1])
			return true;
	}
	return false;
}

static bool has_deadline_below_interval(const json_t *schedule)
{
	struct error err = {0};
	struct cron c;

	return !cron__parse(json__text(schedule, "schedule", ""), &c, &err) &&
	       json__integer(schedule, "startingDeadlineSeconds", INT64_MAX) < c.every_s;
}

static void add_differences(json_t *set, const char *kind, const json_t *spec)
{
	const char *action = json__text(spec, "action", "");
	const char *direction = json__text(spec, "direction", "");
	const json_t *delay = json_object_get(spec, "delay");

	if (is_correlated(spec, "loss") || is_correlated(spec, "duplicate") ||
	    is_correlated(spec, "corrupt") || is_correlated(delay, "reorder"))
		add(set,
		    "with a correlation, the stated percentage of packets is hit; netem hits far fewer of them if it is low, and more if it is above 50");
	if (!strcmp(action, "pod-failure"))
		add(set,
		    "pod-failure pauses the processes and refuses connections; only the kubelet restarts the containers, if a liveness probe fails");
	if (!strcmp(kind, "DNSChaos") && !strcmp(action, "random"))
		add(set, "the action random always responds with 192.0.2.1");
	if (has_inner_wildcard(json_object_get(spec, "patterns")))
		add(set,
		    "with a `*` that is not at the end of a pattern, Chaos Mesh injects nothing, but chaos does");
	if (!strcmp(action, "bandwidth") &&
	    json__integer(json_object_get(spec, "bandwidth"), "limit", 0) < QUEUE_MIN_BYTES)
		add(set, "a bandwidth limit below one packet queues one packet");
	if ((!strcmp(action, "bandwidth") || json_object_get(spec, "rate")) &&
	    !json_object_get(spec, "target") &&
	    (!strcmp(direction, "from") || !strcmp(direction, "both")))
		add(set,
		    "the rate limits each pair of pods; the receivers of a pod do not share it");
	if ((!strcmp(action, "bandwidth") || json_object_get(spec, "rate")) &&
	    has_different_ports(spec))
		add(set, "targets with different ports do not share the rate");
	if (!strcmp(kind, "HTTPChaos") && json_object_get(spec, "delay"))
		add(set,
		    "an HTTP delay applies to each packet, so a message that needs several round trips is delayed several times; requests fail if the server closes an idle connection sooner");
	if (!strcmp(kind, "StatusCheck"))
		add(set,
		    "a StatusCheck is sent from a pod in the namespaces of the selected pods, not from a controller, and first at the start of its step, not an interval later; a failed one may keep the Workflow from being Accomplished");
	if (!strcmp(kind, "Task"))
		add(set,
		    "the container of a Task is terminated just after its deadline, or after an hour without one; with branches, that fails the Workflow");
	if (!strcmp(kind, "Schedule") && has_deadline_below_interval(spec))
		add(set,
		    "with a startingDeadlineSeconds below the interval of @every, Chaos Mesh never starts anything, but chaos does");
	if (is_positive(delay, "jitter") && !is_positive(delay, "latency"))
		add(set, "a jitter takes effect although the latency is 0");
	if (!strcmp(kind, "HTTPChaos"))
		add(set,
		    "requests are matched in the packets of cleartext HTTP/1.1, also on connections that are already open");
	if (has_host_name(json_object_get(spec, "externalTargets")))
		add(set,
		    "names in externalTargets are resolved repeatedly, and one without a dot is a Service in the namespace of the object");
	if (chaosmesh__unsupported_kind(kind))
		add(set, "steps of kinds that chaos does not support are skipped");
	if (!strcmp(kind, "HTTPChaos") ||
	    (!strcmp(kind, "NetworkChaos") && !json_object_get(spec, "target") &&
	     !json_array_size(json_object_get(spec, "externalTargets"))))
		add(set, NODE_TRAFFIC);
}

static void collect(json_t *set, const char *kind, const json_t *spec);

/* The key of an embedded spec is its kind, with some letters in lower case. */
static const json_t *embedded(const char *kind, const json_t *parent)
{
	const json_t *spec = NULL, *value;
	const char *key;

	json_object_foreach((json_t *)parent, key, value)
		if (!strcasecmp(key, kind))
			spec = value;
	return spec;
}

static void collect_embedded(json_t *set, const char *kind, const json_t *parent)
{
	collect(set, kind, embedded(kind, parent));
}

static bool picks_pods(const json_t *spec)
{
	return strcmp(json__text(spec, "mode", "all"), "all") != 0 ||
	       strcmp(json__text(json_object_get(spec, "target"), "mode", "all"), "all") != 0;
}

static void collect(json_t *set, const char *kind, const json_t *spec)
{
	const json_t *step;
	size_t i;

	add_differences(set, kind, spec);
	if (spec && !strcmp(kind, "Schedule"))
		collect_embedded(set, json__text(spec, "type", ""), spec);
	json_array_foreach(json_object_get(spec, "templates"), i, step) {
		const json_t *schedule = json_object_get(step, "schedule");
		const json_t *fault = embedded(json__text(schedule, "type", ""), schedule);

		if (picks_pods(fault))
			add(set,
			    "a Schedule step picks its pods once for all occurrences, and others only when those are gone");
		if (json_object_get(fault, "duration") &&
		    !strstr(json__text(fault, "action", ""), "-kill"))
			add(set,
			    "a Schedule step omits an occurrence that would outlast its deadline");
		collect_embedded(set, json__text(step, "templateType", ""), step);
	}
}

json_t *differences__of(const json_t *obj)
{
	json_auto_t *set = json_object();
	json_t *list = json_array(), *unused;
	const char *text;

	collect(set, json__text(obj, "kind", ""), json_object_get(obj, "spec"));
	if (object__faults_node_traffic(obj))
		json_object_del(set, NODE_TRAFFIC);
	json_object_foreach(set, text, unused)
		json_array_append_new(list, json_string(text));
	return list;
}

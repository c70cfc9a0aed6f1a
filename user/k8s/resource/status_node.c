// SPDX-License-Identifier: GPL-2.0-only
/* status_node.c: this node's part of the status: status.nodes[NODE]. */
#include "k8s/resource/status.h"

#include "k8s/client/json.h"
#include "k8s/resource/timestamp.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <math.h>
#include <string.h>

const char *const node_phases[] = {
	[NODE_WAITING] = "Waiting", [NODE_ARMED] = "Armed",
	[NODE_RUNNING] = "Running", [NODE_PAUSED] = "Paused",
	[NODE_DONE] = "Done",	    [NODE_FAILED] = "Failed",
	[NODE_REFUSED] = "Refused", [NODE_INTERRUPTED] = "Interrupted",
};

#define ATTACH_NS (5LL * NS_PER_S)

/* Convert a run time in seconds to a timestamp. Returns false if @t is missing or invalid. */
static bool timestamp_at(int64_t start_ns, const json_t *t, char *buf, size_t size)
{
	double s = json_number_value(t);

	if (!json_is_number(t) || !(fabs(s) < 1e9))
		return false;
	timestamp__format(start_ns + (int64_t)(s * (double)NS_PER_S), buf, size);
	return true;
}

static void add_hits(json_t *hits, const json_t *edge)
{
	const json_t *v;
	const char *key;

	json_object_foreach((json_t *)edge, key, v) {
		if (json_is_integer(v) && json_integer_value(v) > 0)
			json_object_set_new(
				hits, key,
				json_integer(json_integer_value(v) + json__integer(hits, key, 0)));
	}
}

struct pod_effect {
	json_t *hits;
	const json_t *first, *cleared; /* run times in seconds; NULL: none */
	bool named;		       /* a fault names its endpoint */
	bool active;
	bool failed;		    /* a fault on its processes has failed */
	bool on_processes, reached; /* a fault on its processes is active; one has found some */
	bool deletion; /* the child has asked for its deletion, which needs nothing attached */
	const char *mechanism;
};

/*
 * A pod has an instance, ENDPOINT or ENDPOINT/POD, for each endpoint that selects it. They are the keys
 * of @instances. Returns true if the fault can affect it.
 */
static bool names_endpoint(const json_t *fault, const json_t *instances)
{
	const json_t *list = json_object_get(fault, "endpoints"), *name, *pod;
	const char *instance;
	size_t i;

	json_object_foreach((json_t *)instances, instance, pod) {
		const size_t n = strcspn(instance, "/");

		json_array_foreach(list, i, name)
			if (json_string_length(name) == n &&
			    !strncmp(json_string_value(name), instance, n))
				return true;
	}
	return false;
}

static bool has_hit_processes(const json_t *fault)
{
	return json__integer(fault, "processes", 0) > 0 && !json_object_get(fault, "failed");
}

bool status__has_hit_processes(const json_t *live)
{
	const json_t *faults = json_object_get(live, "faults"), *fault;
	bool any = false;
	size_t i;

	/* The pods of this node need not have each of the containers that a kill names. */
	json_array_foreach(faults, i, fault) {
		if (json_object_get(fault, "failed"))
			return false;
		any |= has_hit_processes(fault);
	}
	return any;
}

static void add_fault(struct pod_effect *x, const json_t *fault, const json_t *instances)
{
	const json_t *cleared = json_object_get(fault, "cleared_at_s"), *edge;
	const char *mechanism = json__text(fault, "mechanism", NULL);
	bool touched = false, named = names_endpoint(fault, instances);
	size_t i;

	x->named |= named;
	json_array_foreach(json_object_get(fault, "edges"), i, edge) {
		const json_t *first = json_object_get(edge, "first_hit_at_s");

		if (!json_object_get(instances, json__text(edge, "from", "")) &&
		    !json_object_get(instances, json__text(edge, "to", "")))
			continue;
		touched = true;
		add_hits(x->hits, edge);
		if (json_is_number(first) &&
		    (!x->first || json_number_value(first) < json_number_value(x->first)))
			x->first = first;
	}
	if (named && json_is_true(json_object_get(fault, "active"))) {
		x->active = true;
		x->failed |= !!json_object_get(fault, "failed");
		x->on_processes |= !!json_object_get(fault, "processes");
		x->reached |= has_hit_processes(fault);
		x->mechanism = mechanism ? mechanism : x->mechanism;
	}
	if (!touched)
		return;
	if (json_is_number(cleared) &&
	    (!x->cleared || json_number_value(cleared) > json_number_value(x->cleared)))
		x->cleared = cleared;
}

bool status__instance_flag(const json_t *live, const char *instance, const char *key)
{
	const json_t *p;
	size_t i;

	json_array_foreach(json_object_get(live, "places"), i, p)
		if (!strcmp(json__text(p, "place", ""), instance))
			return json_is_true(json_object_get(p, key));
	return false;
}

static bool is_attached(const json_t *live, const json_t *instances)
{
	const json_t *p;
	size_t i;

	json_array_foreach(json_object_get(live, "places"), i, p)
		if (json_object_get(instances, json__text(p, "place", "")) &&
		    json_is_true(json_object_get(p, "attached")))
			return true;
	return false;
}

static const char *pod_phase(const struct node_status_input *f, const struct pod_effect *x,
			     const json_t *instances)
{
	bool hit = json_object_size(x->hits) > 0,
	     attached = x->deletion || is_attached(f->live, instances);

	if (!x->named && !hit && json_array_size(json_object_get(f->live, "faults")))
		return "Observed";
	if (x->failed || (x->on_processes && !x->reached))
		return "NotInjected";
	if (f->ended || f->phase == NODE_PAUSED || f->phase == NODE_INTERRUPTED ||
	    f->phase == NODE_DONE || f->phase == NODE_FAILED)
		return attached || hit ? "Recovered" : "NotInjected";
	if (f->phase == NODE_WAITING || f->phase == NODE_REFUSED || !attached)
		return "Waiting";
	if (x->active)
		return f->phase == NODE_ARMED ? "Armed" : "Injected";
	return x->cleared || hit ? "Recovered" : "Armed";
}

static bool is_to_delete(const struct node_status_input *f, const json_t *pod)
{
	const json_t *x;
	size_t i;

	json_array_foreach(json_object_get(f->live, "doomed"), i, x)
		if (json_equal(json_object_get(x, "uid"), json_object_get(pod, "uid")))
			return true;
	return false;
}

static json_t *pod_json(const struct node_status_input *f, json_t *instances)
{
	const char *instance = json_object_iter_key(json_object_iter(instances));
	const json_t *pod = json_object_get(instances, instance);
	const bool deletion = is_to_delete(f, pod);
	struct pod_effect x = {
		.hits = json_object(), .deletion = deletion, .failed = deletion && f->undeleted};
	json_t *o;
	const json_t *fault;
	char at[40];
	size_t i;

	json_array_foreach(json_object_get(f->live, "faults"), i, fault)
		add_fault(&x, fault, instances);
	o = json_pack("{s:s,s:s,s:s*,s:o}", "place", instance, "phase", pod_phase(f, &x, instances),
		      "mechanism", x.mechanism, "hits", x.hits);
	if (x.first && timestamp_at(f->start_at_ns, x.first, at, sizeof(at)))
		json_object_set_new(o, "firstHitAt", json_string(at));
	if (x.cleared && !x.active && timestamp_at(f->start_at_ns, x.cleared, at, sizeof(at)))
		json_object_set_new(o, "clearedAt", json_string(at));
	return o;
}

static json_t *pods_json(const struct node_status_input *f)
{
	const json_t *endpoint, *pod;
	json_auto_t *by_pod = json_object();
	json_t *o = json_object(), *instances;
	const char *path;
	size_t i, k;

	json_array_foreach(json_object_get(f->members, "endpoints"), i, endpoint)
		json_array_foreach(json_object_get(endpoint, "pods"), k, pod) {
			const char *ns = json__text(pod, "namespace", NULL),
				   *name = json__text(pod, "name", NULL),
				   *instance = json__text(pod, "place", NULL);
			char key[512];

			if (!ns || !name || !instance ||
			    !json_is_true(json_object_get(pod, "here")))
				continue;
			snprintf(key, sizeof(key), "%s/%s", ns, name);
			if (!json_object_get(by_pod, key))
				json_object_set_new(by_pod, key, json_object());
			json_object_set(json_object_get(by_pod, key), instance, (json_t *)pod);
		}
	json_object_foreach(by_pod, path, instances)
		json_object_set_new(o, path, pod_json(f, instances));
	return o;
}

json_t *status__reports(const json_t *obj)
{
	json_t *reports = json_object(), *node;
	const char *name;

	json_object_foreach(kube__status(obj, "nodes"), name, node)
		if (!status__is_missing(node))
			json_object_set(reports, name, node);
	return reports;
}

/* Milliseconds with three decimals: more precision would only cause more patches. */
static json_t *ms(int64_t ns)
{
	return json_real((double)(ns / NS_PER_US) / 1000);
}

/* True if an active fault has not been attached to this pod for longer than attaching takes. */
static bool is_missed(const struct node_status_input *f, const json_t *pod)
{
	const char *phase = json__text(pod, "phase", NULL);
	const json_t *fault;
	size_t i;

	/* A deletion needs nothing attached, and one that fails has its own message. */
	if (f->undeleted || !phase || !f->start_at_ns || f->now_ns < f->start_at_ns + ATTACH_NS)
		return false;
	if (f->ended)
		return !strcmp(phase, "NotInjected");
	if (f->phase != NODE_RUNNING || strcmp(phase, "Waiting") != 0)
		return false;
	json_array_foreach(json_object_get(f->live, "faults"), i, fault)
		if (json_is_true(json_object_get(fault, "active")))
			return true;
	return false;
}

/* Use the agent's message, else the child's last warning, else report a pod that was missed. */
static void add_message(json_t *o, const struct node_status_input *f, const json_t *pods)
{
	const json_t *warnings = json_object_get(f->live, "warnings"), *pod;
	size_t n = json_array_size(warnings);
	const char *last = n ? json_string_value(json_array_get(warnings, n - 1)) : NULL, *name;
	const char *reason = f->reason ? f->reason : "Warning";
	json_t *message = NULL;

	if (f->message && f->message[0]) {
		/* A message from a server may have been truncated inside a character. */
		message = status__message(1024, "", f->message);
	} else if (last && f->phase != NODE_PAUSED) {
		message = status__message(500, "", last);
	} else {
		json_object_foreach((json_t *)pods, name, pod) {
			if (!is_missed(f, pod))
				continue;
			reason = "NotInjected";
			message = json_sprintf(
				"nothing is attached to pod %s: it was not found on this node",
				name);
			break;
		}
	}
	if (!message)
		return;
	json_object_set_new(o, "reason", json_string(reason));
	json_object_set_new(o, "message", message);
}

json_t *status__node(const struct node_status_input *f)
{
	const char *mechanism = json__text(f->live, "mechanism", NULL);
	json_t *pods = pods_json(f);
	json_t *o = json_pack("{s:s,s:i,s:o,s:s*,s:s*,s:s*}", "phase", node_phases[f->phase],
			      "segments", (int)f->segments, "pods", pods, "mechanism", mechanism,
			      "agent", f->agent, "uid", f->uid);

	add_message(o, f, pods);
	if (f->kill)
		json_object_set_new(o, "killed", json_boolean(f->kill == NODE_KILL_DONE));
	if (f->phase == NODE_ARMED || f->phase == NODE_RUNNING)
		json_object_update(o, (json_t *)f->report);
	if (f->clock_known)
		json_object_set_new(o, "clock",
				    json_pack("{s:o,s:o}", "offsetMs",
					      ms((f->clock_lo_ns + f->clock_hi_ns) / 2),
					      "epsilonMs",
					      ms((f->clock_hi_ns - f->clock_lo_ns + 1) / 2)));
	if (f->chunks)
		json_object_set_new(o, "record",
				    json_pack("{s:I,s:I}", "chunks", (json_int_t)f->chunks, "bytes",
					      (json_int_t)f->bytes));
	return o;
}

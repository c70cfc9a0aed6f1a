// SPDX-License-Identifier: GPL-2.0-only
/* status.c: the phase and conditions of an object. All agents compute the same ones. */
#include "k8s/resource/status.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/timestamp.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/str/utf8.h"

#include <string.h>

json_t *status__diff(const json_t *have, const json_t *want)
{
	json_t *d = json_object();
	const json_t *v;
	const char *key;

	json_object_foreach((json_t *)want, key, v) {
		const json_t *old = json_object_get(have, key);

		if (old && json_equal(old, v))
			continue;
		if (json_is_object(v) && json_is_object(old))
			json_object_set_new(d, key, status__diff(old, v));
		else
			json_object_set_new(d, key, json_deep_copy(v));
	}
	json_object_foreach((json_t *)have, key, v) {
		if (!json_object_get(want, key))
			json_object_set_new(d, key, json_null());
	}
	return d;
}

json_t *status__message(size_t max, const char *before, const char *s)
{
	char buf[STATUS_MESSAGE_MAX + 1];

	if ((size_t)snprintf(buf, max + 1, "%s%s", before, s) > max)
		utf8__trim(buf);
	utf8__repair(buf);
	return json_string(buf);
}

bool status__is_final(const char *phase)
{
	return phase && (!strcmp(phase, "Finished") || !strcmp(phase, "Failed") ||
			 !strcmp(phase, "Stopped"));
}

bool status__is_over(const json_t *obj)
{
	return status__is_final(json_string_value(kube__status(obj, "phase")));
}

/* --- the nodes -------------------------------------------------------------------------------- */

struct node_tally {
	size_t n, running, done, failed, paused, interrupted;
	size_t pods, injected;
	size_t killed, not_killed;     /* nodes; see enum node_kill */
	const char *unfinished_node;   /* a node whose part is not over */
	const char *unresponsive_node; /* a node whose agent is unresponsive */
	/* The node whose message is shown. A failure takes precedence over a warning. */
	const char *node, *reason, *message;
};

static bool has_phase(const json_t *node, const char *phase)
{
	return !strcmp(json__text(node, "phase", ""), phase);
}

bool status__is_unresponsive(const json_t *node, int64_t now_ns)
{
	const int64_t seen = timestamp__get(node, "seenAt");

	return (has_phase(node, "Running") || has_phase(node, "Armed")) && seen &&
	       now_ns > seen + STATUS_UNRESPONSIVE_NS;
}

bool status__is_missing(const json_t *node)
{
	return has_phase(node, "Missing");
}

int64_t status__ready_at(const json_t *obj, const json_t *nodes, json_t *ret_missing)
{
	int64_t selected = timestamp__get(json_object_get(obj, "status"), "selectedAt"), at = 0;
	bool ready = !json_object_size(nodes);
	const char *name;
	const json_t *v;

	json_object_foreach((json_t *)nodes, name, v) {
		const json_t *node = json_object_get(kube__status(obj, "nodes"), name);
		int64_t limit = selected + (node ? STATUS_READY_NS : STATUS_RESPONSE_NS);

		/* A paused run can start too, because its run time keeps advancing. */
		ready |= has_phase(node, "Armed") || has_phase(node, "Paused");
		if (node && !has_phase(node, "Waiting") && !has_phase(node, "Interrupted"))
			continue;
		if (!node)
			json_object_set_new(ret_missing, name,
					    json_pack("{s:s,s:s,s:s}", "phase", "Missing", "reason",
						      "NoAgent", "message",
						      "no agent has responded on this node"));
		at = limit > at ? limit : at;
	}
	return ready ? at : INT64_MAX;
}

/* Count the pods. Pods that no fault names are only observed, and do not count. */
static void tally_pods(struct node_tally *t, const json_t *node)
{
	const json_t *pod;
	const char *name;

	json_object_foreach(json_object_get(node, "pods"), name, pod) {
		t->pods += !has_phase(pod, "Observed");
		t->injected += has_phase(pod, "Injected");
	}
}

static void note_message(struct node_tally *t, const char *name, const json_t *node, bool failed)
{
	const char *message = json__text(node, "message", NULL);

	if (t->node && !failed)
		return;
	if (!message && !failed)
		return;
	t->node = name;
	t->reason = json__text(node, "reason", failed ? "NodeFailed" : "Warning");
	t->message = message ? message : "failed";
}

static struct node_tally tally(const json_t *obj, const struct object_status_input *f)
{
	const json_t *nodes = kube__status(obj, "nodes"), *node;
	struct node_tally t = {0};
	const char *name;

	json_object_foreach((json_t *)nodes, name, node) {
		bool done = has_phase(node, "Done");
		bool failed = has_phase(node, "Failed") || has_phase(node, "Refused") ||
			      has_phase(node, "Missing");

		t.n++;
		tally_pods(&t, node);
		t.running += has_phase(node, "Running");
		t.paused += has_phase(node, "Paused");
		t.interrupted += has_phase(node, "Interrupted");
		t.done += done;
		t.killed += json_is_true(json_object_get(node, "killed"));
		t.not_killed += json_is_false(json_object_get(node, "killed"));
		if (failed && !t.failed++)
			note_message(&t, name, node, true);
		if (!failed && !done)
			t.unfinished_node = name;
		if (status__is_unresponsive(node, f->now_ns))
			t.unresponsive_node = name;
	}
	json_object_foreach((json_t *)nodes, name, node)
		note_message(&t, name, node, false);
	json_object_foreach((json_t *)f->nodes, name, node) {
		if (json_object_get(nodes, name))
			continue;
		t.n++;
		t.unfinished_node = name;
		if (f->now_ns > f->nodes_since_ns + STATUS_RESPONSE_NS)
			t.unresponsive_node = name;
	}
	return t;
}

static const char *phase_of(const json_t *obj, const struct object_status_input *f,
			    const struct node_tally *t)
{
	const char *previous = json__text(json_object_get(obj, "status"), "phase", NULL);
	bool stop = f->stop || coordinate__stopped(obj), all_ended = t->done + t->failed == t->n;
	bool over = f->end_ns && f->now_ns >= f->end_ns, given_up, failed;

	if (status__is_final(previous))
		return previous;
	if (f->refused)
		return "Refused";
	if (!f->start_at_ns)
		return f->stop			   ? "Stopped"
		       : t->n && t->failed == t->n ? "Failed"
		       : f->paused		   ? "Paused"
						   : "Pending";
	given_up = (over && f->now_ns >= f->end_ns + f->settle_ns + STATUS_GIVE_UP_NS) ||
		   (stop && f->stop_seen_ns && f->now_ns >= f->stop_seen_ns + STATUS_GIVE_UP_NS);
	/* Before the start, more nodes may still join, so the run does not fail yet. */
	failed = all_ended && t->n && t->failed == t->n && f->now_ns >= f->start_at_ns;
	if (!over && !stop && !failed)
		return f->paused			? "Paused"
		       : f->now_ns < f->start_at_ns	? "Pending"
		       : t->n && t->interrupted == t->n ? "Interrupted"
							: "Running";
	if (!all_ended && !given_up)
		return "Running";
	if (t->failed)
		return "Failed";
	return stop ? "Stopped" : "Finished";
}

/*
 * The value of status.stopRequest, or NULL. It is written once, so that removing the annotation
 * does not undo the stop, and adding one does not change a final state.
 */
static const char *stop_request(const json_t *obj, const struct object_status_input *f)
{
	const char *recorded = json_string_value(kube__status(obj, "stopRequest"));

	if (recorded || !f->stop || f->refused || status__is_over(obj) || coordinate__stopped(obj))
		return recorded;
	return f->aborted || coordinate__abort_requested(obj) ? "Abort" : "Stop";
}

/* Add a condition. Its lastTransitionTime is kept if its status has not changed. */
static void add_condition(json_t *list, const json_t *obj, const struct object_status_input *f,
			  const char *type, const char *status, const char *reason)
{
	const char *since = NULL;
	const json_t *previous;
	char at[40];
	size_t i;

	json_array_foreach(kube__status(obj, "conditions"), i, previous) {
		if (!strcmp(json__text(previous, "type", ""), type) &&
		    !strcmp(json__text(previous, "status", ""), status))
			since = json__text(previous, "lastTransitionTime", NULL);
	}
	json_array_append_new(
		list, json_pack("{s:s,s:s,s:s,s:s}", "type", type, "status", status, "reason",
				reason, "lastTransitionTime",
				since ?: timestamp__format_seconds(f->now_ns, at, sizeof(at))));
}

static const char *condition_status(bool b)
{
	return b ? "True" : "False";
}

/* A message about the first expectation that did not pass, or else the headline, or NULL. */
static json_t *first_unmet(const json_t *obj)
{
	const json_t *list = json_object_get(kube__status(obj, "summary"), "not_passed"),
		     *x = json_array_get(list, 0);
	const char *expr = json__text(x, "expr", NULL), *reason = json__text(x, "reason", NULL);
	const char *verdict = json_string_value(kube__status(obj, "verdict")) ?: "pass";
	json_t *headline = json_object_get(kube__status(obj, "summary"), "headline");
	size_t n = json_array_size(list);

	/* An expectation that is only unknown does not explain why a run failed. */
	if (headline && strcmp(verdict, "pass") != 0 &&
	    (!expr || strcmp(json__text(x, "verdict", verdict), verdict) != 0))
		return json_incref(headline);
	if (!expr)
		return NULL;
	return json_sprintf(n > 1 ? "%s: %s, and %zu more" : "%s: %s", expr,
			    reason ? reason : json__text(x, "verdict", "unknown"), n - 1);
}

/* True if a node has a record, so a verdict will follow. */
static bool has_record(const json_t *obj)
{
	const json_t *node;
	const char *name;

	json_object_foreach((json_t *)kube__status(obj, "nodes"), name, node)
		if (json_integer_value(json_object_get(node, "segments")))
			return true;
	return false;
}

bool status__awaits_verdict(const json_t *obj)
{
	return has_record(obj) && !json_is_string(kube__status(obj, "verdict"));
}

static bool is_complete(const json_t *obj, const struct object_status_input *f, const char *phase)
{
	return f->refused || (status__is_final(phase) && !status__awaits_verdict(obj));
}

/*
 * Add Passed and Complete. Complete means that nothing more will happen; its reason is the result.
 */
static void add_verdict(json_t *list, const json_t *obj, const struct object_status_input *f,
			const char *phase)
{
	static const struct {
		const char *verdict, *passed, *reason;
	} verdicts[] = {
		{"pass", "True", "Passed"},
		{"fail", "False", "Failed"},
		{NULL, "Unknown", "Inconclusive"},
	};
	const char *verdict = json_string_value(kube__status(obj, "verdict"));
	const bool complete = is_complete(obj, f, phase);
	json_t *explanation = f->refused ? json_string(f->refused) : first_unmet(obj);
	size_t i = 0;

	while (verdicts[i].verdict && verdict && strcmp(verdict, verdicts[i].verdict) != 0)
		i++;
	if (verdict)
		add_condition(list, obj, f, "Passed", verdicts[i].passed, verdicts[i].reason);
	else
		add_condition(list, obj, f, "Passed", "Unknown", "NoVerdictYet");
	add_condition(list, obj, f, "Complete", condition_status(complete),
		      complete && verdict ? verdicts[i].reason : phase);
	if (complete && explanation)
		json_object_set(json_array_get(list, json_array_size(list) - 1), "message",
				explanation);
	json_decref(explanation);
}

/*
 * Why a finished run lacks a fault, or else NULL. Only a record shows that a fault has taken place.
 * An Experiment that has one is judged by its verdict.
 */
static const char *why_not_injected(const json_t *obj, const struct object_status_input *f,
				    const char *phase)
{
	const json_t *summary = kube__status(obj, "summary");

	if (!strcmp(phase, "Stopped") && !f->start_at_ns &&
	    !strcmp(stop_request(obj, f) ?: "", "Stop"))
		return "the run was stopped before its start";
	if (strcmp(phase, "Finished") != 0)
		return NULL;
	if (!has_record(obj) && !json_is_string(kube__status(obj, "verdict")))
		return "no node has started a fault: the selected pods were gone, or the run was paused";
	if (!f->chaosmesh)
		return NULL;
	return json__text(
		summary, "not_applied",
		json__text(json_array_get(json_object_get(summary, "missing"), 0), "why", NULL));
}

/* Why the object needs attention, or NULL. Objects of Chaos Mesh have no expectations to prove. */
static const char *stalled_reason(const json_t *obj, const struct object_status_input *f,
				  const char *phase)
{
	const char *verdict = json_string_value(kube__status(obj, "verdict")) ?: "pass";
	const json_t *stopped = coordinate__stopped(obj);

	if (f->refused || !strcmp(phase, "Failed"))
		return phase;
	if (stopped)
		return json__text(stopped, "reason", "Aborted");
	if (!strcmp(phase, "Stopped") && !strcmp(stop_request(obj, f) ?: "", "Abort"))
		return "Aborted";
	if (!strcmp(verdict, "fail"))
		return "Failed";
	if (why_not_injected(obj, f, phase))
		return "NotInjected";
	return f->chaosmesh || !strcmp(verdict, "pass") ? NULL : "Inconclusive";
}

/*
 * Add the conditions from which kstatus, and so Flux, computes the health of an object. A run with
 * an end is in progress until its verdict. One without is ready as soon as it runs.
 */
static void add_health(json_t *list, const json_t *obj, const struct object_status_input *f,
		       const char *phase)
{
	const char *stalled = stalled_reason(obj, f, phase);
	const bool ready = !stalled && (is_complete(obj, f, phase) || !strcmp(phase, "Paused") ||
					(!f->end_ns && !strcmp(phase, "Running")));

	add_condition(list, obj, f, "Ready", condition_status(ready), stalled ?: phase);
	/* By convention, these two are present only while they are true. */
	if (!ready)
		add_condition(list, obj, f, stalled ? "Stalled" : "Reconciling", "True",
			      stalled ?: phase);
}

bool status__is_kill(const json_t *obj)
{
	const char *action = json__text(json_object_get(obj, "spec"), "action", "");

	return !strcmp(action, "pod-kill") || !strcmp(action, "container-kill");
}

/* A CI job returns as soon as this condition is true, so it waits for the verdict. */
static void add_accomplished(json_t *list, const json_t *obj, const struct object_status_input *f,
			     const char *phase)
{
	const char *stalled = stalled_reason(obj, f, phase);

	add_condition(list, obj, f, "Accomplished",
		      condition_status(!strcmp(phase, "Finished") && !stalled &&
				       json_is_string(kube__status(obj, "verdict"))),
		      stalled ?: phase);
}

static bool is_all_injected(const struct node_tally *t, bool running)
{
	/* A kill is never undone, so it stays injected. */
	if (t->killed || t->not_killed)
		return !t->not_killed && !t->failed;
	return running && !t->unresponsive_node && t->pods && t->injected == t->pods;
}

static json_t *conditions(const json_t *obj, const struct object_status_input *f,
			  const struct node_tally *t, const char *phase)
{
	bool started = f->start_at_ns && f->now_ns >= f->start_at_ns,
	     final = status__is_final(phase) || !strcmp(phase, "Refused"), running;
	json_t *list = json_array();

	add_condition(list, obj, f, "Started", condition_status(started), phase);
	add_condition(list, obj, f, "Finished", condition_status(final), phase);
	add_verdict(list, obj, f, phase);
	add_health(list, obj, f, phase);
	if (!f->chaosmesh)
		return list;
	if (!strcmp(json__text(obj, "kind", ""), "Workflow"))
		add_accomplished(list, obj, f, phase);
	running = !final && started && t->running == t->n && t->n;
	add_condition(list, obj, f, "Selected", condition_status(f->selected), phase);
	add_condition(list, obj, f, "AllInjected", condition_status(is_all_injected(t, running)),
		      phase);
	/* As in Chaos Mesh: before the start nothing is injected and nothing has recovered. */
	add_condition(
		list, obj, f, "AllRecovered",
		condition_status(started && (final || (t->n && !t->running && t->paused == t->n))),
		phase);
	add_condition(list, obj, f, "Paused", condition_status(!final && f->paused), phase);
	return list;
}

/* Why the object is in its phase: a reason for a kubectl column, and a message. */
struct phase_reason {
	const char *reason;
	json_t *message; /* may be NULL */
};

static struct phase_reason explain(const json_t *obj, const struct object_status_input *f,
				   const struct node_tally *t, const char *phase)
{
	const json_t *stopped = coordinate__stopped(obj);
	const char *stalled = stalled_reason(obj, f, phase);
	bool final = status__is_final(phase);

	if (f->refused)
		return (struct phase_reason){"Refused", json_string(f->refused)};
	if (!strcmp(phase, "Pending") && f->pending && !f->selected)
		return (struct phase_reason){"Waiting", json_string(f->pending)};
	if (stopped)
		return (struct phase_reason){json__text(stopped, "reason", "Aborted"),
					     json_sprintf("node %s: %s",
							  json__text(stopped, "by", "?"),
							  json__text(stopped, "why", "stopped"))};
	if (t->failed)
		return (struct phase_reason){t->reason,
					     json_sprintf("node %s: %s", t->node, t->message)};
	if (final && t->unfinished_node)
		return (struct phase_reason){
			"NodeSilent",
			json_sprintf("node %s has not reported completion", t->unfinished_node)};
	if (t->unresponsive_node && !final)
		return (struct phase_reason){
			"NodeSilent",
			json_sprintf(
				"node %s does not confirm its faults: its agent is not responding",
				t->unresponsive_node)};
	if (t->message)
		return (struct phase_reason){t->reason,
					     json_sprintf("node %s: %s", t->node, t->message)};
	if (why_not_injected(obj, f, phase))
		return (struct phase_reason){"NotInjected",
					     json_string(why_not_injected(obj, f, phase))};
	if (final && !t->n && f->start_at_ns)
		return (struct phase_reason){
			"NoAgent", json_string("no selected pod was on a node with an agent")};
	if (stalled && !strcmp(stalled, "Aborted"))
		return (struct phase_reason){stalled, json_string("aborted by an annotation")};
	if (stalled)
		return (struct phase_reason){
			stalled, first_unmet(obj) ?: json_string("the run has not passed")};
	return (struct phase_reason){0};
}

/* The part of @status that status__object() writes. */
static json_t *own_part(const json_t *status)
{
	static const char *const keys[] = {
		"phase", "reason",     "message", "conditions", "observedGeneration",
		"step",	 "stopRequest"};
	const char *desired =
		json__text(json_object_get(status, "experiment"), "desiredPhase", NULL);
	json_t *o = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		json_t *v = json_object_get(status, keys[i]);

		if (v && !json_is_null(v))
			json_object_set(o, keys[i], v);
	}
	if (desired)
		json_object_set_new(o, "experiment", json_pack("{s:s}", "desiredPhase", desired));
	return o;
}

/*
 * Scripts for Chaos Mesh wait for the endTime of a Workflow and then read its result. So that is when
 * the condition Complete became true, which waits for the verdict. An adopted Workflow still has the
 * times of its earlier run.
 */
static void add_workflow_times(json_t *want, const json_t *obj, const struct object_status_input *f)
{
	const json_t *c;
	char at[40];
	size_t i;

	if (!status__is_over(obj) && kube__status(obj, "endTime"))
		json_object_set_new(want, "endTime", json_null());
	if (f->start_at_ns && f->now_ns >= f->start_at_ns &&
	    timestamp__get(json_object_get(obj, "status"), "startTime") <=
		    f->start_at_ns - NS_PER_S)
		json_object_set_new(
			want, "startTime",
			json_string(timestamp__format_seconds(f->start_at_ns, at, sizeof(at))));
	json_array_foreach(json_object_get(want, "conditions"), i, c)
		if (!kube__status(obj, "endTime") &&
		    !strcmp(json__text(c, "type", ""), "Complete") &&
		    !strcmp(json__text(c, "status", ""), "True"))
			json_object_set(want, "endTime", json_object_get(c, "lastTransitionTime"));
}

static json_t *object_patch(const json_t *obj, const struct object_status_input *f)
{
	const json_t *status = json_object_get(obj, "status");
	const struct node_tally t = tally(obj, f);
	const char *phase = phase_of(obj, f, &t);
	json_t *want = json_object(), *have = own_part(status), *d, *observed;
	struct phase_reason w;

	json_object_set_new(want, "phase", json_string(phase));
	json_object_set_new(want, "conditions", conditions(obj, f, &t, phase));
	w = explain(obj, f, &t, phase);
	if (w.message) {
		json_object_set_new(want, "reason", json_string(w.reason));
		json_object_set_new(want, "message", w.message);
	}
	if (stop_request(obj, f))
		json_object_set_new(want, "stopRequest", json_string(stop_request(obj, f)));
	if (f->step && !strcmp(phase, "Running"))
		json_object_set_new(want, "step", json_string(f->step));
	if (!strcmp(json__text(obj, "kind", ""), "Workflow") && !f->refused)
		add_workflow_times(want, obj, f);
	/* Once its pods are selected, a run keeps the generation whose spec it uses. */
	observed = f->selected ? json_object_get(status, "observedGeneration")
			       : json_object_get(json_object_get(obj, "metadata"), "generation");
	if (observed)
		json_object_set(want, "observedGeneration", observed);
	if (f->chaosmesh)
		json_object_set_new(
			want, "experiment",
			json_pack("{s:s}", "desiredPhase",
				  !f->refused && !f->paused && !f->stop && !status__is_final(phase)
					  ? "Run"
					  : "Stop"));
	d = status__diff(have, want);
	json_decref(want);
	json_decref(have);
	return d;
}

json_t *status__object(const json_t *obj, const struct object_status_input *f)
{
	struct object_status_input input = *f;

	/* An annotation or a spec that has become invalid since does not change a final state. */
	if (status__is_over(obj))
		input.refused = NULL;
	return object_patch(obj, &input);
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/status_writer.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/retain.h"
#include "k8s/resource/timestamp.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "run/coordination.h"

#include <string.h>
#include <sys/param.h>

/* Lower bounds on the interval between two patches of a node's status. The largest one applies. */
enum {
	PATCH_EVERY_MS = 1000,
	PATCH_EVERY_NODE_MS = 100,    /* for each node of the run */
	COUNTERS_EVERY_NODE_MS = 500, /* the same, if only counters have changed */
	COUNTERS_DIVISOR = 5, /* for counters also the time since the start, divided by this */
};

enum { FREE_REWRITES = 4, REWRITE_DOUBLINGS_MAX = 8 };

/* A run with more pods than this emits no Events on them. */
enum { POD_EVENTS_MAX = 50 };

struct status_writer {
	struct run_object *object;
	struct api_call start, node, object_status, stop;
	char *left_out;		/* a warning to emit when the selection has been written, or NULL */
	int64_t ready_since_ns; /* since when the selection or start could be written, or 0 */
	int64_t node_sent_ns;	/* when this node's status was last patched */
	int64_t stale_since_ns; /* since when the object's phase and conditions are stale, or 0 */
	json_t *pod_phases;	/* the phase in the last Event on each pod; NULL before the first */
	char event_phase[16];	/* the phase in the last Event on the object */
	unsigned int rewrites;	/* patches of the status while the object waited to be selected */
	bool stop_wanted;
	bool unresponsive_reported; /* an Event about an unresponsive node was emitted */
};

struct status_writer *status_writer__new(struct run_object *object)
{
	struct status_writer *w = xcalloc(1, sizeof(*w));

	w->object = object;
	run_object__init_call(object, &w->start, w, "the start");
	run_object__init_call(object, &w->node, w, "this node's status");
	run_object__init_call(object, &w->object_status, w, "the status");
	run_object__init_call(object, &w->stop, w, "the stop");
	return w;
}

void status_writer__free(struct status_writer *w)
{
	if (!w)
		return;
	api_call__cancel(&w->start);
	api_call__cancel(&w->node);
	api_call__cancel(&w->object_status);
	api_call__cancel(&w->stop);
	json_decref(w->pod_phases);
	free(w->left_out);
	free(w);
}

/* CLOCK_REALTIME, corrected if our clock is ahead of the API server's. */
static int64_t server_time(const struct status_writer *w)
{
	return run_object__realtime(w->object) - run_object__clock_ahead(w->object);
}

static void on_patched(struct api_call *c, const struct kube_response *resp)
{
	struct status_writer *w = c->owner;

	if (run_object__handle_response(w->object, c, resp) && resp->body)
		run_object__update(w->object, resp->body);
}

/* --- selection and start ---------------------------------------------------------------------- */

static void on_start_patched(struct api_call *c, const struct kube_response *resp)
{
	struct status_writer *w = c->owner;

	if (!run_object__handle_response(w->object, c, resp))
		return;
	if (resp->body && !coordinate__is_selected(resp->body)) {
		/*
		 * If the schema of the CRD lacks the field, the server drops it without an error.
		 */
		run_object__event(
			w->object, true, "StatusDropped",
			"the CustomResourceDefinition drops status.selectedAt; replace it by the one that comes with chaos; see `Migrating from Chaos Mesh` in kubernetes.md");
		api_call__back_off(c, BACKOFF_MAX_NS);
		return;
	}
	if (coordinate__start_at(resp->body))
		run_object__event(w->object, false, "Scheduled",
				  json_string_value(kube__status(resp->body, "startAt")));
	else if (w->left_out)
		run_object__event(w->object, true, "PodsLeftOut", w->left_out);
	if (resp->body)
		run_object__update(w->object, resp->body);
}

bool status_writer__may_select(struct status_writer *w, const json_t *nodes)
{
	return run_object__has_waited(w->object, &w->ready_since_ns,
				      coordinate__stagger(nodes, w->object->config->node));
}

bool status_writer__is_starting(const struct status_writer *w)
{
	return w->start.busy;
}

void status_writer__select(struct status_writer *w, const json_t *picked, const char *left_out)
{
	json_auto_t *annotations = NULL;
	json_t *patch;

	if (!api_call__is_idle(&w->start))
		return;
	free(w->left_out);
	w->left_out = left_out ? xstrdup(left_out) : NULL;
	annotations = retain__run_annotations(w->object->json);
	patch = coordinate__select(w->object->json, run_object__realtime(w->object), picked,
				   annotations);
	if (patch)
		run_object__patch_status(w->object, &w->start, patch, on_start_patched);
}

void status_writer__schedule_start(struct status_writer *w, const json_t *nodes)
{
	int64_t now = server_time(w), at;
	json_auto_t *missing = NULL;
	json_t *patch;

	if (w->object->start_at_ns || !nodes || w->object->stop_seen_ns ||
	    status__is_over(w->object->json))
		return;
	missing = json_object();
	at = status__ready_at(w->object->json, nodes, missing);
	if (at > now) {
		w->ready_since_ns = 0;
		if (at < INT64_MAX)
			run_object__requeue_at(w->object, run_object__now(w->object) + at - now);
		return;
	}
	if (!run_object__has_waited(
		    w->object, &w->ready_since_ns,
		    coordinate__status_delay(w->object->json, w->object->config->node)) ||
	    !api_call__is_idle(&w->start))
		return;
	patch = coordinate__start(w->object->json, run_object__realtime(w->object),
				  w->object->config->lead_ns, json_incref(missing));
	if (patch)
		run_object__patch_status(w->object, &w->start, patch, on_start_patched);
}

void status_writer__claim_decider(struct status_writer *w)
{
	const struct experiment *e = w->object->spec.e;
	json_t *patch;

	if (!e || !coordination__needs_decider(e) || coordinate__decider(w->object->json) ||
	    !api_call__is_idle(&w->start))
		return;
	patch = coordinate__conditional_patch(
		w->object->json, json_pack("{s:s}", "decider", w->object->config->node));
	if (patch)
		run_object__patch_status(w->object, &w->start, patch, on_patched);
}

/* --- the status of this node ------------------------------------------------------------------ */

/* Renew `seenAt` as a heartbeat, which shows that this agent is alive if nothing else changes. */
static void add_heartbeat(struct status_writer *w, enum node_phase phase, const json_t *have,
			  json_t *want)
{
	int64_t now = server_time(w), last = timestamp__get(have, "seenAt");
	char at[40];

	if (phase != NODE_ARMED && phase != NODE_RUNNING)
		return;
	if (now >= last + STATUS_HEARTBEAT_NS)
		last = now;
	json_object_set_new(want, "seenAt", json_string(timestamp__format(last, at, sizeof(at))));
	run_object__requeue_at(w->object,
			       run_object__now(w->object) + last + STATUS_HEARTBEAT_NS - now);
}

static size_t count_pods(const json_t *members)
{
	const json_t *endpoint;
	size_t i, n = 0;

	json_array_foreach(json_object_get(members, "endpoints"), i, endpoint)
		n += json_array_size(json_object_get(endpoint, "pods"));
	return n;
}

/* Emit an Event on each pod when a fault is injected, and when the pod has recovered. */
static void emit_pod_events(struct status_writer *w, const json_t *have, const json_t *want)
{
	const json_t *pod;
	const char *key;

	/* A previous agent has emitted the Events for the phases that are in the status. */
	if (!w->pod_phases) {
		w->pod_phases = json_object();
		json_object_foreach(json_object_get(have, "pods"), key, pod)
			json_object_set(w->pod_phases, key, json_object_get(pod, "phase"));
	}
	json_object_foreach(json_object_get(want, "pods"), key, pod) {
		const char *now = json__text(pod, "phase", ""),
			   *last_phase = json__text(w->pod_phases, key, "");
		bool injected = !strcmp(now, "Injected"),
		     was_injected = !strcmp(last_phase, "Injected"),
		     over = !strcmp(now, "Recovered") || !strcmp(now, "NotInjected");
		const char *slash = strchr(key, '/');
		json_t *involved;
		char message[700];

		if (!slash || (was_injected ? !over : !injected))
			continue;
		json_object_set(w->pod_phases, key, json_object_get(pod, "phase"));
		involved = json_pack("{s:s,s:s,s:{s:s%,s:s}}", "kind", "Pod", "apiVersion", "v1",
				     "metadata", "namespace", key, (size_t)(slash - key), "name",
				     slash + 1);
		snprintf(message, sizeof(message), "%s %s/%s %s", w->object->kind->kind,
			 w->object->ns, w->object->name,
			 injected ? "was injected into this pod" : "has ended on this pod");
		w->object->config->ops->event(w->object->config->arg, involved, false,
					      injected ? "ChaosInjected" : "ChaosRecovered",
					      message);
		json_decref(involved);
	}
}

static bool same_phase(const json_t *a, const json_t *b)
{
	return json_equal(json_object_get(a, "phase"), json_object_get(b, "phase"));
}

/* True if the patch @d of a node's status has only packet counters and `seenAt`. */
static bool only_counters(const json_t *d)
{
	const json_t *v;
	const char *key;

	json_object_foreach((json_t *)d, key, v)
		if (strcmp(key, "pods") != 0 && strcmp(key, "seenAt") != 0)
			return false;
	json_object_foreach(json_object_get(d, "pods"), key, v)
		if (!json_is_object(v) || json_object_get(v, "phase"))
			return false;
	return true;
}

/*
 * Such a patch is urgent: other nodes wait for the result of a check or for a decision, and a fault
 * stays on the wrong pod until the decider knows a new role.
 */
static bool changes_report(const json_t *d)
{
	return json_object_get(d, "roles") || json_object_get(d, "checks") ||
	       json_object_get(d, "decisions");
}

/*
 * The API server sends the whole object to all nodes after each patch, so the more nodes there are,
 * the less often each may patch it. Counters change all the time, so their interval also grows with
 * the age of the run.
 */
static int64_t patch_interval(const struct status_writer *w, const json_t *d)
{
	int64_t n = (int64_t)json_object_size(kube__status(w->object->json, "nodes")),
		interval = PATCH_EVERY_NODE_MS * n;

	/* Only one node has decisions, and they must arrive within the lead time. */
	if (json_object_get(d, "decisions"))
		return PATCH_EVERY_NODE_MS * NS_PER_MS;
	if (changes_report(d))
		return interval * NS_PER_MS;
	if (only_counters(d)) {
		int64_t by_age_ns = (run_object__realtime(w->object) - w->object->start_at_ns) /
				    COUNTERS_DIVISOR;

		interval = COUNTERS_EVERY_NODE_MS * n;
		if (w->object->start_at_ns && interval < by_age_ns / NS_PER_MS)
			interval = by_age_ns / NS_PER_MS;
	}
	interval = (interval > PATCH_EVERY_MS ? interval : PATCH_EVERY_MS) * NS_PER_MS;
	return interval < STATUS_HEARTBEAT_NS ? interval : STATUS_HEARTBEAT_NS;
}

bool status_writer__is_writing_node(const struct status_writer *w)
{
	return w->node.busy;
}

bool status_writer__sync_node(struct status_writer *w, const struct node_status_input *f,
			      int64_t first_at_ns, bool urgent)
{
	const json_t *nodes = kube__status(w->object->json, "nodes"),
		     *have = json_object_get(nodes, w->object->config->node);
	json_auto_t *want = NULL, *d = NULL;
	int64_t interval_ns;
	char at[40];

	want = status__node(f);
	add_heartbeat(w, f->phase, have, want);
	d = status__diff(have, want);
	if (!json_object_size(d))
		return true;
	if (w->node.busy)
		return false;
	interval_ns = same_phase(have, want) || changes_report(d) ? patch_interval(w, d)
								  : PATCH_EVERY_MS * NS_PER_MS;
	if (!have && run_object__now(w->object) < first_at_ns) {
		run_object__requeue_at(w->object, first_at_ns);
		return false;
	}
	/* Before the start, other nodes wait for this one, so a new phase is sent at once. */
	if ((!w->object->start_at_ns && !same_phase(have, want)) || urgent)
		interval_ns = 0;
	if (have && run_object__now(w->object) < w->node_sent_ns + interval_ns) {
		run_object__requeue_at(w->object, w->node_sent_ns + interval_ns);
		return false;
	}
	if (!api_call__is_idle(&w->node))
		return false;
	if (count_pods(f->members) <= POD_EVENTS_MAX)
		emit_pod_events(w, have, want);
	if (json_object_get(want, "seenAt"))
		json_object_set_new(d, "seenAt",
				    json_string(timestamp__format(server_time(w), at, sizeof(at))));
	w->node_sent_ns = run_object__now(w->object);
	run_object__patch_status(
		w->object, &w->node,
		json_pack("{s:{s:{s:O}}}", "status", "nodes", w->object->config->node, d),
		on_patched);
	return false;
}

/* --- the status of the whole object ----------------------------------------------------------- */

static void on_object_status_patched(struct api_call *c, const struct kube_response *resp)
{
	struct status_writer *w = c->owner;
	const char *phase, *message, *reason;
	json_t *status;

	if (!run_object__handle_response(w->object, c, resp) || !resp->body)
		return;
	status = json_object_get(resp->body, "status");
	phase = json__text(status, "phase", NULL);
	message = json__text(status, "message", NULL);
	reason = json__text(status, "reason", "");
	/* The agent of an unresponsive node cannot emit this Event itself. */
	if (!w->unresponsive_reported &&
	    (!strcmp(reason, "NoAgent") || !strcmp(reason, "NodeSilent"))) {
		w->unresponsive_reported = true;
		run_object__event(w->object, true, reason, message);
	}
	/*
	 * The agent that changed the phase emits the Event, so there is only one for each change.
	 */
	if (phase && strcmp(phase, w->event_phase) != 0 &&
	    (message || strcmp(phase, "Pending") != 0)) {
		snprintf(w->event_phase, sizeof(w->event_phase), "%s", phase);
		run_object__event(w->object, !strcmp(phase, "Refused") || !strcmp(phase, "Failed"),
				  phase, message ? message : phase);
	}
	run_object__update(w->object, resp->body);
}

/* Requeue for the times at which the phase may change. They are in the clock of @f. */
static void requeue_for_deadlines(struct status_writer *w, const struct object_status_input *f)
{
	const int64_t at[] = {
		f->start_at_ns,
		f->end_ns,
		f->end_ns ? f->end_ns + f->settle_ns + STATUS_GIVE_UP_NS : 0,
		f->stop_seen_ns ? f->stop_seen_ns + STATUS_GIVE_UP_NS : 0,
	};

	for (size_t i = 0; i < ARRAY_SIZE(at); i++)
		if (at[i] > f->now_ns)
			run_object__requeue_at(w->object,
					       run_object__now(w->object) + (at[i] - f->now_ns));
}

/*
 * The reason for which an object waits may keep changing, and may differ between the nodes. A tenant
 * can have many such objects, so after the first few, each patch @d waits twice as long as the last.
 */
static int64_t rewrite_delay(const struct status_writer *w, const json_t *d)
{
	if (w->rewrites < FREE_REWRITES || json_object_get(d, "phase") ||
	    coordinate__is_selected(w->object->json))
		return 0;
	return NS_PER_S << MIN(w->rewrites - FREE_REWRITES + 1, REWRITE_DOUBLINGS_MAX);
}

bool status_writer__sync_object(struct status_writer *w, const struct object_status_input *f,
				bool urgent)
{
	json_auto_t *d = NULL;
	json_t *patch;

	d = status__object(w->object->json, f);
	requeue_for_deadlines(w, f);
	if (!json_object_size(d)) {
		w->stale_since_ns = 0;
		api_call__reset(&w->object_status); /* another agent may have written it */
		return true;
	}
	if (!run_object__has_waited(
		    w->object, &w->stale_since_ns,
		    urgent ? 0
			   : coordinate__status_delay(w->object->json, w->object->config->node) +
				     rewrite_delay(w, d)) ||
	    !api_call__is_idle(&w->object_status))
		return false;
	if (!coordinate__is_selected(w->object->json) && ++w->rewrites >= FREE_REWRITES)
		w->stale_since_ns = 0;
	patch = coordinate__conditional_patch(w->object->json, json_incref(d));
	if (patch)
		run_object__patch_status(w->object, &w->object_status, patch,
					 on_object_status_patched);
	return false;
}

bool status_writer__is_stopping(const struct status_writer *w)
{
	return w->stop_wanted && !coordinate__stop_requested(w->object->json) &&
	       !status__is_over(w->object->json);
}

void status_writer__stop(struct status_writer *w, const char *reason, const char *message)
{
	w->stop_wanted = true;
	if (coordinate__stop_requested(w->object->json) || !api_call__is_idle(&w->stop))
		return;
	run_object__patch_status(w->object, &w->stop,
				 json_pack("{s:{s:{s:s,s:s,s:s,s:o}}}", "status", "stopped", "uid",
					   w->object->uid, "by", w->object->config->node, "reason",
					   reason, "why", status__message(1024, "", message)),
				 on_patched);
}

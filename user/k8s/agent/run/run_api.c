// SPDX-License-Identifier: GPL-2.0-only
/* run_api.c: the requests of a run to the API server, and its reactions to the answers. */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/timestamp.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"

#include <string.h>

/*
 * Minimum times between two patches of a node's status. The longest for the number of nodes holds.
 */
enum {
	PATCH_EVERY_MS = 1000,
	PATCH_EVERY_NODE_MS = 100,    /* for each node of the run */
	COUNTERS_EVERY_NODE_MS = 500, /* the same, if only counters have changed; */
	COUNTERS_PART = 5,	      /* and this part of the time since the start */
	PODS_TOLD_MAX = 50,	      /* a run with more pods sends no Events about them */
};

int64_t agent_run__now(const struct agent_run *r)
{
	return r->runs->c.ops->api->now(r->runs->c.arg);
}

int64_t agent_run__realtime(const struct agent_run *r)
{
	return r->runs->c.ops->api->realtime(r->runs->c.arg);
}

int64_t agent_run__due_at(const struct agent_run *r, int64_t real_ns)
{
	return agent_run__now(r) + (real_ns - agent_run__realtime(r));
}

int64_t agent_run__ahead(const struct agent_run *r)
{
	int64_t lo, hi;

	return r->runs->c.ops->clock(r->runs->c.arg, &lo, &hi) && lo > 0 ? lo : 0;
}

/* CLOCK_REALTIME without the time by which our clock is ahead. */
static int64_t server_time(const struct agent_run *r)
{
	return agent_run__realtime(r) - agent_run__ahead(r);
}

void agent_run__wake_at(struct agent_run *r, int64_t mono_ns)
{
	if (mono_ns < r->due_ns)
		r->due_ns = mono_ns;
}

void agent_run__event(struct agent_run *r, bool warning, const char *reason, const char *words)
{
	r->runs->c.ops->event(r->runs->c.arg, r->obj, warning, reason, words);
}

bool agent_run__has_waited(struct agent_run *r, int64_t *since_ns, int64_t delay_ns)
{
	int64_t now = agent_run__now(r);

	if (!*since_ns)
		*since_ns = now;
	if (now >= *since_ns + delay_ns)
		return true;
	agent_run__wake_at(r, *since_ns + delay_ns);
	return false;
}

void agent_run__take(struct agent_run *r, const json_t *obj)
{
	json_t *meta;

	if (strcmp(kube__meta(obj, "uid") ?: "", r->uid) != 0 || coordinate__older(obj, r->obj))
		return;
	/* Lists lack kind and apiVersion. managedFields are half of the size of most objects. */
	meta = json_copy(json_object_get(obj, "metadata"));
	json_object_del(meta, "managedFields");
	json_decref(r->obj);
	r->obj = json_copy((json_t *)obj);
	json_object_set_new(r->obj, "metadata", meta);
	json_object_set_new(r->obj, "kind", json_string(r->kind->kind));
	json_object_set_new(r->obj, "apiVersion", json_string(r->kind->group_version));
	r->dirty = true;
}

bool agent_run__answered(struct api_call *c, const struct kube_response *a)
{
	bool refused = a->status == 403 || a->status == 404 || a->status == 422;
	struct agent_run *r = c->owner;

	r->dirty = true;
	if (api_call__answered(c, a))
		return true;
	/* 409: another agent was first; the watch brings the new version. */
	if (a->status >= 300 && a->status < 500 && a->status != 409 && a->status != 429 &&
	    !c->backoff.failures)
		log_warn("%s %s/%s: %s: %d %s", r->kind->kind, r->ns, r->name, c->what, a->status,
			 a->message);
	api_call__back_off(c, refused ? 5 * NS_PER_S : 0);
	return false;
}

void agent_run__patched(struct api_call *c, const struct kube_response *a)
{

	if (agent_run__answered(c, a) && a->body)
		agent_run__take(c->owner, a->body);
}

void agent_run__patch_status(struct agent_run *r, struct api_call *c, json_t *body,
			     api_done_fn *done)
{
	api_call__send(c, "PATCH", body, done, "%s/status", r->path);
}

/* --- the start -------------------------------------------------------------------------------- */

static void start_done(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;

	if (!agent_run__answered(c, a))
		return;
	if (a->body && !coordinate__has_begun(a->body)) {
		/*
		 * If the schema of the CRD lacks the field, the server drops it without an error.
		 */
		agent_run__event(
			r, true, "StatusDropped",
			"the CustomResourceDefinition drops status.selectedAt; install the one that comes with chaos (kubectl apply -k chaos/k8s)");
		api_call__back_off(c, BACKOFF_MAX_NS);
		return;
	}
	if (coordinate__start_at(a->body))
		agent_run__event(r, false, "Scheduled",
				 json_string_value(kube__status(a->body, "startAt")));
	else if (r->left_out)
		agent_run__event(r, true, "PodsLeftOut", r->left_out);
	if (a->body)
		agent_run__take(r, a->body);
}

void agent_run__send_selected(struct agent_run *r, const json_t *picked)
{
	json_t *patch;

	if (!api_call__is_free(&r->start))
		return;
	patch = coordinate__select(r->obj, agent_run__realtime(r), picked);
	if (patch)
		agent_run__patch_status(r, &r->start, patch, start_done);
}

void agent_run__agree(struct agent_run *r)
{
	int64_t now = server_time(r), at;
	json_auto_t *missing = NULL;
	json_t *patch;

	if (r->start_at_ns || !r->nodes || coordinate__stop(r->obj))
		return;
	missing = json_object();
	at = status__ready_at(r->obj, r->nodes, missing);
	if (at > now) {
		r->ready_since_ns = 0;
		if (at < INT64_MAX)
			agent_run__wake_at(r, agent_run__now(r) + at - now);
		return;
	}
	if (!agent_run__has_waited(r, &r->ready_since_ns,
				   coordinate__delay(r->obj, r->runs->c.node)) ||
	    !api_call__is_free(&r->start))
		return;
	patch = coordinate__start(r->obj, agent_run__realtime(r), r->runs->c.lead_ns,
				  json_incref(missing));
	if (patch)
		agent_run__patch_status(r, &r->start, patch, start_done);
}

/* --- the status of this node ------------------------------------------------------------------ */

static json_t *node_status(const struct agent_run *r)
{
	struct node_facts f = {
		.phase = agent_run__node_phase(r),
		.agent = r->runs->c.agent,
		.uid = r->uid,
		.reason = r->reason,
		.message = r->message,
		.segments = r->segments,
		.start_at_ns = r->start_at_ns,
		.now_ns = agent_run__realtime(r),
		.members = r->members,
		.live = r->live,
		.ended = r->over && !r->child,
		.clock_known = r->clock_known,
		.clock_lo_ns = r->clock_lo_ns,
		.clock_hi_ns = r->clock_hi_ns,
		.chunks = r->record == RECORD_SENT ? r->size.chunks : 0,
		.bytes = r->size.bytes,
	};

	return status__node(&f);
}

/* Renew `seenAt`, to show that this node's agent is alive even if nothing else changes. */
static void add_seen(struct agent_run *r, const json_t *have, json_t *want)
{
	enum node_phase phase = agent_run__node_phase(r);
	int64_t now = server_time(r), last = timestamp__get(have, "seenAt");
	char at[40];

	if (phase != NODE_ARMED && phase != NODE_RUNNING)
		return;
	if (now >= last + STATUS_BEAT_NS)
		last = now;
	json_object_set_new(want, "seenAt", json_string(timestamp__format(last, at, sizeof(at))));
	agent_run__wake_at(r, agent_run__now(r) + last + STATUS_BEAT_NS - now);
}

static size_t count_pods(const json_t *members)
{
	const json_t *endpoint;
	size_t i, n = 0;

	json_array_foreach(json_object_get(members, "endpoints"), i, endpoint)
		n += json_array_size(json_object_get(endpoint, "pods"));
	return n;
}

/* Send an Event on each pod when a fault begins to act on it, and when it has recovered. */
static void tell_pods(struct agent_run *r, const json_t *have, const json_t *is)
{
	const json_t *pod;
	const char *key;

	if (count_pods(r->members) > PODS_TOLD_MAX)
		return;
	/* A previous agent sent the Events for the phases that are in the status. */
	if (!r->pods_told) {
		r->pods_told = json_object();
		json_object_foreach(json_object_get(have, "pods"), key, pod)
			json_object_set(r->pods_told, key, json_object_get(pod, "phase"));
	}
	json_object_foreach(json_object_get(is, "pods"), key, pod) {
		const char *now = json__text(pod, "phase", ""),
			   *told = json__text(r->pods_told, key, "");
		bool injected = !strcmp(now, "Injected"), was = !strcmp(told, "Injected"),
		     over = !strcmp(now, "Recovered") || !strcmp(now, "NotInjected");
		const char *slash = strchr(key, '/');
		json_t *whom;
		char words[700];

		if (!slash || (was ? !over : !injected))
			continue;
		json_object_set(r->pods_told, key, json_object_get(pod, "phase"));
		whom = json_pack("{s:s,s:s,s:{s:s%,s:s}}", "kind", "Pod", "apiVersion", "v1",
				 "metadata", "namespace", key, (size_t)(slash - key), "name",
				 slash + 1);
		snprintf(words, sizeof(words), "%s %s/%s %s", r->kind->kind, r->ns, r->name,
			 injected ? "acts on this pod" : "has ended on this pod");
		r->runs->c.ops->event(r->runs->c.arg, whom, false,
				      injected ? "ChaosInjected" : "ChaosRecovered", words);
		json_decref(whom);
	}
}

static bool same_phase(const json_t *a, const json_t *b)
{
	return json_equal(json_object_get(a, "phase"), json_object_get(b, "phase"));
}

/* True if the patch @d of a node's status has only counters of packets and `seenAt`. */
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
 * The server sends each patch, with the whole object, to all nodes: the more nodes there are, the
 * less often each of them may change it. Counters change all the time, in long runs too.
 */
static int64_t patch_gap(const struct agent_run *r, const json_t *d)
{
	int64_t n = (int64_t)json_object_size(kube__status(r->obj, "nodes")),
		gap = PATCH_EVERY_NODE_MS * n;

	if (only_counters(d)) {
		int64_t part = (agent_run__realtime(r) - r->start_at_ns) / COUNTERS_PART;

		gap = COUNTERS_EVERY_NODE_MS * n;
		if (r->start_at_ns && gap < part / NS_PER_MS)
			gap = part / NS_PER_MS;
	}
	gap = (gap > PATCH_EVERY_MS ? gap : PATCH_EVERY_MS) * NS_PER_MS;
	return gap < STATUS_BEAT_NS ? gap : STATUS_BEAT_NS;
}

bool agent_run__send_node(struct agent_run *r)
{
	const json_t *nodes = kube__status(r->obj, "nodes"),
		     *have = json_object_get(nodes, r->runs->c.node);
	json_auto_t *want = NULL, *d = NULL;
	int64_t gap_ns;
	char at[40];

	if (!agent_run__concerned(r) || r->gone)
		return true;
	want = node_status(r);
	add_seen(r, have, want);
	d = status__diff(have, want);
	if (!json_object_size(d))
		return true;
	if (r->node.busy)
		return false;
	gap_ns = same_phase(have, want) ? patch_gap(r, d) : PATCH_EVERY_MS * NS_PER_MS;
	/* Most nodes get ready within a second. Then one patch is enough. */
	if (!have && r->child && !r->start_at_ns && agent_run__node_phase(r) == NODE_WAITING &&
	    agent_run__now(r) < r->child_since_ns + NS_PER_S) {
		agent_run__wake_at(r, r->child_since_ns + NS_PER_S);
		return false;
	}
	/* The other nodes wait for this one before the start: send it at once. */
	if ((!r->start_at_ns && !same_phase(have, want)) || r->runs->ending)
		gap_ns = 0;
	if (have && agent_run__now(r) < r->node_sent_ns + gap_ns) {
		agent_run__wake_at(r, r->node_sent_ns + gap_ns);
		return false;
	}
	if (!api_call__is_free(&r->node))
		return false;
	tell_pods(r, have, want);
	if (json_object_get(want, "seenAt"))
		json_object_set_new(d, "seenAt",
				    json_string(timestamp__format(server_time(r), at, sizeof(at))));
	r->node_sent_ns = agent_run__now(r);
	agent_run__patch_status(r, &r->node,
				json_pack("{s:{s:{s:O}}}", "status", "nodes", r->runs->c.node, d),
				agent_run__patched);
	return false;
}

/* --- the status of the whole object ----------------------------------------------------------- */

/* If our clock is ahead of the API server's, we would give up nodes that are still active. */
static struct object_facts facts(const struct agent_run *r)
{
	int64_t ahead_ns = agent_run__ahead(r);

	return (struct object_facts){
		.refused = r->refused,
		.pending = r->pending,
		.chaosmesh = r->kind != &run_kinds[RUN_EXPERIMENT],
		.stop = coordinate__stop(r->obj),
		.paused = coordinate__paused(r->obj),
		.stop_seen_ns = r->stop_seen_ns ? r->stop_seen_ns - ahead_ns : 0,
		.begun = r->begun,
		.nodes = r->nodes,
		.nodes_since_ns = r->nodes_since_ns - ahead_ns,
		.start_at_ns = r->start_at_ns,
		.end_ns = r->end_ns,
		.now_ns = agent_run__realtime(r) - ahead_ns,
	};
}

static void whole_done(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;
	const char *phase, *words, *reason;
	json_t *status;

	if (!agent_run__answered(c, a) || !a->body)
		return;
	status = json_object_get(a->body, "status");
	phase = json__text(status, "phase", NULL);
	words = json__text(status, "message", NULL);
	reason = json__text(status, "reason", "");
	/* The agent of a silent node cannot send this Event itself. */
	if (!r->silence_told && (!strcmp(reason, "NoAgent") || !strcmp(reason, "NodeSilent"))) {
		r->silence_told = true;
		agent_run__event(r, true, reason, words);
	}
	/*
	 * The agent that changed the phase sends the Event, so there is only one for each change.
	 */
	if (phase && strcmp(phase, r->told) != 0 && (words || strcmp(phase, "Pending") != 0)) {
		snprintf(r->told, sizeof(r->told), "%s", phase);
		agent_run__event(r, !strcmp(phase, "Refused") || !strcmp(phase, "Failed"), phase,
				 words ? words : phase);
	}
	agent_run__take(r, a->body);
}

/* Wake up when time changes the phase. The times in @f are in the clock of @f. */
static void wake_for_phases(struct agent_run *r, const struct object_facts *f)
{
	const int64_t at[] = {
		f->start_at_ns,
		f->end_ns,
		f->end_ns ? f->end_ns + STATUS_SILENT_NS : 0,
		f->stop_seen_ns ? f->stop_seen_ns + STATUS_SILENT_NS : 0,
	};

	for (size_t i = 0; i < ARRAY_SIZE(at); i++)
		if (at[i] > f->now_ns)
			agent_run__wake_at(r, agent_run__now(r) + (at[i] - f->now_ns));
}

bool agent_run__send_whole(struct agent_run *r)
{
	struct object_facts f = facts(r);
	json_auto_t *d = NULL;
	json_t *patch;
	int64_t next;

	if (r->kind == &run_kinds[RUN_WORKFLOW] && r->loaded && r->start_at_ns &&
	    f.now_ns >= r->start_at_ns) {
		agent_run__find_step(r, f.now_ns - r->start_at_ns, &next);
		f.step = *r->step ? r->step : NULL;
		if (next != INT64_MAX)
			agent_run__wake_at(r, agent_run__now(r) + next -
						      (f.now_ns - r->start_at_ns) + NS_PER_MS);
	}
	d = status__object(r->obj, &f);
	wake_for_phases(r, &f);
	if (!json_object_size(d)) {
		r->whole_since_ns = 0;
		api_call__reset(&r->whole); /* another agent may have written it */
		return true;
	}
	if (!agent_run__has_waited(r, &r->whole_since_ns,
				   r->runs->ending ? 0
						   : coordinate__delay(r->obj, r->runs->c.node)) ||
	    !api_call__is_free(&r->whole))
		return false;
	patch = coordinate__guarded(r->obj, json_incref(d));
	if (patch)
		agent_run__patch_status(r, &r->whole, patch, whole_done);
	return false;
}

void agent_run__send_stop(struct agent_run *r, const char *reason, const char *why)
{
	if (coordinate__stop(r->obj) || !api_call__is_free(&r->stop))
		return;
	agent_run__patch_status(r, &r->stop,
				json_pack("{s:{s:{s:s,s:s,s:o}}}", "status", "stopped", "by",
					  r->runs->c.node, "reason", reason, "why",
					  status__message(1024, "", why)),
				agent_run__patched);
}

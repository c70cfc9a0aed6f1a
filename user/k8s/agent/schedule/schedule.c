// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/schedule/schedule.h"

#include "k8s/agent/run/fair_queue.h"
#include "k8s/agent/run/preflight.h"
#include "k8s/agent/schedule/cron.h"
#include "k8s/client/json.h"
#include "k8s/pods/access.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/foreign.h"
#include "k8s/resource/object.h"
#include "k8s/resource/retain.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "k8s/resource/validate.h"
#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/algo/hash.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/str/utf8.h"
#include "spec/chaosmesh/chaosmesh.h"

#include <inttypes.h>
#include <string.h>

/* The name of an object is at most this much of the name of its schedule, and a time. */
enum { OBJECT_PREFIX_MAX = 240 };
/* With this many unfinished objects in a namespace, its schedules no longer overlap themselves. */
enum { UNFINISHED_MAX = 32 };
/*
 * An agent defers the schedules of a namespace once it knows of this many objects that they have
 * created in this time. Each costs many requests, and the API server throttles the agents as a whole.
 */
enum { RECENT_MAX = 20 };
#define RECENT_NS (10 * NS_PER_S)

struct agent_schedule {
	struct schedules *all;
	struct agent_schedule *next;
	char *uid, *ns, *name;
	json_t *obj;
	json_int_t generation; /* of the spec that was parsed, or -1 */
	struct cron cron;
	size_t bytes;		/* what it counts against the budget of retain.h */
	const char *over_limit; /* the refusal for which its spec was dropped, or NULL */
	json_t *annotations;	/* those for its objects, when the spec was parsed */
	char *refusal;		/* why the spec is invalid, or NULL */
	unsigned int policies;	/* that the spec relies on; see access__policies() */
	bool unchecked;		/* @refusal is that admission has not checked the spec */
	bool refusal_reported;
	bool foreign; /* the schedule is left alone; see foreign.h */
	int64_t refusal_due_ns;
	int64_t last_s; /* the last scheduled time that was handled (Unix time) */
	int64_t creating_s, due_ns;
	int64_t missed_s;     /* the first scheduled time that is skipped for @creating_s, or 0 */
	int64_t due_since_ns; /* since when it waits for its turn in schedules__step(), or 0 */
	int64_t created_ns;   /* when the object for @creating_s was known to exist */
	int64_t requested_ns; /* when this agent last asked to create one, or 0 */
	struct api_call create, change, patch;
};

const struct run_kind_info schedule_kinds[SCHEDULE_KINDS] = {
	[SCHEDULE_MESH] = {"Schedule", "chaos-mesh.org/v1alpha1", "schedules", NULL},
	[SCHEDULE_EXPERIMENTS] = {"ExperimentSchedule", "netchaos.dev/v1alpha1",
				  "experimentschedules", NULL},
};

static const struct run_kind_info *kind_of(const json_t *schedule)
{
	const struct run_kind_info *own = &schedule_kinds[SCHEDULE_EXPERIMENTS];

	return strcmp(json__text(schedule, "kind", ""), own->kind) ? &schedule_kinds[SCHEDULE_MESH]
								   : own;
}

struct schedules {
	struct runs_config c;
	struct agent_schedule *first;
	struct fair_queue queue;
	int64_t overflow_reported_ns; /* when an Event last reported that one is ignored, or 0 */
};

/* --- pure functions --------------------------------------------------------------------------- */

static int64_t created_at(const json_t *obj)
{
	return timestamp__get(json_object_get(obj, "metadata"), "creationTimestamp");
}

int64_t schedule__latest(const struct cron *c, int64_t last_s, int64_t now_s)
{
	int64_t lo = last_s, hi = now_s, next;

	if (c->every_s) {
		int64_t n = (now_s - last_s) / c->every_s;

		return now_s > last_s && n > 0 ? last_s + n * c->every_s : -1;
	}
	next = cron__next(c, lo);
	if (next < 0 || next > now_s)
		return -1;
	/*
	 * There can be millions of scheduled times (one each second), and a loop would block all
	 * schedules. So use a binary search: there is a scheduled time after @lo, and none after
	 * @hi.
	 */
	while (hi - lo > 1) {
		int64_t mid = lo + (hi - lo) / 2;

		next = cron__next(c, mid);
		if (next < 0 || next > now_s)
			hi = mid;
		else
			lo = mid;
	}
	return hi;
}

json_t *schedule__object(const json_t *schedule, int64_t at_s, struct error *err)
{
	const json_t *spec = json_object_get(schedule, "spec"), *template;
	const struct run_kind_info *own = kind_of(schedule), *k = run_kinds;
	const char *type = own == &schedule_kinds[SCHEDULE_EXPERIMENTS]
				   ? "Experiment"
				   : json__text(spec, "type", ""),
		   *name = kube__meta(schedule, "name"), *ns = kube__meta(schedule, "namespace"),
		   *uid = kube__meta(schedule, "uid");
	char object_name[254], label[RECORD_NAME_MAX];

	if (!name || !ns || !uid)
		return err__set(err, -EINVAL, "metadata: no name, namespace or uid"), NULL;
	while (k < run_kinds + RUN_KINDS &&
	       (strcmp(type, k->kind) != 0 || strcmp(k->group_version, own->group_version) != 0))
		k++;
	if (k == run_kinds + RUN_KINDS) {
		err__set(
			err, -EINVAL,
			"spec.type: `%.40s` is not supported; expected NetworkChaos, PodChaos, DNSChaos, HTTPChaos or Workflow",
			type);
		return NULL;
	}
	template = json_object_get(spec, k->template);
	if (!json_is_object(template)) {
		err__set(err, -EINVAL, "spec.%s: missing; type is %s", k->template, type);
		return NULL;
	}
	snprintf(object_name, sizeof(object_name), "%.*s-%" PRId64,
		 kube__name_prefix(name, OBJECT_PREFIX_MAX), name, at_s);
	return json_pack("{s:s,s:s,s:{s:s,s:s,s:o,s:{s:s},s:[{s:s,s:s,s:s,s:s,s:b}]},s:O}",
			 "apiVersion", k->group_version, "kind", k->kind, "metadata", "name",
			 object_name, "namespace", ns, "annotations",
			 retain__run_annotations(schedule), "labels", "managed-by",
			 record__label(name, label, sizeof(label)), "ownerReferences", "apiVersion",
			 own->group_version, "kind", own->kind, "name", name, "uid", uid,
			 "controller", 1, "spec", template);
}

int schedule__load(const json_t *schedule, struct cron *ret_cron, struct cluster_object *ret,
		   struct error *err)
{
	const json_t *spec = json_object_get(schedule, "spec");
	const char *text = json__text(spec, "schedule", ""),
		   *zone = json__text(spec, "timeZone", "");
	_cleanup_free_ char *in_zone = *zone ? xasprintf("CRON_TZ=%s %s", zone, text) : NULL;
	json_auto_t *obj = NULL;
	struct cluster_object o;
	int r;

	r = object__check_limits(spec, err);
	if (r)
		return r;
	r = cron__parse(in_zone ? in_zone : text, ret_cron, err);
	if (r) {
		err__prefix(err, "spec.schedule");
		return r;
	}
	if (cron__next(ret_cron, 0) < 0)
		return err__set(err, -EINVAL, "spec.schedule: none of these months has such a day");
	obj = schedule__object(schedule, 0, err);
	if (!obj)
		return -EINVAL;
	json_object_set_new(json_object_get(obj, "metadata"), "uid",
			    json_string(kube__meta(schedule, "uid")));
	r = object__load(obj, &o, err);
	if (r)
		return r;
	r = kind_of(schedule) == &schedule_kinds[SCHEDULE_MESH]
		    ? validate__spec(&chaosmesh_schedule_table, spec, err)
		    : 0;
	if (r) {
		utf8__repair(err->msg);
		cluster_object__reset(&o);
		return r;
	}
	o.created_ns = created_at(schedule);
	*ret = o;
	return 0;
}

/* --- the objects that a schedule has created -------------------------------------------------- */

/* The clock of the agent that has created an object may be this much ahead. */
#define CLOCK_AHEAD_MAX_S 86400

struct owned_objects {
	const char *ns, *uid; /* of the schedule */
	int64_t real_ns;      /* the current time */
	size_t active, finished;
	size_t blocking; /* active objects that Forbid waits for */
	int64_t last_s, oldest_s;
	int64_t last_created_s; /* when the object for @last_s was created */
	json_t *oldest;		/* the oldest finished object that has its report */
	bool paused;		/* the schedule is, and so its objects should be */
	const json_t *differs;	/* an active object whose status says otherwise */
	size_t in_namespace, unfinished_in_namespace; /* whoever owns them */
	size_t recent; /* in the namespace: those with any owner that are younger than RECENT_NS */
};

/* Anyone can name any UID as an owner, so as in Kubernetes it counts only in the same namespace. */
static bool owned_by(const json_t *obj, const char *ns, const char *uid)
{
	const json_t *list = json_object_get(json_object_get(obj, "metadata"), "ownerReferences"),
		     *o;
	size_t i;

	if (strcmp(kube__meta(obj, "namespace") ?: "", ns) != 0)
		return false;
	json_array_foreach(list, i, o)
		if (!strcmp(json__text(o, "uid", ""), uid))
			return true;
	return false;
}

/* A kill is over at once, although its object goes on recording. The deletion takes a moment. */
static bool has_killed(const json_t *obj, int64_t real_ns)
{
	const int64_t start_ns = coordinate__start_at(obj);

	return status__is_kill(obj) && start_ns && real_ns > start_ns + NS_PER_S;
}

static void count_owned(void *arg, const json_t *obj, const json_t *live)
{
	const char *name = kube__meta(obj, "name"), *dash = name ? strrchr(name, '-') : NULL,
		   *phase = json_string_value(kube__status(obj, "phase"));
	const bool finished = status__is_final(phase) || (phase && !strcmp(phase, "Refused"));
	struct owned_objects *m = arg;
	int64_t at_s;

	(void)live;
	if (!strcmp(kube__meta(obj, "namespace") ?: "", m->ns)) {
		m->in_namespace++;
		m->unfinished_in_namespace += !finished;
		m->recent += json_object_get(json_object_get(obj, "metadata"), "ownerReferences") &&
			     created_at(obj) > m->real_ns - RECENT_NS;
	}
	if (!dash || !owned_by(obj, m->ns, m->uid))
		return;
	at_s = strtoll(dash + 1, NULL, 10);
	/* Anyone can create an object with this owner, and no agent names one after the future. */
	if (at_s > m->last_s && at_s < m->real_ns / NS_PER_S + CLOCK_AHEAD_MAX_S) {
		m->last_s = at_s;
		m->last_created_s = created_at(obj) / NS_PER_S;
	}
	if (!finished) {
		m->active++;
		m->blocking += !has_killed(obj, m->real_ns);
		if (json_is_true(kube__status(obj, "schedulePaused")) != m->paused)
			m->differs = obj;
		return;
	}
	m->finished++;
	if (!status__awaits_verdict(obj) && (!m->oldest || at_s < m->oldest_s)) {
		m->oldest_s = at_s;
		m->oldest = (json_t *)obj;
	}
}

/* --- requests --------------------------------------------------------------------------------- */

static int64_t now_ns(const struct schedules *s)
{
	return s->c.ops->api->now(s->c.arg);
}

static void wake_at(struct agent_schedule *x, int64_t mono_ns)
{
	if (mono_ns < x->due_ns)
		x->due_ns = mono_ns;
}

static void log_failure(struct api_call *call, const struct kube_response *resp)
{
	struct agent_schedule *x = call->owner;

	if (!api_call__succeeded(call, resp) && resp->status >= 400 && resp->status != 404 &&
	    resp->status != 409)
		log_warn("Schedule %s/%s: %d %s", x->ns, x->name, resp->status, resp->message);
}

static void on_patched(struct api_call *call, const struct kube_response *resp)
{
	struct agent_schedule *x = call->owner;

	log_failure(call, resp);
	if (resp->status != 409)
		return;
	/* Compare the refusal with the new version, once the watch has delivered it. */
	x->refusal_reported = false;
	x->refusal_due_ns = now_ns(x->all) + NS_PER_S;
	wake_at(x, x->refusal_due_ns);
}

/* The patch is conditional, because the name may belong to a new schedule by now. */
static void patch_status(struct agent_schedule *x, json_t *status)
{
	api_call__send(&x->patch, "PATCH", coordinate__conditional_patch(x->obj, status),
		       on_patched, "/apis/%s/namespaces/%s/%s/%s/status",
		       kind_of(x->obj)->group_version, x->ns, kind_of(x->obj)->plural, x->name);
}

static void event(struct agent_schedule *x, bool warning, const char *reason, const char *message)
{
	x->all->c.ops->event(x->all->c.arg, x->obj, warning, reason, message);
}

/* Events are rate-limited, so the status has the time too. Returns it for that. */
static json_t *report_missed(struct agent_schedule *x, int64_t first_s, const char *why)
{
	char at[40], message[400];

	timestamp__format_seconds(first_s * NS_PER_S, at, sizeof(at));
	snprintf(message, sizeof(message), "skipped from %s on: %s", at, why);
	event(x, true, "MissedSchedule", message);
	return json_string(at);
}

static void on_created(struct api_call *call, const struct kube_response *resp)
{
	struct agent_schedule *x = call->owner;
	char at[40], message[400];
	json_t *missed = NULL;

	x->due_ns = 0;
	if (api_call__succeeded(&x->create, resp) || resp->status == 409) {
		x->last_s = x->creating_s;
		x->created_ns = now_ns(x->all);
		if (resp->status == 409)
			return;
		timestamp__format(x->creating_s * NS_PER_S, at, sizeof(at));
		if (x->missed_s)
			missed = report_missed(
				x, x->missed_s,
				"only the latest time is run if several were due, as when the previous object is still active; with concurrencyPolicy Forbid, even a kill takes 3 to 4 s");
		patch_status(x, json_pack("{s:s,s:o*}", "time", at, "missedTime", missed));
		snprintf(message, sizeof(message), "%.*s-%" PRId64,
			 kube__name_prefix(x->name, OBJECT_PREFIX_MAX), x->name, x->creating_s);
		event(x, false, "Created", message);
		return;
	}
	/* A rejected object would be rejected again. Other errors are retried. */
	if (resp->status >= 400 && resp->status < 500 && resp->status != 429) {
		x->last_s = x->creating_s;
		event(x, true, "NotCreated", resp->message);
		return;
	}
	api_call__back_off(&x->create, 0);
	x->due_ns = x->create.not_before_ns;
}

/* @first_s is the earliest scheduled time that has not been handled. */
static void create(struct agent_schedule *x, int64_t first_s, int64_t at_s)
{
	const struct run_kind_info *k;
	struct error err = {0};
	json_t *obj = schedule__object(x->obj, at_s, &err);

	if (!obj)
		return;
	k = run_kind__of(obj);
	x->creating_s = at_s;
	x->requested_ns = now_ns(x->all);
	x->missed_s = first_s < at_s ? first_s : 0;
	api_call__send(&x->create, "POST", obj, on_created, "/apis/%s/namespaces/%s/%s",
		       k->group_version, x->ns, k->plural);
	wake_at(x, now_ns(x->all) + NS_PER_S);
}

static void on_changed(struct api_call *call, const struct kube_response *resp)
{
	struct agent_schedule *x = call->owner;

	log_failure(call, resp);
	x->due_ns = now_ns(x->all) + NS_PER_S;
}

/* As in Chaos Mesh, the limit counts all objects, but active ones are never deleted. */
static void prune_oldest(struct agent_schedule *x, const struct owned_objects *m)
{
	const json_t *limit = json_object_get(json_object_get(x->obj, "spec"), "historyLimit");
	const bool own = kind_of(x->obj) == &schedule_kinds[SCHEDULE_EXPERIMENTS];
	json_int_t keep = json_is_integer(limit) ? json_integer_value(limit) : own ? 3 : 1;
	const struct run_kind_info *k = run_kind__of(m->oldest);

	if (x->change.busy || !m->oldest || (json_int_t)(m->finished + m->active) <= keep)
		return;
	/* Send the uid, so that a new object with the same name is not deleted. */
	api_call__send(&x->change, "DELETE",
		       json_pack("{s:s,s:{s:s}}", "propagationPolicy", "Background",
				 "preconditions", "uid", kube__meta(m->oldest, "uid")),
		       on_changed, "/apis/%s/namespaces/%s/%s/%s", k->group_version, x->ns,
		       k->plural, kube__meta(m->oldest, "name"));
}

/* As in Chaos Mesh, pausing a Schedule pauses its objects. The agents may write only their status. */
static void pass_on_pause(struct agent_schedule *x, const struct owned_objects *m)
{
	const struct run_kind_info *k = run_kind__of(m->differs);

	if (!m->differs)
		return;
	wake_at(x, now_ns(x->all) + NS_PER_S);
	if (!x->change.busy)
		api_call__send(&x->change, "PATCH",
			       coordinate__conditional_patch(
				       m->differs, json_pack("{s:b}", "schedulePaused", m->paused)),
			       on_changed, "/apis/%s/namespaces/%s/%s/%s/status", k->group_version,
			       x->ns, k->plural, kube__meta(m->differs, "name"));
}

/* --- one schedule ----------------------------------------------------------------------------- */

static void parse_in_preflight(const void *schedule)
{
	_cleanup_(cluster_object__reset) struct cluster_object o = {0};
	struct error err = {0};
	struct cron cron;

	schedule__load(schedule, &cron, &o, &err);
}

static bool status_has_refusal(const json_t *schedule, int64_t generation, const char *message)
{
	const json_t *status = json_object_get(schedule, "status");

	return !strcmp(json__text(status, "phase", ""), "Refused") &&
	       !strcmp(json__text(status, "message", ""), message) &&
	       json__integer(status, "observedGeneration", -1) == generation;
}

/*
 * An error in the template is reported now, not at the first scheduled time. Returns false if the
 * spec must be read again later.
 */
static bool read_spec(struct agent_schedule *x)
{
	int64_t generation = json__integer(json_object_get(x->obj, "metadata"), "generation", 0);
	/* That refusal is final until the spec changes, for faster nodes and later agents too. */
	const char *refusal = status_has_refusal(x->obj, generation, PREFLIGHT_REFUSAL)
				      ? PREFLIGHT_REFUSAL
				      : x->over_limit;
	_cleanup_(cluster_object__reset) struct cluster_object o = {0};
	json_auto_t *annotations = retain__run_annotations(x->obj);
	struct error err = {0};
	int r;

	/* A change of annotations is no new generation. */
	if (x->generation == generation && json_equal(x->annotations, annotations) &&
	    ((x->refusal && !x->unchecked) || !refusal))
		return true;
	r = refusal ? 0 : preflight__run(parse_in_preflight, x->obj, &err);
	if (r == -EAGAIN) {
		wake_at(x, now_ns(x->all) + NS_PER_S);
		return false;
	}
	json_decref(x->annotations);
	x->annotations = TAKE_PTR(annotations);
	x->generation = generation;
	free(x->refusal);
	x->refusal = NULL;
	x->refusal_reported = false;
	x->refusal_due_ns = 0;
	if (refusal)
		x->refusal = xstrdup(refusal);
	else if (r || schedule__load(x->obj, &x->cron, &o, &err))
		x->refusal = xstrdup(err.msg);
	x->policies = o.e ? access__policies(o.e) : 0;
	x->unchecked = false;
	return true;
}

/*
 * The agents are the creator of a schedule's objects, so admission has seen the user only on the
 * schedule. Returns false while the policies are not known. A policy that comes back is newer than
 * the schedule, so the refusal ends only if it was due to a failure to list them.
 */
static bool check_admission(struct agent_schedule *x)
{
	struct error err = {0};
	const int r =
		access__check_policies(x->all->c.grants, x->policies, created_at(x->obj), &err);

	if (r == -ENOENT) {
		wake_at(x, now_ns(x->all) + NS_PER_S);
		return false;
	}
	if (x->unchecked != (r != 0)) {
		x->unchecked = r != 0;
		free(x->refusal);
		x->refusal = r ? xstrdup(err.msg) : NULL;
		x->refusal_reported = false;
		x->refusal_due_ns = 0;
	}
	return true;
}

/* With a jitter of half a second, most agents see that another one has created the object. */
static int64_t jitter_ns(const struct agent_schedule *x)
{
	return (int64_t)(hash__string(x->all->c.node) % 500) * NS_PER_MS;
}

static void report_refusal(struct agent_schedule *x)
{
	const json_t *status = json_object_get(x->obj, "status");
	bool status_is_refused = !strcmp(json__text(status, "phase", ""), "Refused");

	if (x->refusal_reported)
		return;
	/* The jitter lets one agent report it before the others do. */
	if (!x->refusal_due_ns)
		x->refusal_due_ns = now_ns(x->all) + (x->refusal ? jitter_ns(x) : 0);
	if (now_ns(x->all) < x->refusal_due_ns) {
		wake_at(x, x->refusal_due_ns);
		return;
	}
	x->refusal_reported = true;
	if (x->refusal && !status_has_refusal(x->obj, x->generation, x->refusal)) {
		/* kstatus reports an object with this condition as failed. */
		patch_status(x, json_pack("{s:s,s:I,s:s,s:[{s:s,s:s,s:s}]}", "phase", "Refused",
					  "observedGeneration", x->generation, "message",
					  x->refusal, "conditions", "type", "Stalled", "status",
					  "True", "reason", "Refused"));
		event(x, true, "Refused", x->refusal);
	} else if (!x->refusal && status_is_refused) {
		patch_status(x, json_pack("{s:n,s:n,s:n,s:n}", "phase", "observedGeneration",
					  "message", "conditions"));
	}
}

/* Jitter and the API server do not delay an object by more than this. */
enum { LATE_S = 5 };

/* Only scheduled times after this one count. */
static int64_t last_handled_s(struct agent_schedule *x, const struct owned_objects *m)
{
	int64_t created = created_at(x->obj),
		last = timestamp__get(json_object_get(x->obj, "status"), "time");
	/* An interval restarts at an object that was late, as after a pause, or two could follow closely. */
	const bool restarts = x->cron.every_s && m->last_created_s - m->last_s > LATE_S;
	const int64_t times[] = {created / NS_PER_S, last / NS_PER_S,
				 restarts ? m->last_created_s : m->last_s};
	int64_t base = x->last_s;

	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		base = times[i] > base ? times[i] : base;
	return base;
}

static bool is_missed(const struct agent_schedule *x, int64_t at_s, int64_t now_s)
{
	const json_t *deadline =
		json_object_get(json_object_get(x->obj, "spec"), "startingDeadlineSeconds");

	return json_is_integer(deadline) && now_s - at_s > json_integer_value(deadline);
}

/* The objects of these schedules may not be in the cache yet. */
static size_t count_recent_requests(const struct schedules *s, const char *ns)
{
	const int64_t since_ns = now_ns(s) - RECENT_NS;
	size_t n = 0;

	for (const struct agent_schedule *x = s->first; x; x = x->next)
		n += x->requested_ns && x->requested_ns > since_ns && !strcmp(x->ns, ns);
	return n;
}

/* As in Chaos Mesh and for a CronJob, Forbid defers a scheduled time and does not drop it. */
static bool must_defer(const struct agent_schedule *x, const struct owned_objects *m)
{
	const json_t *spec = json_object_get(x->obj, "spec");
	/* A deferred object may be created just before the next time, and not be in the cache yet. */
	const bool unseen = m->last_s < x->creating_s && now_ns(x->all) < x->created_ns + NS_PER_S;

	/* An object over the limit would be ignored, and so never be counted or deleted. */
	if (m->in_namespace + RETAIN_SCHEDULES_MAX >= RETAIN_RUNS_MAX)
		return true;
	if (m->recent >= RECENT_MAX || count_recent_requests(x->all, x->ns) >= RECENT_MAX)
		return true;
	if (m->unfinished_in_namespace >= UNFINISHED_MAX)
		return m->active || unseen;
	return (m->blocking || unseen) &&
	       strcmp(json__text(spec, "concurrencyPolicy", ""), "Allow") != 0;
}

/* The times at which a schedule was ignored were not missed. The status tells later agents so. */
static void adopt(struct agent_schedule *x)
{
	char at[40];

	x->last_s = x->all->c.ops->api->realtime(x->all->c.arg) / NS_PER_S;
	timestamp__format(x->last_s * NS_PER_S, at, sizeof(at));
	patch_status(x, json_pack("{s:s}", "time", at));
}

static bool must_ignore(struct agent_schedule *x)
{
	const int64_t installed_ns = x->all->c.ops->installed_at(x->all->c.arg);
	const char *reason;

	if (installed_ns < 0) {
		wake_at(x, now_ns(x->all) + NS_PER_S);
		return true;
	}
	reason = foreign__reason(x->obj, installed_ns);
	if (reason && !x->foreign)
		event(x, true, "Ignored", reason);
	if (!reason && x->foreign)
		adopt(x);
	x->foreign = reason != NULL;
	return x->foreign;
}

static void step(struct agent_schedule *x, const struct runs *runs)
{
	struct owned_objects m = {.ns = x->ns, .uid = x->uid};
	int64_t real_ns = x->all->c.ops->api->realtime(x->all->c.arg), base, at_s, next;

	x->due_ns = now_ns(x->all) + 60 * NS_PER_S;
	if (must_ignore(x) || !read_spec(x) || !check_admission(x))
		return;
	report_refusal(x);
	m.real_ns = real_ns;
	m.paused = coordinate__paused(x->obj);
	runs__each(runs, count_owned, &m);
	pass_on_pause(x, &m);
	if (x->refusal || m.paused || coordinate__stop_requested(x->obj))
		return;
	prune_oldest(x, &m);
	if (x->create.busy)
		return;
	base = last_handled_s(x, &m);
	at_s = schedule__latest(&x->cron, base, (real_ns - jitter_ns(x)) / NS_PER_S);
	if (at_s >= 0 && is_missed(x, at_s, real_ns / NS_PER_S)) {
		json_t *missed = report_missed(
			x, cron__next(&x->cron, base),
			"the time has passed by more than spec.startingDeadlineSeconds");

		patch_status(x, json_pack("{s:o}", "missedTime", missed));
		x->last_s = base = at_s;
	} else if (at_s >= 0) {
		if (must_defer(x, &m))
			wake_at(x, now_ns(x->all) + NS_PER_S / 2);
		else
			create(x, cron__next(&x->cron, base), at_s);
		return;
	}
	next = cron__next(&x->cron, base);
	if (next >= 0)
		wake_at(x, now_ns(x->all) + next * NS_PER_S + jitter_ns(x) - real_ns + NS_PER_MS);
}

/* --- the list of schedules -------------------------------------------------------------------- */

struct schedules *schedules__new(const struct runs_config *c)
{
	struct schedules *s = xcalloc(1, sizeof(*s));

	s->c = *c;
	return s;
}

static void schedule__free(struct agent_schedule *x)
{
	api_call__cancel(&x->create);
	api_call__cancel(&x->change);
	api_call__cancel(&x->patch);
	json_decref(x->obj);
	json_decref(x->annotations);
	free(x->refusal);
	free(x->uid);
	free(x->ns);
	free(x->name);
	free(x);
}

void schedules__free(struct schedules *s)
{
	if (!s)
		return;
	fair_queue__reset(&s->queue);
	while (s->first) {
		struct agent_schedule *x = s->first;

		s->first = x->next;
		schedule__free(x);
	}
	free(s);
}

static struct agent_schedule **find(struct schedules *s, const char *uid)
{
	struct agent_schedule **at = &s->first;

	while (*at && strcmp((*at)->uid, uid) != 0)
		at = &(*at)->next;
	return at;
}

static void report_overflow(struct schedules *s, enum schedule_kind kind, const json_t *obj,
			    bool too_many)
{
	json_auto_t *copy = NULL;

	if (s->overflow_reported_ns && now_ns(s) < s->overflow_reported_ns + 10 * NS_PER_S)
		return;
	s->overflow_reported_ns = now_ns(s);
	copy = retain__copy(obj, &schedule_kinds[kind]);
	s->c.ops->event(
		s->c.arg, copy, true, "Ignored",
		too_many
			? "this namespace has more than 200 schedules; delete some, and create this one again"
			: RETAIN_EXHAUSTED);
}

/* @u is what the other schedules use. A refusal applies until the spec changes. */
static void limit_spec(struct agent_schedule *x, struct retain_usage u)
{
	const bool same = x->generation ==
			  json__integer(json_object_get(x->obj, "metadata"), "generation", 0);

	x->bytes = RETAIN_OBJECT_BYTES + retain__bytes(x->obj);
	u.own += x->bytes;
	u.total += x->bytes;
	/* A spec that was accepted stays, whatever others have added since. */
	if (!same)
		x->over_limit = retain__refusal(u);
	x->over_limit = x->over_limit ?: retain__metadata_refusal(x->obj);
	if (!x->over_limit)
		return;
	json_object_del(x->obj, "spec");
	x->bytes = RETAIN_OBJECT_BYTES + retain__bytes(x->obj);
}

void schedules__put(struct schedules *s, enum schedule_kind kind, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid"), *ns = kube__meta(obj, "namespace"),
		   *name = kube__meta(obj, "name");
	struct agent_schedule **at, *x;
	struct retain_usage u = {.budget = RETAIN_SCHEDULES};
	size_t others = 0;

	if (!uid || !ns || !name)
		return;
	at = find(s, uid);
	x = *at;
	for (const struct agent_schedule *y = s->first; y; y = y->next) {
		if (y == x)
			continue;
		u.total += y->bytes;
		if (!strcmp(y->ns, ns)) {
			others++;
			u.own += y->bytes;
		}
	}
	if (!x && (others >= RETAIN_SCHEDULES_MAX || retain__is_exhausted(u))) {
		report_overflow(s, kind, obj, others >= RETAIN_SCHEDULES_MAX);
		return;
	}
	if (!x) {
		x = xcalloc(1, sizeof(*x));
		*x = (struct agent_schedule){.all = s, .generation = -1};
		x->uid = xstrdup(uid);
		x->ns = xstrdup(ns);
		x->name = xstrdup(name);
		api_call__init(&x->create, s->c.ops->api, s->c.arg, x, "create", s->c.node, uid);
		api_call__init(&x->change, s->c.ops->api, s->c.arg, x, "change", s->c.node, uid);
		api_call__init(&x->patch, s->c.ops->api, s->c.arg, x, "status", s->c.node, uid);
		*at = x;
	}
	json_decref(x->obj);
	x->obj = retain__copy(obj, &schedule_kinds[kind]);
	x->due_ns = 0;
	limit_spec(x, u);
}

void schedules__remove(struct schedules *s, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid");
	struct agent_schedule **at = uid ? find(s, uid) : NULL, *x = at ? *at : NULL;

	if (!x)
		return;
	*at = x->next;
	schedule__free(x);
}

bool schedules__need_admission(const struct schedules *s)
{
	for (const struct agent_schedule *x = s->first; x; x = x->next)
		if (x->policies)
			return true;
	return false;
}

/* A refusal must reach the status. An update sets the due time to 0, and may need a parse. */
static bool is_urgent(const struct agent_schedule *x)
{
	return x->refusal && x->due_ns;
}

int64_t schedules__step(struct schedules *s, const struct runs *runs)
{
	int64_t now = now_ns(s), next = INT64_MAX;
	struct agent_schedule *x;

	fair_queue__begin(&s->queue, now);
	for (x = s->first; x; x = x->next) {
		if (x->due_ns > now)
			continue;
		x->due_since_ns = x->due_since_ns ?: now;
		fair_queue__add(&s->queue, x, x->ns, x->due_since_ns, is_urgent(x));
	}
	while ((x = fair_queue__next(&s->queue, now_ns(s)))) {
		x->due_since_ns = 0;
		step(x, runs);
	}
	for (x = s->first; x; x = x->next) {
		const int64_t at = fair_queue__ready_at(&s->queue, x->ns, x->due_ns, is_urgent(x));

		if (at < next)
			next = at;
	}
	return next;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/workflow.h"

#include "inject/selection/plan.h"
#include "k8s/client/json.h"
#include "k8s/pods/resolve.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/text.h"
#include "run/coordination.h"
#include "spec/experiment/schedule.h"
#include "spec/faults/after.h"

#include <string.h>

/* A pod is not replaced this soon after a fault, which may not have ended on all nodes. */
#define REPLACE_AFTER_NS NS_PER_S
/* A kill acts only at the start of its window, which all nodes have passed after this time. */
#define REPLACE_AFTER_KILL_NS (250 * NS_PER_MS)
/* After the deadline of a check, its guard has this long to abort the run with a better message. */
#define GUARD_GRACE_NS (5 * NS_PER_S)

struct workflow_runner {
	struct run_object *object;
	struct api_call result;
	struct task_runner *tasks;
	json_t *lost_at; /* {KEY of status.picked: the run time since which it lacks a pod} */
};

static void on_patched(struct api_call *c, const struct kube_response *resp)
{
	struct workflow_runner *w = c->owner;

	if (run_object__handle_response(w->object, c, resp) && resp->body)
		run_object__update(w->object, resp->body);
}

/* Write @result to status.steps[@step]. This is a task_result_fn. */
static void publish_result(void *arg, const char *step, json_t *result)
{
	struct workflow_runner *w = arg;
	/* The result takes effect late enough for all nodes to have received it. */
	int64_t at = run_object__realtime(w->object) + w->object->config->lead_ns / 2 -
		     w->object->start_at_ns;
	json_t *patch;

	/* Another agent may have been first. */
	if (json_object_get(kube__status(w->object->json, "steps"), step)) {
		json_decref(result);
		return;
	}
	json_object_set_new(result, "atMs", json_integer(at / NS_PER_MS));
	patch = coordinate__conditional_patch(w->object->json,
					      json_pack("{s:{s:o}}", "steps", step, result));
	if (patch && api_call__is_idle(&w->result))
		run_object__patch_status(w->object, &w->result, patch, on_patched);
	else
		json_decref(patch);
}

struct workflow_runner *workflow_runner__new(struct run_object *object)
{
	struct workflow_runner *w = xcalloc(1, sizeof(*w));

	w->object = object;
	run_object__init_call(object, &w->result, w, "the result of a step");
	w->tasks = task_runner__new(object, publish_result, w);
	return w;
}

void workflow_runner__free(struct workflow_runner *w)
{
	if (!w)
		return;
	api_call__cancel(&w->result);
	task_runner__free(w->tasks);
	json_decref(w->lost_at);
	free(w);
}

struct task_runner *workflow_runner__tasks(const struct workflow_runner *w)
{
	return w->tasks;
}

static struct step_time *times_at(const struct workflow_runner *w, int64_t t)
{
	const struct experiment *e = w->object->spec.e;
	struct step_time *times = xcalloc(e->n_steps + 1, sizeof(*times));

	steps__times(e->steps, e->n_steps, kube__status(w->object->json, "steps"), t, times);
	return times;
}

int64_t workflow_runner__duration(const struct workflow_runner *w)
{
	const struct experiment *e = w->object->spec.e;
	_cleanup_free_ struct step_time *times =
		times_at(w, run_object__realtime(w->object) - w->object->start_at_ns);

	return e->n_steps && times[0].end_ns < e->duration_ns ? times[0].end_ns : e->duration_ns;
}

struct step_window {
	const char *name;
	int64_t at_ns, end_ns;
};

/* The occurrence of fault or check @i that is active at run time @t, or else the next one. */
static bool planned_window(const struct experiment *e, size_t i, int64_t t, struct step_window *ret)
{
	const struct fault *f = i < e->n_faults ? &e->faults[i] : NULL;
	const struct probe_spec *p = &e->probes[i - (f ? i : e->n_faults)];
	int64_t n;

	if (i >= e->n_faults + e->n_probes)
		return false;
	if (!f) {
		*ret = (struct step_window){p->resource, p->health.at_ns,
					    p->health.at_ns + p->health.for_ns};
		return true;
	}
	*ret = (struct step_window){f->name, f->at_ns, f->for_ns < 0 ? e->duration_ns : f->for_ns};
	n = f->every_ns && t > f->at_ns ? (t - f->at_ns) / f->every_ns : 0;
	if (f->times && n >= f->times)
		n = f->times - 1;
	ret->at_ns += n * f->every_ns;
	ret->end_ns = f->for_ns < 0 ? e->duration_ns : ret->at_ns + f->for_ns;
	/* Between two occurrences, use the next one. */
	if (t >= ret->end_ns && f->every_ns && (!f->times || n + 1 < f->times)) {
		ret->at_ns += f->every_ns;
		ret->end_ns += f->every_ns;
	}
	return true;
}

/* The window of step @i. It is empty for a step that only groups others. */
static bool step_window(const struct experiment *e, size_t i, const struct step_time *times,
			struct step_window *ret)
{
	const struct experiment_step *s = &e->steps[i];
	/* The branches of a task start when its container has exited. */
	int64_t end = s->size > 1 ? times[i + 1].start_ns : times[i].end_ns;

	*ret = (struct step_window){s->name, times[i].start_ns, end};
	if (times[i].skipped || s->kind == STEP_SERIAL || s->kind == STEP_PARALLEL)
		ret->end_ns = ret->at_ns = 0;
	return true;
}

int64_t workflow_runner__current_step(const struct workflow_runner *w, int64_t t, char *buf,
				      size_t size)
{
	const struct experiment *e = w->object->spec.e;
	_cleanup_free_ struct step_time *times = times_at(w, t);
	struct text names = text__in(buf, size);
	const char *upcoming = NULL;
	int64_t upcoming_at = INT64_MAX, next = INT64_MAX;
	struct step_window s;

	for (size_t i = 0; e->n_steps ? i < e->n_steps && step_window(e, i, times, &s)
				      : planned_window(e, i, t, &s);
	     i++) {
		int64_t change = t < s.at_ns ? s.at_ns : s.end_ns;

		if (t >= s.at_ns && t < s.end_ns)
			text__add(&names, "%s%s", names.n ? ", " : "", s.name);
		if (s.at_ns > t && s.at_ns < upcoming_at) {
			upcoming = s.name;
			upcoming_at = s.at_ns;
		}
		if (change > t && change < next)
			next = change;
	}
	if (!names.n && upcoming)
		text__add(&names, "before %s", upcoming);
	return next;
}

/* Only a node with a probe of a check writes its result, so that few patches conflict. */
static void decide_checks(struct workflow_runner *w, const json_t *report)
{
	const json_t *known = kube__status(w->object->json, "steps"), *own;
	json_auto_t *reports = status__reports(w->object->json);
	const char *name;

	/* Our own report may not be in the status yet. */
	json_object_set(reports, w->object->config->node, (json_t *)report);
	json_object_foreach(json_object_get(report, "checks"), name, own) {
		const int result = coordination__step_result(reports, name);

		if (result && !json_object_get(known, name) && !w->result.busy)
			publish_result(w, name, json_pack("{s:b}", "passed", result > 0));
	}
}

void workflow_runner__sync(struct workflow_runner *w, const json_t *report, const struct pods *pods,
			   const json_t *nodes)
{
	const json_t *known = kube__status(w->object->json, "steps");
	int64_t t = run_object__realtime(w->object) - w->object->start_at_ns;
	_cleanup_free_ struct step_time *times = NULL;

	if (!w->object->spec.e->n_steps || !w->object->start_at_ns || t < 0 ||
	    coordinate__stop_requested(w->object->json))
		return;
	decide_checks(w, report);
	times = times_at(w, t);
	for (size_t i = 0; i < w->object->spec.e->n_steps && !w->result.busy; i++)
		if (w->object->spec.e->steps[i].kind == STEP_TASK && !times[i].skipped &&
		    t >= times[i].start_ns && t < times[i].deadline_ns &&
		    !json_object_get(known, w->object->spec.e->steps[i].name))
			task_runner__sync(w->tasks, i, times[i].deadline_ns - t, pods, nodes);
}

/* The run time, or -1 if the start is not set yet. */
static int64_t run_time(const struct workflow_runner *w)
{
	const struct run_object *o = w->object;

	return o->start_at_ns ? run_object__realtime(o) - o->start_at_ns : -1;
}

char *workflow_runner__missed_task(struct workflow_runner *w, const struct pods *pods,
				   bool *ret_started)
{
	const struct experiment *e = w->object->spec.e;
	const json_t *known = kube__status(w->object->json, "steps");
	const int64_t t = run_time(w);
	_cleanup_free_ struct step_time *times = times_at(w, t);

	for (size_t i = 0; pods && i < e->n_steps; i++) {
		const int64_t start = times[i].start_ns;
		bool started;

		if (e->steps[i].kind != STEP_TASK || t < start || start >= times[i].deadline_ns ||
		    json_object_get(known, e->steps[i].name))
			continue;
		started = task_runner__has_started(w->tasks, i, pods);
		if ((t < times[i].deadline_ns && t - start < step__task_timeout(&e->steps[i])) ||
		    (started && e->steps[i].size == 1))
			continue;
		*ret_started = started;
		if (started)
			return xasprintf(
				"Task %s has not ended in time, so none of its branches has run",
				e->steps[i].name);
		return xasprintf("Task %s has not run: %s", e->steps[i].name,
				 task_runner__rejection(w->tasks)
					 ?: "its pod did not start in time");
	}
	return NULL;
}

const char *workflow_runner__missed_check(const struct workflow_runner *w)
{
	const struct experiment *e = w->object->spec.e;
	const json_t *known = kube__status(w->object->json, "steps");
	const int64_t t = run_time(w);
	const bool over = t >= workflow_runner__duration(w);
	_cleanup_free_ struct step_time *times = times_at(w, t);

	for (size_t i = 0; i < e->n_steps; i++)
		if (e->steps[i].must_pass && !times[i].skipped &&
		    !json_is_true(
			    json_object_get(json_object_get(known, e->steps[i].name), "passed")) &&
		    (over ||
		     (t >= times[i].start_ns && t - GUARD_GRACE_NS >= times[i].deadline_ns)))
			return e->steps[i].name;
	return NULL;
}

/* True if a StatusCheck is due at some run time from @from_ns to @to_ns. */
static bool has_check_between(const struct workflow_runner *w, int64_t from_ns, int64_t to_ns)
{
	const struct experiment *e = w->object->spec.e;
	_cleanup_free_ struct step_time *times = times_at(w, run_time(w));

	for (const struct probe_spec *p = e->probes; p < e->probes + e->n_probes; p++) {
		const struct step_time *step =
			p->health.step ? &times[steps__find(e->steps, e->n_steps, p->health.step)]
				       : NULL;

		if (step ? !step->skipped && from_ns < step->end_ns && step->start_ns <= to_ns
			 : from_ns < p->health.at_ns + p->health.for_ns && p->health.at_ns <= to_ns)
			return true;
	}
	return false;
}

bool workflow_runner__has_checks_left(const struct workflow_runner *w)
{
	return has_check_between(w, run_time(w), INT64_MAX);
}

bool workflow_runner__had_check_since(const struct workflow_runner *w, int64_t real_ns)
{
	return has_check_between(w, real_ns - w->object->start_at_ns, run_time(w));
}

static bool fault_has_endpoint(const struct experiment *e, size_t fault, const char *name)
{
	const struct fault *f = &e->faults[fault];
	bool found = names__contain(f->to.names, f->to.n, name);
	struct edges edges = {0};

	schedule__edges(e, fault, &edges);
	for (const struct edge *x = edges.v; edges.n && x < edges.v + edges.n; x++)
		found |= (x->from != EDGE_ANY && !strcmp(e->endpoints[x->from].name, name)) ||
			 (x->to != EDGE_ANY && !strcmp(e->endpoints[x->to].name, name));
	free(edges.v);
	return found;
}

/*
 * Returns the run time from which the pod that endpoint @name lost at @lost_ns may be replaced, or
 * INT64_MAX. As in Chaos Mesh, a fault that has started on a pod does not move to another one.
 */
static int64_t replaceable_at(const struct workflow_runner *w, const char *name, int64_t lost_ns,
			      int64_t t)
{
	const struct experiment *e = w->object->spec.e;
	_cleanup_free_ struct step_time *times = times_at(w, t);
	bool upcoming = false;

	for (size_t i = 0; i < e->n_faults; i++) {
		const struct fault *f = &e->faults[i];
		const struct step_time *step =
			f->after.step ? &times[steps__find(e->steps, e->n_steps, f->after.step)]
				      : NULL;
		struct step_window s = {0};
		int64_t shift_ns;

		if ((step && step->skipped) || !fault_has_endpoint(e, i, name))
			continue;
		if (step && step->start_ns == STEP_TIME_UNKNOWN) {
			upcoming = true;
			continue;
		}
		shift_ns = step ? step->start_ns + after__delay(&f->after) - f->at_ns : 0;
		if (fault__is_kill(f)) {
			const int64_t since_ns = t - shift_ns - f->at_ns;
			const int64_t n = since_ns > 0 && f->every_ns ? since_ns / f->every_ns : 0;
			const int64_t after_ns = since_ns - n * f->every_ns;

			if (after_ns >= 0 && after_ns < REPLACE_AFTER_KILL_NS)
				return t + REPLACE_AFTER_KILL_NS - after_ns;
			upcoming |=
				since_ns < 0 || (f->every_ns && (!f->times || n + 1 < f->times));
			continue;
		}
		planned_window(e, i, t - shift_ns - REPLACE_AFTER_NS, &s);
		if (lost_ns < s.at_ns + shift_ns && t < s.end_ns + shift_ns)
			upcoming = true;
		else if (t < s.end_ns + shift_ns + REPLACE_AFTER_NS)
			return s.end_ns + shift_ns + REPLACE_AFTER_NS;
	}
	return upcoming ? t : INT64_MAX;
}

void workflow_runner__replace_pods(struct workflow_runner *w, const json_t *replacements)
{
	struct run_object *o = w->object;
	const int64_t t = run_time(w);
	json_auto_t *picked = json_object(), *previous = w->lost_at;
	const char *key;
	json_t *list, *patch;

	w->lost_at = json_object();
	json_object_foreach((json_t *)replacements, key, list) {
		_cleanup_free_ char *name = xstrndup(key, strcspn(key, "/"));
		const int64_t lost_ns = json__integer(previous, key, t);
		int64_t at;

		json_object_set_new(w->lost_at, key, json_integer(lost_ns));
		if (json_is_null(list))
			continue;
		at = strcmp(key, RESOLVE_SENDER) ? replaceable_at(w, name, lost_ns, t) : t;
		if (at == t)
			json_object_set(picked, key, list);
		else if (at != INT64_MAX)
			run_object__requeue_at(o, run_object__now(o) + at - t);
	}
	if (!json_object_size(picked) || !api_call__is_idle(&w->result))
		return;
	patch = coordinate__conditional_patch(o->json, json_pack("{s:O}", "picked", picked));
	if (patch)
		run_object__patch_status(o, &w->result, patch, on_patched);
}

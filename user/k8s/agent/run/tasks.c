// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/tasks.h"

#include "k8s/agent/run/preflight.h"
#include "k8s/client/json.h"
#include "k8s/pods/access.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "spec/experiment/condition.h"

#include <string.h>
#include <sys/param.h>

#define LABEL "netchaos.dev/task-of"
/* How long a new pod may take to appear in the cache. */
#define CACHE_LAG_NS (10 * NS_PER_S)
/* If the kubelet ended a pod before the deadline of its step, the Task would seem to have run. */
#define DEADLINE_MARGIN_S 3

struct task_runner {
	struct run_object *object;
	task_result_fn *on_result;
	void *arg;
	struct api_call request;
	size_t step;   /* the step that @request is about; before the run, the next one to check */
	char *refusal; /* why a pod cannot be created, or NULL */
	int64_t due_since_ns; /* since when a pod has to be created or read, or 0 */
	size_t due_step;      /* whose pod that is; parallel Tasks must not restart its wait */
	int64_t created_ns;   /* when the creation of a pod was last requested */
	int exit_code;	      /* of the container of @step */
	bool has_tasks;	      /* cached, because the spec of a run that is over is dropped */
	bool pods_deleted;
	char *rejection, *failure;
	json_t *started; /* {POD: true} */
};

struct task_runner *task_runner__new(struct run_object *object, task_result_fn *on_result,
				     void *arg)
{
	struct task_runner *tr = xcalloc(1, sizeof(*tr));

	tr->object = object;
	tr->on_result = on_result;
	tr->arg = arg;
	run_object__init_call(object, &tr->request, tr, "the pod of a Task");
	return tr;
}

void task_runner__free(struct task_runner *tr)
{
	if (!tr)
		return;
	api_call__cancel(&tr->request);
	free(tr->refusal);
	free(tr->rejection);
	free(tr->failure);
	json_decref(tr->started);
	free(tr);
}

static char *pod_name(const struct task_runner *tr, size_t step)
{
	const char *name = tr->object->name;

	return xasprintf("%.*s-%.8s-%zu", kube__name_prefix(name, 200), name, tr->object->uid,
			 step);
}

/* Returns the `task` of the template of step @step, or NULL. */
static const json_t *task_of(const struct task_runner *tr, size_t step)
{
	const struct experiment *e = tr->object->spec.e;
	const char *template = e && step < e->n_steps ? e->steps[step].template : NULL;
	const json_t *t;
	size_t i;

	json_array_foreach(tr->object->spec.templates, i, t)
		if (template && !strcmp(json__text(t, "name", ""), template))
			return json_object_get(t, "task");
	return NULL;
}

/* The pod of step @step, with a deadline of @for_ns. */
static json_t *build_pod(const struct task_runner *tr, size_t step, int64_t for_ns)
{
	const struct experiment_step *s = &tr->object->spec.e->steps[step];
	_cleanup_free_ char *name = pod_name(tr, step);
	const json_t *task = task_of(tr, step);
	json_t *spec = task ? json_copy((json_t *)task) : json_object();

	json_object_del(spec, "container");
	json_object_set_new(spec, "containers",
			    json_pack("[O*]", json_object_get(task, "container")));
	json_object_set_new(spec, "restartPolicy", json_string("Never"));
	json_object_set_new(
		spec, "activeDeadlineSeconds",
		json_integer(MAX(MIN(for_ns, step__task_timeout(s)), NS_PER_S) / NS_PER_S +
			     DEADLINE_MARGIN_S));
	return json_pack("{s:s,s:s,s:{s:s,s:s,s:{s:s},s:[{s:s,s:s,s:s,s:s,s:b}]},s:o}",
			 "apiVersion", "v1", "kind", "Pod", "metadata", "name", name, "namespace",
			 tr->object->ns, "labels", LABEL, tr->object->uid, "ownerReferences",
			 "apiVersion", tr->object->kind->group_version, "kind",
			 tr->object->kind->kind, "name", tr->object->name, "uid", tr->object->uid,
			 "controller", 1, "spec", spec);
}

static void on_dry_run(struct api_call *c, const struct kube_response *resp)
{
	struct task_runner *tr = c->owner;
	bool forbidden = strstr(resp->message, "cannot create resource") != NULL;

	if (run_object__handle_response(tr->object, c, resp)) {
		tr->step++;
		return;
	}
	if (resp->status < 400 || resp->status >= 500 || resp->status == 429)
		return;
	free(tr->refusal);
	if (forbidden)
		tr->refusal = xasprintf(
			"spec.templates: a Task cannot run: %s; an administrator can allow it: kubectl -n %s create rolebinding " TASK_BINDING
			" --serviceaccount=%s:chaos-agent",
			resp->message, tr->object->ns, tr->object->config->agent_ns ?: "netchaos");
	else
		tr->refusal = xasprintf("spec.templates: a Task cannot run: %s", resp->message);
}

void task_runner__reset(struct task_runner *tr)
{
	tr->step = 0;
}

int task_runner__check(struct task_runner *tr, char **ret_message)
{
	const struct experiment *e = tr->object->spec.e;

	if (tr->refusal) {
		*ret_message = TAKE_PTR(tr->refusal);
		return -EPERM;
	}

	while (tr->step < e->n_steps && e->steps[tr->step].kind != STEP_TASK)
		tr->step++;
	if (tr->step >= e->n_steps)
		return 0;
	/* No schema describes the container, and by default the server drops a misspelled key. */
	if (api_call__is_idle(&tr->request))
		api_call__send(&tr->request, "POST", build_pod(tr, tr->step, NS_PER_S), on_dry_run,
			       "/api/v1/namespaces/%s/pods?dryRun=All&fieldValidation=Strict",
			       tr->object->ns);
	return -EAGAIN;
}

/*
 * Strip the timestamp from each line of a pod's log, and whitespace from both ends. Timestamps are
 * requested because a log that is valid JSON would otherwise be parsed by the client.
 */
static char *output_of(const char *log)
{
	_cleanup_free_ char *text = xstrdup(log ? log : "");
	char *to = text;

	for (const char *s = text; *s;) {
		size_t n = strcspn(s, "\n"), time = strcspn(s, " \n");

		time += s[time] == ' ';
		n += s[n] == '\n';
		memmove(to, s + time, n > time ? n - time : 0);
		to += n > time ? n - time : 0;
		s += n;
	}
	while (to > text && strchr(" \t\r\n", to[-1]))
		to--;
	*to = '\0';
	return xstrdup(text + strspn(text, " \t\r\n"));
}

struct finished_task {
	const struct experiment_step *step;
	struct task_result result;
};

/* Add the names of the branches whose conditions hold to @next. */
static int select_branches(const struct finished_task *t, json_t *next, struct error *err)
{
	for (const struct experiment_step *s = t->step + 1; s < t->step + t->step->size;
	     s += s->size) {
		bool holds = true;

		if (s->when && condition__eval(s->when, &t->result, &holds, err))
			return -EINVAL;
		if (holds)
			json_array_append_new(next, json_string(s->name));
	}
	return 0;
}

static void select_in_preflight(const void *task)
{
	json_auto_t *next = json_array();
	struct error err = {0};

	select_branches(task, next, &err);
}

static bool reads_output(const struct experiment_step *task)
{
	for (const struct experiment_step *s = task + 1; s < task + task->size; s += s->size)
		if (s->when && strstr(s->when, "stdout"))
			return true;
	return false;
}

static void on_log(struct api_call *c, const struct kube_response *resp)
{
	struct task_runner *tr = c->owner;
	const struct experiment *e = tr->object->spec.e;
	_cleanup_free_ char *output = NULL;
	json_auto_t *next = json_array();
	struct finished_task t;
	struct error err = {0};
	int r;

	/* 400 means that the container has never run. */
	if ((!run_object__handle_response(tr->object, c, resp) && resp->status != 400) || !e ||
	    tr->step >= e->n_steps)
		return;
	if (resp->text && strlen(resp->text) >= KUBE_TEXT_MAX &&
	    reads_output(&e->steps[tr->step])) {
		tr->failure = xasprintf(
			"the branches of Task %s cannot be evaluated: its log has %d KiB or more, with a timestamp on each line",
			e->steps[tr->step].name, KUBE_TEXT_MAX / 1024);
		return;
	}
	output = output_of(resp->status == 400 ? NULL : resp->text);
	t = (struct finished_task){&e->steps[tr->step], {tr->exit_code, output}};
	/* The tenant writes both the patterns and the output. */
	r = preflight__run(select_in_preflight, &t, &err);
	if (r == -EAGAIN)
		return;
	if (r || select_branches(&t, next, &err))
		tr->failure =
			xasprintf("the branches of Task %s cannot be evaluated: %s", t.step->name,
				  r ? "that takes more than 1 s of CPU time" : err.msg);
	else
		tr->on_result(tr->arg, t.step->name,
			      json_pack("{s:i,s:O}", "exitCode", tr->exit_code, "next", next));
}

static void on_pod(struct api_call *c, const struct kube_response *resp)
{
	struct task_runner *tr = c->owner;
	/* A webhook may have added other containers. A name that has a status is safe in a URL. */
	const char *name =
		json__text(json_object_get(task_of(tr, tr->step), "container"), "name", "");
	const json_t *status, *code = NULL;
	size_t i;

	if (!run_object__handle_response(tr->object, c, resp))
		return;
	json_array_foreach(kube__status(resp->body, "containerStatuses"), i, status)
		if (!strcmp(json__text(status, "name", ""), name))
			code = json_object_get(
				json_object_get(json_object_get(status, "state"), "terminated"),
				"exitCode");
	/* The kubelet may have rejected or evicted the pod. */
	if (!json_is_integer(code)) {
		tr->failure =
			xasprintf("the pod %s of a Task has ended without an exit code: %.200s",
				  kube__meta(resp->body, "name"),
				  json_string_value(kube__status(resp->body, "reason"))
					  ?: "no reason is given");
		return;
	}
	tr->exit_code = (int)json_integer_value(code);
	api_call__send(
		c, "GET", NULL, on_log,
		"/api/v1/namespaces/%s/pods/%s/log?timestamps=true&limitBytes=%d&container=%s",
		tr->object->ns, kube__meta(resp->body, "name"), KUBE_TEXT_MAX, name);
}

static void on_created(struct api_call *c, const struct kube_response *resp)
{
	struct task_runner *tr = c->owner;

	free(TAKE_PTR(tr->rejection));
	if (run_object__handle_response(tr->object, c, resp) || resp->status == 409)
		return;
	tr->rejection = xstrdup(resp->message);
	/* The dry run succeeded, so the cause may be temporary, such as an exhausted quota. */
	tr->created_ns = 0;
	if (resp->status >= 400 && resp->status < 500)
		run_object__event(tr->object, true, "TaskNotCreated", resp->message);
}

bool task_runner__has_started(struct task_runner *tr, size_t step, const struct pods *pods)
{
	_cleanup_free_ char *name = pod_name(tr, step);
	const struct pod *pod = pods__by_name(pods, tr->object->ns, name);

	if (!tr->started)
		tr->started = json_object();
	if (pod && pod__info(pods, pod).phase != POD_PENDING)
		json_object_set_new(tr->started, name, json_true());
	return json_object_get(tr->started, name);
}

const char *task_runner__rejection(const struct task_runner *tr)
{
	return tr->rejection;
}

const char *task_runner__failure(const struct task_runner *tr)
{
	return tr->failure;
}

static bool may_create_pod(struct task_runner *tr, const struct pods *pods)
{
	struct error err = {0};
	const int r = access__check_delegated(pods__grants(pods), &tr->object->spec, &err);

	if (r == -EPERM) {
		tr->failure = xstrdup(err.msg);
		run_object__requeue_at(tr->object, run_object__now(tr->object));
	}
	return !r;
}

void task_runner__sync(struct task_runner *tr, size_t step, int64_t left_ns,
		       const struct pods *pods, const json_t *nodes)
{
	int64_t now = run_object__now(tr->object), due_ns;
	_cleanup_free_ char *name = pod_name(tr, step);
	const struct pod *pod = pods ? pods__by_name(pods, tr->object->ns, name) : NULL;
	enum pod_phase phase = pod ? pod__info(pods, pod).phase : POD_UNKNOWN;

	if (!pods || tr->failure || (pod && phase != POD_SUCCEEDED && phase != POD_FAILED)) {
		if (tr->due_step == step)
			tr->due_since_ns = 0;
		return;
	}
	/* The agents are staggered, so that usually only one sends the request. */
	if (!tr->due_since_ns)
		tr->due_since_ns = now;
	tr->due_step = step;
	due_ns = tr->due_since_ns + coordinate__stagger(nodes, tr->object->config->node);
	if (!pod && tr->created_ns && tr->step == step && due_ns < tr->created_ns + CACHE_LAG_NS)
		due_ns = tr->created_ns + CACHE_LAG_NS;
	if (now < due_ns || !api_call__is_idle(&tr->request)) {
		run_object__requeue_at(tr->object, due_ns);
		return;
	}
	tr->step = step;
	if (pod) {
		api_call__send(&tr->request, "GET", NULL, on_pod, "/api/v1/namespaces/%s/pods/%s",
			       tr->object->ns, name);
		return;
	}
	if (!may_create_pod(tr, pods))
		return;
	tr->created_ns = now;
	api_call__send(&tr->request, "POST", build_pod(tr, step, left_ns), on_created,
		       "/api/v1/namespaces/%s/pods", tr->object->ns);
}

static void on_deleted(struct api_call *c, const struct kube_response *resp)
{
	struct task_runner *tr = c->owner;

	/* Without permission to delete the pods, they are garbage-collected with the Workflow. */
	tr->pods_deleted = run_object__handle_response(tr->object, c, resp) ||
			   (resp->status >= 400 && resp->status < 500);
}

void task_runner__clean_up(struct task_runner *tr)
{
	const json_t *templates = json_object_get(json_object_get(tr->object->json, "spec"),
						  "templates"),
		     *t;
	size_t i;

	json_array_foreach(templates, i, t)
		tr->has_tasks |= !strcmp(json__text(t, "templateType", ""), "Task");
	if (!tr->has_tasks || tr->pods_deleted || tr->object->kind != &run_kinds[RUN_WORKFLOW] ||
	    !status__is_over(tr->object->json) ||
	    coordinate__status_delay(tr->object->json, tr->object->config->node))
		return;
	/* Pods that have ended stay until the Workflow is deleted, for their logs. */
	if (api_call__is_idle(&tr->request))
		api_call__send(
			&tr->request, "DELETE", json_object(), on_deleted,
			"/api/v1/namespaces/%s/pods?labelSelector=" LABEL
			"%%3D%s&fieldSelector=status.phase!%%3DSucceeded,status.phase!%%3DFailed",
			tr->object->ns, tr->object->uid);
}

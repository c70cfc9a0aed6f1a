// SPDX-License-Identifier: GPL-2.0-only
/*
 * run_tasks.c: runs the container of a Task of a Workflow, in a pod of the Workflow's namespace. An
 * administrator must allow this for the namespace. The API server checks the pod like any other
 * one, and chaos/k8s/policy.yaml checks that the creator of the Workflow may create pods.
 */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/resource/coordinate.h"
#include "k8s/pods/pods.h"
#include "spec/experiment/condition.h"
#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <string.h>

#define LABEL "netchaos.dev/task-of"
/* How long the watch may take to show a new pod. */
#define SHOWN_NS (10 * NS_PER_S)

static char *pod_name(const struct agent_run *r, size_t step)
{
	return xasprintf("%.200s-%.8s-%zu", r->name, r->uid, step);
}

/* The pod of step @step, which ends after @for_ns at the latest. */
static json_t *make_pod(const struct agent_run *r, size_t step, int64_t for_ns)
{
	const char *template = r->o.e->steps[step].template;
	_cleanup_free_ char *name = pod_name(r, step);
	const json_t *t, *task = NULL;
	json_t *spec;
	size_t i;

	json_array_foreach(r->o.templates, i, t)
		if (template && !strcmp(json__text(t, "name", ""), template))
			task = json_object_get(t, "task");
	spec = task ? json_copy((json_t *)task) : json_object();
	json_object_del(spec, "container");
	json_object_set_new(spec, "containers",
			    json_pack("[O*]", json_object_get(task, "container")));
	json_object_set_new(spec, "restartPolicy", json_string("Never"));
	json_object_set_new(spec, "activeDeadlineSeconds",
			    json_integer(for_ns < NS_PER_S ? 1 : for_ns / NS_PER_S));
	return json_pack("{s:s,s:s,s:{s:s,s:s,s:{s:s},s:[{s:s,s:s,s:s,s:s,s:b}]},s:o}",
			 "apiVersion", "v1", "kind", "Pod", "metadata", "name", name, "namespace",
			 r->ns, "labels", LABEL, r->uid, "ownerReferences", "apiVersion",
			 r->kind->group_version, "kind", r->kind->kind, "name", r->name, "uid",
			 r->uid, "controller", 1, "spec", spec);
}

static void tried(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;
	bool no_right = strstr(a->message, "cannot create resource") != NULL;

	if (agent_run__answered(c, a)) {
		r->task++;
		return;
	}
	if (a->status < 400 || a->status >= 500 || a->status == 429)
		return;
	free(r->task_refused);
	r->task_refused = xasprintf(
		"spec.templates: a Task cannot run: %s%s%s%s", a->message,
		no_right ? "; an administrator can allow it: kubectl -n " : "",
		no_right ? r->ns : "",
		no_right
			? " create rolebinding chaos-tasks --clusterrole=chaos-agent-tasks --serviceaccount=netchaos:chaos-agent"
			: "");
}

bool agent_run__may_run_tasks(struct agent_run *r)
{
	const struct experiment *e = r->o.e;

	while (r->task < e->n_steps && e->steps[r->task].kind != STEP_TASK)
		r->task++;
	if (r->task >= e->n_steps)
		return true;
	if (!r->task_refused && api_call__is_free(&r->pod))
		api_call__send(&r->pod, "POST", make_pod(r, r->task, NS_PER_S), tried,
			       "/api/v1/namespaces/%s/pods?dryRun=All", r->ns);
	return false;
}

/*
 * Remove the time that the server has put before each line, and the blanks at both ends. Without
 * these times, an answer could be JSON, which arrives as a value and not as text.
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

static void read_log(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;
	const struct experiment *e = r->loaded ? r->o.e : NULL;
	_cleanup_free_ char *output = NULL;
	struct task_result f = {.exit_code = r->exit_code};
	json_t *next = json_array();

	/* 400: the container has never run. */
	if ((!agent_run__answered(c, a) && a->status != 400) || !e || r->task >= e->n_steps) {
		json_decref(next);
		return;
	}
	f.output = output = output_of(a->status == 400 ? NULL : a->text);
	for (size_t i = r->task + 1; i < r->task + e->steps[r->task].size; i += e->steps[i].size) {
		bool holds = true;

		if (e->steps[i].when)
			condition__eval(e->steps[i].when, &f, &holds, NULL);
		if (holds)
			json_array_append_new(next, json_string(e->steps[i].name));
	}
	agent_run__send_result(r, e->steps[r->task].name,
			       json_pack("{s:i,s:o}", "exitCode", r->exit_code, "next", next));
}

static void read_pod(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;
	const json_t *first = json_array_get(kube__status(a->body, "containerStatuses"), 0);
	const json_t *code = json_object_get(
		json_object_get(json_object_get(first, "state"), "terminated"), "exitCode");

	if (!agent_run__answered(c, a))
		return;
	/* Without a status, its node has ended the pod, for example at its deadline. */
	r->exit_code = json_is_integer(code) ? (int)json_integer_value(code) : -1;
	api_call__send(c, "GET", NULL, read_log,
		       "/api/v1/namespaces/%s/pods/%s/log?timestamps=true&limitBytes=4096", r->ns,
		       kube__meta(a->body, "name"));
}

static void created(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;

	if (agent_run__answered(c, a) || a->status == 409)
		return;
	/* It was possible before the run: a quota may be used up. */
	r->pod_asked_ns = 0;
	if (a->status >= 400 && a->status < 500)
		agent_run__event(r, true, "TaskNotCreated", a->message);
}

void agent_run__follow_task(struct agent_run *r, size_t step, int64_t left_ns)
{
	int64_t now = agent_run__now(r), turn;
	_cleanup_free_ char *name = pod_name(r, step);
	const struct pod *pod = r->runs->pods ? pods__by_name(r->runs->pods, r->ns, name) : NULL;
	enum pod_phase phase = pod ? pod__facts(r->runs->pods, pod).phase : POD_UNKNOWN;

	if (!r->runs->pods || (pod && phase != POD_SUCCEEDED && phase != POD_FAILED)) {
		r->task_since_ns = 0;
		return;
	}
	/* Each agent waits for its turn, so that one does it. */
	if (!r->task_since_ns)
		r->task_since_ns = now;
	turn = r->task_since_ns + coordinate__turn(r->nodes, r->runs->c.node);
	if (!pod && r->pod_asked_ns && r->task == step && turn < r->pod_asked_ns + SHOWN_NS)
		turn = r->pod_asked_ns + SHOWN_NS;
	if (now < turn || !api_call__is_free(&r->pod)) {
		agent_run__wake_at(r, turn);
		return;
	}
	r->task = step;
	if (pod) {
		api_call__send(&r->pod, "GET", NULL, read_pod, "/api/v1/namespaces/%s/pods/%s",
			       r->ns, name);
		return;
	}
	r->pod_asked_ns = now;
	api_call__send(&r->pod, "POST", make_pod(r, step, left_ns), created,
		       "/api/v1/namespaces/%s/pods", r->ns);
}

static void removed(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;

	/* Without the right to delete pods, they are deleted with the Workflow. */
	r->tasks_gone = agent_run__answered(c, a) || (a->status >= 400 && a->status < 500);
}

void agent_run__end_tasks(struct agent_run *r)
{
	const json_t *templates = json_object_get(json_object_get(r->obj, "spec"), "templates"), *t;
	bool any = false;
	size_t i;

	if (r->tasks_gone || r->kind != &run_kinds[RUN_WORKFLOW] || !status__is_over(r->obj) ||
	    coordinate__delay(r->obj, r->runs->c.node))
		return;
	json_array_foreach(templates, i, t)
		any |= !strcmp(json__text(t, "templateType", ""), "Task");
	if (any && api_call__is_free(&r->pod))
		api_call__send(&r->pod, "DELETE", json_object(), removed,
			       "/api/v1/namespaces/%s/pods?labelSelector=" LABEL "%%3D%s", r->ns,
			       r->uid);
}

// SPDX-License-Identifier: GPL-2.0-only
/* runs.c: the list of runs, and the steps of one run. */
#include "k8s/agent/run/runs_internal.h"

#include "k8s/resource/coordinate.h"
#include "k8s/pods/resolve.h"
#include "inject/datapath/dataplane.h"
#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/log.h"

#include <string.h>

enum { STEP_MS = 200 };

struct runs *runs__new(const struct runs_config *c)
{
	struct runs *r = xcalloc(1, sizeof(*r));

	r->c = *c;
	return r;
}

static void unload(struct agent_run *r)
{
	if (r->loaded)
		cluster_object__reset(&r->o);
	r->loaded = false;
	r->task = 0;
}

static const struct {
	size_t offset;
	const char *what;
} calls[] = {
	{offsetof(struct agent_run, start), "the start"},
	{offsetof(struct agent_run, node), "this node's status"},
	{offsetof(struct agent_run, whole), "the status"},
	{offsetof(struct agent_run, chunk), "the record"},
	{offsetof(struct agent_run, stop), "the stop"},
	{offsetof(struct agent_run, secret), "a Secret"},
	{offsetof(struct agent_run, remove), "the deletion of a pod"},
	{offsetof(struct agent_run, result), "the result of a step"},
	{offsetof(struct agent_run, pod), "the pod of a Task"},
};

/* Call @i of @r; NULL past the last. */
static struct api_call *call_of(struct agent_run *r, size_t i)
{
	return i < ARRAY_SIZE(calls) ? (struct api_call *)((char *)r + calls[i].offset) : NULL;
}

static void agent_run__free(struct agent_run *r)
{
	json_t *const values[] = {r->obj, r->pods_told, r->nodes, r->members, r->live, r->secrets};
	char *const texts[] = {r->secret_name,	r->uid,	      r->ns,	  r->name,
			       r->path,		r->refused,   r->pending, r->left_out,
			       r->task_refused, r->directory, r->message};
	struct api_call *c;

	for (size_t i = 0; (c = call_of(r, i)); i++)
		api_call__cancel(c);
	child__free(r->child);
	job__free(r->packing);
	collector__free(r->collector);
	unload(r);
	for (size_t i = 0; i < ARRAY_SIZE(values); i++)
		json_decref(values[i]);
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		free(texts[i]);
	free(r);
}

void runs__free(struct runs *r)
{
	if (!r)
		return;
	while (r->first) {
		struct agent_run *x = r->first;

		r->first = x->next;
		agent_run__free(x);
	}
	free(r->trouble);
	free(r);
}

static struct agent_run *find(const struct runs *r, const char *uid)
{
	for (struct agent_run *x = r->first; x; x = x->next)
		if (!strcmp(x->uid, uid))
			return x;
	return NULL;
}

static void find_dir(struct agent_run *r)
{
	_cleanup_free_ char *path = run_dir__path(r->runs->c.dir, r->uid);

	if (access(path, F_OK) == 0) {
		r->disk = run_dir__bytes(path);
		r->directory = TAKE_PTR(path);
	}
}

static struct agent_run *add(struct runs *runs, enum run_kind kind, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid"), *ns = kube__meta(obj, "namespace"),
		   *name = kube__meta(obj, "name");
	const struct run_kind_info *k = &run_kinds[kind];
	struct agent_run *r;
	struct api_call *c;

	/* The uid is also the name of the directory. */
	if (!uid || !ns || !name || !record__name_ok(uid))
		return NULL;
	r = xcalloc(1, sizeof(*r));
	r->runs = runs;
	r->kind = k;
	r->uid = xstrdup(uid);
	r->ns = xstrdup(ns);
	r->name = xstrdup(name);
	r->path = xasprintf("/apis/%s/namespaces/%s/%s/%s", k->group_version, ns, k->plural, name);
	for (size_t i = 0; (c = call_of(r, i)); i++)
		api_call__init(c, runs->c.ops->api, runs->c.arg, r, calls[i].what, runs->c.node,
			       uid);
	r->generation = -1;
	find_dir(r);
	r->next = runs->first;
	runs->first = r;
	return r;
}

void runs__put(struct runs *runs, enum run_kind kind, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid");
	struct agent_run *r = uid ? find(runs, uid) : NULL;

	if (!r)
		r = add(runs, kind, obj);
	if (r)
		agent_run__take(r, obj);
}

void runs__gone(struct runs *runs, const json_t *obj)
{
	const char *uid = kube__meta(obj, "uid");
	struct agent_run *r = uid ? find(runs, uid) : NULL;

	if (r)
		r->gone = r->dirty = true;
}

/* End pinned faults whose run has no directory any more. */
static void end_unknown(const struct runs_config *c)
{
	_cleanup_closedir_ DIR *d = c->pins ? opendir(c->pins) : NULL;

	for (const struct dirent *e; d && (e = readdir(d));) {
		_cleanup_free_ char *directory = run_dir__path(c->dir, e->d_name),
				    *path = run_dir__path(c->pins, e->d_name);

		if (e->d_name[0] != '.' && access(directory, F_OK) < 0)
			dataplane__unpin(path);
	}
}

void runs__synced(struct runs *runs, enum run_kind kind)
{
	_cleanup_closedir_ DIR *d = opendir(runs->c.dir);

	for (const struct dirent *e; d && (e = readdir(d));) {
		_cleanup_free_ char *path = NULL;
		json_auto_t *obj = NULL;

		/* Ignore names that are not UIDs of Kubernetes. */
		if (strlen(e->d_name) != 36 || !record__name_ok(e->d_name) || find(runs, e->d_name))
			continue;
		path = run_dir__path(runs->c.dir, e->d_name);
		obj = run_dir__read_json(path, "object.json");
		if (run_kind__of(obj) != &run_kinds[kind])
			continue;
		log_info("%s: its object is gone", path);
		child__end_left_over(path, true);
		run_dir__remove(path);
	}
	end_unknown(&runs->c);
}

static bool set(char **text, const char *words)
{
	if (!words == !*text && (!words || !strcmp(words, *text)))
		return false;
	free(*text);
	*text = words ? xstrdup(words) : NULL;
	return true;
}

void runs__set_grants(struct runs *runs)
{
	for (struct agent_run *r = runs->first; r; r = r->next) {
		if (r->forbidden)
			set(&r->refused, NULL);
		r->dirty |= r->loaded || r->forbidden;
		r->forbidden = false;
	}
}

void runs__set_pods(struct runs *runs, const struct pods *p)
{
	runs->pods = p;
	runs->pods_version++;
	for (struct agent_run *r = runs->first; r; r = r->next)
		r->dirty |= r->loaded;
}

void runs__set_trouble(struct runs *runs, const char *words)
{
	if (!set(&runs->trouble, words))
		return;
	for (struct agent_run *r = runs->first; r; r = r->next)
		r->dirty |= r->loaded;
}

/* Has this node reported everything, or never taken part? */
static bool settled(const struct agent_run *r)
{
	const json_t *own = json_object_get(kube__status(r->obj, "nodes"), r->runs->c.node);
	const char *phase = json__text(own, "phase", "");

	if (r->child || !status__is_over(r->obj))
		return false;
	if (r->segments || r->directory || own)
		return r->looked && r->over && !r->node.busy &&
		       (!strcmp(phase, "Done") || !strcmp(phase, "Failed"));
	return true;
}

static void apply_times(struct agent_run *r)
{
	r->begun = coordinate__has_begun(r->obj);
	r->start_at_ns = coordinate__start_at(r->obj);
	if (!r->start_at_ns)
		r->end_ns = 0;
	else if (r->loaded) /* a settled run is not, but its report might need the end time */
		r->end_ns = r->o.e->until_stopped ? 0 : r->start_at_ns + agent_run__length(r);
	if (!coordinate__stop(r->obj))
		r->stop_seen_ns = 0;
	else if (!r->stop_seen_ns)
		r->stop_seen_ns = agent_run__realtime(r);
}

static json_int_t generation_of(const json_t *obj)
{
	return json_integer_value(json_object_get(json_object_get(obj, "metadata"), "generation"));
}

/* The generation whose spec a started run uses; 0: not known. */
static json_int_t observed_of(const json_t *obj)
{
	return json_integer_value(kube__status(obj, "observedGeneration"));
}

/* After the start, changes of the spec are ignored. Send one Event about it. */
static void check_change(struct agent_run *r)
{
	json_int_t observed = observed_of(r->obj);

	if (r->change_told || !observed || generation_of(r->obj) == observed)
		return;
	r->change_told = true;
	agent_run__event(r, true, "SpecNotRead", "changes of spec are ignored after the start");
}

/* The object, after the start as it was then. NULL: not known any more, this node has no part. */
static json_t *spec_of(struct agent_run *r)
{
	json_int_t observed = observed_of(r->obj);
	json_t *old;

	if (!coordinate__has_begun(r->obj) || !observed || observed == generation_of(r->obj))
		return json_incref(r->obj);
	old = r->directory ? run_dir__read_json(r->directory, "object.json") : NULL;
	if (old && generation_of(old) == observed)
		return old;
	json_decref(old);
	return NULL;
}

static void load(struct agent_run *r)
{
	json_int_t observed = coordinate__has_begun(r->obj) ? observed_of(r->obj) : 0;
	struct error err = {0};
	json_auto_t *spec = NULL;

	if (observed && r->loaded && (r->generation == observed || r->segments)) {
		set(&r->refused, NULL);
		check_change(r);
		return;
	}
	spec = spec_of(r);
	if (spec && r->generation == generation_of(spec) && (r->loaded || r->refused))
		return;
	unload(r);
	set(&r->refused, NULL);
	if (!spec)
		return;
	r->generation = generation_of(spec);
	r->pods_seen = 0;
	r->loaded = object__load(spec, &r->o, &err) == 0;
	if (!r->loaded)
		set(&r->refused, err.msg);
}

/* The run has not begun: choose its pods if they can be found. */
static void prepare(struct agent_run *r)
{
	_cleanup_(resolution__reset) struct resolution res = {0};
	struct error err = {0};
	int rc;

	if (coordinate__stop(r->obj) || coordinate__paused(r->obj))
		return;
	if (!r->runs->pods) {
		set(&r->pending, r->runs->trouble);
		return;
	}
	rc = resolve__pods(r->runs->pods, &r->o, r->runs->c.node, NULL, &res, &err);
	set(&r->pending, rc == -ENOENT ? err.msg : NULL);
	r->forbidden = rc == -EPERM;
	if (rc == -EINVAL || rc == -EPERM) {
		set(&r->refused, err.msg);
		unload(r);
	}
	if (rc < 0)
		return;
	r->n_here = res.n_here;
	agent_run__set_nodes(r, res.members);
	set(&r->left_out, res.left_out);
	if (agent_run__has_waited(r, &r->ready_since_ns,
				  coordinate__turn(r->nodes, r->runs->c.node)) &&
	    agent_run__may_run_tasks(r))
		agent_run__send_selected(r, res.picked);
	if (r->task_refused) {
		set(&r->refused, r->task_refused);
		set(&r->task_refused, NULL);
		unload(r);
	}
}

static void agent_run__step(struct agent_run *r)
{
	const struct api_call *c;

	r->dirty = false;
	r->due_ns = INT64_MAX;
	if (coordinate__has_begun(r->obj))
		agent_run__look(r);
	/* There may be thousands of such objects: free the parsed spec. */
	if (settled(r) || agent_run__must_queue(r))
		unload(r);
	else
		load(r);
	if (r->queued)
		set(&r->pending, r->queue_words);
	apply_times(r);
	if (r->loaded && !r->begun && !r->refused)
		prepare(r);
	if (r->loaded && r->begun) {
		agent_run__follow(r);
		agent_run__delete_pods(r);
		agent_run__follow_steps(r);
		agent_run__agree(r);
		agent_run__send_record(r);
		agent_run__send_node(r);
	}
	agent_run__send_whole(r);
	agent_run__end_tasks(r);
	agent_run__collect(r);
	/* After a failure, a request waits. */
	for (size_t i = 0; (c = call_of(r, i)); i++)
		if (!c->busy && c->not_before_ns > agent_run__now(r))
			agent_run__wake_at(r, c->not_before_ns);
}

/* The object was deleted: end the faults, then remove the directory. True: the run can be freed. */
static bool leave(struct agent_run *r)
{
	r->dirty = false;
	r->due_ns = INT64_MAX;
	if (!agent_run__end_child(r) || !agent_run__end_left_over(r))
		return false;
	agent_run__end_kept(r);
	/* Both jobs write into the directory: end them first. */
	job__free(TAKE_PTR(r->packing));
	collector__free(TAKE_PTR(r->collector));
	if (r->directory)
		run_dir__remove(r->directory);
	return true;
}

/*
 * Many large objects take long, and the kubelet restarts an agent that does not answer. So a step
 * has a timeout. The next one begins with the runs that it did not reach.
 */
int64_t runs__step(struct runs *runs)
{
	const struct runs_config *c = &runs->c;
	int64_t now = c->ops->api->now(c->arg), next = INT64_MAX;
	bool only_late = runs->late, full = false;

	runs->late = false;
	for (struct agent_run **at = &runs->first; *at;) {
		struct agent_run *r = *at;
		int status;
		bool is_due = r->dirty || r->due_ns <= now || r->packing || r->collector ||
			      (r->child && child__ended(r->child, &status));

		if (is_due && only_late && !r->late) {
			next = now;
		} else if (is_due && full) {
			r->late = runs->late = true;
			next = now;
		} else if (is_due) {
			r->late = false;
			if (r->gone && leave(r)) {
				*at = r->next;
				agent_run__free(r);
				continue;
			}
			if (!r->gone)
				agent_run__step(r);
			full = c->ops->api->now(c->arg) > now + STEP_MS * NS_PER_MS;
		}
		/* Continue at once if something has changed during this step. */
		if (r->dirty)
			next = now;
		if (r->due_ns < next)
			next = r->due_ns;
		at = &r->next;
	}
	return next;
}

size_t runs__fds(const struct runs *runs, struct pollfd *fds)
{
	size_t n = 0;

	for (const struct agent_run *r = runs->first; r && n < RUNS_FDS_MAX - 1; r = r->next) {
		/* Packing begins after the child has ended, so at most two of these three exist. */
		int own[] = {r->child ? child__fd(r->child) : -1, job__fd(r->packing),
			     collector__fd(r->collector)};

		for (size_t i = 0; i < ARRAY_SIZE(own); i++)
			if (own[i] >= 0)
				fds[n++] = (struct pollfd){.fd = own[i], .events = POLLIN};
	}
	return n;
}

bool runs__end(struct runs *runs, bool stay, bool now)
{
	bool none = true;

	runs->ending = true;
	for (struct agent_run *r = runs->first; r; r = r->next) {
		if (r->child && (stay || now))
			child__end(r->child, true);
		if (!agent_run__end_child(r))
			none = false;
		else if (!stay)
			agent_run__end_kept(r);
		/* Do not wait for these processes: the next agent repeats their work. */
		job__free(TAKE_PTR(r->packing));
		collector__free(TAKE_PTR(r->collector));
	}
	return none;
}

bool runs__say_end(struct runs *runs)
{
	bool said = true;

	for (struct agent_run *r = runs->first; r; r = r->next) {
		if (r->over || !r->segments || !agent_run__is_active(r))
			continue;
		if (r->message == NULL)
			agent_run__set_message(
				r,
				"the agent of this node has ended; no fault is active there until a new agent continues the run");
		r->reason = "AgentEnded";
		said &= agent_run__send_node(r) && agent_run__send_whole(r);
	}
	return said;
}

size_t runs__children(const struct runs *runs)
{
	size_t n = 0;

	for (const struct agent_run *r = runs->first; r; r = r->next)
		n += r->child != NULL;
	return n;
}

void runs__each(const struct runs *runs, runs_each_fn *fn, void *arg)
{
	for (const struct agent_run *r = runs->first; r; r = r->next)
		if (!r->gone)
			fn(arg, r->obj, r->live);
}

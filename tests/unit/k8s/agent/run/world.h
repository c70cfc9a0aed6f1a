/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * world.h: a fixture for the runs of one node. A test feeds in objects and pods, inspects the
 * requests, and controls the responses and the time. The children are shell scripts.
 */
#ifndef TESTS_K8S_AGENT_RUN_WORLD_H
#define TESTS_K8S_AGENT_RUN_WORLD_H

#include "unit/k8s/quoted.h"

#include "k8s/resource/timestamp.h"
#include "k8s/agent/run/child.h"
#include "k8s/results/collect.h"
#include "k8s/pods/pods.h"
#include "k8s/agent/run/runs.c" /* the tests inspect the phases of the runs */
#include "k8s/resource/status.h"
#include "lib/clock.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define UID "11111111-2222-3333-4444-555555555555"
#define PATH "/apis/chaos-mesh.org/v1alpha1/namespaces/shop/networkchaos/cut"

/* A stub for `chaos run`. */
static const char script[] = "#!/bin/sh\n"
			     "trap 'kill $s; exit 130' TERM\n"
			     "mkdir -p \"$3\" && echo '{\"type\":\"run\"}' > \"$3/events.jsonl\"\n"
			     "sleep 100 & s=$!\n"
			     "echo "
			     "'{\"args\":\"'\"$*\"'\",\"mechanism\":\"tcx\",\"phase\":\"armed\","
			     "\"faults\":[],\"places\":[]}' > "
			     "\"$9.new\" && mv \"$9.new\" \"$9\"\n"
			     "wait $s\n";

struct sent_request {
	char method[8], path[200];
	json_t *body;
	kube_done_fn *done;
	void *arg;
};

struct world {
	char dir[64], exe[80], runs_dir[80];
	char directory[200]; /* of the run */
	int64_t now, real, ahead_ns;
	int64_t tick_ns; /* added at each reading of the clock */
	struct sent_request requests[32];
	size_t n_requests;
	char events[4096];
	struct launcher *launcher;
	struct runs *runs;
	struct pods *pods;
	unsigned int version;
};

static inline int do_request(void *arg, const struct kube_request *r)
{
	struct world *w = arg;
	struct sent_request *a = &w->requests[w->n_requests++];

	assert_true(w->n_requests <= 32);
	snprintf(a->method, sizeof(a->method), "%s", r->method);
	snprintf(a->path, sizeof(a->path), "%s", r->path);
	a->body = json_deep_copy(r->body);
	a->done = r->done;
	a->arg = r->arg;
	return 0;
}

static inline void drop(struct world *w, size_t i)
{
	json_decref(w->requests[i].body);
	memmove(&w->requests[i], &w->requests[i + 1],
		(w->n_requests - i - 1) * sizeof(w->requests[0]));
	w->n_requests--;
}

static inline void do_cancel(void *arg, const void *who)
{
	struct world *w = arg;

	for (size_t i = w->n_requests; i-- > 0;)
		if (w->requests[i].arg == who)
			drop(w, i);
}

static inline int64_t get_now(void *arg)
{
	struct world *w = arg;

	return w->now += w->tick_ns;
}

static inline int64_t get_real(void *arg)
{
	return ((struct world *)arg)->real;
}

static inline bool get_clock(void *arg, int64_t *ret_lo_ns, int64_t *ret_hi_ns)
{
	struct world *w = arg;

	*ret_lo_ns = w->ahead_ns - NS_PER_MS;
	*ret_hi_ns = w->ahead_ns + NS_PER_MS;
	return true;
}

static inline json_t *get_exempt(void *arg)
{
	(void)arg;
	return json_pack("[s]", "10.0.0.1");
}

static inline void on_event(void *arg, const json_t *obj, bool warning, const char *reason,
			    const char *message)
{
	struct world *w = arg;

	(void)obj;
	(void)warning;
	snprintf(w->events + strlen(w->events), sizeof(w->events) - strlen(w->events), "%s: %s\n",
		 reason, message ? message : "");
}

static const struct api_ops api_ops = {do_request, do_cancel, get_now, get_real};

static inline int64_t get_installed_at(void *arg)
{
	(void)arg;
	return 0;
}

static const struct runs_ops ops = {.installed_at = get_installed_at,
				    .api = &api_ops,
				    .clock = get_clock,
				    .exempt = get_exempt,
				    .event = on_event};

struct runs_count {
	size_t objects, children, refused, failed;
	size_t unsent; /* a request has failed, or a record is not sent yet */
};

static inline bool has_failures(const struct agent_run *r, const char *what)
{
	for (size_t i = 0; i < r->object.n_calls; i++)
		if (!strcmp(r->object.calls[i]->what, what))
			return r->object.calls[i]->backoff.failures;
	fail_msg("no request for %s", what);
	return false;
}

static inline bool has_unsent_data(const struct agent_run *r)
{
	return (!r->object.start_at_ns && has_failures(r, "the start")) ||
	       has_failures(r, "this node's status") || has_failures(r, "the status") ||
	       has_failures(r, "the record") || record_upload__state(r->upload) == UPLOAD_SENDING;
}

static inline struct runs_count runs__count(const struct runs *runs)
{
	struct runs_count c = {.children = runs__children(runs)};

	for (const struct agent_run *r = runs->first; r; r = r->next) {
		c.objects++;
		c.refused += r->refusal != NULL;
		c.failed += has_failed(r);
		c.unsent += has_unsent_data(r);
	}
	return c;
}

static inline void open_runs(struct world *w)
{
	struct runs_config c = {.node = "n1",
				.agent = "chaos-abc",
				.dir = w->runs_dir,
				.lead_ns = 2 * NS_PER_S,
				.ops = &ops,
				.arg = w};

	assert_int_equal(
		launcher__open(
			&(struct launcher_config){.exe = w->exe, .dir = w->runs_dir, .node = "n1"},
			&w->launcher),
		0);
	c.launcher = w->launcher;
	w->runs = runs__new(&c);
}

/* Replace the stub for `chaos run`. */
static inline void write_script(const struct world *w, const char *text)
{
	FILE *f = fopen(w->exe, "we");

	assert_non_null(f);
	assert_true(fputs(text, f) >= 0);
	assert_int_equal(fchmod(fileno(f), 0700), 0);
	assert_int_equal(fclose(f), 0);
}

static inline int setup(void **state)
{
	struct world *w = calloc(1, sizeof(*w));

	snprintf(w->dir, sizeof(w->dir), "/tmp/chaos-test-runs-XXXXXX");
	if (!mkdtemp(w->dir))
		return -1;
	snprintf(w->exe, sizeof(w->exe), "%s/exe", w->dir);
	snprintf(w->runs_dir, sizeof(w->runs_dir), "%s/runs", w->dir);
	snprintf(w->directory, sizeof(w->directory), "%s/" UID, w->runs_dir);
	write_script(w, script);
	w->now = 1000 * NS_PER_S;
	w->real = 1800000000LL * NS_PER_S;
	w->version = 10;
	w->pods = pods__new();
	open_runs(w);
	*state = w;
	return 0;
}

static inline void end_runs(struct world *w)
{
	while (!runs__shut_down(w->runs, false, false)) {
		struct pollfd fds[RUNS_FDS_MAX];

		poll(fds, runs__fds(w->runs, fds), 1000);
	}
	runs__free(w->runs);
	launcher__close(w->launcher);
	while (w->n_requests)
		drop(w, 0);
}

static inline int teardown(void **state)
{
	struct world *w = *state;

	end_runs(w);
	pods__free(w->pods);
	run_dir__remove(w->dir);
	free(w);
	return 0;
}

/* --- objects and responses of the API server -------------------------------------------------- */

static inline json_t *object(struct world *w, const char *status)
{
	return json("{'metadata':{'name':'cut','namespace':'shop','uid':'" UID
		    "','resourceVersion':'%u','generation':1,'annotations':{}},'spec':{'action':'"
		    "partition',"
		    "'mode':'all','direction':'both','duration':'30s','selector':{'namespaces':['"
		    "shop'],"
		    "'labelSelectors':{'app':'web'}}},'status':%s}",
		    ++w->version, status);
}

static inline void put(struct world *w, json_t *obj)
{
	runs__put(w->runs, RUN_NETWORKCHAOS, obj);
	json_decref(obj);
}

static inline void annotate(json_t *obj, const char *key)
{
	json_object_set_new(json_object_get(json_object_get(obj, "metadata"), "annotations"), key,
			    json_string("true"));
}

static inline void put_pod(struct world *w, const char *name, const char *node, const char *ip)
{
	json_t *pod = json_pack("{s:{s:s,s:s,s:s,s:{s:s}},s:{s:s},s:{s:s,s:s,s:[{s:s}]}}",
				"metadata", "name", name, "namespace", "shop", "uid", name,
				"labels", "app", "web", "spec", "nodeName", node, "status", "phase",
				"Running", "podIP", ip, "podIPs", "ip", ip);

	assert_int_equal(pods__put(w->pods, pod), 1);
	json_decref(pod);
	runs__set_pods(w->runs, w->pods);
}

static inline void advance_time(struct world *w, int64_t ns)
{
	w->now += ns;
	w->real += ns;
	runs__step(w->runs);
}

/* The oldest request of that kind whose body's status has @key; NULL: there is none. */
static inline struct sent_request *find(struct world *w, const char *method, const char *path,
					const char *key)
{
	for (size_t i = 0; i < w->n_requests; i++) {
		json_t *status = json_object_get(w->requests[i].body, "status");

		if (!strcmp(w->requests[i].method, method) && strstr(w->requests[i].path, path) &&
		    (!key || json_object_get(status, key)))
			return &w->requests[i];
	}
	return NULL;
}

static inline struct sent_request *expect(struct world *w, const char *method, const char *path,
					  const char *key)
{
	struct sent_request *a = find(w, method, path, key);

	for (size_t i = 0; !a && i < w->n_requests; i++)
		fprintf(stderr, "request: %s %s\n", w->requests[i].method, w->requests[i].path);
	if (!a)
		fail_msg("no %s %s with %s", method, path, key ? key : "anything");
	return a;
}

static inline void respond(struct world *w, struct sent_request *a, int status, json_t *body)
{
	struct kube_response k = {.status = status, .body = body, .message = "because"};
	struct sent_request copy = *a;

	copy.body = json_incref(copy.body);
	drop(w, (size_t)(a - w->requests));
	copy.done(copy.arg, &k);
	json_decref(copy.body);
	json_decref(body);
}

static inline const char *started_at(struct world *w, char buf[40])
{
	return timestamp__format(w->real + 2 * NS_PER_S, buf, 40);
}

/* An object for which another agent has set the start to 2 s from now. */
static inline json_t *started(struct world *w, const char *more)
{
	char status[600], at[40];

	snprintf(status, sizeof(status),
		 "{'phase':'Pending','observedGeneration':1,'startAt':'%s'%s}", started_at(w, at),
		 more);
	return object(w, status);
}

/* A newer version of @obj, with @more (' for ") in its status. */
static inline json_t *with_status(struct world *w, const json_t *obj, const char *more)
{
	json_t *copy = json_deep_copy(obj), *j = json("%s", more);

	assert_int_equal(json_object_update(json_object_get(copy, "status"), j), 0);
	json_object_set_new(json_object_get(copy, "metadata"), "resourceVersion",
			    json_sprintf("%u", ++w->version));
	json_decref(j);
	return copy;
}

/* Wait for the child of segment @n to write its state, and return that. */
static inline json_t *wait_child(unsigned int n, struct world *w)
{
	char name[40];

	snprintf(name, sizeof(name), "segment-%u.json", n);
	for (int i = 0; i < 2000; i++) {
		json_t *j = work_dir__read_json(w->directory, name);

		if (j)
			return j;
		usleep(10000);
	}
	fail_msg("no child of segment %u", n);
	return NULL;
}

static inline void wait_no_child(struct world *w)
{
	struct pollfd fds[RUNS_FDS_MAX];

	for (int i = 0; i < 20 && runs__count(w->runs).children; i++) {
		poll(fds, runs__fds(w->runs, fds), 1000);
		runs__step(w->runs);
	}
	assert_int_equal(runs__count(w->runs).children, 0);
}

static inline void settle(struct world *w)
{
	for (int i = 0; i < 10; i++)
		advance_time(w, 0);
}

/* Takes ownership of @obj, like put(). */
static inline void put_settled(struct world *w, json_t *obj)
{
	put(w, obj);
	settle(w);
}

/*
 * Start the run of @obj with pod web-1 on this node, and wait for its first child. Takes ownership
 * of @obj.
 */
static inline void start_run(struct world *w, json_t *obj)
{
	put_pod(w, "web-1", "n1", "10.1.0.5");
	put_settled(w, obj);
	json_decref(wait_child(1, w));
}

/* The same, with the script @text as the child. */
static inline void start_run_with(struct world *w, const char *text, json_t *obj)
{
	write_script(w, text);
	start_run(w, obj);
}

static inline void restart(struct world *w)
{
	end_runs(w);
	open_runs(w);
	runs__set_pods(w->runs, w->pods);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

#endif

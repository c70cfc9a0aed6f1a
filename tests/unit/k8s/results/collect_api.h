/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_api.h: a fake API server for the collectors of several nodes, and their records. */
#ifndef TESTS_K8S_RESULTS_COLLECT_API_H
#define TESTS_K8S_RESULTS_COLLECT_API_H

#include "k8s/agent/run/child.h"
#include "k8s/results/collect.h"
#include "k8s/results/record.h"
#include "k8s/resource/status.h"
#include "run/run.h"
#include "k8s/client/json.h"
#include "lib/os/job.h"
#include "lib/json.h"
#include "unit/unit.h"
#include "unit/judge/analysis/events.h"

#include <poll.h>
#include <sys/stat.h>

#define UID "0b1c2d3e-0000-4000-8000-000000000001"
#define S 1000000000LL

struct sent_request {
	struct kube_request rq;
	char *method, *path;
	json_t *body;
	struct sent_request *next;
};

static struct world {
	char dir[64];
	json_t *obj, *results;
	json_int_t version;
	int64_t now;
	struct sent_request *first;
	unsigned int fail;	/* the number of requests that fail with 500 */
	unsigned int conflicts; /* the number of conditional patches that fail with a conflict */
	unsigned int requests;
} w;

static int request(void *arg, const struct kube_request *r)
{
	struct sent_request *a = calloc(1, sizeof(*a)), **end = &w.first;

	(void)arg;
	assert_true(r->path[0] == '/' && !strchr(r->path, ' '));
	a->rq = *r;
	a->method = strdup(r->method);
	a->path = strdup(r->path);
	a->body = r->body ? json_deep_copy(r->body) : NULL;
	while (*end)
		end = &(*end)->next;
	*end = a;
	return 0;
}

static void request__free(struct sent_request *a)
{
	json_decref(a->body);
	free(a->method);
	free(a->path);
	free(a);
}

static void cancel(void *arg, const void *who)
{
	struct sent_request **at = &w.first;

	(void)arg;
	while (*at) {
		struct sent_request *a = *at;

		if (a->rq.arg != who) {
			at = &a->next;
			continue;
		}
		*at = a->next;
		request__free(a);
	}
}

static int64_t now(void *arg)
{
	(void)arg;
	return w.now;
}

static int64_t realtime(void *arg)
{
	(void)arg;
	return 1800000000 * S + w.now;
}

static const struct api_ops ops = {request, cancel, now, realtime};

/* Replace the object with a new version. The collectors keep the old one. */
static void set_version(void)
{
	json_t *before = w.obj;

	w.obj = json_deep_copy(before);
	json_decref(before);
	json_object_set_new(json_object_get(w.obj, "metadata"), "resourceVersion",
			    json_sprintf("%lld", (long long)++w.version));
}

static void merge_patch(json_t *to, json_t *patch)
{
	const char *key;
	json_t *v;

	json_object_foreach(patch, key, v) {
		assert_false(json_is_null(v));
		if (json_is_object(v) && json_is_object(json_object_get(to, key)))
			merge_patch(json_object_get(to, key), v);
		else
			json_object_set_new(to, key, json_deep_copy(v));
	}
}

static int patch_object(const struct sent_request *a, json_t **ret)
{
	const json_t *want =
		json_object_get(json_object_get(a->body, "metadata"), "resourceVersion");

	assert_string_equal(a->path,
			    "/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments/cut/status");
	assert_string_equal(a->rq.content_type, "application/merge-patch+json");
	if (want && w.conflicts) {
		w.conflicts--;
		set_version();
	}
	if (want && !json_equal(want, json_object_get(json_object_get(w.obj, "metadata"),
						      "resourceVersion")))
		return 409;
	set_version();
	merge_patch(json_object_get(w.obj, "status"), json_object_get(a->body, "status"));
	*ret = w.obj;
	return 200;
}

static int serve_result(const struct sent_request *a, json_t **ret)
{
	static const char base[] = "/apis/netchaos.dev/v1alpha1/namespaces/shop/results";
	const char *name = a->path + strlen(base);

	assert_int_equal(strncmp(a->path, base, strlen(base)), 0);
	if (!strcmp(a->method, "POST")) {
		assert_string_equal(name, "");
		name = kube__meta(a->body, "name");
		if (json_object_get(w.results, name))
			return 409;
	} else {
		assert_int_equal(*name++, '/');
		if (!json_object_get(w.results, name))
			return 404;
	}
	if (strcmp(a->method, "GET") != 0)
		json_object_set(w.results, name, a->body);
	*ret = json_object_get(w.results, name);
	return 200;
}

static bool serve_one(void)
{
	struct sent_request *a = w.first;
	struct kube_response response = {0};
	json_t *body = NULL;

	if (!a)
		return false;
	w.first = a->next;
	w.requests++;
	if (w.fail) {
		w.fail--;
		response.status = 500;
		strcpy(response.message, "etcdserver: request timed out");
	} else {
		response.status = strstr(a->path, "/status") ? patch_object(a, &body)
							     : serve_result(a, &body);
	}
	response.body = body;
	if (response.status >= 400)
		snprintf(response.message, sizeof(response.message), "status %d", response.status);
	a->rq.done(a->rq.arg, &response);
	request__free(a);
	return true;
}

/* Run the collector until it finishes, or would wait longer than @limit_ns. */
static void drive(struct collector *c, int64_t limit_ns)
{
	int64_t until = w.now + limit_ns;

	while (!collector__done(c)) {
		int64_t due = collector__step(c);
		int fd = collector__fd(c);

		if (fd >= 0) {
			assert_int_equal(poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, -1),
					 1);
			continue;
		}
		if (serve_one()) {
			collector__put(c, w.obj);
			continue;
		}
		if (due > until)
			return;
		assert_true(due > w.now);
		w.now = due;
	}
}

static int setup(void **state)
{
	w = (struct world){.now = 1000 * S, .results = json_object()};
	strcpy(w.dir, "/tmp/test_collect.XXXXXX");
	w.obj = json_pack("{s:{s:s,s:s,s:s},s:{s:{}}}", "metadata", "name", "cut", "namespace",
			  "shop", "uid", UID, "status", "nodes");
	set_version();
	return mkdtemp(w.dir) ? 0 : -1;
}

static int teardown(void **state)
{
	json_decref(w.results);
	json_decref(w.obj);
	assert_null(w.first);
	run_dir__remove(w.dir);
	return 0;
}

/* @expected is the argument of collector__new(), as a JSON string. */
static struct collector *collector_with(const char *node, const char *expected)
{
	char dir[128];
	struct collect_config cfg = {node, dir, &run_kinds[RUN_EXPERIMENT], &ops, NULL};
	struct collector *c;

	snprintf(dir, sizeof(dir), "%s/report-%s", w.dir, node);
	c = collector__new(&cfg, w.obj, expected ? json_loads(expected, 0, NULL) : NULL);
	collector__set_end(c, realtime(NULL) + 10 * S);
	return c;
}

static struct collector *collector(const char *node)
{
	return collector_with(node, NULL);
}

static json_t *nodes(void)
{
	return json_object_get(json_object_get(w.obj, "status"), "nodes");
}

static void set_node_status(const char *node, const char *phase, unsigned int chunks)
{
	json_object_set_new(nodes(), node,
			    json_pack("{s:s,s:{s:{}},s:{s:i,s:i},s:{s:f,s:f}}", "phase", phase,
				      "pods", "shop/web", "record", "chunks", chunks, "bytes", 1,
				      "clock", "offsetMs", 0.25, "epsilonMs", 0.5));
	set_version();
}

/* @node has uploaded its record: the chunks are in the API, and its status reports them. */
static void record(const char *node)
{
	char path[256], name[RECORD_NAME_MAX], label[RECORD_NAME_MAX];
	_cleanup_free_ char *base64 = NULL;
	struct record_size size;
	struct error err = {0};
	struct ev_record e;
	FILE *f;

	ev__open(&e);
	ev__line(&e,
		 "{\"t_ns\":0,\"type\":\"run\",\"version\":1,\"name\":\"cut\",\"seed\":42,\"node\":"
		 "\"%s\","
		 "\"kernel\":\"6.18\",\"duration_ns\":30000" MS_JSON
		 ",\"traffic_bin_ns\":100" MS_JSON
		 ",\"mechanism\":\"tcx\",\"nodes\":[\"n1\",\"n2\",\"n3\"],\"faults\":[" CUT
		 "],\"resources\":[],\"workloads\":[],\"expect\":[\"split_brain.level <= L1\","
		 "\"faults[cut].hits.dropped >= 1\"]}",
		 node);
	ev__phase(&e, 0, "baseline");
	ev__armed(&e, "cut", 10000);
	ev__cleared(&e, "cut", 20000, 6);
	ev__end(&e, 30000, "complete", 0);
	fclose(e.f);
	snprintf(path, sizeof(path), "%s/of-%s", w.dir, node);
	mkdir(path, 0755);
	snprintf(path, sizeof(path), "%s/of-%s/segment-1", w.dir, node);
	mkdir(path, 0755);
	snprintf(path, sizeof(path), "%s/of-%s/segment-1/events.jsonl", w.dir, node);
	f = fopen(path, "w");
	assert_non_null(f);
	fwrite(e.text, 1, e.len, f);
	fclose(f);
	free(e.text);

	snprintf(path, sizeof(path), "%s/of-%s", w.dir, node);
	assert_int_equal(record__pack(path, strcat(strcpy(name, path), ".gz"), &size, &err), 0);
	assert_int_equal(record__chunk(name, 0, &base64, &err), 0);
	assert_int_equal(size.chunks, 1);
	record__result_name(UID, node, 0, name, sizeof(name));
	json_object_set_new(w.results, name,
			    json_pack("{s:{s:{s:s}},s:{s:s}}", "metadata", "labels",
				      RECORD_LABEL_RUN, record__label(UID, label, sizeof(label)),
				      "binaryData", "chunk", base64));
	set_node_status(node, "Done", 1);
}

static const json_t *status(const char *key)
{
	return json_object_get(json_object_get(w.obj, "status"), key);
}

static void assert_json_string(const json_t *v, const char *want)
{
	assert_non_null(json_string_value(v));
	assert_string_equal(json_string_value(v), want);
}

static json_t *summary_json(const char *result_object)
{
	const json_t *m = json_object_get(w.results, result_object);
	const char *text = json__text(json_object_get(m, "data"), "summary.json", "");

	assert_non_null(text);
	return json_loads(text, 0, NULL);
}

#endif

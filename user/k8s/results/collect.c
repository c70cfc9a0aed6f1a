// SPDX-License-Identifier: GPL-2.0-only
/* collect.c: a state machine with one request or job at a time, plus one that renews its lease. */
#include "k8s/results/collect.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/os/job.h"
#include "lib/json.h"
#include "run/run.h"

#include <string.h>
#include <sys/stat.h>

enum collector_state { WAITING, ACQUIRING, FETCHING, RENDERING, WRITING, REPORTING, DONE };

enum {
	RANK_S = 2, /* the delay between the attempts of two nodes */
	RANK_MAX = 10,
	MEMORY_POLL_MS = 200,
	REJECTIONS_MAX = 6, /* consecutive rejections before a request is given up */
};

struct collector {
	struct api_call main, renew;
	const char *node;
	char *dir;
	const struct run_kind_info *kind;
	json_t *obj, *expected;
	int64_t end_ns;

	enum collector_state state;
	int64_t ready_since_ns; /* since when the records can be collected, or 0 */
	json_t *lease;		/* another node's lease, as last seen */
	int64_t lease_since_ns, renewed_ns;

	json_t *records, *missing;
	size_t at; /* index in @records */
	unsigned int chunk;
	struct record_unpack *unpack;
	struct job *job;
	int64_t job_since_ns;
	uint64_t memory;
	bool awaits_memory;
	json_t *result;
	char result_name[RECORD_NAME_MAX]; /* the Result's name */
	bool name_has_uid, replace;
};

static int64_t now(const struct collector *c)
{
	return api_call__now(&c->main);
}

static const char *meta(const struct collector *c, const char *key)
{
	return kube__meta(c->obj, key);
}

/* --- requests --------------------------------------------------------------------------------- */

static void patch_object(struct collector *c, struct api_call *call, json_t *patch,
			 api_done_fn *done)
{
	api_call__send(call, "PATCH", patch, done, "/apis/%s/namespaces/%s/%s/%s/status",
		       c->kind->group_version, meta(c, "namespace"), c->kind->plural,
		       meta(c, "name"));
}

static void request_result(struct collector *c, const char *method, const char *name, json_t *body,
			   api_done_fn *done)
{
	api_call__send(&c->main, method, body, done, RESULTS "%s%s", meta(c, "namespace"),
		       name ? "/" : "", name ? name : "");
}

static void drop_records(struct collector *c)
{
	record_unpack__free(TAKE_PTR(c->unpack));
	json_decref(TAKE_PTR(c->records));
	json_decref(TAKE_PTR(c->missing));
	c->at = c->chunk = 0;
}

static void enter(struct collector *c, enum collector_state s)
{
	c->state = s;
	api_call__reset(&c->main);
	if (s == DONE) {
		job__free(TAKE_PTR(c->job));
		drop_records(c);
	}
}

static bool is_rejected(const struct kube_response *resp)
{
	return resp->status >= 400 && resp->status < 500 && resp->status != 408 &&
	       resp->status != 429 && resp->status != 409;
}

static void give_up(struct collector *c, const char *cause)
{
	json_decref(c->result);
	c->result = json_pack("{s:s,s:{s:o}}", "verdict", "unknown", "summary", "message",
			      status__message(256, "there is no report: ", cause));
	if (json_array_size(c->missing))
		json_object_set(json_object_get(c->result, "summary"), "missing", c->missing);
	enter(c, REPORTING);
}

/* --- when the records can be collected, and by which node ------------------------------------- */

static json_t *timestamp_now(const struct collector *c)
{
	char at[40];

	return json_string(timestamp__format(api_call__realtime(&c->main), at, sizeof(at)));
}

static void on_acquired(struct api_call *call, const struct kube_response *resp)
{
	struct collector *c = call->owner;

	if (api_call__succeeded(&c->main, resp) && resp->body) {
		collector__put(c, resp->body);
		enter(c, FETCHING);
		c->renewed_ns = now(c);
		return;
	}
	if (resp->status == 404) {
		enter(c, DONE);
		return;
	}
	c->state = WAITING;
	/* After 409, the watch will deliver the new version of the object. */
	api_call__back_off(&c->main, 0);
}

static void on_renewed(struct api_call *call, const struct kube_response *resp)
{
	/*
	 * After a failure another node may take over, which is harmless: it writes the same report.
	 */
	if (api_call__succeeded(call, resp) && resp->body)
		collector__put(call->owner, resp->body);
}

static void renew(struct collector *c)
{
	if (c->renew.busy || now(c) < c->renewed_ns + COLLECT_RENEW_NS)
		return;
	c->renewed_ns = now(c);
	patch_object(c, &c->renew,
		     coordinate__conditional_patch(c->obj,
						   json_pack("{s:{s:s,s:o}}", "collector", "node",
							     c->node, "renewed", timestamp_now(c))),
		     on_renewed);
}

/* How long this node waits for other nodes to acquire the lease. */
static int64_t rank_delay_ns(const struct collector *c)
{
	const json_t *nodes = kube__status(c->obj, "nodes");
	int64_t n = json_object_get(nodes, c->node) ? coordinate__rank(nodes, c->node) : RANK_MAX;

	return (n < RANK_MAX ? n : RANK_MAX) * RANK_S * NS_PER_S;
}

/* When this node may acquire the lease (CLOCK_MONOTONIC). */
static int64_t acquire_at(struct collector *c)
{
	const json_t *lease = kube__status(c->obj, "collector");
	const char *holder = json__text(lease, "node", NULL);

	if (!c->ready_since_ns)
		c->ready_since_ns = now(c);
	if (!holder || !strcmp(holder, c->node))
		return holder ? 0 : c->ready_since_ns + rank_delay_ns(c);
	/* Measure the lease with our own clock, because that of the other node may be wrong. */
	if (!c->lease || !json_equal(c->lease, lease)) {
		json_decref(c->lease);
		c->lease = json_deep_copy(lease);
		c->lease_since_ns = now(c);
	}
	return c->lease_since_ns + COLLECT_LEASE_NS + rank_delay_ns(c);
}

static int64_t try_acquire(struct collector *c)
{
	int64_t at_ns = 0, real = api_call__realtime(&c->main);
	const char *version = kube__meta(c->obj, "resourceVersion");

	drop_records(c);
	switch (collect__check(c->obj, c->expected, c->end_ns, real, &at_ns, &c->records,
			       &c->missing)) {
	case COLLECT_COMPLETE:
		enter(c, DONE);
		return INT64_MAX;
	case COLLECT_NOT_YET:
		c->ready_since_ns = 0;
		return at_ns == INT64_MAX ? INT64_MAX : now(c) + at_ns - real;
	case COLLECT_READY:
		break;
	}
	at_ns = acquire_at(c);
	if (at_ns > now(c) || !version)
		return at_ns;
	enter(c, ACQUIRING);
	patch_object(c, &c->main,
		     json_pack("{s:{s:s},s:{s:{s:s,s:o,s:o}}}", "metadata", "resourceVersion",
			       version, "status", "collector", "node", c->node, "since",
			       timestamp_now(c), "renewed", timestamp_now(c)),
		     on_acquired);
	if (!c->main.busy)
		c->state = WAITING;
	return INT64_MAX;
}

/* --- the nodes' records, chunk by chunk ------------------------------------------------------- */

static const char *current_node(const struct collector *c)
{
	return json_string_value(json_object_get(json_array_get(c->records, c->at), "node"));
}

static void skip_node(struct collector *c, const char *cause)
{
	json_array_append_new(
		c->missing, json_pack("{s:s,s:o}", "node", current_node(c), "why",
				      status__message(256, "its record cannot be read: ", cause)));
	json_array_remove(c->records, c->at);
	record_unpack__free(TAKE_PTR(c->unpack));
	c->chunk = 0;
	api_call__reset(&c->main);
}

static void unpack_chunk(struct collector *c, const json_t *result_obj, struct error *err)
{
	const json_t *chunk = json_object_get(json_object_get(result_obj, "binaryData"), "chunk"),
		     *labels = json_object_get(json_object_get(result_obj, "metadata"), "labels");
	char own_label[RECORD_NAME_MAX];

	record__label(meta(c, "uid"), own_label, sizeof(own_label));
	if (strcmp(json__text(labels, RECORD_LABEL_RUN, ""), own_label) != 0)
		err__set(err, -EBADMSG, "chunk %u belongs to another run", c->chunk);
	else if (!json_is_string(chunk))
		err__set(err, -EBADMSG, "chunk %u has no data", c->chunk);
	else
		record_unpack__chunk(c->unpack, json_string_value(chunk), json_string_length(chunk),
				     err);
}

static void on_chunk(struct api_call *call, const struct kube_response *resp)
{
	struct collector *c = call->owner;
	const json_t *chunks = json_object_get(json_array_get(c->records, c->at), "chunks");
	struct error err = {0};

	if (!api_call__succeeded(&c->main, resp) || !resp->body) {
		if (resp->status == 404 ||
		    (is_rejected(resp) && c->main.backoff.failures >= REJECTIONS_MAX))
			skip_node(c, resp->message[0] ? resp->message : "it is missing");
		else
			api_call__back_off(&c->main, 0);
		return;
	}
	unpack_chunk(c, resp->body, &err);
	if (!err.code && ++c->chunk == json_integer_value(chunks)) {
		if (record_unpack__finish(c->unpack, &err) == 0) {
			record_unpack__free(TAKE_PTR(c->unpack));
			c->at++;
			c->chunk = 0;
		}
	}
	if (err.code)
		skip_node(c, err.msg);
}

static void fetch(struct collector *c)
{
	char name[RECORD_NAME_MAX];
	struct error err = {0};

	if (c->at == 0 && c->chunk == 0 && !c->unpack) {
		run_dir__remove(c->dir);
		if (mkdir(c->dir, 0755) < 0) {
			give_up(c, strerror(errno));
			return;
		}
	}
	if (c->at >= json_array_size(c->records)) {
		if (c->at)
			enter(c, RENDERING);
		else
			give_up(c, "no node has a record of it");
		return;
	}
	if (!c->unpack &&
	    record_unpack__open(c->dir, current_node(c), RECORD_BYTES_MAX, &c->unpack, &err) < 0) {
		skip_node(c, err.msg);
		return;
	}
	record__result_name(meta(c, "uid"), current_node(c), c->chunk, name, sizeof(name));
	request_result(c, "GET", name, NULL, on_chunk);
}

/* --- rendering -------------------------------------------------------------------------------- */

static void render(struct collector *c)
{
	struct collect_render rd = {c->dir, c->node, c->records, c->missing, c->memory};
	json_t *result = NULL;
	const char *error;
	int r;

	if (!c->job) {
		r = job__start(collect__render, &rd, c->dir, 10, &c->job);
		c->job_since_ns = now(c);
		if (r)
			api_call__back_off(&c->main, 0);
		return;
	}
	r = job__poll(c->job, &result);
	if (!r && now(c) < c->job_since_ns + COLLECT_RENDER_NS)
		return;
	job__free(TAKE_PTR(c->job));
	error = json__text(result, "error", NULL);
	if (r <= 0 || error) {
		give_up(c,
			error ? error
			: r ? "the process that renders it was killed; it may need a higher quota of `memory`"
			    : "it took too long to render");
		json_decref(result);
		return;
	}
	json_decref(c->result);
	c->result = result;
	enter(c, WRITING);
}

/* --- the Result ------------------------------------------------------------------------------- */

/* The name is NAME-chaos. If an object of another kind owns that Result, the UID is added. */
static void set_result_name(struct collector *c)
{
	int max_len = (int)(253 - strlen("-01234567-chaos"));

	if (c->name_has_uid)
		snprintf(c->result_name, sizeof(c->result_name), "%.*s-%.8s-chaos", max_len,
			 meta(c, "name"), meta(c, "uid"));
	else
		snprintf(c->result_name, sizeof(c->result_name), "%.*s-chaos",
			 (int)(253 - strlen("-chaos")), meta(c, "name"));
}

/* The data of the Result. A merge patch keeps keys that it omits, so null removes an old one. */
static json_t *values(const struct collector *c, const char *kind, const char *key)
{
	json_t *v = json_copy(json_object_get(c->result, kind));

	if (c->replace && !json_object_get(v, key))
		json_object_set_new(v, key, json_null());
	return v;
}

static json_t *result_json(const struct collector *c)
{
	char label[RECORD_NAME_MAX];

	return json_pack("{s:s,s:s,s:{s:s,s:s,s:{s:s},s:[{s:s,s:s,s:s,s:s,s:b}]},s:o,s:o}",
			 "apiVersion", RESULT_VERSION, "kind", "Result", "metadata", "name",
			 c->result_name, "namespace", meta(c, "namespace"), "labels",
			 RECORD_LABEL_RUN, record__label(meta(c, "uid"), label, sizeof(label)),
			 "ownerReferences", "apiVersion", c->kind->group_version, "kind",
			 c->kind->kind, "name", meta(c, "name"), "uid", meta(c, "uid"),
			 "blockOwnerDeletion", 0, "data", values(c, "data", "junit.xml"),
			 "binaryData", values(c, "binary", "report.html.gz"));
}

static bool may_replace(const struct collector *c, const json_t *result_obj)
{
	const json_t *owner = json_array_get(
		json_object_get(json_object_get(result_obj, "metadata"), "ownerReferences"), 0);

	return !strcmp(json__text(owner, "kind", ""), c->kind->kind);
}

/* The Result exists. It is from an earlier object of this name, or from one of another kind. */
static void on_existing(struct api_call *call, const struct kube_response *resp)
{
	struct collector *c = call->owner;

	if (api_call__succeeded(&c->main, resp) && resp->body) {
		c->replace = may_replace(c, resp->body) || c->name_has_uid;
		c->name_has_uid = c->name_has_uid || !c->replace;
	} else if (resp->status != 404) {
		api_call__back_off(&c->main, 0);
	}
}

static void on_written(struct api_call *call, const struct kube_response *resp)
{
	struct collector *c = call->owner;
	json_t *summary = json_object_get(c->result, "summary");
	char where[256];

	if (api_call__succeeded(&c->main, resp) && resp->body) {
		json_object_set_new(summary, "report", json_sprintf("result/%s", c->result_name));
		enter(c, REPORTING);
	} else if (resp->status == 409 && !c->replace) {
		request_result(c, "GET", c->result_name, NULL, on_existing);
	} else if (is_rejected(resp) && (resp->status != 404 || !c->replace) &&
		   c->main.backoff.failures >= REJECTIONS_MAX) {
		snprintf(where, sizeof(where), "the report is on node %.100s in %.100s: ", c->node,
			 c->dir);
		json_object_set_new(summary, "left_out",
				    status__message(256, where, resp->message));
		enter(c, REPORTING);
	} else {
		c->replace = false;
		api_call__back_off(&c->main, 0);
	}
}

static void write_result(struct collector *c)
{
	set_result_name(c);
	request_result(c, c->replace ? "PATCH" : "POST", c->replace ? c->result_name : NULL,
		       result_json(c), on_written);
}

static void on_reported(struct api_call *call, const struct kube_response *resp)
{
	struct collector *c = call->owner;

	if (api_call__succeeded(&c->main, resp) || resp->status == 404)
		enter(c, DONE);
	else
		api_call__back_off(&c->main, 0);
}

static void report_verdict(struct collector *c)
{
	json_t *status = json_pack("{s:O,s:O}", "verdict", json_object_get(c->result, "verdict"),
				   "summary", json_object_get(c->result, "summary"));

	/* The patch is conditional, because the object may be a new one of the same name. */
	patch_object(c, &c->main, coordinate__conditional_patch(c->obj, status), on_reported);
}

static int64_t step_once(struct collector *c)
{
	static void (*const steps[])(struct collector * c) = {[FETCHING] = fetch,
							      [RENDERING] = render,
							      [WRITING] = write_result,
							      [REPORTING] = report_verdict};

	if (c->state == WAITING)
		return try_acquire(c);
	if (c->state != ACQUIRING && c->state != DONE)
		steps[c->state](c);
	return INT64_MAX;
}

static bool awaits_memory(const struct collector *c)
{
	return c->state == RENDERING && !c->job && c->awaits_memory;
}

/* True if there is nothing to do until a response arrives, the backoff expires or memory is free. */
static bool is_waiting(const struct collector *c)
{
	return c->state == DONE || !api_call__is_idle(&c->main) || awaits_memory(c);
}

int64_t collector__step(struct collector *c)
{
	int64_t due = INT64_MAX;
	enum collector_state before;

	do {
		before = c->state;
		if (c->state > ACQUIRING && c->state < DONE)
			renew(c);
		if (is_waiting(c))
			break;
		due = step_once(c);
	} while (c->state != before || (c->state == FETCHING && !is_waiting(c)) ||
		 (c->state == RENDERING && !c->job && !is_waiting(c)));
	if (c->state == DONE)
		return INT64_MAX;
	if (awaits_memory(c))
		due = now(c) + MEMORY_POLL_MS * NS_PER_MS;
	if (!c->main.busy && c->main.not_before_ns > now(c) && c->main.not_before_ns < due)
		due = c->main.not_before_ns;
	if (c->state > ACQUIRING && c->renewed_ns + COLLECT_RENEW_NS < due)
		due = c->renewed_ns + COLLECT_RENEW_NS;
	return due;
}

int collector__fd(const struct collector *c)
{
	return c ? job__fd(c->job) : -1;
}

bool collector__done(const struct collector *c)
{
	return c->state == DONE;
}

void collector__put(struct collector *c, const json_t *obj)
{
	if (obj == c->obj || strcmp(kube__meta(obj, "uid") ?: "", meta(c, "uid")) != 0 ||
	    coordinate__is_older(obj, c->obj))
		return;
	json_decref(c->obj);
	c->obj = json_incref((json_t *)obj);
	if (json_is_string(kube__status(c->obj, "verdict")) && !c->main.busy &&
	    c->state != REPORTING)
		enter(c, DONE);
}

void collector__set_end(struct collector *c, int64_t end_ns)
{
	c->end_ns = end_ns;
}

void collector__set_memory(struct collector *c, uint64_t bytes)
{
	c->memory = bytes;
	c->awaits_memory = !bytes;
}

struct collector *collector__new(const struct collect_config *cfg, const json_t *obj,
				 json_t *expected)
{
	struct collector *c = xcalloc(1, sizeof(*c));
	const char *uid = kube__meta(obj, "uid");

	c->end_ns = INT64_MAX;
	c->obj = json_incref((json_t *)obj);
	c->expected = expected;
	c->node = cfg->node;
	c->dir = xstrdup(cfg->dir);
	c->kind = cfg->kind;
	api_call__init(&c->main, cfg->ops, cfg->arg, c, "the report", cfg->node, uid);
	api_call__init(&c->renew, cfg->ops, cfg->arg, c, "the lease", cfg->node, uid);
	return c;
}

void collector__free(struct collector *c)
{
	if (!c)
		return;
	api_call__cancel(&c->main);
	api_call__cancel(&c->renew);
	job__free(c->job);
	drop_records(c);
	json_decref(c->obj);
	json_decref(c->expected);
	json_decref(c->lease);
	json_decref(c->result);
	free(c->dir);
	free(c);
}

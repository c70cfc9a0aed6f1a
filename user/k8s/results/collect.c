// SPDX-License-Identifier: GPL-2.0-only
/* collect.c: a state machine with one request or job at a time, and one that renews its claim. */
#include "k8s/results/collect.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "k8s/results/record.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/job.h"
#include "lib/json.h"
#include "run/run.h"

#include <string.h>
#include <sys/stat.h>

enum state { WAITING, CLAIMING, FETCHING, RENDERING, WRITING, TELLING, DONE };

enum {
	RANK_S = 2, /* between the attempts of two nodes */
	RANK_MAX = 10,
	REFUSALS_MAX = 6, /* after so many refusals in a row the object is left out */
};

struct collector {
	struct api_call main, renew;
	const char *node;
	char *dir;
	const struct run_kind_info *kind;
	json_t *obj, *expected;
	int64_t end_ns;

	enum state state;
	int64_t go_since_ns; /* since when the records can be collected; 0: not yet */
	json_t *claim;	     /* the claim of another node, as last seen */
	int64_t claim_since_ns, renewed_ns;

	json_t *have, *missing;
	size_t at; /* index in @have */
	unsigned int chunk;
	struct record_unpack *unpack;
	struct job *job;
	int64_t job_since_ns;
	json_t *result;
	char map[RECORD_NAME_MAX]; /* the Result's name */
	bool other_name, replace;
};

static int64_t now(const struct collector *c)
{
	return api_call__now(&c->main);
}

static const char *meta(const struct collector *c, const char *key)
{
	return kube__meta(c->obj, key);
}

/* ---- requests ---- */

static void patch_object(struct collector *c, struct api_call *call, json_t *patch,
			 api_done_fn *done)
{
	api_call__send(call, "PATCH", patch, done, "/apis/%s/namespaces/%s/%s/%s/status",
		       c->kind->group_version, meta(c, "namespace"), c->kind->plural,
		       meta(c, "name"));
}

static void ask_map(struct collector *c, const char *method, const char *name, json_t *body,
		    api_done_fn *done)
{
	api_call__send(&c->main, method, body, done, RESULTS "%s%s", meta(c, "namespace"),
		       name ? "/" : "", name ? name : "");
}

static void forget_parts(struct collector *c)
{
	record_unpack__free(TAKE_PTR(c->unpack));
	json_decref(TAKE_PTR(c->have));
	json_decref(TAKE_PTR(c->missing));
	c->at = c->chunk = 0;
}

static void become(struct collector *c, enum state s)
{
	c->state = s;
	api_call__reset(&c->main);
	if (s == DONE) {
		job__free(TAKE_PTR(c->job));
		forget_parts(c);
	}
}

static bool is_refused(const struct kube_response *a)
{
	return a->status >= 400 && a->status < 500 && a->status != 408 && a->status != 429 &&
	       a->status != 409;
}

static void say_unknown(struct collector *c, const char *why)
{
	json_decref(c->result);
	c->result = json_pack("{s:s,s:{s:o}}", "verdict", "unknown", "summary", "message",
			      status__message(256, "there is no report: ", why));
	if (json_array_size(c->missing))
		json_object_set(json_object_get(c->result, "summary"), "missing", c->missing);
	become(c, TELLING);
}

/* ---- when the records can be collected, and by which node ---- */

static json_t *instant(const struct collector *c)
{
	char at[40];

	return json_string(timestamp__format(api_call__realtime(&c->main), at, sizeof(at)));
}

static void claimed(struct api_call *call, const struct kube_response *a)
{
	struct collector *c = call->owner;

	if (api_call__answered(&c->main, a) && a->body) {
		collector__put(c, a->body);
		become(c, FETCHING);
		c->renewed_ns = now(c);
		return;
	}
	if (a->status == 404) {
		become(c, DONE);
		return;
	}
	c->state = WAITING;
	/* 409: the object has changed; the watch brings the new version. */
	api_call__back_off(&c->main, 0);
}

static void renewed(struct api_call *call, const struct kube_response *a)
{
	/* After a failure another node may take over. Both would write the same report. */
	api_call__answered(call, a);
}

static void renew(struct collector *c)
{
	if (c->renew.busy || now(c) < c->renewed_ns + COLLECT_RENEW_NS)
		return;
	c->renewed_ns = now(c);
	patch_object(c, &c->renew,
		     json_pack("{s:{s:{s:s,s:o}}}", "status", "collector", "node", c->node,
			       "renewed", instant(c)),
		     renewed);
}

/* How long this node lets others be first. */
static int64_t turn_ns(const struct collector *c)
{
	const json_t *nodes = kube__status(c->obj, "nodes");
	int64_t n = json_object_get(nodes, c->node) ? coordinate__before(nodes, c->node) : RANK_MAX;

	return (n < RANK_MAX ? n : RANK_MAX) * RANK_S * NS_PER_S;
}

/* When this node may claim the work (CLOCK_MONOTONIC). */
static int64_t claim_at(struct collector *c)
{
	const json_t *claim = kube__status(c->obj, "collector");
	const char *whose = json__text(claim, "node", NULL);

	if (!c->go_since_ns)
		c->go_since_ns = now(c);
	if (!whose || !strcmp(whose, c->node))
		return whose ? 0 : c->go_since_ns + turn_ns(c);
	/* Use our own clock: that of the other node may be wrong. */
	if (!c->claim || !json_equal(c->claim, claim)) {
		json_decref(c->claim);
		c->claim = json_deep_copy(claim);
		c->claim_since_ns = now(c);
	}
	return c->claim_since_ns + COLLECT_TAKEOVER_NS + turn_ns(c);
}

static int64_t wait_for_turn(struct collector *c)
{
	int64_t at_ns = 0, real = api_call__realtime(&c->main);
	const char *version = kube__meta(c->obj, "resourceVersion");

	forget_parts(c);
	switch (collect__judge(c->obj, c->expected, c->end_ns, real, &at_ns, &c->have,
			       &c->missing)) {
	case COLLECT_OVER:
		become(c, DONE);
		return INT64_MAX;
	case COLLECT_NOT_YET:
		c->go_since_ns = 0;
		return at_ns == INT64_MAX ? INT64_MAX : now(c) + at_ns - real;
	case COLLECT_GO:
		break;
	}
	at_ns = claim_at(c);
	if (at_ns > now(c) || !version)
		return at_ns;
	become(c, CLAIMING);
	patch_object(c, &c->main,
		     json_pack("{s:{s:s},s:{s:{s:s,s:o,s:o}}}", "metadata", "resourceVersion",
			       version, "status", "collector", "node", c->node, "since", instant(c),
			       "renewed", instant(c)),
		     claimed);
	if (!c->main.busy)
		c->state = WAITING;
	return INT64_MAX;
}

/* ---- the nodes' records, chunk by chunk ---- */

static const char *current_node(const struct collector *c)
{
	return json_string_value(json_object_get(json_array_get(c->have, c->at), "node"));
}

static void leave_out(struct collector *c, const char *why)
{
	json_array_append_new(c->missing,
			      json_pack("{s:s,s:o}", "node", current_node(c), "why",
					status__message(256, "its record cannot be read: ", why)));
	json_array_remove(c->have, c->at);
	record_unpack__free(TAKE_PTR(c->unpack));
	c->chunk = 0;
	api_call__reset(&c->main);
}

static void take_chunk(struct collector *c, const json_t *map, struct error *err)
{
	const json_t *chunk = json_object_get(json_object_get(map, "binaryData"), "chunk"),
		     *labels = json_object_get(json_object_get(map, "metadata"), "labels");
	char mine[RECORD_NAME_MAX];

	record__label(meta(c, "uid"), mine, sizeof(mine));
	if (strcmp(json__text(labels, RECORD_LABEL_RUN, ""), mine) != 0)
		err__set(err, -EBADMSG, "chunk %u is of another run", c->chunk);
	else if (!json_is_string(chunk))
		err__set(err, -EBADMSG, "chunk %u has no data", c->chunk);
	else
		record_unpack__chunk(c->unpack, json_string_value(chunk), json_string_length(chunk),
				     err);
}

static void fetched(struct api_call *call, const struct kube_response *a)
{
	struct collector *c = call->owner;
	const json_t *chunks = json_object_get(json_array_get(c->have, c->at), "chunks");
	struct error err = {0};

	if (!api_call__answered(&c->main, a) || !a->body) {
		if (a->status == 404 || (is_refused(a) && c->main.backoff.failures >= REFUSALS_MAX))
			leave_out(c, a->message[0] ? a->message : "it is missing");
		else
			api_call__back_off(&c->main, 0);
		return;
	}
	take_chunk(c, a->body, &err);
	if (!err.code && ++c->chunk == json_integer_value(chunks)) {
		if (record_unpack__end(c->unpack, &err) == 0) {
			record_unpack__free(TAKE_PTR(c->unpack));
			c->at++;
			c->chunk = 0;
		}
	}
	if (err.code)
		leave_out(c, err.msg);
}

static void fetch(struct collector *c)
{
	char name[RECORD_NAME_MAX];
	struct error err = {0};

	if (c->at == 0 && c->chunk == 0 && !c->unpack) {
		run_dir__remove(c->dir);
		if (mkdir(c->dir, 0755) < 0) {
			say_unknown(c, strerror(errno));
			return;
		}
	}
	if (c->at >= json_array_size(c->have)) {
		if (c->at)
			become(c, RENDERING);
		else
			say_unknown(c, "no node has a record of it");
		return;
	}
	if (!c->unpack &&
	    record_unpack__open(c->dir, current_node(c), RECORD_BYTES_MAX, &c->unpack, &err) < 0) {
		leave_out(c, err.msg);
		return;
	}
	record__map_name(meta(c, "uid"), current_node(c), c->chunk, name, sizeof(name));
	ask_map(c, "GET", name, NULL, fetched);
}

/* ---- rendering ---- */

static void render(struct collector *c)
{
	struct collect_render rd = {c->dir, c->node, c->have, c->missing};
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
		say_unknown(c,
			    error ? error
			    : r ? "the process that renders it was killed; it may need more memory"
				: "it took too long to render");
		json_decref(result);
		return;
	}
	json_decref(c->result);
	c->result = result;
	become(c, WRITING);
}

/* ---- the Result ---- */

/* NAME-chaos. If an object of another kind has a Result of that name, the uid is added. */
static void name_map(struct collector *c)
{
	int room = (int)(253 - strlen("-01234567-chaos"));

	if (c->other_name)
		snprintf(c->map, sizeof(c->map), "%.*s-%.8s-chaos", room, meta(c, "name"),
			 meta(c, "uid"));
	else
		snprintf(c->map, sizeof(c->map), "%.*s-chaos", (int)(253 - strlen("-chaos")),
			 meta(c, "name"));
}

/* Values for the Result. A merge patch keeps what it does not name: null removes an old value. */
static json_t *values(const struct collector *c, const char *kind, const char *key)
{
	json_t *v = json_copy(json_object_get(c->result, kind));

	if (c->replace && !json_object_get(v, key))
		json_object_set_new(v, key, json_null());
	return v;
}

static json_t *map_json(const struct collector *c)
{
	char label[RECORD_NAME_MAX];

	return json_pack("{s:s,s:s,s:{s:s,s:s,s:{s:s},s:[{s:s,s:s,s:s,s:s,s:b}]},s:o,s:o}",
			 "apiVersion", RESULT_VERSION, "kind", "Result", "metadata", "name", c->map,
			 "namespace", meta(c, "namespace"), "labels", RECORD_LABEL_RUN,
			 record__label(meta(c, "uid"), label, sizeof(label)), "ownerReferences",
			 "apiVersion", c->kind->group_version, "kind", c->kind->kind, "name",
			 meta(c, "name"), "uid", meta(c, "uid"), "blockOwnerDeletion", 0, "data",
			 values(c, "data", "junit.xml"), "binaryData",
			 values(c, "binary", "report.html.gz"));
}

static bool may_replace(const struct collector *c, const json_t *map)
{
	const json_t *owner = json_array_get(
		json_object_get(json_object_get(map, "metadata"), "ownerReferences"), 0);

	return !strcmp(json__text(owner, "kind", ""), c->kind->kind);
}

/* The Result exists. It is from an earlier object of this name, or from one of another kind. */
static void looked(struct api_call *call, const struct kube_response *a)
{
	struct collector *c = call->owner;

	if (api_call__answered(&c->main, a) && a->body) {
		c->replace = may_replace(c, a->body) || c->other_name;
		c->other_name = c->other_name || !c->replace;
	} else if (a->status != 404) {
		api_call__back_off(&c->main, 0);
	}
}

static void wrote(struct api_call *call, const struct kube_response *a)
{
	struct collector *c = call->owner;
	json_t *summary = json_object_get(c->result, "summary");
	char where[256];

	if (api_call__answered(&c->main, a) && a->body) {
		json_object_set_new(summary, "report", json_sprintf("result/%s", c->map));
		become(c, TELLING);
	} else if (a->status == 409 && !c->replace) {
		ask_map(c, "GET", c->map, NULL, looked);
	} else if (is_refused(a) && (a->status != 404 || !c->replace) &&
		   c->main.backoff.failures >= REFUSALS_MAX) {
		snprintf(where, sizeof(where), "the report is on node %.100s in %.100s: ", c->node,
			 c->dir);
		json_object_set_new(summary, "left_out", status__message(256, where, a->message));
		become(c, TELLING);
	} else {
		c->replace = false;
		api_call__back_off(&c->main, 0);
	}
}

static void write_map(struct collector *c)
{
	name_map(c);
	ask_map(c, c->replace ? "PATCH" : "POST", c->replace ? c->map : NULL, map_json(c), wrote);
}

static void told(struct api_call *call, const struct kube_response *a)
{
	struct collector *c = call->owner;

	if (api_call__answered(&c->main, a) || a->status == 404)
		become(c, DONE);
	else
		api_call__back_off(&c->main, 0);
}

static void tell(struct collector *c)
{
	json_t *status = json_pack("{s:O,s:O}", "verdict", json_object_get(c->result, "verdict"),
				   "summary", json_object_get(c->result, "summary"));

	/* Only for this version: the object may be a new one of the same name. */
	patch_object(c, &c->main, coordinate__guarded(c->obj, status), told);
}

static int64_t step_once(struct collector *c)
{
	static void (*const steps[])(struct collector * c) = {
		[FETCHING] = fetch, [RENDERING] = render, [WRITING] = write_map, [TELLING] = tell};

	if (c->state == WAITING)
		return wait_for_turn(c);
	if (c->state != CLAIMING && c->state != DONE)
		steps[c->state](c);
	return INT64_MAX;
}

/* Is there nothing to do before an answer, a readable descriptor, or the next time? */
static bool is_waiting(const struct collector *c)
{
	return c->state == DONE || !api_call__is_free(&c->main);
}

int64_t collector__step(struct collector *c)
{
	int64_t due = INT64_MAX;
	enum state before;

	do {
		before = c->state;
		if (c->state > CLAIMING && c->state < DONE)
			renew(c);
		if (is_waiting(c))
			break;
		due = step_once(c);
	} while (c->state != before || (c->state == FETCHING && !is_waiting(c)) ||
		 (c->state == RENDERING && !c->job && !is_waiting(c)));
	if (c->state == DONE)
		return INT64_MAX;
	if (!c->main.busy && c->main.not_before_ns > now(c) && c->main.not_before_ns < due)
		due = c->main.not_before_ns;
	if (c->state > CLAIMING && c->renewed_ns + COLLECT_RENEW_NS < due)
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
	    coordinate__older(obj, c->obj))
		return;
	json_decref(c->obj);
	c->obj = json_incref((json_t *)obj);
	if (json_is_string(kube__status(c->obj, "verdict")) && !c->main.busy && c->state != TELLING)
		become(c, DONE);
}

void collector__set_end(struct collector *c, int64_t end_ns)
{
	c->end_ns = end_ns;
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
	api_call__init(&c->renew, cfg->ops, cfg->arg, c, "the claim", cfg->node, uid);
	return c;
}

void collector__free(struct collector *c)
{
	if (!c)
		return;
	api_call__cancel(&c->main);
	api_call__cancel(&c->renew);
	job__free(c->job);
	forget_parts(c);
	json_decref(c->obj);
	json_decref(c->expected);
	json_decref(c->claim);
	json_decref(c->result);
	free(c->dir);
	free(c);
}

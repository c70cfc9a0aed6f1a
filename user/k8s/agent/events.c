// SPDX-License-Identifier: GPL-2.0-only
/*
 * events.c: one table holds both the Events that are queued (`queued_ns`) and those that were sent,
 * to count repetitions. When it is full, the least recently used sent Event is evicted.
 */
#include "k8s/agent/events.h"

#include "k8s/resource/status.h"
#include "k8s/resource/timestamp.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <string.h>

/* The maximum length of an Event's name without its suffix, a dot and a hexadecimal timestamp. */
enum { NAME_PREFIX_MAX = 253 - 18 };

struct event_entry {
	char *key;
	json_t *involved, *message;
	char *ns, *name; /* of the Event */
	const char *type;
	char reason[64];
	int64_t first_ns, last_ns; /* CLOCK_REALTIME */
	int64_t used_ns,
		queued_ns; /* CLOCK_MONOTONIC; @queued_ns is since when it is queued, or 0 */
	json_int_t count, sent_count;
	bool created;
};

struct token_bucket {
	char *object;
	int64_t full_ns; /* when the bucket holds EVENTS_BURST tokens again */
};

struct events {
	const char *node, *agent;
	struct api_call call;
	struct event_entry entries[EVENTS_MAX];
	size_t n;
	struct token_bucket buckets[EVENTS_OBJECTS];
	size_t n_buckets;
	struct event_entry
		*sending; /* the entry whose request is in flight; it must not be evicted */
	uint64_t dropped;
};

/* ---- the table ---- */

static void entry__reset(struct event_entry *x)
{
	free(x->key);
	free(x->ns);
	free(x->name);
	json_decref(x->involved);
	json_decref(x->message);
	*x = (struct event_entry){0};
}

static struct event_entry *find(struct events *e, const char *key)
{
	for (size_t i = 0; i < e->n; i++)
		if (e->entries[i].key && !strcmp(e->entries[i].key, key))
			return &e->entries[i];
	return NULL;
}

/* A free entry, or NULL if all entries are queued. */
static struct event_entry *alloc_entry(struct events *e)
{
	struct event_entry *oldest = NULL;

	if (e->n < EVENTS_MAX)
		return &e->entries[e->n++];
	for (size_t i = 0; i < e->n; i++) {
		struct event_entry *x = &e->entries[i];

		if (x == e->sending || x->queued_ns)
			continue;
		if (!oldest || x->used_ns < oldest->used_ns)
			oldest = x;
	}
	if (oldest)
		entry__reset(oldest);
	return oldest;
}

static struct token_bucket *bucket_of(struct events *e, const char *object)
{
	struct token_bucket *fullest = e->buckets;

	for (size_t i = 0; i < e->n_buckets; i++) {
		struct token_bucket *b = &e->buckets[i];

		if (!strcmp(b->object, object))
			return b;
		if (b->full_ns < fullest->full_ns)
			fullest = b;
	}
	if (e->n_buckets < EVENTS_OBJECTS)
		fullest = &e->buckets[e->n_buckets++];
	free(fullest->object);
	*fullest = (struct token_bucket){.object = xstrdup(object)};
	return fullest;
}

static bool take_token(struct events *e, const char *object)
{
	const int64_t now = api_call__now(&e->call), refill_ns = EVENTS_REFILL_S * NS_PER_S;
	struct token_bucket *b = bucket_of(e, object);

	if (b->full_ns < now)
		b->full_ns = now;
	if (b->full_ns > now + (EVENTS_BURST - 1) * refill_ns)
		return false;
	b->full_ns += refill_ns;
	return true;
}

/* --- emitting --------------------------------------------------------------------------------- */

static json_t *involved(const json_t *obj, const json_t *meta, const char *ns)
{
	static const char *const keys[] = {"name", "uid", "resourceVersion"};
	const char *kind = json__text(obj, "kind", ""), *api = json__text(obj, "apiVersion", "");
	json_t *o = json_pack("{s:s,s:s}", "kind", *kind ? kind : "Pod", "apiVersion",
			      *kind ? api : "v1");

	if (*ns)
		json_object_set_new(o, "namespace", json_string(ns));
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		if (*json__text(meta, keys[i], ""))
			json_object_set(o, keys[i], json_object_get(meta, keys[i]));
	return o;
}

void events__emit(struct events *e, const json_t *obj, bool warning, const char *reason,
		  const char *message)
{
	const json_t *meta = json_object_get(obj, "metadata");
	const char *ns = json__text(meta, "namespace", "");
	_cleanup_free_ char *object = NULL, *key = NULL;
	struct event_entry *x;
	bool allowed;

	message = message ? message : "";
	if (!*json__text(meta, "name", ""))
		return;
	object = xasprintf("%s/%s/%s/%s", json__text(obj, "kind", ""), ns,
			   json__text(meta, "name", ""), json__text(meta, "uid", ""));
	key = xasprintf("%s %d %s %s", object, warning, reason, message);
	allowed = take_token(e, object);
	x = find(e, key);
	if (!x) {
		x = allowed ? alloc_entry(e) : NULL;
		if (!x) {
			e->dropped++;
			return;
		}
		x->key = TAKE_PTR(key);
		x->type = warning ? "Warning" : "Normal";
		snprintf(x->reason, sizeof(x->reason), "%s", reason);
		x->involved = involved(obj, meta, ns);
		x->message = status__message(1024, "", message);
		/* Events on cluster-scoped objects go to the default namespace. */
		x->ns = xstrdup(*ns ? ns : "default");
		x->first_ns = api_call__realtime(&e->call);
	}
	x->count++;
	x->last_ns = api_call__realtime(&e->call);
	x->used_ns = api_call__now(&e->call);
	if (allowed && !x->queued_ns)
		x->queued_ns = x->used_ns;
}

/* ---- sending ---- */

static json_t *event_json(const struct events *e, const struct event_entry *x)
{
	char first[40], last[40];

	timestamp__format_seconds(x->last_ns, last, sizeof(last));
	if (x->created)
		return json_pack("{s:I,s:s}", "count", x->count, "lastTimestamp", last);
	return json_pack(
		"{s:s,s:s,s:{s:s,s:s},s:O,s:s,s:O,s:s,s:{s:s,s:s},s:s,s:s,s:I,s:s,s:s}",
		"apiVersion", "v1", "kind", "Event", "metadata", "name", x->name, "namespace",
		x->ns, "involvedObject", x->involved, "reason", x->reason, "message", x->message,
		"type", x->type, "source", "component", "chaos-agent", "host", e->node,
		"firstTimestamp", timestamp__format_seconds(x->first_ns, first, sizeof(first)),
		"lastTimestamp", last, "count", x->count, "reportingComponent",
		"netchaos.dev/chaos-agent", "reportingInstance", e->agent ? e->agent : e->node);
}

/* True if nothing more must be sent for @x: the request succeeded, or would always fail. */
static bool is_final_response(struct events *e, struct event_entry *x,
			      const struct kube_response *resp)
{
	/* 409 on create means that an earlier request succeeded, but its response was lost. */
	if ((resp->status >= 200 && resp->status < 300) || (resp->status == 409 && !x->created)) {
		x->created = true;
		return true;
	}
	if (resp->status == 404 && x->created) { /* the Event has expired, so create a new one */
		x->created = false;
		free(TAKE_PTR(x->name));
		return false;
	}
	if (resp->status >= 400 && resp->status < 500 && resp->status != 408 &&
	    resp->status != 429) {
		e->dropped++;
		return true;
	}
	return false;
}

static void on_sent(struct api_call *call, const struct kube_response *resp)
{
	struct events *e = call->owner;
	struct event_entry *x = e->sending;

	api_call__succeeded(&e->call, resp);
	e->sending = NULL;
	if (!is_final_response(e, x, resp)) {
		api_call__back_off(&e->call, 0);
		return;
	}
	api_call__reset(&e->call);
	x->queued_ns = x->count > x->sent_count ? x->used_ns : 0;
}

static struct event_entry *oldest_queued(struct events *e)
{
	struct event_entry *first = NULL;

	for (size_t i = 0; i < e->n; i++) {
		struct event_entry *x = &e->entries[i];

		if (x->queued_ns && (!first || x->queued_ns < first->queued_ns))
			first = x;
	}
	return first;
}

static void send_event(struct events *e, struct event_entry *x)
{
	if (!x->name)
		x->name =
			xasprintf("%.*s.%llx", NAME_PREFIX_MAX, json__text(x->involved, "name", ""),
				  (unsigned long long)api_call__realtime(&e->call));
	x->sent_count = x->count;
	e->sending = x;
	api_call__send(&e->call, x->created ? "PATCH" : "POST", event_json(e, x), on_sent,
		       "/api/v1/namespaces/%s/events%s%s", x->ns, x->created ? "/" : "",
		       x->created ? x->name : "");
}

int64_t events__step(struct events *e)
{
	struct event_entry *x;

	while (!e->call.busy && (x = oldest_queued(e))) {
		if (!api_call__is_idle(&e->call))
			return e->call.not_before_ns;
		send_event(e, x);
	}
	return INT64_MAX;
}

uint64_t events__dropped(const struct events *e)
{
	return e->dropped;
}

struct events *events__new(const char *node, const char *agent, const struct api_ops *ops,
			   void *arg)
{
	struct events *e = xcalloc(1, sizeof(*e));

	api_call__init(&e->call, ops, arg, e, "Events", node, agent ? agent : "");
	e->node = node;
	e->agent = agent;
	return e;
}

void events__free(struct events *e)
{
	if (!e)
		return;
	api_call__cancel(&e->call);
	for (size_t i = 0; i < e->n; i++)
		entry__reset(&e->entries[i]);
	for (size_t i = 0; i < e->n_buckets; i++)
		free(e->buckets[i].object);
	free(e);
}

// SPDX-License-Identifier: GPL-2.0-only
/*
 * etcd_watch.c: a consumer of a log in etcd is a watch on the prefix of its keys, through the JSON
 * gateway, which sends one response on each line. The offset of a message is its revision. If the
 * connection breaks, a new watch begins after the last revision, as in etcd's own client. Like
 * that client by default, it does not require a leader, so a member that is cut off is just silent.
 *
 * A watch cannot begin at a revision that was compacted. The consumer then reads the keys of these
 * revisions, as a Kubernetes informer relists. Each message has its own key, so none is lost.
 */
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/str/base64.h"
#include "systems/drivers/etcd.h"
#include "systems/parsers.h"
#include "systems/system.h"
#include "systems/transport/http.h"

#include <inttypes.h>
#include <string.h>

#define PREFIX_MAX 320
#define RANGE_SIZE (2 * BASE64_SIZE(PREFIX_MAX) + 32)
#define UNREAD_MAX (16 * 1024 * 1024) /* a response has up to 1,000 events of some 200 bytes */
#define PAGE 1000		      /* keys */

struct etcd_watch {
	struct store store;
	struct http http;
	bool watching;
	uint64_t next_revision;
	uint64_t compacted; /* a watch cannot begin before this revision */
	json_t *events;	    /* the events or keys of the last response, or NULL */
	size_t next_event;
	char base[HTTP_BASE_SIZE];
	char range[RANGE_SIZE]; /* the members of a request that select the keys */
	char request[RANGE_SIZE + 256];
};

int etcd__event(const json_t *event, struct log_message *ret)
{
	const json_t *kv = json_object_get(event, "kv") ?: event;
	uint64_t revision = 0;

	if (http__u64(kv, "mod_revision", &revision) || !revision || revision > VALUE_MAX)
		return -EPROTO;
	*ret = (struct log_message){.offset = (int64_t)revision};
	/* A deletion has no value. */
	if (!value__decode(json_object_get(kv, "value"), &ret->value))
		ret->value = NO_VALUE;
	return 0;
}

static int read_one_key(struct etcd_watch *w)
{
	char request[RANGE_SIZE + 64];

	snprintf(request, sizeof(request), "{%s,\"limit\":1,\"serializable\":true}", w->range);
	return etcd__post(&w->store, &w->http, w->base, "/v3/kv/range", request);
}

/* This ends an earlier stream, whose token may have expired. */
static int connect_again(struct etcd_watch *w)
{
	const struct store_spec *spec = &w->store.spec;

	http__reset(&w->http);
	http__init(&w->http, UNREAD_MAX);
	http__authorize(&w->http, NULL, NULL, spec->tls);
	http__base(w->base, sizeof(w->base), spec->ip, spec->port, spec->tls);
	/* A stream does not report an expired token by its status, so a read tests it. */
	return spec->login->user ? read_one_key(w) : 0;
}

/* A watch from an earlier revision would also replay keys that have been deleted since. */
static void watch_prepare(void *store, struct response *resp)
{
	struct etcd_watch *w = store;
	json_auto_t *o = NULL;
	uint64_t revision = 0;
	int r = connect_again(w);

	if (r)
		return response__errno(resp, r, false);
	r = read_one_key(w);
	if (r)
		return response__errno(resp, r, false);
	if (w->http.status != 200)
		return etcd__error(w->http.status, w->http.body, w->http.len, resp);
	o = json_loadb(w->http.body, w->http.len, 0, NULL);
	if (http__u64(json_object_get(o, "header"), "revision", &revision) || revision >= VALUE_MAX)
		return response__errno(resp, -EPROTO, false);
	w->store.spec.first_offsets[0] = (int64_t)revision + 1;
}

static int start_watch(struct etcd_watch *w)
{
	const int r = connect_again(w);
	char url[HTTP_BASE_SIZE + 32];

	if (r)
		return r;
	snprintf(w->request, sizeof(w->request),
		 "{\"create_request\":{%s,\"start_revision\":\"%" PRIu64 "\"}}", w->range,
		 w->next_revision);
	snprintf(url, sizeof(url), "%s/v3/watch", w->base);
	http__start_stream(
		&w->http,
		&(struct http_request){.url = url, .body = w->request, .headers = w->http.headers},
		w->store.deadline_ns);
	w->watching = true;
	return 0;
}

/* @events may be NULL. */
static void set_events(struct etcd_watch *w, json_t *events)
{
	json_decref(w->events);
	w->events = json_incref(events);
	w->next_event = 0;
}

/* Read the next page of the keys whose revisions were compacted, ordered by revision. */
static void read_compacted(struct etcd_watch *w, struct response *resp)
{
	json_auto_t *o = NULL;
	int r = connect_again(w);
	char url[HTTP_BASE_SIZE + 32];

	snprintf(w->request, sizeof(w->request),
		 "{%s,\"min_mod_revision\":\"%" PRIu64 "\",\"max_mod_revision\":\"%" PRIu64
		 "\",\"sort_target\":\"MOD\",\"sort_order\":\"ASCEND\",\"limit\":%d}",
		 w->range, w->next_revision, w->compacted - 1, PAGE);
	snprintf(url, sizeof(url), "%s/v3/kv/range", w->base);
	if (r)
		return response__errno(resp, r, false);
	r = http__request(&w->http, url, w->request, w->store.deadline_ns);
	if (r)
		return response__errno(resp, r, false);
	if (w->http.status != 200)
		return etcd__error(w->http.status, w->http.body, w->http.len, resp);
	o = json_loadb(w->http.body, w->http.len, 0, NULL);
	if (!json_object_get(o, "header"))
		return response__errno(resp, -EPROTO, false);
	set_events(w, json_object_get(o, "kvs"));
	if (!json_array_size(w->events))
		w->next_revision = w->compacted;
}

/* Set @resp if @o, a response, ends the watch. */
static void check_response(struct etcd_watch *w, const json_t *o, struct response *resp)
{
	const json_t *result = json_object_get(o, "result"), *error = json_object_get(o, "error");
	uint64_t compacted = 0;

	if (!result || http__u64(result, "compact_revision", &compacted)) {
		response__error(resp, OUTCOME_FAIL, "%s",
				json__text(json_is_object(error) ? error : o, "message",
					   "malformed response"));
	} else if (compacted > w->next_revision) {
		w->compacted = compacted;
		response__error(resp, OUTCOME_FAIL,
				"the revisions before %" PRIu64 " were compacted", compacted);
	} else if (json_is_true(json_object_get(result, "canceled"))) {
		response__error(resp, OUTCOME_FAIL, "the watch was canceled: %s",
				json__text(result, "cancel_reason", "no reason"));
	}
}

static void consume_events(struct etcd_watch *w, struct poll_result *ret, struct response *resp)
{
	while (w->next_event < json_array_size(w->events) && ret->n < POLL_MESSAGES) {
		struct log_message *m = &ret->messages[ret->n];
		const int r = etcd__event(json_array_get(w->events, w->next_event++), m);

		if (r)
			return response__errno(resp, r, false);
		w->next_revision = (uint64_t)m->offset + 1;
		ret->n += m->value != NO_VALUE;
	}
}

static void read_watch(struct etcd_watch *w, struct response *resp)
{
	_cleanup_free_ char *line = NULL;
	json_auto_t *o = NULL;
	int r = w->watching ? 0 : start_watch(w);

	if (r)
		return response__errno(resp, r, false);
	r = http__read_line(&w->http, clock__now() + POLL_WAIT_NS, &line);
	if (r == -EAGAIN)
		return;
	if (r)
		return response__errno(resp, r, false);
	o = json_loads(line, 0, NULL);
	set_events(w, json_object_get(json_object_get(o, "result"), "events"));
	check_response(w, o, resp);
}

static void watch_poll(void *store, struct poll_result *ret, struct response *resp)
{
	struct etcd_watch *w = store;

	if (w->next_event >= json_array_size(w->events))
		(w->next_revision < w->compacted ? read_compacted : read_watch)(w, resp);
	if (resp->outcome == OUTCOME_OK)
		consume_events(w, ret, resp);
	if (resp->outcome == OUTCOME_OK)
		return;
	w->watching = false;
	set_events(w, NULL);
}

static void watch_open(void *store)
{
	char prefix[PREFIX_MAX], from[BASE64_SIZE(PREFIX_MAX)], end[BASE64_SIZE(PREFIX_MAX)];
	struct etcd_watch *w = store;
	size_t len;

	snprintf(prefix, sizeof(prefix), "chaos/%s/", w->store.spec.name);
	len = strlen(prefix);
	base64__encode(from, prefix, len);
	prefix[len - 1]++;
	base64__encode(end, prefix, len);
	snprintf(w->range, sizeof(w->range), "\"key\":\"%s\",\"range_end\":\"%s\"", from, end);
	w->next_revision = (uint64_t)w->store.spec.first_offsets[0] ?: 1;
}

static void watch_close(void *store)
{
	struct etcd_watch *w = store;

	set_events(w, NULL);
	http__reset(&w->http);
}

const struct store_ops consumer_etcd = {
	.ordered = true,
	.size = sizeof(struct etcd_watch),
	.open = watch_open,
	.close = watch_close,
	.prepare = watch_prepare,
	.poll = watch_poll,
};

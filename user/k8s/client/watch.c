// SPDX-License-Identifier: GPL-2.0-only
/* watch.c: lists a collection, then watches it, and recovers after errors. */
#include "k8s/client/watch.h"

#include "k8s/client/object_cache.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <ctype.h>
#include <string.h>

#define PAGE_TIMEOUT_NS (60 * NS_PER_S)
#define PAGE_DIVISOR 8 /* of the number of objects, after a page has failed */
#define HEADER_TIMEOUT_NS (30 * NS_PER_S)
#define STREAM_S_MIN 240
#define STREAM_S_MAX 360
#define STREAM_MARGIN_S 15
#define SLOW_RETRY_MIN_NS (5 * NS_PER_S)
#define SLOW_RETRY_MAX_NS (10 * NS_PER_S)
#define HEALTHY_NS (1 * NS_PER_S) /* a stream that lasted this long was healthy */
#define SHORT_STREAMS_MAX 3	  /* consecutive short, empty streams that count as an outage */
#define INVALID_STREAMS_MAX 2	  /* consecutive invalid streams that cause a relist */

struct kube_watch {
	struct kube_transport *transport;
	struct kube_watch *next;
	char *path, *selectors;	     /* selectors: "&fieldSelector=..." */
	unsigned int page, page_max; /* objects in the next page, and in any */
	unsigned int timeout_s;
	kube_event_fn *event;
	void *arg;

	struct object_cache cache;
	char *continue_token; /* the `continue` token of the next page */
	char *version;	      /* the resourceVersion to watch from; NULL: list first */

	struct transfer *t; /* the current transfer */
	struct json_frame frame;
	int64_t due_ns;
	int64_t accepted_ns;			     /* when the server accepted the stream, or 0 */
	unsigned int events;			     /* in this stream */
	unsigned int short_streams, invalid_streams; /* consecutive streams */
	int error_code;				     /* of an ERROR event; 0: none */
	struct backoff backoff;

	bool stopped, synced, disconnected;
	char message[256];	 /* of the last DISCONNECTED */
	char error_message[200]; /* of an ERROR event */
};

/* --- notifications ---------------------------------------------------------------------------- */

static void notify(void *arg, enum kube_event ev, const json_t *obj, const char *message)
{
	struct kube_watch *w = arg;

	if (!w->stopped)
		w->event(w->arg, ev, obj, message);
}

static void notify_synced(struct kube_watch *w)
{
	w->disconnected = false;
	w->synced = true;
	*w->message = '\0';
	notify(w, KUBE_SYNCED, NULL, NULL);
}

/* Compare messages without their numbers, such as waiting times. */
static bool same_message(const char *a, const char *b)
{
	for (;;) {
		while (isdigit((unsigned char)*a))
			a++;
		while (isdigit((unsigned char)*b))
			b++;
		if (*a != *b)
			return false;
		if (!*a)
			return true;
		a++;
		b++;
	}
}

static void notify_disconnected(struct kube_watch *w, const char *message)
{
	if (w->disconnected && same_message(w->message, message))
		return;
	snprintf(w->message, sizeof(w->message), "%s", message);
	w->disconnected = true;
	w->synced = false;
	notify(w, KUBE_DISCONNECTED, NULL, w->message);
}

/* --- retries ---------------------------------------------------------------------------------- */

static void resume_after(struct kube_watch *w, int64_t delay_ns)
{
	w->due_ns = clock__now() + delay_ns;
}

/* Forget the resourceVersion, so that the next step is a relist. */
static void relist(struct kube_watch *w)
{
	free(w->version);
	free(w->continue_token);
	w->version = w->continue_token = NULL;
	object_cache__drop_list(&w->cache);
}

static void handle_failure(struct kube_watch *w, const struct transfer *t, const char *message)
{
	struct error err;
	int64_t delay = backoff__next(&w->backoff);

	if (t->status == 401)
		kube_transport__refresh_credentials(w->transport, true, &err);
	if (t->status == 401 || t->status == 403 || t->status == 404)
		delay = backoff__between(&w->backoff, SLOW_RETRY_MIN_NS, SLOW_RETRY_MAX_NS);
	if (t->retry_after_ns > delay)
		delay = t->retry_after_ns;
	resume_after(w, delay);
	notify_disconnected(w, message);
}

/* --- the list --------------------------------------------------------------------------------- */

static int on_item(void *arg, const char *text, size_t len)
{
	struct kube_watch *w = arg;
	int r = object_cache__item(&w->cache, text, len);

	if (r)
		return r;
	return w->stopped ? -ECANCELED : 0;
}

/* The page is complete. Get the next page, or start the stream. */
static int finish_page(struct kube_watch *w)
{
	int r;

	free(w->continue_token);
	w->continue_token = NULL;
	r = object_cache__end_page(&w->frame, &w->continue_token, &w->version);
	if (r || w->continue_token)
		return r;
	backoff__reduce(&w->backoff);
	object_cache__end_list(&w->cache);
	if (!w->stopped)
		notify_synced(w);
	return 0;
}

static void page_done(struct transfer *t, CURLcode code)
{
	struct kube_watch *w = t->owner;
	char message[200], line[256];
	json_t *body = NULL;
	bool was_continued = w->continue_token;

	w->t = NULL;
	transfer__result(t, code, &body, message, sizeof(message));
	json_decref(body);
	if (!*message && t->status == 200) {
		if (w->frame.bytes < KUBE_PAGE_BYTES_MAX / PAGE_DIVISOR)
			w->page = w->page < w->page_max / 2 ? 2 * w->page : w->page_max;
		if (!finish_page(w))
			return resume_after(w, 0);
		snprintf(message, sizeof(message), "the response is not a complete list");
		/* The next page is unknown, and listed objects may be deleted before the relist. */
		relist(w);
	} else if (t->status == 200) {
		/* A page of huge objects would be too long, or too slow, on every attempt. */
		w->page = w->page / PAGE_DIVISOR ?: 1;
	}
	if (t->status == 410) {
		relist(w);
		/* The continue token has expired, which is not an outage. */
		if (was_continued)
			return resume_after(w, backoff__next(&w->backoff));
	}
	snprintf(line, sizeof(line), "list %s: %s", w->path, message);
	handle_failure(w, t, line);
}

/* --- the stream ------------------------------------------------------------------------------- */

static int on_event(void *arg, const char *text, size_t len)
{
	struct kube_watch *w = arg;
	struct object_event ev = {0};
	int r = object_cache__event(&w->cache, text, len, &ev);

	if (r)
		return r;
	if (ev.error) {
		w->error_code = ev.error;
		snprintf(w->error_message, sizeof(w->error_message), "%s", ev.message);
		return -ECANCELED;
	}
	if (ev.version) {
		free(w->version);
		w->version = ev.version;
	}
	w->events++;
	w->short_streams = w->invalid_streams = 0;
	if (w->disconnected && !w->stopped)
		notify_synced(w);
	return w->stopped ? -ECANCELED : 0;
}

static int on_data(struct transfer *t, const char *data, size_t n)
{
	struct kube_watch *w = t->owner;

	return frame__feed(&w->frame, data, n, w->frame.kind == FRAME_LIST ? on_item : on_event, w);
}

static void on_stream_headers(struct transfer *t)
{
	struct kube_watch *w = t->owner;

	if (t->status != 200)
		return;
	w->accepted_ns = clock__now();
	/* A server may accept and then drop each stream. If it has, wait for the first event. */
	if (w->disconnected && w->short_streams < SHORT_STREAMS_MAX && !w->invalid_streams)
		notify_synced(w);
}

static bool was_healthy(const struct kube_watch *w)
{
	return w->events || (w->accepted_ns && clock__now() - w->accepted_ns >= HEALTHY_NS);
}

/* A stream with status 200 has ended, regularly or not. */
static void stream_ended(struct kube_watch *w, const struct transfer *t, const char *line)
{
	if (was_healthy(w)) {
		w->short_streams = 0;
		return resume_after(w, 0);
	}
	if (++w->short_streams < SHORT_STREAMS_MAX)
		return resume_after(w, backoff__next(&w->backoff));
	handle_failure(w, t, line);
}

static void stream_done(struct transfer *t, CURLcode code)
{
	struct kube_watch *w = t->owner;
	char message[200], line[256];
	json_t *body = NULL;

	w->t = NULL;
	if (was_healthy(w))
		backoff__reset(&w->backoff);
	transfer__result(t, code, &body, message, sizeof(message));
	json_decref(body);
	snprintf(line, sizeof(line), "watch %s: %s", w->path,
		 w->error_code ? w->error_message
		 : *message    ? message
			       : "the server closes each stream immediately");
	if (t->status == 410 || w->error_code)
		relist(w);
	/* The resourceVersion is too old, which is not an outage. */
	if (t->status == 410 || w->error_code == 410)
		return resume_after(w, backoff__next(&w->backoff));
	if (w->error_code)
		return handle_failure(w, t, line);
	if (t->status == 200 && (!t->error || t->error == -ECANCELED))
		return stream_ended(w, t, line);
	if (t->status == 200 && ++w->invalid_streams >= INVALID_STREAMS_MAX)
		relist(w);
	handle_failure(w, t, line);
}

/* --- starting a request ----------------------------------------------------------------------- */

/* Append "&name=value" to @url, which is freed. */
static char *add_query(char *url, const char *name, const char *value)
{
	char *escaped = curl_easy_escape(NULL, value, 0);
	char *longer = xasprintf("%s&%s=%s", url, name, escaped);

	curl_free(escaped);
	free(url);
	return longer;
}

/* Start @call, and parse its response as a @kind of at most @bytes_max. */
static void start_transfer(struct kube_watch *w, const struct transfer_call *call,
			   enum frame_kind kind, uint64_t bytes_max)
{
	frame__reset(&w->frame);
	frame__init(&w->frame, kind, KUBE_RESPONSE_MAX, bytes_max);
	w->t = transfer__new(w->transport, call);
	w->t->on_data = on_data;
	w->t->owner = w;
}

static void start_page(struct kube_watch *w)
{
	struct transfer_call call = {.method = "GET", .timeout_ns = PAGE_TIMEOUT_NS};

	call.path = xasprintf("%s?limit=%u%s", w->path, w->page, w->selectors);
	if (w->continue_token)
		call.path = add_query(call.path, "continue", w->continue_token);
	object_cache__start_list(&w->cache);
	start_transfer(w, &call, FRAME_LIST, KUBE_PAGE_BYTES_MAX);
	w->t->done = page_done;
}

static void start_stream(struct kube_watch *w)
{
	unsigned int timeout_s =
		w->timeout_s
			?: (unsigned int)backoff__between(&w->backoff, STREAM_S_MIN, STREAM_S_MAX);
	char *path = xasprintf("%s?watch=1&allowWatchBookmarks=true&timeoutSeconds=%u%s", w->path,
			       timeout_s, w->selectors);
	struct transfer_call call = {
		.method = "GET",
		.path = add_query(path, "resourceVersion", w->version),
		.timeout_ns = (int64_t)(timeout_s + STREAM_MARGIN_S) * NS_PER_S,
		.header_timeout_ns = HEADER_TIMEOUT_NS,
	};

	w->events = 0;
	w->error_code = 0;
	w->accepted_ns = 0;
	start_transfer(w, &call, FRAME_STREAM, UINT64_MAX);
	w->t->on_headers = on_stream_headers;
	w->t->done = stream_done;
}

static void watch__free(struct kube_watch *w)
{
	relist(w);
	object_cache__reset(&w->cache);
	frame__reset(&w->frame);
	free(w->path);
	free(w->selectors);
	free(w);
}

void watches__dispatch(struct kube_watch **list, int64_t now_ns)
{
	struct kube_watch **at = list, *w;

	while ((w = *at)) {
		if (w->stopped) {
			*at = w->next;
			watch__free(w);
			continue;
		}
		if (!w->t && w->due_ns <= now_ns)
			(w->version ? start_stream : start_page)(w);
		at = &w->next;
	}
}

int64_t watches__next(const struct kube_watch *list, int64_t ns)
{
	for (const struct kube_watch *w = list; w; w = w->next) {
		int64_t due = w->stopped ? 0 : w->t ? ns : w->due_ns;

		ns = due < ns ? due : ns;
	}
	return ns;
}

void kube_watch__stop(struct kube_watch *w)
{
	if (!w || w->stopped)
		return;
	w->stopped = true;
	transfer__cancel(w->t);
	w->t = NULL;
}

void watches__free(struct kube_watch *list)
{
	struct kube_watch *w, *next;

	for (w = list; w; w = next) {
		next = w->next;
		kube_watch__stop(w);
		watch__free(w);
	}
}

bool kube_watch__synced(const struct kube_watch *w)
{
	return w->synced;
}

static char *encode_selectors(const struct kube_watch_spec *s)
{
	char *q = xstrdup("");

	if (s->field_selector && *s->field_selector)
		q = add_query(q, "fieldSelector", s->field_selector);
	if (s->label_selector && *s->label_selector)
		q = add_query(q, "labelSelector", s->label_selector);
	return q;
}

int watches__add(struct kube_watch **list, struct kube_transport *tp, struct rng *rng,
		 const struct kube_watch_spec *s, struct kube_watch **ret)
{
	struct kube_watch *w;

	if (!transfer__path_is_valid(s->path) || strchr(s->path, '?') || !s->event)
		return -EINVAL;
	w = xcalloc(1, sizeof(*w));
	w->transport = tp;
	w->path = xstrdup(s->path);
	w->selectors = encode_selectors(s);
	w->cache = (struct object_cache){.notify = notify, .arg = w};
	w->page = w->page_max = s->page ? s->page : KUBE_PAGE;
	w->timeout_s = s->timeout_s;
	w->event = s->event;
	w->arg = s->arg;
	w->backoff.rng = rng__fork(rng__next(rng), 1);
	w->next = *list;
	*list = w;
	*ret = w;
	return 0;
}

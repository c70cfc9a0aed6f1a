// SPDX-License-Identifier: GPL-2.0-only
/* watch.c: lists a collection, then watches it, and recovers after errors. */
#include "k8s/client/watch.h"

#include "k8s/client/object_cache.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <ctype.h>
#include <string.h>

#define PAGE_LIMIT_NS (60 * NS_PER_S)
#define ANSWER_LIMIT_NS (30 * NS_PER_S)
#define STREAM_S_MIN 240
#define STREAM_S_MAX 360
#define STREAM_MARGIN_S 15
#define SLOW_MIN_NS (5 * NS_PER_S)
#define SLOW_MAX_NS (10 * NS_PER_S)
#define USEFUL_NS (1 * NS_PER_S) /* a stream that lasted this long was useful */
#define USELESS_MAX 3		 /* after so many useless streams in a row, contact is lost */
#define BAD_MAX 2 /* after so many invalid streams in a row, the list is read again */

struct kube_watch {
	struct kube_transport *transport;
	struct kube_watch *next;
	char *path, *selectors; /* selectors: "&fieldSelector=..." */
	unsigned int page, timeout_s;
	kube_event_fn *event;
	void *arg;

	struct object_cache cache;
	uint64_t list_bytes;
	char *more;    /* `continue` of the next page */
	char *version; /* to watch from; NULL: list */

	struct transfer *t; /* the current transfer */
	struct frame frame;
	int64_t due_ns;
	int64_t began_ns;	   /* when the server accepted the stream; 0: not yet */
	unsigned int events;	   /* in this stream */
	unsigned int useless, bad; /* streams in a row */
	int error_code;		   /* of an ERROR event; 0: none */
	struct backoff backoff;

	bool ended, synced, lost;
	char words[256];       /* of the last LOST */
	char error_words[200]; /* of an ERROR event */
};

/* --- telling ---------------------------------------------------------------------------------- */

static void tell(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct kube_watch *w = arg;

	if (!w->ended)
		w->event(w->arg, ev, obj, words);
}

static void tell_synced(struct kube_watch *w)
{
	w->lost = false;
	w->synced = true;
	*w->words = '\0';
	tell(w, KUBE_SYNCED, NULL, NULL);
}

/* Compare messages without their numbers, such as waiting times. */
static bool same_words(const char *a, const char *b)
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

static void tell_lost(struct kube_watch *w, const char *words)
{
	if (w->lost && same_words(w->words, words))
		return;
	snprintf(w->words, sizeof(w->words), "%s", words);
	w->lost = true;
	w->synced = false;
	tell(w, KUBE_DISCONNECTED, NULL, w->words);
}

/* --- when to continue ------------------------------------------------------------------------- */

static void go_on(struct kube_watch *w, int64_t delay_ns)
{
	w->due_ns = clock__now() + delay_ns;
}

/* Forget the version, so that the next step is a new list. */
static void list_anew(struct kube_watch *w)
{
	free(w->version);
	free(w->more);
	w->version = w->more = NULL;
	object_cache__drop_list(&w->cache);
}

static void failed(struct kube_watch *w, const struct transfer *t, const char *words)
{
	struct error err;
	int64_t delay = backoff__next(&w->backoff);

	if (t->status == 401)
		kube_transport__refresh_credentials(w->transport, true, &err);
	if (t->status == 401 || t->status == 403 || t->status == 404)
		delay = backoff__between(&w->backoff, SLOW_MIN_NS, SLOW_MAX_NS);
	if (t->retry_after_ns > delay)
		delay = t->retry_after_ns;
	go_on(w, delay);
	tell_lost(w, words);
}

/* --- the list --------------------------------------------------------------------------------- */

static int on_item(void *arg, const char *text, size_t len)
{
	struct kube_watch *w = arg;
	int r = object_cache__item(&w->cache, text, len);

	return r ? r : w->ended ? -ECANCELED : 0;
}

/* The page is complete: get the next page, or start the stream. */
static int end_page(struct kube_watch *w)
{
	int r;

	free(w->more);
	w->more = NULL;
	r = object_cache__end_page(&w->frame, &w->more, &w->version);
	if (r || w->more)
		return r;
	backoff__ease(&w->backoff);
	object_cache__end_list(&w->cache);
	if (!w->ended)
		tell_synced(w);
	return 0;
}

static void page_done(struct transfer *t, CURLcode code)
{
	struct kube_watch *w = t->owner;
	char words[200], line[256];
	json_t *body = NULL;
	bool had_more = w->more;

	w->t = NULL;
	transfer__result(t, code, &body, words, sizeof(words));
	json_decref(body);
	if (!*words && t->status == 200) {
		w->list_bytes += w->frame.bytes;
		if (!end_page(w))
			return go_on(w, 0);
		snprintf(words, sizeof(words), "the answer is not a complete list");
		/*
		 * The next page cannot be read, and objects of this list may be deleted before the
		 * new one.
		 */
		list_anew(w);
	}
	if (t->status == 410) {
		list_anew(w);
		/* The server's snapshot for the list has expired: contact is not lost. */
		if (had_more)
			return go_on(w, backoff__next(&w->backoff));
	}
	snprintf(line, sizeof(line), "list %s: %s", w->path, words);
	failed(w, t, line);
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
		snprintf(w->error_words, sizeof(w->error_words), "%s", ev.words);
		return -ECANCELED;
	}
	if (ev.version) {
		free(w->version);
		w->version = ev.version;
	}
	w->events++;
	w->useless = w->bad = 0;
	if (w->lost && !w->ended)
		tell_synced(w);
	return w->ended ? -ECANCELED : 0;
}

static int took(struct transfer *t, const char *data, size_t n)
{
	struct kube_watch *w = t->owner;

	return frame__feed(&w->frame, data, n, w->frame.kind == FRAME_LIST ? on_item : on_event, w);
}

static void stream_begins(struct transfer *t)
{
	struct kube_watch *w = t->owner;

	if (t->status != 200)
		return;
	w->began_ns = clock__now();
	/* Contact is back only after the first data: a server may accept and drop each stream. */
	if (w->lost && w->useless < USELESS_MAX && !w->bad)
		tell_synced(w);
}

static bool useful(const struct kube_watch *w)
{
	return w->events || (w->began_ns && clock__now() - w->began_ns >= USEFUL_NS);
}

/* A stream with status 200 has ended, regularly or not. */
static void stream_ended(struct kube_watch *w, const struct transfer *t, const char *line)
{
	if (useful(w)) {
		w->useless = 0;
		return go_on(w, 0);
	}
	if (++w->useless < USELESS_MAX)
		return go_on(w, backoff__next(&w->backoff));
	failed(w, t, line);
}

static void stream_done(struct transfer *t, CURLcode code)
{
	struct kube_watch *w = t->owner;
	char words[200], line[256];
	json_t *body = NULL;

	w->t = NULL;
	if (useful(w))
		backoff__reset(&w->backoff);
	transfer__result(t, code, &body, words, sizeof(words));
	json_decref(body);
	snprintf(line, sizeof(line), "watch %s: %s", w->path,
		 w->error_code ? w->error_words
		 : *words      ? words
			       : "the server ends each stream at once");
	if (t->status == 410 || w->error_code)
		list_anew(w);
	/* The server does not have this old version any more: contact is not lost. */
	if (t->status == 410 || w->error_code == 410)
		return go_on(w, backoff__next(&w->backoff));
	if (w->error_code)
		return failed(w, t, line);
	if (t->status == 200 && (!t->error || t->error == -ECANCELED))
		return stream_ended(w, t, line);
	if (t->status == 200 && ++w->bad >= BAD_MAX)
		list_anew(w);
	failed(w, t, line);
}

/* --- begin ------------------------------------------------------------------------------------ */

/* Append "&name=value" to @url, which is freed. */
static char *add_query(char *url, const char *name, const char *value)
{
	char *escaped = curl_easy_escape(NULL, value, 0);
	char *longer = xasprintf("%s&%s=%s", url, name, escaped);

	curl_free(escaped);
	free(url);
	return longer;
}

/* Read what @call gets as a @kind of at most @bytes_max. */
static void begin(struct kube_watch *w, const struct transfer_call *call, enum frame_kind kind,
		  uint64_t bytes_max)
{
	frame__reset(&w->frame);
	frame__init(&w->frame, kind, KUBE_RESPONSE_MAX, bytes_max);
	w->t = transfer__new(w->transport, call);
	w->t->on_data = took;
	w->t->owner = w;
}

static void begin_page(struct kube_watch *w)
{
	struct transfer_call call = {.method = "GET", .timeout_ns = PAGE_LIMIT_NS};

	call.path = xasprintf("%s?limit=%u%s", w->path, w->page, w->selectors);
	if (w->more)
		call.path = add_query(call.path, "continue", w->more);
	if (!w->cache.listed)
		w->list_bytes = 0;
	object_cache__begin_list(&w->cache);
	begin(w, &call, FRAME_LIST, KUBE_LIST_MAX - w->list_bytes);
	w->t->done = page_done;
}

static void begin_stream(struct kube_watch *w)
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
		.header_timeout_ns = ANSWER_LIMIT_NS,
	};

	w->events = 0;
	w->error_code = 0;
	w->began_ns = 0;
	begin(w, &call, FRAME_STREAM, UINT64_MAX);
	w->t->on_headers = stream_begins;
	w->t->done = stream_done;
}

static void watch__free(struct kube_watch *w)
{
	list_anew(w);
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
		if (w->ended) {
			*at = w->next;
			watch__free(w);
			continue;
		}
		if (!w->t && w->due_ns <= now_ns)
			(w->version ? begin_stream : begin_page)(w);
		at = &w->next;
	}
}

int64_t watches__next(const struct kube_watch *list, int64_t ns)
{
	for (const struct kube_watch *w = list; w; w = w->next) {
		int64_t due = w->ended ? 0 : w->t ? ns : w->due_ns;

		ns = due < ns ? due : ns;
	}
	return ns;
}

void kube_watch__stop(struct kube_watch *w)
{
	if (!w || w->ended)
		return;
	w->ended = true;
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

static char *make_selectors(const struct kube_watch_spec *s)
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
	w->selectors = make_selectors(s);
	w->cache = (struct object_cache){.tell = tell, .arg = w};
	w->page = s->page ? s->page : KUBE_PAGE;
	w->timeout_s = s->timeout_s;
	w->event = s->event;
	w->arg = s->arg;
	w->backoff.rng = rng__fork(rng__next(rng), 1);
	w->next = *list;
	*list = w;
	*ret = w;
	return 0;
}

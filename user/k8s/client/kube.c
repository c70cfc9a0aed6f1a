// SPDX-License-Identifier: GPL-2.0-only
/* kube.c: the client: its event loop, and single requests. */
#include "k8s/client/kube.h"

#include "k8s/client/watch.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>
#include <sys/random.h>

#define REQUEST_TIMEOUT_NS (30 * NS_PER_S)

/* A request in flight. A retry after Retry-After replaces its transfer. */
struct pending_request {
	struct pending_request *next;
	struct kube *k;
	struct transfer *t;
	kube_done_fn *done;
	void *arg;
	int64_t deadline_ns; /* no attempt starts after it */
};

struct kube {
	struct kube_transport *transport;
	struct pending_request *requests;
	struct kube_watch *watches;
	struct rng rng;
	void (*on_response)(void *arg, int status); /* see kube__count_responses(); may be NULL */
	void *on_response_arg;
};

int kube__open(struct kube_config *c, struct kube **ret, struct error *err)
{
	_cleanup_(cleanup_kube) struct kube *k = xcalloc(1, sizeof(*k));
	int r;

	if (getrandom(&k->rng.state, sizeof(k->rng.state), GRND_NONBLOCK) < 0)
		return err__set(err, -errno, "%s", strerror(errno));
	r = kube_transport__open(c, &k->transport, err);
	if (r)
		return r;
	*ret = TAKE_PTR(k);
	return 0;
}

static void pending_request__free(struct pending_request *p)
{
	struct pending_request **at = &p->k->requests;

	while (*at != p)
		at = &(*at)->next;
	*at = p->next;
	transfer__cancel(p->t);
	free(p);
}

void kube__close(struct kube *k)
{
	if (!k)
		return;
	watches__free(k->watches);
	while (k->requests)
		pending_request__free(k->requests);
	kube_transport__close(k->transport);
	free(k);
}

static void dispatch(struct kube *k)
{
	int64_t now = clock__now();

	watches__dispatch(&k->watches, now);
	kube_transport__dispatch(k->transport, now);
}

int kube__wait(struct kube *k, struct pollfd *fds, size_t n_fds, int64_t until_ns)
{
	int r;

	dispatch(k);
	r = kube_transport__poll(k->transport, fds, n_fds, watches__next(k->watches, until_ns));
	dispatch(k);
	if (r || !n_fds)
		return r;
	/* libcurl does not report POLLHUP and POLLERR. */
	r = poll(fds, n_fds, 0);
	return r < 0 ? errno == EINTR ? 0 : -errno : r;
}

int kube__watch(struct kube *k, const struct kube_watch_spec *s, struct kube_watch **ret)
{
	return watches__add(&k->watches, k->transport, &k->rng, s, ret);
}

bool kube__clock(const struct kube *k, int64_t *ret_lo_ns, int64_t *ret_hi_ns)
{
	return kube_transport__clock(k->transport, ret_lo_ns, ret_hi_ns);
}

void kube__count_responses(struct kube *k, void (*fn)(void *arg, int status), void *arg)
{
	k->on_response = fn;
	k->on_response_arg = arg;
}

/* --- requests --------------------------------------------------------------------------------- */

static void request_done(struct transfer *t, CURLcode code);

static void start_attempt(struct pending_request *p, const struct transfer_call *call,
			  int64_t due_ns)
{
	p->t = transfer__new(p->k->transport, call);
	p->t->done = request_done;
	p->t->owner = p;
	p->t->due_ns = due_ns;
}

/* Retry a request that the server has not executed, if it has sent Retry-After. */
static bool retry(struct pending_request *p, struct transfer *t)
{
	int64_t due = clock__now() + t->retry_after_ns;

	if ((t->status != 429 && t->status != 503) || !t->retry_after_ns || due >= p->deadline_ns)
		return false;
	t->call.timeout_ns = p->deadline_ns - due;
	start_attempt(p, &t->call, due);
	t->call = (struct transfer_call){0};
	return true;
}

static char *text_of(const struct transfer *t)
{
	const size_t n = t->body.n < KUBE_TEXT_MAX ? t->body.n : KUBE_TEXT_MAX;
	char *text = xcalloc(n + 1, 1);

	for (size_t i = 0; i < n; i++)
		text[i] = (char)(t->body.v[i] ?: ' ');
	return text;
}

static void request_done(struct transfer *t, CURLcode code)
{
	const struct pending_request p = *(struct pending_request *)t->owner;
	struct kube_response resp = {.status = t->status};
	_cleanup_free_ char *text = NULL;
	json_auto_t *body = NULL;
	struct error err = {0};

	if (!code && retry(t->owner, t))
		return;
	/* Free it first, because the callback may cancel requests. */
	pending_request__free(t->owner);
	if (!t->status)
		resp.error = t->network_error;
	/* The new credentials are for the next request. */
	if (t->status == 401)
		kube_transport__refresh_credentials(p.k->transport, true, &err);
	transfer__result(t, code, &body, resp.message, sizeof(resp.message));
	resp.body = body;
	if (!body && t->body.n)
		resp.text = text = text_of(t);
	if (t->status == 101 && !t->error && t->body.n) {
		resp.frames = t->body.v;
		resp.frames_len = t->body.n;
	}
	if (p.k->on_response)
		p.k->on_response(p.k->on_response_arg, t->status);
	p.done(p.arg, &resp);
}

int kube__request(struct kube *k, const struct kube_request *r)
{
	struct transfer_call call = {0};
	struct pending_request *p;
	size_t len = strspn(r->method, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");

	if (!transfer__path_is_valid(r->path) || !len || r->method[len] ||
	    len >= sizeof(call.method) || !r->done ||
	    (r->content_type && strpbrk(r->content_type, "\r\n")))
		return -EINVAL;
	strcpy(call.method, r->method);
	call.path = xstrdup(r->path);
	call.content_type = r->content_type ? xstrdup(r->content_type) : NULL;
	call.body = r->body ? json_dumps(r->body, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;
	call.timeout_ns = r->timeout_ns > 0 ? r->timeout_ns : REQUEST_TIMEOUT_NS;
	call.response_max = r->response_max;
	call.websocket = r->websocket;
	p = xcalloc(1, sizeof(*p));
	*p = (struct pending_request){.next = k->requests,
				      .k = k,
				      .done = r->done,
				      .arg = r->arg,
				      .deadline_ns = clock__now() + call.timeout_ns};
	k->requests = p;
	start_attempt(p, &call, 0);
	return 0;
}

void kube__cancel(struct kube *k, const void *arg)
{
	for (struct pending_request *p = k->requests, *next; p; p = next) {
		next = p->next;
		if (p->arg == arg)
			pending_request__free(p);
	}
}

struct blocking_call {
	struct kube_response *response;
	json_t *body;
	bool done;
};

static void call_done(void *arg, const struct kube_response *resp)
{
	struct blocking_call *w = arg;

	*w->response = *resp;
	w->response->body = NULL;
	w->response->text = NULL;
	w->body = json_incref((json_t *)resp->body);
	w->done = true;
}

static int call_errno(const struct kube_request *r, const struct kube_response *resp,
		      const json_t *body)
{
	if (resp->status / 100 == 2)
		return body ? 0 : -EPROTO;
	switch (resp->status) {
	case 0:
		return resp->error;
	case 401:
	case 403:
		return -EACCES;
	case 404:
		return -ENOENT;
	case 409:
		return strcmp(r->method, "POST") != 0 ? -ESTALE : -EEXIST;
	case 410:
		return -ESTALE;
	default:
		return resp->status / 100 == 4 ? -EINVAL : -EPROTO;
	}
}

/* Wait for the response. Returns -EINTR if @wake_fd becomes readable first. */
static int send_and_wait(struct kube *k, const struct kube_request *rq,
			 const struct blocking_call *w, int wake_fd)
{
	struct pollfd p = {.fd = wake_fd, .events = POLLIN};
	int r = kube__request(k, rq);

	if (r)
		return r;
	while (!w->done) {
		p.revents = 0;
		r = kube__wait(k, &p, wake_fd >= 0, INT64_MAX);
		if (r < 0)
			return r;
		if (r > 0 && !w->done)
			return -EINTR;
	}
	return 0;
}

int kube__call(struct kube *k, const struct kube_request *r, int wake_fd, struct kube_response *ret,
	       json_t **ret_body)
{
	struct blocking_call w = {.response = ret};
	struct kube_request copy = *r;
	int e;

	*ret = (struct kube_response){0};
	copy.done = call_done;
	copy.arg = &w;
	e = send_and_wait(k, &copy, &w, wake_fd);
	if (e && !w.done) {
		kube__cancel(k, &w);
		snprintf(ret->message, sizeof(ret->message), "%s", strerror(-e));
		return e;
	}
	e = call_errno(r, ret, w.body);
	if (ret_body && !e)
		*ret_body = w.body;
	else
		json_decref(w.body);
	return e;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/internal.h"

#include "lib/cleanup.h"

#include <string.h>

#define LIMIT_NS (30 * NS_PER_S)
#define TEXT_MAX 4096

static void request_done(struct transfer *t, CURLcode code);

static struct transfer *begin(struct kube *k, const struct transfer_call *call, kube_done_fn *tell,
			      void *arg, int64_t deadline_ns)
{
	struct transfer *t = transfer__new(k, call);

	t->done = request_done;
	t->tell = tell;
	t->arg = arg;
	t->deadline_ns = deadline_ns;
	return t;
}

/* Send the request again later, if the server has not handled it and says when to retry. */
static bool again(struct transfer *t)
{
	int64_t due = clock__now() + t->retry_after_ns;

	if ((t->status != 429 && t->status != 503) || !t->retry_after_ns || due >= t->deadline_ns)
		return false;
	t->call.timeout_ns = t->deadline_ns - due;
	begin(t->k, &t->call, t->tell, t->arg, t->deadline_ns)->due_ns = due;
	t->call = (struct transfer_call){0};
	return true;
}

static void request_done(struct transfer *t, CURLcode code)
{
	struct kube_answer a = {.status = t->status};
	char text[TEXT_MAX + 1] = "";
	struct error err = {0};
	json_t *body = NULL;

	if (!code && again(t))
		return;
	if (!t->status)
		a.error = t->no_answer;
	if (t->status == 401)
		kube__credentials(t->k, true, &err); /* for the next request */
	transfer__words(t, code, &body, a.why, sizeof(a.why));
	a.body = body;
	if (!body && t->body.n) {
		memcpy(text, t->body.v, t->body.n < TEXT_MAX ? t->body.n : TEXT_MAX);
		a.text = text;
	}
	if (t->k->answered)
		t->k->answered(t->k->answered_arg, t->status);
	t->tell(t->arg, &a);
	json_decref(body);
}

void kube__count_answers(struct kube *k, void (*fn)(void *arg, int status), void *arg)
{
	k->answered = fn;
	k->answered_arg = arg;
}

int kube__request(struct kube *k, const struct kube_request *r)
{
	struct transfer_call call = {0};
	size_t len = strspn(r->method, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");

	if (!path_is_fine(r->path) || !len || r->method[len] || len >= sizeof(call.method) ||
	    !r->done || (r->content_type && strpbrk(r->content_type, "\r\n")))
		return -EINVAL;
	strcpy(call.method, r->method);
	call.path = xstrdup(r->path);
	call.content_type = r->content_type ? xstrdup(r->content_type) : NULL;
	call.body = r->body ? json_dumps(r->body, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;
	call.timeout_ns = r->timeout_ns > 0 ? r->timeout_ns : LIMIT_NS;
	begin(k, &call, r->done, r->arg, clock__now() + call.timeout_ns);
	return 0;
}

void kube__cancel(struct kube *k, const void *arg)
{
	for (struct transfer *t = k->transfers; t; t = t->next)
		if (t->tell && t->arg == arg)
			transfer__forget(t);
}

struct waiting {
	struct kube_answer *answer;
	json_t *body;
	bool done;
};

static void call_done(void *arg, const struct kube_answer *a)
{
	struct waiting *w = arg;

	*w->answer = *a;
	w->answer->body = NULL;
	w->answer->text = NULL;
	w->body = json_incref((json_t *)a->body);
	w->done = true;
}

static int call_errno(const struct kube_request *r, const struct kube_answer *a, const json_t *body)
{
	if (a->status / 100 == 2)
		return body ? 0 : -EPROTO;
	switch (a->status) {
	case 0:
		return a->error;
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
		return a->status / 100 == 4 ? -EINVAL : -EPROTO;
	}
}

/* Wait until the request is done, @fd is readable, or an error. */
static int wait_for_it(struct kube *k, const struct waiting *w, int fd)
{
	struct pollfd p = {.fd = fd, .events = POLLIN};
	int e = 0;

	while (!w->done && e >= 0) {
		p.revents = 0;
		e = kube__wait(k, &p, fd >= 0, INT64_MAX);
		if (e > 0 && !w->done)
			e = -EINTR;
	}
	return e < 0 ? e : 0;
}

int kube__call(struct kube *k, const struct kube_request *r, int wake_fd, struct kube_answer *ret,
	       json_t **ret_body)
{
	struct waiting w = {.answer = ret};
	struct kube_request mine = *r;
	int e;

	*ret = (struct kube_answer){0};
	mine.done = call_done;
	mine.arg = &w;
	e = kube__request(k, &mine);
	if (!e)
		e = wait_for_it(k, &w, wake_fd);
	if (e && !w.done) {
		kube__cancel(k, &w);
		snprintf(ret->why, sizeof(ret->why), "%s", strerror(-e));
		return e;
	}
	e = call_errno(r, ret, w.body);
	if (ret_body && !e)
		*ret_body = w.body;
	else
		json_decref(w.body);
	return e;
}

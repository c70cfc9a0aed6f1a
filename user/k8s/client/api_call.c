// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/api_call.h"

#include "lib/cleanup.h"
#include "lib/algo/hash.h"

#include <stdarg.h>
#include <string.h>

void api_call__init(struct api_call *c, const struct api_ops *ops, void *arg, void *owner,
		    const char *what, const char *node, const char *name)
{
	*c = (struct api_call){.ops = ops, .arg = arg, .owner = owner, .what = what};
	c->backoff.rng = rng__fork(hash__string(node), hash__string(name) + hash__string(what));
}

void api_call__cancel(struct api_call *c)
{
	if (c->ops)
		c->ops->cancel(c->arg, c);
	c->busy = false;
}

bool api_call__is_idle(const struct api_call *c)
{
	return !c->busy && api_call__now(c) >= c->not_before_ns;
}

static void on_response(void *call, const struct kube_response *resp)
{
	struct api_call *c = call;

	c->busy = false;
	c->done(c, resp);
}

static const char *patch_type(const json_t *body)
{
	return json_is_array(body) ? "application/json-patch+json" : "application/merge-patch+json";
}

void api_call__send(struct api_call *c, const char *method, json_t *body, api_done_fn *done,
		    const char *fmt, ...)
{
	struct kube_request rq = {
		.method = method,
		.content_type = strcmp(method, "PATCH") ? NULL : patch_type(body),
		.body = body,
		.done = on_response,
		.arg = c,
	};
	_cleanup_free_ char *path = NULL;
	va_list ap;

	va_start(ap, fmt);
	rq.path = path = xvasprintf(fmt, ap);
	va_end(ap);
	c->busy = true;
	c->done = done;
	if ((!body && strcmp(method, "GET") != 0) || c->ops->request(c->arg, &rq) < 0) {
		c->busy = false;
		api_call__back_off(c, 0);
	}
	json_decref(body);
}

bool api_call__succeeded(struct api_call *c, const struct kube_response *resp)
{
	if (resp->status < 200 || resp->status >= 300)
		return false;
	api_call__reset(c);
	return true;
}

void api_call__back_off(struct api_call *c, int64_t least_ns)
{
	c->not_before_ns = api_call__now(c) + least_ns + backoff__next(&c->backoff);
}

void api_call__reset(struct api_call *c)
{
	backoff__reset(&c->backoff);
	c->not_before_ns = 0;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/server/metrics_auth.h"

#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

enum { CACHE_MAX = 16, CACHE_TTL_S = 60, ERROR_TTL_S = 5, TOKEN_MAX = 8192 };

struct token_decision {
	char *token;
	bool allowed;
	int64_t until_ns;
};

struct metrics_auth {
	struct api_call call;
	void *arg;
	void (*on_decision)(void *arg);
	struct token_decision cache[CACHE_MAX];
	size_t next;	 /* the entry to replace next */
	char *reviewing; /* the token that @call is about while it is busy */
};

struct metrics_auth *metrics_auth__new(const struct api_ops *ops, void *arg, const char *node,
				       void (*on_decision)(void *arg))
{
	struct metrics_auth *r = xcalloc(1, sizeof(*r));

	r->arg = arg;
	r->on_decision = on_decision;
	api_call__init(&r->call, ops, arg, r, "metrics authorization", node, "readers");
	return r;
}

void metrics_auth__free(struct metrics_auth *r)
{
	if (!r)
		return;
	api_call__cancel(&r->call);
	for (size_t i = 0; i < CACHE_MAX; i++)
		free(r->cache[i].token);
	free(r->reviewing);
	free(r);
}

static void cache_decision(struct metrics_auth *r, bool allowed, int seconds)
{
	struct token_decision *x = &r->cache[r->next++ % CACHE_MAX];

	free(x->token);
	*x = (struct token_decision){.token = TAKE_PTR(r->reviewing),
				     .allowed = allowed,
				     .until_ns = api_call__now(&r->call) + seconds * NS_PER_S};
	r->on_decision(r->arg);
}

static void on_access(struct api_call *call, const struct kube_response *resp)
{
	struct metrics_auth *r = call->owner;
	bool ok = api_call__succeeded(&r->call, resp);

	cache_decision(r, ok && json_is_true(kube__status(resp->body, "allowed")),
		       ok ? CACHE_TTL_S : ERROR_TTL_S);
}

static void on_token(struct api_call *call, const struct kube_response *resp)
{
	struct metrics_auth *r = call->owner;
	bool ok = api_call__succeeded(&r->call, resp);
	const json_t *user = kube__status(resp->body, "user");
	json_t *spec;

	if (!ok || !json_is_true(kube__status(resp->body, "authenticated")) ||
	    !json_is_object(user)) {
		cache_decision(r, false, ok ? CACHE_TTL_S : ERROR_TTL_S);
		return;
	}
	spec = json_pack("{s:O?, s:O?, s:O?, s:O?, s:{s:s, s:s}}", "user",
			 json_object_get(user, "username"), "uid", json_object_get(user, "uid"),
			 "groups", json_object_get(user, "groups"), "extra",
			 json_object_get(user, "extra"), "nonResourceAttributes", "path",
			 "/metrics", "verb", "get");
	api_call__reset(&r->call);
	api_call__send(&r->call, "POST",
		       json_pack("{s:s, s:s, s:o}", "apiVersion", "authorization.k8s.io/v1", "kind",
				 "SubjectAccessReview", "spec", spec),
		       on_access, "/apis/authorization.k8s.io/v1/subjectaccessreviews");
	if (!r->call.busy)
		cache_decision(r, false, ERROR_TTL_S);
}

int metrics_auth__check(struct metrics_auth *r, const char *token)
{
	int64_t now = api_call__now(&r->call);

	if (strlen(token) > TOKEN_MAX)
		return 0;
	for (size_t i = 0; i < CACHE_MAX; i++) {
		const struct token_decision *x = &r->cache[i];

		if (x->token && x->until_ns > now && !strcmp(x->token, token))
			return x->allowed;
	}
	if (r->call.busy)
		return -EAGAIN;
	free(r->reviewing);
	r->reviewing = xstrdup(token);
	/* A failure concerns one token, so the next one does not back off. */
	api_call__reset(&r->call);
	api_call__send(&r->call, "POST",
		       json_pack("{s:s, s:s, s:{s:s}}", "apiVersion", "authentication.k8s.io/v1",
				 "kind", "TokenReview", "spec", "token", token),
		       on_token, "/apis/authentication.k8s.io/v1/tokenreviews");
	/* No request is sent for a token that is not UTF-8. */
	return r->call.busy ? -EAGAIN : 0;
}

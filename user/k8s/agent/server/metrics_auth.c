// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/server/metrics_auth.h"

#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

enum { KNOWN_MAX = 16, KNOWN_S = 60, FAILED_S = 5, TOKEN_MAX = 8192 };

struct token_reader {
	char *token;
	bool allowed;
	int64_t until_ns;
};

struct readers {
	struct api_call call;
	void *arg;
	void (*told)(void *arg);
	struct token_reader known[KNOWN_MAX];
	size_t next;  /* the entry to replace next */
	char *asking; /* the token that is being checked; NULL: none */
};

struct readers *readers__new(const struct api_ops *ops, void *arg, const char *node,
			     void (*told)(void *arg))
{
	struct readers *r = xcalloc(1, sizeof(*r));

	r->arg = arg;
	r->told = told;
	api_call__init(&r->call, ops, arg, r, "who may read the metrics", node, "readers");
	return r;
}

void readers__free(struct readers *r)
{
	if (!r)
		return;
	api_call__cancel(&r->call);
	for (size_t i = 0; i < KNOWN_MAX; i++)
		free(r->known[i].token);
	free(r->asking);
	free(r);
}

static void conclude(struct readers *r, bool allowed, int seconds)
{
	struct token_reader *x = &r->known[r->next++ % KNOWN_MAX];

	free(x->token);
	*x = (struct token_reader){.token = TAKE_PTR(r->asking),
				   .allowed = allowed,
				   .until_ns = api_call__now(&r->call) + seconds * NS_PER_S};
	r->told(r->arg);
}

static void on_access(struct api_call *call, const struct kube_response *a)
{
	struct readers *r = call->owner;
	bool ok = api_call__answered(&r->call, a);

	conclude(r, ok && json_is_true(kube__status(a->body, "allowed")), ok ? KNOWN_S : FAILED_S);
}

static void on_token(struct api_call *call, const struct kube_response *a)
{
	struct readers *r = call->owner;
	bool ok = api_call__answered(&r->call, a);
	const json_t *user = kube__status(a->body, "user");
	json_t *spec;

	if (!ok || !json_is_true(kube__status(a->body, "authenticated")) || !json_is_object(user)) {
		conclude(r, false, ok ? KNOWN_S : FAILED_S);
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
}

int readers__may(struct readers *r, const char *token)
{
	int64_t now = api_call__now(&r->call);

	if (strlen(token) > TOKEN_MAX)
		return 0;
	for (size_t i = 0; i < KNOWN_MAX; i++) {
		const struct token_reader *x = &r->known[i];

		if (x->token && x->until_ns > now && !strcmp(x->token, token))
			return x->allowed;
	}
	if (r->asking)
		return -EAGAIN;
	r->asking = xstrdup(token);
	/* A failure concerns one token: the next one does not wait for it. */
	api_call__reset(&r->call);
	api_call__send(&r->call, "POST",
		       json_pack("{s:s, s:s, s:{s:s}}", "apiVersion", "authentication.k8s.io/v1",
				 "kind", "TokenReview", "spec", "token", token),
		       on_token, "/apis/authentication.k8s.io/v1/tokenreviews");
	return -EAGAIN;
}

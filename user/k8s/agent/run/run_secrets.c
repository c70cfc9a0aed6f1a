// SPDX-License-Identifier: GPL-2.0-only
/*
 * run_secrets.c: reads the Secrets that an object names, into memory only. A user must give the
 * agents the right for each one.
 */
#include "k8s/agent/run/runs_internal.h"

#include "lib/base64.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

static void tell(struct agent_run *r, const char *name, const char *why)
{
	_cleanup_free_ char *words = xasprintf(
		"Secret %s cannot be read: %s; the agents' account needs a Role that lets it `get` this Secret",
		name, why);

	if (!r->message || strcmp(r->message, words) != 0)
		agent_run__set_message(r, words);
}

/* Store the value of "SECRET/KEY". False: there is no such key, or it is not text. */
static bool keep(struct agent_run *r, const char *ref, const json_t *data)
{
	const json_t *v = json_object_get(data, strchr(ref, '/') + 1);
	size_t len = json_string_length(v);
	_cleanup_free_ char *text = xmalloc(len + 1);
	ssize_t n = v ? base64__decode(text, len, json_string_value(v), len) : -1;
	json_t *value = n < 0 ? NULL : json_stringn(text, (size_t)n);

	return value && !json_object_set_new(r->secrets, ref, value);
}

static bool is_of(const char *ref, const char *secret)
{
	size_t n = strcspn(ref, "/");

	return strlen(secret) == n && !strncmp(ref, secret, n);
}

static void on_secret(struct api_call *c, const struct kube_response *a)
{
	struct agent_run *r = c->owner;
	const char *ref, *name = r->secret_name;

	if (!agent_run__answered(c, a)) {
		tell(r, name, a->message);
		return;
	}
	for (size_t i = 0; r->loaded && experiment__secret(r->o.e, i, &ref); i++)
		if (is_of(ref, name) && !keep(r, ref, json_object_get(a->body, "data"))) {
			tell(r, name, "a key is missing, or is not text");
			api_call__back_off(c, 5 * NS_PER_S);
			return;
		}
}

bool agent_run__have_secrets(struct agent_run *r)
{
	const char *ref;

	for (size_t i = 0; experiment__secret(r->o.e, i, &ref); i++) {
		if (!r->secrets)
			r->secrets = json_object();
		if (json_object_get(r->secrets, ref))
			continue;
		if (!api_call__is_free(&r->secret))
			return false;
		free(r->secret_name);
		r->secret_name = xstrndup(ref, strcspn(ref, "/"));
		api_call__send(&r->secret, "GET", NULL, on_secret,
			       "/api/v1/namespaces/%s/secrets/%s", r->ns, r->secret_name);
		return false;
	}
	return true;
}

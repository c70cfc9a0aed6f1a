// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/secrets.h"

#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <string.h>

struct secret_cache {
	struct run_object *object;
	struct api_call get;
	char *name; /* the Secret that is being read */
	json_t *values;
};

struct secret_cache *secret_cache__new(struct run_object *object)
{
	struct secret_cache *s = xcalloc(1, sizeof(*s));

	s->object = object;
	run_object__init_call(object, &s->get, s, "a Secret");
	return s;
}

void secret_cache__free(struct secret_cache *s)
{
	if (!s)
		return;
	api_call__cancel(&s->get);
	json_decref(s->values);
	free(s->name);
	free(s);
}

static void report_unreadable(struct secret_cache *s, const char *name, const char *cause)
{
	_cleanup_free_ char *message = xasprintf(
		"Secret %s cannot be read: %s; the agents' service account needs a Role that lets it `get` this Secret",
		name, cause);

	if (!s->object->message || strcmp(s->object->message, message) != 0)
		run_object__set_message(s->object, message);
}

/* Store the value of "SECRET/KEY". Returns false if the key is missing or not UTF-8. */
static bool store_value(struct secret_cache *s, const char *ref, const json_t *data)
{
	const json_t *v = json_object_get(data, strchr(ref, '/') + 1);
	size_t len = json_string_length(v);
	_cleanup_free_ char *text = xmalloc(len + 1);
	ssize_t n = v ? base64__decode(text, len, json_string_value(v), len) : -1;
	json_t *value = n < 0 ? NULL : json_stringn(text, (size_t)n);

	return value && !json_object_set_new(s->values, ref, value);
}

static bool refers_to(const char *ref, const char *secret)
{
	size_t n = strcspn(ref, "/");

	return strlen(secret) == n && !strncmp(ref, secret, n);
}

static void on_secret(struct api_call *c, const struct kube_response *resp)
{
	struct secret_cache *s = c->owner;
	const char *ref, *name = s->name;

	if (!run_object__handle_response(s->object, c, resp)) {
		report_unreadable(s, name, resp->message);
		return;
	}
	for (size_t i = 0; s->object->spec.e && experiment__secret(s->object->spec.e, i, &ref); i++)
		if (refers_to(ref, name) &&
		    !store_value(s, ref, json_object_get(resp->body, "data"))) {
			report_unreadable(s, name, "a key is missing, or its value is not UTF-8");
			api_call__back_off(c, 5 * NS_PER_S);
			return;
		}
}

bool secret_cache__sync(struct secret_cache *s)
{
	const char *ref;

	for (size_t i = 0; experiment__secret(s->object->spec.e, i, &ref); i++) {
		if (!s->values)
			s->values = json_object();
		if (json_object_get(s->values, ref))
			continue;
		if (!api_call__is_idle(&s->get))
			return false;
		free(s->name);
		s->name = xstrndup(ref, strcspn(ref, "/"));
		api_call__send(&s->get, "GET", NULL, on_secret, "/api/v1/namespaces/%s/secrets/%s",
			       s->object->ns, s->name);
		return false;
	}
	return true;
}

const json_t *secret_cache__values(const struct secret_cache *s)
{
	return s->values;
}

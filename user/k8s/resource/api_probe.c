// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/resource/api_probe.h"

#include "k8s/client/json.h"
#include "lib/cleanup.h"
#include "lib/json.h"
#include "systems/transport/agent_link.h"

#include <ctype.h>
#include <string.h>

json_t *api_probe__request(const struct probe_spec *p)
{
	const struct custom_exchange *x = &p->health.exchange;

	return agent_link__is_used_by(x) ? json_loads(x->text, 0, NULL) : NULL;
}

bool api_probe__any(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_probes; i++)
		if (agent_link__is_used_by(&e->probes[i].health.exchange))
			return true;
	return false;
}

static void add_parameter(struct text *t, const char *key, const char *value)
{
	text__add(t, "&%s=", key);
	for (const unsigned char *c = (const unsigned char *)value; *c; c++)
		text__add(t, isalnum(*c) ? "%c" : "%%%02X", *c);
}

char *api_probe__path(const json_t *request, const char *ns, const char *pod)
{
	const char *version = json__text(request, "apiVersion", "");
	struct text t = {0};
	const json_t *word;
	size_t i;

	if (!api_probe__is_exec(request))
		return xasprintf("/%s/%s/namespaces/%s/%s/%s",
				 strchr(version, '/') ? "apis" : "api", version, ns,
				 json__text(request, "resource", ""),
				 json__text(request, "name", ""));
	text__add(&t, "/api/v1/namespaces/%s/pods/%s/exec?stdout=true&stderr=true", ns, pod);
	if (json_object_get(request, "container"))
		add_parameter(&t, "container", json__text(request, "container", ""));
	json_array_foreach(json_object_get(request, "argv"), i, word)
		add_parameter(&t, "command", json_string_value(word));
	return text__take(&t);
}

const char *api_probe__binding(const json_t *request)
{
	return api_probe__is_exec(request) ? "chaos-exec --clusterrole=chaos-agent-exec"
					   : "chaos-state --clusterrole=view";
}

json_t *api_probe__permission(const json_t *request, const char *ns)
{
	const char *version = json__text(request, "apiVersion", ""), *slash = strchr(version, '/');

	if (api_probe__is_exec(request))
		return json_pack("{s:s,s:s,s:s,s:s}", "namespace", ns, "verb", "get", "resource",
				 "pods", "subresource", "exec");
	return json_pack("{s:s,s:s,s:s%,s:O,s:O}", "namespace", ns, "verb", "get", "group", version,
			 (size_t)(slash ? slash - version : 0), "resource",
			 json_object_get(request, "resource"), "name",
			 json_object_get(request, "name"));
}

/* --- exec ------------------------------------------------------------------------------------- */

enum { OPCODE_CONTINUATION, OPCODE_CONTROL = 8 };
enum { CHANNEL_STDOUT = 1, CHANNEL_STDERR, CHANNEL_STATUS };

/* The first byte of each message is its channel. A server does not mask its frames (RFC 6455). */
static void split_channels(const uint8_t *at, size_t left, struct text *output, struct text *status)
{
	int channel = -1;

	while (left >= 2) {
		const unsigned int opcode = at[0] & 0x0f, size = at[1] & 0x7f;
		const size_t header = size == 127 ? 10 : size == 126 ? 4 : 2;
		uint64_t len = header == 2 ? size : 0;
		const char *data;

		for (size_t i = 2; i < header && i < left; i++)
			len = len << 8 | at[i];
		if (left < header || len > left - header)
			return;
		data = (const char *)at + header;
		at += header + len;
		left -= header + len;
		if (opcode >= OPCODE_CONTROL)
			continue;
		if (opcode != OPCODE_CONTINUATION)
			channel = -1;
		if (channel < 0 && len) {
			channel = (uint8_t)*data++;
			len--;
		}
		if (len && channel >= CHANNEL_STDOUT && channel <= CHANNEL_STATUS)
			text__put(channel == CHANNEL_STATUS ? status : output, data, len);
	}
}

int api_probe__exec_result(const char *frames, size_t len, struct text *ret)
{
	_cleanup_(cleanup_text) struct text output = {0}, text = {0};
	json_auto_t *status = NULL;
	const json_t *cause;
	long code = AGENT_NO_RESULT;
	size_t i;

	split_channels((const uint8_t *)frames, len, &output, &text);
	status = text.n ? kube_json__load(text.v, text.n) : NULL;
	if (!strcmp(json__text(status, "status", ""), "Success"))
		code = 0;
	json_array_foreach(json_object_get(json_object_get(status, "details"), "causes"), i, cause)
		if (!strcmp(json__text(cause, "reason", ""), "ExitCode"))
			code = strtol(json__text(cause, "message", ""), NULL, 10)
				       ?: AGENT_NO_RESULT;
	if (code < 0 || code > 255) {
		text__add(ret, "%s",
			  json__text(status, "message", "the command has no exit status"));
		return AGENT_NO_RESULT;
	}
	if (output.n)
		text__put(ret, output.v, output.n);
	return (int)code;
}

/* --- state ------------------------------------------------------------------------------------ */

/* As in `kubectl wait`, a condition that is missing is not true. */
static int condition_result(const char *type, const json_t *obj, struct text *ret)
{
	const char *value = "missing";
	const json_t *c;
	size_t i;

	json_array_foreach(kube__status(obj, "conditions"), i, c)
		if (!strcasecmp(json__text(c, "type", ""), type))
			value = json__text(c, "status", value);
	text__add(ret, "the condition %s is %s", type, value);
	return strcmp(value, "True") != 0;
}

/* Returns the member of @obj with which *@path begins, and skips it. A key may contain dots. */
static const json_t *next_member(const json_t *obj, const char **path)
{
	const json_t *member = NULL;
	const char *end = *path;

	while (*end && !member) {
		end += strcspn(end, ".");
		member = json_object_getn(obj, *path, (size_t)(end - *path));
		end += *end == '.';
	}
	*path = end;
	return member;
}

int api_probe__state_result(const json_t *request, const json_t *obj, struct text *ret)
{
	const char *field = json__text(request, "field", NULL), *path;
	_cleanup_free_ char *json = NULL;

	if (!field)
		return condition_result(json__text(request, "condition", ""), obj, ret);
	path = field + (*field == '.');
	for (const char *rest = path; *rest && obj && !json_is_null(obj);) {
		const size_t digits = strspn(rest, "0123456789");

		/* What kube_json__load() has left out must not get the default. */
		if (json_object_get(obj, KUBE_TRUNCATED) ||
		    (json_is_false(obj) && !strncmp(path, "metadata", 8))) {
			text__add(ret, "the object is too large to read %s", field);
			return AGENT_NO_RESULT;
		}
		if (json_is_object(obj)) {
			obj = next_member(obj, &rest);
			continue;
		}
		/* Nor must a path that no object of this kind can have. */
		if (!json_is_array(obj) || !digits || (rest[digits] && rest[digits] != '.')) {
			text__add(ret, "%.*s is %s, so there is no field %s",
				  (int)(rest - 1 - path), path,
				  json_is_array(obj) ? "a list, which needs an index"
						     : "a single value",
				  field);
			return AGENT_NO_RESULT;
		}
		obj = json_array_get(obj, strtoul(rest, NULL, 10));
		rest += digits + (rest[digits] == '.');
	}
	if (!obj || json_is_null(obj))
		obj = json_object_get(request, "default");
	if (!obj) {
		text__add(ret, "the object has no field %s, and the probe no `default`", field);
		return AGENT_NO_RESULT;
	}
	json = json_dumps(obj, JSON_COMPACT | JSON_ENCODE_ANY);
	text__add(ret, "%s", json_string_value(obj) ?: json);
	return 0;
}

// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/client/json.h"
#include "k8s/client/kube.h"

/* Each value except the first follows a bracket, a comma or a colon. */
static bool within_bounds(const char *text, size_t len)
{
	size_t depth = 0, values = 1;
	bool in_string = false;

	for (size_t i = 0; i < len; i++) {
		char c = text[i];

		if (in_string) {
			i += c == '\\';
			in_string = c != '"';
			continue;
		}
		in_string = c == '"';
		if (c == '{' || c == '[')
			depth++;
		else if ((c == '}' || c == ']') && depth)
			depth--;
		values += c == '{' || c == '[' || c == ',' || c == ':';
		if (depth > KUBE_DEPTH_MAX || values > KUBE_VALUES_MAX)
			return false;
	}
	return true;
}

json_t *kube_json__load(const char *text, size_t len)
{
	/* A \u0000 in one annotation must not make the whole list unreadable. */
	size_t flags = JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL;

	return within_bounds(text, len) ? json_loadb(text, len, flags, NULL) : NULL;
}

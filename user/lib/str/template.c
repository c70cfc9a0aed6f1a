// SPDX-License-Identifier: GPL-2.0-only
#include "lib/str/template.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/text.h"

#include <arpa/inet.h>
#include <string.h>

/* True if @value is an IPv6 address that becomes the host of a URL, and so needs brackets. */
static bool needs_brackets(const struct text *before, const char *value)
{
	struct in6_addr addr;

	return before->n >= 3 && !memcmp(before->v + before->n - 3, "://", 3) &&
	       inet_pton(AF_INET6, value, &addr) == 1;
}

char *template__expand(const char *template, const char *(*lookup)(const char *name, void *arg),
		       void *arg, struct error *err)
{
	_cleanup_(cleanup_text) struct text text = {0};

	for (const char *s = template; *s;) {
		_cleanup_free_ char *name = NULL;
		const char *end, *value;

		if (s[0] != '$' || (s[1] != '$' && s[1] != '{')) {
			text__put(&text, s++, 1);
			continue;
		}
		if (s[1] == '$') {
			text__put(&text, "$", 1);
			s += 2;
			continue;
		}
		end = strchr(s, '}');
		if (!end) {
			err__set(err, -EINVAL, "`%.24s`: `${` without `}`; `$$` gives a `$`", s);
			return NULL;
		}
		name = xstrndup(s + 2, (size_t)(end - s - 2));
		value = lookup(name, arg);
		if (!value) {
			err__set(err, -EINVAL, "unknown `${%.64s}`; `$${` gives a `${`", name);
			return NULL;
		}
		text__add(&text, needs_brackets(&text, value) ? "[%s]" : "%s", value);
		s = end + 1;
	}
	return text__take(&text);
}

bool template__is_in_pattern(const char *pattern)
{
	return strstr(pattern, "${") || strstr(pattern, "$$");
}

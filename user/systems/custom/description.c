// SPDX-License-Identifier: GPL-2.0-only
#include "systems/custom/description.h"
#include "lib/cleanup.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <errno.h>
#include <math.h>

const char *const custom_pattern_names[CUSTOM_PATTERNS] = {
	[CUSTOM_NOT_LEADER] = "not_leader",
	[CUSTOM_UNKNOWN] = "unknown",
	[CUSTOM_FAIL] = "fail",
	[CUSTOM_NONE] = "none",
	[CUSTOM_OK] = "ok",
	[CUSTOM_VALUE] = "value",
};

const struct custom_exchange *custom__find(const struct custom_workload *w, const char *check,
					   const char *action)
{
	for (size_t i = 0; i < w->n_exchanges; i++)
		if (!strcmp(w->exchanges[i].check, check) &&
		    (!action || !strcmp(w->exchanges[i].action, action)))
			return &w->exchanges[i];
	return NULL;
}

const struct custom_exchange *custom__request(const struct custom_workload *w)
{
	return custom__find(w, "none", "request") ?: custom__find(w, "set", "add") ?:
	       custom__find(w, "register", "write") ?: custom__find(w, "counter", "inc") ?:
	       custom__find(w, "queue", "push");
}

bool custom_exchange__sends(const struct custom_exchange *x, const char *variable)
{
	bool found = strstr(x->text ?: "", variable) || strstr(x->body ?: "", variable);

	for (size_t i = 0; i < x->http.n_headers; i++)
		found |= strstr(x->http.headers[i].value ?: "", variable) != NULL;
	return found;
}

bool custom_exchange__uses(const struct custom_exchange *x, const char *variable)
{
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++)
		if (strstr(x->patterns[i] ?: "", variable))
			return true;
	return custom_exchange__sends(x, variable);
}

bool custom__has_keys(const struct custom_workload *w, const char *check)
{
	for (const struct custom_exchange *x = w->exchanges; x < w->exchanges + w->n_exchanges; x++)
		if (!strcmp(x->check, check) && custom_exchange__uses(x, "${key}"))
			return true;
	return false;
}

bool custom__names_refusals(const struct custom_workload *w)
{
	return w->n_exchanges && w->exchanges->patterns[CUSTOM_NOT_LEADER];
}

bool custom__drains(const struct custom_workload *w)
{
	return !custom__find(w, "queue", "list");
}

bool custom__runs_commands(const struct custom_workload *w)
{
	for (size_t i = 0; i < w->n_exchanges; i++)
		if (w->exchanges[i].via == VIA_COMMAND)
			return true;
	return w->session;
}

char **custom_exchange__secret(struct custom_exchange *x, size_t *i, const char **ret_ref)
{
	if (x->sql.login.password_ref && !(*i)--) {
		*ret_ref = x->sql.login.password_ref;
		return &x->sql.login.password;
	}
	return http_options__secret(&x->http, i, ret_ref);
}

void custom_exchange__reset(struct custom_exchange *x)
{
	for (size_t i = 0; i < CUSTOM_PATTERNS; i++)
		free(x->patterns[i]);
	http_options__reset(&x->http);
	free(x->text);
	free(x->missing_targets);
	free(x->method);
	free(x->body);
	free(x->comparison);
	free(x->sql.system);
	free(x->sql.host);
	free(x->sql.login.user);
	free(x->sql.login.password);
	free(x->sql.login.password_ref);
	free(x->sql.login.database);
}

void custom__free(struct custom_workload *w)
{
	if (!w)
		return;
	for (size_t i = 0; i < w->n_exchanges; i++)
		custom_exchange__reset(&w->exchanges[i]);
	free(w->exchanges);
	free(w->setup);
	free(w->session);
	free(w->hello);
	free(w->ready);
	free(w);
}

bool comparison__number(const char *text, long double *ret)
{
	char *end;
	const long double x = strtold(text, &end);

	if (end == text || end[strspn(end, " \t\r")] || !isfinite(x))
		return false;
	*ret = x;
	return true;
}

int comparison__apply(const char *comparison, long double x)
{
	static const struct {
		const char *name;
		bool less, equal, greater;
	} operators[] = {{"==", false, true, false}, {"!=", true, false, true},
			 {"<=", true, true, false},  {">=", false, true, true},
			 {"<", true, false, false},  {">", false, false, true}};
	long double limit;

	for (size_t i = 0; i < ARRAY_SIZE(operators); i++) {
		const size_t n = strlen(operators[i].name);

		if (!strncmp(comparison, operators[i].name, n) &&
		    comparison__number(comparison + n, &limit))
			return x < limit   ? operators[i].less
			       : x > limit ? operators[i].greater
					   : operators[i].equal;
	}
	return -EINVAL;
}

static int hex_value(char c)
{
	const char *digits = "0123456789abcdef", *p = strchr(digits, tolower((unsigned char)c));

	return c && p ? (int)(p - digits) : -1;
}

bool custom__unescape(char *s)
{
	static const char names[] = "nrt\\\"", values[] = "\n\r\t\\\"";
	char *out = s;

	for (; *s; s++) {
		const char *name;

		if (*s != '\\') {
			*out++ = *s;
			continue;
		}
		s++;
		name = *s ? strchr(names, *s) : NULL;
		if (name) {
			*out++ = values[name - names];
		} else if (*s == 'x' && hex_value(s[1]) >= 0 && hex_value(s[2]) >= 0) {
			*out = (char)(hex_value(s[1]) * 16 + hex_value(s[2]));
			if (!*out++)
				return false;
			s += 2;
		} else {
			return false;
		}
	}
	*out = '\0';
	return true;
}

static bool uses_endpoint_address(const char *template)
{
	return template && strstr(template, ".ip}");
}

bool custom__uses_endpoint_addresses(const struct custom_workload *w)
{
	for (size_t i = 0; i < w->n_exchanges; i++)
		if (uses_endpoint_address(w->exchanges[i].text))
			return true;
	return uses_endpoint_address(w->session);
}

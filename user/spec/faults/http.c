// SPDX-License-Identifier: GPL-2.0-only
/* http.c: `match.http`, which matches HTTP requests (bpf/lib/http.h). */
#include "spec/faults/match.h"
#include "spec/parser/admission.h"
#include "lib/cleanup.h"

#include <ctype.h>
#include <string.h>

/* RFC 9110 5.6.2 */
#define TOKEN_CHARS "!#$%&'*+-.^_`|~"

static const char *const methods[] = {"GET",	 "HEAD",  "POST",    "PUT", "DELETE",
				      "OPTIONS", "PATCH", "CONNECT", NULL};

static bool is_too_long(struct reader *r, const struct yaml_node *n, size_t size)
{
	if (n->kind != YAML_SCALAR || strlen(n->text) < size)
		return false;
	reader__invalid(r, n, "is too long; expected at most %zu characters", size - 1);
	return true;
}

static void read_method(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct http_match *h = obj;
	char hint[HINT_SIZE] = "";
	const char *text = n->kind == YAML_SCALAR ? n->text : "";
	const size_t len = strlen(text);
	size_t capitals = 0;

	if (is_too_long(r, n, sizeof(h->method)))
		return;
	while (text[capitals] >= 'A' && text[capitals] <= 'Z')
		capitals++;
	if (len && capitals == len) {
		memcpy(h->method, text, len + 1);
		return;
	}
	reader__invalid(r, n, "is not a valid method; expected upper case, e.g. GET%s",
			reader__hint(r, text, methods, ARRAY_SIZE(methods) - 1, hint));
}

static void read_path(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct http_match *h = obj;
	const char *text = n->kind == YAML_SCALAR ? n->text : "";
	const size_t len = strlen(text);

	if (reader__reject_variables(r, n) || is_too_long(r, n, sizeof(h->path)))
		return;
	if (!len || (!strchr("/*", *text) && strncmp(text, "http", 4)) || strpbrk(text, " ?#") ||
	    strchr(text, '*') != strrchr(text, '*')) {
		reader__invalid(
			r, n,
			"is not a valid path; expected an absolute path without a query string, with at most one `*`, e.g. /api/*");
		return;
	}
	memcpy(h->path, text, len + 1);
}

static void read_header(struct reader *r, const struct yaml_node *n, void *obj)
{
	struct http_match *h = obj;
	const char *text = n->kind == YAML_SCALAR ? n->text : "", *star = strchr(text, '*');
	const size_t len = strlen(text);
	size_t name = 0;

	if (reader__reject_variables(r, n))
		return;
	while (isalnum((unsigned char)text[name]) ||
	       (text[name] && strchr(TOKEN_CHARS, text[name])))
		name++;
	if (name && len < sizeof(h->header) && (!text[name] || text[name] == ':') &&
	    !strpbrk(text, "\r\n") && (!star || (star > text + name && !star[1]))) {
		memcpy(h->header, text, len + 1);
		return;
	}
	reader__invalid(
		r, n,
		"is not a valid header; expected its name, or `Name: value` with at most one `*`, at the end");
}

static const struct option_def options[] = {
	OPTION("method", CUSTOM, .parse = read_method, .value_type = OPTION_STRING,
	       .example = "GET", .help = "HTTP method."),
	OPTION("path", CUSTOM, .parse = read_path, .value_type = OPTION_STRING,
	       .example = "\"/api/*\"",
	       .help = "Path without the query string; `*` matches any string."),
	OPTION("header", CUSTOM, .parse = read_header, .value_type = OPTION_STRING,
	       .example = "\"X-Tenant: acme\"",
	       .help = "Header name, optionally with a value; a trailing `*` matches any string."),
};

/* clang-format off */
static const struct cel_rule policy[] = {
	{CEL_MATCH("'method'", "^[A-Z]{1,16}$"), "`method` is not valid; expected upper case, e.g. GET"},
	{CEL_EACH("'path'", "v.matches('^((/|http)[^ ?#*]*[*]?|[*])[^ ?#*]*$') && !v.contains('${') && size(v) <= 255"),
	 "`path` is not valid; expected no query or variable, and at most one `*`, e.g. /api/*"},
	{CEL_EACH("'header'", "v.matches(r'^" TOKEN_REGEX "(:[^*\\r\\n]*[*]?)?$') && !v.contains('${') && size(v) <= 255"),
	 "`header` is not valid; expected its name, or `Name: value` with at most one `*`, at the end"},
	{0},
};
/* clang-format on */

const struct option_table http__options = KEYS(
	"a request",
	"Matches cleartext HTTP/1.1 requests and their responses. The shorthand is \"GET /api/*\", optionally followed by a header.",
	options, .scalar = "^([A-Z]+|([A-Z]+ )?[/*h][^ ?#]*( .+)?)$", .policy = policy);

/* Parses one token of the shorthand at @text, and returns the start of the next. */
static const char *read_word(struct reader *r, const struct yaml_node *n, const char *text,
			     size_t len,
			     void (*read)(struct reader *, const struct yaml_node *, void *),
			     struct http_match *h)
{
	_cleanup_free_ char *word = xstrndup(text, len);
	struct yaml_node part = *n;

	part.text = word;
	read(r, &part, h);
	return text + len + strspn(text + len, " ");
}

void http__parse(struct reader *r, const struct yaml_node *n, void *match)
{
	struct http_match *h = match;
	const char *text = n->text;

	h->set = true;
	if (!yaml__is_string(n)) {
		reader__table(r, n, &http__options, h);
		return;
	}
	if (isalpha((unsigned char)*text) && strncmp(text, "http", 4) != 0)
		text = read_word(r, n, text, strcspn(text, " "), read_method, h);
	if (*text)
		text = read_word(r, n, text, strcspn(text, " "), read_path, h);
	if (*text)
		read_word(r, n, text, strlen(text), read_header, h);
}

void http__describe(const struct http_match *h, struct text *t)
{
	if (!h->set)
		return;
	text__add(t, " requests");
	if (*h->method)
		text__add(t, " %s", h->method);
	if (*h->path)
		text__add(t, " %s", h->path);
	if (*h->header)
		text__add(t, " with %s", h->header);
	if (h->ratio > 0)
		text__add(t, ", %.4g%% of them", 100 * h->ratio);
}

static void compile_header(const char *header, struct chaos_http *ret)
{
	const char *colon = strchrnul(header, ':');
	const char *value = colon + (*colon == ':');
	const char *star = strchr(value, '*');

	ret->header[ret->n_header++] = '\n';
	for (const char *c = header; c < colon; c++)
		ret->header[ret->n_header++] = (__u8)tolower((unsigned char)*c);
	ret->header[ret->n_header++] = ':';
	ret->n_name = ret->n_header;
	for (const char *c = value + strspn(value, " "); *c && c != star; c++)
		ret->header[ret->n_header++] = (__u8)tolower((unsigned char)*c);
	if (ret->n_header > ret->n_name && !star)
		ret->header[ret->n_header++] = '\r';
}

void http__compile(const struct http_match *h, struct chaos_rule *ret)
{
	char method[sizeof(h->method) + 1];

	snprintf(method, sizeof(method), "%s%s", h->method, *h->method ? " " : "");
	fault_rule__pattern(&ret->text, method, *h->path ? h->path : "*");
	ret->http.any_method = !*h->method;
	ret->http.ratio = match__ratio(h->ratio);
	if (*h->header)
		compile_header(h->header, &ret->http);
}

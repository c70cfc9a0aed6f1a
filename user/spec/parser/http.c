// SPDX-License-Identifier: GPL-2.0-only
#include "spec/parser/http.h"
#include "spec/parser/context.h"
#include "lib/cleanup.h"
#include "systems/system.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

bool parse_is_token(const char *s)
{
	static const char symbols[] = "!#$%&'*+-.^_`|~"; /* RFC 9110, 5.6.2 */

	for (; *s; s++)
		if (!(*s >= '0' && *s <= '9') && !((*s | 32) >= 'a' && (*s | 32) <= 'z') &&
		    !strchr(symbols, *s))
			return false;
	return true;
}

/*
 * Reports a header whose last word is $NAME or ${NAME}, which a shell would expand. The name must
 * be in upper case, unlike our variables and the $ in a query language or a password hash.
 */
static bool refuse_environment(struct reader *r, const struct yaml_node *n, const char *header)
{
	const char *space = strrchr(n->text, ' '), *word = space ? space + 1 : n->text;
	const bool braces = !strncmp(word, "${", 2);
	const char *name = word + (*word == '$') + braces;
	const int len = (int)strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
	_cleanup_free_ char *form = NULL;

	if (*word != '$' || !isupper((unsigned char)*name) ||
	    strcmp(name + len, braces ? "}" : "") != 0)
		return false;
	if (!strcasecmp(header, "Authorization") && !strncasecmp(n->text, "Bearer ", 7))
		form = xasprintf("`token: {env: %.*s}` instead of the header", len, name);
	else
		form = xasprintf("`%.64s: {env: %.*s}`%s", header, len, name,
				 space ? " with the whole value in the variable" : "");
	reader__error(r, n->pos,
		      "`%.64s`: environment variables are not expanded; use %s; `$$` gives a `$`",
		      word, form);
	return true;
}

static void read_value(struct reader *r, const struct yaml_node *n, struct http_header *x)
{
	if (n->kind == YAML_MAPPING)
		return parse_secret(r, n, &x->secret.text, &x->secret.ref);
	if (!reader__string(r, n, "the header's value", &x->value))
		return;
	if (strpbrk(x->value, "\r\n"))
		reader__error(r, n->pos, "a header value must be a single line");
	else if (strstr(x->value, "{env:") || strstr(x->value, "{file:"))
		reader__error(
			r, n->pos,
			"a reference within a string would be sent as it stands; use `token: {env: NAME}` for a bearer token, or `%.64s: {env: NAME}` with the whole value in the variable",
			x->name);
	else if (!refuse_environment(r, n, x->name) &&
		 !parse_refuse_environment(r, n->pos, n->text))
		free(parse_expand_template(r, n, true));
}

void parse_headers(struct reader *r, const struct yaml_node *n, void *options)
{
	struct http_options *o = options;
	const size_t n_pairs = reader__pairs(r, n, "names of headers with their values");

	for (size_t i = 0; i < n_pairs; i++) {
		const struct yaml_node *name = n->items[2 * i];
		struct http_header *x = ARRAY_ADD(o->headers, o->n_headers);

		x->name = xstrdup(name->text);
		if (!*name->text || !parse_is_token(name->text))
			reader__error(r, name->pos, "`%.64s` is not a valid header name",
				      name->text);
		read_value(r, n->items[2 * i + 1], x);
	}
}

void parse_body(struct reader *r, const struct yaml_node *n, void *text)
{
	if (n->kind != YAML_SCALAR)
		reader__expected(r, n, "a string; put JSON in quotes, as in `'{\"id\": 1}'`");
	else if (reader__string(r, n, "the data to send", text) &&
		 !parse_refuse_environment(r, n->pos, n->text))
		free(parse_expand_template(r, n, true));
}

void parse_token(struct reader *r, const struct yaml_node *n, void *options)
{
	struct http_options *o = options;
	struct http_header *x;

	for (size_t i = 0; i < o->n_headers; i++)
		if (!strcasecmp(o->headers[i].name, "Authorization"))
			reader__error(r, n->pos,
				      "`token` and the header Authorization; expected one of them");
	if (n->text && !strncasecmp(n->text, "Bearer ", strlen("Bearer ")))
		reader__error(r, n->pos, "expected the token alone, since chaos adds `Bearer `");
	x = ARRAY_ADD(o->headers, o->n_headers);
	x->name = xstrdup("Authorization");
	x->value = xstrdup("Bearer ");
	parse_secret(r, n, &x->secret.text, &x->secret.ref);
}

void parse_pem(struct reader *r, const struct yaml_node *n, void *secret)
{
	struct secret_value *s = secret;
	const bool local = r->ctx->scope == EXPERIMENT_LOCAL;
	_cleanup_free_ char *path = NULL;

	if (!local && yaml__get(n, "secretKeyRef"))
		parse_secret(r, n, &s->text, &s->ref);
	else if (!local)
		reader__error(
			r, n->pos,
			"a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}");
	else if (reader__string(r, n, "the path of a PEM file", &path))
		s->ref = xasprintf("pem:%s", path);
}

void parse_tls_switch(struct reader *r, const struct yaml_node *n, void *tls_options)
{
	struct tls_options *t = tls_options;

	if (reader__bool(r, n, &t->enabled))
		t->disabled = !t->enabled;
}

void parse_check_tls(struct reader *r, const struct yaml_node *n, const char *url)
{
	static const char *const tls_keys[] = {"ca_file", "cert_file", "key_file", "insecure"};

	for (size_t i = 0; url && !strncmp(url, "http://", 7) && i < ARRAY_SIZE(tls_keys); i++)
		if (!yaml__is(yaml__get(n, tls_keys[i]), "false"))
			reader__reject_key(r, n, tls_keys[i],
					   "only applies to a URL with https://");
	if (url)
		reader__reject_key(r, n, "tls",
				   "does not apply with a URL; expected https:// in it");
	else if (yaml__is(yaml__get(n, "tls"), "false") &&
		 (yaml__get(n, "ca_file") || yaml__get(n, "cert_file") ||
		  yaml__is(yaml__get(n, "insecure"), "true")))
		reader__reject_key(r, n, "tls",
				   "is false, but `ca_file`, `cert_file` and `insecure` imply TLS");
	if (!yaml__get(n, "cert_file"))
		reader__reject_key(r, n, "key_file", "needs `cert_file`");
	if (yaml__is(yaml__get(n, "insecure"), "true"))
		reader__reject_key(r, n, "ca_file",
				   "has no effect with `insecure`; expected one of them");
}

void parse_check_login(struct reader *r, const struct yaml_node *n, const char *system)
{
	/* The others have a default user, or accept an empty one. */
	if (!yaml__get(n, "user") && system__has("etcd kafka memcached nats zookeeper", system))
		reader__reject_key(r, n, "password", "needs `user`");
	if (yaml__get(n, "user"))
		reader__reject_key(r, n, "token", "and `user`; expected one of them");
}

void parse_statuses(struct reader *r, const struct yaml_node *n, struct statuses *ret)
{
	const size_t n_items = reader__list(r, n, "status codes or ranges, e.g. [200..299, 429]");

	*ret = (struct statuses){0};
	for (size_t i = 0; i < n_items; i++) {
		unsigned int lo = 1, hi = 0;

		parse_status(r, reader__item(n, i), &lo, &hi);
		statuses__add(ret, lo, hi);
	}
}

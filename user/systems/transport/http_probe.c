// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/http_probe.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/memory.h"

#include <string.h>

#define RESPONSE_MAX (16 * 1024 * 1024) /* NATS lists all its streams */
#define TOKEN_MAX 8192			/* the token of a service account has about 1 KiB */

/* Read the first line of @file. */
static int read_token(const char *file, char **ret, struct error *err)
{
	_cleanup_free_ char *token = NULL;
	size_t len;
	int r = file__read(file, TOKEN_MAX, &token, &len);

	if (r)
		return err__set(err, r, "%s: %s", file, strerror(-r));
	token[strcspn(token, "\r\n")] = '\0';
	if (!*token)
		return err__set(err, -EINVAL, "%s: no token in the first line", file);
	*ret = TAKE_PTR(token);
	return 0;
}

int http_probe__open(void *state, struct error *err)
{
	struct http_probe *p = state;
	const struct probe_config *c = p->role.config;
	const char *prefix = p->role.ops->token_header;
	const bool basic = !p->role.ops->native_auth;
	_cleanup_free_ char *from_file = NULL;
	char base[HTTP_BASE_SIZE];
	int r = 0;

	http__init(&p->http, RESPONSE_MAX);
	http__base(base, sizeof(base), c->ip, c->port, &c->tls);
	p->base = xstrdup(c->url ? c->url : base);
	for (size_t n = strlen(p->base); n && p->base[n - 1] == '/'; n--)
		p->base[n - 1] = '\0';
	if (prefix && !c->token && c->token_file)
		r = read_token(c->token_file, &from_file, err);
	if (r)
		return r;
	if (prefix)
		http__set_token(&p->http, prefix, c->token ?: from_file);
	http__authorize(&p->http, basic ? c->user : NULL, basic ? c->password : NULL, &c->tls);
	return 0;
}

void http_probe__close(void *state)
{
	struct http_probe *p = state;

	http__reset(&p->http);
	free(p->base);
}

long http_probe__request(struct http_probe *p, const char *path, const char *json,
			 int64_t deadline_ns, struct sample *s)
{
	_cleanup_free_ char *url = xasprintf("%s%s", p->base, path);
	int r = http__request(&p->http, url, json, deadline_ns);
	if (!r && p->http.truncated)
		r = -EMSGSIZE;
	s->recv_ns = clock__now();
	if (!r)
		return p->http.status;
	sample__errno(s, r);
	return 0;
}

bool http_probe__get(struct http_probe *p, const char *path, const char *json, int64_t deadline_ns,
		     struct sample *s)
{
	long status = http_probe__request(p, path, json, deadline_ns, s);

	if (status && status != 200)
		sample__error(s, "HTTP status %ld", status);
	return status == 200;
}

json_t *response__parse_json(const char *body, size_t len)
{
	return body ? json_loadb(body, len, JSON_REJECT_DUPLICATES, NULL) : NULL;
}

bool response__copy_string(const json_t *text, char *buf, size_t size)
{
	const char *s = json_string_value(text);
	size_t n = s ? strlen(s) : 0;

	if (!s || n >= size || n != json_string_length(text))
		return false;
	for (size_t i = 0; i < n; i++)
		if ((unsigned char)s[i] < ' ' || s[i] == 0x7f)
			return false;
	memcpy(buf, s, n + 1);
	return true;
}

/* SPDX-License-Identifier: GPL-2.0-only */
/* http_probe.h: helpers for drivers that query the role over HTTP. */
#ifndef CHAOS_SYSTEMS_HTTP_PROBE_H
#define CHAOS_SYSTEMS_HTTP_PROBE_H

#include "lib/cleanup.h"
#include "systems/transport/http.h"
#include "systems/role.h"

/* The first member of such a driver's probe state. */
struct http_probe {
	struct role_probe role;
	struct http http;
	char *base;	/* http://HOST:PORT, without a slash at the end */
	char self[128]; /* the system's own name for this node; "" = not known yet */
};

/* open() and close() of role_ops. If role_ops.token_header is set, requests have a token. */
int http_probe__open(void *state, struct error *err);
void http_probe__close(void *state);

/*
 * GET base + @path, or POST @json if it is not NULL, and set s->recv_ns. Returns the HTTP status,
 * with the response in p->http, or 0 with the error in @s.
 */
long http_probe__request(struct http_probe *p, const char *path, const char *json,
			 int64_t deadline_ns, struct sample *s);
/* The same, but any status other than 200 is an error too. Returns true for 200. */
bool http_probe__get(struct http_probe *p, const char *path, const char *json, int64_t deadline_ns,
		     struct sample *s);

/* Parse a response body. Returns a new reference, or NULL for invalid JSON or duplicate keys. */
json_t *response__parse_json(const char *body, size_t len);
/* Copy @text into @buf if it is a printable string that fits; false if not. */
bool response__copy_string(const json_t *text, char *buf, size_t size);

#endif

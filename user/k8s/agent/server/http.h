/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * http.h: a small read-only HTTP server (libmicrohttpd). It runs in the agent's event loop, not in
 * a thread. So a page never shows a half-finished change, and an answer proves that the loop is
 * running. Only GET and HEAD. Each connection has one request of at most 16 KiB, and is closed
 * after 10 s. At most HTTP_CONNECTIONS_MAX connections, and at most 16 from one address. The last
 * 16 are reserved for this machine, so that other clients cannot block the kubelet's probes.
 */
#ifndef CHAOS_AGENT_HTTP_H
#define CHAOS_AGENT_HTTP_H

#include "lib/error.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { HTTP_CONNECTIONS_MAX = 64 };

struct http_query {
	const char *path;  /* without the query */
	const char *token; /* of `Authorization: Bearer`; NULL: there is none */
	bool local;	   /* from this machine */
};

struct http_page {
	int status; /* 200, 404, 503, ...; HTTP_LATER: ask again after http_server__resume() */
	const char *type; /* Content-Type; not owned */
	char *body;	  /* from malloc(); taken over */
	size_t len;
	bool gzip; /* the body is compressed */
};

#define HTTP_LATER (-1)

/* Make the page that is asked for. If @ret stays zeroed the answer is 404. */
typedef void http_page_fn(void *arg, const struct http_query *rq, struct http_page *ret);

struct http_server;

/* "ADDR:PORT", "[ADDR6]:PORT" or ":PORT" (all addresses, IPv6 and IPv4), or -EINVAL. */
int http_server__check(const char *where, struct error *err);
/* Listen on @where. -EINVAL: bad address; other errors are those of bind(), with a message. */
int http_server__open(const char *where, http_page_fn *page, void *arg, struct http_server **ret,
		      struct error *err);
void http_server__close(struct http_server *s);

/* The descriptor to poll for POLLIN; -1 if @s is NULL. */
int http_server__fd(const struct http_server *s);
/* Handle what is ready. Returns when to call it again (CLOCK_MONOTONIC, ns; INT64_MAX: never). */
int64_t http_server__step(struct http_server *s);
/* Call the page function again for all requests that got HTTP_LATER. */
void http_server__resume(struct http_server *s);
uint16_t http_server__port(const struct http_server *s);

/* Make a page of one line of text. @fmt has no newline at its end. */
void http_page__words(struct http_page *p, int status, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

#endif

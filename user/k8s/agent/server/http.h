/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * http.h: a small read-only HTTP server (libmicrohttpd). It runs in the agent's event loop rather
 * than in a thread, so a page never shows a half-finished change, and a response proves that the
 * loop is running. It accepts only GET and HEAD. Each connection carries one request of at most 16
 * KiB, and is closed after 10 s. There are at most HTTP_CONNECTIONS_MAX connections, and at most 16
 * from one address. The last 16 are reserved for localhost, so that other clients cannot block the
 * kubelet's probes.
 */
#ifndef CHAOS_K8S_AGENT_SERVER_HTTP_H
#define CHAOS_K8S_AGENT_SERVER_HTTP_H

#include "lib/error.h"

#include <stddef.h>
#include <stdint.h>

enum { HTTP_CONNECTIONS_MAX = 64 };

struct server_request {
	const char *path;  /* without the query string */
	const char *token; /* from `Authorization: Bearer`, or NULL */
	bool local;	   /* from a loopback address */
	const char *host;  /* the Host header; NULL if it is missing, repeated or malformed */
};

struct server_response {
	int status;	  /* an HTTP status, or HTTP_LATER to retry after http_server__resume() */
	const char *type; /* Content-Type; not owned */
	char *body;	  /* from malloc(); the server takes ownership */
	size_t len;
	bool gzip;	    /* the body is compressed */
	const char *policy; /* Content-Security-Policy; NULL: a sandbox without any connection */
};

#define HTTP_LATER (-1)

/* Generate the requested page. If @ret stays zeroed, the response is 404. */
typedef void server_handler_fn(void *arg, const struct server_request *rq,
			       struct server_response *ret);

struct http_server;

/* Returns -EINVAL unless @address is "ADDR:PORT", "[ADDR6]:PORT" or ":PORT" (all addresses). */
int http_server__check(const char *address, struct error *err);
/* Listen on @address. Returns -EINVAL for an invalid address, or an error of bind(). */
int http_server__open(const char *address, server_handler_fn *handler, void *arg,
		      struct http_server **ret, struct error *err);
void http_server__close(struct http_server *s);

/* The descriptor to poll for POLLIN; -1 if @s is NULL. */
int http_server__fd(const struct http_server *s);
/* Handle what is ready. Returns when to call it again (CLOCK_MONOTONIC, ns; INT64_MAX: never). */
int64_t http_server__step(struct http_server *s);
/* Call the handler again for all requests that got HTTP_LATER. */
void http_server__resume(struct http_server *s);
uint16_t http_server__port(const struct http_server *s);

/* Set @p to one line of plain text. @fmt has no trailing newline. */
void server_response__printf(struct server_response *p, int status, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * http_options.h: the headers, TLS settings and protocol version that the user gives for HTTP
 * requests. Workloads, probes and custom systems have the same.
 */
#ifndef CHAOS_SYSTEMS_HTTP_OPTIONS_H
#define CHAOS_SYSTEMS_HTTP_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>

/* A set of HTTP status codes. */
#define STATUS_MAX 599
struct statuses {
	bool has[STATUS_MAX + 1];
};

static inline void statuses__add(struct statuses *s, unsigned int lo, unsigned int hi)
{
	while (lo <= hi)
		s->has[lo++] = true;
}

static inline bool statuses__has(const struct statuses *s, long status)
{
	return status >= 0 && status <= STATUS_MAX && s->has[status];
}

/* With @ref, the text is NULL until it has been read; see experiment__secret(). */
struct http_secret {
	char *text, *ref;
};

struct http_header {
	char *name;
	char *value;		   /* a template */
	struct http_secret secret; /* it follows the value, and is not expanded */
};

enum http_pem { PEM_CA, PEM_CERT, PEM_KEY, PEM_COUNT };

struct http_options {
	struct http_header *headers;
	size_t n_headers;
	struct http_secret pem[PEM_COUNT]; /* without a key, the certificate's file has it */
	bool insecure;			   /* the server's certificate is not verified */
	bool http2;			   /* by ALPN with TLS, otherwise with prior knowledge */
};

/* Iterates as experiment__secret() does, and subtracts the number of references in @o from *@i. */
char **http_options__secret(struct http_options *o, size_t *i, const char **ret_ref);
void http_options__reset(struct http_options *o);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * http_options.h: the headers, TLS settings and protocol version that the user gives for HTTP
 * requests. They are common to workloads, probes and custom systems.
 */
#ifndef CHAOS_SYSTEMS_HTTP_OPTIONS_H
#define CHAOS_SYSTEMS_HTTP_OPTIONS_H

#include "systems/transport/tls.h"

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

struct http_header {
	char *name;
	char *value;		    /* a template */
	struct secret_value secret; /* it follows the value, and is not expanded */
};

struct http_options {
	struct http_header *headers;
	size_t n_headers;
	struct tls_options tls;
	bool http2; /* by ALPN with TLS, otherwise with prior knowledge */
	bool follow_redirects;
};

/* Return the text of the key `token`, or NULL. */
const char *http_options__token(const struct http_options *o);
/* Like tls__secret(), for the TLS settings and then the headers. */
char **http_options__secret(struct http_options *o, size_t *i, const char **ret_ref);
void http_options__reset(struct http_options *o);

#endif

// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/http_options.h"

#include <stdlib.h>

char **http_options__secret(struct http_options *o, size_t *i, const char **ret_ref)
{
	for (size_t k = 0; k < o->n_headers + PEM_COUNT; k++) {
		struct http_secret *s =
			k < PEM_COUNT ? &o->pem[k] : &o->headers[k - PEM_COUNT].secret;

		if (s->ref && !(*i)--) {
			*ret_ref = s->ref;
			return &s->text;
		}
	}
	return NULL;
}

static void free_secret(struct http_secret *s)
{
	free(s->text);
	free(s->ref);
}

void http_options__reset(struct http_options *o)
{
	for (size_t i = 0; i < o->n_headers; i++) {
		free(o->headers[i].name);
		free(o->headers[i].value);
		free_secret(&o->headers[i].secret);
	}
	for (size_t i = 0; i < PEM_COUNT; i++)
		free_secret(&o->pem[i]);
	free(o->headers);
}

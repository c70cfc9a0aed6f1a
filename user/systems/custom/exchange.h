/* SPDX-License-Identifier: GPL-2.0-only */
/* exchange.h: one request of a client to a custom system, and its response. */
#ifndef CHAOS_SYSTEMS_CUSTOM_EXCHANGE_H
#define CHAOS_SYSTEMS_CUSTOM_EXCHANGE_H

#include "systems/transport/http.h"
#include "systems/transport/program.h"
#include "systems/custom/matcher.h"
#include "systems/store.h"

struct custom_store {
	struct store store;
	struct program session;
	int64_t started_ns; /* start time of a program that is not ready yet; else 0 */
	int fd;		    /* the connection; -1 = none */
	struct http http;
	bool has_http;
	bool connection_per_request; /* of HTTP */
	/* received data that is not used yet; for commands and HTTP, the whole response */
	char *buf;
	size_t len, cap;

	struct request_variables variables; /* of the current operation */
};

/*
 * Perform one exchange before the deadline of the store. @resp->outcome is OK if `ok` or `none`
 * matched, or if no pattern is required; otherwise @resp holds the error.
 */
void custom__exchange(struct custom_store *s, const struct custom_exchange *x,
		      struct match_result *match, struct response *resp);

/* store_ops.start, for a system with a `session`. */
bool custom__start_session(void *store);

/* Close the client's persistent session or connection. */
void custom__close_stream(struct custom_store *s);

#endif

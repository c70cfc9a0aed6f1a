/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * survey.h: finds the application on this host, and what it depends on. It sends a few HTTP
 * requests or gRPC health checks to the application, and compares the TCP sockets before and after
 * them. A connection that is new or has carried data is a call that these requests make.
 */
#ifndef CHAOS_CLI_INIT_SURVEY_H
#define CHAOS_CLI_INIT_SURVEY_H

#include "cli/init/services.h"
#include "lib/abi.h"

struct service_call {
	const struct app_service *from; /* NULL: not known */
	const struct app_service *to;
	struct chaos_addr caller; /* the address of the last connection that @to has accepted */
	bool used;		  /* during our requests; otherwise the connection was idle */
	bool from_host;		  /* a connection came from the network namespace of chaos */
	bool proxied;		  /* a connection goes through docker-proxy */
	bool kept;		  /* a connection is open after our requests, as in a pool */
	bool follows;		  /* it has begun and ended with our requests */
	size_t activity; /* new connections, and segments of older ones, since the previous snapshot */
};

struct survey_response {
	int status;	/* of HTTP, or a negative errno */
	bool untrusted; /* the server's certificate could not be verified, and was ignored */
	int grpc_status;
	int64_t elapsed_ns;
	struct chaos_addr peer; /* the address that has responded */
};

struct survey {
	struct snapshot snapshot;
	struct app_services services;
	bool *relevant; /* for each service: it belongs to the application */
	struct service_call *calls;
	size_t n_calls;

	const struct app_service *entry; /* the service that users call; NULL if it is not known */
	char *url;			 /* for the experiment file; NULL if nothing serves HTTP */
	char *body;			 /* of a POST, for the experiment file; NULL for a GET */
	bool guessed;			 /* the user has not given it */
	bool from_inside;		 /* it responds only in the namespace of @entry */
	bool grpc;			 /* @url is that of a gRPC server */
	struct survey_response response;
	int repeat_status; /* of HTTP, if later requests were rejected unlike the first; or 0 */
};

/* True if @url starts with http://, https://, grpc:// or, for gRPC over TLS, grpcs://. */
bool survey__is_supported_scheme(const char *url);

/*
 * @selectors are as for app_services__find(). @url is NULL or has a known scheme. With @body,
 * the requests to it are POSTs. @ret must be zeroed, must not be moved, and needs survey__reset()
 * also after an error.
 */
int survey__run(const char *const *selectors, size_t n, const char *url, const char *body,
		struct survey *ret, struct error *err);
void survey__reset(struct survey *v);

#endif

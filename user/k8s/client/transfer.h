/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * transfer.h: HTTP exchanges with the API server, on top of libcurl's multi interface. Requests
 * (kube.c) and watches (watch.c) are built from transfers. libcurl must not be called from its own
 * callbacks, so creating or cancelling a transfer only marks it; kube_transport__dispatch() does
 * the rest.
 */
#ifndef CHAOS_K8S_CLIENT_TRANSFER_H
#define CHAOS_K8S_CLIENT_TRANSFER_H

#include "k8s/client/kube.h"
#include "lib/text.h"

#include <curl/curl.h>
#include <poll.h>

/* The connections to one API server, with the credentials and the estimate of its clock. */
struct kube_transport;

struct transfer_call {
	char method[16];
	char *path, *content_type, *body; /* owned */
	int64_t timeout_ns;		  /* for the whole exchange */
	int64_t header_timeout_ns;	  /* for the status line; 0: none */
	size_t response_max;		  /* as in struct kube_request */
	const char *websocket;
};

struct transfer {
	/* These are private to transfer.c. */
	struct transfer *next;
	struct kube_transport *transport;
	int64_t sent_ns;
	bool dead;  /* to be freed after libcurl has returned */
	CURL *easy; /* NULL before the transfer starts */
	struct curl_slist *headers;
	char curl_error[CURL_ERROR_SIZE];

	/* These are set by the owner. on_headers() and on_data() are optional. */
	struct transfer_call call;
	int64_t due_ns; /* the earliest start */
	void (*on_headers)(struct transfer *t);
	/* Consumes the body of a 200 response. Without it, the body is collected in @body. */
	int (*on_data)(struct transfer *t, const char *data, size_t n);
	/* The exchange has ended; @t is freed afterwards. */
	void (*done)(struct transfer *t, CURLcode code);
	void *owner;

	/* The response so far. */
	int status; /* 0 before the headers have arrived */
	struct text body;
	int error;		/* the result of on_data(), or -EMSGSIZE */
	int64_t retry_after_ns; /* 0 without a Retry-After header */
	int network_error;	/* a negative errno, if there is no response */
};

/* Borrows @c. Fails like kube__open(). */
int kube_transport__open(struct kube_config *c, struct kube_transport **ret, struct error *err);
/* Cancels all transfers. Accepts NULL. */
void kube_transport__close(struct kube_transport *tp);
/* Start the transfers that are due, time out the late ones and free the cancelled ones. */
void kube_transport__dispatch(struct kube_transport *tp, int64_t now_ns);
/* Wait for the network or for @fds, at most until @until_ns, and run the transfers' callbacks. */
int kube_transport__poll(struct kube_transport *tp, struct pollfd *fds, size_t n_fds,
			 int64_t until_ns);
/* Run the credential plugin, if there is one, when the credentials expire or if @force is set. */
int kube_transport__refresh_credentials(struct kube_transport *tp, bool force, struct error *err);
/* See kube__clock(). */
bool kube_transport__clock(const struct kube_transport *tp, int64_t *ret_lo_ns, int64_t *ret_hi_ns);

/* Takes ownership of the strings in @call. */
struct transfer *transfer__new(struct kube_transport *tp, const struct transfer_call *call);
/* None of the callbacks of @t is called afterwards. Accepts NULL. */
void transfer__cancel(struct transfer *t);
/*
 * Write the error message of a completed transfer to @buf, or "" on success. @ret_body gets a new
 * reference to the JSON of the response, or NULL.
 */
void transfer__result(const struct transfer *t, CURLcode code, json_t **ret_body, char *buf,
		      size_t size);
/* True if @path is absolute and has no spaces, control characters or fragment. */
bool transfer__path_is_valid(const char *path);

#endif

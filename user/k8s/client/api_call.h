/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * api_call.h: asynchronous requests with backoff. An api_call is one kind of request about one
 * object, of which at most one is in flight. After a failure, the next one is delayed by an
 * exponential backoff with jitter, so that the agents of many nodes do not retry at the same time.
 */
#ifndef CHAOS_K8S_CLIENT_API_CALL_H
#define CHAOS_K8S_CLIENT_API_CALL_H

#include "k8s/client/kube.h"
#include "lib/backoff.h"

#include <jansson.h>
#include <stdint.h>

/* Access to the API server and the clocks; tests replace it. */
struct api_ops {
	int (*request)(void *arg, const struct kube_request *r); /* see kube__request() */
	void (*cancel)(void *arg, const void *request_arg);	 /* see kube__cancel() */
	int64_t (*now)(void *arg);				 /* CLOCK_MONOTONIC, ns */
	int64_t (*realtime)(void *arg);				 /* CLOCK_REALTIME, ns */
};

struct api_call;
/* Handles a response. It must call api_call__succeeded(). */
typedef void api_done_fn(struct api_call *c, const struct kube_response *resp);

struct api_call {
	const struct api_ops *ops;
	void *arg;	  /* for @ops */
	void *owner;	  /* for @done */
	const char *what; /* for messages */
	api_done_fn *done;
	bool busy; /* a request is in flight */
	struct backoff backoff;
	int64_t not_before_ns; /* CLOCK_MONOTONIC: the end of the backoff */
};

/* @node and @name seed the jitter. No other call in the cluster may use the same pair. */
void api_call__init(struct api_call *c, const struct api_ops *ops, void *arg, void *owner,
		    const char *what, const char *node, const char *name);
/* Cancel the request; @done will not be called. Accepts a zeroed @c. */
void api_call__cancel(struct api_call *c);

/* CLOCK_MONOTONIC and CLOCK_REALTIME, ns */
static inline int64_t api_call__now(const struct api_call *c)
{
	return c->ops->now(c->arg);
}
static inline int64_t api_call__realtime(const struct api_call *c)
{
	return c->ops->realtime(c->arg);
}

/* True if no request is in flight and the backoff has expired. */
bool api_call__is_idle(const struct api_call *c);

/*
 * Send a request to the path given by @fmt. Takes ownership of @body. It counts as a failure, and
 * nothing is sent, if the path is invalid or if @body is NULL for a method other than GET: a DELETE
 * without preconditions could hit a new object of the same name. The body of a PATCH is a merge
 * patch, or a JSON patch if it is an array.
 */
void api_call__send(struct api_call *c, const char *method, json_t *body, api_done_fn *done,
		    const char *fmt, ...) __attribute__((format(printf, 5, 6)));

/* Returns true for a 2xx response, and then also resets the backoff. */
bool api_call__succeeded(struct api_call *c, const struct kube_response *resp);

/* Count a failure, and delay the next request by at least @least_ns. */
void api_call__back_off(struct api_call *c, int64_t least_ns);
void api_call__reset(struct api_call *c);

#endif

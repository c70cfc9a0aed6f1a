/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * api_call.h: requests of the agent to the API server. An api_call is one kind of request about one
 * object: at most one is on its way at a time. After a failure the next one waits, longer each time
 * and at random, so that the agents of many nodes do not come back together.
 */
#ifndef CHAOS_AGENT_API_H
#define CHAOS_AGENT_API_H

#include "k8s/client/kube.h"
#include "lib/backoff.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Access to the API server and the clocks; tests replace it. */
struct api_ops {
	int (*request)(void *arg, const struct kube_request *r); /* as kube__request() */
	void (*cancel)(void *arg, const void *who);		 /* as kube__cancel() */
	int64_t (*now)(void *arg);				 /* CLOCK_MONOTONIC, ns */
	int64_t (*realtime)(void *arg);				 /* CLOCK_REALTIME, ns */
};

struct api_call;
/* Gets an answer, and must call api_call__answered(). */
typedef void api_done_fn(struct api_call *c, const struct kube_response *a);

struct api_call {
	const struct api_ops *ops;
	void *arg;	  /* for @ops */
	void *owner;	  /* whose call it is, for the function that gets the answer */
	const char *what; /* for messages */
	api_done_fn *done;
	bool busy; /* a request is on its way */
	struct backoff backoff;
	int64_t not_before_ns; /* CLOCK_MONOTONIC: when the next request may go */
};

/* @node and @name seed the random delays. No other call in the cluster may have the same pair. */
void api_call__init(struct api_call *c, const struct api_ops *ops, void *arg, void *owner,
		    const char *what, const char *node, const char *name);
/* Cancel the request: @done will not be called. A zeroed @c is fine. */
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

/* No request is on its way, and the delay after a failure is over. */
bool api_call__is_free(const struct api_call *c);

/*
 * Send a request to the path that @fmt makes. Takes over @body. Nothing is sent, and this counts as
 * a failure, if the path is invalid, or if @body is NULL and @method is not GET: a DELETE without
 * preconditions could hit a new object.
 */
void api_call__send(struct api_call *c, const char *method, json_t *body, api_done_fn *done,
		    const char *fmt, ...) __attribute__((format(printf, 5, 6)));

/* The request has ended. Returns true if it succeeded (2xx); this also resets the delays. */
bool api_call__answered(struct api_call *c, const struct kube_response *a);

/* Count a failure: the next request waits for at least @least_ns. */
void api_call__back_off(struct api_call *c, int64_t least_ns);
void api_call__reset(struct api_call *c);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * run_object.h: the cached API object of one run, and what every part of its reconciliation needs:
 * the clocks, the requeue timer, Events, and the handling of responses.
 */
#ifndef CHAOS_K8S_AGENT_RUN_RUN_OBJECT_H
#define CHAOS_K8S_AGENT_RUN_RUN_OBJECT_H

#include "k8s/agent/run/config.h"
#include "k8s/resource/object.h"

enum { RUN_OBJECT_CALLS_MAX = 11 };

struct run_object {
	const struct runs_config *config;
	const struct run_kind_info *kind;
	char *uid, *ns, *name;
	char *path;		    /* in the API */
	json_t *json;		    /* the newest known version, with kind and apiVersion */
	struct cluster_object spec; /* spec.e is NULL while the spec is not parsed */
	int64_t start_at_ns, end_ns, stop_seen_ns; /* CLOCK_REALTIME; 0: none */
	int64_t settle_ns; /* the final reads extend the timeouts after the end by this */

	/* The reason (in CamelCase) and message of this node's status; both may be NULL. */
	const char *reason;
	char *message;

	bool dirty;	/* reconcile again at once */
	int64_t due_ns; /* otherwise at this time, CLOCK_MONOTONIC */
	struct api_call *calls[RUN_OBJECT_CALLS_MAX];
	size_t n_calls;
};

/* Borrows @config. @json must have a UID, a namespace and a name. */
void run_object__init(struct run_object *o, const struct runs_config *config,
		      const struct run_kind_info *kind, const json_t *json);
void run_object__reset(struct run_object *o);
/* Cache @json, unless it is an older version or another object of the same name. */
void run_object__update(struct run_object *o, const json_t *json);
/* Replace the message of this node's status, and clear its reason. Accepts NULL. */
void run_object__set_message(struct run_object *o, const char *message);
void run_object__event(struct run_object *o, bool warning, const char *reason, const char *message);

/* CLOCK_MONOTONIC and CLOCK_REALTIME, in ns. */
int64_t run_object__now(const struct run_object *o);
int64_t run_object__realtime(const struct run_object *o);
/*
 * A lower bound on how far our clock is ahead of the API server's; 0 unless it is certainly ahead.
 */
int64_t run_object__clock_ahead(const struct run_object *o);
int64_t run_object__to_monotonic(const struct run_object *o, int64_t real_ns);

/* Reconcile again at @mono_ns at the latest. */
void run_object__requeue_at(struct run_object *o, int64_t mono_ns);
/* Reconcile again when the backoff of a failed request expires. */
void run_object__requeue_retries(struct run_object *o);
/*
 * A timer that starts at the first call with *@since_ns == 0. Returns true once @delay_ns has
 * passed, and until then requeues the run for that time.
 */
bool run_object__has_waited(struct run_object *o, int64_t *since_ns, int64_t delay_ns);

/* Initialize @c, and register it for run_object__requeue_retries(). */
void run_object__init_call(struct run_object *o, struct api_call *c, void *owner, const char *what);
/* Send a merge patch to the status subresource. Takes ownership of @body. */
void run_object__patch_status(struct run_object *o, struct api_call *c, json_t *body,
			      api_done_fn *done);
/* Requeue the run, and log and back off after a failure. Returns true if the request succeeded. */
bool run_object__handle_response(struct run_object *o, struct api_call *c,
				 const struct kube_response *resp);

#endif

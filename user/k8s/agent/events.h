/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * events.h: core/v1 Events on objects and pods, for `kubectl describe`. events__emit() only queues
 * an Event, and never blocks or fails; events__step() sends it.
 *
 * A repeated Event (same object, type, reason and message) is the same Event with a higher count
 * and a new lastTimestamp, as in client-go. Rate limits protect the API server and the agent from a
 * run that changes often:
 *   one object   a burst of EVENTS_BURST Events, then one every EVENTS_REFILL_S seconds
 *   all objects  one request at a time; EVENTS_MAX different Events in the table
 * Events beyond the limits are dropped, or only counted in an Event that is sent later.
 * events__dropped() returns the number of dropped ones.
 */
#ifndef CHAOS_K8S_AGENT_EVENTS_H
#define CHAOS_K8S_AGENT_EVENTS_H

#include "k8s/client/api_call.h"

enum {
	EVENTS_MAX = 512,
	EVENTS_OBJECTS = 256, /* objects with a token bucket; the fullest bucket is evicted */
	EVENTS_BURST = 25,
	EVENTS_REFILL_S = 30,
};

struct events;

/* @node and @agent (the agent's pod, may be NULL) are borrowed. */
struct events *events__new(const char *node, const char *agent, const struct api_ops *ops,
			   void *arg);
void events__free(struct events *e);

/*
 * Queue an Event on @obj, which needs metadata.name and may have namespace, uid, resourceVersion,
 * kind and apiVersion. Without a kind, as in lists, it is a Pod. @reason is one word in CamelCase.
 * @message is truncated to 1024 bytes.
 */
void events__emit(struct events *e, const json_t *obj, bool warning, const char *reason,
		  const char *message);

/* Call this after kube__wait(), and at the time that it returns (CLOCK_MONOTONIC, ns). */
int64_t events__step(struct events *e);

uint64_t events__dropped(const struct events *e);

#endif

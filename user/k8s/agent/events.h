/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * events.h: core/v1 Events on objects and pods, for `kubectl describe`. events__tell() never waits
 * and never fails; events__step() sends.
 *
 * A repeated Event (same object, type, reason and message) is the same Event with a higher count
 * and a new lastTimestamp, as in client-go. Limits protect the API server and the agent from a run
 * that changes often:
 *   one object   EVENTS_BURST Events at once, then one every EVENTS_REFILL_S seconds
 *   all objects  one request at a time; EVENTS_MAX different Events in the table
 * Events beyond the limits are not sent, or only counted in an Event that is sent later.
 * events__dropped() counts lost ones.
 */
#ifndef CHAOS_AGENT_EVENTS_H
#define CHAOS_AGENT_EVENTS_H

#include "k8s/client/api_call.h"

enum {
	EVENTS_MAX = 512,
	EVENTS_OBJECTS = 256, /* whose rate is remembered; the calmest one is forgotten */
	EVENTS_BURST = 25,
	EVENTS_REFILL_S = 30,
};

struct events;

/* @node and @agent (the agent's pod, may be NULL) are borrowed. */
struct events *events__new(const char *node, const char *agent, const struct api_ops *ops,
			   void *arg);
void events__free(struct events *e);

/*
 * Add an Event about @obj, which needs metadata.name, and may have namespace, uid, resourceVersion,
 * kind and apiVersion. Without a kind, as in lists, it is a Pod. @reason is one word in CamelCase.
 * @words are cut at 1024 bytes.
 */
void events__tell(struct events *e, const json_t *obj, bool warning, const char *reason,
		  const char *words);

/* Send what is due: after kube__wait(), and at the time that it returns (CLOCK_MONOTONIC, ns). */
int64_t events__step(struct events *e);

uint64_t events__dropped(const struct events *e);

#endif

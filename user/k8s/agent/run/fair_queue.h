/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * fair_queue.h: shares the agent's only thread between namespaces. A step adds the objects that are
 * due, and serves them until its time is up, because the kubelet restarts an agent that does not
 * respond. The next step begins with the namespaces that have had the least time. This decides only
 * when an object is served, never what becomes of it.
 */
#ifndef CHAOS_K8S_AGENT_RUN_FAIR_QUEUE_H
#define CHAOS_K8S_AGENT_RUN_FAIR_QUEUE_H

#include <jansson.h>
#include <stdint.h>

/* All zeros is an empty queue. */
struct fair_queue {
	struct fair_entry *v;
	size_t n, served;
	json_t *turns;	/* {NAMESPACE: a time}; the lowest is served first */
	json_t *pauses; /* {NAMESPACE: the time until which only urgent objects are served} */
	int64_t start_ns;
	int64_t served_ns, cpu_ns; /* when the last object was returned, and the CPU time by then */
};

void fair_queue__reset(struct fair_queue *q);

/* Starts a step. All times are of one monotonic clock. */
void fair_queue__begin(struct fair_queue *q, int64_t now_ns);

/*
 * Adds an object of namespace @ns. Within it, the lowest @since_ns is served first. An object that
 * is not @urgent is left out while its namespace pauses after a slow one.
 */
void fair_queue__add(struct fair_queue *q, void *object, const char *ns, int64_t since_ns,
		     bool urgent);

/* Charges the previous object, and returns the next one, or NULL at the end of the step. */
void *fair_queue__next(struct fair_queue *q, int64_t now_ns);

/* The earliest time at which an object that is due at @due_ns can be served. */
int64_t fair_queue__ready_at(const struct fair_queue *q, const char *ns, int64_t due_ns,
			     bool urgent);

#endif

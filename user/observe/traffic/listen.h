/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * listen.h: reads, in the namespaces of a run, the queues of connections that wait to be accepted
 * (sock_diag), and how many connections were refused because a queue was full (/proc/net/netstat).
 * Not thread-safe.
 */
#ifndef CHAOS_RECORD_LISTEN_H
#define CHAOS_RECORD_LISTEN_H

#include "lib/error.h"

#include <stdint.h>

struct listen_monitor;

/* The sum of all listeners on one port of one namespace. */
struct listen_sample {
	const char *node;
	uint16_t port;
	uint32_t queue, backlog;   /* sums over its listeners */
	uint64_t overflows, drops; /* of the namespace, since listen_monitor__add() */
};

typedef void listen_sample_fn(const struct listen_sample *s, void *arg);

struct listen_monitor *listen_monitor__new(void);
void listen_monitor__free(struct listen_monitor *l); /* NULL is fine */

/*
 * Watch the namespace @netns_fd (borrowed until this returns) under the name @node (borrowed). A
 * namespace that is watched already keeps its first name. Negative errno with a message.
 */
int listen_monitor__add(struct listen_monitor *l, const char *node, int netns_fd,
			struct error *err);

/*
 * Read the queues, and call @fn for each port that is new, has changed since its last call, or has
 * gone (then queue and backlog are 0). With many namespaces, each call reads only
 * LISTENS_PER_SAMPLE of them, in turn.
 */
enum { LISTENS_PER_SAMPLE = 64 };
void listen_monitor__sample(struct listen_monitor *l, listen_sample_fn *fn, void *arg);

/* Find the counter @name of TcpExt in the text of /proc/net/netstat. -ENOENT: it is not there. */
int netstat__find(const char *text, const char *name, uint64_t *ret);

#endif

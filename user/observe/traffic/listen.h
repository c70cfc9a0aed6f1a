/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * listen.h: samples the accept queues (sock_diag) in the namespaces of a run, and the number of
 * connections that were dropped because a queue was full. Not thread-safe.
 */
#ifndef CHAOS_OBSERVE_LISTEN_H
#define CHAOS_OBSERVE_LISTEN_H

#include "lib/error.h"
#include "lib/os/netns.h"

#include <stdint.h>

struct listen_monitor;

/* A listening socket. */
struct tcp_listener {
	const char *node; /* as in listen_monitor__add() */
	struct netns_id netns;
	uint16_t port;
	uint32_t inode;
	/* For listener_name_fn, which finds them as it left them, and zero at first. */
	const char *name; /* its endpoint; NULL: none */
	bool searched, of_process;
	int64_t seen_ns;   /* when it was first seen */
	uint64_t as_of_ns; /* of the list of processes that was last searched for it */
};

/* The sum of the listeners of one endpoint on one port of one namespace. */
struct listen_sample {
	const char *node; /* tcp_listener.name */
	uint16_t port;
	uint32_t queue, backlog;   /* if connections wait, only their listeners count */
	uint64_t overflows, drops; /* since listen_monitor__add() */
};

/* Sets @l->name. It is called for each listener in each sample. */
typedef void listener_name_fn(struct tcp_listener *l, void *arg);
typedef void listen_sample_fn(const struct listen_sample *s, void *arg);

struct listen_monitor *listen_monitor__new(void);
void listen_monitor__free(struct listen_monitor *l); /* accepts NULL */

/*
 * Monitor the namespace @netns_fd (borrowed during the call) under the name @node (borrowed). A
 * namespace that is already monitored keeps its first name. Returns 0 or a negative errno.
 */
int listen_monitor__add(struct listen_monitor *l, const char *node, int netns_fd,
			struct error *err);

/*
 * Read the queues, and call @fn for each port that is new, has changed since it was last reported,
 * or was closed (then queue and backlog are 0). Each call reads at most LISTENS_PER_SAMPLE
 * namespaces, round-robin.
 */
enum { LISTENS_PER_SAMPLE = 64 };
void listen_monitor__sample(struct listen_monitor *l, listener_name_fn *name, listen_sample_fn *fn,
			    void *arg);

/*
 * Return the time until each open connection of these namespaces that has had a retransmission
 * timeout sends again, or 0 if there is none.
 */
int64_t listen_monitor__backoff_ns(const struct listen_monitor *l);

/* Find the TcpExt counter @name in the contents of /proc/net/netstat. Returns 0 or -ENOENT. */
int netstat__find(const char *text, const char *name, uint64_t *ret);

#endif

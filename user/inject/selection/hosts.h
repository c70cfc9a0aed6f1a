/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * hosts.h: the addresses of DNS names, resolved periodically. A lookup may block indefinitely,
 * so it runs in a thread of its own; each name has at most one.
 */
#ifndef CHAOS_HOSTS_H
#define CHAOS_HOSTS_H

#include "lib/abi.h"
#include "lib/error.h"

#include <stddef.h>

/*
 * The time for which clients keep an old address counts as an outage of a server that fails over by
 * DNS. In a cluster every node resolves the name, and a Service keeps its address.
 */
enum { HOSTS_INTERVAL_MS = 500, HOSTS_CLUSTER_INTERVAL_MS = 5000, HOSTS_TIMEOUT_S = 5 };

enum hosts_refresh {
	HOSTS_ONCE, /* never resolve again */
	/* A name that is withdrawn keeps its addresses, since its clients go on using them. */
	HOSTS_KEEP,
	/* It loses them, since a cluster soon gives the address of a pod to another one. */
	HOSTS_FORGET,
};

struct hosts;

/*
 * Resolves @names, which are copied. Waits until each lookup has succeeded or failed, but at most
 * HOSTS_TIMEOUT_S.
 */
struct hosts *hosts__open(const char *const *names, size_t n, enum hosts_refresh refresh);

/*
 * Returns true if an address has changed since the last call. It also starts the lookups that are
 * due, so call it a few times a second. It never blocks.
 */
bool hosts__have_changed(struct hosts *h);

/*
 * Returns the addresses of name @i, sorted and without duplicates; the caller frees *@ret. Fails
 * with -EAGAIN if there is no response yet, and with -ENOENT if the name has no address. If a later
 * lookup fails, the last result stays valid.
 */
int hosts__get(const struct hosts *h, size_t i, struct chaos_addr **ret, size_t *ret_n,
	       struct error *err);

/* Does not wait for a blocked lookup. Accepts NULL. */
void hosts__close(struct hosts *h);

#endif

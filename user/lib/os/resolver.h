/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * resolver.h: gives a network namespace its own /etc/hosts and /etc/resolv.conf, as /etc/netns does
 * for `ip netns exec`. The files exist only in the memory of this process, and in a private mount
 * namespace of each child that uses them. Call these functions from the thread that forks.
 */
#ifndef CHAOS_RESOLVER_H
#define CHAOS_RESOLVER_H

#include <sys/types.h>

/*
 * Sets the files of the namespace @netns_fd to those of this machine, with the lines @hosts added to
 * /etc/hosts. Their names, except for localhost, lose the addresses that they had there.
 */
void resolver__add_hosts(int netns_fd, const char *hosts);
/* Sets them to copies of the files that process @pid sees. One that it lacks is not replaced. */
void resolver__copy(int netns_fd, pid_t pid);
/* Call it before the namespace is closed, because the kernel reuses its number. Accepts -1. */
void resolver__forget(int netns_fd);

/*
 * In a child with one thread: mounts the files of @netns_fd over those in /etc, if it has any.
 * Without CAP_SYS_ADMIN, or where mounting is forbidden, names resolve as before.
 * Async-signal-safe.
 */
void resolver__enter(int netns_fd);
/* Likewise, but adds one name to the hosts file that the child sees now. It allocates memory. */
void resolver__pin(const char *name, const char *ip);

#endif

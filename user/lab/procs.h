/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * procs.h: the processes of a lab, daemons included. A process belongs to a node if it is in the
 * lab's pid namespace and in the node's network namespace. So a tool that a user runs in the node's
 * network namespace is not taken for a server. Neither is a guest: a process that was started from
 * outside in the pid namespace, such as the worker of a probe, and its descendants.
 */
#ifndef CHAOS_LAB_PROCS_H
#define CHAOS_LAB_PROCS_H

#include "lab/spawn.h"

/*
 * Call @fn for each process in the pid namespace @ns except its init and guests, with a borrowed
 * pidfd and its network namespace. Returns 0, or a negative errno if /proc cannot be read.
 */
typedef void procs_fn(pid_t pid, int pidfd, const struct netns_id *netns, void *arg);
int procs__each(const struct pidns *ns, procs_fn *fn, void *arg);

/*
 * Send @sig to each process in the network namespace @netns, or only to those named @comm unless it
 * is NULL. SIGKILL and SIGSTOP also reach those that are forked meanwhile. Returns the number of
 * processes, or a negative errno.
 */
int procs__kill(const struct pidns *ns, const struct netns_id *netns, const char *comm, int sig);

struct lab_process {
	struct spawned id;
	pid_t parent;
	struct netns_id netns;
	int64_t started_ns; /* CLOCK_BOOTTIME, rounded down to a clock tick */
	char comm[16];
};

/* Finds the processes of procs__each(), and with @nested those of PID namespaces below. The caller frees *@ret. Returns their number. */
size_t procs__list(const struct pidns *ns, bool nested, struct lab_process **ret);
/*
 * Returns the pids of the init's children as text for the caller to free, or NULL if the kernel
 * does not list them. This is much cheaper.
 */
char *procs__list_children(const struct pidns *ns);
/* Finds the processes named @comm in @netns. The caller frees *@ret. Returns their number. */
size_t procs__find(const struct pidns *ns, const struct netns_id *netns, const char *comm,
		   pid_t **ret);

/* Does the process @pid exist, other than as a zombie? */
bool procs__is_alive(pid_t pid);

#endif

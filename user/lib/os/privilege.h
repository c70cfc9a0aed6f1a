/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * privilege.h: the capabilities of the calling thread: each thread has its own. These functions use
 * system calls and no library, because they also run after fork() in a process with threads.
 */
#ifndef CHAOS_PRIVILEGE_H
#define CHAOS_PRIVILEGE_H

#include <linux/capability.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CAP_BIT(cap) (1ULL << (cap))

/* The effective ones, as a set of CAP_BIT(); all of them if the kernel does not say. */
uint64_t privilege__effective(void);

/*
 * Of @needed, those that are not held. CAP_SYS_ADMIN stands for CAP_BPF and CAP_PERFMON, as it does
 * for the kernel.
 */
uint64_t privilege__missing(uint64_t needed);

/*
 * Whether this is not the machine's own user namespace, as in a rootless container. Capabilities
 * are of no use for BPF there, even if root has all of them.
 */
bool privilege__in_user_namespace(void);

/*
 * "CAP_BPF, CAP_NET_ADMIN": those of @caps that this program knows, and the others as numbers.
 * Writes @buf, returns it.
 */
char *privilege__names(uint64_t caps, char *buf, size_t size);

/*
 * Call it first in a program. Programs that this one executes will not get its capabilities.
 * Without root, no_new_privs also keeps them from other privileges; with root, they have those of
 * root. It also calls privilege__set_undumpable().
 */
void privilege__init(void);

/*
 * Give up all capabilities except @keep, for ever, for this thread and everything that it creates.
 * An executed program cannot get more (bounding set and no_new_privs). Async-signal-safe. 0 or
 * negative errno.
 */
int privilege__drop(uint64_t keep);

/*
 * For a thread that needs only @keep, but executes commands of the user. Without root: the same as
 * privilege__drop(). With root, the other capabilities are only put aside: the commands run as
 * root, as always. If they gained capabilities by that, the kernel would remove the thread's
 * PR_SET_PDEATHSIG. Async-signal-safe.
 */
int privilege__drop_for_exec(uint64_t keep);

/* Put aside all capabilities but @keep, until privilege__restore(). 0 or negative errno. */
int privilege__lower(uint64_t keep);
int privilege__restore(void);

/*
 * No other process of the same user may trace this one, open its memory or see its descriptors, and
 * it writes no core file (PR_SET_DUMPABLE). Who may trace one thread can write the memory of all
 * threads, and so could use the capabilities of the strongest. Executed programs can be traced
 * again.
 */
void privilege__set_undumpable(void);

#endif

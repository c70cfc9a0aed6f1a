/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * privilege.h: the capabilities of the calling thread; each thread has its own. These functions use
 * raw system calls, because they also run after fork() in a multithreaded process.
 */
#ifndef CHAOS_PRIVILEGE_H
#define CHAOS_PRIVILEGE_H

#include <linux/capability.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define CAP_BIT(cap) (1ULL << (cap))

/* Returns the effective set as CAP_BIT()s, or all bits if it cannot be read. */
uint64_t privilege__effective(void);

/*
 * Returns those of @needed that are not effective. CAP_SYS_ADMIN implies CAP_BPF and CAP_PERFMON,
 * as it does in the kernel.
 */
uint64_t privilege__missing(uint64_t needed);

/*
 * Is this a user namespace other than the initial one, as in a rootless container? Capabilities are
 * of no use for BPF there, even if root has all of them.
 */
bool privilege__in_user_namespace(void);

/* Formats @caps as "CAP_BPF, CAP_NET_ADMIN", with numbers for unknown ones. Returns @buf. */
char *privilege__names(uint64_t caps, char *buf, size_t size);

/*
 * Call at the start of a program, so that programs that it executes do not inherit its
 * capabilities. Without root, no_new_privs also keeps them from gaining other privileges; under
 * root, they have root's. Also calls privilege__set_undumpable().
 */
void privilege__init(void);

/*
 * Permanently drop all capabilities except @keep, for this thread and everything that it creates.
 * An executed program cannot regain them (bounding set and no_new_privs). Async-signal-safe.
 * Returns 0 or a negative errno.
 */
int privilege__drop(uint64_t keep);

/*
 * For a thread that needs only @keep, but executes the user's commands. Without root this is
 * privilege__drop(). Under root it is privilege__lower(), so that the commands run as root as
 * usual: if they gained capabilities on exec, the kernel would clear PR_SET_PDEATHSIG.
 * Async-signal-safe.
 */
int privilege__drop_for_exec(uint64_t keep);

/* Reduce the effective set to @keep until privilege__restore(). Returns 0 or a negative errno. */
int privilege__lower(uint64_t keep);
int privilege__restore(void);

/*
 * open(2) for an existing file that the user names. Without root, no capability is effective during
 * the call, so that CAP_DAC_READ_SEARCH does not read for the user. Returns -1 and sets errno on
 * failure.
 */
int privilege__open_as_user(const char *path, int flags);

/*
 * Clear PR_SET_DUMPABLE: no other process of the same user may trace this one, read its memory or
 * see its descriptors, and it dumps no core. Whoever can trace one thread can write the memory of
 * all, and so use the capabilities of the most privileged. Executed programs are dumpable again.
 */
void privilege__set_undumpable(void);

/* Returns the user who has become root by sudo, or 0 if there is none. */
uid_t privilege__sudo_user(void);
/*
 * Become that user for good, if there is one, and set HOME, USER and LOGNAME. This clears the
 * parent's death signal. Returns 0 or a negative errno.
 */
int privilege__become_sudo_user(void);

#endif

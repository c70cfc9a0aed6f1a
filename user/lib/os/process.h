/* SPDX-License-Identifier: GPL-2.0-only */
/* process.h: the one way in which chaos creates a process, after systemd's safe_fork(). */
#ifndef CHAOS_PROCESS_H
#define CHAOS_PROCESS_H

#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum fork_flags {
	/* Every signal gets its default action, and is unblocked unless the next flag is set. */
	FORK_RESET_SIGNALS = 1 << 0,
	FORK_BLOCK_SIGNALS = 1 << 1,
	FORK_NEW_SESSION = 1 << 2,
	/* The new process group exists by the time the call returns in the parent. */
	FORK_NEW_PGRP = 1 << 3,
	/* Close all file descriptors except the standard streams and @keep_fds. */
	FORK_CLOSE_FDS = 1 << 4,
	/* Unmap BPF maps: write access to them controls the data path. Not async-signal-safe. */
	FORK_UNMAP_BPF = 1 << 5,
	/* The child may log. The log file, if there is one, becomes its stderr. */
	FORK_LOG = 1 << 6,
	FORK_CHDIR_ROOT = 1 << 7,
	/*
	 * Call clone(2) with @clone_flags instead of fork(). No atfork handler runs, so the child
	 * and its own children may only make async-signal-safe calls.
	 */
	FORK_RAW_CLONE = 1 << 8,
};

#define FORK_DEV_NULL (-1)
#define FORK_STDIO(in, out, err) ((const int[3]){(in), (out), (err)})
#define FORK_STDIO_NULL FORK_STDIO(FORK_DEV_NULL, FORK_DEV_NULL, FORK_DEV_NULL)
/* For helpers: one that kept stdout would block `$(chaos inject --detach)` for the whole run. */
#define FORK_STDIO_STDERR_ONLY FORK_STDIO(FORK_DEV_NULL, FORK_DEV_NULL, STDERR_FILENO)

/* All zeros is a plain fork(). */
struct fork_options {
	unsigned int flags;  /* enum fork_flags */
	const char *name;    /* the child's comm, or NULL to keep the parent's */
	int death_signal;    /* sent to the child when the calling thread exits, or 0 */
	const int *stdio;    /* FORK_STDIO(), or NULL to keep the parent's streams */
	const int *keep_fds; /* for FORK_CLOSE_FDS; negative entries are ignored */
	size_t n_keep_fds;
	unsigned long clone_flags; /* for FORK_RAW_CLONE, such as CLONE_NEWPID */
	int pidns_fd;	    /* the pid namespace of the child, which needs CAP_SYS_ADMIN; 0: ours */
	int failure_status; /* the child's exit status if its setup fails; 0 means 1 */
};

/*
 * Returns the child's pid in the parent, 0 in the child, or a negative errno. Signals are blocked
 * until the child is set up, so that no handler of the parent runs in between.
 *
 * A child whose parent died before @death_signal was armed exits. In another pid namespace it cannot
 * see its parent, and must detect that case itself, for example by EOF on a socket.
 */
pid_t process__fork(const struct fork_options *o);

/*
 * Arm the parent-death signal again, since the kernel clears it when the credentials change.
 * Returns -ESRCH if @parent has already exited.
 */
int process__set_death_signal(int sig, pid_t parent);

/*
 * Mount a /proc that shows the caller's pid namespace, in a new mount namespace. If that is not
 * allowed, the host's /proc stays; then only programs that look up a pid there have a problem.
 * Async-signal-safe.
 */
void process__mount_proc(void);

/*
 * Let the caller map @bytes of private writable memory in addition to what it has (RLIMIT_DATA).
 * Unless the limit is @hard, it and its children can raise it. Returns 0 or a negative errno.
 */
int process__limit_memory(uint64_t bytes, bool hard);

/* Returns whether the @status of waitpid() has a signal that a bug causes, such as SIGSEGV. */
bool process__crashed(int status);
/* Returns whether @status is that of SIGKILL, or that with which a launcher reports it: 137. */
bool process__was_killed(int status);

/*
 * Returns the parent of @pid if that may only be its launcher, which exits with it. Returns 0 if the parent
 * is a server itself, because it has the same name or a listening TCP socket, or if there is none. To look
 * for such a socket takes milliseconds.
 */
pid_t process__launcher(pid_t pid);

#endif

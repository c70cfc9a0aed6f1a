/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * worker.h: a process that talks to servers from inside a network namespace. Their responses may be
 * hostile, so it is unprivileged: it has no capabilities, none of the caller's descriptors or BPF
 * maps, and runs in the client sandbox (lib/os/sandbox.h). The caller and the worker share some
 * memory, which the caller must not trust: it follows no pointer there, checks every index, and
 * waits for no lock.
 */
#ifndef CHAOS_WORKER_H
#define CHAOS_WORKER_H

#include "lib/error.h"
#include "lib/memory.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* A stop request for threads of several processes: an eventfd that becomes and stays readable. */
struct halt {
	int fd;
};

void halt__set(const struct halt *h);
bool halt__is_set(const struct halt *h);
/* Sleep until the CLOCK_MONOTONIC time @ns or until @h is set. Returns whether it is set. */
bool halt__wait_until(const struct halt *h, int64_t ns);

/* The comm of a worker, by which faults on processes tell the two kinds apart. */
#define WORKER_NAME "chaos-client"
#define WORKER_NAME_EXEMPT "chaos-probe"

struct worker {
	pid_t pid; /* 0 if it is not running */
	int pidfd;
	struct halt halt;
};

struct worker_job {
	int netns_fd;
	int keep_fds[2]; /* stay open in the worker; 0 or less is ignored */
	/* It executes the user's programs, as root if chaos is root, and so is not sandboxed. */
	bool runs_commands;
	/* It stays in our mount namespace, so the names of resolver.h do not resolve in it. */
	bool host_mounts;
	/* It must reach its server under any fault on that process, as a role probe must. */
	bool exempt;
	/* The bytes that @run may allocate, including the stacks of its threads; 0: no limit. */
	uint64_t memory_max;
	/*
	 * Called first, with all privileges, so it must not parse data from a server. May be NULL.
	 */
	int (*open)(void *arg, struct error *err);
	/*
	 * Called without privileges; the worker exits when it returns. Signals are blocked, except
	 * for that of worker__abort_unreachable(), so it must watch worker.halt.
	 */
	void (*run)(void *arg);
	void *arg; /* the worker's copy of the caller's memory */
};

/*
 * Start a worker, which must not be running yet. Returns once @job->open has returned, with its
 * error or that of entering the namespace. The worker dies with the calling thread.
 */
int worker__start(struct worker *w, const struct worker_job *job, struct error *err);
/*
 * From now on, a worker that runs commands in the network namespace @netns_fd lives in the pid
 * namespace @pidns_fd, with its /proc, so that the pids that servers write to files are valid for
 * the commands. If @mounts_pidfd is above 0, it also has the mounts of that process, which needs root.
 * The descriptors are borrowed until worker__unbind_pidns(). Join such workers before
 * you wait for the init of @pidns_fd, which cannot exit until they are reaped.
 */
void worker__bind_pidns(int netns_fd, int pidns_fd, int mounts_pidfd);
void worker__unbind_pidns(int pidns_fd);
/* Log an error and exit. Call it only in a worker. */
[[noreturn]] void worker__fail(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
/* Request the worker to stop, without waiting. Does nothing if it is not running. */
void worker__signal_stop(const struct worker *w);
/*
 * Returns true if the worker has exited without returning from run(), with the cause, such as
 * "SIGSEGV", in @buf.
 */
bool worker__has_failed(const struct worker *w, char *buf, size_t size);
/*
 * Wait until the worker has exited, at most until @until_ns. From @from_ns on, abort its TCP
 * connections whose peer does not acknowledge, as after the peer has got another address.
 */
void worker__abort_unreachable(const struct worker *w, int64_t from_ns, int64_t until_ns);
/* Stop the worker and wait for it, killing it at @until_ns. Returns whether run() returned. */
bool worker__join(struct worker *w, int64_t until_ns);

/* Zeroed memory that workers started later share with the caller. Never NULL. */
void *shared__new(size_t size) NEVER_NULL;
void shared__free(void *p, size_t size); /* accepts NULL */

/*
 * Returns the next tick after @now in a series with the period @every_ns that includes @due. Missed
 * ticks are skipped, so the series does not drift.
 */
static inline int64_t cadence__next(int64_t due, int64_t every_ns, int64_t now)
{
	int64_t late = now - due - every_ns;

	if (late > 0)
		due += (late + every_ns - 1) / every_ns * every_ns;
	return due + every_ns;
}

#endif

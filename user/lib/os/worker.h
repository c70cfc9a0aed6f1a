/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * worker.h: a process that talks to servers, inside a network namespace. What it reads there may be
 * hostile, so it has no rights: no capability, no descriptor or BPF map of the caller, no way to
 * other processes, and as root it becomes the user "nobody" (lib/os/sandbox.h has the rest). The
 * caller and the worker share some memory. The caller must not trust what is there: it follows no
 * pointer, uses no number as an index without a check, and waits for no lock.
 */
#ifndef CHAOS_WORKER_H
#define CHAOS_WORKER_H

#include "lib/error.h"
#include "lib/memory.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* Tells threads of several processes to stop: a descriptor that becomes readable, and stays so. */
struct halt {
	int fd;
};

void halt__set(const struct halt *h);
bool halt__is_set(const struct halt *h);
/* Sleep until the CLOCK_MONOTONIC instant @ns or until @h is set. True: it is set. */
bool halt__wait_until(const struct halt *h, int64_t ns);

#define WORKER_NAME "chaos-client" /* the name in lists of processes */

struct worker {
	pid_t pid; /* 0: there is none */
	int pidfd;
	struct halt halt;
};

struct worker_job {
	int netns_fd;
	int keep_fds[2]; /* stay open in the worker, as its standard streams do; 0 or less: none */
	/* It executes programs of the user, as root if chaos is: it is not confined. */
	bool runs_commands;
	/* Called first, with all rights: it must not read what a server has sent. May be NULL. */
	int (*open)(void *arg, struct error *err);
	/*
	 * Called without rights. The worker ends when it returns. It gets no signals; see struct
	 * worker.halt.
	 */
	void (*run)(void *arg);
	void *arg; /* the worker's copy of the caller's memory */
};

/*
 * Start a worker, which must not run yet. Returns when @job->open has returned. Its errors, and
 * those of entering the namespace, are returned here. The worker dies with the thread that calls
 * this.
 */
int worker__start(struct worker *w, const struct worker_job *job, struct error *err);
/* In a worker: end it, and say why in the log. */
_Noreturn void worker__fail(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
/* Only tell it to stop. Without a worker: nothing. */
void worker__signal_stop(const struct worker *w);
/* Has the worker ended without returning from run()? Then @buf says how, as "SIGSEGV". */
bool worker__has_failed(const struct worker *w, char *buf, size_t size);
/* Wait for the end of the worker; kill it at @until_ns. False: it did not return from run(). */
bool worker__join(struct worker *w, int64_t until_ns);

/* Zeroed memory that workers started later share with the caller. Never NULL. */
void *shared__new(size_t size) NEVER_NULL;
void shared__free(void *p, size_t size); /* NULL is fine */

/*
 * The next instant after @now in a series that has one every @every_ns, counted from @due. Missed
 * instants are skipped, so the series does not drift.
 */
static inline int64_t cadence__next(int64_t due, int64_t every_ns, int64_t now)
{
	int64_t late = now - due - every_ns;

	if (late > 0)
		due += (late + every_ns - 1) / every_ns * every_ns;
	return due + every_ns;
}

#endif

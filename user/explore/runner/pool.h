/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool.h: runs several experiments at a time. Each run has its run directory on this machine, even
 * if it runs elsewhere: as a process of this machine (pool.c), or in a pod of a cluster
 * (cluster.c). Runs on this machine end with this process; after SIGKILL, those in a cluster go on
 * to their end.
 */
#ifndef CHAOS_POOL_H
#define CHAOS_POOL_H

#include "lib/error.h"

#include <errno.h>
#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* EXIT_USAGE: ends the search; EXIT_RUNTIME: the search repeats the run, as if it was killed. */
enum { POOL_REFUSED = 2, POOL_FAILED = 3 };

struct pool_result {
	size_t id;
	int status;	 /* exit status of the run; POOL_FAILED also if it was killed */
	json_t *summary; /* summary.json, freed by the caller; NULL: none was written */
	char said[1024]; /* the end of its output, if it has failed */
};

struct pool {
	size_t jobs, running;
	/* The functions below call these. */
	int (*start)(struct pool *p, const char *dir, const char *text, size_t id,
		     struct error *err);
	int (*wait)(struct pool *p, int64_t limit_ns, int wake_fd, struct pool_result *ret);
	void (*free)(struct pool *p);
};

/* A pool on this machine. @chaos: the file to execute and its first arguments, NULL-terminated. */
struct pool *pool__new(const char *const *chaos, size_t jobs);

/* Ends the current runs and waits for them: then the network is clean again. */
static inline void pool__free(struct pool *p)
{
	if (p)
		p->free(p);
}
static inline void cleanup_pool(struct pool **p)
{
	pool__free(*p);
}

static inline size_t pool__running(const struct pool *p)
{
	return p->running;
}

static inline bool pool__has_room(const struct pool *p)
{
	return p->running < p->jobs;
}

/*
 * Start the experiment @text with the run directory @dir, which must not exist. pool__wait()
 * returns @id. Call it only if pool__has_room().
 */
static inline int pool__start(struct pool *p, const char *dir, const char *text, size_t id,
			      struct error *err)
{
	int r = p->start(p, dir, text, id, err);

	p->running += !r;
	return r;
}

/*
 * Wait at most @limit_ns until a run has ended. 0: @ret has its result; -EAGAIN: the time is over,
 * or a signal came; -ECHILD: there are no runs.
 */
static inline int pool__wait(struct pool *p, int64_t limit_ns, int wake_fd, struct pool_result *ret)
{
	int r = p->running ? p->wait(p, limit_ns, wake_fd, ret) : -ECHILD;

	p->running -= !r;
	return r;
}

#endif

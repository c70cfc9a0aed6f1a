/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pool.h: runs several experiments concurrently, as local processes (pool.c) or as pods
 * (cluster.c). In both cases the run directory ends up on this host. Local runs terminate with this
 * process; after a SIGKILL, those in a cluster run to completion.
 */
#ifndef CHAOS_EXPLORE_POOL_H
#define CHAOS_EXPLORE_POOL_H

#include "lib/error.h"

#include <errno.h>
#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/*
 * The first two are exit statuses of a run, as EXIT_USAGE and EXIT_RUNTIME. Only after POOL_FAILED
 * may a repetition succeed.
 */
enum {
	POOL_REFUSED = 2,
	POOL_FAILED = 3,
	POOL_UNAVAILABLE = 256, /* the pool cannot start any run */
};

struct pool_result {
	size_t id;
	int status;	       /* exit status of the run; POOL_FAILED also if it was killed */
	json_t *summary;       /* summary.json, freed by the caller; NULL: none was written */
	char message[1024];    /* the last line of its output, if it failed */
	unsigned int lab_runs; /* runs in its lab, including this one; 0 if that is not shared */
	size_t previous_id;    /* of the run before it in that lab, if there was one */
};

/*
 * Receives {id, dir, faults} when a run starts, and {id, verdict, reason} when it has ended. A
 * local run writes its status (run/run.h) to DIR.live meanwhile.
 */
struct pool_watch {
	void (*event)(void *arg, const json_t *event); /* may be NULL; must not block */
	void *arg;
};

struct pool {
	size_t jobs, running;
	size_t withheld; /* this many of the jobs may have an idle lab, but no further run */
	struct pool_watch watch;
	bool until_steady; /* for the local runs that start from now on, as in struct run_options */
	/* The implementation, called by the functions below. */
	int (*start)(struct pool *p, const char *dir, const char *yaml, size_t id,
		     struct error *err);
	/* These two are NULL if the pool cannot reuse labs. */
	int (*start_shared)(struct pool *p, const char *dir, const char *yaml, size_t id,
			    bool fresh, struct error *err);
	void (*drop_lab)(struct pool *p, size_t id);
	int (*wait)(struct pool *p, int64_t timeout_ns, int wake_fd, struct pool_result *ret);
	void (*free)(struct pool *p);
};

/* Create a local pool. @chaos is the executable and its first arguments, NULL-terminated. */
struct pool *pool__new(const char *const *chaos, size_t jobs);

/* Terminate the current runs and wait for them, so that their faults are removed. */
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

static inline bool pool__has_slot(const struct pool *p)
{
	return p->running + p->withheld < p->jobs;
}

/*
 * Start the experiment @yaml with the run directory @dir, which must not exist. @faults is a
 * human-readable description. pool__wait() returns @id. Requires pool__has_slot().
 */
int pool__start(struct pool *p, const char *dir, const char *yaml, const char *faults, size_t id,
		struct error *err);

/*
 * The same, but the lab keeps running until pool__drop_lab() is called with the @id of its last run,
 * or its slot is needed. Unless it must be @fresh, it is one that an earlier such run has left, if
 * there is one. See run_options.shared_lab for which experiments may share a lab. In a cluster no lab
 * is reused.
 */
int pool__start_shared(struct pool *p, const char *dir, const char *yaml, const char *faults,
		       size_t id, bool fresh, struct error *err);

static inline void pool__drop_lab(struct pool *p, size_t id)
{
	if (p->drop_lab)
		p->drop_lab(p, id);
}

/*
 * Wait up to @timeout_ns for a run to end. Returns 0 with its result in @ret, -EAGAIN after the
 * timeout or a signal, and -ECHILD if there are no runs.
 */
int pool__wait(struct pool *p, int64_t timeout_ns, int wake_fd, struct pool_result *ret);

#endif

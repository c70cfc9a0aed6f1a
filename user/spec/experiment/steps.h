/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps.h: the steps of a run whose timing is not known in advance, because some steps wait for a
 * check or a task. The steps form a tree, stored in pre-order, whose root is the whole run. Pure
 * functions.
 */
#ifndef CHAOS_STEPS_H
#define CHAOS_STEPS_H

#include "lib/error.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

enum step_kind {
	STEP_SERIAL,   /* runs its children in sequence */
	STEP_PARALLEL, /* runs its children concurrently */
	STEP_WAIT,     /* waits for a fixed time */
	STEP_CHECK,    /* waits until the probe of the same name passes or fails */
	STEP_TASK,     /* waits for a container, then runs the children whose condition is true */
};

extern const char *const step_kinds[]; /* their names; NULL-terminated */

#define STEPS_MAX 1000

struct experiment_step {
	char *name;
	enum step_kind kind;
	size_t size;	/* of the subtree: its size - 1 descendants follow it */
	int64_t for_ns; /* timeout; 0: none */
	bool must_pass; /* no further step runs if this check fails */
	char *when;	/* child of a task: see condition.h; NULL: always */
	char *template; /* task: the name of its template in the Workflow */
	struct pos pos;
};

/* Returns the timeout of the task @s, which is an hour without `for`. Its children then start. */
static inline int64_t step__task_timeout(const struct experiment_step *s)
{
	return s->for_ns ?: 3600 * 1000000000LL;
}

#define STEP_TIME_UNKNOWN INT64_MAX
/* The deadline of a step if neither it nor one that contains it has `for`. */
#define STEP_NO_DEADLINE (INT64_MAX / 4)

/* In ns since the start of the run. A skipped step has zero length. */
struct step_time {
	int64_t start_ns, end_ns; /* or STEP_TIME_UNKNOWN */
	int64_t deadline_ns;	  /* the latest possible end, if the start is known */
	bool skipped;		  /* its condition is false */
};

/*
 * Computes the times of the @n steps @v as far as they are known at @now. @results has the results
 * of checks and tasks:
 *
 *   {"NAME": {"atMs": 4000, "passed": true}, "NAME": {"atMs": 9000, "next": ["NAME"]}}
 *
 * atMs is in ms since the start of the run. `next` lists the children of a task that run. With @now
 * == STEP_TIME_UNKNOWN, the latest possible times are computed.
 */
void steps__times(const struct experiment_step *v, size_t n, const json_t *results, int64_t now,
		  struct step_time *ret);

/* The index of the step @name, or @n if there is none. */
size_t steps__find(const struct experiment_step *v, size_t n, const char *name);

void steps__free(struct experiment_step *v, size_t n);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps.h: the steps of a run whose times are not known before it: some end when a check has
 * passed, or when a task has ended. Each step is a part of another one, and the first one is the
 * whole run. Pure.
 */
#ifndef CHAOS_STEPS_H
#define CHAOS_STEPS_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum step_kind {
	STEP_SERIAL,   /* its parts, one after the other */
	STEP_PARALLEL, /* its parts, all at once */
	STEP_WAIT,     /* for a time */
	STEP_CHECK,    /* until the probe with its name has passed or failed */
	STEP_TASK,     /* until a container has ended; then those parts whose condition holds */
};

extern const char *const step_kinds[]; /* their names; NULL at the end */

#define STEPS_MAX 1000

struct experiment_step {
	char *name;
	enum step_kind kind;
	size_t size;	/* in the array, it is followed by its parts: size - 1 steps */
	int64_t for_ns; /* it ends after this time at the latest; 0: no limit */
	bool must_pass; /* nothing follows a check that has failed */
	char *when;	/* of a part of a task: condition.h; NULL: always */
	char *template; /* of a task: what the Workflow calls it */
	struct pos pos;
};

/* A task without `for` ends after this time at the latest. Its parts begin then. */
#define STEP_TASK_NS (3600 * 1000000000LL)

#define STEP_TIME_UNKNOWN INT64_MAX

/* In run time. A step that is left out has no length. */
struct step_time {
	int64_t start_ns, end_ns; /* STEP_TIME_UNKNOWN: not known */
	int64_t deadline_ns;	  /* when it ends at the latest, if its beginning is known */
	bool skipped;		  /* its condition does not hold */
};

/*
 * The times of the @n steps @v, as they are known at run time @now. @said has the results of checks
 * and tasks:
 *
 * 	{"NAME": {"atMs": 4000, "passed": true}, "NAME": {"atMs": 9000, "next": ["NAME"]}}
 *
 * atMs is run time in ms. `next` lists the parts of a task that run. With @now ==
 * STEP_TIME_UNKNOWN, the latest possible times.
 */
void steps__times(const struct experiment_step *v, size_t n, const json_t *said, int64_t now,
		  struct step_time *ret);

/* The index of the step called @name; @n: there is none. */
size_t steps__find(const struct experiment_step *v, size_t n, const char *name);

void steps__free(struct experiment_step *v, size_t n);

#endif

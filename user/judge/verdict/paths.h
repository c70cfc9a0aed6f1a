/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * paths.h: finds the values of a metric in a summary, and formats them.
 *
 * In summary.json a bound is its number, never is the string "never", and an unknown value is null.
 * The members "bounds" and "unknown" say which bound it is, and why a value is unknown. "ranges" has
 * the resolution of a time. Their keys are full paths, which have the unit suffix and every index:
 * `faults[cut].hits.dropped`.
 */
#ifndef CHAOS_VERDICT_PATHS_H
#define CHAOS_VERDICT_PATHS_H

#include "judge/verdict/metrics.h"
#include "lib/error.h"
#include "lib/text.h"

#include <jansson.h>
#include <stddef.h>

/* One step of a metric's path. */
struct metric_step {
	char name[40];
	char mark; /* 0, '[', '{' or '#' */
	char key[16];
};

/* Returns the number of steps, at most METRIC_STEPS_MAX. */
size_t metric__steps(const struct metric *m, struct metric_step *ret);
/* Copies @path without its bracketed indexes, truncated to @size. */
void metric__strip_indexes(const char *path, char *ret, size_t size);
/* Returns the suffix "_s", "_ms", "_per_s" or "_bytes" of @name, or "". */
const char *metric__unit_suffix(const char *name);
/* Returns "count", "s", "ms", "per_s", "bytes", "ratio", "level", "bool" or "string". */
const char *metric_unit__name(enum metric_unit unit);
/* Returns the name of the unit if it is a physical one, which paths have as a suffix, or NULL. */
const char *metric__unit(const struct metric *m);
/* Returns why the metric cannot have phase @w, or NULL if it can. */
const char *metric__phase_error(const struct metric *m, enum expect_phase w);

/* Appends the index of @element, which is at position @i of the array of @step: "[n1>n2]". */
void metric_step__add_index(const struct metric_step *step, const json_t *element, size_t i,
			    struct text *path);

struct metric_value metric_value__from_json(const json_t *x, enum metric_unit unit);
json_t *metric_value__json(struct metric_value v, enum metric_unit unit); /* new reference */
/* Returns the value @x at the full @path, with what "bounds", "ranges" and "unknown" say about it. */
struct metric_value metric_value__at(enum metric_unit unit, const json_t *summary, const char *path,
				     const json_t *x);
/* Returns "at least", "at most", or NULL if @v is not a bound. */
const char *metric_value__bound(struct metric_value v);
/* Returns whether the resolution of the time @v is a large part of it. */
bool metric_value__is_coarse(struct metric_value v);

/*
 * Returns the value at @steps in @summary; if it is unknown, @why has the reason. @index has a name,
 * a position or NULL for each step. The full path is appended to @path, as far as it exists.
 */
struct metric_value metric__find(const struct metric *m, const struct metric_step *steps, size_t n,
				 char *const *index, const json_t *summary, struct text *path,
				 struct error *why);

/* Calls @fn for each value of @m in @summary, also for those that are unknown. */
typedef void metric_value_fn(void *arg, const struct metric *m, const char *path,
			     struct metric_value v);
void metric__each(const struct metric *m, const json_t *summary, metric_value_fn *fn, void *arg);

#endif

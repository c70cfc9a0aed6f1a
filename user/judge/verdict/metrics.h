/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metrics.h: the table of metrics: every path of summary.json that an expectation can name, with
 * its type and description.
 *
 * A number that is added to summary.json needs a row in metrics.c; test_window.c fails without it.
 */
#ifndef CHAOS_VERDICT_METRICS_H
#define CHAOS_VERDICT_METRICS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#define METRIC_STEPS_MAX 6

enum expect_window {
	WINDOW_RUN, /* the expectation has no window */
	WINDOW_BASELINE,
	WINDOW_FAULT,
	WINDOW_RECOVERY,
	WINDOW_NAMED, /* `fault NAME` */
};

enum metric_type {
	TYPE_BY_SUFFIX, /* the unit suffix of the name decides; without one it is a count */
	TYPE_COUNT,
	TYPE_BYTES,
	TYPE_SECONDS,
	TYPE_MS,
	TYPE_US,
	TYPE_PER_S,
	TYPE_RATIO,
	TYPE_LEVEL,
	TYPE_BOOL,
	TYPE_STRING,
};

/*
 * How a window (`in fault`) applies to a metric:
 *
 *   SCOPE_RUN        it cannot have a window
 *   SCOPE_COMPLETED  only operations that completed in the window count
 *   SCOPE_SCHEDULED  only operations that were scheduled in the window count
 *   SCOPE_HERD       the herd numbers of that window are used
 */
enum metric_scope { SCOPE_RUN, SCOPE_COMPLETED, SCOPE_SCHEDULED, SCOPE_HERD };

/*
 * Dots separate the steps of a path. A step may have an index:
 *
 *   name[key]        an array of objects, which are identified by their member `key`
 *   name[key>other]  the same with two members, as in `[n1>n2]`
 *   name[key@]       the same with an optional owner, as in `[syn@n1:6379]`
 *   name{what}       an object whose member names depend on the run
 *   name[#]          an array with numeric indexes
 */
struct metric {
	const char *path;
	const char *help; /* one sentence */
	enum metric_scope scope;
	enum metric_type type;
	bool final; /* needs the final reads, so it is unknown during the run */
};

extern const struct metric metric_table[];
extern const size_t metric_table_size;

/* Returns the type of the value, never TYPE_BY_SUFFIX. */
enum metric_type metric__type(const struct metric *s);
/* Returns "ms", "s", "us", "bytes", "per_s", or NULL. */
const char *metric__unit(const struct metric *s);
/* Returns why the metric cannot have window @w, or NULL if it can. */
const char *metric__window_error(const struct metric *s, enum expect_window w);

/* One step of a metric's path. */
struct metric_step {
	char name[40];
	char mark; /* 0, '[', '{' or '#' */
	char key[16];
};

/* Returns the number of steps, at most METRIC_STEPS_MAX. */
size_t metric__steps(const struct metric *s, struct metric_step *ret);

/* Copies @path without its bracketed indexes, truncated to @size. */
void metric__strip_indexes(const char *path, char *ret, size_t size);

/* Returns the suffix "_s", "_ms", "_us", "_per_s" or "_bytes" of @name, or "". */
const char *metric__unit_suffix(const char *name);

/*
 * Prints the metrics whose path starts with @start (indexes are ignored), with their units and
 * descriptions. Returns their number.
 */
size_t metric__print_all(FILE *f, const char *start);

#endif

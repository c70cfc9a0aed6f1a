/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metrics.h: internal to expect*.c: the list of all paths, with the type of their values.
 *
 * If you add a number to summary.json, add its row here: test_window.c fails for a number without
 * one.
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
	TYPE_BY_SUFFIX, /* the unit at the end of the name decides; without one it is a count */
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
 * What a window (`in fault`) does to a path. SCOPE_RUN: the path cannot have a window. SCOPE_ENDED:
 * only operations that ended in the window count (acknowledged writes: that were acknowledged in
 * it). SCOPE_DUE: only operations that were due in it. SCOPE_HERD: the herd numbers of that window.
 */
enum metric_scope { SCOPE_RUN, SCOPE_ENDED, SCOPE_DUE, SCOPE_HERD };

/*
 * Dots separate steps. `name[key]` is an array of objects, which differ in their member `key`.
 * `key>other`: two members, as in `[n1>n2]`. `key@a`: also the member a or b, if the user writes
 * it, as in `[syn@n1:6379]`. `name{what}` is an object whose member names depend on the run.
 * `name[#]` is an array with indexes.
 */
struct metric {
	const char *path;
	const char *help; /* one plain sentence */
	enum metric_scope scope;
	enum metric_type type;
	bool final; /* needs the final reads: not known during a run */
};

extern const struct metric metric_table[];
extern const size_t metric_table_size;

/* The type of the value; never KIND_BY_NAME. */
enum metric_type metric__type(const struct metric *s);
/* "ms", "s", "us", "bytes", "per_s", or NULL. */
const char *metric__unit(const struct metric *s);
/* The reason why the path cannot have a window; NULL if it can. */
const char *metric__window_error(const struct metric *s, enum expect_window w);

/* One step of a path in the schema. */
struct metric_step {
	char name[40];
	char mark; /* 0, '[', '{' or '#' */
	char key[16];
};

/* Returns the number of steps, at most METRIC_STEPS_MAX. */
size_t metric__steps(const struct metric *s, struct metric_step *ret);

/* Copy @path without the text in brackets, cut at @size. */
void metric__strip_indexes(const char *path, char *ret, size_t size);

/* "_s", "_ms", "_us", "_per_s" or "_bytes" at the end of @name, or "". */
const char *metric__unit_suffix(const char *name);

/*
 * Print the names that expectations may use, with units and meanings: those that begin with @begin,
 * which may have no brackets. Returns their number.
 */
size_t metric__print_all(FILE *f, const char *begin);

#endif

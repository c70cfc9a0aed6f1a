/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * expect_schema.h: internal to expect*.c: the list of all paths, with the type of their values.
 *
 * If you add a number to summary.json, add its row here: test_window.c fails for a number without
 * one.
 */
#ifndef CHAOS_ANALYSIS_EXPECT_SCHEMA_H
#define CHAOS_ANALYSIS_EXPECT_SCHEMA_H

#include "judge/analysis/analysis.h"
#include "judge/analysis/expect.h"

#include <stdbool.h>
#include <stddef.h>

enum expect_kind {
	KIND_BY_NAME, /* the unit at the end of the name decides; without one it is a count */
	KIND_COUNT,
	KIND_BYTES,
	KIND_SECONDS,
	KIND_MS,
	KIND_US,
	KIND_PER_S,
	KIND_RATIO,
	KIND_LEVEL,
	KIND_BOOL,
	KIND_WORD,
};

/*
 * What a window (`in fault`) does to a path. SCOPE_RUN: the path cannot have a window. SCOPE_ENDED:
 * only operations that ended in the window count (acknowledged writes: that were acknowledged in
 * it). SCOPE_DUE: only operations that were due in it. SCOPE_HERD: the herd numbers of that window.
 */
enum expect_scope { SCOPE_RUN, SCOPE_ENDED, SCOPE_DUE, SCOPE_HERD };

/*
 * Dots separate steps. `name[key]` is an array of objects, which differ in their member `key`.
 * `key>other`: two members, as in `[n1>n2]`. `key@a`: also the member a or b, if the user writes
 * it, as in `[syn@n1:6379]`. `name{what}` is an object whose member names depend on the run.
 * `name[#]` is an array with indexes.
 */
struct expect_schema {
	const char *path;
	const char *help; /* one plain sentence */
	enum expect_scope scope;
	enum expect_kind kind;
	bool final; /* needs the final reads: not known during a run */
};

extern const struct expect_schema expect_schemas[];
extern const size_t n_expect_schemas;

/* The type of the value; never KIND_BY_NAME. */
enum expect_kind expect_schema__kind(const struct expect_schema *s);
/* "ms", "s", "us", "bytes", "per_s", or NULL. */
const char *expect_schema__unit_text(const struct expect_schema *s);
/* The reason why the path cannot have a window; NULL if it can. */
const char *expect_schema__no_window(const struct expect_schema *s, enum expect_window w);

/* One step of a path in the schema. */
struct expect_step {
	char name[40];
	char mark; /* 0, '[', '{' or '#' */
	char key[16];
};

/* Returns the number of steps, at most EXPECT_STEPS. */
size_t expect_schema__steps(const struct expect_schema *s, struct expect_step *ret);

/* Copy @path without the text in brackets, cut at @size. */
void expect_schema__plain(const char *path, char *ret, size_t size);

/* "_s", "_ms", "_us", "_per_s" or "_bytes" at the end of @name, or "". */
const char *expect_schema__unit(const char *name);

/* expect_decide.c: what the expectation needs but the file does not have; NULL: nothing. */
const char *expect__missing(const struct expect *e, const struct expect_names *x);
/*
 * Does the expectation hold, or not, whatever happens? No count, time or share is below 0, and no
 * level is above L5. NULL: it depends on the run.
 */
const char *expect__constant(const struct expect *e);

/*
 * expect_names.c: does the file have what the expectation names in brackets, behind `in` and as its
 * value? If not, -EINVAL; @ret_at is the wrong name, in a string of @e.
 */
int expect__check_names(const struct expect *e, const struct expect_names *x, const char **ret_at,
			struct error *err);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * expect.h: evaluates "path [in window] op value" against a summary. Paths are those of
 * summary.json, with dots, and `[name]` or `[0]` for one of several elements. The unit at the end
 * of a name may be left out, and the index if there is only one element. A window is `baseline`,
 * `fault`, `recovery` or `fault NAME` (window.c).
 */
#ifndef CHAOS_ANALYSIS_EXPECT_H
#define CHAOS_ANALYSIS_EXPECT_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

#define EXPECT_STEPS 6

enum expect_op { EXPECT_LE, EXPECT_LT, EXPECT_GE, EXPECT_GT, EXPECT_EQ, EXPECT_NE };

enum expect_window {
	WINDOW_RUN, /* the expectation has no window */
	WINDOW_BASELINE,
	WINDOW_FAULT,
	WINDOW_RECOVERY,
	WINDOW_NAMED, /* `fault NAME` */
};

struct expect_schema;
struct expect_names; /* analysis.h */

struct expect {
	char *text; /* a copy of the text; the strings below point into it */
	const struct expect_schema *schema;
	char *index[EXPECT_STEPS]; /* for each step of the path, or NULL */
	enum expect_window window;
	char *fault; /* name of the fault, for WINDOW_NAMED */
	enum expect_op op;
	double number; /* a number in the unit of the path, a level, or a truth value */
	char *word;    /* a text value */
};

/*
 * Print the names that expectations may use, with units and meanings: those that begin with @begin,
 * which may have no brackets. Returns their number.
 */
size_t expect__print_names(FILE *f, const char *begin);

/* -EINVAL with "column N: what; expected ...". */
int expect__parse(const char *text, struct expect **ret, struct error *err);
void expect__free(struct expect *e);
static inline void cleanup_expect(struct expect **e)
{
	expect__free(*e);
}

/* The first part of the path: "split_brain", "writes" ... */
bool expect__is_about(const struct expect *e, const char *top);

/* The value at the path of @e, borrowed from @summary. NULL: there is none, see @why. */
const json_t *expect__value(const struct expect *e, const json_t *summary, struct error *why);

/* Does @e hold for @value? */
bool expect__holds(const struct expect *e, const json_t *value);

#endif

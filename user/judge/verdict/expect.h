/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * expect.h: evaluates "path [in window] op value" against a summary. Paths are those of
 * summary.json, with dots, and `[name]` or `[0]` for one of several elements. The unit at the end
 * of a name may be left out, and the index if there is only one element. A window is `baseline`,
 * `fault`, `recovery` or `fault NAME` (window.c).
 */
#ifndef CHAOS_VERDICT_EXPECT_H
#define CHAOS_VERDICT_EXPECT_H

#include "judge/verdict/metrics.h"
#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

enum expect_op { EXPECT_LE, EXPECT_LT, EXPECT_GE, EXPECT_GT, EXPECT_EQ, EXPECT_NE };

struct expect {
	char *text; /* a copy of the text; the strings below point into it */
	const struct metric *metric;
	char *index[METRIC_STEPS_MAX]; /* for each step of the path, or NULL */
	enum expect_window window;
	char *fault; /* name of the fault, for WINDOW_NAMED */
	enum expect_op op;
	double number; /* a number in the unit of the path, a level, or a truth value */
	char *word;    /* a text value */
};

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
bool expect__is_met(const struct expect *e, const json_t *value);

/* The names in an experiment that expectations may use. */
struct expect_names {
	const char *const *faults, *const *resources, *const *workloads;
	size_t n_faults, n_resources, n_workloads;
	const char *const *checks; /* of each workload: set, none ...; may be NULL */
	/* Endpoints with counted requests, and all. NULL: not known, their members are pods. */
	const char *const *requested, *const *endpoints;
	size_t n_requested, n_endpoints;
	const char *const *probes;
	size_t n_probes;
	bool no_lab, no_vrrp; /* there is no lab; no role has the system vrrp */
	bool guard;	      /* the text is a guard: it may be one that is never decided */
};

/*
 * Check the syntax of an expectation or a guard: "path [in window] op value". 0, or -EINVAL with a
 * message that has what was expected and the most similar word. @ret_col: position of the error in
 * @text, from 1.
 */
int expect__check(const char *text, const struct expect_names *names, int *ret_col,
		  struct error *err);

/*
 * Is the number in @text known only after the final reads? Then a guard on it can never end the
 * run. @text is valid by expect__check().
 */
bool expect__needs_final_reads(const char *text);

#endif

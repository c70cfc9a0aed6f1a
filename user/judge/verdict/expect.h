/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * expect.h: evaluates "path [in phase] op value" against a summary. Paths are those of
 * summary.json, with dots, and with `[name]` or `[0]` to select an element. The unit suffix of a
 * name may be omitted, and so may the index if there is only one element. A phase is `baseline`,
 * `fault`, `recovery` or `fault NAME` (windowed.c).
 */
#ifndef CHAOS_VERDICT_EXPECT_H
#define CHAOS_VERDICT_EXPECT_H

#include "judge/verdict/metrics.h"
#include "lib/error.h"
#include "lib/text.h"

#include <jansson.h>
#include <stddef.h>

enum expect_op { EXPECT_LE, EXPECT_LT, EXPECT_GE, EXPECT_GT, EXPECT_EQ, EXPECT_NE };

struct expect {
	char *text; /* a copy of the path; @index points into it */
	const struct metric *metric;
	char *index[METRIC_STEPS_MAX]; /* for each step of the path, or NULL */
	const char *percentile;	       /* the last step, if the metric has any_percentile */
	double quantile;	       /* its value, from 0 to 1 */
	enum expect_phase phase;
	char *fault; /* name of the fault, for IN_NAMED_FAULT */
	enum expect_op op;
	double number; /* in the unit of the metric; a level; 0 or 1; infinite for `never` */
	char *string;  /* a string value */
	char unit[8];  /* as the value was written, such as "ms" or "%" */
	double scale;  /* the size of @unit, in the unit of the metric */
};

/* Returns 0, or -EINVAL with "column N: what; expected ...". */
int expect__parse(const char *text, struct expect **ret, struct error *err);
void expect__free(struct expect *e);
static inline void cleanup_expect(struct expect **e)
{
	expect__free(*e);
}

/*
 * Returns the value at the path of @e in @summary, which must be that of its phase. If it is
 * unknown, @why has the reason. Unless @path is NULL, the full path is appended to it.
 */
struct metric_value expect__value(const struct expect *e, const json_t *summary, struct text *path,
				  struct error *why);

/* Returns 1 if @v meets @e, 0 if it does not, or -1 if it is unknown or a bound that allows both. */
int expect__test(const struct expect *e, struct metric_value v);
/* Returns whether @v, which does not meet @e, misses it in the direction that is worse. */
bool expect__is_worse(const struct expect *e, struct metric_value v);
/*
 * Formats the known value @v in the unit in which @e is written, with enough digits to distinguish
 * it from the limit: "17.8 %", "at least 1,000 ms". The caller frees the result.
 */
char *expect__format(const struct expect *e, struct metric_value v);

/* The names in an experiment that expectations may use. */
struct expect_names {
	const char *const *faults, *const *resources, *const *workloads;
	size_t n_faults, n_resources, n_workloads;
	/*
	 * Further names in @faults, each for a group of faults, which `in fault NAME` takes. The
	 * first @n_alternatives of them stand for whichever fault of the group becomes active.
	 */
	size_t n_fault_groups, n_alternatives;
	bool gets_faults;	   /* `chaos explore` adds faults, which have no names here */
	const char *const *checks; /* of each workload: set, none ...; may be NULL */
	/*
	 * The endpoints with counted requests, and all endpoints; NULL if their members are pods.
	 */
	const char *const *requested, *const *endpoints;
	size_t n_requested, n_endpoints;
	const char *const *probes, *const *invariants, *const *commands;
	size_t n_probes, n_invariants, n_commands;
	const char *const *consumers; /* the workloads with `consumes`, which @workloads lacks */
	size_t n_consumers;
	bool no_servers, no_vrrp; /* no process is monitored; no role has the system vrrp */
	bool guard;		  /* the text is a guard, which is allowed to remain undecided */
	bool allowed; /* with @guard: it is a default in `allow`, which need not apply at all */
	bool late_results; /* the operations of a command are read only when it has exited */
};

/*
 * Validates an expectation or a guard. Returns 0, or -EINVAL with a message that says what was
 * expected and suggests the closest name. @ret_col is the column of the error in @text, from 1.
 */
int expect__check(const char *text, const struct expect_names *names, int *ret_col,
		  struct error *err);

/*
 * Returns whether the metric in @text is known only after the final reads, in which case a guard on
 * it can never abort the run. @text must have passed expect__check().
 */
bool expect__needs_final_reads(const char *text);
/* Returns whether the metric of @text is a counter of one edge of a fault. */
bool expect__is_about_edge(const char *text);

/* Returns whether @text is about the invariant @name. */
bool expect__names_invariant(const char *text, const char *name);

struct history;

/*
 * Returns whether the clients or probes from which the metric of @text is computed have yielded no
 * data in the last SOURCE_LOST_S seconds of @h, so that its value no longer follows the system.
 */
#define SOURCE_LOST_S 10
bool expect__has_lost_source(const char *text, const struct history *h);

#endif

/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * analysis.h: turns recorded events into numbers, findings and verdicts. Pure, except that it reads
 * the record, and keeps the operations of a long run in a file: the same events always give the
 * same summary. Each module defines its numbers in the comment at its top, and names the sources.
 */
#ifndef CHAOS_ANALYSIS_H
#define CHAOS_ANALYSIS_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

struct history; /* history.h */

/*
 * Read DIR/events.jsonl. A truncated last line is ignored, with a note. Any other line that is not
 * a valid event gives -EINVAL with file:line. -ENOENT: the message names the missing file. Needs
 * about 50 bytes of memory for each operation.
 */
int history__load(const char *dir, struct history **ret, struct error *err);
void history__free(struct history *h);
static inline void cleanup_history(struct history **h)
{
	history__free(*h);
}

/*
 * Reads DIR/events.jsonl while it is written, so that little is left to read at the end of a long
 * run. An error is kept until history_reader__finish(), which reads the rest and returns what
 * history__load() would. No other function but history_reader__free() may follow.
 */
struct history_reader;
int history_reader__open(const char *dir, struct history_reader **ret, struct error *err);
void history_reader__more(struct history_reader *r, size_t lines); /* at most @lines */
int history_reader__finish(struct history_reader *r, struct history **ret, struct error *err);
/*
 * Call this first in a forked process (lib/job.h), which has a copy of @r: its
 * history_reader__finish() then returns the history until now, and the parent's reader is not
 * disturbed.
 */
int history_reader__forked(struct history_reader *r, struct error *err);
void history_reader__free(struct history_reader *r);
static inline void cleanup_history_reader(struct history_reader **r)
{
	history_reader__free(*r);
}

/* Make summary.json (new reference), with its findings. This evaluates the expectations. */
json_t *analysis__summary(const struct history *h);

/* The verdict: fail if anything failed, else unknown if anything is unknown, else pass. */
enum verdict { VERDICT_PASS, VERDICT_FAIL, VERDICT_UNKNOWN };
const char *verdict__name(enum verdict v);
enum verdict summary__verdict(const json_t *summary);
/* The rules that lead to the verdict, in sentences for people. */
void verdict__print_rules(FILE *f);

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

/* May `allow:` list @name? It may if @name fails a run by default. -EINVAL with the valid names. */
int allow__check(const char *name, const struct expect_names *names, struct error *err);

/*
 * Is the number in @text known only after the final reads? Then a guard on it can never end the
 * run. @text is valid by expect__check().
 */
bool expect__only_final(const char *text);

/*
 * Evaluate a guard or an expectation for the run so far. 1: it holds, 0: it does not, -ENODATA: not
 * known, with the reason in @why; -EINVAL. @summary is the summary of @h.
 */
int analysis__holds(const struct history *h, const json_t *summary, const char *text,
		    struct error *why);

/* Make series.csv and junit.xml, as text that the caller frees. */
char *report__series_csv(const struct history *h);
char *report__junit(const struct history *h, const json_t *summary);

/*
 * Find the index of workload @name. If @name is NULL, find the only workload that has a check.
 * -EINVAL: the message lists the workloads that have one.
 */
int analysis__checked(const struct history *h, const char *name, size_t *ret, struct error *err);
/* Write the operations of @workload in the form of Jepsen: EDN, or lines of JSON. 0 or -EIO. */
int analysis__export(const struct history *h, size_t workload, bool json, FILE *out);

/* The data for the charts of report.html (new reference); see report/report.h. */
json_t *report__lanes(const struct history *h, const json_t *summary);
/* report__lanes() with a @summary of NULL leaves out the parts that need it. This adds them. */
void report__add_phase_plot(const struct history *h, const json_t *summary, json_t *lanes);

#endif

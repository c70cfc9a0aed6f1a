/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * finding.h: one row of the table of findings, and what its function may call. Each other file of
 * this directory has the rows of one area.
 *
 * A finding describes metrics in a sentence. It reads every number from the summary, so that it cannot
 * contradict it, and it is dropped if one of them is unknown. A number that is not yet a metric
 * must become one. The history supplies only names, quoted messages and timestamps.
 *
 * Paths are those of summary.json, with their unit suffixes: "writes.lost", "probes[web].failed",
 * "writes.lost_window_s[0]". A path that starts with a dot is relative to the element of @each.
 */
#ifndef CHAOS_FINDINGS_FINDING_H
#define CHAOS_FINDINGS_FINDING_H

#include "judge/analysis/format.h"
#include "lib/text.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

enum severity {
	SEVERITY_ERROR,	  /* a violation, whether or not the experiment expects it */
	SEVERITY_WARNING, /* a risk of a violation, or something that weakens the run */
	SEVERITY_INFO,
	SEVERITIES
};

/* The state while one row is formatted. */
struct finding {
	const struct analysis *a;
	const struct history *h;
	const json_t *summary;
	const json_t *inconclusive; /* the reasons why the verdict is unknown */
	const json_t *control; /* in a sweep of links: the summary of the run without a fault */
	size_t index;	       /* of the element of @each */
	const json_t *element;
	struct text text; /* the sentence so far, without its full stop */

	/* The other members belong to finding.c. */
	const struct finding_type *type;
	char *element_path;
	json_t *metrics, *details;
	bool lacks_evidence;
};

#define FINDING_METRICS_MAX 6

struct finding_type {
	const char *id; /* never changes; NULL ends the rows of an area */
	enum severity severity;
	const char *help; /* one sentence */
	/* Writes the sentence, or nothing if the finding does not apply. */
	void (*describe)(struct finding *f);
	/* The evidence: @describe is not called if one of these is unknown. */
	const char *metrics[FINDING_METRICS_MAX];
	const char *each; /* an array of the summary: @describe is called for each element */
	bool in_sweep;	  /* it needs no history, and is also reported for a sweep of links */
};

/* The areas. Findings of equal severity are reported in this order, and in that of their rows. */
#define FINDING_AREAS(X) \
	X(run) X(leadership) X(servers) X(data) X(consumers) X(herd) X(requests) X(faults) X(links)
#define X(area) extern const struct finding_type area##_findings[];
FINDING_AREAS(X)
#undef X

/* Appends the findings of @type to the array @details. @f has only its first five members set. */
void finding__run(struct finding f, const struct finding_type *type, json_t *details);
const char *severity__name(enum severity s);

/* Appends to the sentence. */
void finding__add(struct finding *f, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Ends the sentence, so that another can follow. The last one ends by itself. */
void finding__end(struct finding *f);

/* Returns whether the value is known, for a clause that is optional. */
bool finding__has(const struct finding *f, const char *path);
/* Returns whether the value is "never". */
bool finding__is_never(struct finding *f, const char *path);
/*
 * Returns whether the value misses the metric's default expectation, also if the experiment allows
 * that or replaces the default. Use this instead of a second threshold.
 */
bool finding__misses_default(struct finding *f, const char *path);

/*
 * These read a value, and list it among the sentence's metrics. If it is unknown, they return NULL,
 * "" or 0, and the sentence is dropped.
 */
const json_t *finding__value(struct finding *f, const char *path);
const char *finding__string(struct finding *f, const char *path);
bool finding__is_true(struct finding *f, const char *path);
double finding__number(struct finding *f, const char *path); /* "never" is infinite */
int64_t finding__count(struct finding *f, const char *path);
int64_t finding__ns(struct finding *f, const char *path); /* of seconds; "never" is INT64_MAX */
/* Formats seconds, with "at least" or "at most" if the value is a bound. */
struct formatted finding__seconds(struct finding *f, const char *path);

/*
 * The record has a gRPC status as its HTTP equivalent. If @o failed with one, returns the length of
 * "gRPC status NAME", with which its error begins; otherwise 0.
 */
struct history_op;
int finding__grpc_status(const struct history_op *o);

#endif

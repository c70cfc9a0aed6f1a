/* SPDX-License-Identifier: GPL-2.0-only */
/* requests.h: counts the requests that were due and those that failed, and finds the error rates. */
#ifndef CHAOS_ANALYSIS_REQUESTS_H
#define CHAOS_ANALYSIS_REQUESTS_H

#include "judge/analysis/timing.h"
#include "judge/analysis/workload/outcomes.h"
#include "judge/analysis/recovery/recovery.h"
#include "lib/algo/fisher.h"
#include "record/reader/history.h"

#include <jansson.h>

/* The null hypothesis of the significance tests: the error rate that the default accepts. */
#define TOLERATED_ERROR_RATE 0.01

enum { HTTP_STATUSES = 1000 };

/* What is needed to estimate the outcomes of the requests that were in flight when a fault began. */
struct censoring {
	double n;	   /* those that count for that fault instead */
	double would_fail; /* further ones, of outcomes__awaited_error() */
	double overdue; /* among @n: those with an outcomes__overdue_age(), which may have failed anyway */
	/* The sum of the response times of the others, and of their failures. */
	double response_ns, failed_ns;
};

struct request_counts {
	struct censoring censored;
	int64_t due, sent, failed;
	int64_t declined;	     /* refused by a replica, which is not a failure */
	int64_t would_fail;	     /* among the declined: at the primary, by estimate */
	int64_t shed;		     /* see request__is_shed() */
	int64_t timed_out, not_sent; /* among the failed */
	int64_t stalled;	     /* among the failed: their client could not run */
	int64_t pending;	     /* served only because the end of the run ended their fault */
	bool has_unknown_causes;     /* JUnit XML does not say whether a failure was a timeout */
};

/* The worst error rate outside of the faults; see requests.c. */
struct error_excess {
	double rate;   /* -1 if it is unknown */
	bool at_least; /* too many were not sent, or the run ended while requests failed */
	int workload;
	bool of_reads; /* or of its other requests */
	struct window when;
	int64_t failed;
	int64_t held_back; /* the requests that clients could not send while they waited for those */
};

struct requests {
	struct request_counts all, baseline;
	/* A failure that counts for the first fault was already late when that began. */
	bool baseline_may_have_failed;
	struct request_counts *by_endpoint; /* by node */
	int64_t *at_limit;		    /* by workload: not sent, because no client was free */
	int64_t failed_by[HTTP_STATUSES];   /* by HTTP status; index 0 has those without one */
	int64_t wrong_body;		    /* failed with a 2xx status, for their content */
	int64_t wrong;			    /* such responses, also those that were retried */
	bool wrong_at_least, wrong_at_most; /* a fault may have modified some of them, or all */
	bool only_unmatched; /* all of them are output of a custom system that matches no pattern */
	bool wrong_declared; /* @wrong includes what a command has reported as wrong */
	struct error_excess excess;
};

void requests__compute(const struct history *h, const struct timing *t, const struct outcomes *x,
		       const struct recovery *recovery, struct requests *ret);
/* Like requests__compute(), without the wrong responses and the excess. */
void requests__count(const struct history *h, const struct timing *t, const struct outcomes *x,
		     struct requests *ret);
/* Notes that @o was due in the phase of @r, but counts for the fault that followed. */
void requests__add_censored(const struct history *h, const struct timing *t,
			    const struct outcomes *x, const struct history_op *o,
			    struct requests *r);
/* Returns whether so many requests of a phase were overdue at its end that its failures are a lower bound. */
bool requests__are_overdue(const struct request_counts *c);
/* Returns the error rate of @c, from 0 to 1. */
double requests__error_rate(const struct request_counts *c);
/* Returns whether the error rate @now is above the tolerated one, and significantly above @before. */
static inline bool requests__fail_more(struct error_count now, struct error_count before)
{
	/* Fewer failures, or a less significant rise, may be chance. */
	const double failures_min = 10, p_value = 0.01;

	return now.failed > TOLERATED_ERROR_RATE * now.n && now.failed >= failures_min &&
	       (!before.failed || fisher__test(now, before) < p_value);
}

/*
 * In a run that goes on, returns which fraction has ended of the requests that were due in @times, up
 * to the latest that has. It assumes that open loops keep the rate of their baseline.
 * Only those of @endpoint count, unless it is NULL.
 */
double requests__ended_fraction(const struct history *h, const struct timing *t,
				const struct windows *times, const char *endpoint);
void requests__free(struct requests *r);
/*
 * Returns whether a kill, a restart or an action may have cut off the response to @o, attempt @i.
 */
bool request__may_be_truncated(const struct history *h, size_t i, const struct history_op *o);
/* Returns whether so many in @c are pending that its failures are a lower bound. */
bool requests__are_pending(const struct request_counts *c);
/*
 * Returns whether most failures in @c were caused by chaos itself, so that they are an upper bound.
 */
bool requests__are_stalled(const struct request_counts *c);
/* Returns the lists in the member "requests" of summary.json (new reference). */
json_t *requests__json(const struct history *h, const struct requests *r);

#endif

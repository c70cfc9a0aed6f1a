/* SPDX-License-Identifier: GPL-2.0-only */
/* result.h: the result of a trial, extracted from the summary of its run. Pure functions. */
#ifndef CHAOS_EXPLORE_RESULT_H
#define CHAOS_EXPLORE_RESULT_H

#include <jansson.h>
#include <stdint.h>

enum trial_verdict {
	RESULT_RUNNING, /* no result yet */
	RESULT_PASS,
	RESULT_FAIL,
	RESULT_UNKNOWN, /* inconclusive, as when an awaited event never came */
	RESULT_INVALID, /* invalidated, for example by host load: repeat the trial */
};
extern const char *const trial_verdict_names[]; /* indexed by enum trial_verdict; NULL-terminated */

/* An expectation or a default that a run did not meet. Its expression and anomaly identify it. */
struct violation {
	char expr[128];
	char anomaly[24];  /* of a check that finds several kinds: the first in the run; else "" */
	char found[48];	   /* the measured value */
	bool availability; /* see trial_result.availability_only */
};
enum { VIOLATIONS_MAX = 8 };

struct trial_result {
	enum trial_verdict verdict;
	/*
	 * The first expectation that failed, with the measured value; safety violations take
	 * precedence over availability. For an inconclusive trial, the reason.
	 */
	char reason[512];
	/*
	 * Only availability suffered: responses were late or missing. An overloaded host can cause
	 * that too, but it never makes a correct system lose a write.
	 */
	bool availability_only;
	unsigned int level;   /* split-brain level, 0 to 5 */
	unsigned int changes; /* number of leader changes */
	int64_t elect_ns;     /* from the start of a fault to a new leader; 0: there was none */
	int64_t gap_ns;	      /* longest outage of a client */
	int64_t tail_ns;      /* how long roles kept changing after the last fault */
	bool no_baseline;     /* no request succeeded before the first fault, or it had no target */
	bool unrecovered;     /* the run ended before the system had recovered */
	bool unconverged;     /* at the end there were two leaders, or none */
	bool may_be_late;     /* the last writes are among the lost ones */
	bool server_exited;   /* by itself */
	bool allowed_violation; /* its data is wrong or it has not recovered, but `allow` lists that */
	uint64_t fingerprint; /* equal if the system behaved in the same way, apart from timing */
	struct violation violations[VIOLATIONS_MAX]; /* those of availability come last */
	size_t n_violations;
};

/* On an @overloaded host, poor availability says nothing about a fault. */
static inline bool trial_result__is_conclusive(const struct trial_result *r, bool overloaded)
{
	return r->verdict == RESULT_PASS ||
	       (r->verdict == RESULT_FAIL && !(overloaded && r->availability_only));
}

/* Return the violation of @r with the expression @expr, or NULL. */
const struct violation *trial_result__violation(const struct trial_result *r, const char *expr);
/* Return whether @r has the violation @v, with any value. */
bool trial_result__shows(const struct trial_result *r, const struct violation *v);

/*
 * Return whether the run with @summary is inconclusive only because some expectations on
 * availability or on times have no value. In a run without faults these are about the fault, as
 * `herd.metastable` is.
 */
bool trial_result__lacks_only_fault_metrics(const json_t *summary);

/*
 * @summary is NULL if the run wrote none. @status is its exit status. With @only_faults, the trials
 * differ in nothing else, so requests that fail before the first fault are no finding.
 */
void trial_result__from_summary(const json_t *summary, int status, bool only_faults,
				struct trial_result *ret);

/* The run has refused the faults of its trial with @message. That trial is inconclusive. */
void trial_result__from_refusal(const char *message, struct trial_result *ret);

/*
 * Invalidate @r if only availability has suffered, and most requests had failed before the first
 * fault. A busy host can push a system into a metastable failure, which then says nothing about the
 * fault.
 */
void trial_result__require_baseline(struct trial_result *r, const json_t *summary);

/* Return the element of `faults` of @summary that began last, if no request followed it; or NULL. */
const json_t *trial_result__unhealed_fault(const json_t *summary);

/*
 * A fault that waits for a leader change may begin later than its trial has planned. If one has
 * lasted until @duration_ns, the run was too short, and @r is no pass.
 */
void trial_result__require_heal(struct trial_result *r, const json_t *summary, int64_t duration_ns);

/*
 * Make @r unknown if it has passed although requests failed and no recovery was judged. Among
 * trials with a recovery to judge, that would look like a threshold.
 */
void trial_result__require_recovery(struct trial_result *r, const json_t *summary);

json_t *trial_result__to_json(const struct trial_result *s);
/* Missing values become 0. */
void trial_result__from_json(const json_t *j, struct trial_result *ret);

#endif

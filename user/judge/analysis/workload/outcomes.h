/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * outcomes.h: what each request says about the service. A request is one operation of any workload,
 * with all its attempts. The error rates, the outages and the recovery time all use this, so that
 * they agree about what a failure is.
 */
#ifndef CHAOS_ANALYSIS_OUTCOMES_H
#define CHAOS_ANALYSIS_OUTCOMES_H

#include "judge/analysis/timing.h"
#include "lib/clock.h"
#include "record/reader/history.h"

#include <stdint.h>

/* Response times and the start of a fault are uncertain by this much. */
#define IN_FLIGHT_MARGIN_NS (100 * NS_PER_MS)
/* Response times vary by this much on any host. */
#define JITTER_NS (2 * NS_PER_MS)

enum request_result {
	/* It succeeded, or lost a compare-and-set or a lock to another client. */
	REQUEST_SUCCEEDED,
	/* A replica refused the write while another node accepted writes (requests.declined). */
	REQUEST_REPLICA_REFUSED,

	/* The remaining results are failures. */

	/* It got an error or timed out, or was not sent because it waited behind one that failed. */
	REQUEST_FAILED,
	/* It was not sent, because all clients were busy with requests that succeeded. */
	REQUEST_NO_FREE_CLIENT,
	/* The client itself could not run. */
	REQUEST_STALLED,
};

static inline bool request__is_served(const struct history_op *o)
{
	return o->outcome == OP_OK || o->cause == CAUSE_CONFLICT;
}

/* Returns whether the server has turned @o away with a status that the user expects. */
static inline bool request__is_shed(const struct history_op *o)
{
	return o->outcome == OP_OK && o->kind == OP_REQUEST &&
	       (o->status == 429 || o->status >= 500);
}

/* Returns whether the service has done the work that @o asked for. */
static inline bool request__is_accepted(const struct history_op *o)
{
	return o->outcome == OP_OK && !request__is_shed(o);
}

/* Returns whether the record marks the refusals of replicas in @workload, so that they are not inferred. */
bool workload__has_typed_refusals(const struct history *h, size_t workload);

/* Returns whether @workload wanted goodput, and had none because it was shed, even without a fault. */
bool workload__was_always_shed(const struct history *h, size_t workload);

static inline bool request__has_failed(enum request_result r)
{
	return r >= REQUEST_FAILED;
}

/* The reads and the writes of a workload are separate series, so that neither hides the other. */
static inline size_t request__series(const struct history_op *o)
{
	return 2 * (size_t)o->workload + (o->kind == OP_READ);
}

/* Followers may refuse one kind and serve the other. The pops of a queue take the place of its reads. */
static inline size_t request__kind(const struct history_op *o)
{
	return request__series(o) | (o->verb == VERB_POP);
}

/* Consecutive requests of a command that all failed. */
struct failure_run {
	int64_t end_ns;	   /* when the last of them ended */
	int64_t waited_ns; /* the time in which one of them was in flight, and nothing succeeded */
	double n;
	int64_t fault_ns; /* see interrupting_fault() */
};

struct request_series {
	/*
	 * The longest response time of a request that was served before the first fault or, if
	 * there is none, outside of the faults. A request that was due less than this before a fault
	 * may have been hit by it. The age of one that was still in flight then counts too.
	 */
	int64_t slowest_ns;
	int64_t slowest_later_ns; /* for later faults, as the service may be slower by then */
	/* Like @slowest_ns, but without what the start of the service or a single request has added. */
	int64_t usual_ns;
	int64_t affected_ns; /* a response that took this long was delayed by a fault */
	/* The requests in flight at the start of a fault count for it up to this age, whatever their outcome. */
	int64_t hit_age_ns;
	bool hung_in_baseline; /* a request ended without a response before the first fault */
	bool failed_in_flight; /* one of them has failed */
	/* A bit for each cause by which as many of them would have failed without a fault. */
	uint32_t own_causes;
	int64_t slowest_error_ns; /* of the error responses before the first fault */
	/*
	 * The slow responses take much of the length of the baseline, so they are underrepresented among
	 * those that arrived in it (right censoring), and it shows only the start-up of the load.
	 */
	bool censored;
	/* closed loop: the mean think time and response time before the first fault; else 0 */
	double think_ns, response_ns;
	/* command: its failures in order, and its successes per second at all other times */
	struct failure_run *failures;
	size_t n_failures;
	double per_s;
	int64_t load_end_ns; /* command: when it stopped sending, if that is known; else its end */
	int64_t warm_ns; /* the first response after a cold start, or HISTORY_NONE if there was none */
	int64_t baseline_start_ns; /* usually the start of the workload */
	int64_t baseline_end_ns;   /* usually the start of the first fault */
};

static inline bool request__has_own_cause(const struct request_series *s,
					  const struct history_op *o)
{
	return s->own_causes >> o->cause & 1;
}

struct outcomes {
	uint8_t *result;  /* enum request_result, by operation */
	bool *at_primary; /* by operation: it was served, or sent where the last write was */
	struct request_series *series;
	size_t n_owned; /* the series whose failures it frees; a slice borrows them */
};

void outcomes__compute(const struct history *h, const struct timing *t, struct outcomes *ret);
/* Gives the operations of the slice @h, whose ops_in is set, the outcomes that they have in @whole. */
void outcomes__slice(const struct outcomes *whole, const struct history *h, struct outcomes *ret);
void outcomes__free(struct outcomes *x);

/*
 * A real client would take a request that a replica refuses to the primary. So in rates and
 * percentiles, the next request of its kind that was at the primary counts in its place.
 * Returns the index of that one, or SIZE_MAX if there is none, or @i if operation @i (@o) was not
 * refused. Call it for all operations from the last to the first, with one zeroed @next per request__kind().
 */
size_t outcomes__redirect(const struct outcomes *x, const struct history_op *o, size_t i,
			  size_t *next);

#define BASELINE_CENSORED \
	"the baseline was too short for the slow responses of the service; start the first fault later"

/* Returns whether @o has waited for a cold start of the service. */
bool outcomes__is_cold(const struct outcomes *x, const struct history_op *o);
/* Returns the time within which the responses in the baseline of @o usually came. */
int64_t outcomes__usual_time(const struct outcomes *x, const struct history_op *o);
/* Returns whether @o took longer than that. */
bool outcomes__is_late(const struct outcomes *x, const struct history_op *o);
/* Returns how long before a fault a request like @o can be due, and still be in flight. */
int64_t outcomes__max_in_flight(const struct outcomes *x, const struct history_op *o);
/* Returns the same for window @k of timing.faults. */
int64_t outcomes__max_in_flight_at(const struct outcomes *x, const struct history_op *o, size_t k);
/*
 * Returns whether @o is of a closed loop, and was in flight at @start_ns without being overdue. A
 * request that is in flight at a given instant is likely a slow one (length-biased sampling), and a
 * short baseline may have none as slow.
 */
bool outcomes__may_be_hit(const struct outcomes *x, const struct history_op *o, int64_t start_ns);
/*
 * Returns whether @o got no response, and was too old for a success when a fault began, but not for an
 * error response. The fault explains its timeout, but it would have failed anyway.
 */
bool outcomes__awaited_error(const struct outcomes *x, const struct timing *t,
			     const struct history_op *o);
/*
 * Returns whether @o was waiting when a fault began, and then lost its connection or spent most of its time
 * under that fault. However overdue it was, it might have succeeded, since no request had timed out yet.
 */
bool outcomes__is_cut_short(const struct outcomes *x, const struct timing *t,
			    const struct history_op *o);
/* Returns the age of @o at the start of the fault if it was cut short, and older than any success by then; or 0. */
int64_t outcomes__overdue_age(const struct outcomes *x, const struct timing *t,
			      const struct history_op *o);
/*
 * Returns the time that decides in which window @o is: when it was due or, if it was in flight at
 * the start of a fault and was affected or is within hit_age_ns, that start.
 */
int64_t outcomes__time(const struct outcomes *x, const struct timing *t,
		       const struct history_op *o);
/*
 * Returns for how many requests @o stands. That is 1, except in a closed loop: a client that waits
 * sends nothing, so a slow request also stands for those that it held back (coordinated omission).
 * How many clients a command has is not known. Its failures share the requests that would have
 * succeeded, at its usual rate, while they were in flight and nothing succeeded.
 */
double outcomes__weight(const struct outcomes *x, const struct history_op *o);
/* The same, but a client of a closed loop holds back nothing after @end_ns. */
double outcomes__weight_until(const struct outcomes *x, const struct history_op *o, int64_t end_ns);

#endif

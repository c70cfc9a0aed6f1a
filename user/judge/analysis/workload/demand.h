/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * demand.h: when clients were waiting for service. All other time is idle, and says nothing about the
 * service. Gaps, outages, the time after a heal and goodput take idle time from here and nowhere else.
 */
#ifndef CHAOS_ANALYSIS_DEMAND_H
#define CHAOS_ANALYSIS_DEMAND_H

#include "judge/analysis/bounded_time.h"
#include "judge/analysis/timing.h"
#include "judge/analysis/workload/outcomes.h"
#include "record/reader/history.h"
#include "lib/window.h"

/* A longer time without a request is idle. A shorter one is the resolution of the measurement. */
#define IDLE_NS (250 * NS_PER_MS)

/* The demand of a set of requests. */
struct demand {
	const struct history *h;
	struct windows busy;  /* sorted and disjoint */
	struct windows loads; /* if it has several workloads: when any of them ran */
	uint32_t *failed;     /* the operations that failed, in the order in which they ended */
	size_t n_failed;
	bool served, declined; /* some request succeeded; some was refused by a replica */
	/* The last time in which a command reported nothing, although its requests may have hung. */
	struct window silent;
};

struct demands {
	struct demand *v;
	size_t n, n_workloads;
	bool *writes; /* by workload: it has other operations than reads */
	/* The same with reads counted as writes, and without ALL_WORKLOADS; NULL if no read failed or was slow. */
	struct demands *with_reads;
};

void demands__compute(const struct history *h, const struct timing *t, const struct outcomes *x,
		      struct demands *ret);
void demands__free(struct demands *d);

/* Returns the demand of a request__series(), without the requests that replicas refused. */
static inline struct demand *demands__of_series(const struct demands *d, size_t series)
{
	return &d->v[series];
}

/* Returns the demand of @workload, or of ALL_WORKLOADS, on @side. */
static inline struct demand *demands__of_side(const struct demands *d, size_t side, int workload)
{
	return &d->v[2 * d->n_workloads + side * (d->n_workloads + 1) + (size_t)(workload + 1)];
}

/* Returns whether @o counts for its side. A read does only if its workload never writes. */
static inline bool demands__side_has(const struct demands *d, const struct history_op *o)
{
	return o->kind != OP_READ || !d->writes[o->workload];
}

/* What clients saw of a time in which none of their requests succeeded. */
struct unserved {
	struct window certain; /* the longest demand, with the idle time between two failures */
	struct window span; /* the same, or if longer from the first failure to the last demand */
	size_t failures;    /* that were due and ended in that time */
};

/* Of the parts of @w in which a workload ran, this takes the worst. */
struct unserved demand__unserved(const struct demand *d, struct window w);
/* Returns @w up to its last demand. */
struct window demand__observed(const struct demand *d, struct window w);
/*
 * Returns the length of the last idle time in @w, or 0 if a request has failed since. The service
 * may have been back that much earlier than a success at the end of @w shows.
 */
int64_t demand__last_idle(const struct demand *d, struct window w);
/* Returns for how long from the start of @w on requests that stay unserved in it prove an outage. */
int64_t demand__unserved_since(const struct demand *d, struct window w);
/* Returns the time from @heal_ns until a service was back: after @from_ns, and by the next request. */
struct bounded_time demand__until_next(const struct demand *d, int64_t heal_ns, int64_t from_ns);
/*
 * Returns whether all clients of @workload may only have waited to retransmit during @w, which begins
 * at a heal. Nothing has reached the service then, so it may have been up.
 */
bool demand__may_be_backoff(const struct history *h, size_t workload, struct window w);

/*
 * Returns whether the results of a command may hide a longer gap. k6 reports nothing of the requests of
 * iterations that it has given up, and a redirection as a success even if its target fails. JUnit XML
 * omits the time between tests, and may list an attempt that was rerun as a success.
 */
bool demand__may_hide_gaps(const struct history *h);

#endif

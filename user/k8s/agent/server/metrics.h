/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metrics.h: the agent's metrics in the Prometheus text format 0.0.4. Counters never decrease while
 * the agent runs, even when their runs are deleted. The only I/O is reading /proc/self during a
 * scrape. A metric has at most METRICS_SERIES_MAX series. At that limit, the series of deleted runs
 * are removed; if that is not enough, new series are rejected and counted in
 * chaos_metrics_series_refused_total. Label values are object names or constants, so packets cannot
 * create series.
 */
#ifndef CHAOS_K8S_AGENT_SERVER_METRICS_H
#define CHAOS_K8S_AGENT_SERVER_METRICS_H

#include <jansson.h>
#include <stddef.h>

enum { METRICS_SERIES_MAX = 4096, METRICS_LABELS_MAX = 6 };

/* The names and labels are defined in metrics.c, and listed in chaos/docs/agent.md. */
enum agent_metric {
	METRIC_BUILD_INFO, /* version, kernel */
	METRIC_RUNS,	   /* phase */
	METRIC_CHILDREN,
	METRIC_FAULT_ACTIVE,	/* kind, namespace, run, fault */
	METRIC_FAULT_HITS,	/* kind, namespace, run, fault, effect, place (the instance) */
	METRIC_FAULT_FIRST_HIT, /* kind, namespace, run, fault */
	METRIC_API_REQUESTS,	/* code */
	METRIC_API_LAST_CONTACT,
	METRIC_WATCH_RESTARTS,
	METRIC_CLOCK_OFFSET,
	METRIC_CLOCK_EPSILON,
	METRIC_RECORDER_LOST_EVENTS, /* kind, namespace, run */
	METRIC_EVENTS_DROPPED,
	METRIC_SERIES_REFUSED,
	/* Only `--listen` has these; they are listed in chaos/docs/commands.md. */
	METRIC_REQUESTS,	 /* run, workload */
	METRIC_REQUEST_ERRORS,	 /* run, workload, cause */
	METRIC_REQUEST_DURATION, /* run, workload */
	METRIC_LEADER,		 /* run, resource, node */
	METRIC_COUNT,
};

/* Values of the labels in the order of the metric; missing ones are "". */
#define LABELS(...) ((const char *const[]){__VA_ARGS__, NULL})
#define NO_LABELS ((const char *const[]){NULL})

struct metrics;
struct metrics *metrics__new(void);
/* The metrics of `--listen`: those of faults and workloads, without those of the agent itself. */
struct metrics *metrics__new_for_run(void);
void metrics__free(struct metrics *m);

void metrics__set(struct metrics *m, enum agent_metric what, const char *const *labels,
		  double value);
/* Add @by to a counter (@by >= 0) or a gauge. */
void metrics__add(struct metrics *m, enum agent_metric what, const char *const *labels, double by);
/* Mirror a counter that is kept elsewhere. A lower @value than before counts as a reset. */
void metrics__mirror(struct metrics *m, enum agent_metric what, const char *const *labels,
		     double value);
/* Add a sample to a histogram. */
void metrics__observe(struct metrics *m, enum agent_metric what, const char *const *labels,
		      double seconds);
void metrics__clear(struct metrics *m, enum agent_metric what);
/* Remove all series whose label `run` is @name. */
void metrics__remove_run(struct metrics *m, const char *name);

/*
 * Start a round; then call metrics__run() for each run that this node knows. METRIC_RUNS and the
 * fault gauges show the last round. @obj is the run's object, and @live the state file of its child
 * or NULL. Each child counts from 0, so read its last state before the next child starts.
 */
void metrics__start_round(struct metrics *m);
void metrics__run(void *metrics, const json_t *obj, const json_t *live);

char *metrics__text(const struct metrics *m, size_t *ret_len);

#endif

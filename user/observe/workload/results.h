/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * results.h: parses the operations that the command of a workload reports: JUnit XML, the JSON
 * output of k6, and the JSON lines that chaos/docs/workloads.md defines. Times are in ns of
 * CLOCK_REALTIME. No I/O.
 */
#ifndef CHAOS_WORKLOAD_RESULTS_H
#define CHAOS_WORKLOAD_RESULTS_H

#include "systems/cause.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct result {
	int64_t end_ns, duration_ns;
	enum cause cause; /* CAUSE_NONE: it succeeded */
	int status;	  /* of HTTP, or 0 */
	char error[200];
	bool is_timed_by_arrival; /* a JSON line without `start` */
	bool is_test;		  /* a test case that a JSON line has named */
};

#define K6_SLOTS 256

struct k6_scenario {
	int64_t iterations; /* that have ended */
	int64_t calls;	    /* of gRPC */
	int64_t dropped;    /* iterations that are not reported until it is known to be open */
	int64_t first_dropped_ns, last_dropped_ns;
	bool is_open; /* its executor has an arrival rate */
	bool has_http;
};

struct result_parser {
	void (*found)(const struct result *x, void *arg);
	void *arg;
	bool needs_start;  /* the lines are read long after they were written */
	bool has_fraction; /* a `start` was more precise than a second */
	bool has_request;  /* k6 reports the rest of @request in a later line */
	struct result request;
	bool untagged; /* k6 has left out the status of @request, so only http_req_failed has its outcome */
	int64_t timeout_ns;	      /* the duration of the latest request of k6 that timed out */
	double peak_vus, last_vus[2]; /* the virtual users of k6, which it samples once a second */
	int quiet_samples;	      /* of @last_vus, since an iteration last ended */
	bool has_http, has_grpc;      /* k6 has reported such a request */
	bool names_calls;	      /* a gRPC call of k6 has had a name */
	int64_t unnamed_failures;     /* those before it, which may be reflection */
	struct k6_scenario scenarios[K6_SLOTS]; /* by the hash of their names */
	int64_t dropped;			/* iterations that k6 did not start */
	int64_t by_check[K6_SLOTS],
		failed_checks; /* the failures of each check, and the most of them */
	int64_t unchecked;     /* gRPC calls less checks */
	bool has_results;      /* a line had one of the formats */
	int64_t malformed;     /* invalid lines that have the key `ok`, or k6's key `metric` */
};

/*
 * Parses the @n bytes of @line, which were read at @now_ns. Returns false if they have none of the
 * formats.
 */
bool results__parse_line(struct result_parser *p, const char *line, size_t n, int64_t now_ns);

/*
 * Reports a failure if the @n bytes of @line, from the log of k6, are an exception of a script that
 * has made only gRPC calls. k6 writes no sample for a connection that fails there.
 */
void results__parse_k6_log(const struct result_parser *p, const char *line, size_t n,
			   int64_t now_ns);

/* Returns whether the @n bytes of @line, from the log of k6, are an exception that ended an iteration. */
bool results__is_k6_exception(const char *line, size_t n);
/* Returns the number of interrupted iterations if @line is k6's progress line, else -1. */
int64_t results__k6_interrupted(const char *line, size_t n);

/* Returns the slot of the scenario if @line is k6's warning that it has too few virtual users, else -1. */
int results__k6_lacks_vus(const char *line, size_t n);
/* Reports the dropped iterations of that @scenario, also if no sample has shown that they were due. */
void results__set_open(struct result_parser *p, size_t scenario);

/* Returns whether k6 ended with nearly as many virtual users as it had at any time. */
bool results__at_full_load(const struct result_parser *p);

/*
 * Returns the number of iterations that k6 gave up at its end, after it had waited for them for at
 * least a second. It reports no request of theirs that was in flight.
 */
int64_t results__unfinished(const struct result_parser *p);

/*
 * k6 writes no sample for a gRPC call whose deadline has passed. Returns the least number of
 * iterations that lack a call, if all of a scenario make equally many. With @interrupted, each
 * virtual user may have made calls in an iteration that did not end.
 */
int64_t results__lacking_calls(const struct result_parser *p, bool interrupted);
/* Returns whether the script has made fewer checks than gRPC calls. */
bool results__lacks_checks(const struct result_parser *p, bool interrupted);

/* Returns whether a file that starts with @text is XML. */
bool results__is_xml(const char *text);
/*
 * Reports each test case of @xml that was not skipped. JUnit has only their durations, so they are
 * taken to have run one after the other until @to_ns, and to overlap if they do not fit after
 * @from_ns. A document that is cut off counts as one malformed line.
 */
void results__parse_junit(struct result_parser *p, const char *xml, int64_t from_ns, int64_t to_ns);

#endif

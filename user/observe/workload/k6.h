/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * k6.h: reads the requests of a k6 script from its samples (`--out json`) and from its log. No I/O.
 *
 * The samples alone would make a failing service look healthy. k6 writes none for a gRPC call whose
 * deadline has passed, for a gRPC connection that fails, or for a request that is in flight when it
 * gives up an iteration. These are inferred from the log and from totals, or else noted as missing.
 */
#ifndef CHAOS_WORKLOAD_K6_H
#define CHAOS_WORKLOAD_K6_H

#include "observe/workload/result.h"

#include <jansson.h>

/* Scenarios and checks are kept by the hash of their names. */
#define K6_SLOTS 256

struct k6_scenario {
	int64_t iterations; /* that have ended */
	int64_t calls;	    /* of gRPC */
	int64_t dropped;    /* iterations that are not reported until it is known to be open */
	int64_t first_dropped_ns, last_dropped_ns;
	bool is_open; /* its executor has an arrival rate */
	bool has_http;
};

/* The state of one stream of samples. It starts zeroed. */
struct k6_samples {
	struct result request; /* an HTTP request, whose rest is in a later sample */
	bool has_request;
	bool untagged;	    /* @request has no status, so only http_req_failed has its outcome */
	int64_t last_ns;    /* the time of the latest sample, or 0 */
	int64_t timeout_ns; /* the duration of the latest request that timed out */
	double peak_vus, last_vus[2]; /* the virtual users, which k6 samples once a second */
	int quiet_samples;	      /* of @last_vus, since an iteration last ended */
	bool has_http, has_grpc;      /* there was such a request */
	bool names_calls;	      /* a gRPC call has had a name */
	int64_t unnamed_failures;     /* those before it, which may be reflection */
	struct k6_scenario scenarios[K6_SLOTS];
	int64_t dropped;	    /* iterations that were due and did not start */
	int64_t by_check[K6_SLOTS]; /* the failures of each check */
	int64_t failed_checks;	    /* the most of them */
	int64_t unchecked;	    /* gRPC calls less checks */
};

/* What the log and all streams of one command have shown. It starts zeroed. */
struct k6_run {
	bool interrupted; /* the caller sets this when it interrupts the command */

	/* These are complete after k6_run__finish(). */
	int64_t exceptions; /* that ended an iteration */
	int64_t unfinished; /* iterations that k6 gave up at its end, after a second or more */
	bool full_load;	    /* it ended with nearly as many virtual users as it had at any time */

	int64_t last_ns;
	bool has_http, has_grpc;
	struct result *log_errors; /* until it is known whether they count */
	size_t n_log_errors;
	bool has_progress;	   /* the log has progress lines */
	int64_t given_up;	   /* iterations, according to them before any interruption */
	bool lacked_vus[K6_SLOTS]; /* according to the log, by scenario */
	int64_t dropped, failed_checks;
	int64_t lacking_calls; /* iterations, less those for which the log has an error */
	bool lacks_checks;     /* the script has made fewer checks than gRPC calls */
};

/* Parses the @data of one sample of @metric, which was read at @now_ns. */
void k6_samples__parse(struct k6_samples *k, struct result_sink *to, const char *metric,
		       const json_t *data, int64_t now_ns);

/* Parses the @n bytes of @line, which is from the log and was read at @now_ns. */
void k6_run__parse_log(struct k6_run *run, struct result_sink *to, const char *line, size_t n,
		       int64_t now_ns);
/* Call this after each sample of @k: the meaning of the log depends on the protocols. */
void k6_run__note_protocols(struct k6_run *run, const struct k6_samples *k);
/* Adds the totals of @k, which has ended, and reports what it had held back. */
void k6_run__add(struct k6_run *run, struct result_sink *to, struct k6_samples *k);
/* Call this once, after the log and all streams. It frees the memory of @run. */
void k6_run__finish(struct k6_run *run, struct result_sink *to);

/*
 * Returns when the script had certainly ended, or INT64_MAX. k6 itself may exit seconds later, as
 * when it cannot send its usage report.
 */
int64_t k6_run__ended_by(const struct k6_run *run);
/* Returns whether gRPC calls may be missing, if @failures operations were reported as failed. */
bool k6_run__lacks_calls(const struct k6_run *run, int64_t failures);

#endif

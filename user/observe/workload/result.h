/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * result.h: one operation that the command of a workload has reported, in whichever format. Times
 * are in ns of CLOCK_REALTIME.
 */
#ifndef CHAOS_WORKLOAD_RESULT_H
#define CHAOS_WORKLOAD_RESULT_H

#include "lib/clock.h"
#include "systems/cause.h"

#include <math.h>
#include <stdint.h>

struct result {
	int64_t end_ns, duration_ns;
	enum cause cause; /* CAUSE_NONE: it succeeded */
	int status;	  /* of HTTP, or 0 */
	char error[200];
	bool is_timed_by_arrival; /* a JSON line without `start` */
	bool is_test;		  /* a test case that a JSON line has named */
};

/* Where a parser delivers its operations. */
struct result_sink {
	void (*found)(const struct result *x, void *arg);
	void *arg;
	int64_t malformed; /* reports of an operation that could not be understood */
};

/*
 * Converts @seconds, limited to 0 and the year 2096 so that the sum of two times cannot overflow.
 */
static inline int64_t result__ns(double seconds)
{
	return (int64_t)(fmin(fmax(seconds, 0), 4e9) * NS_PER_S);
}

/* Returns @x if it is an HTTP status, else 0. */
static inline int result__status(double x)
{
	return x >= 100 && x <= 599 ? (int)x : 0;
}

#endif
